//! Scores every type that a run of bytes may have on one scale, and ranks them.
//!
//! A score is the evidence in the decoded values (see [`super::evidence`]), plus the evidence of
//! the framing and the surrounding paste, minus the cost of choosing among many layouts.

use super::{
    content_evidence::contents,
    evidence::{
        Basis, CONVINCING, EXACT_MARGIN, Evidence, KNOWN_MISTAKE, PRECEDING_REQUEST,
        READABLE_STRINGS, Score, is_text, small_number_bits,
    },
    frame_type::{FrameType, Scored},
    label::Label,
    raw_evidence::{
        KNOWN_VERSION, add_request_header, header_offset, int16, int32, is_size_prefixed,
    },
    record_evidence::{records_score, value_score},
    self_evident::{as_token, by_signature},
    settle::{Facts, Surroundings, has_size},
};
use crate::protocol::decode::{
    COMMON_APIS, Coverage, DecodeAs, Doubt, Framing, LayoutMatch, Premises, Repair,
    StructurePrefix, Subject, diagnose, exceeds_own_maximum, request, response, structure,
    structure_plans,
};
use crate::protocol::event::DynSink;
use crate::protocol::rules::{body_violations, violations};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Kind};

/// Zeros appended to truncated bytes, so that the decoder accepts their array counts.
const PADDING: usize = 512;

/// Bytes that a guessed layout must decode to be scored at all, unless it matches exactly.
const MIN_PARTIAL_BYTES: usize = 12;

/// The difference in score below which two types are equally plausible.
const EQUAL_MARGIN: f32 = 5.0;

const TOPIC_ID: &str = "a topic id";
const REQUEST_ID: &str = "the correlation id of an earlier request";

/// The match of a message whose API or version is unknown, which ends in its header.
const UNKNOWN_LAYOUT: LayoutMatch = LayoutMatch {
    coverage: Coverage::Malformed,
    end: 8,
    penalty: 0,
    has_text: false,
    has_random_id: false,
    ends_in_records: false,
    has_trailing_bytes: false,
};

/// Returns the types that `bytes` may have, best first. A request is always among them.
pub(super) fn rank_types(
    catalogue: &'static Catalogue,
    bytes: &[u8],
    surroundings: Surroundings<'_>,
) -> Vec<Scored> {
    let label = &Label::new(surroundings.label.unwrap_or_default());
    let facts = Facts { catalogue, bytes, label, surroundings };
    let mut ranking = Ranking {
        catalogue,
        bytes,
        padded: [bytes, &[0; PADDING]].concat(),
        label,
        surroundings,
        found: [by_signature(bytes), as_token(bytes, surroundings.has_raw_tokens)].concat(),
    };
    if let Some(score) = records_score(bytes) {
        ranking.push(FrameType::Records, score);
    }
    if let Some((ty, score)) = value_score(bytes) {
        ranking.push(ty, score);
    }
    // Every Kafka layout has a length, count or tag that is a control character.
    if surroundings.may_search && !bytes.iter().all(is_text) {
        ranking.responses();
        ranking.structures();
        ranking.found.extend(contents(bytes));
    } else if let Some(stated) = surroundings.stated {
        for version in stated.versions(catalogue) {
            ranking.unpaired_response(stated.api, version);
        }
    }
    if let Some((api, version, framing)) = surroundings.paired {
        ranking.response(api, version, framing, true);
    }
    ranking.found.retain(|found| !facts.rule_out(found));
    ranking.drop_unknown_versions();
    ranking.request();
    ranking.weigh_values();
    facts.settle(&mut ranking.found);
    // The sort is stable, so ties keep responses before bodies and the newest version first.
    let mut found = ranking.found;
    found.sort_by(|a, b| a.score.rank(&b.score));
    found
}

struct Ranking<'a> {
    catalogue: &'static Catalogue,
    bytes: &'a [u8],
    padded: Vec<u8>,
    label: &'a Label,
    surroundings: Surroundings<'a>,
    found: Vec<Scored>,
}

