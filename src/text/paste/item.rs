//! The results of decoding a paste, and the visitor that receives them.

use std::sync::Arc;

use super::{
    error::PasteError,
    gaps::comments_in,
    identify::verdict::Verdict,
    options::{Controls, Purpose},
};
use crate::message::annotate::records_tree;
use crate::message::tree::{Builder, Comment, Omission, Place, ReadingType, Tree, TreeBudget};
use crate::protocol::decode::{Decoded, undecoded};
use crate::protocol::schema::Plan;
use crate::text::hextext::{self, LineColumn, Part};

/// Receives the items and notes of a paste as they are decoded.
pub(crate) trait PasteVisitor {
    type Error: From<PasteError>;

    /// Receives the next item. An error stops decoding.
    fn item(&mut self, item: PasteItem) -> Result<(), Self::Error>;

    /// Receives the next note.
    fn note(&mut self, note: PasteNote);

    /// Masks the secrets that only another interpretation of the text shows to be in `item`.
    fn mask(&self, _item: &mut PasteItem) {}

    /// Returning `false` lets the decoder skip hints, which are expensive to compute.
    fn wants_notes(&self) -> bool {
        true
    }

    /// What the items are needed for.
    fn purpose(&self) -> Purpose {
        Purpose::Display
    }

    /// The size from which the tree of an item is an outline.
    fn budget(&self) -> TreeBudget<'static> {
        TreeBudget::USUAL
    }

    /// Whether a note may quote the readable strings of bytes that were not recognised.
    fn wants_strings(&self) -> bool {
        true
    }

    /// The index of the reading that the visitor will show, and which the notes must describe.
    fn chosen_reading(&self) -> usize {
        0
    }

    /// The topic of record batches, if the user has named it.
    fn topic(&self) -> Option<&str> {
        None
    }

    /// What the notes may tell the user to use.
    fn controls(&self) -> Controls {
        Controls::Flags
    }
}

/// One message, structure or run of undecoded bytes.
#[derive(Debug)]
pub(crate) struct PasteItem {
    pub tree: Tree,
    pub kind: ItemKind,
    /// False if the tree only displays the bytes.
    pub is_decoded: bool,
    /// Whether the type was inferred solely from the fact that the bytes fit it. Even so, it may be
    /// certain.
    pub is_inferred: bool,
    /// How the type was chosen; `None` if the caller named it or the bytes are a valid request or
    /// the valid response to one.
    pub verdict: Option<Verdict>,
    pub(super) source: SourceMap,
    /// Whether the diagnosis of records stays a guess when they are decoded again.
    pub(super) is_text_doubtful: bool,
}

