//! What the words before a number in a log line say that it is.
//!
//! Only the words that end the label decide. In `apiKey: FETCH apiVersion: 18`, the number is a version
//! however near `apiKey` is.

use crate::text::hextext::outcome::NumberRole;

/// The longest label is `string field NAME had invalid length`, with room for fillers after it.
const MAX_WORDS: usize = 8;

/// Words that change no meaning, as in `size is too large: 5` and `api with key 3`.
const FILLERS: [&str; 14] = [
    "a", "the", "is", "was", "had", "of", "with", "too", "large", "big", "small", "long",
    "invalid", "negative",
];

const SIZES: [&str; 4] = ["size", "length", "len", "bytes"];
const VERSION: &str = "version";
/// Words that change no meaning after a size or version, as in `size prefix 5` and `length of frame: 5`.
const QUALIFIERS: [&str; 7] = ["prefix", "field", "frame", "request", "response", "message", "got"];
const API_KEYS: [&str; 2] = ["apikey", "requestapikey"];
const API_VERSIONS: [&str; 2] = ["apiversion", "requestapiversion"];
const CORRELATION_IDS: [&str; 3] = ["correlationid", "correlation", "corrid"];
const LIMITS: [&str; 7] = ["than", "limit", "max", "maximum", "exceeds", "allowed", "remaining"];

/// What has a version of its own in a line about a request.
const VERSIONED: [&str; 8] =
    ["header", "batch", "message", "record", "schema", "broker", "kafka", "software"];

/// What the two ids are called in a sentence about a wrong correlation id.
const COMPARED_IDS: [&str; 5] = ["request", "response", "wanted", "expected", "got"];

/// The words of a line since its last number, comma or semicolon.
#[derive(Default)]
pub(super) struct Label<'t> {
    /// Without fillers, oldest first.
    words: Vec<&'t [u8]>,
    /// Whether the line so far mentions an API, a request, a response or a rejected version.
    is_about_api: bool,
    /// Whether the line has a sentence that starts like `Correlation id for`.
    compares_ids: bool,
    /// Whether the last word is `invalid` or `unsupported`.
    follows_rejection: bool,
}

impl<'t> Label<'t> {
    /// Starts a line. In a dump of a header, the version follows the line of the API key.
    pub(super) fn new(follows_api_key: bool) -> Self {
        Label { is_about_api: follows_api_key, ..Label::default() }
    }

    pub(super) fn push(&mut self, word: &'t [u8]) {
        self.is_about_api |= self.follows_rejection && is_any(word, &[VERSION]);
        self.follows_rejection = is_any(word, &["invalid", "unsupported"]);
        if is_any(word, &FILLERS) {
            return;
        }
        self.compares_ids |= self.is(1, &["correlation"]) && self.is(0, &["id"]);
        self.is_about_api |= is_any(word, &API_KEYS)
            || is_any(word, &["api", "unsupportedversionexception"])
            || [&b"request"[..], b"response"].iter().any(|end| ends_with(word, end));
        if self.words.last().is_some_and(|last| is_generic(last)) && is_any(word, &QUALIFIERS) {
            return;
        }
        if self.words.len() == MAX_WORDS {
            self.words.remove(0);
        }
        self.words.push(word);
    }

    /// Starts the next label of the same line.
    pub(super) fn clear(&mut self) {
        self.words.clear();
    }

    /// The role of a number that follows.
    pub(super) fn role(&self) -> Option<NumberRole> {
        if self.is(0, &LIMITS) {
            Some(NumberRole::Limit)
        } else if self.is_api_key() {
            Some(NumberRole::ApiKey)
        } else if self.is_api_version() {
            Some(NumberRole::ApiVersion)
        } else if self.is_correlation_id() {
            Some(NumberRole::CorrelationId)
        } else if self.is(0, &SIZES) {
            Some(self.size_role())
        } else if self.is(0, &["negativearraysizeexception", "messagesize"]) {
            Some(NumberRole::Size)
        } else if self.is(1, &["byte"]) && self.is(0, &["array"]) {
            // Kafka's `ByteBufferAccessor.readArray` reads the content of all those fields.
            Some(NumberRole::FieldLength)
        } else {
            None
        }
    }

    pub(super) fn is_api_key(&self) -> bool {
        self.is(0, &API_KEYS) || self.is(0, &["key"]) && self.is(1, &["api", "request"])
    }

    /// Whether a number of bytes that follows is what a parser needed.
    pub(super) fn is_expectation(&self) -> bool {
        self.is(0, &["expected", "expecting", "need", "needed", "wanted"])
    }

    fn is_api_version(&self) -> bool {
        self.is(0, &API_VERSIONS)
            || self.is(0, &[VERSION]) && self.is_about_api && !self.is(1, &VERSIONED)
            // `version for API key FETCH: 99`
            || self.is(4, &[VERSION]) && self.is(3, &["for"]) && self.is(1, &["key"])
    }

    fn is_correlation_id(&self) -> bool {
        self.is(0, &CORRELATION_IDS)
            || self.is(1, &["correlation"]) && self.is(0, &["id"])
            || self.compares_ids && self.is(0, &COMPARED_IDS)
    }

    /// Tells by the words before `size` what it measures.
    fn size_role(&self) -> NumberRole {
        let is_field_of = |types: &[&str]| self.is(3, types) && self.is(2, &["field"]);
        let arrays = ["array", "collection", "elements", "entries"];
        if self.is(1, &["max", "maximum", "largest"]) {
            NumberRole::Limit
        } else if self.is(1, &arrays) && !self.is(2, &["byte"]) {
            NumberRole::Count
        } else if self.is(1, &["string", "clientid", "topic", "name"])
            || self.is(2, &["client"]) && self.is(1, &["id"])
            || is_field_of(&["string"])
        {
            NumberRole::StringLength
        } else {
            NumberRole::Size
        }
    }

    /// Whether the word that has `n_after` words after it is one of `names`.
    fn is(&self, n_after: usize, names: &[&str]) -> bool {
        self.words.iter().nth_back(n_after).is_some_and(|word| is_any(word, names))
    }
}

/// Whether `word` says nothing of the wire if it is the whole name of a JSON member, or ends that of a
/// setting.
pub(super) fn is_generic(word: &[u8]) -> bool {
    is_size(word) || is_any(word, &[VERSION])
}

pub(super) fn is_size(word: &[u8]) -> bool {
    is_any(word, &SIZES)
}

/// Compares without regard to case and underscores, so that `api_key` is `apiKey`.
pub(super) fn is_any(word: &[u8], names: &[&str]) -> bool {
    let letters = || word.iter().filter(|&&byte| byte != b'_').map(u8::to_ascii_lowercase);
    names.iter().any(|name| letters().eq(name.bytes()))
}

fn ends_with(word: &[u8], end: &[u8]) -> bool {
    let tail = word.len().checked_sub(end.len()).and_then(|at| word.get(at..));
    tail.is_some_and(|tail| tail.eq_ignore_ascii_case(end))
}
