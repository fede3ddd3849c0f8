//! Finds the secrets of a request that its response quotes, as in `Invalid value hunter2 for
//! configuration …`.

use std::collections::{BTreeSet, HashMap};

use memchr::{memchr2_iter, memmem};

use super::{
    NodeId, Tree,
    damage::{is_damaged, is_malformed},
    spans::{disjoint, within},
};
use crate::protocol::event::{Role, Value};
use crate::protocol::schema::{
    error_secrets::{self, MIN_QUOTE_LEN},
    secrets::{is_credential_config, is_error_message, is_public_config, is_text},
    url_secrets,
};
use crate::protocol::wire::Span;

/// The `ResourceType` whose configs are loggers and their levels.
const BROKER_LOGGER: i8 = 8;

/// How Kafka refuses a login. These texts quote nothing, so a mask in one would tell the password.
const LOGIN_FAILURE: &str = "Authentication failed";
const LOGIN_FAILURE_REASONS: [&str; 8] = [
    ": Invalid username or password",
    ": credentials for user could not be verified",
    ": username not specified",
    ": password not specified",
    ": Client requested an authorization id that is different from username",
    " due to invalid credentials with SASL mechanism",
    " during authentication due to invalid credentials with SASL mechanism",
    " during re-authentication due to invalid credentials with SASL mechanism",
];

impl Tree {
    /// Masks the secrets of the request in this response's error messages. Calls `request` only if
    /// there is text to search.
    pub(crate) fn mask_quotes_of(&mut self, request: impl FnOnce() -> Option<Tree>) {
        let is_intact_response = is_intact(self);
        let searched = places_of_quotes(self);
        if searched.is_empty() {
            return;
        }
        let Some(request) = request().filter(Tree::has_secrets) else {
            return;
        };
        let values = secret_values(&request);
        let mut quotes = Needles::new(values.iter().copied()).find(self, &searched);
        if is_intact_response {
            quotes.retain(|&quote| !splits_word(self, quote));
        }
        if !is_intact(&request) {
            // A masked field may have only a part of a value, or more than it.
            quotes.extend(fragments(self, &searched, &values));
        } else if is_intact_response {
            // A parser quotes one token, as in `Value not specified for key 'hunter2' in JAAS config`.
            let found = fragments(self, &searched, &values).into_iter();
            quotes.extend(found.flat_map(|it| quoted_tokens(self, it)));
        } else {
            let is_only_cut = self.has_gaps() && !is_malformed(self, NodeId::ROOT);
            let found = fragments(self, &searched, &values).into_iter();
            quotes.extend(found.filter(|&it| !is_only_cut || touches_gap(self, it)));
        }
        let fixed = login_failures(self);
        quotes.retain(|it| !fixed.iter().any(|text| text.at <= it.at && it.end() <= text.end()));
        self.add_secrets(quotes);
    }
}

/// The secrets in the error messages of `message` that are recognised without its request.
pub(super) fn in_rejections(tree: &Tree, message: NodeId) -> Vec<Span> {
    let is_secret: fn(&[u8]) -> bool = match tree.node(message).map(|node| node.name) {
        Some("AlterConfigsResponse" | "IncrementalAlterConfigsResponse") => {
            |name| !is_harmless_name(name)
        }
        Some("CreateTopicsResponse") => is_credential_config,
        _ => return Vec::new(),
    };
    let is_error = |&id: &NodeId| tree.node(id).is_some_and(|node| is_error_message(node.name));
    let mut quotes = Vec::new();
    for span in tree.descendants(message).filter(is_error).map(|id| tree.value_span(id)) {
        let text = tree.raw_bytes(span);
        quotes.extend(url_secrets::secret_ranges(text).into_iter().map(|it| within(span, it)));
        // A name that a gap cuts is unknown, although the whole one may be public.
        let is_secret = if touches_gap(tree, span) { is_credential_config } else { is_secret };
        // The reason may repeat the value.
        let values = error_secrets::secret_ranges(text, is_secret).into_iter();
        let found = Needles::new(values.filter_map(|it| text.get(it))).find(tree, &[span]);
        quotes.extend(found.into_iter().filter(|&quote| !splits_word(tree, quote)));
    }
    quotes
}

fn is_intact(tree: &Tree) -> bool {
    !is_damaged(tree) && !tree.has_gaps()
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
    places.filter(|span| span.len >= MIN_QUOTE_LEN).collect()
}

