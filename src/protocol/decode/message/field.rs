//! Decodes structs and fields according to their plan.

use uuid::Uuid;

use crate::protocol::decode::limits;
use crate::protocol::event::{
    Code, FieldRef, Node, Prefix, Role, Severity, Shape, Sink, Stop, Value, Walker, counted,
    n_bytes,
};
use crate::protocol::payload::{
    topic, update_context_from_int8, update_context_from_string, update_context_from_uuid,
};
use crate::protocol::schema::{FieldPlan, Plan, StructPlan, TypePlan};
use crate::protocol::wire::{Cursor, ReadError, Span};

impl<S: Sink> Walker<'_, S> {
    /// Decodes the top-level struct of `plan`.
    pub(super) fn fields_of(&mut self, plan: &Plan, cursor: &mut Cursor<'_>) -> Result<(), Stop> {
        let outer = self.message_mut().replace((plan.name, plan.version));
        let read = self.structure(&plan.body, cursor);
        *self.message_mut() = outer;
        read
    }

    /// Decodes the fields of a struct, then its tagged fields.
    pub(super) fn structure(
        &mut self,
        plan: &StructPlan,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        if self.next_gap(cursor).is_some() {
            return self.structure_with_gaps(plan, cursor);
        }
        if self.is_skipping() {
            // The sink is skipping: find the end, and decode field by field only to report an
            // error.
            let mut ahead = *cursor;
            if plan.measure(&mut ahead).is_some() {
                *cursor = ahead;
                return Ok(());
            }
        }
        for field in &plan.fields {
            self.field(field, &field.node, cursor)?;
        }
        if plan.flexible {
            self.tagged_fields(plan, cursor)?;
        }
        Ok(())
    }

    /// Decodes one field. `node` is the plan's node, with an index for an array element.
    // Most fields are integers in structs and arrays; inlining avoids a call for each.
    #[inline(always)]
    pub(super) fn field(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        match &plan.ty {
            TypePlan::Bool => self.boolean(node, cursor),
            TypePlan::Int8 => self.int8(plan, node, cursor),
            TypePlan::Int16 => self.int16_field(node, cursor),
            TypePlan::Uint16 => self.leaf(node, cursor, Cursor::u16, Value::Uint16),
            TypePlan::Int32 => self.leaf(node, cursor, Cursor::i32, Value::Int32),
            TypePlan::Uint32 => self.leaf(node, cursor, Cursor::u32, Value::Uint32),
            TypePlan::Int64 => self.leaf(node, cursor, Cursor::i64, Value::Int64),
            TypePlan::Float64 => self.leaf(node, cursor, Cursor::f64, Value::Float64),
            TypePlan::Uuid => self.uuid(plan, node, cursor),
            TypePlan::String => self.string(plan, node, cursor),
            TypePlan::Bytes => self.bytes(plan, node, cursor),
            TypePlan::Records => self.records(plan, node, cursor),
            TypePlan::Struct(structure) => self.struct_field(plan, structure, node, cursor),
            TypePlan::Array(element) => self.array(plan, element, node, cursor),
        }
    }

    fn int8(&mut self, plan: &FieldPlan, node: &Node, cursor: &mut Cursor<'_>) -> Result<(), Stop> {
        let mut ahead = *cursor;
        if let Ok(number) = ahead.i8() {
            if let Some(tells) = plan.tells {
                update_context_from_int8(tells, number, self.context_mut());
            }
            self.check_enumeration(node, number.into(), ahead.since(cursor.at()));
        }
        self.leaf(node, cursor, Cursor::i8, Value::Int8)
    }

    #[inline(always)]
    fn int16_field(&mut self, node: &Node, cursor: &mut Cursor<'_>) -> Result<(), Stop> {
        let mut ahead = *cursor;
        if let Ok(number) = ahead.i16() {
            self.check_enumeration(node, number.into(), ahead.since(cursor.at()));
        }
        self.leaf(node, cursor, Cursor::i16, Value::Int16)
    }

    fn uuid(&mut self, plan: &FieldPlan, node: &Node, cursor: &mut Cursor<'_>) -> Result<(), Stop> {
        let mut ahead = *cursor;
        if let Ok(id) = ahead.array().map(Uuid::from_bytes) {
            if let Some(tells) = plan.tells {
                let name = self.topic_name(id).map(|name| topic(name.as_bytes()));
                update_context_from_uuid(tells, id, name, self.context_mut());
            }
            if id.is_nil() {
                self.check_zero_id(node, ahead.since(cursor.at()));
            }
        }
        self.leaf(node, cursor, Cursor::array, |bytes| Value::Uuid(Uuid::from_bytes(bytes)))
    }

    #[inline(always)]
    fn leaf<'a, T>(
        &mut self,
        node: &Node,
        cursor: &mut Cursor<'a>,
        read: impl FnOnce(&mut Cursor<'a>) -> Result<T, ReadError>,
        value: impl FnOnce(T) -> Value<'a>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        match read(cursor) {
            Ok(read) => {
                self.value(node, value(read), cursor.since(from));
                Ok(())
            }
            Err(fault) => Err(self.fault(fault, node, type_name(node), cursor)),
        }
    }

    fn boolean(&mut self, node: &Node, cursor: &mut Cursor<'_>) -> Result<(), Stop> {
        let from = cursor.at();
        let byte = cursor.u8().map_err(|fault| self.fault(fault, node, "bool", cursor))?;
        let span = cursor.since(from);
        if byte > 1 {
            let message = format!("bool is 0x{byte:02x}, expected 0 or 1; treated as true");
            self.problem(Severity::Warning, Code::InvalidByte, node, span, message);
        }
        self.value(node, Value::Bool(byte != 0), span);
        Ok(())
    }

    fn string(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        let prefix = if plan.compact { Prefix::Compact } else { Prefix::Int16 };
        let Some(length) = self.length(plan, node, prefix, cursor)? else {
            if let Some(tells) = plan.tells {
                update_context_from_string(tells, None, self.context_mut());
            }
            if node.role == Role::TransactionalId {
                self.note_null_transactional_id();
            }
            if node.name == "ClusterId" {
                self.check_expected_node(node, None, cursor.since(from), *cursor);
            }
            self.value(node, Value::Null(prefix), cursor.since(from));
            return Ok(());
        };
        if length > cursor.left() {
            self.short_string(node, length, cursor);
        }
        let text = self.content(node, from, length, cursor)?.rest();
        if let Some(tells) = plan.tells {
            update_context_from_string(tells, Some(text), self.context_mut());
        }
        let span = cursor.since(from);
        // The test for ASCII is several times as fast on a short string.
        if !text.is_ascii()
            && let Err(error) = std::str::from_utf8(text)
        {
            let at = span.end() - text.len() + error.valid_up_to();
            self.problem(
                Severity::Warning,
                Code::InvalidUtf8,
                node,
                Span::new(span.buffer, at, span.end()),
                format!("string is not valid UTF-8 at byte {}", error.valid_up_to()),
            );
        }
        match node.name {
            "ClientSoftwareName" | "ClientSoftwareVersion" => {
                self.check_client_software(node, text, span);
            }
            "ClusterId" => self.check_expected_node(node, Some(text), span, *cursor),
            _ => {}
        }
        self.value(node, Value::String(text, prefix), span);
        Ok(())
    }

    fn bytes(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        let prefix = int32_or_compact(plan);
        let Some(length) = self.length(plan, node, prefix, cursor)? else {
            self.value(node, Value::Null(prefix), cursor.since(from));
            return Ok(());
        };
        let length_span = cursor.since(from);
        let content = self.content(node, from, length, cursor)?;
        self.bytes_value(plan, node, length_span, content);
        Ok(())
    }

    fn struct_field(
        &mut self,
        plan: &FieldPlan,
        structure: &StructPlan,
        node: &Node,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        if !plan.nullable {
            return self
                .compound(node, cursor, |walker, cursor| walker.structure(structure, cursor));
        }
        let (ty, read) = if plan.compact {
            ("uvarint", cursor.uvarint().map(|marker| (Value::Uvarint(marker), i64::from(marker))))
        } else {
            ("int8", cursor.i8().map(|marker| (Value::Int8(marker), i64::from(marker))))
        };
        let (value, marker) =
            read.map_err(|fault| self.fault(fault, node, "presence byte", cursor))?;
        let span = cursor.since(from);
        let null = i64::from(plan.null_marker());
        let present = marker > null;
        if marker != 1 && marker != null {
            let message = format!("presence byte is {marker}, expected 1 or {null}");
            self.problem(Severity::Warning, Code::InvalidByte, node, span, message);
        }
        let shape = Shape::Struct { ty: structure.name, present };
        self.compound_from(&Node { shape, ..*node }, from, cursor, |walker, cursor| {
            walker.encoding("present", ty, Role::Encoding, node.section, value, span);
            if present { walker.structure(structure, cursor) } else { Ok(()) }
        })
    }

    fn array(
        &mut self,
        plan: &FieldPlan,
        element: &FieldPlan,
        node: &Node,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        let prefix = int32_or_compact(plan);
        let length = self.length(plan, node, prefix, cursor)?;
        let count = length.map(|length| u32::try_from(length).unwrap_or(u32::MAX));
        let shape = Shape::Array { of: element.node.name, len: count };
        let node = Node { shape, ..*node };
        if count == Some(0) && plan.nullable {
            self.check_empty_array(&node, cursor.since(from));
        }
        self.compound_from(&node, from, cursor, |walker, cursor| {
            let span = cursor.since(from);
            let stored = count.unwrap_or_default();
            // A compact count is stored as count + 1, so that 0 means null.
            let (ty, value) = match (prefix, count) {
                (Prefix::Compact, count) => {
                    ("uvarint", Value::Uvarint(count.map_or(0, |count| count.wrapping_add(1))))
                }
                (_, None) => ("int32", Value::Int32(-1)),
                (_, Some(count)) => ("int32", Value::Int32(count.cast_signed())),
            };
            let role = Role::Length { count: stored };
            walker.encoding("length", ty, role, node.section, value, span);
            walker.elements(element, from, stored, cursor)
        })
    }

    /// Decodes array elements. The count lies between `from` and the cursor.
    fn elements(
        &mut self,
        element: &FieldPlan,
        from: usize,
        count: u32,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let mut last = count;
        // In a whole message, the element that does not fit reports the fault more precisely.
        let min_len = if self.is_truncated() { element.min_len() } else { 1 };
        if element.is_zero_sized() {
            if count > limits::MAX_EMPTY_ELEMENTS {
                last = limits::MAX_EMPTY_ELEMENTS;
                let message = format!("array has {count} empty elements; showing the first {last}");
                let length = cursor.since(from);
                self.problem(Severity::Note, Code::Bound, FieldRef::Here, length, message);
            }
        } else if (count as usize).saturating_mul(min_len) > self.room(cursor) {
            let size =
                if min_len > 1 { format!(" of at least {min_len} bytes") } else { String::new() };
            let message = format!(
                "array declares {}{size}, but the remaining data is {}",
                counted(count, "element"),
                n_bytes(self.room(cursor) as u64)
            );
            let length = cursor.since(from);
            self.problem(Severity::Error, Code::ImpossibleCount, FieldRef::Here, length, message);
            // The data may be truncated inside the array: show the elements that are present.
            if count <= limits::MAX_PARTIAL_ARRAY_COUNT && self.wants_content() {
                self.after_truncation(|walker| walker.elements(element, from, count, cursor))?;
            }
            return Err(Stop);
        }
        let mut node = element.node;
        for index in 0..last {
            node.index = Some(index);
            self.field(element, &node, cursor)?;
        }
        Ok(())
    }

    /// Reads a length; `None` means null. On error the cursor does not move.
    #[inline]
    pub(super) fn length(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        prefix: Prefix,
        cursor: &mut Cursor<'_>,
    ) -> Result<Option<usize>, Stop> {
        let from = cursor.at();
        let read = match prefix {
            Prefix::Compact => cursor.uvarint().map(|length| i64::from(length) - 1),
            Prefix::Int16 => cursor.i16().map(i64::from),
            _ => cursor.i32().map(i64::from),
        };
        match read {
            Ok(length @ 0..) => Ok(Some(length as usize)),
            Ok(-1) if plan.nullable => Ok(None),
            read => self.invalid_length(plan, node, prefix, read, from, cursor),
        }
    }

    /// Reports a truncated, negative or unexpectedly null length at `from`.
    #[cold]
    fn invalid_length(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        prefix: Prefix,
        read: Result<i64, ReadError>,
        from: usize,
        cursor: &mut Cursor<'_>,
    ) -> Result<Option<usize>, Stop> {
        let length = read.map_err(|fault| {
            let ty = match prefix {
                Prefix::Compact => "compact length",
                Prefix::Int16 => "int16 length",
                _ => "int32 length",
            };
            self.fault(fault, node, ty, cursor)
        })?;
        let span = cursor.since(from);
        let kind = kind_name(plan);
        if length < -1 {
            cursor.back(from);
            let message = format!("{kind} length is {length}, expected at least -1");
            return Err(self.error(Code::NegativeLength, node, span, message));
        }
        let message = format!("{kind} is null, which this version does not allow");
        self.problem(Severity::Error, Code::UnexpectedNull, node, span, message);
        Ok(None)
    }

    /// Takes the `length` bytes declared at `from`. If too few remain, the cursor moves back to
    /// `from`, so that the length is emitted as undecoded.
    #[inline]
    pub(super) fn content<'a>(
        &mut self,
        node: &Node,
        from: usize,
        length: usize,
        cursor: &mut Cursor<'a>,
    ) -> Result<Cursor<'a>, Stop> {
        cursor.window(length).map_err(|_| self.truncated_content(node, from, length, cursor))
    }

    #[cold]
    fn truncated_content(
        &mut self,
        node: &Node,
        from: usize,
        length: usize,
        cursor: &mut Cursor<'_>,
    ) -> Stop {
        let found = cursor.left();
        cursor.back(from);
        let span = Span::new(cursor.buffer(), from, cursor.end());
        self.overrun(
            node.into(),
            span,
            format_args!("{} declares", type_name(node)),
            length as u64,
            found,
        )
    }
}

pub(super) fn int32_or_compact(plan: &FieldPlan) -> Prefix {
    if plan.compact { Prefix::Compact } else { Prefix::Int32 }
}

fn kind_name(plan: &FieldPlan) -> &'static str {
    match plan.ty {
        TypePlan::Array(_) => "array",
        TypePlan::Records => "records",
        TypePlan::Bytes => "bytes",
        _ => "string",
    }
}

fn type_name(node: &Node) -> &'static str {
    match node.shape {
        Shape::Leaf { ty } => ty,
        _ => "value",
    }
}
