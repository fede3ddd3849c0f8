//! The index of a capture: its exchanges, connections and notes, without any payload.
//!
//! A message costs 48 bytes, and 16 more if it spans several packets.

mod connection;
mod discard;
mod exchange;
mod exchanges;
mod extent;
mod inferred_names;
mod localhost;
mod names;
mod note;
mod note_log;
mod order;
mod packed;
mod precision;
mod row;
mod search_budget;
mod software;
mod summaries;
mod table;
mod tcp_analysis;
mod throttle;
mod topic_sets;

pub(crate) use connection::Unframed;
pub use connection::{Connection, ProxyHeader, Termination};
pub(crate) use connection::{FirstBytes, TlsFacts};
pub(super) use discard::IndexMark;
pub use exchange::{Exchange, Kind, Message, Status};
pub(super) use extent::{Extent, MAX_UNCAPTURED_BYTES};
pub(crate) use inferred_names::InferredNames;
pub(crate) use names::ListId;
pub use names::NameId;
pub(super) use names::{Dictionary, Interner};
pub(crate) use note::Disorder;
pub use note::{Note, Subject};
pub(crate) use precision::Precision;
pub(super) use row::{IndexRow, RowFlags};
pub(super) use search_budget::{MAX_SEARCHED, SearchBudget};
pub(super) use summaries::{MessageSummary, Summaries};
pub(crate) use tcp_analysis::TcpTrouble;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::{
    net::{IpAddr, SocketAddr},
    ops::RangeInclusive,
    sync::{Arc, OnceLock},
};

use crate::protocol::schema::{ApiProperty, Direction, secrets::HIDDEN};
use crate::traffic::flow::{Endpoint, FlowId, SparseVec, Timeline};
use crate::traffic::kafka::Side;
use crate::traffic::tls::Outline;
use inferred_names::NameInference;
use localhost::Localhost;
use note_log::NoteLog;
use order::ServiceOrder;
use packed::{ExtentPacker, PackedExtent};
pub(crate) use software::Software;
use table::Table;
use throttle::Throttles;
use topic_sets::TopicSets;

/// The exchanges, connections and notes of a capture.
#[derive(Clone, Debug, Default)]
pub struct Index {
    rows: Table<IndexRow>,
    /// The first rows have left the window, but some are kept by their index.
    n_discarded: usize,
    overdue: BTreeMap<u32, IndexRow>,
    /// The earliest and the latest row timestamp.
    times: Option<(i64, i64)>,
    extents: ExtentPacker,
    /// The ports that the user has named as those of brokers.
    given_ports: Vec<u16>,
    connections: SparseVec<Connection>,
    /// Indexed like `connections`; empty until the connection has finished.
    timelines: SparseVec<Timeline>,
    /// For each port with exchanges, the addresses of its servers.
    servers: HashMap<u16, BTreeSet<IpAddr>>,
    localhost: Localhost,
    /// The software of the connections whose ApiVersions requests have left the window.
    pub(super) early_software: HashMap<u32, Software>,
    /// How often indexing has started again, with other numbers.
    pub(super) n_restarts: u32,
    /// TLS server names (SNI), by connection number.
    server_names: HashMap<u32, Box<str>>,
    /// PROXY protocol headers, by connection number.
    proxy_headers: HashMap<u32, ProxyHeader>,
    /// Client randoms and session ids, which identify sessions in a key log, by connection number.
    key_log_ids: HashMap<u32, [Box<[u8]>; 2]>,
    /// The first records of finished TLS connections, by connection number.
    tls_outlines: HashMap<u32, Outline>,
    names: Vec<Arc<str>>,
    topics: TopicSets,
    inference: NameInference,
    /// The node ids inferred for servers, by canonical address. They are set after indexing.
    pub(super) inferred_brokers: OnceLock<HashMap<Endpoint, i32>>,
    /// Maps the summary worker's topic set numbers to those of `topics`.
    topic_set_numbers: Vec<u32>,
    errors: Vec<Arc<[i16]>>,
    throttles: Throttles,
    order: ServiceOrder,
    pub(super) search_budget: Arc<SearchBudget>,
    notes: NoteLog,
    n_packets: u64,
    /// For how many nanoseconds an interface or the proxy has been watched since the last packet. It is
    /// `None` for other input, whose packets may be delayed, and if the capture program has ended by itself.
    pub(crate) silence: Option<i64>,
    /// Incremented on every change, so that readers know when to refresh.
    revision: u64,
}

impl Index {
    /// Number of exchanges.
    pub fn len(&self) -> usize {
        self.rows.len()
    }

    /// Whether there are no exchanges.
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Exchange `n`, counting from 1.
    pub fn exchange(&self, n: usize) -> Option<Exchange> {
        self.exchange_inlined(n)
    }

