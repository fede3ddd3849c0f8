//! Visits the records of Produce requests, of Fetch and ShareFetch responses and of log segments,
//! each with what its exchange says about it.
//!
//! No tree is built, and keys and values borrow from the message. What depends on other exchanges
//! (retries, aborts and fetch sessions) is collected first in a [`History`], so that exchanges can
//! then be visited in any order and on any thread.
//!
//! Invariant: a record that cannot be read is reported as a [`Loss`]. The exceptions are the
//! partial batch that may end a Fetch response, which the client discards and fetches again, and the
//! unsent rest of a response to a client that had closed.

mod clusters;
mod context;
mod coordinator;
mod fetch_sessions;
mod history;
mod record;
mod retries;
mod scan;
mod secrets;
mod sink;
mod transactions;
mod visitor;

pub(crate) use coordinator::{EndTxn, Moment, RequestGaps};
pub(crate) use history::History;
pub(crate) use record::{
    Flow, Headers, Mark, Marks, Outcome, OwnedRecord, Provenance, Record, is_same_record,
    record_node,
};
pub(crate) use retries::{Attempt, Habits, Placement, Retries};
pub(crate) use visitor::{BatchStart, Loss, Visitor};

use std::{ops::ControlFlow, sync::Arc};

use crate::message::tree::Secrecy;
use crate::source::log_segment::Batch;
use crate::source::session::{Exchange, Index, Session};
use scan::Scan;

/// Visits records, and marks those that `history` knows to be retried or aborted.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scanner<'h> {
    pub(crate) history: &'h History,
    pub(crate) secrecy: Secrecy,
}

impl Scanner<'_> {
    /// Visits the records of one exchange in wire order.
    pub(crate) fn exchange(
        self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        visitor: &mut dyn Visitor,
    ) -> ControlFlow<()> {
        let is_relayed = session.relays(index).original_of_records(index, exchange).is_some();
        let marks = self.history.marks_of(Some(exchange), is_relayed);
        Scan { marks: Some(&marks), secrecy: self.secrecy }
            .exchange(session, index, exchange, visitor)
    }

    /// Visits the records of a segment's `batch`, which consists of `bytes`.
    pub(crate) fn batch(
        self,
        provenance: &Arc<Provenance>,
        batch: &Batch,
        bytes: &[u8],
        visitor: &mut dyn Visitor,
    ) -> ControlFlow<()> {
        let marks = self.history.marks_of(None, false);
        Scan { marks: Some(&marks), secrecy: self.secrecy }.batch(provenance, batch, bytes, visitor)
    }
}
