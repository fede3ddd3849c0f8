//! Reads the type of a message from the first rows of its object tree.

use super::line::Line;
use crate::text::hextext::outcome::Heading;

const JOINT: &str = "+--";

/// The lines that the description and the comments of a row may take in a narrow terminal.
const MAX_WRAPPED_LINES: usize = 32;

/// The start of an object tree.
pub(super) struct PrintedTree {
    /// The offset of its first word.
    pub at: usize,
    /// The words that a log or a comment puts before each line.
    pub n_prefix_words: usize,
    pub heading: Heading,
    /// The number of bytes, unless the terminal was too narrow for it.
    pub size: Option<u64>,
}

impl PrintedTree {
    /// Returns `None` unless `lines` start with the first row of a tree.
    pub(super) fn read(lines: &[Line<'_>]) -> Option<PrintedTree> {
        let [root, rest @ ..] = lines else { return None };
        let is_in_tree = |line: &&Line<'_>| line.has_words(&["|"]) || line.has_words(&[JOINT]);
        let mut joints = rest.iter().take(MAX_WRAPPED_LINES).take_while(is_in_tree).enumerate();
        let (n_wrapped, n_prefix_words) =
            joints.find_map(|(idx, line)| Some((idx, line.position(&[JOINT])?)))?;
        let own_words = |line: &Line<'_>| {
            let words = line.words().skip(n_prefix_words);
            Vec::from_iter(words.map(|(_, word)| String::from_utf8_lossy(word).into_owned()))
        };
        let starts_with = |line, start| own_words(line).first().is_some_and(|word| word == start);
        if !rest.iter().take(n_wrapped).all(|line| starts_with(line, "|"))
            || root.has_words(&[JOINT])
        {
            return None;
        }
        // The rows of a size prefix are `Frame` and `size`.
        let rows = rest.iter().skip(n_wrapped).take(MAX_WRAPPED_LINES).map(own_words);
        let rows = rows.filter_map(|words| match &words[..] {
            [joint, name, ..] if joint == JOINT => Some(name.clone()),
            _ => None,
        });
        let first_rows = Vec::from_iter(rows.take(2));
        let mut words = own_words(root);
        // A comment follows a semicolon.
        words.truncate(words.iter().position(|word| word == ";").unwrap_or(words.len()));
        let size = size(&words);
        let has_header = first_rows.iter().map(|row| row.trim_end_matches(['.', '…'])).any(|row| {
            let is_start_of = |name: &str| name.starts_with(row) && row.contains('H');
            is_start_of("RequestHeader") || is_start_of("ResponseHeader")
        });
        // Other tools draw their trees with the same characters.
        if size.is_none() && !has_header && words.get(1).is_none_or(|ty| ty != "struct") {
            return None;
        }
        let name = words.first()?;
        let uncut = name.trim_end_matches(['.', '…']);
        let heading = Heading {
            name: uncut.to_owned(),
            is_name_cut: uncut != name,
            version: version(&words),
            // Not the `guess` with which the row calls its diagnosis one.
            is_guess: words.iter().any(|word| word.starts_with("guess") && word != "guess"),
            first_rows,
        };
        let (at, _) = root.words().nth(n_prefix_words)?;
        Some(PrintedTree { at, n_prefix_words, heading, size })
    }
}

/// The number in `[0x0000, 27B]`, which loses its space and brackets in a narrow terminal.
fn size(words: &[String]) -> Option<u64> {
    let text = words.concat();
    let (_, rest) = text.split_once("0x0000,")?;
    rest.split_once('B')?.0.parse().ok()
}

/// The number in `message v12` or `message body, version 12`.
fn version(words: &[String]) -> Option<i16> {
    words.array_windows().find_map(|[before, word]| {
        if before == "version" { word.parse().ok() } else { word.strip_prefix('v')?.parse().ok() }
    })
}
