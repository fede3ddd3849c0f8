//! `export --redact`: what is removed, and what survives.

use std::fs;

use kafscope::internals::{records::Codec, render::csv_text, schema::Direction};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, compress, message},
    capture_builder::{Traffic, lines},
    payload::{encoded, hex},
    planted_secrets::{DOCUMENT_FORMATS, MARKER, connected, export, framed, leaks},
    program::kafscope,
    raised::raised,
    sweep,
};

const DATA: Option<&[u8]> = Some(MARKER.as_bytes());

fn batch() -> Batch {
    Batch::new(0, 1_700_000_000_000).record(0, DATA, DATA, &[("trace", DATA)]).record(
        5,
        None,
        DATA,
        &[],
    )
}

fn produce(records: &[u8]) -> Json {
    json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [{"Records": hex(records)}]}]})
}

fn produce_frame() -> Vec<u8> {
    framed(&[
        b"\0\0\0\x07\0\0\0\x02\0\x03app",
        &encoded("ProduceRequest", 7, &produce(&batch().bytes())),
    ])
}

fn summary(capture: &[u8]) -> Vec<Json> {
    let columns =
        "n,time,client,server,api,client_id,topics,latency,latency_last,errors,records,status";
    let rows = lines(&kafscope(&["list", "-", "--json", "--columns", columns], capture));
    assert!(!rows.is_empty());
    rows
}

fn decoded(capture: &[u8]) -> String {
    kafscope(&["show", "-", "--filter", "true", "--wide", "--show-secrets"], capture).stdout
}

#[test]
#[ignore = "slow"]
fn record_data_is_removed_from_every_format_and_codec() {
    let mut traffic = connected();
    let codecs = [Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd];
    for batch in codecs.map(|codec| batch().compressed(codec)).into_iter().chain([batch()]) {
        for version in [7, 9] {
            traffic.exchange(1, "app", ("Produce", version), &produce(&batch.bytes()), &json!({}));
        }
    }
    let inner = compress(Codec::Gzip, &message(0, 0, Some(1), DATA, DATA));
    traffic.exchange(
        1,
        "app",
        ("Produce", 2),
        &produce(&message(0, 1, Some(1), None, Some(&inner))),
        &json!({}),
    );
    traffic.send(2, Direction::Request, format!("GET /{MARKER} HTTP/1.1\r\n\r\n").as_bytes());
    let original = traffic.file();

    let (redacted, stderr) = export(&original, "pcap", &["--redact"]);
    assert!(stderr.contains("11 record keys, 21 record values, 10 header values"), "{stderr}");
    assert!(stderr.contains("not redacted: IP addresses"), "{stderr}");
    let text = decoded(&redacted);
    assert!(leaks(decoded(&original)) && !leaks(&text) && !leaks(&redacted));
    assert!(!text.contains("error ["), "{text}");
    assert_eq!(text.matches("\"trace\"").count(), 10);
    assert_eq!(summary(&redacted), summary(&original));

    let filter = format!("client_id != '{MARKER}'");
    for format in DOCUMENT_FORMATS {
        let flags = ["--redact", "--wide", "--filter", &filter, "--columns", "n,request.body"];
        assert!(leaks(export(&original, format, &flags[1..]).0), "{format}");
        assert!(!leaks(export(&original, format, &flags).0), "{format}");
        assert!(!leaks(export(&original, format, &["--redact", "--tree"]).0), "{format}");
    }
}

#[test]
#[ignore = "slow"]
fn no_corrupt_byte_exposes_record_data() {
    let frame = produce_frame();
    for (nth, value) in [0, 1, 0x20, 0x7e, 0xff].into_iter().enumerate() {
        let mut traffic = Traffic::new();
        // Every byte gets at least one of the values.
        for at in (4..frame.len()).filter(|at| (at + nth) % sweep::step(5) == 0) {
            let mut corrupt = frame.clone();
            corrupt[at] = value;
            let connection = u8::try_from(at).unwrap();
            traffic.exchange(connection, "app", ("ApiVersions", 0), &json!({}), &json!({}));
            traffic.send(connection, Direction::Request, &corrupt);
        }
        for format in ["pcap", "json", "csv"] {
            assert!(
                !leaks(export(&traffic.file(), format, &["--redact", "--tree"]).0),
                "{value} {format}"
            );
        }
    }
}

