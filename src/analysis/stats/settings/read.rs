//! Reads the settings from the requests that state them.

use std::{
    collections::{BTreeSet, VecDeque},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet};

use super::{Choice, Config, Role, Stated};
use crate::analysis::history::{
    ExchangeFilter,
    fields::{Fields, fields},
    libraries::{Libraries, Library, settings::Setting},
    offsets::batches_of,
    periods::Period,
};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{
    ClientSoftware, Exchange, Index, PartitionReader, PartitionRules, Session,
};

/// From this version of Fetch, only the end of a request tells a follower from a consumer.
const FETCH_WITH_REPLICA_STATE: i16 = 15;

/// The session epoch with which a fetch closes its session.
const FINAL_EPOCH: i32 = -1;

/// One role of one client id on one connection.
pub(crate) struct ConnectionSettings<'a> {
    pub(crate) client_id: Option<&'a str>,
    pub(crate) role: Role,
    pub(crate) host: Option<IpAddr>,
    pub(crate) connection: u32,
    /// Whether the capture has the start of the connection.
    pub(crate) is_from_start: bool,
    pub(crate) config: Config,
}

#[derive(Default)]
struct Draft {
    config: Config,
    /// When the responses to the Produce requests in flight began.
    pending: VecDeque<i64>,
}

/// What each connection stated, in the order of their first requests.
pub(crate) fn connection_settings<'a>(
    session: &'a Session,
    index: &'a Index,
    keep: ExchangeFilter<'_>,
) -> Vec<ConnectionSettings<'a>> {
    let counted = session.counting_once(index, keep);
    let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
    let mut reader = PartitionReader::new(session, rules);
    let mut drafts: HashMap<_, Draft> = HashMap::default();
    let mut mechanisms: HashMap<u32, Choice> = HashMap::default();
    for exchange in index.exchanges().filter(|it| it.request.is_some() && it.api.is_some()) {
        // Like the software, the mechanism belongs to all exchanges of its connection.
        if exchange.api_key() == ApiKey::SASL_HANDSHAKE
            && let Some(request) = fields(session, &exchange, Direction::Request)
            && let Some(mechanism) = request.text("Mechanism")
        {
            mechanisms.insert(exchange.connection, Choice::of(Some(mechanism)));
        }
        let Some(exchange) = counted(exchange) else { continue };
        let role = read_role(&mut reader, &exchange);
        let draft = drafts.entry((exchange.connection, exchange.client_id, role)).or_default();
        draft.config.exchanges.push(exchange.n);
        let sent = Period::at(exchange.time());
        draft.config.period = Some(draft.config.period.map_or(sent, |it| it.union(sent)));
        match (role, exchange.api_key()) {
            (Role::Other, _) => {}
            (Role::Consumer, api) => draft.config.read_fetch(api, &reader),
            (Role::Producer, ApiKey::PRODUCE) => draft.read_produce(&reader, &exchange),
            (Role::Producer | Role::Member, api) => {
                if let Some(request) = fields(session, &exchange, Direction::Request) {
                    let is_whole = exchange.request.is_some_and(|it| it.is_fully_captured());
                    draft.config.read_coordinated(api, &request, is_whole);
                }
            }
        }
    }

    let software = ClientSoftware::of(session, index);
    let libraries = Libraries::of(session, index);
    let (mut all, mut with_role, mut stating) =
        (Vec::new(), HashSet::default(), HashSet::default());
    for ((connection, client_id, role), Draft { mut config, .. }) in drafts {
        let (client_id, host) =
            (client_id.map(|id| index.name(id)), index.client_address(connection));
        config.hosts.extend(host);
        config.library = Some(libraries.get(connection)).filter(|&it| it != Library::Unknown);
        // A snap length may have cut the version off.
        if let Some(software) = software.get(connection).filter(|it| !it.version.is_empty()) {
            config.choose(Setting::Software, Choice::of(Some(&software.to_string())));
        }
        if let Some(mechanism) = mechanisms.get(&connection) {
            config.choose(Setting::SaslMechanism, mechanism.clone());
        }
        if role != Role::Other {
            with_role.insert((client_id, host));
        } else if !config.stated.is_empty() {
            stating.insert((client_id, host));
        }
        let is_from_start = index.connection(connection).is_some_and(|it| it.from_start);
        all.push(ConnectionSettings { client_id, role, host, connection, is_from_start, config });
    }
    all.retain(|it| {
        let client = (it.client_id, it.host);
        it.role != Role::Other || stating.contains(&client) && !with_role.contains(&client)
    });
    all.sort_by_key(|it| it.config.exchanges.first().copied());
    all
}

/// The role in which the request was sent. If it has partitions, they are then in `reader`.
fn read_role(reader: &mut PartitionReader<'_>, exchange: &Exchange) -> Role {
    match exchange.api_key() {
        ApiKey::PRODUCE => {
            reader.read(exchange, Direction::Request);
            Role::Producer
        }
        ApiKey::INIT_PRODUCER_ID => Role::Producer,
        ApiKey::FETCH | ApiKey::SHARE_FETCH => {
            let may_hide_replica = exchange.api.is_some_and(|(_, v)| v >= FETCH_WITH_REPLICA_STATE)
                && exchange.request.is_some_and(|request| !request.is_fully_captured());
            let body = reader.read(exchange, Direction::Request);
            let is_consumer = body.replica_id.is_none() && body.max_wait_ms.is_some();
            if is_consumer && !may_hide_replica { Role::Consumer } else { Role::Other }
        }
        ApiKey::JOIN_GROUP
        | ApiKey::HEARTBEAT
        | ApiKey::CONSUMER_GROUP_HEARTBEAT
        | ApiKey::STREAMS_GROUP_HEARTBEAT
        | ApiKey::SHARE_GROUP_HEARTBEAT => Role::Member,
        _ => Role::Other,
    }
}

