//! How each client library sends records again.

use crate::protocol::event::SECOND;
use crate::protocol::explain::defaults::RETRY_BACKOFF_MAX;
use crate::source::session::Library;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Habits {
    /// Whether a retry has the timestamps of the first attempt. An equal record with another timestamp
    /// then comes from the application.
    pub(super) keeps_timestamps: bool,
    /// Whether each attempt chooses the partitions anew.
    pub(super) repartitions: bool,
    /// Whether one refused partition makes it send those again that were acknowledged with it.
    pub(super) resends_request: bool,
    /// For how long newer records may overtake a retry.
    pub(crate) backoff: i64,
}

impl Habits {
    pub(crate) fn of(library: Library) -> Habits {
        let unknown = Habits {
            keeps_timestamps: false,
            repartitions: false,
            resends_request: false,
            backoff: 2 * RETRY_BACKOFF_MAX,
        };
        match library {
            Library::Java
            | Library::Librdkafka
            | Library::FranzGo
            | Library::KafkaPython
            | Library::Aiokafka => Habits { keeps_timestamps: true, ..unknown },
            // Each `send()` retries by itself, after up to `maxRetryTime`.
            Library::KafkaJs => Habits {
                repartitions: true,
                resends_request: true,
                backoff: 32 * SECOND,
                ..unknown
            },
            Library::Sarama | Library::KafkaGo | Library::Other | Library::Unknown => unknown,
        }
    }
}
