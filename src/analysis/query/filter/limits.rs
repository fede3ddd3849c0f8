//! Bounds on a filter's length and depth, which keep recursion over it within the stack.
//!
//! The CEL parser limits the depth of its result, but its parse tree has a level per operator of a chain such as
//! `a+b+c`. So the parser runs on a stack sized for the text, and only trees of bounded depth leave
//! that thread.

use std::{io, panic, thread};

use cel::{
    IdedExpr,
    common::ast::{EntryExpr, Expr},
};

use crate::analysis::query::error::QueryError;

/// The maximum length of a filter: the most that Linux allows in one command-line argument.
const MAX_BYTES: usize = 128 << 10;

/// The maximum depth of a filter's syntax tree: about ten times that of a search of record headers.
pub(super) const MAX_DEPTH: usize = 250;

/// Evaluation up to this depth fits the default 2 MiB stack of a thread.
const MAX_INLINE_DEPTH: usize = 40;

/// Evaluator stack per level; a debug build uses about 32 KiB.
const STACK_PER_LEVEL: usize = 128 << 10;

/// Warnings kept for one filter; each holds a copy of its text.
pub(super) const MAX_WARNINGS: usize = 10;

/// Parser stack for the deepest nesting of brackets.
const BASE_STACK: usize = 96 << 20;

/// Additional parser stack per operator in a filter, about eight times what a debug build needs.
/// Only the part that is used takes memory.
const STACK_PER_OPERATOR: usize = 32 << 10;

/// The operators that can be chained, as in `a+b+c`. Each one makes the parser recurse.
const OPERATORS: [&str; 12] = ["+", "-", "*", "/", "%", "<", ">", "==", "!=", "in", ".", "["];

/// Checks the length of `text`, then runs `parse` with enough stack for it.
pub(super) fn with_parser_stack<T: Send>(
    text: &str,
    parse: impl FnOnce() -> Result<T, QueryError> + Send,
) -> Result<T, QueryError> {
    let reject = |message| QueryError::new(text, 0..1, message);
    let len = text.len();
    if len > MAX_BYTES {
        return Err(reject(format!(
            "the expression is too long: {len} bytes, the limit is {MAX_BYTES}"
        )));
    }
    // Operators in quotes count too: after a syntax error the parser may read them as code.
    let n_operators: usize = OPERATORS.iter().map(|operator| text.matches(operator).count()).sum();
    on_stack(n_operators.saturating_mul(STACK_PER_OPERATOR).saturating_add(BASE_STACK), parse)
        .map_err(|error| reject(format!("cannot start the parser thread: {error}")))?
}

/// Runs `evaluate` with enough stack for a tree of this `depth`, whichever thread calls.
#[inline]
pub(super) fn with_evaluator_stack<T: Send>(depth: usize, evaluate: impl Fn() -> T + Sync) -> T {
    if depth > MAX_INLINE_DEPTH
        && let Ok(result) = on_stack(depth * STACK_PER_LEVEL, &evaluate)
    {
        return result;
    }
    evaluate()
}

fn on_stack<T: Send>(size: usize, work: impl FnOnce() -> T + Send) -> io::Result<T> {
    thread::scope(|scope| {
        let thread = thread::Builder::new().stack_size(size).spawn_scoped(scope, work)?;
        Ok(thread.join().unwrap_or_else(|payload| panic::resume_unwind(payload)))
    })
}

/// The depth of a syntax tree, unless it is over the limit.
pub(super) fn check_depth(text: &str, expr: &IdedExpr) -> Result<usize, QueryError> {
    match depth(expr) {
        depth @ ..=MAX_DEPTH => Ok(depth),
        depth => Err(QueryError::new(
            text,
            0..1,
            format!(
                "the expression is too deep: {depth} levels of chained or nested operations, the \
                 limit is {MAX_DEPTH}"
            ),
        )),
    }
}

fn depth(expr: &IdedExpr) -> usize {
    1 + match &expr.expr {
        Expr::Call(call) => deepest(call.target.as_deref().into_iter().chain(&call.args)),
        Expr::Select(select) => depth(&select.operand),
        Expr::List(list) => deepest(&list.elements),
        Expr::Map(map) => deepest(map.entries.iter().flat_map(|entry| match &entry.expr {
            EntryExpr::MapEntry(entry) => vec![&entry.key, &entry.value],
            EntryExpr::StructField(field) => vec![&field.value],
        })),
        // The depths of a macro's parts are added, because `map` nests the values of its range
        // inside those that its step builds.
        Expr::Comprehension(parts) => depth(&parts.iter_range) + depth(&parts.loop_step),
        // The type checker rejects a struct without visiting its fields.
        Expr::Ident(_) | Expr::Literal(_) | Expr::Struct(_) | Expr::Unspecified => 0,
    }
}

fn deepest<'e>(exprs: impl IntoIterator<Item = &'e IdedExpr>) -> usize {
    exprs.into_iter().map(depth).max().unwrap_or(0)
}
