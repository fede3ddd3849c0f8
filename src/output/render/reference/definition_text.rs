//! Pretty-prints a message definition in the layout of Kafka's own JSON files.

use serde_json::{Map, Value as Json};

use crate::output::render::text::compact_json;

/// Formats a definition with one field per line and nested fields indented.
pub fn definition_text(definition: &Map<String, Json>) -> String {
    let mut out = String::from("{\n");
    let members: Vec<String> = definition
        .iter()
        .map(|(key, value)| match (key.as_str(), value) {
            ("fields" | "commonStructs", Json::Array(items)) => {
                format!("  \"{key}\": {}", list(items, 4))
            }
            (_, Json::Array(items)) => {
                let items: Vec<String> = items.iter().map(compact_json).collect();
                format!("  \"{key}\": [{}]", items.join(", "))
            }
            _ => format!("  \"{key}\": {}", compact_json(value)),
        })
        .collect();
    out.push_str(&members.join(",\n"));
    out.push_str("\n}\n");
    out
}

/// A list of fields or structs. The closing bracket is outdented by two spaces.
fn list(items: &[Json], indent: usize) -> String {
    let items: Vec<String> = items
        .iter()
        .filter_map(Json::as_object)
        .map(|object| format!("{:indent$}{}", "", field(object, indent)))
        .collect();
    format!("[\n{}\n{:close$}]", items.join(",\n"), "", close = indent - 2)
}

/// One field: layout attributes on the first line, then its description and nested fields.
fn field(object: &Map<String, Json>, indent: usize) -> String {
    let mut line = String::from("{ ");
    let mut first = true;
    for (key, value) in object {
        let text = match (key.as_str(), value) {
            ("fields", Json::Array(items)) => list(items, indent + 2),
            _ => compact_json(value),
        };
        if !first {
            line.push(',');
            let breaks = key == "about";
            line.push_str(&if breaks { format!("\n{:indent$}  ", "") } else { " ".to_owned() });
        }
        line.push_str(&format!("\"{key}\": {text}"));
        first = false;
    }
    line.push_str(if line.ends_with(']') { "}" } else { " }" });
    line
}
