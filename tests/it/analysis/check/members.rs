//! Group membership, and operations that do not succeed.
