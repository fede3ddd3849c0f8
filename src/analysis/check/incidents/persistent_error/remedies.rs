//! Explains a failed operation from its request and the cluster, or else from its error code.

use crate::analysis::check::incidents::{
    requests::wording::{general_advice, quoted},
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::{
    defaults::{MAX_SESSION_TIMEOUT, MIN_SESSION_TIMEOUT},
    fields::Fields,
};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::{Entity, Exchange};

/// The default replication factor of `__consumer_offsets` and `__transaction_state`.
const INTERNAL_REPLICAS: usize = 3;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Remedy {
    /// Why the operation failed, as a sentence without its full stop.
    pub(super) reason: String,
    pub(super) advice: String,
}

pub(super) fn remedy(traffic: &Traffic<'_>, failed: &Exchange, code: ErrorCode) -> Remedy {
    let request = &traffic.request(failed).unwrap_or_default();
    let specific = match (failed.api_key(), code.0) {
        (ApiKey::FIND_COORDINATOR, COORDINATOR_NOT_AVAILABLE) => no_coordinator(traffic, failed),
        (ApiKey::JOIN_GROUP, INVALID_SESSION_TIMEOUT) => session_timeout(traffic, failed, request),
        (_, FENCED_INSTANCE_ID | UNRELEASED_INSTANCE_ID) => {
            Some(shared_instance_id(traffic, failed, request))
        }
        (ApiKey::OFFSET_COMMIT, UNKNOWN_MEMBER_ID) => no_generation(traffic, failed, request),
        (ApiKey::SYNC_GROUP, COORDINATOR_NOT_AVAILABLE) => Some(Remedy {
            reason: "A coordinator answers this if it cannot store the assignment".to_owned(),
            advice: "compare the in-sync replicas of __consumer_offsets with its \
                     min.insync.replicas, and check that its partitions have leaders"
                .to_owned(),
        }),
        (_, UNSTABLE_OFFSET_COMMIT) => Some(Remedy {
            reason: "An open transaction holds offsets of the group".to_owned(),
            advice: "find the transaction with kafka-transactions.sh list, then wait for its \
                     timeout, or restart its producer with the same transactional id"
                .to_owned(),
        }),
        _ => None,
    };
    specific.unwrap_or_else(|| {
        let response = traffic.response(failed).unwrap_or_default();
        let topics =
            response.rows("Topics").filter(|row| row.int("ErrorCode") == Some(code.0.into()));
        let mut rows = std::iter::once(&response).chain(topics);
        let message = rows.find_map(|row| row.text("ErrorMessage").filter(|text| !text.is_empty()));
        let meaning = match code.texts(failed.api_key(), message).meaning {
            "" => "No known Kafka release has it",
            meaning => meaning,
        };
        Remedy {
            reason: meaning.trim_end_matches('.').to_owned() + &quoted(message),
            advice: general_advice(failed.api_key(), code.0, message),
        }
    })
}

/// Explains COORDINATOR_NOT_AVAILABLE. A broker creates `__consumer_offsets` or
/// `__transaction_state` at the first FindCoordinator request, but only if enough brokers are alive
/// for its replicas.
fn no_coordinator(traffic: &Traffic<'_>, failed: &Exchange) -> Option<Remedy> {
    let topology = &traffic.history.topology;
    let cluster = topology.cluster_of(failed);
    let groups = traffic.session.entity_ids(failed, Entity::Group);
    let (topic, settings, api) = match groups.first() {
        Some(_) => {
            ("__consumer_offsets", "offsets.topic.replication.factor", ApiKey::OFFSET_COMMIT)
        }
        None => (
            "__transaction_state",
            "transaction.state.log.replication.factor and transaction.state.log.min.isr",
            ApiKey::END_TXN,
        ),
    };
    let snapshots = topology.snapshots.iter().filter(|snapshot| snapshot.cluster() == cluster);
    let n_brokers = snapshots.map(|snapshot| snapshot.listeners().len()).max()?;
    let is_written = traffic.of_api(api).any(|exchange| {
        let is_accepted = exchange.response.is_some() && traffic.index.errors(&exchange).is_empty();
        is_accepted && exchange.time() < failed.time() && topology.cluster_of(&exchange) == cluster
    });
    let brokers = counted(n_brokers, "broker");
    Some(match n_brokers {
        1..INTERNAL_REPLICAS if !is_written => Remedy {
            reason: format!(
                "Metadata lists {brokers}, too few to create {topic} with its default of \
                 {INTERNAL_REPLICAS} replicas"
            ),
            advice: format!("set {settings} to {n_brokers} on the brokers, or start more of them"),
        },
        _ => Remedy {
            reason: format!(
                "Metadata lists up to {brokers}, but its partition of {topic} {}",
                if is_written { "has no leader" } else { "is missing or has no leader" },
            ),
            advice: format!(
                "describe {topic}, and check that the brokers with its offline partitions are \
                 running and that their disks work"
            ) + &if is_written {
                String::new()
            } else {
                format!("; if it does not exist, lower {settings}")
            },
        },
    })
}

fn session_timeout(traffic: &Traffic<'_>, failed: &Exchange, request: &Fields) -> Option<Remedy> {
    let timeout = request.int("SessionTimeoutMs")?.saturating_mul(MILLISECOND);
    let library = traffic.library([failed.connection]);
    let setting = library.name(Setting::SessionTimeout).unwrap_or("the session timeout");
    let min = "group.min.session.timeout.ms";
    let max = "group.max.session.timeout.ms";
    let (relation, advice) = match timeout {
        ..MIN_SESSION_TIMEOUT => (
            format!("below the broker's {min} ({} by default)", duration(MIN_SESSION_TIMEOUT)),
            format!("raise {setting} to at least the broker's {min}"),
        ),
        MIN_SESSION_TIMEOUT..=MAX_SESSION_TIMEOUT => (
            "outside the limits that this broker has instead of the defaults".to_owned(),
            format!("set {setting} between the broker's {min} and {max}"),
        ),
        _ => (
            format!("above the broker's {max} ({} by default)", duration(MAX_SESSION_TIMEOUT)),
            format!("lower {setting} to at most the broker's {max}"),
        ),
    };
    let reason = format!("Its session timeout of {} is {relation}", duration(timeout));
    Some(Remedy { reason, advice })
}

fn shared_instance_id(traffic: &Traffic<'_>, failed: &Exchange, request: &Fields) -> Remedy {
    let id = request.text("GroupInstanceId").or(request.text("InstanceId"));
    let library = traffic.library([failed.connection]);
    Remedy {
        reason: format!(
            "Another member holds its instance id{}",
            id.map_or_default(|id| format!(", {id}"))
        ),
        advice: format!(
            "give each process its own {}, and close a consumer before its successor starts",
            library.name(Setting::InstanceId).unwrap_or("group instance id"),
        ),
    }
}

fn no_generation(traffic: &Traffic<'_>, failed: &Exchange, request: &Fields) -> Option<Remedy> {
    let library = traffic.library([failed.connection]);
    let ids = request.text("GroupId").zip(request.text("MemberId"));
    let is_member =
        ids.is_some_and(|(group, id)| traffic.history.offsets().is_member_id(group, id));
    (request.int("GenerationIdOrMemberEpoch")? < 0 && !is_member).then(|| Remedy {
        reason: "It is not a member, and only members may commit while the group has any"
            .to_owned(),
        advice: format!(
            "join the group before committing, stop its members first, or use another group{}",
            library.mention(" with ", Setting::GroupId),
        ),
    })
}
