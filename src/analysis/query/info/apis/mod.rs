//! For each API, the fields that its line reads and how it words them. What an entry does not name
//! cannot appear.

mod admin;
mod cluster;
mod fetch;
mod groups;
mod records;
mod security;
mod transactions;

use super::{phrases::Sides, reader::Paths};
use crate::protocol::event::Text;
use crate::protocol::schema::ApiKey;

pub(super) use fetch::{count_undelivered, read_empty_fetch, replica_id};

type Phrase = fn(Sides<'_>) -> Text;

/// The entries of a request in wire order, if the response has their results in that order.
pub(super) type Items = fn(Sides<'_>) -> Vec<Text>;

pub(super) struct Entry {
    /// `None` for all topics and partitions.
    pub request: Option<Paths>,
    /// The phrase for a whole request.
    pub ask: Phrase,
    pub response: Paths,
    /// The phrase for a whole response.
    pub answer: Phrase,
    pub answers_despite_errors: bool,
    pub items: Items,
}

/// The entry of `api`. That of an API from an external definition names the request's topics.
pub(super) fn entry(api: ApiKey) -> Entry {
    embedded(api).unwrap_or(Entry { request: None, ..asks(&[], |it| it.asked()) })
}

fn embedded(api: ApiKey) -> Option<Entry> {
    let tables = [
        records::entry,
        fetch::entry,
        groups::entry,
        transactions::entry,
        cluster::entry,
        admin::entry,
        security::entry,
    ];
    tables.iter().find_map(|entry| entry(api))
}

/// An entry whose response says nothing unless it has an error.
fn asks(paths: Paths, ask: Phrase) -> Entry {
    Entry {
        request: Some(paths),
        ask,
        response: &[],
        answer: |_| Text::default(),
        answers_despite_errors: false,
        items: |_| Vec::new(),
    }
}

/// An entry whose request only has topics or partitions to name.
fn names_subjects(paths: Paths) -> Entry {
    asks(paths, |it| it.asked())
}

/// An entry whose request says nothing beyond its API.
fn answers(paths: Paths, answer: Phrase) -> Entry {
    asks(&[], |_| Text::default()).answers(paths, answer)
}

impl Entry {
    fn answers(self, response: Paths, answer: Phrase) -> Entry {
        Entry { response, answer, ..self }
    }

    fn despite_errors(self) -> Entry {
        Entry { answers_despite_errors: true, ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{Catalogue, Direction};

    /// The structures in bytes fields have definitions of their own.
    const EMBEDDED: [&str; 2] = ["Assignment", "AuthBytes"];

    #[test]
    fn every_api_has_an_entry_whose_paths_exist() {
        let catalogue = Catalogue::current();
        for api in ApiKey::all().filter(|&api| api != ApiKey::ENVELOPE) {
            let entry = embedded(api).unwrap_or_else(|| panic!("{api} has no entry"));
            let sides = [
                (Direction::Request, entry.request.unwrap()),
                (Direction::Response, entry.response),
                (Direction::Response, if api == ApiKey::FETCH { fetch::REASONS } else { &[] }),
            ];
            for (direction, paths) in sides {
                let definition = catalogue.api(api, direction).unwrap();
                let json: serde_json::Value = definition_json(&definition.name);
                for path in paths {
                    assert!(has_path(&json, &json, path), "{} lacks {path}", definition.name);
                }
            }
        }
    }

    fn definition_json(name: &str) -> serde_json::Value {
        let file = format!("src/protocol/schema/messages/{name}.json");
        let text = std::fs::read_to_string(file).unwrap();
        let lines = text.lines().filter(|line| !line.trim_start().starts_with("//"));
        serde_json::from_str(&String::from_iter(lines)).unwrap()
    }

    fn has_path(message: &serde_json::Value, outer: &serde_json::Value, path: &str) -> bool {
        let (name, rest) = path.split_once('.').unwrap_or((path, ""));
        let find = |list: &serde_json::Value, name: &str| {
            list.as_array()?.iter().find(|it| it["name"] == name).cloned()
        };
        let Some(field) = find(&outer["fields"], name) else {
            return false;
        };
        let ty = field["type"].as_str().unwrap().trim_start_matches("[]");
        let inner = find(&message["commonStructs"], ty).unwrap_or_else(|| field.clone());
        rest.is_empty()
            || ty == "bytes" && EMBEDDED.contains(&name)
            || has_path(message, &inner, rest)
    }
}
