//! Records in a decoded item how its type was identified, and how sure that is.

use crate::message::tree::TypeGuess;
use crate::protocol::decode::Confidence;
use crate::text::paste::{
    identify::{
        Identity,
        frame_type::FrameType,
        verdict::{Verdict, winner},
    },
    item::{PasteItem, PasteVisitor},
};

/// Gives `item` the verdict on its type, and returns the notes that explain it.
pub(super) fn add_verdict(
    identity: &mut Identity,
    item: &mut PasteItem,
    visitor: &impl PasteVisitor,
) -> Vec<String> {
    // Scoring skips the content of records, so only the tree has every error.
    if let Some(best) = identity.ranking.first_mut() {
        best.score.has_error |= item.tree.has_errors();
    }
    let ty = winner(&identity.ranking).map(|best| best.ty);
    let mut verdict = Verdict::new(&identity.ranking);
    if matches!(ty, Some(FrameType::Compressed(_))) {
        verdict.recognised = item.is_decoded;
    } else if !verdict.recognised && visitor.wants_strings() {
        verdict.add_strings(&item.tree);
    }
    identity.is_guess |= item.tree.is_type_guessed();
    if identity.is_guess {
        verdict.confidence = Confidence::Low.name();
        let has_request = matches!(ty, Some(FrameType::Response { is_paired: true, .. }));
        let guess = if has_request { TypeGuess::DespiteRequest } else { TypeGuess::WithoutRequest };
        item.tree.set_type_guess(guess);
    }
    item.verdict = Some(verdict.clone());
    verdict.hints(ty, &item.tree, visitor.controls())
}
