//! Encodes sequences of record batches and message set entries from JSON, and decides whether a
//! given size and checksum are kept or recomputed.

mod batch;
mod message;

use serde_json::{Map, Value as Json};

use super::{EncodeError, Writer, json_path::JsonPath};
use crate::protocol::records::{Codec, compress};

/// Encodes record batches and message set entries from a JSON array, or from a single object.
pub fn records(json: &Json) -> Result<Vec<u8>, EncodeError> {
    let mut path = JsonPath::new("records");
    // Decoder problems use the same path for a standalone log.
    path.enter("records");
    match json {
        Json::Array(items) => batches(&mut path, items),
        Json::Object(_) => batches(&mut path, std::slice::from_ref(json)),
        _ => Err(path.wrong("a batch or an array of batches", json)),
    }
}

/// Encodes the content of a `records` field.
pub(super) fn batches(path: &mut JsonPath, items: &[Json]) -> Result<Vec<u8>, EncodeError> {
    let mut writer = Writer::default();
    for (idx, item) in items.iter().enumerate() {
        path.enter_item(idx);
        let magic = match item {
            Json::Object(object) => object.get("magic"),
            _ => None,
        };
        match magic.map_or(Some(2), super::whole_number) {
            Some(0) => message::entry(path, item, 0, &mut writer)?,
            Some(1) => message::entry(path, item, 1, &mut writer)?,
            Some(2) => batch::batch(path, item, &mut writer)?,
            _ if item.get("_undecoded").is_some() => return Err(path.undecoded()),
            _ => {
                let magic = magic.unwrap_or(&Json::Null);
                return Err(path.wrong_member("magic", "0, 1 or 2", magic));
            }
        }
        path.leave();
    }
    Ok(writer.into_bytes())
}

/// Whether an entry's content is byte for byte what the JSON specifies.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// It is, so a given size and checksum are kept.
    Verbatim,
    /// It was recompressed. Compressors differ, so a given size and checksum do not apply.
    Compressed,
}

/// The size and checksum fields of an entry.
struct SizeAndCrc {
    pub size: i32,
    pub crc: u32,
}

impl SizeAndCrc {
    /// Reads the members `size_name` and `crc`, defaulting to `computed`. For a compressed entry,
    /// `crc` is kept only if `computed_crc` shows that it was wrong in the original.
    fn of(
        path: &mut JsonPath,
        object: &Map<String, Json>,
        size_name: &str,
        origin: Origin,
        computed: SizeAndCrc,
    ) -> Result<SizeAndCrc, EncodeError> {
        let size = path.member(object, size_name, i32::MIN.into(), i32::MAX.into())?;
        let crc = path.member(object, "crc", 0, u32::MAX.into())?;
        let computed_crc = path.member(object, "computed_crc", 0, u32::MAX.into())?;
        let (size, crc) = match origin {
            Origin::Verbatim => (size, crc),
            Origin::Compressed if computed_crc.is_some() && computed_crc != crc => (None, crc),
            Origin::Compressed => (None, None),
        };
        Ok(SizeAndCrc { size: size.unwrap_or(computed.size), crc: crc.unwrap_or(computed.crc) })
    }
}

/// Compresses `content` if there is a codec.
fn compress_content(
    path: &JsonPath,
    codec: Option<Codec>,
    content: Vec<u8>,
) -> Result<(Vec<u8>, Origin), EncodeError> {
    let Some(codec) = codec else {
        return Ok((content, Origin::Verbatim));
    };
    let compressed = compress(codec, &content).map_err(|error| {
        let found = error.to_string().into();
        path.wrong_member("records", &format!("data that {codec} can compress"), &found)
    })?;
    Ok((compressed, Origin::Compressed))
}
