//! Walks a plan over bytes without emitting events, and scores the values.

use uuid::Uuid;

use super::{IMPLAUSIBLE, Interpretation, implausibility};
use crate::protocol::decode::{form::Form, limits};
use crate::protocol::records::looks_like_records;
use crate::protocol::schema::{FieldPlan, Plan, StructPlan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor, ReadError, Span};

/// How a trial decode ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Ending {
    /// The last field ended at the last byte.
    #[default]
    Exact,
    /// Bytes remain after the last field.
    Trailing,
    /// A field needs more bytes than remain.
    Truncated,
    /// A value is impossible.
    Invalid,
}

/// The result of a trial decode.
#[derive(Clone, Debug, Default)]
pub(in crate::protocol::decode) struct Outcome {
    pub ending: Ending,
    /// Offset at which decoding ended.
    pub at: usize,
    /// Total score of values that do not occur in real messages.
    pub implausibility: u32,
    /// Total score of values that are possible but unusual.
    pub unusual: u32,
    /// Bytes of readable text, which is evidence for the interpretation.
    pub text: usize,
    /// Whether it has read a UUID that Kafka may have generated.
    pub has_random_id: bool,
    /// The part of `text` that is in the header.
    pub header_text: usize,
    pub contents: Vec<EmbeddedContent>,
    /// The length that ended the decode, if one did.
    pub declared: Option<i64>,
    /// Whether that length is of a records field.
    pub ends_at_records: bool,
    /// Offset of the first array count that exceeds the remaining bytes.
    excess_count_at: Option<usize>,
}

/// The content of a records field, or of a bytes field with a known format.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) struct EmbeddedContent {
    pub span: Span,
    pub plan: &'static FieldPlan,
}

impl Outcome {
    /// The offset up to which the bytes are valid, ending at any impossible count.
    pub(in crate::protocol::decode) fn valid_end(&self) -> usize {
        self.excess_count_at.unwrap_or(self.at)
    }

    /// The total score of implausible and unusual values.
    pub(in crate::protocol::decode) fn penalty(&self) -> u32 {
        self.implausibility + self.unusual
    }
}

impl Interpretation {
    pub(in crate::protocol::decode) fn walk(self, bytes: &[u8]) -> Outcome {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        // If `start` is out of range, the cursor stays at offset 0.
        let _ = cursor.take(self.start);
        let mut walk = TrialWalker { cursor, message: self.body, outcome: Outcome::default() };
        let header = self.header.map_or(Ok(()), |header| walk.structure(&header.body));
        walk.outcome.header_text = walk.outcome.text;
        let ending = match header.and_then(|()| walk.structure(&self.body.body)) {
            Ok(()) if walk.cursor.left() == 0 => Ending::Exact,
            Ok(()) => Ending::Trailing,
            Err(ending) => ending,
        };
        Outcome { ending, at: walk.cursor.at(), ..walk.outcome }
    }
}

impl From<ReadError> for Ending {
    fn from(fault: ReadError) -> Ending {
        match fault {
            ReadError::Short { .. } => Ending::Truncated,
            ReadError::LongVarint { .. } => Ending::Invalid,
        }
    }
}

struct TrialWalker<'a> {
    cursor: Cursor<'a>,
    message: &'static Plan,
    outcome: Outcome,
}

