//! The data that the TUI shows: the [`Exchanges`] trait and its implementations for a capture session
//! and for no capture. Nothing here knows about the screen.

mod capture_views;
mod empty;
mod exchanges;
mod paste;
mod pattern;
mod query;
mod reference_views;
mod session;
mod stats_filter;
mod view;

pub use empty::EmptySource;
pub use exchanges::{DecodedMessage, Exchanges, Row, SeekOrigin, Side, Status, Step, Target};
pub use paste::messages_in;
pub(super) use paste::{SIZED_TOKEN_FLAGS, flags_of, with_flags};
pub(super) use pattern::MAX_MATCHES;
pub use pattern::{Hit, MatchCount, Pattern};
pub use query::{Query, QueryResult};
pub use session::SessionSource;
pub use view::{Link, TextLine, View, ViewText};
