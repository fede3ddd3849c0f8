//! Maps nodes of a parsed filter to character spans in its source, for error messages.

use std::ops::Range;

use cel::{
    IdedExpr,
    common::ast::{Expr, SourceInfo},
};

use crate::analysis::query::error::{Message, QueryError};

/// A filter's source text with the parser's position information.
pub(super) struct SourceMap<'e> {
    pub(super) text: &'e str,
    pub(super) info: &'e SourceInfo,
}

impl SourceMap<'_> {
    pub(super) fn error(&self, expr: &IdedExpr, message: impl Into<Message>) -> QueryError {
        QueryError::new(self.text, self.span(expr), message)
    }

    /// The span that best represents `expr`.
    fn span(&self, expr: &IdedExpr) -> Range<usize> {
        let token = self.token(expr);
        match &expr.expr {
            // An alias that was expanded to a path is a single token in the filter's text.
            Expr::Select(select) if select.operand.id == expr.id => token,
            Expr::Select(select) => self.find_after(token.end, &select.field),
            Expr::Call(call) if !call.func_name.contains(['_', '@']) => {
                self.find_before(token.start, &call.func_name)
            }
            _ => token,
        }
    }

    /// The source of a literal, without any sign.
    pub(super) fn token_text(&self, expr: &IdedExpr) -> &str {
        let (start, stop) = self.info.offset_for(expr.id).unwrap_or_default();
        self.text.get(start as usize..=stop as usize).unwrap_or_default()
    }

    fn token(&self, expr: &IdedExpr) -> Range<usize> {
        let (start, stop) = self.info.offset_for(expr.id).unwrap_or_default();
        // The parser reports byte offsets.
        let n_chars = |end: u32| {
            let before = self.text.char_indices();
            before.take_while(|&(at, _)| at < end as usize).count()
        };
        let start = n_chars(start);
        start..n_chars(stop.saturating_add(1)).max(start + 1)
    }

    /// The first occurrence of `name` at or after `from`.
    fn find_after(&self, from: usize, name: &str) -> Range<usize> {
        let text: Vec<char> = self.text.chars().collect();
        let wanted: Vec<char> = name.chars().collect();
        let rest = text.get(from..).unwrap_or_default();
        let found = rest.windows(wanted.len().max(1)).position(|w| w == wanted);
        let start = from + found.unwrap_or(0);
        start..start + wanted.len()
    }

    /// The last occurrence of `name` before `to`.
    fn find_before(&self, to: usize, name: &str) -> Range<usize> {
        let text: Vec<char> = self.text.chars().take(to).collect();
        let wanted: Vec<char> = name.chars().collect();
        let found = text.windows(wanted.len().max(1)).rposition(|w| w == wanted);
        match found {
            Some(start) => start..start + wanted.len(),
            None => to..to + 1,
        }
    }
}
