//! `auth-failures` of SASL: rejected credentials and mechanisms.
//!
//! These errors are not retriable, so one failure is reported if the client never logs in
//! afterwards. Otherwise the error must persist or recur.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::{
    streaks::{Streak, incident, persist, streaks_in},
    wording::{clients, quoted},
};
use crate::analysis::check::incidents::{
    figure::Figure, incident::Incident, kind::IncidentKind, phrases::list, settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::{
    ErrorClass,
    error_fates::{Failure, RunEnd, follow},
};
use crate::protocol::event::{Text, times};
use crate::protocol::schema::{
    ApiKey,
    error_codes::{SASL_AUTHENTICATION_FAILED, UNSUPPORTED_SASL_MECHANISM},
};
use crate::source::session::results::Target;
use crate::source::session::{ClientSoftware, Exchange, Kind, Software, Status};

/// Reports one incident per cluster, client id and error.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    // Only the last SASL message on a connection shows whether the login succeeded: SCRAM accepts
    // the first message from anyone.
    let mut last_steps: HashMap<u32, Exchange> = HashMap::new();
    let mut handshakes: HashMap<u32, Exchange> = HashMap::new();
    for step in
        traffic.of_api(ApiKey::SASL_HANDSHAKE).chain(traffic.of_api(ApiKey::SASL_AUTHENTICATE))
    {
        handshakes.entry(step.connection).or_insert(step);
        let last = last_steps.entry(step.connection).or_insert(step);
        if step.n > last.n {
            *last = step;
        }
    }
    let mut last_steps: Vec<Exchange> = last_steps.into_values().collect();
    // An accepted handshake of version 1 is only the start of a login.
    let is_start = |step: &Exchange| {
        step.api_key() == ApiKey::SASL_HANDSHAKE && matches!(step.api, Some((_, 1..)))
    };
    last_steps.retain(|step| !is_start(step) || !traffic.index.sent_errors(step).is_empty());
    last_steps.sort_by_key(|step| (step.time(), step.n));
    let rejected_tokens = take_rejected_tokens(traffic, &mut last_steps);
    let is_failure =
        |it: &Failure| matches!(it.code, SASL_AUTHENTICATION_FAILED | UNSUPPORTED_SASL_MECHANISM);
    let runs = follow(&traffic.history, last_steps.into_iter());
    let mut by_client: BTreeMap<_, Vec<Streak<'_>>> = BTreeMap::new();
    for streak in streaks_in(traffic, &runs, is_failure).into_iter().chain(rejected_tokens) {
        let code = streak.failures.last().map_or(0, |last| last.code);
        let cluster = streak.failures.first().and_then(|first| traffic.cluster_at(first.n));
        by_client.entry((clients([streak.client]), code, cluster)).or_default().push(streak);
    }
    let incidents = by_client.into_iter().filter_map(|((client, code, _), streaks)| {
        let is_brief = !is_lasting(code, &streaks);
        (!is_brief || code == SASL_AUTHENTICATION_FAILED)
            .then(|| report(traffic, &handshakes, client, code, &streaks).resolved_if(is_brief))
    });
    incidents.collect()
}

/// Finds the failed logins after SaslHandshake version 0, and removes their handshakes from
/// `last_steps`. Raw tokens have no error code: the broker closes the connection instead.
fn take_rejected_tokens<'a>(
    traffic: &Traffic<'a>,
    last_steps: &mut Vec<Exchange>,
) -> Vec<Streak<'a>> {
    if !last_steps.iter().any(|step| step.api_key() == ApiKey::SASL_HANDSHAKE) {
        return Vec::new();
    }
    let tokens = traffic.index.exchanges().filter(|exchange| exchange.kind == Kind::SaslToken);
    let rejected = tokens.filter(|token| {
        let connection = traffic.endings.connection(token.connection);
        token.status == Status::Unanswered
            && connection.is_some_and(|connection| {
                connection.server_close().is_some_and(|(closed, _)| token.time() <= closed)
                    && connection.info.counts.b.lost == 0
            })
    });
    let rejected: HashMap<u32, Exchange> =
        rejected.map(|token| (token.connection, token)).collect();
    let handshakes: Vec<Exchange> =
        last_steps.extract_if(.., |step| rejected.contains_key(&step.connection)).collect();
    let logins = last_steps
        .iter()
        .filter(|step| step.response.is_some() && traffic.index.errors(step).is_empty());
    let last_logins: HashMap<_, Exchange> =
        logins.map(|step| (traffic.client(step), *step)).collect();
    let streaks = handshakes.iter().filter_map(|handshake| {
        let client = traffic.client(handshake);
        let token = rejected.get(&handshake.connection)?;
        let recovery = last_logins.get(&client).filter(|login| login.time() > token.time());
        Some(Streak {
            client,
            target: Target::default(),
            owner_id: None,
            failures: vec![Failure {
                n: token.n,
                api: ApiKey::SASL_AUTHENTICATE,
                code: SASL_AUTHENTICATION_FAILED,
                class: ErrorClass::Fatal,
                sent: token.time(),
                answered: token.time(),
            }],
            message: None,
            recovery: recovery.copied(),
            end: RunEnd::Fatal,
        })
    });
    streaks.collect()
}

