//! Completes the evidence of a refusal with the field that was refused.

use crate::analysis::check::{
    evidence::Evidence,
    incidents::{incident::Incident, traffic::Traffic},
};
use crate::protocol::schema::ApiProperty;

impl Incident {
    /// If the primary evidence is an error code, puts the refused field in its place, and keeps the
    /// error code as the next piece.
    pub(in crate::analysis::check::incidents) fn with_refused_field(
        self,
        traffic: &Traffic<'_>,
    ) -> Incident {
        // In a fetch session, the refused value may have been sent in an earlier request (KIP-227).
        let is_self_contained = |error: &&Evidence| {
            let exchange = error.n.and_then(|n| traffic.index.exchange(n as usize));
            exchange.is_some_and(|exchange| !exchange.api_key().is(ApiProperty::LongPoll))
        };
        let error = self.evidence.get(self.primary_idx()).filter(is_self_contained);
        match error.and_then(|error| error.refused(traffic.index)) {
            Some(refused) => self.with_refused(refused),
            None => self,
        }
    }

    /// Makes `refused` the primary evidence, directly before the error code of its exchange.
    pub(super) fn with_refused(mut self, refused: Evidence) -> Incident {
        self.primary = self.evidence.iter().position(|error| error.n == refused.n);
        self.evidence.insert(self.primary_idx(), refused);
        self
    }
}
