//! Groups the changes of a reading into faults, one for each cause, and sums those up.

use std::ops::Range;

use super::{changes::Change, wording};
use crate::protocol::decode::{
    edit::EditEffect,
    search::{Deviation, Family, Move, Parse, Part, SlotId, SlotKind},
};
use crate::protocol::event::{counted, listed};
use crate::protocol::schema::{Kind, OtherFieldKind, Plan, Versions};
use crate::protocol::wire::{BufferId, Span};

/// One mistake of an encoder, at its first occurrence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Fault {
    pub span: Span,
    pub message: String,
    /// The message without its further places and its conclusion.
    pub brief: String,
    field: Option<VersionField>,
}

/// A field that only some versions have, and that the message has or lacks by mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
struct VersionField {
    name: String,
    versions: Versions,
    is_missing: bool,
}

/// What the changes of one fault share.
#[derive(PartialEq)]
enum Cause {
    /// A sentence about the whole body.
    Throughout(&'static str),
    /// Consecutive missing fields, from this slot on.
    Run(SlotId),
    Everywhere(Family, Option<Deviation>),
    Named(&'static str, Option<Deviation>),
    At(SlotId, Option<Deviation>),
}

impl Fault {
    pub(super) fn new(range: Range<usize>, message: String) -> Fault {
        let span = Span::new(BufferId::FRAME, range.start, range.end);
        Fault { span, brief: message.clone(), message, field: None }
    }

    pub(super) fn is_same(&self, other: &Fault) -> bool {
        self.span.at == other.span.at && self.message == other.message
    }

    /// Whether it is a field that only some versions have. One mistake causes all of those.
    pub(super) fn is_version_field(&self) -> bool {
        self.field.is_some()
    }
}

/// The faults that call for `changes`, in order.
pub(super) fn faults(reading: &Parse<'_>, changes: &[Change]) -> Vec<Fault> {
    let slot = |change: &Change| reading.layout.slot(change.made.slot);
    let is_missing = |change: &Change| change.made.deviation == Some(Deviation::Missing);
    let is_run = |one: &Change, next: &Change| {
        is_missing(one)
            && is_missing(next)
            && one.made.start == next.made.start
            && slot(one).part == slot(next).part
    };
    let usage = Flexibility::of(reading);
    let mut groups: Vec<(Cause, &[Change], usize)> = Vec::new();
    let mut add = |cause, run| match groups.iter_mut().find(|(known, ..)| *known == cause) {
        Some((.., n_more)) => *n_more += 1,
        None => groups.push((cause, run, 0)),
    };
    for run in changes.chunk_by(is_run) {
        let is_ordinary = |change: &Change| change.made.family == Family::Alone;
        let is_tail = run
            .last()
            .is_some_and(|last| last.made.end == reading.end() && slot(last).plan().is_none());
        if let [first, _, ..] = run
            && slot(first).plan().is_some()
            && (run.iter().any(is_ordinary) || is_tail && !usage.has_no_correct_tags)
        {
            add(Cause::Run(first.made.slot), run);
            continue;
        }
        for change in run.iter().filter(|change| change.made.deviation.is_some()) {
            add(cause(reading, &change.made, &usage), std::slice::from_ref(change));
        }
    }
    groups.iter().filter_map(|(cause, run, n_more)| fault(reading, cause, run, *n_more)).collect()
}

fn cause(reading: &Parse<'_>, made: &Move, usage: &Flexibility) -> Cause {
    let slot = reading.layout.slot(made.slot);
    let is_tags = matches!(slot.kind, SlotKind::Tags);
    let here = Cause::At(made.slot, made.deviation);
    match made.family {
        _ if matches!(made.deviation, Some(Deviation::WrongPrefix(_) | Deviation::NoPrefix)) => {
            here
        }
        Family::LittleEndian | Family::Inline => Cause::Everywhere(made.family, None),
        Family::Flexibility if slot.part == Part::Body => {
            usage.sentence(is_tags, slot.owner.flexible).map_or(here, Cause::Throughout)
        }
        Family::Alike => Cause::Named(slot.plan().map_or("", wording::name), made.deviation),
        Family::Prefixes => Cause::Everywhere(made.family, made.deviation),
        _ => here,
    }
}

fn fault(reading: &Parse<'_>, cause: &Cause, run: &[Change], n_more: usize) -> Option<Fault> {
    let first = run.first()?;
    let field = version_field(reading, first).filter(|_| run.len() == 1);
    let brief = match (cause, &field) {
        (Cause::Throughout(sentence), _) => {
            return Some(Fault::new(first.edit.range.clone(), (*sentence).to_owned()));
        }
        (_, Some(field)) => describe_fields(reading.layout.body, &[field]),
        (Cause::Run(_), _) => wording::missing_run(reading, run),
        _ => wording::describe(reading, first),
    };
    let mut message = brief.clone();
    if n_more > 0 && field.is_none() {
        message += &format!(", and likewise in {}", counted(n_more, "more place"));
    }
    Some(Fault { field, message, ..Fault::new(first.edit.range.clone(), brief) })
}

fn version_field(reading: &Parse<'_>, change: &Change) -> Option<VersionField> {
    let slot = reading.layout.slot(change.made.slot);
    let (plan, kind) = match change.edit.effect {
        _ if change.made.family != Family::Version => return None,
        EditEffect::RemovesField(other, _) => (&other.plan, Some(other.kind)),
        _ => (slot.plan()?, None),
    };
    let name = wording::unique_name(reading.layout.body, plan, slot.owner.name);
    let name = match kind {
        Some(OtherFieldKind::TaggedHere(_)) => return None,
        Some(OtherFieldKind::Tagged(_)) => format!("the tagged field {name}"),
        _ => name,
    };
    Some(VersionField { name, versions: plan.field.versions, is_missing: kind.is_none() })
}

/// How the lengths and tagged fields of a body agree with its version.
struct Flexibility {
    has_no_correct_lengths: bool,
    has_no_correct_tags: bool,
    /// How many lengths are compact in a version that is not flexible, or the reverse.
    n_wrong_lengths: usize,
    n_wrong_tags: usize,
}

impl Flexibility {
    fn of(reading: &Parse<'_>) -> Flexibility {
        let mut usage = Flexibility {
            has_no_correct_lengths: true,
            has_no_correct_tags: true,
            n_wrong_lengths: 0,
            n_wrong_tags: 0,
        };
        for made in &reading.moves {
            let slot = reading.layout.slot(made.slot);
            let (has_no_correct, n_wrong) = match slot.kind {
                _ if slot.part != Part::Body || made.next == made.slot => continue,
                SlotKind::Tags => (&mut usage.has_no_correct_tags, &mut usage.n_wrong_tags),
                SlotKind::Field(plan)
                    if plan.has_length() && slot.is_expected && made.end > made.start =>
                {
                    (&mut usage.has_no_correct_lengths, &mut usage.n_wrong_lengths)
                }
                _ => continue,
            };
            *has_no_correct &= made.family == Family::Flexibility;
            *n_wrong += usize::from(made.family == Family::Flexibility && made.is_new);
        }
        usage
    }

    /// The sentence for all wrong tagged fields, or else for all wrong lengths, if none is right.
    fn sentence(&self, is_tags: bool, is_flexible: bool) -> Option<&'static str> {
        let is_both = self.has_no_correct_lengths
            && self.has_no_correct_tags
            && self.n_wrong_lengths.min(self.n_wrong_tags) > 0;
        let is_all = if is_tags {
            self.has_no_correct_tags && self.n_wrong_tags > 1
        } else {
            self.has_no_correct_lengths && self.n_wrong_lengths > 1
        };
        Some(match (is_tags, is_flexible) {
            (_, true) if is_both => {
                "the body uses the non-flexible encoding (int16 and int32 lengths, no tagged \
                 fields), but this version is flexible"
            }
            (_, false) if is_both => {
                "the body uses the flexible encoding (compact lengths and tagged fields), but this \
                 version is not flexible"
            }
            _ if !is_all => return None,
            (true, true) => "every struct in the body is missing its final tagged-fields byte (00)",
            (true, false) => {
                "every struct in the body ends with a tagged-fields byte (00), which this version \
                 does not have"
            }
            (false, true) => {
                "the lengths in the body are fixed-width, but this version is flexible and uses \
                 compact lengths"
            }
            (false, false) => {
                "the lengths in the body are compact, but this version is not flexible and uses \
                 fixed-width lengths"
            }
        })
    }
}

/// The clauses that describe `faults` in one sentence. Fields of other versions share one.
pub(super) fn clauses<'f>(
    plan: &Plan,
    faults: impl Iterator<Item = &'f Fault> + Clone,
) -> Vec<String> {
    let fields = Vec::from_iter(faults.clone().filter_map(|fault| fault.field.as_ref()));
    let mut fields_clause = Some(describe_fields(plan, &fields));
    let clauses = faults.filter_map(|fault| match fault.field {
        Some(_) => fields_clause.take(),
        None => Some(fault.message.clone()),
    });
    clauses.collect()
}

