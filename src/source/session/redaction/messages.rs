//! Redacts the messages of a capture to wire bytes, on any number of threads.

use std::io;

use parking_lot::RwLock;

use crate::message::redact::{RedactionReport, Serialized};
use crate::protocol::{schema::ApiKey, wire::Pieces};
use crate::source::session::{
    Direction, Exchange, Origin, Session,
    repeated_metadata::{RepeatedMetadata, is_worth_remembering},
};

pub(super) struct MessageRedactor<'s> {
    session: &'s Session,
    /// The responses that redaction has left unchanged, each with its report.
    unchanged: RwLock<RepeatedMetadata<RedactionReport>>,
}

impl<'s> MessageRedactor<'s> {
    pub(super) fn new(session: &'s Session) -> MessageRedactor<'s> {
        MessageRedactor { session, unchanged: RwLock::default() }
    }

    /// Gives the result of [`Session::redacted_bytes`].
    pub(super) fn redact(
        &self,
        exchange: &Exchange,
        direction: Direction,
        report: &mut RedactionReport,
    ) -> Option<(io::Result<Serialized>, Vec<Origin>)> {
        let message = exchange.message(direction)?;
        let may_repeat = direction == Direction::Response
            && exchange.api_key() == ApiKey::METADATA
            && exchange.has_only_error_codes()
            && is_worth_remembering(message.size as usize);
        if !may_repeat {
            return self.session.redacted_bytes(exchange, direction, report);
        }
        let ((_, version), original) = (exchange.api?, self.session.bytes(message));
        let pieces = [original.bytes.as_slice()];
        let frame = Pieces::new(&pieces);
        let unchanged = self.unchanged.read();
        if let Some(known) = unchanged.get(version, frame)
            && original.missing.is_empty()
        {
            report.merge(known);
            return Some((Ok(Serialized::whole(original.bytes)), original.origins));
        }
        drop(unchanged);
        let mut own = RedactionReport::default();
        let (serialized, origins) = self.session.redacted_bytes(exchange, direction, &mut own)?;
        report.merge(&own);
        if serialized.as_ref().is_ok_and(|redacted| redacted.bytes == original.bytes) {
            let mut unchanged = self.unchanged.write();
            unchanged.insert(version, frame, own);
        }
        Some((serialized, origins))
    }
}
