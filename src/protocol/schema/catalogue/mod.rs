//! All known definitions, indexed by name and API key. They are parsed and compiled on first use.

mod added_fields;
mod api_names;
mod first_release;
mod response_shapes;

use std::{borrow::Cow, collections::BTreeSet, sync::OnceLock};

use super::{
    ApiKey, Definition, Kind, LoadError, Plan, ReleaseDefinition, Versions, embedded,
    field_names::is_credential_field, load,
};

pub use response_shapes::ResponseShape;

/// Whether a message is a request or a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    /// Client to broker.
    Request,
    /// Broker to client.
    Response,
}

impl Direction {
    /// The suffix of definition names in this direction.
    pub fn suffix(self) -> &'static str {
        match self {
            Direction::Request => "Request",
            Direction::Response => "Response",
        }
    }

    /// The lower-case name used in output.
    pub fn name(self) -> &'static str {
        match self {
            Direction::Request => "request",
            Direction::Response => "response",
        }
    }
}

impl ApiKey {
    /// The message that carries records, if either does.
    pub(crate) fn records_direction(self) -> Option<Direction> {
        match self {
            ApiKey::PRODUCE => Some(Direction::Request),
            ApiKey::FETCH | ApiKey::SHARE_FETCH | ApiKey::FETCH_SNAPSHOT => {
                Some(Direction::Response)
            }
            _ => None,
        }
    }
}

/// A set of definitions. Plans borrow from it for the lifetime of the process.
#[derive(Debug)]
pub struct Catalogue {
    /// Sorted by name.
    entries: Vec<Entry>,
    /// Indexes into `entries` of the request and the response, by API key.
    apis: Vec<[Option<usize>; 2]>,
    /// Whether any entry has `added_fields`.
    has_added_fields: bool,
    /// The names of the entries of which an added field is named like a credential.
    with_added_credentials: BTreeSet<String>,
    /// Cache for [`Catalogue::response_shapes`].
    shapes: OnceLock<Vec<ResponseShape>>,
}

static CURRENT: OnceLock<Catalogue> = OnceLock::new();

#[derive(Debug)]
struct Entry {
    name: Cow<'static, str>,
    text: Cow<'static, str>,
    definition: OnceLock<Result<Definition, LoadError>>,
    /// One slot per version, starting at `Definition::ever.min`.
    plans: OnceLock<Box<[OnceLock<Plan>]>>,
    /// The embedded definition that this one replaced. It supplies the versions that the loaded
    /// release does not support.
    embedded: Option<Box<Entry>>,
    /// The names of the string and bytes fields that only a loaded definition has.
    added_fields: BTreeSet<String>,
}

impl Entry {
    fn new(name: Cow<'static, str>, text: Cow<'static, str>) -> Entry {
        Entry {
            name,
            text,
            definition: OnceLock::new(),
            plans: OnceLock::new(),
            embedded: None,
            added_fields: BTreeSet::new(),
        }
    }

    /// Replaces `self` with a definition from a release, keeping `self` as the fallback.
    fn replace_with(self, released: ReleaseDefinition) -> Entry {
        let mut definition = released.definition;
        if let Ok(embedded) = self.definition() {
            // A release keeps a removed message as a stub without fields.
            if definition.valid.is_empty() {
                let listeners = definition.listeners;
                definition = Definition { valid: Versions::NONE, listeners, ..embedded.clone() };
            }
            definition.ever = definition.ever.hull(embedded.ever);
        }
        Entry {
            name: self.name.clone(),
            text: released.text.into(),
            definition: Ok(definition).into(),
            plans: OnceLock::new(),
            embedded: Some(Box::new(self)),
            added_fields: BTreeSet::new(),
        }
    }

    #[inline(always)]
    fn definition(&self) -> Result<&Definition, &LoadError> {
        self.definition.get_or_init(|| load(&format!("{}.json", self.name), &self.text)).as_ref()
    }

    fn plan(&'static self, version: i16) -> Option<&'static Plan> {
        let definition = self.definition().ok()?;
        if let Some(embedded) = &self.embedded
            && !definition.valid.contains(version)
            && let Some(plan) = embedded.plan(version)
        {
            return Some(plan);
        }
        let ever = definition.ever;
        let slot = usize::try_from(version.checked_sub(ever.min)?).ok()?;
        self.plans
            .get_or_init(|| ever.iter().map(|_| OnceLock::new()).collect())
            .get(slot)
            .map(|plan| plan.get_or_init(|| Plan::compile(definition, version)))
    }
}

impl Catalogue {
    /// The process-wide catalogue: the embedded definitions, unless another catalogue was
    /// [installed](Catalogue::install).
    pub fn current() -> &'static Catalogue {
        CURRENT.get_or_init(Catalogue::embedded)
    }