/// Whether the client never logged in afterwards, or its credentials were rejected again and
/// again: the logins in between may be those of another process with the same client id. Falling
/// back to another mechanism on every connection is normal.
fn is_lasting(code: i16, streaks: &[Streak<'_>]) -> bool {
    let failures = streaks.iter().flat_map(|streak| &streak.failures);
    let mut failures: Vec<Failure> = failures.copied().collect();
    failures.sort_by_key(|failure| failure.sent);
    streaks.iter().any(|streak| streak.recovery.is_none() || streak.persists())
        || code == SASL_AUTHENTICATION_FAILED && persist(&failures, false)
}

fn report(
    traffic: &Traffic<'_>,
    handshakes: &HashMap<u32, Exchange>,
    client: Text,
    code: i16,
    streaks: &[Streak<'_>],
) -> Incident {
    let mut incident = incident(traffic, IncidentKind::AuthFailures, client, streaks);
    let connections = incident.evidence.iter().filter_map(|evidence| evidence.connection);
    incident.explained_connections = connections.collect();
    let failures = streaks.iter().flat_map(|streak| &streak.failures);
    let connections: BTreeSet<u32> = failures
        .filter(|failure| failure.code == code)
        .filter_map(|failure| Some(failure.exchange(traffic)?.connection))
        .collect();
    let handshake = connections.iter().find_map(|n| handshakes.get(n));
    let requests = connections.iter().filter_map(|n| traffic.request(handshakes.get(n)?));
    let mechanisms: BTreeSet<_> =
        requests.filter_map(|request| request.text("Mechanism").map(str::to_owned)).collect();
    let mechanism = if mechanisms.is_empty() {
        "SASL".to_owned()
    } else {
        format!("SASL {}", list(mechanisms))
    };
    let n_failed = incident.evidence.len();
    let attempts = times(n_failed);
    let brokers = list(&incident.scope.brokers);
    let library = traffic.library_of(&incident);
    if code == UNSUPPORTED_SASL_MECHANISM {
        let response = handshake.and_then(|handshake| traffic.response(handshake));
        let enabled = list(response.iter().flat_map(|response| response.texts("Mechanisms")));
        incident.summary = format!("{brokers} rejected the mechanism {mechanism} {attempts}");
        if !enabled.is_empty() {
            incident.summary += &format!("; the listener offers {enabled}");
        }
        incident.advice = format!(
            "choose a mechanism that the listener offers{}, or add this one to the broker's \
             sasl.enabled.mechanisms",
            library.mention(" in ", Setting::SaslMechanism),
        );
    } else {
        let is_raw = handshake.is_some_and(|handshake| matches!(handshake.api, Some((_, 0))));
        let message = if is_raw {
            "; the broker closed the connection in reply to the token".to_owned()
        } else {
            quoted(streaks.iter().find_map(|streak| streak.message.as_deref()))
        };
        incident.summary =
            format!("{mechanism} authentication failed {attempts} at {brokers}{message}");
        let credentials = match mechanism.as_str() {
            "SASL OAUTHBEARER" => Setting::OauthToken,
            "SASL GSSAPI" => Setting::Kerberos,
            _ => Setting::Password,
        };
        incident.advice = format!(
            "correct the credentials{}, and check that the broker has them for this mechanism",
            library.mention(" in ", credentials),
        );
        if is_raw && !handshake.is_some_and(|it| answers_raw_tokens(traffic, it)) {
            incident.advice = format!(
                "either the credentials are wrong, or the server is a proxy that lacks the raw \
                 tokens of SaslHandshake v0; use SaslHandshake v1{}, which brings an error \
                 message, and check the credentials{}",
                library.mention(" with ", Setting::SaslHandshakeV1),
                library.mention(" in ", credentials),
            );
        }
        let has_logged_in = streaks.iter().any(|streak| streak.recovery.is_some());
        if mechanism.starts_with("SASL SCRAM")
            && !has_logged_in
            && handshake.is_some_and(|handshake| may_repeat_nonce(traffic, handshake.connection))
        {
            incident.advice += "; if they are right, upgrade librdkafka to 2.6.1 or later, because \
                                Kafka 4 refuses the SCRAM nonce of earlier releases";
        }
    }
    incident.figures =
        vec![(Figure::ErrorCode, code.into()), (Figure::FailedRequests, n_failed as i64)];
    incident.with_refused_field(traffic)
}

/// Whether the server of `handshake` has answered a raw token of any client.
fn answers_raw_tokens(traffic: &Traffic<'_>, handshake: &Exchange) -> bool {
    let mut tokens = traffic.index.exchanges().filter(|exchange| exchange.kind == Kind::SaslToken);
    tokens.any(|token| token.response.is_some() && token.server() == handshake.server())
}

/// Whether a login got as far as SCRAM's final message, in which librdkafka before 2.6.1 repeats its
/// nonce.
fn may_repeat_nonce(traffic: &Traffic<'_>, connection: u32) -> bool {
    let exchanges =
        traffic.endings.connection(connection).into_iter().flat_map(|it| it.exchanges());
    let tokens = exchanges
        .filter(|it| it.kind == Kind::SaslToken || it.api_key() == ApiKey::SASL_AUTHENTICATE);
    let software = ClientSoftware::of(traffic.session, traffic.index);
    let release = software.get(connection).and_then(Software::librdkafka_release);
    tokens.count() > 1 && release.is_some_and(|release| release < [2, 6, 1])
}