    /// The connection number of exchange `n`.
    #[inline]
    pub(super) fn connection_of(&self, n: usize) -> Option<u32> {
        Some(self.row(n.checked_sub(1)?)?.connection + 1)
    }

    /// Whether a message of the exchange with the zero-based index `idx` has yet to be summarised.
    pub(crate) fn awaits_summary(&self, idx: usize) -> bool {
        self.row(idx).is_some_and(|row| row.flags.has_pending_summary())
    }

    /// Like [`Index::exchange`], but always inlined, for loops that read a few fields of millions
    /// of exchanges.
    #[inline(always)]
    pub fn exchange_inlined(&self, n: usize) -> Option<Exchange> {
        let row = self.row(n.checked_sub(1)?)?;
        let connection = self.connections.get(row.connection as usize)?;
        let has = |flag| row.flags.has(flag);
        Some(Exchange {
            n: n as u32,
            connection: row.connection + 1,
            kind: if has(RowFlags::TOKEN) { Kind::SaslToken } else { Kind::Api },
            api: has(RowFlags::API).then_some((row.api_key, row.version)),
            response_version: has(RowFlags::VERSION_FALLBACK).then_some(0),
            correlation_id: row.correlation_id,
            client_id: row.client_id.checked_sub(1).map(NameId),
            request: Message::new(
                self.extents.unpack(&row.request),
                connection,
                Direction::Request,
                has(RowFlags::REQUEST_HIDES_FIELDS),
            ),
            response: Message::new(
                self.extents.unpack(&row.response),
                connection,
                Direction::Response,
                has(RowFlags::RESPONSE_HIDES_FIELDS),
            )
            .map(|response| Message {
                may_be_secret: has(RowFlags::MAY_BE_SECRET),
                likely_apis: if has(RowFlags::API) {
                    response.likely_apis
                } else {
                    connection.apis
                },
                ..response
            }),
            answered: !has(RowFlags::NO_RESPONSE_EXPECTED),
            is_looked_into: !row.flags.has_pending_summary(),
            status: row.status(connection),
            topics: ListId(self.topics.current(row.topics)),
            topics_cut: has(RowFlags::TOPICS_TRUNCATED),
            errors: ListId(row.errors),
            records: row.records,
            problems: row.n_problems(),
        })
    }

    /// The numbers of all exchanges.
    pub(crate) fn numbers(&self) -> RangeInclusive<usize> {
        self.n_discarded + 1..=self.rows.len()
    }

    /// The start times of the earliest and the latest exchange, in nanoseconds since the Unix
    /// epoch.
    pub fn times(&self) -> Option<(i64, i64)> {
        self.times
    }

    /// Connection `n`, counting from 1.
    #[inline]
    pub fn connection(&self, n: u32) -> Option<&Connection> {
        self.connections.get(n.checked_sub(1)? as usize)
    }

    /// All TCP connections that carried data, Kafka or not.
    pub fn connections(&self) -> &[Connection] {
        self.connections.as_slice()
    }

    /// The connections with their numbers.
    pub(crate) fn numbered_connections(&self) -> impl Iterator<Item = (&Connection, u32)> {
        let numbers = self.connections.indexes().map(|idx| idx + 1);
        self.connections().iter().zip(numbers)
    }

    /// Where connection `n` is in [`Index::connections`].
    pub(crate) fn connection_position(&self, n: u32) -> Option<usize> {
        self.connections.position(n.checked_sub(1)? as usize)
    }

    /// The TCP events of connection `n`. For a file, they are empty until it has finished.
    pub(crate) fn timeline(&self, n: u32) -> Option<&Timeline> {
        self.timelines.get(n.checked_sub(1)? as usize)
    }

    /// The numbers of the connections that the proxy recorded as failed.
    pub(super) fn failed_connections(&self) -> impl Iterator<Item = u32> {
        let numbers = self.numbered_connections().map(|(_, n)| n);
        numbers.filter(|&n| self.timeline(n).is_some_and(|tcp| tcp.reset_cause.is_some()))
    }

    /// The servers with exchanges on `port`.
    pub(super) fn servers_on(&self, port: u16) -> impl Iterator<Item = Endpoint> + Clone {
        self.servers.get(&port).into_iter().flatten().map(move |&addr| Endpoint { addr, port })
    }

    /// The server name (SNI) in the ClientHello of connection `n`.
    pub fn server_name(&self, n: u32) -> Option<&str> {
        self.server_names.get(&n).map(AsRef::as_ref)
    }

    /// The original client according to the PROXY protocol header of connection `n`. The
    /// connection's own client is then the proxy.
    pub fn proxied_client(&self, n: u32) -> Option<SocketAddr> {
        self.proxy_header(n)?.client
    }

