//! The correction of a Wireshark filter means the same, or none is offered.

use serde_json::Value as Json;

use crate::support::program::kafscope;

const SAMPLE: &str = "samples/cluster.pcap.zst";

fn exchanges(filter: &str) -> Vec<Json> {
    let run = kafscope(&["list", SAMPLE, "--json", "--filter", filter], "");
    run.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn error(filter: &str) -> String {
    let run = kafscope(&["list", SAMPLE, "--filter", filter], "");
    assert_eq!(run.status, 2, "{filter}");
    run.stderr
}

fn correction(filter: &str) -> Option<String> {
    Some(error(filter).split_once("try: ")?.1.trim().to_owned())
}

#[test]
#[ignore = "slow"]
fn a_correction_selects_the_exchanges_that_the_original_does() {
    for (filter, same) in [
        ("tcp.analysis.retransmission", "n == 45"),
        ("ip.addr == 127.0.0.1", "true"),
        ("ip.addr == 127.0.0.0/8", "true"),
        ("ip.addr != 10.0.0.0/8", "true"),
        ("tcp.port == 21092", "server == '127.0.0.1:21092'"),
        ("tcp.stream eq 3", "connection == 4"),
        ("kafka.request_key == 0", "api == 'Produce'"),
        ("kafka.error != 0", "errors.size() > 0"),
        ("kafka.topic_name contains \"ord\"", "'orders' in topics"),
        ("kafka.consumer_group == \"billing\"", "group == 'billing'"),
        ("127.0.0.0/30 && version > 3", "version > 3"),
    ] {
        let expected = exchanges(same);
        assert!(!expected.is_empty(), "{same}");
        assert_eq!(exchanges(&correction(filter).expect(filter)), expected, "{filter}");
    }
}

#[test]
fn an_error_code_is_found_among_others() {
    let corrected = correction("kafka.error == 6").unwrap();
    assert_eq!(corrected, "\"NOT_LEADER_OR_FOLLOWER\" in errors");
}

#[test]
#[ignore = "slow"]
fn a_field_without_an_equivalent_gets_none() {
    for filter in [
        "kafka",
        "tcp",
        "tcp.len > 0",
        "tcp.analysis.flags",
        "tcp.flags.reset == 1",
        "tls.handshake",
        "_ws.malformed",
        "ip.addr == broker-1",
        "kafka.port == 9092",
        "kafka.node_id == 1",
        "kafka.error > 5",
        "kafka.error == 0",
        "kafka.consumer_group != \"billing\"",
        "kafka.response_frame && version > 3",
    ] {
        assert_eq!(correction(filter), None, "{filter}");
    }
}

#[test]
fn a_search_of_the_bytes_points_to_the_search_and_to_records() {
    for filter in ["frame contains \"order-1005\"", "n > 3 and tcp.payload matches \"order\""] {
        let error = error(filter);
        assert!(error.contains("press /") && error.contains("kafscope records"), "{error}");
        assert!(!error.contains("try:"), "{error}");
    }
}

#[test]
#[ignore = "slow"]
fn a_subnet_selects_its_hosts() {
    for (subnet, n_exchanges) in [
        ("127.0.0.0/8", 74),
        ("127.0.0.3/30", 74),
        ("0.0.0.0/0", 74),
        ("127.0.0.2/31", 0),
        ("10.0.0.0/8", 0),
        ("fd00::/8", 0),
    ] {
        let run = kafscope(&["list", SAMPLE, "--json", "--filter", subnet], "");
        assert!(run.status < 2, "{}", run.stderr);
        assert_eq!(run.stdout.lines().count(), n_exchanges, "{subnet}");
    }
    for invalid in ["client.inSubnet('10.0.0.0/33')", "client.inSubnet(server)"] {
        assert!(error(invalid).contains("inSubnet expects a literal"));
    }
}
