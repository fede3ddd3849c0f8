//! Rates how well an excerpt reproduces a finding of its capture.

use std::{collections::BTreeMap, fmt};

use crate::analysis::check::{
    Entry, Kind, Root,
    redacted::{Headline, notes_in, parts, without_numbers},
};

/// A duration or rate counts as unchanged within a tenth. A fault that lasts to the end of a capture
/// is measured to the last exchange of any client, which an excerpt need not have.
const TOLERANCE_DIVISOR: u64 = 10;

/// How well an excerpt reproduces a finding. The fields are compared in order of importance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Fidelity {
    pub(super) is_reported: bool,
    invents_nothing: bool,
    /// A warning or error has not become a note.
    pub(super) keeps_severity: bool,
    /// The excerpt reports the finding as a cause, not a symptom, and with the same advice.
    pub(super) has_same_conclusion: bool,
    /// How many of the finding's counts and durations are unchanged in the excerpt.
    n_same_figures: usize,
    /// The finding's summary in the excerpt differs at most in digits, such as exchange numbers.
    has_same_words: bool,
}

/// Why no excerpt shows a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loss {
    Keys,
    MaskedBytes,
    RedactedBytes,
    NotInPackets,
}

impl Fidelity {
    pub(super) fn full(wanted: &Entry) -> Fidelity {
        Fidelity {
            is_reported: true,
            invents_nothing: true,
            keeps_severity: true,
            has_same_conclusion: true,
            n_same_figures: figures(wanted).len(),
            has_same_words: true,
        }
    }

    pub(super) fn without_words(self) -> Fidelity {
        Fidelity { has_same_words: false, ..self }
    }

    /// Rates the `entries` of an excerpt.
    pub(super) fn of(wanted: &Entry, entries: &[Entry], invents_nothing: bool) -> Fidelity {
        let best = entries.iter().map(|entry| Fidelity::of_entry(wanted, entry)).max();
        Fidelity {
            invents_nothing,
            keeps_severity: notes_in(entries, [wanted].into_iter()).is_empty(),
            ..best.unwrap_or_default()
        }
    }

    /// Rates one entry, regardless of the others.
    fn of_entry(wanted: &Entry, entry: &Entry) -> Fidelity {
        let headline = Headline::of(wanted);
        if Headline::of(entry) != headline {
            return Fidelity {
                is_reported: parts(entry).iter().any(|(part, _)| *part == headline),
                ..Fidelity::default()
            };
        }
        // The subject of an error has its code. The rest is the broker's message, which may be redacted.
        let is_error = matches!(&wanted.root, Root::Finding(it) if it.kind == Kind::ErrorResponse);
        let has_same_conclusion = match (&wanted.root, &entry.root) {
            (Root::Incident(wanted), Root::Incident(found)) => wanted.advice == found.advice,
            _ => {
                wanted.severity() == entry.severity()
                    && (is_error || wanted.summary() == entry.summary())
            }
        };
        Fidelity {
            is_reported: wanted.about().error_code == entry.about().error_code,
            invents_nothing: false,
            keeps_severity: false,
            has_same_conclusion,
            n_same_figures: n_same_figures(wanted, entry),
            has_same_words: is_error || words(wanted) == words(entry),
        }
    }
}

impl Loss {
    pub(super) fn by_redaction(wanted: &Entry) -> Loss {
        match &wanted.root {
            Root::Finding(finding) if finding.kind == Kind::Capture => Loss::NotInPackets,
            Root::Incident(incident) if incident.kind.compares_keys() => Loss::Keys,
            _ => Loss::RedactedBytes,
        }
    }
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Loss::Keys => "it compares record keys, which redaction masks",
            Loss::MaskedBytes => "it depends on bytes that are masked",
            Loss::RedactedBytes => "it depends on bytes that redaction removes",
            Loss::NotInPackets => "it concerns the capture file rather than its Kafka traffic",
        })
    }
}

fn n_same_figures(wanted: &Entry, found: &Entry) -> usize {
    let found = figures(found);
    let is_same = |name: &str, value: i64| {
        let is_timed = name.ends_with("_ms") || name.ends_with("_per_second");
        let tolerance = if is_timed { value.unsigned_abs() / TOLERANCE_DIVISOR } else { 0 };
        found.get(name).is_some_and(|other| other.abs_diff(value) <= tolerance)
    };
    figures(wanted).into_iter().filter(|&(name, value)| is_same(name, value)).count()
}

/// The counts and durations that a finding states, by name. Too small an excerpt changes them.
fn figures(entry: &Entry) -> BTreeMap<&'static str, i64> {
    let mut figures = BTreeMap::from([("count", entry.count() as i64)]);
    if let Root::Incident(incident) = &entry.root {
        figures.extend(incident.figures.iter().map(|&(figure, value)| (figure.name(), value)));
    }
    figures
}

fn words(entry: &Entry) -> String {
    without_numbers(&entry.message())
}
