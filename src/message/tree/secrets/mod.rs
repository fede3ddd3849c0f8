//! Finds the bytes of a decoded message that outputs must mask.

mod added_fields;
mod asterisks;
mod cut_records;
mod damage;
mod masked;
mod metadata_log;
mod quotes;
mod signs;
mod spans;

pub(crate) use added_fields::has_added_credentials;
pub(super) use damage::has_role;
pub(super) use masked::PartlyMasked;
pub use masked::Secrecy;
pub(super) use metadata_log::Log;
pub use signs::SecretSigns;

use std::sync::Arc;

use super::{NodeId, Stored, Tree};
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Node, Role, Section, Shape, Value};
use crate::protocol::schema::secrets::{
    HIDDEN, Sensitivity, config_values, configs, connect, connect_status, is_config_name,
    is_credential_config, is_public_config, is_secret_metadata_record, may_hold_url, metadata,
    rejections, secret_fields, secret_request_start, tokens, urls,
};
use crate::protocol::wire::{BufferId, Span, gaps::Condensed};
use added_fields::added_credentials;
use cut_records::{after_gaps, in_cut_batch, in_cut_records};
use damage::{is_damaged, is_malformed};
use metadata_log::{in_stray_metadata_records, is_metadata_secret};
use quotes::{in_rejections, withheld};
use spans::{disjoint, within, without};

/// Whether the response to a pending request carries credentials.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Awaited {
    Secret,
    NoSecret,
}

/// What is wrong anywhere in a message, which decides how much of Connect's records is masked.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Damage {
    pub is_malformed: bool,
    in_frame: ConfigSigns,
}

/// The signs of a Connect config in a buffer.
#[derive(Clone, Copy, Debug, Default)]
struct ConfigSigns {
    first_secret: Option<usize>,
    /// Whether undecoded bytes are part of one.
    has_fragment: bool,
}

impl Damage {
    /// Notes a leaf that is in no tree.
    #[inline]
    pub(super) fn note(&mut self, node: &Node, value: Value<'_>, span: Span) {
        if let (Role::Undecoded, Value::Bytes(bytes, _), BufferId::FRAME) =
            (node.role, value, span.buffer)
        {
            self.in_frame.has_fragment |= connect::is_config_fragment(bytes);
        }
    }

    /// Adds what the nodes of `tree` show.
    pub(super) fn with(mut self, tree: &Tree) -> Damage {
        self.is_malformed |= is_malformed(tree, NodeId::ROOT);
        if self.is_malformed {
            let signs = ConfigSigns::of(tree, BufferId::FRAME);
            let has_fragment = signs.has_fragment || self.in_frame.has_fragment;
            self.in_frame = ConfigSigns { has_fragment, ..signs };
        }
        self
    }
}

impl ConfigSigns {
    fn of(tree: &Tree, buffer: BufferId) -> ConfigSigns {
        let searched = condensed(tree, buffer);
        let mut contents = undecoded_in(tree, buffer).filter_map(|id| tree.raw_data(id));
        ConfigSigns {
            first_secret: connect::first_secret_value(&searched.bytes)
                .map(|at| searched.original(at)),
            has_fragment: contents.any(connect::is_config_fragment),
        }
    }
}

fn condensed(tree: &Tree, buffer: BufferId) -> Condensed<'_> {
    let bytes = tree.buffers.get(usize::from(buffer.0)).map_or(&[][..], |it| &it.raw_bytes);
    Condensed::new(bytes, tree.gaps_in(buffer))
}

/// Whether a leaf of a batch can lead [`find`] to a secret there, outside the metadata log and
/// embedded structures.
#[inline]
pub(super) fn may_be_secret(node: &Node, value: Value<'_>) -> bool {
    match (node.role, value) {
        (Role::Secret | Role::Undecoded | Role::NotCaptured, _) => true,
        (Role::Payload, Value::Bytes(bytes, _)) => {
            connect::may_have_secrets(bytes)
                || is_secret_metadata_record(bytes)
                || metadata::starts_secret_record(bytes)
        }
        (_, Value::String(..) | Value::Bytes(..)) => has_added_credentials(),
        _ => false,
    }
}

