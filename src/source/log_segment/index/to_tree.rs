//! Builds the object tree of an index file, or of some of its entries.

use std::ops::Range;

use super::{
    file::{IndexFile, int},
    layout::{COUNT, CRC, Field, SNAPSHOT_VERSION, Storage},
    validate::{entry_problems, file_problems, note, snapshot_crc},
};
use crate::message::tree::{Builder, Tree};
use crate::protocol::event::{
    Code, Meaning, Node, Prefix, Problem, Role, Section, Shape, Sink, Value,
};
use crate::protocol::wire::{BufferId, Span};

/// Entries in one tree: those of a 1 GiB segment with the default `index.interval.bytes`.
const MAX_ENTRIES: usize = 1 << 18;

/// Problems in one tree. A file of another type has one in every other entry.
const MAX_PROBLEMS: usize = 1000;

/// Preallocated bytes in a tree. An active segment's index has 10 MiB of them.
const MAX_ZEROS_SHOWN: usize = 32;

/// Bytes in a tree that belong to no entry.
const MAX_REMAINDER_SHOWN: usize = 64 << 10;

/// The tree of the entries with the indices in `range`, or of the entire file for `None`. Spans are
/// relative to the first byte shown.
pub(crate) fn to_tree(file: &IndexFile, range: Option<Range<usize>>) -> Tree {
    let is_entire = range.is_none();
    let wanted = range.unwrap_or(0..file.n_entries());
    let shown = wanted.start..wanted.end.min(wanted.start + MAX_ENTRIES);
    let has_tail = is_entire && shown == wanted;
    let start = if is_entire { 0 } else { file.position(shown.start) };
    let zeros = file.preallocated().len();
    let end = file.position(shown.end)
        + match (has_tail, zeros) {
            (false, _) => 0,
            (true, 0) => file.remainder().len().min(MAX_REMAINDER_SHOWN),
            (true, _) => zeros.min(MAX_ZEROS_SHOWN),
        };
    let bytes = file.bytes.get(start..end).unwrap_or_default();
    let mut writer = TreeWriter {
        file,
        builder: Builder::new(bytes.to_vec()),
        window: start..end,
        n_problems: 0,
    };
    let len = if is_entire { file.bytes.len() } else { bytes.len() };
    let root = node(file.layout().name, Shape::Content { ty: "file", len });
    writer.enter(&root, start);
    if is_entire {
        file_problems(file).into_iter().for_each(|problem| writer.problem(problem));
    }
    if end < file.layout().header_len {
        writer.remainder(0);
    } else {
        writer.entries(shown.clone(), is_entire);
        writer.tail(file.position(shown.end));
    }
    if shown != wanted {
        writer.limit_note(format!(
            "showing {MAX_ENTRIES} of {} entries; use list, or show with a range, for the others",
            wanted.len()
        ));
    }
    if writer.n_problems > MAX_PROBLEMS {
        writer.limit_note(format!(
            "showing {MAX_PROBLEMS} of {} problems; use check --all for the others",
            writer.n_problems
        ));
    }
    writer.leave(end);
    writer.builder.finish()
}

/// Emits nodes at positions in the file.
struct TreeWriter<'f> {
    file: &'f IndexFile,
    builder: Builder,
    /// The part of the file that the tree contains.
    window: Range<usize>,
    n_problems: usize,
}

