//! The public items that 0.5.0 added. This only has to compile.

use std::{
    fmt::Debug,
    panic::{RefUnwindSafe, UnwindSafe},
};

use kafscope::event::{Problem, RejectedAt, Sink};

const fn implements<T: Copy + Debug + Eq + Send + Sync + Unpin + UnwindSafe + RefUnwindSafe>() {}

const _: () = implements::<RejectedAt>();
const _: [RejectedAt; 2] = [RejectedAt::Validation, RejectedAt::Content];
const _: fn(&mut dyn Sink, RejectedAt, Problem) =
    |sink, stage, problem| sink.rejection(stage, problem);
