//! Searches the rows of the list by their API, client id and `info`.

use super::{
    exchanges::{Exchanges, SeekOrigin, Step},
    message_search::SEARCH_PROGRESS_INTERVAL,
    pattern::{Hit, Pattern},
};
use crate::analysis::model::{ExchangeField, ExchangeFields};
use crate::analysis::query::Info;
use crate::output::render::ExchangeRow;
use crate::protocol::schema::ApiKey;

/// A search for the next listed row that matches. It wraps around.
#[derive(Debug)]
pub(crate) struct RowSearch {
    pub pattern: Pattern,
    pub from: SeekOrigin,
    pub step: Step,
    /// Whether the selected row is examined first instead of last.
    pub is_new: bool,
}

impl RowSearch {
    /// `progress` receives the number of rows searched.
    pub(crate) fn run(
        &self,
        source: &dyn Exchanges,
        stop: &dyn Fn() -> bool,
        progress: &mut dyn FnMut(usize),
    ) -> Option<Hit> {
        let mut rows = self.from.around(source.status().len, self.step);
        if self.is_new {
            rows.rotate_right(1);
        }
        for (n, idx) in rows.into_iter().enumerate().take_while(|_| !stop()) {
            if n % SEARCH_PROGRESS_INTERVAL == 0 {
                progress(n);
            }
            if row_matches(source, idx, &self.pattern) {
                return Some(Hit { idx, side: self.from.side, span: Hit::ROW, nth: (1, 1) });
            }
        }
        None
    }
}

pub(crate) fn row_matches(source: &dyn Exchanges, idx: usize, pattern: &Pattern) -> bool {
    let Some(session) = source.session() else {
        return false;
    };
    let index = &session.index();
    let Some(exchange) = &index.exchange(idx + 1) else {
        return false;
    };
    let matches = |text: &str| pattern.is_in(text.as_bytes());
    let row = ExchangeRow::new(index, exchange);
    if is_in_api(pattern, row.text(ExchangeField::Api))
        || matches(row.text(ExchangeField::ClientId))
    {
        return true;
    }
    let info = Info::of(ExchangeFields { session, index, exchange });
    // A narrow cell joins the same words differently.
    let is_phrase = matches!(pattern, Pattern::Text(text) if text.contains([' ', ':']));
    info.whole_lines().any(|line| matches(&line))
        || is_phrase && info.forms().iter().any(|form| matches(&form.text))
}

/// The name of an API matches only whole words: `Fetch` finds OffsetFetch, but `Produce` does not find
/// InitProducerId.
fn is_in_api(pattern: &Pattern, api: &str) -> bool {
    let (Pattern::Text(text), true) = (pattern, pattern.is_in(api.as_bytes())) else {
        return false;
    };
    let name = ApiKey::parse(text).and_then(ApiKey::name);
    let rest = name.and_then(|name| api.split_once(name)).map_or("", |(_, rest)| rest);
    !rest.starts_with(char::is_lowercase)
}
