//! Suggestions for misspelt names.

/// The candidate that `name` is most likely a misspelling or prefix of, or `None` if no candidate
/// is close enough.
pub fn nearest<'a>(name: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let name = name.to_ascii_lowercase();
    candidates
        .map(|candidate| {
            let lower = candidate.to_ascii_lowercase();
            // Treat a prefix as a near match, however much of the name is missing.
            let distance = if lower.starts_with(&name) {
                1
            } else {
                strsim::damerau_levenshtein(&name, &lower)
            };
            (distance, candidate)
        })
        .min()
        .filter(|&(distance, _)| distance <= 2.max(name.len() / 3))
        .map(|(_, candidate)| candidate)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_for_typos_and_prefixes() {
        let names = ["Fetch", "FetchSnapshot", "Metadata"];
        let near = |name| nearest(name, names.into_iter());
        assert_eq!(near("ftech"), Some("Fetch"));
        assert_eq!(near("metad"), Some("Metadata"));
        assert_eq!(near("Produce"), None);
    }
}
