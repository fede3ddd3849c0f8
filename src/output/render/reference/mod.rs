//! Protocol documentation generated from the message definitions: layouts, wire diagrams, schemas
//! and version comparisons.

mod api_facts;
mod definition_text;
mod embedded;
pub(crate) mod encodings;
mod json;
mod layout;
mod notation;
mod sample;
mod structure;
mod version_diff;
mod wire_boxes;
mod wire_diagram;
mod wire_text;

pub(crate) use api_facts::Prose;
pub use api_facts::version_fact;
pub use definition_text::definition_text;
pub(crate) use embedded::{embedded_content, embedded_structures};
pub(crate) use json::{api_json, error_json, flexible_from, header_versions};
pub use layout::{layout_facts, layout_intro, schema_text};
pub use notation::{notations, schema_notation, value_notation};
pub(crate) use sample::layout_tree;
pub use sample::{framed_tree, smallest_frame, smallest_tree};
pub(crate) use structure::StructureLayout;
pub use version_diff::{PlanPair, VersionDiff, VersionDiffPart};
pub(crate) use wire_boxes::WireBoxes;
pub use wire_diagram::WireDiagram;
pub use wire_text::wire;