    /// Makes `self` the process-wide catalogue. Returns `false` if that is already initialised.
    pub fn install(self) -> bool {
        CURRENT.set(self).is_ok()
    }

    fn embedded() -> Catalogue {
        let entries = embedded::MESSAGES
            .iter()
            .map(|&(name, text)| Entry::new(name.into(), text.into()))
            .collect();
        Catalogue::from_entries(entries)
    }

    /// The definitions of `release`, with the embedded ones as a fallback for the messages and
    /// versions that it does not define.
    ///
    /// A definition replaces the embedded one with the same name or, since some messages have been
    /// renamed, with the same kind and API key. It is skipped if its kind or key conflicts with the
    /// embedded definition of the same name, as for internal topic records before they had types.
    pub fn with(release: Vec<ReleaseDefinition>) -> Catalogue {
        let mut entries = Catalogue::embedded().entries;
        for released in release {
            let same_message = |entry: &Entry| {
                entry.definition().is_ok_and(|embedded| {
                    embedded.api_key == released.definition.api_key
                        && embedded.kind == released.definition.kind
                })
            };
            let name = &released.definition.name;
            let named = entries.binary_search_by(|entry| entry.name.as_ref().cmp(name));
            let idx = match named {
                Ok(idx) if entries.get(idx).is_some_and(same_message) => Some(idx),
                Ok(_) => continue,
                Err(_) if released.definition.api_key.is_some() => {
                    entries.iter().position(same_message)
                }
                Err(_) => None,
            };
            match (idx, named) {
                (Some(idx), _) => {
                    let embedded = entries.remove(idx);
                    entries.insert(idx, embedded.replace_with(released));
                }
                (None, Err(idx)) => {
                    let mut entry = Entry::new(name.clone().into(), released.text.into());
                    entry.definition = Ok(released.definition).into();
                    entries.insert(idx, entry);
                }
                (None, Ok(_)) => {}
            }
        }
        for entry in entries.iter_mut().filter(|entry| matches!(entry.text, Cow::Owned(_))) {
            entry.added_fields = added_fields::of(entry);
        }
        Catalogue::from_entries(entries)
    }

    /// Whether the definition named `message` was loaded, and has a `field` that no embedded one has.
    pub(crate) fn is_added_field(&self, message: &str, field: &str) -> bool {
        self.has_added_fields
            && self.entry(message).is_some_and(|entry| entry.added_fields.contains(field))
    }

    /// The names of the loaded definitions that add a string or bytes field named like a credential.
    pub(crate) fn with_added_credentials(&self) -> &BTreeSet<String> {
        &self.with_added_credentials
    }

    /// Builds the API key index. `entries` must be sorted by name.
    fn from_entries(entries: Vec<Entry>) -> Catalogue {
        let find =
            |name: String| entries.binary_search_by(|entry| entry.name.as_ref().cmp(&name)).ok();
        let mut apis: Vec<[Option<usize>; 2]> = ApiKey::NAMES
            .iter()
            .map(|name| {
                [Direction::Request, Direction::Response]
                    .map(|direction| find(format!("{name}{}", direction.suffix())))
            })
            .collect();
        // Index the APIs that only the loaded release has. Unparsed entries are embedded ones,
        // which are already indexed.
        for (idx, entry) in entries.iter().enumerate() {
            let Some(Ok(definition)) = entry.definition.get() else {
                continue;
            };
            let side = match definition.kind {
                Kind::Request => 0,
                Kind::Response => 1,
                _ => continue,
            };
            let Some(key) = definition.api_key.and_then(|key| usize::try_from(key).ok()) else {
                continue;
            };
            if key < ApiKey::NAMES.len() {
                continue;
            }
            if apis.len() <= key {
                apis.resize(key + 1, [None, None]);
            }
            if let Some(slot) = apis.get_mut(key).and_then(|sides| sides.get_mut(side)) {
                *slot = Some(idx);
            }
        }
        let has_added_fields = entries.iter().any(|entry| !entry.added_fields.is_empty());
        let with_added_credentials = entries
            .iter()
            .filter(|entry| entry.added_fields.iter().any(|name| is_credential_field(name)))
            .map(|entry| entry.name.to_string())
            .collect();
        Catalogue {
            entries,
            apis,
            has_added_fields,
            with_added_credentials,
            shapes: OnceLock::new(),
        }
    }

