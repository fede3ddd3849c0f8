//! Builds the timeline from the history of a capture.

use std::{
    cmp::{self, Reverse},
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
};

use foldhash::{HashMap, HashSet};

use super::{
    Span, Timeline,
    axis::Axis,
    common_scale,
    lag::{LagScope, Lags},
    lane::{Lane, LaneId, Mark, MarkKind, Sample},
    least_scale,
    waits::{self, Waits},
};
use crate::analysis::history::{
    Absence, Change, ChangeKind, ExchangeFilter, History, SharedIds, Subject,
    endings::{Outcome, TcpConnection},
    groups::Group,
    offsets::ClientKey,
    periods::{Period, Periods},
};
use crate::analysis::stats::tally::failures;
use crate::protocol::event::Text;
use crate::protocol::explain::ErrorCode;
use crate::source::session::{Endpoint, Exchange};

/// The number of time slots in all lanes together, which bounds the memory. A slot is the shortest
/// time that a lane resolves.
const TOTAL_SLOTS: usize = 1 << 19;
/// A lane has more time slots than a terminal has columns, but few enough to scan for every frame.
const MIN_SLOTS: usize = 256;
const MAX_SLOTS: usize = 8_192;

impl Timeline {
    /// The timeline of the exchanges that `keep` selects; `None` if no time passes in them.
    pub(crate) fn of(
        history: &History<'_>,
        keep: ExchangeFilter<'_>,
        mut spans: Vec<Span>,
        lag_scope: LagScope,
    ) -> Option<Timeline> {
        let History { session, index, .. } = *history;
        let copies = session.relays(index).copies(index, keep);
        let counted = session.counting_once(index, keep);
        let keep = &|exchange: &Exchange| counted(*exchange).is_some();
        let mut connections = broker_connections(history);
        connections.retain(|(_, connection)| !copies.contains(&connection.n));
        let period = period(history, &connections, keep)?;
        let n_brokers = connections.iter().map(|(id, _)| id).collect::<BTreeSet<_>>().len();
        let alarms = spans.iter().filter(|span| span.is_alarm());
        let has_clients = alarms.clone().any(|span| !span.clients.is_empty());
        let shared = has_clients.then(|| SharedIds::of(session, index));
        let shared = shared.unwrap_or_default();
        let clients: HashSet<_> = alarms.flat_map(|span| client_lanes(span, &shared)).collect();
        let n_lanes = 1 + n_brokers + clients.len() + history.groups().len();
        let n_slots = (TOTAL_SLOTS / n_lanes).clamp(MIN_SLOTS, MAX_SLOTS);
        let slots = Axis::covering(period, n_slots);
        for span in &mut spans {
            span.periods.dedup_by(|later, earlier| {
                let is_adjacent = later.start.saturating_sub(earlier.end) < slots.step;
                if is_adjacent {
                    *earlier = Period::new(earlier.start, later.end);
                }
                is_adjacent
            });
        }
        let mut builder = Builder {
            history,
            keep,
            period,
            slots,
            spans,
            shared,
            clients,
            drafts: BTreeMap::new(),
        };
        let waits = Waits::measure(history, connections.iter().map(|&(_, it)| it), keep);
        for (id, connection) in connections {
            let client = connection.exchanges().find(|exchange| exchange.client_id.is_some());
            let client = client.and_then(|exchange| builder.client_lane(&exchange));
            builder.add_errors(client.as_ref().unwrap_or(&id), connection);
            for id in client.into_iter().chain([id]) {
                builder.add_connection(id, connection, &waits);
            }
        }
        builder.add_groups(lag_scope);
        builder.add_evidence();
        for change in &history.changes().all {
            builder.add_change(change);
        }
        Some(builder.finish())
    }
}

impl Lane {
    /// A sort key that puts the lanes with the worst findings first. Other lanes move up only if
    /// their peak fills a cell at the smallest scale, so healthy lanes stay in the order of their ids.
    pub(crate) fn order(&self) -> impl Ord + use<> {
        let peak = self.peak.map_or(0, |peak| peak.height);
        let worst = self.spans.first().copied().unwrap_or(usize::MAX);
        let is_client = matches!(self.id, LaneId::Client(..));
        (worst, is_client, Reverse(peak / least_scale(&self.id)), self.id.clone())
    }
}

/// One lane stands for a client id, unless several hosts have that id.
fn client_lane(client: ClientKey<'_>, shared: &SharedIds) -> LaneId {
    let host = client.address.filter(|_| shared.contains(client.id));
    LaneId::Client(client.id.to_owned(), host, shared.text(client))
}

fn client_lanes(span: &Span, shared: &SharedIds) -> BTreeSet<LaneId> {
    let clients = span.clients.iter().map(|(id, address)| ClientKey { id, address: *address });
    clients.map(|client| client_lane(client, shared)).collect()
}