/// Replaces the faults that any of the `equivalents` lacks with one that names each possibility.
pub(super) fn join_equivalents(plan: &Plan, faults: &mut Vec<Fault>, equivalents: &[Vec<Fault>]) {
    let all = || [&*faults].into_iter().chain(equivalents);
    let differs =
        |fault: &&Fault| !all().all(|other| other.iter().any(|it| it.message == fault.message));
    let mut causes: Vec<String> = Vec::new();
    for cause in all().map(|faults| clauses(plan, faults.iter().filter(differs)).join(" and ")) {
        if !cause.is_empty() && !causes.contains(&cause) {
            causes.push(cause);
        }
    }
    let Some(first) = faults.iter().find(differs).filter(|_| causes.len() > 1) else {
        return;
    };
    let joined = Fault {
        span: first.span,
        message: format!("either {}", causes.join(", or ")),
        field: None,
        brief: first.brief.clone(),
    };
    let common = faults.iter().filter(|fault| !differs(fault)).cloned();
    *faults = common.chain([joined]).collect();
    faults.sort_by_key(|fault| fault.span.at);
}

/// Says which fields of other versions a message of `plan` has or lacks.
fn describe_fields(plan: &Plan, fields: &[&VersionField]) -> String {
    let (missing, added): (Vec<&VersionField>, Vec<&VersionField>) =
        fields.iter().partition(|field| field.is_missing);
    let subject = match plan.kind {
        Kind::Request => "the request",
        Kind::Response => "the response",
        _ => plan.name,
    };
    let (has, lacks, version) = (with_versions(&added), with_versions(&missing), plan.version);
    match (added.is_empty(), missing.is_empty()) {
        (_, true) => format!("{subject} has {has}, which version {version} does not have"),
        (true, false) => format!("{subject} is missing {lacks}, which version {version} has"),
        (false, false) => format!(
            "{subject} has {has}, which version {version} does not have, and is missing {lacks}"
        ),
    }
}

/// Lists fields with their versions: "A (versions 2+), B and C (1+)".
fn with_versions(fields: &[&VersionField]) -> String {
    let mut names: Vec<String> = Vec::new();
    for (idx, run) in fields.chunk_by(|one, other| one.versions == other.versions).enumerate() {
        names.extend(run.iter().map(|field| field.name.clone()));
        if let (Some(last), Some(VersionField { versions, .. })) = (names.last_mut(), run.first()) {
            let noun = match idx {
                0 if versions.min == versions.max => "version ",
                0 => "versions ",
                _ => "",
            };
            *last += &format!(" ({noun}{versions})");
        }
    }
    listed(&names)
}
