//! Findings survive lost packets and partial captures, and are ranked by harm.
