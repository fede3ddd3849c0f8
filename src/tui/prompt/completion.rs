//! Tab completion for filters, commands, field paths and file names.

use std::collections::HashSet;

use super::{
    commands::{COMMANDS, find_command},
    editor::{Prompt, PromptKind},
};
use crate::analysis::model::{RecordField, escape_user_input};
use crate::analysis::query::shorthand::{self, KnownNames, Rows, Shorthand};
use crate::analysis::query::{
    Filter, ObservedValues, QueryError, column_names, complete_path, filter_names,
};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::encodings::Encoding;
use crate::protocol::event::Shape;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, Catalogue, Definition, Direction};
use crate::text::paste::flags::DecodeFlags;
use crate::tui::{
    Effect, Task, Theme,
    export::{is_capture_name, is_savable},
};

/// Completes words, using data that worker threads fetch in the background.
#[derive(Clone, Debug, Default)]
pub(crate) struct Completer {
    /// The values seen in the capture.
    observed: ObservedValues,
    has_values: bool,
    /// The index revision for which those values were last requested.
    revision: Option<u64>,
    /// Whether a prompt that uses those values has just been opened.
    needs_values: bool,
    /// The directory last requested for the open prompt.
    requested_directory: Option<String>,
    /// The most recently listed directory and its entries.
    listing: (String, Vec<String>),
}

/// Whether more traffic, and so more names, can arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InputState {
    Open,
    Fixed,
}

/// Maximum number of field paths offered.
const MAX_PATHS: usize = 10_000;

impl Completer {
    /// Prepares for a newly opened prompt.
    pub(crate) fn start(&mut self, kind: PromptKind) {
        self.needs_values =
            matches!(kind, PromptKind::Filter | PromptKind::RecordFilter | PromptKind::Command);
        // The directory may have changed since it was listed.
        self.requested_directory = None;
    }

    /// Requests the capture's values once per prompt, if the index has changed.
    pub(crate) fn request_values(&mut self, revision: u64) -> Option<Effect> {
        if !std::mem::take(&mut self.needs_values) || self.revision == Some(revision) {
            return None;
        }
        self.revision = Some(revision);
        Some(Effect::Run(Task::CollectValues))
    }

    /// Requests a listing when the file name being typed moves to another directory.
    pub(crate) fn request_listing(&mut self, prompt: &Prompt) -> Option<Effect> {
        let (before, _) = prompt.split_at_cursor();
        let directory = directory_of(typed_file_name(prompt.kind, &before)?);
        if self.requested_directory.as_deref() == Some(directory) {
            return None;
        }
        self.requested_directory = Some(directory.to_owned());
        Some(Effect::Run(Task::ListDirectory(directory.to_owned())))
    }

    pub(crate) fn set_values(&mut self, values: ObservedValues) {
        (self.observed, self.has_values) = (values, true);
    }

    /// Filters that select something in this capture; empty until its values are known.
    pub(crate) fn filter_examples(&self) -> String {
        let commonest = |name| self.observed.of(name)?.first();
        let examples = [
            commonest("api").map(|api| format!("api == {api}")),
            commonest("topics").map(|topic| format!("{topic} in topics")),
            commonest("client_id").map(|id| format!("client_id == {id}")),
            commonest("errors").map(|error| format!("{error} in errors")),
        ];
        match Vec::from_iter(examples.into_iter().flatten()) {
            none if none.is_empty() => String::new(),
            examples => escape_user_input(&format!("for example: {}", examples.join("; "))),
        }
    }

    /// The filter that a bare name, such as `Produce`, stands for; otherwise `word` itself.
    ///
    /// # Errors
    /// The word is no filter, and only part of some names.
    pub(crate) fn expand_name(&self, word: &str) -> Result<String, QueryError> {
        if let Some(expanded) = Shorthand::expand(word, Rows::Exchanges, self.names()) {
            return Ok(expanded.filter);
        }
        let similar =
            Filter::parse(word).err().and_then(|_| shorthand::similar_names(word, &self.observed));
        similar.map_or_else(|| Ok(word.to_owned()), Err)
    }

