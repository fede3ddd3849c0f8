//! Selects the packets of some exchanges or of a whole capture, so that they keep its findings.

use std::{
    collections::{HashMap, HashSet},
    io::{self, Write},
};

use super::findings;
use crate::analysis::check::redacted::{Differences, Original, cited_connections, whole_capture};
use crate::message::tree::Secrecy;
use crate::source::session::{Changes, Excerpt, Index, Session, WriteOptions};

/// The packets of some exchanges.
pub(crate) struct ExchangePackets<'s> {
    pub(crate) excerpt: Excerpt<'s>,
    /// `None` for a whole capture, whose copy has all that `check` reads.
    original: Option<Original>,
}

impl<'s> ExchangePackets<'s> {
    /// The packets of the exchanges with these numbers, and every packet of the connections that have
    /// no others. If they are all, it has the connections that the redacted copy has.
    pub(crate) fn new(session: &'s Session, numbers: &[usize], options: WriteOptions<'_>) -> Self {
        let is_whole = numbers.len() >= session.index().numbers().count();
        let original = (!is_whole).then(|| Original::check(session, Some(numbers)));
        let mut connections = match &original {
            None => whole_connections(session),
            Some(original) => selected_connections(&session.index(), numbers, original),
        };
        if !session.progress().finished {
            // A message that is still arriving is not listed, and would look malformed once masked.
            let index = session.index();
            connections.retain(|&n| index.connection(n).is_some_and(|info| info.n_exchanges == 0));
        }
        let exchanges = numbers.iter().filter_map(|&n| session.index().exchange(n));
        let excerpt = Excerpt::new(session, exchanges, connections.into_iter(), options);
        ExchangePackets { excerpt, original }
    }

    /// Writes the packets, and returns how the copy and its findings differ from the original's. The
    /// inner error says why the findings could not be compared.
    pub(crate) fn write(
        &self,
        out: impl Write,
        secrecy: Secrecy,
        stop: &dyn Fn() -> bool,
    ) -> io::Result<(Changes, io::Result<Differences>)> {
        let Some(original) = &self.original else {
            return Ok((self.excerpt.write(out, secrecy, stop)?, Ok(Differences::default())));
        };
        let (changes, copy) = self.excerpt.write_and_index(out, secrecy, stop)?;
        Ok((changes, copy.map(|copy| original.compare(&findings(&copy)))))
    }
}

fn whole_connections(session: &Session) -> HashSet<u32> {
    let mut selection = whole_capture(session);
    let n_connections = session.index().connections().len();
    // The findings can add only connections to other ports.
    if selection.kept_connections(&session.index()).len() < n_connections {
        selection.connections = cited_connections(findings(session).iter());
    }
    selection.kept_connections(&session.index())
}

/// The connections whose exchanges are all selected, and those without any that their findings cite.
fn selected_connections(index: &Index, numbers: &[usize], original: &Original) -> HashSet<u32> {
    let mut n_selected: HashMap<u32, u32> =
        cited_connections(original.relevant()).into_iter().map(|n| (n, 0)).collect();
    for exchange in numbers.iter().filter_map(|&n| index.exchange(n)) {
        *n_selected.entry(exchange.connection).or_default() += 1;
    }
    n_selected.retain(|&n, count| index.connection(n).is_some_and(|it| it.n_exchanges == *count));
    n_selected.into_keys().collect()
}
