//! Finds the versions, settings and codecs that a client has replaced.
//!
//! A value belongs to a connection. The time of a comparison is seldom that of the restart, so a side
//! may have both values, and a host may run two programs with one client id.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::HashMap;

use super::{
    change::{Aspect, Change, Stage, What, When},
    generated_ids::ClientNames,
    profile::{Profile, Usages, exchanges, grouped, hosts, joined},
    side::{Side, is_one_capture},
    variation::MIN_EVENTS,
};
use crate::analysis::history::{
    libraries::{Library, settings::Setting},
    periods::Period,
};
use crate::analysis::stats::settings::{
    Choice, Config, ConnectionSettings, Stated, connection_settings,
};
use crate::protocol::schema::ApiKey;

/// The most old values of one host that are tried.
const MAX_VARIANTS: usize = 8;

type Host = Option<IpAddr>;

/// What one connection states of one aspect on one side.
#[derive(Clone)]
struct Statement {
    value: Stated,
    connection: u32,
    host: Host,
    /// Whether the capture has the start of the connection.
    is_from_start: bool,
    requests: Period,
    library: Library,
}

/// The statements of each side, in the order of their first requests.
type Statements = [Vec<Statement>; 2];

/// The changed versions and settings. The clients that made the same changes share a row.
pub(super) fn changes<'u>(
    profiles: &'u [Profile<'u>; 2],
    all: &Usages<'u>,
    names: &'u ClientNames<'_>,
) -> Vec<Change> {
    let mut stated: BTreeMap<(&str, Aspect), BTreeMap<Host, Statements>> = BTreeMap::new();
    for side in When::BOTH {
        let profile = side.of(profiles);
        let mut statements = Vec::from_iter(versions(profile).chain(settings(profile.side)));
        statements.sort_by_key(|(_, it)| (it.requests, it.connection));
        for ((id, host, aspect), statement) in statements {
            let hosts = stated.entry((names.of(id), aspect)).or_default();
            side.of_mut(hosts.entry(host).or_default()).push(statement);
        }
    }
    let usages = grouped(all, |usage| (names.of(usage.client_id), usage.host));
    let sides = profiles.each_ref().map(|profile| profile.side);
    let mut changed: BTreeMap<_, BTreeSet<(&str, Host)>> = BTreeMap::new();
    for (&(id, aspect), hosts) in &stated {
        let is_present =
            |side: When, host| usages.get(&(id, host)).is_some_and(|it| !side.of(it).is_empty());
        if let Some((values, hosts)) = (Comparison { aspect, sides }).of_client(hosts, is_present) {
            changed
                .entry((aspect, values))
                .or_default()
                .extend(hosts.into_iter().map(|host| (id, host)));
        }
    }
    let mut rows: BTreeMap<Vec<&str>, (Vec<_>, BTreeSet<_>)> = BTreeMap::new();
    for (item, clients) in changed {
        let mut ids = Vec::from_iter(clients.iter().map(|&(id, _)| id));
        ids.dedup();
        let (items, all_clients) = rows.entry(ids).or_default();
        items.push(item);
        all_clients.extend(clients);
    }
    let mut changes = Vec::from_iter(rows.into_iter().map(|(ids, (items, clients))| {
        let own = joined(clients.iter().filter_map(|client| usages.get(client)));
        Change {
            clients: ids.into_iter().map(str::to_owned).collect(),
            hosts: hosts(&own),
            exchanges: exchanges(&own),
            ..Change::new(Stage::Clients, What::Configuration(items))
        }
    }));
    changes.sort_by_key(|it| Reverse(it.hosts.len()));
    changes
}

