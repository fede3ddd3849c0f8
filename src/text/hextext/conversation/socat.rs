//! The transfer log of `socat -x`, with or without `-v`.
//!
//! With `fork`, all connections share the log. Only the stream offsets in the headings distinguish
//! them.

use std::collections::HashMap;
use std::ops::Range;

use super::clock::Timestamp;
use super::model::{Connection, Conversation, Side};
use super::syntax::{Pattern, append_pairs, contains, extent, group, lines, parse as number};
use crate::text::hextext::{findings::RawPart, lex::bytes::slice, outcome::Family};

/// `> 2026/01/02 03:04:05.678901  length=28 from=0 to=27`.
static HEADING: Pattern =
    Pattern::new(r"([<>]) (\d{4}/[\d/]+ [\d:]+\.)(\d+) +length=(\d{1,9}) from=(\d{1,18}) to=\d+");

/// A heading, with the rows after it.
struct Transfer<'a> {
    sender: Side,
    /// The date and time up to the decimal point, and the digits after it.
    time: (&'a [u8], &'a [u8]),
    stream: Range<u64>,
    /// Width of the log prefix before the heading.
    indent: usize,
    line_end: usize,
    data: RawPart,
}

pub(super) fn parse(code: &[u8]) -> Option<Conversation> {
    if !contains(code, " from=") {
        return None;
    }
    let transfers = transfers(code);
    // Some versions print microseconds padded to nine digits.
    let is_padded = |digits: &[u8]| digits.len() == 9 && digits.starts_with(b"000");
    let are_padded = transfers.iter().all(|transfer| is_padded(transfer.time.1));
    let mut conversation = Conversation::new("socat -x", Family::Dump);
    conversation.is_selected = true;
    // The connections that have sent so many bytes in a direction, and the latest one.
    let mut waiting: HashMap<(Side, u64), Vec<usize>> = HashMap::new();
    let mut sent: HashMap<(usize, Side), u64> = HashMap::new();
    let mut latest = None;
    for transfer in transfers {
        let Transfer { sender, stream, .. } = &transfer;
        let (sender, stream) = (*sender, stream.clone());
        let candidates = waiting.entry((sender, stream.start)).or_default();
        candidates.retain(|idx| sent.get(&(*idx, sender)).unwrap_or(&0) == &stream.start);
        if candidates.len() > 1 && sender == Side::Remote {
            conversation.caveat = Some(
                "socat does not name connections, and some had equal offsets; their data may be \
                 attributed to the wrong one",
            );
        }
        // An excerpt skips transfers: the latest connection continues after a gap.
        let before = |idx: &usize| sent.get(&(*idx, sender)).copied().unwrap_or(0);
        let continued = latest.filter(|idx| before(idx) < stream.start);
        let idx = candidates.pop().or(continued).unwrap_or_else(|| {
            let idx = conversation
                .open(Connection { is_from_start: stream.start == 0, ..Connection::default() });
            waiting.entry((sender.peer(), 0)).or_default().push(idx);
            idx
        });
        let mut data = RawPart::default();
        if let Some(before) = sent.insert((idx, sender), stream.end)
            && before < stream.start
        {
            data.push_gap(Some(stream.start - before), transfer.line_end);
        }
        let mut shown = transfer.data;
        shown.resize(stream.end - stream.start, transfer.line_end);
        data.append(&shown);
        let (seconds, digits) = transfer.time;
        let digits = digits.get(if are_padded { 3.. } else { 0.. });
        let time = Timestamp::find(&[seconds, digits.unwrap_or_default()].concat());
        conversation.push(idx, sender, time, data);
        waiting.entry((sender, stream.end)).or_default().push(idx);
        latest = Some(idx);
    }
    Some(conversation)
}

fn transfers(code: &[u8]) -> Vec<Transfer<'_>> {
    let mut transfers: Vec<Transfer> = Vec::new();
    for line in lines(code) {
        if let Some(found) = HEADING.find(slice(code, line.clone())) {
            let from = number(group(&found, 5)).unwrap_or(0);
            transfers.push(Transfer {
                sender: match group(&found, 1) {
                    b">" => Side::Local,
                    _ => Side::Remote,
                },
                time: (group(&found, 2), group(&found, 3)),
                stream: from..from + number(group(&found, 4)).unwrap_or(0),
                indent: extent(&found).start,
                line_end: line.end,
                data: RawPart::default(),
            });
        } else if let Some(transfer) = transfers.last_mut() {
            let row = line.start + transfer.indent..line.end;
            append_pairs(code, row, usize::MAX, 1, &mut transfer.data);
        }
    }
    transfers
}
