//! Words the errors that retries healed, in one statement for all clients.

use crate::analysis::stats::clients::{Cause, Recovery};
use crate::protocol::event::counted;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::error_codes::{
    COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE,
};

/// More brokers are only counted.
const MAX_BROKERS: usize = 3;

/// For example `broker 1 restarted, and every retry succeeded (3 errors: NOT_COORDINATOR)`.
pub(super) fn statement(recovery: &Recovery) -> Option<String> {
    // Coordinators return these to every client that starts.
    let is_start_up =
        |code| matches!(code, COORDINATOR_LOAD_IN_PROGRESS | COORDINATOR_NOT_AVAILABLE);
    if recovery.causes.is_empty() && recovery.errors.keys().copied().all(is_start_up) {
        return None;
    }
    let (&code, &n_commonest) = recovery.errors.iter().max_by_key(|&(_, count)| count)?;
    let total: u64 = recovery.errors.values().sum();
    let share = match n_commonest {
        n if n == total => ":".to_owned(),
        n => format!(", {n} of them"),
    };
    let errors = format!("{}{share} {}", counted(total, "error"), ErrorCode(code));
    let outcome = if recovery.is_complete {
        format!("every retry succeeded ({errors})")
    } else {
        format!("retries succeeded after {errors}")
    };
    let mut causes: Vec<_> = recovery.causes.iter().map(|&cause| describe(cause)).collect();
    let brokers = recovery.causes.iter().filter(|cause| matches!(cause, Cause::Broker { .. }));
    let n_brokers = brokers.count();
    if n_brokers > MAX_BROKERS {
        causes.splice(..n_brokers, [format!("{n_brokers} brokers left or joined")]);
    }
    Some(if causes.is_empty() { outcome } else { format!("{}, and {outcome}", causes.join(", ")) })
}

fn describe(cause: Cause) -> String {
    match cause {
        Cause::Broker { id, has_left, is_listed, is_controlled } => {
            let verb = match (has_left, is_listed, is_controlled) {
                (false, ..) => "joined",
                (true, true, true) => "restarted",
                (true, true, false) => "left and came back",
                (true, false, true) => "shut down",
                (true, false, false) => "left",
            };
            format!("broker {id} {verb}")
        }
        Cause::TopicCreated => "a topic was created".to_owned(),
        Cause::LeadersMoved => "leaders moved".to_owned(),
        Cause::Reassignment => "partitions were reassigned".to_owned(),
        Cause::Rebalance => "a group rebalanced".to_owned(),
    }
}