/// What an item was decoded as.
#[derive(Clone, Debug)]
pub(crate) enum ItemKind {
    /// A request or response, with its header fields.
    Message(Decoded),
    /// A raw SASL token.
    SaslToken,
    /// A message body or data structure without a header.
    Structure(&'static Plan),
    /// Record batches or message set entries.
    Records,
    /// The named content of a bytes field, or undecoded bytes with a label such as `HTTP`.
    Content(&'static str),
}

impl From<&ReadingType> for ItemKind {
    fn from(ty: &ReadingType) -> ItemKind {
        match ty {
            ReadingType::Message(header) => ItemKind::Message(header.clone()),
            ReadingType::Structure(plan) => ItemKind::Structure(plan),
        }
    }
}

impl PasteItem {
    pub(super) fn new(tree: Tree, kind: ItemKind, source: SourceMap) -> PasteItem {
        PasteItem {
            tree,
            kind,
            is_decoded: true,
            is_inferred: false,
            verdict: None,
            source,
            is_text_doubtful: false,
        }
    }

    /// Decodes `bytes` as record batches or message set entries, and diagnoses any problem.
    pub(super) fn records(
        bytes: Vec<u8>,
        source: SourceMap,
        budget: TreeBudget<'static>,
        is_text_doubtful: bool,
    ) -> PasteItem {
        let tree = records_tree(None, budget, bytes, is_text_doubtful);
        PasteItem { is_text_doubtful, ..PasteItem::new(tree, ItemKind::Records, source) }
    }

    /// An item that displays `bytes` under `label` without decoding them.
    pub(super) fn undecoded(label: &'static str, bytes: Vec<u8>, source: SourceMap) -> PasteItem {
        let (tree, ()) = Builder::build(bytes, |bytes, sink| undecoded(label, bytes, sink));
        PasteItem { is_decoded: false, ..PasteItem::new(tree, ItemKind::Content(label), source) }
    }

    /// An item for a file that was identified by its name rather than by its content.
    pub(crate) fn from_file(name: &'static str, tree: Tree) -> PasteItem {
        PasteItem::new(tree, ItemKind::Content(name), SourceMap::default())
    }

    /// Decodes record batches again with the key and value formats of `topic`. Other items are
    /// unchanged.
    pub(super) fn apply_topic(&mut self, topic: &str) {
        if matches!(self.kind, ItemKind::Records) {
            let bytes = self.tree.buffers().first().map(|frame| frame.raw_bytes.to_vec());
            let secrecy = self.tree.secrecy();
            self.tree = records_tree(
                Some(topic),
                self.tree.budget(),
                bytes.unwrap_or_default(),
                self.is_text_doubtful,
            );
            self.tree.set_secrecy(secrecy);
            self.tree.set_topic(Some(topic));
        }
    }

    /// Turns the item into its reading `idx`. Returns false if there are not so many.
    pub(crate) fn choose_reading(&mut self, idx: usize) -> bool {
        let is_chosen = self.tree.choose_reading(idx);
        if let Some(ty) = self.tree.reading_type() {
            self.kind = ty.into();
        }
        is_chosen
    }

    /// The type of the item as one of several readings, if it can be one.
    pub(super) fn reading_type(&self) -> Option<ReadingType> {
        match &self.kind {
            ItemKind::Message(header) => Some(ReadingType::Message(header.clone())),
            ItemKind::Structure(plan) => Some(ReadingType::Structure(plan)),
            _ => None,
        }
    }

    /// The header fields, if the item is a request or response.
    pub(crate) fn header(&self) -> Option<&Decoded> {
        match &self.kind {
            ItemKind::Message(header) => Some(header),
            _ => None,
        }
    }

    /// The line and column of each byte, indexed by its offset in the item. The slice may extend
    /// past the end of the item. It is empty or `None` for raw input.
    pub(crate) fn positions(&self) -> Option<&[LineColumn]> {
        self.source.positions()
    }
}

/// Maps byte offsets to text positions and comments. All items of one chunk share the same tables.
#[derive(Clone, Debug, Default)]
pub(super) struct SourceMap {
    table: Arc<Vec<LineColumn>>,
    comments: Arc<Vec<hextext::Comment>>,
    /// The gap after the last byte.
    gap: Option<Omission>,
    start: usize,
}

impl SourceMap {
    /// Takes the positions and comments out of `chunk`, which has no gap within it.
    pub(super) fn take_from(chunk: &mut Part) -> SourceMap {
        SourceMap {
            table: Arc::new(std::mem::take(&mut chunk.places)),
            comments: Arc::new(std::mem::take(&mut chunk.comments)),
            gap: chunk.holes.last().map(|gap| Omission { len: gap.len }),
            start: 0,
        }
    }

    /// The map for the bytes from `offset` onwards.
    pub(super) fn skip(&self, offset: usize) -> SourceMap {
        SourceMap { start: self.start + offset, ..self.clone() }
    }

    /// The comments on the first `len` bytes.
    pub(super) fn comments(&self, len: usize) -> impl Iterator<Item = Comment> + use<> {
        let own = comments_in(&self.comments, self.start..self.start + len, self.table.len());
        own.into_iter().map(|it| Comment::new(Place::in_frame(it.bytes), &it.text))
    }

    /// The gap after the first `len` bytes.
    pub(super) fn gap_after(&self, len: usize) -> Option<Omission> {
        if self.start + len >= self.table.len() { self.gap } else { None }
    }

    /// The position of the first byte.
    pub(super) fn first(&self) -> Option<LineColumn> {
        self.table.get(self.start).copied()
    }

    fn positions(&self) -> Option<&[LineColumn]> {
        self.table.get(self.start..)
    }
}

/// Information for the user that is not a problem in any one tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PasteNote {
    pub kind: NoteKind,
    /// The line and column concerned; `None` for raw input and for notes on the entire paste.
    pub position: Option<LineColumn>,
    /// One sentence without a final full stop.
    pub text: String,
}

/// The subject of a note.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NoteKind {
    /// The pasted text, such as a gap or stripped packet headers.
    Source,
    /// Another notation that the text could be in.
    Alternative,
    /// How an item was identified, or what else it could be. The position is its first byte.
    Hint,
}

impl PasteNote {
    pub(super) fn source(position: LineColumn, text: String) -> PasteNote {
        PasteNote { kind: NoteKind::Source, position: Some(position), text }
    }

    pub(super) fn hint(item: &SourceMap, text: String) -> PasteNote {
        PasteNote { kind: NoteKind::Hint, position: item.first(), text }
    }
}
