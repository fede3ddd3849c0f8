//! Recognises client libraries, which differ in their retries and the names of their settings.

use std::{cell::OnceCell, collections::HashMap};

use crate::{
    check::incidents::traffic::Traffic,
    session::Exchange,
    stats::{Software, software},
};

/// A client library.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Library {
    Java,
    /// librdkafka or one of its bindings.
    Librdkafka,
    Other,
}

/// The library of each connection, read on first use.
#[derive(Default)]
pub(super) struct Libraries(OnceCell<HashMap<u32, Software>>);

impl Libraries {
    /// `None` unless an ApiVersions request or a default client id identifies it.
    pub(super) fn of(&self, traffic: &Traffic<'_>, exchange: &Exchange) -> Option<Library> {
        let read = || software(traffic.session, traffic.index, &|_| true);
        let name = match self.0.get_or_init(read).get(&exchange.connection) {
            Some(software) => &*software.name,
            None => Some(traffic.client(exchange).id)
                .filter(|id| ["rdkafka", "sarama", "kgo"].contains(id))?,
        };
        Some(match name {
            "apache-kafka-java" => Library::Java,
            _ if name.contains("rdkafka") || name.starts_with("confluent-kafka") => {
                Library::Librdkafka
            }
            _ => Library::Other,
        })
    }
}
