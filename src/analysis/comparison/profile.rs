//! Sums up the traffic of one side by client id, host and API.

use std::{collections::BTreeMap, net::IpAddr};

use foldhash::{HashMap, HashSet};

use crate::analysis::check::Entry;
use crate::analysis::history::{
    ExchangeFilter, libraries::settings::Setting, periods::Period, waits::is_intended_wait,
};
use crate::analysis::stats::{
    Losses, failures,
    settings::{Stated, settings_by_host},
};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index, Session};

/// The number of equal parts of a period, whose rates show how much a rate varies by itself.
pub(super) const N_SLICES: usize = 6;

/// The exchanges of a capture that `keep` selects and that begin in `period`.
#[derive(Clone, Copy)]
pub(crate) struct Side<'a> {
    pub(crate) session: &'a Session,
    pub(crate) index: &'a Index,
    pub(crate) keep: ExchangeFilter<'a>,
    pub(crate) period: Period,
    /// The result of `check` with all occurrences, which may lie outside the period.
    pub(crate) entries: &'a [Entry],
}

/// Something that a client states in its requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Aspect {
    Setting(Setting),
    Version(ApiKey),
}

pub(super) struct Profile<'a> {
    pub(super) period: Period,
    /// Sorted by client id, host and API.
    pub(super) usages: Vec<Usage<'a>>,
    pub(super) statements: Vec<Statement<'a>>,
    /// Those of all exchanges in the period, whatever the filter.
    pub(super) client_ids: HashSet<&'a str>,
    /// The share of the exchanges that lack bytes or their response.
    pub(super) incomplete_share: f64,
}

/// The requests of one API from one client id on one host.
pub(super) struct Usage<'a> {
    /// Empty if it is null.
    pub(super) client_id: &'a str,
    pub(super) host: Option<IpAddr>,
    pub(super) api: ApiKey,
    pub(super) exchanges: Vec<u32>,
    pub(super) slices: [Slice; N_SLICES],
    /// In nanoseconds, without intended waits.
    pub(super) latencies: Vec<i64>,
    /// Each error code with the number of its exchange.
    pub(super) errors: Vec<(i16, u32)>,
    pub(super) is_partial: bool,
    versions: (i16, i16),
}

#[derive(Clone, Copy, Default)]
pub(super) struct Slice {
    pub(super) requests: u64,
    pub(super) bytes: u64,
    pub(super) errors: u64,
}

/// What one client id states on one host.
pub(super) struct Statement<'a> {
    pub(super) client_id: &'a str,
    pub(super) host: Option<IpAddr>,
    pub(super) aspect: Aspect,
    pub(super) value: Stated,
}

impl<'a> Profile<'a> {
    pub(super) fn of(side: Side<'a>) -> Profile<'a> {
        let Side { session, index, period, .. } = side;
        let keep = |exchange: &Exchange| period.contains(exchange.time()) && (side.keep)(exchange);
        let usages = usages(Side { keep: &keep, ..side }, index);
        let mut statements = Vec::new();
        // A client tries its newest version of ApiVersions first, and then the broker's.
        for usage in usages.iter().filter(|usage| usage.api != ApiKey::API_VERSIONS) {
            let Usage { client_id, host, api, versions: (min, max), .. } = *usage;
            let value = Stated::Range { min: min.into(), max: max.into() };
            statements.push(Statement { client_id, host, aspect: Aspect::Version(api), value });
        }
        for ((client_id, _), hosts) in settings_by_host(session, index, &keep) {
            let client_id = client_id.unwrap_or_default();
            for (host, config) in hosts {
                statements.extend(config.stated.into_iter().map(|(setting, value)| Statement {
                    client_id,
                    host,
                    aspect: Aspect::Setting(setting),
                    value,
                }));
            }
        }
        let (mut ids, mut n_selected, mut n_incomplete) = (HashSet::default(), 0_u32, 0);
        for exchange in index.exchanges().filter(|exchange| period.contains(exchange.time())) {
            ids.insert(exchange.client_id);
            if (side.keep)(&exchange) {
                let is_unanswered = exchange.answered && exchange.response.is_none();
                n_selected += 1;
                n_incomplete += u32::from(is_unanswered || !exchange.is_fully_captured());
            }
        }
        let client_ids = ids.into_iter().flatten().map(|id| index.name(id)).collect();
        let incomplete_share = f64::from(n_incomplete) / f64::from(n_selected.max(1));
        Profile { period, usages, statements, client_ids, incomplete_share }
    }

    pub(super) fn n_exchanges(&self) -> usize {
        self.usages.iter().map(|usage| usage.exchanges.len()).sum()
    }
}

/// A response without its request shows neither its client id nor its API, and is left out.
fn usages<'a>(Side { session, keep, period, .. }: Side<'_>, index: &'a Index) -> Vec<Usage<'a>> {
    let (counted, losses) = (session.counting_once(index, keep), Losses::of(index));
    let slice_length = period.length() / N_SLICES as i64 + 1;
    let mut usages = HashMap::default();
    for exchange in index.exchanges().filter_map(counted) {
        let Some(((_, version), request)) = exchange.api.zip(exchange.request) else { continue };
        let (host, api) = (index.client_address(exchange.connection), exchange.api_key());
        let usage = usages.entry((exchange.client_id, host, api)).or_insert_with(|| Usage {
            client_id: exchange.client_id.map_or("", |id| index.name(id)),
            host,
            api,
            exchanges: Vec::new(),
            slices: Default::default(),
            latencies: Vec::new(),
            errors: Vec::new(),
            is_partial: false,
            versions: (version, version),
        });
        usage.exchanges.push(exchange.n);
        usage.versions = (usage.versions.0.min(version), usage.versions.1.max(version));
        usage.is_partial |= losses.of_exchange(&exchange).exchanges.is_partial();
        if !is_intended_wait(session, &exchange) {
            usage.latencies.extend(exchange.latency());
        }
        let n_errors = usage.errors.len();
        usage.errors.extend(failures(index, &exchange).map(|code| (code, exchange.n)));
        if let Some(slice) =
            usage.slices.get_mut(((exchange.time() - period.start) / slice_length) as usize)
        {
            slice.requests += 1;
            slice.bytes += u64::from(request.size);
            slice.bytes += exchange.response.map_or(0, |response| response.size.into());
            slice.errors += u64::from(usage.errors.len() > n_errors);
        }
    }
    let mut usages = Vec::from_iter(usages.into_values());
    usages.sort_by_key(|usage| (usage.client_id, usage.host, usage.api));
    usages
}

/// Some usages of each side.
pub(super) type Usages<'u> = [Vec<&'u Usage<'u>>; 2];

/// Splits `usages` by a key.
pub(super) fn grouped<'u, K: Ord>(
    usages: &Usages<'u>,
    key: impl Fn(&'u Usage<'u>) -> K,
) -> BTreeMap<K, Usages<'u>> {
    let mut groups: BTreeMap<K, Usages<'u>> = BTreeMap::new();
    let [before, after] = usages;
    for &usage in before {
        let [own, _] = groups.entry(key(usage)).or_default();
        own.push(usage);
    }
    for &usage in after {
        let [_, own] = groups.entry(key(usage)).or_default();
        own.push(usage);
    }
    groups
}

pub(super) fn exchanges(usages: &Usages<'_>) -> [Vec<u32>; 2] {
    usages.each_ref().map(|side| side.iter().flat_map(|it| &it.exchanges).copied().collect())
}
