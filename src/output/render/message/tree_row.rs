//! Fits the text of one node into the columns of a [`TreeFormat`].
//!
//! Invariant: a cell starts in its column, and is cut in place if it is too long. Only the name of
//! an array element may cover its type, which repeats it.

use std::borrow::Cow;

use unicode_width::UnicodeWidthStr;

use super::tree_format::{GAP, TreeColumn, TreeFormat};
use crate::analysis::model::{
    NodeText, escape, escape_str, fault_note, length_note_of, value_label,
};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::{
    names::{CellRoom, Names},
    text::{cut_between_facts, cut_to_width, truncate_start, width_of},
};
use crate::protocol::event::{Meaning, Role, Text, Value};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// The start of a value, as in `= 42`.
pub(crate) const EQUALS: &str = "= ";

const QUOTES_WIDTH: usize = 2;

/// The fields that hold a topic, group, transactional id or client id without an `entityType`.
#[rustfmt::skip]
const NAME_FIELDS: [&str; 17] = [
    "client_id", "ClientId", "clientId", "GroupId", "group", "TransactionalId", "CoordinatorKeys",
    "Topic", "topic", "Topics", "TopicName", "SubscribedTopicNames", "SourceTopics",
    "RepartitionSinkTopics", "ResourceName", "ResourceNameFilter", "EntityName",
];

/// Follows a faulty value if the note on its fault does not fit.
const FAULT_MARK: &str = " (!)";
const GUESS_MARK: &str = " (?)";

/// The end of a branch.
pub(crate) const JOINT: &str = "+-- ";

/// The width of a level of indentation in the documented layout, and of a narrow one.
const WIDE_LEVEL: usize = 4;
const NARROW_LEVEL: usize = 2;

/// A terminal of 100 columns has this many beside a scrollbar.
const MIN_WIDTH_FOR_WIDE_LEVELS: usize = 98;

/// A name keeps this many cells before its indentation is cut.
pub(super) const MIN_NAME_WIDTH: usize = 10;

/// How wide the levels of a branch are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Indentation {
    Narrow,
    /// The levels that the documented layouts have are wide, and deeper ones narrow.
    Mixed,
    Documented,
}

impl Indentation {
    pub(super) const ALL: [Indentation; 3] =
        [Indentation::Narrow, Indentation::Mixed, Indentation::Documented];

    pub(super) fn for_width(width: usize) -> Indentation {
        if width >= MIN_WIDTH_FOR_WIDE_LEVELS { Indentation::Mixed } else { Indentation::Narrow }
    }

    /// The width of the branch of a row with `n_levels`, including its joint.
    pub(crate) fn width(self, n_levels: usize) -> usize {
        match n_levels.checked_sub(1) {
            Some(n_guides) => (0..n_guides).map(|idx| self.level(idx)).sum::<usize>() + JOINT.len(),
            None => 0,
        }
    }

    /// The guide lines for `levels`, each of which says whether more rows follow at that level.
    pub(crate) fn guides(self, levels: &[bool]) -> String {
        let mut guides = String::new();
        for (idx, &goes_on) in levels.iter().enumerate() {
            guides.push(if goes_on { '|' } else { ' ' });
            guides.extend(std::iter::repeat_n(' ', self.level(idx) - 1));
        }
        guides
    }

    /// The guide lines and the `joint` before the name of a row.
    pub(crate) fn branch(self, levels: &[bool], joint: &str) -> String {
        levels.split_last().map_or_default(|(_, outer)| self.guides(outer) + joint)
    }

    fn level(self, idx: usize) -> usize {
        match (self, idx) {
            (Indentation::Documented, _) | (Indentation::Mixed, ..3) => WIDE_LEVEL,
            _ => NARROW_LEVEL,
        }
    }
}

/// The text of one row before it is fitted.
pub(crate) struct RowText {
    /// For each level of indentation, whether more rows follow at that level.
    pub levels: Vec<bool>,
    pub name: String,
    pub ty: Cow<'static, str>,
    pub value: ValueText,
    pub place: String,
    pub meaning: String,
}

