//! Reduces a definition's JSON to a single version.

use serde_json::{Map, Value as Json};

use super::{
    Versions,
    load::{parse, scalar},
};

/// Narrows the definition in `text` to `version`: fields of other versions are removed, and the
/// remaining ranges contain only `version`. `file` names the source. Returns `None` if `text` is
/// not a JSON object.
pub fn narrowed(file: &str, text: &str, version: i16) -> Option<Json> {
    let Ok(Json::Object(mut definition)) = parse(file, text) else {
        return None;
    };
    let single_version = || Json::from(version.to_string());
    definition.insert("validVersions".into(), single_version());
    definition.retain(|key, _| key != "allVersions");
    if definition.contains_key("flexibleVersions") {
        let flexible = if range_contains(&definition, "flexibleVersions", version) {
            single_version()
        } else {
            "none".into()
        };
        definition.insert("flexibleVersions".into(), flexible);
    }
    for list in ["fields", "commonStructs"] {
        narrow_list(&mut definition, list, version);
    }
    Some(definition.into())
}

fn narrow_list(object: &mut Map<String, Json>, list: &str, version: i16) {
    let Some(Json::Array(items)) = object.get_mut(list) else {
        return;
    };
    items.retain_mut(|item| match item {
        Json::Object(item) => narrow(item, version),
        _ => false,
    });
}

/// Narrows a field or struct. Returns `false` if it does not exist in `version`.
fn narrow(object: &mut Map<String, Json>, version: i16) -> bool {
    let range_key = if object.contains_key("versions") { "versions" } else { "taggedVersions" };
    if !range_contains(object, range_key, version) {
        return false;
    }
    if !range_contains(object, "taggedVersions", version) {
        object.retain(|key, _| key != "tag");
    }
    for key in ["versions", "nullableVersions", "taggedVersions"] {
        if range_contains(object, key, version) {
            object.insert(key.into(), version.to_string().into());
        } else {
            object.retain(|other, _| other != key);
        }
    }
    // A field's `flexibleVersions` overrides the message's, so "none" must be kept.
    if object.contains_key("flexibleVersions") {
        let flexible = if range_contains(object, "flexibleVersions", version) {
            version.to_string()
        } else {
            "none".to_owned()
        };
        object.insert("flexibleVersions".into(), flexible.into());
    }
    narrow_list(object, "fields", version);
    true
}

fn range_contains(object: &Map<String, Json>, key: &str, version: i16) -> bool {
    object
        .get(key)
        .and_then(|value| Versions::parse(&scalar(value)))
        .is_some_and(|versions| versions.contains(version))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{Catalogue, load};

    #[test]
    fn narrowed_definition_loads_with_the_fields_of_its_version() {
        fn names(fields: &[crate::protocol::schema::Field], version: i16, all: &mut Vec<String>) {
            for field in fields.iter().filter(|field| field.versions.contains(version)) {
                let is_nullable = field.nullable.contains(version);
                let tag = field.tagged.filter(|(versions, _)| versions.contains(version));
                let tag = tag.map(|(_, tag)| tag);
                all.push(format!("{} {is_nullable} {tag:?}", field.name));
                names(&field.fields, version, all);
            }
        }
        let catalogue = Catalogue::current();
        for name in catalogue.names() {
            let definition = catalogue.definition(name).unwrap().unwrap();
            for version in definition.ever.iter() {
                let json = narrowed(name, catalogue.text(name).unwrap(), version).unwrap();
                let reloaded = load(name, &json.to_string()).unwrap();
                assert_eq!(reloaded.valid.to_string(), version.to_string());
                assert_eq!(
                    reloaded.flexible.contains(version),
                    definition.flexible.contains(version)
                );
                let mut fields = [Vec::new(), Vec::new()];
                names(&definition.fields, version, &mut fields[0]);
                names(&reloaded.fields, version, &mut fields[1]);
                assert_eq!(fields[0], fields[1], "{name} {version}");
            }
        }
    }
}
