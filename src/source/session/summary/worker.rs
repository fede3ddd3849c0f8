//! Runs a [`Summariser`] over batches of messages and interns the results for the index.

use std::{ops::Range, slice, sync::Arc};

use parking_lot::Mutex;

use super::batch::{MessageBatch, MessageBytes, MessageKind, QueuedMessage};
use super::facts::{Facts, Summariser};
use super::masking::{MaskedValues, fails_at_asterisks, has_masked_body};
use super::sparse::SparseMessage;
use crate::protocol::explain::{Cluster, ErrorCode};
use crate::protocol::schema::{ApiKey, Direction, secrets::tokens::has_secret};
use crate::protocol::wire::{Pieces, asterisks};
use crate::source::session::index::{Interner, MessageSummary, NameId, Summaries};
use crate::source::session::repeated_metadata::{RepeatedMetadata, is_worth_remembering};
use crate::traffic::kafka::RequestHeader;

/// Shorter messages are cheaper to copy into one buffer than to summarise piece by piece.
const MIN_ZERO_COPY_BYTES: usize = 8 << 10;

/// A larger reassembly buffer is freed before the next message is copied.
const MAX_RETAINED_SCRATCH: usize = 4 << 20;

/// The state of the summarising job. It moves between threads but never touches the index.
pub(crate) struct SummaryWorker<'a> {
    summariser: &'a mut dyn Summariser,
    /// Receives the topic names and node addresses found in messages.
    cluster: &'a Mutex<Arc<Cluster>>,
    topic_sets: Interner<[NameId]>,
    error_lists: Interner<[i16]>,
    /// Tried first for the next request.
    last_client_id: NameId,
    /// For each topic, by name id, the number of the set that holds only that topic; 0 if unknown.
    singleton_sets: Vec<u32>,
    facts: Facts,
    /// Cleared when a message adds a topic name or a broker address, which can change a summary.
    repeated: RepeatedMetadata<MessageSummary>,
    /// Reassembly buffer for messages that span several packets.
    scratch: Vec<u8>,
    /// Zeroed buffer for partly captured messages.
    zeros: Vec<u8>,
}

