//! Walks a schema over the bytes while tolerating given mistakes, to test whether they then fit
//! exactly.

mod array;
mod length;
mod outcome;
mod structure;
mod tagged;
mod value;

use super::{
    IMPLAUSIBLE, Interpretation,
    mistake::Mistake,
    scope::{Scope, Site, Tolerance},
    trace::{Checkpoint, Decision, Scores, Trace, TraceSummary},
};
use crate::protocol::decode::edit::{Edit, EditSite};
use crate::protocol::schema::Plan;
use crate::protocol::wire::{BufferId, Cursor, Span};

pub(in crate::protocol::decode) use outcome::{AppliedMistake, Ending, Outcome};

enum Stop {
    Truncated,
    Invalid,
}

/// The mistake to apply at a decision, with the index of its tolerance.
type Wrong = Option<(usize, Mistake)>;

/// What is known from earlier trials. That of `checkpoints` made the same decisions before `step`.
#[derive(Clone, Copy, Default)]
pub(in crate::protocol::decode) struct Precedent<'a> {
    pub checkpoints: &'a [Checkpoint],
    pub step: usize,
    /// The penalty above which the trial is abandoned.
    pub max_penalty: Option<u32>,
}

/// What a set of tolerated mistakes means for some bytes.
pub(in crate::protocol::decode) struct Explanation {
    /// For each tolerance, the description of its first occurrence.
    pub texts: Vec<String>,
    /// The edits, in order, that undo the mistakes; `None` unless all are known.
    pub edits: Option<Vec<Edit>>,
}

struct TrialWalker<'a> {
    cursor: Cursor<'a>,
    tolerances: &'a [Tolerance],
    in_body: bool,
    n_decisions: usize,
    /// The site of the mistake being applied.
    site: Option<Site>,
    trace: Option<Trace>,
    precedent: Precedent<'a>,
    n_skipped: usize,
    applied: Vec<Option<AppliedMistake>>,
    scores: Scores,
    declared: Option<i64>,
    excess_count_at: Option<usize>,
    /// Whether the next struct is an array element other than the last.
    precedes_element: bool,
    /// Whether an enclosing array has several elements.
    is_repeated: bool,
    /// The tolerance under which the message has ended early.
    ended_by: Option<usize>,
    /// The body that is being decoded.
    message: &'static Plan,
    /// The explanation so far, if one is wanted.
    explanation: Option<Explanation>,
}

impl Interpretation {
    /// Runs a trial decode, skipping ahead to a checkpoint of `precedent` where possible. Mistakes
    /// in the skipped bytes are not counted as applied.
    pub(in crate::protocol::decode) fn run(
        self,
        bytes: &[u8],
        tolerances: &[Tolerance],
        precedent: Precedent<'_>,
        trace: Option<Trace>,
    ) -> Outcome {
        let mut walk = TrialWalker::new(self, bytes, tolerances);
        (walk.precedent, walk.trace) = (precedent, trace);
        let mut body = None;
        let header = walk.header(self.header);
        let header_text = walk.scores.text;
        let read = header.and_then(|()| {
            body = Some(walk.cursor.at());
            walk.structure(&self.body.body)
        });
        let TraceSummary { decisions, checkpoints, contents, suspect_lengths } =
            walk.trace.map(Trace::end).unwrap_or_default();
        let Scores { implausibility, unusual, text, implausible_at } = walk.scores;
        Outcome {
            ending: match read {
                Ok(()) if walk.cursor.left() == 0 => Ending::Exact,
                Ok(()) => Ending::Trailing,
                Err(Stop::Truncated) => Ending::Truncated,
                Err(Stop::Invalid) => Ending::Invalid,
            },
            at: walk.cursor.at(),
            body,
            implausibility,
            unusual,
            implausible_at,
            text,
            header_text,
            applied: walk.applied,
            decisions,
            checkpoints,
            contents,
            suspect_lengths,
            n_read: walk.cursor.at() - walk.n_skipped,
            declared: walk.declared,
            excess_count_at: walk.excess_count_at,
        }
    }

    /// Describes the mistakes that `tolerances` accept in `bytes`, and how to undo them.
    pub(in crate::protocol::decode) fn explain(
        self,
        bytes: &[u8],
        tolerances: &[Tolerance],
    ) -> Explanation {
        let mut walk = TrialWalker::new(self, bytes, tolerances);
        let texts = vec![String::new(); tolerances.len()];
        walk.explanation = Some(Explanation { texts, edits: Some(Vec::new()) });
        let read = walk.header(self.header).and_then(|()| walk.structure(&self.body.body));
        let (texts, edits) =
            walk.explanation.map(|found| (found.texts, found.edits)).unwrap_or_default();
        let mut edits = edits.filter(|_| read.is_ok());
        if let Some(edits) = &mut edits {
            edits.sort_by_key(|edit| (edit.range.start, edit.range.end));
        }
        Explanation { texts, edits }
    }
}