impl RowText {
    pub(crate) fn new(levels: Vec<bool>, text: NodeText, value: ValueText) -> RowText {
        let NodeText { name, ty, range: place, meaning, .. } = text;
        RowText { levels, name, ty, value, place, meaning }
    }

    /// The cells that the name keeps however deep the row is.
    pub(crate) fn min_name_width(&self) -> usize {
        self.name.width().min(MIN_NAME_WIDTH)
    }

    /// Whether this is an array element whose name starts with its type.
    fn repeats_type(&self) -> bool {
        self.name.strip_prefix(&*self.ty).is_some_and(|index| index.starts_with('['))
    }
}

/// The forms of a value, of which the longest that fits is shown.
#[derive(Default)]
pub(crate) struct ValueText {
    /// The longest first.
    forms: Vec<Text>,
    /// The two parts of the shortest form of a field. The second stays visible when the first is cut:
    /// ` (orders)` in `= b433… (orders)`.
    start: Text,
    kept: Text,
    /// The escaped topic, group, transactional id or client id in `start`, which keeps its end.
    name: Option<String>,
    /// Whether the column is sized for the shortest form instead of the longest.
    is_summary: bool,
    /// The number of forms that are not worth shortening a name for.
    n_optional: usize,
    /// For the name of an error or a timestamp, the width for which the other columns give way.
    pub(super) essential_width: usize,
}

impl ValueText {
    /// The forms of `printed`, the value of node `id`. Shorter forms omit the note on its length.
    /// A topic id is cut before the topic name that follows it.
    pub(crate) fn of_field(tree: &Tree, id: NodeId, printed: Option<&str>) -> ValueText {
        let Some(printed) = printed else {
            return ValueText::default();
        };
        let shown = |value: &str| EQUALS + Text::value(value);
        let ending_in = |mut forms: Vec<Text>, start: Text, kept: Text| {
            forms.push(start.clone() + &kept);
            ValueText { forms, start, kept, ..ValueText::default() }
        };
        if let Some(label) = value_label(tree, id) {
            return ending_in(Vec::new(), label.into(), Text::default());
        }
        let mut forms = vec![shown(printed)];
        let fault = fault_note(tree, id);
        if let Some(value) = printed.strip_suffix(&fault).filter(|_| !fault.is_empty()) {
            let mark = if tree.is_guess() { GUESS_MARK } else { FAULT_MARK };
            return ValueText {
                name: name_in(tree, id),
                ..ending_in(forms, shown(value), mark.into())
            };
        }
        let note = length_note_of(tree, id);
        if let Some((before, after)) = printed.rsplit_once(&note).filter(|_| !note.is_empty()) {
            forms.push(shown(&format!("{before}{after}")));
        }
        if let (Some(node), Some(Value::Uuid(uuid))) = (tree.node(id), tree.value(id))
            && node.role == Role::TopicId
            && let Some(name) = tree.cluster().topic(uuid)
        {
            let kept = " (" + Text::name(&escape_str(name)) + ")";
            return ending_in(forms, format!("{EQUALS}{uuid}").into(), kept);
        }
        let start = forms.pop().unwrap_or_default();
        if let Some((code, name)) = named_error(tree, id) {
            let forms =
                vec![start.clone(), shown(&format!("{code} {name}")), shown(name), name.into()];
            let essential_width = EQUALS.len() + name.len();
            return ValueText { essential_width, ..ending_in(forms, start, Text::default()) };
        }
        let is_time = tree.node(id).is_some_and(|node| matches!(node.meaning, Meaning::Time(_)));
        let essential_width = if is_time { start.width() } else { 0 };
        ValueText {
            essential_width,
            name: name_in(tree, id),
            ..ending_in(forms, start, Text::default())
        }
    }

