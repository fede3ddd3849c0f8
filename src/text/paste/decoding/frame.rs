//! Decodes one frame as a given type.

use super::content::decode_content;
use crate::message::annotate::{apply_diagnosis, decode_message_given, strict_plan};
use crate::message::tree::{self, Awaited, Builder, MAX_READINGS, Tree, TreeBudget, TypeGuess};
use crate::protocol::decode::{
    Coverage, DecodeAs, Doubt, Framing, Premises, Repair, StructurePrefix, Subject, as_guesses,
    diagnose, sasl_token,
};
use crate::protocol::event::{Code, Context, FieldRef, Problem, Role, Severity};
use crate::protocol::schema::{Catalogue, Plan};
use crate::protocol::wire::{BufferId, Span};
use crate::text::paste::{
    identify::{
        MAX_DIAGNOSED,
        confidence::rivals,
        evidence::POSSIBLE,
        frame_type::{FrameType, Scored},
        label::LABEL,
        raw_evidence::first_credential,
        verdict::{Verdict, describe, rival_hint},
    },
    item::{ItemKind, PasteItem, SourceMap},
    labels::EMPTY_FRAME,
    options::Controls,
    standalone::{COMPRESSED_BLOCK, REGISTRY_VALUE, opaque},
};

/// The closest types of unrecognised bytes that are searched for secrets.
const MAX_SEARCHED_FOR_SECRETS: usize = 8;

