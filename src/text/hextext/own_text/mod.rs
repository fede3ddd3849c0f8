//! The text that kafscope itself prints. Each hex grid has the bytes of one message, and the first row
//! of its object tree states their type. The other rows, the legend, the notes and the grids of
//! decompressed buffers are not data.

mod grid;
mod heading;
mod line;

use std::ops::Range;

use memchr::memmem;

use super::{
    confidence,
    findings::{RawCandidate, RawError, RawPart},
    normalise::NormalisedText,
    outcome::{Candidate, Family, LineColumn, ParseError},
};
use grid::Grid;
use heading::PrintedTree;
use line::Line;

/// Every tree has the first of these, and every grid one of the others.
const MARKS: [&str; 3] = ["+-- ", "0  1  2  3", "0 1 2 3"];

/// How the paragraphs about faults and readings start.
const REMARKS: [&str; 7] =
    ["fault:", "faults:", "possibly ", "in every reading", "note [", "warning [", "error ["];

/// The messages in a paste that has output of kafscope.
pub(crate) struct OwnText {
    /// It has one part for each grid, and may have none.
    pub candidate: Candidate,
    /// The indexes of the lines that kafscope printed. The others may have further bytes.
    pub lines: Vec<Range<usize>>,
    /// The first of the other lines that has a message.
    pub other_message: Option<LineColumn>,
    /// The first message that is shown without its bytes.
    pub omission: Option<ParseError>,
}

/// Returns `None` if `input` has no output of kafscope.
pub(crate) fn read_own_text(input: &[u8]) -> Option<Result<OwnText, ParseError>> {
    find(&NormalisedText::new(input).ok()?)
}

pub(super) fn find(text: &NormalisedText) -> Option<Result<OwnText, ParseError>> {
    MARKS.iter().find_map(|mark| memmem::find(text.bytes(), mark.as_bytes()))?;
    let lines = Line::all_in(text.bytes());
    let found = match Blocks::of(&lines) {
        Ok(found) if !found.is_recognised => return None,
        Ok(found) => found,
        Err(error) => return Some(Err(error.resolve(text))),
    };
    let (parts, omissions) = messages(found.blocks);
    let candidate = RawCandidate {
        family: Family::Dump,
        notation: "kafscope output",
        is_table: false,
        confidence: confidence::OWN_TEXT,
        evidence: "a hex grid with its object tree or legend".to_owned(),
        parts,
        warnings: Vec::new(),
        comments: Vec::new(),
    };
    let mut locator = text.locator();
    let mut number =
        |idx: usize| locator.position(lines.get(idx).map_or(0, Line::start)).line as usize;
    let printed = found.printed.into_iter().map(|it| number(it.start) - 1..number(it.end - 1));
    Some(Ok(OwnText {
        lines: printed.collect(),
        other_message: found.other_message.map(|at| text.locator().position(at)),
        candidate: candidate.resolve(text),
        omission: omissions.into_iter().next().map(|error| error.resolve(text)),
    }))
}

enum Block {
    Tree(PrintedTree),
    Grid(Grid),
}

/// The trees of a text, and the grids of its frames.
#[derive(Default)]
struct Blocks {
    blocks: Vec<Block>,
    /// The indexes of the lines that kafscope printed.
    printed: Vec<Range<usize>>,
    /// The offset of the first other line that has a message.
    other_message: Option<usize>,
    /// Whether anything shows that the grids are not those of another tool.
    is_recognised: bool,
    /// Whether the next grid is that of a decompressed buffer.
    is_buffer_due: bool,
}

