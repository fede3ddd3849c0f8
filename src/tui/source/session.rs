//! [`Exchanges`] implemented on a session that may still be indexing.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use super::{
    exchanges::{DecodedMessage, Exchanges, Row, SeekOrigin, Side, Status, Step, Target},
    messages::{Messages, direction},
    page::PageText,
    paste::{PasteRequest, RereadRequest, decode_paste},
    pattern::{Matches, Pattern},
    query::{Query, QueryResult, SLOWEST_FIRST},
    tables::{build::with_input, model::Tone},
};
use crate::analysis::history::{
    infer_topic_names,
    waits::{Wait, is_intended_wait},
};
use crate::analysis::model::escape_user_input;
use crate::analysis::query::{
    Column, Filter, ObservedValues, QueryError, Selection, Sort, SortKeys, ValueCounter,
};
use crate::analysis::trouble::Verdicts;
use crate::files::{base_name, name_in_folder};
use crate::message::tree::{Secrecy, TreeBudget};
use crate::output::render::{ColumnCells, ExchangeRow, cut_to_width};
use crate::protocol::event::DAY;
use crate::protocol::schema::{Catalogue, Direction};
use crate::source::session::{self, Error, Exchange, Index, Session, TcpTrouble, unresolved_note};

/// Maximum number of capture notes shown.
const MAX_NOTES: usize = 10_000;

/// A capture session and the schemas used to decode its messages.
#[derive(Debug)]
pub struct SessionSource<'s> {
    session: &'s Session,
    catalogue: &'static Catalogue,
    messages: Messages<'s>,
    failed: AtomicBool,
}

/// Exchanges that a query examines between two partial results.
const QUERY_BATCH: usize = 1 << 14;

/// Batch size when sorting requires decoding, which is about a hundred times slower.
const DECODING_QUERY_BATCH: usize = 256;

/// Maximum cell width. No column is wider, and a list of records can reach a megabyte.
const MAX_CELL_WIDTH: usize = 500;

/// Corrects the ascending `members` of a filter that has `examined` some exchanges. Those that were
/// pending then may since have been answered, lost their connection or become overdue.
fn reexamine_pending(session: &Session, filter: &Filter, examined: usize, members: &mut Vec<u32>) {
    let index = session.index();
    let Some(newest) = index.exchange(examined) else {
        return;
    };
    let window = index.n_discarded() + 1..=examined;
    for exchange in index.pending_since(newest.time()) {
        if !window.contains(&(exchange.n as usize)) || !exchange.is_looked_into {
            continue;
        }
        let idx = exchange.n - 1;
        match (members.binary_search(&idx), filter.matches(session, &index, &exchange)) {
            (Err(position), true) => members.insert(position, idx),
            (Ok(position), false) => _ = members.remove(position),
            _ => {}
        }
    }
}

/// Moves the long polls and other intended waits among the slow exchanges, which lead `numbers`, to
/// its end.
fn put_intended_waits_last(session: &Session, index: &Index, numbers: &mut Vec<usize>) {
    let exchanges = numbers.iter().map_while(|&n| index.exchange(n));
    let is_slow = |it: &Exchange| {
        it.latency_to_last().is_some_and(|nanos| Tone::of_latency(nanos) != Tone::Normal)
    };
    let n_slow = exchanges.take_while(is_slow).count();
    let is_intended =
        |n: &mut usize| index.exchange(*n).is_some_and(|it| is_intended_wait(session, &it));
    let intended = Vec::from_iter(numbers.extract_if(..n_slow, is_intended));
    numbers.extend(intended);
}

/// The default cells, and what the list shows beside them.
pub(super) fn list_row(session: &Session, index: &Index, exchange: &Exchange) -> Row {
    let mut row = ExchangeRow::new(index, exchange);
    let broker = session.broker_of(index, exchange.connection);
    let broker = broker.or_else(|| index.inferred_broker(exchange.server()));
    row.broker.extend(broker.map(|node| node.to_string()));
    row.family = exchange.api_key().family();
    let troubles = index.tcp_troubles(exchange).into_iter();
    row.tcp_analysis = Vec::from_iter(troubles.map(TcpTrouble::name)).join(",");
    row.standing = Verdicts::of(session).standing(session, index, exchange);
    row.has_acks = Wait::acks(index, exchange).is_some();
    row.slow_latency = exchange.latency().filter(|&nanos| {
        Tone::of_latency(nanos) != Tone::Normal && !is_intended_wait(session, exchange)
    });
    row
}

