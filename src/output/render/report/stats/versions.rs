//! The table of which clients use which API versions.

use serde_json::json;

use super::{
    account::{AccountRow, AccountTable},
    cells::{TableColumn, name, name_list, number, number_column, text, text_column},
};
use crate::analysis::history::ExchangeFilter;
use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::{Removal, encrypted_kafka, version_uses};
use crate::protocol::event::{Text, counted};
use crate::source::session::{Index, Session};

const COLUMNS: [TableColumn; 8] = [
    text_column("API", 16, 0),
    number_column("v", "v", 0),
    text_column("added", 6, 1),
    text_column("removed", 7, 0),
    text_column("client id", 16, 0),
    text_column("software", 12, 3),
    number_column("exchanges", "count", 4),
    text_column("hosts", 15, 2),
];

const MAX_LISTED_HOSTS: usize = 3;

pub(crate) fn versions_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    let uses = version_uses(session, index, keep);
    let n_removed = uses.iter().filter_map(|it| it.removal()?.release()).count();
    let mut note = match n_removed {
        0 => "No removed version is in use in these exchanges.".to_owned(),
        1 => "1 row has a version that Kafka has removed.".to_owned(),
        n => format!("{} have a version that Kafka has removed.", counted(n, "row")),
    };
    if uses.iter().any(|it| it.removal() == Some(Removal::Restored)) {
        note += " Kafka 4.0.0 alone rejects JoinGroup 0 and 1.";
    }
    if let n @ 1.. = encrypted_kafka(index).len() {
        note += &format!(" The versions on {} are not known.", counted(n, "encrypted connection"));
    }
    let rows = uses.into_iter().map(|row| {
        let (added, removed) = (row.added(), row.removal().and_then(Removal::release));
        let software = row.software.as_ref().map(ToString::to_string);
        let hosts = Vec::from_iter(row.hosts.iter().map(ToString::to_string));
        let listed = Vec::from_iter(hosts.iter().map(|host| Text::from(host.as_str())));
        AccountRow {
            id: format!("{} {} {:?} {software:?}", row.api, row.version, row.client_id),
            cells: vec![
                text(row.api.to_string()),
                number(row.version),
                text(added.unwrap_or_default()),
                text(removed.unwrap_or_default()),
                row.client_id.map_or_else(|| text("(none)"), name),
                text(escape_unquoted(software.as_deref().unwrap_or_default())),
                number(row.exchanges.len()),
                name_list(&listed, MAX_LISTED_HOSTS, "host"),
            ],
            details: vec![("hosts", hosts.join(", "))],
            json: json!({
                "type": "version",
                "api": row.api.to_string(),
                "api_key": row.api.0,
                "version": row.version,
                "client_id": row.client_id,
                "software": software,
                "hosts": hosts,
                "exchanges": row.exchanges.len(),
                "added": added,
                "removed": removed,
            }),
            exchanges: row.exchanges,
            ..AccountRow::default()
        }
    });
    AccountTable {
        noun: "version",
        columns: COLUMNS.to_vec(),
        rows: rows.collect(),
        note: Some(
            note + " Most clients send the newest version that both sides support; Sarama's are capped by Config.Version.",
        ),
        ..AccountTable::default()
    }
}
