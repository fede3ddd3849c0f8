//! Decodes client metrics (KIP-714), which are OTLP `opentelemetry.proto.metrics.v1.MetricsData`.
//!
//! The schema is a table, and unknown fields stay as bytes. A value's span includes its tag and
//! length, so that each field is one node.

use super::limits;
use crate::protocol::event::{
    Code, FieldRef, Meaning, Node, Prefix, Role, Section, Severity, Shape, Sink, Value, Walker,
};
use crate::protocol::value_format::{WireValue, next_field};
use crate::protocol::wire::{Cursor, Span};

/// The name of the structure.
pub const METRICS: &str = "MetricsData";

/// The type of a protobuf field.
#[derive(Clone, Copy)]
enum FieldType {
    Message(&'static Message),
    Text,
    Int,
    /// A varint that is zig-zag encoded.
    Signed,
    Bool,
    /// Eight bytes, a little-endian integer.
    Fixed,
    /// Eight bytes, a double.
    Double,
    /// Nanoseconds since 1970, eight bytes.
    Time,
    Bytes,
}

struct Message {
    name: &'static str,
    fields: &'static [(u32, &'static str, FieldType)],
}

use FieldType::{Bool, Bytes, Double, Fixed, Int, Signed, Text, Time};

macro_rules! messages {
    ($($id:ident $name:literal { $($number:literal $field:literal $kind:expr;)* })*) => {
        $(static $id: Message = Message {
            name: $name,
            fields: &[$(($number, $field, $kind)),*],
        };)*
    };
}

messages! {
    DATA "MetricsData" { 1 "resource_metrics" FieldType::Message(&RESOURCE_METRICS); }
    RESOURCE_METRICS "ResourceMetrics" {
        1 "resource" FieldType::Message(&RESOURCE);
        2 "scope_metrics" FieldType::Message(&SCOPE_METRICS);
        3 "schema_url" Text;
    }
    RESOURCE "Resource" {
        1 "attributes" FieldType::Message(&KEY_VALUE);
        2 "dropped_attributes_count" Int;
    }
    SCOPE_METRICS "ScopeMetrics" {
        1 "scope" FieldType::Message(&SCOPE);
        2 "metrics" FieldType::Message(&METRIC);
        3 "schema_url" Text;
    }
    SCOPE "InstrumentationScope" {
        1 "name" Text;
        2 "version" Text;
        3 "attributes" FieldType::Message(&KEY_VALUE);
        4 "dropped_attributes_count" Int;
    }
    METRIC "Metric" {
        1 "name" Text;
        2 "description" Text;
        3 "unit" Text;
        5 "gauge" FieldType::Message(&GAUGE);
        7 "sum" FieldType::Message(&SUM);
        9 "histogram" FieldType::Message(&HISTOGRAM);
        10 "exponential_histogram" FieldType::Message(&EXPONENTIAL);
        11 "summary" FieldType::Message(&SUMMARY);
        12 "metadata" FieldType::Message(&KEY_VALUE);
    }
    GAUGE "Gauge" { 1 "data_points" FieldType::Message(&NUMBER); }
    SUM "Sum" {
        1 "data_points" FieldType::Message(&NUMBER);
        2 "aggregation_temporality" Int;
        3 "is_monotonic" Bool;
    }
    HISTOGRAM "Histogram" {
        1 "data_points" FieldType::Message(&BUCKETS);
        2 "aggregation_temporality" Int;
    }
    NUMBER "NumberDataPoint" {
        2 "start_time_unix_nano" Time;
        3 "time_unix_nano" Time;
        4 "as_double" Double;
        5 "exemplars" FieldType::Message(&EXEMPLAR);
        6 "as_int" Fixed;
        7 "attributes" FieldType::Message(&KEY_VALUE);
        8 "flags" Int;
    }
    BUCKETS "HistogramDataPoint" {
        2 "start_time_unix_nano" Time;
        3 "time_unix_nano" Time;
        4 "count" Fixed;
        5 "sum" Double;
        6 "bucket_counts" Bytes;
        7 "explicit_bounds" Bytes;
        8 "exemplars" FieldType::Message(&EXEMPLAR);
        9 "attributes" FieldType::Message(&KEY_VALUE);
        10 "flags" Int;
        11 "min" Double;
        12 "max" Double;
    }
    EXPONENTIAL "ExponentialHistogram" {
        1 "data_points" FieldType::Message(&EXPONENTIAL_POINT);
        2 "aggregation_temporality" Int;
    }
    EXPONENTIAL_POINT "ExponentialHistogramDataPoint" {
        1 "attributes" FieldType::Message(&KEY_VALUE);
        2 "start_time_unix_nano" Time;
        3 "time_unix_nano" Time;
        4 "count" Fixed;
        5 "sum" Double;
        6 "scale" Signed;
        7 "zero_count" Fixed;
        8 "positive" FieldType::Message(&RANGE);
        9 "negative" FieldType::Message(&RANGE);
        10 "flags" Int;
        11 "exemplars" FieldType::Message(&EXEMPLAR);
        12 "min" Double;
        13 "max" Double;
        14 "zero_threshold" Double;
    }
    RANGE "Buckets" {
        1 "offset" Signed;
        2 "bucket_counts" Bytes;
    }
    SUMMARY "Summary" { 1 "data_points" FieldType::Message(&SUMMARY_POINT); }
    SUMMARY_POINT "SummaryDataPoint" {
        2 "start_time_unix_nano" Time;
        3 "time_unix_nano" Time;
        4 "count" Fixed;
        5 "sum" Double;
        6 "quantile_values" FieldType::Message(&QUANTILE);
        7 "attributes" FieldType::Message(&KEY_VALUE);
        8 "flags" Int;
    }
    QUANTILE "ValueAtQuantile" {
        1 "quantile" Double;
        2 "value" Double;
    }
    EXEMPLAR "Exemplar" {
        2 "time_unix_nano" Time;
        3 "as_double" Double;
        4 "span_id" Bytes;
        5 "trace_id" Bytes;
        6 "as_int" Fixed;
        7 "filtered_attributes" FieldType::Message(&KEY_VALUE);
    }
    KEY_VALUE "KeyValue" {
        1 "key" Text;
        2 "value" FieldType::Message(&ANY_VALUE);
    }
    ANY_VALUE "AnyValue" {
        1 "string_value" Text;
        2 "bool_value" Bool;
        3 "int_value" Int;
        4 "double_value" Double;
        5 "array_value" FieldType::Message(&ARRAY_VALUE);
        6 "kvlist_value" FieldType::Message(&LIST_VALUE);
        7 "bytes_value" Bytes;
    }
    ARRAY_VALUE "ArrayValue" { 1 "values" FieldType::Message(&ANY_VALUE); }
    LIST_VALUE "KeyValueList" { 1 "values" FieldType::Message(&KEY_VALUE); }
}

