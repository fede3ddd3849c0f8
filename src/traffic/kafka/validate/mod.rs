//! Stateless checks of whether bytes are a Kafka message: exact fit to a definition, plausibility
//! of the field values, and byte signatures of particular messages.

mod measurement;
mod plausibility;
mod schema_fit;
mod signatures;

pub(super) use measurement::{Measurement, measure_request, measure_response};
pub(super) use plausibility::{MIN_NAME_LEN, Plausibility, is_fetch_response_prefix};
pub(super) use schema_fit::{
    ResponseEvidence, SchemaFit, any_response_fits, any_response_is_distinctive,
    is_acks_zero_produce, is_request_with_client_id, request_fits, request_prefix_fits,
    response_evidence, response_fit, response_prefix_fits, response_version,
};
pub(super) use signatures::{
    contains_valid_batch, has_conclusive_body, has_distinctive_body, has_nonzero_body,
    heartbeat_error_code, idle_fetch_session, is_all_zeros, is_api_versions,
    is_api_versions_fallback, is_api_versions_prefix,
};
