//! Finds, opens, decompresses and memory-maps input files, pipes and archives.

mod archive;
mod batch_framing;
mod content;
mod derived_store;
mod finder;
mod followed_file;
pub(super) mod limits;
mod map;
mod mapped_file;
mod overwrite_guard;
mod quota;
mod readahead;
mod rereads;
mod resync;
mod source;
mod spool;
mod spool_file;
mod window_size;

pub(super) use archive::Opened;
pub(super) use content::Content;
pub use content::Input;
pub(super) use derived_store::DerivedStore;
pub(super) use finder::ensure_followable;
pub use finder::{BOOKMARKS_EXTENSION, Finder, FoundInputs};
pub(super) use followed_file::FollowedFile;
pub use mapped_file::MappedFile;
pub(crate) use overwrite_guard::InputFiles;
pub(super) use readahead::Readahead;
pub(super) use rereads::Rereads;
pub(super) use resync::Scan;
pub use source::Secret;
pub(super) use source::Source;
pub(super) use spool::SpoolScheduler;
pub(crate) use window_size::WindowSize;