    /// The pattern for a `word` that is only a part of some names. On an open input, it may yet turn
    /// out to be a whole name.
    pub(crate) fn expand_part(&self, word: &str, input: InputState) -> Option<Shorthand> {
        Shorthand::of_part(word, &self.observed).filter(|_| input == InputState::Fixed)
    }

    /// What `word` may stand for, if it was entered before the names of the capture were known, or
    /// resembles none of those that an open input has had so far.
    pub(crate) fn expand_early(&self, word: &str, input: InputState) -> Option<Shorthand> {
        let is_unknown = || self.expand_name(word).is_ok_and(|filter| filter == word);
        if self.has_values && !(input == InputState::Open && is_unknown()) {
            return None;
        }
        Shorthand::expand(word, Rows::Exchanges, KnownNames::SoFar(&self.observed))
    }

    /// The record filter that a bare word, such as a key, stands for.
    pub(crate) fn expand_record_name(&self, word: &str, input: InputState) -> Option<String> {
        let known = match input {
            InputState::Open => KnownNames::SoFar(&self.observed),
            InputState::Fixed => self.names(),
        };
        Some(Shorthand::expand(word, Rows::Records, known)?.filter)
    }

    pub(crate) fn names(&self) -> KnownNames<'_> {
        KnownNames::All(&self.observed)
    }

    pub(crate) fn set_listing(&mut self, directory: String, names: Vec<String>) {
        self.listing = (directory, names);
    }

    /// Completes the word that ends `before`. Returns its length in characters and the candidates.
    pub(crate) fn complete(
        &self,
        kind: PromptKind,
        before: &str,
        tree: Option<&Tree>,
    ) -> (usize, Vec<String>) {
        match kind {
            PromptKind::Filter => filter(before, &self.observed),
            PromptKind::RecordFilter => record_filter(before, &self.observed),
            PromptKind::Command => command(before, self, tree),
            PromptKind::SaveAs | PromptKind::SaveCapture => file(before, self, is_savable),
            PromptKind::SavePayload => file(before, self, |_| true),
            PromptKind::DecodeAs => decode_as(before),
            _ => (0, Vec::new()),
        }
    }
}

/// The offset of an unterminated double-quoted string.
fn open_quote(before: &str) -> Option<usize> {
    let mut open = None;
    let mut is_escaped = false;
    for (at, c) in before.char_indices() {
        match (open, c) {
            _ if is_escaped => is_escaped = false,
            (Some(_), '\\') => is_escaped = true,
            (None, '"' | '\'') => open = Some((at, c)),
            (Some((_, quote)), _) if quote == c => open = None,
            _ => {}
        }
    }
    open.filter(|&(_, quote)| quote == '"').map(|(at, _)| at)
}

/// Completes a value after a comparison, and otherwise a variable name.
fn filter(before: &str, observed: &ObservedValues) -> (usize, Vec<String>) {
    let open = open_quote(before);
    let is_text = open.is_some();
    let start =
        open.unwrap_or_else(|| start_of(before, |c| c.is_ascii_alphanumeric() || "_.".contains(c)));
    let (context, word) = before.split_at_checked(start).unwrap_or_default();
    let member = compared_variable(context);
    let mut found = match member {
        Some(member) => values(member, word, observed),
        // A string with no comparison before it is probably the left operand of `in`.
        None if is_text => {
            let lists = ["topics", "errors"].into_iter();
            lists.flat_map(|name| values(name, word, observed)).collect()
        }
        None => Vec::new(),
    };
    if !is_text {
        let paths = if word.contains('.') { complete_path(word) } else { Vec::new() };
        // The `[]` wildcard is valid in column paths but not in filters.
        let paths = paths.iter().filter(|path| !path.contains("[]"));
        let names: Vec<&str> = filter_names().collect();
        let names = names.into_iter().chain(paths.map(String::as_str));
        found.extend(with_prefix(word, names, "").1);
    }
    (word.chars().count(), found)
}