/// The type and framing of a request or response.
pub(super) type Message = (DecodeAs, Framing<'static>);

#[derive(Clone, Copy)]
pub(crate) struct FrameDecoder {
    pub catalogue: &'static Catalogue,
    /// Whether the paste has characters that may or may not be bytes.
    pub is_text_doubtful: bool,
    /// Whether the text calls the type of these bytes a guess.
    pub is_type_guessed: bool,
    pub budget: TreeBudget<'static>,
    pub controls: Controls,
}

impl FrameDecoder {
    pub(crate) fn new(catalogue: &'static Catalogue) -> FrameDecoder {
        FrameDecoder {
            catalogue,
            is_text_doubtful: false,
            is_type_guessed: false,
            budget: TreeBudget::USUAL,
            controls: Controls::Flags,
        }
    }

    /// Decodes `bytes` as `ty`, without diagnosing them.
    pub(super) fn item(&self, ty: FrameType, bytes: &[u8], source: &SourceMap) -> PasteItem {
        let content = |name| decode_content(name, bytes.to_vec(), source.clone());
        let message = |message| self.message(message, Context::default(), bytes, source);
        let mut item = match ty {
            FrameType::Request(framing) => message((DecodeAs::Requests, framing)),
            FrameType::Response { api, version, framing, .. } => {
                message((DecodeAs::Responses { api, version }, framing))
            }
            FrameType::Structure(plan, lead) => self.structure(plan, lead, bytes, source),
            FrameType::Content(name) => content(name),
            FrameType::Records => PasteItem::records(
                bytes.to_vec(),
                source.clone(),
                self.budget,
                self.is_text_doubtful,
            ),
            FrameType::SaslToken(Framing::Bare) => content("SaslToken"),
            FrameType::SaslToken(framing) => {
                let (tree, ()) = Builder::build(bytes.to_vec(), |bytes, sink| {
                    sasl_token(framing, bytes, sink);
                });
                PasteItem::new(tree, ItemKind::SaslToken, source.clone())
            }
            FrameType::Compressed(_) => {
                // Any file can be compressed; only records make the block Kafka's.
                let mut item = content(COMPRESSED_BLOCK);
                let tree = &item.tree;
                let is_records = |id| tree.node(id).is_some_and(|node| node.role == Role::Records);
                item.is_decoded = tree.nodes().any(is_records);
                item
            }
            FrameType::RegistryValue { .. } => content(REGISTRY_VALUE),
            FrameType::EmptyFrame => undecoded(EMPTY_FRAME, bytes, None, source),
            FrameType::Foreign(name) => undecoded(name, bytes, None, source),
        };
        item.is_inferred = match ty {
            FrameType::Response { is_paired, .. } => !is_paired,
            FrameType::Structure(..) | FrameType::Content(_) | FrameType::RegistryValue { .. } => {
                true
            }
            _ => false,
        };
        item
    }

    pub(super) fn message(
        &self,
        (claim, framing): Message,
        context: Context,
        bytes: &[u8],
        source: &SourceMap,
    ) -> PasteItem {
        let (tree, header) =
            decode_message_given(self.catalogue, claim, framing, context, self.budget, bytes);
        let item = PasteItem::new(tree, ItemKind::Message(header), source.clone());
        self.marked(FrameType::of((claim, framing)), item)
    }

    pub(super) fn structure(
        &self,
        plan: &'static Plan,
        lead: StructurePrefix,
        bytes: &[u8],
        source: &SourceMap,
    ) -> PasteItem {
        let item = PasteItem::new(
            strict_plan(plan, lead, bytes),
            ItemKind::Structure(plan),
            source.clone(),
        );
        self.marked(FrameType::Structure(plan, lead), item)
    }

    /// Calls `ty`, the type of `item`, a guess if the text does.
    fn marked(&self, ty: FrameType, mut item: PasteItem) -> PasteItem {
        if self.is_type_guessed {
            item.tree.set_type_guess(TypeGuess::WithoutRequest);
            item.verdict = Some(Verdict::of_stated_guess(ty, item.tree.has_errors()));
        }
        item
    }

    /// Displays `bytes`, masked from the first that may be a secret.
    pub(super) fn unrecognised(
        &self,
        label: &'static str,
        ranking: &[Scored],
        bytes: &[u8],
        source: &SourceMap,
    ) -> PasteItem {
        undecoded(label, bytes, self.first_secret(ranking, bytes), source)
    }

    /// The offset of the first byte that a request or a close type would mask, or that names a
    /// credential.
    pub(super) fn first_secret(&self, ranking: &[Scored], bytes: &[u8]) -> Option<usize> {
        let closest = ranking.iter().take(MAX_SEARCHED_FOR_SECRETS);
        let closest = closest.filter(|it| it.score.bits >= POSSIBLE).map(|it| it.ty);
        let requests = [Framing::Sized, Framing::Bare].map(FrameType::Request);
        let offsets = closest.chain(requests).filter_map(|ty| {
            let item = self.item(ty, bytes, &SourceMap::default());
            let first = item.tree.hidden().first().copied();
            first.filter(|span| span.buffer == BufferId::FRAME)
        });
        offsets.map(|span| span.at).chain(first_credential(bytes)).min()
    }

    /// Adds the diagnosis to `tree`. With a guessed type or doubtful text, it is a guess too.
    pub(super) fn diagnose(
        &self,
        subject: Subject,
        premises: Premises<'_>,
        bytes: &[u8],
        tree: &mut Tree,
    ) {
        let doubt = match tree.type_guess() {
            Some(TypeGuess::WithoutRequest) => Some(Doubt::GuessedType),
            Some(TypeGuess::DespiteRequest) => Some(Doubt::Ambiguous),
            None => self.is_text_doubtful.then_some(Doubt::DoubtfulText),
        };
        let repairs = as_guesses(diagnose(self.catalogue, subject, premises, bytes), doubt);
        let repairs = repairs.into_iter().map(|repair| self.with_advice(repair)).collect();
        apply_diagnosis(self.catalogue, subject, premises, repairs, tree);
    }

    /// Decodes `item`, a malformed `message` that was read without a size prefix, with one if its
    /// diagnosis finds one. Its errors are then those of the tree that is shown. Returns its framing.
    pub(super) fn settle_framing(
        &self,
        (claim, framing): Message,
        context: Context,
        bytes: &[u8],
        item: &mut PasteItem,
    ) -> Framing<'static> {
        if framing != Framing::Bare || !item.tree.needs_diagnosis() {
            return framing;
        }
        let premises = Premises { is_api_confirmed: true, ..Premises::default() };
        let repairs = diagnose(self.catalogue, Subject::Message(claim, framing), premises, bytes);
        let fix = repairs.first().and_then(|best| best.fix.as_ref());
        if !fix.is_some_and(|fix| fix.is_sized && fix.doubt != Some(Doubt::Implausible)) {
            return framing;
        }
        let mut sized = self.message((claim, Framing::Sized), context, bytes, &item.source);
        sized.tree.keep_secrets_of(&item.tree);
        if let Some(guess) = item.tree.type_guess() {
            sized.tree.set_type_guess(guess);
        }
        (item.tree, item.kind) = (sized.tree, sized.kind);
        Framing::Sized
    }

    /// Says how to decode the bytes as the response that `repair` takes them for.
    fn with_advice(&self, repair: Repair) -> Repair {
        match (repair.response_type, self.controls) {
            (None, _) => repair,
            (Some((api, version)), Controls::Flags) => {
                repair.concluding(&format!("try --response --api {api} --version {version}"))
            }
            (Some(_), Controls::Keys) => repair.concluding("press a and name it"),
        }
    }

    /// Diagnoses the `tree` of a malformed structure.
    pub(super) fn diagnose_structure(
        &self,
        plan: &'static Plan,
        lead: StructurePrefix,
        bytes: &[u8],
        tree: &mut Tree,
    ) {
        if let Some(premises) = Premises::with_prefix(lead, bytes) {
            self.diagnose(Subject::Structure(plan), premises, bytes, tree);
        }
    }

    /// Diagnoses the `tree` of a malformed body, if the label of `best` names it. No size says whether
    /// such a body is whole, so the faults of one that may be cut are guesses.
    pub(super) fn diagnose_labelled(&self, best: &Scored, bytes: &[u8], tree: &mut Tree) {
        if let FrameType::Structure(plan, lead @ StructurePrefix::None) = best.ty
            && best.score.reasons.contains(&LABEL)
            && tree.has_errors()
        {
            let may_be_cut = best.score.coverage == Coverage::Truncated;
            let frames =
                FrameDecoder { is_text_doubtful: self.is_text_doubtful || may_be_cut, ..*self };
            frames.diagnose_structure(plan, lead, bytes, tree);
        }
    }

    /// Diagnoses `tree`, which has type `ty`. No other type is considered for one that is a guess.
    pub(super) fn diagnose_as(
        &self,
        ty: FrameType,
        mut premises: Premises<'_>,
        bytes: &[u8],
        tree: &mut Tree,
    ) {
        premises.is_api_confirmed |= tree.is_type_guessed();
        premises.is_direction_known |= tree.is_type_guessed();
        match (ty, ty.message()) {
            (FrameType::Structure(plan, lead), _)
                if lead != StructurePrefix::None && tree.has_errors() =>
            {
                self.diagnose_structure(plan, lead, bytes, tree)
            }
            (_, Some((claim, framing))) => {
                self.diagnose(Subject::Message(claim, framing), premises, bytes, tree)
            }
            _ => {}
        }
    }

    /// Makes the closest types in `ranking` the readings of `item`, whose type is a guess. They are
    /// diagnosed if `diagnoses` is set, and masked as for the `awaited` response. `hint` is the note on
    /// the type of `item` itself.
    pub(super) fn add_rival_types(
        &self,
        item: &mut PasteItem,
        (ranking, hint): (&[Scored], Option<String>),
        bytes: &[u8],
        diagnoses: bool,
        awaited: Awaited,
    ) {
        let as_reading = |item: &PasteItem, scored, note| {
            let mut summary = describe(scored, ranking).what;
            let faults =
                item.tree.problems().iter().flat_map(|it| item.tree.faults_of(&it.problem));
            faults.for_each(|fault| summary += &format!("; {}", fault.message));
            let ty = Some(item.reading_type()?);
            Some(tree::Reading { note, ..tree::Reading::new(summary, item.tree.clone(), ty) })
        };
        let others = rivals(ranking).filter_map(|scored| {
            let mut other = self.item(scored.ty, bytes, &item.source);
            other.tree.set_type_guess(item.tree.type_guess()?);
            other.tree.mask_as_guess(awaited);
            if diagnoses && other.tree.needs_diagnosis() {
                self.diagnose_as(scored.ty, Premises::default(), bytes, &mut other.tree);
            }
            as_reading(&other, scored, Some(rival_hint(scored, ranking, self.controls)))
        });
        let first = ranking.first().and_then(|best| as_reading(item, best, hint));
        let readings =
            first.map(|first| Vec::from_iter([first].into_iter().chain(others).take(MAX_READINGS)));
        if let Some(readings) = readings.filter(|readings| readings.len() > 1) {
            item.tree.set_readings(readings, Vec::new());
        }
    }
}

pub(super) fn undecoded(
    label: &'static str,
    bytes: &[u8],
    secret_at: Option<usize>,
    source: &SourceMap,
) -> PasteItem {
    let tree = opaque(label, bytes, secret_at);
    PasteItem {
        is_decoded: false,
        ..PasteItem::new(tree, ItemKind::Content(label), source.clone())
    }
}

pub(super) fn diagnosis_limit_problem() -> Problem {
    Problem {
        severity: Severity::Note,
        code: Code::Bound,
        span: Span::default(),
        place: FieldRef::Here,
        message: format!("not diagnosed: {MAX_DIAGNOSED} malformed messages came before it"),
    }
}
