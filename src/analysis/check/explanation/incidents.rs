//! The explanation of each kind of incident.

use super::Explanation;
use crate::analysis::check::incidents::IncidentKind;

pub(super) fn explain(kind: IncidentKind) -> Explanation {
    match kind {
        IncidentKind::Tls => Explanation::new(
            "A TLS handshake fails, usually over a certificate. The client never gets to send a \
             request.",
            Some("stats --by endings"),
            "The table shows the alert and which side sent it.",
        ),
        IncidentKind::SecurityMismatch => Explanation::new(
            "The client and the listener disagree on TLS or SASL. The broker closes each \
             connection before serving it.",
            None,
            "Compare the client's security.protocol with that of the listener.",
        ),
        IncidentKind::AdvertisedListener => Explanation::new(
            "A client cannot use an address that Metadata gave it, such as a remote broker's \
             localhost or a name that does not resolve. Bootstrapping works, but requests never \
             reach their broker.",
            None,
            "Read Brokers in the cited Metadata response.",
        ),
        IncidentKind::NotForwarded => Explanation::new(
            "The proxy could not forward a connection, or had to close it. The finding has the \
             exact cause.",
            None,
            "Read the payload of the cited RST segment.",
        ),
        IncidentKind::NoProgress => Explanation::new(
            "A client's connections to a broker keep failing, or the client gives up on a \
             request three times after the same wait. No other incident explains why.",
            Some("stats --by endings"),
            "The table shows how each connection ended. The client's log may have the reason.",
        ),
        IncidentKind::AuthFailures => Explanation::new(
            "The broker refuses a login, a mechanism or an operation. Retrying does not help.",
            None,
            "Read the error code and message in the cited response.",
        ),
        IncidentKind::SaslSessionExpiry => Explanation::new(
            "The client does not renew its session before it ends. The broker closes the \
             connection at its next request.",
            Some("stats --by endings"),
            "The reason column says that the SASL session expired.",
        ),
        IncidentKind::RequestTooLarge => Explanation::new(
            "The broker closes the connection on reading a request's size. No error code is \
             sent.",
            None,
            "Compare the request's size with the broker's socket.request.max.bytes.",
        ),
        IncidentKind::IdleTimeout => Explanation::new(
            "Something on the path forgets idle connections. The next request is reset or goes \
             unanswered.",
            Some("stats --by endings"),
            "The idle column has the silence before each failure.",
        ),
        IncidentKind::BrokerUnavailable => Explanation::new(
            "A broker stopped serving without handing over its partitions, or was cut off from \
             its cluster. Its clients wait until others take over.",
            Some("stats --timeline"),
            "The timeline shows when the broker left and its leaders moved.",
        ),
        IncidentKind::OfflinePartition => Explanation::new(
            "A partition has no leader, because no in-sync replica is online, or the leader \
             lacks the client's listener. Nothing can be written to it or read from it.",
            None,
            "LeaderId is -1 in the cited Metadata response.",
        ),
        IncidentKind::SlowBroker => Explanation::new(
            "A broker stalled, also on requests that need no other node. All its clients \
             waited.",
            Some("stats --by waits"),
            "The broker column has the broker's share of the wait.",
        ),
        IncidentKind::SlowReplication => Explanation::new(
            "Writes that wait for replicas are slow while their leader answers other requests. \
             An in-sync follower lags.",
            Some("stats --by waits"),
            "Compare the replicated rows with the others.",
        ),
        IncidentKind::NetworkStall => Explanation::new(
            "Time is lost in TCP: to retransmissions, closed or small windows, delayed ACKs, or \
             a path that is blocked or drops only large packets. The broker itself is not slow.",
            Some("show --connection N"),
            "It lists the cited connection's TCP segments.",
        ),
        IncidentKind::Throttled => Explanation::new(
            "A client exceeds a quota. The broker delays it on purpose.",
            Some("list --columns +throttle"),
            "The column has the delay that each response announced.",
        ),
        IncidentKind::LongWait => Explanation::new(
            "Responses took long, and no other finding explains why. The finding says how much \
             of the wait was spent in the network, in a queue and in the broker, and what \
             limited a slow transfer.",
            Some("list --columns +wait_network,+wait_queue,+wait_broker,+latency_last"),
            "The first three split the wait for a response, and the last includes its transfer.",
        ),
        IncidentKind::BrokenGuarantee => Explanation::new(
            "A response contradicts what Kafka guarantees, such as unique offsets or one owner \
             per partition. A broker, proxy or assignor is at fault.",
            Some("show N"),
            "Compare the responses of the cited exchanges.",
        ),
        IncidentKind::PersistentError => Explanation::new(
            "An operation fails for good, or for longer than retries should take. No other finding \
             explains its error code.",
            Some("error NAME"),
            "It explains the cited error.",
        ),
        IncidentKind::LostRecords => Explanation::new(
            "Records that were acknowledged or read are not in the log, because it was \
             truncated or the producer reused their sequence numbers. Or the broker refused \
             acks=0 writes by closing the connection. The producer was not told.",
            None,
            "Look in the brokers' logs for an election, a truncation or the refused request.",
        ),
        IncidentKind::ProduceFailures => Explanation::new(
            "The broker rejects batches, permanently or for longer than retries should take, or a \
             producer went on without a batch that got no response. After \
             NOT_ENOUGH_REPLICAS_AFTER_APPEND, a timeout or a closed connection, the records may \
             be stored all the same.",
            Some("records"),
            "The outcome column has the error of each record.",
        ),
        IncidentKind::DuplicateWrites => Explanation::new(
            "A producer without idempotence retried a batch that was already stored. Consumers \
             get its records twice.",
            Some("stats --by offsets"),
            "The duplicated column counts the records.",
        ),
        IncidentKind::UnknownTopic => Explanation::new(
            "A client keeps asking for a topic or partition that does not exist. It waits \
             instead of failing.",
            None,
            "Compare the name with the output of kafka-topics.sh --list.",
        ),
        IncidentKind::StaleLeader => Explanation::new(
            "A client keeps sending to a former leader after it was told of the new one. Each \
             request is rejected.",
            Some("stats --timeline"),
            "The timeline shows when the leader moved.",
        ),
        IncidentKind::ProducerFenced => Explanation::new(
            "Another instance took over a transactional id. The first can no longer write.",
            Some("stats --transactions"),
            "One transaction is fenced, and the next has a higher epoch.",
        ),
        IncidentKind::TransactionTimeout => Explanation::new(
            "A transaction outlasted its timeout and was aborted, or the timeout itself was \
             refused. Its records are discarded.",
            Some("stats --transactions"),
            "Compare the transaction's duration with its timeout.",
        ),
        IncidentKind::HangingTransaction => Explanation::new(
            "A transaction stays open and holds back the last stable offset. read_committed \
             consumers get no records after that offset.",
            None,
            "LastStableOffset does not move in the cited responses.",
        ),
        IncidentKind::UnreadRecords => Explanation::new(
            "Records arrive in a partition of a group's topic, and nobody reads them. The \
             finding says whether the partition is unassigned, or its owner is silent, not \
             fetching or no longer committing.",
            Some("stats --by offsets"),
            "Compare log end with fetched.",
        ),
        IncidentKind::ConsumerLag => Explanation::new(
            "A consumer reads more slowly than records arrive. Each record waits longer than \
             the one before.",
            Some("stats --by offsets"),
            "The lag column has the backlog of each partition.",
        ),
        IncidentKind::HotPartition => Explanation::new(
            "One partition gets most of a topic's records, and its consumer cannot keep up. \
             More consumers do not help.",
            Some("stats --by partition"),
            "Compare the records of the topic's partitions.",
        ),
        IncidentKind::StuckConsumer => Explanation::new(
            "A consumer fetches the same records again and again. It fails on one record and \
             never gets past it.",
            Some("records"),
            "Look at the record that the finding names.",
        ),
        IncidentKind::SkippedRecords => Explanation::new(
            "A group jumped over records that are still in the log. It will not return to them.",
            Some("stats --by offsets --json"),
            "The field jumps has the skipped offsets.",
        ),
        IncidentKind::OffsetOutOfRange => Explanation::new(
            "A consumer's position is no longer, or not yet, in the log. It stops, or resets \
             and so skips or repeats records.",
            None,
            "Compare the position with LogStartOffset and HighWatermark in the Fetch responses.",
        ),
        IncidentKind::NoCommits => Explanation::new(
            "A group reads without committing. It loses its position when it restarts.",
            Some("stats --by offsets"),
            "The group's committed cells are empty, or the column is absent.",
        ),
        IncidentKind::PollTimeout => Explanation::new(
            "A member took longer than its poll interval to process records. It dropped out, \
             and the group rebalanced.",
            Some("stats --groups"),
            "The group's timeline shows the member leave.",
        ),
        IncidentKind::SessionTimeout => Explanation::new(
            "A member sent nothing for its session timeout, as when its process is paused. The \
             coordinator evicted it.",
            Some("stats --groups"),
            "The group's timeline shows how long the member was silent.",
        ),
        IncidentKind::RebalanceWait => Explanation::new(
            "Partitions waited for one member, which had fallen silent without leaving or was slow \
             to take part in a rebalance. Nobody read them meanwhile.",
            Some("stats --groups"),
            "The group's timeline has the duration of the rebalance.",
        ),
        IncidentKind::RebalanceLoop => Explanation::new(
            "A group rebalances again and again, or a member keeps restarting. Partitions are not \
             read while they have no owner.",
            Some("stats --groups"),
            "The group's timeline has the cause of each rebalance.",
        ),
        IncidentKind::InconsistentAssignors => Explanation::new(
            "A member cannot join, because it shares no assignor with the group or the broker. \
             Or a member is assigned a topic that it did not subscribe to, so nobody reads \
             those partitions.",
            None,
            "Compare the protocols and subscriptions in the cited requests.",
        ),
        IncidentKind::NonMemberCommits => Explanation::new(
            "A client that never joined commits under the id of an active group. Its commits \
             are refused, so its progress is not saved.",
            None,
            "The client's OffsetCommit requests have generation -1.",
        ),
        IncidentKind::SkippedBroker => Explanation::new(
            "The proxy could not use a broker, but another bootstrap server took the \
             connection, or the broker had shut down in an orderly way. Clients only waited. It \
             is also reported if a client learned of a broker but none connected to the proxy's \
             port for it.",
            None,
            "Read the payload of the cited RST segment.",
        ),
        IncidentKind::PartitionerMismatch => Explanation::new(
            "One or several producers put the same key in different partitions. The records of \
             that key are not in order.",
            Some("records --key KEY"),
            "The quoted key is in several partitions.",
        ),
        IncidentKind::NewGroupSkip => Explanation::new(
            "A client came back in a new group, at the end of the log. It skipped what was \
             written meanwhile.",
            Some("stats --by offsets"),
            "The new group starts after the offset at which the old group stopped.",
        ),
        IncidentKind::OffsetRewind => Explanation::new(
            "A group's committed offset moved back or vanished, or the group rewound to \
             committed records. A replay may be intended.",
            None,
            "Compare CommittedOffset in the cited exchanges.",
        ),
        IncidentKind::CommitOffByOne => Explanation::new(
            "A group commits the offset of its last record instead of the next. It reads that \
             record again when it resumes.",
            Some("stats --by offsets"),
            "The group's lag never reaches 0.",
        ),
        IncidentKind::AbortedReads => Explanation::new(
            "A read_uncommitted consumer receives the records of aborted transactions. It \
             cannot tell them from the others.",
            Some("records"),
            "The records are marked aborted.",
        ),
        IncidentKind::MinBytesWait => Explanation::new(
            "Brokers hold records because a consumer asks for more bytes than arrive. The \
             records come late, in bursts.",
            None,
            "The latency of the consumer's Fetch requests is near their MaxWaitMs.",
        ),
        IncidentKind::LingerWait => Explanation::new(
            "An application waits for the acknowledgement of each record before it sends the \
             next. Each record therefore waits for the whole linger time, alone in its batch.",
            None,
            "Compare the interval between the requests with the producer's linger.ms.",
        ),
        IncidentKind::TinyBatches => Explanation::new(
            "A producer sends about one small record per request, at a high rate. Requests cost \
             the broker more than bytes do.",
            Some("list --columns +records"),
            "The column counts the records of each request.",
        ),
        IncidentKind::BusyPolling => Explanation::new(
            "A consumer does not let the broker wait for records. It fetches in a loop and \
             mostly gets nothing.",
            None,
            "Read MaxWaitMs and MinBytes in the consumer's Fetch requests.",
        ),
        IncidentKind::CommitPerRecord => Explanation::new(
            "A consumer commits after nearly every record. Each commit is a replicated write.",
            Some("stats --by api"),
            "Compare the number of OffsetCommit requests with the records fetched.",
        ),
        IncidentKind::IdleConsumers => Explanation::new(
            "A group has more members than partitions, so some members have nothing to do.",
            Some("stats --groups"),
            "Some members are assigned no partition.",
        ),
        IncidentKind::MetadataStorm => Explanation::new(
            "A client keeps asking for metadata that it already has. Brokers spend their time \
             answering.",
            Some("stats --by api"),
            "Compare the number of Metadata requests with the others.",
        ),
        IncidentKind::ConnectionChurn => Explanation::new(
            "A client opens a connection for a few requests and closes it. Each connection \
             costs a handshake, and often a large Metadata response.",
            Some("stats --by endings"),
            "The table lists the connections and who closed them.",
        ),
        IncidentKind::ProducerLeak => Explanation::new(
            "An application creates a producer for each message. Brokers remember every \
             producer id for a day.",
            Some("stats --transactions"),
            "The client has many producer ids.",
        ),
    }
}
