//! A Kafka protocol dissector: it reassembles requests and responses from packet captures or hex
//! text, and gives the offset, size and value of every field.
//!
//! - [`Trace`] opens captures and iterates over their [`Exchange`]s.
//! - [`decode_text`] and [`decode_bytes`] decode messages from any other source, and guess their type.
//! - [`decode_request`] and [`decode_response`] read one frame strictly, for the tests of a client.
//! - All produce [`Message`]s, with [`Field`]s and [`Problem`]s.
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
//! Malformed traffic never causes an [`Error`] or a panic; it is reported as [`Problem`]s. Encoding and
//! findings are not part of this API; the commands `encode` and `check --json` provide them.
//!
//! Only the items that this documentation shows are stable.
//!
//! # Features
//!
//! The tests of a client need only the functions that decode bytes and text:
//!
//! ```toml
//! [dev-dependencies]
//! kafscope = { path = "../kafscope", default-features = false }
//! ```
//!
//! - `captures` adds [`Trace`] and [`Filter`]. It enables `preserve_order` in `serde_json` and `zlib-rs` in `flate2`.
//! - `application`, a default, adds the program. It implies `captures`, and enables `ring` in `rustls`.

// The smaller builds leave out the users of many items.
#![cfg_attr(not(feature = "application"), allow(dead_code, unused_imports))]

pub use api::{
    Confidence, DecodeOptions, Error, ErrorKind, Field, Message, Paste, Problem, Reading, Severity,
    Value, decode_bytes, decode_request, decode_response, decode_text,
};
#[cfg(feature = "captures")]
pub use api::{Exchange, Filter, OpenOptions, Trace};
#[doc(hidden)]
#[cfg(feature = "application")]
pub use cli::run;

mod analysis;
#[warn(missing_docs)]
mod api;
#[cfg(feature = "application")]
mod cli;
mod files;
mod message;
mod output;
mod parallel;
mod platform;
mod protocol;
mod source;
mod text;
mod traffic;
#[cfg(feature = "application")]
mod tui;

/// The layers, for kafscope's own tests, fuzz targets and benchmarks. Without this module they are
/// private, so that `dead_code` covers them.
#[cfg(feature = "internals")]
#[doc(hidden)]
pub mod internals {
    pub use crate::{
        analysis::{history::offsets::record_bounds, model, query},
        api::fuzzing,
        message::{annotate, compare, tree},
        output::render,
        protocol::{decode, encode, event, explain, payload, records, schema, wire},
        source::{log_segment, session},
        text::hextext,
        traffic::{capture, net, tls},
    };

    pub mod tui {
        pub use crate::tui::*;
    }
}