    /// The address of the client of connection `n`: that in its PROXY header, if it has one. A client
    /// that uses both `::1` and 127.0.0.1 has only the latter.
    pub(crate) fn client_address(&self, n: u32) -> Option<IpAddr> {
        let direct = || self.connection(n).map(|it| self.localhost.address(n, it));
        self.proxied_client(n).map(|client| client.ip()).or_else(direct)
    }

    /// The PROXY protocol header of connection `n`.
    pub fn proxy_header(&self, n: u32) -> Option<ProxyHeader> {
        self.proxy_headers.get(&n).copied()
    }

    /// The name of a client or topic.
    pub fn name(&self, id: NameId) -> &str {
        self.names.get(id.0 as usize).map_or("", AsRef::as_ref)
    }

    /// Replaces the client ids and topic names for which `is_private` holds.
    pub(super) fn mask_names(&mut self, is_private: impl Fn(&str) -> bool) {
        let private = self.names.iter_mut().filter(|name| is_private(name));
        private.for_each(|name| *name = HIDDEN.into());
        self.revision += 1;
        self.inference.remove(is_private);
    }

    /// The topics of an exchange: names, or ids in base64 where the name is unknown.
    pub fn topics(&self, exchange: &Exchange) -> impl Iterator<Item = &str> {
        let ids = self.topics.get(exchange.topics.0);
        ids.iter().map(|&id| self.name(id))
    }

    /// Like [`Index::topics`], but none for a request about configs, whose outcome says nothing about
    /// the use of a topic and may concern a resource of another type.
    pub(crate) fn used_topics(&self, exchange: &Exchange) -> impl Iterator<Item = &str> {
        let is_use = !exchange.api_key().is(ApiProperty::Configs);
        is_use.then(|| self.topics(exchange)).into_iter().flatten()
    }

    /// The error codes that the broker is known to have sent: [`Index::errors`], unless they may
    /// have been read from other fields of a malformed response.
    pub(crate) fn sent_errors(&self, exchange: &Exchange) -> &[i16] {
        let row = || self.row((exchange.n as usize).checked_sub(1)?);
        let is_misread = exchange.problems > 0
            && row().is_some_and(|row| row.flags.has(RowFlags::MISREAD_ERRORS));
        if is_misread { &[] } else { self.errors(exchange) }
    }

    /// Whether any topic of an exchange has neither a known nor an inferred name.
    pub(crate) fn has_unresolved_topic(&self, exchange: &Exchange) -> bool {
        let (ids, unresolved) = (self.topics.get(exchange.topics.0), self.topics.unresolved());
        let is_inferred = |&id: &NameId| self.inferred_name(self.name(id)).is_some();
        !unresolved.is_empty() && ids.iter().any(|id| unresolved.contains(id) && !is_inferred(id))
    }

    /// The topic ids without a name, in base64.
    pub(crate) fn unresolved_topic_ids(&self) -> impl ExactSizeIterator<Item = &str> {
        self.topics.unresolved().iter().map(|&id| self.name(id))
    }

    /// Changes whenever exchanges that were listed under a topic id get or lose a name.
    pub(crate) fn topics_revision(&self) -> usize {
        self.topics.n_resolved() + self.inference.revision()
    }

    /// The non-zero error codes of an exchange.
    pub fn errors(&self, exchange: &Exchange) -> &[i16] {
        let list = exchange.errors.0.checked_sub(1);
        list.and_then(|list| self.errors.get(list as usize)).map_or(&[], AsRef::as_ref)
    }

    /// Number of packets that were read.
    pub fn n_packets(&self) -> u64 {
        self.n_packets
    }

    /// Changes whenever the index does.
    pub fn revision(&self) -> u64 {
        let n_inferred_brokers = self.inferred_brokers.get().map_or(0, HashMap::len);
        self.revision + (self.inference.revision() + n_inferred_brokers) as u64
    }

    /// Like [`Self::revision`], but unchanged by what is inferred from the index.
    pub(super) fn content_revision(&self) -> u64 {
        self.revision
    }

    pub(super) fn for_ports(ports: &[u16]) -> Index {
        Index { given_ports: ports.to_vec(), ..Index::default() }
    }

    pub(crate) fn given_ports(&self) -> &[u16] {
        &self.given_ports
    }

    /// Empties the index. Exchange and connection numbers will be reused.
    pub(super) fn clear(&mut self) {
        self.search_budget.reset();
        let search_budget = Arc::clone(&self.search_budget);
        *self = Index {
            revision: self.revision + 1,
            n_restarts: self.n_restarts + 1,
            search_budget,
            ..Index::for_ports(&self.given_ports)
        };
    }

