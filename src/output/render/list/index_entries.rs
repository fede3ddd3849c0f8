//! The entries of an index file or producer snapshot, as a table and as JSON.

use std::fmt::{self, Write};

use serde_json::{Map, Value as Json};

use crate::protocol::event::Meaning;
use crate::protocol::explain::time;
use crate::source::log_segment::index::{Field, IndexFile};

/// Writes a table with one row per entry. Timestamps are followed by the time in UTC.
pub(crate) fn index_table(out: &mut impl Write, file: &IndexFile) -> fmt::Result {
    let fields = file.layout().fields;
    let is_time = |field: &Field| matches!(field.meaning, Meaning::Time(_));
    let mut head = vec!["n".to_owned()];
    for field in fields {
        head.push(snake_case(field.name));
        head.extend(is_time(field).then(|| "time".to_owned()));
    }
    let rows = || {
        (1_usize..).zip(file.entries()).map(|(n, entry)| {
            let mut cells = vec![n.to_string()];
            for field in fields {
                let value = entry.get(field);
                cells.push(value.map_or("-".to_owned(), |value| value.to_string()));
                if is_time(field) {
                    let time = value.filter(|&millis| millis >= 0).and_then(time);
                    cells.push(time.map_or("-".to_owned(), |time| time.to_string()));
                }
            }
            cells
        })
    };
    let mut widths: Vec<usize> = head.iter().map(String::len).collect();
    for row in rows() {
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = cell.len().max(*width);
        }
    }
    for row in std::iter::once(head).chain(rows()) {
        let mut separator = "";
        for (cell, &width) in row.iter().zip(&widths) {
            write!(out, "{separator}{cell:>width$}")?;
            separator = "  ";
        }
        out.write_char('\n')?;
    }
    Ok(())
}

/// One JSON object per entry of the file called `name`.
pub(crate) fn index_json(name: &str, file: &IndexFile) -> impl Iterator<Item = Map<String, Json>> {
    let layout = file.layout();
    (1_usize..).zip(file.entries()).map(move |(n, entry)| {
        let mut line = Map::new();
        line.insert("type".into(), "entry".into());
        line.insert("n".into(), n.into());
        line.insert("file".into(), name.into());
        line.insert("name".into(), layout.name.into());
        line.insert("entry_position".into(), entry.at.into());
        for field in layout.fields {
            line.insert(snake_case(field.name), entry.get(field).into());
        }
        line
    })
}

fn snake_case(name: &str) -> String {
    let mut text = String::new();
    for c in name.chars() {
        if c.is_ascii_uppercase() && !text.is_empty() {
            text.push('_');
        }
        text.push(c.to_ascii_lowercase());
    }
    text
}
