//! The JSON line of a message, as specified in docs/JSON.md.

mod field;
mod readings;
mod records;
mod tree;
mod value;

use serde::ser::{Serialize, SerializeMap, SerializeSeq, Serializer};
use serde_json::{Map, Value as Json, json};

pub(crate) use self::field::{FieldJson, data_children};
pub(crate) use self::records::{DEFERRED_BATCH, Entry};
use self::{
    records::Batches,
    value::{JsonObject, Member, UNDECODED},
};
use super::error_notes::{ErrorExplanation, error_notes};
use crate::message::tree::{NodeId, NodeProblem, Tree};
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Node, Role, Shape, Value};
use crate::protocol::schema::{ApiKey, Direction, Kind, Plan, secrets::HIDDEN};
use crate::protocol::value_format::SchemaId;
use crate::protocol::wire::BufferId;
use crate::text::hextext::LineColumn;
use crate::text::paste::ItemKind;

/// What a tree was decoded as.
pub enum DecodedAs<'a> {
    /// A request or response with its header.
    Message(&'a Decoded),
    /// A raw SASL token.
    SaslToken,
    /// A standalone message body or structure.
    Structure(&'a Plan),
    /// Standalone record batches.
    Records,
    /// The standalone content of a bytes field, with the format name that the user gave.
    Content(&'static str),
}

impl<'a> From<&'a ItemKind> for DecodedAs<'a> {
    fn from(kind: &'a ItemKind) -> DecodedAs<'a> {
        match kind {
            ItemKind::Message(header) => DecodedAs::Message(header),
            ItemKind::SaslToken => DecodedAs::SaslToken,
            ItemKind::Structure(plan) => DecodedAs::Structure(plan),
            ItemKind::Records => DecodedAs::Records,
            ItemKind::Content(name) => DecodedAs::Content(name),
        }
    }
}

/// The JSON line of a message. It is serialised while walking the tree, never built in memory.
pub struct JsonLine<'a> {
    pub tree: &'a Tree,
    pub head: &'a DecodedAs<'a>,
    /// The line and column of each byte in pasted text.
    pub places: Option<&'a [LineColumn]>,
    /// The packets that the bytes came from.
    pub provenance: Option<Json>,
    /// Capture comments on the packets that carried the message.
    pub comments: Option<Json>,
    /// Whether to include the object tree.
    pub shows_tree: bool,
}

impl<'a> JsonLine<'a> {
    /// A message's JSON line without any of the optional members.
    pub fn new(tree: &'a Tree, head: &'a DecodedAs<'a>) -> JsonLine<'a> {
        JsonLine { tree, head, places: None, provenance: None, comments: None, shows_tree: false }
    }
}

/// The int16 that precedes a standalone structure, if it was decoded with one.
fn lead(tree: &Tree) -> Option<i16> {
    if !matches!(tree.node(NodeId::ROOT)?.shape, Shape::Message { .. }) {
        return None;
    }
    match tree.value(tree.children(NodeId::ROOT).next()?)? {
        Value::Int16(lead) => Some(lead),
        _ => None,
    }
}

/// Builds the JSON line of a message in memory, for callers that inspect it.
pub fn json_message(tree: &Tree, head: &DecodedAs<'_>) -> Map<String, Json> {
    match serde_json::to_value(JsonLine::new(tree, head)) {
        Ok(Json::Object(line)) => line,
        _ => Map::new(),
    }
}

/// The `value` member of a request, response or SASL token.
pub(crate) fn body_value(tree: &Tree) -> impl Serialize {
    body_or_batches(tree)
}

/// The `embedded` member of a message.
pub(crate) fn embedded_values(tree: &Tree) -> impl Serialize {
    EmbeddedList(tree)
}

impl Serialize for JsonLine<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut line = serializer.serialize_map(None)?;
        identity(&mut line, self.tree.strict(), self.head)?;
        self.add_content(&mut line)?;
        line.end()
    }
}

/// The members that start the line of a response. No other member has its correlation id.
pub(crate) struct ResponseIdentity<'a>(pub(crate) &'a Decoded);

impl Serialize for ResponseIdentity<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut line = serializer.serialize_map(None)?;
        line.serialize_entry("type", "message")?;
        message_identity(&mut line, self.0, None)?;
        line.end()
    }
}

/// The members of a line after those that identify its message.
pub(crate) struct LineContent<'a>(pub(crate) JsonLine<'a>);

impl Serialize for LineContent<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut line = serializer.serialize_map(None)?;
        self.0.add_content(&mut line)?;
        line.end()
    }
}

