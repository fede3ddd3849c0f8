//! The public items that 0.6.0 added. This only has to compile.

use std::{
    fmt::Debug,
    panic::{RefUnwindSafe, UnwindSafe},
};

use kafscope::{Confidence, Problem};

const fn implements<T: Copy + Debug + Ord + Send + Sync + Unpin + UnwindSafe + RefUnwindSafe>() {}

const _: () = implements::<Confidence>();
const _: [Confidence; 2] = [Confidence::Low, Confidence::High];
const _: fn(&Problem) -> &Option<Confidence> = |problem| &problem.confidence;