#[test]
fn bytes_around_a_capture_gap_are_removed() {
    let (mut traffic, frame) = (connected(), produce_frame());
    let gap = frame.len() - 50;
    traffic.send(1, Direction::Request, &frame[..gap]);
    traffic.lose(1, Direction::Request, 4);
    traffic.send(1, Direction::Request, &frame[gap + 4..]);
    let (redacted, _) = export(&traffic.file(), "pcap", &["--redact"]);
    assert!(!leaks(&redacted));
    assert_eq!(summary(&redacted), summary(&traffic.file()));
    assert_eq!(decoded(&redacted).matches("error [").count(), 1, "only the gap");
}

/// Sends `frame` without its last `n_lost` bytes, and returns the capture.
fn truncated(mut traffic: Traffic, direction: Direction, frame: &[u8], n_lost: u32) -> Vec<u8> {
    traffic.send(1, direction, &frame[..frame.len() - n_lost as usize]);
    traffic.lose(1, direction, n_lost);
    traffic.exchange(1, "app", ("ListGroups", 0), &json!({}), &json!({}));
    traffic.file()
}

fn assert_only_header_remains(original: &[u8], redacted: &[u8]) {
    assert_eq!(raised(original)[0][1], "malformed");
    assert!(
        !leaks(redacted) && raised(redacted).iter().eq(&raised(original)[1..]),
        "{:?}",
        raised(redacted)
    );
    let shown = kafscope(&["show", "-", "2", "--response"], redacted).stdout;
    assert!(
        shown.lines().any(|it| it.contains("not_captured") && it.contains("[0x0008,")),
        "{shown}"
    );
}

