//! Locates the body and plan of a message on the fast path, which requires a correct size prefix
//! and a header without tagged fields.

use crate::protocol::schema::{
    ApiKey, ApiProperty, Catalogue, Direction, Plan, request_header_version,
    response_header_version,
};
use crate::traffic::kafka::RequestHeader;

/// The offset in a response at which the correlation id ends.
pub(super) const CORRELATION_ID_END: usize = 8;

/// Cache slots per direction; a typical capture uses a few dozen.
const CACHE_SLOTS: usize = 256;

/// Locates message bodies, caching the layout of each API version.
#[derive(Debug)]
pub(super) struct BodyLocator {
    catalogue: &'static Catalogue,
    /// A direct-mapped cache, indexed by API and version and then by direction.
    layouts: Box<[[Option<Layout>; 2]; CACHE_SLOTS]>,
}

/// The header version and body plan of one version of a request or response.
#[derive(Clone, Copy, Debug)]
struct Layout {
    api: ApiKey,
    version: i16,
    header_version: i16,
    plan: &'static Plan,
}

impl BodyLocator {
    pub(super) fn new(catalogue: &'static Catalogue) -> BodyLocator {
        BodyLocator { catalogue, layouts: Box::new([[None; 2]; CACHE_SLOTS]) }
    }

    /// The plan and body of a request; `None` if it does not qualify for the fast path.
    #[inline(always)]
    pub(super) fn request<'b>(
        &mut self,
        head: &RequestHeader,
        frame: &'b [u8],
    ) -> Option<(&'static Plan, &'b [u8])> {
        let plan = self.request_plan(head)?;
        let body = frame.get(head.body_at as usize..)?;
        is_complete_frame(frame).then_some((plan, body))
    }

    /// The plan and body of a response; `None` if it does not qualify for the fast path.
    #[inline(always)]
    pub(super) fn response<'b>(
        &mut self,
        api: ApiKey,
        version: i16,
        frame: &'b [u8],
    ) -> Option<(&'static Plan, &'b [u8])> {
        let (plan, body_at) = self.response_plan(api, version, frame)?;
        let body = frame.get(body_at..)?;
        is_complete_frame(frame).then_some((plan, body))
    }

    /// The plan of a request body; `None` if the header does not qualify for the fast path.
    #[inline(always)]
    pub(super) fn request_plan(&mut self, head: &RequestHeader) -> Option<&'static Plan> {
        // Only the decoder tells whether a resource is a topic.
        if ApiKey(head.api_key).is(ApiProperty::Configs) {
            return None;
        }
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

    /// The plan and offset of the response body whose frame starts with `prefix`; `None` if the
    /// header does not qualify for the fast path.
    #[inline(always)]
    pub(super) fn response_plan(
        &mut self,
        api: ApiKey,
        version: i16,
        prefix: &[u8],
    ) -> Option<(&'static Plan, usize)> {
        let layout = self.layout(api, Direction::Response, version)?;
        let body_at = match layout.header_version {
            0 => CORRELATION_ID_END,
            _ if prefix.get(CORRELATION_ID_END) == Some(&0) => CORRELATION_ID_END + 1,
            _ => return None,
        };
        Some((layout.plan, body_at))
    }

    #[inline(always)]
    fn layout(&mut self, api: ApiKey, direction: Direction, version: i16) -> Option<&Layout> {
        // No API has more than 21 versions.
        let idx = usize::from(api.0.cast_unsigned()) * 21 + usize::from(version.cast_unsigned());
        let slot = self.layouts.get_mut(idx % CACHE_SLOTS)?.get_mut(direction as usize)?;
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

/// Whether the length of a frame matches its size prefix.
pub(super) fn is_complete_frame(frame: &[u8]) -> bool {
    let size = frame.first_chunk().copied();
    size.is_some_and(|size| is_size_of(size, frame.len()))
}

/// Whether `size` is the size prefix of a frame of `len` bytes.
pub(super) fn is_size_of(size: [u8; 4], len: usize) -> bool {
    len - size.len() == u32::from_be_bytes(size) as usize
}
