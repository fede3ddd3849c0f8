//! Recognises a line that corrects the bytes above it, such as `^^^^^ 06` or `should be 00 06`. It is a
//! comment without a marker.

/// The words that may accompany the bytes. `be` is hex as well.
const WORDS: [&[u8]; 4] = [b"expected", b"should", b"instead", b"missing"];

/// The digits of an int32 and of `be`. More bytes after `expected` may be a whole message.
const MAX_DIGITS: usize = 10;

/// Whether `line` corrects the line `above`.
pub(super) fn is_correction(above: &[u8], line: &[u8]) -> bool {
    let mut words = line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()).peekable();
    let are_carets = |word: &&[u8]| word.len() > 1 && word.iter().all(|&byte| byte == b'^');
    if words.peek().is_some_and(are_carets) {
        // `cat -v` writes bytes with carets.
        return !above.contains(&b'^');
    }
    // Among plain lines of hex, `00 1b expected 00 00` is a row with a note.
    let follows_table_row = above.iter().any(|byte| b"|\t".contains(byte));
    if !follows_table_row || line.contains(&b'\t') {
        return false;
    }
    let (mut n_digits, mut has_word) = (0, false);
    for word in words.filter(|word| !word.eq_ignore_ascii_case(b"here")) {
        if WORDS.iter().any(|known| word.eq_ignore_ascii_case(known)) {
            has_word = true;
        } else if word.iter().all(u8::is_ascii_hexdigit) && n_digits + word.len() <= MAX_DIGITS {
            n_digits += word.len();
        } else {
            return false;
        }
    }
    has_word && n_digits > 0
}
