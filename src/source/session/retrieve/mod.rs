//! Loads indexed messages on demand: reassembles their bytes from the capture and decodes them.

mod decode_sink;
mod decode_tree;
mod diagnosis;
mod entities;
mod frame;
mod lone_response;
mod masked;
mod nat_aliases;
mod packet_lookup;
mod partitions;
mod projection;
mod reassembly;
mod redacted;
mod redecode;
mod secret_free;
mod shared_cluster_ids;
mod topic_instances;
mod validation;
mod violations;

pub use decode_tree::DecodedMessage;
pub(crate) use entities::Entity;
pub(super) use nat_aliases::{AddressRestorer, NatAliases};
pub(crate) use partitions::{Partition, PartitionReader, PartitionRow, PartitionRules};
pub(crate) use projection::Projection;
pub(super) use reassembly::reassemble;
pub use reassembly::{Origin, ReassembledMessage};
pub(crate) use shared_cluster_ids::{SharedClusterIds, Splits};
pub(crate) use topic_instances::{ClientClusters, TopicInstance, TopicInstances};
pub(super) use violations::SoundExchanges;
