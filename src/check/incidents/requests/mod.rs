//! Detectors for requests that brokers reject or throttle.

use super::{incident::Incident, traffic::Traffic};

pub(super) const DETECTORS: &[fn(&Traffic<'_>) -> Vec<Incident>] = &[];
