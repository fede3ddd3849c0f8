//! Lists the mistakes that are worth trying after a trial decode, each with its scope.

use std::cmp::Reverse;

use foldhash::HashSet;

use crate::protocol::decode::{
    limits,
    trial::{
        Ending, Outcome,
        length_prefix::damaged_bytes,
        mistake::{ContentEnd, GENERAL, Mistake, Specificity},
        scope::{Class, Scope, Site, Tolerance},
        trace::Decision,
    },
};
use crate::protocol::schema::{Plan, TypePlan};

/// A mistake to try, and the first decision that it affects.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hypothesis {
    pub tolerance: Tolerance,
    pub decision: Decision,
}

/// The source of the hypotheses for one message.
pub(super) struct Hypotheses<'a> {
    bytes: &'a [u8],
    /// Whether the message is known to end with `bytes`.
    is_whole: bool,
    /// Each field that the version lacks, and each that it has and others lack.
    version_fields: Vec<Tolerance>,
    /// Each wrong encoding, in each class of fields that has several of them.
    systematic: Vec<Tolerance>,
}

impl<'a> Hypotheses<'a> {
    pub(super) fn new(plan: &'static Plan, bytes: &'a [u8], is_whole: bool) -> Hypotheses<'a> {
        let version_fields = version_fields(plan);
        Hypotheses { bytes, is_whole, version_fields, systematic: systematic(plan) }
    }

    /// The mistakes to try alone, the most promising first in case the budget runs out.
    pub(super) fn alone(&self, traced: &Outcome) -> Vec<Hypothesis> {
        let mut found = self.repeated(traced, |_| true);
        let last_step = traced.decisions.last().map_or(0, |last| last.step);
        for &decision in &traced.decisions {
            let is_late = decision.step + limits::MAX_UNSPECIFIC_STEPS > last_step;
            let mistakes = mistakes_at(decision.site).filter(|&mistake| {
                let is_specific = mistake.specificity() == Specificity::Specific;
                decision.is_repeated && (is_late || is_specific || is_miscount(mistake))
            });
            found.extend(mistakes.map(|mistake| once(mistake, decision)));
            if is_late {
                let mistakes = self.adjustments(traced, decision);
                found.extend(mistakes.into_iter().map(|mistake| once(mistake, decision)));
            }
        }
        // Decoding usually fails soon after the mistake.
        found.sort_by_key(|Hypothesis { tolerance, decision }| {
            (tolerance.mistake.specificity() != Specificity::Specific, Reverse(decision.step))
        });
        found
    }

    /// The mistakes to add to those of `traced`. An encoder with several bugs repeats each, so
    /// none is tried only once.
    pub(super) fn further(&self, traced: &Outcome, allowed: Specificity) -> Vec<Hypothesis> {
        let plausible_end = traced.plausible_end();
        let suspects = traced.decisions.iter().filter(|decision| decision.at <= plausible_end);
        let suspects = suspects.rev().take(limits::MAX_FOLLOW_UP_STEPS);
        let recent = traced.decisions.iter().rev().take(limits::MAX_FOLLOW_UP_STEPS);
        let sites: HashSet<Site> = suspects.chain(recent).map(|decision| decision.site).collect();
        let mut found = self.repeated(traced, |site| sites.contains(&site));
        found.retain(|Hypothesis { tolerance, decision }| match tolerance.mistake.specificity() {
            Specificity::Specific => true,
            specificity => specificity <= allowed && decision.at <= plausible_end,
        });
        found
    }

    /// The fields of other versions that could precede the first implausible value of `traced`.
    pub(super) fn version_fields(&self, traced: &Outcome) -> Vec<Hypothesis> {
        let mut found = located(&self.version_fields, &firsts(traced));
        found.retain(|hypothesis| hypothesis.decision.at <= traced.plausible_end());
        found
    }

    /// The mistakes at every occurrence of a wanted site, and in every field of a class.
    fn repeated(&self, traced: &Outcome, is_wanted: impl Fn(Site) -> bool) -> Vec<Hypothesis> {
        let firsts = firsts(traced);
        let mut found = located(&self.systematic, &firsts);
        found.extend(located(&self.version_fields, &firsts));
        for &decision in firsts.iter().filter(|decision| is_wanted(decision.site)) {
            let Decision { site, n_later, .. } = decision;
            let moves = (1..=n_later).map(Mistake::Late).chain((2..=n_later).map(Mistake::Early));
            let own = mistakes_at(site)
                .filter(|&mistake| !decision.is_repeated || can_repeat(mistake, site));
            let mistakes = own.chain(moves.filter(|moved| moved.can_occur_at(site)));
            found.extend(mistakes.map(|mistake| Hypothesis {
                tolerance: Tolerance { mistake, scope: Scope::Site(site) },
                decision,
            }));
        }
        found
    }

    /// The mistakes at `decision` whose size follows from the length of the message.
    fn adjustments(&self, traced: &Outcome, decision: Decision) -> Vec<Mistake> {
        let Site::Field(field) = decision.site else {
            return Vec::new();
        };
        let len = self.bytes.len();
        let mut offsets = Vec::new();
        // All trailing bytes may belong to a single string or bytes field.
        if traced.ending == Ending::Trailing && !matches!(field.ty, TypePlan::Array(_)) {
            offsets.push((len - traced.at) as i64);
        }
        for suspect in traced.suspect_lengths.iter().filter(|found| found.step == decision.step) {
            let n_left = (len - suspect.at).min(limits::MAX_LENGTHS_TRIED);
            offsets.extend((0..=n_left as i64).map(|correct| correct - suspect.declared));
        }
        let large = offsets.into_iter().filter(|by| by.abs() > 4);
        let mut mistakes = Vec::from_iter(large.map(Mistake::Off));
        if self.is_whole && decision.at == len && traced.body < Some(len) && decision.n_later > 0 {
            mistakes.push(Mistake::RestMissing);
        }
        mistakes.retain(|mistake| mistake.can_occur_at(decision.site));
        mistakes
    }

    /// Runs of unexpected bytes of any length, before one of the last fields reached.
    pub(super) fn insertions(&self, traced: &Outcome) -> Vec<Hypothesis> {
        let is_field = |decision: &&Decision| matches!(decision.site, Site::Field(_));
        let decisions = traced.decisions.iter().rev().filter(is_field);
        let runs = decisions.take(limits::MAX_FOLLOW_UP_STEPS).flat_map(|&decision| {
            (1..=limits::MAX_EXTRA_BYTES).map(move |len| once(Mistake::Extra(len), decision))
        });
        runs.filter(Hypothesis::is_possible).collect()
    }

    /// The last field of each kind without its length, which then ends near the end of the message.
    pub(super) fn unbounded_fields(&self, traced: &Outcome) -> Vec<Hypothesis> {
        let decisions = firsts(traced).into_iter().filter(|_| self.is_whole);
        let fields = decisions.flat_map(|decision| {
            let ends = (0..=limits::MAX_BYTES_AFTER_FIELD).map(ContentEnd::Before);
            ends.map(move |end| once(Mistake::LengthMissing(end), decision))
        });
        fields.filter(Hypothesis::is_possible).collect()
    }

    /// One damaged byte in a length or count: the last ones reached, and the first at each site.
    pub(super) fn damaged_lengths(&self, traced: &Outcome) -> Vec<Hypothesis> {
        let has_length = |decision: &Decision| Mistake::PlusOne.can_occur_at(decision.site);
        let recent = traced.decisions.iter().rev().copied().filter(has_length);
        let mut found = Vec::new();
        for decision in recent.take(limits::MAX_DAMAGED_LENGTHS).chain(firsts(traced)) {
            if let Site::Field(field) = decision.site
                && has_length(&decision)
            {
                let mistakes =
                    damaged_bytes(field, self.bytes.get(decision.at..).unwrap_or_default());
                found.extend(mistakes.into_iter().map(|mistake| once(mistake, decision)));
            }
        }
        found
    }
}