/// The names of repeated fields.
const REPEATED: &[&str] = &[
    "resource_metrics",
    "scope_metrics",
    "metrics",
    "attributes",
    "metadata",
    "data_points",
    "exemplars",
    "filtered_attributes",
    "quantile_values",
    "values",
];

impl Message {
    fn field(&self, number: u32) -> Option<(&'static str, FieldType)> {
        let &(_, name, kind) = self.fields.iter().find(|&&(known, _, _)| known == number)?;
        Some((name, kind))
    }
}

/// Whether all of `bytes` parse as OTLP metrics.
pub fn is_otlp_metrics(bytes: &[u8]) -> bool {
    let cursor = Cursor::new(bytes, crate::protocol::wire::BufferId::FRAME);
    !bytes.is_empty() && fits(&DATA, 0, cursor)
}

fn fits(message: &Message, depth: u32, mut cursor: Cursor<'_>) -> bool {
    while cursor.left() > 0 {
        let Some((number, value)) = next_field(&mut cursor) else {
            return false;
        };
        let is_right = match (message.field(number), value) {
            // Unknown fields may be newer additions, but at the top level they indicate another
            // format.
            (None, _) => depth > 0,
            (Some((_, FieldType::Message(inner))), WireValue::Len(content)) => {
                depth >= limits::MAX_PROTOBUF_NESTING || fits(inner, depth + 1, content)
            }
            (Some((_, Text)), WireValue::Len(text)) => std::str::from_utf8(text.rest()).is_ok(),
            (Some((_, Bytes)), _) => true,
            (Some((_, Int | Signed | Bool)), WireValue::Varint(_)) => true,
            (Some((_, Fixed | Double | Time)), WireValue::I64(_)) => true,
            _ => false,
        };
        if !is_right {
            return false;
        }
    }
    true
}

/// Decodes the entire window as OTLP metrics.
pub fn metrics<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    let mut budget = limits::MAX_METRICS_NODES;
    content(walker, &DATA, 0, &mut budget, cursor);
    if budget == 0 && cursor.left() > 0 {
        let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
        let message =
            format!("metrics after the first {} nodes are not shown", limits::MAX_METRICS_NODES);
        walker.problem(Severity::Note, Code::Bound, FieldRef::Here, span, message);
    }
}