    /// One more than the highest API key that has a definition.
    fn n_apis(&self) -> usize {
        self.apis.len()
    }

    /// The names of all definitions, sorted.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().map(|entry| entry.name.as_ref())
    }

    /// The definition called `name`, or `Err` if its JSON is not a valid definition.
    pub fn definition(&self, name: &str) -> Option<Result<&Definition, &LoadError>> {
        self.entry(name).map(Entry::definition)
    }

    /// The JSON source of the definition called `name`.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.entry(name).map(|entry| entry.text.as_ref())
    }

    /// The JSON source that defines `version` of `name`. This is the embedded one if the loaded
    /// release does not support that version.
    pub fn text_with(&self, name: &str, version: i16) -> Option<&str> {
        let mut entry = self.entry(name)?;
        if let Some(embedded) = &entry.embedded
            && entry.definition().is_ok_and(|loaded| !loaded.valid.contains(version))
        {
            entry = embedded;
        }
        Some(entry.text.as_ref())
    }

    /// The plan for `version` of the definition called `name`.
    pub fn plan(&'static self, name: &str, version: i16) -> Option<&'static Plan> {
        self.entry(name)?.plan(version)
    }

    /// The name of an API, derived from its request definition.
    fn api_name(&self, api: ApiKey) -> Option<&str> {
        let entry = self.api_entry(api, Direction::Request)?;
        entry.name.strip_suffix(Direction::Request.suffix())
    }

    /// The request or response definition of an API.
    #[inline(always)]
    pub fn api(&self, api: ApiKey, direction: Direction) -> Option<&Definition> {
        self.api_entry(api, direction)?.definition().ok()
    }

    /// The JSON source of an API's request or response definition.
    #[cfg(test)]
    pub fn api_text(&self, api: ApiKey, direction: Direction) -> Option<&str> {
        self.api_entry(api, direction).map(|entry| entry.text.as_ref())
    }

    /// The plan for one version of an API's request or response. This is the decoder's hot path:
    /// once the version is compiled, it costs two index lookups.
    pub fn api_plan(
        &'static self,
        api: ApiKey,
        direction: Direction,
        version: i16,
    ) -> Option<&'static Plan> {
        self.api_entry(api, direction)?.plan(version)
    }

    fn api_entry(&self, api: ApiKey, direction: Direction) -> Option<&Entry> {
        let [request, response] = *self.apis.get(usize::try_from(api.0).ok()?)?;
        let idx = match direction {
            Direction::Request => request?,
            Direction::Response => response?,
        };
        self.entries.get(idx)
    }

    fn entry(&self, name: &str) -> Option<&Entry> {
        self.entries
            .binary_search_by(|entry| entry.name.as_ref().cmp(name))
            .ok()
            .and_then(|idx| self.entries.get(idx))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_embedded_definition_compiles_in_every_version() {
        let catalogue = Catalogue::current();
        for name in catalogue.names() {
            let definition = catalogue.definition(name).unwrap().unwrap();
            assert_eq!(definition.name, name);
            for version in definition.ever.iter() {
                let plan = catalogue.plan(name, version).unwrap();
                assert_eq!(plan.version, version, "{name}");
            }
            assert!(catalogue.plan(name, definition.ever.max + 1).is_none());
            assert!(catalogue.plan(name, -1).is_none());
        }
    }

    #[test]
    fn every_field_has_a_description() {
        fn check(message: &str, fields: &[crate::protocol::schema::Field]) {
            for field in fields {
                let about = &field.about;
                assert!(
                    about.ends_with('.') && about.is_ascii(),
                    "{message} {}: {about:?}",
                    field.name
                );
                check(message, &field.fields);
            }
        }
        let catalogue = Catalogue::current();
        for name in catalogue.names() {
            let definition = catalogue.definition(name).unwrap().unwrap();
            check(name, &definition.fields);
            for common in &definition.structs {
                check(name, &common.fields);
            }
        }
    }

    #[test]
    fn embedded_list_matches_the_messages_directory() {
        let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/src/protocol/schema/messages");
        let mut files: Vec<String> = std::fs::read_dir(directory)
            .unwrap()
            .map(|file| file.unwrap().file_name().into_string().unwrap())
            .collect();
        files.sort();
        let listed: Vec<String> =
            Catalogue::current().names().map(|name| format!("{name}.json")).collect();
        assert_eq!(listed, files);
    }
}
