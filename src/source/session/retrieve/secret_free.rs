//! Recognises the messages that have no secret, so that their bytes can be copied without a tree.

use std::borrow::Cow;

use crate::message::tree::SecretSigns;
use crate::protocol::schema::secrets::may_quote_secrets;
use crate::source::session::{Direction, Exchange, Session};

impl Session {
    /// The bytes of a message, if all were captured and its tree would mask none of them.
    /// `None` says nothing about the message.
    pub(crate) fn secret_free_frame(
        &self,
        exchange: &Exchange,
        direction: Direction,
    ) -> Option<Cow<'_, [u8]>> {
        let message = exchange.message(direction).filter(|it| it.is_fully_captured())?;
        if self.is_redacting || self.may_have_secrets(exchange, direction) {
            return None;
        }
        let frame = self.frame(message);
        frame.missing.is_empty().then_some(frame.bytes)
    }

    /// Whether a fully captured message is worth a tree.
    pub(in crate::source::session) fn may_have_secrets(
        &self,
        exchange: &Exchange,
        direction: Direction,
    ) -> bool {
        let mut signs = SecretSigns::default();
        exchange.problems > 0
            || may_quote_secrets(exchange.api_key())
            || self.raw_decode_dyn(exchange, direction, &mut signs).is_none()
            || signs.has_any
    }
}
