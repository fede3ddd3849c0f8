//! The form in which pastes are saved: plain hex with comments, under headings that state the types.
//! `docs/HEXTEXT.md` specifies it.
//!
//! Invariant: only the headings separate and identify messages, and a comment is never evidence.

mod heading;
mod read;
mod write;

pub(crate) use heading::{SavedKind, SavedType};
pub(crate) use read::{MAX_START_BYTES, Saved, is_only_saved_form, is_saved_form, read_saved};
pub(crate) use write::{SavedMessage, SavedPastes};

/// The first line, up to the version of the format.
const MARK: &str = "# kafscope pastes";
const VERSION: &str = "1";

/// Starts a line that stands for omitted bytes.
const GAP: &str = "...";

/// Precedes the range of a secret.
const SECRET: &str = "secret ";