impl<'a> SummaryWorker<'a> {
    pub(crate) fn new(
        summariser: &'a mut dyn Summariser,
        cluster: &'a Mutex<Arc<Cluster>>,
    ) -> SummaryWorker<'a> {
        SummaryWorker {
            summariser,
            cluster,
            topic_sets: Interner::default(),
            error_lists: Interner::default(),
            last_client_id: NameId::default(),
            singleton_sets: Vec::new(),
            facts: Facts::default(),
            repeated: RepeatedMetadata::default(),
            scratch: Vec::new(),
            zeros: Vec::new(),
        }
    }

    /// Summarises the messages of a batch and empties it.
    #[inline(never)]
    pub(crate) fn summarise_batch(&mut self, batch: &mut MessageBatch<'_>) -> Summaries {
        let n_names = self.facts.dictionary.names().len();
        let (n_sets, n_lists) = (self.topic_sets.len(), self.error_lists.len());
        let mut summaries = Summaries::default();
        let mut pieces = batch.pieces.as_slice();
        let mut sparse_messages = batch.sparse.iter();
        summaries.messages.reserve(batch.messages.len());
        for message in &batch.messages {
            let metadata = large_metadata(message, pieces);
            if let Some((version, frame)) = metadata
                && let Some(&summary) = self.repeated.get(version, frame)
            {
                if let MessageBytes::Pieces(n) = message.bytes {
                    pieces = pieces.get(n as usize..).unwrap_or_default();
                }
                summaries.messages.push(MessageSummary { row: message.row, ..summary });
                continue;
            }
            self.facts.row = message.row;
            let n_known = self.facts.dictionary.names().len();
            let mut sparse = None;
            let mut client_id = match message.bytes {
                MessageBytes::Contiguous(bytes) => self.summarise(&message.kind, bytes),
                MessageBytes::Sparse => {
                    sparse = sparse_messages.next();
                    sparse.map_or(0, |sparse| self.summarise_sparse(&message.kind, sparse))
                }
                MessageBytes::Pieces(n) => {
                    let (own, rest) = pieces.split_at_checked(n as usize).unwrap_or((pieces, &[]));
                    pieces = rest;
                    self.summarise_pieces(&message.kind, Pieces::new(own))
                }
            };
            if self.facts.dictionary.names().len() > n_known
                || self.facts.errors().iter().any(is_unknown_error)
            {
                let masked = self.masked_values(message, sparse);
                self.mask(&masked, n_known, &mut client_id);
            }
            update_cluster(self.cluster, &self.facts);
            self.facts.resolve_placeholders(&mut summaries.resolved);
            let summary = MessageSummary {
                row: message.row,
                direction: match message.kind {
                    MessageKind::Request(_) => Direction::Request,
                    MessageKind::Response { .. } | MessageKind::Orphan => Direction::Response,
                },
                client_id,
                topics: self.intern_topics(),
                errors: match self.facts.errors() {
                    [] => 0,
                    errors => self.error_lists.number(errors) + 1,
                },
                records: self.facts.records,
                throttle_ms: self.facts.throttle_ms,
                problems: self.facts.problems,
                has_invalid_records: self.facts.has_invalid_records,
                misread: self.facts.misread,
                topics_truncated: self.facts.topics_truncated(),
                hides_fields: self.facts.is_masked
                    || sparse.is_some_and(|it| it.has_gap) && !self.facts.is_all_counted,
                is_masked: self.facts.is_masked,
            };
            summaries.messages.push(summary);
            if self.facts.names().len() > 0 {
                self.repeated.clear();
            } else if let Some((version, frame)) = metadata
                && summary.problems == 0
                && !summary.is_masked
                && self.facts.dictionary.names().len() == n_known
            {
                self.repeated.insert(version, frame, summary);
            }
        }
        batch.clear();
        let names = self.facts.dictionary.names().iter();
        summaries.names.extend(names.skip(n_names).cloned());
        summaries.placeholders = std::mem::take(&mut self.facts.dictionary.new_placeholders);
        summaries.topics.extend(self.topic_sets.since(n_sets));
        summaries.errors.extend(self.error_lists.since(n_lists));
        summaries
    }

    /// Fills `self.facts` from a message. Returns its [`MessageSummary::client_id`].
    #[inline(always)]
    fn summarise(&mut self, kind: &MessageKind, bytes: &[u8]) -> u32 {
        if bytes.last() == Some(&b'*') && has_masked_body(kind, bytes, &[]) {
            return self.summarise_masked(kind, bytes, &[]);
        }
        self.facts.clear();
        let client_id = match kind {
            MessageKind::Request(header) => {
                self.summariser.request(header, bytes, &mut self.facts);
                self.intern_client_id(header, bytes)
            }
            &MessageKind::Response { api_key, version } => {
                self.summariser.response(api_key, version, bytes, &mut self.facts);
                0
            }
            MessageKind::Orphan => {
                self.summariser.orphan(bytes, &mut self.facts);
                0
            }
        };
        if self.facts.problems > 0 && fails_at_asterisks(kind, bytes, &[]) {
            return self.summarise_masked(kind, bytes, &[]);
        }
        client_id
    }

    /// Like [`Self::summarise`], for a message that spans packets. Copies it only if necessary.
    #[inline(never)]
    fn summarise_pieces(&mut self, kind: &MessageKind, pieces: Pieces<'_>) -> u32 {
        let mut scratch = std::mem::take(&mut self.scratch);
        let client_id = match kind {
            MessageKind::Request(header) if self.try_zero_copy(kind, pieces) => {
                let header_pieces = { pieces }.take(header.body_at as usize);
                concatenate(&mut scratch, header_pieces.unwrap_or(pieces));
                self.intern_client_id(header, &scratch)
            }
            MessageKind::Response { .. } if self.try_zero_copy(kind, pieces) => 0,
            _ => {
                concatenate(&mut scratch, pieces);
                self.summarise(kind, &scratch)
            }
        };
        self.scratch = scratch;
        client_id
    }

    /// Like [`Self::summarise`], for a partly captured message.
    #[cold]
    fn summarise_sparse(&mut self, kind: &MessageKind, sparse: &SparseMessage<'_>) -> u32 {
        let mut zeros = std::mem::take(&mut self.zeros);
        let client_id = sparse.with_frame(&mut zeros, |frame, gaps| {
            if !has_masked_body(kind, frame, gaps) {
                let client_id = self.summarise_with_gaps(kind, frame, gaps);
                if self.facts.problems == 0 || !fails_at_asterisks(kind, frame, gaps) {
                    return client_id;
                }
            }
            self.summarise_masked(kind, frame, gaps)
        });
        self.zeros = zeros;
        client_id
    }

    /// Like [`Self::summarise`], for a message whose asterisks count as gaps.
    #[cold]
    fn summarise_masked(&mut self, kind: &MessageKind, frame: &[u8], gaps: &[Range<usize>]) -> u32 {
        let client_id = self.summarise_with_gaps(kind, frame, &asterisks::unreadable(frame, gaps));
        self.facts.is_masked = true;
        client_id
    }

    fn summarise_with_gaps(
        &mut self,
        kind: &MessageKind,
        frame: &[u8],
        gaps: &[Range<usize>],
    ) -> u32 {
        self.facts.clear();
        let (direction, api) = match *kind {
            MessageKind::Request(header) => (Direction::Request, (header.api_key, header.version)),
            MessageKind::Response { api_key, version } => (Direction::Response, (api_key, version)),
            MessageKind::Orphan => return 0,
        };
        self.summariser.with_holes(direction, api, frame, gaps, &mut self.facts);
        match kind {
            MessageKind::Request(header) => self.intern_client_id(header, frame),
            _ => 0,
        }
    }

    /// Fills `self.facts` without reassembling the message; `false` if it has to be reassembled.
    fn try_zero_copy(&mut self, kind: &MessageKind, pieces: Pieces<'_>) -> bool {
        self.facts.clear();
        let (summariser, facts) = (&mut self.summariser, &mut self.facts);
        pieces.len() >= MIN_ZERO_COPY_BYTES
            && !pieces.slices().last().is_some_and(asterisks::are_all)
            && match kind {
                MessageKind::Request(header) => summariser.request_in_pieces(header, pieces, facts),
                &MessageKind::Response { api_key, version } => {
                    summariser.response_in_pieces(api_key, version, pieces, facts)
                }
                MessageKind::Orphan => false,
            }
    }

    /// Returns the name id of a request's client id plus one, or 0 if it has none.
    #[inline(always)]
    fn intern_client_id(&mut self, header: &RequestHeader, bytes: &[u8]) -> u32 {
        let Some(name) = header.client_id(bytes) else {
            return 0;
        };
        let (dictionary, likely) = (&mut self.facts.dictionary, self.last_client_id);
        let id = match dictionary.id(name, likely) {
            None => dictionary.id(String::from_utf8_lossy(name).as_bytes(), likely),
            id => id,
        };
        self.last_client_id = id.unwrap_or(likely);
        id.map_or(0, |id| id.0 + 1)
    }

    /// What the tree of the message that was just summarised masks, if that message is damaged.
    #[cold]
    fn masked_values(
        &mut self,
        message: &QueuedMessage<'_>,
        sparse: Option<&SparseMessage<'_>>,
    ) -> MaskedValues {
        let kind = &message.kind;
        match (sparse, &message.bytes) {
            (Some(sparse), _) => sparse
                .with_frame(&mut self.zeros, |frame, gaps| MaskedValues::of(kind, frame, gaps)),
            _ if self.facts.problems == 0 => MaskedValues::default(),
            (_, MessageBytes::Contiguous(bytes)) => MaskedValues::of(kind, bytes, &[]),
            // A message with problems has been reassembled.
            _ => MaskedValues::of(kind, &self.scratch, &[]),
        }
    }

    /// Masks the names from `n_known` onwards; an earlier one has appeared in a place that is not
    /// secret. Drops masked error codes that Kafka does not define, which are two bytes of text.
    #[cold]
    fn mask(&mut self, masked: &MaskedValues, n_known: usize, client_id: &mut u32) {
        self.facts.drop_errors(|code| is_unknown_error(code) && masked.error_codes.contains(code));
        let names = self.facts.dictionary.names().iter().enumerate().skip(n_known);
        let secrets = names
            .filter(|(_, name)| has_secret(name.as_bytes()) || masked.names.contains(&***name));
        for id in Vec::from_iter(secrets.map(|(idx, _)| NameId(idx as u32))) {
            let masked = self.facts.mask_name(id);
            if *client_id == id.0 + 1 {
                *client_id = masked.0 + 1;
            }
        }
    }

    /// Returns the one-based number of the topic set in `self.facts`, or 0 if it is empty.
    fn intern_topics(&mut self) -> u32 {
        let ids = self.facts.topic_ids();
        let cached = match ids {
            [] => return 0,
            [only] => {
                if self.singleton_sets.len() <= only.idx() {
                    self.singleton_sets.resize(only.idx() + 1, 0);
                }
                self.singleton_sets.get_mut(only.idx())
            }
            _ => None,
        };
        let mut uncached = 0;
        let set = cached.unwrap_or(&mut uncached);
        if *set == 0 {
            *set = self.topic_sets.number(ids) + 1;
        }
        *set
    }
}

