//! The public item that 0.8.0 added. This only has to compile.

use kafscope::{Field, Message};

const _: fn(&Message) -> Vec<Field<'_>> = |message| message.recovered_fields().collect();
