//! Formats the outcome of `check` on a capture, incidents included, as text and JSON.

use std::{
    collections::BTreeSet,
    fmt::{self, Write},
};

use serde_json::{Map, Value as Json, json};

use super::findings::{
    LISTED_EVIDENCE, evidence_json, finding_json, finding_summary, finding_text, first_locations,
    occurrence_text, occurrences_json, severity_counts,
};
use crate::analysis::check::{
    Circumstance, Entry, Evidence, Extent, Finding, Incident, Kind, Occurrence, Place, Places,
    QUIET, Root, Scope, Severity, routine_summary,
};
use crate::analysis::history::{is_retried, periods::Period};
use crate::analysis::model::{DetailLabel, escape_str, escape_unquoted, timestamp};
use crate::output::render::text::{Palette, merged, time_of_day, wrap};
use crate::protocol::event::{Text, counted};

const LISTED_PERIODS: usize = 3;

/// The addresses that a line of text lists.
pub(crate) const LISTED_HOSTS: usize = 3;

/// More symptoms of one kind, such as error responses, share a line.
const LISTED_SYMPTOMS: usize = 3;

/// Writes the lines about the cluster that precede the entries.
pub(crate) fn cluster_text(
    out: &mut impl Write,
    lines: &[String],
    palette: Palette,
    width: Option<usize>,
) -> fmt::Result {
    const LABEL: &str = "cluster: ";
    let title = palette.title();
    for (idx, line) in lines.iter().enumerate() {
        let label =
            if idx == 0 { format!("{title}{LABEL}{title:#}") } else { " ".repeat(LABEL.len()) };
        paragraph(out, &label, LABEL.len() + 2, line, width)?;
    }
    Ok(())
}

/// Writes the entries. Incidents are wrapped to `width`, if there is one, and name the place of
/// their primary evidence if `places` has it.
pub(crate) fn entries_text<'e>(
    out: &mut impl Write,
    entries: &'e [Entry],
    places: &Places<'e>,
    palette: Palette,
    extent: Extent,
    width: Option<usize>,
) -> fmt::Result {
    let is_folded = |entry: &&Entry| entry.is_routine() && extent != Extent::All;
    for entry in entries.iter().filter(|entry| !is_folded(entry)) {
        let mut incidents = Vec::new();
        let number = entry.number_suffix();
        match &entry.root {
            Root::Incident(incident) => {
                let (name, style) = (entry.severity().name(), palette.severity(entry.severity()));
                let label = format!("{style}{name}{style:#} ");
                paragraph(out, &label, name.len() + 1, &entry_headline(entry), width)?;
                incidents.extend(incident.with_symptoms());
            }
            Root::Finding(_) if extent == Extent::All && !entry.parts.is_empty() => {
                for part in &entry.parts {
                    finding_text(out, part, &number, palette, extent)?;
                }
            }
            Root::Finding(finding) => {
                finding_text(out, finding, &number, palette, extent)?;
            }
        }
        let dim = palette.dim();
        let primary = entry.primary_evidence();
        for (name, text) in details_with_place(entry, primary.and_then(|it| places.of(it)), extent)
        {
            let label = format!("  {dim}{:<9}{dim:#} ", format!("{name}:"));
            paragraph(out, &label, 12, &text, width)?;
        }
        if extent == Extent::All {
            for incident in incidents {
                for seen in &incident.evidence {
                    let text = occurrence_text(&incident.subject, "", &seen.into());
                    writeln!(out, "  [{}] {text}", incident.kind.name())?;
                }
            }
            for finding in &entry.findings {
                for seen in &finding.occurrences {
                    let text = occurrence_text(&finding.subject, &finding.detail, seen);
                    writeln!(out, "  [{}] {text}", finding.kind.name())?;
                }
            }
        }
    }
    match routine_summary(entries).filter(|_| extent != Extent::All) {
        Some(parts) => {
            let notes = counted(entries.iter().filter(is_folded).count(), "note");
            let text = format!("[routine] {parts} ({notes}, listed by --all)");
            let (name, style) = (Severity::Note.name(), palette.severity(Severity::Note));
            paragraph(out, &format!("{style}{name}{style:#} "), name.len() + 1, &text, width)
        }
        None => Ok(()),
    }
}

