//! Splits contiguous bytes into frames and decodes each as the type that the caller named, or else
//! as its best reading.

use super::{
    earlier::EarlierRequest,
    frame::{FrameDecoder, Message, undecoded},
    identify::{
        confidence::{is_guess, is_unsupported_produce, rests_on_guess},
        evidence::KNOWN_MISTAKE,
        frame_type::{FrameType, Scored},
        label::{LABEL, noted_response},
        lone_response::{guess_api, guess_version, resembles_response},
        raw_evidence::{SIGNATURE, is_size_prefixed},
        scoring::rank_readings,
        settle::Surroundings,
        verdict::{Verdict, is_suggested, paired_response, winner},
    },
    item::{PasteItem, PasteNote, PasteVisitor, Purpose, SourceMap},
    options::DecodeMode,
    pairing::{LookAhead, Request, Requests, may_be_unmatched_response, response_ids},
    salvage::salvage_batches,
    signatures::Printable,
};
use crate::protocol::decode::{
    Coverage, DecodeAs, Framing, Identification, IdentifiedMessage, PasteCorrelator, Premises,
    split_messages,
};
use crate::protocol::event::{self, Code, Problem, Role, Severity};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::protocol::wire::Span;
use crate::text::hextext::Part;

/// Maximum number of items per input that are diagnosed, and that are tried against every layout.
/// An input with more either repeats one mistake or is not Kafka traffic.
const MAX_DIAGNOSED: usize = 1000;

/// Maximum number of responses per input whose type is searched for.
const MAX_GUESSED: usize = 32;

/// Labels of undecoded items. They appear as `name` in the JSON output.
const AROUND_BATCHES: &str = "bytes outside a batch";
const POSSIBLE_RESPONSE: &str = "possibly a response";
const UNRECOGNISED: &str = "not recognised as Kafka";

/// Decodes the messages of a paste in order, matching responses to earlier requests.
pub(super) struct MessageDecoder<'a> {
    catalogue: &'static Catalogue,
    frames: FrameDecoder,
    /// The message type given by the caller; `None` to detect it.
    claim: Option<DecodeAs>,
    /// The API of responses, if the caller gave it without a version.
    api: Option<ApiKey>,
    correlator: PasteCorrelator,
    requests: Requests,
    /// `None` in a trial, which needs no warnings about unanswered requests.
    pub look_ahead: Option<LookAhead<'a>>,
    /// The API and version of the preceding item, if it is a request.
    previous_request: Option<(ApiKey, i16)>,
    n_malformed: usize,
    n_ranked: usize,
    n_guessed: usize,
}

