//! Diagnoses a body that has the layout of another version, and words the fields that differ.

use super::{Case, Repair, Subject, attempt::Attempt, cost, hypotheses};
use crate::protocol::decode::{
    candidates::version_list,
    trial::{
        Ending, Interpretation,
        mistake::Mistake,
        scope::{Class, Scope, Site, Tolerance},
    },
};
use crate::protocol::event::listed;
use crate::protocol::schema::{Definition, Direction, Kind, Plan, Versions};
use crate::protocol::wire::{BufferId, Span};

/// Versions that read the bytes in the same way.
struct Layout {
    versions: Vec<i16>,
    interpretation: Interpretation,
    /// The mistakes that turn the expected version into these, if they account for the difference.
    difference: Option<Attempt>,
}

impl Case<'_> {
    /// Checks whether the bytes are valid in other versions. Removes the attempts from `exact` that
    /// say the same.
    pub(super) fn other_versions(&self, exact: &mut Vec<Attempt>) -> Vec<Repair> {
        let Some(definition) = self.definition() else {
            return Vec::new();
        };
        let others = definition.ever.iter().filter(|&version| version != self.version);
        let fitting: Vec<(Interpretation, u32)> = others
            .filter_map(|version| {
                let interpretation = self.version(definition, version)?;
                let outcome = interpretation.walk(self.bytes, &[]);
                (outcome.ending == Ending::Exact).then_some((interpretation, outcome.penalty()))
            })
            .collect();
        let penalty = fitting.iter().map(|&(_, penalty)| penalty).min().unwrap_or(0);
        let mut layouts: Vec<Layout> = Vec::new();
        for &(interpretation, _) in fitting.iter().filter(|&&(_, other)| other == penalty) {
            let (version, difference) =
                (interpretation.body.version, self.difference(interpretation));
            let is_same = |layout: &&mut Layout| match (&layout.difference, &difference) {
                (Some(known), Some(new)) => known.has_kind_of(new),
                (known, new) => known.is_none() && new.is_none(),
            };
            match layouts.iter_mut().find(is_same) {
                Some(layout) => layout.versions.push(version),
                None => {
                    layouts.push(Layout { versions: vec![version], interpretation, difference })
                }
            }
        }
        for difference in layouts.iter().filter_map(|layout| layout.difference.as_ref()) {
            exact.retain(|attempt| !attempt.has_kind_of(difference));
        }
        layouts.iter().map(|layout| self.version_repair(layout, penalty)).collect()
    }

    fn definition(&self) -> Option<&'static Definition> {
        match self.subject {
            Subject::Message(..) => self.catalogue.api(self.api, self.direction),
            Subject::Structure(plan) => self.catalogue.definition(plan.name)?.ok(),
        }
    }

    /// The interpretation as `version` of the same kind of message or structure.
    pub(super) fn version(&self, definition: &Definition, version: i16) -> Option<Interpretation> {
        match self.subject {
            Subject::Message(..) => self.interpretation(self.api, version, self.start),
            Subject::Structure(_) => Some(Interpretation {
                start: self.start,
                header: None,
                body: self.catalogue.plan(&definition.name, version)?,
            }),
        }
    }

    /// The mistakes with which an encoder of the expected version writes the layout of `other`.
    fn difference(&self, other: Interpretation) -> Option<Attempt> {
        let expected = self.expected?;
        let mut tolerances = hypotheses::version_fields(expected.body);
        tolerances.retain(|tolerance| {
            let has = |version| {
                tolerance.version_field().map(|plan| plan.field.versions.contains(version))
            };
            has(self.version) != has(other.body.version)
        });
        let is_flexible = |plan: &Plan| plan.body.flexible;
        if let Some((own, its)) = expected.header.zip(other.header)
            && is_flexible(own) != is_flexible(its)
        {
            let mistake = if is_flexible(own) { Mistake::TagsMissing } else { Mistake::TagsExtra };
            tolerances.push(Tolerance { mistake, scope: Scope::Site(Site::End(&own.body)) });
        }
        if is_flexible(expected.body) != is_flexible(other.body) {
            let mistake =
                if is_flexible(other.body) { Mistake::Flexible } else { Mistake::NonFlexible };
            tolerances.push(Tolerance { mistake, scope: Scope::All(Class::Anything) });
        }
        tolerances.sort_by_key(Tolerance::order);
        let outcome = expected.walk(self.bytes, &tolerances);
        let all = Attempt::new(tolerances, outcome);
        let tolerances: Vec<Tolerance> = all.applied().map(|(tolerance, _)| tolerance).collect();
        let outcome = expected.walk(self.bytes, &tolerances);
        outcome.explains().then(|| Attempt::new(tolerances, outcome))
    }

    fn version_repair(&self, layout: &Layout, penalty: u32) -> Repair {
        let (name, versions) = (layout.interpretation.body.name, version_list(&layout.versions));
        let is_valid = format!("the bytes are a valid {name} version {versions}");
        let difference = layout.difference.as_ref();
        let explained = difference.and_then(|attempt| Some((attempt, self.explanation(attempt)?)));
        let Some((attempt, repair)) = explained else {
            return self.unexplained_version(layout, &is_valid, penalty);
        };
        let n_fields = attempt.n_version_fields() as u32;
        let cost = match n_fields as usize == attempt.tolerances.len() {
            true => {
                cost::VERSION_FIELD + n_fields.saturating_sub(1) * cost::FURTHER_FIELD_OF_VERSION
            }
            false => cost::OTHER_VERSION + n_fields * cost::FURTHER_FIELD_OF_VERSION,
        };
        Repair {
            message: format!("{}; {is_valid}", repair.message),
            cost: cost.min(cost::MAX_CONFIDENT).min(attempt.cost_of_mistakes()) + penalty,
            ..repair
        }
    }

    /// The repair for versions whose difference is unknown. Only an unknown version is replaced,
    /// since the peers have agreed on a known one.
    fn unexplained_version(&self, layout: &Layout, is_valid: &str, penalty: u32) -> Repair {
        let is_request =
            matches!((self.direction, self.subject), (Direction::Request, Subject::Message(..)));
        let body = self.baseline.as_ref().and_then(|baseline| baseline.body).unwrap_or(self.start);
        let span = match is_request {
            true => Span::new(BufferId::FRAME, self.start + 2, self.start + 4),
            false => Span::new(BufferId::FRAME, body, self.bytes.len()),
        };
        let distances = layout.versions.iter().map(|version| version.abs_diff(self.version));
        let distance = distances.min().unwrap_or(0).min(10);
        let cost = cost::OTHER_VERSION + u32::from(distance) * cost::FURTHER_FIELD_OF_VERSION;
        let message = format!("{is_valid}, not version {}", self.version);
        let replacements =
            if is_request && self.expected.is_none() { &layout.versions[..] } else { &[] };
        Repair::new(span, message, cost + penalty)
            .with_fixes(self.int16_fixes(span.at, replacements))
    }
}

