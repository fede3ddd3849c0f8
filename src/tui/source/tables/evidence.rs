//! The table of the fields and TCP segments that prove a finding and its symptoms.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use super::{
    cells::{address_column, number_column, text_column, time},
    model::{Detail, RowValues, TableCell, TableData, TableRow, Tone},
};
use crate::analysis::check::{Entry, Evidence, Incident, Pointer, Root};
use crate::analysis::model::escape_unquoted;
use crate::output::render::{merged, piece_json};
use crate::protocol::event::Text;
use crate::protocol::schema::Direction;
use crate::source::session::Index;
use crate::tui::source::exchanges::Side;

/// Maximum number of pieces that are listed for a cause, and for each symptom.
const MAX_LISTED: usize = 1000;

/// The evidence of one row of the findings.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct EvidenceList {
    /// The id of that row.
    pub finding: String,
    /// Its first line, escaped.
    pub headline: Text,
    pub pieces: Vec<Piece>,
    /// An index into `pieces`.
    pub primary_idx: usize,
    n_omitted: usize,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Piece {
    pub evidence: Evidence,
    /// The refused field of an error code, or the error code of a refused field.
    counterpart: Option<Pointer>,
    /// The kind of the cause or symptom.
    kind: &'static str,
    /// The API of its exchange, if it has one.
    api: String,
    server: String,
}

impl EvidenceList {
    /// The evidence of `entries`, with the primary piece of the first; `None` if there is none.
    pub(super) fn of<'e>(
        finding: &str,
        headline: Text,
        entries: impl IntoIterator<Item = &'e Entry>,
        index: Option<&Index>,
    ) -> Option<EvidenceList> {
        let mut list = EvidenceList {
            finding: finding.to_owned(),
            headline,
            pieces: Vec::new(),
            primary_idx: 0,
            n_omitted: 0,
        };
        for entry in entries {
            list.add(entry.kind(), entry.evidence(), entry.primary_idx(), index);
            if let Root::Incident(incident) = &entry.root {
                list.add_symptoms(incident, index);
            }
            for symptom in &entry.findings {
                list.add(symptom.kind.name(), &symptom.evidence, 0, index);
            }
        }
        (!list.pieces.is_empty()).then_some(list)
    }

    fn add_symptoms(&mut self, cause: &Incident, index: Option<&Index>) {
        for it in &cause.symptoms {
            self.add(it.kind.name(), it.evidence(), it.primary_idx(), index);
            self.add_symptoms(it, index);
        }
    }

    /// Adds the pieces around the `most_telling` one.
    fn add(
        &mut self,
        kind: &'static str,
        evidence: &[Evidence],
        primary_idx: usize,
        index: Option<&Index>,
    ) {
        let n_omitted = evidence.len().saturating_sub(MAX_LISTED);
        let first = primary_idx.saturating_sub(MAX_LISTED / 2).min(n_omitted);
        if self.pieces.is_empty() {
            self.primary_idx = primary_idx - first;
        }
        let listed = evidence.iter().skip(first).take(MAX_LISTED);
        self.pieces.extend(listed.map(|evidence| Piece::new(kind, evidence, index)));
        self.n_omitted += n_omitted;
    }

    /// The field to select in the other message of a piece's exchange: one that is listed, or else
    /// the other half of a refusal.
    pub(crate) fn counterpart(&self, row: usize) -> Option<&Pointer> {
        let piece = self.pieces.get(row)?;
        let (idx, side) = piece.message()?;
        let listed = self.pieces.iter().find(|other| {
            other.message() == Some((idx, side.other()))
                && matches!(other.evidence.pointer, Pointer::Field(_))
        });
        listed.map(|other| &other.evidence.pointer).or(piece.counterpart.as_ref())
    }

    pub(crate) fn table(self: &Arc<Self>) -> TableData {
        let has_batches = self.pieces.iter().any(|piece| piece.evidence.batch.is_some());
        let unit = if has_batches { "batch" } else { "n" };
        let first_kind = self.pieces.first().map(|piece| piece.kind);
        let has_symptoms = self.pieces.iter().any(|piece| Some(piece.kind) != first_kind);
        let rows = self.pieces.iter().enumerate().map(|(idx, piece)| {
            let list = Arc::clone(self);
            let values = RowValues::new(move || list.pieces.get(idx).map(Piece::json).into());
            TableRow { values, ..piece.row(idx, has_symptoms) }
        });
        TableData {
            title: self.headline.clone(),
            columns: vec![
                number_column(unit, unit, 1),
                text_column("time", 12, 2),
                number_column("conn", "conn", 5),
                address_column("server", 4),
                text_column("kind", 12, 3),
                text_column("in", 12, 2),
                text_column("shows", 60, 0),
            ],
            rows: rows.collect(),
            note: (self.n_omitted > 0)
                .then(|| format!("{} more are listed by check --all", self.n_omitted)),
            ..TableData::default()
        }
    }
}

