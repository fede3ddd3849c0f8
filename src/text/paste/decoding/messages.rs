//! Splits contiguous bytes into frames, and then identifies, decodes, masks and diagnoses each.

use std::sync::Arc;

use super::{
    diagnosis::{Diagnoser, accept_probe},
    frame::{FrameDecoder, Message, undecoded},
    item_verdict::add_verdict,
    pairing::{self, LookAhead, is_malformed_newcomer, may_be_unmatched_response, response_ids},
    proposals::{frames_of_type, is_certain, unsplit},
    salvage::{is_outweighed_by_checksum, salvage_batches},
};
use crate::message::tree::Awaited;
use crate::protocol::decode::{
    Contexts, DecodeAs, Endpoints, Framing, Identification, IdentifiedMessage, PasteCorrelator,
    RequestHeader, RequestState, Requests, SeenRequest, split_messages,
};
use crate::protocol::schema::{Catalogue, Direction};
use crate::text::hextext::Part;
use crate::text::paste::{
    earlier::EarlierRequest,
    identify::{
        Identifier, Identity, MAX_DIAGNOSED, MAX_GUESSED,
        frame_type::{FrameType, Scored},
        label::{Label, is_exact, is_noted_size, noted_response},
        raw_evidence::{is_frame, is_size_prefixed},
        settle::Surroundings,
        stated::StatedResponse,
        token_among_requests,
        verdict::{Verdict, is_suggested, winner},
    },
    item::{PasteItem, PasteNote, PasteVisitor, SourceMap},
    labels::{AROUND_BATCHES, POSSIBLE_RESPONSE, UNRECOGNISED},
    options::{DecodeMode, Purpose},
    signatures::Printable,
};

/// Decodes the messages of a paste in order, matching responses to earlier requests.
pub(super) struct MessageDecoder<'a> {
    catalogue: &'static Catalogue,
    pub frames: FrameDecoder,
    /// The message type given by the caller; `None` to detect it.
    claim: Option<DecodeAs>,
    /// The type of responses, if the caller gave their API.
    stated: Option<StatedResponse>,
    identifier: Identifier,
    /// It has the table of requests.
    pub correlator: PasteCorrelator,
    contexts: Contexts,
    /// `None` in a trial, which needs no warnings about unanswered requests.
    pub look_ahead: Option<LookAhead<'a>>,
    /// The bytes that follow the gap at the end of the current chunk.
    pub after_gap: Option<Vec<u8>>,
    /// The index of the preceding item among the requests, if it certainly is one.
    previous_request: Option<usize>,
    diagnoser: Diagnoser,
}

/// One frame, with what its header or its correlation id suggests.
struct Frame<'a> {
    chunk: &'a Part,
    bytes: &'a [u8],
    proposal: IdentifiedMessage,
    /// The index of the request that it would answer.
    request: Option<usize>,
    /// The response that has answered that request already.
    earlier_response: Option<Arc<Vec<u8>>>,
    /// The response that the caller or the label names, unless it has a request.
    stated: Option<StatedResponse>,
    lacks_id: bool,
    ends_at_gap: bool,
}

