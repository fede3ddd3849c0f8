//! Horizontal layout of the exchange list's columns.
//!
//! When the list is not scrolled, low-priority columns are hidden and wide ones shrink to fit, and
//! spare width goes to truncated columns. The time has microseconds only if nothing is hidden or cut.
//! When it is scrolled, every column has its natural width and the first column stays pinned.

use super::column::{CellSource, ListColumn, REDUNDANT_PRIORITY};
use crate::analysis::{model::ExchangeField, query::INFO};
use crate::output::render::{ColumnWidth, Growth, fit_columns};

/// Cells between two columns. Beside `info`, it is one less if that keeps the version or client id.
const GAP: usize = 2;

/// The width beyond which a short client id grows only after `info` has its preferred width.
const CLIENT_ID_BESIDE_INFO: usize = 14;

/// A terminal of 120 columns has this many beside the marks and the scrollbar. From there on, a shared
/// client id has the end of its host, in at least the second width, as in `consumer-1@…176.238`.
const MIN_WIDTH_FOR_HOSTS: usize = 117;
const CLIENT_ID_WITH_HOST: usize = 19;

/// The version is hidden just before the client id.
const VERSION_PRIORITY_BESIDE_INFO: u8 = 4;

/// The width that `info` gets before long names grow, and before the columns that repeat it appear.
const AMPLE_INFO_WIDTH: usize = 80;

/// Likewise if topics have long names: 50 cells for one, and the rest for a write's count and offset.
const AMPLE_INFO_WIDTH_FOR_LONG_NAMES: usize = 100;
const MAX_SHORT_TOPIC_WIDTH: usize = 28;

/// Beside the broker's id, the server's address is hidden before the client's.
const SERVER_PRIORITY_BESIDE_BROKER: u8 = 11;

/// From this width, the cell of an unknown broker has room for the end of its address, `…214:9092`.
const MIN_WIDTH_FOR_SERVER_ENDS: usize = 160;
const SERVER_END_WIDTH: usize = 10;

/// The width up to which other columns grow before `info` exceeds its preferred width.
const SHORT_CELL_WIDTH: usize = 22;

/// Cells before the first column, for the mark of a row's state.
const MARK_WIDTH: usize = 1;

/// A visible column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct VisibleColumn {
    /// Index into the list's columns.
    pub idx: usize,
    /// Offset from the left edge of the pane.
    pub x: usize,
    pub width: usize,
}

/// The visible columns.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ColumnLayout {
    pub columns: Vec<VisibleColumn>,
    /// Cells between two columns.
    gap: usize,
    /// Whether columns are scrolled out on the left, after the pinned first one.
    pub has_more_left: bool,
    pub has_more_right: bool,
    /// Whether a client id that hosts share has the end of its host.
    pub shows_hosts: bool,
    /// Whether the end of a server's address stands in for an unknown broker id.
    pub shows_server_ends: bool,
}

impl ColumnLayout {
    /// Lays `all` out in `width` cells, skipping `scroll` columns after the first if given.
    pub(crate) fn new(
        all: &[ListColumn],
        scroll: Option<usize>,
        width: usize,
        sorted: &str,
        widest_shared_id: usize,
    ) -> ColumnLayout {
        let width = width.saturating_sub(MARK_WIDTH);
        let shared = if width >= MIN_WIDTH_FOR_HOSTS { widest_shared_id } else { 0 };
        let mut layout = match scroll {
            None => fitted(all, width, sorted, shared),
            Some(skipped) => scrolled(all, skipped, width),
        };
        layout.columns.iter_mut().for_each(|column| column.x += MARK_WIDTH);
        layout
    }

    /// Whether a column is visible and not clipped by scrolling.
    pub(crate) fn shows(&self, idx: usize, natural: usize) -> bool {
        let mut columns = self.columns.iter();
        columns
            .any(|visible| visible.idx == idx && (!self.is_scrolled() || visible.width == natural))
    }

    fn is_scrolled(&self) -> bool {
        self.has_more_left
    }

    /// The column at offset `x` in the pane.
    pub(crate) fn at(&self, x: usize) -> Option<&VisibleColumn> {
        let mut columns = self.columns.iter();
        columns.find(|visible| (visible.x..visible.x + visible.width).contains(&x))
    }

    /// The column whose right-hand gap is at offset `x` in the pane.
    pub(crate) fn boundary_at(&self, x: usize) -> Option<&VisibleColumn> {
        let mut columns = self.columns.iter();
        columns.find(|visible| {
            let end = visible.x + visible.width;
            (end..end + self.gap).contains(&x)
        })
    }
}

