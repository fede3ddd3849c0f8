//! Kafka's error codes.

use std::fmt;

use super::{
    api_error_table::API_ERRORS,
    error_table::{ERRORS, ErrorInfo},
};
use crate::protocol::schema::ApiKey;

/// A Kafka error code: an int16 on the wire, where 0 means no error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ErrorCode(pub i16);

/// Prefix of the name displayed for an unrecognised error code.
pub const UNKNOWN_ERROR: &str = "UNKNOWN_ERROR_CODE_";

/// Maximum number of names suggested for an unrecognised name.
const MAX_SUGGESTIONS: usize = 5;

impl ErrorCode {
    /// No error.
    pub const NONE: ErrorCode = ErrorCode(0);

    /// The name in Kafka's `Errors` enum; `None` for an unrecognised code.
    pub fn name(self) -> Option<&'static str> {
        self.info().map(|info| info.name)
    }

    /// Whether retrying the same request can succeed.
    pub fn is_retriable(self) -> Option<bool> {
        self.info().map(|info| info.retriable)
    }

    /// A short description of the error.
    pub fn meaning(self) -> Option<&'static str> {
        self.info().map(|info| info.meaning)
    }

    /// Brief advice on how to handle the error.
    pub fn advice(self) -> Option<&'static str> {
        self.info().map(|info| info.advice)
    }

    /// The KIP or release that introduced the error.
    pub fn since(self) -> Option<&'static str> {
        self.info().map(|info| info.since).filter(|since| !since.is_empty())
    }

    /// The names used by older releases.
    pub fn former_names(self) -> impl Iterator<Item = &'static str> {
        FORMER_NAMES.iter().filter(move |&&(_, code)| code == self.0).map(|&(name, _)| name)
    }

    /// The APIs known to return this error, sorted by key.
    pub fn apis(self) -> impl Iterator<Item = ApiKey> {
        API_ERRORS
            .iter()
            .filter(move |(_, codes)| codes.contains(&self.0))
            .filter_map(|(name, _)| ApiKey::parse(name))
    }

    /// Parses an error name or number. Names ignore case and separators, and may also be Java
    /// exception class names or names from older releases.
    pub fn parse(text: &str) -> Option<ErrorCode> {
        let text = text.trim();
        if let Ok(code) = text.parse() {
            return ErrorCode(code).info().map(|info| ErrorCode(info.code));
        }
        let wanted = normalise(text);
        let by_name = |wanted: &str| ErrorCode::all().find(|code| code.normalised_name() == wanted);
        let by_alias = |wanted: &str| {
            FORMER_NAMES
                .iter()
                .chain(EXCEPTIONS)
                .find(|(name, _)| normalise(name) == wanted)
                .map(|&(_, code)| ErrorCode(code))
        };
        // Most exception classes are the error name plus "Exception".
        let stem = wanted.strip_suffix("EXCEPTION");
        by_name(&wanted)
            .or_else(|| by_alias(&wanted))
            .or_else(|| by_name(stem?))
            .or_else(|| by_alias(stem?))
    }

    /// Error names that contain or resemble `text`, best match first.
    pub fn similar(text: &str) -> Vec<&'static str> {
        let wanted = normalise(text);
        let stem = wanted.trim_suffix("EXCEPTION");
        if stem.is_empty() {
            return Vec::new();
        }
        let mut ranked: Vec<(usize, &str)> = ErrorCode::all()
            .filter_map(|code| {
                let name = code.normalised_name();
                let distance = if name.contains(stem) {
                    0
                } else {
                    Some(strsim::damerau_levenshtein(stem, &name))
                        .filter(|&distance| distance <= 2.max(stem.len() / 3))?
                };
                Some((distance, code.name()?))
            })
            .collect();
        ranked.sort_by_key(|&(distance, name)| (distance, name.len()));
        ranked.into_iter().map(|(_, name)| name).collect()
    }

    /// The error message for `text` that [`ErrorCode::parse`] rejected, with suggested names.
    pub fn not_found_message(text: &str) -> String {
        if text.parse::<i64>().is_ok() {
            let max_code = ErrorCode::all().map(|code| code.0).max();
            return format!(
                "{text}: no Kafka error has this code; codes range from -1 to {}",
                max_code.unwrap_or_default()
            );
        }
        let similar = ErrorCode::similar(text);
        let suggestions = similar.get(..MAX_SUGGESTIONS).unwrap_or(&similar);
        let message = format!("{text}: no Kafka error has this name");
        match suggestions.split_last() {
            None => message,
            Some((only, [])) => format!("{message}; did you mean {only}?"),
            Some((last, rest)) => {
                format!("{message}; did you mean {} or {last}?", rest.join(", "))
            }
        }
    }

    /// All known codes, in ascending order.
    pub fn all() -> impl Iterator<Item = ErrorCode> {
        ERRORS.iter().map(|info| ErrorCode(info.code))
    }

    fn normalised_name(self) -> String {
        normalise(self.name().unwrap_or_default())
    }

    fn info(self) -> Option<&'static ErrorInfo> {
        // The codes are consecutive from -1.
        ERRORS.get(usize::try_from(i32::from(self.0) + 1).ok()?)
    }
}

impl fmt::Display for ErrorCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name() {
            Some(name) => f.write_str(name),
            None => write!(f, "{UNKNOWN_ERROR}{}", self.0),
        }
    }
}

/// The errors that `api` is known to return, sorted by code.
pub fn errors_of(api: ApiKey) -> impl Iterator<Item = ErrorCode> {
    API_ERRORS
        .iter()
        .filter(move |(name, _)| api.name() == Some(name))
        .flat_map(|(_, codes)| codes.iter().copied().map(ErrorCode))
}

