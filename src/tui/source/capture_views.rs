//! Pager views that analyse the capture: statistics, timelines, connections, problems and notes.

use std::{
    cell::RefCell,
    collections::HashSet,
    fmt,
    sync::{Arc, Mutex, PoisonError},
};

use super::{
    exchanges::Side,
    reference_views::reference_view,
    stats_filter::row_filter,
    view::{Link, TextLine, View, ViewText},
};
use crate::{
    check::{Extent as FindingExtent, Finding, Occurrence, Options, check},
    model::{Truncation, escape_str},
    render::{
        Glyphs, LineWidth, Palette, RowLimit, StatsLine, attributed_lines, encrypted_text,
        findings_summary, findings_text, group_text, transactions_text,
    },
    session::{Error, Exchange, Index, Session, unresolved_note},
    stats::{By, ExchangeFilter, Sort, encrypted, groups, report, timeline_caveat, transactions},
};

/// Maximum number of capture notes shown.
const MAX_NOTES: usize = 10_000;

/// Number of bars in the time histogram.
const HISTOGRAM_BUCKETS: usize = 40;

/// Maximum number of exchanges listed per finding in the problems view.
const MAX_LISTED_EXCHANGES: usize = 8;

/// Caches the last full check, because users tend to open one finding after another.
#[derive(Debug, Default)]
pub(crate) struct FindingsCache(Mutex<Option<CachedFindings>>);

#[derive(Debug)]
struct CachedFindings {
    /// The cache key: the index revision and the filtered exchanges.
    revision: u64,
    members: Option<Vec<u32>>,
    findings: Arc<Vec<Finding>>,
}

impl FindingsCache {
    /// The findings for the exchanges in `members` (or all), calling `find` on a cache miss.
    fn findings(
        &self,
        index: &Index,
        members: Option<&Vec<u32>>,
        stop: &dyn Fn() -> bool,
        find: impl FnOnce() -> Vec<Finding>,
    ) -> Arc<Vec<Finding>> {
        let revision = index.revision();
        let mut cached = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(cached) = cached.as_ref()
            && cached.revision == revision
            && cached.members.as_ref() == members
        {
            return Arc::clone(&cached.findings);
        }
        // Free the stale result before computing a new one.
        *cached = None;
        let findings = Arc::new(find());
        // A cancelled check is incomplete and must not be cached.
        if !stop() {
            *cached = Some(CachedFindings {
                revision,
                members: members.cloned(),
                findings: Arc::clone(&findings),
            });
        }
        findings
    }
}

/// Renders a view of the exchanges in `members`, or of all, until `stop` returns true. `progress`
/// receives the current exchange number.
pub(crate) fn capture_view(
    session: &Session,
    cache: &FindingsCache,
    view: &View,
    members: Option<&Vec<u32>>,
    width: usize,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
) -> ViewText {
    if let Some(text) = reference_view(view, width) {
        return text;
    }
    let index = session.index();
    let wanted: Option<HashSet<u32>> =
        members.map(|members| members.iter().map(|idx| idx + 1).collect());
    let progress = RefCell::new(progress);
    let keep = |exchange: &Exchange| {
        // Rejecting every exchange skips all decoding, so a cancelled scan ends quickly.
        if stop() {
            return false;
        }
        (progress.borrow_mut())(exchange.n as usize);
        let wanted = wanted.as_ref();
        wanted.is_none_or(|wanted| wanted.contains(&exchange.n))
    };
    let scope = match members {
        Some(members) => format!(" of {} filtered exchanges", members.len()),
        None => String::new(),
    };
    match view {
        View::Stats => statistics(session, &index, &keep, width, &scope),
        View::Groups => all_groups(session, &index, &keep, &scope),
        View::Transactions => all_transactions(session, &index, &keep, &scope),
        View::Problems => {
            let options = Options {
                extent: FindingExtent::First(MAX_LISTED_EXCHANGES),
                slow: None,
            };
            problems(&check(session, &index, &keep, options), &scope)
        }
        View::Occurrences(kind, subject, detail) => {
            let options = Options {
                extent: FindingExtent::All,
                slow: None,
            };
            let found = cache.findings(&index, members, stop, || {
                check(session, &index, &keep, options)
            });
            let is_requested = |finding: &&Finding| {
                finding.kind == *kind && finding.subject == *subject && finding.detail == *detail
            };
            match found.iter().find(is_requested) {
                Some(finding) => occurrences(finding, &scope),
                None => ViewText::new("problems", "this finding no longer occurs"),
            }
        }
        View::Connections => connections(&index),
        _ => notes(session, &index),
    }
}

