//! Walks a Protobuf message. Fields that no schema declares are named by number and typed by wire
//! type.

use foldhash::HashMap;

use super::{
    plan::{Cardinality, FieldPlan, Message, ProtoSchema, Type},
    reader::{Tag, WireType, delimited, is_plausible, number, tag},
};
use crate::protocol::value_format::{
    error::{Budget, WalkError, is_utf8, utf8},
    field::{Content, Field, Slot, TimeUnit},
    limits,
    projection::{Projection, WHOLE},
};
use crate::protocol::wire::Cursor;

/// Walks the entire window as one message, of the given type if it is known.
pub(in crate::protocol::value_format) fn walk(
    ty: Option<(&'static ProtoSchema, &'static Message)>,
    kept: &Projection,
    cursor: Cursor<'_>,
) -> Result<Field, WalkError> {
    let (schema, message) = ty.unzip();
    let mut walker = ProtoWalker { schema, budget: Budget::new(&cursor), has_merged: false };
    let content = walker.message(message, None, 0, kept, &mut { cursor });
    // Merging shifts the indexes of elements. Skipped fields are not counted, but each takes a byte.
    if !kept.is_whole && (walker.has_merged || cursor.left() >= limits::max_fields(cursor.left())) {
        return walk(ty, WHOLE, cursor);
    }
    let name = message.map_or("message", |message| message.name.as_str());
    Ok(Field::new(name, cursor.at()..cursor.end(), content?))
}

struct ProtoWalker {
    schema: Option<&'static ProtoSchema>,
    budget: Budget,
    /// Whether a singular field has occurred twice.
    has_merged: bool,
}

impl ProtoWalker {
    /// Reads fields up to the end of the window, or of the `group` with that number.
    fn message(
        &mut self,
        message: Option<&'static Message>,
        group: Option<u32>,
        depth: u32,
        projection: &Projection,
        cursor: &mut Cursor<'_>,
    ) -> Result<Content, WalkError> {
        let (mut fields, no_parts) = (Vec::<Field>::new(), Projection::default());
        // For each field: its first position in `fields`, and its count.
        let mut seen: HashMap<u32, (usize, usize)> = HashMap::default();
        while cursor.left() > 0 || group.is_some() {
            let from = cursor.at();
            self.budget.spend(depth, from)?;
            let tag @ (number, wire_type) = tag(cursor)?;
            if wire_type == WireType::EndGroup && group == Some(number) {
                break;
            }
            let field = match plan_of(message, number) {
                Some(plan) => {
                    let count = &mut seen.entry(number).or_default().1;
                    let is_message = matches!(plan.ty, Type::Message(_));
                    let kept = match (projection.member(&plan.name), &plan.cardinality) {
                        // The first element makes the field present.
                        (Some(all), Cardinality::Repeated) if is_message => {
                            all.element(*count).or((*count == 0).then_some(&no_parts))
                        }
                        (Some(_), Cardinality::Repeated | Cardinality::Map) => Some(WHOLE),
                        // It replaces the other members.
                        (None, Cardinality::OneOf(_)) => Some(&no_parts),
                        (kept, _) => {
                            self.has_merged |= kept.is_some() && *count > 0;
                            kept
                        }
                    };
                    if kept.is_none() && self.skip(Some(plan), wire_type, depth, cursor).is_some() {
                        *count += 1;
                        continue;
                    }
                    let kept = kept.unwrap_or(WHOLE);
                    let field = self.declared(plan, wire_type, count, depth, kept, cursor);
                    field.map_err(|error| error.in_field(&plan.name))?
                }
                None => {
                    let name = number.to_string();
                    let is_kept = projection.member(&name).is_some();
                    if !is_kept && self.skip(None, wire_type, depth, cursor).is_some() {
                        continue;
                    }
                    let field = self.undeclared(tag, depth, cursor);
                    let field = field.map_err(|error| error.in_field(&name))?.named(name);
                    let (first, count) = seen.entry(number).or_insert((fields.len(), 0));
                    *count += 1;
                    // Only a second occurrence shows that the field is repeated.
                    match fields.get_mut(*first) {
                        Some(first) => {
                            first.slot = Slot::Element(0);
                            field.at_index(*count - 1)
                        }
                        None => field,
                    }
                }
            };
            let range = from..cursor.at();
            fields.push(Field { range, ..field });
        }
        let Some(Message { defaults, .. }) = message else {
            return Ok(Content::Object(fields));
        };
        let is_needed = |(name, _): &&(String, _)| {
            let replaces = |field: &Field| field.slot == Slot::Member && field.name == *name;
            projection.member(name).is_some() && !fields.iter().any(replaces)
        };
        let defaults = if projection.is_whole {
            defaults.into()
        } else {
            defaults.iter().filter(is_needed).cloned().collect()
        };
        Ok(Content::Message(defaults, fields))
    }

