//! Whether records were read, and how long they waited.
