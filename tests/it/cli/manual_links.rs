//! Every relative link in the manual leads to a file, and to a heading if it names one.

use std::fs;

use regex::Regex;

#[test]
fn every_link_resolves() {
    let link = Regex::new(r"\]\(([\w./-]*)(?:#([\w-]+))?\)").unwrap();
    let patterns = ["*.md", "docs/*.md", "samples/**/*.md", "tests/*/README.md"];
    let mut n_links = 0;
    let mut broken = Vec::new();
    for page in patterns.into_iter().flat_map(|pattern| glob::glob(pattern).unwrap()) {
        let page = page.unwrap();
        for found in link.captures_iter(&fs::read_to_string(&page).unwrap()) {
            let target = match &found[1] {
                "" => page.clone(),
                path => page.with_file_name(path),
            };
            let resolves = match found.get(2) {
                Some(anchor) => {
                    fs::read_to_string(target).is_ok_and(|text| has_anchor(&text, anchor.as_str()))
                }
                None => target.exists(),
            };
            n_links += 1;
            if !resolves {
                broken.push(format!("{}: {}", page.display(), &found[0]));
            }
        }
    }
    assert!(n_links > 50);
    assert!(broken.is_empty(), "{broken:#?}");
}

/// A heading's anchor is its text in lower case, without punctuation and with hyphens for spaces.
fn has_anchor(text: &str, anchor: &str) -> bool {
    text.lines().filter(|line| line.starts_with('#')).any(|heading| {
        let mut name = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        name.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
        name == anchor
    })
}