/// Converts a name to upper case and removes separators.
fn normalise(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_uppercase()).collect()
}

/// Error names used by older releases.
const FORMER_NAMES: &[(&str, i16)] = &[
    ("INVALID_MESSAGE", 2),
    ("NOT_LEADER_FOR_PARTITION", 6),
    ("MESSAGE_SIZE_TOO_LARGE", 10),
    ("OFFSETS_LOAD_IN_PROGRESS", 14),
    ("GROUP_LOAD_IN_PROGRESS", 14),
    ("CONSUMER_COORDINATOR_NOT_AVAILABLE", 15),
    ("GROUP_COORDINATOR_NOT_AVAILABLE", 15),
    ("NOT_COORDINATOR_FOR_CONSUMER", 16),
    ("NOT_COORDINATOR_FOR_GROUP", 16),
];

/// Exception classes, without the `Exception` suffix, whose name differs from the error name.
const EXCEPTIONS: &[(&str, i16)] = &[
    ("Timeout", 7),
    ("RecordTooLarge", 10),
    ("InvalidTopic", 17),
    ("RecordBatchTooLarge", 18),
    ("TopicExists", 36),
    ("InvalidConfiguration", 40),
    ("OutOfOrderSequence", 45),
    ("DuplicateSequence", 46),
    ("InvalidPidMapping", 49),
    ("InvalidTxnTimeout", 50),
    ("DelegationTokenDisabled", 61),
    ("UnsupportedByAuthentication", 64),
    ("GroupNotEmpty", 68),
    ("PrincipalDeserialization", 97),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_are_consecutive_and_round_trip_by_name() {
        for (idx, info) in ERRORS.iter().enumerate() {
            assert_eq!(usize::try_from(info.code + 1).unwrap(), idx);
            assert_eq!(ErrorCode(info.code).name(), Some(info.name));
            assert_eq!(ErrorCode::parse(info.name), Some(ErrorCode(info.code)));
        }
        assert_eq!(ErrorCode::parse("73"), Some(ErrorCode(73)));
        assert_eq!(ErrorCode::parse("-1"), Some(ErrorCode(-1)));
        assert_eq!(ErrorCode::parse("137"), None);
        assert_eq!(ErrorCode(-2).name(), None);
        assert_eq!(ErrorCode(i16::MAX).to_string(), "UNKNOWN_ERROR_CODE_32767");
    }

    #[test]
    fn constants_agree_with_the_table() {
        use crate::protocol::schema::error_codes::{NAMED_CODES, PLAUSIBLE_CODES};
        for &(code, name) in NAMED_CODES {
            assert_eq!(ErrorCode(code).name(), Some(name));
        }
        assert!(ErrorCode::all().all(|code| PLAUSIBLE_CODES.contains(&code.0)));
    }

    #[test]
    fn meaning_and_advice_are_short_sentences() {
        for info in ERRORS {
            for sentence in [info.meaning, info.advice] {
                assert!(sentence.ends_with('.'), "{}: {sentence}", info.name);
                assert!(sentence.is_ascii() && sentence.len() <= 180, "{}: {sentence}", info.name);
            }
        }
    }

    #[test]
    fn parses_exception_classes_and_former_names() {
        let code = |text| ErrorCode::parse(text).map(|code| code.0);
        assert_eq!(code("UnknownTopicOrPartitionException"), Some(3));
        assert_eq!(code("NotLeaderForPartitionException"), Some(6));
        assert_eq!(code("unknown-topic-or-partition"), Some(3));
        assert_eq!(code("InvalidTopicException"), Some(17));
        assert_eq!(code("TopicExistsException"), Some(36));
        assert_eq!(code("UNKNOWN_TOPIC"), None);
        for (name, code) in FORMER_NAMES.iter().chain(EXCEPTIONS) {
            assert!(ErrorCode(*code).name().is_some(), "{name}");
        }
    }

    #[test]
    fn suggests_names_for_fragments_and_typos() {
        assert_eq!(ErrorCode::similar("UNKNOWN_TOPIC")[0], "UNKNOWN_TOPIC_ID");
        assert!(ErrorCode::similar("UNKNOWN_TOPIC").contains(&"UNKNOWN_TOPIC_OR_PARTITION"));
        assert_eq!(ErrorCode::similar("OFSET_OUT_OF_RAGNE")[0], "OFFSET_OUT_OF_RANGE");
        assert_eq!(ErrorCode::similar("qqqqqqqqqqqqqqqqqq"), Vec::<&str>::new());
    }

    #[test]
    fn network_exception_documents_its_use_by_old_brokers() {
        let meaning = ErrorCode(13).meaning().unwrap();
        assert!(meaning.contains("StaleLeaderEpochCode"), "{meaning}");
        assert!(ErrorCode(13).apis().any(|api| api.name() == Some("LeaderAndIsr")));
    }

    #[test]
    fn lists_the_apis_that_return_an_error() {
        let names =
            |code| -> Vec<&str> { ErrorCode(code).apis().filter_map(ApiKey::name).collect() };
        assert_eq!(names(73), ["DeleteTopics"]);
        assert!(names(3).contains(&"Fetch"));
        assert!(names(7).contains(&"Produce"));
        assert!(names(30).contains(&"DescribeGroups"));
        assert_eq!(names(136), ["UnregisterController"]);
        assert_eq!(names(0), Vec::<&str>::new());
    }
}
