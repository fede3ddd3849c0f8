//! Decodes the parts of one interpretation: splits them at gaps and dispatches on the mode.

use std::ops::Range;

use super::{
    content::decode_content, heading::stated_mode, messages::MessageDecoder, pairing::LookAhead,
    salvage::salvage_batches, saved::decode_saved, stated_request::decode_stated_requests,
    structure::decode_structure,
};
use crate::message::tree::{Comment, NodeId, Omission, Omissions, Secrecy, Tree};
use crate::protocol::decode::{RequestHeader, Requests};
use crate::protocol::event::{Code, Role};
use crate::protocol::schema::{
    Catalogue,
    secrets::{connect::is_config_fragment, secret_fields},
};
use crate::protocol::wire::{BufferId, Span};
use crate::source::log_segment::METADATA_TOPIC;
use crate::text::hextext::Part;
use crate::text::paste::{
    earlier::EarlierRequest,
    error::PasteError,
    gaps::{remaining_after_gap, split_at, split_at_gaps},
    identify::raw_evidence::first_credential,
    item::{ItemKind, PasteItem, PasteNote, PasteVisitor, SourceMap},
    labels::AFTER_GAP,
    metadata_log::{METADATA_NOTE, is_metadata_log},
    options::{Controls, DecodeMode, PasteOptions, Purpose},
    saved::{Saved, SavedKind, SavedType},
};

/// Decodes parts in order, so that a response is matched with a request from an earlier part.
pub(crate) struct PartDecoder<'v, V> {
    /// What the caller has asked for.
    given_mode: DecodeMode,
    /// That, or else what the current part states.
    mode: DecodeMode,
    /// The type that the current part was saved with, unless the caller has named one.
    saved_type: Option<SavedType>,
    messages: MessageDecoder<'v>,
    visitor: WithOptions<'v, V>,
}

impl<'v, V: PasteVisitor> PartDecoder<'v, V> {
    pub(crate) fn new(
        catalogue: &'static Catalogue,
        options: PasteOptions,
        visitor: &'v mut V,
    ) -> Self {
        let mut messages = MessageDecoder::new(catalogue);
        messages.frames.budget = visitor.budget();
        messages.frames.controls = visitor.controls();
        PartDecoder {
            given_mode: options.mode,
            mode: options.mode,
            saved_type: None,
            messages,
            visitor: WithOptions {
                inner: visitor,
                show_secrets: options.show_secrets,
                last_had_secrets: false,
                is_in_harmless_message: false,
                lacks_start: false,
                mask: &|_| {},
                has_secret_comments: false,
                saved: Saved::default(),
                gap_before: None,
            },
        }
    }

    /// Also matches responses with the requests of earlier pastes.
    pub(crate) fn after(mut self, earlier: &[EarlierRequest]) -> Self {
        earlier.iter().for_each(|request| self.messages.recall(request));
        self
    }

    /// Enables the warnings about responses that answer no request.
    pub(crate) fn with_look_ahead(mut self, look_ahead: LookAhead<'v>) -> Self {
        self.messages.look_ahead = Some(look_ahead);
        self
    }

    /// Applies `mask` to each item, before anything quotes it.
    pub(crate) fn with_mask(mut self, mask: &'v dyn Fn(&mut PasteItem)) -> Self {
        self.visitor.mask = mask;
        self
    }

    /// Makes every diagnosis a guess, if the text may stand for other bytes.
    pub(crate) fn with_doubt(mut self, is_doubtful: bool) -> Self {
        self.messages.frames.is_text_doubtful = is_doubtful;
        self
    }

    /// Shows the comments only together with secrets, if they may repeat one.
    pub(crate) fn with_secret_comments(mut self, are_secret: bool) -> Self {
        self.visitor.has_secret_comments = are_secret;
        self
    }

    pub(crate) fn visitor(&mut self) -> &mut V {
        self.visitor.inner
    }

    pub(crate) fn into_requests(self) -> Requests {
        self.messages.into_requests()
    }

    pub(crate) fn decode(&mut self, part: &Part) -> Result<(), V::Error> {
        self.decode_saved(part, None)
    }

