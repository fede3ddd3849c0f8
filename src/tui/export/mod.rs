//! Gets messages, packets and rows out of the TUI: copying to the clipboard and saving to a file.

mod capture;
mod copy;
mod directory;
mod file_names;
mod literal;
pub(super) mod osc52;
mod rows;
mod save;

pub(super) use capture::{
    CaptureChoice, CaptureScope, ListedExchanges, MESSAGE_KEY, is_capture_name, parse_flags,
    save_menu,
};
pub(super) use copy::{CopyFormat, SECRET_ERROR, confirmed, copy, copy_choices};
pub(super) use directory::list_directory;
pub(super) use file_names::{expand_home, has_saved_pastes, is_pastes_name};
pub(super) use rows::{ListedRows, RowFormat};
#[cfg(feature = "internals")]
pub use save::Existing;
pub use save::SaveRequest;
pub(super) use save::{SaveOutcome, Saver, is_savable};