/// The connections to brokers, each with its lane.
fn broker_connections<'a>(history: &History<'a>) -> Vec<(LaneId, &'a TcpConnection<'a>)> {
    let topology = &history.topology;
    let connections = history.endings.connections.iter().filter_map(|connection| {
        let server = connection.info.server;
        let mut node = topology.broker_of(connection.n, server, i64::MIN);
        if connection.exchange_numbers.is_empty() {
            // A failed attempt has no TLS server name, but other connections to its address may.
            node = node.or_else(|| topology.broker_at(server, i64::MIN));
        }
        let id = match node {
            Some(node) => LaneId::Broker(node),
            None if connection.is_kafka || history.session.ports().contains(&server.port) => {
                LaneId::Server(server)
            }
            None => return None,
        };
        Some((id, connection))
    });
    connections.collect()
}

/// From the start of the first selected exchange to the end of the last. Without a filter, it
/// includes the connections that have no exchanges.
fn period(
    history: &History<'_>,
    connections: &[(LaneId, &TcpConnection<'_>)],
    keep: ExchangeFilter<'_>,
) -> Option<Period> {
    let mut first = i64::MAX;
    let mut last = i64::MIN;
    let mut is_filtered = false;
    for (_, connection) in connections {
        let given_up = history.capture_gaps().waited_until(connection);
        for exchange in connection.exchanges() {
            if keep(&exchange) {
                first = first.min(exchange.time());
                last = last.max(waits::end_of(&exchange, given_up));
            } else {
                is_filtered = true;
            }
        }
    }
    for (_, connection) in connections {
        if connection.is_finished() && !is_filtered {
            first = first.min(connection.tcp.start);
            last = last.max(connection.tcp.end);
        }
    }
    // A corrupt timestamp can make the length of the timeline overflow.
    (last.checked_sub(first)? > 0).then_some(Period::new(first, last))
}

struct Builder<'h, 'a> {
    history: &'h History<'a>,
    keep: ExchangeFilter<'h>,
    period: Period,
    slots: Axis,
    spans: Vec<Span>,
    shared: SharedIds,
    /// The lanes of clients.
    clients: HashSet<LaneId>,
    drafts: BTreeMap<LaneId, Draft>,
}

/// A lane under construction. Samples and marks are keyed by the slot in which they start.
#[derive(Default)]
struct Draft {
    /// The highest sample of each time slot. Intended waits, which have no height, are kept under
    /// the key `false` so that they do not compete with unintended waits.
    samples: BTreeMap<(usize, bool), Sample>,
    marks: BTreeMap<(usize, MarkKind), Mark>,
    /// The addresses of the lane's broker, or of the brokers from which the lane's group fetches.
    servers: BTreeSet<Endpoint>,
    connections: BTreeMap<u32, i64>,
}

impl Builder<'_, '_> {
    fn client_lane(&self, exchange: &Exchange) -> Option<LaneId> {
        let client = ClientKey::of(self.history.index, exchange);
        self.clients.get(&client_lane(client, &self.shared)).cloned()
    }

    fn add_errors(&mut self, id: &LaneId, connection: &TcpConnection<'_>) {
        let history = self.history;
        for exchange in connection.exchanges() {
            let is_harmless = |&code: &i16| history.error_fates().is_harmless(&exchange, code);
            if let Some(code) = failures(connection.index, &exchange).min_by_key(is_harmless)
                && let Some(response) = exchange.response
            {
                let text = || format!("{} got {}", exchange.api_key(), ErrorCode(code)).into();
                let (period, n) = (Period::at(response.time), Some(exchange.n));
                let is_harmless = is_harmless(&code);
                let new = || Mark { period, kind: MarkKind::Error, text: text(), n, is_harmless };
                // A real error takes the slot of a harmless one.
                match self.slot(id.clone(), period, n, MarkKind::Error) {
                    Some(Entry::Occupied(mut slot)) if slot.get().is_harmless && !is_harmless => {
                        slot.insert(new());
                    }
                    slot => drop(slot.map(|slot| slot.or_insert_with(new))),
                }
            }
        }
    }

    /// Marks the evidence of each warning and error in the lane of its client, or else of its group.
    fn add_evidence(&mut self) {
        let mut spans = std::mem::take(&mut self.spans);
        for span in spans.iter_mut().filter(|span| span.is_alarm()) {
            let group = span.groups.first().filter(|_| span.groups.len() == 1);
            for (n, time, detail) in std::mem::take(&mut span.evidence) {
                let exchange = self.history.index.exchange(n as usize);
                // An error has its own mark, which is dim if it is harmless.
                let has_mark = |cited: Exchange| {
                    let mut codes = failures(self.history.index, &cited);
                    codes.any(|code| !self.history.error_fates().is_harmless(&cited, code))
                };
                if exchange.is_some_and(has_mark) {
                    continue;
                }
                let client = exchange.and_then(|exchange| self.client_lane(&exchange));
                if let Some(id) = client.or_else(|| group.cloned().map(LaneId::Group)) {
                    self.mark(id, Period::at(time), Some(n), MarkKind::Evidence, || detail);
                }
            }
        }
        self.spans = spans;
    }

    fn add_connection(&mut self, id: LaneId, connection: &TcpConnection<'_>, waits: &Waits) {
        let history = self.history;
        let slots = self.slots;
        let draft = self.drafts.entry(id.clone()).or_default();
        draft.servers.insert(connection.info.server);
        draft.connections.insert(connection.n, history.capture_gaps().waited_until(connection));
        for sample in waits.samples(connection.n) {
            let key = (slots.cell_at(sample.start), sample.height > 0);
            let highest = draft.samples.entry(key).or_insert(sample);
            if (highest.height, highest.end) < (sample.height, sample.end) {
                *highest = sample;
            }
        }
        let text = match connection.ending.outcome {
            Outcome::Refused => "refused a connection",
            Outcome::TimedOut => "did not answer a connection attempt",
            _ => return,
        };
        let period =
            Period::new(connection.tcp.start, connection.tcp.end.max(connection.tcp.start));
        self.mark(id, period, None, MarkKind::Unreachable, || text.into());
    }

    fn add_groups(&mut self, scope: LagScope) {
        let history = self.history;
        let mut lags = Lags::new(history, self.slots);
        let troubled: HashSet<_> = self
            .spans
            .iter()
            .filter(|span| span.is_alarm())
            .flat_map(|span| span.groups.iter().cloned())
            .collect();
        let mut ids: BTreeSet<_> = history.groups().iter().map(|group| &*group.id).collect();
        ids.extend(history.offsets().committed.keys().map(String::as_str));
        for id in ids {
            let mut draft = Draft::default();
            let until = troubled.contains(id).then_some(self.period.end);
            let mut samples = match scope {
                LagScope::Group => lags.of(id, until),
                LagScope::Exchanges => lags.of_exchanges(id, until, self.keep),
            };
            samples.retain(|it| it.end >= self.period.start && it.start <= self.period.end);
            lags.cite_selected(&mut samples, id, self.keep);
            for sample in samples {
                let slot = self.slots.cell_at(sample.start);
                let largest = draft.samples.entry((slot, true)).or_insert(sample);
                *largest = cmp::max_by_key(*largest, sample, |it| it.value);
            }
            let starts = history
                .fetch_attribution()
                .fetches
                .get(id)
                .into_iter()
                .flat_map(BTreeMap::values)
                .flatten();
            for connection in starts.filter_map(|&(_, n)| history.endings.connection(n)) {
                draft.servers.insert(connection.info.server);
                draft
                    .connections
                    .insert(connection.n, history.capture_gaps().waited_until(connection));
            }
            self.drafts.insert(LaneId::Group(id.to_owned()), draft);
        }
        for group in history.groups() {
            self.add_rebalances(group);
        }
    }

    fn add_rebalances(&mut self, group: &Group) {
        for epoch in &group.epochs {
            let start = epoch.asked.unwrap_or(epoch.start).min(epoch.start);
            let period = Period::new(start, epoch.start);
            let text = || ChangeKind::Rebalanced(epoch.number).text();
            let id = LaneId::Group(group.id.to_string());
            self.mark(id, period, Some(epoch.n), MarkKind::Rebalance, text);
        }
    }

    fn add_change(&mut self, change: &Change) {
        let kind = match change.kind {
            ChangeKind::NameInferred(_) | ChangeKind::Rebalanced(_) => return,
            ChangeKind::BrokerJoined | ChangeKind::MemberJoined(_) => MarkKind::Joined,
            ChangeKind::BrokerLeft | ChangeKind::MemberLeft(_) | ChangeKind::MemberVanished(_) => {
                MarkKind::Left
            }
            ChangeKind::LeaderMoved { .. } => MarkKind::Leader,
            _ => MarkKind::Other,
        };
        let id = match &change.subject {
            Subject::Broker(node) => LaneId::Broker(*node),
            Subject::Group(id) => LaneId::Group(id.to_string()),
            Subject::Topic(_) | Subject::Partition(_) => LaneId::Topics,
        };
        let is_named_by_lane = id != LaneId::Topics;
        let text = || if is_named_by_lane { change.kind.text() } else { change.text() };
        self.mark(id, Period::at(change.time), Some(change.n), kind, text);
    }

    fn mark(
        &mut self,
        id: LaneId,
        period: Period,
        n: Option<u32>,
        kind: MarkKind,
        text: impl FnOnce() -> Text,
    ) {
        if let Some(slot) = self.slot(id, period, n, kind) {
            slot.or_insert_with(|| Mark { period, kind, text: text(), n, is_harmless: false });
        }
    }

    /// The place of a mark, unless it is outside the timeline or its exchange is filtered out.
    fn slot(
        &mut self,
        id: LaneId,
        period: Period,
        n: Option<u32>,
        kind: MarkKind,
    ) -> Option<Entry<'_, (usize, MarkKind), Mark>> {
        let is_within = !self.slots.cells_of(period).is_empty();
        (is_within && n.is_none_or(|n| self.is_kept(n))).then(|| {
            let marks = &mut self.drafts.entry(id).or_default().marks;
            marks.entry((self.slots.cell_at(period.start), kind))
        })
    }

    fn is_kept(&self, n: u32) -> bool {
        let exchange = self.history.index.exchange(n as usize);
        exchange.is_some_and(|exchange| (self.keep)(&exchange))
    }

    fn finish(mut self) -> Timeline {
        let drafts = std::mem::take(&mut self.drafts).into_iter();
        let alarms = Alarms::of(&self.spans, &self.shared);
        let mut lanes: Vec<_> =
            drafts.filter_map(|(id, draft)| self.lane(id, draft, &alarms)).collect();

        let mut timeline = Timeline {
            period: self.period,
            resolution: self.slots.step,
            spans: self.spans,
            wait_scale: common_scale(lanes.iter().filter(|lane| !lane.id.is_group())),
            lag_scale: common_scale(lanes.iter().filter(|lane| lane.id.is_group())),
            lanes: Vec::new(),
        };
        lanes.sort_by_cached_key(|lane| (timeline.is_flat(lane), lane.order()));
        timeline.lanes = lanes;
        timeline
    }

    /// Completes a lane; `None` if it has no samples, marks, findings or capture gaps.
    fn lane(&self, id: LaneId, draft: Draft, alarms: &Alarms<'_>) -> Option<Lane> {
        let hidden = draft.servers.iter().flat_map(|&server| {
            let absence = Absence { period: self.period, client: None, server: Some(server) };
            self.history.capture_gaps().hidden(&absence).collect::<Vec<_>>()
        });
        let capture_gaps: Periods = hidden.collect();
        let lane = Lane {
            spans: alarms.naming(&id, &draft.servers),
            id,
            peak: draft.samples.values().copied().max_by_key(Sample::rank),
            samples: draft.samples.into_values().collect(),
            marks: draft.marks.into_values().collect(),
            capture_gaps,
            connections: draft.connections,
        };
        let is_capture_gap = lane.capture_gaps.within(self.period).next().is_some();
        let has_content = lane.peak.is_some() || !lane.marks.is_empty() || !lane.spans.is_empty();
        (has_content || is_capture_gap).then_some(lane)
    }
}

/// The indexes of the warnings and errors, by the group, client or broker address that they name.
#[derive(Default)]
struct Alarms<'s> {
    by_group: HashMap<&'s str, Vec<usize>>,
    by_client: HashMap<LaneId, Vec<usize>>,
    by_address: HashMap<&'s str, Vec<usize>>,
}