/// The secret bytes, sorted by buffer and offset. Length prefixes are not included.
pub(super) fn find(tree: &Tree) -> Vec<Span> {
    find_in_outline(tree, Damage::default().with(tree))
}

/// Like [`find`], given what is wrong in the batches that are deferred. Their own trees have the rest.
pub(super) fn find_in_outline(tree: &Tree, damage: Damage) -> Vec<Span> {
    let mut spans = find_given(tree, damage, Log::of(tree));
    if damage.is_malformed {
        spans.extend(stray_traces(tree, BufferId::FRAME));
    }
    disjoint(spans)
}

/// Like [`find`], for a tree that has only a part of its message.
pub(super) fn find_given(tree: &Tree, damage: Damage, first_log: Log) -> Vec<Span> {
    let mut log = first_log;
    let mut leaves = Vec::new();
    let mut spans = Vec::new();
    for (id, entry) in tree.notable_entries() {
        let node = &entry.node;
        match (node.role, node.shape) {
            (Role::Secret, _) => leaves.push(id),
            (Role::Payload, _) if is_metadata_secret(tree, id, log) => leaves.push(id),
            (Role::TopicName | Role::TopicId, _) => {
                log = log.after(tree, id);
            }
            (Role::Undecoded | Role::Payload, Shape::Leaf { .. }) if log == Log::Metadata => {
                leaves.push(id)
            }
            (Role::Payload, _) if node.name == "value" => in_record_value(tree, id, &mut spans),
            (Role::Undecoded, _) => spans.extend(in_cut_records(tree, id)),
            (Role::Batch | Role::Message, _) => spans.extend(in_cut_batch(tree, id, log)),
            (_, Shape::Message { .. } | Shape::Body { .. }) => {
                in_message(tree, id, &mut leaves);
                spans.extend(in_malformed_configs(tree, id));
                spans.extend(in_values(tree, id));
                spans.extend(in_rejections(tree, id));
            }
            _ => {}
        }
        if matches!(entry.stored, Stored::String(..)) && node.section != Section::Record {
            if tree.raw_data(id).is_some_and(tokens::has_secret) {
                leaves.push(id);
            } else if may_hold_url(node.name) {
                spans.extend(url_spans(tree, tree.value_span(id)));
            }
        }
    }
    if has_added_credentials() {
        leaves.extend(added_credentials(tree));
    }
    if tree.has_gaps() && tree.may_hold_records() {
        spans.extend(after_gaps(tree));
    }
    if damage.is_malformed {
        in_malformed_connect_records(tree, damage, &mut spans);
    }
    if is_damaged(tree) {
        spans.extend(in_misidentified(tree));
        spans.extend(in_stray_tokens(tree));
        spans.extend(in_stray_metadata_records(tree, first_log));
    }
    spans.extend(leaves.into_iter().map(|id| tree.value_span(id)));
    spans.retain(|span| span.len > 0);
    // Compressed bytes reveal what they decompress to. Inner buffers have higher numbers.
    for (number, buffer) in tree.buffers.iter().enumerate().rev() {
        if buffer.source.is_some() && spans.iter().any(|span| usize::from(span.buffer.0) == number)
        {
            spans.extend(buffer.source);
        }
    }
    disjoint(spans)
}

/// Adds the secrets in the value of a record of Connect's config topic.
fn in_record_value(tree: &Tree, id: NodeId, spans: &mut Vec<Span>) {
    let key = tree.parent(id).and_then(|record| tree.raw_data(tree.field(record, "key")?));
    let Some((key, value)) = key.zip(tree.raw_data(id)) else {
        return;
    };
    let ranges = connect::secret_ranges(key, value).into_iter();
    spans.extend(ranges.map(|range| within(tree.value_span(id), range)));
}

