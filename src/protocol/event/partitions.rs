//! The wording of partition indexes.

/// Writes sorted numbers with consecutive ones as ranges: `0-2,5`.
pub(crate) fn ranges(numbers: impl IntoIterator<Item = i32>) -> String {
    let numbers = Vec::from_iter(numbers);
    let runs = numbers.chunk_by(|a, b| a.checked_add(1) == Some(*b));
    let texts = runs.map(|run| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(i32::to_string).collect(),
    });
    Vec::from_iter(texts).join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn collapses_consecutive_partitions() {
        assert_eq!(ranges([0, 1, 2, 5, 7, 8]), "0-2,5,7-8");
        assert_eq!(ranges([]), "");
        assert_eq!(ranges([i32::MAX]), i32::MAX.to_string());
    }
}
