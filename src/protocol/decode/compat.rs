//! Renamed items of release 0.1.0, and public functions that the crate no longer calls.

use std::{cmp::Reverse, net::SocketAddr};

use super::{
    CONTROL_KEY, Candidate, IdentifiedMessage, PasteCorrelator, Repair, StructurePrefix, limits,
    structure_plans,
    trial::{Fitness, Interpretation},
    version_list,
};
use crate::protocol::schema::{Catalogue, Plan};

pub use super::{
    DecodeAs as Claim, FrameRange as Piece, Identification as Known, IdentifiedMessage as Turn,
    PasteCorrelator as Talk, StructurePrefix as Lead, broker_rejects_records as are_refused,
    repair_notes as verdict, split_messages as pieces,
};

impl Candidate {
    #[deprecated(note = "renamed to `has_valid_values`")]
    #[doc(hidden)]
    pub fn is_usual(self) -> bool {
        self.has_valid_values()
    }
}

impl Repair {
    #[deprecated(note = "renamed to `is_confident`")]
    #[doc(hidden)]
    pub fn is_sure(&self) -> bool {
        self.is_confident()
    }
}

impl PasteCorrelator {
    #[deprecated(note = "renamed to `set_endpoints`")]
    #[doc(hidden)]
    pub fn came(&mut self, way: Option<(SocketAddr, SocketAddr)>) {
        self.set_endpoints(way)
    }

    #[deprecated(note = "renamed to `identify`")]
    #[doc(hidden)]
    pub fn turns(&mut self, bytes: &[u8]) -> Vec<IdentifiedMessage> {
        self.identify(bytes)
    }

    #[deprecated(note = "renamed to `recognises`")]
    #[doc(hidden)]
    pub fn knows(&mut self, bytes: &[u8]) -> bool {
        self.recognises(bytes)
    }

    #[deprecated(note = "renamed to `find_resume_offset`")]
    #[doc(hidden)]
    pub fn resume(&mut self, bytes: &[u8]) -> Option<usize> {
        self.find_resume_offset(bytes)
    }
}

/// A body or structure that matches the bytes, with its name for `--as`.
#[derive(Clone, Debug)]
pub struct StructureCandidate {
    /// The name and matching versions, for display.
    pub what: String,
    /// The argument for `--as`: the name, plus the version unless the bytes start with it.
    pub spec: String,
    /// The newest matching version.
    pub plan: &'static Plan,
    pub lead: StructurePrefix,
    /// Bytes of readable text.
    text: usize,
}

impl StructureCandidate {
    /// Whether readable text supports the match, rather than the length alone.
    pub fn is_likely(&self) -> bool {
        self.text >= limits::MIN_TEXT_EVIDENCE
    }
}

/// Returns the bodies and structures that consume `bytes` exactly, most likely first.
pub fn structure_candidates(
    catalogue: &'static Catalogue,
    bytes: &[u8],
) -> Vec<StructureCandidate> {
    let mut found: Vec<StructureCandidate> = Vec::new();
    for (name, lead, plans) in structure_plans(catalogue, bytes) {
        let fitting: Vec<(&'static Plan, usize)> = plans
            .into_iter()
            .filter_map(|body| {
                let interpretation = Interpretation {
                    start: if lead == StructurePrefix::None { 0 } else { 2 },
                    header: None,
                    body,
                };
                let Fitness { implausibility, text, .. } = interpretation.fitness(bytes)?;
                // A control record key has no text, but is the likely meaning of four bytes.
                let has_evidence = text >= limits::MIN_TEXT_EVIDENCE || name == CONTROL_KEY.1;
                (implausibility == 0 && has_evidence).then_some((body, text))
            })
            .collect();
        let Some(&(plan, text)) = fitting.last() else {
            continue;
        };
        let versions: Vec<i16> = fitting.iter().map(|(plan, _)| plan.version).collect();
        let display_name = if name == CONTROL_KEY.1 { CONTROL_KEY.0 } else { name };
        found.push(StructureCandidate {
            what: format!("{display_name} version {}", version_list(&versions)),
            spec: match lead {
                StructurePrefix::None => format!("{display_name}:{}", plan.version),
                _ => display_name.to_owned(),
            },
            plan,
            lead,
            text,
        });
    }
    found.sort_by_key(|candidate| Reverse(candidate.text));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn specs(bytes: &[u8]) -> Vec<String> {
        structure_candidates(Catalogue::current(), bytes)
            .into_iter()
            .map(|candidate| candidate.spec)
            .collect()
    }

    #[test]
    fn finds_structures_with_and_without_a_prefix() {
        // An assignment of partition 1 of topic "orders", version 0.
        let assignment = b"\0\0\0\0\0\x01\0\x06orders\0\0\0\x01\0\0\0\x01\xff\xff\xff\xff";
        assert_eq!(specs(assignment), ["ConsumerProtocolAssignment"]);
        // The key of a committed offset.
        let key = b"\0\x01\0\x05group\0\x06orders\0\0\0\x02";
        assert_eq!(specs(key), ["OffsetCommitKey"]);
        // A commit marker.
        assert_eq!(specs(b"\0\0\0\x01"), ["ControlRecordKey"]);
        // The body of a Heartbeat.
        let heartbeat = b"\x06group\0\0\0\x07\x07member\0\0";
        assert!(specs(heartbeat).contains(&"HeartbeatRequest:4".to_owned()));
    }
}
