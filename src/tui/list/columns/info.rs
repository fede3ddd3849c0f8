//! A cache of the forms of `info`, which a task computes for every width.

use std::collections::HashMap;

use super::MAX_CACHED_ROWS;
use crate::analysis::model::ExchangeField;
use crate::analysis::trouble::Standing;
use crate::output::render::ExchangeWait;
use crate::protocol::event::Form;
use crate::protocol::schema::ApiKey;
use crate::tui::{Row, source::RowInfo};

/// Each exchange is stored with the [`Basis`] of its `info`.
#[derive(Clone, Debug, Default)]
pub(crate) struct InfoCache {
    rows: HashMap<usize, (Basis, RowInfo)>,
    requested: HashMap<usize, Basis>,
}

/// What can change about a row while the input is indexed and checked.
#[derive(Clone, Debug, PartialEq)]
struct Basis {
    /// They change when a response arrives.
    sizes: String,
    standing: Standing,
    has_acks: bool,
}

impl Basis {
    fn of(row: &Row) -> Basis {
        let sizes = row.text(ExchangeField::Bytes).to_owned();
        Basis { sizes, standing: row.standing, has_acks: row.has_acks }
    }
}

impl InfoCache {
    /// The `info` of an exchange for ever narrower widths; `None` while it is being computed.
    pub(crate) fn forms(&self, exchange: usize) -> Option<&[Form]> {
        self.rows.get(&exchange).map(|(_, info)| info.forms.as_slice())
    }

    pub(crate) fn guessed_api(&self, exchange: usize) -> Option<ApiKey> {
        self.rows.get(&exchange)?.1.guessed_api
    }

    pub(crate) fn wait(&self, exchange: usize) -> Option<ExchangeWait> {
        self.rows.get(&exchange)?.1.wait
    }

    /// The exchanges among `rows` to compute; `None` if all are cached or requested.
    pub(crate) fn missing<'a>(
        &mut self,
        rows: impl Iterator<Item = (usize, &'a Row)>,
    ) -> Option<Vec<usize>> {
        let mut missing = Vec::from_iter(rows.map(|(exchange, row)| (exchange, Basis::of(row))));
        missing.retain(|(exchange, basis)| self.rows.get(exchange).is_none_or(|it| it.0 != *basis));
        if missing.iter().all(|(exchange, basis)| self.requested.get(exchange) == Some(basis)) {
            return None;
        }
        let exchanges = missing.iter().map(|&(exchange, _)| exchange).collect();
        self.requested = missing.into_iter().collect();
        Some(exchanges)
    }

    pub(super) fn store(&mut self, computed: Vec<(usize, RowInfo)>) {
        if self.rows.len() > MAX_CACHED_ROWS {
            self.rows.clear();
        }
        for (exchange, info) in computed {
            if let Some(requested) = self.requested.get(&exchange) {
                let basis = Basis { standing: info.standing, ..requested.clone() };
                self.rows.insert(exchange, (basis, info));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_info_is_computed_again_once_its_row_has_another_standing() {
        let info = |standing| {
            vec![(0, RowInfo { guessed_api: None, standing, forms: Vec::new(), wait: None })]
        };
        let (mut cache, mut row) = (InfoCache::default(), Row::default());
        let missing = |cache: &mut InfoCache, row: &Row| cache.missing([(0, row)].into_iter());
        row.standing = Standing::Failed;
        assert_eq!(missing(&mut cache, &row), Some(vec![0]));
        cache.store(info(Standing::Failed));
        assert_eq!(missing(&mut cache, &row), None);

        row.standing = Standing::Harmless;
        assert_eq!(missing(&mut cache, &row), Some(vec![0]));
        assert_eq!(missing(&mut cache, &row), None);
        cache.store(info(Standing::Harmless));
        cache.requested.clear();
        assert_eq!(missing(&mut cache, &row), None);
    }
}