    /// Skips the value of a field. Does not advance if that is malformed or has a group.
    fn skip(
        &self,
        plan: Option<&FieldPlan>,
        wire_type: WireType,
        depth: u32,
        cursor: &mut Cursor<'_>,
    ) -> Option<()> {
        let expected = plan.map_or(wire_type, |plan| wire_type_of(&plan.ty));
        let mut after = *cursor;
        let mut content = match wire_type {
            WireType::Len if depth < limits::MAX_DEPTH => delimited(&mut after, "").ok()?,
            WireType::Varint | WireType::I32 | WireType::I64 if wire_type == expected => {
                return number(cursor, wire_type).ok().map(drop);
            }
            _ => return None,
        };
        while let Some(plan) = plan.filter(|_| content.left() > 0 || expected != WireType::Len) {
            match plan.ty {
                Type::Bytes => break,
                Type::String if is_utf8(content.rest()) => break,
                Type::String => return None,
                Type::Message(idx) => {
                    let (number, wire_type) = tag(&mut content).ok()?;
                    let plan = plan_of(self.schema?.get(idx), number);
                    self.skip(plan, wire_type, depth + 1, &mut content)?;
                }
                _ if plan.cardinality != Cardinality::Repeated => return None,
                _ if content.left() == 0 => break,
                _ => _ = number(&mut content, expected).ok()?,
            }
        }
        *cursor = after;
        Some(())
    }

    /// Reads the value of a field that has had `count` elements so far.
    fn declared(
        &mut self,
        plan: &'static FieldPlan,
        wire_type: WireType,
        count: &mut usize,
        depth: u32,
        kept: &Projection,
        cursor: &mut Cursor<'_>,
    ) -> Result<Field, WalkError> {
        let (from, ty) = (cursor.at(), plan.type_name.as_str());
        let expected = wire_type_of(&plan.ty);
        let mut slot = match &plan.cardinality {
            Cardinality::Single => Slot::Member,
            Cardinality::OneOf(names) => Slot::OneOf(names),
            Cardinality::Repeated => Slot::Element(*count),
            Cardinality::Map => Slot::Entry(*count),
        };
        let content = match (&plan.ty, wire_type) {
            (&Type::Message(idx), WireType::Len | WireType::Group) => {
                let message = self.schema.and_then(|schema| schema.get(idx));
                match wire_type {
                    WireType::Len => {
                        self.message(message, None, depth + 1, kept, &mut delimited(cursor, ty)?)?
                    }
                    _ => self.message(message, Some(plan.number), depth + 1, kept, cursor)?,
                }
            }
            (Type::String, WireType::Len) => {
                let text = delimited(cursor, ty)?;
                Content::Text(utf8(text.rest(), text.end())?.to_owned())
            }
            (Type::Bytes, WireType::Len) => Content::Bytes(delimited(cursor, ty)?.rest().to_vec()),
            (_, WireType::Len) if plan.cardinality == Cardinality::Repeated => {
                let mut packed = delimited(cursor, ty)?;
                let mut elements = Vec::new();
                while packed.left() > 0 {
                    let from = packed.at();
                    self.budget.spend(depth + 1, from)?;
                    let content = scalar(&plan.ty, number(&mut packed, expected)?);
                    let element = Field::new(ty, from..packed.at(), content);
                    elements.push(element.at_index(*count + elements.len()));
                }
                slot = Slot::Packed;
                Content::Array(elements)
            }
            _ if wire_type == expected => scalar(&plan.ty, number(cursor, wire_type)?),
            _ => {
                let (found, expected) = (wire_type.name(), expected.name());
                let message = format!("wire type is {found}, expected {expected} for {ty}");
                return Err(WalkError::new(from, message));
            }
        };
        *count += match &content {
            Content::Array(elements) => elements.len(),
            _ => 1,
        };
        Ok(Field {
            slot,
            about: &plan.about,
            ..Field::new(ty, from..cursor.at(), content).named(plan.name.as_str())
        })
    }

