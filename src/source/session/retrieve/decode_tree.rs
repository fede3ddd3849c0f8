//! Decodes a message of a capture into a tree, as the API and version that its exchange specifies.

use std::ops::Range;

use memchr::memchr;

use super::reassembly::ReassembledMessage;
use crate::message::annotate::is_suspect;
use crate::message::redact::RedactionReport;
use crate::message::tree::{Awaited, Builder, Tree, TreeBudget};
use crate::protocol::decode::{
    Decoded, Framing, has_context, request_given, response, response_given, sasl_token,
};
use crate::protocol::event::{Code, Context, FieldRef, Problem, Severity};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, secrets::may_quote_secrets};
use crate::protocol::wire::{BufferId, Span, asterisks, gaps};
use crate::source::session::{Exchange, Kind, Message, Session, Termination};

/// The number of candidate APIs listed for a response without its request.
const MAX_LISTED_CANDIDATES: usize = 6;

/// A message rarely has more than one node for every two bytes.
const MIN_BYTES_PER_NODE: usize = 2;

/// The nodes to allocate for a message with records, whose size says little about their number.
const NODES_OF_ONE_RECORD: usize = 56;

/// A decoded message and its captured bytes.
#[derive(Debug)]
pub struct DecodedMessage {
    /// The decoded fields and problems.
    pub tree: Tree,
    /// The header fields; `None` for a raw SASL token.
    pub decoded: Option<Decoded>,
    /// The captured bytes and the packets that they came from.
    pub gathered: ReassembledMessage,
}

impl Session {
    /// Decodes one direction of an exchange, as an outline if it exceeds `budget`, and diagnoses it if
    /// it is malformed. Returns `None` if the message was not captured, or the budget stops the decode.
    pub fn open_message(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        budget: TreeBudget<'_>,
    ) -> Option<DecodedMessage> {
        let mut message = self.decode_message(catalogue, exchange, direction, budget)?;
        if !self.is_redacting && is_suspect(message.gathered.framing(), &message.tree) {
            let bytes = &message.gathered.bytes;
            self.diagnose(catalogue, exchange, direction, bytes, &mut message.tree);
        }
        Some(message)
    }

    /// The undiagnosed tree of a message, or its outline if it is large.
    pub(crate) fn outline(&self, exchange: &Exchange, direction: Direction) -> Option<Tree> {
        Some(
            self.decode_message(self.options.catalogue, exchange, direction, TreeBudget::USUAL)?
                .tree,
        )
    }

    /// If a message has masked records, the problems that it has without reading them.
    pub(crate) fn problems_if_masked(
        &self,
        exchange: &Exchange,
        direction: Direction,
    ) -> Option<Vec<Problem>> {
        memchr(b'*', &self.frame(exchange.message(direction)?).bytes)?;
        let tree = self.outline(exchange, direction)?;
        let problems = Vec::from_iter(tree.problems().iter().map(|found| found.problem.clone()));
        problems.iter().any(|problem| problem.code == Code::Masked).then_some(problems)
    }

    /// Like [`Session::open_message`], without the diagnosis.
    pub fn decode_message(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        budget: TreeBudget<'_>,
    ) -> Option<DecodedMessage> {
        if self.is_redacting {
            self.redacted_message(exchange, direction, budget, &mut RedactionReport::default())
        } else {
            self.decode_original(catalogue, exchange, direction, budget)
        }
    }

    /// Decodes a message without redacting it.
    pub(super) fn decode_original(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        budget: TreeBudget<'_>,
    ) -> Option<DecodedMessage> {
        let message = exchange.message(direction)?;
        let mut gathered = self.bytes(message);
        let decode = |gathered: &ReassembledMessage| {
            let bytes = gaps::copy(&gathered.bytes, 0..gathered.bytes.len(), &gathered.missing);
            self.decode_bytes(catalogue, exchange, direction, gathered.framing(), budget, bytes)
        };
        let (mut tree, mut decoded) = decode(&gathered);
        // Indexing does not decode records, so it misses asterisks in them.
        let mut masks = if message.is_masked { Vec::new() } else { tree.metadata_masks() };
        let has_masked_records =
            !masks.is_empty() || !message.is_masked && tree.fails_at_asterisks();
        if has_masked_records {
            let unreadable = asterisks::unreadable(&gathered.bytes, &gathered.missing);
            gathered.missing = gaps::merged([unreadable, masks.clone()].concat());
            (tree, decoded) = decode(&gathered);
        }
        if (budget.stop)() {
            return None;
        }
        if direction == Direction::Request && exchange.is_accepted() {
            tree.set_accepted();
        }
        if message.is_masked || has_masked_records {
            masks = gaps::merged([masks, asterisks::masks(&gathered.bytes)].concat());
        }
        let is_mask =
            |range: &Range<usize>| masks.binary_search_by_key(&range.start, |it| it.start).is_ok();
        if let Some(first_gap) = gathered.missing.iter().find(|range| !is_mask(range)) {
            tree.add_problem(gap_problem(message, direction, &gathered, first_gap));
        }
        tree.set_masks(&masks);
        Some(DecodedMessage { tree, decoded, gathered })
    }