/// What follows the severity in the first line of an entry, escaped.
pub(crate) fn entry_headline(entry: &Entry) -> String {
    let text = match &entry.root {
        Root::Incident(_) => escape_unquoted(&entry.headline()),
        Root::Finding(finding) => finding_summary(finding),
    };
    format!("[{}] {text}{}", entry.kind(), entry.number_suffix())
}

/// Like [`entry_details`], with a line for the `place` of the primary evidence.
pub(crate) fn details_with_place(
    entry: &Entry,
    place: Option<&Place>,
    extent: Extent,
) -> Vec<(&'static str, String)> {
    let max_hosts = if extent == Extent::All { usize::MAX } else { LISTED_HOSTS };
    let mut lines = Vec::new();
    for (label, text) in entry_details(entry, max_hosts, extent) {
        lines.push((label.name(), text));
        if label == DetailLabel::Evidence {
            let located = entry.primary_evidence().zip(place);
            lines.extend(located.map(|(piece, place)| ("see", place_text(piece, place))));
        }
    }
    lines
}

/// E.g. `exchange 7, response, Topics[0].ErrorCode` or `packet 31, connection 2`.
fn place_text(piece: &Evidence, place: &Place) -> String {
    let numbered = |noun, n: Option<u32>| n.map(|n| format!("{noun} {n}"));
    let parts = match place {
        Place::Field { side, path } => {
            [numbered("exchange", piece.n), Some(side.name().to_owned()), Some(path.clone())]
        }
        Place::Segment { packet } => [
            Some(format!("packet {packet}")),
            numbered("connection", piece.connection),
            numbered("exchange", piece.n),
        ],
    };
    Vec::from_iter(parts.into_iter().flatten()).join(", ")
}

/// Writes `text` after a label that is `indent` columns wide, with a hanging indent.
fn paragraph(
    out: &mut impl Write,
    label: &str,
    indent: usize,
    text: &str,
    width: Option<usize>,
) -> fmt::Result {
    let lines = match width {
        Some(width) => wrap(text, width.saturating_sub(indent)),
        None => vec![text.to_owned()],
    };
    let separator = format!("\n{:indent$}", "");
    writeln!(out, "{label}{}", lines.join(&separator))
}

/// The labelled, escaped lines under an entry's headline.
pub(crate) fn entry_details(
    entry: &Entry,
    max_hosts: usize,
    extent: Extent,
) -> Vec<(DetailLabel, String)> {
    let findings =
        symptom_texts(&entry.findings, extent).into_iter().map(|text| (DetailLabel::Symptom, text));
    let context = |fact: &Circumstance| (DetailLabel::Context, escape_unquoted(&fact.to_string()));
    let errors = entry.nearby_errors.iter().map(context);
    let who = who_text(entry, max_hosts).map(|text| (DetailLabel::Who, text));
    let Root::Incident(incident) = &entry.root else {
        let fix = entry.defect_advice().map(|advice| (DetailLabel::Fix, advice.to_owned()));
        return who.into_iter().chain(errors).chain(fix).chain(findings).collect();
    };
    let mut details = Vec::new();
    if let Some(headline) = incident.headline() {
        let is_subject_named = headline.contains(&*incident.subject);
        let text =
            if is_subject_named { incident.summary.clone() } else { entry.description().into() };
        details.push((DetailLabel::What, escape_unquoted(&text)));
    }
    details.extend(who);
    details.extend(errors);
    details.extend(incident.last_change.iter().map(context));
    details.extend(periods_text(&incident.periods()).map(|text| (DetailLabel::When, text)));
    details.push((DetailLabel::Evidence, evidence_text(incident)));
    details.push((DetailLabel::Fix, escape_unquoted(&incident.advice)));
    for symptom in &incident.symptoms {
        let text = format!(
            "[{}] {}: {}",
            symptom.kind.name(),
            escape_str(&symptom.subject),
            escape_unquoted(&symptom.message())
        );
        details.push((DetailLabel::Symptom, text));
    }
    details.extend(findings);
    details
}

