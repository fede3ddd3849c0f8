//! The explanation of each kind of finding about messages, log segments and the capture itself.

use super::Explanation;
use crate::analysis::check::findings::Kind;

pub(super) const KINDS: [Kind; 24] = [
    Kind::Capture,
    Kind::Gap,
    Kind::SnapCut,
    Kind::Conflict,
    Kind::GivenUp,
    Kind::LostFraming,
    Kind::Unlisted,
    Kind::NotKafka,
    Kind::Proxied,
    Kind::Tls,
    Kind::Malformed,
    Kind::Checksum,
    Kind::Irregular,
    Kind::Incomplete,
    Kind::Masked,
    Kind::UnknownApi,
    Kind::UnknownVersion,
    Kind::RemovedVersion,
    Kind::Unanswered,
    Kind::UnexpectedResponse,
    Kind::Slow,
    Kind::ErrorResponse,
    Kind::OffsetOrder,
    Kind::OffsetGap,
];

pub(super) fn explain(kind: Kind) -> Explanation {
    match kind {
        Kind::Capture => Explanation::new(
            "The input is damaged, ends early or has a comment. Or packets were dropped, \
             duplicated by NAT or a relay, out of order or unreadable.",
            None,
            "Read what the capturing program printed when it ended, such as its count of \
             dropped packets.",
        ),
        Kind::Gap => Explanation::new(
            "Bytes that an endpoint sent were not captured. Bytes that their receiver was still \
             waiting for are a network-stall instead.",
            Some("show --connection N"),
            "It lists the cited connection's TCP segments.",
        ),
        Kind::SnapCut => Explanation::new(
            "Packets were truncated by the snap length.",
            None,
            "Check the snap length of the capturing program. With tcpdump -s 0, packets are \
             whole.",
        ),
        Kind::Conflict => Explanation::new(
            "A retransmitted segment differs from the original.",
            Some("show --connection N"),
            "It lists the cited connection's TCP segments.",
        ),
        Kind::GivenUp => Explanation::new(
            "Bytes of a connection were skipped because no message was found in them.",
            Some("show --connection N"),
            "It lists the cited connection's TCP segments.",
        ),
        Kind::LostFraming => Explanation::new(
            "The data of a connection stopped being valid messages.",
            Some("show N --provenance"),
            "N is the connection's last good exchange; look at the segments around it.",
        ),
        Kind::Unlisted => Explanation::new(
            "The capture has too many gaps and similar findings to list them all.",
            None,
            "Read the listed findings of the same kinds, and capture less traffic.",
        ),
        Kind::NotKafka => Explanation::new(
            "Another protocol was sent to a Kafka port.",
            Some("stats --by endings"),
            "The table shows which client made the connection.",
        ),
        Kind::Proxied => Explanation::new(
            "A connection starts with a PROXY protocol header, which a broker would misread as \
             a size.",
            None,
            "Check whether the listener's load balancer is set to send that header.",
        ),
        Kind::Tls => Explanation::new(
            "A connection has a TLS alert, or was not decrypted although secrets were supplied.",
            Some("stats --by endings"),
            "The table shows the alert and which side sent it.",
        ),
        Kind::Malformed => Explanation::new(
            "A message or its records violate the definition. The first occurrence is \
             diagnosed.",
            Some("show N"),
            "It marks the bytes in the cited exchange.",
        ),
        Kind::Checksum => Explanation::new(
            "A checksum does not match the bytes that it covers.",
            Some("show N"),
            "It gives the stored and the computed checksum of the cited exchange.",
        ),
        Kind::Irregular => Explanation::new(
            "A message violates the protocol but can be decoded, or its subscription or \
             assignment is malformed. Or a response breaks a rule of its API, which is reported \
             once for each rule and broker.",
            Some("show N"),
            "It marks the bytes in the cited exchange.",
        ),
        Kind::Incomplete => Explanation::new(
            "A message was only partly captured, or the connection ended inside it.",
            Some("show N --provenance"),
            "It shows which bytes of the cited exchange were captured.",
        ),
        Kind::Masked => Explanation::new(
            "An export has replaced bytes of a message with asterisks, so it cannot be decoded. Any \
             fault in them is hidden.",
            None,
            "Ask for the original capture, or for an export with --show-secrets.",
        ),
        Kind::UnknownApi => Explanation::new(
            "kafscope has no definition for the API key of a request.",
            Some("apis"),
            "This lists the known APIs. --schemas loads those of another Kafka release.",
        ),
        Kind::UnknownVersion => Explanation::new(
            "kafscope has no definition for the version of a request.",
            Some("apis"),
            "This lists the known versions. --schemas loads those of another Kafka release.",
        ),
        Kind::RemovedVersion => Explanation::new(
            "A request has a version that Kafka 4 removed (KIP-896, KIP-932).",
            Some("stats --by api,client"),
            "The tables show the versions in use and the software of each client.",
        ),
        Kind::Unanswered => Explanation::new(
            "A request that expects a response has none.",
            Some("stats --by endings"),
            "The table shows how the request's connection ended.",
        ),
        Kind::UnexpectedResponse => Explanation::new(
            "A response was not requested, or is a duplicate or out of order.",
            Some("list --columns +correlation_id"),
            "Compare the correlation ids on that connection.",
        ),
        Kind::Slow => Explanation::new(
            "The last byte of a response took at least --slow milliseconds.",
            Some("list --columns +wait_network,+wait_queue,+wait_broker,+latency_last"),
            "The first three split the wait for a response, and the last includes its transfer.",
        ),
        Kind::ErrorResponse => Explanation::new(
            "A response has an error code.",
            Some("error NAME"),
            "It explains the cited error.",
        ),
        Kind::OffsetOrder => Explanation::new(
            "A batch starts at an earlier offset, or far ahead of its neighbours.",
            Some("list"),
            "Compare the offsets of the cited batch with those of its neighbours.",
        ),
        Kind::OffsetGap => Explanation::new(
            "Offsets are missing between batches. Compaction removed them, or they were lost.",
            None,
            "Check whether the topic's cleanup.policy includes compact.",
        ),
    }
}