impl<'s> SessionSource<'s> {
    /// Creates a source that reads from `session`.
    pub fn new(session: &'s Session, catalogue: &'static Catalogue) -> SessionSource<'s> {
        SessionSource {
            session,
            catalogue,
            messages: Messages::new(session, catalogue),
            failed: AtomicBool::new(false),
        }
    }

    /// Records that the indexing thread panicked.
    pub fn fail(&self) {
        self.failed.store(true, Ordering::Relaxed);
    }

    /// If `exchange` matches `target`, returns the side to show.
    fn matching_side(
        &self,
        index: &Index,
        target: Target,
        origin: &Exchange,
        exchange: &Exchange,
        side: Side,
    ) -> Option<Side> {
        let has_error = !index.errors(exchange).is_empty();
        let same = match target {
            Target::Trouble => {
                let is_odd =
                    exchange.response.is_some() && exchange.status != session::Status::Answered;
                let usual = if is_odd { Side::Response } else { Side::Request };
                let shown = || self.problem_side(index, exchange).unwrap_or(usual);
                return self.is_flagged(index, exchange).then(shown);
            }
            Target::Error => return has_error.then_some(Side::Response),
            Target::Problem => {
                return (exchange.problems > 0 || self.breaks_rule(exchange))
                    .then(|| self.problem_side(index, exchange))
                    .flatten();
            }
            Target::Api => {
                let api = |exchange: &Exchange| exchange.api.map(|(key, _)| key);
                api(origin) == api(exchange)
            }
            Target::Connection => origin.connection == exchange.connection,
            Target::Client => origin.client_id == exchange.client_id,
            Target::Topic => {
                let name = |topic| index.inferred_name(topic).unwrap_or(topic);
                let topics: Vec<&str> = index.topics(origin).map(name).collect();
                index.topics(exchange).any(|topic| topics.contains(&name(topic)))
            }
            Target::CorrelationId => origin.correlation_id == exchange.correlation_id,
            Target::TimeOfDay(wanted) => exchange.time().rem_euclid(DAY) >= wanted,
            Target::Time(wanted) => exchange.time() >= wanted,
            Target::Packet(_) => return None,
        };
        same.then_some(side)
    }

    fn is_flagged(&self, index: &Index, exchange: &Exchange) -> bool {
        Verdicts::of(self.session).standing(self.session, index, exchange).is_flagged()
    }

    fn problem_side(&self, index: &Index, exchange: &Exchange) -> Option<Side> {
        match (&exchange.request, &exchange.response) {
            (None, _) => return Some(Side::Response),
            (_, None) if exchange.answered => return Some(Side::Request),
            _ => {}
        }
        if exchange.problems > 0 {
            let is_request = self.has_problems(exchange, Side::Request);
            return Some(if is_request { Side::Request } else { Side::Response });
        }
        (!index.errors(exchange).is_empty() || self.breaks_rule(exchange)).then_some(Side::Response)
    }

    /// Whether `check` has cited the exchange, and its response breaks a rule.
    fn breaks_rule(&self, exchange: &Exchange) -> bool {
        Verdicts::of(self.session).evidence.contains(&exchange.n)
            && !self.session.violations(exchange).is_empty()
    }

    /// The index does not record which side has a problem, so this decodes the message.
    fn has_problems(&self, exchange: &Exchange, side: Side) -> bool {
        let tree = || self.session.outline(exchange, direction(side));
        exchange.problems > 0 && tree().is_some_and(|tree| !tree.problems().is_empty())
            || side == Side::Response && self.breaks_rule(exchange)
    }
}