    /// `forms` add more and more details to the first. The last `n_optional` need whole names.
    pub(crate) fn of_summary(mut forms: Vec<Text>, n_optional: usize) -> ValueText {
        forms.reverse();
        ValueText { forms, is_summary: true, n_optional, ..ValueText::default() }
    }

    pub(super) fn needed_width(&self) -> usize {
        let form = if self.is_summary { self.forms.last() } else { self.forms.first() };
        form.map_or(0, |form| form.width())
    }

    /// The form without any note that can be left out.
    pub(super) fn shortest(&self) -> &str {
        self.forms.last().map_or("", Text::as_str)
    }

    pub(crate) fn fitted(&self, width: usize, names: &Names) -> String {
        if self.is_summary {
            let too_wide =
                self.forms.iter().take(self.n_optional).take_while(|it| it.width() > width);
            let forms = self.forms.get(too_wide.count()..).unwrap_or_default();
            return names.cell(forms, CellRoom::new(width));
        }
        if let Some(form) = self.forms.iter().find(|form| form.width() <= width) {
            return form.to_string();
        }
        let kept = names.fit(&self.kept, width.saturating_sub(EQUALS.len() + 1));
        let room = width.saturating_sub(kept.width()).max(EQUALS.len() + 1);
        let start = match (&self.name, room.checked_sub(EQUALS.len() + QUOTES_WIDTH)) {
            (Some(name), Some(room @ 2..)) => format!("{EQUALS}\"{}\"", truncate_start(name, room)),
            _ => cut_between_facts(&self.start, room),
        };
        cut_between_facts(&(start + &kept), width)
    }
}

/// The escaped value of node `id`, if it is a topic, group, transactional id or client id.
fn name_in(tree: &Tree, id: NodeId) -> Option<String> {
    let (node, Value::String(name, _)) = (tree.node(id)?, tree.value(id)?) else {
        return None;
    };
    // The element of an array is named after its type.
    let field = if node.index.is_some() { tree.node(tree.parent(id)?)? } else { node };
    let is_name = matches!(node.role, Role::TopicName | Role::GroupId | Role::TransactionalId)
        || NAME_FIELDS.contains(&field.name)
        || field.name == "Key" && tree.api() == Some(ApiKey::FIND_COORDINATOR);
    (is_name && !tree.is_hidden(id)).then(|| escape(name))
}

/// The code and the name of the error in node `id`.
fn named_error(tree: &Tree, id: NodeId) -> Option<(i16, &'static str)> {
    match (tree.node(id)?.role, tree.value(id)?) {
        (Role::ErrorCode, Value::Int16(code)) if code != 0 => Some((code, ErrorCode(code).name()?)),
        _ => None,
    }
}

/// The text of one column in one row.
pub(crate) struct RowCell {
    /// `None` for the branch before the name.
    pub column: Option<TreeColumn>,
    pub x: usize,
    pub text: String,
}

impl RowCell {
    pub(super) fn end(&self) -> usize {
        self.x + width_of(self.text.as_bytes())
    }
}

impl TreeFormat {
    /// What precedes the name of a printed row: its branch or, if it is too deep to indent, its
    /// depth, as in `(12) `.
    pub(super) fn printed_branch(&self, levels: &[bool]) -> String {
        match self.max_depth.filter(|&max_depth| levels.len() > max_depth) {
            Some(max_depth) => {
                let width = self.indentation.width(max_depth);
                format!("{:>width$}", format!("({}) ", levels.len()))
            }
            None => self.indentation.branch(levels, JOINT),
        }
    }