    /// Like [`Self::decode`], with what a file of saved pastes says about `part`.
    pub(crate) fn decode_saved(
        &mut self,
        part: &Part,
        saved: Option<&Saved>,
    ) -> Result<(), V::Error> {
        self.choose_mode(part, saved.map(|it| it.ty));
        self.visitor.saved = saved.cloned().unwrap_or_default();
        let first_gap = part.holes.first().filter(|gap| gap.at == 0 && !part.bytes.is_empty());
        self.visitor.gap_before = first_gap.map(|gap| Omission { len: gap.len });
        // Bytes at the start of the next chunk that belong to a message interrupted by the gap.
        let mut remaining = None;
        let chunks = split_at_gaps(part);
        for (idx, chunk) in chunks.iter().enumerate() {
            self.messages.after_gap = chunks.get(idx + 1).map(|next| next.bytes.clone());
            // A secret that the gap interrupts, or that starts in it, must stay masked.
            let is_login = self.messages.correlator.requests.is_authenticating(part.way);
            let is_secret = is_login || self.visitor.last_had_secrets;
            self.visitor.lacks_start = idx == 0 && self.lacks_start(part);
            // A grid with its tree is one message, and so is a saved part. No other starts within it.
            let is_one_message = part.heading.is_some() || self.saved_type.is_some();
            let is_start_unknown = self.visitor.lacks_start && self.saved_type.is_none();
            let must_resync = idx > 0 || (is_login || is_one_message) && is_start_unknown;
            let start = match (must_resync, self.mode) {
                (false, _) => 0,
                _ if is_one_message => chunk.bytes.len(),
                (_, DecodeMode::Auto | DecodeMode::Api(_) | DecodeMode::Messages(_)) => remaining
                    .or_else(|| self.messages.correlator.find_resume_offset(&chunk.bytes))
                    .or_else(|| (!is_secret && self.messages.is_message(chunk)).then_some(0))
                    .unwrap_or(chunk.bytes.len()),
                // Only messages have framing to resynchronise on.
                _ => chunk.bytes.len(),
            };
            let (skipped, rest) = split_at(chunk, start);
            if !skipped.bytes.is_empty() {
                let is_masked = is_secret || !self.visitor.is_in_harmless_message;
                self.report_skipped(skipped, remaining.is_some() || is_one_message, is_masked)?;
            }
            if !must_resync || !rest.bytes.is_empty() {
                self.decode_chunk(rest)?;
            }
            remaining = remaining_after_gap(chunk);
        }
        self.visitor.lacks_start = false;
        Ok(())
    }

    /// Takes the `saved` type of `part`, or the one that its tree states, unless the caller has named one.
    fn choose_mode(&mut self, part: &Part, saved: Option<SavedType>) {
        let (catalogue, requests) =
            (self.messages.frames.catalogue, &self.messages.correlator.requests);
        let is_open = matches!(self.given_mode, DecodeMode::Auto);
        let stated = if is_open { stated_mode(catalogue, requests, part) } else { None };
        self.mode = stated.unwrap_or(self.given_mode);
        self.messages.set_mode(self.mode);
        self.saved_type = saved.filter(|it| is_open && !matches!(it.kind, SavedKind::Unknown));
        self.messages.frames.is_type_guessed = self.saved_type.is_some_and(|it| it.is_guess)
            || is_open && part.heading.as_ref().is_some_and(|it| it.is_guess);
    }

    /// Whether `part` starts after a gap, and not with a request header, with or without a size.
    fn lacks_start(&self, part: &Part) -> bool {
        let has_header = |at: usize| {
            let content = part.bytes.get(at..).unwrap_or_default();
            RequestHeader::read(self.messages.frames.catalogue, content)
                .is_some_and(|header| header.is_distinctive())
        };
        part.holes.first().is_some_and(|gap| gap.at == 0) && !has_header(0) && !has_header(4)
    }

    /// Emits the bytes between a gap and the next message boundary undecoded, apart from valid
    /// record batches.
    fn report_skipped(
        &mut self,
        mut skipped: Part,
        is_message_tail: bool,
        may_continue_secret: bool,
    ) -> Result<(), V::Error> {
        let reason = if is_message_tail {
            "they belong to the message that the gap interrupts"
        } else {
            "their offset within a message is unknown"
        };
        let len = skipped.bytes.len();
        let source = SourceMap::take_from(&mut skipped);
        let is_secret = may_continue_secret
            || is_config_fragment(&skipped.bytes)
            || !is_message_tail && first_credential(&skipped.bytes).is_some();
        let undecoded = |bytes: &[u8], at| {
            let mut item = PasteItem::undecoded(AFTER_GAP, bytes.to_vec(), source.skip(at));
            if is_secret {
                mask_undecoded(&mut item.tree);
            }
            item
        };
        if salvage_batches(&skipped.bytes, &source, undecoded, &mut self.visitor)? {
            return Ok(());
        }
        self.visitor.note(PasteNote::source(
            source.first().unwrap_or_default(),
            format!("the {len} bytes after the gap are not decoded: {reason}"),
        ));
        self.visitor.item(undecoded(&skipped.bytes, 0))
    }

    /// Decodes contiguous bytes.
    fn decode_chunk(&mut self, mut chunk: Part) -> Result<(), V::Error> {
        let source = SourceMap::take_from(&mut chunk);
        let (mode, frames) = (self.mode, self.messages.frames);
        // A gap at the end already explains the errors, so they need no diagnosis.
        let purpose = if chunk.holes.is_empty() { self.visitor.purpose() } else { Purpose::Trial };
        if let Some(ty) = self.saved_type {
            return decode_saved(
                &mut self.messages,
                ty,
                purpose,
                &chunk,
                source,
                &mut self.visitor,
            );
        }
        let item = match mode {
            DecodeMode::Auto | DecodeMode::Api(_) | DecodeMode::Messages(_)
                if chunk.bytes.is_empty() =>
            {
                return Err(PasteError::Empty.into());
            }
            DecodeMode::Auto | DecodeMode::Api(_) | DecodeMode::Messages(_) => {
                return self.messages.decode(&chunk, &source, &mut self.visitor);
            }
            DecodeMode::Request { api, version } => {
                let stated = (api, version);
                let items = decode_stated_requests(frames, stated, purpose, &chunk.bytes, &source);
                return items.into_iter().try_for_each(|item| self.visitor.item(item));
            }
            DecodeMode::Records => {
                PasteItem::records(chunk.bytes, source, frames.budget, frames.is_text_doubtful)
            }
            DecodeMode::Content(name) => decode_content(name, chunk.bytes, source),
            DecodeMode::Structure { plan, lead, is_version_fixed } => decode_structure(
                &frames,
                plan,
                lead,
                is_version_fixed,
                purpose,
                &chunk.bytes,
                source,
            )?,
        };
        self.visitor.item(item)
    }
}

