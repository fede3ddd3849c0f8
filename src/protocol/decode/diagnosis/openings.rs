//! The ways in which a message may begin: with a size prefix that is right, wrong, missing or
//! doubled, and for a request with the API key and version that select its layout.

use super::{Case, Fault, Subject, fix::size_edit};
use crate::protocol::decode::{
    DecodeAs, RequestHeader,
    costs::{self, COMMON, UNUSUAL, magnitude},
    edit::Edit,
    form::Form,
    search::Start,
    trial::{Ending, Interpretation},
};
use crate::protocol::schema::{ApiKey, Direction, fallback_version};

/// How far a size prefix is off if it counts itself or omits a header.
const MAX_SMALL_ERROR: u64 = 8;

/// A larger size is no sign of truncation. This is the default of `socket.request.max.bytes`.
const MAX_TRUNCATED_SIZE: i64 = 100 << 20;

/// One way to read the bytes before the correlation id, or before a structure.
#[derive(Clone)]
pub(super) struct Opening {
    pub start: Start,
    /// The layout, from the start of the header.
    pub interpretation: Interpretation,
    pub size: SizePrefix,
    /// What is wrong with the API key and version, and the edit that corrects them.
    pub key_fault: Option<(Fault, Edit)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SizePrefix {
    NotExpected,
    Right,
    Wrong(i64),
    /// Its leading bytes are missing, and this many remain.
    Short(usize),
    /// The real size follows this many bytes of an outer frame.
    Doubled(usize),
}

impl Case<'_> {
    pub(super) fn openings(&self) -> Vec<Opening> {
        let mut openings = Vec::new();
        for (size, start) in self.size_prefixes() {
            let opening = |interpretation| Opening { start, interpretation, size, key_fault: None };
            match self.subject {
                Subject::Structure(_) => openings.extend(self.expected.map(opening)),
                Subject::Message(DecodeAs::Requests, _) => {
                    openings.extend(self.request_openings(size, start))
                }
                Subject::Message(DecodeAs::Responses { api, version }, _) => {
                    // An unsupported version is rejected in the lowest one (KIP-511).
                    let is_rejection = self.int16(start.at + 4) == Some(35);
                    let lowest =
                        fallback_version(api).filter(|&lowest| is_rejection && lowest != version);
                    let at = start.at;
                    let of_version = |it| self.interpretation(api, it, at).map(opening);
                    let start = self.after_known_id(size, start);
                    openings.extend(of_version(version).map(|it| Opening { start, ..it }));
                    let start = Start { cost: start.cost + COMMON, ..start };
                    openings.extend(lowest.and_then(of_version).map(|it| Opening { start, ..it }));
                }
            }
        }
        // A known version with a readable client id settles where the header starts.
        let header =
            self.bytes.get(self.start..).and_then(|it| RequestHeader::read(self.catalogue, it));
        if matches!(self.subject, Subject::Message(DecodeAs::Requests, _))
            && header.is_some_and(RequestHeader::is_complete)
        {
            openings.retain(|opening| opening.interpretation.start == self.start);
        }
        openings
    }

    /// Moves `start` past the correlation id if the size and the request confirm it. Any zeros match 0.
    fn after_known_id(&self, size: SizePrefix, start: Start) -> Start {
        let id = self.premises.request.and_then(|request| request.correlation_id);
        match Form::fixed(4).read_at(self.bytes, start.at).zip(id) {
            Some(((sent, at), id))
                if sent == i64::from(id)
                    && id != 0
                    && size == SizePrefix::Right
                    && start.cost == 0.0 =>
            {
                Start { at, follows_id: true, ..start }
            }
            _ => start,
        }
    }

    /// Each possible size prefix, with the start of what follows it.
    fn size_prefixes(&self) -> Vec<(SizePrefix, Start)> {
        let start = |at, cost| Start { at, cost, ..Start::default() };
        let without_size = |price| {
            (
                SizePrefix::NotExpected,
                Start { truncation_price: Some(price), ..start(self.start, 0.0) },
            )
        };
        let Some(size) = self.size() else {
            return Vec::from_iter(
                matches!(self.subject, Subject::Structure(_))
                    .then(|| without_size(costs::UNCONFIRMED_CUT)),
            );
        };
        let len = self.bytes.len();
        let actual = len as i64 - 4;
        let is_size = |at: usize| {
            Form::fixed(4)
                .read_at(self.bytes, at)
                .is_some_and(|(size, end)| size > 4 && size as usize == len - end)
        };
        let doubled = (4..=9).filter(|&at| is_size(at));
        let mut found =
            Vec::from_iter(doubled.map(|at| (SizePrefix::Doubled(at), start(at + 4, UNUSUAL))));
        if self.start == 0 {
            let (absent, start) = without_size(UNUSUAL);
            let is_expected = self.premises.request.is_some_and(|request| request.has_size);
            found.push((if is_expected { SizePrefix::Short(0) } else { absent }, start));
        }
        if size == actual {
            found.push((SizePrefix::Right, start(4, if self.start == 0 { COMMON } else { 0.0 })));
            return found;
        }
        let error_bits =
            if self.has_typical_size() { 0.0 } else { costs::ODD_SIZE + magnitude(size - actual) };
        // The API key and version of a request without a size prefix read as a large size.
        let is_whole =
            self.fits() || self.direction == Direction::Request && self.fits_without_size();
        let may_be_truncated = (actual..MAX_TRUNCATED_SIZE).contains(&size) && !is_whole;
        let wrong = Start {
            declared_end: usize::try_from(size + 4).ok(),
            truncation_price: may_be_truncated.then_some(-error_bits),
            ..start(4, COMMON + error_bits)
        };
        found.push((SizePrefix::Wrong(size), wrong));
        let is_end_of_size = |&n: &usize| {
            self.bytes.get(..n).is_some_and(|end| ((len - n) as u32).to_be_bytes().ends_with(end))
        };
        let short = (usize::from(self.start == 0)..4).filter(is_end_of_size);
        found.extend(short.map(|n| {
            (SizePrefix::Short(n), start(n, if n == 0 { costs::MISSING_SIZE } else { UNUSUAL }))
        }));
        found
    }

