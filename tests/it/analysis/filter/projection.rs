//! A filter decodes only the fields that it reads, with the same matches as a full decode.

use super::{matching_numbers, path};
use crate::support::{program::kafscope, timed_capture::session};

/// Real traffic with tagged fields, legacy message sets, gaps, and malformed messages.
const CAPTURES: [&str; 5] = [
    "samples/cluster.pcap.zst",
    "samples/malformed.pcap",
    "tests/data/apache/4.4.0/java.pcap.gz",
    "tests/data/captures/kafka0822_cluster.pcap.zst",
    "tests/data/captures/snaplen200_tansu.pcap.zst",
];

/// Conditions on a fetched batch `b`.
const ON_BATCHES: [&str; 5] = [
    "b.magic == 2 && b.base_offset > 0",
    "b.records.size() > 1",
    "b.records.exists(r, r.key != null && r.value.size() > 8)",
    "b.records.exists(r, r.headers.exists(h, h.key != ''))",
    "has(b._undecoded)",
];

const FILTERS: [&str; 21] = [
    "embedded.exists(e, e.value.order > 1003)",
    "embedded.exists(e, e.path.endsWith('value') && e.value.size() > 1)",
    "embedded.exists(e, e.value.exists(name, name == 'order'))",
    "body.MaxWaitMs > 0",
    "!has(request.body.Acks)",
    "response != null && response.body.ThrottleTimeMs == 0",
    "body.Topics == null",
    "body.Topics.size() > 1",
    "body['Topics'][0]['Name'] != ''",
    "body.Topics[0].size() > 2",
    "body.Topics[0].exists(name, name == 'Partitions')",
    "body.Topics.exists(t, 'Partitions' in t)",
    "body.Topics.exists(t, t.Partitions.exists(t, t.ErrorCode == 0))",
    "body.Topics.filter(t, has(t.Name))[0].Partitions.size() > 0",
    "(n > 0 ? body.Topics : body.Topics)[0].Partitions.size() > 0",
    "body.Topics[n - n].Partitions.size() > 0",
    "body.ReplicaState.ReplicaId >= 0",
    "body.ReplicaState.size() == 2",
    "body.SupportedFeatures.exists(f, f.MaxVersion > 0)",
    "body.Protocols.exists(p, p.Metadata.size() > 4)",
    "has(body._undecoded)",
];

#[test]
#[ignore = "slow"]
fn pruned_and_full_decoding_match_the_same_exchanges() {
    let sessions = CAPTURES.map(|capture| session(&path(capture)));
    let on_batches = ON_BATCHES.map(|condition| {
        format!(
            "body.Responses.exists(t, t.Partitions.exists(p, p.Records.exists(b, {condition})))"
        )
    });
    for filter in FILTERS.into_iter().chain(on_batches.iter().map(String::as_str)) {
        // A message that is used as a whole is decoded in full.
        let full = format!("({filter}) && [request, response].size() == 2");
        let mut n_matches = 0;
        for (session, capture) in sessions.iter().zip(CAPTURES) {
            let matches = matching_numbers(session, filter);
            assert_eq!(matches, matching_numbers(session, &full), "{capture}: {filter}");
            n_matches += matches.len();
        }
        assert!(n_matches > 0, "nothing matches {filter}");
    }
}

#[test]
fn parallel_output_equals_that_of_single_exchanges() {
    let capture = path("tests/data/apache/4.4.0/librdkafka.pcap.gz");
    let n_exchanges = session(&capture).index().len();
    let show = ["show", "--json", capture.to_str().unwrap()];
    let numbers: Vec<String> = (1..=n_exchanges).map(|n| n.to_string()).collect();
    let numbers: Vec<&str> = numbers.iter().map(String::as_str).collect();
    let all = kafscope(&[&show[..], &["--filter", "true"]].concat(), "").stdout;
    assert!(all.lines().count() > n_exchanges);
    assert!(all == kafscope(&[&show[..], &numbers].concat(), "").stdout);
}
