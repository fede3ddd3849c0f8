//! The APIs of logins, credentials and ACLs.

use super::{Entry, admin::text, answers, asks};
use crate::analysis::history::fields::Fields;
use crate::analysis::query::info::phrases::{Sides, after, listed, when};
use crate::protocol::event::{MILLISECOND, Text, duration};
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
        ApiKey::SASL_HANDSHAKE => asks(&["Mechanism"], |it| it.request.text("Mechanism").into())
            .answers(&["Mechanisms"], offered)
            .despite_errors(),
        ApiKey::SASL_AUTHENTICATE => asks(&["AuthBytes.authcid", "AuthBytes.user"], login)
            .answers(&["SessionLifetimeMs"], session),
        ApiKey::CREATE_ACLS => Entry {
            items: |it| items(acls(it, "Creations", CREATE_ACLS)),
            ..asks(CREATE_ACLS, |it| it.changes("ACL", acls(it, "Creations", CREATE_ACLS)))
        },
        ApiKey::DESCRIBE_ACLS => {
            asks(DESCRIBE_ACLS, |it| it.changes("filter", acls(it, "", DESCRIBE_ACLS)))
                .answers(&["Resources.Acls"], |it| it.count("Resources.Acls", "ACL"))
        }
        ApiKey::DELETE_ACLS => Entry {
            items: |it| items(acls(it, "Filters", DELETE_ACLS)),
            ..asks(DELETE_ACLS, |it| it.changes("filter", acls(it, "Filters", DELETE_ACLS)))
                .answers(&["FilterResults.MatchingAcls"], |it| {
                    it.count("FilterResults.MatchingAcls", "ACL")
                })
        },
        ApiKey::ALTER_USER_SCRAM_CREDENTIALS => asks(
            &["Upsertions.Name", "Upsertions.Mechanism", "Deletions.Name", "Deletions.Mechanism"],
            alter_credentials,
        ),
        ApiKey::DESCRIBE_USER_SCRAM_CREDENTIALS => asks(&["Users.Name"], users)
            .answers(&["Results.CredentialInfos"], |it| {
                it.count("Results.CredentialInfos", "credential")
            }),
        ApiKey::CREATE_DELEGATION_TOKEN => {
            answers(&["PrincipalType", "PrincipalName"], |Sides { response, .. }| {
                let owner = [response.text("PrincipalType"), response.text("PrincipalName")];
                after("token of", Text::name(&owner.join(":")))
            })
        }
        ApiKey::DESCRIBE_DELEGATION_TOKEN => answers(&["Tokens"], |it| it.count("Tokens", "token")),
        // The token is a secret.
        ApiKey::RENEW_DELEGATION_TOKEN | ApiKey::EXPIRE_DELEGATION_TOKEN => {
            asks(&[], |_| Text::default())
        }
        _ => return None,
    })
}

/// What the broker offers in place of a mechanism that it refuses.
fn offered(it: Sides<'_>) -> Text {
    let mechanisms = it.response.texts("Mechanisms").filter(|_| it.has_failed);
    after("offers", listed(mechanisms))
}

fn users(it: Sides<'_>) -> Text {
    let is_all = it.request.len("Users").unwrap_or(0) == 0;
    when(is_all, "all users") + it.names("user", it.request.texts("Users.Name"))
}

fn login(Sides { request, .. }: Sides<'_>) -> Text {
    let user = request.texts("AuthBytes.authcid").chain(request.texts("AuthBytes.user")).next();
    user.map_or_else(|| "SASL token".into(), |user| after("user", Text::name(user)))
}

fn session(Sides { response, .. }: Sides<'_>) -> Text {
    let lifetime = response.int("SessionLifetimeMs").filter(|&ms| ms > 0);
    let nanos = lifetime.map(|ms| i128::from(ms) * i128::from(MILLISECOND));
    after("session of", nanos.map_or_default(duration))
}

/// The ACLs or filters at `path`, as in `allow` and `User:alice read on topic orders`. The `fields` are
/// in the order of [`CREATE_ACLS`].
fn acls(it: Sides<'_>, path: &str, fields: &[&str]) -> Vec<(Text, Text)> {
    let acl = |row: &Fields| {
        let mut values =
            fields.iter().map(|path| text(row, path.rsplit('.').next().unwrap_or(path)));
        // Each field has a value that restricts nothing, which goes without saying.
        let [permission, principal, host, operation, resource, pattern, name] =
            [&["any"][..], &[], &["*"], &["any"], &["any"], &["any", "literal"], &[]].map(
                |implied| values.next().filter(|it| !implied.contains(it)).unwrap_or_default(),
            );
        let who = Text::joined(" ", [Text::name(principal), after("from", host), operation.into()]);
        let anyone = when(who.is_empty() && permission.is_empty(), "any ACL");
        let what = Text::joined(" ", [pattern.into(), resource.into(), Text::name(name)]);
        (permission.into(), Text::joined(" ", [who, anyone, after("on", what)]))
    };
    Vec::from_iter(it.request.rows(path).into_iter().map(acl))
}

fn items(acls: Vec<(Text, Text)>) -> Vec<Text> {
    Vec::from_iter(acls.into_iter().map(|(permission, rest)| Text::joined(" ", [permission, rest])))
}

fn alter_credentials(it: Sides<'_>) -> Text {
    let changes = [("delete", "Deletions"), ("set", "Upsertions")].map(|(verb, array)| {
        it.request.rows(array).into_iter().map(move |row| {
            let user = Text::name(text(row, "Name"));
            (verb.into(), Text::joined(" of ", [text(row, "Mechanism").into(), user]))
        })
    });
    it.changes("credential", changes.into_iter().flatten().collect())
}
