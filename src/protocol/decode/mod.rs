//! Schema-driven decoding of Kafka messages into [`Sink`](crate::protocol::event::Sink) events, with
//! identification of unlabelled bytes and diagnosis of malformed ones.
//!
//! Leaf spans tile the input: bytes that cannot be decoded become leaves too, and every deviation
//! from the schema is reported as a problem with a span. Decoding never fails or panics.

mod candidates;
mod costs;
mod diagnosis;
mod edit;
mod edit_map;
mod form;
mod framing;
mod identify;
mod limits;
mod message;
mod own_version;
mod search;
mod trial;

pub use crate::protocol::payload::StructurePrefix;
pub(crate) use crate::protocol::payload::group_type_of;
pub(crate) use candidates::fits_only;
pub(crate) use candidates::{COMMON_APIS, Coverage, LayoutMatch, structure_plans, version_list};
pub use candidates::{CONTROL_KEY, Candidate, VERSIONED, only_response, response_candidates};
#[cfg(feature = "internals")]
pub(crate) use diagnosis::costed_readings;
pub(crate) use diagnosis::{
    Confidence, DiagnosisNote, Doubt, Fix, diagnose_records, diagnosis_note, differences,
};
pub use diagnosis::{Premises, Repair, Subject, diagnose};
pub(crate) use diagnosis::{ResponseGuess, as_guesses, guess_response};
pub(crate) use edit::{Edit, EditEffect, EditSite};
pub(crate) use edit_map::{EditMap, PlacedEdit};
pub(crate) use form::numbers_in;
pub use framing::{DecodeAs, Framing};
pub(crate) use identify::{
    Endpoints, RequestHeader, RequestState, Requests, SeenRequest, is_ambiguous_id,
};
pub use identify::{
    FrameRange, Identification, IdentifiedMessage, PasteCorrelator, split_messages,
};
pub(crate) use message::{
    Contexts, StoredEntry, content_with_length, control_value_format, has_context, other_field,
    request_given, response_given, resume_entry, topic_log,
};
pub use message::{
    Decoded, broker_rejects_records, content, count_records, count_records_in_pieces, log,
    metadata_log, record_set, request, request_as, response, sasl_token, structure, structure_from,
    undecoded,
};
pub(crate) use own_version::exceeds_own_maximum;
pub(crate) use search::{Anchors, uuid_as_text};
pub(crate) use trial::is_plausible_value;
