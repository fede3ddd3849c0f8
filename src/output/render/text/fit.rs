//! Fits the columns of a table into a width. The CLI and the TUI both use it.

/// The widths that a column can have, and how readily it is hidden.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ColumnWidth {
    pub min: usize,
    /// No column grows beyond this until all have reached it.
    pub preferred: usize,
    /// Likewise, a second step.
    pub ample: usize,
    /// The width at which nothing is truncated.
    pub full: usize,
    /// Columns are hidden highest rank first; 0 is never hidden.
    pub hide_rank: u8,
    /// It is hidden unless all columns can grow this far. Those that yield most are hidden first.
    pub yields_to: Growth,
}

/// The steps in which columns grow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Growth {
    Min,
    Preferred,
    Ample,
}

impl ColumnWidth {
    fn at(&self, growth: Growth) -> usize {
        match growth {
            Growth::Min => self.min,
            Growth::Preferred => self.min.max(self.preferred),
            Growth::Ample => self.min.max(self.preferred).max(self.ample),
        }
    }
}

/// The index and width of each column that is shown in `available` cells, `gap` cells apart.
///
/// Hides columns by rank, then widens the narrowest until no space is left. The result is too wide
/// only if the columns that cannot be hidden are; the last one never is hidden.
pub(crate) fn fit_columns(
    columns: &[ColumnWidth],
    gap: usize,
    available: usize,
) -> Vec<(usize, usize)> {
    let mut shown = Vec::from_iter(columns.iter().enumerate());
    let total = |shown: &[(usize, &ColumnWidth)], growth| {
        let widths = shown.iter().map(|(_, column)| column.at(growth) + gap);
        widths.sum::<usize>().saturating_sub(gap)
    };
    while let Some(&(idx, next)) = shown
        .iter()
        .filter(|(_, it)| it.hide_rank > 0)
        .max_by_key(|(_, it)| (it.yields_to, it.hide_rank))
        && shown.len() > 1
        && total(&shown, next.yields_to) > available
    {
        shown.retain(|&(other, _)| other != idx);
    }
    let mut widths = Vec::from_iter(shown.iter().map(|&(idx, column)| (idx, column.min)));
    for _ in total(&shown, Growth::Min)..available {
        let narrowest = widths
            .iter_mut()
            .zip(&shown)
            .filter(|((_, width), (_, column))| *width < column.full)
            .min_by_key(|((_, width), (_, column))| {
                (*width >= column.preferred, *width >= column.at(Growth::Ample), *width)
            });
        match narrowest {
            Some(((_, width), _)) => *width += 1,
            None => break,
        }
    }
    widths
}
