//! Names from release 0.1.0 that have since been renamed.

pub use super::{
    AssignmentTarget as Share, ExchangeFilter as Keep, FaultKind as Trouble,
    GroupEventKind as What, MAX_EXACT_LATENCIES as EXACT, TransactionEventKind as TransactionWhat,
};
