//! Applies redaction to the decoded messages of a capture.

use std::io;

use super::{decode_tree::DecodedMessage, reassembly::Origin};
use crate::message::redact::{
    FILLER, Identification, RedactionReport, Serialized, redact, redact_header, redact_to_wire,
};
use crate::message::tree::{Builder, NodeId, Tree, TreeBudget};
use crate::protocol::decode::{Framing, response, response_candidates};
use crate::protocol::event::Shape;
use crate::protocol::schema::{Catalogue, Direction, secrets::is_public_text};
use crate::protocol::wire::gaps;
use crate::source::session::{Exchange, Kind, Session};

impl Session {
    /// Redacts every message that is decoded from now on, so that no output can bypass it.
    pub(crate) fn enable_redaction(&mut self) {
        self.is_redacting = true;
        self.index_mut().mask_names(|name| !is_public_text(name.as_bytes()));
        let malformed: Vec<Exchange> =
            self.index().exchanges().filter(|it| it.problems > 0).collect();
        for exchange in &malformed {
            self.redact_summary(exchange, Direction::Request);
            self.redact_summary(exchange, Direction::Response);
        }
    }

    /// Removes from the index what was read from a header or body that redaction discards.
    fn redact_summary(&self, exchange: &Exchange, direction: Direction) {
        let Some(message) =
            self.decode_message(self.options.catalogue, exchange, direction, TreeBudget::USUAL)
        else {
            return;
        };
        let mut index = self.index_mut();
        let Some(row) = index.row_mut(exchange.n - 1) else {
            return;
        };
        let tree = &message.tree;
        let mut parts = tree.children(NodeId::ROOT).filter_map(|id| tree.node(id));
        if !parts.any(|node| matches!(node.shape, Shape::Body { .. })) {
            (row.topics, row.records) = (0, 0);
            match direction {
                Direction::Request if message.decoded.is_none() => row.client_id = 0,
                Direction::Request => {}
                Direction::Response => row.errors = 0,
            }
        }
    }

    /// Decodes and redacts one message, and adds what was removed to `report`.
    pub(crate) fn redacted_message(
        &self,
        exchange: &Exchange,
        direction: Direction,
        budget: TreeBudget<'_>,
        report: &mut RedactionReport,
    ) -> Option<DecodedMessage> {
        let catalogue = self.options.catalogue;
        let mut message = self.decode_original(catalogue, exchange, direction, budget)?;
        let identification = identify(catalogue, exchange, &message);
        message.tree = redact(&message.tree, identification, report);
        message.decoded =
            message.decoded.and_then(|decoded| redact_header(&decoded, &message.tree));
        let frame = frame(&message.tree);
        message.gathered.bytes = gaps::copy(frame, 0..frame.len(), &message.gathered.missing);
        Some(message)
    }

    /// Like [`Session::redacted_message`], as wire bytes with the origins of the original ones.
    pub(crate) fn redacted_bytes(
        &self,
        exchange: &Exchange,
        direction: Direction,
        report: &mut RedactionReport,
    ) -> Option<(io::Result<Serialized>, Vec<Origin>)> {
        let catalogue = self.options.catalogue;
        let message = self.decode_original(catalogue, exchange, direction, TreeBudget::USUAL)?;
        let serialized = if message.gathered.has_masks() {
            Ok(header_and_filler(&message, report))
        } else {
            redact_to_wire(&message.tree, identify(catalogue, exchange, &message), report)
        };
        Some((serialized, message.gathered.origins))
    }
}

/// A masked message, which stays masked. As uncaptured bytes, its asterisks would claim a packet loss.
fn header_and_filler(message: &DecodedMessage, report: &mut RedactionReport) -> Serialized {
    let mut bytes = frame(&redact(&message.tree, Identification::Ambiguous, report)).to_vec();
    for range in &message.gathered.missing {
        bytes.get_mut(range.clone()).unwrap_or_default().fill(FILLER);
    }
    let captured = Vec::from_iter(message.gathered.origins.iter().map(|it| it.range.clone()));
    let uncaptured = gaps::captured(0..bytes.len(), &captured).collect();
    let parts = captured.into_iter().filter_map(|range| bytes.get(range));
    Serialized { bytes: parts.flatten().copied().collect(), uncaptured, resized: Vec::new() }
}

/// The API of a response without its request is a guess. The guess is harmless if every API that
/// fits leads to the same redacted bytes.
fn identify(
    catalogue: &'static Catalogue,
    exchange: &Exchange,
    message: &DecodedMessage,
) -> Identification {
    if exchange.kind != Kind::Api || exchange.api.is_some() {
        return Identification::Certain;
    }
    let (tree, bytes) = (&message.tree, &message.gathered.bytes);
    if tree.has_gaps() {
        return Identification::Ambiguous;
    }
    // Redaction keeps numbers.
    if tree.nodes().any(|id| tree.is_hidden(id) && tree.raw_data(id).is_none()) {
        return Identification::Ambiguous;
    }
    let candidates = response_candidates(catalogue, Framing::Sized, bytes);
    let mut results = candidates.iter().map(|candidate| {
        let (tree, _) =
            Builder::new(Vec::new()).decode_within(tree.budget(), bytes.to_vec(), |bytes, sink| {
                response(catalogue, Framing::Sized, bytes, candidate.api, candidate.version, sink)
            });
        redact(&tree, Identification::Certain, &mut RedactionReport::default())
    });
    match results.next() {
        Some(first) if results.all(|other| frame(&other) == frame(&first)) => {
            Identification::Certain
        }
        _ => Identification::Ambiguous,
    }
}

fn frame(tree: &Tree) -> &[u8] {
    tree.raw_bytes(tree.span(NodeId::ROOT))
}