    fn undeclared(
        &mut self,
        tag: Tag,
        depth: u32,
        cursor: &mut Cursor<'_>,
    ) -> Result<Field, WalkError> {
        let (from, (field_number, wire_type)) = (cursor.at(), tag);
        let (content, about) = match wire_type {
            WireType::Varint => (Content::Uint(number(cursor, wire_type)?), "wire type 0"),
            WireType::I64 => (Content::Uint(number(cursor, wire_type)?), "wire type 1"),
            WireType::Len => self.guess_content(delimited(cursor, "len")?, depth),
            WireType::Group => {
                let group = self.message(None, Some(field_number), depth + 1, WHOLE, cursor)?;
                (group, "wire type 3")
            }
            WireType::EndGroup => return Err(WalkError::new(from, "group ends without a start")),
            WireType::I32 => (Content::Uint(number(cursor, wire_type)?), "wire type 5"),
        };
        let field = Field::new(wire_type.name(), from..cursor.at(), content);
        Ok(Field { about, ..field })
    }

    /// Length-delimited content of an unknown type, with a description that marks any guess.
    fn guess_content(&mut self, mut content: Cursor<'_>, depth: u32) -> (Content, &'static str) {
        let bytes = content.rest();
        let is_readable = |c: char| !c.is_control() || matches!(c, '\n' | '\r' | '\t');
        let text = str::from_utf8(bytes).ok();
        let text = text.filter(|text| text.chars().all(is_readable));
        // A line feed is also the tag of a length-delimited field 1.
        if text.is_none_or(|text| text.starts_with('\n'))
            && is_plausible(bytes)
            && let Ok(message) = self.message(None, None, depth + 1, WHOLE, &mut content)
        {
            return (message, "wire type 2; looks like a message");
        }
        match text {
            Some(text) => (Content::Text(text.to_owned()), "wire type 2; looks like text"),
            None => (Content::Bytes(bytes.to_vec()), "wire type 2"),
        }
    }
}

fn plan_of(message: Option<&Message>, number: u32) -> Option<&FieldPlan> {
    let plans = &message?.fields;
    let idx = plans.binary_search_by_key(&number, |plan| plan.number);
    plans.get(idx.ok()?)
}

/// The wire type of an unpacked field of type `ty`.
fn wire_type_of(ty: &Type) -> WireType {
    match ty {
        Type::Fixed32 | Type::Sfixed32 | Type::Float => WireType::I32,
        Type::Fixed64 | Type::Sfixed64 | Type::Double => WireType::I64,
        Type::String | Type::Bytes | Type::Message(_) => WireType::Len,
        _ => WireType::Varint,
    }
}

/// Interprets the bits of a numeric field. As in C++, 32-bit types drop any higher bits.
pub(super) fn scalar(ty: &Type, bits: u64) -> Content {
    let zigzag = |bits: u64| (bits >> 1).cast_signed() ^ -(bits & 1).cast_signed();
    let low = bits as u32;
    match ty {
        Type::Int32 | Type::Sfixed32 => Content::Int(low.cast_signed().into()),
        Type::Int64 | Type::Sfixed64 => Content::Int(bits.cast_signed()),
        Type::Uint32 | Type::Fixed32 => Content::Int(low.into()),
        Type::Sint32 => Content::Int(zigzag(low.into())),
        Type::Sint64 => Content::Int(zigzag(bits)),
        Type::Bool => Content::Bool(bits != 0),
        Type::EpochSeconds => {
            Content::Time(bits.cast_signed(), TimeUnit::SinceEpoch(1_000_000_000))
        }
        Type::Enum(names) => match names.get(&low.cast_signed()) {
            Some(name) => Content::Text(name.clone()),
            None => Content::Int(low.cast_signed().into()),
        },
        Type::Float => Content::float(f32::from_bits(low)),
        Type::Double => Content::Float(f64::from_bits(bits)),
        Type::Uint64 | Type::Fixed64 | Type::String | Type::Bytes | Type::Message(_) => {
            Content::Uint(bits)
        }
    }
}