    /// Records that more packets were indexed.
    pub(super) fn record_progress(&mut self, n_packets: u64) {
        self.n_packets = n_packets;
        self.revision += 1;
    }

    /// Adds a note about the capture as a whole.
    pub(super) fn add_capture_note(&mut self, subject: Subject) {
        self.notes.add(Note { connection: None, subject });
    }

    /// Adds a note about the connection with the zero-based index `idx`.
    pub(super) fn add_connection_note(&mut self, idx: u32, subject: Subject) {
        self.notes.add(Note { connection: Some(idx + 1), subject });
    }

    /// Adds a note about the data that `side` sent; `subject` receives the sender's address.
    pub(super) fn add_sender_note(
        &mut self,
        idx: u32,
        side: Side,
        subject: impl Fn(String) -> Subject,
    ) {
        self.notes.add_about(idx + 1, self.endpoint(idx, side), subject);
    }

    /// Packs an extent for storage in a row.
    #[inline(always)]
    pub(super) fn pack(&mut self, extent: &Extent) -> PackedExtent {
        self.extents.pack(extent)
    }

    /// Adds a row; returns its index.
    #[inline(always)]
    pub(super) fn push(&mut self, row: IndexRow) -> u32 {
        if let Some(connection) = self.connections.get_mut(row.connection as usize) {
            connection.n_exchanges += 1;
            if row.flags.has(RowFlags::API) {
                connection.apis.insert(row.api_key);
                self.localhost.add(row.connection + 1, connection, row.client_id, row.time());
            }
            if connection.n_exchanges == 1 {
                let Endpoint { addr, port } = connection.server;
                self.servers.entry(port).or_default().insert(addr);
            }
        }
        let time = row.time();
        let (first, last) = self.times.get_or_insert((time, time));
        *first = time.min(*first);
        *last = time.max(*last);
        self.rows.push(row);
        self.rows.len() as u32 - 1
    }

    #[inline(always)]
    fn row(&self, idx: usize) -> Option<&IndexRow> {
        if idx >= self.n_discarded { self.rows.get(idx) } else { self.overdue_row(idx) }
    }

    #[inline(always)]
    pub(super) fn row_mut(&mut self, idx: u32) -> Option<&mut IndexRow> {
        if idx as usize >= self.n_discarded {
            self.rows.get_mut(idx as usize)
        } else {
            self.overdue.get_mut(&idx)
        }
    }

    /// Adds a connection; returns its zero-based index.
    pub(super) fn add_connection(&mut self, connection: Connection) -> u32 {
        self.connections.push(connection);
        self.connections.next_idx() as u32 - 1
    }

    /// Stores the timelines of flows, which are numbered like the connections.
    pub(super) fn add_timelines(&mut self, timelines: Vec<(FlowId, Timeline)>) {
        while self.timelines.next_idx() < self.connections.next_idx() {
            self.timelines.push(Timeline::default());
        }
        for (flow, timeline) in timelines {
            if let Some(slot) = self.timelines.get_mut(flow.idx()) {
                *slot = timeline;
            }
        }
    }

    pub(super) fn set_tls_outline(&mut self, n: u32, outline: Outline) {
        self.tls_outlines.insert(n, outline);
    }

    /// The first records of connection `n`, if it uses TLS and has finished.
    pub(crate) fn tls_outline(&self, n: u32) -> Option<&Outline> {
        self.tls_outlines.get(&n)
    }

    pub(super) fn set_key_log_ids(&mut self, n: u32, ids: [&[u8]; 2]) {
        self.key_log_ids.insert(n, ids.map(Into::into));
    }

    /// The client random and the session id of connection `n`, if they were captured.
    pub(super) fn key_log_ids(&self, n: u32) -> impl Iterator<Item = Box<[u8]>> {
        self.key_log_ids.get(&n).into_iter().flatten().cloned()
    }

    /// Sets the server name of connection `n`, unless it already has one.
    pub(super) fn set_server_name(&mut self, n: u32, name: &str) {
        self.server_names.entry(n).or_insert_with(|| name.into());
    }

    pub(super) fn set_proxy_header(&mut self, n: u32, header: ProxyHeader) {
        self.proxy_headers.insert(n, header);
    }

    pub(super) fn connection_mut(&mut self, idx: u32) -> Option<&mut Connection> {
        self.connections.get_mut(idx as usize)
    }

    /// The address of one side of the connection with the zero-based index `idx`.
    pub(super) fn endpoint(&self, idx: u32, side: Side) -> Option<Endpoint> {
        let connection = self.connections.get(idx as usize)?;
        Some(if side == connection.client_side() { connection.client } else { connection.server })
    }
}
