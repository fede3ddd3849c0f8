//! Walks Avro data with the schema that it was written with.

use uuid::Uuid;

use super::{
    decimal,
    plan::{AvroSchema, Kind},
};
use crate::protocol::event::n_trailing_bytes;
use crate::protocol::value_format::{
    error::{Budget, WalkError, is_utf8, read, utf8},
    field::{Content, Field},
    limits,
    projection::{Projection, WHOLE},
};
use crate::protocol::wire::Cursor;

/// Walks the entire window as one datum. With `has_raw_bytes`, a datum of type `bytes` has no
/// length, as Confluent's serialisers write it.
pub(in crate::protocol::value_format) fn walk(
    schema: &'static AvroSchema,
    has_raw_bytes: bool,
    projection: &Projection,
    mut cursor: Cursor<'_>,
) -> Result<Field, WalkError> {
    let is_raw = has_raw_bytes && schema.get(schema.root).is_some_and(|ty| ty.base == "bytes");
    let mut walker = AvroWalker { is_raw, ..AvroWalker::new(schema, &cursor) };
    let field = walker.datum(schema.root, 0, projection, &mut cursor)?;
    match cursor.left() {
        0 => Ok(field),
        left => Err(WalkError::new(cursor.at(), n_trailing_bytes(left))),
    }
}

pub(super) struct AvroWalker {
    schema: &'static AvroSchema,
    budget: Budget,
    /// Whether the whole datum is bytes without a length.
    is_raw: bool,
}

impl AvroWalker {
    pub(super) fn new(schema: &'static AvroSchema, data: &Cursor<'_>) -> AvroWalker {
        AvroWalker { schema, budget: Budget::new(data), is_raw: false }
    }

    pub(super) fn datum(
        &mut self,
        idx: usize,
        depth: u32,
        projection: &Projection,
        cursor: &mut Cursor<'_>,
    ) -> Result<Field, WalkError> {
        let (schema, from) = (self.schema, cursor.at());
        self.budget.spend(depth, from)?;
        let invalid = |message: String| WalkError::new(from, message);
        let undefined = || WalkError::new(from, "type is not defined");
        let ty = schema.get(idx).ok_or_else(undefined)?;
        let mut name = ty.name.as_str();
        let raw = self.is_raw.then_some(cursor.left());
        let content = match &ty.kind {
            Kind::Undefined | Kind::Reference(_) => return Err(undefined()),
            Kind::Null => Content::Null,
            Kind::Boolean => match read(cursor, name, Cursor::u8)? {
                byte @ (0 | 1) => Content::Bool(byte == 1),
                byte => return Err(invalid(format!("boolean is {byte}, expected 0 or 1"))),
            },
            Kind::Int => match read(cursor, name, Cursor::varlong)? {
                value if i32::try_from(value).is_ok() => Content::Int(value),
                value => return Err(invalid(format!("int {value} exceeds 32 bits"))),
            },
            Kind::Long => Content::Int(read(cursor, name, Cursor::varlong)?),
            Kind::Float => Content::float(f32::from_le_bytes(read(cursor, name, Cursor::array)?)),
            Kind::Double => Content::Float(f64::from_le_bytes(read(cursor, name, Cursor::array)?)),
            Kind::String => Content::Text(string(cursor)?.to_owned()),
            &Kind::Bytes { size } => {
                Content::Bytes(sized(cursor, name, size.or(raw))?.rest().to_vec())
            }
            &Kind::Decimal { size, scale } => {
                let scale = i64::try_from(scale).unwrap_or(i64::MAX);
                decimal(sized(cursor, name, size.or(raw))?, scale)?
            }
            Kind::BigDecimal => {
                let mut parts = sized(cursor, name, raw)?;
                let unscaled = sized(&mut parts, name, None)?;
                decimal(unscaled, read(&mut parts, "scale", Cursor::varlong)?)?
            }
            &Kind::Uuid { size } => {
                let bytes = sized(cursor, name, size.or(raw))?.rest();
                match Uuid::from_slice(bytes) {
                    Ok(uuid) => Content::Text(uuid.to_string()),
                    Err(_) => Content::Bytes(bytes.to_vec()),
                }
            }
            &Kind::Time(unit) => Content::Time(read(cursor, name, Cursor::varlong)?, unit),
            Kind::Duration => duration(cursor)?,
            Kind::Enum(symbols) => Content::Text(choose(cursor, "enum index", symbols)?.clone()),
            &Kind::Array(item) => {
                name = schema.get(item).map_or(name, |item| item.name.as_str());
                Content::Array(blocks(cursor, |idx, cursor| {
                    match self.child(item, depth, projection.element(idx), cursor) {
                        Ok(element) => Ok(element.map(|element| element.at_index(idx))),
                        Err(error) => Err(error.in_element(idx)),
                    }
                })?)
            }
            &Kind::Map(value) => Content::Object(blocks(cursor, |_, cursor| {
                let from = cursor.at();
                let key = string(cursor)?;
                let entry = self.child(value, depth, projection.member(key), cursor);
                let entry = entry.map_err(|error| error.in_field(key))?;
                let range = from..cursor.at();
                Ok(entry.map(|entry| Field { range, ..entry }.named(key.to_owned())))
            })?),
            Kind::Union(branches) => {
                // Unions cannot nest directly, so this recursion needs no depth of its own.
                let &branch = choose(cursor, "union branch", branches)?;
                let field = self.datum(branch, depth, projection, cursor)?;
                let range = from..cursor.at();
                return Ok(Field { range, ..field });
            }
            Kind::Record(fields) => {
                let mut kept = Vec::new();
                for (name, ty) in fields {
                    let field = self.child(*ty, depth, projection.member(name), cursor);
                    let field = field.map_err(|error| error.in_field(name))?;
                    kept.extend(field.map(|field| field.named(name.as_str())));
                }
                Content::Object(kept)
            }
        };
        Ok(Field::new(name, from..cursor.at(), content))
    }