impl<'s> Alarms<'s> {
    fn of(spans: &'s [Span], shared: &SharedIds) -> Alarms<'s> {
        let mut alarms = Alarms::default();
        for (span_idx, span) in spans.iter().enumerate().filter(|(_, span)| span.is_alarm()) {
            for group in &span.groups {
                alarms.by_group.entry(group.as_str()).or_default().push(span_idx);
            }
            for client in client_lanes(span, shared) {
                alarms.by_client.entry(client).or_default().push(span_idx);
            }
            for address in &span.brokers {
                alarms.by_address.entry(address.as_str()).or_default().push(span_idx);
            }
        }
        alarms
    }

    /// The ascending indexes of the findings that name a lane's group, client or `servers`.
    fn naming(&self, lane: &LaneId, servers: &BTreeSet<Endpoint>) -> Vec<usize> {
        if let LaneId::Group(id) = lane {
            return self.by_group.get(id.as_str()).cloned().unwrap_or_default();
        }
        if let LaneId::Client(..) = lane {
            return self.by_client.get(lane).cloned().unwrap_or_default();
        }
        let indexes: BTreeSet<_> = servers
            .iter()
            .filter_map(|server| self.by_address.get(server.to_string().as_str()))
            .flatten()
            .collect();
        indexes.into_iter().copied().collect()
    }
}
