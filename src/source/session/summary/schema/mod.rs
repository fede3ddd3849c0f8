//! The default summariser, which extracts the facts that `list` shows using the message schemas.
//!
//! Well-formed messages take a fast path ([`Plan::survey`]); all others go through the decoder.

mod body;
mod content;
mod metadata_log;
mod sinks;

use std::{
    collections::{HashMap, hash_map::Entry},
    hash::BuildHasher,
    ops::Range,
};

use super::{Facts, Summariser};
use crate::protocol::decode::{
    Contexts, Framing, fits_only, only_response, request, request_given, response, response_given,
};
use crate::protocol::event::{DynSink, GroupType, Sink};
use crate::protocol::explain::{Cluster, ClusterFact, ErrorCode, FactCollector};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Plan};
use crate::protocol::wire::Pieces;
use crate::source::session::{
    config_topics::ConfigTopics,
    misread::has_broken_layout,
    record_counter::{RecordCounter, UnreadBytes},
};
use crate::traffic::kafka::RequestHeader;
use body::{BodyLocator, CORRELATION_ID_END, is_complete_frame, is_size_of};
use content::{GroupTypes, states_group_type};
pub(crate) use metadata_log::metadata_log_facts;
use sinks::{FactScanner, FactSink};

/// Extracts topics, error codes, cluster metadata and problem counts by decoding each message once.
///
/// A topic that a message identifies by id (KIP-516) is listed by name once any message in the
/// capture has contained both, and by its id in base64 until then.
#[derive(Debug)]
pub struct SchemaSummariser {
    catalogue: &'static Catalogue,
    bodies: BodyLocator,
    cluster: Cluster,
    listener: FactCollector,
    contexts: Contexts,
    group_types: GroupTypes,
    /// For responses without a request, the API and version if exactly one is plausible, and whether
    /// any other fits at all. The key is a hash of the bytes after the correlation id, since most
    /// such responses repeat.
    orphans: HashMap<u64, Option<(ApiKey, i16, bool)>>,
    /// The remaining part of [`ORPHAN_BUDGET_BYTES`].
    orphan_budget: usize,
}

/// Bounds the bytes of distinct responses without a request that are tried against every schema.
/// That is a hundred times slower than decoding a known API, and a capture may contain nothing
/// else.
const ORPHAN_BUDGET_BYTES: usize = 2 << 20;

/// The minimum charge against that budget, to cover the fixed cost per response.
const MIN_ORPHAN_COST: usize = 100;

impl SchemaSummariser {
    /// A summariser that uses the schemas in `catalogue`.
    pub fn new(catalogue: &'static Catalogue) -> SchemaSummariser {
        SchemaSummariser {
            catalogue,
            bodies: BodyLocator::new(catalogue),
            cluster: Cluster::default(),
            listener: FactCollector::default(),
            contexts: Contexts::default(),
            group_types: GroupTypes::default(),
            orphans: HashMap::new(),
            orphan_budget: ORPHAN_BUDGET_BYTES,
        }
    }

    /// A summariser that starts with the names in `cluster`, and adds to `contexts`.
    pub(crate) fn sharing(
        catalogue: &'static Catalogue,
        cluster: Cluster,
        contexts: Contexts,
    ) -> SchemaSummariser {
        SchemaSummariser { cluster, contexts, ..SchemaSummariser::new(catalogue) }
    }

    fn sink<'d>(&'d mut self, facts: &'d mut Facts) -> FactSink<'d> {
        self.listener.clear();
        FactSink {
            facts,
            cluster: &self.cluster,
            listener: &mut self.listener,
            is_metadata_log: false,
            counter: RecordCounter::default(),
            unread: UnreadBytes::default(),
            config_topics: ConfigTopics::default(),
        }
    }

