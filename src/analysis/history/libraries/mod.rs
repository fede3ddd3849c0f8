//! Recognises client libraries, which differ in their retries and the names of their settings.

pub(crate) mod settings;

use foldhash::HashMap;

use crate::source::session::{ClientSoftware, Index, Session, Software};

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

/// The library of each connection, by its ApiVersions request or else a default client id.
pub(crate) fn by_connection(session: &Session, index: &Index) -> HashMap<u32, Library> {
    let software = ClientSoftware::of(session, index);
    let mut libraries: HashMap<u32, Library> = software
        .iter()
        .map(|(connection, named)| (connection, Library::of_software(named)))
        .collect();
    for exchange in index.exchanges() {
        if let Some(id) = exchange.client_id {
            let library = libraries.entry(exchange.connection);
            library.or_insert_with(|| Library::of_client_id(index.name(id)));
        }
    }
    libraries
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
