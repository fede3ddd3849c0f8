//! The lanes of `stats --timeline`.
