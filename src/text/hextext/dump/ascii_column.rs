//! Checks whether the text after a row's cells is the ASCII column for those bytes.
//!
//! This distinguishes the text `dead` from the bytes `de ad`, and reveals the byte order of words.
//! Spaces are not compared, because tools insert them into the column and editors trim them.

/// How well the text after a row matches its bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ColumnMatch {
    /// There is no text after the bytes.
    Blank,
    /// The text matches the bytes.
    Equal,
    /// The text has the right length and mostly matches.
    Differs,
    /// The text is something else.
    Other,
}

/// Compares bytes with the text that follows them.
pub(crate) fn compare(bytes: impl Iterator<Item = u8> + Clone, text: &[u8]) -> ColumnMatch {
    let text = text.trim_ascii();
    // Ignore an empty column's `|` and the `$` that `cat -e` appends.
    let bare = text.trim_suffix(b"$").trim_ascii();
    if bare.is_empty() || bare == b"|" || bare == b"||" {
        return ColumnMatch::Blank;
    }
    let inner = match text {
        [b'|' | b'>' | b'*' | b'"' | b'[' | b'\'', inner @ ..] => Some(inner),
        _ => None,
    };
    let variants = [Some(text), inner].into_iter().flatten();
    variants
        .flat_map(|text| [(text, SpaceStyle::Space), (text, SpaceStyle::Dot)])
        .map(|(text, space)| compare_chars(bytes.clone(), text, space))
        .max_by_key(|agreement| rank(*agreement))
        .unwrap_or(ColumnMatch::Other)
}

/// How a column displays the space character.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SpaceStyle {
    /// As a space, or not at all.
    Space,
    /// As a dot, like unprintable bytes (tcpdump).
    Dot,
}

fn rank(agreement: ColumnMatch) -> u8 {
    match agreement {
        ColumnMatch::Equal => 2,
        ColumnMatch::Differs => 1,
        _ => 0,
    }
}

fn compare_chars(bytes: impl Iterator<Item = u8>, text: &[u8], space: SpaceStyle) -> ColumnMatch {
    let text = String::from_utf8_lossy(text);
    let mut shown = text.chars().filter(|c| !c.is_whitespace()).peekable();
    let mut wrong = 0;
    let mut right = 0;
    for byte in bytes {
        if byte == b' ' && space == SpaceStyle::Space {
            continue;
        }
        let printable = (0x21..=0x7e).contains(&byte);
        match shown.peek() {
            Some(&c) if printable && c == char::from(byte) => right += 1,
            _ if printable => wrong += 1,
            // An unprintable byte appears as a dot, a code page character or a space.
            Some('.') => {}
            Some(c) if !c.is_ascii() || matches!(c, '?' | '_') => {}
            _ => continue,
        }
        shown.next();
    }
    let mut rest = shown.filter(|c| !matches!(c, '|' | '<' | '*' | '$' | '"' | ']' | '\''));
    if rest.next().is_some() {
        return ColumnMatch::Other;
    }
    match (wrong, right) {
        (0, _) => ColumnMatch::Equal,
        (wrong, right) if wrong <= right / 2 + 1 => ColumnMatch::Differs,
        _ => ColumnMatch::Other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_all_column_styles() {
        let agree = |bytes: &[u8], text: &str| compare(bytes.iter().copied(), text.as_bytes());
        for text in ["  |..t|", " ..t", ">..t<", "| ..t", "..t$", ". .t", "|··t|"] {
            assert_eq!(agree(b"\0\x04t", text), ColumnMatch::Equal, "{text}");
        }
        assert_eq!(agree(b"\0\x04", "  "), ColumnMatch::Blank);
        assert_eq!(agree(b"a b", "a b"), ColumnMatch::Equal);
        assert_eq!(agree(b"o\xea |", "o..|"), ColumnMatch::Equal);
        assert_eq!(agree(b"abc", "abd"), ColumnMatch::Differs);
        assert_eq!(agree(b"\xde\xad", "dead"), ColumnMatch::Other);
    }
}
