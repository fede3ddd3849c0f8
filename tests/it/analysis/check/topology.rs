//! The identity of clusters and topics, their changes, and findings about leaders.
