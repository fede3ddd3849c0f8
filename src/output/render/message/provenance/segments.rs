//! TCP segments as table cells, text and JSON.

use std::fmt::{self, Write};

use serde_json::{Value as Json, json};

use super::{Comment, Subject, comments_json};
use crate::analysis::model::{Truncation, timestamp};
use crate::output::render::report::wording::cells::{
    self, Sizing, TableCell, TableColumn, number_column, text_column,
};
use crate::output::render::text::{cut_between_facts, fitted_width, latency_text, time_of_day};
use crate::protocol::schema::Direction;
use crate::source::session::{AnalysisFlag, SegmentPacket, Session, TcpFlags, TcpSegment, Window};

pub(crate) const COLUMNS: [TableColumn; 12] = [
    number_column("packet", "packet", 0),
    text_column("file", 16, 11),
    text_column("time", 15, 9),
    number_column("delta", "delta", 4),
    text_column("dir", 3, 2),
    text_column("flags", 11, 5),
    number_column("seq", "seq", 7),
    number_column("ack", "ack", 10),
    number_column("len", "len", 6),
    number_column("window", "window", 8),
    text_column("analysis", 23, 1),
    text_column("carries", 22, 3),
];

/// Explains the mark on a window whose scale is unknown.
pub(crate) const UNSCALED_NOTE: &str = "* unscaled window: the handshake was not captured";

/// The TCP flags from the lowest bit, as Wireshark lists them.
const FLAG_NAMES: [&str; 8] = ["FIN", "SYN", "RST", "PSH", "ACK", "URG", "ECE", "CWR"];

/// A cell for each of the [`COLUMNS`].
pub(crate) fn cells(session: &Session, segment: &TcpSegment) -> [TableCell; 12] {
    let (packet, analysis) = (segment.packet, &segment.analysis);
    let number = |value: Option<i64>, text: fn(i64) -> String| {
        value.map_or_else(TableCell::missing, |value| TableCell::number(text(value), value))
    };
    let plain = |value: Option<i64>| number(value, |value| value.to_string());
    let file = packet.filter(|_| session.capture().is_merged());
    let file = file.map(|it| format!("{}:{}", super::name(session, it.file), it.number_in_file));
    let direction = match segment.direction {
        Direction::Request => "c>s",
        Direction::Response => "s>c",
    };
    let mut window = plain(analysis.window.map(|window| window.size.into()));
    if is_unscaled(segment) {
        window.text += "*";
    }
    let mut labels: Vec<String> = analysis.flags.iter().map(|&flag| label(flag)).collect();
    if packet.is_some_and(|it| it.is_tap_copy) {
        labels.push("captured twice".to_owned());
    }
    labels.extend(
        segment.alert.filter(|_| segment.carried.is_empty()).map(|(alert, _)| alert.to_string()),
    );
    [
        plain(packet.map(|it| it.number as i64)),
        cells::text(file.unwrap_or_default()),
        number(packet.map(|it| it.time), time_of_day),
        number(packet.and_then(|it| it.delta), latency_text),
        cells::text(direction),
        cells::text(flag_names(segment).join(",")),
        plain(Some(analysis.seq)),
        plain(analysis.ack),
        plain(Some(analysis.len as i64)),
        window,
        cells::text(labels.join(", ")),
        cells::text(carried_text(segment)),
    ]
}

pub(crate) fn is_unscaled(segment: &TcpSegment) -> bool {
    matches!(segment.analysis.window, Some(Window { is_scaled: false, .. }))
}

fn flag_names(segment: &TcpSegment) -> Vec<&'static str> {
    let flags = segment.packet.map_or_default(|it| it.flags);
    let set = (0..).zip(FLAG_NAMES).filter(|(bit, _)| flags.has(TcpFlags(1 << bit)));
    set.map(|(_, name)| name).collect()
}

