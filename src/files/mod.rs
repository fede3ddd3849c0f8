//! Reads text files, and writes output and temporary files. All layers use these, so that every
//! text input accepts the same encodings and no output can be left half written.

mod comments;
mod destination;
mod output;
mod pattern;
mod temporary;
mod text;

pub(crate) use comments::without_comments;
pub(crate) use destination::{base_name, directory_of, is_replaced, name_in_folder, open_stream};
pub(crate) use output::{Access, OutputFile, write};
pub(crate) use pattern::{is_pattern, matching_paths};
pub(crate) use temporary::{
    bulk_writer, copy_from_start, ensure_temporary_directory, in_temporary_directory,
    temporary_file,
};
pub(crate) use text::{
    MAX_TEXT_BYTES, TextFile, decode_lossy, decode_text, read_limited, read_text, read_text_up_to,
};
