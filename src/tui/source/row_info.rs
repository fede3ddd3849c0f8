//! What takes decoding about a row of the list: its `info`, where its time went, and the API of a
//! response without its request.

use crate::analysis::model::ExchangeFields;
use crate::analysis::trouble::{Standing, Verdicts};
use crate::output::render::{ExchangeWait, info_forms};
use crate::protocol::event::Form;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Status};

#[derive(Clone, Debug)]
pub(crate) struct RowInfo {
    /// The only API that a response without its request fits.
    pub guessed_api: Option<ApiKey>,
    /// The standing for which the `info` is worded. It can change until the capture has been checked.
    pub standing: Standing,
    /// The `info` for ever narrower widths.
    pub forms: Vec<Form>,
    pub wait: Option<ExchangeWait>,
}

impl RowInfo {
    pub(crate) fn of(row: ExchangeFields<'_>) -> RowInfo {
        let standing = standing_of(row);
        let guessed = guessed_with_standing(row, standing);
        let mut forms = Vec::new();
        if let Some(exchange) = &guessed {
            forms = info_forms(ExchangeFields { exchange, ..row });
        }
        if forms.is_empty() {
            forms = info_forms(row);
        }
        let wait = ExchangeWait::of(row.session, row.index, row.exchange);
        RowInfo { guessed_api: guessed.map(|it| it.api_key()), standing, forms, wait }
    }
}

/// A response without its request as the list words it. The missing request is worth a mention only
/// if the start of the capture does not explain it.
pub(super) fn guessed_exchange(row: ExchangeFields<'_>) -> Option<Exchange> {
    guessed_with_standing(row, standing_of(row))
}

fn guessed_with_standing(row: ExchangeFields<'_>, standing: Standing) -> Option<Exchange> {
    let mut guessed = row.session.with_guessed_api(row.exchange)?;
    if !standing.is_flagged() {
        guessed.status = Status::Answered;
    }
    Some(guessed)
}

fn standing_of(ExchangeFields { session, index, exchange }: ExchangeFields<'_>) -> Standing {
    Verdicts::of(session).standing(session, index, exchange)
}