impl JsonLine<'_> {
    fn add_content<M: SerializeMap>(&self, line: &mut M) -> Result<(), M::Error> {
        let tree = self.tree.strict();
        line.serialize_entry("size", &tree.frame_len())?;
        line.serialize_entry("value", &value(tree, self.head))?;
        if let Some(recovered) = tree.recovered() {
            line.serialize_entry("recovered", &value(recovered, self.head))?;
        }
        if has_embedded(tree) {
            line.serialize_entry("embedded", &EmbeddedList(tree))?;
        }
        if !tree.hidden().is_empty() {
            line.serialize_entry("secrets_hidden", &true)?;
        }
        line.serialize_entry("problems", &Problems(tree, self.places))?;
        if !tree.readings().is_empty() {
            line.serialize_entry("readings", &readings::readings(tree))?;
        }
        let errors = errors(tree);
        if !errors.is_empty() {
            line.serialize_entry("error_codes", &errors)?;
        }
        let field_comments = field_comments(tree);
        if !field_comments.is_empty() {
            line.serialize_entry("field_comments", &field_comments)?;
        }
        if let Some(comments) = &self.comments {
            line.serialize_entry("comments", comments)?;
        }
        if let Some(provenance) = &self.provenance {
            line.serialize_entry("provenance", provenance)?;
        }
        if self.shows_tree {
            line.serialize_entry("tree", &tree::Subtree(tree, NodeId::ROOT))?;
        }
        Ok(())
    }
}

/// Writes the leading members, which identify the message.
fn identity<M: SerializeMap>(
    line: &mut M,
    tree: &Tree,
    head: &DecodedAs<'_>,
) -> Result<(), M::Error> {
    line.serialize_entry("type", "message")?;
    match head {
        DecodedAs::Message(decoded) => message_identity(line, decoded, tree.client_id(decoded))?,
        DecodedAs::SaslToken => line.serialize_entry("kind", "sasl-token")?,
        DecodedAs::Structure(plan) => {
            line.serialize_entry("kind", plan.kind.name())?;
            line.serialize_entry("name", plan.name)?;
            if matches!(plan.kind, Kind::Request | Kind::Response) {
                line.serialize_entry("api_key", &plan.api_key)?;
                line.serialize_entry("api", &plan.api().and_then(ApiKey::name))?;
            }
            line.serialize_entry("version", &plan.version)?;
            if let Some(lead) = lead(tree) {
                line.serialize_entry("lead", &lead)?;
            }
        }
        DecodedAs::Records => line.serialize_entry("kind", "records")?,
        DecodedAs::Content(name) => {
            line.serialize_entry("kind", "data")?;
            let (found, version) = structure(tree, NodeId::ROOT);
            line.serialize_entry("name", found.map_or(*name, |node| node.name))?;
            if let Some(version) = version {
                line.serialize_entry("version", &version)?;
            }
        }
    }
    Ok(())
}

fn message_identity<M: SerializeMap>(
    line: &mut M,
    decoded: &Decoded,
    client_id: Option<&str>,
) -> Result<(), M::Error> {
    line.serialize_entry("kind", decoded.direction.name())?;
    // The API of a response without a matching request is unknown.
    let is_known = decoded.direction == Direction::Request || decoded.api != ApiKey::UNKNOWN;
    line.serialize_entry("api_key", &is_known.then_some(decoded.api.0))?;
    line.serialize_entry("api", &decoded.api.name())?;
    line.serialize_entry("version", &is_known.then_some(decoded.version))?;
    line.serialize_entry("header_version", &decoded.header_version)?;
    line.serialize_entry("correlation_id", &decoded.correlation_id)?;
    line.serialize_entry("client_id", &client_id)
}

/// The `value` member of a message.
enum MessageValue<'t> {
    Object(JsonObject<'t>),
    Batches(Batches<'t>),
    Null,
}

impl Serialize for MessageValue<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            MessageValue::Object(members) => members.serialize(serializer),
            MessageValue::Batches(batches) => batches.serialize(serializer),
            MessageValue::Null => serializer.serialize_unit(),
        }
    }
}

/// The body, keyed by field name. Undecoded bytes appear in hex under `_undecoded`.
fn value<'t>(tree: &'t Tree, head: &DecodedAs<'_>) -> MessageValue<'t> {
    match head {
        DecodedAs::Content(_) => MessageValue::Object(content(tree, NodeId::ROOT)),
        _ => body_or_batches(tree),
    }
}

