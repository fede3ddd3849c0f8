//! From a finding to the bytes that prove it.
