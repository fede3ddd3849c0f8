//! The columns, cells and phrases of the text reports, for the TUI's tables. All are escaped.

pub(crate) use super::{
    account::AccountTable,
    cells,
    codecs::topic_codecs_table,
    columns::{Figures, PARTITION_STATE, RECORD_BYTES, key_cells, key_columns, quantile},
    duration,
    group_table::{GROUP_COLUMNS, Trouble, by_trouble},
    groups::{
        assigned, epoch_start_text, epoch_term, event_text as group_event, summary as group_summary,
    },
    headline::{excluded_waits, quantiles_text},
    latency,
    offsets::topic_offsets_table,
    segment::{PARTITION_COLUMNS, codecs, partition_cells, segment_lines},
    text_table::{Slot, TextTable},
    topic_clients::clients_table,
    transactions::{
        Known, clients, event_text as transaction_event, fault_text, heading as producer_summary,
        partitions, transaction_details,
    },
    waits::waits_by_server,
};
