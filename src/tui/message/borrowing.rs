//! Lends the panes to messages other than the selected one, such as the two of a comparison.

use super::{open::open_message::OpenMessage, panes::MessagePanes};
use crate::tui::Side;

impl MessagePanes {
    /// Panes with the same settings and no messages.
    pub(crate) fn empty_copy(&self) -> MessagePanes {
        let mut copy = MessagePanes::default();
        (copy.tree_options, copy.secrecy) = (self.tree_options.clone(), self.secrecy);
        copy
    }

    /// Goes back to `earlier` panes, but keeps the settings.
    pub(crate) fn replace_with(&mut self, mut earlier: MessagePanes) {
        earlier.tree_options = std::mem::take(&mut self.tree_options);
        if earlier.secrecy != self.secrecy {
            earlier.toggle_secrets();
        }
        // A message that arrived in the meantime was discarded.
        earlier.invalidate();
        *self = earlier;
    }

    /// Shows two unrelated messages, the first in the place of a request.
    pub(crate) fn open_pair(&mut self, first: OpenMessage, second: OpenMessage) {
        self.pair_side = Side::Request;
        (self.active, self.other) = (Some(first), Some(((0, Side::Response), Some(second))));
    }

    /// Makes the other message of [`Self::open_pair`] the active one.
    pub(crate) fn swap_pair(&mut self) {
        if let Some(((_, side), other)) = &mut self.other {
            std::mem::swap(&mut self.active, other);
            std::mem::swap(&mut self.pair_side, side);
            self.edit_cursor = None;
        }
    }

    /// Closes the messages of [`Self::open_pair`] or a single pasted one, and returns them with their
    /// places.
    pub(crate) fn take_pair(&mut self) -> [(Side, Option<OpenMessage>); 2] {
        let (side, other) = (std::mem::take(&mut self.pair_side), self.other.take());
        [(side, self.take_pasted()), (side.other(), other.and_then(|(_, message)| message))]
    }

    /// The messages of [`Self::open_pair`], in that order.
    pub(super) fn ordered_pair(&self) -> Option<[&OpenMessage; 2]> {
        let (active, other) = (self.active.as_ref()?, self.other.as_ref()?.1.as_ref()?);
        Some(if self.pair_side == Side::Response { [other, active] } else { [active, other] })
    }

    /// The messages of [`Self::open_pair`], in that order.
    pub(crate) fn ordered_pair_mut(&mut self) -> Option<[&mut OpenMessage; 2]> {
        let is_swapped = self.pair_side == Side::Response;
        let [active, other] = self.pair_mut();
        Some(if is_swapped { [other?, active?] } else { [active?, other?] })
    }

    /// The active message and the other.
    pub(crate) fn pair_mut(&mut self) -> [Option<&mut OpenMessage>; 2] {
        let other = self.other.as_mut().and_then(|(_, it)| it.as_mut());
        [self.active.as_mut(), other]
    }
}
