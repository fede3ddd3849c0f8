//! Where the end of a transaction may be among what was not captured.
//!
//! Without this, the records of a transaction whose commit is lost would be of the next one, and
//! aborted with that.

use std::collections::HashMap;

use crate::session::{Exchange, Message};

/// Bytes of responses to EndTxn, in all versions. A lost InitProducerId shows by the next epoch.
const ENDS: [u32; 3] = [14, 16, 26];

/// The last request and response of each connection.
#[derive(Debug, Default)]
pub(super) struct Losses(HashMap<u32, [Option<Message>; 2]>);

impl Losses {
    /// Takes the next exchange of a connection; whether an end may be lost with it or in front of it.
    pub(super) fn may_hide_end(&mut self, exchange: &Exchange) -> bool {
        let [request, response] = self.0.entry(exchange.connection).or_default();
        let goes_on = |last: &mut Option<Message>, next: Option<Message>| {
            let next = next?;
            last.replace(next).map(|last| next.follows(&last))
        };
        let requests_go_on = goes_on(request, exchange.request);
        // As long as these do, every lost request shows by its response.
        let responses_go_on = goes_on(response, exchange.response) == Some(true);
        match (exchange.request, exchange.response) {
            (None, Some(alone)) => ENDS.contains(&alone.size) || !responses_go_on,
            _ => requests_go_on == Some(false) && !responses_go_on,
        }
    }
}