/// For example `request 7 0000-0034`, with the offsets of the grid.
fn carried_text(segment: &TcpSegment) -> String {
    let side = segment.direction.name();
    match segment.carried.as_slice() {
        [] => segment.alert.map_or_default(|(_, record)| {
            format!("TLS {}", record.map(|byte| format!("{byte:02x}")).join(" "))
        }),
        [only] => {
            let (first, last) = (only.range.start, only.range.end.saturating_sub(1));
            format!("{side} {} {first:04x}-{last:04x}", only.exchange)
        }
        [first, last] => format!("{side}s {}, {}", first.exchange, last.exchange),
        [first, .., last] => {
            let n = segment.carried.len();
            format!("{n} {side}s, {} to {}", first.exchange, last.exchange)
        }
    }
}

/// The code of a flag in JSON, its label and its meaning.
fn wording(flag: AnalysisFlag) -> [&'static str; 3] {
    match flag {
        AnalysisFlag::Retransmission => [
            "retransmission",
            "retransmission",
            "sent again because no acknowledgment arrived in time",
        ],
        AnalysisFlag::FastRetransmission => [
            "fast-retransmission",
            "fast retransmission",
            "sent again because duplicate ACKs reported it missing",
        ],
        AnalysisFlag::SpuriousRetransmission => [
            "spurious-retransmission",
            "spurious retransmission",
            "sent again although it had been acknowledged",
        ],
        AnalysisFlag::OutOfOrder => [
            "out-of-order",
            "out-of-order",
            "later bytes or their acknowledgment were captured first",
        ],
        AnalysisFlag::PreviousSegmentNotCaptured => [
            "previous-segment-not-captured",
            "previous segment not captured",
            "the bytes before it were lost, delayed or missed by the capture",
        ],
        AnalysisFlag::AckedUnseenSegment => [
            "acked-unseen-segment",
            "ACKed unseen segment",
            "acknowledges bytes that arrived but had not been captured",
        ],
        AnalysisFlag::DuplicateAck(_) => [
            "duplicate-ack",
            "duplicate ACK",
            "repeats an acknowledgment: a segment is missing or arrived twice",
        ],
        AnalysisFlag::ZeroWindow => [
            "zero-window",
            "zero window",
            "the receive buffer is full because the application is not reading; the peer must wait",
        ],
        AnalysisFlag::ZeroWindowProbe => [
            "zero-window-probe",
            "zero window probe",
            "asks whether the peer's receive window has opened",
        ],
        AnalysisFlag::WindowUpdate => [
            "window-update",
            "window update",
            "the receive window has opened, so the peer may send again",
        ],
        AnalysisFlag::WindowFull => [
            "window-full",
            "window full",
            "fills the peer's receive window, so the sender must wait",
        ],
        AnalysisFlag::KeepAlive => [
            "keep-alive",
            "keep-alive",
            "probes an idle connection or a zero window, without new data",
        ],
        AnalysisFlag::Truncated(_) => {
            ["truncated", "truncated", "the snap length truncated the payload"]
        }
        AnalysisFlag::Lost => ["lost", "lost", "no captured packet has these bytes"],
    }
}

fn label(flag: AnalysisFlag) -> String {
    let [_, label, _] = wording(flag);
    match flag {
        AnalysisFlag::DuplicateAck(nth) => format!("{label} #{nth}"),
        AnalysisFlag::Truncated(n) => format!("{label} by {n} B"),
        _ => label.to_owned(),
    }
}

/// The analysis flags of a segment in plain words; empty if it has none.
pub(crate) fn explanation(segment: &TcpSegment) -> String {
    let is_first_copy =
        segment.analysis.len > 0 && segment.packet.is_some_and(|it| !it.is_duplicate);
    let sentences = segment.analysis.flags.iter().map(|&flag| {
        let [.., meaning] = wording(flag);
        let caveat = match flag {
            AnalysisFlag::Retransmission | AnalysisFlag::FastRetransmission if is_first_copy => {
                " (it has bytes that were not captured before)"
            }
            _ => "",
        };
        format!("{}: {meaning}{caveat}", label(flag))
    });
    Vec::from_iter(sentences).join("; ")
}

