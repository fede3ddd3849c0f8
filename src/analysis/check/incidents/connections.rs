//! Turns connections into the scope and evidence of an incident.

use std::collections::HashSet;

use super::{
    incident::Scope,
    traffic::{ClientKey, Traffic},
};
use crate::analysis::check::evidence::{Evidence, SegmentRef, Sign};
use crate::analysis::history::endings::TcpConnection;
use crate::protocol::schema::Direction;
use crate::source::session::{End, Endpoint, Exchange, Handshake};

/// The clients, topics and brokers of some connections.
pub(super) fn scope_of(traffic: &Traffic<'_>, connections: &[&TcpConnection<'_>]) -> Scope {
    let mut distinct_keys = HashSet::new();
    let exchanges = connections.iter().flat_map(|connection| connection.exchanges());
    let distinct: Vec<Exchange> = exchanges
        .filter(|exchange| distinct_keys.insert((traffic.client(exchange), exchange.topics)))
        .collect();
    let servers: HashSet<Endpoint> =
        connections.iter().map(|connection| connection.info.server).collect();
    Scope { brokers: servers.iter().map(Endpoint::to_string).collect(), ..traffic.scope(&distinct) }
}

impl TcpConnection<'_> {
    pub(super) fn client<'t>(&self, traffic: &Traffic<'t>) -> ClientKey<'t> {
        let named = self.exchanges().find(|exchange| exchange.request.is_some());
        let unnamed = ClientKey { id: "", address: self.index.client_address(self.n) };
        named.map_or(unnamed, |exchange| traffic.client(&exchange))
    }

    /// The direction in which one end of the connection sends: requests for the client's end.
    pub(super) fn side(&self, end: End) -> Direction {
        if end == self.info.client_end() { Direction::Request } else { Direction::Response }
    }

    /// The segment that shows a connection's failure: the server's FIN or RST, or else the client's
    /// last data.
    pub(super) fn failure(&self) -> SegmentRef {
        match self.server_close() {
            Some(_) => SegmentRef::close(self.n),
            None => SegmentRef::last_data(self.index, self.n, Direction::Request),
        }
    }

    /// The number of an exchange, if it succeeded. An incident is taken to explain the errors of
    /// the exchanges that it cites, so an incident that causes no errors must cite only successful
    /// exchanges.
    pub(super) fn number_if_successful(&self, exchange: &Exchange) -> Option<u32> {
        let is_complete = exchange.response.is_some() || !exchange.answered;
        (is_complete && self.index.errors(exchange).is_empty()).then_some(exchange.n)
    }

    /// Evidence of a connection attempt that was refused, timed out or was never served.
    pub(super) fn failed_attempt(&self) -> Evidence {
        let (outcome, segment) = match self.tcp.handshake {
            Handshake::Refused => ("was refused", SegmentRef::close(self.n)),
            Handshake::TimedOut if self.tcp.reset_cause.is_some() => {
                ("timed out", SegmentRef::close(self.n))
            }
            Handshake::TimedOut => {
                ("timed out", SegmentRef::first(self.n, Sign::Retransmission, None))
            }
            Handshake::Sent => {
                ("got no answer to its SYN", SegmentRef::first(self.n, Sign::Any, None))
            }
            _ => ("was accepted but not served", self.failure()),
        };
        let detail = format!("connection to {} {outcome}", self.info.server);
        Evidence::segment(segment, Some(self.tcp.start), detail)
    }
}
