//! Explains a failed operation from its request and the cluster, or else from its error code.

use super::operations::group;
use crate::analysis::check::incidents::{
    phrases::duration,
    requests::wording::{general_advice, quoted},
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::fields::Fields;
use crate::protocol::event::{MILLISECOND, counted};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::Exchange;

/// The defaults of `group.min.session.timeout.ms` and `group.max.session.timeout.ms`.
const MIN_SESSION_TIMEOUT_MS: i64 = 6_000;
const MAX_SESSION_TIMEOUT_MS: i64 = 1_800_000;

/// The default replication factor of `__consumer_offsets` and `__transaction_state`.
const INTERNAL_REPLICAS: usize = 3;

pub(super) struct Remedy {
    /// A sentence without its full stop.
    pub(super) reason: String,
    pub(super) advice: String,
}

pub(super) fn of(
    traffic: &Traffic<'_>,
    failed: &Exchange,
    request: &Fields,
    code: ErrorCode,
) -> Remedy {
    let specific = match (failed.api_key(), code.0) {
        (ApiKey::FIND_COORDINATOR, COORDINATOR_NOT_AVAILABLE) => {
            no_coordinator(traffic, failed, request)
        }
        (ApiKey::JOIN_GROUP, INVALID_SESSION_TIMEOUT) => session_timeout(traffic, failed, request),
        (_, FENCED_INSTANCE_ID | UNRELEASED_INSTANCE_ID) => {
            Some(shared_instance_id(traffic, failed, request))
        }
        (ApiKey::OFFSET_COMMIT, UNKNOWN_MEMBER_ID) => no_generation(traffic, failed, request),
        _ => None,
    };
    specific.unwrap_or_else(|| {
        let response = traffic.response(failed).unwrap_or_default();
        let mut rows = std::iter::once(&response).chain(response.rows("Topics"));
        let message = rows.find_map(|row| row.text("ErrorMessage").filter(|it| !it.is_empty()));
        let meaning = code.meaning().unwrap_or("No known Kafka release has it");
        Remedy {
            reason: meaning.trim_end_matches('.').to_owned() + &quoted(message),
            advice: general_advice(code.0),
        }
    })
}

/// A broker creates the coordinators' topic at the first lookup, if enough brokers are alive.
fn no_coordinator(traffic: &Traffic<'_>, failed: &Exchange, request: &Fields) -> Option<Remedy> {
    let topology = &traffic.history.topology;
    let cluster = topology.cluster_of(failed);
    let (topic, settings, api) = match group(ApiKey::FIND_COORDINATOR, request) {
        Some(_) => {
            ("__consumer_offsets", "offsets.topic.replication.factor", ApiKey::OFFSET_COMMIT)
        }
        None => (
            "__transaction_state",
            "transaction.state.log.replication.factor and transaction.state.log.min.isr",
            ApiKey::END_TXN,
        ),
    };
    let snapshots = topology.snapshots.iter().filter(|it| it.cluster() == cluster);
    let n_brokers = snapshots.map(|snapshot| snapshot.listeners().len()).max()?;
    let is_written = traffic.of_api(api).any(|it| {
        let is_accepted = it.response.is_some() && traffic.index.errors(&it).is_empty();
        is_accepted && it.time() < failed.time() && topology.cluster_of(&it) == cluster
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
                "describe {topic}, and start the brokers that hold its offline partitions"
            ) + &match is_written {
                true => String::new(),
                false => format!("; if it does not exist, lower {settings}"),
            },
        },
    })
}

fn session_timeout(traffic: &Traffic<'_>, failed: &Exchange, request: &Fields) -> Option<Remedy> {
    let ms = request.int("SessionTimeoutMs")?;
    let time = |ms: i64| duration(ms.saturating_mul(MILLISECOND));
    let library = traffic.library([failed.connection]);
    let setting = library.name(Setting::SessionTimeout).unwrap_or("the session timeout");
    let (min, max) = ("group.min.session.timeout.ms", "group.max.session.timeout.ms");
    let (relation, advice) = match ms {
        ..MIN_SESSION_TIMEOUT_MS => (
            format!("below the broker's {min} ({} by default)", time(MIN_SESSION_TIMEOUT_MS)),
            format!("raise {setting} to at least the broker's {min}"),
        ),
        MIN_SESSION_TIMEOUT_MS..=MAX_SESSION_TIMEOUT_MS => (
            "outside the limits that this broker has instead of the defaults".to_owned(),
            format!("set {setting} between the broker's {min} and {max}"),
        ),
        _ => (
            format!("above the broker's {max} ({} by default)", time(MAX_SESSION_TIMEOUT_MS)),
            format!("lower {setting} to at most the broker's {max}"),
        ),
    };
    let reason = format!("Its session timeout of {} is {relation}", time(ms));
    Some(Remedy { reason, advice })
}

fn shared_instance_id(traffic: &Traffic<'_>, failed: &Exchange, request: &Fields) -> Remedy {
    let id = request.text("GroupInstanceId").or(request.text("InstanceId"));
    let library = traffic.library([failed.connection]);
    Remedy {
        reason: format!(
            "Another member holds its instance id{}",
            id.map(|id| format!(", {id}")).unwrap_or_default()
        ),
        advice: format!(
            "give each process its own {}, and close a consumer before its successor starts",
            library.name(Setting::InstanceId).unwrap_or("group instance id"),
        ),
    }
}

fn no_generation(traffic: &Traffic<'_>, failed: &Exchange, request: &Fields) -> Option<Remedy> {
    let library = traffic.library([failed.connection]);
    (request.int("GenerationIdOrMemberEpoch")? < 0).then(|| Remedy {
        reason: "It is not a member, and only members may commit while the group has any"
            .to_owned(),
        advice: format!(
            "join the group before committing, stop its members first, or use another group{}",
            library.mention(" with ", Setting::GroupId),
        ),
    })
}
