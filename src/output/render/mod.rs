//! All output formats: terminal text, JSON, CSV, Parquet, HTML, SVG and Markdown.
//!
//! Invariant: text from the wire passes through `escape` or a format's own quoting before it is
//! shown, so no byte of a capture can control a terminal or inject markup.

#[cfg(feature = "application")]
mod document;
#[cfg(feature = "application")]
mod list;
mod message;
mod names;
#[cfg(feature = "application")]
mod reference;
#[cfg(feature = "application")]
pub(crate) mod report;
mod text;

#[cfg(feature = "application")]
pub use document::{
    Fact, MessageSection, exchange_facts, exchange_title, html, markdown, message_facts, svg,
};
#[cfg(feature = "application")]
pub use list::{
    ColumnCells, ColumnCsv, ColumnLine, ColumnTable, ExchangeJson, ExchangeRow, ExchangeTable,
    ParquetColumns, ParquetFile, ParquetRows, batch_head, batch_row,
};
#[cfg(feature = "application")]
pub(crate) use list::{ExchangeWait, RecordParquet, RecordTable, RecordText};
#[cfg(feature = "application")]
pub(crate) use list::{batch_cells, index_json, index_table, info_forms, typed_cell};
#[cfg(feature = "application")]
pub(crate) use list::{partition_json, stored_batch_json, write_objects_csv};
pub(crate) use message::GridByte;
#[cfg(feature = "application")]
pub use message::provenance;
#[cfg(test)]
pub(crate) use message::sections_up_to;
pub use message::{
    BYTES_PER_ROW, LEGEND, Parts, fitted_grid, label_width, legend, message, object_tree,
};
pub(crate) use message::{CopyRefusal, check_copyable, field_value, reveals_secret};
pub(crate) use message::{
    EQUALS, NeededWidths, RowText, TreeColumn, TreeFormat, ValueText, message_about, number_line,
    problem_label, reading_lines, receiver_lines,
};
pub(crate) use names::{CellRoom, ColumnContent, Names};
#[cfg(feature = "application")]
pub(crate) use names::{NameScan, NameSets};
#[cfg(feature = "application")]
pub use reference::{
    PlanPair, VersionDiff, VersionDiffPart, WireDiagram, definition_text, framed_tree,
    layout_facts, layout_intro, notations, schema_notation, schema_text, smallest_frame,
    smallest_tree, value_notation, version_fact, wire,
};
#[cfg(feature = "application")]
pub(crate) use reference::{
    Prose, StructureLayout, WireBoxes, api_json, embedded_content, embedded_structures, encodings,
    error_json, flexible_from, header_versions, layout_tree,
};
#[cfg(feature = "application")]
pub(crate) use report::stats::{
    AccountTable, Fit, clients, codecs_table, own_settings_table, role_settings_table,
    settings_by_client, settings_table, timeline, transactions_json, transactions_text, values,
};
#[cfg(feature = "application")]
pub(crate) use report::{
    AccountBuilder, account_text, changes_table, cluster_lines, cluster_text, ending_cells,
    ending_text, endings_table, offsets_table, topic_clients_table, versions_table, waits_table,
};
#[cfg(feature = "application")]
pub(crate) use report::{
    DifferenceText, TimelineStyle, coverage_json, coverage_lines, difference_json, difference_path,
    encrypted_share, groups_text, wording,
};
#[cfg(feature = "application")]
pub use report::{
    Glyphs, LineWidth, RowLimit, differences_text, encoding_changes, encrypted_json,
    encrypted_text, group_json, segment_json,
};
#[cfg(feature = "application")]
pub(crate) use report::{changes, row_json};
#[cfg(feature = "application")]
pub(crate) use report::{
    entries_summary, entries_text, entry_details, entry_json, entry_row_json, partitions_text,
    piece_json, selection_summary,
};
#[cfg(feature = "application")]
pub(crate) use report::{stalls_text, table_text, total_json, total_text};
#[cfg(feature = "internals")]
pub use text::csv_text;
pub(crate) use text::{
    ColumnWidth, Growth, cut_between_facts, fit_columns, fitted_width, merged, reflowed,
    truncate_start, wrap_anywhere,
};
pub use text::{
    Markup, Palette, cut_to_width, latency_text, push_json, time_of_day, wrap, write_json,
};