impl MessageDecoder<'_> {
    pub(super) fn new(catalogue: &'static Catalogue, mode: DecodeMode) -> Self {
        let (claim, api) = match mode {
            DecodeMode::Messages(claim) => (Some(claim), None),
            DecodeMode::Api(api) => (None, Some(api)),
            _ => (None, None),
        };
        MessageDecoder {
            catalogue,
            frames: FrameDecoder { catalogue },
            claim,
            api,
            correlator: PasteCorrelator::new(catalogue),
            requests: Requests::default(),
            look_ahead: None,
            previous_request: None,
            n_malformed: 0,
            n_ranked: 0,
            n_guessed: 0,
        }
    }

    /// Matches later responses with `request`, as if it had just been decoded.
    pub(super) fn recall(&mut self, request: &EarlierRequest) {
        let source = SourceMap::new(Vec::new());
        // A response lacks its size only if the request had one.
        let size = (request.content.len() as u32).to_be_bytes();
        let (framing, size) =
            if request.has_size { (Framing::Sized, &size[..]) } else { (Framing::Bare, &[][..]) };
        let frame = [size, &request.content].concat();
        let mut item = self.frames.item(FrameType::Request(framing), &frame, &source);
        self.correlator.expect_response(&request.content);
        self.requests.add(&mut item, framing, None, None);
        let Some(header) = item.header() else {
            return;
        };
        self.previous_request = (!request.is_answered).then_some((header.api, header.version));
        if let Some(id) = header.correlation_id.filter(|_| request.is_answered) {
            self.requests.answer(id, header.api, None);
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
        let frames = match self.claim {
            Some(claim) => frames_of_type(self.catalogue, claim, &chunk.bytes),
            None => self.correlator.identify(&chunk.bytes),
        };
        for frame in frames {
            self.decode_frame(chunk, &frame, &source.skip(frame.range.start), visitor)?;
        }
        Ok(())
    }

    /// The first offset in `bytes` from which complete messages fill the rest exactly.
    pub(super) fn find_boundary(&mut self, bytes: &[u8]) -> Option<usize> {
        self.correlator.find_resume_offset(bytes)
    }

    pub(super) fn into_requests(self) -> Requests {
        self.requests
    }

    fn decode_frame<V: PasteVisitor>(
        &mut self,
        chunk: &Part,
        frame: &IdentifiedMessage,
        source: &SourceMap,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        let bytes = chunk.bytes.get(frame.range.clone()).unwrap_or_default();
        let ends_at_gap = chunk.holes.iter().any(|gap| gap.at == frame.range.end);
        let mut message = (frame.claim, frame.framing);
        let request = self.request_of(frame, bytes, chunk);
        let context = request.as_ref().map(|request| request.context).unwrap_or_default();
        let mut item = self.frames.message(message, context, bytes, source);
        let mut hints = Vec::new();
        let mut ranking = Vec::new();
        let is_trial = visitor.purpose() == Purpose::Trial;
        if frame.known == Identification::EmptyToken {
            item = self.frames.item(FrameType::SaslToken(Framing::Sized), bytes, source);
        } else if self.claim.is_some() {
            // SASL tokens are sent where a request is expected, and must be masked.
            let ranking = item.tree.has_errors().then(|| {
                let surroundings = self.surroundings(chunk, frame, ends_at_gap, false);
                rank_readings(self.catalogue, bytes, surroundings)
            });
            if let Some(best) = ranking.as_deref().and_then(winner)
                && matches!(best.reading, FrameType::SaslToken(_))
            {
                item = self.frames.item(best.reading, bytes, source);
            }
        } else if !is_certain(frame, &item) {
            self.n_ranked += 1;
            let may_search = self.n_ranked <= MAX_DIAGNOSED;
            let mut surroundings = self.surroundings(chunk, frame, ends_at_gap, may_search);
            // Other layouts could then only be alternatives.
            surroundings.may_search &= !(is_trial && surroundings.identify(self.catalogue, bytes));
            ranking = rank_readings(self.catalogue, bytes, surroundings);
            if let Some(api) = self.api {
                guess_version(self.catalogue, api, bytes, may_search, &mut ranking);
            } else if winner(&ranking).is_none() && self.may_guess(&ranking, bytes, source) {
                self.n_guessed += 1;
                guess_api(self.catalogue, bytes, &mut ranking);
            }
            let is_searched = ranking.first().is_some_and(is_suggested);
            let reading = winner(&ranking).map(|best| best.reading);
            item = match reading {
                Some(FrameType::Foreign(name)) => {
                    self.frames.unrecognised(name, &ranking, bytes, source)
                }
                Some(FrameType::Response { is_paired: true, .. }) => item,
                Some(reading) => self.frames.item(reading, bytes, source),
                None if is_searched => {
                    self.frames.unrecognised(POSSIBLE_RESPONSE, &ranking, bytes, source)
                }
                None => {
                    let label = Printable::of(bytes).map_or(UNRECOGNISED, |text| text.name());
                    self.frames.unrecognised(label, &ranking, bytes, source)
                }
            };
            if reading.is_none_or(|reading| may_be_unmatched_response(reading, &item))
                || self.requests.may_have_secret_as_client_id(&item, chunk.way)
            {
                item.tree.mask_as_guess(self.requests.awaited(chunk.way));
            }
            // Scoring skips the content of records, so only the tree has every error.
            if let Some(best) = ranking.first_mut() {
                best.score.has_error |= item.tree.has_errors();
            }
            let mut verdict = Verdict::new(&ranking);
            if winner(&ranking).is_none_or(|best| is_outweighed_by_checksum(best, &item, bytes)) {
                let secret_at = self.frames.first_secret(&ranking, bytes, source);
                let around = |bytes: &[u8], at| {
                    let secret_at =
                        secret_at.map(|secret| secret.saturating_sub(at).min(bytes.len()));
                    undecoded(AROUND_BATCHES, bytes, secret_at, &source.skip(at))
                };
                if salvage_batches(bytes, source, around, visitor)? {
                    if let Some(hint) = verdict.closest_hint() {
                        visitor.note(PasteNote::hint(source, hint));
                    }
                    self.previous_request = None;
                    return Ok(());
                }
            }
            message = reading.and_then(FrameType::message).unwrap_or(message);
            if matches!(reading, Some(FrameType::Compressed(_))) {
                verdict.recognised = item.is_decoded;
            } else if !verdict.recognised && visitor.wants_strings() {
                verdict.add_strings(&item.tree);
            }
            hints = verdict.hints(reading, &item.tree, visitor.type_advice());
            item.verdict = Some(verdict);
            if is_guess(&ranking) {
                item.set_type_guessed();
            }
        } else if let DecodeAs::Responses { api, .. } = frame.claim {
            hints.push(paired_response(api));
        }

        self.requests.add(&mut item, message.1, chunk.way, self.look_ahead);
        // A gap at the end of the frame already explains its errors.
        if !is_trial && item.header().is_some() && item.tree.needs_diagnosis() && !ends_at_gap {
            let is_api_confirmed = request.is_some() && message.0 == frame.claim;
            let anchors =
                request.as_ref().filter(|_| is_api_confirmed).map(|request| request.anchors());
            let premises =
                Premises { is_api_confirmed, request: anchors.as_ref(), ..Premises::default() };
            self.diagnose(message, premises, bytes, &mut item);
            if rests_on_guess(&ranking, &item.tree) {
                item.set_type_guessed();
            }
        }
        if !is_trial && item.tree.is_type_guessed() {
            let diagnoses = !ends_at_gap && self.n_malformed <= MAX_GUESSED;
            let awaited = self.requests.awaited(chunk.way);
            self.frames.add_rival_types(&mut item, &ranking, bytes, diagnoses, awaited);
        }
        let request = item.header();
        let request = request.filter(|header| header.direction == Direction::Request);
        self.previous_request = request.map(|header| (header.api, header.version));
        visitor.item(item)?;
        for hint in hints {
            if visitor.wants_notes() {
                visitor.note(PasteNote::hint(source, hint));
            }
        }
        Ok(())
    }

    /// Whether to search for the type of a malformed response. A wrong guess would show a secret.
    fn may_guess(&self, ranking: &[Scored], bytes: &[u8], source: &SourceMap) -> bool {
        self.n_guessed < MAX_GUESSED
            && resembles_response(bytes)
            && self.frames.first_secret(ranking, bytes, source).is_none()
    }

    /// The earlier request that has the correlation id of `frame`.
    fn request_of(&self, frame: &IdentifiedMessage, bytes: &[u8], chunk: &Part) -> Option<Request> {
        let is_paired = frame.known == Identification::Paired || self.claim.is_some();
        let (DecodeAs::Responses { api, .. }, true) = (frame.claim, is_paired) else {
            return None;
        };
        let mut ids = response_ids(frame.framing, bytes).into_iter().flatten();
        ids.find_map(|id| self.requests.find(id, api, chunk.way))
    }

    fn surroundings<'a>(
        &self,
        chunk: &'a Part,
        frame: &IdentifiedMessage,
        ends_at_gap: bool,
        may_search: bool,
    ) -> Surroundings<'a> {
        let bytes = chunk.bytes.get(frame.range.clone()).unwrap_or_default();
        let request = self.request_of(frame, bytes, chunk);
        // A broker that always sends the same id is responding to a later request.
        let is_stale = request.as_ref().is_some_and(|request| request.is_answered)
            && self.requests.has_unanswered(chunk.way);
        let (request_framing, paired) = match frame.claim {
            DecodeAs::Requests => (frame.framing, None),
            DecodeAs::Responses { api, version } => {
                let requests = split_messages(self.catalogue, DecodeAs::Requests, bytes);
                let is_paired =
                    self.claim.is_some() || frame.known == Identification::Paired && !is_stale;
                (
                    requests.first().map_or(frame.framing, |one| one.framing),
                    is_paired.then_some((api, version, frame.framing)),
                )
            }
        };
        Surroundings {
            request_framing,
            paired,
            is_awaited: request.is_some_and(|request| !request.is_answered),
            previous_request: self.previous_request,
            label: chunk.label.as_deref(),
            noted_response: noted_response(&chunk.notes, frame.range.start),
            ends_at_gap,
            is_in_stream: bytes.len() < chunk.bytes.len(),
            has_raw_tokens: self.correlator.has_raw_tokens(),
            may_search,
        }
    }

    /// Diagnoses the malformed message `item`, and notes if that leaves its type a guess.
    fn diagnose(
        &mut self,
        message: Message,
        premises: Premises<'_>,
        bytes: &[u8],
        item: &mut PasteItem,
    ) {
        self.n_malformed += 1;
        if self.n_malformed > MAX_DIAGNOSED {
            return item.tree.add_problem(diagnosis_limit_problem());
        }
        let is_request = item.verdict.is_some() && message.0 == DecodeAs::Requests;
        let api = item.header().map(|header| header.api).filter(|_| is_request);
        let undiagnosed = (api == Some(ApiKey::PRODUCE)).then(|| item.tree.clone());
        self.frames.diagnose(message, premises, bytes, &mut item.tree);
        if let Some(tree) = undiagnosed.filter(|_| is_unsupported_produce(&item.tree)) {
            item.tree = tree;
            item.set_type_guessed();
            self.frames.diagnose(message, premises, bytes, &mut item.tree);
        }
    }
}

