//! Detectors for the behaviour of consumer groups.

use super::{incident::Incident, traffic::Traffic};

pub(super) const DETECTORS: &[fn(&Traffic<'_>) -> Vec<Incident>] = &[];