fn render_to_string(write: impl FnOnce(&mut String) -> fmt::Result) -> String {
    let mut text = String::new();
    // Writing to a `String` cannot fail.
    let _ = write(&mut text);
    text
}

/// Writes the caveat about data missing from a timeline, if there is one.
fn caveat(out: &mut impl fmt::Write, index: &Index, keep: ExchangeFilter<'_>) -> fmt::Result {
    timeline_caveat(index, keep).map_or(Ok(()), |caveat| writeln!(out, "{caveat}\n"))
}

fn all_groups(session: &Session, index: &Index, keep: ExchangeFilter<'_>, scope: &str) -> ViewText {
    let text = render_to_string(|out| {
        caveat(out, index, keep)?;
        for group in groups(session, index, keep) {
            // No truncation: the pager scrolls horizontally.
            let (marks, extent) = (Glyphs::Unicode, RowLimit::All);
            group_text(out, &group, Palette::Ansi, marks, extent, Truncation::Wide)?;
            out.push('\n');
        }
        Ok(())
    });
    ViewText::new(format!("groups{scope}"), &text)
}

fn all_transactions(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    scope: &str,
) -> ViewText {
    let found = transactions(session, index, keep);
    let text = render_to_string(|out| {
        caveat(out, index, keep)?;
        transactions_text(out, &found, Palette::Ansi, Glyphs::Unicode, RowLimit::All)
    });
    ViewText::new(format!("transactions and producers{scope}"), &text)
}

/// All statistics tables, followed by the connections that could not be decrypted.
fn statistics(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    width: usize,
    scope: &str,
) -> ViewText {
    let by = [
        By::Time,
        By::Api,
        By::Client,
        By::Topic,
        By::Partition,
        By::Connection,
        By::Server,
        By::Error,
    ];
    let report = report(
        session,
        index,
        keep,
        &by,
        Sort::Exchanges,
        HISTOGRAM_BUCKETS,
    );
    // No truncation: the pager scrolls horizontally.
    let room = LineWidth::Free(width.saturating_sub(3));
    let (palette, marks) = (Palette::Ansi, Glyphs::Unicode);
    let lines = attributed_lines(
        &report.stats,
        &report.attributions,
        palette,
        marks,
        RowLimit::All,
        room,
    );
    let mut lines: Vec<TextLine> = lines.into_iter().map(stats_line).collect();
    let undecrypted = encrypted(index);
    let text = render_to_string(|out| {
        if !undecrypted.is_empty() {
            out.push('\n');
        }
        encrypted_text(
            out,
            &undecrypted,
            Palette::Ansi,
            Glyphs::Unicode,
            RowLimit::All,
        )
    });
    lines.extend(text.lines().map(TextLine::of));
    ViewText {
        title: format!("statistics{scope}"),
        lines,
    }
}

/// Links a statistics row to a filter for the exchanges it counts.
fn stats_line(line: StatsLine<'_>) -> TextLine {
    let filter = line.subject.and_then(|(table, row)| row_filter(table, row));
    TextLine {
        text: line.text,
        link: filter.map(Link::Narrow),
    }
}

/// One line per finding, linked to the first exchange that has it.
fn problems(findings: &[Finding], scope: &str) -> ViewText {
    let lines = findings
        .iter()
        .flat_map(|finding| {
            let text = render_to_string(|out| {
                let one = std::slice::from_ref(finding);
                findings_text(
                    out,
                    one,
                    Palette::Ansi,
                    FindingExtent::First(MAX_LISTED_EXCHANGES),
                )
            });
            let link = |found: &Occurrence| problem_link(finding, found);
            let first = finding.occurrences.iter().find_map(link);
            let mut lines: Vec<TextLine> = text
                .lines()
                .map(|line| TextLine {
                    text: line.to_owned(),
                    link: first.clone(),
                })
                .collect();
            let others = finding.occurrences.iter().skip(1).filter_map(|found| {
                let text = format!("    and exchange {}", found.n?);
                Some(TextLine::to(text, link(found)?))
            });
            lines.extend(others);
            let n_more = finding
                .count
                .saturating_sub(finding.occurrences.len() as u64);
            if n_more > 0 {
                let text = format!("    and {n_more} more: Enter lists all {}", finding.count);
                let all = View::Occurrences(
                    finding.kind,
                    finding.subject.clone(),
                    finding.detail.clone(),
                );
                lines.push(TextLine::to(text, Link::View(all)));
            }
            lines
        })
        .collect();
    let summary = match findings_summary(findings) {
        text if text.is_empty() => "nothing found".to_owned(),
        text => text,
    };
    ViewText {
        title: format!("problems{scope}: {summary}"),
        lines,
    }
}

