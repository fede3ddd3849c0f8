//! Size limits. Topic names and addresses come from untrusted input, so their storage is bounded.

/// Topic names stored; more than a real cluster has.
pub(super) const MAX_TOPICS: usize = 100_000;

/// Length of a topic name in bytes; brokers reject longer ones.
pub(super) const MAX_TOPIC_NAME_LEN: usize = 249;

/// Nodes whose addresses are stored; more than a real cluster has.
pub(super) const MAX_NODES: usize = 10_000;

/// Addresses stored per node: one per listener, plus a few address changes.
pub(super) const MAX_NODE_ADDRESSES: usize = 16;

/// Length of a host name in bytes; DNS names are shorter.
pub(super) const MAX_HOST_LEN: usize = 255;

/// Addresses shown next to a node id. The rest are only counted, to keep the line short.
pub(super) const MAX_SHOWN_ADDRESSES: usize = 3;