/// The version and bytes of a Metadata response that is worth remembering. `pieces` start with those of
/// the message.
#[inline(always)]
fn large_metadata<'m>(
    message: &'m QueuedMessage<'_>,
    pieces: &'m [&[u8]],
) -> Option<(i16, Pieces<'m>)> {
    let MessageKind::Response { api_key, version } = message.kind else {
        return None;
    };
    if ApiKey(api_key) != ApiKey::METADATA {
        return None;
    }
    let frame = Pieces::new(match &message.bytes {
        MessageBytes::Contiguous(bytes) => slice::from_ref(bytes),
        MessageBytes::Pieces(n) => pieces.get(..*n as usize)?,
        MessageBytes::Sparse => return None,
    });
    is_worth_remembering(frame.len()).then_some((version, frame))
}

fn is_unknown_error(&code: &i16) -> bool {
    ErrorCode(code).name().is_none()
}

fn concatenate(scratch: &mut Vec<u8>, pieces: Pieces<'_>) {
    if scratch.capacity() > MAX_RETAINED_SCRATCH {
        *scratch = Vec::new();
    }
    scratch.clear();
    for piece in pieces.slices() {
        scratch.extend_from_slice(piece);
    }
}

fn update_cluster(cluster: &Mutex<Arc<Cluster>>, facts: &Facts) {
    let names = facts.names();
    if names.len() > 0 {
        let mut cluster = cluster.lock();
        let cluster = Arc::make_mut(&mut cluster);
        names.for_each(|fact| cluster.learn(fact));
    }
}
