//! Reading text and writing files.

mod output_files;
mod overwrite;
mod text_inputs;
