//! Selects the part of a capture that shows one finding.
