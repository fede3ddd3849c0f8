//! Recognises the client library of each connection, by its ApiVersions request, a default client id or
//! its first write.

use std::{net::IpAddr, sync::Arc};

use foldhash::{HashMap, HashSet};

use super::{
    ClientSoftware, Direction, Exchange, Index, Session,
    index::{NameId, Software},
};
use crate::protocol::event::{Scope, Value};
use crate::protocol::schema::ApiKey;

/// The newest versions of Produce that kafka-go and KafkaJS have.
const KAFKA_GO_PRODUCE: i16 = 8;
const KAFKA_JS_PRODUCE: i16 = 7;

/// The newest version of ApiVersions that KafkaJS has, which cannot name it.
const KAFKA_JS_API_VERSIONS: i16 = 2;

/// A client library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Library {
    Java,
    /// librdkafka or one of its bindings.
    Librdkafka,
    Sarama,
    FranzGo,
    KafkaGo,
    KafkaJs,
    KafkaPython,
    Aiokafka,
    /// The client names its software in ApiVersions, but that library is not recognised.
    Other,
    /// The capture does not identify the library, or the clients use different libraries.
    Unknown,
}

/// The libraries of all connections.
#[derive(Clone, Default)]
pub(crate) struct Libraries {
    connections: HashMap<u32, Signs>,
    /// The client ids and hosts that began a connection with the ApiVersions request of KafkaJS.
    asking_like_kafka_js: HashSet<(Option<NameId>, Option<IpAddr>)>,
    software: Arc<ClientSoftware>,
    /// The number of the last exchange that was examined.
    last_examined: usize,
}

/// What the requests of a connection show.
#[derive(Clone)]
struct Signs {
    library: Library,
    /// Whether its first correlation id is 0. Java numbers the requests of all connections together.
    counts_from_zero: bool,
    asks_in_v0: bool,
    has_written: bool,
}

impl Libraries {
    /// On live input, only the new exchanges are examined.
    pub(crate) fn of(session: &Session, index: &Index) -> Arc<Libraries> {
        session.derive(index, || {
            let earlier = session.last_derived::<Libraries>();
            let mut libraries = earlier.map_or_default(Arc::unwrap_or_clone);
            libraries.connections.retain(|&n, _| index.connection(n).is_some());
            let new = (libraries.last_examined + 1..=index.len()).filter_map(|n| index.exchange(n));
            for exchange in new {
                libraries.add(session, index, &exchange);
            }
            let software = ClientSoftware::of(session, index);
            Libraries { software, last_examined: index.len(), ..libraries }
        })
    }

    pub(crate) fn get(&self, connection: u32) -> Library {
        match self.software.get(connection) {
            Some(software) => Library::of_software(software),
            None => self.connections.get(&connection).map_or(Library::Unknown, |it| it.library),
        }
    }

    fn add(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        let (Some((api, version)), Some(_)) = (exchange.api, exchange.request) else { return };
        let id = || exchange.client_id.map_or("", |id| index.name(id));
        let client = || (exchange.client_id, index.client_address(exchange.connection));
        let signs = self.connections.entry(exchange.connection).or_insert_with(|| Signs {
            library: Library::of_client_id(id()),
            counts_from_zero: exchange.correlation_id == 0,
            asks_in_v0: false,
            has_written: false,
        });
        if signs.library != Library::Unknown {
            return;
        }
        if ApiKey(api) == ApiKey::API_VERSIONS {
            signs.asks_in_v0 |= version == 0;
            if version == KAFKA_JS_API_VERSIONS && exchange.correlation_id == 0 {
                self.asking_like_kafka_js.insert(client());
            }
        }
        if ApiKey(api) != ApiKey::PRODUCE || std::mem::replace(&mut signs.has_written, true) {
            return;
        }
        // KafkaJS asks only its first broker for its versions.
        if version <= KAFKA_JS_PRODUCE
            && signs.counts_from_zero
            && self.asking_like_kafka_js.contains(&client())
        {
            signs.library = Library::KafkaJs;
        } else if version <= KAFKA_GO_PRODUCE
            && (id().is_empty() || signs.asks_in_v0)
            && has_timeout_from_deadline(session, exchange)
        {
            signs.library = Library::KafkaGo;
        }
    }
}

/// A Writer of kafka-go sends half of the time that is left of its timeout, such as 4999 of 10000 ms.
fn has_timeout_from_deadline(session: &Session, produce: &Exchange) -> bool {
    let mut is_derived = false;
    session.raw_visit_fields(produce, Direction::Request, Scope::SCALARS, &mut |node, value, _| {
        is_derived |=
            matches!((node.name, value), ("TimeoutMs", Value::Int32(ms)) if ms % 250 >= 245);
    });
    is_derived
}

impl Library {
    pub(crate) fn of_software(Software { name, version }: &Software) -> Library {
        match &**name {
            "apache-kafka-java" => Library::Java,
            _ if name.starts_with("confluent-kafka")
                || name.contains("rdkafka")
                || version.contains("rdkafka") =>
            {
                Library::Librdkafka
            }
            _ => match Library::of_client_id(name) {
                Library::Unknown => Library::Other,
                library => library,
            },
        }
    }

    /// Most libraries use their software name as the default client id.
    pub(crate) fn of_client_id(id: &str) -> Library {
        match id {
            "rdkafka" => Library::Librdkafka,
            "sarama" => Library::Sarama,
            "kgo" => Library::FranzGo,
            "kafkajs" => Library::KafkaJs,
            _ if id.starts_with("kafka-python") => Library::KafkaPython,
            _ if id.starts_with("aiokafka") => Library::Aiokafka,
            _ if id.ends_with("(github.com/segmentio/kafka-go)") => Library::KafkaGo,
            _ => Library::Unknown,
        }
    }
}
