//! One column of the exchange list: its name, its width and the source of its cells.

use unicode_width::UnicodeWidthStr;

use crate::analysis::model::ExchangeField;
use crate::analysis::query::{Column, INFO, column_names};
use crate::output::render::{ColumnContent, ColumnWidth, Growth, typed_cell};
use crate::protocol::event::Text;
use crate::tui::{Row, source::BatchColumn, suggest::unknown_name};

/// Sizing rules for a default column, whose cells are available in every row without decoding.
pub(crate) struct DefaultColumn {
    pub field: ExchangeField,
    /// The column is hidden rather than made narrower than this.
    min_width: usize,
    /// Optional columns are hidden rather than making this one narrower than this.
    preferred_width: usize,
    /// Maximum automatic width while the list is scrolled sideways.
    max_auto_width: usize,
    /// On a narrow screen, columns with a higher value are hidden first; 0 is never hidden.
    hide_priority: u8,
}

macro_rules! default_columns {
    ($($field:ident $min_width:literal $preferred_width:literal $max_auto_width:literal $hide_priority:literal;)*) => {
        /// The default columns in their default order.
        const DEFAULT_COLUMNS: &[DefaultColumn] = &[$(DefaultColumn {
            field: ExchangeField::$field,
            min_width: $min_width,
            preferred_width: $preferred_width,
            max_auto_width: $max_auto_width,
            hide_priority: $hide_priority,
        }),*];
    };
}

// Field, minimum width, preferred width, maximum automatic width, hide priority. An address is never cut.
default_columns! {
    N 9 9 9 0;
    Time 8 12 15 2;
    Connection 7 7 7 8;
    Client 47 47 47 10;
    Server 47 47 47 9;
    Api 14 18 28 0;
    Version 2 2 4 0;
    ClientId 10 24 72 3;
    Topics 7 10 72 4;
    Bytes 17 17 17 6;
    LatencyMs 11 11 11 1;
    Errors 12 26 42 0;
}

/// The least priority of a default column that is empty: it is hidden before the time and client id.
const EMPTY_PRIORITY: u8 = 5;

/// The priority of a column that adds nothing to the others.
pub(super) const REDUNDANT_PRIORITY: u8 = 12;

/// The name and hide priority of the column of node ids, which follows the server's address.
const BROKER: &str = "broker";
const BROKER_PRIORITY: u8 = 7;

/// The minimum, preferred and largest width of `info`. They do not depend on its cells, which arrive
/// later, so no column moves when they do.
const INFO_WIDTHS: (usize, usize, usize) = (21, 40, 200);

/// Minimum width and maximum automatic width of a computed column.
const COMPUTED_MIN_WIDTH: usize = 8;
const COMPUTED_MAX_AUTO_WIDTH: usize = 32;

/// Smallest width that the user can set. Anything narrower would show only the ellipsis.
pub(crate) const MIN_WIDTH: usize = 2;

/// Largest width that the user can set.
pub(crate) const MAX_WIDTH: usize = 500;

/// The source of a column's cells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CellSource {
    /// Taken from the row. Holds an index into `DEFAULT_COLUMNS`.
    DefaultColumn(usize),
    /// The node id in the row.
    Broker,
    /// Taken from the row of a batch. Holds the index of the cell.
    Batch(usize, &'static BatchColumn),
    /// Computed by a worker thread, which may have to decode the messages.
    Computed { is_number: bool },
}

/// A column of the exchange list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ListColumn {
    /// The column name, which is also its sort key.
    pub name: String,
    pub source: CellSource,
    /// The width set by the user; `None` for automatic.
    pub width: Option<usize>,
    /// Whether the user asked for it, so that it is never hidden.
    pub is_pinned: bool,
    /// The cells that have been measured.
    pub content: ColumnContent,
    /// Whether any of them was empty.
    pub has_empty_cell: bool,
    /// The width of the longest name of a topic in the rows that have been measured.
    pub longest_topic: usize,
    /// In the column of sizes, the most digits before and after the slash.
    size_digits: (usize, usize),
    /// A floor for the user's width, because a truncated exchange number would be misleading.
    width_floor: usize,
}

impl ListColumn {
    fn new(name: &str, source: CellSource) -> ListColumn {
        ListColumn {
            name: name.to_owned(),
            source,
            width: None,
            is_pinned: false,
            content: ColumnContent::default(),
            has_empty_cell: false,
            longest_topic: 0,
            size_digits: (0, 0),
            width_floor: 0,
        }
    }

