//! Filters, statistics and findings.

mod applications;
mod check;
mod check_report;
mod clients;
mod connection_ends;
mod entities;
mod evidence;
mod excerpts;
mod exchange_fields;
mod figures;
mod filter;
mod finding_context;
mod finding_invariance;
mod groups;
mod host_names;
mod incident_recordings;
mod info;
mod info_outcomes;
mod narrowing;
mod offset_flow;
mod refusals;
mod stats;
mod stats_latency;
mod timeline;
mod two_clusters;
mod waits;
