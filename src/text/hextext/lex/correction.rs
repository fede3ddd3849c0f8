//! Recognises a line that corrects the bytes above it, such as `^^^^^ 06` or `should be 00 06`. It is a
//! comment without a marker.

/// The words that may introduce the bytes. After bytes, they are usually the note of a row.
const WORDS: [&[u8]; 3] = [b"expected", b"should", b"instead"];

/// The notes which say that the bytes before them are not in the message.
const ABSENCES: [&[u8]; 2] = [b" missing here", b" should be here"];

/// The digits of an int32 and of `be`, which is hex as well. More bytes may be a whole message.
const MAX_DIGITS: usize = 10;

/// Whether `line` corrects the line `above`.
pub(super) fn is_correction(above: &[u8], line: &[u8]) -> bool {
    let line = line.trim_ascii();
    let Some(first) = line.split(u8::is_ascii_whitespace).next() else {
        return false;
    };
    if first.len() > 1 && first.iter().all(|&byte| byte == b'^') {
        // `cat -v` writes bytes with carets.
        return !above.contains(&b'^');
    }
    // Among plain lines of hex, a line that starts with bytes is a row, whatever its note says.
    let follows_table_row =
        above.iter().any(|byte| b"|\t".contains(byte)) && !line.contains(&b'\t');
    let bytes = if WORDS.iter().any(|known| first.eq_ignore_ascii_case(known)) {
        line.get(first.len()..)
    } else if follows_table_row {
        ABSENCES.iter().find_map(|note| line.strip_suffix(*note))
    } else {
        None
    };
    let digits = bytes.unwrap_or_default().iter().filter(|byte| !byte.is_ascii_whitespace());
    (1..=MAX_DIGITS).contains(&digits.clone().count())
        && digits.clone().all(u8::is_ascii_hexdigit)
        && !above.trim_ascii().is_empty()
}
