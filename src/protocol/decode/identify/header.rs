//! Reads the start of a request whose version, client id or body may be wrong.

use crate::protocol::decode::{
    framing::{has_client_id, request_body, size},
    limits,
};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::protocol::wire::{BufferId, Cursor};

/// Bytes that read as the header of a request of a known API.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RequestHeader<'a> {
    pub api: ApiKey,
    pub version: i16,
    pub correlation_id: i32,
    pub is_version_known: bool,
    /// The client id if it is readable, even as a compact string, or empty if it is null. Other
    /// values occur by chance.
    pub client_id: Option<&'a [u8]>,
}

impl<'a> RequestHeader<'a> {
    /// Reads `content`, which has no size prefix.
    pub(crate) fn read(catalogue: &Catalogue, content: &'a [u8]) -> Option<Self> {
        let header = RequestHeader::of_any_api(catalogue, content)?;
        catalogue.api(header.api, Direction::Request).and(Some(header))
    }

    /// Like [`Self::read`], but the API may be unknown.
    fn of_any_api(catalogue: &Catalogue, content: &'a [u8]) -> Option<Self> {
        let mut cursor = Cursor::new(content, BufferId::FRAME);
        let (api, version) = (ApiKey(cursor.i16().ok()?), cursor.i16().ok()?);
        let definition = catalogue.api(api, Direction::Request);
        let is_version_known = definition.is_some_and(|it| it.ever.contains(version));
        let correlation_id = cursor.i32().ok()?;
        let client_id = match cursor.i16() {
            Ok(-1) => Some(&[][..]),
            Ok(len) if has_client_id(content) => cursor.take(len as usize).ok(),
            _ => compact_text(content.get(8..)?),
        };
        Some(RequestHeader { api, version, correlation_id, is_version_known, client_id })
    }

    /// The plausible header at the start of `content` or after a second size prefix, and its offset.
    pub(super) fn find(catalogue: &'static Catalogue, content: &'a [u8]) -> Option<(Self, usize)> {
        let read = |content| {
            RequestHeader::read(catalogue, content).filter(|header| {
                header.is_distinctive()
                    || header.is_complete()
                    || request_body(catalogue, content).is_some()
            })
        };
        let first = read(content).map(|header| (header, 0));
        // Vendors have private APIs, such as Confluent's from key 10000.
        let private = || {
            let header = RequestHeader::of_any_api(catalogue, content)?;
            let is_unknown = catalogue.api(header.api, Direction::Request).is_none();
            (is_unknown && header.client_id.is_some()).then_some((header, 0))
        };
        first.or_else(|| Some((read(sized_content(content)?)?, 4))).or_else(private)
    }

    /// Whether the version is known and the client id is readable.
    pub(crate) fn is_complete(self) -> bool {
        self.is_version_known && matches!(self.client_id, Some([_, ..]))
    }

    /// Whether the header is unlikely to be chance. The key of Produce is 0, so every small number
    /// starts like it.
    pub(crate) fn is_distinctive(self) -> bool {
        self.api != ApiKey::PRODUCE && (self.is_version_known || self.client_id.is_some())
    }
}

/// The short, readable compact string at the start of `bytes`.
fn compact_text(bytes: &[u8]) -> Option<&[u8]> {
    let text = bytes.get(1..usize::from(*bytes.first()?))?;
    (text.len() >= limits::MIN_TEXT_EVIDENCE && text.iter().all(u8::is_ascii_graphic))
        .then_some(text)
}

/// The bytes after the first four, if those hold their length.
pub(super) fn sized_content(bytes: &[u8]) -> Option<&[u8]> {
    bytes.get(4..).filter(|content| size(bytes) == Some(content.len()))
}
