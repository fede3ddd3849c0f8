//! The public items that 0.7.0 added. This only has to compile.

use std::fmt::Debug;

use kafscope::{Message, Reading};

const fn implements<T: Debug + Send + Sync + Unpin>() {}

const _: () = implements::<Reading>();
const _: fn(&Message) -> Vec<Reading> = Message::readings;
const _: fn(Reading) -> (String, Message) = |reading| (reading.summary, reading.message);
