//! Writes JSON objects as CSV, with a column for each member that any of them has.
//!
//! A nested object is spread over columns such as `latency_ms.p99`.

use std::{
    collections::HashSet,
    io::{self, Write},
};

use serde_json::{Map, Value as Json};

use super::csv::cell;
use crate::output::render::text::csv_text;

/// Iterates over `objects` twice, first for the columns, so that they need not fit in memory.
pub(crate) fn write_objects_csv(
    out: &mut dyn Write,
    objects: impl Iterator<Item = Json> + Clone,
) -> io::Result<()> {
    let rows = objects.map(flattened);
    let columns = columns(rows.clone());
    let names = Vec::from_iter(columns.iter().map(|name| csv_text(name)));
    write!(out, "{}\r\n", names.join(","))?;
    for row in rows {
        let cells = columns.iter().map(|name| row.get(name).map_or_default(cell));
        write!(out, "{}\r\n", Vec::from_iter(cells).join(","))?;
    }
    Ok(())
}

fn flattened(object: Json) -> Map<String, Json> {
    let mut row = Map::new();
    let Json::Object(members) = object else {
        return row;
    };
    for (name, value) in members {
        if value.is_object() {
            let inner = flattened(value).into_iter();
            row.extend(inner.map(|(inner, value)| (format!("{name}.{inner}"), value)));
        } else {
            row.insert(name, value);
        }
    }
    row
}

/// The names of all members. One that earlier rows lack goes after its predecessor in its own row.
fn columns(rows: impl Iterator<Item = Map<String, Json>>) -> Vec<String> {
    let mut columns: Vec<String> = Vec::new();
    let mut with_values = HashSet::new();
    for row in rows {
        let mut next_idx = 0;
        for (name, value) in row {
            if !value.is_null() && !with_values.contains(&name) {
                with_values.insert(name.clone());
            }
            let known = columns.iter().position(|column| *column == name);
            if known.is_none() {
                columns.insert(next_idx, name);
            }
            next_idx = known.unwrap_or(next_idx) + 1;
        }
    }
    // An object that is null in some rows needs no column besides those of its members.
    let is_object = |name: &str| {
        columns.iter().any(|it| it.strip_prefix(name).is_some_and(|rest| rest.starts_with('.')))
    };
    columns.iter().filter(|name| with_values.contains(*name) || !is_object(name)).cloned().collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_member_that_is_an_object_in_other_rows_keeps_its_values() {
        let rows = [
            json!({"before": {"rate": 2}, "after": null}),
            json!({"before": true, "after": {"rate": 3}}),
        ];
        let mut csv = Vec::new();
        write_objects_csv(&mut csv, rows.into_iter()).unwrap();
        let expected = "before,after.rate,before.rate\r\n,,2\r\ntrue,3,\r\n";
        assert_eq!(String::from_utf8(csv).unwrap(), expected);
    }
}
