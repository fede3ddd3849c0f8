//! Places the findings on the timeline of their capture.