/// A line for each finding that an entry explains. Many retriable errors or missing responses share one.
fn symptom_texts(findings: &[Finding], extent: Extent) -> Vec<String> {
    let mut texts = Vec::new();
    let (mut errors, mut unanswered) = (Vec::new(), Vec::new());
    for finding in findings {
        match finding.kind {
            Kind::Unanswered => unanswered.push(finding),
            Kind::ErrorResponse if finding.about.error_code.is_some_and(|it| is_retried(it.0)) => {
                errors.push(finding)
            }
            _ => texts.push(symptom_text(finding)),
        }
    }
    for (kind, noun, alike) in [
        (Kind::Unanswered, "request", unanswered),
        (Kind::ErrorResponse, "retriable error", errors),
    ] {
        if extent == Extent::All || alike.len() <= LISTED_SYMPTOMS {
            texts.extend(alike.into_iter().map(symptom_text));
            continue;
        }
        let mut seen = BTreeSet::new();
        let names = alike.iter().map(|it| {
            it.about.error_code.map_or_else(|| escape_str(&it.subject), |code| code.to_string())
        });
        let names = Text::list(LISTED_SYMPTOMS, names.filter(|name| seen.insert(name.clone())));
        let total = counted(alike.iter().map(|finding| finding.count).sum::<u64>(), noun);
        texts.push(format!("[{}] {total}: {names} (listed by --all)", kind.name()));
    }
    texts
}

fn symptom_text(finding: &Finding) -> String {
    let kind = finding.kind.name();
    // The description of an error code is long and adds nothing to its cause.
    if finding.kind == Kind::ErrorResponse {
        return format!("[{kind}] {}{}", escape_str(&finding.subject), first_locations(finding));
    }
    format!("[{kind}] {}", finding_summary(finding))
}

/// E.g. `sarama at 10.0.0.7, 10.0.0.9 and 3 more`; `None` if that would say nothing new.
fn who_text(entry: &Entry, max_hosts: usize) -> Option<String> {
    let (who, subject) = (entry.who(), entry.subject());
    let is_subject = who.clients().all(|it| it.id.is_empty() && *it.text() == *subject);
    if is_subject || !entry.is_among_hosts {
        return None;
    }
    let mut previous = Vec::new();
    let named = who.by_host().into_iter().map(|(host, ids)| {
        let text = match &ids[..] {
            _ if ids == previous => host.to_string(),
            [] => format!("the client at {host}"),
            ids => format!("{} at {host}", Text::list(max_hosts, ids.iter().copied())),
        };
        previous = ids;
        text
    });
    Some(escape_unquoted(&Text::list(max_hosts, named)))
}

/// Lists the first periods, e.g. `08:13:24.102 to 08:13:30.311, 08:13:41.007 to 08:13:47.120`.
fn periods_text(periods: &[Period]) -> Option<String> {
    let listed = periods.iter().take(LISTED_PERIODS).map(|&Period { start, end }| {
        if start == end {
            time_of_day(start)
        } else {
            format!("{} to {}", time_of_day(start), time_of_day(end))
        }
    });
    let listed = Vec::from_iter(listed).join(", ");
    let end = periods.last()?.end;
    Some(match periods.len().saturating_sub(LISTED_PERIODS) {
        0 => listed,
        more => format!("{listed} and {more} more until {}", time_of_day(end)),
    })
}

/// Lists the first exchanges or else connections, e.g. `exchanges 7, 9 and 40 more`.
fn evidence_text(incident: &Incident) -> String {
    let evidence = incident.evidence.iter();
    let exchanges: Vec<u32> = evidence.clone().filter_map(|seen| seen.n).collect();
    let connections = evidence.filter(|seen| seen.n.is_none());
    let connections: Vec<u32> = connections.filter_map(|seen| seen.connection).collect();
    let lists = [("exchange", exchanges), ("connection", connections)];
    let texts = lists.into_iter().filter_map(|(noun, mut numbers)| {
        numbers.dedup();
        let first = numbers.iter().take(LISTED_EVIDENCE);
        let first: Vec<String> = first.map(u32::to_string).collect();
        match (numbers.len(), numbers.len() - first.len()) {
            (0, _) => None,
            (1, _) => Some(format!("{noun} {}", first.concat())),
            (_, 0) => Some(format!("{noun}s {}", first.join(", "))),
            (_, more) => Some(format!("{noun}s {} and {more} more", first.join(", "))),
        }
    });
    texts.collect::<Vec<_>>().join("; ")
}

/// Counts entries by severity, e.g. `1 error, 2 warnings` or `no known incident, 1 note`.
pub(crate) fn entries_summary(entries: &[Entry]) -> String {
    selection_summary(entries, false)
}

