//! Diagnoses binary data that was corrupted by being handled as text: newline conversion, or
//! decoding as Latin-1, UTF-8 or ASCII. Each conversion is undone and the result is checked.

use super::{Case, Fix, Repair};
use crate::protocol::decode::{edit::Edit, trial::IMPLAUSIBLE};
use crate::protocol::event::counted;
use crate::protocol::records::{Extent, has_valid_checksum};

/// Larger messages are not copied and restored.
const MAX_LEN: usize = 1 << 22;

/// U+FFFD in UTF-8.
const REPLACEMENT: &[u8] = b"\xef\xbf\xbd";

/// Substitute for a byte that cannot be recovered. Null lengths consist of it.
const LOST: u8 = 0xff;

/// The effect of one text conversion.
struct Damage {
    /// Length of the sequence that replaced each original byte.
    len: usize,
    /// Offsets of the replacements.
    offsets: Vec<usize>,
    /// The original message, as far as it can be restored.
    restored: Vec<u8>,
    text: &'static str,
    /// Whether the original bytes can be restored exactly.
    is_reversible: bool,
}

impl Damage {
    fn repair(&self) -> Option<Repair> {
        let first = self.offsets.first().copied()?;
        let message = format!("{} (in {})", self.text, counted(self.offsets.len(), "place"));
        Some(Repair::new(first..first + self.len, message).with_fixes(self.fix()))
    }

    fn fix(&self) -> Option<Fix> {
        let edits = self.offsets.iter().enumerate().map(|(n_earlier, &at)| {
            let byte = self.restored.get(at - n_earlier * (self.len - 1))?;
            Some(Edit::new(at..at + self.len, [*byte]))
        });
        let edits = self.is_reversible.then_some(edits)?;
        edits.collect::<Option<Vec<Edit>>>().map(Fix::of)
    }
}

/// Returns the text conversion that corrupted record batches or a message set. The checksum of the
/// first affected entry confirms it, so the entries after that one may be truncated.
pub(super) fn diagnose_records(bytes: &[u8]) -> Option<Repair> {
    possible_damage(bytes).find_map(|damage| {
        if verified_len(&damage.restored) > *damage.offsets.first()? {
            return damage.repair();
        }
        // Values may contain U+FFFD, but then the entries around them are not text.
        let is_replaced = damage.len == REPLACEMENT.len()
            && damage.offsets.len() > 1
            && std::str::from_utf8(bytes).is_ok();
        damage.repair().filter(|_| is_replaced)
    })
}

/// The length of the leading entries that have a valid checksum.
pub(super) fn verified_len(bytes: &[u8]) -> usize {
    let mut rest = bytes;
    while let Extent::Whole(len) = Extent::of(rest)
        && let Some((entry, after)) = rest.split_at_checked(len)
        && has_valid_checksum(entry)
    {
        rest = after;
    }
    bytes.len() - rest.len()
}

/// The conversions that can have produced `bytes`, most likely first.
fn possible_damage(bytes: &[u8]) -> impl Iterator<Item = Damage> {
    [line_feeds, latin_1, replaced, ascii]
        .into_iter()
        .filter(move |_| bytes.len() <= MAX_LEN)
        .filter_map(move |undo| undo(bytes))
}

impl Case<'_> {
    /// Returns the most likely text conversion that corrupted the bytes.
    pub(super) fn text_mode_damage(&self) -> Option<Repair> {
        possible_damage(self.bytes).find(|damage| self.confirms(damage))?.repair()
    }

    fn confirms(&self, damage: &Damage) -> bool {
        match self.restored(&damage.restored).and_then(|case| case.baseline) {
            Some(outcome) => outcome.implausibility <= IMPLAUSIBLE,
            None if damage.is_reversible || damage.len == 1 => false,
            // Values may contain U+FFFD, but then the fields around them are rarely text.
            None => {
                is_sized(&damage.restored)
                    || damage.offsets.len() > 1 && str::from_utf8(self.bytes).is_ok()
            }
        }
    }
}