/// One line per occurrence of a finding, linked to its exchange or connection.
fn occurrences(finding: &Finding, scope: &str) -> ViewText {
    let text = render_to_string(|out| {
        let one = std::slice::from_ref(finding);
        findings_text(out, one, Palette::Ansi, FindingExtent::All)
    });
    let lines = text.lines().zip(&finding.occurrences);
    let lines = lines.map(|(text, found)| TextLine {
        text: text.to_owned(),
        link: problem_link(finding, found).or_else(|| {
            let connection = found.connection?;
            Some(Link::Filter(format!("connection == {connection}")))
        }),
    });
    ViewText {
        title: format!("{}{scope}: all {}", finding.kind.name(), finding.count),
        lines: lines.collect(),
    }
}

/// Links to the problem in the exchange of an occurrence.
fn problem_link(finding: &Finding, found: &Occurrence) -> Option<Link> {
    let idx = (found.n? as usize).checked_sub(1)?;
    Some(Link::Trouble(idx, side(finding)))
}

/// Infers from the wording of a finding which side it concerns.
fn side(finding: &Finding) -> Side {
    let is_response = |text: &str| text.contains("response") || text.contains("answer");
    match is_response(finding.kind.name())
        || is_response(&finding.subject)
        || is_response(&finding.detail)
    {
        true => Side::Response,
        false => Side::Request,
    }
}

/// One line per connection, linked to a filter for its exchanges.
fn connections(index: &Index) -> ViewText {
    let mut lines = vec![TextLine::of(
        "\x1b[2mconn  client                 server                 exchanges     to server     to client  lost  retx.  protocol\x1b[0m",
    )];
    for (connection, n) in index.connections().iter().zip(1..) {
        let (to_server, to_client) = (connection.counts.a, connection.counts.b);
        let protocol_label = match (&connection.protocol, connection.tls) {
            (Some(protocol), _) => protocol.to_string(),
            (None, Some(tls)) => format!("Kafka in {tls}, {}% confidence", connection.confidence),
            (None, None) if connection.confidence == 0 => "undetermined".to_owned(),
            (None, None) => format!("Kafka, {}% confidence", connection.confidence),
        };
        let mid_stream = if connection.from_start {
            ""
        } else {
            ", captured mid-stream"
        };
        let text = format!(
            "{n:>4}  {:<21}  {:<21}  {:>9}  {:>12}  {:>12}  {:>4}  {:>5}  {protocol_label}{mid_stream}",
            connection.client.to_string(),
            connection.server.to_string(),
            connection.n_exchanges,
            to_server.bytes,
            to_client.bytes,
            to_server.lost + to_client.lost,
            to_server.retransmits + to_client.retransmits,
        );
        lines.push(match connection.n_exchanges {
            0 => TextLine { text, link: None },
            _ => TextLine::to(text, Link::Filter(format!("connection == {n}"))),
        });
    }
    ViewText {
        title: match index.connections().len() {
            1 => "1 connection: Enter shows its exchanges".to_owned(),
            n => format!("{n} connections: Enter shows their exchanges"),
        },
        lines,
    }
}

fn notes(session: &Session, index: &Index) -> ViewText {
    let left_out = session.capture().skipped_inputs();
    let left_out = left_out.iter().map(Error::skip_note);
    let notes = index.notes().iter().map(ToString::to_string);
    let mut lines: Vec<TextLine> = left_out
        .chain(unresolved_note(index))
        .chain(notes)
        .take(MAX_NOTES)
        .map(|note| TextLine::of(&escape_str(&note)))
        .collect();
    if lines.is_empty() {
        lines.push(TextLine::of("no problems with the capture"));
    }
    ViewText {
        title: "capture notes".to_owned(),
        lines,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn findings_are_cached_per_filter_unless_cancelled() {
        let cache = FindingsCache::default();
        let index = Index::default();
        let mut n_checks = 0;
        let mut lookup = |members: Option<&Vec<u32>>, stopped: bool| {
            cache.findings(&index, members, &|| stopped, || {
                n_checks += 1;
                Vec::new()
            });
            n_checks
        };
        // A cancelled check is repeated.
        assert_eq!(lookup(None, true), 1);
        assert_eq!(lookup(None, false), 2);
        assert_eq!(lookup(None, false), 2);
        assert_eq!(lookup(Some(&vec![1]), false), 3);
        assert_eq!(lookup(Some(&vec![1]), false), 3);
        assert_eq!(lookup(None, false), 4);
    }
}
