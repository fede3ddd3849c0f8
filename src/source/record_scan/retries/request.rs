//! What is compared of a Produce request and of its records.

use std::{hash::BuildHasher, net::IpAddr, ops::ControlFlow, sync::Arc};

use foldhash::fast::FixedState;

use crate::protocol::event::SECOND;
use crate::protocol::explain::is_retried;
use crate::protocol::schema::error_codes::DUPLICATE_SEQUENCE_NUMBER;
use crate::source::record_scan::{
    record::{Outcome, Provenance, Record},
    scan::Scan,
    visitor::{BatchStart, Visitor},
};
use crate::source::session::{Close, Endpoint, Exchange, Index, Library, Session, Status};

/// The shortest request timeout that a producer is assumed to have.
pub(super) const MIN_TIMEOUT: i64 = SECOND;

/// A Produce request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    pub(super) n: u32,
    pub(super) connection: u32,
    pub(super) host: Option<IpAddr>,
    pub(super) server: Endpoint,
    pub(super) time: i64,
    pub(super) cluster: usize,
    pub(super) correlation_id: i32,
    pub(super) response_time: Option<i64>,
    /// Whether no response was sent, as opposed to not captured.
    pub(super) is_unanswered: bool,
    /// Whether it succeeded before any client would time out.
    pub(super) is_prompt: bool,
    /// Whether its response is missing from the capture, as in a capture of one direction.
    pub(super) is_uncaptured: bool,
    pub(super) close: Option<Closing>,
    /// Whether it was read back because its connection is lost.
    pub(super) is_rewound: bool,
    /// The time of the first Produce request on its connection.
    pub(super) connection_start: i64,
    /// A retriable error in its response.
    pub(super) error: Option<i16>,
    /// Only looked up if the request may have or be a retry.
    pub(super) library: Library,
}

/// The end of a connection.
#[derive(Clone, Copy, Debug)]
pub(super) struct Closing {
    /// `None` on live input, until the connection has finished.
    pub(super) time: Option<i64>,
    /// Whether the client closed it with a FIN, as it does when it exits.
    pub(super) is_orderly: bool,
}

/// What is compared of a produced record.
pub(super) struct SentRecord {
    pub(super) provenance: Arc<Provenance>,
    pub(super) ordinal: u32,
    pub(super) offset: Option<i64>,
    /// A hash of the key and value.
    pub(super) content: u64,
    pub(super) timestamp: Option<i64>,
    pub(super) outcome: Outcome,
    pub(super) is_idempotent: bool,
    pub(super) is_redacted: bool,
}

impl Request {
    pub(super) fn of(index: &Index, exchange: &Exchange, cluster: usize) -> Request {
        Request {
            n: exchange.n,
            connection: exchange.connection,
            host: index.client_address(exchange.connection),
            server: exchange.server(),
            time: exchange.time(),
            cluster,
            correlation_id: exchange.correlation_id,
            response_time: exchange.response.map(|response| response.time),
            is_unanswered: exchange.status == Status::Unanswered,
            is_prompt: exchange.is_accepted()
                && exchange.latency().is_some_and(|wait| wait < MIN_TIMEOUT),
            is_uncaptured: exchange.response.is_none() && exchange.status != Status::Unanswered,
            close: Closing::of(index, exchange.connection),
            is_rewound: false,
            connection_start: exchange.time(),
            error: index.sent_errors(exchange).iter().copied().find(|&code| is_retried(code)),
            library: Library::Unknown,
        }
    }

    /// Whether only the loss of its connection would suggest that the client missed a success.
    pub(super) fn seems_delivered(&self) -> bool {
        self.is_prompt || self.is_uncaptured
    }

    /// A hash of the host that sends it and the topic of `record`.
    pub(super) fn sender(&self, record: &SentRecord) -> u64 {
        hash((self.host, &record.provenance.topic))
    }

    /// A hash of the cluster, topic and partition of `record`.
    pub(super) fn partition(&self, record: &SentRecord) -> u64 {
        hash((self.cluster, &record.provenance.topic, record.provenance.partition))
    }
}

impl Closing {
    pub(super) fn of(index: &Index, n: u32) -> Option<Closing> {
        let connection = index.connection(n)?;
        if !connection.is_closed_by_client() && !connection.is_closed_by_server() {
            return None;
        }
        let close = index.timeline(n).and_then(|tcp| tcp.close);
        let is_reset = close.is_some_and(|(.., how)| how == Close::Reset);
        let is_orderly = connection.is_closed_by_client() && !is_reset;
        Some(Closing { time: close.map(|(time, ..)| time), is_orderly })
    }

    pub(super) fn precedes(self, time: i64) -> bool {
        self.time.is_none_or(|closed| closed <= time)
    }
}

pub(super) fn hash(value: impl std::hash::Hash) -> u64 {
    FixedState::default().hash_one(value)
}

/// The records of a request; none if its producer is idempotent, unless that is wanted.
pub(super) fn records(
    session: &Session,
    index: &Index,
    exchange: &Exchange,
    wants_idempotent: bool,
) -> Vec<SentRecord> {
    let mut reader = Reader { wants_batches: wants_idempotent.then_some(true), records: vec![] };
    let _ = Scan::UNMARKED.exchange(session, index, exchange, &mut reader);
    reader.records
}

/// The earliest timestamp with which a batch of a request starts. No record is decoded.
pub(super) fn first_timestamp(session: &Session, index: &Index, exchange: &Exchange) -> i64 {
    let mut first = FirstTimestamp(i64::MAX);
    let _ = Scan::UNMARKED.exchange(session, index, exchange, &mut first);
    first.0
}

struct Reader {
    /// The first batch decides for all, because skipping only some would change the ordinals.
    wants_batches: Option<bool>,
    records: Vec<SentRecord>,
}

impl Visitor for Reader {
    fn batch(&mut self, start: &BatchStart<'_>) -> bool {
        let lacks_producer_id = start.overview.batch.is_none_or(|batch| batch.producer_id < 0);
        *self.wants_batches.get_or_insert(lacks_producer_id)
    }

    fn record(&mut self, record: &Record<'_>) -> ControlFlow<()> {
        self.records.push(SentRecord {
            provenance: Arc::clone(record.provenance),
            ordinal: record.ordinal,
            offset: record.offset,
            content: record.content_hash(),
            timestamp: record.wire_timestamp,
            outcome: match record.outcome {
                Some(Outcome::Failed(DUPLICATE_SEQUENCE_NUMBER)) => Outcome::Acknowledged,
                outcome => outcome.unwrap_or(Outcome::Unknown),
            },
            is_idempotent: record.producer.is_some(),
            is_redacted: record.is_redacted(),
        });
        ControlFlow::Continue(())
    }
}

struct FirstTimestamp(i64);

impl Visitor for FirstTimestamp {
    fn batch(&mut self, start: &BatchStart<'_>) -> bool {
        // A compressed message set states only its latest timestamp.
        let own = start.overview.batch.and(start.overview.base_timestamp);
        self.0 = self.0.min(own.unwrap_or(i64::MIN));
        false
    }

    fn record(&mut self, _: &Record<'_>) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }
}
