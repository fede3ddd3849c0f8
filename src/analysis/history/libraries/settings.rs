//! What each client library calls the settings that advice names, and those that requests state.
//!
//! Invariant: advice takes the name of every client setting from here, so it never names one that
//! the library lacks.

use super::Library;
use Setting::*;

/// A client setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Setting {
    /// Whether to use TLS and SASL.
    Security,
    SaslMechanism,
    /// The setting that selects SaslHandshake version 1, in libraries that do not negotiate it.
    SaslHandshakeV1,
    /// The credentials for PLAIN and SCRAM.
    Password,
    OauthToken,
    Kerberos,
    IdleTimeout,
    ReceiveBuffer,
    /// The setting that enables TCP_NODELAY, in libraries that leave this to the application.
    NoDelay,
    MetadataMaxAge,
    /// The setting that makes a group rebalance when partitions are added, if that is optional.
    WatchPartitions,
    AutoCreateTopics,
    BatchSize,
    Linger,
    Compression,
    /// The setting that makes a producer wait for all in-sync replicas.
    AcksAll,
    IdempotenceOn,
    /// The setting that partitions keys by murmur2, as the Java producer does by default.
    JavaPartitioner,
    TransactionTimeout,
    /// The setting that selects the `read_committed` isolation level.
    ReadCommitted,
    GroupId,
    FetchMinBytes,
    FetchMaxWait,
    ResetToEarliest,
    MaxPollRecords,
    /// The rebalance timeout that a member announces.
    PollInterval,
    /// A member's session timeout, which the client can choose only in a classic group.
    SessionTimeout,
    InstanceId,
    Acks,
    /// The timeout in a Produce request.
    ProduceTimeout,
    Idempotence,
    IsolationLevel,
    FetchMaxBytes,
    PartitionMaxBytes,
    Rack,
    GroupProtocol,
    /// How long the coordinator waits for a member to rejoin.
    RebalanceTimeout,
    Assignors,
    RemoteAssignor,
    /// The name and version of the library, which is reported like a setting.
    Software,
}

impl Library {
    /// The text `lead` followed by this library's name for a setting; empty if the library lacks
    /// the setting. For an unrecognised library, gives the labelled names in Java and librdkafka.
    pub(crate) fn mention(self, lead: &str, setting: Setting) -> String {
        let names = match self {
            Library::Other | Library::Unknown => {
                [Library::Java, Library::Librdkafka].map(|library| library.name(setting))
            }
            _ => {
                let name = self.name(setting);
                return name.map_or_default(|name| format!("{lead}{name}"));
            }
        };
        match names {
            [Some(java), Some(rd)] if java == rd => format!("{lead}{java} (Java, librdkafka)"),
            [Some(java), Some(rd)] => format!("{lead}{java} (Java) or {rd} (librdkafka)"),
            [Some(java), None] => format!("{lead}{java} (Java)"),
            [None, Some(rd)] => format!("{lead}{rd} (librdkafka)"),
            [None, None] => String::new(),
        }
    }

    /// The library's own name for a setting.
    pub(crate) fn name(self, setting: Setting) -> Option<&'static str> {
        let table = match self {
            Library::Java => JAVA,
            Library::Librdkafka => LIBRDKAFKA,
            Library::Sarama => SARAMA,
            Library::FranzGo => FRANZ_GO,
            Library::KafkaGo => KAFKA_GO,
            Library::KafkaJs => KAFKAJS,
            Library::KafkaPython => KAFKA_PYTHON,
            Library::Aiokafka => AIOKAFKA,
            Library::Other | Library::Unknown => &[],
        };
        let row = table.iter().find(|(other, _)| *other == setting);
        row.map(|&(_, name)| name)
    }

    /// How to commit less often without committing records that are still to be processed.
    pub(crate) fn periodic_commits(self) -> &'static str {
        match self {
            Library::Java => {
                "or set enable.auto.commit=true, which loses records in a crash unless each poll's \
                 records are processed before the next poll"
            }
            Library::Librdkafka => {
                "or set enable.auto.commit=true with enable.auto.offset.store=false and store each \
                 offset after processing, since a crash otherwise loses records"
            }
            Library::Sarama => {
                "or set Consumer.Offsets.AutoCommit.Enable and call only MarkMessage, after \
                 processing, since a crash otherwise loses records"
            }
            Library::FranzGo => {
                "or use kgo.AutoCommitMarks and call MarkCommitRecords after processing, since a \
                 crash otherwise loses records"
            }
            Library::KafkaGo => {
                "or set ReaderConfig.CommitInterval and call CommitMessages after processing, since \
                 with ReadMessage a crash loses records"
            }
            Library::KafkaJs => {
                "KafkaJS commits after every batch, so raise minBytes and leave autoCommitThreshold \
                 unset"
            }
            Library::KafkaPython => {
                "or set enable_auto_commit=True, which loses records in a crash unless each poll's \
                 records are processed before the next poll"
            }
            Library::Aiokafka => {
                "enable_auto_commit commits in the background, which loses records in a crash"
            }
            Library::Other | Library::Unknown => {
                "some libraries' automatic commits precede processing, which loses records in a crash"
            }
        }
    }
}

