//! Cells that rows of a list have again and again, kept as they were written first.
//!
//! What comes in is the number of what a cell is about; what goes out is its text, appended. The
//! same number must always mean the same text.

use super::{exchange_cells::is_sound, exchange_field::ExchangeField as F};
use crate::session::{Exchange, Index, Kind, Side};

/// The number of cells that are written anew each time.
const NOT_KEPT: usize = usize::MAX;

/// Nanoseconds of a day.
const DAY: i64 = 86_400_000_000_000;

/// Numbers whose text is kept; that of further ones is written anew.
const MAX_KEPT: usize = 1 << 16;

/// Bytes of all texts that are kept: one may name thousands of topics.
const MAX_BYTES: usize = 8 << 20;

/// Texts by the numbers of what they are about.
#[derive(Clone, Debug, Default)]
pub struct Kept {
    /// `None` before it was written.
    texts: Vec<Option<Box<[u8]>>>,
    n_bytes: usize,
    /// The text that was written last.
    last: Vec<u8>,
}

impl Kept {
    /// Appends the text of `number`, which `write` writes the first time.
    #[inline]
    pub fn push(&mut self, out: &mut Vec<u8>, number: usize, write: impl FnOnce(&mut Vec<u8>)) {
        match number {
            NOT_KEPT => write(out),
            _ => out.extend_from_slice(self.text(number, write)),
        }
    }

    /// The text of `number`, which `write` writes the first time.
    #[inline(always)]
    pub(super) fn text(&mut self, number: usize, write: impl FnOnce(&mut Vec<u8>)) -> &[u8] {
        if self.kept(number).is_none() {
            return self.new_text(number, write);
        }
        self.kept(number).unwrap_or_default()
    }

    fn kept(&self, number: usize) -> Option<&[u8]> {
        self.texts.get(number)?.as_deref()
    }

    #[cold]
    fn new_text(&mut self, number: usize, write: impl FnOnce(&mut Vec<u8>)) -> &[u8] {
        self.last.clear();
        write(&mut self.last);
        if number < MAX_KEPT && self.n_bytes + self.last.len() <= MAX_BYTES {
            self.n_bytes += self.last.len();
            if self.texts.len() <= number {
                self.texts.resize(number + 1, None);
            }
            if let Some(text) = self.texts.get_mut(number) {
                *text = Some(self.last.as_slice().into());
            }
        }
        &self.last
    }
}

/// The number by which the cell of an exchange in a column of a table is kept, also while the index
/// grows.
#[inline(always)]
pub fn cell_number(field: F, index: &Index, exchange: &Exchange) -> usize {
    match field {
        F::Connection | F::Client | F::Server => {
            2 * exchange.connection as usize + usize::from(is_turned(index, exchange))
        }
        F::Api | F::Version => api_number(exchange),
        F::ClientId => exchange.client_id.map_or(0, |id| id.idx() + 1),
        F::Topics if !exchange.topics_cut => exchange.topics.idx(),
        F::Errors if is_sound(exchange) => exchange.errors.idx(),
        F::Status => exchange.status as usize,
        F::Date => usize::try_from(exchange.time().div_euclid(DAY)).unwrap_or(NOT_KEPT),
        _ => NOT_KEPT,
    }
}

/// The number by which API and version are kept.
#[inline(always)]
fn api_number(exchange: &Exchange) -> usize {
    match (exchange.kind, exchange.api) {
        (Kind::Api, None) => 0,
        (Kind::Api, Some((key @ 0..128, version @ 0..32))) => 1 + (key * 32 + version) as usize,
        _ => NOT_KEPT,
    }
}

/// Whether the ends of the connection are not in the order of its sides.
#[inline(always)]
fn is_turned(index: &Index, exchange: &Exchange) -> bool {
    let connection = index.connection(exchange.connection);
    connection.is_some_and(|ends| ends.client_side() == Side::B)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_written_once() {
        let mut kept = Kept::default();
        let mut out = Vec::new();
        for number in [3, 0, 3, MAX_KEPT, MAX_KEPT] {
            let n = out.len();
            kept.push(&mut out, number, |out| {
                out.extend_from_slice(format!("{number}:{n} ").as_bytes());
            });
        }
        let text = String::from_utf8(out).unwrap();
        assert_eq!(text, "3:0 0:4 3:0 65536:12 65536:21 ");
    }
}
