//! The static description of a decoded node: its name, type, role and meaning.

use super::Meaning;

/// The part of a message that a byte belongs to; outputs colour by it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Section {
    /// The four-byte size prefix.
    #[default]
    Frame,
    /// Request or response header.
    Header,
    /// Body of a request.
    Request,
    /// Body of a response, or a structure decoded by itself.
    Response,
    /// Fields of a record batch or message set entry.
    RecordBatch,
    /// One record of a batch.
    Record,
    /// Tagged fields, known or not.
    TaggedFields,
}

impl Section {
    /// The name that legends show.
    pub fn name(self) -> &'static str {
        match self {
            Section::Frame => "frame",
            Section::Header => "rpc header",
            Section::Request => "request body",
            Section::Response => "response body",
            Section::RecordBatch => "RecordBatch",
            Section::Record => "Record",
            Section::TaggedFields => "tagged_fields",
        }
    }
}

/// The kind and type of a node, as shown in the type column of an object tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// A complete message or structure with its version.
    Message { version: i16 },
    /// The size prefix and nothing else.
    Frame,
    /// A header with its version.
    Header { version: i16 },
    /// The body of a message: the top-level struct of a definition.
    Body { version: i16 },
    /// A struct type by name; `present` is false for a null one.
    Struct { ty: &'static str, present: bool },
    /// An array of the element type; `len` is `None` for a null one.
    Array { of: &'static str, len: Option<u32> },
    /// The tagged fields of a struct, when there are any.
    TaggedFields { count: u32 },
    /// One tagged field: its tag, size and content.
    TaggedField { tag: u32, known: bool },
    /// A bytes field whose content was decoded as well.
    Content { ty: &'static str, len: usize },
    /// A primitive value with the name of its type.
    Leaf { ty: &'static str },
}

impl Shape {
    /// A number in a JSON key or value.
    pub(crate) const JSON_NUMBER: Shape = Shape::Leaf { ty: "number" };
}

/// The purpose of a value, beyond its type. Sinks that handle any message select fields by role
/// rather than by name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Role {
    /// Nothing special.
    #[default]
    Plain,
    /// The frame's size prefix.
    FrameSize,
    /// Length of an array; `count` elements follow.
    Length { count: u32 },
    /// Number of tagged fields.
    TaggedCount,
    /// An API key.
    ApiKey,
    /// A Kafka error code.
    ErrorCode,
    /// A topic name.
    TopicName,
    /// A topic id.
    TopicId,
    /// A partition index of the preceding topic.
    Partition,
    /// The id of a node: a broker, a controller or both.
    BrokerId,
    /// The host of the preceding node.
    Host,
    /// The port of the preceding node.
    Port,
    /// The time in milliseconds for which a client is throttled for exceeding a quota.
    Throttle,
    /// A group id.
    GroupId,
    /// A transactional id.
    TransactionalId,
    /// Bytes that could not be decoded.
    Undecoded,
    /// Bytes missing from the capture, represented as zeros.
    NotCaptured,
    /// Encoding overhead (a presence byte, tag or size), or the compressed form of the sibling
    /// nodes.
    Encoding,
    /// The length prefix of decoded content; `bytes` bytes follow.
    Size { bytes: u32 },
    /// A sequence of record batches and message set entries.
    Records,
    /// A record batch.
    Batch,
    /// An entry of a message set: a message, or a compressed set of them.
    Message,
    /// A record of a batch.
    Record,
    /// Number of records in a batch.
    RecordsCount,
    /// An offset or offset delta; `absolute` is the offset in the partition.
    Offset { absolute: i64 },
    /// A timestamp or timestamp delta; `millis` is the time since the Unix epoch.
    Timestamp { millis: i64 },
    /// A checksum; `computed` is `None` if the bytes that it covers are incomplete.
    Checksum { computed: Option<u32> },
    /// The type of a control record.
    ControlType,
    /// A key or value that an application wrote.
    Payload,
    /// A password or other credential, which outputs hide by default.
    Secret,
    /// Compressed content: the raw bytes, followed by the decompressed nodes.
    Compressed,
}

/// The description of a node. Its strings are static because message definitions are never
/// unloaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Node {
    /// Field name as the definition spells it; for an element of an array, the element type.
    pub name: &'static str,
    /// Position in the array, for an element.
    pub index: Option<u32>,
    /// The kind and type of the node.
    pub shape: Shape,
    /// The purpose of the value.
    pub role: Role,
    /// How to interpret the value for display.
    pub meaning: Meaning,
    /// The part of the message that it belongs to.
    pub section: Section,
    /// A one-sentence description of the field; may be empty.
    pub about: &'static str,
}