/// Like [`entries_summary`], but gives no all-clear if the selection `is_empty`.
pub(crate) fn selection_summary(entries: &[Entry], is_empty: bool) -> String {
    let quiet = if is_empty { "the filter matches nothing" } else { QUIET };
    let counts = severity_counts(entries.iter().map(Entry::severity));
    match entries {
        [] => quiet.to_owned(),
        _ if entries.iter().any(Entry::is_notable) => counts,
        _ => format!("{quiet}, {counts}"),
    }
}

/// The JSON lines of an entry (see docs/JSON.md). The findings that it caused follow it
/// as notes, so that a program that looks for their kinds still sees them.
pub(crate) fn entry_json<'e>(entry: &'e Entry, places: &Places<'e>, extent: Extent) -> Vec<Json> {
    let lines_of = |finding: &'e Finding| finding_json(finding, places, extent);
    let mut lines = match &entry.root {
        Root::Incident(incident) => vec![incident_json(incident, &entry.message(), places, extent)],
        Root::Finding(finding) if entry.parts.is_empty() => lines_of(finding),
        Root::Finding(_) => entry.parts.iter().flat_map(lines_of).collect(),
    };
    for mut line in entry.findings.iter().flat_map(lines_of) {
        if let Some(members) = line.as_object_mut() {
            members.insert("severity".to_owned(), Severity::Note.name().into());
            members.insert("cause".to_owned(), entry.kind().into());
        }
        lines.push(line);
    }
    lines
}

/// An entry as one object, with all its exchanges but without evidence. The findings that it caused
/// are among its `symptoms`.
pub(crate) fn entry_row_json(entry: &Entry) -> Json {
    let places = Places::default();
    let one_line = |finding| finding_json(finding, &places, Extent::First(usize::MAX));
    let mut line = match &entry.root {
        Root::Incident(incident) => incident_json(incident, &entry.message(), &places, Extent::All),
        Root::Finding(finding) => one_line(finding).pop().unwrap_or_default(),
    };
    let mut symptoms = line.get("symptoms").and_then(Json::as_array).cloned().unwrap_or_default();
    symptoms.extend(entry.findings.iter().flat_map(one_line));
    line = merged(line, json!({"severity": entry.severity().name(), "symptoms": symptoms}));
    remove_evidence(&mut line);
    line
}

fn remove_evidence(line: &mut Json) {
    if let Some(members) = line.as_object_mut() {
        members.shift_remove("evidence");
        members.shift_remove("most_telling");
    }
    if let Some(Json::Array(symptoms)) = line.get_mut("symptoms") {
        symptoms.iter_mut().for_each(remove_evidence);
    }
}

fn incident_json<'e>(
    incident: &'e Incident,
    message: &str,
    places: &Places<'e>,
    extent: Extent,
) -> Json {
    let evidence = incident.evidence.as_slice();
    let kept = Vec::from_iter(evidence.iter().take(extent.limit()).map(Occurrence::from));
    let (listed, primary_idx) = incident.listed_evidence(extent);
    let mut line = occurrences_json(
        (incident.severity(), incident.kind.name()),
        &incident.subject,
        message,
        evidence.len() as u64,
        &kept,
    );
    let Scope { topics, groups, transactional_ids, brokers, .. } = &incident.scope;
    let figures = incident.figures.iter();
    let figures: Map<String, Json> =
        figures.map(|&(figure, value)| (figure.name().to_owned(), value.into())).collect();
    let symptoms = incident.symptoms.iter();
    let symptoms: Vec<Json> =
        symptoms.map(|seen| incident_json(seen, &seen.message(), places, extent)).collect();
    let periods = incident
        .periods()
        .into_iter()
        .map(|Period { start, end }| [start, end].map(|time| format!("{:.6}", timestamp(time))));
    let more = json!({
        "evidence": evidence_json(listed, places),
        "most_telling": primary_idx,
        "periods": Vec::from_iter(periods),
        "end_time": incident.period().map(|Period { end, .. }| format!("{:.6}", timestamp(end))),
        "advice": incident.advice,
        "client_ids": incident.scope.client_ids(),
        "hosts": incident.who().hosts(),
        "topics": topics,
        "groups": groups,
        "transactional_ids": transactional_ids,
        "brokers": brokers,
        "figures": figures,
        "symptoms": symptoms,
    });
    if let (Some(members), Json::Object(more)) = (line.as_object_mut(), more) {
        members.extend(more);
    }
    line
}
