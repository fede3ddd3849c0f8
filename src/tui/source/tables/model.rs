//! The content of a table: what a builder produces and the table component shows.
//!
//! All text that is shown must already be escaped, and must not contain SGR sequences.

use std::{ops::Range, sync::Arc};

use super::evidence::EvidenceList;
use crate::analysis::{
    check::SegmentRef,
    stats::{By, settings::Role},
};
use crate::output::render::wording::TextTable;
use crate::protocol::event::Text;
use crate::tui::source::{exchanges::Side, page::PageId};

pub(crate) use super::values::RowValues;
pub(crate) use crate::output::render::wording::cells::{
    Sizing, SortKey, TableCell, TableColumn, Tone,
};

/// Identifies a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TableId {
    Findings,
    Stats(By),
    /// Which clients use which API versions.
    Versions,
    /// How each client with this role is configured.
    Settings(Role),
    /// What changed in the traffic.
    Changes,
    /// A table about the topic with this name.
    Topic(String, TopicTable),
    Groups,
    /// The rebalances of the group with this id.
    Group(String),
    /// The timeline of the group with this id.
    GroupEvents(String),
    Transactions,
    /// The events of a transactional id: of the transaction at index `nth`, or all.
    Transaction {
        cluster: usize,
        id: String,
        nth: Option<usize>,
    },
    /// The sequence faults of the producer that has one in exchange `n`. Its id is unique only
    /// within a cluster.
    ProducerFaults {
        id: i64,
        n: u32,
    },
    Connections,
    /// TCP segments, in capture order.
    Segments(SegmentScope),
    /// The fields in which two messages differ. The comparison supplies the rows.
    Differences,
    /// The evidence of a finding, whose row supplies the rows.
    Evidence,
    Apis,
    Errors,
}

/// What a table says about a topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TopicTable {
    Partitions,
    Offsets,
    Clients,
    Codecs,
}

/// Which TCP segments a table lists. Exchange indexes are zero-based.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SegmentScope {
    /// Those that carry a message, and those of its connection in between and just before.
    Message(usize, Side),
    /// Those of the connection with this one-based number.
    Connection {
        number: u32,
        /// The message whose first segment is selected.
        selected: Option<(usize, Side)>,
    },
    /// Those of the connection of the packet with this number, which is selected.
    Packet(u64),
    /// Likewise, for the packet that a piece of evidence points at.
    Evidence(SegmentRef),
}

impl TableId {
    /// Whether the table is independent of the capture, and so never needs a refresh.
    pub(crate) fn is_reference(&self) -> bool {
        matches!(self, TableId::Apis | TableId::Errors)
    }

    pub(crate) fn is_statistics(&self) -> bool {
        matches!(
            self,
            TableId::Stats(_) | TableId::Versions | TableId::Settings(_) | TableId::Changes
        )
    }

    /// Whether the table is shown above the tree and the grid, which follow its selection.
    pub(crate) fn is_linked(&self) -> bool {
        matches!(self, TableId::Segments(_)) || self.is_supplied()
    }

    /// Whether whoever opens the table supplies its rows, so that no task builds them.
    pub(crate) fn is_supplied(&self) -> bool {
        matches!(self, TableId::Differences | TableId::Evidence)
    }

    /// The alternatives that Tab cycles through, including this table, each with a short label.
    /// Empty if there are none.
    pub(crate) fn siblings(&self) -> Vec<(&'static str, TableId)> {
        match self {
            _ if self.is_statistics() => vec![
                ("API", TableId::Stats(By::Api)),
                ("client", TableId::Stats(By::Client)),
                ("topic", TableId::Stats(By::Topic)),
                ("broker", TableId::Stats(By::Server)),
                ("host", TableId::Stats(By::Host)),
                ("error", TableId::Stats(By::Error)),
                ("time", TableId::Stats(By::Time)),
                ("version", TableId::Versions),
                ("producers", TableId::Settings(Role::Producer)),
                ("consumers", TableId::Settings(Role::Consumer)),
                ("members", TableId::Settings(Role::Member)),
                ("others", TableId::Settings(Role::Other)),
                ("changes", TableId::Changes),
            ],
            TableId::Topic(name, _) => {
                let table = |table| TableId::Topic(name.clone(), table);
                vec![
                    ("partitions", table(TopicTable::Partitions)),
                    ("offsets", table(TopicTable::Offsets)),
                    ("clients", table(TopicTable::Clients)),
                    ("codecs", table(TopicTable::Codecs)),
                ]
            }
            TableId::Group(id) | TableId::GroupEvents(id) => vec![
                ("rebalances", TableId::Group(id.clone())),
                ("events", TableId::GroupEvents(id.clone())),
            ],
            TableId::Apis | TableId::Errors => {
                vec![("APIs", TableId::Apis), ("errors", TableId::Errors)]
            }
            _ => Vec::new(),
        }
    }
}

