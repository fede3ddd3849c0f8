//! Redaction and the masking of secrets.

mod redaction;
mod secret_leaks;
mod secrets;
