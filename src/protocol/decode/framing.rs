//! How a message is framed and what it is decoded as, with quick checks that emit no events.

use std::ops::Range;

use super::limits;
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, request_header_version, response_header_version,
};
use crate::protocol::wire::{BufferId, Cursor};

/// Whether the bytes of a message start with a size prefix.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Framing<'h> {
    /// An int32 size, then that many bytes.
    Sized,
    /// Header and body only.
    Bare,
    /// Size-prefixed, but only partly captured. `holes` are the zero-filled gaps, in order; if
    /// there are none, the message is truncated at the end.
    Cut { holes: &'h [Range<usize>] },
}

/// What to decode bytes as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecodeAs {
    /// Requests, whose headers give the API and version.
    Requests,
    /// Responses to requests of one API and version.
    Responses { api: ApiKey, version: i16 },
}

impl DecodeAs {
    /// Length of the shortest header of all, that of a response.
    pub(super) const MIN_HEADER_LEN: usize = 4;

    /// Length of the shortest header in this direction.
    pub(super) fn min_header_len(self) -> usize {
        match self {
            DecodeAs::Requests => 8,
            DecodeAs::Responses { .. } => Self::MIN_HEADER_LEN,
        }
    }
}

/// Reads the size prefix; `None` if it is truncated or negative.
pub(super) fn size(bytes: &[u8]) -> Option<usize> {
    let size = bytes.first_chunk().copied().map(i32::from_be_bytes)?;
    usize::try_from(size).ok()
}

/// The bytes after any size prefix; `None` if a size prefix is followed by nothing.
pub(super) fn strip_size_prefix<'b>(framing: Framing<'_>, bytes: &'b [u8]) -> Option<&'b [u8]> {
    match framing {
        Framing::Sized | Framing::Cut { .. } => {
            bytes.get(4..).filter(|content| !content.is_empty())
        }
        Framing::Bare => Some(bytes),
    }
}

/// Whether the unframed `content` is exactly one message of the given kind.
pub(super) fn fits_exactly(
    catalogue: &'static Catalogue,
    decode_as: DecodeAs,
    content: &[u8],
) -> bool {
    match decode_as {
        DecodeAs::Requests => {
            request_body(catalogue, content).is_some_and(|(api, version, body)| {
                catalogue
                    .api_plan(api, Direction::Request, version)
                    .is_some_and(|plan| plan.fits(body))
            })
        }
        DecodeAs::Responses { api, version } => {
            let (Some(definition), Some(plan)) = (
                catalogue.api(api, Direction::Response),
                catalogue.api_plan(api, Direction::Response, version),
            ) else {
                return false;
            };
            let mut cursor = Cursor::new(content, BufferId::FRAME);
            cursor.i32().is_ok()
                && (response_header_version(definition, version) == 0
                    || skip_tagged_fields(&mut cursor).is_some())
                && plan.fits(cursor.rest())
        }
    }
}

/// Parses a request header with a known API and version. Returns both, and the body.
pub(super) fn request_body<'a>(
    catalogue: &Catalogue,
    content: &'a [u8],
) -> Option<(ApiKey, i16, &'a [u8])> {
    let mut cursor = Cursor::new(content, BufferId::FRAME);
    let api = ApiKey(cursor.i16().ok()?);
    let version = cursor.i16().ok()?;
    let definition = catalogue.api(api, Direction::Request)?;
    if !definition.ever.contains(version) {
        return None;
    }
    cursor.i32().ok()?;
    let header_version = request_header_version(definition, version);
    if header_version >= 1 {
        let length = cursor.i16().ok()?;
        if length != -1 {
            let client_id = cursor.take(usize::try_from(length).ok()?).ok()?;
            std::str::from_utf8(client_id).ok()?;
        }
    }
    if header_version >= 2 {
        skip_tagged_fields(&mut cursor)?;
    }
    Some((api, version, cursor.rest()))
}

/// Whether `content`, read as a request header, has a readable client id.
pub(super) fn has_client_id(content: &[u8]) -> bool {
    let length = content.get(8..).and_then(|length| length.first_chunk().copied());
    let Some(Ok(length)) = length.map(|length| usize::try_from(i16::from_be_bytes(length))) else {
        return false;
    };
    let client_id = content.get(10..10 + length).unwrap_or_default();
    client_id.len() >= limits::MIN_TEXT_EVIDENCE && client_id.iter().all(u8::is_ascii_graphic)
}

fn skip_tagged_fields(cursor: &mut Cursor<'_>) -> Option<()> {
    for _ in 0..cursor.uvarint().ok()? {
        cursor.uvarint().ok()?;
        let size = cursor.uvarint().ok()?;
        cursor.take(size as usize).ok()?;
    }
    Some(())
}