impl Piece {
    fn new(kind: &'static str, evidence: &Evidence, index: Option<&Index>) -> Piece {
        let exchange = index.and_then(|index| index.exchange(evidence.n? as usize));
        let connection = index.and_then(|index| index.connection(evidence.connection?));
        let api = exchange.filter(|it| it.api.is_some()).map(|it| it.api_key());
        Piece {
            evidence: evidence.clone(),
            counterpart: index.and_then(|index| evidence.counterpart(index)),
            kind,
            api: api.map_or_default(|api| api.to_string()),
            server: connection.map_or_default(|it| it.server.to_string()),
        }
    }

    /// The zero-based index of its exchange or batch, and the side to show.
    pub(crate) fn message(&self) -> Option<(usize, Side)> {
        let side = match &self.evidence.pointer {
            Pointer::Field(field) if field.side() == Direction::Response => Side::Response,
            _ => Side::Request,
        };
        match (self.evidence.batch, self.evidence.n) {
            (Some(batch), _) => Some((usize::try_from(batch).ok()?.checked_sub(1)?, Side::Request)),
            (None, n) => Some(((n? as usize).checked_sub(1)?, side)),
        }
    }

    fn json(&self) -> Json {
        let side = match (&self.evidence.pointer, self.evidence.n) {
            (Pointer::Field(field), Some(_)) => Some(field.side().name()),
            _ => None,
        };
        let line = json!({
            "type": "evidence",
            "kind": self.kind,
            "server": (!self.server.is_empty()).then_some(&self.server),
            "api": (!self.api.is_empty()).then_some(&self.api),
            "side": side,
        });
        merged(line, piece_json(&self.evidence, None))
    }

    fn row(&self, idx: usize, shows_kind: bool) -> TableRow {
        let Evidence { n, batch, connection, .. } = self.evidence;
        let number = |n: Option<u64>| {
            n.map_or_else(TableCell::default, |n| TableCell::number(n.to_string(), n))
        };
        let place = match (&self.evidence.pointer, self.message()) {
            (Pointer::Segment(_), _) => "TCP segment".to_owned(),
            (_, Some((_, side))) if batch.is_none() => format!("{} {}", self.api, side.name()),
            _ => String::new(),
        };
        let shows = self.evidence.detail.escaped(escape_unquoted);
        TableRow {
            id: idx.to_string(),
            cells: vec![
                number(batch.or(n.map(u64::from))),
                self.evidence.time.map_or_default(time),
                number(connection.map(u64::from)).toned(Tone::Dim),
                TableCell::text(&self.server).toned(Tone::Dim),
                TableCell::text(if shows_kind { self.kind } else { "" }),
                TableCell::text(place.trim_start()),
                TableCell::text(&shows),
            ],
            details: vec![Detail::new("", shows)],
            connection,
            ..TableRow::default()
        }
    }
}
