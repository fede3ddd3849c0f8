//! Decodes hex text or raw bytes that do not come from a capture.

use super::{Error, ErrorKind, Message};
use crate::protocol::decode::DecodeAs;
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::text::paste::{self, DecodeMode, DecodedPaste, PasteError, PasteOptions};

/// Options for [`decode_text`] and [`decode_bytes`].
///
/// By default the content is detected and secrets are masked.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct DecodeOptions {
    response: Option<(String, i16)>,
    show_secrets: bool,
}

impl DecodeOptions {
    /// The default options.
    pub fn new() -> DecodeOptions {
        DecodeOptions::default()
    }

    /// Decodes the input as responses of this API (a name or key) and version. Unlike a request, a
    /// response does not state them.
    #[must_use]
    pub fn response(mut self, api: &str, version: i16) -> DecodeOptions {
        self.response = Some((api.to_owned(), version));
        self
    }

    /// Whether passwords and other credentials are shown.
    #[must_use]
    pub fn show_secrets(mut self, show: bool) -> DecodeOptions {
        self.show_secrets = show;
        self
    }

    fn resolve(&self) -> Result<PasteOptions, Error> {
        let mode = match &self.response {
            None => DecodeMode::Auto,
            Some((name, version)) => {
                let unknown = || Error::new(ErrorKind::Decode, format!("unknown API {name:?}"));
                DecodeMode::Messages(DecodeAs::Responses {
                    api: ApiKey::parse(name).ok_or_else(unknown)?,
                    version: *version,
                })
            }
        };
        let show_secrets = self.show_secrets;
        Ok(PasteOptions { mode, show_secrets })
    }
}

/// The result of [`decode_text`] or [`decode_bytes`].
#[derive(Debug)]
#[non_exhaustive]
pub struct Paste {
    /// The messages or structures, in input order.
    pub messages: Vec<Message>,
    /// Notes on the input, such as omitted bytes or other possible interpretations.
    pub notes: Vec<String>,
}

/// Decodes text that contains bytes: hex, a hex dump, a source-code literal, Base64 or any other
/// notation in `docs/HEXTEXT.md`.
///
/// ```
/// use kafscope::{DecodeOptions, Severity, decode_text};
///
/// // An ApiVersions request whose size prefix is 9 instead of 10.
/// let paste = decode_text("00000009 0012 0000 00000001 ffff", &DecodeOptions::new())?;
/// let message = &paste.messages[0];
/// assert_eq!(message.api(), Some("ApiVersions"));
/// let problem = &message.problems()[0];
/// assert_eq!((problem.severity, problem.code), (Severity::Error, "frame-size"));
/// assert_eq!(problem.span, Some(0..4));
/// # Ok::<(), kafscope::Error>(())
/// ```
///
/// # Errors
/// The text contains no bytes in a supported notation, or the options name an unknown API.
pub fn decode_text(text: &str, options: &DecodeOptions) -> Result<Paste, Error> {
    let parsed = paste::Paste::parse(Catalogue::current(), text.as_bytes(), options.resolve()?);
    collect(parsed)
}

/// Decodes raw bytes.
///
/// ```
/// use kafscope::{DecodeOptions, Value, decode_bytes};
///
/// let options = DecodeOptions::new().response("Heartbeat", 0);
/// let paste = decode_bytes(&[0, 0, 0, 6, 0, 0, 0, 7, 0, 27], &options)?;
/// let error_code = paste.messages[0].field("ErrorCode").unwrap();
/// assert_eq!(error_code.value(), Some(Value::Int(27)));
/// assert_eq!(error_code.span(), Some(8..10));
/// # Ok::<(), kafscope::Error>(())
/// ```
///
/// # Errors
/// `bytes` is empty, or the options name an unknown API.
pub fn decode_bytes(bytes: &[u8], options: &DecodeOptions) -> Result<Paste, Error> {
    let parsed = paste::Paste::from_bytes(Catalogue::current(), bytes, options.resolve()?);
    collect(parsed)
}

fn collect(parsed: Result<paste::Paste, PasteError>) -> Result<Paste, Error> {
    let mut decoded = DecodedPaste::default();
    parsed
        .and_then(|parsed| parsed.visit_best(&mut decoded))
        .map_err(|error| Error::new(ErrorKind::Decode, error))?;
    let messages =
        decoded.items.into_iter().map(|item| Message { tree: item.tree, kind: item.kind });
    Ok(Paste {
        messages: messages.collect(),
        notes: decoded.notes.into_iter().map(|note| note.text).collect(),
    })
}