    /// The columns of exchanges when none are chosen.
    pub(crate) fn defaults() -> Vec<ListColumn> {
        let mut all = Vec::new();
        for (idx, default) in DEFAULT_COLUMNS.iter().enumerate() {
            let source = CellSource::DefaultColumn(idx);
            all.push(ListColumn::new(default.field.short(), source));
            if default.field == ExchangeField::Server {
                all.push(ListColumn::new(BROKER, CellSource::Broker));
            }
        }
        all.push(ListColumn::new(INFO, CellSource::Computed { is_number: false }));
        all
    }

    pub(crate) fn of_batches(idx: usize, column: &'static BatchColumn) -> ListColumn {
        ListColumn::new(column.name, CellSource::Batch(idx, column))
    }

    /// Parses `NAME` or `NAME:WIDTH`.
    ///
    /// # Errors
    /// The column or field path is unknown, or the width is not a number.
    pub(crate) fn parse(text: &str) -> Result<ListColumn, String> {
        let (name, width) = match text.rsplit_once(':') {
            None => (text, None),
            Some((name, width)) => {
                let invalid = || {
                    format!("{width}: invalid width for {name}; expected a number, as in {name}:24")
                };
                let width: usize = width.parse().map_err(|_| invalid())?;
                (name, Some(width.clamp(MIN_WIDTH, MAX_WIDTH)))
            }
        };
        let column = match Column::named(name) {
            Ok(column) => column,
            // Errors in field paths already carry their own suggestions.
            Err(error) if name.contains('.') => return Err(error.to_string()),
            Err(_) => return Err(unknown_name("column", name, column_names())),
        };
        let short = column.field().map_or(name, |field| field.short());
        let mut defaults = ListColumn::defaults().into_iter();
        let is_number = column.is_number();
        let found = defaults.find(|default| default.name == short);
        Ok(ListColumn {
            width,
            ..found.unwrap_or_else(|| ListColumn::new(name, CellSource::Computed { is_number }))
        })
    }

