//! Exchange numbers that follow the inputs, as in `capture.pcap 3 7-9`.

use std::{ffi::OsString, ops::RangeInclusive, path::PathBuf};

use anyhow::anyhow;

/// The range that selects every exchange.
pub(in crate::cli) const ALL: RangeInclusive<usize> = 1..=usize::MAX;

/// Splits `args` into inputs and trailing numbers or ranges, so a file may be named `7` if it is
/// not last. If numbers are optional and every argument is numeric, the first is an input.
///
/// # Errors
/// Fails on zero, an overflowing number or a descending range.
pub(in crate::cli) fn split(
    args: &[OsString],
    numbers: NumberPolicy,
) -> anyhow::Result<(Vec<PathBuf>, Vec<RangeInclusive<usize>>)> {
    let is_number = |text: &&OsString| text.to_str().is_some_and(|t| bounds(t).is_some());
    let mut n_numbers = args.iter().rev().take_while(is_number).count();
    if n_numbers == args.len() && numbers == NumberPolicy::Optional {
        // At least one input is needed, so the first argument must be a file name.
        n_numbers = n_numbers.saturating_sub(1);
    }
    let (inputs, numbers) = args.split_at_checked(args.len() - n_numbers).unwrap_or_default();
    let ranges = numbers
        .iter()
        .filter_map(|text| text.to_str())
        .map(parse_range)
        .collect::<anyhow::Result<Vec<_>>>()?;
    Ok((inputs.iter().map(Into::into).collect(), ranges))
}

/// Whether the command requires exchange numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) enum NumberPolicy {
    Required,
    Optional,
}

/// A message if `range` extends past the last of `len` exchanges.
pub(in crate::cli) fn out_of_range(range: &RangeInclusive<usize>, len: usize) -> Option<String> {
    if *range.end() <= len || *range == ALL {
        return None;
    }
    if len == 0 {
        return Some("there are no exchanges".to_owned());
    }
    let missing = match (range.start(), range.end()) {
        (start, end) if start == end => format!("exchange {start}"),
        (start, end) => format!("exchanges {} to {end}", start.max(&(len + 1))),
    };
    Some(format!("{missing} not found (valid range: 1 to {len})"))
}

/// The digits of both ends of a range. A single number is both ends.
fn bounds(text: &str) -> Option<(&str, &str)> {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let (start, end) = text.split_once('-').unwrap_or((text, text));
    (is_number(start) && is_number(end)).then_some((start, end))
}

fn parse_range(text: &str) -> anyhow::Result<RangeInclusive<usize>> {
    let number = |digits: &str| {
        digits.parse().map_err(|_| anyhow!("{digits}: exchange number is too large"))
    };
    let (start, end) = bounds(text).unwrap_or((text, text));
    let (start, end): (usize, usize) = (number(start)?, number(end)?);
    if start == 0 {
        return Err(anyhow!("{text}: exchange numbers start at 1"));
    }
    if start > end {
        return Err(anyhow!("{text}: range must be ascending; did you mean {end}-{start}?"));
    }
    Ok(start..=end)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split_args(
        args: &[&str],
        numbers: NumberPolicy,
    ) -> (Vec<PathBuf>, Vec<RangeInclusive<usize>>) {
        let args: Vec<OsString> = args.iter().map(OsString::from).collect();
        split(&args, numbers).unwrap()
    }

    #[test]
    fn parses_trailing_numbers() {
        let (inputs, ranges) = split_args(&["7", "a.pcap", "3", "7-9"], NumberPolicy::Required);
        assert_eq!(inputs, [PathBuf::from("7"), PathBuf::from("a.pcap")]);
        assert_eq!(ranges, [3..=3, 7..=9]);
        let (inputs, ranges) = split_args(&["7"], NumberPolicy::Optional);
        assert_eq!((inputs, ranges), (vec![PathBuf::from("7")], vec![]));
        let (inputs, _) = split_args(&["7"], NumberPolicy::Required);
        assert!(inputs.is_empty());
        assert!(split(&["a".into(), "9-7".into()], NumberPolicy::Required).is_err());
    }

    #[test]
    fn reports_numbers_out_of_range() {
        assert_eq!(out_of_range(&(3..=7), 7), None);
        assert_eq!(out_of_range(&ALL, 7), None);
        let message = out_of_range(&(3..=9), 7).unwrap();
        assert_eq!(message, "exchanges 8 to 9 not found (valid range: 1 to 7)");
    }
}