/// The secret parts of each string and bytes field, without the white space around them.
fn secret_values(tree: &Tree) -> Vec<&[u8]> {
    let is_captured = |&id: &NodeId| tree.node(id).is_some_and(|it| it.role != Role::NotCaptured);
    let are_names_reliable = !is_damaged(tree);
    let mut values = Vec::new();
    for id in tree.nodes().filter(is_captured) {
        let Some(data) = tree.raw_data(id) else {
            continue;
        };
        if are_names_reliable && is_harmless_config(tree, id) {
            let in_urls = url_secrets::secret_ranges(data).into_iter();
            values.extend(in_urls.filter_map(|range| data.get(range)));
        } else {
            let parts = tree.secret_parts(tree.value_span(id));
            values.extend(parts.map(|part| tree.raw_bytes(part).trim_ascii()));
        }
    }
    values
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

/// Whether `quote` starts or ends inside a longer word or config name of its message.
fn splits_word(tree: &Tree, quote: Span) -> bool {
    let Some(message) = tree.at(quote.buffer, quote.at).map(|id| tree.value_span(id)) else {
        return false;
    };
    let from_last = tree.raw_bytes(Span::new(quote.buffer, quote.end() - 1, message.end()));
    let to_first = tree.raw_bytes(Span::new(quote.buffer, message.at, quote.at + 1));
    continues_word(from_last.iter()) || continues_word(to_first.iter().rev())
}

/// Whether the first two of `bytes` are in one word. A `.`, `_` or `-` joins words.
fn continues_word<'a>(mut bytes: impl Iterator<Item = &'a u8>) -> bool {
    bytes.next().is_some_and(u8::is_ascii_alphanumeric)
        && match bytes.next() {
            Some(b'.' | b'_' | b'-') => bytes.next().is_some_and(u8::is_ascii_alphanumeric),
            next => next.is_some_and(u8::is_ascii_alphanumeric),
        }
}

/// The runs of text in `searched` that are also in any of `values`.
fn fragments(tree: &Tree, searched: &[Span], values: &[&[u8]]) -> Vec<Span> {
    // The lengths in a malformed request would match the numbers of any response.
    let windows = values.iter().flat_map(|it| it.windows(MIN_QUOTE_LEN)).filter(|it| is_text(it));
    disjoint(Needles::new(windows).find(tree, searched))
}

/// The parts of `span` that lie between two quotation marks, which may be just outside it.
fn quoted_tokens(tree: &Tree, span: Span) -> Vec<Span> {
    let around = Span::new(span.buffer, span.at.saturating_sub(1), span.end() + 1);
    let marks = Vec::from_iter(memchr2_iter(b'\'', b'"', tree.raw_bytes(around)));
    let pairs = marks.iter().zip(marks.iter().skip(1));
    let tokens =
        pairs.map(|(open, close)| Span::new(span.buffer, around.at + open + 1, around.at + close));
    tokens.filter(|token| token.len >= MIN_QUOTE_LEN).collect()
}

fn touches_gap(tree: &Tree, span: Span) -> bool {
    tree.overlaps_gap(Span::new(span.buffer, span.at.saturating_sub(1), span.end() + 1))
}

/// Kafka's fixed texts in a response, as far as they were captured.
fn login_failures(tree: &Tree) -> Vec<Span> {
    let frame = tree.span(NodeId::ROOT);
    let bytes = tree.raw_bytes(frame);
    let text = |at: usize| {
        let rest = bytes.get(at + LOGIN_FAILURE.len()..).unwrap_or_default();
        let n_equal = |reason: &str| reason.bytes().zip(rest).take_while(|(a, b)| a == *b).count();
        let reason_len = LOGIN_FAILURE_REASONS.into_iter().map(n_equal).max().unwrap_or(0);
        Span { at: frame.at + at, len: LOGIN_FAILURE.len() + reason_len, ..frame }
    };
    memmem::find_iter(bytes, LOGIN_FAILURE).map(text).collect()
}

/// The values to search for, by their first bytes. A request can have thousands.
struct Needles<'a>(HashMap<&'a [u8], BTreeSet<&'a [u8]>>);

impl<'a> Needles<'a> {
    fn new(values: impl Iterator<Item = &'a [u8]>) -> Needles<'a> {
        let mut by_start: HashMap<_, BTreeSet<_>> = HashMap::new();
        for value in values {
            if let Some(start) = value.get(..MIN_QUOTE_LEN) {
                by_start.entry(start).or_default().insert(value);
            }
        }
        Needles(by_start)
    }

    /// Each occurrence in `searched`.
    fn find(&self, tree: &Tree, searched: &[Span]) -> Vec<Span> {
        let mut found = Vec::new();
        for &span in searched {
            let text = tree.raw_bytes(span);
            for (idx, start) in text.windows(MIN_QUOTE_LEN).enumerate() {
                let rest = text.get(idx..).unwrap_or_default();
                let candidates = self.0.get(start).into_iter().flatten();
                let matches = candidates.filter(|it| rest.starts_with(it));
                found.extend(matches.map(|it| Span { at: span.at + idx, len: it.len(), ..span }));
            }
        }
        found
    }
}
