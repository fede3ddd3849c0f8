//! The commands.

mod connect_secrets;
mod frameworks;
mod inferred_names;
mod large_batches;
mod list;
mod manual_links;
mod production;
mod program;
mod records_command;
mod transcripts;
mod usage;
mod ways_in;
