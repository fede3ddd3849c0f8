//! Searches the messages of a source in list order, starting at the cursor.

use super::{
    exchanges::{Exchanges, SeekOrigin, Side, Step},
    pattern::{Hit, Pattern, Skipped},
};
use crate::message::tree::Secrecy;
use crate::protocol::wire::Span;

/// Exchanges that a search examines between two progress reports.
pub(super) const SEARCH_PROGRESS_INTERVAL: usize = 64;

/// Finds the next match of `pattern`. `progress` receives the number of exchanges searched.
pub(in crate::tui) fn search(
    source: &dyn Exchanges,
    from: &SeekOrigin,
    pattern: &Pattern,
    secrecy: Secrecy,
    step: Step,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
) -> Result<Hit, Skipped> {
    let (len, mut skipped) = (source.status().len, Skipped::Nothing);
    let mut exchanges = vec![from.idx];
    exchanges.extend(from.around(len, step));
    let n_exchanges = exchanges.len().saturating_sub(1);
    for (n, idx) in exchanges.into_iter().enumerate() {
        if stop() {
            return Err(skipped);
        }
        if n % SEARCH_PROGRESS_INTERVAL == 0 {
            progress(n);
        }
        let sides = match step {
            Step::Forward => [Side::Request, Side::Response],
            Step::Back => [Side::Response, Side::Request],
        };
        for side in sides {
            // In the starting exchange, skip everything up to the cursor.
            let bound = match (n, side == from.side) {
                (0, true) => Some((from.buffer, from.byte)),
                (0, false) if side != sides[1] => continue,
                _ => None,
            };
            let matches = source.find_matches(idx, side, pattern, secrecy);
            if let Some(hit) = next_hit(&matches.spans, idx, side, step, bound) {
                return Ok(hit);
            }
            skipped = skipped.max(matches.skipped);
        }
    }
    progress(n_exchanges);
    Err(skipped)
}

/// The first match in a message that lies after (or before) `bound`, a buffer and offset.
fn next_hit(
    spans: &[Span],
    idx: usize,
    side: Side,
    step: Step,
    bound: Option<(u16, usize)>,
) -> Option<Hit> {
    let position = |span: &Span| (span.buffer.0, span.at);
    let nth = match (step, bound) {
        // A new search covers the entire message.
        (Step::Forward, Some((0, usize::MAX)) | None) => Some(0),
        (Step::Forward, Some(bound)) => spans.iter().position(|span| position(span) > bound),
        (Step::Back, None) => spans.len().checked_sub(1),
        (Step::Back, Some(bound)) => spans.iter().rposition(|span| position(span) < bound),
    }?;
    Some(Hit { idx, side, span: *spans.get(nth)?, nth: (nth + 1, spans.len()) })
}
