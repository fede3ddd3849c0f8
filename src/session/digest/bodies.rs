//! The bodies of messages whose frames and headers are as usual, with the plans for them.

use crate::kafka::RequestHead;
use crate::schema::{
    ApiKey, Catalogue, Direction, Plan, request_header_version, response_header_version,
};

/// Bytes of a response up to the end of its correlation id.
pub(super) const BEFORE_REST: usize = 8;

/// Layouts that are at hand in each direction; a capture has a few dozen.
const AT_HAND: usize = 256;

/// Finds bodies.
#[derive(Debug)]
pub(super) struct Bodies {
    catalogue: &'static Catalogue,
    /// Of requests and responses, each at the place that API and version lead to.
    layouts: Box<[[Option<Layout>; 2]; AT_HAND]>,
}

/// How one version of a request or response is read.
#[derive(Clone, Copy, Debug)]
struct Layout {
    api: ApiKey,
    version: i16,
    header_version: i16,
    plan: &'static Plan,
}

impl Bodies {
    pub(super) fn new(catalogue: &'static Catalogue) -> Bodies {
        Bodies {
            catalogue,
            layouts: Box::new([[None; 2]; AT_HAND]),
        }
    }

    /// The body of a request with the plan for it, if nothing about the frame and its header is
    /// unusual.
    #[inline(always)]
    pub(super) fn request<'b>(
        &mut self,
        head: &RequestHead,
        frame: &'b [u8],
    ) -> Option<(&'static Plan, &'b [u8])> {
        let plan = self.request_plan(head)?;
        let body = frame.get(head.body_at as usize..)?;
        is_whole(frame).then_some((plan, body))
    }

    /// The same of a response.
    #[inline(always)]
    pub(super) fn response<'b>(
        &mut self,
        api: ApiKey,
        version: i16,
        frame: &'b [u8],
    ) -> Option<(&'static Plan, &'b [u8])> {
        let (plan, body_at) = self.response_plan(api, version, frame)?;
        let body = frame.get(body_at..)?;
        is_whole(frame).then_some((plan, body))
    }

    /// The plan of a request's body, if nothing about its header is unusual.
    #[inline(always)]
    pub(super) fn request_plan(&mut self, head: &RequestHead) -> Option<&'static Plan> {
        let layout = self.layout(ApiKey(head.api_key), Direction::Request, head.version)?;
        let client_id_len = head.client_id.map_or(0, |(_, len)| len);
        let body_at = match layout.header_version {
            0 => 12,
            1 => 14 + client_id_len,
            // No tagged fields.
            _ => 15 + client_id_len,
        };
        (head.body_at == body_at).then_some(layout.plan)
    }

    /// The plan of a response's body and where that begins, if nothing about the header is unusual,
    /// which `front` holds.
    #[inline(always)]
    pub(super) fn response_plan(
        &mut self,
        api: ApiKey,
        version: i16,
        front: &[u8],
    ) -> Option<(&'static Plan, usize)> {
        let layout = self.layout(api, Direction::Response, version)?;
        let body_at = match layout.header_version {
            0 => BEFORE_REST,
            _ if front.get(BEFORE_REST) == Some(&0) => BEFORE_REST + 1,
            _ => return None,
        };
        Some((layout.plan, body_at))
    }

    #[inline(always)]
    fn layout(&mut self, api: ApiKey, direction: Direction, version: i16) -> Option<&Layout> {
        // No API has as many versions.
        let idx = usize::from(api.0.cast_unsigned()) * 21 + usize::from(version.cast_unsigned());
        let slot = self
            .layouts
            .get_mut(idx % AT_HAND)?
            .get_mut(direction as usize)?;
        if slot.is_none_or(|layout| (layout.api, layout.version) != (api, version)) {
            *slot = Layout::of(self.catalogue, api, direction, version);
        }
        slot.as_ref()
    }
}

impl Layout {
    #[cold]
    fn of(
        catalogue: &'static Catalogue,
        api: ApiKey,
        direction: Direction,
        version: i16,
    ) -> Option<Layout> {
        let definition = catalogue.api(api, direction)?;
        Some(Layout {
            api,
            version,
            header_version: match direction {
                Direction::Request => request_header_version(definition, version),
                Direction::Response => response_header_version(definition, version),
            },
            plan: catalogue.api_plan(api, direction, version)?,
        })
    }
}

/// Whether a frame has as many bytes as its size says.
pub(super) fn is_whole(frame: &[u8]) -> bool {
    let size = frame.first_chunk().copied();
    size.is_some_and(|size| is_size_of(size, frame.len()))
}

/// Whether a size prefix is that of a frame of `len` bytes.
pub(super) fn is_size_of(size: [u8; 4], len: usize) -> bool {
    len - size.len() == u32::from_be_bytes(size) as usize
}
