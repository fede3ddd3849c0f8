//! Recovered trees, comparison, redaction and the masking of secrets.

mod canary;
mod comparison;
mod cut_configs;
mod cut_records;
mod faithful_export;
mod innocent_masks;
mod malformed_secrets;
mod masked_columns;
mod masked_export;
mod metadata_secrets;
mod partial_redaction;
mod quoted_secrets;
mod readings;
mod recovered;
mod redaction;
mod rival_secrets;
mod secrets;
mod stray_secrets;
mod url_secrets;