impl Draft {
    fn read_produce(&mut self, reader: &PartitionReader<'_>, exchange: &Exchange) {
        let (config, body) = (&mut self.config, &reader.body);
        if let Some(acks) = body.acks {
            let name = if acks == -1 { "all".into() } else { acks.to_string().into() };
            config.choose(Setting::Acks, Choice::Name(name));
        }
        config.measure(Setting::ProduceTimeout, body.timeout_ms);
        for batch in body.rows.iter().flat_map(|row| batches_of(reader, row, false)) {
            let is_idempotent = batch.header.batch.is_some_and(|it| it.producer_id >= 0);
            config.choose(Setting::Idempotence, Choice::Flag(is_idempotent));
            config.codecs.insert(batch.header.attributes.codec().map_or("none", |it| it.name()));
            if batch.header.count().is_some() || batch.bytes.is_some() {
                config.batches.add_batch(&batch, None);
            }
        }
        // A request without a captured response may have been given up, and so does not count.
        if let Some(response) = exchange.response {
            let n_answered = self.pending.partition_point(|&time| time <= exchange.time());
            self.pending.drain(..n_answered);
            self.pending.push_back(response.time);
            config.max_in_flight = config.max_in_flight.max(self.pending.len());
        }
    }
}

impl Config {
    fn read_fetch(&mut self, api: ApiKey, reader: &PartitionReader<'_>) {
        let body = &reader.body;
        // A fetch that only closes its session, or only acknowledges records, has made-up limits.
        let is_closing = body.session_epoch == Some(FINAL_EPOCH) && body.session_id != Some(0);
        let may_only_acknowledge = api == ApiKey::SHARE_FETCH && body.max_bytes.is_none();
        if is_closing || may_only_acknowledge || body.max_bytes == Some(0) {
            return;
        }
        if body.isolation_level.is_some() {
            let level =
                if body.is_read_committed() { "read_committed" } else { "read_uncommitted" };
            self.choose(Setting::IsolationLevel, Choice::Name(level.into()));
        }
        self.measure(Setting::FetchMaxWait, body.max_wait_ms);
        self.measure(Setting::FetchMinBytes, body.min_bytes);
        self.measure(Setting::FetchMaxBytes, body.max_bytes);
        for limit in body.rows.iter().filter_map(|row| row.max_bytes).filter(|&limit| limit > 0) {
            self.measure(Setting::PartitionMaxBytes, Some(limit.into()));
        }
        if body.rack.is_some() {
            self.choose(Setting::Rack, Choice::of(body.rack.as_deref()));
        }
    }

    /// Reads a request to the coordinator of a transaction or a group.
    fn read_coordinated(&mut self, api: ApiKey, request: &Fields, is_whole: bool) {
        let protocol = match api {
            ApiKey::INIT_PRODUCER_ID => {
                // Without a transactional id, the timeout is a placeholder.
                if request.text("TransactionalId").is_some() {
                    self.measure(Setting::TransactionTimeout, request.int("TransactionTimeoutMs"));
                }
                return;
            }
            ApiKey::CONSUMER_GROUP_HEARTBEAT => "consumer",
            ApiKey::STREAMS_GROUP_HEARTBEAT => "streams",
            ApiKey::SHARE_GROUP_HEARTBEAT => "share",
            _ => "classic",
        };
        self.choose(Setting::GroupProtocol, Choice::Name(protocol.into()));
        self.measure(Setting::SessionTimeout, request.int("SessionTimeoutMs"));
        // The members of other groups, such as Connect's workers, neither poll nor assign partitions.
        if api != ApiKey::JOIN_GROUP || request.text("ProtocolType") == Some("consumer") {
            self.measure(Setting::RebalanceTimeout, request.int("RebalanceTimeoutMs"));
            let names = Vec::from_iter(request.rows("Protocols").filter_map(|it| it.text("Name")));
            if is_whole && !names.is_empty() {
                self.choose(Setting::Assignors, Choice::Name(names.join(",").into()));
            }
        }
        if request.has("GroupInstanceId") {
            self.choose(Setting::InstanceId, Choice::of(request.text("GroupInstanceId")));
        }
        // In the heartbeats of the newer protocols, null means unchanged, except when the member joins.
        let is_joining = request.int("MemberEpoch") == Some(0);
        for (setting, field) in
            [(Setting::InstanceId, "InstanceId"), (Setting::RemoteAssignor, "ServerAssignor")]
        {
            if request.text(field).is_some() || is_joining && request.has(field) {
                self.choose(setting, Choice::of(request.text(field)));
            }
        }
    }

    /// Notes a number, unless it is negative and so stands for none.
    fn measure(&mut self, setting: Setting, value: Option<i64>) {
        if let Some(n @ 0..) = value {
            self.state(setting, Stated::Range { min: n, max: n });
        }
    }

    fn choose(&mut self, setting: Setting, choice: Choice) {
        let stated = self.stated.entry(setting).or_insert(Stated::Choices(BTreeSet::new()));
        if let Stated::Choices(choices) = stated {
            choices.insert(choice);
        }
    }
}