    /// Whether the size prefix is right, or wrong in a way in which it often is.
    pub(super) fn has_typical_size(&self) -> bool {
        let actual = self.bytes.len() as i64 - 4;
        self.size().is_some_and(|size| {
            size.abs_diff(actual) <= MAX_SMALL_ERROR || size == 0 || is_reversed(size, actual)
        })
    }

    /// The layouts that the header at `start` may name.
    fn request_openings(&self, size: SizePrefix, start: Start) -> Vec<Opening> {
        let at = start.at;
        let Some((first, second)) = self.int16(at).zip(self.int16(at + 2)) else {
            return Vec::new();
        };
        let opening = |key: i16, version: i16, fault: Option<String>| {
            let edit = Edit::new(at..at + 4, [key, version].map(i16::to_be_bytes).concat());
            let cost = start.cost + fault.as_ref().map_or(0.0, |_| UNUSUAL);
            Some(Opening {
                start: Start { at: at + 4, cost, ..start },
                interpretation: self.interpretation(ApiKey(key), version, at)?,
                size,
                key_fault: fault.map(|message| (Fault::new(at..at + 4, message), edit)),
            })
        };
        let swapped = format!(
            "the API key and version are swapped: expected key {second} before version {first}"
        );
        let swapped = opening(second, first, Some(swapped)).filter(|it| {
            first != second && it.interpretation.walk(self.bytes).ending == Ending::Exact
        });
        let as_written = opening(first, second, None).or_else(|| {
            let message =
                "the integers are little-endian, expected big-endian (network byte order)";
            let mut reversed =
                opening(first.swap_bytes(), second.swap_bytes(), Some(message.to_owned()))?;
            reversed.start.is_little_endian = true;
            Some(reversed)
        });
        as_written.into_iter().chain(swapped).collect()
    }
}

impl SizePrefix {
    /// The fault of this size prefix in a message of `len` bytes.
    pub(super) fn fault(self, len: usize) -> Option<Fault> {
        let size_after = |n: usize| format!("{0} (0x{0:x})", len.saturating_sub(n));
        let (actual, expected) = (len as i64 - 4, size_after(4));
        Some(match self {
            SizePrefix::NotExpected | SizePrefix::Right => return None,
            SizePrefix::Wrong(size) if is_reversed(size, actual) => Fault::new(
                0..4,
                format!("the size prefix is little-endian, expected {expected} in big-endian"),
            ),
            SizePrefix::Wrong(size) => {
                let cause = if size == actual + 4 { ": it includes its own 4 bytes" } else { "" };
                Fault::new(0..4, format!("the size prefix is {size}, expected {expected}{cause}"))
            }
            SizePrefix::Short(0) => Fault::new(
                0..0,
                format!(
                    "the size prefix is missing: expected 4 bytes with the value {} before the header",
                    size_after(0)
                ),
            ),
            SizePrefix::Short(n) => Fault::new(
                0..n,
                format!(
                    "the size prefix has only {n} of its 4 bytes, expected the value {}",
                    size_after(n)
                ),
            ),
            SizePrefix::Doubled(n) => Fault::new(
                0..n,
                format!(
                    "the message has two size prefixes: these {n} bytes are followed by the real \
                 size, {}",
                    size_after(n + 4)
                ),
            ),
        })
    }

    /// The edits that turn this prefix into a correct one with the value `size`.
    pub(super) fn edits(self, size: usize) -> Vec<Edit> {
        match self {
            SizePrefix::NotExpected => Vec::new(),
            SizePrefix::Right => vec![size_edit(0..4, size).consequence_if(true)],
            SizePrefix::Wrong(_) => vec![size_edit(0..4, size)],
            SizePrefix::Short(n) => vec![size_edit(0..n, size)],
            SizePrefix::Doubled(n) => {
                vec![Edit::new(0..n, []), size_edit(n..n + 4, size).consequence_if(true)]
            }
        }
    }
}

fn is_reversed(size: i64, actual: i64) -> bool {
    i64::from((size as i32).swap_bytes()) == actual
}
