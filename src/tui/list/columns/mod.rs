//! The columns of the exchange list: their order, widths and cursor, and a cache of the cells that
//! a worker thread computes.

mod column;
mod info;
mod layout;

use std::collections::HashMap;

use unicode_width::UnicodeWidthStr;

use crate::analysis::{model::ExchangeField as F, query::INFO};
use crate::output::render::cut_to_width;
use crate::protocol::event::Text;
use crate::protocol::schema::ApiKey;
use crate::tui::source::RowInfo;
use crate::tui::{Row, source::BATCH_COLUMNS};

pub(super) use column::ListColumn;
use column::{MAX_WIDTH, MIN_WIDTH};
use info::InfoCache;
pub(crate) use layout::ColumnLayout;

/// Maximum number of cached rows. At 1 kB per row this is a few tens of megabytes.
const MAX_CACHED_ROWS: usize = 20_000;

/// The computed cells of one exchange.
#[derive(Clone, Debug)]
struct ComputedCells {
    /// The message sizes at the time of computation. They change when a response arrives.
    sizes: String,
    /// One cell per computed column, in column order.
    texts: Vec<String>,
}

/// The list's columns and the column cursor.
#[derive(Clone, Debug)]
pub(crate) struct Columns {
    all: Vec<ListColumn>,
    /// The column that the resize and sort keys act on.
    pub cursor: usize,
    /// Columns after the first that are scrolled out; `None` to show whichever columns fit.
    scroll: Option<usize>,
    computed: HashMap<usize, ComputedCells>,
    /// The most recently requested exchanges, with their message sizes.
    requested: Vec<(usize, String)>,
    pub info: InfoCache,
    /// The widest client id with the end of its host; 0 if no id is shared.
    pub widest_shared_id: usize,
}

impl Default for Columns {
    fn default() -> Columns {
        Columns::new(ListColumn::defaults())
    }
}

impl Columns {
    fn new(all: Vec<ListColumn>) -> Columns {
        Columns {
            all,
            cursor: 0,
            scroll: None,
            computed: HashMap::new(),
            requested: Vec::new(),
            info: InfoCache::default(),
            widest_shared_id: 0,
        }
    }

    /// The columns for the batches of `n_partitions` partitions.
    pub(crate) fn for_batches(n_partitions: usize) -> Columns {
        let all = BATCH_COLUMNS.iter().enumerate();
        let shown = all.filter(|(_, column)| column.name != "partition" || n_partitions > 1);
        Columns::new(shown.map(|(idx, column)| ListColumn::of_batches(idx, column)).collect())
    }

    /// Parses a column list. If every name starts with `+` or `-`, the names are added to or
    /// removed from `before`. A column that is added is never hidden, even if `before` has it.
    ///
    /// # Errors
    /// A name is invalid or repeated, or no column remains.
    pub(crate) fn parse(names: &[String], before: &Columns) -> Result<Columns, String> {
        let is_signed = |name: &String| name.starts_with(['+', '-']);
        let mut all = if !names.is_empty() && names.iter().all(is_signed) {
            before.all.clone()
        } else {
            Vec::new()
        };
        for name in names {
            let mut column = ListColumn::parse(name.trim_start_matches(['+', '-']))?;
            column.is_pinned = name.starts_with('+') || column.repeats_info();
            let is_same = |other: &ListColumn| other.name == column.name;
            let existing = all.iter().position(is_same);
            match (name.starts_with('-'), existing) {
                (true, Some(idx)) => drop(all.remove(idx)),
                (true, None) => {
                    return Err(format!("{} is not among the columns", column.name));
                }
                (false, Some(idx)) if name.starts_with('+') => {
                    for existing in all.get_mut(idx).into_iter() {
                        (existing.is_pinned, existing.width) =
                            (true, column.width.or(existing.width));
                    }
                }
                (false, Some(_)) => return Err(format!("{} is listed twice", column.name)),
                (false, None) => all.push(column),
            }
        }
        if all.is_empty() {
            Err("at least one column is required".to_owned())
        } else {
            Ok(Columns::new(all))
        }
    }

    pub(crate) fn all(&self) -> &[ListColumn] {
        &self.all
    }

    /// Lays the columns out in `width` cells. The one named `sorted` is not hidden.
    pub(crate) fn layout(&self, width: usize, sorted: &str) -> ColumnLayout {
        ColumnLayout::new(&self.all, self.scroll, width, sorted, self.widest_shared_id)
    }

    /// The name of the column under the cursor.
    pub(crate) fn cursor_name(&self) -> Option<&str> {
        Some(&self.all.get(self.cursor)?.name)
    }