fn content<S: Sink>(
    walker: &mut Walker<'_, S>,
    message: &Message,
    depth: u32,
    budget: &mut usize,
    cursor: &mut Cursor<'_>,
) {
    // Occurrences of each repeated field; field numbers in the tables are below 16.
    let mut counts = [0u32; 16];
    let mut n_unknown = 0;
    while cursor.left() > 0 && *budget > 0 {
        let from = cursor.at();
        let mut ahead = *cursor;
        let Some((number, value)) = next_field(&mut ahead) else {
            return;
        };
        *budget -= 1;
        let (name, kind) = message.field(number).unwrap_or(("unknown_fields", Bytes));
        let count = match name {
            "unknown_fields" => Some(&mut n_unknown),
            _ if REPEATED.contains(&name) => counts.get_mut(number as usize % 16),
            _ => None,
        };
        let index = count.map(|count| {
            *count += 1;
            *count - 1
        });
        let node = Node { index, ..node(name, "bytes") };
        let span = ahead.since(from);
        match (kind, value) {
            (FieldType::Message(inner), WireValue::Len(mut within))
                if depth < limits::MAX_PROTOBUF_NESTING =>
            {
                let shape = Shape::Struct { ty: inner.name, present: true };
                let head = Span::new(span.buffer, from, within.at());
                let node = Node { shape, ..node };
                let _ = walker.compound_from(&node, from, &mut within, |walker, within| {
                    tag(walker, head, cursor);
                    content(walker, inner, depth + 1, budget, within);
                    walker.undecoded(within, node.section);
                    Ok(())
                });
            }
            (kind, value) => {
                let all = cursor.rest().get(..span.len).unwrap_or_default();
                let (ty, value) = scalar(kind, value, all);
                let shape = Shape::Leaf { ty };
                walker.value(&Node { shape, ..node }, value, span);
            }
        }
        *cursor = ahead;
    }
}

/// Emits the tag and length of a nested message.
fn tag<S: Sink>(walker: &mut Walker<'_, S>, span: Span, cursor: &Cursor<'_>) {
    let bytes = cursor.rest().get(..span.len).unwrap_or_default();
    let value = Value::Bytes(bytes, Prefix::None);
    let (role, section) = (Role::Encoding, Section::Request);
    walker.encoding("tag", "bytes", role, section, value, span);
}

/// Converts a field's value. A wire type that contradicts the table yields bytes.
fn scalar<'a>(kind: FieldType, value: WireValue<'a>, all: &'a [u8]) -> (&'static str, Value<'a>) {
    match (kind, value) {
        (Text, WireValue::Len(text)) => ("string", Value::String(text.rest(), Prefix::None)),
        (Int, WireValue::Varint(number)) => ("varint", Value::Int64(number.cast_signed())),
        (Signed, WireValue::Varint(number)) => (
            "zigzag varint",
            Value::Int64((number >> 1).cast_signed() ^ -(number & 1).cast_signed()),
        ),
        (Bool, WireValue::Varint(number)) => ("bool", Value::Bool(number != 0)),
        (Double, WireValue::I64(bits)) => ("double", Value::Float64(f64::from_bits(bits))),
        (Fixed | Time, WireValue::I64(bits)) => ("fixed64", Value::Int64(bits.cast_signed())),
        (_, WireValue::Len(content)) => ("bytes", Value::Bytes(content.rest(), Prefix::None)),
        _ => ("bytes", Value::Bytes(all, Prefix::None)),
    }
}

fn node(name: &'static str, ty: &'static str) -> Node {
    Node {
        name,
        index: None,
        shape: Shape::Leaf { ty },
        role: Role::Plain,
        meaning: Meaning::Plain,
        section: Section::Request,
        about: match name {
            "name" => "name of the metric or of the library that measures it",
            "start_time_unix_nano" => "start of the measured interval, in nanoseconds since 1970",
            "time_unix_nano" => "end of the measured interval, in nanoseconds since 1970",
            "aggregation_temporality" => "1: since the last push, 2: since the start",
            "is_monotonic" => "whether the value only increases",
            "bucket_counts" => {
                "observations in each bucket: eight bytes little-endian, varints where the \
                 histogram is exponential"
            }
            "scale" => "each bucket is 2^(2^-scale) times as wide as the one before",
            "zero_count" => "observations that are zero, or within the threshold of it",
            "quantile" => "from 0, the smallest observation, to 1, the largest",
            "explicit_bounds" => "upper bounds of the buckets, doubles little-endian",
            "unknown_fields" => "a field that is not decoded",
            _ => "",
        },
    }
}
