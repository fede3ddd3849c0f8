//! Lists the evidence of a finding, with links that select the fields in their messages.

use std::{
    collections::BTreeMap,
    fmt::{self, Write},
    iter,
};

use foldhash::HashMap;

use super::{
    budget::{Limit, MAX_KEPT_FIELDS, MAX_ROWS},
    node_anchor,
};
use crate::analysis::check::{Entry, Evidence, Place, Pointer};
use crate::analysis::model::escape_unquoted;
use crate::message::tree::{NodeId, Tree};
use crate::output::render::{
    message::{Rows, opened_for_rows},
    text::{Markup, time_of_day},
};
use crate::protocol::schema::Direction;

/// The pieces of evidence that are listed for a finding.
pub(crate) const LISTED_EVIDENCE: usize = 5;

/// What an HTML page needs to link the evidence of findings to messages and packets.
pub(crate) struct EvidenceLinks<'a> {
    /// The fragment that shows an exchange, if the page has one.
    pub(crate) anchor: &'a dyn Fn(u32) -> Option<String>,
    /// The tree of a message, if the page shows it.
    pub(crate) tree: &'a dyn Fn(u32, Direction) -> Option<Tree>,
    /// How much of that message it shows.
    pub(crate) limit: Limit,
    /// The packet numbers of the evidence that cites TCP segments, if they are known.
    pub(crate) segments: Vec<(&'a Evidence, Place)>,
}

/// The id of one message of exchange `n`, and the prefix of the ids in it.
pub(crate) fn message_anchor(n: u32, side: Direction) -> String {
    match side {
        Direction::Request => format!("x{n}q"),
        Direction::Response => format!("x{n}r"),
    }
}

/// The evidence that is listed for a finding: the primary piece, and then the first ones.
pub(crate) fn listed_evidence(entry: &Entry) -> impl Iterator<Item = &Evidence> {
    let all = entry.evidence();
    let primary_idx = entry.primary_idx();
    let others = (0..all.len()).filter(move |&idx| idx != primary_idx);
    let order = iter::once(primary_idx).chain(others);
    order.filter_map(|idx| all.get(idx)).take(LISTED_EVIDENCE)
}

/// The exchanges of the listed evidence, starting with the primary one of each finding.
pub(crate) fn listed_exchanges(entries: &[Entry]) -> impl Iterator<Item = u32> {
    (0..LISTED_EVIDENCE).flat_map(move |rank| {
        entries.iter().filter_map(move |entry| listed_evidence(entry).nth(rank)?.n)
    })
}

/// The listed evidence that cites fields, by exchange and side.
pub(crate) type CitedFields<'e> = BTreeMap<(u32, Direction), Citations<'e>>;

pub(crate) fn cited_fields(entries: &[Entry]) -> CitedFields<'_> {
    let mut by_message = CitedFields::new();
    let mut n_pieces = 0;
    for piece in entries.iter().flat_map(listed_evidence) {
        if let (Pointer::Field(field), Some(n)) = (&piece.pointer, piece.n) {
            let citations = by_message.entry((n, field.side())).or_default();
            citations.pieces.push(piece);
            citations.n_kept += usize::from(n_pieces < MAX_KEPT_FIELDS);
            n_pieces += 1;
        }
    }
    by_message
}

/// The evidence that cites the fields of one message, in the order of the findings.
#[derive(Default)]
pub(crate) struct Citations<'e> {
    pieces: Vec<&'e Evidence>,
    /// How many of the first pieces have a row however much the tree is cut.
    n_kept: usize,
}

impl Citations<'_> {
    /// The fields that must have a row. An outline first gets all batches opened that a page can show,
    /// so that its nodes keep their ids.
    pub(crate) fn open(&self, tree: &mut Tree) -> Vec<NodeId> {
        self.kept(&self.find(tree))
    }

    /// The field of each piece.
    fn find(&self, tree: &mut Tree) -> Vec<Option<NodeId>> {
        if tree.shown().is_outline() {
            let shown = tree.shown();
            let cited = Vec::from_iter(self.pieces.iter().filter_map(|piece| piece.batch(shown)));
            *tree = opened_for_rows(&shown.opening(&cited), MAX_ROWS).into_owned();
        }
        Evidence::find_fields(&self.pieces, tree)
    }

    fn kept(&self, fields: &[Option<NodeId>]) -> Vec<NodeId> {
        fields.iter().take(self.n_kept).flatten().copied().collect()
    }
}

