//! Fits the columns of a table into a width. The CLI and the TUI both use it.

/// The widths that a column can have, and how readily it is hidden.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ColumnWidth {
    pub min: usize,
    /// No column grows beyond this until all have reached it.
    pub preferred: usize,
    /// The width at which nothing is truncated.
    pub full: usize,
    /// Columns are hidden highest rank first; 0 is never hidden.
    pub hide_rank: u8,
    /// Whether it is hidden to give the others their preferred width, not only their minimum.
    pub is_optional: bool,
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
    let total = |shown: &[(usize, &ColumnWidth)], is_preferred| {
        let widths = shown.iter().map(|(_, column)| {
            if is_preferred { column.preferred.max(column.min) + gap } else { column.min + gap }
        });
        widths.sum::<usize>().saturating_sub(gap)
    };
    while let Some(&(idx, next)) = shown.iter().max_by_key(|(_, it)| (it.hide_rank, it.is_optional))
        && next.hide_rank > 0
        && shown.len() > 1
        && total(&shown, next.is_optional) > available
    {
        shown.retain(|&(other, _)| other != idx);
    }
    let mut widths = Vec::from_iter(shown.iter().map(|&(idx, column)| (idx, column.min)));
    for _ in total(&shown, false)..available {
        let narrowest = widths
            .iter_mut()
            .zip(&shown)
            .filter(|((_, width), (_, column))| *width < column.full)
            .min_by_key(|((_, width), (_, column))| (*width >= column.preferred, *width));
        match narrowest {
            Some(((_, width), _)) => *width += 1,
            None => break,
        }
    }
    widths
}
