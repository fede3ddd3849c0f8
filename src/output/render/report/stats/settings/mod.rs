//! The table of how each client is configured, and the same facts for a client's details.

mod by_role;

use std::collections::BTreeMap;

use serde_json::{Value as Json, json};

pub(crate) use by_role::role_settings_table;

use super::{
    account::{AccountRow, AccountTable},
    cells::{TableColumn, name, name_list, text, text_column},
    rfc3339,
};
use crate::analysis::history::{
    ExchangeFilter,
    libraries::{Library, settings::Setting},
    periods::Period,
};
use crate::analysis::model::{escape_unquoted, timestamp};
use crate::analysis::stats::settings::{
    Choice, ClientSettings, Config, Role, STATED, Stated, client_settings,
};
use crate::protocol::event::{Text, counted};
use crate::source::session::{Index, Session};

const COLUMNS: [TableColumn; 5] = [
    text_column("client id", 16, 0),
    text_column("role", 8, 0),
    text_column("hosts", 14, 2),
    text_column("software", 12, 3),
    text_column("settings", 30, 1),
];

const MAX_LISTED_HOSTS: usize = 2;

/// Precedes a setting in which hosts differ.
const DIFFERS: &str = "*";

const NOTE: &str = "These are the values in the requests, under Java's names. A setting that the \
    capture does not show is left out.";

/// Follows a value that the library may have derived from another.
const AS_SENT: &str = "as sent";

/// What the settings are called.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Naming {
    Java,
    /// Java's name, and then that of the client's library if it differs.
    Both,
}

pub(crate) fn settings_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    table(client_settings(session, index, keep), Naming::Java)
}

/// Like [`settings_table`], with the names that each client's own library uses.
pub(crate) fn own_settings_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    table(client_settings(session, index, keep), Naming::Both)
}

/// By client id, a paragraph for each of its rows, labelled with the role.
pub(crate) fn settings_by_client<'a>(
    session: &'a Session,
    index: &'a Index,
    keep: ExchangeFilter<'_>,
) -> BTreeMap<&'a str, Vec<(&'static str, String)>> {
    let rows = client_settings(session, index, keep);
    let mut clients: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for variants in rows.chunk_by(|a, b| (a.client_id, a.role) == (b.client_id, b.role)) {
        for row in variants {
            let mut text = paragraph(row, Naming::Both);
            if variants.len() > 1 {
                let software = software(row).map_or_default(|name| format!(" with {name}"));
                text = format!("at {}{software}: {text}", Text::list(MAX_LISTED_HOSTS, hosts(row)));
            }
            clients
                .entry(row.client_id.unwrap_or_default())
                .or_default()
                .push((row.role.name(), text));
        }
    }
    clients
}

fn table(clients: Vec<ClientSettings<'_>>, naming: Naming) -> AccountTable {
    AccountTable {
        noun: "configuration",
        columns: COLUMNS.to_vec(),
        note: Some(note(&clients)),
        rows: clients.into_iter().map(|client| row(client, naming)).collect(),
        ends_in_paragraph: true,
    }
}

fn note(clients: &[ClientSettings<'_>]) -> String {
    if clients.iter().all(|row| row.differing.is_empty()) {
        return NOTE.to_owned();
    }
    format!("{NOTE} {DIFFERS} differs between the connections of a client id.")
}

fn row(client: ClientSettings<'_>, naming: Naming) -> AccountRow {
    let (hosts, software) = (hosts(&client), software(&client).unwrap_or_default());
    AccountRow {
        id: format!("{:?} {:?}", client.client_id, client.config.exchanges.first()),
        cells: vec![
            client.client_id.map_or_else(|| text("(none)"), name),
            text(client.role.name()),
            name_list(&hosts, MAX_LISTED_HOSTS, "host"),
            text(software.clone()),
            text(paragraph(&client, naming)),
        ],
        details: vec![
            ("settings", paragraph(&client, Naming::Both)),
            ("software", software),
            ("hosts", Text::joined(", ", &hosts).to_string()),
        ],
        json: row_json(&client),
        exchanges: client.config.exchanges,
        ..AccountRow::default()
    }
}

fn hosts(client: &ClientSettings<'_>) -> Vec<Text> {
    client.config.hosts.iter().map(|host| host.to_string().into()).collect()
}

fn software(client: &ClientSettings<'_>) -> Option<String> {
    let stated = client.config.stated.get(&Setting::Software)?;
    let mark = if client.differing.contains(&Setting::Software) { DIFFERS } else { "" };
    Some(format!("{mark}{}", setting_text(Some(Setting::Software), stated)))
}

/// The stated settings except the software, the differing ones first, and then what was observed.
fn paragraph(client: &ClientSettings<'_>, naming: Naming) -> String {
    let mut settings = STATED;
    settings.sort_by_key(|setting| !client.differing.contains(setting));
    let items = settings.into_iter().filter(|&it| it != Setting::Software).filter_map(|setting| {
        let (stated, differs) =
            (client.config.stated.get(&setting)?, client.differing.contains(&setting));
        if !differs && matches!(stated, Stated::Choices(all) if all.iter().eq([&Choice::Unset])) {
            return None;
        }
        let (mark, java) = (if differs { DIFFERS } else { "" }, setting_name(setting));
        let item = format!("{mark}{java}={}", setting_text(Some(setting), stated));
        Some(item + &origin(&client.config, setting, naming))
    });
    let parts = [Vec::from_iter(items).join(", "), period(client), observed(&client.config)];
    Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join("; ")
}

/// What follows a value if Java's name alone could mislead.
fn origin(config: &Config, setting: Setting, naming: Naming) -> String {
    let own = config.library.and_then(|library| library.name(setting));
    let own = own.filter(|&own| naming == Naming::Both && own != setting_name(setting));
    match (config.is_as_sent(setting), own) {
        (true, Some(own)) => format!(" ({AS_SENT}, from {own})"),
        (true, None) => format!(" ({AS_SENT})"),
        (false, Some(own)) => format!(" (from {own})"),
        (false, None) => String::new(),
    }
}

/// When the requests were sent, if that tells the rows of one host apart.
fn period(client: &ClientSettings<'_>) -> String {
    let Some(Period { start, end }) = client.config.period else { return String::new() };
    let [start, end] = [start, end].map(|time| timestamp(time).strftime("%T"));
    if client.shares_host { format!("from {start} to {end}") } else { String::new() }
}

pub(crate) fn setting_name(setting: Setting) -> &'static str {
    Library::Java.name(setting).unwrap_or_default()
}