    pub(crate) fn as_default(&self) -> Option<&'static DefaultColumn> {
        match self.source {
            CellSource::DefaultColumn(idx) => DEFAULT_COLUMNS.get(idx),
            CellSource::Broker | CellSource::Batch(..) | CellSource::Computed { .. } => None,
        }
    }

    /// Whether this is the default column of `field`.
    pub(crate) fn is(&self, field: ExchangeField) -> bool {
        self.as_default().is_some_and(|default| default.field == field)
    }

    /// Whether `name` is its name, or the long name of its field.
    pub(crate) fn is_named(&self, name: &str) -> bool {
        self.name == name || self.as_default().is_some_and(|default| default.field.name() == name)
    }

    /// Whether `info` says what this column does.
    pub(crate) fn repeats_info(&self) -> bool {
        self.is(ExchangeField::Topics) || self.is(ExchangeField::Errors)
    }

    pub(crate) fn is_broker(&self) -> bool {
        self.source == CellSource::Broker
    }

    pub(crate) fn is_computed(&self) -> bool {
        matches!(self.source, CellSource::Computed { .. })
    }

    /// The cell in `row`, unless the column is computed.
    pub(crate) fn text<'r>(&self, row: &'r Row) -> Option<&'r str> {
        match self.source {
            CellSource::Batch(idx, _) => Some(row.batch_cell(idx)),
            CellSource::Broker => Some(&row.broker),
            _ => Some(match self.as_default()?.field {
                ExchangeField::Errors if row.text(ExchangeField::Errors).is_empty() => {
                    &row.tcp_analysis
                }
                field => row.text(field),
            }),
        }
    }

    /// Says what the `cell` of this column in `row` is.
    pub(crate) fn typed(&self, cell: &str, row: &Row) -> Text {
        match self.as_default().map(|default| default.field) {
            Some(ExchangeField::Topics) => row.topics.clone(),
            field => typed_cell(field, cell),
        }
    }

    /// The header text. Field paths are shown without their `request.body.` style prefix.
    pub(crate) fn title(&self) -> &str {
        let roots = ["request.body.", "response.body.", "body."];
        let inside = roots.iter().find_map(|root| self.name.strip_prefix(root));
        match self.as_default() {
            Some(default) => default.field.heading(),
            None => inside.unwrap_or(&self.name),
        }
    }

    /// The end of the title that names the field itself.
    fn field_name(&self) -> &str {
        let title = self.title();
        title.rfind('.').and_then(|at| title.get(at..)).unwrap_or(title)
    }

    /// Whether cells are right-aligned.
    pub(crate) fn is_right_aligned(&self) -> bool {
        match self.source {
            CellSource::DefaultColumn(_) => {
                self.as_default().is_some_and(|default| default.field.is_number())
            }
            CellSource::Broker => true,
            CellSource::Batch(_, column) => column.is_number,
            CellSource::Computed { is_number } => is_number,
        }
    }

    /// The width when all columns fit on the screen.
    pub(crate) fn natural_width(&self) -> usize {
        let max_auto_width =
            self.as_default().map_or(COMPUTED_MAX_AUTO_WIDTH, |default| default.max_auto_width);
        let wanted = if self.name == INFO {
            INFO_WIDTHS.1
        } else {
            self.content.widest.max(self.title().width()).min(max_auto_width)
        };
        self.width.map_or(wanted, |width| width.max(self.width_floor))
    }

    /// How the column is fitted to the screen. A width that the user has set is fixed.
    pub(crate) fn widths(&self) -> ColumnWidth {
        let (min, preferred, hide_rank) = match (self.source, self.as_default()) {
            // Most cells of a batch are numbers, which mislead if they are truncated.
            (CellSource::Batch(_, it), _) => (usize::MAX, usize::MAX, it.hide_priority),
            (CellSource::Broker, _) if self.content.widest == 0 => {
                (usize::MAX, usize::MAX, REDUNDANT_PRIORITY)
            }
            (CellSource::Broker, _) => (usize::MAX, usize::MAX, BROKER_PRIORITY),
            (_, Some(it)) if self.content.widest == 0 => {
                (it.min_width, it.preferred_width, it.hide_priority.max(EMPTY_PRIORITY))
            }
            (_, Some(it)) => (it.min_width, it.preferred_width, it.hide_priority),
            (_, None) if self.name == INFO => (INFO_WIDTHS.0, INFO_WIDTHS.1, 0),
            (_, None) => (COMPUTED_MIN_WIDTH, COMPUTED_MIN_WIDTH.max(self.field_name().width()), 0),
        };
        let natural = self.natural_width();
        let widest = if self.name == INFO { INFO_WIDTHS.2 } else { self.content.widest };
        // Aligned slashes use spare room, and hide no column.
        let aligned = self.size_digits.0 + "/".len() + self.size_digits.1;
        let full = widest.max(self.title().width()).max(aligned);
        let unless_set = |width: usize| self.width.map_or(width, |_| natural);
        let is_optional = hide_rank > EMPTY_PRIORITY || self.content.widest == 0;
        ColumnWidth {
            min: unless_set(min.min(natural)),
            preferred: unless_set(preferred.min(natural)),
            ample: unless_set(full),
            full: unless_set(full),
            hide_rank: if self.is_pinned { 0 } else { hide_rank },
            yields_to: if is_optional { Growth::Preferred } else { Growth::Min },
        }
    }

    /// Makes the number column wide enough for exchange numbers up to `max`.
    pub(crate) fn fit_numbers(&mut self, max: usize) {
        if self.is(ExchangeField::N) {
            self.width_floor = max.to_string().len();
            self.content.widest = self.width_floor;
        }
    }

    /// Notes the room that the column of sizes needs to line up the slash of `row` with the others.
    pub(crate) fn observe_sizes(&mut self, row: &Row) {
        if self.sizes(row).is_some() {
            let (new, old) = (row.size_digits(), self.size_digits);
            self.size_digits = (new.0.max(old.0), new.1.max(old.1));
        }
    }

    /// The sizes in `row`, padded so that the slashes line up if `width` has room for that.
    pub(crate) fn aligned_sizes(&self, row: &Row, width: usize) -> Option<String> {
        let (request, response) = self.sizes(row)?;
        let n_digits = self.size_digits.1.min(width.saturating_sub(request.len() + 1));
        Some(format!("{request}/{response:n_digits$}"))
    }

    fn sizes<'r>(&self, row: &'r Row) -> Option<(&'r str, &'r str)> {
        if self.is(ExchangeField::Bytes) { row.sizes() } else { None }
    }

    pub(crate) fn observe_cell(&mut self, text: &Text) {
        self.has_empty_cell |= text.is_empty();
        self.content.add(text);
        self.content.widest = self.content.widest.min(MAX_WIDTH);
    }
}
