//! What the client libraries call their settings, and which values they derive.

mod derived;
pub(crate) mod settings;

pub(crate) use crate::source::session::{Libraries, Library};
