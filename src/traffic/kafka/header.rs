//! Parses request and response headers and checks whether they are well formed.

use std::ops::{Range, RangeInclusive};

use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::protocol::wire::{BufferId, Cursor, all_bytes};

use super::window::{read_i32, read_u32};
use super::{Window, limits};

/// A request header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestHeader {
    pub api_key: i16,
    pub version: i16,
    pub correlation_id: i32,
    /// Offset and length of the client id in the frame; `None` if it is null or was not captured.
    pub client_id: Option<(u32, u32)>,
    /// Offset of the body in the frame. For an unknown API or version, the offset after the client
    /// id.
    pub body_at: u32,
}

/// How well a request header matches the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum HeaderFit {
    /// The bytes cannot be a request header.
    Invalid,
    /// The lengths are consistent, but the API or version has no definition.
    UnknownApi,
    /// The API and version exist or once existed, and the client id is printable text.
    Known,
}

/// Longest header, including the size prefix and the client id.
pub(super) const MAX_HEADER_LEN: usize = 4 + 2 + 2 + 4 + 2 + limits::MAX_CLIENT_ID_LEN + 1;

/// Length of the size prefix, API key, API version and correlation id.
pub(super) const FIXED_HEADER_LEN: u32 = 4 + 2 + 2 + 4;

/// Bytes needed to recognise a client id as text when its end may be missing.
const MIN_READABLE_CLIENT_ID_LEN: usize = 6;

/// Length of the size prefix and correlation id of a response.
pub(super) const RESPONSE_PREFIX_LEN: u64 = 8;

impl RequestHeader {
    /// Parses the header in `bytes`, a prefix of a frame of `frame_len` bytes. Returns `None` if
    /// the fixed part is incomplete.
    // Inlined so that the result is constructed in place.
    #[inline(always)]
    pub(super) fn read(
        catalogue: &Catalogue,
        bytes: &[u8],
        frame_len: u32,
    ) -> Option<(RequestHeader, HeaderFit)> {
        let (fixed, rest) = bytes.split_first_chunk::<{ FIXED_HEADER_LEN as usize }>()?;
        let api_key = i16::from_be_bytes([fixed[4], fixed[5]]);
        let version = i16::from_be_bytes([fixed[6], fixed[7]]);
        let correlation_id = i32::from_be_bytes(*fixed.last_chunk()?);
        let mut header = RequestHeader {
            api_key,
            version,
            correlation_id,
            client_id: None,
            body_at: FIXED_HEADER_LEN,
        };
        let api = ApiKey(api_key);
        let definition = catalogue
            .api(api, Direction::Request)
            .filter(|definition| definition.ever.contains(version));
        let header_version = definition.map_or(1, |definition| {
            crate::protocol::schema::request_header_version(definition, version)
        });
        let mut fit = match definition {
            Some(_) => HeaderFit::Known,
            None => HeaderFit::UnknownApi,
        };
        if api_key < 0 || version < 0 {
            return Some((header, HeaderFit::Invalid));
        }
        if header_version == 0 {
            return Some((header, fit));
        }
        let capacity = i64::from(frame_len) - i64::from(FIXED_HEADER_LEN) - 2;
        let Some((length, mut rest)) = rest.split_first_chunk() else {
            // Truncated before the client id: assess the fixed part alone.
            return Some((header, if capacity >= 0 { fit } else { HeaderFit::Invalid }));
        };
        let length = i16::from_be_bytes(*length);
        if i64::from(length) > capacity || length < -1 {
            return Some((header, HeaderFit::Invalid));
        }
        header.body_at += 2;
        if let Ok(len @ 0..) = usize::try_from(length) {
            let from = header.body_at;
            header.body_at += len as u32;
            header.client_id = Some((from, len as u32));
            let Some(text) = rest.split_off(..len) else {
                return Some((header, fit));
            };
            if !is_printable(text) {
                fit = HeaderFit::Invalid;
            }
        }
        if header_version >= 2 && rest.first() == Some(&0) {
            header.body_at += 1;
        } else if header_version >= 2 {
            let mut cursor = Cursor::new(rest, BufferId::FRAME);
            match skip_tagged_fields(&mut cursor) {
                Some(()) => header.body_at += cursor.at() as u32,
                None if cursor.left() == 0 => {}
                None => return Some((header, HeaderFit::Invalid)),
            }
        }
        Some((header, fit))
    }

    /// Whether the header declares a non-empty client id, captured or not.
    pub(super) fn has_client_id(self) -> bool {
        self.client_id.is_some_and(|(_, len)| len > 0)
    }

    /// Whether `prefix` holds enough of the client id to recognise it as text.
    pub(super) fn has_readable_client_id(self, prefix: &[u8]) -> bool {
        let captured = self.client_id.and_then(|(from, len)| {
            let captured = prefix.get(from as usize..)?;
            let captured = captured.get(..len as usize).unwrap_or(captured);
            (len as usize <= limits::MAX_CLIENT_ID_LEN).then_some(captured)
        });
        !self.has_generic_prefix()
            && captured.is_some_and(|captured| {
                captured.len() >= MIN_READABLE_CLIENT_ID_LEN && is_printable(captured)
            })
    }

