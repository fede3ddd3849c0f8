//! The summary row: counts with their keys, the worst finding and the traffic sparkline.

use std::ops::RangeInclusive;

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Style},
};
use unicode_width::UnicodeWidthStr;

use super::sparkline;
use crate::analysis::check::QUIET;
use crate::analysis::stats::timeline::Timeline;
use crate::analysis::trouble::Counts;
use crate::output::render::{cut_to_width, latency_text};
use crate::protocol::event::{Severity, counted};
use crate::tui::{
    Theme,
    keys::{Action, Key},
    list::Hidden,
    source::{tables::findings::FindingsSummary, traffic::Traffic},
    tab::Tab,
    widgets::{DrawContext, text_at},
};

/// Cells between two items.
const GAP: usize = 2;

/// The sparkline is dropped rather than made narrower than this.
const MIN_SPARKLINE_WIDTH: usize = 20;

/// The text to the left of the sparkline.
const SPARKLINE_LABEL: &str = "requests ";

/// The width of a key after a count, such as ` <e>`.
const KEY_WIDTH: usize = 4;

/// The worst finding is dropped rather than truncated to fewer cells than this.
const MIN_WORST_WIDTH: usize = 10;

/// In fewer cells, a headline has no whole word beside its name.
const MIN_HEADLINE_WIDTH: usize = 20;

/// The worst finding gives way to the sparkline only if it keeps this many cells.
const AMPLE_WORST_WIDTH: usize = 80;

/// From this width, the counts of findings are labelled and the sparkline has its duration.
const WIDE: usize = 110;

/// The state that the summary row displays.
pub(crate) struct Summary<'a> {
    /// Describes an input that is not a capture.
    pub description: Option<String>,
    pub traffic: Option<&'a Traffic>,
    /// The time of the selected exchange.
    pub selected: Option<i64>,
    /// The times that the list is restricted to.
    pub time_range: Option<RangeInclusive<i64>>,
    pub counts: Counts,
    /// The action that leads to the next flagged exchange from the current screen.
    pub next_error: Action,
    pub has_findings_tab: bool,
    /// `None` while the findings are being computed.
    pub findings: Option<&'a FindingsSummary>,
    /// Says when the findings occurred.
    pub timeline: Option<&'a Timeline>,
    pub hidden: Hidden,
    /// Whether the screen is the exchange list, which hides idle exchanges along with routine ones.
    pub is_list: bool,
    /// Whether the counts include exchanges that have left the window.
    pub has_discarded: bool,
}

/// What a click on the summary row asks for.
pub(crate) enum SummaryClick {
    Perform(Action),
    /// Go to a period of the sparkline: its times, and the index of the exchange to select.
    Period(RangeInclusive<i64>, Option<usize>),
}

/// Styled text, and the action that a click on it performs.
struct Item {
    spans: Vec<(String, Style)>,
    action: Option<Action>,
}

impl Item {
    fn text(text: String, style: Style) -> Item {
        Item { spans: vec![(text, style)], action: None }
    }

    /// Appends the key of `action`, if it has one. A sequence such as `] e` would not read as keys.
    fn with_key(mut self, ui: DrawContext<'_>, action: Action) -> Item {
        if let Some(key) = ui.keymap.key_of(action)
            && !matches!(key, Key::Pair(..))
        {
            self.spans.extend([
                (" <".to_owned(), ui.theme.dim()),
                (key.name(), ui.theme.key()),
                (">".to_owned(), ui.theme.dim()),
            ]);
        }
        self.action = Some(action);
        self
    }

    /// The width, including the gap that follows.
    fn width(&self) -> usize {
        let widths = self.spans.iter().map(|(text, _)| text.width());
        widths.sum::<usize>() + GAP
    }
}

