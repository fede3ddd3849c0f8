//! Formats the findings of `check` as text and JSON.

use std::fmt::{self, Write};

use serde_json::{Value as Json, json};

use crate::analysis::check::{
    ClientUsage, Evidence, Extent, Finding, Occurrence, Place, Places, RemovedVersions, Severity,
};
use crate::analysis::model::{escape_str, escape_unquoted, timestamp};
use crate::output::render::text::{Palette, time_of_day};
use crate::protocol::event::{counted, times};

/// The exchanges or connections that a line of text lists.
pub(super) const LISTED_EVIDENCE: usize = 5;

/// Writes the lines of one finding, each followed by `suffix`.
pub(super) fn finding_text(
    out: &mut impl Write,
    finding: &Finding,
    suffix: &str,
    palette: Palette,
    extent: Extent,
) -> fmt::Result {
    match extent {
        Extent::First(_) => line(out, finding, palette, &(finding_summary(finding) + suffix)),
        Extent::All => finding.occurrences.iter().try_for_each(|occurrence| {
            let text = occurrence_text(&finding.subject, &finding.detail, occurrence);
            line(out, finding, palette, &(text + suffix))
        }),
    }
}

/// The subject, the detail and the first occurrences, escaped.
pub(super) fn finding_summary(finding: &Finding) -> String {
    let (subject, detail) = (escape_str(&finding.subject), escape_unquoted(&finding.detail));
    format!("{subject}: {detail}{}", first_locations(finding))
}

fn line(out: &mut impl Write, finding: &Finding, palette: Palette, text: &str) -> fmt::Result {
    let style = palette.severity(finding.severity);
    writeln!(out, "{style}{}{style:#} [{}] {text}", finding.severity.name(), finding.kind.name())
}

/// Describes one occurrence, with `detail` if it has none of its own.
pub(super) fn occurrence_text(subject: &str, detail: &str, occurrence: &Occurrence) -> String {
    let mut text = String::new();
    if let Some(time) = occurrence.time {
        text.push_str(&time_of_day(time));
        text.push_str(", ");
    }
    if let Some(batch) = occurrence.batch {
        let _ = write!(text, "batch {batch}, ");
    }
    match (occurrence.n, occurrence.connection) {
        (Some(n), _) => {
            let _ = write!(text, "exchange {n}, ");
        }
        (None, Some(connection)) => {
            let _ = write!(text, "connection {connection}, ");
        }
        (None, None) => {}
    }
    text.push_str(&escape_str(subject));
    let detail = match occurrence.detail.as_str() {
        "" => detail,
        own => own,
    };
    if !detail.is_empty() {
        text.push_str(": ");
        text.push_str(&escape_unquoted(detail));
    }
    text
}

/// Summarises where a finding occurred, e.g. ` (3 times: exchanges 7, 9, 12)`.
pub(super) fn first_locations(finding: &Finding) -> String {
    let (all, count) = (finding.occurrences.as_slice(), finding.count);
    let occurrences = all.get(..LISTED_EVIDENCE).unwrap_or(all);
    let numbers = |number: fn(&Occurrence) -> Option<u64>| {
        let mut numbers: Vec<u64> = occurrences.iter().filter_map(number).collect();
        numbers.dedup();
        numbers
    };
    let by_kind = [
        ("batch", "batches", numbers(|seen| seen.batch)),
        ("exchange", "exchanges", numbers(|seen| seen.n.map(u64::from))),
        ("connection", "connections", numbers(|seen| seen.connection.map(u64::from))),
    ];
    let first_nonempty = by_kind.into_iter().find(|(.., numbers)| !numbers.is_empty());
    let (singular, plural, numbers) = first_nonempty.unwrap_or_default();
    let texts: Vec<String> = numbers.iter().map(u64::to_string).collect();
    let is_truncated = count > occurrences.len() as u64;
    let location = match texts.as_slice() {
        [] => String::new(),
        [only] if !is_truncated => format!("{singular} {only}"),
        texts if is_truncated => format!("first in {plural} {}", texts.join(", ")),
        texts => format!("{plural} {}", texts.join(", ")),
    };
    match (count, location.is_empty()) {
        (1, true) => String::new(),
        (1, false) => format!(" ({location})"),
        (n, true) => format!(" ({})", times(n)),
        (n, false) => format!(" ({}: {location})", times(n)),
    }
}

/// Counts by severity, e.g. `1 error, 2 warnings`.
pub(super) fn severity_counts(severities: impl Iterator<Item = Severity> + Clone) -> String {
    let counts = [Severity::Error, Severity::Warning, Severity::Note].map(|severity| {
        let of = severities.clone().filter(|&other| other == severity);
        (of.count(), severity.name())
    });
    let texts: Vec<String> =
        counts.into_iter().filter(|&(n, _)| n > 0).map(|(n, name)| counted(n, name)).collect();
    texts.join(", ")
}

