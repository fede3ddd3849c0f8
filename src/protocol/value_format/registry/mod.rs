//! Looks up schemas in a Schema Registry. Each id is looked up at most once, and a registry that
//! cannot be used is not asked again.

mod fetch;
mod http;
mod proxy;

use std::{collections::HashMap, sync::OnceLock, time::Duration};

use parking_lot::{Mutex, RwLock};

use super::{
    framing::SchemaId,
    limits,
    schema::Schema,
    select::{SchemaLookup, Sources},
};
use fetch::Fetcher;
use http::{Client, Failure};

pub(crate) struct RegistryOptions<'a> {
    pub url: &'a str,
    /// `USER:PASSWORD`, if the URL has none.
    pub credentials: Option<&'a str>,
    pub timeout: Option<Duration>,
    /// Receives the first failed lookup, and the reason for giving up on the registry.
    pub warn: fn(String),
}

pub(crate) struct Registry {
    url: String,
    cache: RwLock<HashMap<SchemaId, Result<Schema, String>>>,
    /// Locked during a lookup, so that other threads wait for its result.
    fetcher: Mutex<Fetcher>,
    /// Why the registry is no longer queried.
    outage: OnceLock<String>,
    warn: fn(String),
}

impl Registry {
    /// Checks the URL. Nothing is sent until a schema is needed.
    pub(crate) fn new(options: &RegistryOptions<'_>) -> Result<Registry, String> {
        let timeout = options.timeout.unwrap_or(limits::REGISTRY_TIMEOUT);
        let client = Client::new(options.url, options.credentials, timeout)?;
        Ok(Registry {
            url: client.url().to_owned(),
            cache: RwLock::default(),
            fetcher: Mutex::new(Fetcher::new(client)),
            outage: OnceLock::new(),
            warn: options.warn,
        })
    }

    /// Makes `sources` look up schemas here.
    pub(crate) fn serve(self, sources: &mut Sources) {
        sources.registry = Some(Box::new(self));
    }

    /// The result of a lookup that needs no request.
    fn known(&self, id: SchemaId) -> Option<Result<Schema, String>> {
        let cache = self.cache.read();
        let outage = || self.outage.get().map(|why| Err(unavailable(id, why)));
        cache.get(&id).cloned().or_else(outage)
    }

    fn give_up(&self, why: String) -> &str {
        let url = &self.url;
        (self.warn)(format!(
            "schema registry {url} is unavailable ({why}); no more schemas are requested"
        ));
        self.outage.get_or_init(|| why)
    }
}

impl SchemaLookup for Registry {
    fn is_apicurio(&self) -> bool {
        self.url.contains("/ccompat")
    }

    fn schema(&self, id: SchemaId) -> Result<Schema, String> {
        if let Some(known) = self.known(id) {
            return known;
        }
        let mut fetcher = self.fetcher.lock();
        if let Some(known) = self.known(id) {
            return known;
        }
        let result = match fetcher.fetch(id) {
            Ok(schema) => Ok(schema),
            Err(Failure::NotFound) => Err(format!("schema {id} is not in the registry")),
            Err(Failure::Request(why)) => Err(format!("cannot load schema {id}: {why}")),
            Err(Failure::Registry(why)) => return Err(unavailable(id, self.give_up(why))),
        };
        let mut cache = self.cache.write();
        cache.insert(id, result.clone());
        if let Err(why) = &result {
            match cache.values().filter(|known| known.is_err()).count() {
                1 => (self.warn)(format!("schema registry {}: {why}", self.url)),
                limits::MAX_FAILED_LOOKUPS => {
                    self.give_up(format!("{} lookups failed", limits::MAX_FAILED_LOOKUPS));
                }
                _ => {}
            }
        }
        result
    }
}

fn unavailable(id: SchemaId, why: &str) -> String {
    format!("cannot load schema {id}: the registry is unavailable ({why})")
}