/// After a wrong length, the rest of a Connect record is no longer beside its key. It can be in any
/// undecoded piece of the buffer, and in any later field.
fn in_malformed_connect_records(tree: &Tree, damage: Damage, spans: &mut Vec<Span>) {
    for (buffer, data) in tree.open_buffers() {
        let ConfigSigns { first_secret, has_fragment } = if buffer == BufferId::FRAME {
            damage.in_frame
        } else {
            spans.extend(stray_traces(tree, buffer));
            ConfigSigns::of(tree, buffer)
        };
        if first_secret.is_some() || has_fragment {
            spans.extend(undecoded_in(tree, buffer).map(|id| tree.value_span(id)));
        }
        if let Some(start) = first_secret {
            spans.push(Span::new(buffer, start, data.raw_bytes.len()));
        }
    }
}

/// The traces of Connect's status records anywhere in a buffer.
fn stray_traces(tree: &Tree, buffer: BufferId) -> Vec<Span> {
    let searched = condensed(tree, buffer);
    let traces = connect_status::stray_traces(&searched.bytes).into_iter();
    traces
        .map(|it| Span::new(buffer, searched.original(it.start), searched.original(it.end)))
        .collect()
}

fn undecoded_in(tree: &Tree, buffer: BufferId) -> impl Iterator<Item = NodeId> {
    let is_undecoded = |id: &NodeId| tree.node(*id).is_some_and(|it| it.role == Role::Undecoded);
    tree.nodes_in(buffer).filter(is_undecoded)
}

fn in_message(tree: &Tree, message: NodeId, leaves: &mut Vec<NodeId>) {
    let Some((fields, sensitivity)) = tree.node(message).and_then(|node| secret_fields(node.name))
    else {
        return;
    };
    let carries_secrets = sensitivity != Sensitivity::IfSensitiveConfig;
    // After a wrong length, a secret can end up in any variable-length field.
    let is_misaligned = carries_secrets && is_malformed(tree, message);
    for id in tree.descendants(message) {
        let Some(node) = tree.node(id).filter(|_| tree.raw_data(id).is_some()) else {
            continue;
        };
        let is_secret = match node.role {
            Role::NotCaptured | Role::Encoding => false,
            // A gap in the capture may hide the config name that marks these bytes as secret.
            Role::Undecoded => carries_secrets || tree.has_gaps(),
            _ if is_misaligned => node.section != Section::Header || !is_plain_text(tree, id),
            _ => fields.contains(&node.name) && applies(tree, message, id, sensitivity),
        };
        if is_secret {
            leaves.push(id);
        }
    }
}

/// Whether a string is UTF-8 without control characters, unlike one that has swallowed later fields.
fn is_plain_text(tree: &Tree, id: NodeId) -> bool {
    let is_plain = |text| str::from_utf8(text).is_ok_and(|text| !text.contains(char::is_control));
    matches!(tree.raw_value(id), Some(Value::String(text, _)) if is_plain(text))
}

/// The rest of a malformed CreateTopics or DescribeConfigs message, from the first config that may be
/// secret. Most have none, and stay readable.
fn in_malformed_configs(tree: &Tree, message: NodeId) -> Option<Span> {
    let node = tree.node(message)?;
    let (_, sensitivity) = secret_fields(node.name)?;
    if sensitivity != Sensitivity::IfSensitiveConfig || !is_malformed(tree, message) {
        return None;
    }
    let span = tree.span(message);
    let start = if node.name.ends_with("Request") {
        configs::first_credential(tree.raw_bytes(span))
    } else {
        configs::first_sensitive(tree.raw_bytes(span))
    };
    Some(Span::new(span.buffer, span.at + start?, span.end()))
}

/// The credentials in the config values and URLs of a message that can have secrets. Even a config that
/// Kafka defines may have one, such as `sasl.oauthbearer.token.endpoint.url`.
fn in_values(tree: &Tree, message: NodeId) -> Vec<Span> {
    if tree.node(message).and_then(|node| secret_fields(node.name)).is_none() {
        return Vec::new();
    }
    // After a wrong length, a value can span several fields.
    if is_malformed(tree, message) {
        let span = tree.span(message);
        return configs::in_values(tree.raw_bytes(span)).map(|it| within(span, it)).collect();
    }
    let mut spans = Vec::new();
    for id in tree.descendants(message) {
        let Some((node, text)) = tree.node(id).zip(tree.raw_data(id)) else {
            continue;
        };
        let ranges = match node.name {
            "Value" => config_values::secret_ranges(text),
            _ => urls::secret_ranges(text),
        };
        spans.extend(ranges.into_iter().map(|range| within(tree.value_span(id), range)));
    }
    spans
}

