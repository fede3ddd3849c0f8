//! The table of the TCP segments of a message or connection.

use std::{collections::VecDeque, ops::ControlFlow};

use super::{
    cells::details,
    model::{
        CarriedBytes, Detail, ExchangeSet, RowTarget, RowValues, SegmentScope, TableData, TableRow,
        Tone,
    },
};
use crate::output::render::provenance::segments::{self, COLUMNS};
use crate::protocol::event::counted;
use crate::source::session::{Direction, Index, MAX_SEGMENTS, Session, TcpSegment};
use crate::tui::source::exchanges::Side;

/// The segments to list.
#[derive(Default)]
struct Listing {
    subject: String,
    segments: Vec<TcpSegment>,
    selected: Option<usize>,
    /// Whether there are more than [`MAX_SEGMENTS`].
    is_cut: bool,
}

pub(super) fn segments(
    session: &Session,
    index: &Index,
    scope: SegmentScope,
    stop: &dyn Fn() -> bool,
) -> TableData {
    let around = |n, is_wanted: &dyn Fn(&TcpSegment) -> bool| {
        of_connection(session, index, n, is_wanted, stop)
    };
    let around_packet = |packet| {
        let connection = session.connection_of_packet(index, packet, stop);
        connection
            .and_then(|n| around(n, &|it| it.packet.is_some_and(|it| it.number == packet)))
            .ok_or_else(|| match index.n_packets() {
                total if packet > total => format!("there is no packet {packet} ({total} total)"),
                _ => {
                    format!("packet {packet} belongs to no TCP connection with a handshake or data")
                }
            })
    };
    let listing = match scope {
        SegmentScope::Message(idx, side) => of_message(session, index, idx, side, stop)
            .ok_or_else(|| format!("exchange {} has no {}", idx + 1, side.name())),
        SegmentScope::Connection { number, selected } => around(number, &|it| match selected {
            Some((idx, side)) => it.carries(idx as u32 + 1, direction(side)),
            None => !it.analysis.flags.is_empty(),
        })
        .ok_or_else(|| format!("there is no connection {number}")),
        SegmentScope::Packet(packet) => around_packet(packet),
        SegmentScope::Evidence(segment) => segment
            .packet(session, index)
            .ok_or_else(|| "the capture no longer has this segment".to_owned())
            .and_then(around_packet),
    };
    match listing {
        Ok(listing) => table(session, listing),
        Err(placeholder) => {
            TableData { title: "no segments".into(), placeholder, ..TableData::default() }
        }
    }
}

fn direction(side: Side) -> Direction {
    match side {
        Side::Request => Direction::Request,
        Side::Response => Direction::Response,
    }
}

fn of_message(
    session: &Session,
    index: &Index,
    idx: usize,
    side: Side,
    stop: &dyn Fn() -> bool,
) -> Option<Listing> {
    let (exchange, direction) = (index.exchange(idx + 1)?, direction(side));
    let (n, connection) = (exchange.n, exchange.connection);
    let mut lists = session.message_segments(index, [(exchange, direction)], stop);
    let segments = lists.remove(&(n, direction))?;
    Some(Listing {
        subject: format!("{} {n} on connection {connection}", side.name()),
        selected: segments.iter().position(|it| it.carries(n, direction)),
        is_cut: segments.len() == MAX_SEGMENTS,
        segments,
    })
}

