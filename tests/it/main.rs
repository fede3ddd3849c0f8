//! Integration tests of the library and the program.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::unwrap_used
)]

mod apache;
mod architecture;
mod archives;
mod audit;
mod batch_builder;
mod bookmarks;
mod capture_builder;
mod capture_gaps;
mod check;
mod check_report;
mod column_fitting;
mod connection_ends;
mod conversation_dumps;
mod corrupt_messages;
mod diagnosis;
mod diagnosis_cases;
mod diagnosis_injection;
mod diagnosis_inputs;
mod dump_log_segments;
mod encode;
mod entities;
mod error_column;
mod examples;
mod exchange_fields;
mod export;
mod exported_pdus;
mod external_schemas;
mod faulty_peers;
mod field_meanings;
mod filter;
mod fuzz;
mod groups;
mod html_checker;
mod html_chromium;
mod html_overview;
mod id_resolution;
mod identification;
mod imperfect_captures;
mod incident_recordings;
mod index_files;
#[cfg(target_os = "linux")]
mod input_matrix;
mod inputs;
mod internal_topics;
mod json;
mod key_logs;
mod large_batches;
#[path = "../fuzz/layers/mod.rs"]
mod layers;
mod library;
mod line_endings;
mod list;
#[cfg(target_os = "linux")]
mod live_capture;
mod live_window;
mod log_segments;
mod offset_flow;
mod output_files;
mod output_limits;
mod overwrite;
mod parquet;
mod partitions;
mod paste_agreement;
mod paste_evidence;
mod paste_surroundings;
mod payload;
mod program;
mod proxy;
mod pty;
mod records;
mod records_command;
mod records_corrupt;
mod recovery;
mod redaction;
mod reference;
mod screenshots;
mod secret_leaks;
mod secrets;
mod site;
mod stats;
mod stats_latency;
mod tcp_segments;
mod terminal_width;
mod text_inputs;
mod timed_capture;
mod transcripts;
mod tui_columns;
mod tui_completion;
mod tui_editing;
mod tui_header;
mod tui_linked;
mod tui_navigation;
mod tui_paste;
mod tui_pasted_captures;
mod tui_pty;
mod tui_records;
mod tui_rows;
#[cfg(unix)]
mod tui_saving;
mod tui_screens;
mod tui_sizes;
mod tui_table_data;
mod tui_tables;
mod tui_tree;
mod tui_usability;
mod usage;
mod value_formats;
mod vectors;
mod waits;
