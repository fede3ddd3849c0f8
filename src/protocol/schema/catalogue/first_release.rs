//! The API versions that release 0.1.0 knew. They decide which messages it found in a capture, and
//! so what the exchange numbers in its bookmark files mean.

use std::sync::OnceLock;

use super::{Catalogue, Entry};
use crate::protocol::schema::Kind;

/// The last version of each API, by key. This table never changes. Key 93 is left out, because
/// Kafka has since given it to another API.
const LAST_VERSIONS: [i16; 93] = [
    13, 18, 11, 13, 7, 4, 8, 3, 10, 10, 6, 9, 4, 5, 5, 6, 5, 1, 5, 7, 6, 2, 6, 4, 5, 4, 5, 2, 5, 3,
    3, 3, 4, 2, 2, 5, 2, 3, 3, 2, 2, 3, 2, 2, 1, 1, 0, 0, 1, 1, 0, 0, 2, 1, 1, 2, 3, 2, 0, 1, 2, 0,
    4, 2, 0, 0, 2, 0, 1, 1, 0, 0, 0, 0, 1, 0, 1, 1, 2, 2, 1, 0, 0, 0, 0, 1, 0, 1, 0, 0, 1, 0, 0,
];

impl Catalogue {
    /// This catalogue without the API versions that were embedded after release 0.1.0. A catalogue
    /// with definitions from the user is returned as it is.
    pub(crate) fn as_of_first_release(&'static self) -> &'static Catalogue {
        static FIRST_RELEASE: OnceLock<Catalogue> = OnceLock::new();
        if self.entries.iter().any(|entry| entry.embedded.is_some()) {
            return self;
        }
        FIRST_RELEASE.get_or_init(|| {
            let mut catalogue = Catalogue::embedded();
            catalogue.entries.iter_mut().for_each(drop_later_versions);
            catalogue
        })
    }
}

fn drop_later_versions(entry: &mut Entry) {
    // The definition is parsed on first use.
    let _ = entry.definition();
    if let Some(Ok(definition)) = entry.definition.get_mut()
        && matches!(definition.kind, Kind::Request | Kind::Response)
    {
        let last = definition.api_key.and_then(|key| LAST_VERSIONS.get(usize::try_from(key).ok()?));
        let max = last.copied().unwrap_or(-1);
        definition.ever.max = max;
        definition.valid.max = definition.valid.max.min(max);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{ApiKey, Direction};

    #[test]
    fn later_versions_and_apis_are_unknown() {
        let first = Catalogue::current().as_of_first_release();
        let knows =
            |key, version| first.api_plan(ApiKey(key), Direction::Request, version).is_some();
        for (key, last) in (0..).zip(LAST_VERSIONS) {
            assert!(knows(key, last) && !knows(key, last + 1), "API key {key}");
        }
        assert!(!knows(93, 0) && !knows(94, 0));
    }
}