type Table = &'static [(Setting, &'static str)];

const JAVA: Table = &[
    (Security, "security.protocol"),
    (SaslMechanism, "sasl.mechanism"),
    (Password, "sasl.jaas.config"),
    (OauthToken, "sasl.jaas.config"),
    (Kerberos, "sasl.jaas.config"),
    (IdleTimeout, "connections.max.idle.ms"),
    (ReceiveBuffer, "receive.buffer.bytes"),
    (MetadataMaxAge, "metadata.max.age.ms"),
    (AutoCreateTopics, "a consumer's allow.auto.create.topics"),
    (BatchSize, "batch.size"),
    (Linger, "linger.ms"),
    (Compression, "compression.type"),
    (IdempotenceOn, "enable.idempotence=true"),
    (TransactionTimeout, "transaction.timeout.ms"),
    (FetchMinBytes, "fetch.min.bytes"),
    (FetchMaxWait, "fetch.max.wait.ms"),
    (ResetToEarliest, "auto.offset.reset=earliest"),
    (MaxPollRecords, "max.poll.records"),
    (PollInterval, "max.poll.interval.ms"),
    (SessionTimeout, "session.timeout.ms"),
    (InstanceId, "group.instance.id"),
    (AcksAll, "acks=all"),
    (JavaPartitioner, "the default, without partitioner.class"),
    (ReadCommitted, "isolation.level=read_committed"),
    (GroupId, "group.id"),
    (Acks, "acks"),
    (ProduceTimeout, "request.timeout.ms"),
    (Idempotence, "enable.idempotence"),
    (IsolationLevel, "isolation.level"),
    (FetchMaxBytes, "fetch.max.bytes"),
    (PartitionMaxBytes, "max.partition.fetch.bytes"),
    (Rack, "client.rack"),
    (GroupProtocol, "group.protocol"),
    (RebalanceTimeout, "max.poll.interval.ms"),
    (Assignors, "partition.assignment.strategy"),
    (RemoteAssignor, "group.remote.assignor"),
    (Software, "software"),
];

const LIBRDKAFKA: Table = &[
    (Security, "security.protocol"),
    (SaslMechanism, "sasl.mechanism"),
    (Password, "sasl.username and sasl.password"),
    (OauthToken, "the sasl.oauthbearer settings"),
    (Kerberos, "the sasl.kerberos settings"),
    (IdleTimeout, "connections.max.idle.ms"),
    (ReceiveBuffer, "socket.receive.buffer.bytes"),
    (NoDelay, "socket.nagle.disable=true"),
    (MetadataMaxAge, "topic.metadata.refresh.interval.ms"),
    (AutoCreateTopics, "allow.auto.create.topics"),
    (BatchSize, "batch.size"),
    (Linger, "linger.ms"),
    (Compression, "compression.type"),
    (IdempotenceOn, "enable.idempotence=true"),
    (TransactionTimeout, "transaction.timeout.ms"),
    (FetchMinBytes, "fetch.min.bytes"),
    (FetchMaxWait, "fetch.wait.max.ms"),
    (ResetToEarliest, "auto.offset.reset=earliest"),
    (PollInterval, "max.poll.interval.ms"),
    (SessionTimeout, "session.timeout.ms"),
    (InstanceId, "group.instance.id"),
    (AcksAll, "acks=all"),
    (JavaPartitioner, "partitioner=murmur2_random"),
    (ReadCommitted, "isolation.level=read_committed"),
    (GroupId, "group.id"),
    (Acks, "acks"),
    (ProduceTimeout, "request.timeout.ms"),
    (Idempotence, "enable.idempotence"),
    (IsolationLevel, "isolation.level"),
    (FetchMaxBytes, "fetch.max.bytes"),
    (PartitionMaxBytes, "max.partition.fetch.bytes"),
    (Rack, "client.rack"),
    (GroupProtocol, "group.protocol"),
    (RebalanceTimeout, "max.poll.interval.ms"),
    (Assignors, "partition.assignment.strategy"),
    (RemoteAssignor, "group.remote.assignor"),
];