/// The value of `setting`, or of an API version.
pub(crate) fn setting_text(setting: Option<Setting>, stated: &Stated) -> String {
    let choice_text = |choice: &Choice| match choice {
        Choice::Unset => "(none)".to_owned(),
        Choice::Flag(flag) => flag.to_string(),
        Choice::Name(name) => escape_unquoted(name),
    };
    match stated {
        Stated::Range { min, max } if min == max => min.to_string(),
        Stated::Range { min, max } => format!("{min}..{max}"),
        Stated::Choices(ids)
            if setting == Some(Setting::InstanceId)
                && ids.len() > 1
                && !ids.contains(&Choice::Unset) =>
        {
            format!("({} ids)", ids.len())
        }
        Stated::Choices(choices) => Vec::from_iter(choices.iter().map(choice_text)).join("|"),
    }
}

/// What a producer did, which its settings only limit.
fn observed(config: &Config) -> String {
    let mut facts = vec![codecs(config)];
    facts.retain(|codecs| !codecs.is_empty());
    facts.extend(records_per_batch(config).map(|mean| format!("{mean:.1} records per batch")));
    if config.max_in_flight > 0 {
        facts.push(format!("up to {} in flight", counted(config.max_in_flight, "request")));
    }
    if facts.is_empty() { String::new() } else { format!("observed: {}", facts.join(", ")) }
}

fn codecs(config: &Config) -> String {
    let codecs = config.codecs.iter().map(|&it| if it == "none" { "uncompressed" } else { it });
    Vec::from_iter(codecs).join(" and ")
}

fn records_per_batch(Config { batches, .. }: &Config) -> Option<f64> {
    let mean = batches.n_records as f64 / batches.n_batches as f64;
    (batches.n_batches > 0).then(|| (10.0 * mean).round() / 10.0)
}

fn row_json(client: &ClientSettings<'_>) -> Json {
    let config = &client.config;
    let stated = STATED.into_iter().filter_map(|setting| {
        Some((setting_name(setting), setting_json(config.stated.get(&setting)?)))
    });
    let observed = (client.role == Role::Producer).then(|| {
        json!({
            "codecs": config.codecs,
            "records_per_batch": records_per_batch(config),
            "max_in_flight": (config.max_in_flight > 0).then_some(config.max_in_flight),
        })
    });
    let is_as_sent = |it: &Setting| config.stated.contains_key(it) && config.is_as_sent(*it);
    json!({
        "type": "settings",
        "client_id": client.client_id,
        "role": client.role.name(),
        "hosts": config.hosts,
        "exchanges": config.exchanges.len(),
        "first": config.period.map(|it| rfc3339(it.start)),
        "last": config.period.map(|it| rfc3339(it.end)),
        "settings": Json::from_iter(stated),
        "as_sent": Vec::from_iter(STATED.into_iter().filter(is_as_sent).map(setting_name)),
        "differs": Vec::from_iter(client.differing.iter().copied().map(setting_name)),
        "observed": observed,
    })
}

pub(crate) fn setting_json(stated: &Stated) -> Json {
    let choice_json = |choice: &Choice| match choice {
        Choice::Unset => Json::Null,
        Choice::Flag(flag) => json!(flag),
        Choice::Name(name) => json!(name),
    };
    match stated {
        Stated::Range { min, max } if min == max => json!(min),
        Stated::Range { min, max } => json!({"min": min, "max": max}),
        Stated::Choices(choices) => match choices.first() {
            Some(only) if choices.len() == 1 => choice_json(only),
            _ => choices.iter().map(choice_json).collect(),
        },
    }
}