impl<'a> TrialWalker<'a> {
    fn new(interpretation: Interpretation, bytes: &'a [u8], tolerances: &'a [Tolerance]) -> Self {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        // If `start` is out of range, the cursor stays at offset 0.
        let _ = cursor.take(interpretation.start);
        TrialWalker {
            cursor,
            tolerances,
            in_body: false,
            n_decisions: 0,
            site: None,
            trace: None,
            precedent: Precedent::default(),
            n_skipped: 0,
            applied: vec![None; tolerances.len()],
            scores: Scores::default(),
            declared: None,
            excess_count_at: None,
            precedes_element: false,
            is_repeated: false,
            ended_by: None,
            message: interpretation.body,
            explanation: None,
        }
    }

    fn header(&mut self, header: Option<&'static Plan>) -> Result<(), Stop> {
        if let Some(header) = header {
            self.structure(&header.body)?;
        }
        self.in_body = true;
        Ok(())
    }

    /// Records a decision and returns the mistake to apply there. `n_later` is the number of
    /// untagged fields that follow in the same struct.
    fn decide(&mut self, site: Site, n_later: usize) -> Wrong {
        let step = self.n_decisions;
        self.n_decisions += 1;
        if let Some(trace) = &mut self.trace {
            if self.scores.implausible_at.is_some() {
                trace.save_history();
            }
            trace.note(Decision {
                step,
                site,
                at: self.cursor.at(),
                n_later,
                is_first: false,
                is_repeated: self.is_repeated,
            });
        }
        if let Some(idx) = self.ended_by {
            return Some(match site {
                Site::Field(_) => (idx, Mistake::FieldMissing),
                Site::End(_) => (idx, Mistake::TagsMissing),
            });
        }
        for (idx, tolerance) in self.tolerances.iter().enumerate() {
            let is_in_scope = match tolerance.scope {
                Scope::Step(wanted) => wanted == step,
                Scope::Site(wanted) => wanted == site,
                Scope::All(class) => self.in_body && class.includes(site),
                Scope::Everywhere => true,
            };
            if is_in_scope && tolerance.mistake.can_occur_at(site) {
                self.site = Some(site);
                return Some((idx, tolerance.mistake.applied_at(site)));
            }
        }
        None
    }

    /// Records that tolerance `idx` applied. Only the first occurrence is described.
    fn record_use(&mut self, idx: usize, span: Span, text: impl FnOnce() -> String) {
        match (self.applied.get_mut(idx), self.site) {
            (Some(Some(applied)), _) => applied.n_occurrences += 1,
            (Some(none), Some(site)) => {
                *none = Some(AppliedMistake { span, n_occurrences: 1, site, is_padding: false });
                let texts = self.explanation.as_mut().map(|wanted| &mut wanted.texts);
                if let Some(description) = texts.and_then(|texts| texts.get_mut(idx)) {
                    *description = text();
                }
            }
            _ => {}
        }
    }

    /// Records what `span` should have been, if an explanation is wanted.
    fn correct(&mut self, span: Span, bytes: impl FnOnce() -> Option<Vec<u8>>) {
        self.add_edit(|| Some(Edit::new(span.at..span.end(), bytes()?)));
    }

    fn add_edit(&mut self, edit: impl FnOnce() -> Option<Edit>) {
        if let Some(explanation) = &mut self.explanation
            && let Some(edits) = &mut explanation.edits
        {
            match edit() {
                Some(edit) if edit.site != EditSite::Unknown => edits.push(edit),
                Some(edit) => edits.push(match self.site {
                    Some(Site::Field(field)) => edit.at_site(field),
                    Some(Site::End(owner)) => edit.at_site(EditSite::End(owner.name)),
                    None => edit,
                }),
                None => explanation.edits = None,
            }
        }
    }

    fn edits_mut(&mut self) -> Option<&mut Vec<Edit>> {
        self.explanation.as_mut()?.edits.as_mut()
    }

    fn n_edits(&mut self) -> usize {
        self.edits_mut().map_or(0, |edits| edits.len())
    }

    /// Adds the scores of the value that has just been read.
    fn score(&mut self, implausibility: u32, unusual: u32) {
        self.scores.implausibility += implausibility;
        self.scores.unusual += unusual;
        if implausibility >= IMPLAUSIBLE || unusual >= IMPLAUSIBLE {
            self.scores.implausible_at.get_or_insert(self.cursor.at());
        }
    }

    fn here(&self, len: usize) -> Span {
        Span { buffer: BufferId::FRAME, at: self.cursor.at(), len }
    }

    fn take(&mut self, len: usize) -> Result<&'a [u8], Stop> {
        self.cursor.take(len).map_err(|_| Stop::Truncated)
    }

    fn uvarint(&mut self) -> Result<u32, Stop> {
        match self.cursor.uvarint() {
            Ok(number) => Ok(number),
            Err(_) if self.cursor.left() < 5 => Err(Stop::Truncated),
            Err(_) => Err(Stop::Invalid),
        }
    }

    /// Reads an integer of `size` bytes.
    fn int(&mut self, size: usize) -> Result<i64, Stop> {
        let cursor = &mut self.cursor;
        match size {
            1 => cursor.i8().map(i64::from),
            2 => cursor.i16().map(i64::from),
            4 => cursor.i32().map(i64::from),
            _ => cursor.i64(),
        }
        .map_err(|_| Stop::Truncated)
    }
}
