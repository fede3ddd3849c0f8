//! Kafka's message definitions, and the per-version plans compiled from them.
//!
//! Definitions use Apache Kafka's JSON format. Those of Kafka 0.8 to 4.4 are embedded and parsed on
//! first use; [`load_release`] reads others from disk. Each version of a message compiles to a
//! [`Plan`], in which all version conditions are resolved.

mod api;
mod catalogue;
mod definition;
mod embedded;
pub(crate) mod error_codes;
mod field_names;
mod load;
mod narrow;
mod nearest;
mod plan;
mod release;
mod renames;
pub(crate) mod secrets;
mod unknown_version;
mod versions;

pub(crate) use api::{ApiFamily, ApiProperty};
pub use api::{
    ApiKey, fallback_version, produce_starts_with_transactional_id, request_header_version,
    response_header_version,
};
pub use catalogue::{Catalogue, Direction, ResponseShape};
pub use definition::{Definition, Field, Kind, StructDefinition, Type};
pub(crate) use field_names::is_credential_field;
pub use load::{LoadError, load};
pub use narrow::narrowed;
pub use nearest::nearest;
pub use plan::{
    ContextField, FieldContent, FieldPlan, Plan, StructPlan, Surveyor, TypePlan, record_format,
};
pub(crate) use plan::{OtherField, OtherFieldKind, Quantity};
pub use release::{ReleaseDefinition, load_release};
pub(crate) use renames::Rename;
pub(crate) use unknown_version::{
    MAX_VERSIONS_AHEAD, may_be_of_later_release, unknown_version_fallback,
};
pub use versions::Versions;
