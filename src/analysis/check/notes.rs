//! Converts the notes recorded during indexing (damaged inputs, gaps, conflicting retransmissions)
//! into findings.

use std::{borrow::Cow, collections::HashSet};

use super::{
    Severity,
    collector::{FindingKey, Findings},
    evidence::{Evidence, SegmentRef, Sign},
    findings::Kind,
};
use crate::analysis::history::{ExchangeFilter, History};
use crate::protocol::schema::Direction;
use crate::source::session::{CaptureWarning, GapCause, Index, Note, Session, Subject};

pub(super) fn check(
    history: &History<'_>,
    keep: ExchangeFilter<'_>,
    is_in_window: &dyn Fn(u32) -> bool,
    findings: &mut Findings,
) {
    let index = history.index;
    let filtered_out = filtered_out(index, keep);
    for (note, count) in counted_notes(index) {
        if note.connection.is_some_and(|n| filtered_out.contains(&n) || !is_in_window(n))
            || is_late_alert(history, note)
        {
            continue;
        }
        let text = note_text(note);
        let Classification { severity, kind, subject, detail } = classify(index, note);
        let key = FindingKey::new(severity, kind, subject);
        let detail = || detail.map_or_else(|| text.clone(), Cow::into_owned);
        match segment(index, note) {
            Some(segment) => {
                let evidence = Evidence::segment(segment, None, text.clone());
                findings.add_counted(key, evidence, count, detail);
            }
            None => findings.add_about_file(key, text.clone(), count, detail),
        }
    }
    if index.n_more_notes() > 0 {
        let detail = || format!("{} more capture notes are not listed", index.n_more_notes());
        let key = FindingKey::new(Severity::Warning, Kind::Unlisted, "capture".to_owned());
        findings.add_about_file(key, String::new(), 1, detail);
    }
}

/// Whether the note is about an alert with which a TLS library reacted to its peer's close.
fn is_late_alert(history: &History<'_>, note: &Note) -> bool {
    matches!(note.subject, Subject::TlsAlert { .. })
        && note
            .connection
            .and_then(|n| history.endings.connection(n))
            .is_some_and(|it| it.has_alert_after_close())
}

/// Reports traffic that was captured on both legs of a relay.
pub(super) fn check_relays(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    findings: &mut Findings,
) {
    if let Some(text) = session.relays(index).note(index, keep) {
        let key = FindingKey::new(Severity::Note, Kind::Capture, "relay".to_owned());
        findings.add_about_file(key, text.clone(), 1, || text);
    }
}

/// Each note with the number of notes that it stands for.
fn counted_notes(index: &Index) -> impl Iterator<Item = (&Note, u64)> {
    let unlisted = index.unlisted_notes().iter().map(|(note, count)| (note, *count));
    index.notes().iter().map(|note| (note, 1)).chain(unlisted)
}

/// Connections that have notes and exchanges, but no exchange that `keep` selects.
fn filtered_out(index: &Index, keep: ExchangeFilter<'_>) -> HashSet<u32> {
    let noted = counted_notes(index).filter_map(|(note, _)| note.connection);
    let has_exchanges =
        |&n: &u32| index.connection(n).is_some_and(|connection| connection.n_exchanges > 0);
    let mut filtered_out: HashSet<u32> = noted.filter(has_exchanges).collect();
    let mut exchanges = index.exchanges();
    while !filtered_out.is_empty()
        && let Some(exchange) = exchanges.next()
    {
        if filtered_out.contains(&exchange.connection) && keep(&exchange) {
            filtered_out.remove(&exchange.connection);
        }
    }
    filtered_out
}

/// The note's text without its connection or input, which a finding shows separately.
fn note_text(note: &Note) -> String {
    match &note.subject {
        Subject::Capture { note, .. } => note.to_string(),
        _ => Note { connection: None, ..note.clone() }.to_string(),
    }
}

/// The segment that shows what a note says; `None` if it is about an input or a key log.
fn segment(index: &Index, note: &Note) -> Option<SegmentRef> {
    let numbered = |packet| Some(SegmentRef::numbered(note.connection, packet));
    let sender = |from: &str| {
        let client = index.connection(note.connection?)?.client;
        Some(if client.to_string() == from { Direction::Request } else { Direction::Response })
    };
    let (sign, sender) = match &note.subject {
        Subject::Conflict { packet, .. } => return numbered(*packet),
        Subject::Disorder(disorder) => return numbered(disorder.packet),
        Subject::Unread(connection) => return numbered(connection.packet),
        Subject::Translated(first) => return numbered(first.packet),
        Subject::TlsAlert { from, .. } => {
            let sender = sender(from).unwrap_or(Direction::Response);
            return Some(SegmentRef::last_data(index, note.connection?, sender));
        }
        Subject::Gap { from, len, lost } => match lost {
            GapCause::Segment => (Sign::AfterGap(*len), sender(from)),
            GapCause::SnapLength => (Sign::Truncated, sender(from)),
        },
        Subject::LostFraming { from } if has_gaps(index, note) => (Sign::AfterGap(0), sender(from)),
        Subject::LostFraming { from } => (Sign::Unframed, sender(from)),
        Subject::GivenUp { from, .. } => (Sign::Data, sender(from)),
        _ => (Sign::Data, None),
    };
    Some(SegmentRef::first(note.connection?, sign, sender))
}

