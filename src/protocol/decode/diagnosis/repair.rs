//! One explanation of a malformed message, and the notes that outputs make of it.

use std::ops::Range;

use super::{Doubt, Fault, Fix};
use crate::protocol::event::{Code, FieldRef, Problem, Severity};
use crate::protocol::schema::ApiKey;
use crate::protocol::wire::{BufferId, Span};

/// Two readings that start with so many equal words look alike, so each gets its offset.
const ALIKE_WORDS: usize = 3;

/// The mistakes that would explain a malformed message, and the location of the first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Repair {
    /// The incorrect bytes; empty if bytes are missing.
    pub span: Span,
    /// What was found and what was expected, in one sentence without a full stop.
    pub message: String,
    pub(crate) confidence: Confidence,
    /// With low confidence, the offset from which the fields may be something else.
    pub(crate) doubt_at: usize,
    /// `None` if no edit of the bytes is known.
    pub(crate) fix: Option<Fix>,
    /// The API and version of the response that a supposed request most likely is.
    pub(crate) response_type: Option<(ApiKey, i16)>,
    /// The separate faults that `message` sums up.
    pub(super) faults: Vec<Fault>,
    /// A topic, group or partition of its reading that the request does not have. No edit corrects it.
    pub(super) contradiction: Option<Fault>,
    /// The bits of its reading, if the search found it.
    pub(super) cost: u32,
}

/// How sure a diagnosis is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Confidence {
    /// No reading with other values comes close.
    High,
    /// A guess.
    Low,
}

/// A note of a diagnosis, and the separate faults that it sums up.
#[derive(Clone, Debug)]
pub(crate) struct DiagnosisNote {
    pub summary: Problem,
    pub faults: Vec<Problem>,
}

impl Repair {
    /// Whether the repair explains every byte and is unlikely to do so by chance.
    pub fn is_confident(&self) -> bool {
        self.confidence == Confidence::High
    }

    /// The repair as a note that outputs can display.
    #[cfg(feature = "internals")]
    pub fn problem(&self) -> Problem {
        note(self.span, self.message.clone())
    }

    /// The number of its faults that have separate causes.
    pub(crate) fn n_unrelated_faults(&self) -> usize {
        let n_fields = self.faults.iter().filter(|fault| fault.is_version_field()).count();
        self.faults.len() - n_fields.saturating_sub(1)
    }

    /// One fault, with high confidence.
    pub(super) fn new(range: Range<usize>, message: String) -> Repair {
        Repair {
            span: Span::new(BufferId::FRAME, range.start, range.end),
            message: message.clone(),
            confidence: Confidence::High,
            doubt_at: range.start,
            fix: None,
            response_type: None,
            faults: vec![Fault::new(range, message)],
            contradiction: None,
            cost: 0,
        }
    }

    /// Takes the first of the equally likely `fixes`, which is a guess if it has a doubt or there are
    /// more.
    pub(super) fn with_fixes(self, fixes: impl IntoIterator<Item = Fix>) -> Repair {
        let mut fixes = fixes.into_iter();
        let fix = fixes.next();
        let own_doubt = fix.as_ref().and_then(|fix| fix.doubt);
        let doubt = if fixes.next().is_some() { Some(Doubt::Ambiguous) } else { own_doubt };
        let repair = Repair { fix, ..self };
        match doubt {
            Some(doubt) => repair.doubted(doubt),
            None => repair,
        }
    }

    /// Lowers the confidence.
    pub(super) fn doubted(self, doubt: Doubt) -> Repair {
        let fix = self.fix.map(|fix| Fix { doubt: Some(doubt), ..fix });
        Repair { confidence: Confidence::Low, fix, ..self }
    }

    /// Ends the sentence, and that of the last fault, with `conclusion`.
    pub(crate) fn concluding(mut self, conclusion: &str) -> Repair {
        let last = self.faults.last_mut().map(|fault| &mut fault.message);
        for message in last.into_iter().chain([&mut self.message]) {
            *message = format!("{message}; {conclusion}");
        }
        self
    }

