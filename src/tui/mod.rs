//! The terminal user interface: an exchange list, an object tree and a hex grid that share one
//! selection.
//!
//! It follows the Elm architecture. [`App::update`] applies a [`Msg`] to the state and returns an
//! [`Effect`], without blocking or doing I/O, and [`draw`] renders the state. Slow work is a [`Task`],
//! which runs on the thread of its [`Lane`] and reports with further messages. Data comes from an
//! [`Exchanges`] implementation.
//!
//! | Module | Responsibility |
//! |---|---|
//! | `runtime` | The event loop and worker threads; the only code that touches the terminal |
//! | `app` | Routes messages to the top view, opens and closes views, and runs the dialogues |
//! | `views` | The screens, each with its own state, keys, hints and drawing, and their stack |
//! | `shared`, `layers`, `live` | The state that all views share |
//! | `header`, `list`, `message`, `pastes`, `records`, `reference`, `comparison`, `evidence`, `tcp_segments`, `tables`, `timeline`, `pager`, `overlay`, `prompt`, `search`, `export`, `layout` | The components of which views are made |
//! | `source` | The capture or reference data that the components show |
//! | `effect`, `task`, `launch` | The messages, effects and tasks exchanged with the runtime, and what it starts from |
//! | `keys`, `tab`, `theme`, `colour`, `config`, `history`, `widgets` | Settings and drawing primitives |

mod app;
mod colour;
mod comparison;
mod config;
mod effect;
mod evidence;
mod export;
mod header;
mod history;
mod keys;
mod launch;
mod layers;
mod layout;
mod list;
mod live;
mod message;
mod overlay;
mod pager;
mod pastes;
mod prompt;
mod records;
mod reference;
mod runtime;
mod search;
mod shared;
mod source;
mod suggest;
mod tab;
mod tables;
mod task;
mod tcp_segments;
mod theme;
mod timeline;
mod views;
mod widgets;

pub use app::{App, draw};
pub use colour::TerminalColours;
pub use config::Config;
pub use effect::{Effect, Msg};
#[cfg(feature = "internals")]
pub use export::Existing;
pub use export::SaveRequest;
pub use history::History;
pub use launch::Ended;
pub(crate) use launch::{Colours, Conclusion, Launch, ListedContent, ListedInput, Opened, Opener};
pub use layout::Pane;
pub use list::Bookmarks;
pub use pastes::{PastedHit, PastedSearch};
#[cfg(feature = "internals")]
pub use runtime::perform;
pub(crate) use runtime::run;
#[cfg(feature = "internals")]
pub use source::SessionSource;
#[cfg(feature = "internals")]
pub use source::messages_in;
pub(crate) use source::messages_within;
pub use source::{
    DecodedMessage, EmptySource, Exchanges, Hit, MatchCount, Matches, PageId, PageText,
    PasteRequest, Pattern, Query, QueryResult, RereadRequest, Row, SeekOrigin, Side, Skipped,
    Status, Step, Target, TextLine,
};
pub use task::{Lane, Task};
pub use theme::Theme;
