//! Writes pastes in their saved form.

use std::{cmp::Reverse, fmt, ops::Range, sync::Arc};

use super::{GAP, MARK, SECRET, SavedType, VERSION, read::Remark};
use crate::message::tree::{Comment, NodeId, Omission, Omissions, Place, Secrecy, Tree};
use crate::protocol::decode::Decoded;
use crate::protocol::event::{counted, spaced_hex};
use crate::protocol::wire::{BufferId, Span};

const BYTES_PER_LINE: usize = 16;

/// The most bytes that share a line with their comment.
const MAX_COMMENTED_BYTES: usize = 64;

/// A snapshot of one message to save.
#[derive(Clone, Debug)]
pub(crate) struct SavedMessage {
    ty: SavedType,
    bytes: Arc<Vec<u8>>,
    omissions: Omissions,
    secrets: Vec<Place>,
    comments: Vec<(Place, String)>,
    /// The number of comments that are left out, because secrets are hidden.
    pub n_hidden_comments: usize,
}

/// Displays as a whole file.
#[derive(Clone, Debug, Default)]
pub(crate) struct SavedPastes(pub Vec<SavedMessage>);

impl SavedMessage {
    /// Returns `None` if `tree` has a secret that `secrecy` hides. All its bytes must be captured.
    pub(crate) fn of(
        tree: &Tree,
        header: Option<&Decoded>,
        omissions: Omissions,
        secrecy: Secrecy,
    ) -> Option<SavedMessage> {
        if secrecy == Secrecy::Hide && (tree.has_secrets() || tree.strict().has_secrets()) {
            return None;
        }
        let whole = |it: &Comment| Some((it.place, it.whole_text(secrecy)?.to_owned()));
        let comments = Vec::from_iter(tree.comments().iter().filter_map(whole));
        let frame = Span::new(BufferId::FRAME, 0, tree.span(NodeId::ROOT).end());
        Some(SavedMessage {
            ty: SavedType::of(tree, header),
            bytes: Arc::clone(&tree.buffers().first()?.raw_bytes),
            omissions,
            secrets: tree.secret_parts(frame).map(|span| tree.place(span)).collect(),
            n_hidden_comments: tree.comments().len() - comments.len(),
            comments,
        })
    }

    /// Whether a comment reads back from the line of its bytes, or from a line above them.
    fn fits_between_bytes(&self, place: Place, text: &str) -> bool {
        place.buffer == 0
            && place.end <= self.bytes.len()
            && place.len() <= MAX_COMMENTED_BYTES
            && (place.len() > 0 || matches!(Remark::of(text), Remark::Heading(_)))
    }

    fn write_bytes(&self, f: &mut fmt::Formatter<'_>, range: Range<usize>) -> fmt::Result {
        let mut lines = self.bytes.get(range).unwrap_or_default().chunks(BYTES_PER_LINE);
        lines.try_for_each(|line| writeln!(f, "{}", spaced_hex(line)))
    }
}

impl fmt::Display for SavedMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "# {}", self.ty)?;
        write_gap(f, self.omissions.before)?;
        // In this order, an inner comment keeps the line of its bytes, and the outer one gets a range.
        let mut comments = Vec::from_iter(&self.comments);
        comments.sort_by_key(|(place, _)| (place.end, place.len() == 0, Reverse(place.at)));
        let (mut at, mut ranged) = (0, Vec::new());
        for (place, text) in comments {
            if place.at < at || !self.fits_between_bytes(*place, text) {
                ranged.push((place, text));
                continue;
            }
            self.write_bytes(f, at..place.at)?;
            match self.bytes.get(place.at..place.end).unwrap_or_default() {
                [] => writeln!(f, "# {text}")?,
                bytes => writeln!(f, "{}  # {text}", spaced_hex(bytes))?,
            }
            at = place.end;
        }
        self.write_bytes(f, at..self.bytes.len())?;
        write_gap(f, self.omissions.after)?;
        ranged.iter().try_for_each(|(place, text)| writeln!(f, "# {} {text}", range(**place)))?;
        self.secrets.iter().try_for_each(|place| writeln!(f, "# {SECRET}{}", range(*place)))
    }
}

impl fmt::Display for SavedPastes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{MARK} {VERSION}")?;
        let mut messages = self.0.iter();
        messages.next().map_or(Ok(()), |first| write!(f, "{first}"))?;
        messages.try_for_each(|message| write!(f, "\n{message}"))
    }
}

fn write_gap(f: &mut fmt::Formatter<'_>, gap: Option<Omission>) -> fmt::Result {
    match gap {
        Some(Omission { len: Some(len) }) => writeln!(f, "{GAP} {}", counted(len, "byte")),
        Some(Omission { len: None }) => writeln!(f, "{GAP}"),
        None => Ok(()),
    }
}

fn range(place: Place) -> String {
    let buffer = if place.buffer == 0 { String::new() } else { format!("{}:", place.buffer) };
    format!("[{buffer}0x{:04x}, {}B]", place.at, place.len())
}