/// Writes a table of segments, without the columns that are empty or do not fit.
pub(crate) fn text(
    out: &mut impl Write,
    session: &Session,
    segments: &[TcpSegment],
    truncation: Truncation,
) -> fmt::Result {
    let mut rows = vec![COLUMNS.map(|column| column.title.to_owned())];
    rows.extend(segments.iter().map(|it| cells(session, it).map(|cell| cell.text.into())));
    let mut shown = Vec::new();
    for (idx, column) in COLUMNS.iter().enumerate() {
        let widths = rows.iter().skip(1).filter_map(|row| row.get(idx));
        if let Some(width @ 1..) = widths.map(|text| text.chars().count()).max() {
            shown.push((idx, column, width.max(column.title.len())));
        }
    }
    let limit = fitted_width(truncation).unwrap_or(usize::MAX);
    for rank in (3..COLUMNS.len() as u8).rev() {
        if shown.iter().map(|(.., width)| width + 2).sum::<usize>() - 2 > limit {
            shown.retain(|(_, column, _)| column.hide_rank != rank);
        }
    }
    for row in &rows {
        let mut line = String::new();
        for &(idx, column, width) in &shown {
            let text = row.get(idx).map_or("", String::as_str);
            match column.sizing {
                Sizing::Text { .. } | Sizing::Address => write!(line, "{text:<width$}  ")?,
                Sizing::Number => write!(line, "{text:>width$}  ")?,
            }
        }
        writeln!(out, "{}", cut_between_facts(line.trim_end(), limit))?;
    }
    if segments.iter().any(is_unscaled) {
        writeln!(out, "{}", cut_between_facts(UNSCALED_NOTE, limit))?;
    }
    Ok(())
}

/// The pcapng comments on the packet of a segment.
pub(crate) fn comments(session: &Session, segment: &TcpSegment) -> Vec<Comment> {
    let on_packet = |packet: SegmentPacket| {
        let texts = session.capture().annotation(packet.header).packet.into_iter();
        texts.map(move |text| Comment { subject: Subject::Packet(packet.number), text })
    };
    segment.packet.into_iter().flat_map(on_packet).collect()
}

/// Like [`json()`], with the segment's [`comments`].
pub(crate) fn commented_json(session: &Session, segment: &TcpSegment) -> Json {
    let mut json = json(session, segment);
    if let Some(comments) = comments_json(comments(session, segment))
        && let Json::Object(members) = &mut json
    {
        members.insert("comments".into(), comments);
    }
    json
}

/// One segment as a JSON object.
pub(crate) fn json(session: &Session, segment: &TcpSegment) -> Json {
    json_in_file(file_name(session, segment).as_deref(), segment)
}

/// The name of the file that has the segment's packet.
pub(crate) fn file_name(session: &Session, segment: &TcpSegment) -> Option<String> {
    segment.packet.map(|it| super::name(session, it.file))
}

/// Like [`json()`], with the segment's [`file_name`].
pub(crate) fn json_in_file(file: Option<&str>, segment: &TcpSegment) -> Json {
    let (packet, analysis) = (segment.packet, &segment.analysis);
    let carried = segment.carried.iter().map(|it| {
        json!({
            "exchange": it.exchange,
            "direction": segment.direction.name(),
            "offset": it.range.start,
            "size": it.range.len(),
        })
    });
    let missing = analysis.flags.iter().find_map(|flag| match flag {
        AnalysisFlag::Truncated(n) => Some(u64::from(*n)),
        AnalysisFlag::Lost => Some(analysis.len),
        _ => None,
    });
    let codes = analysis.flags.iter().map(|&flag| wording(flag)).map(|[code, ..]| code);
    json!({
        "type": "tcp-segment",
        "connection": segment.connection,
        "packet": packet.map(|it| it.number),
        "packet_in_file": packet.map(|it| it.number_in_file),
        "file": file,
        "time": packet.map(|it| format!("{:.6}", timestamp(it.time))),
        "delta_ms": packet.and_then(|it| it.delta).map(|nanos| nanos as f64 / 1e6),
        "sender": match segment.direction {
            Direction::Request => "client",
            Direction::Response => "server",
        },
        "flags": flag_names(segment),
        "seq": analysis.seq,
        "ack": analysis.ack,
        "size": analysis.len,
        "missing": missing.unwrap_or(0),
        "window": analysis.window.map(|it| it.size),
        "window_scaled": analysis.window.map(|it| it.is_scaled),
        "duplicate": packet.is_some_and(|it| it.is_duplicate),
        "analysis": Vec::from_iter(codes),
        "carries": Vec::from_iter(carried),
    })
}
