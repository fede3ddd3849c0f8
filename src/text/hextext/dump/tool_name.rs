//! Names a dump after the tool whose output it resembles.

use super::cells::CellFormat;
use super::layout::DumpLayout;
use super::row::DumpRow;
use crate::text::hextext::lex::bytes::slice;

/// Returns the notation name, given the dump's first row and its word size.
pub(super) fn name(layout: &DumpLayout, row: &DumpRow, code: &[u8], word: usize) -> &'static str {
    let style = row.style;
    let text = slice(code, row.text..row.line.end);
    let column = layout.matching_columns > 0;
    match layout.format {
        CellFormat::Characters => "od -c",
        CellFormat::Binary => "xxd -b",
        CellFormat::Octal => "od -b",
        CellFormat::OctalWords => "od",
        CellFormat::Decimal => "od -t u1",
        CellFormat::DecimalWords => "hexdump -d",
        CellFormat::LittleHex if style.zero_x => "words of a debugger",
        CellFormat::LittleHex if style.colon => "xxd -e",
        CellFormat::LittleHex if layout.radix == 8 => "od -x",
        CellFormat::LittleHex => "hexdump",
        CellFormat::Hex if style.zero_x && style.colon && column => "tcpdump -X",
        CellFormat::Hex if style.zero_x && style.colon => "tcpdump -x",
        CellFormat::Hex if style.colon => "xxd",
        CellFormat::Hex if style.bracket => "nc -x",
        CellFormat::Hex if style.bar => "dump with columns",
        CellFormat::Hex if column && text.contains(&b'|') => "hexdump -C",
        CellFormat::Hex if text.contains(&b'>') && text.contains(&b'<') => "od -t x1z",
        CellFormat::Hex if column && row.offset.len() == 4 => "Wireshark hex dump",
        CellFormat::Hex if word == 1 && row.offset.len() >= 6 && !column => "od -t x1",
        CellFormat::Hex if row.offset.len() == 4 => "Wireshark hex dump",
        CellFormat::Hex => "hex dump",
    }
}
