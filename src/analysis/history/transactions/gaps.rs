//! Detects capture gaps that may hide the end of a transaction.
//!
//! Otherwise, the records of a transaction whose commit was not captured would be attributed to the
//! next transaction, and reported as aborted if that one aborts.

use std::collections::HashMap;

use crate::source::session::{Exchange, Message};

/// The sizes of EndTxn responses across all versions. A missed InitProducerId is detected from the
/// next epoch instead.
const END_TXN_RESPONSE_SIZES: [u32; 3] = [14, 16, 26];

/// The last request and response of each connection.
#[derive(Debug, Default)]
pub(super) struct GapDetector(HashMap<u32, [Option<Message>; 2]>);

impl GapDetector {
    /// Processes the next exchange, and returns whether an EndTxn may be missing at or before it.
    pub(super) fn may_hide_end(&mut self, exchange: &Exchange) -> bool {
        let [request, response] = self.0.entry(exchange.connection).or_default();
        let is_contiguous = |last: &mut Option<Message>, next: Option<Message>| {
            let next = next?;
            last.replace(next).map(|last| next.follows(&last))
        };
        let requests_contiguous = is_contiguous(request, exchange.request);
        // While responses are contiguous, every missed request shows up as an orphan response.
        let responses_contiguous = is_contiguous(response, exchange.response) == Some(true);
        match (exchange.request, exchange.response) {
            (None, Some(orphan)) => {
                END_TXN_RESPONSE_SIZES.contains(&orphan.size) || !responses_contiguous
            }
            _ => requests_contiguous == Some(false) && !responses_contiguous,
        }
    }
}
