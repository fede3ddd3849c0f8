//! Which values in a library's requests are not the setting that Java sends in that field.

use super::{
    Library,
    settings::Setting::{self, *},
};

const DERIVED: &[(Library, &[Setting])] = &[
    // It doubles a partition's limit for a large batch, and bounds the total by its queue.
    (Library::Librdkafka, &[FetchMaxBytes, PartitionMaxBytes]),
    // It doubles the limit too. Like those below, it has a rebalance timeout but no poll interval.
    (Library::Sarama, &[PartitionMaxBytes, RebalanceTimeout]),
    (Library::FranzGo, &[RebalanceTimeout]),
    // It sends a part of its timeouts, and adds the size of a header to its limits.
    (
        Library::KafkaGo,
        &[ProduceTimeout, FetchMaxWait, FetchMaxBytes, PartitionMaxBytes, RebalanceTimeout],
    ),
    // It sends the timeout of `send()`, not `requestTimeout`.
    (Library::KafkaJs, &[ProduceTimeout, RebalanceTimeout]),
    // It never sends its poll interval. Its rebalance timeout defaults to the session timeout.
    (Library::Aiokafka, &[RebalanceTimeout]),
];

impl Library {
    /// Whether the value on the wire may be one that nobody has set. Any library may be an unknown one.
    pub(crate) fn derives(self, setting: Setting) -> bool {
        let may_be = |known| self == known || matches!(self, Library::Other | Library::Unknown);
        DERIVED.iter().any(|&(known, settings)| may_be(known) && settings.contains(&setting))
    }

    /// Whether it may have doubled the value by itself.
    pub(crate) fn may_double(self, setting: Setting) -> bool {
        setting == PartitionMaxBytes
            && matches!(self, Library::Librdkafka | Library::Sarama | Library::Unknown)
    }
}
