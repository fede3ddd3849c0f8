//! The API versions that release 0.1.0 knew. They decide which messages it found in a capture, and
//! so what the exchange numbers in its bookmark files mean.

use std::sync::OnceLock;

use super::{Catalogue, Entry};
use crate::protocol::schema::Versions;

/// API keys that have gained versions since, each with its last version at the time, or -1.
const LAST_VERSIONS: [(i16, i16); 6] = [(28, 5), (42, 2), (88, 0), (89, 0), (93, -1), (94, -1)];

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
    let key = entry.definition().ok().and_then(|parsed| parsed.api_key);
    let last = LAST_VERSIONS.iter().find(|&&(api, _)| Some(api) == key);
    if let (Some(&(_, max)), Some(Ok(definition))) = (last, entry.definition.get_mut()) {
        definition.ever = Versions { min: 0, max };
        definition.valid = definition.ever;
    }
}
