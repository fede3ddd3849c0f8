//! The cells of a row of the list that take decoding: its `info`, and the API of a response without
//! its request.

use crate::analysis::model::ExchangeFields;
use crate::analysis::trouble::Standing;
use crate::output::render::info_forms;
use crate::protocol::event::Form;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Status};

#[derive(Clone, Debug)]
pub(crate) struct RowInfo {
    /// The only API that a response without its request fits.
    pub guessed_api: Option<ApiKey>,
    /// The `info` for ever narrower widths.
    pub forms: Vec<Form>,
}

impl RowInfo {
    pub(crate) fn of(row: ExchangeFields<'_>) -> RowInfo {
        let guessed = guessed_exchange(row);
        let mut forms = Vec::new();
        if let Some(exchange) = &guessed {
            forms = info_forms(ExchangeFields { exchange, ..row });
        }
        if forms.is_empty() {
            forms = info_forms(row);
        }
        RowInfo { guessed_api: guessed.map(|it| it.api_key()), forms }
    }
}

/// A response without its request as the list words it. The missing request is worth a mention only
/// if the start of the capture does not explain it.
pub(super) fn guessed_exchange(row: ExchangeFields<'_>) -> Option<Exchange> {
    let ExchangeFields { session, index, exchange } = row;
    let mut guessed = session.with_guessed_api(exchange)?;
    if !Standing::of(session, index, exchange).is_flagged() {
        guessed.status = Status::Answered;
    }
    Some(guessed)
}
