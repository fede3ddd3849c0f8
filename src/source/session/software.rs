//! Identifies each connection's client software from ApiVersions v3+ requests (KIP-511).

use std::{collections::HashMap, sync::Arc};

use super::{Direction, Exchange, Index, Session, index::Software};
use crate::protocol::event::{Descend, Node, Problem, Sink, Value};
use crate::protocol::schema::ApiKey;
use crate::protocol::wire::{BufferId, Span};

/// The first ApiVersions version with the client software fields.
const MIN_VERSION_WITH_SOFTWARE: i16 = 3;

/// The client software of each connection.
///
/// A connection whose ApiVersions request was not captured has none: another connection with the same
/// client id could belong to a different program.
#[derive(Clone, Default)]
pub(crate) struct ClientSoftware {
    by_connection: HashMap<u32, Software>,
    /// The number of the last exchange that was examined.
    last_examined: usize,
}

impl ClientSoftware {
    /// On live input, only the new exchanges are examined.
    pub(crate) fn of(session: &Session, index: &Index) -> Arc<ClientSoftware> {
        session.derive(index, || {
            let earlier = session.last_derived::<ClientSoftware>();
            let ClientSoftware { mut by_connection, last_examined } =
                earlier.map_or_default(Arc::unwrap_or_clone);
            by_connection.retain(|&n, _| index.connection(n).is_some());
            by_connection.extend(index.early_software.iter().map(|(&n, it)| (n, it.clone())));
            for exchange in (last_examined + 1..=index.len()).filter_map(|n| index.exchange(n)) {
                if let Some(software) = named_in(session, &exchange) {
                    by_connection.entry(exchange.connection).or_insert(software);
                }
            }
            ClientSoftware { by_connection, last_examined: index.len() }
        })
    }

    pub(crate) fn get(&self, connection: u32) -> Option<&Software> {
        self.by_connection.get(&connection)
    }
}

impl Session {
    /// Keeps the software that the first `n` exchanges name, before they leave the window.
    pub(super) fn keep_software(&self, index: &mut Index, n: usize) {
        let leaving = index.exchanges().take_while(|exchange| exchange.n as usize <= n);
        let named = leaving.filter_map(|it| Some((it.connection, named_in(self, &it)?)));
        for (connection, software) in Vec::from_iter(named) {
            index.early_software.entry(connection).or_insert(software);
        }
    }
}

fn named_in(session: &Session, exchange: &Exchange) -> Option<Software> {
    let (key, version) = exchange.api?;
    if ApiKey(key) != ApiKey::API_VERSIONS
        || version < MIN_VERSION_WITH_SOFTWARE
        || session.is_misread(exchange, Direction::Request)
    {
        return None;
    }
    let mut reader = Reader::default();
    session.decode_masked(exchange, Direction::Request, &mut reader)?;
    Some(reader.0).filter(|software| *software != Software::default())
}

#[derive(Default)]
struct Reader(Software);

impl Sink for Reader {
    fn enter(&mut self, _: &Node, _: BufferId, _: usize) -> Descend {
        Descend::Into
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        let Value::String(text, _) = value else { return };
        match node.name {
            "ClientSoftwareName" => self.0.name = String::from_utf8_lossy(text).into(),
            "ClientSoftwareVersion" => self.0.version = String::from_utf8_lossy(text).into(),
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {}
}
