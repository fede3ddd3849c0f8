//! The table of what each API's line of `info` says was asked and answered.

use super::{
    digest::{Datum, Digest, Field},
    phrases::{MAX_LISTED, amount, joined, listed, numbered, partitions, subjects, subjects_at},
};
use crate::protocol::event::{MILLISECOND, Role, counted, duration};
use crate::protocol::schema::ApiKey;

/// The two messages of an exchange.
#[derive(Clone, Copy)]
pub(super) struct Sides<'a> {
    pub request: &'a Digest,
    pub response: &'a Digest,
    /// The records in both.
    pub n_records: u32,
}

type Phrase = fn(Sides<'_>) -> String;

/// The phrases for a whole request of `api`, and for a whole response without an error.
pub(super) fn wording(api: ApiKey) -> (Phrase, Phrase) {
    let nothing: Phrase = |_| String::new();
    match api.name().unwrap_or_default() {
        "Produce" => (produce, produced),
        "Fetch" => (fetch, fetched),
        "ListOffsets" => (list_offsets, listed_offsets),
        "Metadata" => (metadata, cluster),
        "OffsetCommit" | "TxnOffsetCommit" => (commit, nothing),
        "OffsetFetch" => (|it| groups(it.request), committed),
        "FindCoordinator" => (find_coordinator, coordinators),
        "JoinGroup" => (|it| groups(it.request), generation),
        "SyncGroup" => (group_and_generation, assignment),
        "Heartbeat" => (group_and_generation, nothing),
        "LeaveGroup" => (leave, nothing),
        "ConsumerGroupHeartbeat" | "ShareGroupHeartbeat" | "StreamsGroupHeartbeat" => {
            (member_heartbeat, member_epoch)
        }
        "ShareFetch" => (|it| about_group(it.request, acknowledged(it.request)), fetched),
        "ShareAcknowledge" => (|it| about_group(it.request, acknowledged(it.request)), nothing),
        "InitProducerId" => (|it| it.request.text("TransactionalId").to_owned(), producer),
        "AddPartitionsToTxn" | "AddOffsetsToTxn" => (add_to_transaction, nothing),
        "EndTxn" => (end_transaction, nothing),
        "CreateTopics" => (|it| topic_sizes(it.request, "NumPartitions"), nothing),
        "CreatePartitions" => (|it| topic_sizes(it.request, "Count"), nothing),
        "DeleteRecords" => (|it| subjects_at(it.request, "before", "Offset"), nothing),
        "DescribeConfigs" => (|it| resources(it.request), configs),
        "AlterConfigs" | "IncrementalAlterConfigs" => (alter_configs, nothing),
        "ApiVersions" => (software, |it| amount(it.response.len("ApiKeys").unwrap_or(0), "API")),
        "SaslHandshake" => (|it| it.request.text("Mechanism").to_owned(), nothing),
        "SaslAuthenticate" => (|_| "SASL token".to_owned(), session),
        _ => (general_request, general_response),
    }
}

fn produce(Sides { request, n_records, .. }: Sides<'_>) -> String {
    joined(": ", [subjects(request), amount(n_records as usize, "record")])
}

fn produced(Sides { response, .. }: Sides<'_>) -> String {
    numbered("offset", response.int("BaseOffset").filter(|_| response.partitions.len() == 1))
}

fn fetch(Sides { request, .. }: Sides<'_>) -> String {
    let replica = numbered("replica", request.int("ReplicaId"));
    match subjects_at(request, "from", "FetchOffset") {
        // An incremental fetch names only the partitions that have changed.
        none if none.is_empty() => joined(": ", [replica, "no partition changed".to_owned()]),
        wanted => joined(": ", [replica, wanted]),
    }
}

/// The records, after their partitions unless the request names just those.
fn fetched(Sides { request, response, n_records }: Sides<'_>) -> String {
    let filled = Vec::from_iter(response.partitions.iter().copied().filter(|it| it.has_records));
    let source = Some(partitions(response, &filled)).filter(|it| *it != subjects(request));
    joined(": ", [source.unwrap_or_default(), amount(n_records as usize, "record")])
}

fn list_offsets(Sides { request, .. }: Sides<'_>) -> String {
    let mut times = request.ints("Timestamp");
    let first = times.next().filter(|first| times.all(|other| other == *first));
    // Only the first few times are known.
    let first = first.filter(|_| request.ints("Timestamp").count() == request.partitions.len());
    let time = first.map(|(time, name)| name.map_or_else(|| time.to_string(), str::to_owned));
    joined(" ", [subjects(request), time.unwrap_or_default()])
}

fn listed_offsets(Sides { response, .. }: Sides<'_>) -> String {
    let offsets = response.ints("Offset").chain(response.ints("OldStyleOffsets"));
    let offsets =
        offsets.map(|(it, _)| if it < 0 { "no offset".to_owned() } else { it.to_string() });
    match response.partitions.len() {
        n @ ..=MAX_LISTED => joined(", ", offsets.take(n)),
        _ => String::new(),
    }
}

fn metadata(Sides { request, response, .. }: Sides<'_>) -> String {
    // In version 0, an empty list asks for all topics.
    match request.len("Topics") {
        Some(0) if response.topics.is_empty() => "no topics".to_owned(),
        None | Some(0) => "all topics".to_owned(),
        Some(_) => subjects(request),
    }
}

fn cluster(Sides { request, response, .. }: Sides<'_>) -> String {
    let counts = [
        (response.len("Brokers").unwrap_or(0), "broker"),
        (if request.topics.is_empty() { response.topics.len() } else { 0 }, "topic"),
        (response.partitions.len(), "partition"),
    ];
    joined(", ", counts.into_iter().filter(|&(n, _)| n > 0).map(|(n, noun)| counted(n, noun)))
}

fn commit(Sides { request, .. }: Sides<'_>) -> String {
    about_group(request, subjects_at(request, "at", "CommittedOffset"))
}

fn committed(Sides { response, .. }: Sides<'_>) -> String {
    let offsets = Vec::from_iter(response.ints("CommittedOffset").map(|(offset, _)| offset));
    match offsets.len() == response.partitions.len() && offsets.iter().all(|&it| it < 0) {
        true => "no offsets".to_owned(),
        false => subjects_at(response, "at", "CommittedOffset"),
    }
}

fn find_coordinator(Sides { request, .. }: Sides<'_>) -> String {
    let kind = match request.int("KeyType") {
        None | Some(0) => "group",
        Some(1) => "transaction",
        Some(_) => "key",
    };
    let keys = request.texts("Key").chain(request.texts("CoordinatorKeys"));
    format!("{kind} {}", listed(keys, request.len("CoordinatorKeys").unwrap_or(1)))
}

fn coordinators(Sides { response, .. }: Sides<'_>) -> String {
    let brokers = response.ints("NodeId").map(|(id, _)| format!("broker {id}"));
    listed(brokers, response.len("Coordinators").unwrap_or(1))
}

fn generation(Sides { response, .. }: Sides<'_>) -> String {
    let n_members = response.len("Members").filter(|&n| n > 0);
    let leader = n_members.map(|n| format!("leader of {}", counted(n, "member")));
    let generation = numbered("generation", response.int("GenerationId"));
    joined(", ", [generation, response.text("ProtocolName").to_owned(), leader.unwrap_or_default()])
}

fn group_and_generation(Sides { request, .. }: Sides<'_>) -> String {
    joined(", ", [groups(request), numbered("generation", request.int("GenerationId"))])
}

/// The assignment of another protocol than the consumer's has no partitions to name.
fn assignment(Sides { response, .. }: Sides<'_>) -> String {
    match response.len("AssignedPartitions") {
        Some(_) if response.partitions.is_empty() => "no partitions".to_owned(),
        _ => subjects(response),
    }
}

fn leave(Sides { request, .. }: Sides<'_>) -> String {
    about_group(request, request.text("Reason").to_owned())
}

fn member_heartbeat(Sides { request, .. }: Sides<'_>) -> String {
    match request.int("MemberEpoch") {
        Some(0) => format!("joins {}", groups(request)),
        Some(..0) => format!("leaves {}", groups(request)),
        _ if request.partitions.is_empty() => groups(request),
        _ => about_group(request, format!("owns {}", subjects(request))),
    }
}

fn member_epoch(Sides { response, .. }: Sides<'_>) -> String {
    let assigned = match response.len("TopicPartitions") {
        Some(_) if response.partitions.is_empty() => "no partitions".to_owned(),
        _ => subjects(response),
    };
    joined(", ", [numbered("epoch", response.int("MemberEpoch")), assigned])
}

fn acknowledged(request: &Digest) -> String {
    let verb = request.int("FirstOffset").map(|_| "acknowledges".to_owned());
    joined(" ", [verb.unwrap_or_default(), subjects(request)])
}

fn producer(Sides { response, .. }: Sides<'_>) -> String {
    let id = numbered("producer", response.int("ProducerId"));
    joined(", ", [id, numbered("epoch", response.int("ProducerEpoch"))])
}

fn add_to_transaction(Sides { request, .. }: Sides<'_>) -> String {
    let group = request.texts("GroupId").map(|group| format!("group {group}")).next();
    joined(
        ": ",
        [with_role(request, Role::TransactionalId), group.unwrap_or_else(|| subjects(request))],
    )
}

fn end_transaction(Sides { request, .. }: Sides<'_>) -> String {
    let verb = if request.int("Committed") == Some(0) { "abort" } else { "commit" };
    format!("{verb} {}", request.text("TransactionalId"))
}

/// Each topic, with the number of partitions in `field` unless that is left to the broker.
fn topic_sizes(request: &Digest, field: &str) -> String {
    let sizes = request.ints(field).map(|(size, _)| size).chain(std::iter::repeat(-1));
    let topics = request.topics.iter().zip(sizes).map(|(topic, size)| match size {
        ..0 => topic.clone(),
        _ => format!("{topic} ({})", counted(size, "partition")),
    });
    let is_dry_run = [request.int("validateOnly"), request.int("ValidateOnly")].contains(&Some(1));
    let verb = if is_dry_run { "validate" } else { "" };
    joined(" ", [verb.to_owned(), listed(topics, request.topics.len())])
}

fn resources(request: &Digest) -> String {
    let kinds = request.ints("ResourceType").map(|(_, kind)| kind.unwrap_or("").to_lowercase());
    let names = kinds.zip(request.texts("ResourceName"));
    let names = names.map(|(kind, name)| joined(" ", [kind, name.to_owned()]));
    listed(names, request.len("Resources").unwrap_or(0))
}

fn configs(Sides { response, .. }: Sides<'_>) -> String {
    let n_configs = response.len("Configs").filter(|_| response.len("Results") == Some(1));
    n_configs.map(|n| amount(n, "config")).unwrap_or_default()
}

fn alter_configs(Sides { request, .. }: Sides<'_>) -> String {
    let n_configs = request.len("Configs").filter(|_| request.len("Resources") == Some(1));
    let verb = if request.int("ValidateOnly") == Some(1) { "validate" } else { "" };
    let names = listed(request.texts("Name"), n_configs.unwrap_or(0));
    joined(" ", [verb.to_owned(), joined(": ", [resources(request), names])])
}

fn software(Sides { request, .. }: Sides<'_>) -> String {
    let names = ["ClientSoftwareName", "ClientSoftwareVersion"];
    joined(" ", names.map(|name| request.text(name).to_owned()))
}

fn session(Sides { response, .. }: Sides<'_>) -> String {
    let lifetime = response.int("SessionLifetimeMs").filter(|&ms| ms > 0);
    let nanos = lifetime.map(|ms| i128::from(ms) * i128::from(MILLISECOND));
    nanos.map(|nanos| format!("session of {}", duration(nanos))).unwrap_or_default()
}

/// The subjects of any request, or else its first fields.
fn general_request(Sides { request, .. }: Sides<'_>) -> String {
    let ids = joined(", ", [groups(request), with_role(request, Role::TransactionalId)]);
    match joined(": ", [ids, subjects(request)]) {
        none if none.is_empty() => first_fields(request),
        subjects => subjects,
    }
}

/// A response mostly repeats the subjects of its request, so it is described only without those.
fn general_response(Sides { request, response, .. }: Sides<'_>) -> String {
    let has_subjects = !request.topics.is_empty() || !groups(request).is_empty();
    if has_subjects { String::new() } else { first_fields(response) }
}

/// The first numbers and arrays. A string of any API may be a credential.
fn first_fields(message: &Digest) -> String {
    let outer = message.fields.iter().filter(|field| !field.is_nested);
    let phrases = outer.filter_map(|Field { name, datum, .. }| match datum {
        Datum::Int(_, Some(meaning)) => Some(format!("{name}={meaning}")),
        Datum::Int(number, None) => Some(format!("{name}={number}")),
        Datum::Len(len) => Some(format!("{name}: {}", (*len)?)),
        Datum::Text(_) => None,
    });
    joined(", ", phrases.take(MAX_LISTED))
}

fn about_group(request: &Digest, details: String) -> String {
    joined(": ", [groups(request), details])
}

fn groups(request: &Digest) -> String {
    match with_role(request, Role::GroupId) {
        // The definitions of the share coordinator's APIs omit the entity type.
        none if none.is_empty() => request.text("GroupId").to_owned(),
        groups => groups,
    }
}

/// The ids that have this role.
fn with_role(message: &Digest, role: Role) -> String {
    let fields = message.fields.iter().filter(|field| field.role == role);
    let ids = Vec::from_iter(fields.filter_map(|field| message.text_of(&field.datum)));
    // An array of them may be longer than the fields that were kept.
    let mut arrays = message.fields.iter().filter(|field| !field.is_nested);
    let n_ids = arrays.find_map(|field| match field.datum {
        Datum::Len(len) if ids.len() > 1 => len,
        _ => None,
    });
    listed(ids.iter().copied(), n_ids.map_or(ids.len(), |n| ids.len().max(n as usize)))
}
