//! Reads a Metadata response that lists a whole cluster. Its line has only counts, and every client that
//! asks gets the same large response, so equal ones are decoded once.

use foldhash::HashMap;
use parking_lot::Mutex;

use super::{
    digest::Digest,
    reader::{Messages, Paths},
};
use crate::analysis::model::ExchangeFields;
use crate::protocol::schema::{ApiKey, Direction};

/// A smaller response is decoded faster than it is looked up.
const MIN_SHARED_BYTES: u32 = 4 << 10;

/// The lengths of the arrays of each intact response, by its hash.
#[derive(Default)]
struct Listings(Mutex<HashMap<u64, Lengths>>);

type Lengths = Vec<(&'static str, usize)>;

/// Whether the exchange is a Metadata request that names no topic and gets no error.
pub(super) fn is_whole_cluster(row: ExchangeFields<'_>, request: &Digest) -> bool {
    row.exchange.api_key() == ApiKey::METADATA
        && request.is_whole
        && request.topics.is_empty()
        && row.index.errors(row.exchange).is_empty()
}

pub(super) fn read(messages: Messages<'_>, paths: Paths) -> Digest {
    let ExchangeFields { session, index, exchange } = messages.row;
    let decode = || messages.lengths(Direction::Response, paths);
    let is_shared = exchange.problems == 0
        && exchange
            .response
            .is_some_and(|it| it.is_fully_captured() && it.size >= MIN_SHARED_BYTES);
    let Some(hash) = is_shared.then(|| session.response_hash(exchange)).flatten() else {
        return decode();
    };
    let listings = session.derive(index, Listings::default);
    let known = || listings.0.lock();
    if let Some(lengths) = known().get(&hash).cloned() {
        return Digest { is_whole: true, lengths, ..Digest::default() };
    }
    let digest = decode();
    if digest.is_whole {
        known().insert(hash, digest.lengths.clone());
    }
    digest
}