impl Exchanges for SessionSource<'_> {
    fn status(&self) -> Status {
        let progress = self.session.progress();
        let index = self.session.index();
        let n_skipped_inputs = self.session.capture().skipped_inputs().len();
        let has_unresolved = index.unresolved_topic_ids().len() > 0;
        let is_due = progress.finished || self.session.capture().is_live();
        let has_relays = is_due && !self.session.relays(&index).is_empty();
        let n_notes = usize::from(has_unresolved)
            + usize::from(has_relays)
            + n_skipped_inputs
            + index.notes().len()
            + index.n_more_notes();
        let len = index.len();
        let revision = index.revision();
        drop(index);
        Status {
            len,
            progress: match (progress.finished, progress.total) {
                (true, _) => 1.0,
                (false, 0) => 0.0,
                // Stay below 1 until the session reports that it has finished.
                (false, total) => (progress.done as f64 / total as f64).min(0.999),
            },
            is_sized: self.session.capture().size().1,
            revision,
            n_notes,
            absence: (progress.finished && len == 0).then(|| self.session.explain_no_exchanges()),
            failure: self
                .failed
                .load(Ordering::Relaxed)
                .then(|| "indexing stopped because of an internal error".to_owned()),
        }
    }

    fn session(&self) -> Option<&Session> {
        Some(self.session)
    }

    fn n_unresolved_topic_ids(&self) -> usize {
        let index = self.session.index();
        index.unresolved_topic_ids().len().saturating_sub(index.n_inferred_names())
    }

    fn topics_revision(&self) -> usize {
        // The address of a broker is a name too, which a filter may be waiting for.
        self.session.index().topics_revision() + self.session.cluster().n_addresses()
    }

    fn row(&self, idx: usize) -> Option<Row> {
        self.rows(&[idx]).pop()
    }

    /// Locks the index once, because each attempt can wait for a batch of packets to be indexed.
    fn rows(&self, indices: &[usize]) -> Vec<Row> {
        let index = self.session.index();
        let exchanges = indices.iter().filter_map(|idx| index.exchange(idx + 1));
        let rows = exchanges.map(|exchange| list_row(self.session, &index, &exchange));
        rows.collect()
    }

    fn message(&self, idx: usize, side: Side, budget: TreeBudget<'_>) -> Option<DecodedMessage> {
        self.messages.open(idx, side, budget)
    }

    fn reread(
        &self,
        request: &RereadRequest,
        budget: TreeBudget<'static>,
    ) -> Option<DecodedMessage> {
        self.messages.reread(request, budget)
    }

    fn seek(
        &self,
        from: &SeekOrigin,
        target: Target,
        step: Step,
        stop: &dyn Fn() -> bool,
    ) -> Option<(usize, Side)> {
        let index = self.session.index();
        if let Target::Packet(packet) = target {
            let (exchange, direction) = self.session.message_in_packet(&index, packet, stop)?;
            let side = match direction {
                Direction::Request => Side::Request,
                Direction::Response => Side::Response,
            };
            return Some((exchange.n as usize - 1, side));
        }
        let origin = index
            .exchange(from.idx + 1)
            .or_else(|| index.exchange(index.n_discarded() + 1).filter(|_| target.is_problem()))?;
        let last = step.last_side();
        if target == Target::Trouble && from.side != last && self.is_flagged(&index, &origin) {
            let has_error = last == Side::Response && !index.errors(&origin).is_empty();
            if has_error || self.has_problems(&origin, last) {
                return Some((origin.n as usize - 1, last));
            }
        }
        let others = match target {
            // A jump to a time always starts from the first listed exchange.
            Target::TimeOfDay(_) | Target::Time(_) => {
                let mut all = from.all(index.len());
                all.sort_unstable();
                all
            }
            _ => from.others(index.len(), step),
        };
        others.into_iter().take_while(|_| !stop()).find_map(|idx| {
            let exchange = index.exchange(idx + 1)?;
            let side = self.matching_side(&index, target, &origin, &exchange, from.side)?;
            Some((idx, side))
        })
    }

    fn explain_failed_seek(&self, target: Target, stop: &dyn Fn() -> bool) -> String {
        let Target::Packet(packet) = target else {
            return format!("no further exchange {}", target.name());
        };
        let index = self.session.index();
        let n_packets = index.n_packets();
        if packet > n_packets {
            let so_far = if self.session.progress().finished { "" } else { " so far" };
            return format!(
                "there is no packet {packet}; packets are numbered 1 to {n_packets}{so_far}"
            );
        }
        let nearest = self.session.nearest_message(&index, packet, stop);
        match nearest {
            None => format!("packet {packet} contains no message"),
            Some((exchange, message)) => format!(
                "packet {packet} contains no message; the nearest starts in packet {} (exchange {})",
                message.packet, exchange.n
            ),
        }
    }

    fn find_matches(&self, idx: usize, side: Side, pattern: &Pattern, secrecy: Secrecy) -> Matches {
        self.messages.find_matches(idx, side, pattern, secrecy)
    }

    fn run_query(
        &self,
        query: &Query,
        so_far: QueryResult,
        stop: &dyn Fn() -> bool,
        found: &mut dyn FnMut(QueryResult),
    ) -> Result<(), QueryError> {
        let text = |text: &str| (!text.is_empty()).then(|| text.to_owned());
        let filter = text(&query.filter).map(|text| Filter::parse(&text));
        let sort = text(&query.sort).map(|text| Sort::parse(&text));
        let sort = sort.transpose()?;
        let selection = Selection { filter: filter.transpose()?, ..Selection::default() };
        let batch = match &sort {
            Some(sort) if sort.is_decoded() => DECODING_QUERY_BATCH,
            _ => QUERY_BATCH,
        };
        let mut members = so_far.members.as_ref().clone();
        let mut examined = so_far.examined;
        if let (Some(filter), None) = (&selection.filter, &sort) {
            reexamine_pending(self.session, filter, examined, &mut members);
        }
        let mut keyed = SortKeys::default();
        loop {
            // Release the index lock between batches so that indexing and drawing can proceed.
            let index = self.session.index();
            examined = examined.max(index.n_discarded());
            let end = index.len().min(examined + batch);
            // An exchange lacks its topics and errors until it is summarised, so a later run takes it.
            let len = (examined..end).find(|&idx| index.awaits_summary(idx)).unwrap_or(index.len());
            let end = end.min(len);
            let mut numbers = selection.numbers_among(
                self.session,
                &index,
                std::slice::from_ref(&(examined + 1..=end)),
            );
            examined = end;
            let done = examined >= len;
            if let Some(sort) = &sort {
                sort.add(self.session, &index, &numbers, &mut keyed);
                // The order is unknown until every key has been collected.
                numbers = if done { sort.order(std::mem::take(&mut keyed)) } else { Vec::new() };
                if query.sort == SLOWEST_FIRST {
                    put_intended_waits_last(self.session, &index, &mut numbers);
                }
            }
            drop(index);
            if stop() {
                return Ok(());
            }
            let found_now = numbers.into_iter();
            members.extend(found_now.filter_map(|n| u32::try_from(n - 1).ok()));
            found(QueryResult { members: Arc::new(members.clone()), examined, done });
            if done {
                return Ok(());
            }
        }
    }

    fn observed_values(&self, stop: &dyn Fn() -> bool) -> Option<ObservedValues> {
        if self.session.progress().finished {
            infer_topic_names(self.session);
        }
        let mut occurrences = ValueCounter::default();
        let mut examined = 0;
        let mut values = loop {
            let index = self.session.index();
            examined = examined.max(index.n_discarded());
            let end = index.len().min(examined + QUERY_BATCH);
            let numbers = examined + 1..=end;
            for exchange in numbers.filter_map(|n| index.exchange(n)) {
                occurrences.add(&index, &exchange);
            }
            examined = end;
            if stop() {
                return None;
            }
            if examined >= index.len() {
                break occurrences.finish(self.session, &index);
            }
        };
        with_input(self.session, None, stop, &mut |_| {}, |input| {
            values.add_fetches(input.session, input.index, input.keep);
        });
        (!stop()).then_some(values)
    }

    fn cells(
        &self,
        names: &[String],
        exchanges: &[usize],
        stop: &dyn Fn() -> bool,
        found: &mut dyn FnMut(usize, Vec<String>),
    ) {
        let columns: Result<Vec<Column>, QueryError> =
            names.iter().map(|name| Column::named(name)).collect();
        let Ok(columns) = columns else {
            return;
        };
        let cells = ColumnCells::new(Some(columns));
        for &idx in exchanges {
            if stop() {
                return;
            }
            let index = self.session.index();
            let Some(exchange) = index.exchange(idx + 1) else {
                continue;
            };
            let texts = cells.cells(self.session, &index, &exchange).into_iter();
            drop(index);
            let texts = texts.map(|text| cut_to_width(&text, MAX_CELL_WIDTH));
            found(idx, texts.collect());
        }
    }

    fn notes(&self, width: usize) -> PageText {
        let (session, index) = (self.session, self.session.index());
        let skipped = session.capture().skipped_inputs();
        let mut text: String = skipped
            .iter()
            .map(Error::skip_note)
            .chain(unresolved_note(&index))
            .chain(session.relays(&index).note(&index, &|_| true))
            .chain(index.notes().iter().map(ToString::to_string))
            .take(MAX_NOTES)
            .map(|note| escape_user_input(&note) + "\n")
            .collect();
        if text.is_empty() {
            text.push_str("no remarks; tab 3 has the findings");
        }
        PageText::wrapped("remarks about the capture", &text, width)
    }

    fn pasted(
        &self,
        request: &PasteRequest,
        budget: TreeBudget<'static>,
    ) -> Result<Vec<DecodedMessage>, String> {
        decode_paste(self.catalogue, request, budget)
    }

    fn title(&self) -> String {
        let paths = Vec::from_iter(self.session.capture().names());
        let mut names = Vec::from_iter(paths.iter().map(|path| base_name(path).to_owned()));
        if std::collections::BTreeSet::from_iter(&names).len() < names.len() {
            names = paths.into_iter().map(name_in_folder).collect();
        }
        escape_user_input(&names.join(", "))
    }
}
