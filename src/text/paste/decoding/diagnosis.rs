//! Diagnoses the malformed messages of a paste, with what its other messages show.

use super::{
    frame::{FrameDecoder, diagnosis_limit_problem},
    pairing::{self, LookAhead},
};
use crate::message::tree::NoRepair;
use crate::protocol::decode::{Premises, SeenRequest};
use crate::protocol::schema::ApiKey;
use crate::text::paste::{
    identify::{MAX_DIAGNOSED, frame_type::FrameType},
    item::PasteItem,
};

/// Limits the number of diagnoses, each of which is a search.
#[derive(Default)]
pub(super) struct Diagnoser {
    pub(super) n_malformed: usize,
}

impl Diagnoser {
    /// Diagnoses the `item` with these `bytes`, which may respond to the request `answered`.
    pub(super) fn diagnose(
        &mut self,
        frames: FrameDecoder,
        ty: FrameType,
        answered: Option<&SeenRequest>,
        bytes: &[u8],
        item: &mut PasteItem,
    ) {
        self.n_malformed += usize::from(ty.message().is_some());
        if self.n_malformed > MAX_DIAGNOSED {
            return item.tree.add_problem(diagnosis_limit_problem());
        }
        let anchors = answered.map(|it| it.anchors());
        let premises = Premises {
            is_api_confirmed: anchors.is_some(),
            request: anchors.as_ref(),
            ..Premises::default()
        };
        frames.diagnose_as(ty, premises, bytes, &mut item.tree);
    }
}

/// A client may try any version of ApiVersions, and learns the known ones from the answer. So `item`,
/// which is request number `idx`, needs no repair if it has one.
pub(super) fn accept_probe(idx: usize, at_end: LookAhead<'_>, item: &mut PasteItem) {
    let is_probe =
        item.header().is_some_and(|it| it.api == ApiKey::API_VERSIONS && it.plan.is_none());
    if is_probe && pairing::is_answered(at_end(), idx) {
        item.tree.set_repair(Err(NoRepair::Valid));
    }
}
