//! Names from release 0.1.0 that have since been renamed.

pub use super::{
    FieldLocation as Placed, FieldSignature as Spelled, LocationPair as PlacedPair,
    location_pairs as placed_pairs,
};
