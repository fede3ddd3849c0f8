//! Learns from the words that were read how a part writes its bytes.

use std::collections::BTreeSet;

use super::words::Word;

/// What the words of bytes consist of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Spelling {
    Hex,
    /// One number for each byte.
    Elements,
    Escapes,
    Base64,
}

/// How one part writes its bytes.
pub(super) struct Style<'t> {
    /// `None` if most words have no known spelling.
    spelling: Option<Spelling>,
    /// The lengths of the words.
    widths: BTreeSet<usize>,
    /// The text between successive words of a line.
    gaps: BTreeSet<&'t [u8]>,
}

impl<'t> Style<'t> {
    /// `words` run from the first that is read to the last.
    pub(super) fn of(words: &[Word<'t>]) -> Style<'t> {
        let read = || words.iter().filter(|word| word.is_read());
        let n_spelt = |spelling| read().filter(|word| is_spelt(spelling, word.text)).count();
        // The last maximum wins. Hex is also valid Base64, and may be valid elements.
        let likeliest = [Spelling::Base64, Spelling::Escapes, Spelling::Elements, Spelling::Hex]
            .into_iter()
            .max_by_key(|&spelling| n_spelt(spelling));
        let neighbours = words.iter().zip(words.iter().skip(1));
        let gaps = neighbours
            .filter(|(word, next)| word.is_read() && next.is_read() && !next.gap.is_empty())
            .map(|(_, next)| next.gap);
        Style {
            spelling: likeliest.filter(|&spelling| n_spelt(spelling) > 0),
            widths: read().map(|word| word.text.len()).collect(),
            gaps: gaps.collect(),
        }
    }

    pub(super) fn is_hex(&self) -> bool {
        self.spelling == Some(Spelling::Hex)
    }

    pub(super) fn is_list(&self) -> bool {
        self.spelling == Some(Spelling::Elements)
    }

    /// Whether `word` could be bytes in this notation.
    pub(super) fn allows(&self, word: &[u8]) -> bool {
        match self.spelling {
            None => false,
            // Words such as `added` and `face` consist of hex digits too.
            Some(Spelling::Hex) if word.len() > 2 && is_english(word) => false,
            Some(Spelling::Hex) if is_time_of_day(word) => false,
            Some(Spelling::Base64) if self.widths.contains(&word.len()) => is_base64(word),
            Some(spelling) => is_spelt(spelling, word),
        }
    }

    /// Whether the part has `gap` between bytes.
    pub(super) fn joins(&self, gap: &[u8]) -> bool {
        self.gaps.contains(gap)
    }

    /// Whether the first byte of `word` is zero, as it is in sizes, API keys, versions and counts.
    pub(super) fn starts_with_zero(&self, word: &[u8]) -> bool {
        match self.spelling {
            Some(Spelling::Hex) => digits(word).starts_with(b"00"),
            Some(Spelling::Elements) => digits(word).iter().all(|&digit| digit == b'0'),
            Some(Spelling::Escapes) => word.starts_with(b"\\x00") || word.starts_with(b"\\0"),
            Some(Spelling::Base64) => word.starts_with(b"AA"),
            None => false,
        }
    }
}

/// Whether `word` is written as counts, ids and ports are.
pub(super) fn is_decimal(word: &[u8]) -> bool {
    word.iter().all(u8::is_ascii_digit) && !word.starts_with(b"0")
}

/// Whether `word` is a time such as `10:11:12`. One that starts with `00` is rather the bytes of a number.
fn is_time_of_day(word: &[u8]) -> bool {
    let parts = Vec::from_iter(word.split(|&byte| byte == b':').map(|part| number(part, 10)));
    matches!(parts[..], [Some(1..24), Some(0..60), Some(0..60)])
}

/// `word` without its `0x`.
pub(super) fn digits(word: &[u8]) -> &[u8] {
    word.trim_prefix(b"0x")
}

/// The value of `word` in `radix`. A colon may follow it, as it does an offset.
pub(super) fn number(word: &[u8], radix: u32) -> Option<i128> {
    let word = digits(word.trim_suffix(b":"));
    i128::from_str_radix(str::from_utf8(word).ok()?, radix).ok()
}

fn is_spelt(spelling: Spelling, word: &[u8]) -> bool {
    match spelling {
        Spelling::Hex => is_hex(word),
        Spelling::Elements => {
            let radix = if word.starts_with(b"0x") { 16 } else { 10 };
            // Three octal digits reach 377.
            !word.ends_with(b":") && number(word, radix).is_some_and(|it| (-128..378).contains(&it))
        }
        Spelling::Escapes => word.windows(2).any(|pair| pair == b"\\x" || pair == b"\\0"),
        // Prose has no capitals inside a word, and the name of a class has long syllables.
        Spelling::Base64 => {
            let inner = word.get(1..).unwrap_or_default();
            let is_name = word.iter().all(u8::is_ascii_alphabetic)
                && word.split(u8::is_ascii_uppercase).any(|letters| letters.len() > 5);
            is_base64(word)
                && !is_name
                && inner.iter().any(u8::is_ascii_uppercase)
                && word.iter().any(|byte| !byte.is_ascii_uppercase() || word.starts_with(b"AA"))
        }
    }
}

/// Whether `word` is whole bytes in hex, perhaps with a colon or hyphen after each.
fn is_hex(word: &[u8]) -> bool {
    let is_whole = |group: &[u8]| {
        !group.is_empty()
            && group.len().is_multiple_of(2)
            && group.iter().all(u8::is_ascii_hexdigit)
    };
    let mut pairs = word.split(|byte| b":-".contains(byte));
    is_whole(digits(word)) || pairs.all(|pair| pair.len() == 2 && is_whole(pair))
}

fn is_english(word: &[u8]) -> bool {
    word.iter().all(u8::is_ascii_alphabetic) && !word.to_ascii_lowercase().starts_with(b"ff")
}

fn is_base64(word: &[u8]) -> bool {
    word.iter().all(|byte| byte.is_ascii_alphanumeric() || b"+/-_".contains(byte))
}
