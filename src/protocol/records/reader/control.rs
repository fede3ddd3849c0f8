//! Decodes the keys and checks the values of control records, which brokers write between client records.

use super::field::FieldSpec;
use crate::protocol::event::{
    Code, FieldRef, Meaning, Names, Role, Section, Severity, Sink, Stop, Value, Walker, n_bytes,
};
use crate::protocol::wire::{Cursor, Span};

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

    /// The name of the structure in the value, which starts with its version.
    pub(crate) fn value_name(self) -> Option<&'static str> {
        Some(match self.0 {
            0 | 1 => "EndTxnMarker",
            2 => "LeaderChangeMessage",
            3 => "SnapshotHeaderRecord",
            4 => "SnapshotFooterRecord",
            5 => "KRaftVersionRecord",
            6 => "VotersRecord",
            _ => return None,
        })
    }

    /// Whether it aborts or commits a transaction.
    pub(crate) fn is_marker(self) -> bool {
        matches!(self.0, 0 | 1)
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

/// Warns of a `value` at `span` that lacks a valid version, so that no structure can be read from it.
#[cold]
pub(super) fn check_value<S: Sink>(
    walker: &mut Walker<'_, S>,
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    span: Span,
) {
    let Some(name) = key.and_then(ControlType::of_key).and_then(ControlType::value_name) else {
        return;
    };
    let found = match value {
        None => "is null".to_owned(),
        Some(short @ ([] | [_])) => format!("has {}", n_bytes(short.len() as u64)),
        Some(&[high @ 0x80..=0xff, low, ..]) => {
            format!("has version {}", i16::from_be_bytes([high, low]))
        }
        Some(_) => return,
    };
    let message = format!("the value of a control record {found}, expected a valid {name}");
    walker.problem(Severity::Warning, Code::Inconsistent, FieldRef::Field("value"), span, message);
}
