//! The `info` field says what an exchange did, in every output.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, Network, SERVER},
    program::kafscope,
    pty::Terminal,
    random::Random,
};

const SAMPLE: &str = "samples/cluster.pcap.zst";

fn infos(path: &str, input: &[u8]) -> Vec<String> {
    let rows = lines(&kafscope(&["list", path, "--json", "--columns", "info"], input));
    rows.iter().map(|row| row["info"].as_str().unwrap().to_owned()).collect()
}

/// The `info` of one exchange.
fn info_of(api: (&str, i16), request: &Json, response: &Json) -> String {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    let [request, response] = net.encode(api, request, response);
    net.packet(&mut socket, CLIENT, ".", &request);
    net.packet(&mut socket, SERVER, ".", &response);
    infos("-", &net.file).remove(0)
}

#[test]
fn the_sample_reads_as_a_story() {
    let infos = infos(SAMPLE, b"");
    for (n, info) in [
        (4, "orders (2 partitions), payments (1 partition)"),
        (9, "→ producer 8, epoch 0"),
        (18, "orders-1: 1 record → offset 0"),
        (23, "group billing → broker 2"),
        (26, "billing → generation 1, range, leader of 1 member"),
        (27, "billing, generation 1 → orders-0, orders-1"),
        (28, "billing → no offsets"),
        (33, "orders-0 from 0 → 3 records"),
        (42, "commit billing-1"),
        (52, "orders-0 from 8 → no records"),
        (65, "joins shipping → epoch 2, payments-0"),
        (72, "shipping: payments-0 at 15"),
    ] {
        assert_eq!(infos[n - 1], info);
    }
    assert!(infos[4].starts_with("TOPIC_ALREADY_EXISTS: orders"), "{}", infos[4]);
}

#[test]
fn an_error_leads_with_its_partition_among_any_number() {
    let mut random = Random(87);
    for n_partitions in [1, 2, 4, 24, 500] {
        let (topic, first) = ("t".repeat(1 + random.below(40)), random.below(n_partitions));
        let topics = |fields: &dyn Fn(usize) -> Json| json!([{"Name": topic, "Partitions": Vec::from_iter((0..n_partitions).map(fields))}]);
        let asked = topics(&|idx| json!({"PartitionIndex": idx, "CommittedOffset": 1_i64 << 40}));
        let failed = topics(
            &|idx| json!({"PartitionIndex": idx, "ErrorCode": if idx < first { 0 } else { 22 }}),
        );
        let request = json!({"GroupId": "g".repeat(300), "Topics": asked});
        let info = info_of(("OffsetCommit", 8), &request, &json!({"Topics": failed}));
        let more = match n_partitions - first - 1 {
            0 => String::new(),
            n_more => format!(" and {n_more} more"),
        };
        assert!(
            info.starts_with(&format!("ILLEGAL_GENERATION: {topic}-{first}{more}; ggg")),
            "{info}"
        );
        assert!(info.chars().count() <= 200, "{info}");
    }
}

#[test]
fn an_unknown_topic_id_is_abbreviated_and_secrets_stay_out() {
    let topics = json!([{"TopicId": "ab5c367b-7af8-479c-babb-b8bca3da7468", "Partitions": [{"FetchOffset": 5}]}]);
    let fetch = info_of(("Fetch", 15), &json!({"Topics": topics}), &json!({}));
    assert_eq!(fetch, "q1w2e3r4…-0 from 5 → no records");
    let configs = json!([{"Name": "ssl.key.password", "Value": "wonderland"}]);
    let request =
        json!({"Resources": [{"ResourceType": 4, "ResourceName": "1", "Configs": configs}]});
    let alter = info_of(("IncrementalAlterConfigs", 1), &request, &json!({}));
    assert_eq!(alter, "broker 1: ssl.key.password");
}

#[test]
fn a_missing_or_misread_response_is_not_described() {
    for (n_cut, start) in [(None, "no response; "), (Some(3), "malformed; ")] {
        let mut net = Network::new();
        let mut socket = net.bootstrap(1, 9092);
        let [request, mut response] = net.encode(
            ("JoinGroup", 5),
            &json!({"GroupId": "billing"}),
            &json!({"GenerationId": 7}),
        );
        net.packet(&mut socket, CLIENT, ".", &request);
        if let Some(n_cut) = n_cut {
            response.truncate(response.len() - n_cut);
            response[3] -= n_cut as u8;
            net.packet(&mut socket, SERVER, ".", &response);
        }
        net.close(&mut socket, SERVER);
        assert_eq!(infos("-", &net.file).pop().unwrap(), format!("{start}billing"));
    }
}

#[test]
fn filters_csv_and_html_have_it_but_the_default_list_does_not() {
    let export = |args: &[&str]| kafscope(&[&["export", SAMPLE], args].concat(), "").stdout;
    let filter = "info.startsWith('commit billing')";
    let csv = export(&["--format", "csv", "--columns", "n,info", "--filter", filter]);
    assert!(csv.contains("42,commit billing-1"), "{csv}");
    let html = export(&["--format", "html", "--filter", "n >= 40 && n <= 43"]);
    assert!(html.contains("<td>commit billing-1</td>"));
    assert!(!kafscope(&["list", SAMPLE], "").stdout.contains("commit billing-1"));
}

#[test]
fn wiresharks_names_of_endpoints_get_a_filter_to_try() {
    for (filter, correction) in [
        (
            "ip.addr == 10.0.0.1",
            r#"client.startsWith("10.0.0.1:") || server.startsWith("10.0.0.1:")"#,
        ),
        ("tcp.port == 9092", r#"client.endsWith(":9092") || server.endsWith(":9092")"#),
        ("tcp.stream eq 3", "connection == 4"),
        (r#"topic contains "ord""#, r#"topics.exists(x, x.contains("ord"))"#),
    ] {
        let error = kafscope(&["list", SAMPLE, "--filter", filter], "").stderr;
        assert!(error.contains(correction), "{error}");
    }
}

#[test]
fn the_tui_shows_it_at_80_columns_and_finds_its_text() {
    let mut terminal = Terminal::start(&[SAMPLE], 80, 24);
    terminal.wait_for("no topics → 2");
    terminal.wait_for("r response");
    terminal.send("/commit billing\r");
    terminal.wait_for("exchange 42 of");
    terminal.send("\x1b");
    terminal.send("f");
    terminal.wait_for("for example: api ==");
}

#[test]
fn the_start_screen_takes_an_api_key_and_the_start_of_an_error() {
    for (typed, shown) in [("18\r", "ApiVersionsRequest"), ("NOT_LEADER", "NOT_LEADER_OR_FOLLOWER")]
    {
        let mut terminal = Terminal::start(&[], 120, 40);
        terminal.wait_for("Produce");
        terminal.send(typed);
        terminal.wait_for(shown);
    }
}
