//! Explains why a message does not parse. The result is a list of repairs, most likely first, and
//! the input is never modified.
//!
//! A few checks come first, because they change what the bytes are: a miscounted copy, a text
//! conversion, the other direction, or further messages. Everything else is found by the search.

mod batch;
mod changes;
mod embedded;
mod faults;
mod fix;
mod guess;
mod miscounted_run;
mod misidentified;
mod openings;
mod ranking;
mod recent;
mod refusal;
mod repair;
mod text_mode;
mod trailing;
mod verdict;
mod wording;

use faults::Fault;
pub(crate) use fix::{Doubt, Fix};
pub(crate) use guess::{ResponseGuess, as_guesses, guess_response};
pub use repair::Repair;
pub(crate) use repair::{Confidence, DiagnosisNote, diagnosis_note, differences};

use super::{
    DecodeAs, Framing, StructurePrefix,
    framing::fits_exactly,
    limits,
    search::{Anchors, Budget},
    trial::{Ending, Interpretation, Outcome},
};
use crate::protocol::records::{MAGIC_AT, displaced_magic};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};
use crate::protocol::wire::{BufferId, Cursor};

/// What the bytes to be diagnosed are supposed to be.
#[derive(Clone, Copy, Debug)]
pub enum Subject {
    /// A message with its header.
    Message(DecodeAs, Framing<'static>),
    /// A body or data structure without a header.
    Structure(&'static Plan),
}

/// Returns the repairs for `bytes`, most likely first. The result is empty if the bytes are valid
/// or no known mistake explains them.
pub fn diagnose(
    catalogue: &'static Catalogue,
    subject: Subject,
    premises: Premises<'_>,
    bytes: &[u8],
) -> Vec<Repair> {
    Case::with_premises(catalogue, subject, premises, bytes)
        .diagnose(&mut Budget(limits::MAX_SEARCH_STEPS))
}

/// Returns the repair for standalone batches or messages. Unlike in a `records` field, bytes before
/// the first batch are no mistake: they are the end of whatever it was copied from.
pub(crate) fn diagnose_records(bytes: &[u8]) -> Option<Repair> {
    if displaced_magic(bytes).is_some_and(|at| at > MAGIC_AT) {
        text_mode::diagnose_records(bytes)
    } else {
        miscounted_run::diagnose_records(bytes).or_else(|| diagnose_records_field(bytes))
    }
}

fn diagnose_records_field(bytes: &[u8]) -> Option<Repair> {
    text_mode::diagnose_records(bytes).or_else(|| batch::diagnose(bytes))
}

/// What is known about the bytes beyond their [`Subject`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Premises<'a> {
    /// The length of the version or type prefix before a structure.
    pub prefix_len: usize,
    /// Whether the peer's valid response shows that the request has the right API key.
    pub is_api_confirmed: bool,
    /// Whether a connection shows which side sent the bytes.
    pub is_direction_known: bool,
    /// For a response, the values of its request.
    pub(crate) request: Option<&'a Anchors>,
}

impl Premises<'_> {
    /// For a structure that starts with `lead`; `None` if `bytes` end inside that prefix.
    pub(crate) fn with_prefix(lead: StructurePrefix, bytes: &[u8]) -> Option<Self> {
        let (n_fixed_bytes, n_varints) = match lead {
            StructurePrefix::None => (0, 0),
            StructurePrefix::Int16 { .. } => (2, 0),
            StructurePrefix::Framed => (0, 3),
        };
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        cursor.take(n_fixed_bytes).ok()?;
        for _ in 0..n_varints {
            cursor.uvarint().ok()?;
        }
        Some(Premises { prefix_len: cursor.at(), ..Premises::default() })
    }
}

/// The cost and the faults of the likeliest readings, for those who tune the costs.
#[cfg(feature = "internals")]
pub(crate) fn costed_readings(
    subject: Subject,
    premises: Premises<'_>,
    bytes: &[u8],
) -> Vec<(f64, String)> {
    let case = Case::with_premises(Catalogue::current(), subject, premises, bytes);
    case.with_readings(&mut Budget(limits::MAX_SEARCH_STEPS), |found, _| {
        let describe = |(reading, opening): &ranking::Found<'_>| {
            Some((reading.cost, case.repair(reading, opening, &[])?.message))
        };
        found.iter().filter_map(describe).take(2 * limits::MAX_ALTERNATIVES).collect()
    })
}

/// The bytes under diagnosis, with the API and version that they are supposed to have.
struct Case<'a> {
    catalogue: &'static Catalogue,
    subject: Subject,
    bytes: &'a [u8],
    /// Offset of the header.
    start: usize,
    direction: Direction,
    api: ApiKey,
    version: i16,
    /// The expected interpretation; `None` if the API or version is unknown.
    expected: Option<Interpretation>,
    /// The result of decoding it strictly.
    baseline: Option<Outcome>,
    premises: Premises<'a>,
}

