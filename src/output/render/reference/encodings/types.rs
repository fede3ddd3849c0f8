//! How each wire type is encoded, with example bytes.

use uuid::Uuid;

use super::{Block, Cell, Chapter};
use crate::output::render::WireDiagram;
use crate::protocol::encode::{Writer, request_frame, response_frame};
use crate::protocol::event::Section;
use crate::protocol::explain::base64;
use crate::protocol::schema::{ApiKey, Catalogue, Direction};

pub(super) fn chapters() -> Vec<Chapter> {
    vec![numbers(), varints(), lengths(), tagged_fields(), headers()]
}

fn written(write: impl FnOnce(&mut Writer)) -> Vec<u8> {
    let mut writer = Writer::default();
    write(&mut writer);
    writer.into_bytes()
}

fn content(bytes: &[u8]) -> Cell {
    Cell::Bytes(Section::Request, bytes.to_vec())
}

fn numbers() -> Chapter {
    let row = |name, value: &dyn ToString, bytes: &[u8], about| {
        vec![Cell::code(name), Cell::Code(value.to_string()), content(bytes), Cell::Prose(about)]
    };
    let (time, id) =
        (1_790_000_000_000i64, Uuid::from_u128(0x7a1c_52f0_4b8e_4d33_9c61_0e5f_a2b4_c8d6));
    let rows = vec![
        row("bool", &true, &[1], "Readers take any byte but 0 for true."),
        row("int8", &-1, &(-1i8).to_be_bytes(), ""),
        row("int16", &20, &20i16.to_be_bytes(), "API keys, versions, error codes"),
        row("uint16", &9092, &9092u16.to_be_bytes(), "Ports of KRaft listeners"),
        row("int32", &65_536, &65_536i32.to_be_bytes(), "Node ids, partitions, most ports"),
        row("uint32", &u32::MAX, &u32::MAX.to_be_bytes(), "Checksums"),
        row("int64", &time, &time.to_be_bytes(), "Offsets, and ms since 1970"),
        row("float64", &0.5, &0.5f64.to_be_bytes(), "IEEE 754"),
        row("uuid", &base64(id), id.as_bytes(), "All zeros means no id."),
    ];
    let blocks = vec![
        Block::Paragraph(
            "A message is a sequence of fields with no names, type tags or padding. Its API key and \
             version determine the layout. Numbers of a fixed size are big-endian, and signed ones are \
             in two's complement. Kafka prints a uuid as URL-safe Base64 without padding.",
        ),
        Block::Table { heads: &["Type", "Example", "Bytes", "Notes"], rows },
    ];
    Chapter { anchor: "numbers", title: "Fixed-size types", blocks }
}

/// Most examples are at the boundaries where the encoding grows by a byte.
fn varints() -> Chapter {
    let unsigned = [0, 1, 127, 128, 300, 16_383, 16_384, u32::MAX.into()].map(|number: u64| {
        let bytes = written(|it| it.uvarint(number));
        let groups = bytes.iter().rev().map(|byte| format!("{:07b}", byte & 0x7f));
        vec![Cell::code(number), Cell::Code(Vec::from_iter(groups).join(" ")), content(&bytes)]
    });
    let signed = [0, -1, 1, -2, 63, -64, 64, 150, i32::MIN.into()].map(|number: i64| {
        let zigzag = (number << 1 ^ number >> 63).cast_unsigned();
        vec![Cell::code(number), Cell::code(zigzag), content(&written(|it| it.varint(number)))]
    });
    let blocks = vec![
        Block::Paragraph(
            "There are unsigned varints, and signed ones with zigzag encoding, which only records have.",
        ),
        Block::Paragraph(
            "An unsigned varint (uvarint) stores seven bits per byte, least significant group first. \
             The high bit of a byte is set if another byte follows. Compact lengths, tags and the sizes \
             of tagged fields use this encoding, which takes up to five bytes for 32 bits.",
        ),
        Block::Table { heads: &["Number", "Bits", "uvarint"], rows: unsigned.into() },
        Block::Paragraph(
            "A signed varint is zigzag-encoded first: n becomes 2n, or -2n-1 if it \
             is negative, so values near zero stay short. A varlong is the same with 64 bits, and \
             takes up to ten bytes.",
        ),
        Block::Table { heads: &["Number", "Zigzag", "varint"], rows: signed.into() },
    ];
    Chapter { anchor: "varints", title: "Varints", blocks }
}

