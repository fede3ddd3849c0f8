//! The fields and TCP segments that prove findings.
