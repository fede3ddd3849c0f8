//! Explains why a message does not parse, by trying known encoder mistakes until one accounts for
//! every byte.
//!
//! The result is a list of repairs, most likely first. The input is never modified. If no small set
//! of mistakes explains it, the closest match is reported as such, or nothing is.
//!
//! `search` tries mistakes within the message; `versions`, `alternatives` and `misidentified` try
//! another version, start, API or direction. All explanations compete on the scale in `cost`, and
//! `ranking` decides whether the best one is safe to apply.

mod alternatives;
mod attempt;
mod batch;
mod closest;
mod cost;
mod embedded;
mod fix;
mod hypotheses;
mod misidentified;
mod ranking;
mod search;
mod surplus;
mod text_mode;
mod versions;

use attempt::Attempt;
pub(crate) use fix::{Choice, Confidence, Doubt, Fix, choose_repair};
use search::{Budget, SearchResult, search};

use super::{
    DecodeAs, Framing, StructurePrefix, limits,
    trial::{Ending, Interpretation, Outcome},
};
use crate::protocol::event::{Code, FieldRef, Problem, Severity};
use crate::protocol::records::{MAGIC_AT, displaced_magic};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};
use crate::protocol::wire::{BufferId, Cursor, Span};

/// A mistake that would explain a malformed message, and its location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Repair {
    /// The incorrect bytes; empty if bytes are missing.
    pub span: Span,
    /// What was found and what was expected, in one sentence without a full stop.
    pub message: String,
    /// The separate faults, if `message` describes several.
    faults: Vec<Fault>,
    /// A lower cost means a more likely explanation.
    cost: u32,
    /// The equally likely ways to make the repair; empty if no edit of the bytes is known.
    fixes: Vec<Fix>,
    /// Whether the message would not start after the size prefix, or not end with the bytes.
    contradicts_size: bool,
}

/// One mistake of an encoder, at its first occurrence.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Fault {
    span: Span,
    message: String,
}

impl Repair {
    fn new(span: Span, message: String, cost: u32) -> Repair {
        Repair {
            span,
            message,
            cost,
            faults: Vec::new(),
            fixes: Vec::new(),
            contradicts_size: false,
        }
    }

    fn faults(&self) -> Vec<Fault> {
        match self.faults.as_slice() {
            [] => vec![Fault { span: self.span, message: self.message.clone() }],
            faults => faults.to_vec(),
        }
    }

    fn with_fixes(self, fixes: impl IntoIterator<Item = Fix>) -> Repair {
        Repair { fixes: Vec::from_iter(fixes), ..self }
    }

    fn against_size(self, contradicts_size: bool) -> Repair {
        Repair { contradicts_size, ..self }
    }

    /// Whether the repair explains every byte and is unlikely to do so by chance.
    pub fn is_confident(&self) -> bool {
        self.cost <= cost::MAX_CONFIDENT
    }

    /// The repair as a note that outputs can display.
    pub fn problem(&self) -> Problem {
        Problem {
            severity: Severity::Note,
            code: Code::Diagnosis,
            span: self.span,
            place: FieldRef::Here,
            message: self.message.clone(),
        }
    }
}

/// Converts repairs to at most two notes: the most likely repair, then a list of the others.
pub fn repair_notes(repairs: &[Repair]) -> Vec<Problem> {
    let Some((best, others)) = repairs.split_first() else {
        return Vec::new();
    };
    let mut problems = vec![best.problem()];
    if let Some(next) = others.first() {
        let texts: Vec<String> = others
            .iter()
            .take(limits::MAX_ALTERNATIVES)
            .map(|other| format!("{} (at 0x{:04x})", other.message, other.span.at))
            .collect();
        let more = match others.len().saturating_sub(limits::MAX_ALTERNATIVES) {
            0 => String::new(),
            more => format!("; and {more} more"),
        };
        problems.push(Problem {
            message: format!("also possible: {}{more}", texts.join("; or ")),
            ..next.problem()
        });
    }
    problems
}

/// A note of a diagnosis, and the separate faults that it sums up.
#[derive(Clone, Debug)]
pub(crate) struct DiagnosisNote {
    pub summary: Problem,
    pub faults: Vec<Problem>,
}

/// The note for the most likely repair. A guess says so, and has a second note with the others.
pub(crate) fn diagnosis_notes(repairs: &[Repair], confidence: Confidence) -> Vec<DiagnosisNote> {
    let Some(best) = repairs.first() else {
        return Vec::new();
    };
    let is_guess = confidence == Confidence::Low;
    let note = |Fault { span, message }| {
        let message = if is_guess { format!("possibly: {message}") } else { message };
        Problem { span, message, ..best.problem() }
    };
    let summary = note(Fault { span: best.span, message: best.message.clone() });
    let faults = best.faults().into_iter().map(note).collect();
    let mut notes = vec![DiagnosisNote { summary, faults }];
    if is_guess {
        let others = repair_notes(repairs).into_iter().skip(1);
        notes.extend(others.map(|summary| DiagnosisNote { summary, faults: Vec::new() }));
    }
    notes
}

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
pub fn diagnose(catalogue: &'static Catalogue, subject: Subject, bytes: &[u8]) -> Vec<Repair> {
    let mut budget = Budget::for_message(bytes);
    diagnose_within(catalogue, subject, bytes, &mut budget)
}

