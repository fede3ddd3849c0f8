//! The commands.

mod frameworks;
mod large_batches;
mod list;
mod program;
mod records_command;
mod transcripts;
mod usage;
