//! The APIs of logins, credentials and ACLs.

use super::{Entry, admin::text, answers, asks};
use crate::analysis::history::fields::Fields;
use crate::analysis::query::info::phrases::{Sides, joined, listed, or};
use crate::protocol::event::{MILLISECOND, duration};
use crate::protocol::schema::ApiKey;

const CREATE_ACLS: &[&str] = &[
    "Creations.PermissionType",
    "Creations.Principal",
    "Creations.Host",
    "Creations.Operation",
    "Creations.ResourceType",
    "Creations.ResourcePatternType",
    "Creations.ResourceName",
];

const DESCRIBE_ACLS: &[&str] = &[
    "PermissionType",
    "PrincipalFilter",
    "HostFilter",
    "Operation",
    "ResourceTypeFilter",
    "PatternTypeFilter",
    "ResourceNameFilter",
];

const DELETE_ACLS: &[&str] = &[
    "Filters.PermissionType",
    "Filters.PrincipalFilter",
    "Filters.HostFilter",
    "Filters.Operation",
    "Filters.ResourceTypeFilter",
    "Filters.PatternTypeFilter",
    "Filters.ResourceNameFilter",
];

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    Some(match api {
        ApiKey::SASL_HANDSHAKE => asks(&["Mechanism"], |it| it.request.text("Mechanism"))
            .answers(&["Mechanisms"], offered)
            .despite_errors(),
        ApiKey::SASL_AUTHENTICATE => asks(&["AuthBytes.authcid", "AuthBytes.user"], login)
            .answers(&["SessionLifetimeMs"], session),
        ApiKey::CREATE_ACLS => {
            asks(CREATE_ACLS, |it| acls(it.request.rows("Creations"), CREATE_ACLS))
        }
        ApiKey::DESCRIBE_ACLS => asks(DESCRIBE_ACLS, |it| acls(it.request.rows(""), DESCRIBE_ACLS))
            .answers(&["Resources.Acls"], |it| it.count("Resources.Acls", "ACL")),
        ApiKey::DELETE_ACLS => {
            asks(DELETE_ACLS, |it| acls(it.request.rows("Filters"), DELETE_ACLS))
                .answers(&["FilterResults.MatchingAcls"], |it| {
                    it.count("FilterResults.MatchingAcls", "ACL")
                })
        }
        ApiKey::ALTER_USER_SCRAM_CREDENTIALS => asks(
            &["Upsertions.Name", "Upsertions.Mechanism", "Deletions.Name", "Deletions.Mechanism"],
            alter_credentials,
        ),
        ApiKey::DESCRIBE_USER_SCRAM_CREDENTIALS => {
            asks(&["Users.Name"], |it| or(listed(it.request.texts("Users.Name")), "all users"))
                .answers(&["Results.CredentialInfos"], |it| {
                    it.count("Results.CredentialInfos", "credential")
                })
        }
        ApiKey::CREATE_DELEGATION_TOKEN => {
            answers(&["PrincipalType", "PrincipalName"], |Sides { response, .. }| {
                let owner = [response.text("PrincipalType"), response.text("PrincipalName")];
                format!("token of {}", owner.join(":"))
            })
        }
        ApiKey::DESCRIBE_DELEGATION_TOKEN => answers(&["Tokens"], |it| it.count("Tokens", "token")),
        // The token is a secret.
        ApiKey::RENEW_DELEGATION_TOKEN | ApiKey::EXPIRE_DELEGATION_TOKEN => {
            asks(&[], |_| String::new())
        }
        _ => return None,
    })
}

/// What the broker offers in place of a mechanism that it refuses.
fn offered(it: Sides<'_>) -> String {
    match listed(it.response.texts("Mechanisms")) {
        mechanisms if it.has_failed && !mechanisms.is_empty() => {
            format!("offers {mechanisms}")
        }
        _ => String::new(),
    }
}

fn login(Sides { request, .. }: Sides<'_>) -> String {
    let user = request.texts("AuthBytes.authcid").chain(request.texts("AuthBytes.user")).next();
    user.map_or_else(|| "SASL token".to_owned(), |user| format!("user {user}"))
}

fn session(Sides { response, .. }: Sides<'_>) -> String {
    let lifetime = response.int("SessionLifetimeMs").filter(|&ms| ms > 0);
    let nanos = lifetime.map(|ms| i128::from(ms) * i128::from(MILLISECOND));
    nanos.map(|nanos| format!("session of {}", duration(nanos))).unwrap_or_default()
}

/// ACLs or filters for them, as in `allow User:alice read on topic orders`. The fields are in the
/// order of [`CREATE_ACLS`].
fn acls(rows: Vec<&Fields>, paths: &[&str]) -> String {
    listed(rows.into_iter().map(|row| {
        let mut values =
            paths.iter().map(|path| text(row, path.rsplit('.').next().unwrap_or(path)));
        // Each field has a value that restricts nothing, which goes without saying.
        let [permission, principal, host, operation, resource, pattern, name] =
            [&["any"][..], &[], &["*"], &["any"], &["any"], &["any", "literal"], &[]].map(
                |implied| {
                    values
                        .next()
                        .filter(|value| !implied.contains(&value.as_str()))
                        .unwrap_or_default()
                },
            );
        let after = |word: &str, text: String| {
            if text.is_empty() { text } else { format!("{word} {text}") }
        };
        let who = joined(" ", [permission, principal, after("from", host), operation]);
        joined(" ", [or(who, "any ACL"), after("on", joined(" ", [pattern, resource, name]))])
    }))
}

fn alter_credentials(it: Sides<'_>) -> String {
    let changes = [("delete", "Deletions"), ("set", "Upsertions")].map(|(verb, array)| {
        let rows = it.request.rows(array).into_iter();
        rows.map(move |row| format!("{verb} {} of {}", text(row, "Mechanism"), text(row, "Name")))
    });
    listed(changes.into_iter().flatten())
}
