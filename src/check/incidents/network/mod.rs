//! Detectors for brokers that clients cannot reach, and for connections and TCP.

use super::{incident::Incident, traffic::Traffic};

pub(super) const DETECTORS: &[fn(&Traffic<'_>) -> Vec<Incident>] = &[];