impl Summary<'_> {
    pub(crate) fn draw(&self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
        let (items, chart) = self.layout(ui, area);
        let mut x = 1;
        for item in &items {
            for (text, style) in &item.spans {
                let text = cut_to_width(text, usize::from(area.width.saturating_sub(x)));
                x = text_at(buffer, area, x, 0, &text, *style);
            }
            x = x.saturating_add(GAP as u16);
        }
        if let Some(traffic) = self.traffic.filter(|_| !chart.is_empty()) {
            sparkline::draw(ui.theme, traffic, self, chart, buffer);
            let start = chart.x.saturating_sub(area.x + SPARKLINE_LABEL.len() as u16);
            text_at(buffer, area, start, 0, SPARKLINE_LABEL, ui.theme.dim());
            let label = self.duration_label(area);
            text_at(buffer, area, chart.right(), 0, &label, ui.theme.dim());
        }
    }

    /// A click on a count acts as its key. One on the sparkline selects the first error of that
    /// period, or else its first exchange.
    pub(crate) fn click(&self, ui: DrawContext<'_>, area: Rect, x: u16) -> Option<SummaryClick> {
        let (items, chart) = self.layout(ui, area);
        if (chart.x..chart.right()).contains(&x) {
            let periods = self.traffic?.periods(chart.width.into());
            let period = periods.get(usize::from(x - chart.x))?;
            let n = period.first_trouble.or(period.first_error).or(period.first);
            let idx = n.and_then(|n| (n as usize).checked_sub(1));
            return Some(SummaryClick::Period(self.times_at(ui, area, x)?, idx));
        }
        let mut end = 0;
        let item = items.iter().find(|item| {
            end += item.width();
            usize::from(x) < end
        });
        item?.action.map(SummaryClick::Perform)
    }

    /// The times of the sparkline's cell at or nearest to column `x`.
    pub(crate) fn times_at(
        &self,
        ui: DrawContext<'_>,
        area: Rect,
        x: u16,
    ) -> Option<RangeInclusive<i64>> {
        let (_, chart) = self.layout(ui, area);
        let cell = x.saturating_sub(chart.x).min(chart.width.checked_sub(1)?);
        self.traffic?.times_of(cell.into(), chart.width.into())
    }

    /// Whether the findings include a warning or an error. Healthy clusters return error codes too.
    pub(super) fn is_alarming(&self) -> bool {
        self.findings.is_some_and(|it| it.n_errors + it.n_warnings > 0)
    }

    pub(super) fn error_style(&self, theme: Theme) -> Style {
        if self.is_alarming() { theme.error() } else { theme.dim() }
    }

    /// The items from the left, and the area of the sparkline. The counts get their width first,
    /// then the worst finding, and the sparkline what is left.
    fn layout(&self, ui: DrawContext<'_>, area: Rect) -> (Vec<Item>, Rect) {
        let width = usize::from(area.width);
        let description = self.description.clone();
        let mut items = Vec::from_iter(description.map(|text| Item::text(text, ui.theme.dim())));
        let errors = self.errors(ui);
        // The key of the errors depends on the focus, which must not reshape the sparkline.
        let lacks_key =
            errors.as_ref().is_some_and(|it| it.action.is_some() && it.spans.len() == 1);
        items.extend(errors);
        items.extend(self.hidden(ui));
        let encrypted = self.findings.and_then(|findings| findings.encrypted.clone());
        items.extend(encrypted.map(|text| Item::text(text, ui.theme.notice())));
        items.extend(self.finding_counts(ui, width >= WIDE));
        let label = self.duration_label(area).width();
        let free =
            |items: &[Item]| width.saturating_sub(1 + items.iter().map(Item::width).sum::<usize>());
        let reserved = SPARKLINE_LABEL.len() + label + if lacks_key { KEY_WIDTH } else { 0 };
        let worst_width = match free(&items).saturating_sub(reserved + width / 5 + GAP) {
            beside_sparkline @ AMPLE_WORST_WIDTH.. => beside_sparkline,
            _ => free(&items),
        };
        items.extend(self.worst(ui, worst_width));
        let cells = match free(&items).saturating_sub(reserved).min(width * 2 / 5) {
            cells if cells >= MIN_SPARKLINE_WIDTH && self.traffic.is_some() => cells,
            _ => return (items, Rect::default()),
        };
        let chart = Rect {
            x: u16::try_from(width - label - cells).unwrap_or(0),
            width: u16::try_from(cells).unwrap_or(0),
            ..area
        };
        (items, chart)
    }

    fn errors(&self, ui: DrawContext<'_>) -> Option<Item> {
        let traffic = self.traffic?;
        let text = match (self.counts.n_flagged, traffic.n_malformed) {
            (0, _) => return Some(Item::text("0 flagged".to_owned(), ui.theme.dim())),
            (n, 0) => format!("{n} flagged"),
            (n, n_malformed) => format!("{n} flagged, {n_malformed} malformed"),
        };
        let style = self.error_style(ui.theme);
        Some(Item::text(text, style).with_key(ui, self.next_error))
    }

    fn hidden(&self, ui: DrawContext<'_>) -> Option<Item> {
        let hides_copies = self.traffic?.has_relays && self.is_list;
        let n_routine = if self.is_list { self.counts.n_idle } else { self.counts.n_routine };
        let text = match self.hidden {
            Hidden::Nothing => return None,
            Hidden::RoutineByDefault | Hidden::Routine if hides_copies => {
                "routine and relayed hidden".to_owned()
            }
            Hidden::Uneventful if hides_copies => "uneventful and relayed hidden".to_owned(),
            Hidden::RoutineByDefault | Hidden::Routine if self.has_discarded => {
                "routine hidden".to_owned()
            }
            Hidden::RoutineByDefault | Hidden::Routine => format!("{n_routine} routine hidden"),
            Hidden::Uneventful if self.has_discarded => "uneventful hidden".to_owned(),
            Hidden::Uneventful => format!("{} hidden", self.counts.n_uneventful),
        };
        let item = Item::text(text, ui.theme.notice());
        Some(item.with_key(ui, Action::HideRoutine))
    }

    fn finding_counts(&self, ui: DrawContext<'_>, is_wide: bool) -> Option<Item> {
        if !self.has_findings_tab {
            return None;
        }
        let action = Action::Tab(Tab::Findings);
        let Some(findings) = self.findings else {
            return Some(Item::text("checking…".to_owned(), ui.theme.dim()).with_key(ui, action));
        };
        // Notes are not counted: on this screen, the word means those about the capture.
        let counts =
            [(Severity::Error, findings.n_errors), (Severity::Warning, findings.n_warnings)];
        let mut counts = counts.into_iter().filter(|&(_, n)| n > 0).peekable();
        let Some(&(worst, _)) = counts.peek() else {
            let item = match findings.worst {
                Some(_) => Item::text("findings".to_owned(), Style::new()),
                // Without an exchange, there is nothing to call healthy.
                None if self.traffic.is_some_and(|it| it.duration().is_none()) => return None,
                None if findings.encrypted.is_some() => {
                    Item::text("findings".to_owned(), Style::new())
                }
                None => Item::text(QUIET.to_owned(), ui.theme.ansi(Color::Green)),
            };
            return Some(item.with_key(ui, action));
        };
        let label = if is_wide { "findings: " } else { "" };
        let mut item = Item::text(label.to_owned(), Style::new());
        for (severity, n) in counts {
            let separator = if severity == worst { "" } else { ", " };
            item.spans.extend([
                (separator.to_owned(), Style::new()),
                (counted(n, severity.name()), ui.theme.severity(severity)),
            ]);
        }
        Some(item.with_key(ui, action))
    }

    /// The kind and headline of the worst finding, in at most `width` cells.
    fn worst(&self, ui: DrawContext<'_>, width: usize) -> Option<Item> {
        let worst = self.findings?.worst.as_ref()?;
        if !self.has_findings_tab || width < MIN_WORST_WIDTH {
            return None;
        }
        let kind = cut_to_width(worst.kind, width);
        let rest = width.saturating_sub(kind.width());
        let mut item = Item::text(kind, ui.theme.severity(worst.severity));
        if rest >= MIN_HEADLINE_WIDTH.min(worst.headline.width() + 1) {
            let headline = format!(" {}", ui.names.fit(&worst.headline, rest.saturating_sub(1)));
            item.spans.push((headline, Style::new()));
        }
        item.action = Some(Action::Tab(Tab::Findings));
        Some(item)
    }

    /// The text to the right of the sparkline.
    fn duration_label(&self, area: Rect) -> String {
        let duration = self.traffic.and_then(Traffic::duration);
        let Some(nanos) = duration.filter(|_| usize::from(area.width) >= WIDE) else {
            return " ".to_owned();
        };
        match nanos / 1_000_000_000 {
            ..120 => format!(" {} ", latency_text(nanos)),
            seconds @ 120..7_200 => format!(" {} min ", seconds / 60),
            seconds => format!(" {} h ", seconds / 3_600),
        }
    }
}