/// Completes a topic or client id after a comparison, and otherwise a field of a record.
fn record_filter(before: &str, observed: &ObservedValues) -> (usize, Vec<String>) {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let start = open_quote(before).unwrap_or_else(|| start_of(before, is_part));
    let (context, word) = before.split_at_checked(start).unwrap_or_default();
    let found = match compared_variable(context) {
        Some("topic") => values("topics", word, observed),
        Some(name @ ("client_id" | "client" | "server")) => values(name, word, observed),
        _ => with_prefix(word, RecordField::ALL.iter().map(|field| field.name()), "").1,
    };
    (word.chars().count(), found)
}

/// The values of variable `name` that start with `word`, quoted or not. If none occur in the
/// capture, APIs and errors fall back to all known names.
fn values(name: &str, word: &str, observed: &ObservedValues) -> Vec<String> {
    let lower = word.to_ascii_lowercase();
    let starts = |value: &&String| {
        let value = value.to_ascii_lowercase();
        value.starts_with(&lower) || value.trim_start_matches('"').starts_with(&lower)
    };
    let found: Vec<String> =
        observed.of(name).unwrap_or_default().iter().filter(starts).cloned().collect();
    if !found.is_empty() || word.trim_matches('"').is_empty() {
        return found;
    }
    let all: Vec<&str> = match name {
        "api" => ApiKey::all().filter_map(ApiKey::name).collect(),
        "error" | "errors" => ErrorCode::all().filter_map(ErrorCode::name).collect(),
        _ => Vec::new(),
    };
    let all = all.into_iter().map(|name| format!("{name:?}"));
    all.filter(|value| starts(&value)).collect()
}

/// The variable whose value is expected after `context`: `api` for `records > 1 && api == ` or `api
/// in ["Fetch", `, and `topics` for `topics.exists(t, t == `.
fn compared_variable(context: &str) -> Option<&str> {
    const CALLS: [&str; 3] = [".contains(", ".startsWith(", ".endsWith("];
    const OPERATORS: [&str; 6] = ["==", "!=", "<=", ">=", "<", ">"];
    let context = context.trim_end();
    let mut ends = CALLS.iter().chain(&OPERATORS);
    let operand = match ends.find_map(|end| context.strip_suffix(end)) {
        Some(operand) => operand,
        None => {
            let (list, _) =
                context.rsplit_once('[').filter(|(_, elements)| !elements.contains(']'))?;
            list.trim_end().strip_suffix(" in")?
        }
    };
    let name = path_at_end(operand);
    let bound = format!("({name},");
    let name = match operand.rfind(&bound).and_then(|at| operand.get(..at)) {
        Some(call) => path_at_end(call).rsplit_once('.')?.0,
        None => name,
    };
    (!name.is_empty()).then_some(name)
}

fn path_at_end(text: &str) -> &str {
    let text = text.trim_end();
    let is_part = |c: char| c.is_ascii_alphanumeric() || "_.[]".contains(c);
    text.get(start_of(text, is_part)..).unwrap_or_default()
}

/// The offset of the trailing run of characters that satisfy `is_part`.
fn start_of(text: &str, is_part: impl Fn(char) -> bool) -> usize {
    let run = text.char_indices().rev().take_while(|&(_, c)| is_part(c));
    run.last().map_or(text.len(), |(at, _)| at)
}

/// The file name being typed, if the prompt expects one.
fn typed_file_name(kind: PromptKind, before: &str) -> Option<&str> {
    match kind {
        PromptKind::SaveAs | PromptKind::SavePayload | PromptKind::SaveCapture => Some(before),
        PromptKind::Command => {
            let (name, rest) = before.split_once(' ')?;
            matches!(find_command(name)?.name, "diff" | "open" | "save").then_some(rest)
        }
        _ => None,
    }
}

