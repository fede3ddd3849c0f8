//! Applying a diagnosis, and copying the result.
