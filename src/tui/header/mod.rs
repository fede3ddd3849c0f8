//! The rows at the top of the screen: the tab bar, and a summary of errors, findings and traffic.

mod sparkline;
mod summary;
mod tab_bar;
mod traffic_counter;

pub(super) use summary::{Summary, SummaryClick};
pub(super) use tab_bar::TabBar;
pub(super) use traffic_counter::TrafficCounter;
