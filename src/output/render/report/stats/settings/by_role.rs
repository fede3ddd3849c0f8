//! The settings of the clients that have one role, with a column for each setting.

use super::{
    AS_SENT, COLUMNS, DIFFERS, Naming, codecs, note, records_per_batch, row, setting_name,
    setting_text,
};
use crate::analysis::history::{ExchangeFilter, libraries::settings::Setting};
use crate::analysis::stats::settings::{
    Choice, ClientSettings, Role, STATED, Stated, client_settings,
};
use crate::output::render::report::stats::{
    account::{AccountRow, AccountTable},
    cells::{TableCell, TableColumn, count, number_column, text, text_column},
};
use crate::source::session::{Index, Session};

/// Follows a value that the library may have derived from another.
const AS_SENT_MARK: &str = "†";

const OBSERVED: [TableColumn; 3] = [
    text_column("codecs", 12, 5),
    number_column("records per batch", "rec/batch", 6),
    number_column("in flight", "in flight", 8),
];

pub(crate) fn role_settings_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    role: Role,
) -> AccountTable {
    let mut clients = client_settings(session, index, keep);
    clients.retain(|client| client.role == role);
    let settings = Vec::from_iter(STATED.into_iter().filter(|&it| it != Setting::Software));
    let [client_id, _, hosts, software, _] = COLUMNS;
    let mut columns = vec![client_id];
    columns.extend(settings.iter().map(|&setting| column(setting, &clients)));
    columns.extend(OBSERVED);
    columns
        .extend([(hosts, 3), (software, 7)].map(|(it, hide_rank)| TableColumn { hide_rank, ..it }));
    let mut note = note(&clients);
    if clients.iter().any(|it| it.config.stated.keys().any(|&key| it.config.is_as_sent(key))) {
        note += &format!(" {AS_SENT_MARK} is {AS_SENT}: the library may have derived it.");
    }
    let rows = clients.into_iter().map(|client| {
        let mut cells = Vec::from_iter(settings.iter().map(|&setting| cell(setting, &client)));
        cells.extend(observed_cells(&client));
        let row = row(client, Naming::Java);
        if let [client_id, _, hosts, software, _] = &row.cells[..] {
            cells.insert(0, client_id.clone());
            cells.extend([hosts.clone(), software.clone()]);
        }
        AccountRow { cells, ..row }
    });
    let noun = match role {
        Role::Other => "other client",
        role => role.name(),
    };
    AccountTable { noun, columns, rows: rows.collect(), note: Some(note), ..Default::default() }
}

/// The column of a setting. One in which the clients agree is hidden before the others.
fn column(setting: Setting, clients: &[ClientSettings<'_>]) -> TableColumn {
    let mut values = clients.iter().filter_map(|client| client.config.stated.get(&setting));
    let first = values.next();
    let hide_rank = if clients.iter().any(|client| client.differing.contains(&setting)) {
        1
    } else if values.any(|value| Some(value) != first) {
        2
    } else {
        4
    };
    let (title, short_title) = (setting_name(setting), short_name(setting));
    match first {
        Some(Stated::Range { .. }) => number_column(title, short_title, hide_rank),
        _ => TableColumn { short_title, ..text_column(title, 16, hide_rank) },
    }
}

fn short_name(setting: Setting) -> &'static str {
    match setting {
        Setting::Idempotence => "idempotence",
        Setting::ProduceTimeout => "timeout",
        Setting::TransactionTimeout => "txn.timeout",
        Setting::IsolationLevel => "isolation",
        Setting::FetchMaxWait => "max.wait",
        Setting::FetchMinBytes => "min.bytes",
        Setting::FetchMaxBytes => "max.bytes",
        Setting::PartitionMaxBytes => "part.bytes",
        Setting::Rack => "rack",
        Setting::GroupProtocol => "protocol",
        Setting::SessionTimeout => "session",
        Setting::RebalanceTimeout => "max.poll",
        Setting::Assignors => "strategy",
        Setting::RemoteAssignor => "assignor",
        Setting::InstanceId => "instance",
        Setting::SaslMechanism => "SASL",
        _ => setting_name(setting),
    }
}

fn cell(setting: Setting, client: &ClientSettings<'_>) -> TableCell {
    let Some(stated) = client.config.stated.get(&setting) else {
        return TableCell::missing();
    };
    let differs = client.differing.contains(&setting);
    let before = if differs { DIFFERS } else { "" };
    let after = if client.config.is_as_sent(setting) { AS_SENT_MARK } else { "" };
    let shown = format!("{before}{}{after}", setting_text(Some(setting), stated));
    match stated {
        Stated::Range { max, .. } => TableCell::number(shown, *max),
        Stated::Choices(all) if !differs && all.iter().eq([&Choice::Unset]) => TableCell::missing(),
        Stated::Choices(_) => text(shown),
    }
}

/// The cells of [`OBSERVED`].
fn observed_cells(ClientSettings { config, .. }: &ClientSettings<'_>) -> [TableCell; 3] {
    let mean = |mean: f64| TableCell::number(format!("{mean:.1}"), (10.0 * mean) as i64);
    [
        text(codecs(config)),
        records_per_batch(config).map_or_else(TableCell::missing, mean),
        count(config.max_in_flight as u64),
    ]
}