const SARAMA: Table = &[
    (Security, "Net.TLS.Enable and Net.SASL.Enable"),
    (SaslMechanism, "Net.SASL.Mechanism"),
    (SaslHandshakeV1, "Net.SASL.Version=1"),
    (Password, "Net.SASL.User and Net.SASL.Password"),
    (OauthToken, "Net.SASL.TokenProvider"),
    (Kerberos, "Net.SASL.GSSAPI"),
    (MetadataMaxAge, "Metadata.RefreshFrequency"),
    (AutoCreateTopics, "Metadata.AllowAutoTopicCreation"),
    (BatchSize, "Producer.MaxMessageBytes"),
    (Linger, "Producer.Flush.Frequency"),
    (Compression, "Producer.Compression"),
    (IdempotenceOn, "Producer.Idempotent with Net.MaxOpenRequests=1"),
    (TransactionTimeout, "Producer.Transaction.Timeout"),
    (FetchMinBytes, "Consumer.Fetch.Min"),
    (FetchMaxWait, "Consumer.MaxWaitTime"),
    (ResetToEarliest, "Consumer.Offsets.Initial=OffsetOldest"),
    (PollInterval, "Consumer.Group.Rebalance.Timeout"),
    (SessionTimeout, "Consumer.Group.Session.Timeout"),
    (InstanceId, "Consumer.Group.InstanceId"),
    (AcksAll, "Producer.RequiredAcks=WaitForAll"),
    (JavaPartitioner, "a Producer.Partitioner that uses murmur2"),
    (ReadCommitted, "Consumer.IsolationLevel=ReadCommitted"),
    (GroupId, "the groupID of NewConsumerGroup"),
    (Acks, "Producer.RequiredAcks"),
    (ProduceTimeout, "Producer.Timeout"),
    (Idempotence, "Producer.Idempotent"),
    (IsolationLevel, "Consumer.IsolationLevel"),
    (FetchMaxBytes, "Consumer.Fetch.MaxBytes or MaxResponseSize"),
    (PartitionMaxBytes, "Consumer.Fetch.Default"),
    (Rack, "RackID"),
    (RebalanceTimeout, "Consumer.Group.Rebalance.Timeout"),
    (Assignors, "Consumer.Group.Rebalance.GroupStrategies"),
];