/// The JSON lines of a finding (see docs/JSON.md): one, or one per occurrence.
pub(super) fn finding_json<'e>(
    finding: &'e Finding,
    places: &Places<'e>,
    extent: Extent,
) -> Vec<Json> {
    let hosts = finding.who.hosts();
    let line = |message: &str, count, occurrences: &[Occurrence], evidence: &'e [Evidence]| {
        let class = (finding.severity, finding.kind.name());
        let mut line = occurrences_json(class, &finding.subject, message, count, occurrences);
        if let Some(members) = line.as_object_mut() {
            if let (Some(removed), Extent::First(_)) = (&finding.removed, extent) {
                members.insert("versions".to_owned(), versions_json(removed));
                members.insert("clients".to_owned(), clients_json(removed));
            }
            members.insert("evidence".to_owned(), evidence_json(evidence, places));
            members.insert("most_telling".to_owned(), evidence.first().map(|_| 0).into());
            members.extend((!hosts.is_empty()).then(|| ("hosts".to_owned(), json!(hosts))));
        }
        line
    };
    if extent != Extent::All {
        return vec![line(&finding.detail, finding.count, &finding.occurrences, &finding.evidence)];
    }
    let each = finding.occurrences.iter().enumerate().map(|(idx, occurrence)| {
        let message = match occurrence.detail.as_str() {
            "" => &finding.detail,
            detail => detail,
        };
        let evidence = finding.evidence.get(idx..=idx).unwrap_or_default();
        line(message, 1, std::slice::from_ref(occurrence), evidence)
    });
    each.collect()
}

/// The member `evidence`.
pub(super) fn evidence_json<'e>(
    evidence: impl IntoIterator<Item = &'e Evidence>,
    places: &Places<'e>,
) -> Json {
    evidence.into_iter().map(|piece| piece_json(piece, places.of(piece))).collect()
}

/// A piece of evidence, with only the members that apply to it.
pub(crate) fn piece_json(piece: &Evidence, place: Option<&Place>) -> Json {
    let (side, path, packet) = match place {
        Some(Place::Field { side, path }) => (piece.n.map(|_| side.name()), Some(path), None),
        Some(Place::Segment { packet }) => (None, None, Some(packet)),
        None => (None, None, None),
    };
    let mut json = json!({
        "exchange": piece.n,
        "connection": piece.connection,
        "batch": piece.batch,
        "time": piece.time.map(|time| format!("{:.6}", timestamp(time))),
        "side": side,
        "path": path,
        "packet": packet,
        "detail": piece.detail.as_str(),
    });
    if let Some(members) = json.as_object_mut() {
        members.retain(|_, value| !value.is_null());
    }
    json
}

/// The members that every finding has.
pub(super) fn occurrences_json(
    (severity, kind): (Severity, &str),
    subject: &str,
    message: &str,
    count: u64,
    occurrences: &[Occurrence],
) -> Json {
    let of = |number: fn(&Occurrence) -> Option<u32>| {
        let mut numbers: Vec<u32> = occurrences.iter().filter_map(number).collect();
        numbers.dedup();
        numbers
    };
    let time = occurrences.first().and_then(|first| first.time);
    let mut batches: Vec<u64> = occurrences.iter().filter_map(|seen| seen.batch).collect();
    batches.dedup();
    let mut line = json!({
        "type": "finding",
        "severity": severity.name(),
        "kind": kind,
        "subject": subject,
        "message": message,
        "count": count,
        "exchanges": of(|seen| seen.n),
        "connections": of(|seen| seen.connection),
        "time": time.map(|time| format!("{:.6}", timestamp(time))),
    });
    // Findings in a log segment refer to batches instead of exchanges.
    if let (false, Some(line)) = (batches.is_empty(), line.as_object_mut()) {
        line.shift_remove("exchanges");
        line.shift_remove("connections");
        line.insert("batches".to_owned(), batches.into());
    }
    line
}

fn versions_json(removed: &RemovedVersions) -> Json {
    let versions = removed.versions.iter();
    let each = versions.map(|&(api, version, count)| {
        json!({"api_key": api.0, "api": api.name(), "version": version, "count": count})
    });
    each.collect()
}

fn clients_json(removed: &RemovedVersions) -> Json {
    let each = removed.users.iter().map(|ClientUsage { client, count }| {
        let software = client.software.as_ref();
        json!({
            "client_id": client.client_id,
            "software": software.map(|s| json!({"name": s.name, "version": s.version})),
            "address": client.address,
            "count": count,
        })
    });
    each.collect()
}