    /// Moves the cursor and scrolls until its column is visible in `width` cells.
    pub(crate) fn move_cursor(&mut self, by: isize, width: usize, sorted: &str) {
        let last = self.all.len().saturating_sub(1);
        let cursor = self.cursor.saturating_add_signed(by).min(last);
        self.cursor = cursor;
        let Some(natural_width) = self.all.get(cursor).map(ListColumn::natural_width) else {
            return;
        };
        if cursor == 0 {
            self.scroll = None;
            return;
        }
        if self.scroll.is_none() && self.layout(width, sorted).shows(cursor, natural_width) {
            return;
        }
        // Scrolling stops once the column directly follows the pinned first column.
        let start = self.scroll.unwrap_or(0).min(cursor - 1);
        for scroll in start..cursor {
            self.scroll = Some(scroll);
            if self.layout(width, sorted).shows(cursor, natural_width) {
                break;
            }
        }
    }

    /// Applies saved widths to the columns that have none set.
    pub(crate) fn restore_widths(&mut self, width: impl Fn(&str) -> Option<usize>) {
        for column in &mut self.all {
            let before = || Some(width(&column.name)?.clamp(MIN_WIDTH, MAX_WIDTH));
            column.width = column.width.or_else(before);
        }
    }

    /// Makes the number column wide enough for `len` exchanges.
    pub(crate) fn fit_numbers(&mut self, len: usize) {
        self.all.iter_mut().for_each(|column| column.fit_numbers(len));
    }

    /// Returns a column to automatic width. Returns its name if it had a fixed width.
    pub(crate) fn reset_width(&mut self, idx: usize) -> Option<&str> {
        let column = self.all.get_mut(idx)?;
        column.width.take()?;
        Some(&column.name)
    }

    /// Sets a column's width, within limits. Returns its name and the resulting width.
    pub(crate) fn resize(&mut self, idx: usize, width: usize) -> Option<(&str, usize)> {
        let column = self.all.get_mut(idx)?;
        column.width = Some(width.clamp(MIN_WIDTH, MAX_WIDTH));
        let width = column.natural_width();
        Some((&column.name, width))
    }

    /// The width that column `idx` needs for `rows`, each given with its exchange index.
    pub(crate) fn content_width<'a>(
        &self,
        idx: usize,
        rows: impl Iterator<Item = (usize, &'a Row)>,
    ) -> Option<usize> {
        let column = self.all.get(idx)?;
        let widths = rows.map(|(exchange, row)| {
            let text = self.text(idx, exchange, row);
            text.map_or(0, |text| text.width())
        });
        Some(widths.max().unwrap_or(0).max(column.title().width()))
    }

    /// The cell of an exchange in column `idx`; `None` while it is being computed.
    pub(crate) fn text<'a>(&'a self, idx: usize, exchange: usize, row: &'a Row) -> Option<&'a str> {
        let column = self.all.get(idx)?;
        if let Some(text) = column.text(row) {
            return Some(text);
        }
        let is_computed = |column: &&ListColumn| column.is_computed();
        let nth = self.all.iter().take(idx).filter(is_computed).count();
        let computed = self.computed.get(&exchange)?;
        computed.texts.get(nth).map(String::as_str)
    }

    /// The position of `info` among the computed columns; `None` without that column.
    pub(crate) fn info_position(&self) -> Option<usize> {
        self.all.iter().filter(|column| column.is_computed()).position(|it| it.name == INFO)
    }

    /// The forms of an exchange's `info`, longest first. There are none while it is being computed;
    /// `None` without that column.
    pub(crate) fn info_forms(&self, exchange: usize) -> Option<Vec<Text>> {
        let nth = self.info_position()?;
        let text = self.computed.get(&exchange).and_then(|cells| cells.texts.get(nth));
        let forms = self.info.forms(exchange);
        let typed = forms.map(|forms| Vec::from_iter(forms.iter().map(|form| form.text.clone())));
        let mut forms = typed.unwrap_or_else(|| Vec::from_iter(text.map(Text::from)));
        forms.sort_by_key(|form| std::cmp::Reverse(form.len()));
        Some(forms)
    }

    pub(crate) fn store_info(&mut self, rows: Vec<(usize, RowInfo)>) {
        if let Some(column) = self.all.iter_mut().find(|column| column.is(F::Api)) {
            for api in rows.iter().filter_map(|(_, info)| info.guessed_api) {
                column.observe_cell(&guessed_api_cell(api, usize::MAX).into());
            }
        }
        self.info.store(rows);
    }

    /// Widens the automatic widths for `rows`.
    pub(crate) fn observe_rows(&mut self, rows: &[Row]) {
        for column in &mut self.all {
            for row in rows {
                column.observe_cell(&column.typed(column.text(row).unwrap_or_default(), row));
                column.observe_sizes(row);
                column.longest_topic = column.longest_topic.max(row.longest_topic);
                if column.is(F::Errors) {
                    column.observe_cell(&row.tcp_analysis.as_str().into());
                }
            }
        }
    }

    /// The names of the columns that a worker thread computes.
    pub(crate) fn computed_names(&self) -> Vec<String> {
        let computed = self.all.iter().filter(|column| column.is_computed());
        computed.map(|column| column.name.clone()).collect()
    }

