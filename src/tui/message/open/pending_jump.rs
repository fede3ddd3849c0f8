//! Where the cursor goes in a message that is still loading.

use super::{cache::MessageId, open_message::OpenMessage};

use crate::protocol::wire::Span;

/// The jumps to perform once a message has loaded.
#[derive(Debug, Default)]
pub(crate) struct PendingJump {
    /// The bytes to select in the next message.
    pub span: Option<Span>,
    /// A message, and the ordinal of the record to select in it.
    pub record: Option<(MessageId, u32)>,
    /// Whether to select the worst problem in the next message.
    pub to_problem: bool,
}

impl PendingJump {
    /// Performs the jumps in `message`. Its `id` is `None` if it was pasted.
    pub(in crate::tui::message) fn apply(
        &mut self,
        id: Option<MessageId>,
        message: Option<&mut OpenMessage>,
    ) {
        let span = self.span.take();
        let Some(message) = message else {
            return;
        };
        let before = message.selected();
        if let Some(span) = span {
            message.select_in(span.buffer, span.at);
        }
        if let Some((_, ordinal)) = self.record.take_if(|(wanted, _)| Some(*wanted) == id) {
            message.select_record(ordinal);
        }
        if std::mem::take(&mut self.to_problem) {
            message.select_worst();
        }
        if message.selected() != before {
            message.placed = message.selected();
        }
    }
}