impl Ranking<'_> {
    fn push(&mut self, ty: FrameType, score: Score) {
        self.found.push(Scored { ty, score });
    }

    fn responses(&mut self) {
        for api in ApiKey::all() {
            let Some(definition) = self.catalogue.api(api, Direction::Response) else {
                continue;
            };
            for version in definition.ever.iter().rev() {
                self.unpaired_response(api, version);
            }
        }
    }

    fn unpaired_response(&mut self, api: ApiKey, version: i16) {
        self.response(api, version, Framing::Sized, false);
        self.response(api, version, Framing::Bare, false);
    }

    fn response(&mut self, api: ApiKey, version: i16, framing: Framing<'static>, is_paired: bool) {
        let (catalogue, start) = (self.catalogue, header_offset(framing));
        let content = self.bytes.get(start..).unwrap_or_default();
        let layout = (Direction::Response, api, version);
        let matched = LayoutMatch::message(catalogue, layout, content);
        let is_expected = self.surroundings.previous_request == Some((api, version));
        let is_named = match self.label.direction {
            Some(Direction::Request) => false,
            Some(Direction::Response) if is_expected => true,
            _ => self.label.api == Some(api),
        };
        // The name gives the layout and the size gives its extent, so neither is a guess.
        let is_named_frame = is_named && framing == Framing::Sized && is_size_prefixed(self.bytes);
        let ty = FrameType::Response { api, version, framing, is_paired };
        let is_stated = self.label.version.is_some() && self.label.states(ty);
        let Some(matched) = matched.or(is_paired.then_some(UNKNOWN_LAYOUT)).filter(|&matched| {
            is_paired || is_named_frame || is_stated || is_worth_scoring(matched, Some(api))
        }) else {
            return;
        };
        let mut score = self.layout_score(start, matched, Some(api), |bytes, sink| {
            response(catalogue, Framing::Bare, bytes, api, version, sink);
        });
        if is_paired {
            // Values after a mistake are expected to be implausible.
            score.bits = score.bits.max(0.0);
            let Surroundings { is_request_guessed, lacks_id, .. } = self.surroundings;
            let bits = if is_request_guessed { CONVINCING } else { 40.0 };
            score.add(bits, if lacks_id { PRECEDING_REQUEST } else { REQUEST_ID });
        } else {
            let guess_cost = 8.0 + self.guess_cost(start, matched, Some(api));
            match (is_named_frame, is_named) {
                // Implausible values then only order the versions.
                (true, _) => score.bits = score.bits.max(score.bits / 8.0),
                (_, true) => score.bits -= guess_cost.min(20.0),
                _ => score.bits -= guess_cost,
            }
            if matched.coverage == Coverage::Exact {
                score.add_violations(&violations((api, version), (Framing::Bare, content), None));
            }
            // Few brokers still have the versions that Kafka 4.0 removed.
            let is_removed = catalogue
                .api(api, Direction::Response)
                .is_some_and(|it| !it.valid.contains(version));
            if is_removed && matched.coverage == Coverage::Truncated {
                score.bits -= 2.0;
            }
            if is_expected {
                let is_exact = matched.coverage == Coverage::Exact;
                score.add(if is_exact { 32.0 } else { 16.0 }, PRECEDING_REQUEST);
            }
            // A broker rejects an unknown ApiVersions version in the layout of version 0 (KIP-511).
            if (api, version, content.get(4..6)) == (ApiKey::API_VERSIONS, 0, Some(&[0, 35])) {
                score.add(12.0, "an error code of this API");
            }
        }
        if (framing, matched.coverage) == (Framing::Bare, Coverage::Exact) {
            // Otherwise a body would win by counting the same bytes as its throttle time.
            let id = int32(content, 0).filter(|&id| id > 0).unwrap_or(-1);
            score.add(small_number_bits(id.into(), 4), "plausible numbers");
        }
        self.add_framing(&mut score, framing, matched);
        self.label.add_evidence(&mut score, Some(Direction::Response), api.name(), version);
        self.push(ty, score);
    }

    fn structures(&mut self) {
        for (name, lead, plans) in structure_plans(self.catalogue, self.bytes) {
            for plan in plans.into_iter().rev() {
                let (cost, direction) = match plan.kind {
                    Kind::Header => continue,
                    Kind::Request => (10.0, Some(Direction::Request)),
                    Kind::Response => (10.0, Some(Direction::Response)),
                    // The prefix has already selected the version.
                    _ if is_often_pasted(name) => (-2.0, None),
                    _ if lead != StructurePrefix::None => (6.0, None),
                    _ => (14.0, None),
                };
                let matched = LayoutMatch::structure(plan, lead, self.bytes);
                let api = direction.and(plan.api_key).map(ApiKey);
                if !is_worth_scoring(matched, api) {
                    continue;
                }
                let mut score = self.layout_score(0, matched, api, |bytes, sink| {
                    structure(plan, lead, bytes, sink);
                });
                score.bits -= cost + self.guess_cost(0, matched, api);
                if matched.coverage == Coverage::Exact {
                    score.add_violations(&body_violations(plan, self.bytes));
                }
                // Neither its start nor its end confirms a partial body, so a rare one needs more.
                let is_rare = api.is_some_and(|api| !COMMON_APIS.contains(&api));
                if is_rare && matched.coverage != Coverage::Exact {
                    score.bits -= EQUAL_MARGIN;
                }
                let name = api.and_then(ApiKey::name).unwrap_or(name);
                self.label.add_evidence(&mut score, direction, Some(name), plan.version);
                self.push(FrameType::Structure(plan, lead), score);
            }
        }
    }

    /// Drops the versions of an ApiVersions response that its own broker does not know, if a lower one
    /// scores as well. One that a request or a label names scores higher, and stays.
    fn drop_unknown_versions(&mut self) {
        let (catalogue, bytes) = (self.catalogue, self.bytes);
        let is_too_new = |found: &Scored| match found.ty {
            FrameType::Response { api: api @ ApiKey::API_VERSIONS, version, framing, .. } => {
                exceeds_own_maximum(version, |sink| {
                    response(catalogue, framing, bytes, api, version, sink);
                })
            }
            FrameType::Structure(plan, lead) if plan.api() == Some(ApiKey::API_VERSIONS) => {
                exceeds_own_maximum(plan.version, |sink| {
                    structure(plan, lead, bytes, sink);
                })
            }
            _ => false,
        };
        let possible = Vec::from_iter(self.found.iter().filter(|it| !is_too_new(it)).cloned());
        let has_equal = |found: &Scored| {
            let mut same = possible.iter().filter(|other| other.ty.is_same_type(found.ty));
            same.any(|other| other.score.bits >= found.score.bits)
        };
        self.found.retain(|found| !is_too_new(found) || !has_equal(found));
    }

    /// Scores the request. It must come last, because it is diagnosed only if that can make it win.
    fn request(&mut self) {
        let (catalogue, framing) = (self.catalogue, self.surroundings.request_framing);
        let start = header_offset(framing);
        let content = self.bytes.get(start..).unwrap_or_default();
        let api = ApiKey(int16(content, 0).unwrap_or(-1));
        let version = int16(content, 2).unwrap_or(-1);
        let layout = (Direction::Request, api, version);
        let mut matched =
            LayoutMatch::message(catalogue, layout, content).unwrap_or(UNKNOWN_LAYOUT);
        // Values after a mistake are expected to be implausible.
        matched.penalty = matched.penalty.min(4);
        let mut score = self.layout_score(start, matched, Some(api), |bytes, sink| {
            request(catalogue, Framing::Bare, bytes, sink);
        });
        let names_layout = add_request_header(catalogue, content, &mut score);
        self.add_framing(&mut score, framing, matched);
        self.label.add_evidence(&mut score, Some(Direction::Request), api.name(), version);
        if self.surroundings.is_in_stream {
            score.add(16.0, "the adjacent frames");
        }

        // A diagnosis makes the request convincing, and more so with a known key after a size.
        let is_sized_key = framing != Framing::Bare && api.0 != 0 && api.name().is_some();
        let diagnosed = CONVINCING + if is_sized_key { 20.0 } else { 4.0 };
        let others = self.found.iter().map(|other| other.score.bits);
        if others.fold(score.bits, f32::max) < diagnosed
            // Nothing needs a mistake to explain it if a better type has none.
            && self.best_exact().is_none_or(|exact| exact < score.bits)
            && self.surroundings.may_search
            // Runs of zeros are a Produce request with almost any mistake.
            && !content.starts_with(&[0; 4])
            // Without a whole correlation id, nothing is left to make a mistake in.
            && (names_layout || content.len() >= UNKNOWN_LAYOUT.end)
        {
            let subject = Subject::Message(DecodeAs::Requests, framing);
            let repairs = diagnose(catalogue, subject, Premises::default(), self.bytes);
            let best = repairs.first();
            // The search finds some reading of almost any bytes, and no fault in truncated ones.
            let is_explained = match best {
                Some(best) => {
                    best.fix.as_ref().is_none_or(|fix| fix.doubt != Some(Doubt::Implausible))
                }
                None => {
                    matched.coverage == Coverage::Truncated && matched.end >= UNKNOWN_LAYOUT.end
                }
            };
            // Truncation is not a mistake, so otherwise valid bytes need a header as evidence.
            let is_mistake =
                best.filter(|_| !self.is_cut(start) || matched.coverage == Coverage::Exact);
            if is_mistake.is_some_and(Repair::is_confident) || is_explained && names_layout {
                let reason = is_mistake.map_or(KNOWN_VERSION, |_| KNOWN_MISTAKE);
                score.add(diagnosed - score.bits, reason);
            }
        }
        self.push(FrameType::Request(framing), score);
    }

    /// Gives each convincing type the basis of its values, unless a type that is about as good
    /// explains the bytes with fewer errors.
    fn weigh_values(&mut self) {
        let convincing = |bits: Option<f32>| bits.filter(|&bits| bits >= CONVINCING);
        // The paste says that the bytes are incomplete, or their size says that they are a frame.
        let is_delimited = self.surroundings.ends_at_gap || is_size_prefixed(self.bytes);
        let exact = convincing(self.best_exact()).filter(|_| !is_delimited);
        let is_layout = |ty: FrameType| ty.version().is_some() || ty.message().is_some();
        let valid =
            convincing(self.best(|it| is_layout(it.ty) && it.score.fit() == Coverage::Exact));
        let cut_response = convincing(self.best(|Scored { ty, score }| {
            matches!(ty, FrameType::Response { .. }) && score.coverage == Coverage::Truncated
        }));
        let start = header_offset(self.surroundings.request_framing);
        let is_cut_produce = int16(self.bytes, start) == Some(0) && self.is_cut(start);
        for Scored { ty, score } in &mut self.found {
            let is_near =
                |rival: Option<f32>, margin| rival.is_some_and(|it| score.bits < it + margin);
            let has = |reason| score.reasons.contains(&reason);
            let is_request = matches!(ty, FrameType::Request(_));
            // Any run of zeros is the header of Produce version 0, so that does not excuse an error.
            let is_inexact = score.coverage != Coverage::Exact
                || is_request && !has(KNOWN_VERSION) && score.has_error;
            let has_error = is_layout(*ty) && score.fit() != Coverage::Exact;
            let answers_guess = has(REQUEST_ID) && self.surroundings.is_request_guessed;
            // A cut response with a low correlation id starts like Produce, up to its first topic.
            let is_bare_header = is_request && !has(READABLE_STRINGS) && !has(TOPIC_ID);
            let is_outclassed = is_inexact && is_near(exact, EXACT_MARGIN)
                || has_error && (is_near(valid, EQUAL_MARGIN) || answers_guess && valid.is_some())
                || is_cut_produce && is_bare_header && is_near(cut_response, EXACT_MARGIN);
            let is_convincing = score.bits >= CONVINCING && !is_outclassed;
            score.basis = if is_convincing { Basis::Values } else { Basis::Other };
        }
    }

    /// The best score of a layout that explains every byte. Without text, many do so by chance.
    fn best_exact(&self) -> Option<f32> {
        self.best(|Scored { ty, score }| {
            let is_sized = ty.message().is_some_and(|(_, framing)| framing != Framing::Bare);
            score.coverage == Coverage::Exact
                && score.reasons.contains(&READABLE_STRINGS)
                && (!is_sized || is_size_prefixed(self.bytes))
        })
    }

    /// The best score among the types that `is_included` accepts.
    fn best(&self, is_included: impl Fn(&Scored) -> bool) -> Option<f32> {
        let included = self.found.iter().filter(|found| is_included(found));
        included.map(|found| found.score.bits).reduce(f32::max)
    }

    /// The score of the values that `decode` finds from `start`.
    fn layout_score(
        &self,
        start: usize,
        matched: LayoutMatch,
        api: Option<ApiKey>,
        decode: impl FnOnce(&[u8], &mut DynSink<'_>),
    ) -> Score {
        let content = self.bytes.get(start..).unwrap_or_default();
        let mut evidence = Evidence::new(content, matched.end, api);
        evidence.follows_size = start > 0;
        match matched.coverage {
            Coverage::Exact => decode(content, &mut DynSink(&mut evidence)),
            _ => decode(self.padded.get(start..).unwrap_or_default(), &mut DynSink(&mut evidence)),
        }
        let mut score = evidence.finish(matched.coverage);
        score.bits -= matched.penalty as f32;
        if matched.has_random_id && matched.coverage == Coverage::Truncated {
            score.add(12.0, TOPIC_ID);
        }
        if matched.ends_in_records {
            score.add(16.0, "a plausible batch header");
        }
        score
    }

    /// Whether more bytes follow a message whose header is at `start`, as dots or its size say. Then
    /// no layout ends with the pasted ones.
    fn is_cut(&self, start: usize) -> bool {
        let n_missing =
            int32(self.bytes, 0).map(|size| i64::from(size) + 4 - self.bytes.len() as i64);
        match start {
            _ if n_missing == Some(0) => false,
            _ if self.surroundings.ends_at_gap => true,
            0 => false,
            // A correlation id and a throttle time of 0 look the same.
            _ if int32(self.bytes, start) == Some(0) => false,
            _ => n_missing.is_some_and(|n_missing| (1..1 << 24).contains(&n_missing)),
        }
    }

    /// The cost of a layout that nothing in the bytes names. Many layouts match the start of any
    /// input, and rare APIs lose ties.
    fn guess_cost(&self, start: usize, matched: LayoutMatch, api: Option<ApiKey>) -> f32 {
        let rank = |api: ApiKey| COMMON_APIS.iter().position(|&key| key == api);
        let rarity = match api.map(rank) {
            Some(Some(rank)) => rank as f32 / 64.0,
            Some(None) if api != Some(ApiKey::API_VERSIONS) => 2.0,
            _ => 0.25,
        };
        rarity
            + match matched.coverage {
                // A size that is nearly right is a slip of the encoder.
                Coverage::Exact if self.is_cut(start) && !has_size(self.bytes) => {
                    2.0 * EXACT_MARGIN
                }
                Coverage::Exact => 0.0,
                Coverage::Truncated if self.is_cut(start) => 2.0,
                Coverage::Truncated => 12.0,
                Coverage::Malformed => 32.0,
            }
    }

    fn add_framing(&self, score: &mut Score, framing: Framing<'_>, matched: LayoutMatch) {
        match framing {
            Framing::Bare => score.bits -= 2.0,
            _ => score.add_size_prefix(self.bytes, matched.has_trailing_bytes),
        }
    }
}

/// Whether the structure is one that clients log or that users read from `__consumer_offsets`.
fn is_often_pasted(name: &str) -> bool {
    let families = ["ConsumerProtocol", "ControlRecord", "OffsetCommit", "GroupMetadata"];
    families.iter().any(|family| name.starts_with(family))
}

/// Whether a guessed layout could become convincing. Scoring costs far more than a trial decode, and
/// a partial match needs text, a topic id, records or the API keys of ApiVersions.
fn is_worth_scoring(matched: LayoutMatch, api: Option<ApiKey>) -> bool {
    let has_evidence = matched.has_text
        || matched.has_random_id
        || matched.ends_in_records
        || api == Some(ApiKey::API_VERSIONS);
    matched.coverage == Coverage::Exact || has_evidence && matched.end >= MIN_PARTIAL_BYTES
}