/// The directory part of a path, including its trailing slash; empty if there is none.
fn directory_of(name: &str) -> &str {
    let end = name.rfind(std::path::is_separator).map_or(0, |at| at + 1);
    name.get(..end).unwrap_or_default()
}

/// Completes a directory, or a file that `is_suitable`. Hidden ones are offered only after a leading
/// dot.
fn file(name: &str, completer: &Completer, is_suitable: fn(&str) -> bool) -> (usize, Vec<String>) {
    let directory = directory_of(name);
    let (listed, names) = &completer.listing;
    if listed != directory {
        return (0, Vec::new());
    }
    let start = name.get(directory.len()..).unwrap_or_default();
    let wanted = |found: &&String| start.starts_with('.') || !found.starts_with('.');
    let names =
        names.iter().filter(wanted).filter(|found| found.ends_with('/') || is_suitable(found));
    with_prefix(start, names.map(String::as_str), "")
}

/// Completes any file. Captures come first, also compressed or rotated ones such as `a.pcap1.zst`.
fn input_file(name: &str, completer: &Completer) -> (usize, Vec<String>) {
    let (len, mut names) = file(name, completer, |_| true);
    names.sort_by_key(|name| !name.contains(".pcap") && !is_capture_name(name));
    (len, names)
}

/// Completes a field path of the open message, one level at a time.
fn path(word: &str, tree: &Tree) -> (usize, Vec<String>) {
    let lower = word.to_lowercase();
    let mut found = Vec::new();
    let mut open: Vec<NodeId> = vec![NodeId::ROOT];
    while let Some(id) = open.pop() {
        for child in tree.children(id) {
            let path = tree.path(child);
            let here = path.to_lowercase();
            let extends_word = here.len() > lower.len() && here.starts_with(&lower);
            if lower.starts_with(&here) || is_transparent(tree, child) {
                open.push(child);
            }
            if extends_word && found.len() < MAX_PATHS {
                found.push(path);
            }
        }
    }
    with_prefix(word, found.iter().map(String::as_str), "")
}

/// Whether a node is omitted from its children's paths, as tagged-field wrappers are.
fn is_transparent(tree: &Tree, id: NodeId) -> bool {
    tree.node(id).is_some_and(|node| {
        matches!(node.shape, Shape::TaggedFields { .. } | Shape::TaggedField { .. })
    })
}

fn command(before: &str, completer: &Completer, tree: Option<&Tree>) -> (usize, Vec<String>) {
    let mut words = before.splitn(2, ' ');
    let (name, rest) = (words.next().unwrap_or_default(), words.next());
    let Some(rest) = rest else {
        return with_prefix(name, COMMANDS.iter().map(|entry| entry.name), " ");
    };
    match find_command(name).map_or("", |entry| entry.name) {
        "filter" => filter(rest, &completer.observed),
        "path" => tree.map_or((0, Vec::new()), |tree| path(rest, tree)),
        "open" => input_file(rest, completer),
        "save" => file(rest, completer, is_savable),
        "columns" => {
            let word = rest.rsplit([',', ' ']).next().unwrap_or_default();
            columns(word.trim_start_matches(['+', '-']))
        }
        "sort" => columns(rest.trim_start_matches('-')),
        "field" => columns(rest),
        "as" => decode_as(rest),
        "layout" => match rest.split_once(':') {
            Some((api, version)) => version_of(api, version),
            None if rest.contains(' ') => message(rest),
            None => {
                let apis = ApiKey::all().filter_map(ApiKey::name);
                with_prefix(rest, apis.chain(Encoding::ALL.map(Encoding::name)), "")
            }
        },
        "diff" => match version_pair(rest) {
            (_, candidates) if candidates.is_empty() => input_file(rest, completer),
            found => found,
        },
        "error" => with_prefix(rest, ErrorCode::all().filter_map(ErrorCode::name), ""),
        "theme" => with_prefix(rest, Theme::ALL.into_iter().map(Theme::name), ""),
        _ => (0, Vec::new()),
    }
}

