//! Decodes requests and responses, diagnoses malformed ones, and falls back to SASL tokens, other
//! protocols and standalone structures.

use super::{
    hints,
    item::{ItemKind, PasteItem, PasteNote, PasteVisitor, SourceMap},
    recognise::{is_likely_structure, is_sasl_token, is_size_prefixed},
};
use crate::{
    annotate::{add_diagnosis, decode_message, decode_plan},
    decode::{
        DecodeAs, Decoded, Framing, Identification, IdentifiedMessage, PasteCorrelator, Subject,
        sasl_token, split_messages, structure_candidates,
    },
    event::{self, Code, Problem, Severity},
    hextext::Part,
    kafka::Protocol,
    schema::{Catalogue, Definition, Direction},
    tree::{Builder, Tree},
    wire::Span,
};

/// Maximum number of malformed messages diagnosed per input. An input with more either repeats one
/// mistake or is not Kafka traffic.
const MAX_DIAGNOSED: usize = 1000;

/// How far past the newest known version a request may be and still count as from a newer release.
const MAX_VERSIONS_AHEAD: i16 = 3;

/// Label of a zero size prefix. It appears as `name` in the JSON output.
const EMPTY_FRAME: &str = "empty frame";

/// Decodes the messages of a paste in order, matching responses to earlier requests.
pub(super) struct MessageDecoder {
    catalogue: &'static Catalogue,
    /// The message type given by the caller; `None` to detect it.
    claim: Option<DecodeAs>,
    correlator: PasteCorrelator,
    n_malformed: usize,
}

impl MessageDecoder {
    pub(super) fn new(catalogue: &'static Catalogue, claim: Option<DecodeAs>) -> MessageDecoder {
        MessageDecoder {
            catalogue,
            claim,
            correlator: PasteCorrelator::new(catalogue),
            n_malformed: 0,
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

    /// Whether `bytes` are a frame, a recognisable response or a likely structure.
    pub(super) fn recognises(&mut self, bytes: &[u8]) -> bool {
        is_size_prefixed(bytes)
            || self.correlator.recognises(bytes)
            || is_likely_structure(self.catalogue, bytes)
    }

    fn decode_frame<V: PasteVisitor>(
        &mut self,
        chunk: &Part,
        frame: &IdentifiedMessage,
        source: &SourceMap,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        let catalogue = self.catalogue;
        let bytes = chunk.bytes.get(frame.range.clone()).unwrap_or_default();
        let (mut tree, header) = decode_message(catalogue, frame.claim, frame.framing, bytes);
        // Only the frame's own header suggests that it is a request.
        let is_assumed_request = self.claim.is_none() && frame.known == Identification::Header;

        // After SaslHandshake v0, tokens are sent without a request header.
        let is_token = frame.known == Identification::EmptyToken
            || header.plan.is_none() && self.correlator.has_raw_tokens()
            || tree.has_errors() && is_sasl_token(bytes);
        if !is_token
            && is_assumed_request
            && let Some((label, hint)) = identify_non_kafka(catalogue, bytes, &header)
        {
            visitor.note(PasteNote::hint(source, hint));
            return visitor.item(PasteItem::undecoded(label, bytes.to_vec(), source.clone()));
        }

        // A gap at the end of the frame already explains its errors.
        let is_truncated = chunk.holes.iter().any(|gap| gap.at == frame.range.end);
        let mut has_unexplained_errors = false;
        if is_token {
            (tree, ()) = Builder::build(bytes.to_vec(), |bytes, sink| {
                sasl_token(Framing::Sized, bytes, sink);
            });
        } else if tree.needs_diagnosis() && !is_truncated {
            let is_settled = self.diagnose(frame, bytes, &mut tree);
            // A warning about embedded content does not call the message type into question.
            has_unexplained_errors = !is_settled && tree.has_errors();
        }

        let is_unidentified = is_assumed_request && has_unexplained_errors;
        let structures = match is_unidentified {
            true => structure_candidates(catalogue, bytes),
            false => Vec::new(),
        };
        if let [best, others @ ..] = structures.as_slice()
            && best.is_likely()
        {
            let tree = decode_plan(best.plan, best.lead, bytes);
            visitor.item(PasteItem {
                is_guess: true,
                ..PasteItem::new(tree, ItemKind::Structure(best.plan), source.clone())
            })?;
            let hint = hints::guessed_structure(best, others);
            visitor.note(PasteNote::hint(source, hint));
            return Ok(());
        }

        let hint = match &frame.known {
            _ if !visitor.wants_notes() => None,
            Identification::Paired => Some(hints::matched_response(header.api)),
            Identification::Guessed(candidates) => hints::guessed_response(candidates),
            Identification::Header
                if is_unidentified
                    && !has_diagnosis(&tree)
                    && !self.is_from_newer_release(&header, &tree) =>
            {
                hints::other_types(catalogue, frame.framing, bytes, &header, &structures)
            }
            Identification::Header | Identification::EmptyToken => None,
        };
        let kind = match is_token {
            true => ItemKind::SaslToken,
            false => ItemKind::Message(header),
        };
        visitor.item(PasteItem {
            is_guess: matches!(frame.known, Identification::Guessed(_)),
            ..PasteItem::new(tree, kind, source.clone())
        })?;
        if let Some(hint) = hint {
            visitor.note(PasteNote::hint(source, hint));
        }
        Ok(())
    }

    /// Adds a diagnosis to `tree`. Returns true if no other type need be tried, because the
    /// diagnosis is certain or [`MAX_DIAGNOSED`] has been reached.
    fn diagnose(&mut self, frame: &IdentifiedMessage, bytes: &[u8], tree: &mut Tree) -> bool {
        self.n_malformed += 1;
        if self.n_malformed > MAX_DIAGNOSED {
            tree.add_problem(diagnosis_limit_problem());
            return true;
        }
        let subject = Subject::Message(frame.claim, frame.framing);
        add_diagnosis(self.catalogue, subject, bytes, tree)
    }

    /// Whether the request's only error is a version slightly above the newest known one.
    fn is_from_newer_release(&self, header: &Decoded, tree: &Tree) -> bool {
        let newest = self
            .catalogue
            .api(header.api, Direction::Request)
            .map_or(i16::MAX, Definition::newest);
        let mut problems = tree.problems().iter().map(|found| &found.problem);
        (1..=MAX_VERSIONS_AHEAD).contains(&header.version.saturating_sub(newest))
            && problems.all(|problem| {
                problem.severity < Severity::Error || problem.code == Code::UnknownVersion
            })
    }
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

/// Returns a label and a hint if `bytes` are an empty frame or belong to another protocol.
fn identify_non_kafka(
    catalogue: &'static Catalogue,
    bytes: &[u8],
    header: &Decoded,
) -> Option<(&'static str, String)> {
    if bytes == [0; 4] {
        let hint = hints::empty_frame(&structure_candidates(catalogue, bytes));
        return Some((EMPTY_FRAME, hint));
    }
    let protocol = Protocol::detect(bytes).filter(|_| header.plan.is_none())?;
    Some((protocol.name(), hints::other_protocol(protocol.name())))
}

fn has_diagnosis(tree: &Tree) -> bool {
    let mut problems = tree.problems().iter();
    problems.any(|found| found.problem.code == Code::Diagnosis)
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