impl Hypothesis {
    fn is_possible(&self) -> bool {
        self.tolerance.mistake.can_occur_at(self.decision.site)
    }
}

/// The tolerances that add each field that `plan` lacks, or omit each that other versions lack.
pub(super) fn version_fields(plan: &'static Plan) -> Vec<Tolerance> {
    let mistake = Mistake::VersionFieldMissing;
    let sites = sites(plan).into_iter().filter(|&site| mistake.can_occur_at(site));
    let missing = sites.map(|site| Tolerance { mistake, scope: Scope::Site(site) });
    plan.other_fields().iter().map(Tolerance::added).chain(missing).collect()
}

/// Each wrong encoding in each class of fields, unless a wider class has the same fields.
fn systematic(plan: &'static Plan) -> Vec<Tolerance> {
    let sites = sites(plan);
    let mut classes: Vec<Class> = Vec::new();
    for class in sites.iter().flat_map(|site| site.classes()) {
        if !classes.contains(&class) {
            classes.push(class);
        }
    }
    let mut seen = HashSet::default();
    let mut found = Vec::new();
    for class in classes {
        let members = Vec::from_iter(sites.iter().filter(|&&site| class.includes(site)));
        for &mistake in GENERAL.iter().filter(|&&mistake| is_systematic(mistake, class)) {
            let affected = members.iter().filter(|&&&site| mistake.can_occur_at(site));
            let affected: Vec<Site> = affected.map(|&&site| site).collect();
            if affected.len() > 1 && seen.insert((mistake, affected)) {
                found.push(Tolerance { mistake, scope: Scope::All(class) });
            }
        }
    }
    found
}