fn url_spans(tree: &Tree, text: Span) -> impl Iterator<Item = Span> {
    let ranges = urls::secret_ranges(tree.raw_bytes(text)).into_iter();
    ranges.map(move |range| within(text, range))
}

/// The secrets of a frame that does not decode as its supposed type, if it looks like a message that
/// has some. Its type may be a wrong guess, or its version unknown.
fn in_misidentified(tree: &Tree) -> Vec<Span> {
    let is_known =
        |root: &Node| root.name.ends_with("Request") && secret_fields(root.name).is_some();
    if has_role(tree, &[Role::Records, Role::Batch, Role::Message])
        || tree.node(NodeId::ROOT).is_none_or(is_known)
    {
        return Vec::new();
    }
    let frame = tree.buffers.first().map_or(&[][..], |it| &it.raw_bytes);
    let rest = |start| Span::new(BufferId::FRAME, start, frame.len());
    if let Some(start) = secret_request_start(frame) {
        return vec![rest(start)];
    }
    let final_gap = tree.gap_at(BufferId::FRAME, frame.len().saturating_sub(1));
    let captured = final_gap.and_then(|gap| frame.get(..gap.at)).unwrap_or(frame);
    let searched = Condensed::new(captured, &tree.gaps);
    let has_configs = configs::has_configs(&searched.bytes);
    if !has_configs && !configs::has_public_name(&searched.bytes) {
        return Vec::new();
    }
    let sensitive = if has_configs { configs::first_sensitive(&searched.bytes) } else { None };
    configs::in_values(&searched.bytes)
        .map(|it| {
            Span::new(BufferId::FRAME, searched.original(it.start), searched.original(it.end))
        })
        .chain(sensitive.map(|at| rest(searched.original(at))))
        .collect()
}

/// Whatever has the form of a token or of a quoted credential in a frame whose fields may be misread,
/// unless it is record data.
fn in_stray_tokens(tree: &Tree) -> Vec<Span> {
    if has_role(tree, &[Role::Batch, Role::Message, Role::Payload]) {
        return Vec::new();
    }
    let frame = condensed(tree, BufferId::FRAME);
    tokens::secret_ranges(&frame.bytes)
        .chain(rejections::secret_ranges(&frame.bytes))
        .map(|it| Span::new(BufferId::FRAME, frame.original(it.start), frame.original(it.end)))
        .collect()
}

fn applies(tree: &Tree, message: NodeId, id: NodeId, sensitivity: Sensitivity) -> bool {
    match sensitivity {
        Sensitivity::Always | Sensitivity::IfUndecoded => true,
        Sensitivity::UnlessPublicConfig => !tree.config_name(id).is_some_and(is_public_config),
        Sensitivity::IfSensitiveConfig => {
            let name = tree.config_name(id);
            let is_unknown = !name.is_some_and(is_public_config);
            if tree.node(message).is_some_and(|it| it.name.ends_with("Request")) {
                // After a wrong length, the name may be other fields.
                let is_name = name.is_some_and(is_config_name);
                return is_unknown && (is_name || !is_malformed(tree, NodeId::ROOT));
            }
            // The flag of a config also covers its synonyms.
            let flag = tree.ancestors(id).find_map(|id| tree.field(id, "IsSensitive"));
            let may_be_flagged = match flag.and_then(|flag| tree.raw_value(flag)) {
                Some(Value::Bool(is_set)) => is_set,
                // The flag follows the value, where a gap can hide it.
                _ => tree.has_gaps() && is_unknown,
            };
            may_be_flagged || name.is_some_and(is_credential_config)
        }
    }
}