fn versions<'u>(
    profile: &'u Profile<'u>,
) -> impl Iterator<Item = ((&'u str, Host, Aspect), Statement)> {
    // A client tries its newest version of ApiVersions first, and then the broker's.
    let usages = profile.usages.iter().filter(|usage| usage.api != ApiKey::API_VERSIONS);
    usages.flat_map(|usage| {
        let mut connections: HashMap<u32, Statement> = HashMap::default();
        for exchange in
            usage.exchanges.iter().filter_map(|&n| profile.side.index.exchange(n as usize))
        {
            let (connection, requests) = (exchange.connection, Period::at(exchange.time()));
            let version = exchange.api.map_or(0, |(_, version)| version.into());
            let value = Stated::Range { min: version, max: version };
            let new = || Statement {
                value: value.clone(),
                connection,
                host: usage.host,
                is_from_start: false,
                requests,
                library: Library::Other,
            };
            let statement = connections.entry(connection).or_insert_with(new);
            statement.requests = statement.requests.union(requests);
            statement.value.add(value);
        }
        let key = (usage.client_id, usage.host, Aspect::Version(usage.api));
        connections.into_values().map(move |statement| (key, statement))
    })
}

fn settings<'u>(side: Side<'u>) -> impl Iterator<Item = ((&'u str, Host, Aspect), Statement)> {
    let connections = connection_settings(side.session, side.index, &|it| side.has(it));
    connections.into_iter().flat_map(
        move |ConnectionSettings { client_id, host, connection, is_from_start, config, .. }| {
            let codec = codec(&config).map(|codec| (Setting::Compression, codec));
            let (requests, library) =
                (config.period.unwrap_or(side.period), config.library.unwrap_or(Library::Unknown));
            config.stated.into_iter().chain(codec).map(move |(setting, value)| {
                let key = (client_id.unwrap_or_default(), host, Aspect::Setting(setting));
                (key, Statement { value, connection, host, is_from_start, requests, library })
            })
        },
    )
}

/// A batch that would not shrink is sent uncompressed with any codec, so a few of those show nothing.
fn codec(Config { codecs, batches, .. }: &Config) -> Option<Stated> {
    let name = |&name: &&'static str| Choice::Name(name.into());
    let used = BTreeSet::from_iter(codecs.iter().filter(|&&it| it != "none").map(name));
    if used.is_empty() {
        return (batches.n_batches >= MIN_EVENTS)
            .then(|| Stated::Choices(codecs.iter().map(name).collect()));
    }
    Some(Stated::Choices(used))
}

struct Comparison<'a> {
    aspect: Aspect,
    sides: [Side<'a>; 2],
}

impl Comparison<'_> {
    /// The old and new values of the hosts that changed, and those hosts. A new host has changed if it
    /// states a value that no host did. What only one side shows is no difference.
    fn of_client(
        &self,
        hosts: &BTreeMap<Host, Statements>,
        is_present: impl Fn(When, Host) -> bool,
    ) -> Option<([Stated; 2], Vec<Host>)> {
        let firsts =
            || hosts.iter().filter_map(|(&host, [before, _])| Some((host, &before.first()?.value)));
        // The hosts that were replaced tell the old value of a new one.
        let replaced = firsts().filter(|&(host, _)| !is_present(When::After, host));
        let usual = merged(replaced.map(|it| it.1)).or_else(|| merged(firsts().map(|it| it.1)))?;
        let earlier = hosts.values().flat_map(|[before, _]| before);
        let earlier = BTreeMap::from_iter(earlier.map(|statement| (&statement.value, statement)));
        let changed =
            Vec::from_iter(hosts.iter().filter_map(|(&host, statements @ [_, after])| {
                if is_present(When::Before, host) {
                    return self.of_host(statements).map(|[old, new]| (host, old, new));
                }
                let new = after.last().filter(|new| !earlier.contains_key(&new.value))?;
                let mut nearest = earlier.values().take(MAX_VARIANTS * MAX_VARIANTS);
                nearest.all(|old| self.differ(old, new)).then_some((host, &usual, &new.value))
            }));
        if changed.is_empty() {
            return self.of_rollout(hosts);
        }
        let values =
            [merged(changed.iter().map(|it| it.1))?, merged(changed.iter().map(|it| it.2))?];
        Some((values, changed.iter().map(|it| it.0).collect()))
    }

    /// The change of all hosts together, as when the first new one came shortly before the time.
    fn of_rollout(&self, hosts: &BTreeMap<Host, Statements>) -> Option<([Stated; 2], Vec<Host>)> {
        let all = When::BOTH.map(|side| {
            let mut all = Vec::from_iter(hosts.values().flat_map(|it| side.of(it)).cloned());
            all.sort_by_key(|it| (it.requests, it.connection));
            all
        });
        let values @ [_, new] = self.of_host(&all)?;
        // A program that has long run beside another only shares its client id.
        let period = When::Before.pick(self.sides).period;
        let is_early = |it: &Statement| it.requests.start < period.start.midpoint(period.end);
        if When::Before.of(&all).iter().any(|it| it.value.overlaps(new) && is_early(it)) {
            return None;
        }
        let has_new =
            |[_, after]: &Statements| after.last().is_some_and(|it| it.value.overlaps(new));
        let hosts = hosts.iter().filter(|(_, own)| has_new(own)).map(|(&host, _)| host);
        Some((values.map(Stated::clone), hosts.collect()))
    }

    /// The first value that the last one has replaced, and that one.
    fn of_host<'s>(&self, statements @ [before, after]: &'s Statements) -> Option<[&'s Stated; 2]> {
        let new = after.last()?;
        let mut seen = BTreeSet::new();
        let distinct = before.iter().filter(|it| seen.insert(&it.value)).take(MAX_VARIANTS);
        let mut others = distinct.filter(|old| self.differ(old, new));
        let old = others.find(|old| self.is_replaced(old, new, statements))?;
        Some([&old.value, &new.value])
    }

    /// Whether the value of `new` was not there from the start, and has outlasted that of `old` by more
    /// than they were used together.
    fn is_replaced(&self, old: &Statement, new: &Statement, statements: &Statements) -> bool {
        let [before, after] = statements;
        let like = |model: &Statement, it: &Statement| !self.differ(model, it);
        if !is_one_capture(&self.sides) {
            return !before.iter().any(|it| like(new, it)) && !after.iter().any(|it| like(old, it));
        }
        let [side, later] = self.sides;
        let all = || statements.iter().flatten();
        let Some(first) = all().find(|it| like(new, it)) else { return false };
        let is_new_program = first.connection != old.connection;
        if is_new_program && side.lifetime(first.connection).start < side.period.start
            || !is_new_program && self.varies_by_itself(new)
        {
            return false;
        }
        // Some settings are only in the first requests of a connection.
        let last_use = |it: &Statement| match side.index.timeline(it.connection) {
            Some(tcp) if is_new_program => tcp.end.min(later.period.end),
            _ => it.requests.end,
        };
        let [old_end, new_end] =
            [old, new].map(|model| all().filter(|it| like(model, it)).map(last_use).max());
        old_end.zip(new_end).is_some_and(|(old, new)| new - old > old - first.requests.start)
    }

    fn varies_by_itself(&self, statement: &Statement) -> bool {
        let Aspect::Setting(setting) = self.aspect else { return false };
        setting == Setting::Compression || statement.library.derives(setting)
    }

    fn differ(&self, one: &Statement, other: &Statement) -> bool {
        let Aspect::Setting(setting) = self.aspect else {
            return !one.value.overlaps(&other.value);
        };
        let is_doubled = |it: &Statement, base: &Statement| {
            // A program starts with the value that was set.
            it.library.may_double(setting)
                && (it.host == base.host || !it.is_from_start)
                && it.value.halves().any(|half| half.overlaps(&base.value))
        };
        !one.value.overlaps(&other.value)
            && one.value.differs_from(&other.value, setting)
            && !is_doubled(one, other)
            && !is_doubled(other, one)
    }
}

fn merged<'s>(values: impl Iterator<Item = &'s Stated>) -> Option<Stated> {
    values.cloned().reduce(|mut all, value| {
        all.add(value);
        all
    })
}
