//! Finds the batches whose connection ended without a response, and which their producer never sent
//! again although it went on writing to that partition.
//!
//! The broker may still have stored one, so each is only possibly lost. Nothing is said if the capture
//! could lack the retry, or if a consumer received the batch.

use foldhash::{HashMap, HashSet};

use super::ledger::WriteLedger;
use crate::analysis::history::{
    Absence, History,
    defaults::DELIVERY_TIMEOUT,
    libraries::Libraries,
    offsets::{ClientKey, visit_batches},
    periods::{Period, Periods},
    retries::Resolution,
};
use crate::protocol::schema::ApiProperty;
use crate::source::record_scan::{BatchStart, Habits, Outcome};
use crate::source::session::{Exchange, Status, results::Target};

/// How many later writes of a producer are searched for the next one to a partition.
const MAX_LATER_WRITES: usize = 1000;

/// A producer that is writing again this soon has not been to another broker meanwhile.
const MAX_RECONNECT: i64 = Resolution::Unresolved.min_duration();

/// The records of one partition in a request.
pub(crate) struct PossiblyLost {
    pub(crate) exchange: Exchange,
    pub(crate) target: Target,
    pub(crate) n_records: usize,
    /// The acknowledged write with which its producer went on.
    pub(crate) next: Exchange,
    fingerprint: Fingerprint,
}

/// What a broker keeps of a batch, even if it compresses it anew: its partition, first timestamp,
/// number of records and producer id.
type Fingerprint = (Option<i32>, Option<i64>, Option<i32>, Option<i64>);

pub(super) fn find(
    history: &History<'_>,
    ledgers: &HashMap<ClientKey<'_>, WriteLedger>,
) -> Vec<PossiblyLost> {
    let mut found = Vec::new();
    for (&client, ledger) in ledgers.iter().filter(|(_, ledger)| !ledger.has_cut_requests) {
        let mut producer = Producer { history, client, ledger, acknowledged: HashMap::default() };
        let unanswered = Vec::from_iter(ledger.unanswered());
        for records in unanswered.chunk_by(|a, b| a == b) {
            found.extend(records.first().and_then(|place| producer.judge(place, records.len())));
        }
    }
    let fetched = fetched_batches(history, &found);
    found.retain(|batch| !fetched.contains(&batch.fingerprint));
    found.sort_by(|a, b| {
        (a.exchange.time(), a.exchange.n, &a.target).cmp(&(
            b.exchange.time(),
            b.exchange.n,
            &b.target,
        ))
    });
    found
}

struct Producer<'p, 'a> {
    history: &'p History<'a>,
    client: ClientKey<'p>,
    ledger: &'p WriteLedger,
    /// The partitions that each decoded exchange has acknowledged.
    acknowledged: HashMap<u32, HashSet<Target>>,
}

impl Producer<'_, '_> {
    fn judge(&mut self, (n, target): &(u32, Target), n_records: usize) -> Option<PossiblyLost> {
        let history @ History { session, index, .. } = self.history;
        let exchange = index.exchange(*n as usize).filter(|it| it.status == Status::Unanswered)?;
        let (closed, ..) = index.timeline(exchange.connection)?.close?;
        let next = self.next_write(target, closed)?;
        let library = Libraries::of(session, index).get(next.connection);
        let settled = next.time().max(closed.saturating_add(Habits::of(library).backoff));
        let period = Period::new(exchange.time(), settled);
        let served = &history.reach().served;
        let shows_all_leaders =
            served.has_all_brokers() && !served.may_hide_other_paths(history, next.connection);
        let has_stayed = next.server() == exchange.server()
            && next.time().saturating_sub(closed) < MAX_RECONNECT;
        let client = index.connection(exchange.connection).map(|it| it.client.addr);
        if index.times()?.1 < settled
            || !(shows_all_leaders || has_stayed)
            || history.capture_gaps().hides(&Absence { period, client, server: None })
            || !self.is_same_process(&exchange, closed, &next)
        {
            return None;
        }
        let mut own = None;
        visit_batches(session, index, *n, |batch| {
            // Its application learns of the failure, and decides what the transaction becomes.
            if target_of(batch) == *target && !batch.overview.attributes.is_transactional() {
                own = Some(fingerprint(batch));
            }
        });
        Some(PossiblyLost { exchange, target: target.clone(), n_records, next, fingerprint: own? })
    }

    /// Its first write to a partition after `time` that was acknowledged.
    fn next_write(&mut self, target: &Target, time: i64) -> Option<Exchange> {
        let History { session, index, .. } = *self.history;
        let exchange = |&n: &u32| index.exchange(n as usize);
        let writes = &self.ledger.answered;
        let n_earlier = writes.partition_point(|n| exchange(n).is_none_or(|it| it.time() < time));
        let later = writes.iter().skip(n_earlier).take(MAX_LATER_WRITES);
        later.filter_map(exchange).find(|write| {
            let targets = self.acknowledged.entry(write.n).or_insert_with(|| {
                let mut targets = HashSet::default();
                visit_batches(session, index, write.n, |batch| {
                    if batch.outcome == Some(Outcome::Acknowledged) {
                        targets.insert(target_of(batch));
                    }
                });
                targets
            });
            targets.contains(target)
        })
    }

    /// Whether `next` comes from the process that sent `lost`, and not from its successor: the correlation
    /// ids go on, or another of its connections has outlived the one that `closed`.
    fn is_same_process(&self, lost: &Exchange, closed: i64, next: &Exchange) -> bool {
        let (index, endings) = (self.history.index, self.history.endings);
        let first = endings.connection(next.connection).and_then(|it| it.exchanges().next());
        first.is_some_and(|first| first.correlation_id > lost.correlation_id)
            || endings.connections.iter().any(|other| {
                other.tcp.start < closed
                    && other.tcp.end >= next.time()
                    && other.last_exchange().is_some_and(|last| {
                        last.time() > closed && ClientKey::of(index, &last) == self.client
                    })
            })
    }
}

/// The batches that consumers or followers received soon after any of `batches` was sent.
fn fetched_batches(history: &History<'_>, batches: &[PossiblyLost]) -> HashSet<Fingerprint> {
    let mut fetched = HashSet::default();
    if batches.is_empty() {
        return fetched;
    }
    let sent = batches.iter().map(|batch| batch.exchange.time());
    let periods = Periods::from_iter(
        sent.map(|time| Period::new(time, time.saturating_add(DELIVERY_TIMEOUT))),
    );
    let wanted = HashSet::from_iter(batches.iter().map(|batch| batch.fingerprint));
    let fetches = history.index.exchanges().filter(|it| it.api_key().is(ApiProperty::LongPoll));
    for fetch in fetches.filter(|it| it.records > 0) {
        if fetch.response.is_some_and(|response| periods.contains(response.time)) {
            visit_batches(history.session, history.index, fetch.n, |batch| {
                fetched.extend(wanted.get(&fingerprint(batch)).copied());
            });
        }
    }
    fetched
}

fn fingerprint(batch: &BatchStart<'_>) -> Fingerprint {
    let overview = batch.overview;
    let producer_id = overview.batch.map(|header| header.producer_id);
    (batch.provenance.partition, overview.base_timestamp, overview.count(), producer_id)
}

fn target_of(batch: &BatchStart<'_>) -> Target {
    Target { topic: batch.provenance.topic.clone(), partition: batch.provenance.partition }
}
