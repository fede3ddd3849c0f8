//! Finds the secrets of a request that its response quotes, as in `Invalid value hunter2 for
//! configuration …`.
//!
//! Invariant: the error message of a config change or a login is masked whole, until
//! [`Tree::mask_quotes_of`] has searched it for the secrets of its whole request.

use std::{
    collections::{HashMap, HashSet},
    ops::Range,
};

use super::{
    NodeId, Tree,
    damage::{is_damaged, is_malformed},
    spans::{disjoint, within, without},
};
use crate::protocol::event::{Role, Value};
use crate::protocol::schema::secrets::{
    config_values, fixed_errors, is_credential_config, is_error_message, is_public_config, is_text,
    jaas, rejections,
};
use crate::protocol::wire::Span;

/// A shorter part of a secret would match ordinary text. A secret that is shorter must be a whole word.
const MIN_QUOTE_LEN: usize = 6;

/// The `ResourceType` whose configs are loggers and their levels.
const BROKER_LOGGER: i8 = 8;

/// The responses to requests that usually have a secret. A policy or a plugin may word their errors.
pub(super) const QUOTING_RESPONSES: [&str; 3] =
    ["AlterConfigsResponse", "IncrementalAlterConfigsResponse", "SaslAuthenticateResponse"];

/// Whether a config that Kafka does not define is a flag or a digit. Ordinary errors have such
/// words too.
fn is_plain_setting(name: &[u8], value: &[u8]) -> bool {
    let is_flag = [&b"true"[..], b"false"].iter().any(|flag| value.eq_ignore_ascii_case(flag));
    !is_credential_config(name) && (is_flag || matches!(value, [b'0'..=b'9'] | b"-1"))
}

impl Tree {
    /// Masks each run of text in this response's error messages that is also in a secret of the
    /// request. Calls `request` only if there is text to search.
    pub(crate) fn mask_quotes_of(&mut self, request: impl FnOnce() -> Option<Tree>) {
        let searched = places_of_quotes(self);
        if searched.is_empty() {
            return;
        }
        let Some(request) = request() else {
            return;
        };
        if !is_damaged(&request) && !request.has_gaps() && answers(self, &request) {
            self.set_has_request();
        }
        let secrets = SecretText::of(&request);
        let quotes = searched.into_iter().flat_map(|span| secrets.quotes(self, span));
        self.add_secrets(quotes.collect());
    }

    /// Whether the whole request of this response is known.
    pub(crate) fn has_request(&self) -> bool {
        self.has_request
    }
}

/// The secrets in the error messages of `message` that are masked without its request.
pub(super) fn in_rejections(tree: &Tree, message: NodeId) -> Vec<Span> {
    if tree.node(message).is_none_or(|node| node.name != "CreateTopicsResponse") {
        return withheld(tree, message);
    }
    let quotes = |span: Span| {
        let (text, mut values) = (tree.raw_bytes(span), SecretText::default());
        for value in rejections::secret_ranges(text).into_iter().filter_map(|it| text.get(it)) {
            values.add(value);
        }
        // The reason may repeat the value.
        values.quotes(tree, span)
    };
    error_messages(tree, message).flat_map(quotes).collect()
}

/// The error messages of `message` but for Kafka's fixed texts, if they may quote an unknown secret.
pub(super) fn withheld(tree: &Tree, message: NodeId) -> Vec<Span> {
    let may_quote = tree.node(message).is_some_and(|node| QUOTING_RESPONSES.contains(&node.name));
    if tree.has_request || !may_quote {
        return Vec::new();
    }
    error_messages(tree, message).flat_map(|it| without(it, &fixed_texts(tree, it))).collect()
}

fn error_messages(tree: &Tree, message: NodeId) -> impl Iterator<Item = Span> {
    let is_error = |&id: &NodeId| tree.node(id).is_some_and(|node| is_error_message(node.name));
    tree.descendants(message).filter(is_error).map(|id| tree.value_span(id))
}

fn fixed_texts(tree: &Tree, span: Span) -> Vec<Span> {
    disjoint(fixed_errors::ranges(tree.raw_bytes(span)).map(|it| within(span, it)).collect())
}

/// The error messages and the undecoded bytes. After a wrong length, a quote may be in any field.
fn places_of_quotes(tree: &Tree) -> Vec<Span> {
    if is_malformed(tree, NodeId::ROOT) {
        return vec![tree.span(NodeId::ROOT)];
    }
    let may_quote = |&id: &NodeId| {
        tree.node(id)
            .is_some_and(|node| is_error_message(node.name) || node.role == Role::Undecoded)
    };
    let places = tree.nodes().filter(may_quote).map(|id| tree.value_span(id));
    places.filter(|span| span.len > 0).collect()
}

/// Whether two messages have the same API and correlation id.
fn answers(response: &Tree, request: &Tree) -> bool {
    let correlation_id = |tree: &Tree, header| {
        let id = tree.field(tree.field(NodeId::ROOT, header)?, "correlation_id")?;
        Some(tree.raw_bytes(tree.span(id)).to_vec())
    };
    response.api() == request.api()
        && correlation_id(response, "ResponseHeader") == correlation_id(request, "RequestHeader")
}

/// What a response may quote from the secrets of its request.
#[derive(Default)]
struct SecretText<'a> {
    /// Every [`MIN_QUOTE_LEN`] consecutive bytes, and whether they tell anything. Those that do not are
    /// the syntax of a JAAS config.
    windows: HashMap<&'a [u8], bool>,
    /// The secrets that are too short to have a window.
    words: HashSet<&'a [u8]>,
    /// The request shows these, so the response may too.
    config_names: HashSet<&'a [u8]>,
}