/// Completes the flags of `decode` and their shorthands.
fn decode_as(before: &str) -> (usize, Vec<String>) {
    let words: Vec<&str> = before.split(' ').collect();
    let apis = || ApiKey::all().filter_map(ApiKey::name);
    match *words.as_slice() {
        [.., word] if word.starts_with('-') => {
            with_prefix(word, DecodeFlags::NAMES.into_iter(), " ")
        }
        [.., "--as", word] => structure(word),
        [.., "--api", word] => with_prefix(word, apis(), ""),
        [.., "--version", word] => {
            let api = words.iter().skip_while(|word| **word != "--api").nth(1);
            version_of(api.copied().unwrap_or_default(), word)
        }
        [word] if word.contains(':') => structure(word),
        [word] => {
            // An API stands for its request and response until its name is complete.
            let is_covered = |name: &&str| {
                let api = name.strip_suffix("Request").or(name.strip_suffix("Response"));
                api.is_some_and(|api| api.len() >= word.len() && ApiKey::parse(api).is_some())
            };
            let structures = DecodeFlags::structure_names().filter(|name| !is_covered(name));
            with_prefix(word, apis().chain(structures).chain(["captured"]), "")
        }
        _ => message(before),
    }
}

/// Completes `NAME[:VERSION]`.
fn structure(word: &str) -> (usize, Vec<String>) {
    let Some((name, version)) = word.split_once(':') else {
        return with_prefix(word, DecodeFlags::structure_names(), "");
    };
    let definition = Catalogue::current().definition(name).and_then(Result::ok);
    versions(definition, version)
}

/// Completes `API VERSION DIRECTION`.
fn message(before: &str) -> (usize, Vec<String>) {
    let words: Vec<&str> = before.split(' ').collect();
    match words.as_slice() {
        [word] => with_prefix(word, ApiKey::all().filter_map(ApiKey::name), ""),
        [api, version] => version_of(api, version),
        [_, _, word] => with_prefix(word, ["request", "response"].into_iter(), ""),
        _ => (0, Vec::new()),
    }
}

/// Completes `API FROM TO`.
fn version_pair(before: &str) -> (usize, Vec<String>) {
    let words: Vec<&str> = before.split(' ').collect();
    match words.as_slice() {
        [word] => with_prefix(word, ApiKey::all().filter_map(ApiKey::name), ""),
        [api, version] | [api, _, version] => version_of(api, version),
        _ => (0, Vec::new()),
    }
}

/// Completes a version of an API, newest first.
fn version_of(api: &str, word: &str) -> (usize, Vec<String>) {
    let definition =
        ApiKey::parse(api).and_then(|api| Catalogue::current().api(api, Direction::Request));
    versions(definition, word)
}

fn versions(definition: Option<&Definition>, word: &str) -> (usize, Vec<String>) {
    let Some(ever) = definition.map(|definition| definition.ever) else {
        return (0, Vec::new());
    };
    let versions = (ever.min..=ever.max).rev();
    let versions: Vec<String> = versions.map(|version| version.to_string()).collect();
    with_prefix(word, versions.iter().map(String::as_str), "")
}

/// Completes a column name or field path.
fn columns(word: &str) -> (usize, Vec<String>) {
    let paths = complete_path(word);
    let names: Vec<&str> = column_names().collect();
    let paths = paths.iter().map(String::as_str);
    with_prefix(word, names.into_iter().chain(paths), "")
}

