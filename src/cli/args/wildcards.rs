//! Expands wildcards in the names of input files, for shells that do not. Other arguments, such as
//! filters and keys, stay as they are.

use std::ffi::{OsStr, OsString};

use clap::ArgMatches;

use crate::files::{is_pattern, matching_paths};

/// Arguments that read a pattern as many captures or log segments, and skip other files.
const TAKE_PATTERNS: [&str; 2] = ["inputs", "inputs_and_numbers"];

/// The other arguments that name inputs.
const TAKE_NAMES: [&str; 8] =
    ["input", "operands", "values", "keylog", "topic-ids", "schemas", "key_schema", "value_schema"];

/// Replaces patterns with the paths that they match, as a Unix shell would. A pattern stays if it
/// matches nothing, or if its argument takes patterns and it is followed or matches several files.
pub(in crate::cli) fn expand(command: clap::Command, words: Vec<OsString>) -> Vec<OsString> {
    let Ok(root) = command.try_get_matches_from(&words) else {
        return words;
    };
    let matches = root.subcommand().map_or(&root, |(_, matches)| matches);
    let is_followed = matches!(matches.try_get_one("follow"), Ok(Some(&true)));
    let paths_of = |word: &OsStr| {
        let paths = matching_paths(word.to_str().filter(|text| is_pattern(text))?).ok()?;
        let is_expanded = if is_value_of(matches, &TAKE_PATTERNS, word) {
            paths.len() == 1 && !is_followed
        } else {
            !paths.is_empty() && is_value_of(matches, &TAKE_NAMES, word)
        };
        is_expanded.then(|| Vec::from_iter(paths.into_iter().map(OsString::from)))
    };
    let expanded = |word: OsString| paths_of(&word).unwrap_or_else(|| vec![word]);
    words.into_iter().flat_map(expanded).collect()
}

fn is_value_of(matches: &ArgMatches, ids: &[&str], word: &OsStr) -> bool {
    let values = ids.iter().filter_map(|id| matches.try_get_raw(id).ok()?);
    values.flatten().any(|value| value == word)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::args::command;

    fn expanded(line: &str) -> String {
        let words = ["kafscope"].into_iter().chain(line.split(' '));
        let words = expand(command(), words.map(OsString::from).collect());
        let line = words[1..].join(OsStr::new(" "));
        line.to_string_lossy().replace('\\', "/")
    }

    #[test]
    fn expands_the_names_of_inputs() {
        for (line, expected) in [
            ("decode samples/wrong*", "decode samples/wrong-size.txt"),
            ("samples/wr?ng-size.txt", "samples/wrong-size.txt"),
            ("show samples/top* 1", "show samples/topics.pcap 1"),
            ("list - --keylog LIC*", "list - --keylog LICENSE"),
            ("list - --key-schema LIC*", "list - --key-schema LICENSE"),
            ("diff samples/t*.pcap*", "diff samples/tls.pcapng samples/topics.pcap"),
        ] {
            assert_eq!(expanded(line), expected);
        }
    }

    #[test]
    fn keeps_patterns_of_captures_and_other_arguments() {
        for line in [
            "list samples/*.pcap",
            "list samples/top* --follow",
            "decode samples/missing*",
            "records - --key LIC*",
            "export - -o LIC*",
            "list --unknown samples/top*",
        ] {
            assert_eq!(expanded(line), line);
        }
    }

    #[test]
    fn the_listed_arguments_exist() {
        let root = command();
        for id in TAKE_PATTERNS.iter().chain(&TAKE_NAMES) {
            let mut commands = root.get_subcommands().chain([&root]);
            assert!(commands.any(|it| it.get_arguments().any(|arg| arg.get_id() == id)), "{id}");
        }
    }
}
