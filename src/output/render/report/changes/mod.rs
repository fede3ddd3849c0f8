//! The report of `diff` on captures: what changed in the traffic, and how the messages differ.

mod messages;
mod sections;
mod traffic;
mod traffic_json;

pub(crate) use messages::{difference_example, message_summary_text};
pub(crate) use sections::ReportStyle;
pub(crate) use traffic::{ChangeText, caveats, side_text, traffic_text};
pub(crate) use traffic_json::change_json;
