//! Source-code literals: lists, strings, Erlang binaries and assembler data.

pub(super) mod assembler;
mod concatenation;
pub(super) mod erlang;
pub(super) mod escaped_string;
mod interpolation;
pub(super) mod list;
pub(super) mod quoted_hex;
pub(super) mod unquoted_escapes;
