//! The compact notation of a message: a JSON-like object with a type or value for each field.
//!
//! A trailing `?` marks a nullable type. Tagged fields are last, as on the wire, and have a mark such
//! as `(tag 0)`. An example has values in place of the types, so the two
//! line up.

use std::fmt::{self, Write};

use serde_json::Value as Json;

use super::embedded::usual_structure;
use crate::output::render::text::{Palette, compact_json};
use crate::protocol::encode::example;
use crate::protocol::schema::{FieldPlan, Plan, StructPlan, TypePlan};

/// Writes the schema and an example, each under a heading.
pub fn notations(out: &mut impl Write, plan: &'static Plan, palette: Palette) -> fmt::Result {
    let title = palette.title();
    writeln!(out, "{title}Schema{title:#}")?;
    schema_notation(out, plan)?;
    writeln!(out, "{title}Example{title:#}")?;
    value_notation(out, plan, &example(plan))
}

/// Writes the fields and types of one message version.
pub fn schema_notation(out: &mut impl Write, plan: &'static Plan) -> fmt::Result {
    structure(out, &plan.body, None, TOP)?;
    writeln!(out)
}

/// Writes `value`, a body keyed by field name, in the same layout.
pub fn value_notation(out: &mut impl Write, plan: &'static Plan, value: &Json) -> fmt::Result {
    structure(out, &plan.body, Some(value), TOP)?;
    writeln!(out)
}

/// How a struct is written.
#[derive(Clone, Copy)]
struct Style {
    fields_indent: usize,
    brace_indent: usize,
}

const TOP: Style = Style { fields_indent: 2, brace_indent: 0 };

impl Style {
    /// The style of a nested struct.
    fn inner(self) -> Style {
        Style { fields_indent: self.fields_indent + 4, brace_indent: self.fields_indent }
    }
}

fn structure(
    out: &mut impl Write,
    plan: &'static StructPlan,
    value: Option<&Json>,
    style: Style,
) -> fmt::Result {
    let mut fields = plan.as_sent();
    // An example omits tagged fields that have their default value.
    fields.retain(|(field, _)| value.is_none_or(|value| value.get(field.node.name).is_some()));
    writeln!(out, "{{")?;
    for (idx, &(plan, tag)) in fields.iter().enumerate() {
        let name = plan.node.name;
        write!(out, "{:width$}\"{name}\": ", "", width = style.fields_indent)?;
        // An example stays valid JSON.
        if let (Some(tag), None) = (tag, value) {
            write!(out, "(tag {tag}) ")?;
        }
        let value = value.and_then(|value| value.get(name));
        field(out, plan, value, style.inner())?;
        let comma = if idx + 1 < fields.len() { "," } else { "" };
        writeln!(out, "{comma}")?;
    }
    write!(out, "{:width$}}}", "", width = style.brace_indent)
}

/// Writes the type or value of a field; nested structs use `style`.
fn field(
    out: &mut impl Write,
    plan: &'static FieldPlan,
    value: Option<&Json>,
    style: Style,
) -> fmt::Result {
    match (&plan.ty, value) {
        (TypePlan::Struct(inner), Some(Json::Object(_)) | None) => {
            structure(out, inner, value, style)?;
        }
        (TypePlan::Array(element), None) => {
            write!(out, "[")?;
            match &element.ty {
                TypePlan::Struct(inner) => structure(out, inner, None, style)?,
                ty => write!(out, "{}", ty.name())?,
            }
            write!(out, "]")?;
        }
        (TypePlan::Array(element), Some(Json::Array(items))) => {
            write!(out, "[")?;
            for (idx, item) in items.iter().enumerate() {
                if idx > 0 {
                    write!(out, ", ")?;
                }
                match &element.ty {
                    TypePlan::Struct(inner) => structure(out, inner, Some(item), style)?,
                    _ => out.write_str(&compact_json(item))?,
                }
            }
            write!(out, "]")?;
        }
        (ty, None) => write!(out, "{}", ty.name())?,
        (_, Some(value)) => out.write_str(&compact_json(value))?,
    }
    if value.is_some() {
        return Ok(());
    }
    if plan.nullable {
        write!(out, "?")?;
    }
    usual_structure(plan).map_or(Ok(()), |name| write!(out, " ({name})"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{ApiKey, Catalogue, Direction};

    #[test]
    fn value_notation_parses_back_to_the_example() {
        let catalogue = Catalogue::current();
        for api in ApiKey::all() {
            for direction in [Direction::Request, Direction::Response] {
                let newest = catalogue.api(api, direction).unwrap().newest();
                let plan = catalogue.api_plan(api, direction, newest).unwrap();
                let value = example(plan);
                let mut text = String::new();
                value_notation(&mut text, plan, &value).unwrap();
                assert_eq!(serde_json::from_str::<Json>(&text).unwrap(), value, "{text}");
            }
        }
    }

    #[test]
    fn marks_nullable_fields() {
        let api = ApiKey::parse("CreatePartitions").unwrap();
        let plan = Catalogue::current().api_plan(api, Direction::Request, 3).unwrap();
        let mut text = String::new();
        schema_notation(&mut text, plan).unwrap();
        assert_eq!(
            text,
            r#"{
  "Topics": [{
      "Name": string,
      "Count": int32,
      "Assignments": [{
          "BrokerIds": [int32]
      }]?
  }],
  "TimeoutMs": int32,
  "ValidateOnly": bool
}
"#
        );
    }
}
