//! The widths that a table on a terminal reserves for the rows of live input, which it cannot measure.

use crate::analysis::model::{ExchangeField, RecordField};
use crate::analysis::query::{Column, ListColumn, RecordColumn};

/// Every error name fits, with the mark of a cut after it.
const ERROR: usize = 43;

/// The name of any API, and of the commonest ones.
const LONGEST_API: usize = "StreamsGroupTopologyDescriptionUpdate".len();
const COMMON_API: usize = "FindCoordinator".len();

/// The exchanges of a few days with idle clients.
const EXCHANGE_NUMBER: usize = 6;

/// Any number that is not named here, such as a duration in milliseconds.
const NUMBER: usize = "499.9 ms".len();

/// The cells for a column of exchanges, in a line of `max_width`.
pub(super) fn for_exchanges(column: &Column, max_width: usize) -> usize {
    use ExchangeField as F;
    if column.is_info() {
        return ERROR.max(max_width / 3);
    }
    match column.field() {
        Some(F::N) => EXCHANGE_NUMBER,
        Some(F::Connection) => 4,
        Some(F::Client | F::Server) => "255.255.255.255:65535".len(),
        Some(F::Api) => (max_width * 3 / 16).clamp(COMMON_API, LONGEST_API),
        Some(F::Version) => 2,
        Some(F::ClientId) => client_id(max_width),
        Some(F::Bytes) => "123456/1234567".len(),
        Some(F::Errors) => ERROR,
        _ => other(column, max_width),
    }
}

/// The cells for a column of records, in a line of `max_width`.
pub(super) fn for_records(column: &RecordColumn, max_width: usize) -> usize {
    use RecordField as F;
    match F::ALL.iter().find(|field| field.name() == column.member()) {
        Some(F::Exchange | F::Offset) => EXCHANGE_NUMBER,
        Some(F::Direction) => "direction".len(),
        Some(F::ClientId) => client_id(max_width),
        Some(F::Partition) => 4,
        Some(F::Outcome | F::Marks) => "skipped".len(),
        Some(F::Key) => max_width / 12,
        Some(F::Value) => (max_width / 4).max(32),
        _ => other(column, max_width),
    }
}

fn client_id(max_width: usize) -> usize {
    (max_width / 8).max("console-consumer".len())
}

/// A time has the same width in every row, and other text is taken to be as long as a topic's name.
fn other(column: &impl ListColumn, max_width: usize) -> usize {
    if column.is_number() {
        NUMBER
    } else if column.is_time() {
        0
    } else {
        (max_width / 6).max(18)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{explain::ErrorCode, schema::ApiKey};

    #[test]
    fn every_name_of_an_error_or_api_fits() {
        let errors = (-1..1000).filter_map(|code| ErrorCode(code).name());
        assert!(errors.map(str::len).max() < Some(ERROR));
        let apis = (0..1000).filter_map(|key| ApiKey(key).name());
        assert_eq!(apis.map(str::len).max(), Some(LONGEST_API));
    }
}
