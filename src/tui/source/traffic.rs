//! Counts the exchanges and errors of a capture over time, measures the list's columns and collects
//! its names, resuming as the index grows.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    net::IpAddr,
    ops::RangeInclusive,
    sync::Arc,
};

use unicode_width::UnicodeWidthStr;

use super::{
    exchanges::Row,
    sampling::{Sampler, digits, widen},
    session::list_row,
};
use crate::analysis::history::SharedIds;
use crate::analysis::model::{DEFAULT_COLUMNS, ExchangeFields};
use crate::analysis::trouble::{Counts, Interest, Standing, is_follower_fetch};
use crate::output::render::{NameScan, NameSets};
use crate::protocol::schema::ApiKey;
use crate::source::session::{
    Connection, Exchange, Index, InferredNames, NameId, Protocol, Session, Status,
};

/// Exchanges examined while the index is locked.
const BATCH: usize = 1 << 10;

/// Exchanges that are all measured, and as many again that have an error or lack a message.
const MEASURED_ROWS: usize = 2_000;

/// Number of intervals beyond which their length doubles; far more than a screen has columns.
const MAX_INTERVALS: i64 = 1 << 12;

/// The totals of a capture and their distribution over time.
#[derive(Clone, Debug, Default)]
pub(crate) struct Traffic {
    /// Number of flagged exchanges with a malformed message.
    pub n_malformed: usize,
    /// What the exchanges are without the findings.
    pub counts: Counts,
    /// Changes whenever a scan finds anything other than the traffic of idle clients.
    pub activity: u64,
    /// Whether both legs of a relay were captured.
    pub has_relays: bool,
    /// The widest cell of each column of the list.
    pub widest: Row,
    /// The time of the first packet, whatever it carries.
    first_packet: Option<i64>,
    /// The times of the earliest and the latest exchange.
    times: Option<(i64, i64)>,
    /// An interval is `1 << shift` nanoseconds long.
    shift: u32,
    /// The non-empty intervals, by `time >> shift`.
    intervals: BTreeMap<i64, Interval>,
}

/// The exchanges that started in one period.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Interval {
    pub n_exchanges: u64,
    /// The numbers of the first exchange, and of the first with an error code or a malformed message.
    pub first: Option<u32>,
    pub first_error: Option<u32>,
    /// The number of the first whose fault is not one that healthy clients have too.
    pub first_trouble: Option<u32>,
}

impl Interval {
    fn merge(&mut self, other: Interval) {
        let earliest = |one: Option<u32>, other| one.into_iter().chain(other).min();
        self.n_exchanges += other.n_exchanges;
        self.first = earliest(self.first, other.first);
        self.first_error = earliest(self.first_error, other.first_error);
        self.first_trouble = earliest(self.first_trouble, other.first_trouble);
    }
}

impl Traffic {
    /// Nanoseconds from the earliest exchange to the latest; `None` if there are none.
    pub(crate) fn duration(&self) -> Option<i64> {
        self.times.map(|(first, last)| last.saturating_sub(first))
    }

    /// The time of the first packet, and the nanoseconds from there to the last exchange.
    pub(crate) fn since_first_packet(&self) -> Option<(i64, i64)> {
        let (first, last) = self.times?;
        let start = self.first_packet.map_or(first, |time| time.min(first));
        Some((start, last.saturating_sub(start)))
    }

    /// Divides the capture into `count` periods of equal length.
    pub(crate) fn periods(&self, count: usize) -> Vec<Interval> {
        let mut periods = vec![Interval::default(); count];
        for (&key, &interval) in &self.intervals {
            let period = self.period_of(key << self.shift, count);
            if let Some(period) = period.and_then(|period| periods.get_mut(period)) {
                period.merge(interval);
            }
        }
        periods
    }

    /// Which of `count` periods contains `time`, or is nearest to it.
    pub(crate) fn period_of(&self, time: i64, count: usize) -> Option<usize> {
        let (first, last) = self.times?;
        let key = |time: i64| i128::from(time >> self.shift);
        let offset = key(time.clamp(first, last)) - key(first);
        let period = offset * i128::try_from(count).ok()? / (key(last) - key(first)).max(1);
        Some(usize::try_from(period).ok()?.min(count.checked_sub(1)?))
    }

