//! Pasted text to its messages. Text in any notation enters, and decoded messages and notes leave.

pub mod hextext;
pub(crate) mod paste;
