//! Redaction and the masking of secrets.

mod comparison;
mod redaction;
mod secret_leaks;
mod secrets;