const FRANZ_GO: Table = &[
    (Security, "kgo.DialTLSConfig and kgo.SASL"),
    (SaslMechanism, "kgo.SASL"),
    (Password, "kgo.SASL"),
    (OauthToken, "kgo.SASL"),
    (Kerberos, "kgo.SASL"),
    (IdleTimeout, "kgo.ConnIdleTimeout"),
    (MetadataMaxAge, "kgo.MetadataMaxAge"),
    (AutoCreateTopics, "kgo.AllowAutoTopicCreation"),
    (BatchSize, "kgo.ProducerBatchMaxBytes"),
    (Linger, "kgo.ProducerLinger"),
    (Compression, "kgo.ProducerBatchCompression"),
    (IdempotenceOn, "the default, without kgo.DisableIdempotentWrite"),
    (TransactionTimeout, "kgo.TransactionTimeout"),
    (FetchMinBytes, "kgo.FetchMinBytes"),
    (FetchMaxWait, "kgo.FetchMaxWait"),
    (ResetToEarliest, "kgo.ConsumeResetOffset with AtStart"),
    (MaxPollRecords, "the limit of PollRecords"),
    (PollInterval, "kgo.RebalanceTimeout"),
    (SessionTimeout, "kgo.SessionTimeout"),
    (InstanceId, "kgo.InstanceID"),
    (AcksAll, "kgo.RequiredAcks with AllISRAcks"),
    (JavaPartitioner, "the default, without kgo.RecordPartitioner"),
    (ReadCommitted, "kgo.FetchIsolationLevel with ReadCommitted"),
    (GroupId, "kgo.ConsumerGroup"),
    (Acks, "kgo.RequiredAcks"),
    (ProduceTimeout, "kgo.ProduceRequestTimeout"),
    (Idempotence, "kgo.DisableIdempotentWrite"),
    (IsolationLevel, "kgo.FetchIsolationLevel"),
    (FetchMaxBytes, "kgo.FetchMaxBytes"),
    (PartitionMaxBytes, "kgo.FetchMaxPartitionBytes"),
    (Rack, "kgo.Rack"),
    (RebalanceTimeout, "kgo.RebalanceTimeout"),
    (Assignors, "kgo.Balancers"),
];

const KAFKA_GO: Table = &[
    (Security, "TLS and SASL in the Dialer or Transport"),
    (SaslMechanism, "Dialer.SASLMechanism or Transport.SASL"),
    (Password, "Dialer.SASLMechanism or Transport.SASL"),
    (IdleTimeout, "Transport.IdleTimeout"),
    (MetadataMaxAge, "Transport.MetadataTTL"),
    (WatchPartitions, "ReaderConfig.WatchPartitionChanges"),
    (AutoCreateTopics, "Writer.AllowAutoTopicCreation"),
    (BatchSize, "Writer.BatchBytes"),
    (Linger, "Writer.BatchTimeout and Writer.BatchSize"),
    (Compression, "Writer.Compression"),
    (FetchMinBytes, "ReaderConfig.MinBytes"),
    (FetchMaxWait, "ReaderConfig.MaxWait"),
    (PollInterval, "ReaderConfig.RebalanceTimeout"),
    (SessionTimeout, "ReaderConfig.SessionTimeout"),
    (AcksAll, "Writer.RequiredAcks=RequireAll"),
    (JavaPartitioner, "Writer.Balancer=Murmur2Balancer"),
    (ReadCommitted, "ReaderConfig.IsolationLevel=ReadCommitted"),
    (GroupId, "ReaderConfig.GroupID"),
    (Acks, "Writer.RequiredAcks"),
    (ProduceTimeout, "Writer.WriteTimeout"),
    (IsolationLevel, "ReaderConfig.IsolationLevel"),
    (FetchMaxBytes, "ReaderConfig.MaxBytes"),
    (PartitionMaxBytes, "ReaderConfig.MaxBytes"),
    (RebalanceTimeout, "ReaderConfig.RebalanceTimeout"),
    (Assignors, "ReaderConfig.GroupBalancers"),
];

const KAFKAJS: Table = &[
    (Security, "the ssl and sasl options"),
    (SaslMechanism, "sasl.mechanism"),
    (Password, "sasl.username and sasl.password"),
    (OauthToken, "sasl.oauthBearerProvider"),
    (NoDelay, "a socketFactory"),
    (MetadataMaxAge, "metadataMaxAge"),
    (AutoCreateTopics, "allowAutoTopicCreation"),
    (Compression, "the compression option of send()"),
    (IdempotenceOn, "the idempotent option"),
    (TransactionTimeout, "transactionTimeout"),
    (FetchMinBytes, "minBytes"),
    (FetchMaxWait, "maxWaitTimeInMs"),
    (ResetToEarliest, "fromBeginning"),
    (PollInterval, "rebalanceTimeout"),
    (SessionTimeout, "sessionTimeout"),
    (AcksAll, "acks: -1 in send()"),
    (JavaPartitioner, "createPartitioner: Partitioners.DefaultPartitioner"),
    (ReadCommitted, "readUncommitted: false"),
    (GroupId, "groupId"),
    (Acks, "acks"),
    (ProduceTimeout, "timeout in send()"),
    (Idempotence, "idempotent"),
    (IsolationLevel, "readUncommitted"),
    (FetchMaxBytes, "maxBytes"),
    (PartitionMaxBytes, "maxBytesPerPartition"),
    (Rack, "rackId"),
    (RebalanceTimeout, "rebalanceTimeout"),
    (Assignors, "partitionAssigners"),
];