    /// Whether the API key and version, read as one integer, are 0, 1 or 2. Many protocols start
    /// that way.
    pub(super) fn has_generic_prefix(self) -> bool {
        (self.api_key, self.version) <= (0, 2)
    }

    /// The client id, sliced from the bytes of the frame.
    #[inline]
    pub fn client_id(self, frame: &[u8]) -> Option<&[u8]> {
        let (from, len) = self.client_id?;
        frame.get(from as usize..)?.get(..len as usize)
    }
}

/// Whether `text` is short and printable enough to be a client id. One that was read from a file may
/// end in a line feed.
#[inline(always)]
pub(super) fn is_printable(text: &[u8]) -> bool {
    let is_ascii = all_bytes(text, |byte| matches!(byte, b' '..=b'~'));
    text.len() <= limits::MAX_CLIENT_ID_LEN && (is_ascii || is_printable_utf8(text))
}

#[cold]
fn is_printable_utf8(text: &[u8]) -> bool {
    let is_unprintable = |c: char| c.is_control() && !matches!(c, '\t' | '\n' | '\r');
    std::str::from_utf8(text).is_ok_and(|text| !text.contains(is_unprintable))
}

/// Advances past the tagged fields of a header.
#[inline(never)]
fn skip_tagged_fields(cursor: &mut Cursor<'_>) -> Option<()> {
    for _ in 0..cursor.uvarint().ok()? {
        cursor.uvarint().ok()?;
        let size = cursor.uvarint().ok()?;
        cursor.take(size as usize).ok()?;
    }
    Some(())
}

/// The first two fields of a possible response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ResponsePrefix {
    pub(super) size: u32,
    /// The correlation id.
    pub(super) id: i32,
}

impl ResponsePrefix {
    /// Reads the prefix at `at`. Also returns the declared end of the frame.
    pub(super) fn read(at: u64, window: &mut impl Window) -> Option<(ResponsePrefix, u64)> {
        let size = read_u32(window, at)?;
        let id = read_i32(window, at + 4)?;
        Some((ResponsePrefix { size, id }, at + 4 + u64::from(size)))
    }

    pub(super) fn parse(bytes: &[u8]) -> Option<ResponsePrefix> {
        let &[a, b, c, d, e, f, g, h] = bytes.first_chunk::<8>()?;
        Some(ResponsePrefix {
            size: u32::from_be_bytes([a, b, c, d]),
            id: i32::from_be_bytes([e, f, g, h]),
        })
    }

    pub(super) fn has_plausible_size(self) -> bool {
        (4..=limits::MAX_CANDIDATE_SIZE).contains(&self.size)
    }

    /// Whether the id of `next` equals this one or is slightly higher.
    pub(super) fn may_precede(self, next: ResponsePrefix) -> bool {
        // A small frame is weak evidence, so the next id must be closer.
        let max_step = if self.size < limits::MIN_DISTINCTIVE_SIZE {
            limits::MAX_SMALL_FRAME_STEP
        } else {
            limits::MAX_SUCCESSOR_STEP
        };
        next.id >= 0 && (0..=max_step).contains(&next.id.wrapping_sub(self.id))
    }
}

/// Whether `correlation_id` is slightly higher than `last`.
pub(super) fn is_successor(last: Option<i32>, correlation_id: i32) -> bool {
    last.is_some_and(|last| {
        (1..=limits::MAX_SUCCESSOR_STEP).contains(&correlation_id.wrapping_sub(last))
    })
}

/// The range of the body in the response frame `bytes`; `None` if the header is invalid.
pub(super) fn response_body(bytes: &[u8], header_version: i16) -> Option<Range<usize>> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    cursor.i64().ok()?;
    if header_version >= 1 {
        skip_tagged_fields(&mut cursor)?;
    }
    Some(cursor.at()..bytes.len())
}

/// Quick filter for request candidates. The high bytes of the API key and version have always been
/// zero, which rejects most offsets in other data.
#[inline]
pub(super) fn looks_like_request(catalogue: &Catalogue, prefix: &[u8]) -> bool {
    let &[a, b, c, d, 0, key, 0, version, ..] = prefix else {
        return false;
    };
    (8..=limits::MAX_CANDIDATE_SIZE).contains(&u32::from_be_bytes([a, b, c, d]))
        && catalogue
            .api(ApiKey(key.into()), Direction::Request)
            .is_some_and(|definition| definition.ever.contains(version.into()))
}

/// Quick filter for response candidates: the size is plausible, and either the correlation id is in
/// the pending range `ids` or the frame starts a segment.
#[inline]
pub(super) fn looks_like_response(
    prefix: &[u8],
    ids: Option<&RangeInclusive<i32>>,
    starts_segment: bool,
) -> bool {
    ResponsePrefix::parse(prefix).is_some_and(|response| {
        response.has_plausible_size()
            && (starts_segment || ids.is_some_and(|ids| ids.contains(&response.id)))
    })
}
