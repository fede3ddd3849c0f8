//! Builders, drivers and checkers that several tests share.

pub(crate) mod audit;
pub(crate) mod batch_builder;
pub(crate) mod capture_builder;
pub(crate) mod chromium;
pub(crate) mod corruptions;
pub(crate) mod encoder_bugs;
pub(crate) mod export;
pub(crate) mod filter;
pub(crate) mod full_fetch;
pub(crate) mod html_checker;
pub(crate) mod id_traffic;
#[cfg(unix)]
pub(crate) mod live_terminal;
pub(crate) mod network_scene;
pub(crate) mod parquet;
pub(crate) mod payload;
pub(crate) mod planted_mistakes;
pub(crate) mod planted_secrets;
pub(crate) mod program;
pub(crate) mod pty;
pub(crate) mod raised;
pub(crate) mod random;
pub(crate) mod recording;
pub(crate) mod records;
pub(crate) mod sound_answers;
pub(crate) mod sweep;
pub(crate) mod timed_capture;
pub(crate) mod tls_fixtures;
pub(crate) mod tui_session;
pub(crate) mod tui_shop;
pub(crate) mod tui_tree;
pub(crate) mod tui_workload;
pub(crate) mod vectors;