/// Whether `item` is valid in a layout that its header or its request names, so that no other
/// reading could outscore it. The zeros that name Produce are not enough without a size prefix.
fn is_certain(frame: &IdentifiedMessage, item: &PasteItem) -> bool {
    let is_named = match frame.known {
        Identification::Paired => true,
        Identification::Header => {
            frame.framing != Framing::Bare || item.header().is_some_and(|found| found.api.0 != 0)
        }
        _ => false,
    };
    is_named && !item.tree.has_errors()
}

/// Whether `best`, decoded as `item`, is weaker evidence than a valid batch that it fails to reach.
fn is_outweighed_by_checksum(best: &Scored, item: &PasteItem, bytes: &[u8]) -> bool {
    let tree = &item.tree;
    let is_verified = |id| {
        tree.node(id).is_some_and(|node| matches!(node.role, Role::Checksum { computed: Some(_) }))
    };
    let is_produce =
        item.header().is_some_and(|header| header.api == ApiKey::PRODUCE && header.version > 0);
    let is_weak = match best.reading {
        _ if best.score.is_settled => false,
        // Records are expected after this header, and a diagnosis says more about them.
        FrameType::Request(framing) if is_produce && framing != Framing::Bare => false,
        FrameType::Request(_) | FrameType::Response { is_paired: true, .. } => {
            best.score.bits < SIGNATURE
        }
        FrameType::Response { .. }
            if best.score.reasons.contains(&LABEL) && is_size_prefixed(bytes) =>
        {
            false
        }
        FrameType::Records | FrameType::Response { api: ApiKey::FETCH, .. }
            if best.score.reasons.contains(&KNOWN_MISTAKE) =>
        {
            false
        }
        FrameType::Response { .. } | FrameType::Structure(..) | FrameType::Records => {
            // A partial or malformed batch fits any bytes.
            let is_doubtful = |problem: &Problem| {
                problem.code == Code::PartialBatch || problem.severity == Severity::Error
            };
            best.score.coverage != Coverage::Exact
                || tree.problems().iter().any(|found| is_doubtful(&found.problem))
        }
        FrameType::RegistryValue { .. } => true,
        _ => false,
    };
    is_weak && !tree.nodes().any(is_verified)
}

/// Splits `bytes` into frames of the type given by the caller.
fn frames_of_type(
    catalogue: &'static Catalogue,
    claim: DecodeAs,
    bytes: &[u8],
) -> Vec<IdentifiedMessage> {
    split_messages(catalogue, claim, bytes)
        .into_iter()
        .map(|piece| IdentifiedMessage {
            range: piece.range,
            framing: piece.framing,
            claim,
            known: Identification::Header,
        })
        .collect()
}

fn diagnosis_limit_problem() -> Problem {
    Problem {
        severity: Severity::Note,
        code: Code::Bound,
        span: Span::default(),
        place: event::FieldRef::Here,
        message: format!("not diagnosed: {MAX_DIAGNOSED} malformed messages came before it"),
    }
}
