//! The pages of the reference that no message definition gives: the wire types, and the record batch.
//! `layout`, the TUI and the site draw the same chapters.

mod record_batch;
mod text;
mod types;

use super::WireDiagram;
use crate::message::tree::Tree;
use crate::protocol::event::Section;
use crate::protocol::schema::{ApiKey, Catalogue, Direction, StructPlan, TypePlan};
pub(crate) use record_batch::{batch_diagram, batch_tree};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Encoding {
    Types,
    RecordBatch,
}

pub(crate) struct Chapter {
    /// Its id on a web page.
    pub(crate) anchor: &'static str,
    pub(crate) title: &'static str,
    pub(crate) blocks: Vec<Block>,
}

pub(crate) enum Block {
    Paragraph(&'static str),
    Table {
        heads: &'static [&'static str],
        rows: Vec<Vec<Cell>>,
    },
    Diagram(WireDiagram),
    /// Decoded bytes, which are shown as a grid and a tree.
    Sample {
        anchor: &'static str,
        title: &'static str,
        tree: Box<Tree>,
    },
}

pub(crate) enum Cell {
    Prose(&'static str),
    Code(String),
    Bytes(Section, Vec<u8>),
}

impl Encoding {
    pub(crate) const ALL: [Encoding; 2] = [Encoding::Types, Encoding::RecordBatch];

    pub(crate) fn named(name: &str) -> Option<Encoding> {
        Encoding::ALL.into_iter().find(|it| it.name().eq_ignore_ascii_case(name))
    }

    /// Those whose summary has `word`.
    pub(crate) fn about(word: &str) -> impl Iterator<Item = Encoding> {
        let word = word.to_ascii_lowercase();
        Encoding::ALL
            .into_iter()
            .filter(move |it| it.summary().to_ascii_lowercase().contains(&word))
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Encoding::Types => "types",
            Encoding::RecordBatch => "RecordBatch",
        }
    }

    /// One line, whose words also find the page.
    pub(crate) fn summary(self) -> &'static str {
        match self {
            Encoding::Types => {
                "Varints, strings, arrays, tagged fields and header versions: big-endian, compact, zigzag"
            }
            Encoding::RecordBatch => {
                "Records and their headers, the attributes, the CRC, and the codecs gzip, snappy, lz4 and zstd"
            }
        }
    }

    pub(crate) fn chapters(self) -> Vec<Chapter> {
        match self {
            Encoding::Types => types::chapters(),
            Encoding::RecordBatch => record_batch::chapters(),
        }
    }
}

impl Cell {
    fn code(value: impl ToString) -> Cell {
        Cell::Code(value.to_string())
    }
}

/// Whether the request or the response of an API carries record batches.
pub(crate) fn has_records(api: ApiKey, version: i16) -> bool {
    fn has(plan: &StructPlan) -> bool {
        plan.in_order().into_iter().any(|(field, _)| {
            matches!(field.ty, TypePlan::Records)
                || super::embedded::nested_struct(field).is_some_and(has)
        })
    }
    let plan = |direction| Catalogue::current().api_plan(api, direction, version);
    [Direction::Request, Direction::Response].into_iter().filter_map(plan).any(|it| has(&it.body))
}
