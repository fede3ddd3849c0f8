//! Decodes a message again, with edited bytes or under a different interpretation. The capture and
//! the index are not modified.

use crate::message::annotate::{Annotated, Interpretation, annotate, is_suspect};
use crate::message::tree::{Builder, TreeBudget};
use crate::protocol::schema::{Catalogue, Direction};
use crate::source::session::{Exchange, Session};

impl Session {
    /// Decodes `bytes` in place of one message of the exchange, as an outline if they exceed `budget`.
    /// Returns `None` if `interpretation` names an unknown structure.
    pub fn reread(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        bytes: &[u8],
        interpretation: &Interpretation,
        budget: TreeBudget<'static>,
    ) -> Option<Annotated> {
        // Uncaptured ranges still apply as long as the length is unchanged.
        let missing = exchange
            .message(direction)
            .map(|message| self.bytes(message))
            .filter(|original| original.bytes.len() == bytes.len())
            .map_or_default(|original| original.missing);
        let framing = super::frame::framing(&missing);
        if *interpretation != Interpretation::Captured {
            let builder = Builder::with_cluster(self.cluster());
            return annotate(catalogue, builder, budget, framing, bytes, interpretation);
        }
        let (mut tree, decoded) =
            self.decode_bytes(catalogue, exchange, direction, framing, budget, bytes.to_vec());
        if decoded.is_some() && is_suspect(framing, &tree) {
            self.diagnose(catalogue, exchange, direction, bytes, &mut tree);
        }
        Some(Annotated { tree, decoded })
    }
}
