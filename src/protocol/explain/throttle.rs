//! Determines whether a broker may have delayed a response to enforce a quota.
//!
//! Before KIP-219 (Kafka 2.0), a broker delayed the response by the throttle time. It now responds
//! immediately and stops reading from the connection for that time.
//! `AbstractResponse.shouldClientThrottle` defines the response version from which clients throttle
//! themselves. Below that version either behaviour is possible, because newer brokers also respond
//! immediately to old versions.

use super::state_rules::{RESPONSE_DELAYED, RULES};

/// Whether a broker may have delayed a response with this definition name and version by the
/// throttle time that it reports.
pub fn may_delay_response(message: &str, version: i16) -> bool {
    RULES
        .iter()
        .filter(|&&(name, _)| name == message)
        .flat_map(|(_, rules)| *rules)
        .any(|rule| rule.note == RESPONSE_DELAYED && rule.versions.contains(&version))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn responses_may_be_delayed_before_client_side_throttling() {
        for (message, first) in [
            ("ProduceResponse", 6),
            ("FetchResponse", 8),
            ("ListOffsetsResponse", 3),
            ("MetadataResponse", 6),
            ("FindCoordinatorResponse", 2),
            ("CreateTopicsResponse", 3),
            ("DeleteTopicsResponse", 2),
            ("ApiVersionsResponse", 2),
            ("InitProducerIdResponse", 1),
            // Introduced after KIP-219.
            ("DescribeClusterResponse", 0),
        ] {
            for version in 0..20 {
                let context = format!("{message} {version}");
                assert_eq!(may_delay_response(message, version), version < first, "{context}");
            }
        }
    }
}
