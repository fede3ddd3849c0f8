//! Diagnoses a message of magic 0 or 1: its magic, its size and its compression.

use super::{Mistake, SizeField, compression, wrong_size};
use crate::protocol::decode::edit::Edit;
use crate::protocol::records::{
    Attributes, Container, LENGTH_AT, LOG_OVERHEAD, MAGIC_AT, Polynomial, declared_len,
    has_valid_checksum,
};
use crate::protocol::wire::{BufferId, Cursor};

/// A message whose fields parse in the layout of one magic, whatever its size and magic say.
struct Message<'a> {
    size: i32,
    magic: i8,
    attributes: Attributes,
    value: &'a [u8],
    len: usize,
    has_valid_crc: bool,
}

/// Finds the mistake of the message at the start of `bytes`.
pub(super) fn diagnose(bytes: &[u8]) -> Option<Mistake> {
    let fills_entry = |message: &Message<'_>| declared_len(bytes) == Some(message.len);
    let magic = bytes.get(MAGIC_AT)?.cast_signed();
    match Message::parse(bytes, magic) {
        Some(message) if fills_entry(&message) => return message.wrong_compression(),
        Some(message) if message.has_valid_crc => {
            return Some(wrong_size(SizeField::Message, message.size, message.len));
        }
        _ => {}
    }
    let (layout, message) = [0, 1]
        .into_iter()
        .find_map(|layout| Some((layout, Message::parse(bytes, layout).filter(fills_entry)?)))?;
    // Any bytes may precede a key and a value, but few have a valid CRC or a legacy magic.
    if !message.has_valid_crc && !(0..=1).contains(&message.magic) {
        return None;
    }
    let difference = match (magic, layout) {
        (0, _) => "it has a timestamp after the attributes",
        (1, _) => "it has no timestamp after the attributes",
        _ => "it is not a record batch",
    };
    let text =
        format!("magic is {magic}, but the message has the layout of magic {layout}: {difference}");
    Some(Mistake::replacing(Edit::new(MAGIC_AT..MAGIC_AT + 1, [layout.cast_unsigned()]), text))
}

impl<'a> Message<'a> {
    fn parse(bytes: &'a [u8], layout: i8) -> Option<Message<'a>> {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        cursor.take(LENGTH_AT).ok()?;
        let (size, crc, magic) = (cursor.i32().ok()?, cursor.u32().ok()?, cursor.i8().ok()?);
        let attributes = Attributes(cursor.u8().ok()?.into());
        match layout {
            0 => {}
            1 => _ = cursor.i64().ok()?,
            _ => return None,
        }
        let mut part = || match cursor.i32().ok()? {
            -1 => Some(&[][..]),
            length => cursor.take(usize::try_from(length).ok()?).ok(),
        };
        let (_key, value) = (part()?, part()?);
        let len = cursor.at();
        let has_valid_crc = Polynomial::Crc32.of(bytes.get(LOG_OVERHEAD + 4..len)?) == crc;
        Some(Message { size, magic, attributes, value, len, has_valid_crc })
    }

    /// Finds the real format of a compressed value that its codec cannot read.
    fn wrong_compression(&self) -> Option<Mistake> {
        let (number, declared) = (self.attributes.codec_number(), self.attributes.codec());
        if Container::Kafka(declared).unpack(self.value).is_some() {
            return None;
        }
        let is_message_set = |content: &[u8]| {
            declared_len(content).and_then(|len| content.get(..len)).is_some_and(has_valid_checksum)
        };
        let (actual, _) = Container::find(self.value, is_message_set)?;
        Some(Mistake {
            range: self.len - self.value.len()..self.len,
            message: compression::describe("inner messages", number, declared, actual),
            fixes: Vec::new(),
        })
    }
}