/// Returns the repair for standalone batches or messages. Unlike in a `records` field, bytes before
/// the first batch are no mistake: they are the end of whatever it was copied from.
pub(crate) fn diagnose_records(bytes: &[u8]) -> Option<Repair> {
    match displaced_magic(bytes).is_some_and(|at| at > MAGIC_AT) {
        true => text_mode::diagnose_records(bytes),
        false => diagnose_records_field(bytes),
    }
}

fn diagnose_records_field(bytes: &[u8]) -> Option<Repair> {
    text_mode::diagnose_records(bytes).or_else(|| batch::diagnose(bytes))
}

/// What is known about the bytes beyond their [`Subject`].
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Premises {
    /// The length of the version or type prefix before a structure.
    pub prefix_len: usize,
    /// Whether the peer's valid response shows that the request has the right API key.
    pub is_api_confirmed: bool,
}

impl Premises {
    /// For a structure that starts with `lead`; `None` if `bytes` end inside that prefix.
    pub(crate) fn with_prefix(lead: StructurePrefix, bytes: &[u8]) -> Option<Premises> {
        let (n_fixed_bytes, n_varints) = match lead {
            StructurePrefix::None => (0, 0),
            StructurePrefix::Int16 { .. } => (2, 0),
            StructurePrefix::TypeAndVersion => (0, 2),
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

/// The result of diagnosing a message and the content of its fields.
#[derive(Debug)]
pub(crate) struct Diagnosis {
    /// Alternative explanations, most likely first.
    pub repairs: Vec<Repair>,
    /// Alternative explanations of a further mistake, inside a field before the first error.
    pub content_repairs: Vec<Repair>,
}

/// Like [`diagnose`], but uses `premises` and also diagnoses the content of a malformed message.
pub(crate) fn diagnose_fully(
    catalogue: &'static Catalogue,
    subject: Subject,
    premises: Premises,
    bytes: &[u8],
) -> Diagnosis {
    let mut budget = Budget::for_message(bytes);
    let case = Case::with_premises(catalogue, subject, premises, bytes);
    let repairs = find_repairs(&case, &mut budget);
    let mut content_repairs = Vec::new();
    if !case.fits() {
        content_repairs = case.embedded_repairs(&mut budget);
        if content_repairs.is_empty() {
            content_repairs.extend(case.foreign_records());
        }
        // Fields after a mistake are probably misaligned.
        let valid_end = repairs.first().map_or(bytes.len(), |best| best.span.at);
        content_repairs.retain(|repair| repair.span.end() <= valid_end);
    }
    Diagnosis { repairs, content_repairs }
}

/// Like [`diagnose`], with a budget that embedded messages share with the enclosing one.
fn diagnose_within(
    catalogue: &'static Catalogue,
    subject: Subject,
    bytes: &[u8],
    budget: &mut Budget,
) -> Vec<Repair> {
    find_repairs(&Case::new(catalogue, subject, bytes), budget)
}

fn find_repairs(case: &Case<'_>, budget: &mut Budget) -> Vec<Repair> {
    if case.fits() {
        let mut repairs: Vec<Repair> = case.wrong_size().into_iter().collect();
        if !repairs.is_empty()
            && let Some(text_mode_damage) = case.text_mode_damage()
        {
            return vec![text_mode_damage];
        }
        repairs.extend(case.embedded_repairs(budget));
        repairs.extend(case.without_size_prefix(budget));
        return repairs;
    }
    let mut repairs = case.other_starts();
    repairs.extend(case.framed_twice());
    repairs.extend(case.text_mode_damage());
    if repairs.is_empty() && case.is_truncated() {
        return repairs;
    }
    repairs.extend(case.misidentifications());
    let trailing_data = case.trailing_data();
    let surplus = case.trailing_surplus().filter(|_| trailing_data.is_none());
    repairs.extend(trailing_data);
    let mut found = case.search(budget);
    let is_explained = surplus.is_some() || found.exact.iter().any(Attempt::is_plausible);
    let mut mistakes = case.other_versions(&mut found.exact);
    mistakes.extend(case.explanations(&found.exact).into_iter().chain(surplus));
    let is_size_wrong = case.start == 4 && case.size().is_some() && !case.has_correct_size();
    for mistake in mistakes.iter_mut().filter(|_| is_size_wrong) {
        mistake.cost += cost::WRONG_SIZE_TOO;
        if mistake.fixes.iter().any(|fix| case.hides_lost_bytes(fix)) {
            mistake.message +=
                "; the size prefix is too large by as much, so data may have been lost there";
            mistake.fixes.clear();
        }
    }
    repairs.append(&mut mistakes);
    for repair in &mut repairs {
        repair.cost += match repair.contradicts_size && case.has_correct_size() {
            true if is_explained => cost::AGAINST_SIZE_AND_RIVAL,
            true => cost::AGAINST_SIZE,
            false => 0,
        };
    }
    if !case.is_api_confirmed && !repairs.iter().any(Repair::is_confident) {
        repairs.extend(case.other_apis());
        repairs.extend(case.is_response());
    }
    if repairs.is_empty() {
        let closest = case.closest(&found.partial);
        repairs.extend(
            closest.map(|closest| Repair { cost: closest.cost + cost::PARTIAL, ..closest }),
        );
    }
    let mut repairs = case.rank(repairs);
    if let Some((best, size)) = repairs.first_mut().zip(case.size())
        && is_size_wrong
        && best.fixes.first().is_some_and(|fix| fix.updates_size)
    {
        let message =
            format!("the size prefix is {size}, but {} bytes follow", case.bytes.len() - 4);
        best.faults = best.faults();
        best.message += &format!("; and {message}");
        best.faults.push(Fault { span: Span::new(BufferId::FRAME, 0, 4), message });
    }
    repairs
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
    /// The result of decoding it without tolerating any mistake.
    baseline: Option<Outcome>,
    is_api_confirmed: bool,
}

impl<'a> Case<'a> {
    fn new(catalogue: &'static Catalogue, subject: Subject, bytes: &'a [u8]) -> Case<'a> {
        Case::with_premises(catalogue, subject, Premises::default(), bytes)
    }

    fn with_premises(
        catalogue: &'static Catalogue,
        subject: Subject,
        premises: Premises,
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
            is_api_confirmed: premises.is_api_confirmed,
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
        case.baseline = case.expected.map(|interpretation| interpretation.trace(bytes, &[]));
        case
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

    /// The case of `bytes`, a changed copy of this one's, if they fit with or without a size prefix.
    fn restored<'b>(&self, bytes: &'b [u8]) -> Option<Case<'b>> {
        let premises = Premises { prefix_len: self.start, ..Premises::default() };
        [Framing::Sized, Framing::Bare].into_iter().find_map(|framing| {
            let subject = match self.subject {
                Subject::Message(decode_as, _) => Subject::Message(decode_as, framing),
                structure => structure,
            };
            let case = Case::with_premises(self.catalogue, subject, premises, bytes);
            let has_wrong_size =
                case.start == 4 && case.size().is_some() && !text_mode::may_be_sized(bytes);
            (case.fits() && !has_wrong_size).then_some(case)
        })
    }

    fn search(&self, budget: &mut Budget) -> SearchResult {
        match self.expected.zip(self.baseline.as_ref()) {
            Some((interpretation, baseline)) => {
                // A structure is as long as the field or record that held it.
                let is_whole =
                    self.has_correct_size() || matches!(self.subject, Subject::Structure(_));
                search(interpretation, self.bytes, baseline, is_whole, budget)
            }
            None => SearchResult::default(),
        }
    }

    /// Reads a size prefix that is far from the length as the correlation id of a response without
    /// one. A body with four extra bytes at its start is indistinguishable from a wrong size.
    fn without_size_prefix(&self, budget: &mut Budget) -> Vec<Repair> {
        let (Subject::Message(decode_as @ DecodeAs::Responses { .. }, Framing::Sized), Some(size)) =
            (self.subject, self.size())
        else {
            return Vec::new();
        };
        let actual = self.bytes.len() as i64 - 4;
        if size.abs_diff(actual) <= 4 || i64::from((size as i32).swap_bytes()) == actual {
            return Vec::new();
        }
        let subject = Subject::Message(decode_as, Framing::Bare);
        let bare = Case::new(self.catalogue, subject, self.bytes);
        if bare.fits() {
            return Vec::new();
        }
        let mut exact = bare.search(budget).exact;
        exact.retain(Attempt::only_adds_to_body);
        let repairs = bare.other_versions(&mut exact).into_iter();
        let mistakes = bare.explanations(&exact);
        repairs
            .chain(mistakes.into_iter().take(1))
            .map(|repair| Repair {
                message: format!(
                    "no size prefix and correlation id {size}, in which case: {}",
                    repair.message
                ),
                fixes: Vec::new(),
                cost: cost::CERTAIN,
                ..repair
            })
            .collect()
    }

    /// Diagnoses a wrong size prefix on an otherwise valid message.
    fn wrong_size(&self) -> Option<Repair> {
        let size = self.size().filter(|_| self.start == 4)?;
        let actual = self.bytes.len() as i64 - 4;
        if size == actual {
            return None;
        }
        let message = if size == actual + 4 {
            format!(
                "the size prefix is {size}, expected {actual} (0x{actual:x}): it includes its \
                 own 4 bytes"
            )
        } else if i64::from((size as i32).swap_bytes()) == actual {
            format!(
                "the size prefix is little-endian, expected {actual} (0x{actual:x}) in big-endian"
            )
        } else {
            format!(
                "the size prefix is {size}, expected {actual} (0x{actual:x}); the rest of the \
                 message is valid"
            )
        };
        Some(
            Repair::new(Span::new(BufferId::FRAME, 0, 4), message, cost::CERTAIN)
                .with_fixes([Fix::size_prefix(4, self.bytes.len())]),
        )
    }
}
