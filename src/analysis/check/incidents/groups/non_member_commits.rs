//! `non-member-commits`: a consumer that never joined commits under the id of an active group. A
//! coordinator accepts a commit without a generation only while the group is empty.

use std::collections::{BTreeMap, HashMap, HashSet};

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        requests::wording::clients,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::defaults::FETCH_MAX_WAIT;
use crate::protocol::event::{MILLISECOND, Text, counted, duration};
use crate::protocol::schema::{ApiKey, error_codes::UNKNOWN_MEMBER_ID};
use crate::source::session::Exchange;

/// The APIs that only a member of a group uses.
const MEMBERSHIP_APIS: [ApiKey; 6] = [
    ApiKey::JOIN_GROUP,
    ApiKey::SYNC_GROUP,
    ApiKey::HEARTBEAT,
    ApiKey::LEAVE_GROUP,
    ApiKey::CONSUMER_GROUP_HEARTBEAT,
    ApiKey::STREAMS_GROUP_HEARTBEAT,
];

/// An evicted member stops fetching within this time: twice `fetch.max.wait.ms`.
const LAST_FETCH: i64 = 2 * FETCH_MAX_WAIT;

/// The index of a cluster, and a client of that cluster.
type Client<'a> = (usize, ClientKey<'a>);

/// The refused commits of each client, by cluster index and group id.
type Refusals<'a> = BTreeMap<(usize, String), BTreeMap<Client<'a>, Vec<Exchange>>>;

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let refusals = refusals(traffic);
    if refusals.is_empty() {
        return Vec::new();
    }
    let mut member_connections = HashSet::new();
    let mut member_clients = HashSet::new();
    for exchange in MEMBERSHIP_APIS.iter().flat_map(|&api| traffic.of_api(api)) {
        member_connections.insert(exchange.connection);
        member_clients.insert(client(traffic, &exchange));
    }
    let fetches = traffic.of_api(ApiKey::FETCH);
    let last_fetches: HashMap<Client<'_>, i64> =
        fetches.map(|fetch| (client(traffic, &fetch), fetch.time())).collect();
    // An evicted member also commits without a generation, but it stops reading and then rejoins.
    // If members share the client's id and host, later fetches may be theirs, so the refused
    // commits themselves must go on for longer than an evicted member would.
    let is_outsider = |(client, commits): &(Client<'_>, Vec<Exchange>)| {
        let Some((first, last)) = commits.first().zip(commits.last()) else {
            return false;
        };
        let reads_on = |time: &i64| time - first.time() > LAST_FETCH;
        last_fetches.get(client).is_some_and(reads_on)
            && !commits.iter().any(|commit| member_connections.contains(&commit.connection))
            && (!member_clients.contains(client) || last.time() - first.time() > LAST_FETCH)
    };
    let incidents = refusals.into_iter().filter_map(|((_, group), by_client)| {
        let outsiders = by_client.into_iter().filter(is_outsider);
        let commits: Vec<_> = outsiders.flat_map(|(_, commits)| commits).collect();
        incident(traffic, group, &commits)
    });
    incidents.collect()
}

fn refusals<'a>(traffic: &Traffic<'a>) -> Refusals<'a> {
    let mut refusals = Refusals::new();
    let commits = traffic.of_api(ApiKey::OFFSET_COMMIT);
    for commit in
        commits.filter(|commit| traffic.index.sent_errors(commit).contains(&UNKNOWN_MEMBER_ID))
    {
        if let Some(request) = traffic.request(&commit)
            && let Some(group) = request.text("GroupId")
            && request.int("GenerationIdOrMemberEpoch").is_none_or(|generation| generation < 0)
            && let member_id = request.text("MemberId").unwrap_or_default()
            && !traffic.history.offsets().is_member_id(group, member_id)
        {
            let cluster = traffic.history.topology.cluster_of(&commit);
            let by_client = refusals.entry((cluster, group.to_owned())).or_default();
            by_client.entry(client(traffic, &commit)).or_default().push(commit);
        }
    }
    refusals
}

fn client<'a>(traffic: &Traffic<'a>, exchange: &Exchange) -> Client<'a> {
    (traffic.history.topology.cluster_of(exchange), traffic.client(exchange))
}

fn incident(traffic: &Traffic<'_>, group: String, commits: &[Exchange]) -> Option<Incident> {
    let times = || commits.iter().map(Exchange::time);
    let span = times().max()? - times().min()?;
    let library = traffic.library(commits.iter().map(|commit| commit.connection));
    let subject = Text::named("group", &group);
    let mut scope = traffic.scope(commits);
    scope.groups.insert(group);
    let over = (span > 0).then(|| format!(" in {}", duration(span)));
    let cite = |commit| {
        let field = FieldRef::request(&["GenerationIdOrMemberEpoch", "GroupId"]);
        Evidence::field(commit, field, "no generation, refused with UNKNOWN_MEMBER_ID".to_owned())
    };
    Some(Incident {
        summary: format!(
            "{} committed offsets without joining the group, which has active members. The \
             coordinator refused {}{} with UNKNOWN_MEMBER_ID, so that progress is not saved",
            clients(commits.iter().map(|commit| traffic.client(commit))),
            counted(commits.len(), "commit"),
            over.unwrap_or_default(),
        ),
        advice: format!(
            "give a consumer that assigns its own partitions its own group{}, or let it subscribe \
             and join this one",
            library.mention(" with ", Setting::GroupId),
        ),
        scope,
        figures: vec![
            (Figure::FailedRequests, commits.len() as i64),
            (Figure::DurationMs, span / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::NonMemberCommits, subject, commits.iter().map(cite).collect())
    })
}