/// Whether the size prefix matches the length, treating lost bytes as wildcards.
pub(super) fn may_be_sized(bytes: &[u8]) -> bool {
    let size = (bytes.len() as u32).saturating_sub(4).to_be_bytes();
    let mut digits = size.iter().zip(bytes);
    digits.all(|(correct, digit)| digit == correct || *digit == LOST && *correct >= 0x80)
}

fn is_sized(bytes: &[u8]) -> bool {
    let size = bytes.first_chunk().copied().map(i32::from_be_bytes);
    size.is_some_and(|size| i64::from(size) == bytes.len() as i64 - 4)
}

/// Replaces each `len`-byte sequence that `undo` recognises with the byte that it returns. Returns
/// the offsets of the sequences and the restored bytes.
fn restore(
    bytes: &[u8],
    len: usize,
    undo: impl Fn(&[u8]) -> Option<u8>,
) -> Option<(Vec<usize>, Vec<u8>)> {
    let mut offsets = Vec::new();
    let mut restored = Vec::with_capacity(bytes.len());
    let mut at = 0;
    while let Some(rest @ [first, ..]) = bytes.get(at..) {
        match undo(rest) {
            Some(byte) => {
                offsets.push(at);
                restored.push(byte);
                at += len;
            }
            None => {
                restored.push(*first);
                at += 1;
            }
        }
    }
    (!offsets.is_empty()).then_some((offsets, restored))
}

/// Undoes the conversion of LF to CRLF.
fn line_feeds(bytes: &[u8]) -> Option<Damage> {
    let (offsets, restored) = restore(bytes, 2, |rest| rest.starts_with(b"\r\n").then_some(b'\n'))?;
    let n_line_feeds = memchr::memchr_iter(b'\n', bytes).count();
    (n_line_feeds == offsets.len()).then_some(Damage {
        len: 2,
        offsets,
        restored,
        text: "LF (0a) was converted to CRLF (0d 0a), as happens to files opened in text mode",
        is_reversible: true,
    })
}

/// Undoes the conversion of Latin-1 to UTF-8.
fn latin_1(bytes: &[u8]) -> Option<Damage> {
    std::str::from_utf8(bytes).ok()?;
    let (offsets, restored) = restore(bytes, 2, |rest| match rest {
        [high @ 0xc2..=0xc3, low @ 0x80..=0xbf, ..] => Some(high << 6 | low & 0x3f),
        _ => None,
    })?;
    Some(Damage {
        len: 2,
        offsets,
        restored,
        text: "the data was written as text: bytes of 0x80 and above became two-byte UTF-8 \
             sequences, such as c3 bf for ff",
        is_reversible: true,
    })
}

/// Undoes the replacement of invalid UTF-8 with U+FFFD.
fn replaced(bytes: &[u8]) -> Option<Damage> {
    let (offsets, restored) =
        restore(bytes, REPLACEMENT.len(), |rest| rest.starts_with(REPLACEMENT).then_some(LOST))?;
    Some(Damage {
        len: REPLACEMENT.len(),
        offsets,
        restored,
        text: "the data was decoded as UTF-8: bytes of 0x80 and above became ef bf bd (U+FFFD) \
             and cannot be recovered",
        is_reversible: false,
    })
}

/// Undoes the replacement of non-ASCII bytes with question marks.
fn ascii(bytes: &[u8]) -> Option<Damage> {
    if !bytes.is_ascii() {
        return None;
    }
    let (offsets, restored) = restore(bytes, 1, |rest| rest.starts_with(b"?").then_some(LOST))?;
    Some(Damage {
        len: 1,
        offsets,
        restored,
        text: "the data was converted to ASCII: bytes of 0x80 and above became 3f (`?`) and \
             cannot be recovered",
        is_reversible: false,
    })
}
