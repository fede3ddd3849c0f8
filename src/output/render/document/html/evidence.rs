//! Lists the evidence of a finding, with links that select the fields in their messages.

use std::{
    fmt::{self, Write},
    iter,
};

use super::{node_anchor, tree::n_rows};
use crate::analysis::check::{Entry, Evidence, Place, Pointer};
use crate::analysis::model::{Truncation, escape_unquoted};
use crate::message::tree::Tree;
use crate::output::render::text::{Markup, time_of_day};
use crate::protocol::schema::Direction;

/// The pieces of evidence that are listed for a finding.
pub(crate) const LISTED_EVIDENCE: usize = 5;

/// What a page can tell about the evidence that it lists.
pub(crate) struct EvidenceLinks<'a> {
    /// The fragment that shows an exchange, if the page has one.
    pub(crate) anchor: &'a dyn Fn(u32) -> Option<String>,
    /// The tree of a message, if the page shows it.
    pub(crate) tree: &'a dyn Fn(u32, Direction) -> Option<Tree>,
    pub(crate) truncation: Truncation,
    /// The places of the evidence that is a TCP segment, if they are known.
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
    let (all, primary_idx) = (entry.evidence(), entry.primary_idx());
    let others = (0..all.len()).filter(move |&idx| idx != primary_idx);
    let order = iter::once(primary_idx).chain(others);
    order.filter_map(|idx| all.get(idx)).take(LISTED_EVIDENCE)
}

/// The exchanges of the listed evidence, starting with the primary one of each finding.
pub(crate) fn listed_exchanges(entries: &[Entry]) -> impl Iterator<Item = u32> {
    (0..LISTED_EVIDENCE).flat_map(move |rank| {
        let entries = entries.iter();
        entries.filter_map(move |entry| listed_evidence(entry).nth(rank)?.n)
    })
}

impl EvidenceLinks<'_> {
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

    /// Names the place of a piece, and returns the fragment that comes closest to it.
    fn place(&self, piece: &Evidence) -> (String, Option<String>) {
        let Pointer::Field(field) = &piece.pointer else {
            return (self.segment(piece), piece.n.and_then(self.anchor));
        };
        let side = field.side();
        let Some(n) = piece.n else {
            return (side.name().to_owned(), None);
        };
        let message = format!("#{n} {}", side.name());
        let tree = (self.tree)(n, side);
        let Some((tree, node)) = tree.as_ref().and_then(|it| Some((it, field.find(it)?))) else {
            return (message, (self.anchor)(n));
        };
        let fragment = match node.idx() < n_rows(tree, self.truncation) {
            true => node_anchor(&message_anchor(n, side), node),
            false => message_anchor(n, side),
        };
        let path = escape_unquoted(&tree.path(node));
        (format!("{message} {path}"), Some(fragment))
    }

    fn segment(&self, piece: &Evidence) -> String {
        let packet = self.segments.iter().find_map(|(other, place)| match place {
            Place::Segment { packet } if *other == piece => Some(packet),
            _ => None,
        });
        let segment = match (packet, piece.time) {
            (Some(packet), _) => format!("packet {packet}"),
            (None, Some(time)) => format!("TCP segment at {}", time_of_day(time)),
            (None, None) => "TCP segment".to_owned(),
        };
        match (piece.n, piece.connection) {
            (Some(n), _) => format!("#{n} {segment}"),
            (None, Some(connection)) => format!("connection {connection}, {segment}"),
            (None, None) => segment,
        }
    }
}