impl TrialWalker<'_> {
    fn structure(&mut self, plan: &'static StructPlan) -> Result<(), Ending> {
        plan.fields.iter().try_for_each(|field| self.field(field))?;
        if plan.flexible { self.tagged_fields(plan) } else { Ok(()) }
    }

    fn tagged_fields(&mut self, plan: &'static StructPlan) -> Result<(), Ending> {
        let mut lowest = 0;
        for _ in 0..self.cursor.uvarint()? {
            let tag = self.cursor.uvarint()?;
            require(tag >= lowest)?;
            lowest = tag.saturating_add(1);
            let size = self.cursor.uvarint()? as usize;
            if let Some(field) = plan.tagged_field(tag) {
                let end = self.cursor.at() + size;
                self.field(field)?;
                require(self.cursor.at() == end)?;
            } else {
                require(self.message.tag_of_other_version(plan, tag).is_none())?;
                self.cursor.take(size)?;
                // Unknown tags come from future releases, and are rare.
                self.score(0, IMPLAUSIBLE);
            }
        }
        Ok(())
    }

    fn field(&mut self, plan: &'static FieldPlan) -> Result<(), Ending> {
        match &plan.ty {
            TypePlan::Bool => require(self.cursor.u8()? <= 1)?,
            TypePlan::Float64 => self.outcome.unusual += implausibility::float(self.cursor.f64()?),
            TypePlan::Uuid => {
                let id = Uuid::from_bytes(self.cursor.array()?);
                self.outcome.unusual += implausibility::id(id);
                self.outcome.has_random_id |= implausibility::is_random_id(id);
            }
            TypePlan::String => self.string(plan)?,
            TypePlan::Bytes | TypePlan::Records => self.bytes(plan)?,
            TypePlan::Array(element) => self.array(plan, element)?,
            TypePlan::Struct(structure) => {
                match if plan.nullable { self.cursor.i8()? } else { 1 } {
                    1 => self.structure(structure)?,
                    marker => require(marker == plan.null_marker())?,
                }
            }
            _ => {
                let from = self.cursor.at();
                let value = Form::of(plan).read(&mut self.cursor)?;
                let size = self.cursor.at() - from;
                self.score(
                    implausibility::number(&plan.node, size, value),
                    implausibility::unusual(&plan.node, size, value),
                );
            }
        }
        Ok(())
    }

    fn string(&mut self, plan: &FieldPlan) -> Result<(), Ending> {
        let len = self.length(plan)?;
        let text = str::from_utf8(self.cursor.take(len)?).map_err(|_| Ending::Invalid)?;
        self.score(
            implausibility::text(&plan.node, text),
            implausibility::unusual_text(&plan.node, text),
        );
        self.outcome.text += len;
        Ok(())
    }

    fn bytes(&mut self, plan: &'static FieldPlan) -> Result<(), Ending> {
        let len = self.length(plan)?;
        let from = self.cursor.at();
        let bytes = self.cursor.take(len)?;
        let is_records = matches!(plan.ty, TypePlan::Records);
        if is_records && len > 0 {
            if looks_like_records(bytes) {
                self.score(0, implausibility::records_end(&plan.node, bytes))
            } else {
                self.score(IMPLAUSIBLE, 0)
            }
        }
        if let Some(inside) = plan.inside {
            self.score(0, implausibility::content(inside, bytes));
        }
        let has_room = self.outcome.contents.len() < limits::MAX_DIAGNOSED_CONTENTS;
        if (is_records || plan.inside.is_some()) && len > 0 && has_room {
            self.outcome.contents.push(EmbeddedContent { span: self.cursor.since(from), plan });
        }
        Ok(())
    }

    fn array(&mut self, plan: &FieldPlan, element: &'static FieldPlan) -> Result<(), Ending> {
        let mut previous: &[u8] = &[];
        for _ in 0..self.length(plan)? {
            let mut start = self.cursor;
            self.field(element)?;
            let bytes = start.take(self.cursor.at() - start.at())?;
            // Stop rather than loop over a huge count.
            require(!bytes.is_empty())?;
            self.score(0, implausibility::element(previous, bytes));
            previous = bytes;
        }
        Ok(())
    }

    /// Reads a length or count. That of null is 0.
    fn length(&mut self, plan: &FieldPlan) -> Result<usize, Ending> {
        let from = self.cursor.at();
        let declared = Form::of(plan).read(&mut self.cursor)?;
        let ending = match usize::try_from(declared) {
            Ok(length) if length <= self.cursor.left() => return Ok(length),
            // The message may be truncated inside the array.
            Ok(count @ ..=limits::MAX_TRUNCATED_COUNT) if matches!(plan.ty, TypePlan::Array(_)) => {
                self.outcome.excess_count_at.get_or_insert(from);
                return Ok(count);
            }
            Ok(_) => Ending::Truncated,
            Err(_) if declared == -1 && plan.nullable => return Ok(0),
            Err(_) => Ending::Invalid,
        };
        self.outcome.declared = Some(declared);
        self.outcome.ends_at_records = matches!(plan.ty, TypePlan::Records);
        Err(ending)
    }

    fn score(&mut self, implausibility: u32, unusual: u32) {
        self.outcome.implausibility += implausibility;
        self.outcome.unusual += unusual;
    }
}

fn require(is_valid: bool) -> Result<(), Ending> {
    if is_valid { Ok(()) } else { Err(Ending::Invalid) }
}