impl<'a> SecretText<'a> {
    fn of(request: &'a Tree) -> SecretText<'a> {
        let is_captured =
            |&id: &NodeId| request.node(id).is_some_and(|it| it.role != Role::NotCaptured);
        let are_names_reliable = !is_damaged(request);
        let mut text = SecretText::default();
        for id in request.nodes().filter(is_captured) {
            let Some(data) = request.raw_data(id) else {
                continue;
            };
            if are_names_reliable {
                text.config_names.extend(request.config_name(id));
            }
            if are_names_reliable && is_harmless_config(request, id) {
                let credentials = config_values::secret_ranges(data).into_iter();
                credentials.filter_map(|range| data.get(range)).for_each(|value| text.add(value));
                continue;
            }
            for part in request.secret_parts(request.value_span(id)) {
                let value = request.raw_bytes(part).trim_ascii();
                let name = request.config_name(id);
                if jaas::is_config(name.unwrap_or_default(), value) {
                    text.add_with(value, &jaas::private_tokens(value));
                } else if !name.is_some_and(|name| is_plain_setting(name, value)) {
                    text.add(value);
                }
            }
        }
        text
    }

    fn add(&mut self, value: &'a [u8]) {
        self.add_with(value, std::slice::from_ref(&(0..value.len())));
    }

    /// Adds a value of which only the sorted ranges `private` tell anything.
    fn add_with(&mut self, value: &'a [u8], private: &[Range<usize>]) {
        let parts = private.iter().filter_map(|range| value.get(range.clone()));
        self.words.extend(parts.filter(|part| part.len() < MIN_QUOTE_LEN && is_text(part)));
        for (at, window) in value.windows(MIN_QUOTE_LEN).enumerate() {
            // The lengths in a malformed request would match the numbers of any response.
            if window.iter().all(|byte| !byte.is_ascii_control() || byte.is_ascii_whitespace()) {
                let next = private.get(private.partition_point(|range| range.end <= at));
                *self.windows.entry(window).or_default() |=
                    next.is_some_and(|range| range.start < at + window.len());
            }
        }
    }

    /// The runs of `span` that are also in these secrets, unless they tell nothing or are public text.
    fn quotes(&self, tree: &Tree, span: Span) -> Vec<Span> {
        let mut runs: Vec<(Range<usize>, bool)> = Vec::new();
        for (at, window) in tree.raw_bytes(span).windows(MIN_QUOTE_LEN).enumerate() {
            let Some(&is_private) = self.windows.get(window) else {
                continue;
            };
            match runs.last_mut() {
                Some((run, is_any_private)) if at < run.end => {
                    run.end = at + window.len();
                    *is_any_private |= is_private;
                }
                _ => runs.push((at..at + window.len(), is_private)),
            }
        }
        let private = runs.into_iter().filter(|&(_, is_private)| is_private).map(|(run, _)| run);
        let runs = Vec::from_iter(private.chain(self.words_in(tree.raw_bytes(span))));
        if runs.is_empty() {
            return Vec::new();
        }
        let public = disjoint([fixed_texts(tree, span), self.names_in(tree, span)].concat());
        runs.into_iter().flat_map(|run| without(within(span, run), &public)).collect()
    }

    /// The places where `text` has a short secret that is not part of a longer word or number.
    fn words_in(&self, text: &[u8]) -> impl Iterator<Item = Range<usize>> {
        let is_apart = |neighbour: Option<&u8>| !neighbour.is_some_and(u8::is_ascii_alphanumeric);
        let searched = if self.words.is_empty() { 0..0 } else { 0..text.len() };
        searched
            .filter(move |&at| at == 0 || is_apart(text.get(at - 1)))
            .flat_map(|at| (1..MIN_QUOTE_LEN).map(move |len| at..at + len))
            .filter(move |range| is_apart(text.get(range.end)))
            .filter(|range| text.get(range.clone()).is_some_and(|word| self.words.contains(word)))
    }

    /// The words of `span` that are names of the request's configs. Only one with a dot cannot be a
    /// password too.
    fn names_in(&self, tree: &Tree, span: Span) -> Vec<Span> {
        let (mut names, mut at) = (Vec::new(), 0);
        for word in tree.raw_bytes(span).split(|byte| b" ,:'\"[]".contains(byte)) {
            let name = word.trim_suffix(b".");
            if name.contains(&b'.') && self.config_names.contains(name) {
                names.push(within(span, at..at + name.len()));
            }
            at += word.len() + 1;
        }
        names
    }
}

/// Whether `id` is the value of a logger, or of a public config with a `listener.name.X.` prefix. The
/// request masks these only because Kafka does not define their names.
fn is_harmless_config(tree: &Tree, id: NodeId) -> bool {
    if tree.node(id).is_none_or(|node| node.name != "Value") {
        return false;
    }
    let resource_type = tree.ancestors(id).find_map(|id| tree.field(id, "ResourceType"));
    resource_type.and_then(|id| tree.raw_value(id)) == Some(Value::Int8(BROKER_LOGGER))
        || tree.config_name(id).is_some_and(is_harmless_name)
}

/// Whether `name` is a public config, with or without a `listener.name.X.` prefix.
fn is_harmless_name(name: &[u8]) -> bool {
    let prefixed = name.strip_prefix(b"listener.name.");
    let unprefixed = prefixed.and_then(|name| name.splitn(2, |&byte| byte == b'.').nth(1));
    is_public_config(unprefixed.unwrap_or(name))
}
