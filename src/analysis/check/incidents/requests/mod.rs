//! Detectors for requests that brokers reject or throttle.

mod authentication;
mod authorization;
pub(super) mod creations;
mod produce_failures;
mod producer_fenced;
mod recent_requests;
mod refusals;
mod refused_field;
mod streaks;
mod throttled;
mod unanswered_writes;
mod unknown_topic;
pub(super) mod wording;

pub(super) use authorization::is_read_only_admin;
pub(super) use producer_fenced::TRANSACTIONAL_APIS;

use super::Detector;

pub(super) const DETECTORS: &[Detector] = &[
    authentication::detect,
    authorization::detect,
    produce_failures::detect,
    producer_fenced::detect,
    throttled::detect,
    unanswered_writes::detect,
    unknown_topic::detect,
];
