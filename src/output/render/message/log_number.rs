//! Explains a number from a log line.

use super::grid_byte::ascii;
use crate::analysis::model::escape_str;
use crate::protocol::event::spaced_hex;
use crate::text::paste::ExplainedNumber;

/// The position, value, wire bytes and meaning of `number`, on one line.
pub(crate) fn number_line(number: &ExplainedNumber) -> String {
    let mut line = format!("{} {} ({}) is ", number.position, number.value, number.role);
    if number.encodings.is_empty() {
        let text: String = number.bytes.iter().map(|&byte| ascii(byte)).collect();
        line += &format!("{} \"{}\" on the wire", spaced_hex(&number.bytes), escape_str(&text));
    } else {
        let forms =
            number.encodings.iter().map(|(name, bytes)| format!("{} as {name}", spaced_hex(bytes)));
        line += &format!("one of these on the wire: {}", Vec::from_iter(forms).join(", "));
    }
    if let Some(compact) = &number.compact {
        line += &format!(", {} as a compact length", spaced_hex(compact));
    }
    if let Some(protocol) = number.protocol {
        line += &format!("; {protocol} starts like this");
    }
    for fact in &number.facts {
        line += &format!("; {fact}");
    }
    line
}