fn body_or_batches(tree: &Tree) -> MessageValue<'_> {
    let root = tree.node(NodeId::ROOT);
    if root.is_some_and(|root| root.role == Role::Records) {
        return MessageValue::Batches(Batches(tree, NodeId::ROOT));
    }
    let body = tree
        .nodes()
        .find(|&id| tree.node(id).is_some_and(|node| matches!(node.shape, Shape::Body { .. })));
    let mut members = body.map(|body| JsonObject::of(tree, body));
    let undecoded = undecoded(tree, NodeId::ROOT).filter(|_| body != Some(NodeId::ROOT));
    if let Some(undecoded) = undecoded {
        members
            .get_or_insert_with(|| JsonObject::new(tree))
            .set(UNDECODED, Member::Bytes(vec![undecoded]));
    }
    members.map_or(MessageValue::Null, MessageValue::Object)
}

/// The first undecoded child of a node that is not hidden.
fn undecoded(tree: &Tree, id: NodeId) -> Option<NodeId> {
    tree.children(id).find(|&child| {
        tree.node(child)
            .is_some_and(|node| node.role == Role::Undecoded || node.name == "undecoded")
            && !tree.is_hidden(child)
    })
}

/// Whether node `id` is a structure that is embedded in a bytes field.
fn is_embedded(tree: &Tree, id: NodeId) -> bool {
    id != NodeId::ROOT
        && tree.node(id).is_some_and(|node| {
            matches!(node.shape, Shape::Content { .. })
                && !matches!(node.role, Role::Records | Role::Compressed)
        })
        && !tree.is_interpreted(id)
}

fn has_embedded(tree: &Tree) -> bool {
    let mut parts = tree.deferred_batches().filter_map(|batch| tree.batch_tree(batch.node));
    tree.notable_nodes().any(|id| is_embedded(tree, id))
        || parts.any(|part| has_embedded(&part.tree))
}

/// The embedded structures in wire order.
struct EmbeddedList<'a>(&'a Tree);

impl EmbeddedList<'_> {
    fn add_to<L: SerializeSeq>(&self, list: &mut L) -> Result<(), L::Error> {
        let tree = self.0;
        for id in tree.notable_nodes() {
            if is_embedded(tree, id) {
                list.serialize_element(&Embedded(tree, id))?;
            } else if tree.deferred(id).is_some() {
                tree.batch_tree(id)
                    .iter()
                    .try_for_each(|it| EmbeddedList(&it.tree).add_to(list))?;
            }
        }
        Ok(())
    }
}

impl Serialize for EmbeddedList<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(None)?;
        self.add_to(&mut list)?;
        list.end()
    }
}

struct Embedded<'a>(&'a Tree, NodeId);

impl Serialize for Embedded<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &Embedded(tree, id) = self;
        let mut entry = serializer.serialize_map(None)?;
        entry.serialize_entry("path", &tree.path(id))?;
        let (found, version) = structure(tree, id);
        let ty = match (found, tree.node(id).map(|node| node.shape)) {
            (Some(node), _) => node.name,
            (None, Some(Shape::Content { ty, .. })) => ty,
            _ => "",
        };
        entry.serialize_entry("as", ty)?;
        if let Some(version) = version {
            entry.serialize_entry("version", &version)?;
        }
        match tree.payload_value(id) {
            Some(payload) => {
                match payload.schema_id {
                    Some(SchemaId::Number(id) | SchemaId::Long(id)) => {
                        entry.serialize_entry("schema_id", &id)?;
                    }
                    Some(id @ SchemaId::Fingerprint(_)) => {
                        entry.serialize_entry("schema_fingerprint", &id.to_string())?;
                    }
                    Some(guid) => entry.serialize_entry("schema_guid", &guid.to_string())?,
                    None => {}
                }
                if payload.is_guess {
                    entry.serialize_entry("guess", &true)?;
                }
                match &payload.json {
                    Ok(_) if tree.hides_any(tree.span(id)) => {
                        let masked =
                            serde_json::from_slice::<Json>(&tree.masked(tree.value_span(id)));
                        entry
                            .serialize_entry("value", &masked.unwrap_or_else(|_| HIDDEN.into()))?;
                    }
                    Ok(json) => entry.serialize_entry("value", &json.root())?,
                    Err(why) => {
                        entry.serialize_entry("error", why)?;
                        let mut value = JsonObject::new(tree);
                        value.set(
                            UNDECODED,
                            Member::Bytes(undecoded(tree, id).into_iter().collect()),
                        );
                        entry.serialize_entry("value", &value)?;
                    }
                }
            }
            None => entry.serialize_entry("value", &content(tree, id))?,
        }
        entry.end()
    }
}

