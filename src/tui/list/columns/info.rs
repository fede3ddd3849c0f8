//! A cache of the forms of `info`. A task computes them, because the released message for computed
//! cells has only strings.

use std::collections::HashMap;

use super::MAX_CACHED_ROWS;
use crate::analysis::model::ExchangeField;
use crate::protocol::event::Form;
use crate::tui::Row;

/// Each exchange is stored with its message sizes, which change when a response arrives.
#[derive(Clone, Debug, Default)]
pub(crate) struct InfoCache {
    forms: HashMap<usize, (String, Vec<Form>)>,
    requested: HashMap<usize, String>,
}

impl InfoCache {
    /// The `info` of an exchange for ever narrower widths; `None` while it is being computed.
    pub(crate) fn forms(&self, exchange: usize) -> Option<&[Form]> {
        self.forms.get(&exchange).map(|(_, forms)| forms.as_slice())
    }

    /// The exchanges among `rows` to compute; `None` if all are cached or requested.
    pub(crate) fn missing<'a>(
        &mut self,
        rows: impl Iterator<Item = (usize, &'a Row)>,
    ) -> Option<Vec<usize>> {
        let rows = rows.map(|(exchange, row)| (exchange, row.text(ExchangeField::Bytes)));
        let missing = Vec::from_iter(rows.filter(|(exchange, sizes)| {
            self.forms.get(exchange).is_none_or(|(cached, _)| cached != sizes)
        }));
        let is_requested = |(exchange, sizes): &(usize, &str)| {
            self.requested.get(exchange).is_some_and(|requested| requested == sizes)
        };
        if missing.iter().all(is_requested) {
            return None;
        }
        self.requested = missing.iter().map(|&(idx, sizes)| (idx, sizes.to_owned())).collect();
        Some(missing.into_iter().map(|(exchange, _)| exchange).collect())
    }

    pub(crate) fn store(&mut self, computed: Vec<(usize, Vec<Form>)>) {
        if self.forms.len() > MAX_CACHED_ROWS {
            self.forms.clear();
        }
        for (exchange, forms) in computed {
            if let Some(sizes) = self.requested.get(&exchange) {
                self.forms.insert(exchange, (sizes.clone(), forms));
            }
        }
    }
}