/// Assigns offsets to `(index, width)` pairs from left to right.
fn assign_offsets(columns: impl Iterator<Item = (usize, usize)>, gap: usize) -> Vec<VisibleColumn> {
    let mut x = 0;
    columns
        .map(|(idx, width)| {
            let visible = VisibleColumn { idx, x, width };
            x += width + gap;
            visible
        })
        .collect()
}

/// Fits the columns into `available` cells.
fn fitted(
    all: &[ListColumn],
    available: usize,
    sorted: &str,
    widest_shared_id: usize,
) -> ColumnLayout {
    let mut widths = Vec::from_iter(all.iter().map(ListColumn::widths));
    for (column, width) in all.iter().zip(&mut widths) {
        let lacks_some_ids =
            column.is_broker() && column.content.widest > 0 && column.has_empty_cell;
        if lacks_some_ids && column.width.is_none() && available >= MIN_WIDTH_FOR_SERVER_ENDS {
            width.min = width.min.max(SERVER_END_WIDTH);
            width.full = width.full.max(width.min);
        }
    }
    let has_info = all.iter().any(|column| column.name == INFO);
    let wanted = all.iter().zip(&widths).map(|(it, width)| {
        if it.name == INFO { width.full.min(AMPLE_INFO_WIDTH) } else { width.full }
    });
    let is_tight = wanted.map(|width| width + GAP).sum::<usize>() > available + GAP;
    for (column, width) in all.iter().zip(&mut widths) {
        if is_tight && column.is(ExchangeField::Time) {
            width.full = width.preferred;
        }
        if has_info && column.repeats_info() {
            (width.hide_rank, width.yields_to) = (REDUNDANT_PRIORITY, Growth::Preferred);
        }
        // The title of the tree has the version too.
        if has_info && column.is(ExchangeField::Version) {
            width.hide_rank = VERSION_PRIORITY_BESIDE_INFO;
        }
        if has_info && column.is(ExchangeField::ClientId) && column.width.is_none() {
            let limit = column.content.name_width(available, 0).max(CLIENT_ID_BESIDE_INFO);
            width.preferred = width.preferred.min(limit);
        }
        if column.is(ExchangeField::ClientId) && column.width.is_none() {
            width.min = width.min.max(widest_shared_id.min(CLIENT_ID_WITH_HOST));
            let with_host = widest_shared_id.min(available / 6).min(SHORT_CELL_WIDTH);
            width.preferred = width.preferred.max(width.min).max(with_host);
            width.full = width.full.max(widest_shared_id);
        }
    }
    let has_elastic_info = all.iter().any(|it| it.name == INFO && it.width.is_none());
    if has_elastic_info {
        yield_to_info(all, &mut widths);
    }
    for (column, width) in all.iter().zip(&mut widths) {
        if column.is_pinned || column.is_named(sorted) {
            width.hide_rank = 0;
        }
    }
    let essential = widths.iter().filter(|it| it.hide_rank <= VERSION_PRIORITY_BESIDE_INFO);
    let needed: usize = essential.map(|it| it.min + GAP).sum();
    let is_narrow = has_elastic_info && needed > available + GAP;
    for (column, width) in all.iter().zip(&mut widths) {
        if is_narrow && column.name != INFO {
            width.preferred = width.min;
        }
    }
    let gap = GAP - usize::from(is_narrow);
    let shown = fit_columns(&widths, gap, available);
    let columns = assign_offsets(shown.into_iter(), gap);
    let is_server =
        |it: &VisibleColumn| all.get(it.idx).is_some_and(|it| it.is(ExchangeField::Server));
    let end = columns.last().map_or(0, |last| last.x + last.width);
    ColumnLayout {
        gap,
        shows_hosts: widest_shared_id > 0,
        shows_server_ends: available >= MIN_WIDTH_FOR_SERVER_ENDS && !columns.iter().any(is_server),
        has_more_left: false,
        has_more_right: columns.len() < all.len() || end > available,
        columns,
    }
}

