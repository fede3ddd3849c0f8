//! The commands.

mod connect_secrets;
mod diff_captures;
mod diff_deployments;
mod diff_traffic;
mod encode_truncated;
mod exact_bytes;
mod frameworks;
mod inferred_names;
mod large_batches;
mod large_values;
mod left_out;
mod list;
#[cfg(unix)]
mod live_names;
#[cfg(unix)]
mod live_tables;
mod manual_links;
mod many_topics;
mod production;
mod program;
#[cfg(unix)]
mod progress;
mod records_command;
mod transcripts;
mod usage;
mod ways_in;
