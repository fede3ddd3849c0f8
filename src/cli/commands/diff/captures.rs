//! Compares two captures, or two of their exchanges.

use std::{path::PathBuf, slice};

use anyhow::anyhow;

use super::{
    messages::{Counts, NamedMessage, differing_parts, is_ignored, print_pair},
    options::{reject_capture_flags, reject_decode_flags},
    traffic::{self, Checked, open, report_style},
};
use crate::analysis::comparison::{
    MessageSummary, When, are_equal, compare_traffic, pair_exchanges,
};
use crate::analysis::history::ExchangeFilter;
use crate::analysis::model::escape_user_input;
use crate::analysis::query::{Filter, Matches};
use crate::cli::{
    Outcome,
    args::{DiffArgs, DiffPart, api_spec},
    support::{
        filter::{parse_filter, resolve_names, warn_undecided, warn_unresolved},
        input,
        output::Output,
    },
};
use crate::message::tree::{Secrecy, Tree, TreeBudget};
use crate::output::render::{
    ExchangeRow,
    changes::{difference_example, message_summary_text},
};
use crate::protocol::schema::{Catalogue, Direction};
use crate::source::session::{Exchange, Index, Session};

/// Two indexed captures, which may be the same.
struct Captures<'a> {
    args: &'a DiffArgs,
    names: [String; 2],
    sessions: [&'a Session; 2],
    indexes: [&'a Index; 2],
}

/// Two exchanges that correspond, or one without a counterpart.
type Pair = [Option<Exchange>; 2];

pub(super) fn run(
    args: &DiffArgs,
    paths: &[PathBuf; 2],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    reject_decode_flags(args)?;
    if args.only == Some(DiffPart::Traffic) && (args.request || args.response) {
        return Err(anyhow!(
            "--request and --response select messages, so --only traffic takes neither"
        ));
    }
    let mut filter = parse_filter(&args.filter, output)?;
    let (first, second) = open_both(args, paths, output)?;
    let sessions = [&first, second.as_ref().unwrap_or(&first)];
    // A bare name may be in only one of them.
    let [one, other] = sessions.map(|session| resolve_names(&args.filter, session, &mut filter));
    one.or(other)?;
    let filter = filter.as_ref();
    sessions.iter().for_each(|session| warn_unresolved(filter, session, output));
    let guards = sessions.map(Session::index);
    let indexes = guards.each_ref().map(|guard| &**guard);
    let captures =
        Captures { args, names: paths.each_ref().map(|it| input::name(it)), sessions, indexes };
    let matches =
        When::BOTH.map(|side| Matches::new(filter, side.pick(sessions), side.pick(indexes)));
    warn_undecided(filter, output);
    let keeps = matches.each_ref().map(|it| |exchange: &Exchange| it.contains(exchange));
    let selected = When::BOTH.map(|side| -> (_, _, ExchangeFilter<'_>) {
        let keep = side.of(&keeps);
        (side.pick(sessions), side.pick(indexes), keep)
    });
    if args.only == Some(DiffPart::Traffic) {
        return captures.print_traffic(selected, filter, output);
    }
    if args.only != Some(DiffPart::Messages) && !args.json {
        let has_traffic = |(_, index, keep): (_, &Index, ExchangeFilter<'_>)| {
            index.exchanges().any(|it| it.api.is_some() && it.request.is_some() && keep(&it))
        };
        if selected.into_iter().all(has_traffic) {
            captures.print_traffic(selected, filter, output)?;
            output.line("")?;
        } else {
            output.note("the traffic is not compared, because a capture has no selected requests");
        }
    }
    let pairing = pair_exchanges(selected);
    let counts = Counts::without(pairing.n_undecided);
    let pairs = pairing.pairs.into_iter().map(|numbers| {
        When::BOTH.map(|side| side.pick(indexes).exchange((side.pick(numbers))? as usize))
    });
    if args.json || args.all {
        captures.print_pairs(pairs, counts, output)
    } else {
        captures.print_summary(pairs, counts, output)
    }
}

pub(super) fn run_on_exchanges(
    args: &DiffArgs,
    paths: &[PathBuf; 2],
    numbers: [usize; 2],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    reject_decode_flags(args)?;
    reject_capture_flags(args)?;
    let (first, second) = open_both(args, paths, output)?;
    let sessions = [&first, second.as_ref().unwrap_or(&first)];
    let guards = sessions.map(Session::index);
    let indexes = guards.each_ref().map(|guard| &**guard);
    let names = paths.each_ref().map(|path| input::name(path));
    let [one, other] = When::BOTH.map(|side| {
        let (name, index, n) = (side.of(&names), side.pick(indexes), side.pick(numbers));
        let len = index.len();
        index
            .exchange(n)
            .ok_or_else(|| anyhow!("{name}: exchange {n} not found (valid range: 1 to {len})"))
    });
    let pair = [Some(one?), Some(other?)];
    Captures { args, names, sessions, indexes }.print_pairs(
        [pair].into_iter(),
        Counts::default(),
        output,
    )
}

/// The second is `None` if both paths are the same.
fn open_both(
    args: &DiffArgs,
    [first, second]: &[PathBuf; 2],
    output: &mut Output,
) -> anyhow::Result<(Session, Option<Session>)> {
    let mut open = |path| open(args, slice::from_ref(path), output);
    Ok((open(first)?, (second != first).then(|| open(second)).transpose()?))
}

impl Captures<'_> {
    fn print_traffic(
        &self,
        [first, second]: [(&Session, &Index, ExchangeFilter<'_>); 2],
        filter: Option<&Filter>,
        output: &mut Output,
    ) -> anyhow::Result<Outcome> {
        let before = Checked::new(first, filter);
        let after = (!std::ptr::eq(first.0, second.0)).then(|| Checked::new(second, filter));
        let sides = [&before, after.as_ref().unwrap_or(&before)].map(Checked::side);
        let comparison = compare_traffic(sides).map_err(|side| {
            let selected = if filter.is_some() { "selected " } else { "" };
            anyhow!("{}: no {selected}traffic to compare", side.of(&self.names))
        })?;
        let names = self.names.each_ref().map(|name| escape_user_input(name));
        traffic::print(self.args, &comparison, Some(names), output)
    }

    /// Prints the differences of each pair of messages.
    fn print_pairs(
        &self,
        pairs: impl Iterator<Item = Pair>,
        mut counts: Counts,
        output: &mut Output,
    ) -> anyhow::Result<Outcome> {
        for (pair, direction) in
            pairs.flat_map(|pair| self.directions(pair).map(move |it| (pair, it)))
        {
            if !counts.admit(&pair, direction) {
                continue;
            }
            if self.are_equal(&pair, direction) {
                counts.add(false);
                continue;
            }
            let messages = When::BOTH.map(|side| {
                let exchange = side.of(&pair).as_ref()?;
                let title = ExchangeRow::new(side.pick(self.indexes), exchange).title();
                let name = format!("{}: {title}, {}", side.of(&self.names), direction.name());
                Some(NamedMessage { name, tree: self.tree(side, exchange, direction)? })
            });
            counts.add(print_pair(self.args, messages, output)?);
        }
        counts.finish(self.args, output)
    }

    /// Prints each difference once.
    fn print_summary(
        &self,
        pairs: impl Iterator<Item = Pair>,
        mut counts: Counts,
        output: &mut Output,
    ) -> anyhow::Result<Outcome> {
        let mut summary = MessageSummary::new();
        for pair in pairs {
            let (side, exchange) = match &pair {
                [Some(one), Some(other)] => {
                    for direction in self.directions(pair) {
                        if counts.admit(&pair, direction) {
                            let is_equal = self.are_equal(&pair, direction);
                            counts
                                .add(!is_equal && self.add(&mut summary, [one, other], direction));
                        }
                    }
                    continue;
                }
                [Some(one), None] => (When::Before, one),
                [None, Some(other)] => (When::After, other),
                [None, None] => continue,
            };
            self.directions(pair).for_each(|_| counts.add(true));
            if self.directions(pair).next().is_some() {
                summary.add_unpaired(side, side.pick(self.indexes), exchange);
            }
        }
        let style = report_style(self.args, output);
        let has_values = self.args.only == Some(DiffPart::Messages);
        output
            .stream(|out| message_summary_text(out, &summary, counts.text(), has_values, style))?;
        Ok(counts.outcome())
    }

    /// Counts the differences between two messages. Returns whether there are any.
    fn add(
        &self,
        summary: &mut MessageSummary<'_, String>,
        exchanges: [&Exchange; 2],
        direction: Direction,
    ) -> bool {
        let messages = (exchanges, direction);
        let [from, to] =
            match When::BOTH.map(|side| self.tree(side, side.pick(exchanges), direction)) {
                [Some(from), Some(to)] => [from, to],
                [from, _] => {
                    let side = if from.is_some() { When::Before } else { When::After };
                    summary.add_lone_message(side, messages, String::new);
                    return true;
                }
            };
        let mut differs = false;
        for part in differing_parts(self.args, &from, &to) {
            let trees = [&*part.from, &*part.to];
            summary.add(messages, trees, &part.differences, |it| difference_example(trees, it));
            differs = true;
        }
        differs
    }

    /// The selected directions in which a pair has a message.
    fn directions(&self, pair: Pair) -> impl Iterator<Item = Direction> {
        let directions =
            api_spec::directions(self.args.request, self.args.response).iter().copied();
        directions.filter(move |&direction| {
            pair.iter().flatten().any(|it| it.message(direction).is_some())
        })
    }

    /// Whether the messages need no decoding.
    fn are_equal(&self, pair: &Pair, direction: Direction) -> bool {
        let ([Some(one), Some(other)], [from, to]) = (pair, self.sessions) else { return false };
        (one.correlation_id == other.correlation_id || is_ignored(self.args, "correlation_id"))
            && are_equal([(from, one), (to, other)], direction)
    }

    fn tree(&self, side: When, exchange: &Exchange, direction: Direction) -> Option<Tree> {
        let session = side.pick(self.sessions);
        let mut tree = session
            .open_message(Catalogue::current(), exchange, direction, TreeBudget::USUAL)?
            .tree;
        if self.args.show_secrets {
            tree.set_secrecy(Secrecy::Show);
        }
        Some(tree)
    }
}
