//! A message of a capture read anew: with bytes that somebody changed, or as something else than
//! the exchange says that it is.
//!
//! Nothing here changes the capture or the index.

use super::{Direction, Exchange, Session};
use crate::{
    annotate::{Annotated, Interpretation, annotate_with, diagnose_if_suspect},
    decode::{Claim, Framing, Subject},
    schema::{ApiKey, Catalogue},
    tree::Builder,
};

impl Session {
    /// Reads `bytes` in the place of a message of the exchange.
    pub fn reread(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        bytes: &[u8],
        interpretation: &Interpretation,
    ) -> Option<Annotated> {
        // Bytes that the capture lacks are still lacking, as long as none has moved.
        let missing = exchange
            .message(direction)
            .map(|message| self.bytes(message))
            .filter(|gathered| gathered.bytes.len() == bytes.len())
            .map(|gathered| gathered.missing)
            .unwrap_or_default();
        let framing = match missing.is_empty() {
            true => Framing::Sized,
            false => Framing::Cut { holes: &missing },
        };
        if *interpretation != Interpretation::Captured {
            let builder = Builder::knowing(self.cluster());
            return annotate_with(catalogue, builder, framing, bytes, interpretation);
        }
        let (mut tree, decoded) =
            self.read(catalogue, exchange, direction, framing, bytes.to_vec());
        let claim = match direction {
            Direction::Request => Some(Claim::Requests),
            Direction::Response => exchange.api.map(|(key, version)| Claim::Responses {
                api: ApiKey(key),
                version,
            }),
        };
        if let Some(claim) = claim.filter(|_| decoded.is_some()) {
            let subject = Subject::Message(claim, Framing::Sized);
            diagnose_if_suspect(catalogue, subject, framing, bytes, &mut tree);
        }
        Some(Annotated { tree, decoded })
    }
}