/// Whether `item` is unfinished, and has a known type that can hold neither records nor a secret.
fn is_harmless_start(item: &PasteItem) -> bool {
    let root = item.tree.node(NodeId::ROOT);
    item.is_decoded
        && item.header().is_none_or(|header| header.plan.is_some())
        && item
            .tree
            .problems()
            .iter()
            .any(|it| matches!(it.problem.code, Code::Short | Code::ImpossibleCount))
        && !item.tree.may_hold_records()
        && root.is_some_and(|root| secret_fields(root.name).is_none())
}

fn mask_undecoded(tree: &mut Tree) {
    let is_undecoded =
        |&id: &NodeId| tree.node(id).is_some_and(|node| node.role == Role::Undecoded);
    let spans = Vec::from_iter(tree.nodes().filter(is_undecoded).map(|id| tree.span(id)));
    if !spans.is_empty() {
        tree.add_secrets(spans);
    }
}

/// Gives every item the topic of its batches, its comments and the `show_secrets` option, on its way to
/// the caller's visitor.
struct WithOptions<'v, V> {
    inner: &'v mut V,
    show_secrets: bool,
    last_had_secrets: bool,
    /// See [`is_harmless_start`], for the last item before any gap.
    is_in_harmless_message: bool,
    /// Whether the current bytes follow a gap at the start of their part.
    lacks_start: bool,
    mask: &'v dyn Fn(&mut PasteItem),
    has_secret_comments: bool,
    /// These two are for the first item of the current part, which takes them.
    saved: Saved,
    gap_before: Option<Omission>,
}

impl<V> WithOptions<'_, V> {
    /// Gives `item` what the text says about its bytes.
    fn annotate(&mut self, PasteItem { tree, source, .. }: &mut PasteItem) {
        let (saved, len) = (std::mem::take(&mut self.saved), tree.frame_len());
        let secret =
            |it: Range<usize>| Span::new(BufferId::FRAME, it.start.min(len), it.end.min(len));
        if !saved.secrets.is_empty() {
            tree.add_secrets(saved.secrets.into_iter().map(secret).collect());
        }
        let mut comments = Vec::from_iter(source.comments(len).chain(saved.inner_comments));
        comments.iter_mut().for_each(|it: &mut Comment| it.is_secret = self.has_secret_comments);
        if !comments.is_empty() {
            tree.set_comments(comments);
        }
        tree.set_omissions(Omissions {
            before: self.gap_before.take(),
            after: source.gap_after(len),
        });
    }
}

impl<V: PasteVisitor> PasteVisitor for WithOptions<'_, V> {
    type Error = V::Error;

    fn item(&mut self, mut item: PasteItem) -> Result<(), V::Error> {
        if self.lacks_start {
            mask_undecoded(&mut item.tree);
        }
        self.last_had_secrets = item.tree.has_secrets();
        if !matches!(item.kind, ItemKind::Content(AFTER_GAP)) {
            self.is_in_harmless_message = is_harmless_start(&item);
        }
        let mut note = None;
        if let Some(topic) = self.inner.topic() {
            item.apply_topic(topic);
        } else if self.purpose() == Purpose::Display
            && matches!(item.kind, ItemKind::Records)
            && is_metadata_log(&item.tree)
        {
            item.apply_topic(METADATA_TOPIC);
            note = Some(PasteNote::hint(&item.source, METADATA_NOTE.to_owned()));
        }
        self.annotate(&mut item);
        self.mask(&mut item);
        if self.show_secrets {
            item.tree.set_secrecy(Secrecy::Show);
        }
        self.inner.item(item)?;
        if let Some(note) = note {
            self.inner.note(note);
        }
        Ok(())
    }

    fn mask(&self, item: &mut PasteItem) {
        (self.mask)(item);
        if self.lacks_start {
            mask_undecoded(&mut item.tree);
        }
    }

    fn chosen_reading(&self) -> usize {
        self.inner.chosen_reading()
    }

    fn note(&mut self, note: PasteNote) {
        self.inner.note(note);
    }

    fn wants_notes(&self) -> bool {
        self.inner.wants_notes()
    }

    fn purpose(&self) -> Purpose {
        self.inner.purpose()
    }

    fn wants_strings(&self) -> bool {
        self.inner.wants_strings()
    }

    fn controls(&self) -> Controls {
        self.inner.controls()
    }
}
