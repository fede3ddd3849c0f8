//! Conversion between API keys and names. It uses the current catalogue, because a loaded release
//! can add APIs.

use std::fmt;

use super::Catalogue;
use crate::protocol::schema::{ApiKey, Direction};

impl ApiKey {
    /// Every API key that ever had a definition.
    pub fn all() -> impl Iterator<Item = ApiKey> {
        (0..).take(Catalogue::current().n_apis()).map(ApiKey).filter(|api| api.name().is_some())
    }

    /// The name without `Request` or `Response`, or `None` for an unknown key.
    pub fn name(self) -> Option<&'static str> {
        let idx = usize::try_from(self.0).ok()?;
        match ApiKey::NAMES.get(idx) {
            Some(name) => Some(name),
            None => Catalogue::current().api_name(self),
        }
    }

    /// Parses a numeric key or a case-insensitive API name, with or without a `Request` or
    /// `Response` suffix.
    pub fn parse(text: &str) -> Option<ApiKey> {
        if let Ok(key) = text.parse() {
            return ApiKey(key).name().map(|_| ApiKey(key));
        }
        let suffix = Direction::in_name(text).map_or("", Direction::suffix);
        let bare = text.get(..text.len() - suffix.len())?;
        ApiKey::all().find(|api| api.name().is_some_and(|name| name.eq_ignore_ascii_case(bare)))
    }
}

impl Direction {
    /// The side that a name such as `FetchResponse` ends in, in any case.
    pub(crate) fn in_name(name: &str) -> Option<Direction> {
        let name = name.to_ascii_lowercase();
        [Direction::Request, Direction::Response].into_iter().find(|it| name.ends_with(it.name()))
    }
}

impl fmt::Display for ApiKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name() {
            Some(name) => f.write_str(name),
            None => write!(f, "api key {}", self.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::Direction;

    #[test]
    fn names_match_the_definitions() {
        for api in ApiKey::all() {
            let name = api.name().unwrap();
            for direction in [Direction::Request, Direction::Response] {
                let definition = Catalogue::current().api(api, direction).unwrap();
                assert_eq!(definition.name, format!("{name}{}", direction.suffix()));
                assert_eq!(definition.api_key, Some(api.0));
            }
        }
    }

    #[test]
    fn parses_names_and_numbers() {
        assert_eq!(ApiKey::parse("fetch"), Some(ApiKey::FETCH));
        assert_eq!(ApiKey::parse("FetchResponse"), Some(ApiKey::FETCH));
        assert_eq!(ApiKey::parse("18"), Some(ApiKey::API_VERSIONS));
        assert_eq!(ApiKey::parse("999"), None);
        assert_eq!(ApiKey::parse("Request"), None);
    }
}