#[test]
#[ignore = "slow"]
fn a_truncated_malformed_body_is_exported_as_uncaptured() {
    // ThrottleTimeMs is omitted, so the start of the name is read as the count of topics.
    let created = b"\0\0\0\x01\0\x06orders\0\0\xff\xff".to_vec();
    // Version 0 has no Synonyms, so the start of the second name is read as their count.
    let configs = json!([
        {"Name": "cleanup.policy", "Value": "delete"},
        {"Name": "ssl.key.password", "Value": MARKER},
    ]);
    let described =
        encoded("DescribeConfigsResponse", 0, &json!({"Results": [{"Configs": configs}]}));
    // After a little-endian count, every field is still aligned.
    let mut swapped = described.clone();
    swapped[4..8].reverse();
    for (api, body) in [
        (("CreateTopics", 2), created),
        (("DescribeConfigs", 1), described),
        (("DescribeConfigs", 0), swapped),
    ] {
        let response = framed(&[b"\0\0\0\x02", &body]);
        for n_lost in 1..=8 {
            let mut traffic = connected();
            traffic.ask(1, "app", api, &json!({}));
            let original = truncated(traffic, Direction::Response, &response, n_lost);
            let (redacted, _) = export(&original, "pcap", &["--redact"]);
            assert_only_header_remains(&original, &redacted);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_secret_that_a_truncated_request_has_as_numbers_is_masked_and_removed() {
    let configs = json!([
        {"Name": "ssl.key.password", "Value": MARKER},
        {"Name": "retention.ms", "Value": "1000"},
    ]);
    let topic = json!({"Name": "orders", "ReplicationFactor": 1, "Configs": configs});
    let body = encoded("CreateTopicsRequest", 2, &json!({"Topics": [topic]}));
    let wide_replication_factor = [&body[..16], b"\0\0", &body[16..]].concat();
    let no_assignments = [&body[..18], &body[22..]].concat();
    let body = encoded("CreateTopicsRequest", 5, &json!({"Topics": [topic]}));
    let flexible = [b"\0", &body[..14], &body[15..]].concat();
    for (version, body) in [(2, wide_replication_factor), (2, no_assignments), (5, flexible)] {
        let request = framed(&[b"\0\x13\0", &[version], b"\0\0\0\x63\0\x03app", &body]);
        for n_lost in [1, 14, 31] {
            let capture = truncated(connected(), Direction::Request, &request, n_lost);
            let shown = kafscope(&["show", "-", "2"], &capture).stdout;
            assert!(shown.contains("\"orders\"") && !leaks(&shown), "{shown}");
            assert_removed("numbers", &capture);
        }
    }
}

#[test]
#[ignore = "slow"]
fn records_that_a_truncated_response_has_as_numbers_are_removed() {
    let partitions = json!([{"HighWatermark": 9, "Records": hex(&batch().bytes())}]);
    let topics = json!({"Responses": [{"Topic": "t", "Partitions": partitions}]});
    let body = encoded("FetchResponse", 4, &topics);
    // AbortedTransactions is omitted, so the size of the records is read as its count.
    let response = framed(&[b"\0\0\0\x02", &body[..37], &body[41..]]);
    for n_lost in (1..=64).step_by(7) {
        let mut traffic = connected();
        traffic.ask(1, "app", ("Fetch", 4), &json!({}));
        let original = truncated(traffic, Direction::Response, &response, n_lost);
        let (redacted, _) = export(&original, "pcap", &["--redact"]);
        assert!(leaks(&original), "{n_lost}");
        assert_only_header_remains(&original, &redacted);
    }
}

#[test]
fn real_numbers_that_look_like_text_remain() {
    let aborted = json!({"ProducerId": i64::from_be_bytes(*b"producer"), "FirstOffset": 0x41_4243});
    let partitions = json!([{"AbortedTransactions": [aborted, aborted]}, {}]);
    let fetched = json!({"Responses": [{"Topic": "t", "Partitions": partitions}]});
    let ids = [*b"east", *b"west", *b"core"].map(i32::from_be_bytes);
    let partition = json!({"LeaderId": ids[0], "ReplicaNodes": ids, "IsrNodes": ids});
    let metadata = json!({"Topics": [{"Name": "t", "Partitions": [partition, partition, {}]}]});
    for (api, values) in [("Fetch", fetched), ("Metadata", metadata)] {
        let response = framed(&[b"\0\0\0\x02", &encoded(&format!("{api}Response"), 4, &values)]);
        let mut traffic = connected();
        traffic.ask(1, "app", (api, 4), &json!({}));
        let original = truncated(traffic, Direction::Response, &response, 4);
        let (redacted, _) = export(&original, "pcap", &["--redact"]);
        let captured = &response[..response.len() - 4];
        assert!(redacted.windows(captured.len()).any(|bytes| bytes == captured), "{api}");
    }
}

#[test]
#[ignore = "slow"]
fn pasted_bytes_are_redacted() {
    let unknown = framed(&[MARKER.as_bytes()]);
    for bytes in [produce_frame(), batch().compressed(Codec::Lz4).bytes(), unknown] {
        for format in ["html", "markdown", "svg", "json"] {
            let text = hex(&bytes);
            assert!(leaks(export(text.as_bytes(), format, &[]).0), "{format}");
            assert!(!leaks(export(text.as_bytes(), format, &["--redact", "--tree"]).0), "{format}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn recorded_traffic_keeps_its_timing_errors_and_record_counts() {
    for name in ["samples/workload.pcap.zst", "samples/topics.pcap", "samples/tls.pcapng"] {
        let original = fs::read(name).unwrap();
        let (redacted, _) = export(&original, "pcap", &["--redact"]);
        assert_eq!(summary(&redacted), summary(&original), "{name}");
        assert!(!decoded(&redacted).contains("error [checksum]"), "{name}");
        let raw = String::from_utf8_lossy(&redacted);
        assert!(!raw.contains("SECRET") && !raw.contains("CLIENT_RANDOM"), "{name}");
    }
}

#[test]
fn unselected_messages_in_a_shared_packet_are_masked_or_removed() {
    let mut traffic = connected();
    let list_groups = framed(&[b"\0\x10\0\0\0\0\0\x03\0\x03app"]);
    traffic.send(1, Direction::Request, &[produce_frame(), list_groups].concat());
    let (masked, stderr) = export(&traffic.file(), "pcap", &["--filter", "api != 'Produce'"]);
    assert!(stderr.contains("masked 1 unselected exchange") && !leaks(masked), "{stderr}");
    let flags = ["--filter", "api != 'Produce'", "--show-secrets"];
    let (_, stderr) = export(&traffic.file(), "pcap", &flags);
    assert!(stderr.contains("1 unselected exchange (1 with records)"), "{stderr}");
    let (redacted, _) =
        export(&traffic.file(), "pcap", &["--filter", "api != 'Produce'", "--redact"]);
    let apis: Vec<_> = summary(&redacted).iter().map(|row| row["api"].clone()).collect();
    assert_eq!(apis, ["ApiVersions", "ListGroups"]);
}

fn assert_removed(case: &str, capture: &[u8]) {
    assert!(leaks(capture), "{case}: no marker");
    for format in DOCUMENT_FORMATS.into_iter().chain(["pcap"]) {
        let (redacted, stderr) = export(capture, format, &["--redact", "--wide"]);
        assert!(!leaks(redacted) && !leaks(stderr), "{case} {format}");
    }
}

#[test]
#[ignore = "slow"]
fn malformed_group_metadata_is_removed() {
    // The count of topics is one too high, so the user data is read as a topic.
    let user_data = [&(MARKER.len() as u16).to_be_bytes(), MARKER.as_bytes()].concat();
    let metadata = [b"\0\0\0\0\0\x02\0\x01t", &user_data[..], b"\x7f"].concat();
    let protocols = json!([{ "Name": "range", "Metadata": hex(&metadata) }]);
    let request = json!({ "GroupId": "g", "ProtocolType": "consumer", "Protocols": protocols });
    let mut traffic = connected();
    traffic.exchange(1, "app", ("JoinGroup", 2), &request, &json!({}));
    assert_removed("subscription", &traffic.file());
}

#[test]
#[ignore = "slow"]
fn the_findings_of_a_page_derive_from_redacted_data() {
    let mut traffic = connected();
    let mut records = batch().bytes();
    let crc = hex(&records[17..21]);
    records[17] ^= 1;
    traffic.exchange(1, "app", ("Produce", 7), &produce(&records), &json!({}));
    traffic.send(2, Direction::Request, b"GET / HTTP/1.1\r\n\r\n");
    let token = json!({"AuthBytes": hex(b"\0user\0password")});
    let refusal = json!({"ErrorCode": 58, "ErrorMessage": format!("invalid token {MARKER}")});
    let mechanism = json!({"Mechanism": "PLAIN"});
    traffic.exchange(3, "app", ("SaslHandshake", 1), &mechanism, &json!({}));
    traffic.exchange(3, "app", ("SaslAuthenticate", 1), &token, &refusal);
    assert_removed("findings", &traffic.file());

    let page = |flags| String::from_utf8(export(&traffic.file(), "html", flags).0).unwrap();
    let (original, redacted) = (page(&[]), page(&["--redact"]));
    assert!(original.contains(&crc) && !redacted.contains(&crc));
    for kept in ["[checksum]", "[auth-failures]", "[not-kafka]", "href=\"#x4\">#4<"] {
        assert!(original.contains(kept) && redacted.contains(kept), "{kept}");
    }
}

#[test]
#[ignore = "slow"]
fn quoted_and_embedded_credentials_are_removed() {
    let (none, quote) = (json!({}), format!("Invalid value {MARKER}"));
    let config =
        |name, value: String| json!({"Resources": [{"Configs": [{"Name": name, "Value": value}]}]});
    let url = "sasl.oauthbearer.jwks.endpoint.url";
    let scram = format!("n,a={MARKER},n={MARKER},r=abc,tokenauth=TRUE");
    let corrupt = json!({"ErrorCode": 2, "ErrorMessage": quote});
    for (api, request, response) in [
        (
            ("CreateTopics", 5),
            &none,
            &json!({"Topics": [{"ErrorCode": 42, "ErrorMessage": quote}]}),
        ),
        (("AlterUserScramCredentials", 0), &none, &json!({"Results": [{"ErrorMessage": quote}]})),
        (
            ("CreatePartitions", 2),
            &none,
            &json!({"Results": [{"ErrorCode": 44, "ErrorMessage": quote}]}),
        ),
        (
            ("Produce", 9),
            &json!({"Acks": 1}),
            &json!({"Responses": [{"PartitionResponses": [corrupt]}]}),
        ),
        (("SaslAuthenticate", 1), &json!({"AuthBytes": hex(scram.as_bytes())}), &none),
        (("AlterConfigs", 1), &config(url, format!("https://me:{MARKER}@idp/")), &none),
        (("AlterConfigs", 1), &config(url, format!("https://idp/?key={MARKER}")), &none),
        (("AlterConfigs", 1), &config(url, format!("me:{MARKER}@idp")), &none),
        (
            ("AlterConfigs", 1),
            &config("sasl.kerberos.kinit.cmd", format!("x --password={MARKER}")),
            &none,
        ),
        (
            ("FindCoordinator", 1),
            &none,
            &json!({"ErrorMessage": format!("at http://a:{MARKER}@b")}),
        ),
    ] {
        let mut traffic = connected();
        traffic.exchange(1, "app", api, request, response);
        assert_removed(api.0, &traffic.file());
    }
    let mut traffic = connected();
    traffic.exchange(1, "app", ("AlterConfigs", 1), &config(url, "https://idp/keys".into()), &none);
    assert!(
        decoded(&export(&traffic.file(), "pcap", &["--redact"]).0).contains("https://idp/keys")
    );
}

#[test]
#[ignore = "slow"]
fn requests_inside_a_record_are_not_exported_as_exchanges() {
    let topics = encoded("MetadataRequest", 1, &json!({"Topics": [{"Name": MARKER}]}));
    let requests = (1..12).map(|id| framed(&[b"\0\x03\0\x01\0\0\0", &[id], b"\0\x03app", &topics]));
    let requests = requests.collect::<Vec<_>>().concat();
    let batch = Batch::new(0, 1_700_000_000_000);
    let in_value = batch.record(0, None, Some(&requests), &[]);
    // A header value ends where the request does, so that real requests follow without a break.
    let in_header =
        Batch::new(0, 1_700_000_000_000).record(0, None, None, &[("h", Some(&requests))]);
    for batch in [in_value, in_header] {
        let body = encoded("ProduceRequest", 7, &produce(&batch.bytes()));
        let frame = framed(&[b"\0\0\0\x07\0\0\0\x63\0\x03app", &body]);
        let mut traffic = connected();
        traffic.lose(1, Direction::Request, 200);
        traffic.send(1, Direction::Request, &frame[200..]);
        traffic.exchange(1, "app", ("ListGroups", 0), &json!({}), &json!({}));
        assert!(leaks(traffic.run(&["list"]).stdout));
        assert_removed("nested", &traffic.file());
        let (redacted, stderr) = export(&traffic.file(), "pcap", &["--redact"]);
        assert!(stderr.contains("may lie inside a record"), "{stderr}");
        assert_eq!(summary(&redacted).last().unwrap()["api"], "ListGroups");
    }
}

#[test]
#[ignore = "slow"]
fn a_wrong_batch_length_exposes_no_record_data_in_a_segment() {
    let dir = tempfile::tempdir().unwrap();
    let partition = dir.path().join("orders-0");
    fs::create_dir(&partition).unwrap();
    let path = partition.join("00000000000000000000.log");
    let good = batch().bytes();
    for deficit in (1..60).step_by(sweep::size(9, 3)) {
        let mut damaged = good.clone();
        damaged[8..12].copy_from_slice(&(good.len() as u32 - 12 - deficit).to_be_bytes());
        fs::write(&path, [&good[..], &damaged, &good].concat()).unwrap();
        for (input, format) in [(&partition, "markdown"), (&partition, "json"), (&path, "markdown")]
        {
            let input = input.to_str().unwrap();
            let run = kafscope(&["export", input, "--redact", "--format", format], "");
            assert!(run.stdout.contains("trace") && !leaks(&run.stdout), "{deficit} {format}");
        }
    }
}

#[test]
fn other_protocols_keep_only_their_signature() {
    let mut traffic = connected();
    let http = format!("GET /{MARKER} HTTP/1.1\r\n\r\n");
    traffic.send(2, Direction::Request, http.as_bytes());
    let random = MARKER.repeat(2);
    let hello = [b"\x16\x03\x01\0\x2a\x01\0\0\x26\x03\x03", random.as_bytes(), &[0; 4]].concat();
    traffic.send(3, Direction::Request, &hello);
    traffic.send(3, Direction::Response, b"\x15\x03\x03\0\x02\x02\x28");
    let (redacted, stderr) = export(&traffic.file(), "pcap", &["--redact"]);
    assert!(!leaks(&redacted) && !stderr.contains("warning"), "{stderr}");
    let findings = raised(&redacted);
    assert_eq!(findings, raised(&traffic.file()));
    assert!(findings.iter().any(|[_, kind, _]| kind == "tls"), "{findings:?}");
    assert!(kafscope(&["check", "-"], &redacted).stdout.contains("HTTP from"));
}

#[test]
fn an_excerpt_keeps_the_metadata_that_names_its_topics() {
    let original = fs::read("samples/cluster.pcap.zst").unwrap();
    let (excerpt, stderr) =
        export(&original, "pcap", &["--redact", "--filter", "api == 'Produce'"]);
    assert!(stderr.contains("to name the topics"), "{stderr}");
    let topics = |capture: &[u8]| -> Vec<Json> {
        let rows = summary(capture).into_iter().filter(|row| row["api"] == "Produce");
        rows.map(|row| row["topics"].clone()).collect()
    };
    assert_eq!(topics(&excerpt), topics(&original));
    assert!(topics(&excerpt).contains(&json!(["orders"])));
}

#[test]
fn names_become_neither_links_nor_formulas() {
    for name in ["https://example.invalid/login", "WWW.example.invalid", "see www.example.invalid"]
    {
        let mut traffic = connected();
        traffic.exchange(2, name, ("ApiVersions", 0), &json!({}), &json!({}));
        let page = String::from_utf8(export(&traffic.file(), "markdown", &[]).0).unwrap();
        assert!(page.contains(&format!("| `{name}` |")), "{page}");
    }
    for (text, cell) in [
        ("x;=2+2;", "\"x;'=2+2;\""),
        ("=1;@a; -1", "\"'=1;'@a;' -1\""),
        ("x;\"=1", "\"x;'\"\"=1\""),
        ("a;b", "\"a;b\""),
    ] {
        assert_eq!(csv_text(text), cell);
    }
}
