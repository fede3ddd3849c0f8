//! The timeline above the findings.
