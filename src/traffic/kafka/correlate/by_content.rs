//! Chooses among requests with the same correlation id by validating the response body against each.

use super::pending::{PendingQueue, PendingRequest};
use crate::protocol::schema::Catalogue;
use crate::traffic::kafka::{
    Frame, Window,
    validate::{self, SchemaFit},
};

/// Removes and returns the only request that the response in `frame` can belong to. Never guesses:
/// returns `None` if there is no such request, or more than one.
pub(super) fn take_match(
    catalogue: &'static Catalogue,
    pending: &mut PendingQueue,
    frame: Frame,
    correlation_id: i32,
    window: &mut impl Window,
) -> Option<PendingRequest> {
    if pending.is_pipelined() {
        let fits = fit_per_api(catalogue, pending, frame, window);
        return pending.take_by_order(frame.at, |request| {
            request.correlation_id == correlation_id
                && fits.iter().all(|&(api, fit)| api != request.api || fit != SchemaFit::Mismatch)
        });
    }
    // A client that does not pipeline is waiting only for its latest request.
    let latest = pending.candidates(correlation_id, frame.at).next_back().copied()?;
    let is_match = match fit(catalogue, frame, &latest, window) {
        Some(SchemaFit::Exact(_)) => true,
        Some(SchemaFit::Mismatch) if fits_matched_request(catalogue, pending, frame, window) => {
            pending.reset_order();
            return None;
        }
        // The frame starts where the broker's stream ended when the request was sent.
        _ if latest.earliest_response == frame.at => !latest.skipped,
        Some(SchemaFit::Mismatch) => false,
        // A skipped request needs positive evidence.
        Some(SchemaFit::Unknown) | None => !latest.skipped,
    };
    if is_match { pending.take_exchange(latest.exchange) } else { None }
}

/// Validates `frame` as the response to `request`; `None` if the frame is incomplete or `request`
/// is a SASL token.
fn fit(
    catalogue: &'static Catalogue,
    frame: Frame,
    request: &PendingRequest,
    window: &mut impl Window,
) -> Option<SchemaFit> {
    let (api_key, version) = request.api.filter(|_| frame.is_complete(window))?;
    let bytes = window.bytes(frame.at, frame.len as usize);
    Some(validate::response_fit(catalogue, bytes, api_key, version))
}

/// Validates `frame` once for each distinct API key and version that is pending.
fn fit_per_api(
    catalogue: &'static Catalogue,
    pending: &PendingQueue,
    frame: Frame,
    window: &mut impl Window,
) -> Vec<(Option<(i16, i16)>, SchemaFit)> {
    let mut fits = Vec::new();
    for request in pending.iter() {
        if fits.iter().all(|&(api, _)| api != request.api)
            && let Some(fit) = fit(catalogue, frame, request, window)
        {
            fits.push((request.api, fit));
        }
    }
    fits
}

/// Whether `frame` fits a request that has already been matched. If so, the response matched to
/// that request really belonged to an uncaptured one.
fn fits_matched_request(
    catalogue: &'static Catalogue,
    pending: &PendingQueue,
    frame: Frame,
    window: &mut impl Window,
) -> bool {
    if !frame.is_complete(window) {
        return false;
    }
    let bytes = window.bytes(frame.at, frame.len as usize);
    pending.recently_matched().any(|(api_key, version)| {
        let fit = validate::response_fit(catalogue, bytes, api_key, version);
        matches!(fit, SchemaFit::Exact(_))
    })
}
