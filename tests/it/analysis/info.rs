//! The `info` field says what an exchange did, in every output.

use kafscope::internals::{
    encode::example,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    network_scene::{CLIENT, Network, SERVER},
    program::kafscope,
    pty::Terminal,
    random::Random,
    tui_shop::{hex, orders},
};

const SAMPLE: &str = "samples/cluster.pcap.zst";

fn infos(path: &str, input: &[u8]) -> Vec<String> {
    let rows = lines(&kafscope(&["list", path, "--json", "--columns", "info"], input));
    rows.iter().map(|row| row["info"].as_str().unwrap().to_owned()).collect()
}

/// The `info` of one exchange.
pub(super) fn info_of(api: (&str, i16), request: &Json, response: &Json) -> String {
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
        (9, "producer 8, epoch 0"),
        (18, "orders-1: 1 record → offset 0"),
        (23, "group billing → broker 2"),
        (26, "billing → generation 1, range, leader of 1 member"),
        (27, "billing, generation 1 → orders 0-1"),
        (28, "billing: orders 0-1 → no offsets"),
        (33, "orders-0 from 0, asks for a session → 3 records"),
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
fn the_example_of_every_api() {
    let (catalogue, mut traffic) = (Catalogue::current(), Traffic::new());
    for (api, connection) in ApiKey::all().zip(1..) {
        let version = catalogue.api(api, Direction::Request).unwrap().ever.iter().last().unwrap();
        let [request, response] = [Direction::Request, Direction::Response]
            .map(|direction| example(catalogue.api_plan(api, direction, version).unwrap()));
        traffic.exchange(connection, "app", (api.name().unwrap(), version), &request, &response);
    }
    insta::assert_snapshot!(traffic.run(&["list", "--columns", "api,info"]).stdout);
}

/// A topic, the index of a partition, and an offset that tells which of each it belongs to.
type Partition = (String, usize, usize);

/// Shuffles `partitions`, and groups those that are adjacent under their topic.
fn regrouped(
    random: &mut Random,
    partitions: &[Partition],
    (name, array): (&str, &str),
    fields: &dyn Fn(&Partition) -> Json,
) -> Json {
    let mut partitions = partitions.to_vec();
    for idx in 1..partitions.len() {
        partitions.swap(idx, random.below(idx + 1));
    }
    let topics = partitions.chunk_by(|a, b| a.0 == b.0);
    topics.map(|it| json!({name: it[0].0, array: Vec::from_iter(it.iter().map(fields))})).collect()
}

#[test]
fn no_order_or_grouping_changes_a_line_and_its_figures_are_true() {
    let (mut random, batch) = (Random(96), hex(&orders(0, 0..1).bytes()));
    let (mut traffic, mut cases) = (Traffic::new(), Vec::new());
    for n_partitions in [1, 2, 2, 3, 3, 3, 4, 9, 70, 300] {
        let n_topics = 1 + random.below(4);
        let partitions = Vec::from_iter((0..n_partitions).map(|index| {
            let topic = random.below(n_topics);
            (format!("t{topic}"), index, 1_000_000 * (topic + 1) + index)
        }));
        let n_failing = random.below(3) * random.below(n_partitions + 1);
        let code = |it: &Partition| if it.1 < n_failing { [3, 6][it.1 % 2] } else { 0 };
        let records = |it: &Partition| if it.1.is_multiple_of(3) { batch.as_str() } else { "" };
        for _ in 0..3 {
            let mut topics = |names, fields: &dyn Fn(&Partition) -> Json| {
                regrouped(&mut random, &partitions, names, fields)
            };
            let (named, fetched) = (("Name", "Partitions"), ("Topic", "Partitions"));
            let offsets = |it: &Partition| json!({"PartitionIndex": it.1, "CommittedOffset": it.2});
            let exchanges = [
                (
                    ("Produce", 9),
                    json!({"Acks": 1, "TopicData": topics(("Name", "PartitionData"), &|it| json!({"Index": it.1, "Records": batch}))}),
                    json!({"Responses": topics(("Name", "PartitionResponses"), &|it| json!({"Index": it.1, "BaseOffset": it.2, "ErrorCode": code(it)}))}),
                ),
                (
                    ("Fetch", 12),
                    json!({"Topics": topics(fetched, &|it| json!({"Partition": it.1, "FetchOffset": it.2}))}),
                    json!({"Responses": topics(fetched, &|it| json!({"PartitionIndex": it.1, "Records": records(it), "ErrorCode": code(it)}))}),
                ),
                (
                    ("ListOffsets", 7),
                    json!({"Topics": topics(named, &|it| json!({"PartitionIndex": it.1, "Timestamp": -2}))}),
                    json!({"Topics": topics(named, &|it| json!({"PartitionIndex": it.1, "Offset": it.2}))}),
                ),
                (
                    ("OffsetCommit", 8),
                    json!({"GroupId": "g", "Topics": topics(named, &offsets)}),
                    json!({}),
                ),
                (
                    ("OffsetFetch", 7),
                    json!({"GroupId": "g"}),
                    json!({"Topics": topics(named, &offsets)}),
                ),
            ];
            for (api, request, response) in exchanges {
                traffic.exchange(1, "app", api, &request, &response);
            }
        }
        cases.push(partitions);
    }
    let pair = regex::Regex::new(r"(\d+)(?:@| at | from )(\d{7})").unwrap();
    let infos = infos("-", &traffic.file());
    assert_eq!(infos.len(), 15 * cases.len());
    for (infos, partitions) in infos.chunks(15).zip(cases) {
        assert_eq!([&infos[..5], &infos[..5]], [&infos[5..10], &infos[10..]]);
        for found in infos.iter().flat_map(|info| pair.captures_iter(info)) {
            assert_eq!(partitions[found[1].parse::<usize>().unwrap()].2.to_string(), found[2]);
        }
        let topics = std::collections::BTreeSet::from_iter(partitions.iter().map(|it| &it.0));
        let facts = match (partitions.len(), topics.len()) {
            (..=3, _) => Vec::from_iter(partitions.iter().map(|it| it.2.to_string())),
            (n, 1) => vec![format!(", {n} partitions")],
            (n, n_topics) => {
                vec![format!(" {} more topic", n_topics - 1), format!(", {n} partitions")]
            }
        };
        for info in &infos[3..5] {
            assert!(facts.iter().all(|fact| info.contains(fact)), "{info}");
        }
        assert!(infos[2].contains(" earliest"), "{}", infos[2]);
    }
}

#[test]
fn a_fetch_says_what_it_does_to_its_session() {
    let forgotten = json!([{"Topic": "orders", "Partitions": [3]}]);
    for (id, epoch, forgotten, info) in [
        (77, 5, json!([]), "no records"),
        (77, 5, forgotten, "forgets orders-3 → no records"),
        (77, -1, json!([]), "closes its session"),
        (0, -1, json!([]), "no records"),
        (0, 0, json!([]), "asks for a session → no records"),
        (77, 0, json!([]), "replaces its session → no records"),
    ] {
        let request =
            json!({"SessionId": id, "SessionEpoch": epoch, "ForgottenTopicsData": forgotten});
        assert_eq!(info_of(("Fetch", 12), &request, &json!({})), info);
    }
    let topics = json!([{"Topic": "orders", "Partitions": [{"FetchOffset": 5}]}]);
    let without_session = json!({"SessionEpoch": -1, "Topics": topics});
    assert_eq!(
        info_of(("Fetch", 12), &without_session, &json!({})),
        "orders-0 from 5 → no records"
    );
}

#[test]
fn an_error_names_its_subject_once() {
    let request = json!({"CoordinatorKeys": ["billing"]});
    let response = json!({"Coordinators": [{"Key": "billing", "ErrorCode": 15}]});
    let info = info_of(("FindCoordinator", 4), &request, &response);
    assert_eq!(info, "COORDINATOR_NOT_AVAILABLE: group billing");
    let request = json!({"CoordinatorKeys": ["billing", "audit"]});
    let info = info_of(("FindCoordinator", 4), &request, &response);
    assert_eq!(info, "COORDINATOR_NOT_AVAILABLE: billing; group audit, billing");
    let response = json!({"ErrorCode": 33, "Mechanisms": ["SCRAM-SHA-512"]});
    let info = info_of(("SaslHandshake", 1), &json!({"Mechanism": "PLAIN"}), &response);
    assert_eq!(info, "UNSUPPORTED_SASL_MECHANISM: PLAIN → offers SCRAM-SHA-512");
}

#[test]
fn a_long_name_keeps_its_end() {
    let topic = |len| format!("{}-repartition", "a".repeat(len));
    let request = |len| json!({"Topics": [{"Name": topic(len)}]});
    assert_eq!(info_of(("DeleteTopics", 6), &request(180), &json!({})), topic(180));
    let info = info_of(("DeleteTopics", 6), &request(230), &json!({}));
    assert_eq!(info, format!("{}…{}", "a".repeat(99), topic(88)));
}

#[test]
#[ignore = "slow"]
fn every_output_has_inferred_names() {
    const PRODUCTION: &str = "samples/production.pcap.zst";
    let expected = "prod.eu-west-1.payments.captures.v2-21 (inferred) from ";
    let filter = format!("n == 1 && info.startsWith('{expected}')");
    for command in [&["list", "--json"][..], &["export", "--format", "csv"]] {
        for filter in ["n == 1", &filter] {
            let args = [command, &[PRODUCTION, "--columns", "info", "--filter", filter]].concat();
            assert!(kafscope(&args, "").stdout.contains(expected), "{args:?}");
        }
    }
}

#[test]
fn recordings_say_what_their_trees_show() {
    for (file, n, info) in [
        ("incidents/java-4.4.0-aborted-reads.pcap.zst", 23, "us.prices-2 from 1 → 1 marker"),
        ("captures/kafka0822_cluster.pcap.zst", 17, "old-topic-1: compressed records → offset 7"),
        (
            "applications/connect.pcap.zst",
            9,
            "connect-cluster, generation 8 → connector orders-cdc",
        ),
        (
            "incidents/java-4.4.0-auth-failures-three-nodes.pcap.zst",
            3,
            "SASL_AUTHENTICATION_FAILED: user app",
        ),
        (
            "apache/4.4.0/librdkafka.pcap.gz",
            10,
            "all topics → 2 brokers, 6 topics, 9 partitions; 3 trailing bytes",
        ),
    ] {
        assert_eq!(infos(&format!("tests/data/{file}"), b"")[n - 1], info);
    }
}

#[test]
fn an_assignment_omits_the_partitions_in_its_user_data() {
    let (orders, host) = ("0006 6f7264657273", "0001 68 00001b9e");
    // One active task, no standby task, one topic, and a host that serves partitions 0 and 1 of it.
    let user_data = format!(
        "00000005 00000005 00000001 00000000 00000001 00000000 00000001 00000000 {orders} \
         00000001 {host} 00000002 00000000 00000000 00000000 00000001 00000000"
    )
    .replace(' ', "");
    let len = user_data.len() / 2;
    let assignment = format!("0001 00000001 {orders} 00000001 00000001 {len:08x} {user_data}");
    let response = json!({
        "ProtocolType": "consumer",
        "ProtocolName": "stream",
        "Assignment": assignment.replace(' ', ""),
    });
    let info = info_of(("SyncGroup", 5), &json!({"GroupId": "g", "GenerationId": 9}), &response);
    assert_eq!(info, "g, generation 9 → orders-1, task 0_1");
}

#[test]
fn an_envelope_has_the_error_of_its_content() {
    let request = json!({"Topics": [{"Name": "orders", "NumPartitions": 1}]});
    let response = json!({"Topics": [{"Name": "orders", "ErrorCode": 36}]});
    let frames = Network::new().encode(("CreateTopics", 4), &request, &response);
    let [request, response] = frames.map(|frame| hex(&frame[4..]));
    let (request, response) = (json!({"RequestData": request}), json!({"ResponseData": response}));
    let info = info_of(("Envelope", 0), &request, &response);
    assert_eq!(info, "TOPIC_ALREADY_EXISTS: CreateTopics orders (1 partition)");
}

#[test]
fn trailing_bytes_lead_the_line_unless_the_broker_accepted_them() {
    for (code, start, end) in
        [(0, "g, generation 7", "2 trailing bytes"), (25, "UNKNOWN", "malformed")]
    {
        let mut net = Network::new();
        let mut socket = net.bootstrap(1, 9092);
        let values = json!({"GroupId": "g", "GenerationId": 7});
        let [mut request, response] =
            net.encode(("Heartbeat", 3), &values, &json!({"ErrorCode": code}));
        request.extend([0, 0]);
        request[3] += 2;
        net.packet(&mut socket, CLIENT, ".", &request);
        net.packet(&mut socket, SERVER, ".", &response);
        let info = infos("-", &net.file).pop().unwrap();
        assert!(info.starts_with(start) && info.ends_with(end), "{info}");
    }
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
        let failed = match n_partitions - first {
            _ if first == 0 => "ggg".to_owned(),
            1 => format!("{topic}-{first}; "),
            _ => format!("{topic} {first}-{}; ", n_partitions - 1),
        };
        assert!(info.starts_with(&format!("ILLEGAL_GENERATION: {failed}")), "{info}");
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
    assert_eq!(alter, "broker 1: set ssl.key.password");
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
fn the_tui_shows_it_at_80_columns_and_finds_its_text() {
    let mut terminal = Terminal::start(&[SAMPLE], 80, 24);
    terminal.wait_for("no topics → 2 brokers");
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