    /// The fast path: extracts the facts from a well-formed body. Returns `false` for any other.
    #[inline(always)]
    fn try_fast_path(
        &mut self,
        body: Option<(&'static Plan, &[u8])>,
        direction: Direction,
        facts: &mut Facts,
    ) -> bool {
        let Some((plan, body)) = body else {
            return false;
        };
        self.run_scanner(plan, direction, facts, |scanner| plan.survey(body, scanner))
    }

    /// The fast path for a body that spans several packets.
    fn try_fast_path_in_pieces(
        &mut self,
        body: Option<(&'static Plan, Pieces<'_>)>,
        direction: Direction,
        facts: &mut Facts,
    ) -> bool {
        body.is_some_and(|(plan, body)| {
            self.run_scanner(plan, direction, facts, |scanner| plan.survey_in_pieces(body, scanner))
        })
    }

    #[inline(always)]
    fn run_scanner(
        &mut self,
        plan: &'static Plan,
        direction: Direction,
        facts: &mut Facts,
        scan: impl FnOnce(&mut FactScanner<'_>) -> Option<()>,
    ) -> bool {
        let is_done = scan(&mut FactScanner { sink: self.sink(facts), plan, direction }).is_some();
        if !is_done {
            facts.clear();
        }
        is_done
    }

    #[inline(always)]
    fn read_response(&mut self, api: ApiKey, version: i16, frame: &[u8], facts: &mut Facts) {
        let catalogue = self.catalogue;
        let body = self.bodies.response(api, version, frame);
        if !self.try_fast_path(body, Direction::Response, facts) {
            let mut sink = self.sink(facts);
            response(catalogue, framing(frame), frame, api, version, &mut sink);
            discard_unreliable_throttle(facts);
            let context = self.group_types.context(facts.row);
            examine(api, Direction::Response, facts, &|sink| {
                response_given(
                    catalogue,
                    framing(frame),
                    frame,
                    (api, version),
                    context,
                    &mut DynSink(sink),
                );
            });
            if starts_with_only_error(frame, facts) {
                facts.misread = None;
            }
        }
    }

    /// Remembers the cluster metadata in a message for later messages.
    fn learn(&mut self, facts: &Facts) {
        for fact in facts.names() {
            self.cluster.learn(fact);
        }
    }
}

impl Summariser for SchemaSummariser {
    fn request(&mut self, head: &RequestHeader, frame: &[u8], facts: &mut Facts) {
        let catalogue = self.catalogue;
        let mut group = GroupType::Unknown;
        if states_group_type(ApiKey(head.api_key)) {
            group = self.contexts.of(catalogue, Framing::Sized, frame).group;
            self.group_types.remember(facts.row, group);
        }
        let body = self.bodies.request(head, frame);
        if !self.try_fast_path(body, Direction::Request, facts) {
            request(catalogue, framing(frame), frame, &mut self.sink(facts));
            examine(ApiKey(head.api_key), Direction::Request, facts, &|sink| {
                request_given(catalogue, framing(frame), frame, group, &mut DynSink(sink));
            });
        }
        self.learn(facts);
    }

    fn response(&mut self, api_key: i16, version: i16, frame: &[u8], facts: &mut Facts) {
        self.read_response(ApiKey(api_key), version, frame, facts);
        self.learn(facts);
    }

    fn with_holes(
        &mut self,
        direction: Direction,
        (api_key, version): (i16, i16),
        frame: &[u8],
        gaps: &[Range<usize>],
        facts: &mut Facts,
    ) {
        let (catalogue, framing) = (self.catalogue, Framing::Cut { holes: gaps });
        let sink = &mut self.sink(facts);
        match direction {
            Direction::Request => request(catalogue, framing, frame, sink),
            Direction::Response => {
                response(catalogue, framing, frame, ApiKey(api_key), version, sink)
            }
        };
        facts.is_all_counted = sink.unread.hides_nothing();
        if facts.problems > 0 && direction == Direction::Response {
            examine(ApiKey(api_key), direction, facts, &|sink| {
                response(catalogue, framing, frame, ApiKey(api_key), version, &mut DynSink(sink));
            });
        }
        discard_unreliable_throttle(facts);
        self.learn(facts);
    }

    fn request_in_pieces(
        &mut self,
        head: &RequestHeader,
        frame: Pieces<'_>,
        facts: &mut Facts,
    ) -> bool {
        if states_group_type(ApiKey(head.api_key)) {
            return false;
        }
        let body = self.bodies.request_plan(head).and_then(|plan| {
            let size = { frame }.array()?;
            let mut body = frame;
            body.take(head.body_at as usize)?;
            is_size_of(size, frame.len()).then_some((plan, body))
        });
        let is_done = self.try_fast_path_in_pieces(body, Direction::Request, facts);
        self.learn(facts);
        is_done
    }

    fn response_in_pieces(
        &mut self,
        api_key: i16,
        version: i16,
        frame: Pieces<'_>,
        facts: &mut Facts,
    ) -> bool {
        let body = { frame }.array::<{ CORRELATION_ID_END + 1 }>().and_then(|front| {
            let (plan, body_at) = self.bodies.response_plan(ApiKey(api_key), version, &front)?;
            let mut body = frame;
            body.take(body_at)?;
            is_size_of(*front.first_chunk()?, frame.len()).then_some((plan, body))
        });
        let is_done = self.try_fast_path_in_pieces(body, Direction::Response, facts);
        self.learn(facts);
        is_done
    }

    fn orphan(&mut self, frame: &[u8], facts: &mut Facts) {
        if !is_complete_frame(frame) {
            return;
        }
        let hash = self.orphans.hasher().hash_one(frame.get(CORRELATION_ID_END..));
        let left = self.orphan_budget.checked_sub(frame.len().max(MIN_ORPHAN_COST));
        let only =
            match (self.orphans.entry(hash), left) {
                (Entry::Occupied(known), _) => *known.get(),
                (Entry::Vacant(_), None) => None,
                (Entry::Vacant(new), Some(left)) => {
                    self.orphan_budget = left;
                    let only = only_response(self.catalogue, Framing::Sized, frame);
                    *new.insert(only.map(|(api, version)| {
                        (api, version, !fits_only(self.catalogue, frame, api))
                    }))
                }
            };
        if let Some((api, version, is_guess)) = only {
            self.read_response(api, version, frame, facts);
            // The version is a guess, so report no more than topics and errors. Under a wrong API,
            // any two bytes pass for an error code.
            facts.keep_topics_and_errors();
            if is_guess {
                facts.clear_errors();
            }
        }
    }
}

/// Adds what [`FactSink`] does not see: a broken layout, or else faults inside bytes fields.
#[cold]
fn examine(api: ApiKey, direction: Direction, facts: &mut Facts, decode: &dyn Fn(&mut dyn Sink)) {
    match facts.problems {
        0 => facts.problems = content::count_problems(api, decode),
        _ => facts.misread = has_broken_layout(api, direction, decode).then_some(direction),
    }
}

/// Whether the only error code of a response is a known one that directly follows the correlation
/// id, where no other field can have displaced it.
fn starts_with_only_error(frame: &[u8], facts: &Facts) -> bool {
    let body = frame.get(CORRELATION_ID_END..).unwrap_or_default();
    matches!(*facts.errors(), [code] if ErrorCode(code).name().is_some() && body.starts_with(&code.to_be_bytes()))
}

/// In a malformed response, the throttle time may have been read from another field.
fn discard_unreliable_throttle(facts: &mut Facts) {
    if facts.problems > 0 {
        facts.throttle_ms = 0;
    }
}

/// A frame shorter than its size prefix was truncated by the capture; framing has already accepted
/// the size.
fn framing(frame: &[u8]) -> Framing<'static> {
    let size = frame.first_chunk().copied().map(u32::from_be_bytes);
    match size {
        Some(size) if frame.len() - 4 < size as usize => Framing::Cut { holes: &[] },
        _ => Framing::Sized,
    }
}

/// Adds `fact` unless it is already known. After a decoding problem any value may be garbage, so
/// nothing is added.
fn add_if_new(fact: Option<ClusterFact<'_>>, cluster: &Cluster, facts: &mut Facts) {
    if let Some(fact) = fact.filter(|&fact| cluster.would_learn(fact))
        && facts.problems == 0
    {
        facts.name(fact);
    }
}

#[cfg(test)]
mod tests;
