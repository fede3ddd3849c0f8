//! Detectors for how clients write to and read from partitions.

use super::{incident::Incident, traffic::Traffic};

pub(super) const DETECTORS: &[fn(&Traffic<'_>) -> Vec<Incident>] = &[];