    /// The exchanges among `rows` whose cells must be computed; `None` if all are cached or
    /// requested.
    pub(crate) fn missing<'a>(
        &mut self,
        rows: impl Iterator<Item = (usize, &'a Row)>,
    ) -> Option<Vec<usize>> {
        let missing = rows.filter(|(exchange, row)| {
            let computed = self.computed.get(exchange);
            computed.is_none_or(|computed| computed.sizes != row.text(F::Bytes))
        });
        let missing: Vec<(usize, String)> =
            missing.map(|(exchange, row)| (exchange, row.text(F::Bytes).to_owned())).collect();
        if missing.iter().all(|one| self.requested.contains(one)) {
            return None;
        }
        self.requested = missing;
        Some(self.requested.iter().map(|(exchange, _)| *exchange).collect())
    }

    /// Makes the cells be computed again.
    pub(crate) fn forget_cells(&mut self) {
        self.computed.clear();
        self.requested.clear();
        self.info = InfoCache::default();
    }

    /// Stores computed cells, unless the columns have changed since they were requested.
    pub(crate) fn store_cells(&mut self, names: &[String], cells: Vec<(usize, Vec<String>)>) {
        if names != self.computed_names() {
            return;
        }
        if self.computed.len() > MAX_CACHED_ROWS {
            self.computed.clear();
        }
        for (exchange, texts) in cells {
            let computed = self.all.iter_mut().filter(|column| column.is_computed());
            computed.zip(&texts).for_each(|(column, text)| column.observe_cell(&Text::value(text)));
            let requested = self.requested.iter().find(|(requested, _)| *requested == exchange);
            if let Some((_, sizes)) = requested {
                let sizes = sizes.clone();
                self.computed.insert(exchange, ComputedCells { sizes, texts });
            }
        }
    }
}

/// `Fetch?`. The mark of the guess stays if the name is cut to `width`.
pub(super) fn guessed_api_cell(api: ApiKey, width: usize) -> String {
    cut_to_width(&api.to_string(), width.saturating_sub(1)) + "?"
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(columns: &Columns) -> Vec<&str> {
        columns.all().iter().map(|column| column.name.as_str()).collect()
    }

    fn parse(list: &str, before: &Columns) -> Result<Columns, String> {
        let names: Vec<String> = list.split(',').map(str::to_owned).collect();
        Columns::parse(&names, before)
    }

    #[test]
    fn parses_names_widths_and_paths() {
        let default = Columns::default();
        let columns =
            parse("n,latency_ms,api:30,throttle,body.Topics[0].Name:12", &default).unwrap();
        assert_eq!(names(&columns), ["n", "latency", "api", "throttle", "body.Topics[0].Name"]);
        assert_eq!(columns.all()[2].width, Some(30));
        assert_eq!(columns.all()[4].title(), "Topics[0].Name");
        assert_eq!(columns.computed_names(), ["throttle", "body.Topics[0].Name"]);
        let columns = parse("+throttle,-time", &default).unwrap();
        assert_eq!(names(&columns)[..2], ["n", "conn"]);
        assert_eq!(names(&columns).last(), Some(&"throttle"));
    }

    #[test]
    fn invalid_columns_are_explained() {
        let default = Columns::default();
        for (list, expected) in [
            ("tme", "did you mean time?"),
            ("api:wide", "invalid width"),
            ("body.Topics[0].Nam", "Name"),
            ("n,n", "twice"),
            ("-throttle", "not among the columns"),
        ] {
            let error = parse(list, &default).unwrap_err();
            assert!(error.contains(expected), "{list}: {error}");
        }
        let all: Vec<String> = names(&default).iter().map(|name| format!("-{name}")).collect();
        assert!(Columns::parse(&all, &default).unwrap_err().contains("at least one column"));
    }

    #[test]
    fn cells_are_recomputed_only_when_a_response_arrives() {
        let mut columns = parse("n,throttle,api,key", &Columns::default()).unwrap();
        let names = columns.computed_names();
        let row_of = |bytes| Row::default().with(F::Bytes, bytes);
        let (row, answered) = (row_of("53/-"), row_of("53/503"));
        let requested = |columns: &mut Columns, row: &Row| columns.missing([(7, row)].into_iter());
        assert_eq!(requested(&mut columns, &row), Some(vec![7]));
        assert_eq!(requested(&mut columns, &row), None);
        let texts = vec!["5 ms".to_owned(), "18".to_owned()];
        columns.store_cells(&names, vec![(7, texts.clone())]);
        assert_eq!(columns.text(1, 7, &row), Some("5 ms"));
        assert_eq!(columns.text(3, 7, &row), Some("18"));
        assert_eq!(columns.text(3, 8, &row), None);
        assert_eq!(requested(&mut columns, &row), None);
        assert_eq!(requested(&mut columns, &answered), Some(vec![7]));
        // A result for a previous set of columns is ignored.
        columns.store_cells(&["n".to_owned()], vec![(7, vec!["x".to_owned()])]);
        assert_eq!(columns.text(1, 7, &row), Some("5 ms"));
    }
}