/// The distinct `names` that start with `word`, ignoring case, each followed by `end`.
fn with_prefix<'a>(
    word: &str,
    names: impl Iterator<Item = &'a str>,
    end: &str,
) -> (usize, Vec<String>) {
    let lower = word.to_ascii_lowercase();
    let mut found: Vec<String> = names
        .filter(|name| name.to_ascii_lowercase().starts_with(&lower))
        .map(|name| format!("{name}{end}"))
        .collect();
    let mut known = HashSet::new();
    found.retain(|name| known.insert(name.clone()));
    (word.chars().count(), found)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn complete(kind: PromptKind, before: &str) -> (usize, Vec<String>) {
        Completer::default().complete(kind, before, None)
    }

    #[test]
    fn completes_according_to_context() {
        let (len, candidates) = complete(PromptKind::Filter, "records > 3 && lat");
        assert_eq!(len, 3);
        assert!(candidates.contains(&"latency_ms".to_owned()), "{candidates:?}");
        let (_, candidates) = complete(PromptKind::Filter, "api == \"deletet");
        assert_eq!(candidates, ["\"DeleteTopics\""]);
        let after_quotes = r#"client_id == "a\"b" && !('"' in topics) && api == "deletet"#;
        let (_, candidates) = complete(PromptKind::Filter, after_quotes);
        assert_eq!(candidates, ["\"DeleteTopics\""]);
        let (_, candidates) = complete(PromptKind::Command, "them");
        assert_eq!(candidates, ["theme "]);
        let (len, candidates) = complete(PromptKind::Command, "columns n,+request.body.timeout");
        assert_eq!(len, "request.body.timeout".len());
        assert!(candidates.contains(&"request.body.TimeoutMs".to_owned()));
        let (len, candidates) = complete(PromptKind::Command, "layout createt");
        assert_eq!((len, candidates), (7, vec!["CreateTopics".to_owned()]));
    }

    #[test]
    fn completes_paths_and_files_one_level_at_a_time() {
        let message = crate::tui::message::tests::open(3);
        let candidates = |before| {
            let completer = Completer {
                listing: (
                    "out/".to_owned(),
                    ["a.txt", ".b.txt", "pages/", "z.pcap.zst"].map(str::to_owned).to_vec(),
                ),
                ..Completer::default()
            };
            completer.complete(PromptKind::Command, before, Some(&message.tree)).1
        };
        let [topics, elements, fields] =
            [candidates("path top"), candidates("path Topics"), candidates("path topics[1].")];
        assert_eq!(topics, ["Topics"]);
        assert!(elements.contains(&"Topics[0]".to_owned()), "{elements:?}");
        assert!(fields.contains(&"Topics[1].Name".to_owned()), "{fields:?}");
        assert!(candidates("path nothing").is_empty());
        assert_eq!(candidates("save out/"), ["a.txt", "pages/"]);
        assert_eq!(candidates("open out/"), ["z.pcap.zst", "a.txt", "pages/"]);
        assert_eq!(candidates("sav out/"), ["a.txt", "pages/"]);
        assert_eq!(typed_file_name(PromptKind::Command, "sa x"), Some("x"));
        // `se` abbreviates `search`, not `save`.
        assert_eq!(typed_file_name(PromptKind::Command, "se x"), None);
        assert_eq!(candidates("save out/."), [".b.txt"]);
        assert!(candidates("save elsewhere/").is_empty());
    }

    #[test]
    fn finds_the_variable_being_compared() {
        for (context, name) in [
            ("api == ", Some("api")),
            ("records > 1 && api_key != ", Some("api_key")),
            ("api in [", Some("api")),
            ("api in [\"Fetch\", ", Some("api")),
            ("client_id.startsWith(", Some("client_id")),
            ("topics.exists(t, t == ", Some("topics")),
            ("body.Topics[0].Name == ", Some("body.Topics[0].Name")),
            ("topics[", None),
            ("api == \"Fetch\" && ", None),
            ("", None),
        ] {
            assert_eq!(compared_variable(context), name, "{context}");
        }
    }
}
