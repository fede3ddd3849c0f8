//! No column shows what the tree masks, however a message with a secret is malformed or cut.

use kafscope::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{SegmentKind, Traffic, lines},
    payload::{encoded, hex, plan},
    planted_secrets::{DOCUMENT_FORMATS, MARKER, connected, export, framed, leaks},
    random::Random,
    sweep,
};

const COLUMNS: &str = "n,client_id,topics,group,transactional_id,errors,info";
const CREDENTIAL: &str = "ssl.key.password";

/// The name, version and values of a message with `secret`.
fn message(secret: &str, random: &mut Random) -> (&'static str, i16, Json) {
    let configs = json!([
        {"Name": "retention.ms", "Value": "1000"},
        {"Name": CREDENTIAL, "Value": secret},
        {"Name": "a.b", "Value": "c"},
    ]);
    let topics = json!({"Topics": [{"Name": "t", "Configs": configs}, {"Name": "u"}]});
    let resources = json!([{"ResourceType": 32, "ResourceName": "1", "Configs": configs}]);
    let token = json!({"AuthBytes": hex(format!("\0alice\0{secret}").as_bytes())});
    let (name, versions, values) = match random.below(8) {
        0..3 => ("CreateTopicsRequest", 2..8, topics),
        3 => ("CreateTopicsResponse", 5..8, topics),
        4 => ("AlterConfigsRequest", 0..3, json!({"Resources": resources})),
        5 => ("IncrementalAlterConfigsRequest", 0..2, json!({"Resources": resources})),
        6 => ("DescribeConfigsResponse", 1..5, json!({"Results": resources})),
        _ => ("SaslAuthenticateRequest", 0..3, token),
    };
    (name, versions.start + random.below(versions.len()) as i16, values)
}

/// Inserts, removes or replaces a few bytes.
fn mutate(body: &mut Vec<u8>, random: &mut Random) {
    let at = random.below(body.len());
    let end = (at + random.below(3)).min(body.len());
    let new = match random.below(4) {
        0 => Vec::new(),
        1 => vec![0; 1 + random.below(2)],
        _ => vec![random.below(48) as u8],
    };
    body.splice(at..end, new);
}

/// Sends a malformed message with `secret`. One in three is also cut, as by a snap length.
fn send_damaged(traffic: &mut Traffic, connection: u8, secret: &str, random: &mut Random) {
    let (name, version, values) = message(secret, random);
    let (catalogue, mut api) = (Catalogue::current(), plan(name, version).api().unwrap());
    let mut body = encoded(name, version, &values);
    for _ in 0..1 + random.below(2) {
        mutate(&mut body, random);
    }
    let (direction, frame) = match name.strip_suffix("Response") {
        None => {
            if random.below(8) == 0 {
                api = ApiKey([3, 10, 13, 15, 20, 22][random.below(6)]);
            }
            (Direction::Request, request_frame(catalogue, api, version, 7, Some("app"), &body))
        }
        Some(stem) => {
            let asked = encoded(&format!("{stem}Request"), version, &json!({}));
            let request = request_frame(catalogue, api, version, 7, Some("app"), &asked);
            traffic.send(connection, Direction::Request, &request);
            (Direction::Response, response_frame(catalogue, api, version, 7, &body))
        }
    };
    let n_cut = if random.below(3) == 0 { 1 + random.below(body.len().min(30)) } else { 0 };
    traffic.send(connection, direction, &frame[..frame.len() - n_cut]);
    traffic.lose(connection, direction, n_cut as u32);
    traffic.close(connection, direction, SegmentKind::Fin);
}

/// A capture with one damaged message in each connection.
fn damaged_traffic(random: &mut Random) -> Traffic {
    let mut traffic = Traffic::new();
    for connection in 1..=250 {
        traffic.exchange(connection, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        // A mistake can leave one message valid, which makes its secret an ordinary name.
        let secret = format!("{MARKER}{connection}{}", &MARKER[..random.below(MARKER.len())]);
        send_damaged(&mut traffic, connection, &secret, random);
    }
    traffic
}

fn assert_columns_are_masked_like_trees(n_captures: usize) {
    let mut random = Random(1);
    let mut n_masked = 0;
    for _ in 0..n_captures {
        let traffic = damaged_traffic(&mut random);
        let csv = traffic.run(&["export", "--format", "csv", "--columns", COLUMNS]).stdout;
        assert!(csv.lines().count() > 400);
        n_masked += csv.lines().filter(|row| row.contains("***")).count();
        let leaking = csv.lines().filter(|row| row.contains(&MARKER[..4]));
        for row in leaking {
            let n = row.split(',').next().unwrap();
            let filter = format!("n == {n}");
            let shown = traffic.run(&["show", "--json", "--tree", "--filter", &filter]);
            assert!(lines(&shown).iter().any(|line| leaks(line.to_string())), "{row}");
        }
    }
    assert!(n_masked >= n_captures, "{n_masked}");
}

#[test]
fn columns_are_masked_like_trees() {
    assert_columns_are_masked_like_trees(1);
}

#[test]
#[ignore = "slow"]
fn columns_of_many_messages_are_masked_like_trees() {
    assert_columns_are_masked_like_trees(sweep::size(12, 120));
}

/// CreateTopics 5 with an int16 as the length of each name, which turns the password into a topic.
fn create_topics_with_int16_names() -> Vec<u8> {
    let configs = [("retention.ms", "1000"), (CREDENTIAL, &MARKER[..14]), ("a.b", "c")];
    let configs =
        Vec::from_iter(configs.map(|(name, value)| json!({"Name": name, "Value": value})));
    let first = json!({"Name": "t", "NumPartitions": 1, "Configs": configs});
    let body = encoded("CreateTopicsRequest", 5, &json!({"Topics": [first, {"Name": "u"}]}));
    let body = regex::bytes::Regex::new("\x02([tu])\0").unwrap().replace_all(&body, b"\0\x01$1\0");
    framed(&[&[0, 19, 0, 5, 0, 0, 0, 7, 0xff, 0xff, 0], &body])
}

#[test]
fn no_export_has_a_password_that_was_read_as_a_topic() {
    for n_cut in [0, 3] {
        let mut traffic = connected();
        traffic.n_cut = n_cut;
        traffic.send(1, Direction::Request, &create_topics_with_int16_names());
        for flags in [&[][..], &["--redact"]] {
            for format in DOCUMENT_FORMATS {
                let columns = ["--columns", COLUMNS];
                let columns = if format == "csv" { &columns[..] } else { &[] };
                let (file, _) = export(&traffic.file(), format, &[flags, columns].concat());
                assert!(!leaks(file), "{format} {flags:?}, {n_cut} bytes cut");
            }
        }
    }
}

#[test]
fn redaction_removes_from_columns_what_it_removes_from_the_tree() {
    let url = format!("https://alice:{MARKER}@example.org");
    let mut traffic = connected();
    let request = json!({"GroupId": url, "Members": [{"MemberId": "m", "Reason": url}]});
    traffic.exchange(1, "app", ("LeaveGroup", 5), &request, &json!({}));
    let csv = |flags: &[&str]| {
        export(&traffic.file(), "csv", &[flags, &["--columns", COLUMNS]].concat()).0
    };
    assert!(leaks(csv(&[])));
    assert!(!leaks(csv(&["--redact"])));
}