    /// Skips a part that is not kept, unless it is malformed and the walk has to say why.
    #[inline(always)]
    fn child(
        &mut self,
        idx: usize,
        depth: u32,
        kept: Option<&Projection>,
        cursor: &mut Cursor<'_>,
    ) -> Result<Option<Field>, WalkError> {
        let before = (*cursor, self.budget);
        if kept.is_none() && self.skip(idx, depth + 1, cursor).is_some() {
            return Ok(None);
        }
        (*cursor, self.budget) = before;
        let kept = kept.unwrap_or(WHOLE);
        self.datum(idx, depth + 1, kept, cursor).map(Some)
    }

    pub(super) fn skip(&mut self, idx: usize, depth: u32, cursor: &mut Cursor<'_>) -> Option<()> {
        let no_parts = Projection::default;
        let mut size = || usize::try_from(cursor.varlong().ok()?).ok();
        match &self.schema.get(idx)?.kind {
            Kind::Null => {}
            Kind::Int => _ = i32::try_from(cursor.varlong().ok()?).ok()?,
            Kind::Long | Kind::Time(_) => _ = cursor.varlong().ok()?,
            Kind::Float => _ = cursor.take(4).ok()?,
            Kind::Double => _ = cursor.take(8).ok()?,
            Kind::String => {
                if !is_utf8(size().and_then(|len| cursor.take(len).ok())?) {
                    return None;
                }
            }
            &Kind::Bytes { size } | &Kind::Uuid { size } => _ = sized(cursor, "", size).ok()?,
            Kind::Enum(symbols) => _ = symbols.get(size()?)?,
            Kind::Union(branches) => self.skip(*branches.get(size()?)?, depth, cursor)?,
            // The depth is checked first, because a record may contain itself.
            Kind::Record(fields) if depth < limits::MAX_DEPTH => {
                let mut fields = fields.iter();
                fields.try_for_each(|&(_, ty)| self.skip(ty, depth + 1, cursor))?;
            }
            _ => return self.datum(idx, depth, &no_parts(), cursor).ok().map(drop),
        }
        self.budget.try_spend(depth)
    }
}

/// Reads the items of an array or map, which end at an empty block.
fn blocks<'a>(
    cursor: &mut Cursor<'a>,
    mut item: impl FnMut(usize, &mut Cursor<'a>) -> Result<Option<Field>, WalkError>,
) -> Result<Vec<Field>, WalkError> {
    let (mut items, mut idx) = (Vec::new(), 0);
    loop {
        let len = block_len(cursor)?;
        if len == 0 {
            return Ok(items);
        }
        for _ in 0..len {
            match item(idx, cursor) {
                Ok(None) => {}
                read => items.extend(read?),
            }
            idx += 1;
        }
    }
}

/// Reads the header of a block, and returns the number of its items.
pub(super) fn block_len(cursor: &mut Cursor<'_>) -> Result<u64, WalkError> {
    let count = read(cursor, "block count", Cursor::varlong)?;
    if count < 0 {
        // For readers that skip the block.
        read(cursor, "block size", Cursor::varlong)?;
    }
    Ok(count.unsigned_abs())
}

/// Reads an index into `options`.
pub(super) fn choose<'t, T>(
    cursor: &mut Cursor<'_>,
    ty: &str,
    options: &'t [T],
) -> Result<&'t T, WalkError> {
    let at = cursor.at();
    let idx = read(cursor, ty, Cursor::varlong)?;
    let option = usize::try_from(idx).ok().and_then(|idx| options.get(idx));
    option.ok_or_else(|| {
        let last = options.len().saturating_sub(1);
        WalkError::new(at, format!("{ty} is {idx}, expected 0 to {last}"))
    })
}

/// Reads `size` bytes, or a length and that many.
fn sized<'a>(
    cursor: &mut Cursor<'a>,
    ty: &str,
    size: Option<usize>,
) -> Result<Cursor<'a>, WalkError> {
    let at = cursor.at();
    let size = match size {
        Some(size) => size,
        None => {
            let len = read(cursor, "length", Cursor::varlong)?;
            usize::try_from(len).map_err(|_| WalkError::new(at, format!("{ty} length is {len}")))?
        }
    };
    read(cursor, ty, |cursor| cursor.window(size))
}

fn string<'a>(cursor: &mut Cursor<'a>) -> Result<&'a str, WalkError> {
    let text = sized(cursor, "string", None)?;
    utf8(text.rest(), text.end())
}

fn decimal(unscaled: Cursor<'_>, scale: i64) -> Result<Content, WalkError> {
    if unscaled.left() > limits::MAX_DECIMAL_BYTES {
        let message = format!("decimal exceeds the limit of {} bytes", limits::MAX_DECIMAL_BYTES);
        return Err(WalkError::beyond_limit(unscaled.at(), message));
    }
    Ok(Content::Decimal(decimal::digits(unscaled.rest(), scale)))
}

fn duration(cursor: &mut Cursor<'_>) -> Result<Content, WalkError> {
    let mut parts = Vec::new();
    for name in ["months", "days", "milliseconds"] {
        let from = cursor.at();
        let count = u32::from_le_bytes(read(cursor, "duration", Cursor::array)?);
        parts.push(Field::new("uint32", from..cursor.at(), Content::Int(count.into())).named(name));
    }
    Ok(Content::Object(parts))
}