impl MessageDecoder<'_> {
    pub(super) fn new(catalogue: &'static Catalogue) -> Self {
        MessageDecoder {
            catalogue,
            frames: FrameDecoder::new(catalogue),
            claim: None,
            stated: None,
            identifier: Identifier::default(),
            correlator: PasteCorrelator::new(catalogue),
            contexts: Contexts::default(),
            look_ahead: None,
            after_gap: None,
            previous_request: None,
            diagnoser: Diagnoser::default(),
        }
    }

    /// Sets what is known of the type of the following frames.
    pub(super) fn set_mode(&mut self, mode: DecodeMode) {
        (self.claim, self.identifier.api) = match mode {
            DecodeMode::Messages(claim) => (Some(claim), None),
            DecodeMode::Api(api) => (None, Some(api)),
            _ => (None, None),
        };
        self.stated = match self.claim {
            Some(DecodeAs::Responses { api, version }) => {
                Some(StatedResponse { api, version: Some(version) })
            }
            _ => self.identifier.api.map(|api| StatedResponse { api, version: None }),
        };
    }

    /// Matches later responses with `earlier`, as if it had just been decoded.
    pub(super) fn recall(&mut self, earlier: &EarlierRequest) {
        // A response lacks its size only if the request had one.
        let size = (earlier.content.len() as u32).to_be_bytes();
        let (framing, size) =
            if earlier.has_size { (Framing::Sized, &size[..]) } else { (Framing::Bare, &[][..]) };
        let frame = [size, &earlier.content].concat();
        self.contexts.of(self.catalogue, framing, &frame);
        let item = self.frames.item(FrameType::Request(framing), &frame, &SourceMap::default());
        if let Some(mut request) = pairing::as_request(&item, framing, None) {
            if earlier.is_answered {
                request.state = RequestState::Answered;
            }
            let idx = self.correlator.requests.push(request);
            self.previous_request = (!earlier.is_answered).then_some(idx);
        }
    }

    /// Emits one item for each frame in `chunk`, which must not have gaps inside it.
    pub(super) fn decode<V: PasteVisitor>(
        &mut self,
        chunk: &Part,
        source: &SourceMap,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        self.correlator.set_endpoints(chunk.way);
        let proposals = match (self.propose_stated(chunk), self.claim) {
            (Some(whole), _) => vec![whole],
            (None, Some(claim)) => frames_of_type(self.catalogue, claim, chunk),
            (None, None) => self.propose(chunk),
        };
        for proposal in proposals {
            let source = source.skip(proposal.range.start);
            self.decode_frame(&self.frame(chunk, proposal), &source, visitor)?;
        }
        Ok(())
    }

    /// Emits all of `chunk` as one request or response.
    pub(super) fn decode_whole<V: PasteVisitor>(
        &mut self,
        (decode_as, framing): Message,
        chunk: &Part,
        source: &SourceMap,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        self.set_mode(DecodeMode::Messages(decode_as));
        let whole = IdentifiedMessage { decode_as, ..unsplit(chunk, framing) };
        self.decode_frame(&self.frame(chunk, whole), source, visitor)
    }

    /// The response that the caller or the label of `chunk` names, unless the rest of the paste shows
    /// that it starts with a wrong size.
    fn stated_response(&self, chunk: &Part) -> Option<StatedResponse> {
        let stated = self.stated.or_else(|| Label::new(chunk.label.as_deref()?).response)?;
        if stated.exact_framing(self.catalogue, &chunk.bytes) != Some(Framing::Bare) {
            return Some(stated);
        }
        // The request may also follow its response.
        let has_request = |requests| stated.follows_size(self.catalogue, requests, chunk);
        let has_wrong_size = is_noted_size(&chunk.notes, 0)
            || has_request(&self.correlator.requests)
            || self.look_ahead.is_some_and(|at_end| has_request(at_end()));
        (!has_wrong_size).then_some(stated)
    }

    /// Proposes all of `chunk` as one frame, if it is exactly the stated response.
    fn propose_stated(&self, chunk: &Part) -> Option<IdentifiedMessage> {
        let stated = self.stated_response(chunk)?;
        let framing = stated.exact_framing(self.catalogue, &chunk.bytes)?;
        let whole = unsplit(chunk, framing);
        if let Some(decode_as) = self.claim {
            return Some(IdentifiedMessage { decode_as, ..whole });
        }
        // Once it is answered, the request of another API only shares the id with this connection.
        let own = stated.request(&self.correlator.requests, chunk, framing);
        Some(match own.filter(|own| own.is_pending() || own.api == stated.api) {
            Some(own) => IdentifiedMessage {
                decode_as: DecodeAs::Responses { api: own.api, version: own.version },
                identification: Identification::Paired,
                ..whole
            },
            None => whole,
        })
    }

    /// Splits `chunk`, unless it is exactly what its label names and no size prefixes say otherwise.
    fn propose(&mut self, chunk: &Part) -> Vec<IdentifiedMessage> {
        let proposals = self.correlator.propose(&chunk.bytes);
        let has_size =
            |it: &IdentifiedMessage| chunk.bytes.get(it.range.clone()).is_some_and(is_frame);
        let is_named = || {
            chunk
                .label
                .as_deref()
                .is_some_and(|it| Label::new(it).fits(self.catalogue, &chunk.bytes))
        };
        if proposals.len() < 2 || proposals.iter().all(has_size) || !is_named() {
            return proposals;
        }
        vec![unsplit(chunk, Framing::Bare)]
    }

    /// Whether `chunk` matches its size prefix and is recognised as a message. The last field of a
    /// message that a gap interrupts matches its length too.
    pub(super) fn is_message(&mut self, chunk: &Part) -> bool {
        is_frame(&chunk.bytes) && {
            let frame = self.frame(chunk, unsplit(chunk, Framing::Sized));
            let surroundings = self.surroundings(&frame);
            let (bytes, purpose) = (&chunk.bytes, Purpose::Trial);
            let found =
                self.identifier.identify(self.catalogue, bytes, surroundings, purpose, |_| true);
            winner(&found.ranking).is_some_and(|best| best.ty.message().is_some())
        }
    }

    pub(super) fn into_requests(self) -> Requests {
        self.correlator.requests
    }

    /// Checks `proposal` against the frames that have been shown as requests.
    fn frame<'a>(&self, chunk: &'a Part, mut proposal: IdentifiedMessage) -> Frame<'a> {
        let bytes = chunk.bytes.get(proposal.range.clone()).unwrap_or_default();
        let requests = &self.correlator.requests;
        let mut request = None;
        if let DecodeAs::Responses { api, .. } = proposal.decode_as {
            let ids = response_ids(proposal.framing, bytes).into_iter().flatten();
            let mut found = ids.filter_map(|id| requests.find(id, api, chunk.way));
            request = found.find(|&idx| requests.get(idx).is_some_and(|seen| seen.api == api));
            if request.is_none() && self.claim.is_none() {
                proposal.framing = self.request_framing(&proposal, bytes);
                (proposal.decode_as, proposal.identification) =
                    (DecodeAs::Requests, Identification::Header);
            }
        }
        let without_id = self.response_without_id(bytes).filter(|_| request.is_none());
        if let Some(decode_as) = without_id {
            let (framing, identification) = (Framing::Sized, Identification::Paired);
            proposal = IdentifiedMessage { decode_as, framing, identification, ..proposal };
            request = self.previous_request;
        }
        if request.is_none()
            && self.claim.is_none()
            && let Some(previous) = self.previous_request.and_then(|idx| requests.get(idx))
            && let Some(decode_as) = pairing::bare_response_to_zero(self.catalogue, previous, bytes)
        {
            let (framing, identification) = (Framing::Bare, Identification::Paired);
            proposal = IdentifiedMessage { decode_as, framing, identification, ..proposal };
            request = self.previous_request;
        }
        let ends_at_gap = chunk.holes.iter().any(|gap| gap.at == proposal.range.end);
        let earlier_response = request.and_then(|idx| requests.get(idx)?.response.clone());
        // A label above several consecutive frames does not say which one it names.
        let stated = if request.and_then(|idx| requests.get(idx)).is_some_and(|it| !it.is_guess) {
            None
        } else if bytes.len() < chunk.bytes.len() {
            self.stated
        } else {
            self.stated_response(chunk)
        };
        Frame {
            chunk,
            bytes,
            proposal,
            request,
            earlier_response,
            stated,
            lacks_id: without_id.is_some(),
            ends_at_gap,
        }
    }

    /// The response to the preceding request, if `bytes` are a size prefix and its body, with no
    /// correlation id between them. The size then stands in for the id while the layout is tried.
    fn response_without_id(&self, bytes: &[u8]) -> Option<DecodeAs> {
        let previous = self.previous_request.filter(|_| self.claim.is_none())?;
        let request = self.correlator.requests.get(previous).filter(|it| it.has_size())?;
        let (api, version, content) = (request.api, request.version, bytes.get(4..)?);
        let fits = |content| is_exact(self.catalogue, (Direction::Response, api, version), content);
        // A count, a node id and a host also read as the header of Produce.
        let is_known = |id| self.correlator.requests.have_client(id);
        let has_header = RequestHeader::read(self.catalogue, content).is_some_and(|header| {
            header.is_distinctive() || header.client_id.is_some_and(is_known)
        });
        (is_size_prefixed(bytes) && !has_header && fits(bytes) && !fits(content))
            .then_some(DecodeAs::Responses { api, version })
    }

    fn decode_frame<V: PasteVisitor>(
        &mut self,
        frame: &Frame<'_>,
        source: &SourceMap,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        let Frame { bytes, proposal, .. } = frame;
        let (way, requests) = (frame.chunk.way, &self.correlator.requests);
        let request = frame.request.and_then(|idx| requests.get(idx));
        let asking = match proposal.decode_as {
            DecodeAs::Requests => Some((proposal.framing, *bytes)),
            DecodeAs::Responses { .. } => request.map(SeenRequest::message),
        };
        let context = asking.map(|(framing, it)| self.contexts.of(self.catalogue, framing, it));
        let context = context.unwrap_or_default();
        let proposed = (proposal.decode_as, proposal.framing);
        let mut item = self.frames.message(proposed, context, bytes, source);
        let mut ty = Some(FrameType::of(proposed));
        let mut identity = Identity { is_guess: item.tree.is_type_guessed(), ranking: Vec::new() };
        let mut hints = Vec::new();
        if proposal.identification == Identification::EmptyToken || self.claim.is_some() {
            let token = match proposal.identification {
                Identification::EmptyToken => Some(FrameType::SaslToken(Framing::Sized)),
                _ if !item.tree.has_errors() => None,
                _ => token_among_requests(self.catalogue, bytes, self.surroundings(frame)),
            };
            if let Some(token) = token {
                (ty, item) = (Some(token), self.frames.item(token, bytes, source));
            }
        } else if !is_certain(proposal, &item)
            || request.is_some_and(|it| it.is_guess)
            || frame.stated.is_some_and(|stated| {
                stated.overrules(self.catalogue, item.header().map(|it| it.api), bytes)
            })
        {
            let surroundings = self.surroundings(frame);
            let has_secret =
                |ranking: &[Scored]| self.frames.first_secret(ranking, bytes).is_some();
            let purpose = visitor.purpose();
            identity =
                self.identifier.identify(self.catalogue, bytes, surroundings, purpose, has_secret);
            ty = winner(&identity.ranking).map(|best| best.ty);
            if !matches!(ty, Some(FrameType::Response { is_paired: true, .. })) {
                item = self.item(&identity.ranking, bytes, source);
            }
            self.mask(ty, way, &mut item);
            visitor.mask(&mut item);
            if self.salvage(&identity.ranking, &item, bytes, visitor)? {
                self.previous_request = None;
                return Ok(());
            }
            hints = add_verdict(&mut identity, &mut item, visitor);
        }

        let may_diagnose = visitor.purpose() == Purpose::Display && !frame.ends_at_gap;
        if let Some(FrameType::Request(framing)) = &mut ty
            && may_diagnose
            && self.diagnoser.n_malformed < MAX_DIAGNOSED
        {
            *framing = self.frames.settle_framing(
                (DecodeAs::Requests, *framing),
                context,
                bytes,
                &mut item,
            );
        }
        // A response with a wrong correlation id most likely answers the request before it.
        if let Some(idx) = frame.request.or(self.previous_request) {
            pairing::mask_quotes(&self.correlator.requests, idx, &mut item);
        }
        let message = ty.and_then(FrameType::message);
        let answered =
            frame.request.filter(|_| message.is_some_and(|it| it.0 == proposal.decode_as));
        let framing = message.map_or(proposal.framing, |(_, framing)| framing);
        let requests = &mut self.correlator.requests;
        let paired =
            pairing::answer(requests, answered, &mut item, (framing, way), self.look_ahead);
        let own_idx = pairing::as_request(&item, framing, way).map(|it| requests.push(it));
        self.previous_request = own_idx.filter(|_| !identity.is_guess);
        if visitor.purpose() == Purpose::Display {
            if !identity.is_guess && !frame.ends_at_gap {
                pairing::judge(&self.correlator.requests, paired, framing, &mut item);
            }
            // A gap at the end of the frame already explains its errors.
            if let Some(ty) = ty.filter(|_| item.tree.needs_diagnosis() && !frame.ends_at_gap) {
                let request = answered.and_then(|idx| self.correlator.requests.get(idx));
                self.diagnoser.diagnose(self.frames, ty, request, bytes, &mut item);
                if let Some((idx, at_end)) = own_idx.zip(self.look_ahead) {
                    accept_probe(idx, at_end, &mut item);
                }
                if let Some(best) = winner(&identity.ranking) {
                    self.frames.diagnose_labelled(best, bytes, &mut item.tree);
                }
            }
            if identity.is_guess {
                let diagnoses = !frame.ends_at_gap && self.diagnoser.n_malformed <= MAX_GUESSED;
                let ranked = (identity.ranking.as_slice(), hints.first().cloned());
                self.frames.add_rival_types(&mut item, ranked, bytes, diagnoses, self.awaited(way));
                let chosen = item.tree.readings().get(visitor.chosen_reading());
                if let Some(note) = chosen.and_then(|reading| reading.note.clone()) {
                    hints.splice(..hints.len().min(1), [note]);
                }
            }
        }
        visitor.item(item)?;
        for hint in hints {
            if visitor.wants_notes() {
                visitor.note(PasteNote::hint(source, hint));
            }
        }
        Ok(())
    }

    /// Decodes `bytes` as the winner of `ranking`, or only displays them.
    fn item(&self, ranking: &[Scored], bytes: &[u8], source: &SourceMap) -> PasteItem {
        let label = match winner(ranking).map(|best| best.ty) {
            Some(FrameType::Foreign(name)) => name,
            Some(ty) => return self.frames.item(ty, bytes, source),
            None if ranking.first().is_some_and(is_suggested) => POSSIBLE_RESPONSE,
            None => Printable::of(bytes).map_or(UNRECOGNISED, |text| text.name()),
        };
        self.frames.unrecognised(label, ranking, bytes, source)
    }

    /// Masks what would be a secret if `item` were a response with a wrong header.
    fn mask(&self, ty: Option<FrameType>, way: Endpoints, item: &mut PasteItem) {
        let awaited = self.awaited(way);
        if ty.is_none_or(|ty| may_be_unmatched_response(ty, item))
            || awaited == Awaited::Secret && is_malformed_newcomer(&self.correlator.requests, item)
        {
            item.tree.mask_as_guess(awaited);
        }
    }

    fn awaited(&self, way: Endpoints) -> Awaited {
        if self.correlator.requests.await_secret(way) { Awaited::Secret } else { Awaited::NoSecret }
    }

    /// Emits the valid batches in `bytes` instead of `item`, if they are the stronger evidence.
    fn salvage<V: PasteVisitor>(
        &self,
        ranking: &[Scored],
        item: &PasteItem,
        bytes: &[u8],
        visitor: &mut V,
    ) -> Result<bool, V::Error> {
        if winner(ranking).is_some_and(|best| !is_outweighed_by_checksum(best, item, bytes)) {
            return Ok(false);
        }
        let (secret_at, source) = (self.frames.first_secret(ranking, bytes), &item.source);
        let around = |bytes: &[u8], at| {
            let secret_at = secret_at.map(|secret| secret.saturating_sub(at).min(bytes.len()));
            undecoded(AROUND_BATCHES, bytes, secret_at, &source.skip(at))
        };
        let is_salvaged = salvage_batches(bytes, source, around, visitor)?;
        if is_salvaged && let Some(hint) = Verdict::new(ranking).closest_hint() {
            visitor.note(PasteNote::hint(source, hint));
        }
        Ok(is_salvaged)
    }

    /// The framing under which the bytes of `proposal` come closest to a request.
    fn request_framing(&self, proposal: &IdentifiedMessage, bytes: &[u8]) -> Framing<'static> {
        let requests = match proposal.decode_as {
            DecodeAs::Requests => Vec::new(),
            _ => split_messages(self.catalogue, DecodeAs::Requests, bytes),
        };
        requests.first().map_or(proposal.framing, |one| one.framing)
    }

    fn surroundings<'a>(&self, frame: &'a Frame<'_>) -> Surroundings<'a> {
        let Frame { chunk, bytes, proposal, .. } = frame;
        let requests = &self.correlator.requests;
        let request = frame.request.and_then(|idx| requests.get(idx));
        // A broker that always sends the same id is responding to a later request.
        let is_stale = request.is_some_and(|request| request.state == RequestState::Answered)
            && requests.pending(chunk.way).next().is_some();
        let paired = match proposal.decode_as {
            DecodeAs::Responses { api, version } if self.claim.is_some() || !is_stale => {
                Some((api, version, proposal.framing))
            }
            _ => None,
        };
        let previous = self.previous_request.and_then(|idx| requests.get(idx));
        Surroundings {
            request_framing: self.request_framing(proposal, bytes),
            paired,
            is_awaited: request.is_some_and(|request| request.is_pending()),
            earlier_response: frame.earlier_response.as_deref().map(Vec::as_slice),
            is_request_guessed: request.is_some_and(|request| request.is_guess),
            lacks_id: frame.lacks_id,
            previous_request: previous.map(|request| (request.api, request.version)),
            label: chunk.label.as_deref(),
            stated: frame.stated,
            noted_response: noted_response(&chunk.notes, proposal.range.start),
            ends_at_gap: frame.ends_at_gap,
            is_answered: frame.ends_at_gap
                && self
                    .after_gap
                    .as_ref()
                    .is_some_and(|it| pairing::is_answer(self.catalogue, bytes, it)),
            is_in_stream: bytes.len() < chunk.bytes.len(),
            has_raw_tokens: self.correlator.has_raw_tokens(),
            may_search: false,
        }
    }
}