    /// The times that [`Self::period_of`] assigns to `period`.
    pub(crate) fn times_of(&self, period: usize, count: usize) -> Option<RangeInclusive<i64>> {
        let (first, last) = self.times?;
        let n_keys = u64::try_from((last >> self.shift) - (first >> self.shift)).ok()?;
        let start = |period: usize| {
            let offset = (period as u64 * n_keys).div_ceil(count.max(1) as u64);
            ((first >> self.shift).saturating_add_unsigned(offset) << self.shift).clamp(first, last)
        };
        let end = if period + 1 < count { start(period + 1).saturating_sub(1) } else { last };
        Some(start(period)..=end.max(start(period)))
    }

    fn add(&mut self, time: i64, interval: Interval) {
        let (first, last) = self.times.unwrap_or((time, time));
        let (first, last) = (first.min(time), last.max(time));
        self.times = Some((first, last));
        while (last >> self.shift).saturating_sub(first >> self.shift) >= MAX_INTERVALS {
            self.shift += 1;
            for (key, interval) in std::mem::take(&mut self.intervals) {
                self.intervals.entry(key >> 1).or_default().merge(interval);
            }
        }
        let key = time >> self.shift;
        self.intervals.entry(key).or_default().merge(interval);
    }
}

/// The state from which counting resumes.
#[derive(Clone, Debug, Default)]
pub(crate) struct TrafficScan {
    pub traffic: Traffic,
    /// All names, if the last call found new ones.
    pub new_names: Option<NameSets>,
    names: NameScan,
    pub shared_ids: Arc<SharedIds>,
    pub inferred_names: Arc<InferredNames>,
    /// Each client id and host so far, and whether one has been added since `shared_ids` was built.
    senders: HashSet<(Option<NameId>, Option<IpAddr>)>,
    has_new_sender: bool,
    /// Number of exchanges counted.
    examined: usize,
    /// The numbers of the counted exchanges whose outcome is not known yet.
    pending: Vec<usize>,
    /// The counts of all others.
    settled: Counts,
    /// The last sum of [`tcp_events`] and the revision of the relays.
    n_tcp_events: u64,
    /// Whether the fetches of a connection come from a replica.
    followers: HashMap<u32, bool>,
    was_numbering_final: bool,
    sampler: Sampler<8>,
    /// Number of exchanges seen with an error or without one of their messages.
    n_unusual: usize,
}

impl TrafficScan {
    /// Counts what has been indexed since the last call. The state is invalid once `stop` is true.
    pub(crate) fn advance(&mut self, session: &Session, stop: &dyn Fn() -> bool) {
        let (is_final, len) = (session.is_numbering_final(), session.index().len());
        // Until the numbering is final, indexing may have restarted.
        if len < self.examined || is_final != self.was_numbering_final {
            *self = TrafficScan::default();
            self.was_numbering_final = is_final;
        }
        let index = session.index();
        self.examined = self.examined.max(index.n_discarded());
        if self.followers.len() > 2 * index.connections().len() {
            self.followers.clear();
        }
        let relays = session.relays(&index);
        self.traffic.has_relays = !relays.is_empty();
        let n_tcp_events =
            relays.revision + index.connections().iter().map(tcp_events).sum::<u64>();
        self.traffic.activity += u64::from(n_tcp_events != self.n_tcp_events);
        self.n_tcp_events = n_tcp_events;
        drop((index, relays));
        if self.traffic.first_packet.is_none() && len > 0 {
            self.traffic.first_packet = session.first_packet_time();
        }
        let n_names = self.names.sets.len();
        let pending = std::mem::take(&mut self.pending);
        let mut numbers = pending.into_iter().chain(self.examined + 1..=len).peekable();
        while numbers.peek().is_some() && !stop() {
            let index = session.index();
            for n in numbers.by_ref().take(BATCH) {
                if let Some(exchange) = index.exchange(n) {
                    self.count(session, &index, &exchange);
                }
            }
        }
        self.examined = self.examined.max(len);
        self.count_pending(session);
        self.names.add_hosts(session);
        let inferred_names = session.index().inferred_names();
        self.traffic.activity += u64::from(inferred_names != self.inferred_names);
        self.inferred_names = inferred_names;
        self.find_shared_ids(session);
        self.new_names = (self.names.sets.len() > n_names).then(|| self.names.sets.clone());
    }

    /// An exchange that is never answered stays pending.
    fn count_pending(&mut self, session: &Session) {
        let index = session.index();
        self.traffic.counts = self.settled;
        for exchange in self.pending.iter().filter_map(|&n| index.exchange(n)) {
            let standing = Standing::of(session, &index, &exchange);
            let interest = match standing {
                // It has yet to be summarised.
                Standing::Sound => Interest::Eventful,
                _ => standing.interest(session, &index, &exchange, || false),
            };
            self.traffic.counts.add(standing, interest);
            // Its response may become overdue at any time.
            let is_awaited = exchange.status == Status::Unanswered
                && index.timeline(exchange.connection).is_none_or(|tcp| tcp.close.is_none());
            self.traffic.activity += u64::from(is_awaited && interest > Interest::Idle);
        }
    }