impl<'a> Case<'a> {
    fn new(catalogue: &'static Catalogue, subject: Subject, bytes: &'a [u8]) -> Case<'a> {
        Case::with_premises(catalogue, subject, Premises::default(), bytes)
    }

    fn with_premises(
        catalogue: &'static Catalogue,
        subject: Subject,
        premises: Premises<'a>,
        bytes: &'a [u8],
    ) -> Case<'a> {
        let start = match subject {
            Subject::Message(_, Framing::Sized | Framing::Cut { .. }) => bytes.len().min(4),
            Subject::Message(_, Framing::Bare) => 0,
            Subject::Structure(_) => bytes.len().min(premises.prefix_len),
        };
        let mut case = Case {
            catalogue,
            subject,
            bytes,
            start,
            direction: Direction::Request,
            api: ApiKey::UNKNOWN,
            version: -1,
            expected: None,
            baseline: None,
            premises,
        };
        match subject {
            Subject::Message(DecodeAs::Requests, _) => {
                case.api = ApiKey(case.int16(start).unwrap_or(-1));
                case.version = case.int16(start + 2).unwrap_or(-1);
                case.expected = case.interpretation(case.api, case.version, start);
            }
            Subject::Message(DecodeAs::Responses { api, version }, _) => {
                case.direction = Direction::Response;
                case.api = api;
                case.version = version;
                case.expected = case.interpretation(api, version, start);
            }
            Subject::Structure(plan) => {
                case.version = plan.version;
                case.expected = Some(Interpretation { start, header: None, body: plan });
            }
        }
        case.baseline = case.expected.map(|interpretation| interpretation.walk(bytes));
        case
    }

    /// Returns the repairs. Diagnosing embedded content, such as batches, also spends `budget`.
    fn diagnose(&self, budget: &mut Budget) -> Vec<Repair> {
        if let Some(repair) = self.misencoded_refusal() {
            return vec![repair];
        }
        let has_wrong_size = self.start == 4 && self.size().is_some() && !self.has_correct_size();
        if self.fits() && !has_wrong_size {
            return self.embedded_repairs(budget);
        }
        let checks =
            [Case::miscounted_run, Case::text_mode_damage, Case::as_request, Case::trailing_data];
        if let Some(repair) = checks.into_iter().find_map(|check| check(self)) {
            return vec![repair];
        }
        let repairs = self.recall_or(|| self.search(budget));
        match self.with_other_types(repairs) {
            repairs if repairs.is_empty() => self.embedded_repairs(budget),
            repairs => self.allowing_for_later_release(repairs),
        }
    }

    fn int16(&self, at: usize) -> Option<i16> {
        let bytes = self.bytes.get(at..)?.first_chunk()?;
        Some(i16::from_be_bytes(*bytes))
    }

    /// The first four bytes of a message as a size prefix.
    fn size(&self) -> Option<i64> {
        let is_message = matches!(self.subject, Subject::Message(..));
        let bytes = self.bytes.first_chunk().filter(|_| is_message)?;
        Some(i64::from(i32::from_be_bytes(*bytes)))
    }

    /// The interpretation as the header and body of `api` and `version`, starting at `start`.
    fn interpretation(&self, api: ApiKey, version: i16, start: usize) -> Option<Interpretation> {
        Interpretation::for_api(self.catalogue, self.direction, api, version, start)
    }

    fn fits(&self) -> bool {
        let baseline = self.baseline.as_ref();
        baseline.is_some_and(|baseline| baseline.ending == Ending::Exact)
    }

    /// Whether the bytes are a whole message that starts with its header.
    fn fits_without_size(&self) -> bool {
        match self.subject {
            Subject::Message(decode_as, _) => fits_exactly(self.catalogue, decode_as, self.bytes),
            Subject::Structure(_) => false,
        }
    }

    /// The case of `bytes`, a changed copy of this one's, if they fit with or without a size prefix.
    fn restored<'b>(&self, bytes: &'b [u8]) -> Option<Case<'b>> {
        let premises = Premises { prefix_len: self.start, ..Premises::default() };
        // A correct size would read as a correlation id, and make up for a missing field.
        let bare = (!self.has_correct_size()).then_some(Framing::Bare);
        [Framing::Sized].into_iter().chain(bare).find_map(|framing| {
            let subject = match self.subject {
                Subject::Message(decode_as, _) => Subject::Message(decode_as, framing),
                structure => structure,
            };
            let case = Case::with_premises(self.catalogue, subject, premises, bytes);
            let has_wrong_size =
                case.start == 4 && case.size().is_some() && !text_mode::may_be_sized(bytes);
            (case.fits() && !has_wrong_size && !case.has_shifted_batch()).then_some(case)
        })
    }

    fn has_correct_size(&self) -> bool {
        self.start == 4 && self.size() == Some(self.bytes.len() as i64 - 4)
    }
}
