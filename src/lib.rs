//! A Kafka protocol dissector: it reassembles requests and responses from packet captures or hex
//! text, and gives the offset, size and value of every field.
//!
//! - [`Trace`] opens captures and iterates over their [`Exchange`]s.
//! - [`decode_text`] and [`decode_bytes`] decode messages from any other source.
//! - Both produce [`Message`]s, with [`Field`]s and [`Problem`]s.
//!
//! ```
//! use kafscope::{Filter, OpenOptions, Trace, Value};
//!
//! let trace = Trace::open(["samples/cluster.pcap.zst"], &OpenOptions::new())?;
//! let failed = Filter::parse("api == 'CreateTopics' && errors.size() > 0")?;
//! let exchange = trace.matching(&failed).next().unwrap();
//! assert_eq!(exchange.errors(), ["TOPIC_ALREADY_EXISTS"]);
//!
//! let response = exchange.response().unwrap();
//! let name = response.field("Topics[0].Name").unwrap();
//! assert_eq!(name.value(), Some(Value::String("orders".into())));
//! println!("{response}"); // the object tree and hex grid
//! # Ok::<(), kafscope::Error>(())
//! ```
//!
//! Malformed traffic never causes an [`Error`] or a panic; it is reported as [`Problem`]s.
//!
//! The modules below the crate root are the program's layers (see `docs/ARCHITECTURE.md`). They are
//! hidden from this documentation, and stay public for code written against release 0.1.0.

#[cfg(feature = "fuzzing")]
#[doc(hidden)]
pub use api::fuzzing;
pub use api::{
    DecodeOptions, Error, ErrorKind, Exchange, Field, Filter, Message, OpenOptions, Paste, Problem,
    Severity, Trace, Value, decode_bytes, decode_text,
};

mod annotate;
#[warn(missing_docs)]
mod api;
mod files;
mod log_segment;
mod model;
mod paste;
mod record_scan;
mod redact;
mod value_format;

#[doc(hidden)]
pub mod capture;
#[doc(hidden)]
pub mod check;
#[doc(hidden)]
pub mod cli;
#[doc(hidden)]
pub mod compare;
#[doc(hidden)]
pub mod decode;
#[doc(hidden)]
pub mod encode;
#[doc(hidden)]
pub mod event;
#[doc(hidden)]
pub mod explain;
#[doc(hidden)]
pub mod flow;
#[doc(hidden)]
pub mod hextext;
#[doc(hidden)]
pub mod kafka;
#[doc(hidden)]
pub mod net;
#[doc(hidden)]
pub mod payload;
#[doc(hidden)]
pub mod query;
#[doc(hidden)]
pub mod records;
#[doc(hidden)]
pub mod render;
#[doc(hidden)]
pub mod schema;
#[doc(hidden)]
pub mod session;
#[doc(hidden)]
pub mod site;
#[doc(hidden)]
pub mod stats;
#[doc(hidden)]
pub mod tls;
#[doc(hidden)]
pub mod tree;
#[doc(hidden)]
pub mod tui;
#[doc(hidden)]
pub mod wire;
