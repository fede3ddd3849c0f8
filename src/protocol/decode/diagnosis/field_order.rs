//! Diagnoses a first body field that was written last. Brokers that add `ThrottleTimeMs` to their
//! version 0 response tend to append it.

use super::{Case, Repair};
use crate::protocol::decode::trial::Ending;
use crate::protocol::schema::{Plan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor, Edit, Span};

/// Base cost, lower than that of a different version or API.
const COST: u32 = 9;

/// Larger messages are not copied and reordered.
const MAX_LEN: usize = 1 << 20;

impl Case<'_> {
    /// Checks whether the message is valid once its last value is moved to the front of the body.
    pub(super) fn moved_field(&self) -> Option<Repair> {
        let interpretation = self.expected.filter(|_| self.bytes.len() <= MAX_LEN)?;
        let [first, second, ..] = &*interpretation.body.body.fields else {
            return None;
        };
        let width = width(&first.ty)?;
        let body = interpretation.start
            + header_len(interpretation.header, self.bytes.get(interpretation.start..)?)?;
        // Tagged fields stay at the end, whatever the field order.
        let n_tags = usize::from(interpretation.body.body.flexible);
        let end = self.bytes.len().checked_sub(n_tags)?;
        let at = end.checked_sub(width).filter(|&at| at > body)?;
        let edits = [Edit::new(body..body, self.bytes.get(at..end)?), Edit::new(at..end, [])];
        let bytes = Edit::apply(&edits, self.bytes)?;
        let outcome = interpretation.walk(&bytes, &[]);
        (outcome.ending == Ending::Exact).then(|| Repair {
            span: Span::new(BufferId::FRAME, at, end),
            message: format!(
                "{} is the last field, but should come before {}",
                first.node.name, second.node.name
            ),
            cost: COST + outcome.penalty(),
            fixes: vec![self.fix(edits)],
        })
    }
}

/// The width of an integer type of at least two bytes.
fn width(ty: &TypePlan) -> Option<usize> {
    match ty {
        TypePlan::Int16 | TypePlan::Uint16 => Some(2),
        TypePlan::Int32 | TypePlan::Uint32 => Some(4),
        TypePlan::Int64 => Some(8),
        _ => None,
    }
}

fn header_len(header: Option<&Plan>, bytes: &[u8]) -> Option<usize> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    if let Some(header) = header {
        header.measure(&mut cursor)?;
    }
    Some(cursor.at())
}
