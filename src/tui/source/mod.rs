//! The data that the TUI shows: the [`Exchanges`] trait and its implementations for a capture session,
//! log segments and no capture. Nothing here knows about the screen.

mod batch_columns;
mod empty;
mod exchanges;
mod field_match;
pub(super) mod message_search;
mod messages;
mod page;
mod paste;
mod pasted_input;
mod pattern;
mod query;
mod record_input;
pub(super) mod records;
mod reference_pages;
mod row_info;
pub(super) mod row_search;
mod sampling;
mod segments;
mod session;
mod stats_filter;
pub(super) mod tables;
pub(super) mod traffic;

pub(super) use batch_columns::{BATCH_COLUMNS, BatchColumn};
pub use empty::EmptySource;
pub use exchanges::{DecodedMessage, Exchanges, Row, SeekOrigin, Side, Status, Step, Target};
pub use page::{PageId, PageText, TextLine};
#[cfg(feature = "internals")]
pub use paste::messages_in;
pub(crate) use paste::messages_within;
pub use paste::{PasteRequest, RereadRequest};
pub(super) use paste::{explain_log_numbers, redecode_paste};
pub(super) use pasted_input::PastedInput;
pub(super) use pattern::MAX_MATCHES;
pub use pattern::{Hit, MatchCount, Matches, Pattern, Skipped};
pub(crate) use query::SLOWEST_FIRST;
pub use query::{Query, QueryResult};
pub(super) use reference_pages::{content_links, reference_page};
pub(super) use row_info::RowInfo;
pub(crate) use segments::SegmentSource;
pub use session::SessionSource;
