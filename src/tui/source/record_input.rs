//! What the records view needs from a source of records, and its implementation for a capture.

use crate::source::record_scan::{History, Scanner, Visitor};
use crate::source::session::{Exchange, Index, Session};

/// Capture time after which the response to a request is no longer waited for. Kafka clients time
/// out after 30 seconds by default.
const MAX_RESPONSE_WAIT_NANOS: i64 = 60_000_000_000;

/// Records, grouped by the zero-based index of their row in the exchange list.
pub(crate) trait RecordInput {
    /// Visits the records at `idx` in order.
    fn visit(&self, idx: usize, scanner: Scanner<'_>, visitor: &mut dyn Visitor);

    /// Adds `idx` to `history`. Returns false, without adding it, if it will probably change soon.
    fn add_to(&self, history: &mut History, idx: usize) -> bool;

    /// Whether the records at `idx` may still change. Once this is false, it stays false.
    fn is_pending(&self, _idx: usize) -> bool {
        false
    }

    /// Whether `idx` is a relay's copy that shows nothing beyond its original.
    fn is_copy(&self, _idx: usize) -> bool {
        false
    }

    /// Changes whenever records that have been read turn out to be copies.
    fn copies_revision(&self) -> u64 {
        0
    }

    /// Whether indexes will keep their meaning.
    fn is_numbering_final(&self) -> bool {
        true
    }
}

// The index is locked for one exchange at a time, so that indexing and drawing can proceed.
impl RecordInput for Session {
    fn visit(&self, idx: usize, scanner: Scanner<'_>, visitor: &mut dyn Visitor) {
        let index = self.index();
        let may_have_records = |it: &Exchange| {
            it.records > 0 || it.problems > 0 || it.api.is_none() || !it.is_complete()
        };
        if let Some(exchange) = index.exchange(idx + 1).filter(may_have_records) {
            let _ = scanner.exchange(self, &index, &exchange, visitor);
        }
    }

    fn add_to(&self, history: &mut History, idx: usize) -> bool {
        let index = self.index();
        let (Some(exchange), Some(newest)) = (index.exchange(idx + 1), index.exchange(index.len()))
        else {
            return false;
        };
        let age = newest.time().saturating_sub(exchange.time());
        if awaits_response(self, &index, &exchange) && age < MAX_RESPONSE_WAIT_NANOS {
            return false;
        }
        history.add_exchange(self, &index, &exchange);
        true
    }

    fn is_pending(&self, idx: usize) -> bool {
        let index = self.index();
        let exchange = index.exchange(idx + 1);
        // Whether a copy is hidden depends on the outcome of its original.
        let original = exchange.and_then(|copy| self.relays(&index).original(&index, &copy));
        exchange.iter().chain(&original).any(|exchange| awaits_response(self, &index, exchange))
    }

    fn is_copy(&self, idx: usize) -> bool {
        let index = self.index();
        let copy = index.exchange(idx + 1);
        copy.is_some_and(|copy| self.relays(&index).equivalent(&index, &copy).is_some())
    }

    fn copies_revision(&self) -> u64 {
        self.relays(&self.index()).records_revision
    }

    fn is_numbering_final(&self) -> bool {
        Session::is_numbering_final(self)
    }
}

fn awaits_response(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    let connection = index.connection(exchange.connection);
    exchange.answered
        && exchange.response.is_none()
        && !session.progress().finished
        && !connection.is_some_and(|connection| connection.is_closed_by_server())
}