fn lengths() -> Chapter {
    let row = |ty, value, length: Option<i16>, bytes: &[u8]| {
        let length = length.unwrap_or(-1);
        let classic =
            written(|it| if ty == "string" { it.i16(length) } else { it.i32(length.into()) });
        let compact = written(|it| it.uvarint((length + 1) as u64));
        let [classic, compact] = [classic, compact].map(|it| Cell::Bytes(Section::Frame, it));
        vec![Cell::code(ty), Cell::code(value), classic, compact, content(bytes)]
    };
    let rows = vec![
        row("string", "\"orders\"", Some(6), b"orders"),
        row("string", "\"\"", Some(0), &[]),
        row("string", "null", None, &[]),
        row("bytes", "ca fe", Some(2), &[0xca, 0xfe]),
        row("bytes", "null", None, &[]),
        row("[]int32", "[1, 2]", Some(2), &[1i32, 2].map(i32::to_be_bytes).concat()),
        row("[]int32", "[]", Some(0), &[]),
        row("[]int32", "null", None, &[]),
    ];
    let blocks = vec![
        Block::Paragraph(
            "Strings are UTF-8. Their length is in bytes, and an array's is in elements. In \
             non-flexible versions, the length is an int16 for strings and an int32 for other \
             types, and -1 means null. Flexible versions use the compact encoding: the length plus \
             one as an unsigned varint, so 0 means null and 1 means empty. Null is allowed only in \
             nullable fields.",
        ),
        Block::Table {
            heads: &["Type", "Example", "Classic length", "Compact length", "Content"],
            rows,
        },
        Block::Paragraph(
            "A field of type records is encoded like bytes, and holds record batches. A struct is the \
             sequence of its fields, with no length prefix. In all versions, a nullable struct starts \
             with an int8: 1 if present, -1 if null. As a tagged field it starts with an unsigned \
             varint instead: 1 if present, 0 if null.",
        ),
    ];
    Chapter { anchor: "lengths", title: "Strings, bytes, arrays, structs", blocks }
}

fn tagged_fields() -> Chapter {
    let parts: [(Section, &[u8], &str); 7] = [
        (Section::Frame, &[2], "Two fields follow."),
        (Section::TaggedFields, &[0], "Tag 0"),
        (Section::Frame, &[5], "Its size is 5 bytes."),
        (Section::Request, b"\x05eu-1", "The compact string \"eu-1\""),
        (Section::TaggedFields, &[3], "Tag 3"),
        (Section::Frame, &[8], "Its size is 8 bytes."),
        (Section::Request, &4242i64.to_be_bytes(), "The int64 4242"),
    ];
    let rows = parts.map(|(section, bytes, meaning)| {
        vec![Cell::Bytes(section, bytes.to_vec()), Cell::Prose(meaning)]
    });
    let blocks = vec![
        Block::Paragraph(
            "In flexible versions, the header, the body and each of its structs end with tagged \
             fields: a count, then the tag, size and data of each field. The count, tags and sizes \
             are unsigned varints. Tags are unique and in ascending order. A field with its default \
             value is omitted, and a reader keeps or skips unknown tags, so a field can be added \
             without a new version. A struct with no tagged fields ends with the single byte 00. \
             Record batches, records and their headers have no tagged fields, and no such byte.",
        ),
        Block::Table { heads: &["Bytes", "Meaning"], rows: rows.into() },
    ];
    Chapter { anchor: "tagged", title: "Tagged fields", blocks }
}

fn headers() -> Chapter {
    let catalogue = Catalogue::current();
    let request = |api, version| request_frame(catalogue, api, version, 7, Some("app"), &[]);
    let response = |version| response_frame(catalogue, ApiKey::METADATA, version, 7, &[]);
    let rows = [
        ("Request v2", request(ApiKey::METADATA, 12), "The request is flexible."),
        ("Request v1", request(ApiKey::METADATA, 8), "The request is not flexible."),
        ("Request v0", request(ApiKey::CONTROLLED_SHUTDOWN, 0), "It is ControlledShutdown v0."),
        ("Response v1", response(12), "The response is flexible."),
        ("Response v0", response(8), "It is not flexible, or is an ApiVersions response."),
    ];
    let rows = rows.map(|(name, frame, when)| {
        let header = frame.get(size_of::<i32>()..).unwrap_or_default();
        vec![Cell::code(name), Cell::Bytes(Section::Header, header.to_vec()), Cell::Prose(when)]
    });
    let mut blocks = vec![Block::Paragraph(
        "Each message on a connection consists of a size prefix (an int32 that excludes itself), a \
         header and a body. A response does not state its API or version: it carries the correlation \
         id of its request, and responses arrive in request order. A Produce request with acks=0 gets \
         no response.",
    )];
    let groups = [Direction::Request, Direction::Response].into_iter().filter_map(|direction| {
        let diagram = WireDiagram::of_message_as_sent(catalogue, ApiKey::METADATA, direction, 12)?;
        diagram.groups.into_iter().next()
    });
    blocks.push(Block::Diagram(WireDiagram { groups: groups.collect(), remarks: Vec::new() }));
    blocks.extend([
        Block::Paragraph(
            "The client id always has a classic length, so that every broker can read it. These \
             headers have the correlation id 7 and the client id \"app\":",
        ),
        Block::Table { heads: &["Header", "Bytes", "When"], rows: rows.into() },
        Block::Paragraph(
            "A client reads the ApiVersions response before it knows the broker's versions (KIP-511). \
             If a broker does not support the version of that request, it responds with a version 0 \
             body and error 35 (UNSUPPORTED_VERSION).",
        ),
    ]);
    Chapter { anchor: "headers", title: "Messages and their headers", blocks }
}