/// Lets `info` become ample before long names grow, and before a column that adds little appears.
fn yield_to_info(all: &[ListColumn], widths: &mut [ColumnWidth]) {
    let knows_broker =
        all.iter().any(|it| it.source == CellSource::Broker && it.content.widest > 0);
    let has_long_topics = all.iter().any(|it| it.longest_topic > MAX_SHORT_TOPIC_WIDTH);
    let ample_info =
        if has_long_topics { AMPLE_INFO_WIDTH_FOR_LONG_NAMES } else { AMPLE_INFO_WIDTH };
    for (column, width) in all.iter().zip(widths) {
        width.ample =
            width.full.min(if column.name == INFO { ample_info } else { SHORT_CELL_WIDTH });
        let repeats_broker = column.is(ExchangeField::Server) && knows_broker;
        if repeats_broker {
            width.hide_rank = SERVER_PRIORITY_BESIDE_BROKER;
        }
        if repeats_broker
            || column.repeats_info()
            || column.source == CellSource::Broker && !knows_broker
            || column.is(ExchangeField::Client) && has_long_topics
        {
            width.yields_to = Growth::Ample;
        }
    }
}

/// The first column, then as many as fit of those after the next `skipped`.
fn scrolled(all: &[ListColumn], skipped: usize, available: usize) -> ColumnLayout {
    let numbered = all.iter().map(ListColumn::natural_width).enumerate();
    let shown = numbered.filter(|&(idx, _)| idx == 0 || idx > skipped);
    let mut columns = assign_offsets(shown, GAP);
    columns.retain(|visible| visible.x < available);
    let mut is_clipped = columns.last().is_none_or(|last| last.idx + 1 < all.len());
    if let Some(last) = columns.last_mut()
        && last.x + last.width > available
    {
        last.width = available - last.x;
        is_clipped = true;
    }
    ColumnLayout {
        columns,
        gap: GAP,
        shows_hosts: false,
        shows_server_ends: false,
        has_more_left: true,
        has_more_right: is_clipped,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::{Row, list::Columns};

    fn columns(list: &str) -> Columns {
        let names: Vec<String> = list.split(',').map(str::to_owned).collect();
        Columns::parse(&names, &Columns::default()).unwrap()
    }

    fn shown(layout: &ColumnLayout) -> Vec<(usize, usize)> {
        let columns = layout.columns.iter();
        columns.map(|visible| (visible.idx, visible.width)).collect()
    }

    #[test]
    fn hidden_columns_are_reachable_by_scrolling() {
        let columns = columns("n:5,client:20,api:18,v:2,error:14");
        let layout = fitted(columns.all(), 80, "", 0);
        assert_eq!(shown(&layout), [(0, 5), (1, 20), (2, 18), (3, 2), (4, 14)]);
        assert!(!layout.has_more_right);
        let layout = fitted(columns.all(), 50, "", 0);
        assert_eq!(shown(&layout), [(0, 5), (2, 18), (3, 2), (4, 14)]);
        assert!(layout.has_more_right);
        let layout = scrolled(columns.all(), 0, 49);
        assert_eq!(shown(&layout), [(0, 5), (1, 20), (2, 18)]);
        assert!(layout.has_more_right && layout.shows(2, 18));
        // The last visible column is clipped.
        let layout = scrolled(columns.all(), 1, 40);
        assert_eq!(shown(&layout), [(0, 5), (2, 18), (3, 2), (4, 9)]);
        assert!(layout.has_more_right && !layout.shows(4, 14));
        let layout = scrolled(columns.all(), 2, 40);
        assert!(!layout.has_more_right && layout.shows(4, 14));
    }

    #[test]
    fn spare_width_goes_to_truncated_columns() {
        let mut columns = columns("n:5,api:18,topics,error:14");
        let topics = "t".repeat(50);
        columns.observe_rows(&[Row::default()
            .with(ExchangeField::Topics, &topics)
            .with(ExchangeField::N, "1")
            .with(ExchangeField::Api, "Fetch")
            .with(ExchangeField::Errors, "CORRUPT_MESSAGE")]);
        let topics = |available| shown(&fitted(columns.all(), available, "", 0))[2].1;
        // The three fixed-width columns and three gaps.
        let others = 5 + 18 + 14 + 3 * GAP;
        assert_eq!(topics(others + 20), 20);
        assert_eq!(topics(others + 35), 35);
        assert_eq!(topics(others + 80), 50);
    }

    #[test]
    fn gap_after_a_column_is_its_drag_handle() {
        let layout = fitted(columns("n:5,api:10").all(), 80, "", 0);
        assert_eq!(layout.at(4).map(|visible| visible.idx), Some(0));
        assert_eq!(layout.at(5), None);
        assert_eq!(layout.boundary_at(5).map(|visible| visible.idx), Some(0));
        assert_eq!(layout.boundary_at(6).map(|visible| visible.idx), Some(0));
        assert_eq!(layout.boundary_at(7), None);
        assert_eq!(layout.boundary_at(17).map(|visible| visible.idx), Some(1));
    }
}
