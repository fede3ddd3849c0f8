//! The first step: finds the bytes in a paste, and settles which notation, lines and pieces they come
//! from by decoding them on trial.

mod doubt;
mod headings;
pub(super) mod interpret;
mod join;
mod leftovers;
pub(super) mod own_text;
mod prepare;
pub(super) mod prompts;
pub(super) mod rank;
pub(super) mod skipped_text;
pub(super) mod surroundings;
mod tables;
mod trailing_text;
pub(super) mod trial;
