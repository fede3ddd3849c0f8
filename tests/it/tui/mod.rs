//! The terminal UI.

mod bookmarks;
mod columns;
mod completion;
mod editing;
mod header;
mod linked;
mod navigation;
mod paste;
mod pasted_captures;
mod pty;
mod records;
mod rows;
#[cfg(unix)]
mod saving;
mod screens;
mod screenshots;
mod sizes;
mod table_data;
mod tables;
mod tree;
mod usability;