/// The segments around the first that `is_wanted`, or the last ones if there is none.
fn of_connection(
    session: &Session,
    index: &Index,
    n: u32,
    is_wanted: &dyn Fn(&TcpSegment) -> bool,
    stop: &dyn Fn() -> bool,
) -> Option<Listing> {
    let connection = index.connection(n)?;
    let (mut kept, mut selected, mut is_cut) = (VecDeque::new(), None, false);
    session.visit_segments(index, [n], stop, &mut |segment| {
        if kept.len() == MAX_SEGMENTS {
            is_cut = true;
            if selected.is_some_and(|idx| idx <= MAX_SEGMENTS / 2) {
                return ControlFlow::Break(());
            }
            kept.pop_front();
            selected = selected.map(|idx: usize| idx - 1);
        }
        selected = selected.or_else(|| is_wanted(&segment).then_some(kept.len()));
        kept.push_back(segment);
        ControlFlow::Continue(())
    });
    Some(Listing {
        subject: format!("connection {n}, {} to {}", connection.client, connection.server),
        segments: kept.into(),
        selected,
        is_cut,
    })
}

fn table(session: &Session, listing: Listing) -> TableData {
    let all = &listing.segments;
    let mut packets = all.iter().filter_map(|it| Some(it.packet?.number));
    let mut title =
        format!("{} of {}", counted(packets.clone().count(), "segment"), listing.subject);
    if let n @ 1.. = all.iter().filter(|it| !it.analysis.flags.is_empty()).count() {
        title.push_str(&format!(", {n} flagged"));
    }
    let mut notes = Vec::new();
    if let (true, Some(first), Some(last)) = (listing.is_cut, packets.next(), packets.next_back()) {
        notes.push(format!(
            "only packets {first} to {last} are listed; `kafscope show --connection` lists all"
        ));
    }
    if all.iter().any(segments::is_unscaled) {
        notes.push(segments::UNSCALED_NOTE.to_owned());
    }
    TableData {
        title: title.into(),
        columns: COLUMNS.to_vec(),
        rows: listing.segments.into_iter().map(|segment| row(session, segment)).collect(),
        initial_row: listing.selected,
        note: (!notes.is_empty()).then(|| notes.join("; ")),
        placeholder: "no segments".to_owned(),
        ..TableData::default()
    }
}

fn row(session: &Session, segment: TcpSegment) -> TableRow {
    let cells = segments::cells(session, &segment);
    let [packet, file, time, _, way, _, seq, ack, .., carries] =
        cells.each_ref().map(|it| &it.text);
    let mut lines = Vec::new();
    let mut tone = Tone::Normal;
    if !segment.analysis.flags.is_empty() {
        tone = Tone::Warning;
        lines.push(Detail::new("analysis", segments::explanation(&segment)).toned(tone));
    }
    let (side, route) = match segment.direction {
        Direction::Request => (Side::Request, "client to server"),
        Direction::Response => (Side::Response, "server to client"),
    };
    let facts = [("", time.as_str()), ("", route), ("seq ", seq), ("ack ", ack), ("", file)];
    let facts = facts.iter().filter(|(_, text)| !text.is_empty());
    let facts = Vec::from_iter(facts.map(|(label, text)| format!("{label}{text}")));
    let mut about = [("segment", facts.join(", ")), ("carries", carries.to_string())];
    // The grid shows only Kafka messages, so the bytes of an alert must not be cut off here.
    if segment.alert.is_some() {
        about.reverse();
    }
    lines.extend(details(about));
    let carried = segment.carried.iter().map(|it| CarriedBytes {
        exchange: it.exchange as usize - 1,
        side,
        range: it.range.clone(),
    });
    let label = match segment.packet {
        Some(_) => format!("packet {packet}"),
        None => "lost bytes".to_owned(),
    };
    let set = ExchangeSet::of_numbers(label, segment.carried.iter().map(|it| it.exchange));
    let file = segments::file_name(session, &segment);
    TableRow {
        id: format!("{packet} {way} {seq}"),
        details: lines,
        target: (!set.members.is_empty()).then_some(RowTarget::Exchanges(set)),
        carried: carried.collect(),
        n_essential: 0,
        connection: Some(segment.connection),
        cells: cells.map(|cell| cell.toned(tone)).into(),
        values: RowValues::new(move || segments::json_in_file(file.as_deref(), &segment)),
        ..TableRow::default()
    }
}