    /// Decodes `bytes` as one direction of an exchange.
    pub(super) fn decode_bytes(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        framing: Framing<'_>,
        budget: TreeBudget<'_>,
        bytes: Vec<u8>,
    ) -> (Tree, Option<Decoded>) {
        let mut builder = Builder::with_cluster(self.cluster());
        let may_have_records =
            exchange.api.is_none() || exchange.api_key().records_direction() == Some(direction);
        let max_nodes =
            if may_have_records { NODES_OF_ONE_RECORD } else { TreeBudget::USUAL.max_weight };
        builder.reserve((bytes.len() / MIN_BYTES_PER_NODE).min(max_nodes));
        match (exchange.kind, exchange.api, direction) {
            (Kind::SaslToken, _, _) => {
                let (tree, ()) = builder.decode(bytes, |bytes, sink| {
                    sasl_token(framing, bytes, sink);
                });
                (tree, None)
            }
            (_, None, _) => {
                let (mut tree, decoded) =
                    decode_orphan(catalogue, exchange, framing, budget, bytes, builder);
                tree.mask_as_guess(if exchange.response.is_some_and(|it| it.may_be_secret) {
                    Awaited::Secret
                } else {
                    Awaited::NoSecret
                });
                (tree, decoded)
            }
            (_, Some(_), Direction::Request) => {
                let group = self.context(catalogue, exchange).group;
                let (tree, decoded) = builder.decode_within(budget, bytes, |bytes, sink| {
                    request_given(catalogue, framing, bytes, group, sink)
                });
                (tree, Some(decoded))
            }
            (_, Some((key, version)), Direction::Response) => {
                let version = exchange.response_version.unwrap_or(version);
                let context = self.context(catalogue, exchange);
                let (mut tree, decoded) = builder.decode_within(budget, bytes, |bytes, sink| {
                    response_given(catalogue, framing, bytes, (ApiKey(key), version), context, sink)
                });
                let request = || {
                    let found =
                        self.decode_original(catalogue, exchange, Direction::Request, budget);
                    found.map(|message| message.tree)
                };
                if may_quote_secrets(ApiKey(key)) {
                    tree.mask_quotes_of(request);
                }
                tree.judge_with(|bytes| {
                    self.violations_of(exchange, (ApiKey(key), version), (framing, bytes))
                });
                (tree, Some(decoded))
            }
        }
    }

    /// What requests say about the content of `exchange`.
    pub(super) fn context(&self, catalogue: &'static Catalogue, exchange: &Exchange) -> Context {
        match &exchange.request {
            Some(request) if has_context(exchange.api_key()) => {
                let frame = self.frame(request);
                self.contexts.of(catalogue, frame.framing(), &frame.bytes)
            }
            _ => Context::default(),
        }
    }
}

/// Decodes a response without its request as the first API and version that consumes exactly its
/// bytes, and lists the alternatives in a note. No guess is made if bytes are missing.
fn decode_orphan(
    catalogue: &'static Catalogue,
    exchange: &Exchange,
    framing: Framing<'_>,
    budget: TreeBudget<'_>,
    bytes: Vec<u8>,
    builder: Builder,
) -> (Tree, Option<Decoded>) {
    let candidates = match (framing, exchange.response) {
        (Framing::Cut { .. }, _) | (_, None) => Vec::new(),
        (_, Some(orphan)) => orphan.candidates(catalogue, framing, &bytes),
    };
    let (api, version) = candidates
        .first()
        .map_or((ApiKey::UNKNOWN, -1), |candidate| (candidate.api, candidate.version));
    let (mut tree, decoded) = builder.decode_within(budget, bytes, |bytes, sink| {
        response(catalogue, framing, bytes, api, version, sink)
    });
    let names: Vec<String> = candidates
        .iter()
        .take(MAX_LISTED_CANDIDATES)
        .map(|candidate| format!("{} {}", candidate.api, candidate.version))
        .collect();
    let message = match (names.as_slice(), candidates.len()) {
        ([], _) if matches!(framing, Framing::Cut { .. }) => {
            "the request was not captured, and the API cannot be inferred because bytes are missing"
                .to_owned()
        }
        ([], _) => {
            "the request was not captured, and the response matches no API exactly".to_owned()
        }
        ([_], _) => {
            "the request was not captured; the response matches only this API exactly".to_owned()
        }
        (names, n) if n > names.len() => format!(
            "the request was not captured; the response could be {} or {} more",
            names.join(", "),
            n - names.len()
        ),
        (names, _) => {
            format!("the request was not captured; the response could be {}", names.join(", "))
        }
    };
    tree.add_problem(Problem {
        severity: Severity::Note,
        code: Code::Orphan,
        span: Span::default(),
        place: FieldRef::Here,
        message,
    });
    (tree, Some(decoded))
}

/// The problem that reports uncaptured bytes. It counts them from the size prefix, because the
/// reassembled buffer is capped and may be shorter.
fn gap_problem(
    message: &Message,
    direction: Direction,
    gathered: &ReassembledMessage,
    first: &Range<usize>,
) -> Problem {
    let captured: usize = gathered.origins.iter().map(|origin| origin.range.len()).sum();
    let lost = (message.size as usize).saturating_sub(captured);
    let after_gap = captured.saturating_sub(first.start);
    Problem {
        severity: Severity::Error,
        code: Code::Gap,
        span: Span::new(BufferId::FRAME, first.start, first.end),
        place: FieldRef::Here,
        message: match (after_gap, message.ended) {
            (0, Some(ended)) => {
                let cause = describe_termination(ended, direction);
                let size = message.size;
                format!("the connection ended after {captured} of {size} bytes: {cause}")
            }
            (0, None) => format!("the last {lost} bytes were not captured"),
            _ => format!(
                "{lost} bytes were not captured; {after_gap} bytes after the first gap were \
                 captured"
            ),
        },
    }
}

/// Describes which side ended the connection, and how.
fn describe_termination(ended: Termination, direction: Direction) -> &'static str {
    match (ended, direction) {
        (Termination::Closed, Direction::Request) => "the client closed it",
        (Termination::Closed, Direction::Response) => "the broker closed it",
        (Termination::Aborted, Direction::Request)
        | (Termination::Refused, Direction::Response) => "the client aborted it",
        (Termination::Aborted, Direction::Response)
        | (Termination::Refused, Direction::Request) => "the broker aborted it",
    }
}
