//! The results of analyses as text and JSON: statistics, findings and comparisons.

pub(crate) mod changes;
mod cluster;
mod comparison;
mod coverage;
mod difference_json;
mod excerpt;
mod findings;
mod incidents;
mod inline_value;
pub(crate) mod stats;

pub(crate) use cluster::cluster_lines;
pub(crate) use comparison::DifferenceText;
pub(crate) use comparison::{changes_text, encoding_text};
pub use comparison::{differences_text, encoding_changes};
pub(super) use comparison::{facts_text, fitted_side_by_side_text};
pub(crate) use coverage::{coverage_json, coverage_lines, encrypted_share};
pub(crate) use difference_json::{difference_json, difference_path};
pub(crate) use findings::piece_json;
pub(crate) use incidents::cluster_text;
pub(crate) use incidents::{
    LISTED_HOSTS, details_with_place, entries_summary, entries_text, entry_details, entry_headline,
    entry_json, entry_row_json, selection_summary,
};
pub(crate) use stats::{
    AccountBuilder, account_text, changes_table, ending_cells, ending_text, endings_table,
    offsets_table, topic_clients_table, versions_table, waits_table,
};
pub use stats::{
    Glyphs, LineWidth, RowLimit, encrypted_json, encrypted_text, group_json, segment_json,
};
pub(crate) use stats::{TimelineStyle, groups_text, partitions_text, wording};
pub(crate) use stats::{row_json, stalls_text, table_text, total_json, total_text};
