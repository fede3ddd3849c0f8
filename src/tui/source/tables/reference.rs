//! The tables of encodings, APIs and error codes, which need no capture.

use super::{
    cells::{details, error_details, list, number, number_column, text, text_column},
    model::{RowTarget, RowValues, TableData, TableRow, Tone},
};
use crate::output::render::{api_json, encodings::Encoding, error_json};
use crate::protocol::event::counted;
use crate::protocol::explain::{ApiFacts, ErrorCode, api_facts};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::tui::source::page::PageId;

pub(super) fn apis() -> TableData {
    let mut rows = Vec::from(Encoding::ALL.map(encoding_row));
    rows.extend(ApiKey::all().filter_map(api_row));
    TableData {
        title: format!(
            "{} encodings and {}",
            Encoding::ALL.len(),
            counted(rows.len() - Encoding::ALL.len(), "API")
        )
        .into(),
        initial_row: Some(Encoding::ALL.len()),
        columns: vec![
            number_column("key", "key", 1),
            text_column("API", 28, 0),
            text_column("versions", 8, 2),
            text_column("purpose", 20, 3),
        ],
        rows,
        ..TableData::default()
    }
}

fn encoding_row(encoding: Encoding) -> TableRow {
    let (name, summary) = (encoding.name(), encoding.summary());
    TableRow {
        id: name.to_owned(),
        cells: vec![text(""), text(name), text(""), text(summary)],
        details: details([("encoding", name.to_owned()), ("explains", summary.to_owned())]),
        target: Some(RowTarget::Page(PageId::Encoding(encoding))),
        ..TableRow::default()
    }
}

fn api_row(api: ApiKey) -> Option<TableRow> {
    let definition = Catalogue::current().api(api, Direction::Request)?;
    let response = Catalogue::current().api(api, Direction::Response)?;
    let purpose = api_facts(api).map_or("", |facts| facts.summary.as_str());
    let (ever, valid) = (definition.ever.to_string(), definition.valid.to_string());
    let versions = if ever == valid {
        ever.clone()
    } else {
        format!("{ever}; current Kafka supports {valid}")
    };
    Some(TableRow {
        id: api.to_string(),
        values: RowValues::new(move || api_json(api, definition, response)),
        cells: vec![number(api.0), text(api.to_string()), text(ever), text(purpose)],
        details: details([
            ("API", api.to_string()),
            ("purpose", purpose.to_owned()),
            ("versions", versions),
        ]),
        kips: api_facts(api).into_iter().flat_map(ApiFacts::kip_numbers).collect(),
        target: Some(RowTarget::Page(PageId::Layout(api, definition.newest()))),
        ..TableRow::default()
    })
}

pub(super) fn errors() -> TableData {
    let rows: Vec<TableRow> = ErrorCode::all().map(error_row).collect();
    TableData {
        title: counted(rows.len(), "error code").into(),
        columns: vec![
            number_column("code", "code", 1),
            text_column("name", 34, 0),
            text_column("retriable", 9, 2),
            text_column("meaning", 20, 3),
        ],
        rows,
        ..TableData::default()
    }
}

fn error_row(code: ErrorCode) -> TableRow {
    let retriable = match code.is_retriable() {
        Some(true) => text("yes"),
        _ => text("no").toned(Tone::Dim),
    };
    let apis = list(code.apis().map(|api| api.to_string().into()));
    let mut about = error_details(code.0);
    about.extend(details([("APIs", apis)]));
    TableRow {
        id: code.to_string(),
        values: RowValues::new(move || error_json(code)),
        cells: vec![
            number(code.0),
            text(code.name().unwrap_or_default()),
            retriable,
            text(code.meaning().unwrap_or_default()),
        ],
        details: about,
        target: Some(RowTarget::Page(PageId::Error(code.0))),
        ..TableRow::default()
    }
}
