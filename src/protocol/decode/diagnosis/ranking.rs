//! Searches from every opening, and puts the readings in order.
//!
//! Exact readings are found first, so that the beam cannot lose them. The beam search always follows,
//! because only it finds their rivals.

use super::{Case, openings::Opening};
use crate::protocol::decode::{
    limits,
    search::{Anchors, Budget, Effort, Input, Layout, Parse, Start, exact_readings, search},
    trial::Outcome,
};

/// A reading and the opening that it follows.
pub(super) type Found<'a> = (Parse<'a>, &'a Opening);

/// The bytes, and each layout that they may have with its openings.
struct Space<'a> {
    input: Input<'a>,
    layouts: Vec<(Layout, Vec<Opening>)>,
}

impl Case<'_> {
    /// Calls `then` with the readings, likeliest first, and with whether the budget has run out.
    pub(super) fn with_readings<T>(
        &self,
        budget: &mut Budget,
        then: impl FnOnce(Vec<Found<'_>>, bool) -> T,
    ) -> T {
        let no_request = Anchors::default();
        let space = self.space(self.premises.request.unwrap_or(&no_request));
        let effort = self.effort(limits::BEAM_WIDTH);
        let mut found = Vec::new();
        if effort.may_deviate {
            let valid_end = self.baseline.as_ref().map_or(0, Outcome::valid_end);
            let mut budget = Budget(budget.0);
            found = space.readings(|input, layout, starts| {
                exact_readings(input, layout, starts, valid_end, &mut budget)
            });
        }
        let exact = rank(&mut found, None);
        let mut more =
            space.readings(|input, layout, starts| search(input, layout, starts, effort, budget));
        more.retain(|(new, _)| !found.iter().any(|(known, _)| known.is_same_as(new)));
        // The beam gives a reading of the leading bytes if it has lost all others.
        more.retain(|(new, _)| {
            new.is_whole() || !found.iter().any(|(known, _)| known.cost < new.cost)
        });
        found.append(&mut more);
        rank(&mut found, exact);
        then(found, budget.is_spent())
    }

    /// The bits that the best reading of a narrow search saves over leaving the bytes unexplained.
    pub(super) fn gain(&self, beam_width: usize, budget: &mut Budget) -> Option<f64> {
        let no_request = Anchors::default();
        let (space, effort) = (self.space(&no_request), self.effort(beam_width));
        let found =
            space.readings(|input, layout, starts| search(input, layout, starts, effort, budget));
        found.iter().map(|(reading, _)| reading.gain()).reduce(f64::max)
    }

    fn effort(&self, beam_width: usize) -> Effort {
        // Plausible fields that end with the bytes are not reinterpreted for a slip in the size.
        let is_valid = self.fits() && self.baseline.as_ref().is_some_and(|it| it.penalty() == 0);
        Effort { beam_width, may_deviate: !(is_valid && self.has_typical_size()) }
    }

    fn space<'a>(&'a self, request: &'a Anchors) -> Space<'a> {
        let mut openings = self.openings();
        openings.sort_by(|one, other| one.start.cost.total_cmp(&other.start.cost));
        let mut layouts: Vec<(Layout, Vec<Opening>)> = Vec::new();
        for opening in openings {
            let interpretation = opening.interpretation;
            match layouts.iter_mut().find(|(it, _)| std::ptr::eq(it.body, interpretation.body)) {
                Some((_, openings)) => openings.push(opening),
                None => layouts.push((Layout::new(self.catalogue, interpretation), vec![opening])),
            }
        }
        Space { input: Input::new(self.bytes, request), layouts }
    }
}

impl<'a> Space<'a> {
    /// The readings that `find` gives for each layout.
    fn readings(
        &'a self,
        mut find: impl FnMut(&'a Input<'a>, &'a Layout, &[Start]) -> Vec<Parse<'a>>,
    ) -> Vec<Found<'a>> {
        let mut found = Vec::new();
        for (layout, openings) in &self.layouts {
            let starts = Vec::from_iter(openings.iter().map(|opening| opening.start));
            for reading in find(&self.input, layout, &starts) {
                found.extend(openings.get(reading.origin).map(|opening| (reading, opening)));
            }
        }
        found
    }
}

/// Sorts `found`, likeliest first. If a plausible reading blames only the version, the first has no
/// more mistakes than that one. Returns their number, which may be `known` already.
fn rank(found: &mut Vec<Found<'_>>, known: Option<usize>) -> Option<usize> {
    let n_mistakes = |(reading, opening): &Found<'_>| {
        reading.n_mistakes() + usize::from(opening.start.cost > 0.0)
    };
    let is_exact =
        |(reading, _): &&Found<'_>| reading.is_version_mistake() && reading.is_plausible();
    let fewest = known.or_else(|| found.iter().filter(is_exact).map(n_mistakes).min());
    found.sort_by(|(one, _), (other, _)| one.cost.total_cmp(&other.cost));
    let is_eligible =
        |it: &&Found<'_>| fewest.is_none_or(|fewest| n_mistakes(it) <= fewest && it.0.is_whole());
    let eligible = found.iter().filter(is_eligible).map(|(reading, _)| reading);
    let best =
        eligible.reduce(|best, other| if best.lead_over(other) < 0.0 { other } else { best })?;
    let lag = |(other, _): &Found<'_>| {
        if std::ptr::eq(best, other) { f64::MIN } else { best.lead_over(other) }
    };
    let lags = Vec::from_iter(found.iter().map(lag));
    let mut ranked = Vec::from_iter(lags.into_iter().zip(found.drain(..)));
    ranked.sort_by(|(one, _), (other, _)| one.total_cmp(other));
    found.extend(ranked.into_iter().map(|(_, found)| found));
    fewest
}
