//! Counts each request and each response of a relay once, from whichever leg the capture has it.

use std::cmp::Ordering::{Equal, Greater, Less};
use std::iter::successors;

use foldhash::HashMap;

use crate::source::session::{Direction, Exchange, Index, Session, Status};

impl Session {
    /// A function that gives an exchange as totals count it, or `None` if they leave it out.
    ///
    /// They leave out what `keep` rejects, and each copy whose original is selected too. That original
    /// gets the messages that it lacks from its copy. If both legs are selected, everything counts for
    /// the client's connection, also a copy whose original was not captured at all.
    pub(crate) fn counting_once<'k>(
        &self,
        index: &'k Index,
        keep: &'k dyn Fn(&Exchange) -> bool,
    ) -> impl Fn(Exchange) -> Option<Exchange> + use<'k> {
        let relays = self.relays(index);
        let (copy_numbers, upstream) = (relays.copy_numbers(), relays.copies(index, keep));
        let originals = copy_numbers.keys().filter_map(|&n| index.exchange(n as usize));
        let mut last_answered: HashMap<u32, i64> = HashMap::default();
        for original in originals.filter(|original| original.response.is_some()) {
            let last = last_answered.entry(original.connection).or_insert(i64::MIN);
            *last = original.time().max(*last);
        }
        // Responses keep their order, so one was delivered if a later one was.
        let is_undelivered = move |original: &Exchange| match original.response {
            Some(response) => response.ended.is_some(),
            None => {
                original.status == Status::Unanswered
                    && last_answered.get(&original.connection) < Some(&original.time())
            }
        };
        move |exchange| {
            if !keep(&exchange) {
                return None;
            }
            if upstream.is_empty() {
                return Some(exchange);
            }
            if relays.original(index, &exchange).is_some_and(|it| keep(&it)) {
                return None;
            }
            // A chain of relays has no more legs than this, unless its evidence is circular.
            let max_legs = upstream.len() + 1;
            let copy =
                |it: &Exchange| index.exchange(*copy_numbers.get(&it.n)? as usize).filter(keep);
            let whole = successors(Some(exchange), copy)
                .take(max_legs)
                .reduce(|original, copy| merged(original, copy, is_undelivered(&original)))?;
            let downstream = |n: &u32| relays.downstream(*upstream.get(n)?);
            let connection =
                successors(Some(exchange.connection), downstream).take(max_legs).last()?;
            Some(Exchange { connection, ..whole })
        }
    }
}

/// One exchange with the more complete request and the more complete response of two. If the client did
/// not get its response in full, the capture lacks nothing of it, and the copy's does not count.
fn merged(original: Exchange, copy: Exchange, is_undelivered: bool) -> Exchange {
    let compare = |direction| n_missing(&copy, direction).cmp(&n_missing(&original, direction));
    let of_response = if is_undelivered { Greater } else { compare(Direction::Response) };
    let (requester, responder) = match (compare(Direction::Request), of_response) {
        (Equal | Greater, Equal | Greater) => return original,
        (Less | Equal, Less | Equal) => return copy,
        (Less, Greater) => (copy, original),
        (Greater, Less) => (original, copy),
    };
    let is_write = requester.api_key().records_direction() == Some(Direction::Request);
    Exchange {
        response: responder.response,
        errors: responder.errors,
        records: if is_write { requester.records } else { responder.records },
        status: if responder.response.is_some() { Status::Answered } else { responder.status },
        ..requester
    }
}

fn n_missing(exchange: &Exchange, direction: Direction) -> u32 {
    exchange.message(direction).map_or(u32::MAX, |it| it.size.saturating_sub(it.captured))
}