impl Tree {
    /// The client id of `header` as outputs show it.
    pub(crate) fn client_id<'a>(&self, header: &'a Decoded) -> Option<&'a str> {
        let (text, tree) = (header.client_id.as_deref()?, self.strict());
        let id =
            tree.field(NodeId::ROOT, "RequestHeader").and_then(|id| tree.field(id, "client_id"));
        Some(if id.is_some_and(|id| tree.is_hidden(id)) { HIDDEN } else { text })
    }

    /// Masks what a wrong guess of the type would show: tokens that span several fields, the bytes after
    /// a gap and, if the bytes may be the awaited secret, everything but the numbers of the header.
    pub(crate) fn mask_as_guess(&mut self, awaited: Awaited) {
        let root = self.node(NodeId::ROOT).and_then(|root| secret_fields(root.name));
        if matches!(root, Some((_, Sensitivity::Always))) {
            return;
        }
        let mut spans = in_stray_tokens(self);
        spans.extend(in_stray_metadata_records(self, Log::of(self)));
        spans.extend(after_gaps(self));
        if awaited == Awaited::Secret && !has_role(self, &[Role::Batch, Role::Message]) {
            for (id, entry) in self.nodes().zip(&self.entries) {
                let is_text = self.raw_data(id).is_some();
                match (entry.node.role, entry.node.section, entry.stored) {
                    (Role::NotCaptured, ..) | (.., Stored::Compound) => {}
                    _ if is_text => spans.push(self.value_span(id)),
                    (_, Section::Frame | Section::Header, _) => {}
                    _ => spans.push(entry.span),
                }
            }
        }
        self.add_secrets(spans);
    }

    /// Also masks the secrets that another reading of the same frame found.
    pub(crate) fn keep_secrets_of(&mut self, other: &Tree) {
        let frame = |tree: &Tree| tree.buffers.first().map(|buffer| Arc::clone(&buffer.raw_bytes));
        if other.has_secrets() && frame(self) == frame(other) {
            let known = other.secrets.iter().filter(|span| span.buffer == BufferId::FRAME);
            self.add_secrets(known.copied().collect());
        }
    }

    /// Masks the strings and bytes of which `other`, a reading of the same frame, masks any part.
    pub(super) fn mask_content_like(&mut self, other: &Tree) {
        let is_masked = |span: &Span| other.has_secret_in(*span);
        let leaves = self.nodes().filter(|&id| self.raw_data(id).is_some());
        self.add_secrets(Vec::from_iter(leaves.map(|id| self.value_span(id)).filter(is_masked)));
        let deferred = self.deferred_batches().flat_map(|it| other.secrets_in(self.span(it.node)));
        self.add_secrets(deferred.copied().collect());
        self.outline.mask_like(&other.outline);
    }

    /// Stops masking error messages whole, because their quotes are masked instead.
    pub(crate) fn set_has_request(&mut self) {
        let withheld = disjoint(self.nodes().flat_map(|id| withheld(self, id)).collect());
        self.has_request = true;
        if !withheld.is_empty() {
            let others = self.secrets.iter().flat_map(|&span| without(span, &withheld));
            self.set_secrets(others.chain(find(self)).collect());
        }
    }

    /// Replaces the secrets of this reading only.
    pub(super) fn set_secrets(&mut self, spans: Vec<Span>) {
        self.secrets = disjoint(spans);
        self.partly_masked.take();
    }

    pub(crate) fn add_secrets(&mut self, mut spans: Vec<Span>) {
        spans.retain(|span| span.len > 0);
        self.set_secrets([self.secrets.as_slice(), &spans].concat());
        spans.retain(|span| span.buffer == BufferId::FRAME);
        self.update_other_reading(|other| other.add_secrets(spans));
    }

    /// The name that belongs to the config value `id`.
    pub(crate) fn config_name(&self, id: NodeId) -> Option<&[u8]> {
        let config = self.parent(id)?;
        self.raw_data(self.field(config, "Name").or_else(|| self.field(config, "Key"))?)
    }
}
