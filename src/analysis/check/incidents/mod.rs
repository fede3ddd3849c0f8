//! Detects operational incidents: failures and wasteful patterns in well-formed traffic.
//!
//! A detector is a function from [`Traffic`] to incidents. Families of detectors are independent.
//! Within a family, `slow_brokers`, `not_forwarded` and `hot_partition` also take the results of
//! other detectors. Afterwards `causes` lists symptoms under their cause, `selection` applies the
//! filter, `namesakes` merges the incidents of one client id, and `ranking` orders the causes. Each
//! threshold is a constant in its detector.
//!
//! Invariant: a packet or message that is absent from the capture is never evidence.

mod causes;
mod connections;
mod context;
mod endings;
mod figure;
mod groups;
mod headline;
mod incident;
mod kind;
mod mechanism;
mod namesakes;
mod nearby_errors;
mod network;
mod partitions;
mod persistent_error;
mod phrases;
mod producer_leak;
mod ranking;
mod requests;
mod selection;
mod traffic;
mod writes;

pub(super) use causes::Causes;
pub(crate) use incident::{Circumstance, Incident, Scope};
pub(super) use kind::IncidentKind;
pub(super) use nearby_errors::{Warning, nearby_errors};
pub(crate) use phrases::list;
pub(super) use requests::wording::quoted;
pub(super) use selection::errors_of_others;

use std::thread;

use crate::analysis::history::{
    ExchangeFilter, History,
    endings::Endings,
    focus::Focus,
    libraries::{self, settings},
};
use crate::parallel;
use crate::source::session::{Index, Session};
use kind::Property;
use traffic::Traffic;

type Detector = fn(&Traffic<'_>) -> Vec<Incident>;

/// Runs all detectors, each family on its own thread. They see the whole capture, because a filter
/// could hide the retry that succeeded. `beside` runs meanwhile. Returns the root causes, with their
/// symptoms.
pub(super) fn detect<'a>(
    session: &'a Session,
    index: &'a Index,
    endings: &'a Endings<'a>,
    beside: impl FnOnce(&History<'a>),
) -> (Vec<Incident>, History<'a>) {
    let traffic = Traffic::new(session, index, endings);
    let families = [
        network::DETECTORS,
        endings::DETECTORS,
        requests::DETECTORS,
        groups::DETECTORS,
        partitions::DETECTORS,
        writes::DETECTORS,
        &[persistent_error::detect, producer_leak::detect],
    ];
    let mut incidents: Vec<Incident> = thread::scope(|scope| {
        let threads = families.map(|detectors| {
            let run = |detect: &Detector| detect(&traffic);
            parallel::spawn(scope, move || detectors.iter().flat_map(run).collect::<Vec<_>>())
        });
        beside(&traffic.history);
        threads.into_iter().flat_map(|join| join()).collect()
    });
    incidents.retain(|incident| !rests_on_capture_gap(incident, &traffic));
    groups::release_bystanders(&mut incidents, &traffic);
    context::explain_copies(&mut incidents, &traffic);
    context::assign_who(&mut incidents, &traffic);
    context::extend_unreachable(&mut incidents, &traffic);
    context::assign_clusters(&mut incidents, &traffic);
    context::mark_inferred_names(&mut incidents, &traffic);
    incidents.iter_mut().for_each(Incident::sort_evidence);
    (causes::fold(incidents), traffic.history)
}

/// Whether the capture may have missed something that an incident assumes did not happen.
fn rests_on_capture_gap(incident: &Incident, traffic: &Traffic<'_>) -> bool {
    let is_hidden = |absence| {
        if incident.kind.has(Property::Lasting) {
            traffic.history.capture_gaps().hides_most_of(absence)
        } else {
            traffic.history.capture_gaps().hides(absence)
        }
    };
    let mut absences = incident.absences.iter();
    if incident.kind.has(Property::Recurring) {
        !incident.absences.is_empty() && absences.all(is_hidden)
    } else {
        absences.any(is_hidden)
    }
}

/// Returns the root causes that `keep` selects, with their symptoms, worst first. They are merged only
/// after the selection, so that a host which it leaves out adds no figures and no time.
pub(super) fn rank(
    mut roots: Vec<Incident>,
    history: &History<'_>,
    keep: ExchangeFilter<'_>,
    focus: &Focus<'_>,
) -> Vec<Incident> {
    selection::retain(&mut roots, history, keep, focus);
    let mut roots = namesakes::merge(roots, history);
    ranking::sort(&mut roots, history.index);
    roots
}
