//! The parties that write and read records.

use std::{fmt, net::IpAddr};

use crate::protocol::event::Text;
use crate::source::session::{Exchange, Index};

/// A client application, identified by its client id and address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct ClientKey<'a> {
    /// The client id, or an empty string if the id is null or was not captured.
    pub(crate) id: &'a str,
    pub(crate) address: Option<IpAddr>,
}

/// The reader of a partition: a consumer group, or a single client if no group is known for its
/// fetches.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Consumer<'a> {
    Group(String),
    Client(ClientKey<'a>),
}

impl<'a> ClientKey<'a> {
    /// The sender of the request.
    pub(crate) fn of(index: &'a Index, exchange: &Exchange) -> ClientKey<'a> {
        ClientKey {
            id: exchange.client_id.map_or("", |id| index.name(id)),
            address: index.client_address(exchange.connection),
        }
    }

    pub(crate) fn text(&self) -> Text {
        match (self.id, self.address) {
            ("", None) => "an unnamed client".into(),
            ("", Some(address)) => format!("the client at {address}").into(),
            (id, _) => Text::named("client", id),
        }
    }
}

impl fmt::Display for ClientKey<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}

impl Consumer<'_> {
    pub(crate) fn group(&self) -> Option<&str> {
        match self {
            Consumer::Group(group) => Some(group),
            Consumer::Client(_) => None,
        }
    }

    pub(crate) fn text(&self) -> Text {
        match self {
            Consumer::Group(group) => Text::named("group", group),
            Consumer::Client(client) => client.text(),
        }
    }
}
