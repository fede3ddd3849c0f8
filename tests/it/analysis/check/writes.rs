//! Whether writes succeeded and stayed; guarantees and declared limits.
