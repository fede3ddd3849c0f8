//! Names from release 0.1.0 that have since been moved or renamed.

pub use super::{
    ObservedValues as Occurring, QueryError as Mistake, SortKeys as Keyed,
    ValueCounter as Occurrences, complete_path as paths_from, conjunction as narrowed,
};
pub use crate::output::render::{
    ColumnCells, ColumnCsv, ColumnLine, ColumnTable, ParquetColumns, ParquetFile, ParquetRows,
};
use crate::source::session::{Exchange, Index, Session};

impl super::Filter {
    #[deprecated(note = "renamed to `warnings`")]
    #[doc(hidden)]
    pub fn doubts(&self) -> &[Mistake] {
        self.warnings()
    }

    #[deprecated(note = "renamed to `matches`")]
    #[doc(hidden)]
    pub fn takes(&self, session: &Session, index: &Index, exchange: &Exchange) -> bool {
        self.matches(session, index, exchange)
    }
}
