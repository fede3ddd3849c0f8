//! Values of earlier fields that determine how later fields of the same message are decoded.

/// Decoding state that a [`Walker`](super::Walker) carries from field to field.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Context {
    /// The most recently named topic.
    pub topic: Topic,
    /// The protocol type of the most recently named group.
    pub group: GroupType,
    /// The group's protocol name, which for consumers is the partition assignor.
    pub assignor: Assignor,
    /// Id of the codec with which the next bytes field is compressed.
    pub codec: i8,
    /// The record format (magic) that the message must use, if it is restricted.
    pub records_format: Option<i8>,
    /// API key and version of the request inside the Envelope that this response answers.
    pub wrapped: Option<(i16, i16)>,
    /// The number of enclosing bytes fields whose content is being decoded.
    pub depth: u32,
}

/// Kafka's internal topics, whose record formats are known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Topic {
    /// A user topic, or an unknown one.
    #[default]
    Ordinary,
    /// `__consumer_offsets`
    ConsumerOffsets,
    /// `__transaction_state`
    TransactionState,
    /// `__share_group_state`
    ShareGroupState,
    /// `__cluster_metadata`
    ClusterMetadata,
    /// `__remote_log_metadata`
    RemoteLogMetadata,
}

impl Topic {
    /// The internal topic with this name, or else [`Topic::Ordinary`].
    pub(crate) fn named(name: &[u8]) -> Topic {
        match name {
            b"__consumer_offsets" => Topic::ConsumerOffsets,
            b"__transaction_state" => Topic::TransactionState,
            b"__share_group_state" => Topic::ShareGroupState,
            b"__cluster_metadata" => Topic::ClusterMetadata,
            b"__remote_log_metadata" => Topic::RemoteLogMetadata,
            _ => Topic::Ordinary,
        }
    }
}

/// The protocol type of a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum GroupType {
    /// Not specified in the message.
    #[default]
    Unknown,
    Consumer,
    /// Workers of Kafka Connect.
    Connect,
    /// Any other protocol type.
    Other,
}

/// Partition assignors, distinguished by the format of their user data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Assignor {
    /// Not specified in the message.
    #[default]
    Unknown,
    Sticky,
    CooperativeSticky,
    /// The Kafka Streams assignor.
    Streams,
    /// An assignor without user data, or with an unknown format.
    Other,
}