    /// Starts the sentence, and that of the first fault, with `lead`.
    pub(super) fn introduced_by(mut self, lead: &str) -> Repair {
        let first = self.faults.first_mut().map(|fault| &mut fault.message);
        for message in first.into_iter().chain([&mut self.message]) {
            *message = format!("{lead} {message}");
        }
        self
    }

    /// The same repair in a buffer that has `by` more bytes at its start.
    pub(super) fn shifted(mut self, by: usize) -> Repair {
        self.span.at += by;
        self.doubt_at += by;
        self.faults.iter_mut().for_each(|fault| fault.span.at += by);
        self.fix.iter_mut().flat_map(|fix| &mut fix.edits).for_each(|edit| edit.shift(by));
        self
    }
}

impl Confidence {
    /// The name in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Confidence::High => "high",
            Confidence::Low => "low",
        }
    }
}

/// The note for `repair` with its separate faults. A guess is worded as one.
pub(crate) fn diagnosis_note(repair: &Repair, confidence: Confidence) -> DiagnosisNote {
    let hedge = if confidence == Confidence::Low { "possibly " } else { "" };
    let hedged = |span, message: &str| note(span, format!("{hedge}{message}"));
    let faults = repair.faults.iter().chain(&repair.contradiction);
    let faults = faults.map(|fault| hedged(fault.span, &fault.message)).collect();
    DiagnosisNote { summary: hedged(repair.span, &repair.message), faults }
}

/// The faults that all of `repairs` have, and for each repair the words that tell it from the others.
pub(crate) fn differences(repairs: &[Repair]) -> (Vec<String>, Vec<String>) {
    let n_sharing = |fault: &Fault| {
        let has_it = |other: &&Repair| other.faults.iter().any(|it| it.is_same(fault));
        repairs.iter().filter(has_it).count()
    };
    let is_shared = |fault: &&Fault| n_sharing(fault) == repairs.len();
    let shared = repairs.iter().take(1).flat_map(|first| &first.faults).filter(is_shared);
    let shared = Vec::from_iter(shared.map(|fault| fault.message.clone()));
    let start_alike = |a: &Fault, b: &Fault| {
        a.brief.split(' ').take(ALIKE_WORDS).eq(b.brief.split(' ').take(ALIKE_WORDS))
    };
    let mut leads: Vec<&Fault> = Vec::new();
    let mut summaries: Vec<String> = Vec::new();
    for repair in repairs {
        let mut own = Vec::from_iter(repair.faults.iter().filter(|fault| !is_shared(fault)));
        // The end of a line may be cut, so what sets the reading apart comes first. The size prefix,
        // at offset 0, rarely does.
        own.sort_by_key(|fault| {
            let leads_another =
                leads.iter().any(|lead| lead.span.at == fault.span.at && start_alike(lead, fault));
            (leads_another, fault.span.at == 0, n_sharing(fault))
        });
        let Some((&first, more)) = own.split_first() else {
            summaries.push(format!("nothing but that {}", shared.join(", and ")));
            continue;
        };
        let mut others = repairs.iter().flat_map(|it| &it.faults).filter(|it| !it.is_same(first));
        let mut summary = if others.clone().any(|it| it.brief == first.brief) {
            format!("at 0x{:04x}, {}", first.span.at, first.message)
        } else if others.any(|it| start_alike(it, first)) {
            format!("at 0x{:04x}, {}", first.span.at, first.brief)
        } else {
            first.brief.clone()
        };
        more.iter().for_each(|fault| summary += &format!("; {}", fault.brief));
        leads.push(first);
        summaries.push(summary);
    }
    (shared, summaries)
}

fn note(span: Span, message: String) -> Problem {
    Problem {
        severity: Severity::Note,
        code: Code::Diagnosis,
        span,
        place: FieldRef::Here,
        message,
    }
}
