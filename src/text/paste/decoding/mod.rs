//! The last step: splits bytes into items, pairs them, and decodes and diagnoses each as the type that
//! `identify` gives it.

mod content;
mod diagnosis;
pub(super) mod frame;
mod heading;
mod item_verdict;
pub(super) mod messages;
pub(super) mod pairing;
pub(super) mod parts;
mod proposals;
mod salvage;
mod saved;
pub(super) mod secret_text;
pub(super) mod stated_request;
mod structure;
