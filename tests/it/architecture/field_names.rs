//! `analysis` and `source` name fields in strings, and a misspelt name reads as an absent field.

use std::{collections::BTreeSet, sync::LazyLock};

use kafscope::internals::schema::Catalogue;
use regex::Regex;

use super::{assert_none, imports::Crate};

/// Strings that are spelt like the fields of Kafka's definitions, but name something else.
const OTHER_NAMES: &[&str] = &[
    // Structures that have no definition.
    "Record",
    "RecordBatch",
    "OffsetIndex",
    "TimeIndex",
    "TransactionIndex",
    "Entry",
    "FirstSequence",
    "RelativeOffset",
    "Preallocated",
    // ACL operations, a suffix of fields, a client's reason for joining, and Rust items.
    "Describe",
    "List",
    "Ms",
    "RebalanceInProgress",
    // Functions of CEL.
    "endsWith",
    "inSubnet",
    "startsWith",
];

/// The files that name the settings of clients, and the functions of CEL.
const OTHER_FILES: [&str; 2] =
    ["src/analysis/history/libraries/settings.rs", "src/analysis/query/filter/functions.rs"];

fn defined_names() -> BTreeSet<&'static str> {
    let name = Regex::new(r#""(?:name|type)":\s*"(?:\[\])?(\w+)""#).unwrap();
    let catalogue = Catalogue::current();
    let texts = catalogue.names().map(|message| catalogue.text(message).unwrap());
    let names =
        texts.flat_map(|text| name.captures_iter(text).map(|found| found.extract::<1>().1[0]));
    let apis = catalogue.names().filter_map(|message| message.strip_suffix("Request"));
    names.chain(apis).collect()
}

/// The words in mixed case that make up a whole string, or a path in one.
fn mixed_case_literals(source: &str) -> Vec<&str> {
    static LITERAL: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r#""([A-Za-z][A-Za-z0-9.]*)""#).unwrap());
    let code = source.lines().filter(|line| !line.trim_start().starts_with("//"));
    let literals = code.flat_map(|line| LITERAL.captures_iter(line));
    let words = literals.flat_map(|found| found.extract::<1>().1[0].split('.'));
    words
        .filter(|word| word.contains(char::is_uppercase) && word.contains(char::is_lowercase))
        .collect()
}

#[test]
fn every_field_name_is_in_a_definition() {
    let (krate, defined) = (Crate::read(), defined_names());
    let mut unused = BTreeSet::from_iter(OTHER_NAMES.iter().copied());
    let (mut violations, mut n_fields) = (Vec::new(), 0);
    for (module, source) in &krate.modules {
        let reads_fields = module.first().is_some_and(|it| it == "analysis" || it == "source");
        if !reads_fields || OTHER_FILES.contains(&source.file.as_str()) {
            continue;
        }
        for name in mixed_case_literals(&source.text) {
            unused.remove(name);
            if defined.contains(name) {
                n_fields += 1;
            } else if !OTHER_NAMES.contains(&name) {
                violations.push(format!("{}: no definition has a field {name}", source.file));
            }
        }
    }
    assert_none(violations);
    assert_none(unused.into_iter().map(|name| format!("{name} is not used")));
    assert!(n_fields > 400, "only {n_fields} field names were found");
}
