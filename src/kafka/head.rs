//! The front of requests and responses, and whether it can be one.

use std::ops::{Range, RangeInclusive};

use branches::likely;

use crate::schema::{ApiKey, Catalogue, Direction};
use crate::wire::{BufferId, Cursor, all_bytes};

use super::limits;

/// A request header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestHead {
    pub api_key: i16,
    pub version: i16,
    pub correlation_id: i32,
    /// Where the client id lies in the frame; `None` if it is null, or was found not to be
    /// captured.
    pub client_id: Option<(u32, u32)>,
    /// Offset of the body in the frame; for an unknown API or version, of what follows the client
    /// id.
    pub body_at: u32,
}

/// How much speaks for a request header.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Plausible {
    /// It can be none.
    No,
    /// All lengths fit, but no definition knows the API or the version.
    Shape,
    /// A known API in a version that existed, with a client id that reads as a name.
    Known,
}

/// Bytes of a frame that hold its header, client id included.
pub(super) const MAX_HEAD: usize = 4 + 2 + 2 + 4 + 2 + limits::MAX_CLIENT_ID + 1;

/// Bytes in front of the client id.
pub(super) const FIXED_HEAD: u32 = 4 + 2 + 2 + 4;

/// Characters that make a name of which the end is not seen.
const MIN_CUT_NAME: usize = 6;

impl RequestHead {
    /// Reads the header at the start of a frame of which `bytes` are there; `None` if its fixed
    /// part is not.
    // Inlined, so that it is written where it is to stay.
    #[inline(always)]
    pub(super) fn read(
        catalogue: &Catalogue,
        bytes: &[u8],
        frame_len: u32,
    ) -> Option<(RequestHead, Plausible)> {
        let (fixed, rest) = bytes.split_first_chunk::<{ FIXED_HEAD as usize }>()?;
        let api_key = i16::from_be_bytes([fixed[4], fixed[5]]);
        let version = i16::from_be_bytes([fixed[6], fixed[7]]);
        let correlation_id = i32::from_be_bytes(*fixed.last_chunk()?);
        let mut head = RequestHead {
            api_key,
            version,
            correlation_id,
            client_id: None,
            body_at: FIXED_HEAD,
        };
        let api = ApiKey(api_key);
        let known = catalogue
            .api(api, Direction::Request)
            .filter(|definition| definition.ever.contains(version));
        let header_version = known.map_or(1, |definition| {
            crate::schema::request_header_version(definition, version)
        });
        let mut shape = match known {
            Some(_) => Plausible::Known,
            None => Plausible::Shape,
        };
        if api_key < 0 || version < 0 {
            return Some((head, Plausible::No));
        }
        if header_version == 0 {
            return Some((head, shape));
        }
        let room = i64::from(frame_len) - i64::from(FIXED_HEAD) - 2;
        let Some((length, mut rest)) = rest.split_first_chunk() else {
            // Cut in front of the client id; what is there speaks for itself.
            return Some((head, if room >= 0 { shape } else { Plausible::No }));
        };
        let length = i16::from_be_bytes(*length);
        if i64::from(length) > room || length < -1 {
            return Some((head, Plausible::No));
        }
        head.body_at += 2;
        if let Ok(len @ 0..) = usize::try_from(length) {
            let from = head.body_at;
            head.body_at += len as u32;
            head.client_id = Some((from, len as u32));
            let Some(text) = rest.split_off(..len) else {
                return Some((head, shape));
            };
            if !is_name(text) {
                shape = Plausible::No;
            }
        }
        if header_version == 2 && likely(rest.first() == Some(&0)) {
            head.body_at += 1;
        } else if header_version == 2 {
            let mut cursor = Cursor::new(rest, BufferId::FRAME);
            match skip_tagged_fields(&mut cursor) {
                Some(()) => head.body_at += cursor.at() as u32,
                None if cursor.left() == 0 => {}
                None => return Some((head, Plausible::No)),
            }
        }
        Some((head, shape))
    }

    /// Whether it gives the client a name, which may not have been captured.
    pub(super) fn is_named(self) -> bool {
        self.client_id.is_some_and(|(_, len)| len > 0)
    }

    /// Whether `front` has enough of the client id, which may be cut, for it to read as a name.
    pub(super) fn shows_name(self, front: &[u8]) -> bool {
        let there = self.client_id.and_then(|(from, len)| {
            let there = front.get(from as usize..)?;
            let there = there.get(..len as usize).unwrap_or(there);
            (len as usize <= limits::MAX_CLIENT_ID).then_some(there)
        });
        !self.is_commonplace()
            && there.is_some_and(|there| there.len() >= MIN_CUT_NAME && is_name(there))
    }

    /// Whether API and version are the number 0, 1 or 2, with which any protocol may begin.
    pub(super) fn is_commonplace(self) -> bool {
        (self.api_key, self.version) <= (0, 2)
    }

    /// The client id in the bytes of the frame.
    #[inline]
    pub fn client_id(self, frame: &[u8]) -> Option<&[u8]> {
        let (from, len) = self.client_id?;
        frame.get(from as usize..)?.get(..len as usize)
    }
}

/// Whether somebody may have chosen this as a client id.
#[inline(always)]
fn is_name(text: &[u8]) -> bool {
    let is_ascii = all_bytes(text, |byte| matches!(byte, b' '..=b'~'));
    text.len() <= limits::MAX_CLIENT_ID && (is_ascii || is_other_script(text))
}

#[cold]
fn is_other_script(text: &[u8]) -> bool {
    std::str::from_utf8(text).is_ok_and(|text| !text.contains(char::is_control))
}

/// Moves behind the tagged fields of a header.
#[inline(never)]
fn skip_tagged_fields(cursor: &mut Cursor<'_>) -> Option<()> {
    for _ in 0..cursor.uvarint().ok()? {
        cursor.uvarint().ok()?;
        let size = cursor.uvarint().ok()?;
        cursor.take(size as usize).ok()?;
    }
    Some(())
}

/// The body of a response whose frame is `bytes`; `None` if its header cannot be one.
pub(super) fn response_body(bytes: &[u8], header_version: i16) -> Option<Range<usize>> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    cursor.i64().ok()?;
    if header_version == 1 {
        skip_tagged_fields(&mut cursor)?;
    }
    Some(cursor.at()..bytes.len())
}

/// The bytes of API key and version that are tested first: neither has ever needed a second one,
/// and most offsets of other data end here.
#[inline]
pub(super) fn looks_like_request(catalogue: &Catalogue, front: &[u8]) -> bool {
    let &[a, b, c, d, 0, key, 0, version, ..] = front else {
        return false;
    };
    (8..=limits::MAX_SEARCHED).contains(&u32::from_be_bytes([a, b, c, d]))
        && catalogue
            .api(ApiKey(key.into()), Direction::Request)
            .is_some_and(|definition| definition.ever.contains(version.into()))
}

/// Whether the first bytes of a response can be ones: its size fits, and it answers one of the requests
/// that wait, or starts a segment.
#[inline]
pub(super) fn looks_like_response(
    front: &[u8],
    ids: Option<&RangeInclusive<i32>>,
    starts_segment: bool,
) -> bool {
    let &[a, b, c, d, e, f, g, h, ..] = front else {
        return false;
    };
    let size = u32::from_be_bytes([a, b, c, d]);
    let correlation_id = i32::from_be_bytes([e, f, g, h]);
    (4..=limits::MAX_SEARCHED).contains(&size)
        && (starts_segment || ids.is_some_and(|ids| ids.contains(&correlation_id)))
}