/// How a note is reported.
struct Classification {
    severity: Severity,
    kind: Kind,
    subject: String,
    /// A description of all notes with this kind and subject; `None` uses the first note's text.
    detail: Option<Cow<'static, str>>,
}

fn classify(index: &Index, note: &Note) -> Classification {
    let (severity, kind, subject, detail) = match &note.subject {
        Subject::Capture { input, note } => {
            // A killed capture program commonly leaves a truncated last packet.
            let severity = match note.trouble {
                CaptureWarning::Cut { .. } | CaptureWarning::NoTime { .. } => Severity::Warning,
                CaptureWarning::Comments { .. } | CaptureWarning::Transit { .. } => Severity::Note,
                _ => Severity::Error,
            };
            (severity, Kind::Capture, input.clone(), None)
        }
        Subject::Gap { from, lost, .. } => {
            let (kind, detail) = match lost {
                GapCause::Segment => (Kind::Gap, "bytes sent by this host were not captured"),
                GapCause::SnapLength => {
                    (Kind::SnapCut, "packets were truncated by the capture's snap length")
                }
            };
            (Severity::Warning, kind, host(from), Some(detail.into()))
        }
        Subject::Conflict { from, .. } => {
            let detail = "retransmitted bytes differ from the original segment";
            let detail = Some(detail.into());
            (Severity::Warning, Kind::Conflict, host(from), detail)
        }
        Subject::TlsAlert { from, .. } => {
            let detail = Some("sends TLS alerts".into());
            (Severity::Warning, Kind::Tls, host(from), detail)
        }
        Subject::NotDecrypted { refusal } => {
            let detail = Some(format!("connections are not decrypted: {refusal}").into());
            (Severity::Note, Kind::Tls, "TLS".to_owned(), detail)
        }
        Subject::NotInKeyLog { .. } => (Severity::Note, Kind::Tls, "sessions".to_owned(), None),
        Subject::BadKeyLog { .. } => (Severity::Note, Kind::Tls, "key log".to_owned(), None),
        Subject::NotKept { .. } => (Severity::Warning, Kind::Tls, "TLS".to_owned(), None),
        Subject::Disorder(_) => {
            let detail = Some("packets are not in timestamp order".into());
            let subject = "capture".to_owned();
            (Severity::Warning, Kind::Capture, subject, detail)
        }
        Subject::Unread(_) => (Severity::Warning, Kind::Capture, "capture".to_owned(), None),
        Subject::Translated(_) => (Severity::Note, Kind::Capture, "NAT".to_owned(), None),
        Subject::GivenUp { from, .. } => {
            let detail = "bytes were discarded before their protocol could be identified";
            let detail = Some(detail.into());
            (Severity::Note, Kind::GivenUp, host(from), detail)
        }
        Subject::LostFraming { from } => {
            let (severity, detail) = lost_framing(index, note);
            (severity, Kind::LostFraming, host(from), Some(detail.into()))
        }
    };
    Classification { severity, kind, subject, detail }
}

/// Lost framing is expected after a gap; without one, the sender is at fault.
fn lost_framing(index: &Index, note: &Note) -> (Severity, &'static str) {
    if has_gaps(index, note) {
        (Severity::Warning, "had to resynchronise on the next message after uncaptured bytes")
    } else {
        let never_kafka = super::connections::foreign_reply(index, note);
        let broken = "the data sent by this host stopped being valid Kafka messages";
        (Severity::Error, never_kafka.unwrap_or(broken))
    }
}

fn has_gaps(index: &Index, note: &Note) -> bool {
    let connection = note.connection.and_then(|n| index.connection(n));
    connection.is_some_and(|connection| connection.counts.a.lost + connection.counts.b.lost > 0)
}

/// Strips the port, which differs for each client connection.
fn host(endpoint: &str) -> String {
    let host = endpoint.rsplit_once(':').map_or(endpoint, |(host, _)| host);
    host.to_owned()
}