/// The schema-defined structure inside a bytes field, with its version.
fn structure(tree: &Tree, id: NodeId) -> (Option<&Node>, Option<i16>) {
    let node = body(tree, id).and_then(|body| tree.node(body));
    match node.map(|node| node.shape) {
        Some(Shape::Body { version }) => (node, Some(version)),
        _ => (None, None),
    }
}

fn body(tree: &Tree, id: NodeId) -> Option<NodeId> {
    tree.children(id).find(|&child| {
        tree.node(child).is_some_and(|node| matches!(node.shape, Shape::Body { .. }))
    })
}

/// The members of embedded content: the fields of its structure, or else its children.
fn content(tree: &Tree, id: NodeId) -> JsonObject<'_> {
    let is_compressed =
        |&child: &NodeId| tree.node(child).is_some_and(|node| node.role == Role::Compressed);
    // Decompressed content is a sibling of the compressed bytes.
    let inner = tree.children(id).find(is_compressed).and_then(|packed| {
        let is_inner = |&child: &NodeId| tree.node(child).map(|n| n.role) != Some(Role::Encoding);
        tree.children(packed).find(is_inner)
    });
    let holder = body(tree, id).or(inner).unwrap_or(id);
    let mut fields = JsonObject::of(tree, holder);
    if let Some(rest) = undecoded(tree, id) {
        fields.set(UNDECODED, Member::Bytes(vec![rest]));
    }
    fields
}

/// Explains each distinct error code, at the first field that has it.
fn errors(tree: &Tree) -> Vec<Json> {
    error_notes(tree)
        .iter()
        .map(|note| {
            let span = tree.span(note.node);
            let ErrorExplanation { message, texts } =
                ErrorExplanation::of(tree, note.node, note.code);
            json!({
                "code": note.code.0,
                "name": note.code.name(),
                "retriable": note.code.is_retriable(),
                "path": tree.path(note.node),
                "offset": span.at,
                "count": note.count,
                "meaning": texts.meaning,
                "advice": texts.advice,
                "message": message,
            })
        })
        .collect()
}

/// What people have written on the bytes, in the order of the fields.
fn field_comments(tree: &Tree) -> Vec<Json> {
    let comments = tree.shown_comments().map(|(id, place, text)| {
        json!({
            "buffer": place.buffer,
            "offset": place.at,
            "size": place.len(),
            "path": tree.path(id),
            "text": text,
        })
    });
    comments.collect()
}

/// The problems of a message as a JSON array.
pub fn json_problems(tree: &Tree) -> Json {
    let problems = tree.problems().iter();
    problems.map(|found| problem(tree, found, None)).collect()
}

struct Problems<'a>(&'a Tree, Option<&'a [LineColumn]>);

impl Serialize for Problems<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &Problems(tree, places) = self;
        let problems = tree.problems().iter();
        serializer.collect_seq(problems.map(|found| problem(tree, found, places)))
    }
}

fn problem(tree: &Tree, found: &NodeProblem, places: Option<&[LineColumn]>) -> Json {
    let problem = &found.problem;
    let mut json = json!({
        "severity": problem.severity.name(),
        "code": problem.code.name(),
        "offset": problem.span.at,
        "size": problem.span.len,
        "path": tree.problem_path(found),
        "message": problem.message,
    });
    if let Some(object) = json.as_object_mut() {
        if problem.span.buffer != BufferId::FRAME {
            object.insert("buffer".into(), tree.buffer_number(problem.span.buffer).into());
        }
        if let Some(confidence) = tree.confidence_of(problem) {
            object.insert("confidence".into(), confidence.name().into());
            object.insert(
                "faults".into(),
                tree.faults_of(problem).iter().map(readings::fault).collect(),
            );
        }
        if let Some(place) = problem_position(found, places) {
            object.insert("line".into(), place.line.into());
            object.insert("column".into(), place.column.into());
        }
    }
    json
}

/// The position in pasted text of a problem's first byte, or of the last byte if the problem is
/// past the end.
pub fn problem_position(found: &NodeProblem, places: Option<&[LineColumn]>) -> Option<LineColumn> {
    let span = found.problem.span;
    let places = places.filter(|_| span.buffer == BufferId::FRAME)?;
    places.get(span.at).or(places.last()).copied()
}