/// Says which fields of other versions a message of `plan` has or lacks, given the name that goes
/// with each tolerance. Returns `None` if there are none.
pub(super) fn describe_fields<'a>(
    plan: &Plan,
    named: impl Iterator<Item = (Tolerance, &'a str)>,
) -> Option<String> {
    let (mut added, mut missing) = (Vec::new(), Vec::new());
    for (tolerance, name) in named {
        if let Some(field) = tolerance.version_field() {
            let is_missing = tolerance.mistake == Mistake::VersionFieldMissing;
            if is_missing { &mut missing } else { &mut added }.push((name, field.field.versions));
        }
    }
    let subject = match plan.kind {
        Kind::Request => "the request",
        Kind::Response => "the response",
        _ => plan.name,
    };
    let (has, lacks, version) = (with_versions(&added), with_versions(&missing), plan.version);
    Some(match (added.is_empty(), missing.is_empty()) {
        (true, true) => return None,
        (false, true) => format!("{subject} has {has}, which version {version} does not have"),
        (true, false) => format!("{subject} is missing {lacks}, which version {version} has"),
        (false, false) => format!(
            "{subject} has {has}, which version {version} does not have, and is missing {lacks}"
        ),
    })
}

/// Lists fields with their versions: "A (versions 2+), B and C (1+)".
fn with_versions(fields: &[(&str, Versions)]) -> String {
    let runs = fields.chunk_by(|(_, one), (_, other)| one == other);
    let mut names: Vec<String> = Vec::new();
    for (idx, run) in runs.enumerate() {
        names.extend(run.iter().map(|&(name, _)| name.to_owned()));
        if let (Some(last), Some((_, versions))) = (names.last_mut(), run.first()) {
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