    /// That takes a pass over all exchanges, so it waits for the end of a file.
    fn find_shared_ids(&mut self, session: &Session) {
        let is_due = session.progress().finished || session.capture().is_live();
        if is_due && std::mem::take(&mut self.has_new_sender) {
            let ids = HashSet::<_>::from_iter(self.senders.iter().map(|(id, _)| id));
            if ids.len() < self.senders.len() {
                self.shared_ids = Arc::new(SharedIds::of(session, &session.index()));
            }
        }
    }

    fn count(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        let n = exchange.n as usize;
        let has_error = exchange.is_complete() && !index.errors(exchange).is_empty();
        let fields = ExchangeFields { session, index, exchange };
        let is_malformed = exchange.is_complete() && fields.is_malformed();
        let standing = Standing::of(session, index, exchange);
        let is_trouble = (has_error || is_malformed) && standing.is_flagged();
        let interval = Interval {
            n_exchanges: u64::from(n > self.examined),
            first: Some(exchange.n),
            first_error: (has_error || is_malformed).then_some(exchange.n),
            first_trouble: is_trouble.then_some(exchange.n),
        };
        self.traffic.add(exchange.time(), interval);
        self.names.add(session, index, exchange);
        let sender = (exchange.client_id, index.client_address(exchange.connection));
        self.has_new_sender |= self.senders.insert(sender);
        self.measure(session, index, exchange, has_error || is_malformed);
        if !exchange.is_complete() {
            return self.pending.push(n);
        }
        let is_follower = || {
            let cached = self.followers.entry(exchange.connection);
            *cached.or_insert_with(|| is_follower_fetch(session, exchange))
        };
        let interest = standing.interest(session, index, exchange, is_follower);
        self.settled.add(standing, interest);
        self.traffic.activity += u64::from(interest > Interest::Idle);
        self.traffic.n_malformed += usize::from(is_malformed && is_trouble);
    }

    fn measure(&mut self, session: &Session, index: &Index, exchange: &Exchange, is_failed: bool) {
        let messages = [&exchange.request, &exchange.response];
        self.n_unusual += usize::from(is_failed || messages.iter().any(|it| it.is_none()));
        let api = exchange.api.and_then(|(key, _)| ApiKey(key).name());
        let [request_digits, response_digits] =
            messages.map(|message| message.as_ref().map_or(0, |it| digits(it.size.into())));
        let sizes = [
            exchange.connection as usize,
            api.map_or(0, str::len),
            request_digits,
            response_digits,
            request_digits + response_digits,
            exchange.latency().map_or(0, |nanos| digits(nanos.unsigned_abs())),
            self.n_unusual.min(MEASURED_ROWS),
            self.names.sets.len().min(MEASURED_ROWS),
        ];
        if !self.sampler.picks(MEASURED_ROWS, sizes) {
            return;
        }
        let (row, widest) = (list_row(session, index, exchange), &mut self.traffic.widest);
        let (new, old) = (row.size_digits(), widest.size_digits());
        widest.longest_sizes = (new.0.max(old.0), new.1.max(old.1));
        for field in DEFAULT_COLUMNS {
            if row.text(field).width() > widest.text(field).width() {
                *widest = std::mem::take(widest).with(field, row.text(field));
            }
        }
        widest.longest_topic =
            row.topics.names().map(str::width).fold(widest.longest_topic, usize::max);
        widen(&mut widest.broker, &row.broker);
        widen(&mut widest.tcp_analysis, &row.tcp_analysis);
    }
}

/// Counts what can change the findings about a connection without an exchange: its opening and closing,
/// its retransmissions and gaps, and each packet while it is failing to open or is encrypted.
fn tcp_events(connection: &Connection) -> u64 {
    let may_be_kafka = connection.protocol.is_none_or(|protocol| protocol == Protocol::Tls);
    let counts_packets = may_be_kafka && connection.n_exchanges == 0;
    let events = [connection.counts.a, connection.counts.b].map(|sent| {
        let n_packets = if counts_packets { sent.packets } else { 0 };
        n_packets + u64::from(sent.close.is_some()) + u64::from(sent.retransmits) + sent.lost
    });
    1 + events.iter().sum::<u64>()
}
