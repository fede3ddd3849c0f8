//! Decodes the keys of control records, which brokers write between client records.

use super::field::FieldSpec;
use crate::protocol::event::{Meaning, Names, Role, Section, Sink, Stop, Value, Walker};
use crate::protocol::wire::Cursor;

/// The type in a control record's key: a transaction marker (KIP-98) or a metadata quorum record
/// (KIP-595, KIP-630, KIP-853).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ControlType(pub i16);

impl ControlType {
    /// Reads the type from a key; `None` if the key is too short.
    pub fn of_key(key: &[u8]) -> Option<ControlType> {
        match key {
            &[_, _, high, low, ..] => Some(ControlType(i16::from_be_bytes([high, low]))),
            _ => None,
        }
    }
}

/// The name of the structure in the key of a control record.
pub(super) const KEY: &str = "ControlRecordKey";

/// Length of a control record's key.
pub(super) const KEY_LEN: usize = 4;

/// Reads the key of a control record.
pub(super) fn key<S: Sink>(
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
) -> Result<(), Stop> {
    let field = |name, about| FieldSpec {
        name,
        ty: "int16",
        section: Section::Record,
        meaning: Meaning::Plain,
        about,
    };
    let version = field("version", "version of this key, currently 0");
    version.read(walker, cursor, Cursor::i16, |version| (Role::Plain, Value::Int16(version)))?;
    let ty = FieldSpec {
        meaning: Meaning::Choice(Names::ControlRecord),
        ..field("type", "type of the control record")
    };
    ty.read(walker, cursor, Cursor::i16, |ty| (Role::ControlType, Value::Int16(ty)))?;
    Ok(())
}
