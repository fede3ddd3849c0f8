//! Ranks the APIs and versions that a malformed response may have when its request is not known.
//!
//! A narrow search probes a few versions of each likely API, and then every version of the best APIs.

use super::{Case, Doubt, Repair, Subject};
use crate::protocol::decode::{COMMON_APIS, DecodeAs, Framing, search::Budget};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};

/// The APIs that are tried besides [`COMMON_APIS`].
const OTHER_APIS: [ApiKey; 8] = [
    ApiKey::API_VERSIONS,
    ApiKey::CREATE_TOPICS,
    ApiKey::DELETE_TOPICS,
    ApiKey::DESCRIBE_CLUSTER,
    ApiKey::DESCRIBE_CONFIGS,
    ApiKey::DESCRIBE_GROUPS,
    ApiKey::DESCRIBE_TOPIC_PARTITIONS,
    ApiKey::LIST_GROUPS,
];

/// The limits of the search in one version.
#[derive(Clone, Copy)]
struct Round {
    beam_width: usize,
    /// The rest of a longer message counts as truncated.
    max_bytes: usize,
    max_steps: usize,
}

const PROBE: Round = Round { beam_width: 3, max_bytes: 96, max_steps: 2000 };
const FINAL: Round = Round { beam_width: 6, max_bytes: 512, max_steps: 12_000 };

/// The step between probed versions. Neighbouring versions differ by cheap deviations.
const PROBE_STRIDE: usize = 3;

/// The APIs in the final round, and the bits by which their probes may trail the best one.
const MAX_FINALISTS: usize = 3;
const MAX_LAG: f64 = 30.0;

/// What the search saves on each byte of a string, and the shortest run that counts as text.
const TEXT_BITS: f64 = 3.0;
const MIN_TEXT_BYTES: usize = 4;

/// A type that a response may have.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ResponseGuess {
    pub api: ApiKey,
    pub version: i16,
    /// The bits that its best reading saves over leaving the bytes unexplained, apart from text.
    pub gain: f64,
}

/// Returns the versions of `api`, or else of the APIs that explain `bytes` best, by falling gain.
pub(crate) fn guess_response(
    catalogue: &'static Catalogue,
    api: Option<ApiKey>,
    framing: Framing<'static>,
    bytes: &[u8],
) -> Vec<ResponseGuess> {
    let versions = |api| {
        let definition = catalogue.api(api, Direction::Response);
        definition.into_iter().flat_map(|definition| definition.ever.iter().rev())
    };
    let guess = |api, version, round: Round| {
        let subject = Subject::Message(DecodeAs::Responses { api, version }, framing);
        let bytes = bytes.get(..round.max_bytes).unwrap_or(bytes);
        let case = Case::new(catalogue, subject, bytes);
        let gain = case.gain(round.beam_width, &mut Budget(round.max_steps))?;
        Some(ResponseGuess { api, version, gain: gain - text_gain(bytes) })
    };
    let probe = |api| {
        let probed = versions(api).step_by(PROBE_STRIDE);
        ranked(probed.filter_map(|version| guess(api, version, PROBE))).first().copied()
    };
    // SyncGroup is little more than a bytes field, which holds anything.
    let likely = COMMON_APIS.into_iter().chain(OTHER_APIS).filter(|&api| api != ApiKey::SYNC_GROUP);
    let apis = match api {
        Some(api) => vec![api],
        None => finalists(&ranked(likely.filter_map(probe))),
    };
    let types = apis.into_iter().flat_map(|api| versions(api).map(move |version| (api, version)));
    ranked(types.filter_map(|(api, version)| guess(api, version, FINAL)))
}

/// Makes guesses of `repairs` if there is a `doubt` about the bytes or their type. What is a fault in
/// one version may be right in the real one.
pub(crate) fn as_guesses(repairs: Vec<Repair>, doubt: Option<Doubt>) -> Vec<Repair> {
    match doubt {
        Some(doubt) => repairs.into_iter().map(|repair| repair.doubted(doubt)).collect(),
        None => repairs,
    }
}

/// The gain of reading text as strings. Every protocol has those, so it is not evidence of Kafka.
fn text_gain(bytes: &[u8]) -> f64 {
    let runs = bytes.split(|byte| !matches!(byte, b' '..=b'~')).map(<[u8]>::len);
    TEXT_BITS * runs.filter(|&len| len >= MIN_TEXT_BYTES).sum::<usize>() as f64
}

fn ranked(guesses: impl Iterator<Item = ResponseGuess>) -> Vec<ResponseGuess> {
    let mut guesses = Vec::from_iter(guesses);
    guesses.sort_by(|one, other| other.gain.total_cmp(&one.gain));
    guesses
}

fn finalists(probes: &[ResponseGuess]) -> Vec<ApiKey> {
    let floor = probes.first().map_or(0.0, |best| best.gain.max(0.0)) - MAX_LAG;
    let close = probes.iter().take(MAX_FINALISTS).filter(|probe| probe.gain >= floor);
    close.map(|probe| probe.api).collect()
}
