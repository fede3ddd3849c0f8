//! Compares two captures, or two periods of one: how the traffic differs, and how the messages do.
//!
//! It has no decoder or detector of its own. Strings from the wire are not escaped.

mod change;
mod clients;
mod configuration;
mod error_codes;
mod generated_ids;
mod latencies;
mod pairing;
mod profile;
mod rates;
mod scaling;
mod side;
mod skew;
mod summary;
mod traffic;
mod variation;
mod warnings;

pub(crate) use change::{Aspect, Change, Figure, Shift, Stage, What, When};
pub(crate) use pairing::{are_equal, pair_exchanges};
pub(crate) use side::{Known, Side};
pub(crate) use summary::{Category, MessageSummary, Recurring};
pub(crate) use traffic::{MIN_RATE_PERIOD, TrafficComparison, compare_traffic};