impl Blocks {
    fn of(lines: &[Line<'_>]) -> Result<Blocks, RawError> {
        let mut found = Blocks::default();
        let mut idx = 0;
        while let Some(rest @ [first, ..]) = lines.get(idx..) {
            let n_printed = found.read(rest)?;
            let is_grid = n_printed > 0 && grid::may_start(first);
            for (nth, line) in rest.iter().take(n_printed.max(1)).enumerate() {
                if (!is_grid || line.is_legend()) && line.has_message() {
                    found.other_message.get_or_insert(line.start());
                } else if n_printed > 0 {
                    found.printed.push(idx + nth..idx + nth + 1);
                }
            }
            idx += n_printed.max(1);
        }
        Ok(found)
    }

    /// Reads the block that `lines` start with, and returns its number of lines.
    fn read(&mut self, lines: &[Line<'_>]) -> Result<usize, RawError> {
        let [first, rest @ ..] = lines else { return Ok(0) };
        if let Some(tree) = PrintedTree::read(lines) {
            let n_lines = paragraph_len(lines, tree.n_prefix_words);
            self.blocks.push(Block::Tree(tree));
            (self.is_recognised, self.is_buffer_due) = (true, false);
            return Ok(n_lines);
        }
        let follows_tree = matches!(self.blocks.last(), Some(Block::Tree(_)));
        if let Some((grid, n_lines)) = Grid::read(lines, follows_tree)? {
            let n_legend = legend_len(lines.get(n_lines..).unwrap_or_default());
            self.is_recognised |= n_legend > 0;
            if !std::mem::take(&mut self.is_buffer_due) {
                self.blocks.push(Block::Grid(grid));
            }
            return Ok(n_lines + n_legend);
        }
        if first.is_buffer_title() {
            self.is_buffer_due = !rest.iter().take(2).any(|line| line.has_words(&["more", "than"]));
            return Ok(1);
        }
        if REMARKS.iter().any(|start| first.text().starts_with(start.as_bytes())) {
            return Ok(paragraph_len(lines, 0));
        }
        // The JSON of a layout page has the hex of embedded structures.
        if let Some(n_prefix_words) = first.position(&["Example"])
            && rest.first().and_then(|line| line.position(&["{"])) == Some(n_prefix_words)
        {
            return Ok(paragraph_len(lines, n_prefix_words));
        }
        if rest.first().is_some_and(Line::ends_with_carets) || first.has_words(&["kafscope:"]) {
            return Ok(1);
        }
        Ok(legend_len(lines))
    }
}

/// The number of lines up to a blank one, a code fence, a prompt or a grid.
fn paragraph_len(lines: &[Line<'_>], n_prefix_words: usize) -> usize {
    let continues = |line: &&Line<'_>| {
        let first = line.words().nth(n_prefix_words);
        first.is_some_and(|(_, word)| !word.starts_with(b"```") && word != b"$")
            && !grid::may_start(line)
    };
    1 + lines.iter().skip(1).take_while(continues).count()
}

/// The number of lines of the legend that `lines` start with, which a narrow terminal wraps.
fn legend_len(lines: &[Line<'_>]) -> usize {
    match lines {
        [first, rest @ ..] if first.is_legend() => {
            let continues = |line: &&Line<'_>| {
                line.start_column() > first.start_column()
                    && (line.is_legend() || line.continues_legend())
            };
            1 + rest.iter().take_while(continues).count()
        }
        _ => 0,
    }
}

/// Gives each grid the type of its tree, and reports the trees that are left. The grid follows its
/// tree, except in a layout.
fn messages(blocks: Vec<Block>) -> (Vec<RawPart>, Vec<RawError>) {
    let (mut parts, mut omissions) = (Vec::new(), Vec::new());
    let omission = |at, found: &str| RawError {
        at,
        confidence: confidence::OWN_TEXT,
        found: found.to_owned(),
        expected: "the grid with the bytes of that message".to_owned(),
    };
    let lone_tree = |tree: PrintedTree| omission(tree.at, "an object tree without its hex grid");
    let mut above: Option<PrintedTree> = None;
    let mut blocks = blocks.into_iter().peekable();
    while let Some(block) = blocks.next() {
        let grid = match block {
            Block::Tree(tree) => {
                omissions.extend(above.replace(tree).map(lone_tree));
                continue;
            }
            Block::Grid(grid) => grid,
        };
        omissions.extend(above.take_if(|tree| !grid.may_belong_to(tree)).map(lone_tree));
        let is_own = |next: &Block| match next {
            Block::Tree(tree) => tree.size.is_none_or(|size| size == grid.size()),
            Block::Grid(_) => false,
        };
        let tree = above.take().or_else(|| match blocks.next_if(is_own)? {
            Block::Tree(tree) => Some(tree),
            Block::Grid(_) => None,
        });
        let at = grid.at;
        match grid.into_part(tree) {
            part if part.bytes.is_empty() => omissions.push(omission(at, "only masked bytes")),
            part => parts.push(part),
        }
    }
    omissions.extend(above.map(lone_tree));
    (parts, omissions)
}
