//! Comments in schema files.

/// Blanks `//` and `/* */` comments outside double quotes, keeping lines and columns.
pub(crate) fn without_comments(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    let (mut rest, mut is_quoted) = (text, false);
    while let Some(c) = rest.chars().next() {
        let comment_len = match rest.as_bytes() {
            _ if is_quoted => None,
            [b'/', b'/', ..] => rest.find('\n').or(Some(rest.len())),
            [b'/', b'*', body @ ..] => memchr::memmem::find(body, b"*/").map(|at| at + 4),
            _ => None,
        };
        let len = comment_len.unwrap_or(match rest.as_bytes() {
            [b'\\', b'\\' | b'"', ..] => 2,
            // The parser reports a comment that does not end.
            [b'/', b'*', ..] if !is_quoted => rest.len(),
            [b'/' | b'\\' | b'"', ..] => 1,
            bytes => memchr::memchr3(b'/', b'\\', b'"', bytes).unwrap_or(bytes.len()),
        });
        let (token, after) = rest.split_at_checked(len).unwrap_or((rest, ""));
        match comment_len {
            Some(_) => plain.extend(token.chars().map(|c| if c == '\n' { c } else { ' ' })),
            None => plain.push_str(token),
        }
        (rest, is_quoted) = (after, is_quoted != (c == '"'));
    }
    plain
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*, sample::select};

    use super::*;

    /// Pieces of a schema, and what remains of each.
    const PIECES: &[(&str, &str)] = &[
        ("größe: 1, ", "größe: 1, "),
        ("a / b ", "a / b "),
        (r#""https://host/*""#, r#""https://host/*""#),
        (r#""\" // é \\""#, r#""\" // é \\""#),
        (r#""\n\é""#, r#""\n\é""#),
        ("// \"é\n", "     \n"),
        ("/* \"\n// */", "    \n     "),
    ];

    proptest! {
        #[test]
        fn only_comments_are_blanked(pieces in vec(select(PIECES), 0..8)) {
            let (text, plain): (String, String) = pieces.into_iter().unzip();
            prop_assert_eq!(without_comments(&text), plain);
        }
    }
}