const KAFKA_PYTHON: Table = &[
    (Security, "security_protocol"),
    (SaslMechanism, "sasl_mechanism"),
    (Password, "sasl_plain_username and sasl_plain_password"),
    (OauthToken, "sasl_oauth_token_provider"),
    (Kerberos, "the sasl_kerberos settings"),
    (IdleTimeout, "connections_max_idle_ms"),
    (ReceiveBuffer, "receive_buffer_bytes"),
    (NoDelay, "socket_options"),
    (MetadataMaxAge, "metadata_max_age_ms"),
    (AutoCreateTopics, "allow_auto_create_topics"),
    (BatchSize, "batch_size"),
    (Linger, "linger_ms"),
    (Compression, "compression_type"),
    (IdempotenceOn, "enable_idempotence=True"),
    (TransactionTimeout, "transaction_timeout_ms"),
    (FetchMinBytes, "fetch_min_bytes"),
    (FetchMaxWait, "fetch_max_wait_ms"),
    (ResetToEarliest, "auto_offset_reset='earliest'"),
    (MaxPollRecords, "max_poll_records"),
    (PollInterval, "max_poll_interval_ms"),
    (SessionTimeout, "session_timeout_ms"),
    (InstanceId, "group_instance_id"),
    (AcksAll, "acks='all'"),
    (JavaPartitioner, "the default partitioner"),
    (ReadCommitted, "isolation_level='read_committed'"),
    (GroupId, "group_id"),
    (Acks, "acks"),
    (ProduceTimeout, "request_timeout_ms"),
    (Idempotence, "enable_idempotence"),
    (IsolationLevel, "isolation_level"),
    (FetchMaxBytes, "fetch_max_bytes"),
    (PartitionMaxBytes, "max_partition_fetch_bytes"),
    (Rack, "client_rack"),
    (RebalanceTimeout, "max_poll_interval_ms"),
    (Assignors, "partition_assignment_strategy"),
];

const AIOKAFKA: Table = &[
    (Security, "security_protocol"),
    (SaslMechanism, "sasl_mechanism"),
    (Password, "sasl_plain_username and sasl_plain_password"),
    (OauthToken, "sasl_oauth_token_provider"),
    (Kerberos, "the sasl_kerberos settings"),
    (IdleTimeout, "connections_max_idle_ms"),
    (MetadataMaxAge, "metadata_max_age_ms"),
    (BatchSize, "max_batch_size"),
    (Linger, "linger_ms"),
    (Compression, "compression_type"),
    (IdempotenceOn, "enable_idempotence=True"),
    (TransactionTimeout, "transaction_timeout_ms"),
    (FetchMinBytes, "fetch_min_bytes"),
    (FetchMaxWait, "fetch_max_wait_ms"),
    (ResetToEarliest, "auto_offset_reset='earliest'"),
    (MaxPollRecords, "max_poll_records"),
    (PollInterval, "max_poll_interval_ms or rebalance_timeout_ms"),
    (SessionTimeout, "session_timeout_ms"),
    (InstanceId, "group_instance_id"),
    (AcksAll, "acks='all'"),
    (JavaPartitioner, "the default partitioner"),
    (ReadCommitted, "isolation_level='read_committed'"),
    (GroupId, "group_id"),
    (Acks, "acks"),
    (ProduceTimeout, "request_timeout_ms"),
    (Idempotence, "enable_idempotence"),
    (IsolationLevel, "isolation_level"),
    (FetchMaxBytes, "fetch_max_bytes"),
    (PartitionMaxBytes, "max_partition_fetch_bytes"),
    (Rack, "client_rack"),
    (RebalanceTimeout, "rebalance_timeout_ms"),
    (Assignors, "partition_assignment_strategy"),
];
