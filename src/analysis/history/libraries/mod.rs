//! Recognises client libraries, which differ in their retries and the names of their settings.

mod derived;
pub(crate) mod settings;

use foldhash::{HashMap, HashSet};

use super::fields::fields;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{ClientSoftware, Exchange, Index, Session, Software};

/// The newest version of Produce that kafka-go has.
const KAFKA_GO_PRODUCE: i16 = 8;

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

/// The library of each connection, by its ApiVersions request, a default client id or its first write.
pub(crate) fn by_connection(session: &Session, index: &Index) -> HashMap<u32, Library> {
    let software = ClientSoftware::of(session, index);
    let mut libraries: HashMap<u32, Library> = software
        .iter()
        .map(|(connection, named)| (connection, Library::of_software(named)))
        .collect();
    let (mut asks_in_v0, mut has_written) = (HashSet::default(), HashSet::default());
    for exchange in index.exchanges() {
        let Some((api, version)) = exchange.api else { continue };
        let (id, connection) = (exchange.client_id.map(|id| index.name(id)), exchange.connection);
        if let Some(id) = id {
            libraries.entry(connection).or_insert_with(|| Library::of_client_id(id));
        }
        if ApiKey(api) == ApiKey::API_VERSIONS && version == 0 {
            asks_in_v0.insert(connection);
        } else if ApiKey(api) == ApiKey::PRODUCE
            && version <= KAFKA_GO_PRODUCE
            && has_written.insert(connection)
            && libraries.get(&connection).is_none_or(|it| *it == Library::Unknown)
            && (id.is_none_or(str::is_empty) || asks_in_v0.contains(&connection))
            && has_timeout_from_deadline(session, &exchange)
        {
            libraries.insert(connection, Library::KafkaGo);
        }
    }
    libraries
}

/// A Writer of kafka-go sends half of the time that is left of its timeout, such as 4999 of 10000 ms.
fn has_timeout_from_deadline(session: &Session, produce: &Exchange) -> bool {
    let request = fields(session, produce, Direction::Request);
    request.and_then(|it| it.int("TimeoutMs")).is_some_and(|ms| ms % 250 >= 245)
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