/// A built table.
#[derive(Clone, Debug, Default)]
pub(crate) struct TableData {
    /// For example `3 groups`. The component appends the filter and the position.
    pub title: Text,
    /// A column whose cells are all empty is hidden.
    pub columns: Vec<TableColumn>,
    pub rows: Vec<TableRow>,
    /// The column that `rows` are initially sorted by; `None` keeps them as built.
    pub sort: Option<SortOrder>,
    /// The column whose text is a bar, which draws the figure that the rows are sorted by, or else its
    /// own sort key.
    pub bar_column: Option<usize>,
    /// The row that is selected at first, as an index into `rows`; `None` for the top one.
    pub initial_row: Option<usize>,
    /// Lines above the table and its timeline, as far as there is room.
    pub preface: Vec<String>,
    /// A caveat about the whole table, shown above the details.
    pub note: Option<String>,
    /// Shown instead of the rows if there are none.
    pub placeholder: String,
}

/// The column that a table is sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SortOrder {
    pub column: usize,
    pub is_descending: bool,
}

/// A row, with one cell for each column.
#[derive(Clone, Debug, Default)]
pub(crate) struct TableRow {
    /// Identifies the row across refreshes, so that it stays selected. It is not shown.
    pub id: String,
    pub cells: Vec<TableCell>,
    /// What is saved, and copied as JSON.
    pub values: RowValues,
    /// Shown below the table while the row is selected, most important first: about eight lines
    /// fit at 80x24.
    pub details: Vec<Detail>,
    /// How many of the details get their lines before a timeline or further rows do.
    pub n_essential: usize,
    /// What Enter opens.
    pub target: Option<RowTarget>,
    /// For a TCP segment, the parts of messages in it, in stream order.
    pub carried: Vec<CarriedBytes>,
    /// For a connection or a TCP segment, the one-based number of the connection.
    pub connection: Option<u32>,
    /// For a transaction or a producer, the filter that selects its records.
    pub records: Option<String>,
    /// For an API, the numbers of the KIPs that changed it.
    pub kips: Vec<u16>,
}

impl TableRow {
    /// Whether a cell has the lower-case text `wanted`, or that names one of its KIPs.
    pub(crate) fn has_text(&self, wanted: &str) -> bool {
        kip_number(wanted).is_some_and(|kip| self.kips.contains(&kip))
            || self.cells.iter().any(|cell| cell.text.to_lowercase().contains(wanted))
    }
}

/// The number in `KIP-320`, `kip 320` or `KIP320`.
pub(crate) fn kip_number(text: &str) -> Option<u16> {
    let (name, number) = text.split_at_checked("KIP".len())?;
    if name.eq_ignore_ascii_case("KIP") {
        number.trim_start_matches(['-', ' ']).parse().ok()
    } else {
        None
    }
}

/// The part of a message that a TCP segment carries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CarriedBytes {
    /// The zero-based index of the exchange.
    pub exchange: usize,
    pub side: Side,
    /// Offsets in the message, as the grid shows them.
    pub range: Range<usize>,
}

/// A paragraph about the selected row, which the component wraps.
#[derive(Clone, Debug, Default)]
pub(crate) struct Detail {
    /// A word in the left margin, such as `fix`; may be empty.
    pub label: String,
    pub text: String,
    pub tone: Tone,
    /// If it is a line of a table, that table and its cells, which are fitted instead of wrapped.
    pub row: Option<(Arc<TextTable>, Vec<TableCell>)>,
}

impl Detail {
    pub(crate) fn new(label: impl Into<String>, text: impl Into<String>) -> Detail {
        Detail { label: label.into(), text: text.into(), ..Detail::default() }
    }

    pub(crate) fn toned(self, tone: Tone) -> Detail {
        Detail { tone, ..self }
    }
}

/// What Enter opens on a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RowTarget {
    /// The list, restricted to these exchanges.
    Exchanges(ExchangeSet),
    /// The list with this filter, combined with the one that the table was built with.
    Filter(String),
    Table(TableId),
    Evidence(Arc<EvidenceList>),
    Page(PageId),
}

/// The exchanges that a row summarises.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ExchangeSet {
    /// Names the set in the title of the list, for example `rebalance 3 of ck-group`.
    pub label: String,
    /// Zero-based indexes, ascending and distinct.
    pub members: Arc<Vec<u32>>,
    /// The zero-based index of the exchange to select; `None` for the first.
    pub selected: Option<u32>,
    /// The side whose worst problem to select; `None` leaves the cursor alone.
    pub problem_side: Option<Side>,
}

impl ExchangeSet {
    /// The exchanges with these one-based numbers, given in any order.
    pub(crate) fn of_numbers(
        label: impl Into<String>,
        numbers: impl IntoIterator<Item = u32>,
    ) -> ExchangeSet {
        let members = numbers.into_iter().filter_map(|n| n.checked_sub(1));
        let mut members: Vec<u32> = members.collect();
        members.sort_unstable();
        members.dedup();
        ExchangeSet { label: label.into(), members: Arc::new(members), ..ExchangeSet::default() }
    }

    /// Selects the exchange with the one-based number `n`.
    pub(crate) fn selecting(self, n: u32) -> ExchangeSet {
        ExchangeSet { selected: n.checked_sub(1), ..self }
    }
}