impl TreeWriter<'_> {
    fn entries(&mut self, range: Range<usize>, is_entire: bool) {
        let (file, layout) = (self.file, self.file.layout());
        let shape = Shape::Array { of: layout.element, len: Some(range.len() as u32) };
        let array = node(layout.array, shape);
        if is_entire && layout.header_len > 0 {
            let count = int(&file.bytes, &COUNT).and_then(|count| u32::try_from(count).ok());
            let computed = Some(snapshot_crc(&file.bytes));
            self.header_field(&SNAPSHOT_VERSION, Role::Plain);
            self.header_field(&CRC, Role::Checksum { computed });
            self.enter(&array, COUNT.at);
            self.header_field(&COUNT, count.map_or(Role::Plain, |count| Role::Length { count }));
        } else {
            self.enter(&array, file.position(range.start));
        }
        for (idx, entry) in range.clone().filter_map(|idx| Some((idx, file.entry(idx)?))) {
            let shape = Shape::Struct { ty: layout.element, present: true };
            let element = Node { index: Some(idx as u32), ..node(layout.element, shape) };
            self.enter(&element, entry.at);
            for field in layout.fields {
                if let Some(value) = entry.get(field) {
                    self.field(field, entry.at, value, Role::Plain, Section::Record);
                }
            }
            entry_problems(file, idx).into_iter().for_each(|problem| self.problem(problem));
            self.leave(file.position(idx + 1));
        }
        self.leave(file.position(range.end));
    }

    fn header_field(&mut self, field: &Field, role: Role) {
        let value = int(&self.file.bytes, field).unwrap_or_default();
        self.field(field, 0, value, role, Section::Frame);
    }

    fn field(&mut self, field: &Field, start: usize, value: i64, role: Role, section: Section) {
        let (ty, value) = match (field.storage, role) {
            (_, Role::Checksum { .. }) => ("uint32", Value::Uint32(value as u32)),
            (Storage::Int(2), _) => ("int16", Value::Int16(value as i16)),
            (Storage::Int(4), _) => ("int32", Value::Int32(value as i32)),
            (Storage::Int(_), _) => ("int64", Value::Int64(value)),
            (Storage::AbsoluteOffset | Storage::FirstSequence, _) => {
                ("derived", Value::Int64(value))
            }
        };
        let leaf = Node {
            role,
            section,
            meaning: field.meaning,
            about: field.about,
            ..node(field.name, Shape::Leaf { ty })
        };
        let at = start + field.at;
        self.builder.value(&leaf, value, self.span(at..at + field.len()));
    }

    /// Emits the bytes from `at`, after the last entry.
    fn tail(&mut self, at: usize) {
        let n_zeros = self.file.preallocated().len();
        if n_zeros == 0 || at == self.window.end {
            return self.remainder(at);
        }
        let leaf = Node {
            section: Section::Frame,
            about: "number of zero bytes reserved for further entries; only the first are shown",
            ..node("Preallocated", Shape::Leaf { ty: "zeros" })
        };
        let span = self.span(at..self.window.end);
        self.builder.value(&leaf, Value::Int64(n_zeros as i64), span);
    }

    fn remainder(&mut self, at: usize) {
        let range = at..self.window.end;
        let Some(bytes) = self.file.bytes.get(range.clone()).filter(|bytes| !bytes.is_empty())
        else {
            return;
        };
        let leaf = Node {
            role: Role::Undecoded,
            section: Section::Frame,
            about: "bytes that belong to no entry",
            ..node("undecoded", Shape::Leaf { ty: "bytes" })
        };
        self.builder.value(&leaf, Value::Bytes(bytes, Prefix::None), self.span(range));
        let n_rest = self.file.bytes.len() - at;
        if bytes.len() < n_rest {
            self.limit_note(format!("showing {} of {n_rest} undecoded bytes", bytes.len()));
        }
    }

    fn enter(&mut self, node: &Node, at: usize) {
        self.builder.enter(node, BufferId::FRAME, at - self.window.start);
    }

    fn leave(&mut self, at: usize) {
        self.builder.leave(at - self.window.start);
    }

    fn problem(&mut self, problem: Problem) {
        self.n_problems += 1;
        if self.n_problems <= MAX_PROBLEMS {
            let span = self.span(problem.span.at..problem.span.end());
            self.builder.problem(Problem { span, ..problem });
        }
    }

    fn limit_note(&mut self, message: String) {
        let end = self.window.len();
        self.builder.problem(note(Code::Bound, end..end, message));
    }

    /// The part of a range of the file that lies in the tree.
    fn span(&self, range: Range<usize>) -> Span {
        let relative = |at: usize| at.min(self.window.end).saturating_sub(self.window.start);
        Span::new(BufferId::FRAME, relative(range.start), relative(range.end))
    }
}

fn node(name: &'static str, shape: Shape) -> Node {
    Node {
        name,
        index: None,
        shape,
        role: Role::Plain,
        meaning: Meaning::Plain,
        section: Section::Record,
        about: "",
    }
}