/// Whether an encoder could make `mistake` in every field of `class`.
fn is_systematic(mistake: Mistake, class: Class) -> bool {
    match mistake {
        Mistake::Flexible | Mistake::NonFlexible | Mistake::Reversed => class == Class::Anything,
        Mistake::Width(_) => class != Class::Anything,
        Mistake::Off(_) | Mistake::LengthMissing(ContentEnd::After(_)) => false,
        _ => !mistake.concerns_layout(),
    }
}

/// Every site in the body of `plan`.
fn sites(plan: &'static Plan) -> Vec<Site> {
    let mut sites = Vec::new();
    for structure in plan.structs() {
        for (field, _) in structure.in_order() {
            sites.push(Site::Field(field));
            if let TypePlan::Array(element) = &field.ty {
                sites.push(Site::Field(element));
            }
        }
        sites.push(Site::End(structure));
    }
    sites
}

/// The mistakes worth trying at `site` by itself.
fn mistakes_at(site: Site) -> impl Iterator<Item = Mistake> {
    Mistake::at(site).filter(move |mistake| match (mistake, site) {
        (Mistake::Flexible | Mistake::NonFlexible, _) => false,
        // Reversing a plain integer does not move later fields, so it cannot explain a failure.
        (Mistake::Reversed, Site::Field(field)) => field.int_size().is_none(),
        _ => true,
    })
}

/// Whether an encoder could make `mistake` in every element. A length may be off by one or include
/// its own width, but other constant errors are accidents.
fn can_repeat(mistake: Mistake, site: Site) -> bool {
    match (mistake, site) {
        (Mistake::Off(by), Site::Field(field)) if !is_miscount(mistake) => {
            !matches!(field.ty, TypePlan::Array(_))
                && field.fixed_length() == usize::try_from(-by).ok()
        }
        _ => true,
    }
}

fn is_miscount(mistake: Mistake) -> bool {
    matches!(mistake, Mistake::Off(-1 | 1))
}

fn once(mistake: Mistake, decision: Decision) -> Hypothesis {
    Hypothesis { tolerance: Tolerance { mistake, scope: Scope::Step(decision.step) }, decision }
}

/// The first decision at each site.
fn firsts(traced: &Outcome) -> Vec<Decision> {
    traced.decisions.iter().filter(|decision| decision.is_first).copied().collect()
}

/// Pairs each of `tolerances` with the first decision that it affects, if there is one.
fn located(tolerances: &[Tolerance], firsts: &[Decision]) -> Vec<Hypothesis> {
    let locate = |&tolerance: &Tolerance| {
        let decision = *firsts.iter().find(|Decision { site, .. }| match tolerance.scope {
            Scope::All(class) => {
                class.includes(*site)
                    && tolerance.mistake.can_occur_at(*site)
                    && !site.is_in_header()
            }
            scope => scope == Scope::Site(*site),
        })?;
        Some(Hypothesis { tolerance, decision })
    };
    tolerances.iter().filter_map(locate).collect()
}

#[cfg(test)]
mod tests {
    use std::mem::discriminant;

    use super::*;
    use crate::protocol::decode::trial::Interpretation;
    use crate::protocol::encode::{body, example};
    use crate::protocol::schema::Catalogue;

    /// The variants of `Mistake`, counted in its source so that a new one cannot be forgotten.
    fn n_variants() -> usize {
        let source = include_str!("../trial/mistake.rs");
        let (_, rest) = source.split_once("enum Mistake {").unwrap();
        let lines = rest.lines().take_while(|&line| line != "}");
        lines.filter(|line| line.trim_start().starts_with(char::is_uppercase)).count()
    }

    #[test]
    fn every_kind_of_mistake_is_tried() {
        let catalogue = Catalogue::current();
        let mut tried = HashSet::default();
        for (name, version) in [
            ("FetchResponse", 12),
            ("FetchRequest", 12),
            ("MetadataResponse", 4),
            ("DeleteTopicsRequest", 6),
            ("DescribeTopicPartitionsRequest", 0),
        ] {
            let plan = catalogue.plan(name, version).unwrap();
            let mut value = example(plan);
            if name == "FetchRequest" {
                value["ClusterId"] = "cluster".into();
            }
            let whole = body(plan, &value).unwrap();
            for bytes in (1..=whole.len()).map(|len| &whole[..len]) {
                let traced =
                    Interpretation { start: 0, header: None, body: plan }.trace(bytes, &[]);
                let hypotheses = Hypotheses::new(plan, bytes, true);
                let all = [hypotheses.alone(&traced), hypotheses.damaged_lengths(&traced)].concat();
                tried.extend(all.iter().map(|found| discriminant(&found.tolerance.mistake)));
            }
        }
        assert_eq!(tried.len(), n_variants());
    }
}
