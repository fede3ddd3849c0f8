//! What each kind of finding means. The text is that of the manual, so the two cannot disagree.

const MANUAL: &str = include_str!("../../../docs/FINDINGS.md");

/// The meaning of the incidents or defects with this kind name, in a few sentences. Code is quoted
/// in backticks.
pub(crate) fn meaning(kind: &str) -> Option<String> {
    let mut matching = rows().filter(|row| row.kinds().any(|name| name == kind)).peekable();
    let table = matching.peek()?.table;
    let sentences: Vec<_> = matching
        .filter(|row| row.table == table)
        .map(|row| format!("{}.", row.meaning.trim_end_matches('.')))
        .collect();
    Some(sentences.join(" "))
}

/// The names of all kinds, in the order of the manual.
pub(crate) fn kind_names() -> Vec<&'static str> {
    let mut names = Vec::new();
    for name in rows().flat_map(|row| row.kinds()) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

/// A row of a table that has kinds in its first column, and a column of meanings.
struct Row {
    /// The line of the table's header.
    table: usize,
    first_cell: &'static str,
    meaning: &'static str,
}

impl Row {
    fn kinds(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.first_cell.split(", ").map(|name| name.trim_matches('`'))
    }
}

fn rows() -> impl Iterator<Item = Row> {
    let mut header = None;
    MANUAL.lines().enumerate().filter_map(move |(line_idx, line)| {
        let mut cells = line.split('|').skip(1).map(str::trim);
        let Some(first_cell) = cells.next() else {
            header = None;
            return None;
        };
        let Some((table, column)) = header else {
            let has_kinds = matches!(first_cell, "Warning" | "Note" | "`kind`");
            let column = cells.position(|title| has_kinds && title == "Meaning");
            header = Some((line_idx, column));
            return None;
        };
        let meaning = cells.nth(column?).filter(|_| first_cell.starts_with('`'))?;
        Some(Row { table, first_cell, meaning })
    })
}