/// The listed evidence of all findings on a page, resolved to fields and packet numbers.
pub(super) struct ResolvedLinks<'a> {
    anchor: &'a dyn Fn(u32) -> Option<String>,
    fields: HashMap<&'a Evidence, FieldLink>,
    segments: HashMap<&'a Evidence, &'a Place>,
}

struct FieldLink {
    path: String,
    /// The HTML id of the field's row, or of its message if the page omits that row.
    fragment: String,
}

impl EvidenceLinks<'_> {
    /// Locates the listed evidence of all findings. Each message is decoded once, because thousands
    /// of findings can cite the same Metadata response.
    pub(super) fn resolve<'e>(&'e self, entries: &'e [Entry]) -> ResolvedLinks<'e> {
        let mut fields = HashMap::default();
        for ((n, side), citations) in cited_fields(entries) {
            let Some(mut tree) = (self.tree)(n, side) else {
                continue;
            };
            let nodes = citations.find(&mut tree);
            let rows = Rows::select(tree.shown(), self.limit.rows, &citations.kept(&nodes));
            for (&piece, node) in citations.pieces.iter().zip(nodes) {
                let Some(node) = node else {
                    continue;
                };
                let message = message_anchor(n, side);
                let fragment = if rows.has(node) { node_anchor(&message, node) } else { message };
                fields.insert(piece, FieldLink { path: tree.path(node), fragment });
            }
        }
        let segments = self.segments.iter().map(|(piece, place)| (*piece, place)).collect();
        ResolvedLinks { anchor: self.anchor, fields, segments }
    }
}

impl ResolvedLinks<'_> {
    /// Writes a term and its descriptions for a `dl`, unless the finding has no evidence.
    pub(super) fn write(&self, out: &mut dyn Write, entry: &Entry) -> fmt::Result {
        if entry.evidence().is_empty() {
            return Ok(());
        }
        write!(out, "<dt>evidence</dt><dd>")?;
        for piece in listed_evidence(entry) {
            write!(out, "<div class=\"evidence\">")?;
            let (label, fragment) = self.place(piece);
            match fragment {
                Some(id) => write!(out, "<a href=\"#{id}\">{}</a>", Markup(&label))?,
                None => write!(out, "{}", Markup(&label))?,
            }
            if !piece.detail.is_empty() {
                let detail = escape_unquoted(&piece.detail);
                write!(out, ": <span>{}</span>", Markup(&detail))?;
            }
            write!(out, "</div>")?;
        }
        let n_pieces = entry.count().max(entry.evidence().len() as u64);
        if let n_more @ 1.. = n_pieces - listed_evidence(entry).count() as u64 {
            write!(out, "and {n_more} more")?;
        }
        write!(out, "</dd>")
    }

    /// Returns the label of a piece of evidence, and the HTML id of its field, message or exchange.
    fn place(&self, piece: &Evidence) -> (String, Option<String>) {
        let Pointer::Field(field) = &piece.pointer else {
            return (self.segment(piece), piece.n.and_then(self.anchor));
        };
        let side = field.side();
        let Some(n) = piece.n else {
            return (side.name().to_owned(), None);
        };
        let message = format!("#{n} {}", side.name());
        match self.fields.get(piece) {
            Some(FieldLink { path, fragment }) => {
                (format!("{message} {}", escape_unquoted(path)), Some(fragment.clone()))
            }
            None => (message, (self.anchor)(n)),
        }
    }

    fn segment(&self, piece: &Evidence) -> String {
        let segment = match (self.segments.get(piece), piece.time) {
            (Some(Place::Segment { packet }), _) => format!("packet {packet}"),
            (_, Some(time)) => format!("TCP segment at {}", time_of_day(time)),
            (_, None) => "TCP segment".to_owned(),
        };
        match (piece.n, piece.connection) {
            (Some(n), _) => format!("#{n} {segment}"),
            (None, Some(connection)) => format!("connection {connection}, {segment}"),
            (None, None) => segment,
        }
    }
}