    /// The cells of `row` from left to right. `branch` precedes its name.
    pub(crate) fn row(&self, branch: &str, row: &RowText, names: &Names) -> Vec<RowCell> {
        let mut cells: Vec<RowCell> = Vec::new();
        let mut columns = self.columns.iter().peekable();
        while let Some((column, range)) = columns.next() {
            let free = cells.last().map_or(0, |last| last.end() + GAP);
            let mut x = if self.cuts { range.start } else { range.start.max(free) };
            let mut width = if self.cuts { range.len() } else { usize::MAX };
            let text = match column {
                TreeColumn::Name => {
                    let may_cover = row.repeats_type() && branch.width() + row.name.width() > width;
                    let covered =
                        columns.next_if(|(next, _)| may_cover && *next == TreeColumn::Type);
                    width = covered.map_or(width, |(_, ty)| ty.end - range.start);
                    let branch = match self.max_depth {
                        Some(_) => branch.to_owned(),
                        None => cut_branch(branch, row, width),
                    };
                    let indent = width_of(branch.as_bytes());
                    cells.push(RowCell { column: None, x, text: branch });
                    x += indent;
                    cut_field_name(&row.name, width.saturating_sub(indent))
                }
                // The start of an element's type would only repeat the start of its name.
                TreeColumn::Type if row.repeats_type() && row.ty.width() > width => String::new(),
                TreeColumn::Type => cut_type(&row.ty, width),
                TreeColumn::Value => row.value.fitted(width, names),
                TreeColumn::Place => cut_place(&row.place, width),
                TreeColumn::Meaning => cut_to_width(&row.meaning, width),
            };
            cells.push(RowCell { column: Some(*column), x, text });
        }
        cells
    }
}

/// Drops the outermost cells of a branch that would leave too little of `width` for the name.
fn cut_branch(branch: &str, row: &RowText, width: usize) -> String {
    let excess = (width_of(branch.as_bytes()) + row.min_name_width()).saturating_sub(width);
    branch.chars().skip(excess).collect()
}

/// Shortens the name of a field to `width` cells, and keeps the index of an element if it can.
fn cut_field_name(name: &str, width: usize) -> String {
    let (stem, index) = name.split_at(name.rfind('[').unwrap_or(name.len()));
    match width.checked_sub(index.width()) {
        Some(room @ 2..) => format!("{}{index}", cut_to_width(stem, room)),
        _ => cut_to_width(name, width),
    }
}

/// Shortens a type to `width` cells. Of `message v13` and `nullable_string`, the end says most. The
/// elements of an array name their type themselves.
fn cut_type(ty: &str, width: usize) -> String {
    let end = ty.strip_prefix("message ").or_else(|| ty.strip_prefix("nullable_"));
    let short = if ty.starts_with("[]") { "array" } else { end.unwrap_or(ty) };
    cut_to_width(if ty.len() > width { short } else { ty }, width)
}

/// Drops the space, and then the brackets, of an offset and size before any digit.
fn cut_place(place: &str, width: usize) -> String {
    let unwanted: &[char] = match place.len().saturating_sub(width) {
        0 => &[],
        1 => &[' '],
        _ => &[' ', '[', ']'],
    };
    cut_to_width(&place.replace(unwanted, ""), width)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::output::render::message::tree_format::NeededWidths;

    proptest! {
        #[test]
        fn every_cell_starts_in_its_column_and_ends_before_the_next(
            width in 20..300_usize,
            (depth, name, ty, value) in (0..12_usize, 1..60_usize, 1..40_usize, 1..120_usize),
            is_measured: bool,
        ) {
            let row = RowText {
                levels: vec![true; depth],
                name: "n".repeat(name),
                ty: "t".repeat(ty).into(),
                value: ValueText::of_summary(vec!["v".repeat(value).into()], 0),
                place: "[1:0x10000, 100000B]".to_owned(),
                meaning: "m".repeat(100),
            };
            let mut needed = NeededWidths::default();
            needed.add(&row);
            let format = TreeFormat::fitted(&TreeColumn::ALL, width, is_measured.then_some(needed));
            let branch = format.indentation.branch(&row.levels, JOINT);
            for cell in format.row(&branch, &row, Names::NONE) {
                let column = format.cells(cell.column.unwrap_or(TreeColumn::Name)).unwrap();
                prop_assert!(cell.column == Some(TreeColumn::Name) || cell.x == column.start);
                prop_assert!(cell.x + cell.text.width() <= column.end && column.end <= width);
            }
        }
    }
}
