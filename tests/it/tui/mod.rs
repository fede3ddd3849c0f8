//! The terminal UI.

mod bare_words;
mod bookmarks;
mod broken_messages;
mod columns;
mod comments;
mod completion;
mod editing;
mod evidence;
mod first_screen;
mod habits;
mod header;
mod help;
mod info;
mod large_messages;
mod layers;
mod linked;
#[cfg(unix)]
mod live;
mod look;
mod navigation;
#[cfg(unix)]
mod opening;
mod orientation;
mod panes;
mod paste;
mod pasted_captures;
mod production;
mod pty;
mod records;
mod repair;
mod rows;
#[cfg(unix)]
mod running_application;
mod saved_tables;
mod saving;
mod screens;
mod screenshots;
mod selection;
mod setting;
mod sizes;
mod still_lists;
mod table_data;
mod tables;
#[cfg(unix)]
mod tasks;
mod timeline;
mod tree;
mod tree_format;
mod trouble;
mod usability;
mod values;
