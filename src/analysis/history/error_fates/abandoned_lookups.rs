//! Finds the lookups that clients keep closing on while their broker answers nothing, as a health
//! probe with a short timeout does during a freeze.

use foldhash::{HashMap, HashSet};

use crate::analysis::history::{
    History,
    endings::TcpConnection,
    periods::Period,
    retries::is_brief,
    topology::{Node, canonical_server},
};
use crate::protocol::schema::ApiProperty;
use crate::source::session::{Endpoint, Exchange, Status};

/// A broker, or its address if Metadata does not identify it.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Server {
    Broker(Node),
    Address(Endpoint),
}

struct Lookup {
    n: u32,
    /// From the request to the client's close.
    wait: Period,
}

/// The numbers of the lookups whose run is not brief. Any response from their broker ends a run.
pub(super) fn lasting(history: &History<'_>) -> HashSet<u32> {
    let connections = &history.endings.connections;
    let mut by_server: HashMap<Server, Vec<Lookup>> = HashMap::default();
    for exchange in history.index.exchanges().filter(is_unanswered_lookup) {
        if let Some(connection) = history.endings.connection(exchange.connection)
            && let Some(closed) = connection.client_close()
            && connection.info.counts.b.packets > 0
        {
            let lookup = Lookup { n: exchange.n, wait: Period::new(exchange.time(), closed) };
            by_server.entry(Server::of(history, connection)).or_default().push(lookup);
        }
    }
    by_server.retain(|_, lookups| {
        lookups.sort_by_key(|lookup| lookup.wait.start);
        !are_brief(lookups)
    });
    let mut lasting = HashSet::default();
    for (server, lookups) in by_server {
        let own = connections.iter().filter(|it| Server::of(history, it) == server);
        let responses = own.flat_map(TcpConnection::exchanges).filter_map(|it| it.response);
        let mut answers = Vec::from_iter(responses.map(|response| response.time));
        answers.sort_unstable();
        let n_answers_before =
            |lookup: &Lookup| answers.partition_point(|&time| time < lookup.wait.start);
        let runs = lookups.chunk_by(|a, b| n_answers_before(a) == n_answers_before(b));
        lasting.extend(runs.filter(|run| !are_brief(run)).flatten().map(|lookup| lookup.n));
    }
    lasting
}

fn is_unanswered_lookup(exchange: &Exchange) -> bool {
    exchange.status == Status::Unanswered && exchange.api_key().is(ApiProperty::Lookup)
}

fn are_brief(lookups: &[Lookup]) -> bool {
    let waits = lookups.iter().map(|lookup| lookup.wait);
    let duration = waits.clone().reduce(Period::union).map_or(0, Period::length);
    is_brief(waits.map(|wait| wait.start), duration)
}

impl Server {
    fn of(history: &History<'_>, connection: &TcpConnection<'_>) -> Server {
        let address = connection.info.server;
        match history.topology.broker_of(connection.n, address, connection.tcp.start) {
            Some(node) => Server::Broker(node),
            None => Server::Address(canonical_server(address)),
        }
    }
}
