//! Captures and a broker's files to their messages.

mod dump_log_segments;
mod id_resolution;
mod index_files;
mod large_fetches;
mod live_window;
mod log_segments;
mod partitions;
mod repeated_metadata;
mod tcp_segments;
