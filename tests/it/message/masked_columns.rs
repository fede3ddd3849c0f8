//! No column or report shows what the tree masks, however a message with a secret is malformed or cut.

use kafscope::internals::{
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

/// Sends a malformed change of configuration with the marker, which the broker accepts.
fn send_accepted(traffic: &mut Traffic, connection: u8, random: &mut Random) {
    let (name, value) = [(CREDENTIAL, MARKER), (MARKER, CREDENTIAL)][random.below(2)];
    let configs = json!([{"Name": name, "Value": value}, {"Name": "retention.ms", "Value": "1"}]);
    let resource_type = [2, 4][random.below(2)];
    let resource = json!({"ResourceType": resource_type, "ResourceName": "1", "Configs": configs});
    let stem = ["AlterConfigs", "IncrementalAlterConfigs"][random.below(2)];
    let version = random.below(2) as i16;
    let mut body = encoded(&format!("{stem}Request"), version, &json!({"Resources": [resource]}));
    if random.below(2) == 0 {
        mutate(&mut body, random);
    }
    body.push(0);
    let results = json!({"Responses": [{"ResourceType": resource_type, "ResourceName": "1"}]});
    let results = encoded(&format!("{stem}Response"), version, &results);
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(stem).unwrap());
    let request = request_frame(catalogue, api, version, 7, Some("app"), &body);
    traffic.send(connection, Direction::Request, &request);
    let response = response_frame(catalogue, api, version, 7, &results);
    traffic.send(connection, Direction::Response, &response);
}

/// A capture with one accepted or otherwise damaged message in each of the `connections`.
fn reported_traffic(seed: u64, connections: &[u8]) -> Traffic {
    let mut traffic = Traffic::new();
    for &connection in connections {
        let mut random = Random(seed << 8 | u64::from(connection));
        traffic.exchange(connection, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        if connection % 2 == 0 {
            send_accepted(&mut traffic, connection, &mut random);
        } else {
            send_damaged(&mut traffic, connection, MARKER, &mut random);
        }
        traffic.wait(1_000_000);
    }
    traffic
}

fn assert_reports_are_masked_like_trees(n_captures: u64, n_connections: u8) {
    for seed in 0..n_captures {
        // A mistake can leave a message valid, which makes its secret an ordinary name.
        let is_masked = |connection: &u8| {
            let traffic = reported_traffic(seed, &[*connection]);
            !leaks(traffic.run(&["show", "--wide", "--filter", "true"]).stdout)
        };
        let masked = Vec::from_iter((1..=n_connections).filter(is_masked));
        assert!(2 * masked.len() > usize::from(n_connections), "{masked:?}");
        let traffic = reported_traffic(seed, &masked);
        for args in [
            &["stats", "--timeline"][..],
            &["stats", "--timeline", "--json"],
            &["stats", "--by", "partition", "--json"],
            &["stats", "--by", "client", "--json"],
            &["stats", "--json"],
            &["check", "--all"],
            &["check", "--all", "--json"],
            &["list", "--json", "--columns", "partitions"],
        ] {
            let run = traffic.run(args);
            assert!(run.status < 2, "{args:?}: {}", run.stderr);
            assert!(!leaks(run.stdout + &run.stderr), "seed {seed}: {args:?}");
        }
        let page = String::from_utf8(export(&traffic.file(), "html", &["--redact"]).0).unwrap();
        assert!(!leaks(&page), "seed {seed}: {:?}", page.lines().find(|line| leaks(line)));
    }
}

#[test]
#[ignore = "slow"]
fn reports_are_masked_like_trees() {
    assert_reports_are_masked_like_trees(1, 8);
}

#[test]
#[ignore = "slow"]
fn reports_of_many_messages_are_masked_like_trees() {
    assert_reports_are_masked_like_trees(sweep::size(3, 20), 60);
}

#[test]
fn the_timeline_names_the_settings_of_a_valid_change() {
    let resource = json!({"ResourceType": 4, "ResourceName": "1"});
    let mut changed = resource.clone();
    changed["Configs"] = json!([{"Name": CREDENTIAL, "Value": MARKER}]);
    let (request, response) = (json!({"Resources": [changed]}), json!({"Responses": [resource]}));
    let mut traffic = connected();
    traffic.exchange(1, "app", ("IncrementalAlterConfigs", 1), &request, &response);
    let timeline = traffic.run(&["stats", "--timeline", "--json"]).stdout;
    assert!(timeline.contains(CREDENTIAL) && !leaks(&timeline), "{timeline}");
}

#[test]
fn a_token_that_fills_a_string_is_masked_whatever_its_user_name() {
    // The first character of these names reads as the length of the others.
    for first in ['1', 'A', 's'] {
        let user = format!("{first}{}", "u".repeat(first as usize));
        let mut traffic = connected();
        let request = json!({"Mechanism": format!("\0{user}\0{MARKER}")});
        traffic.ask(1, "app", ("SaslHandshake", 1), &request);
        assert!(leaks(
            traffic.run(&["show", "--filter", "true", "--wide", "--show-secrets"]).stdout
        ));
        for args in [&["show", "--filter", "true", "--wide"][..], &["list", "--columns", COLUMNS]] {
            assert!(!leaks(traffic.run(args).stdout), "{first} {args:?}");
        }
    }
}

#[test]
fn a_malformed_request_keeps_its_group_unless_it_fits_an_api_with_secrets() {
    let group_of = |body: &[u8]| {
        let (mut traffic, api) = (connected(), ApiKey::parse("Heartbeat").unwrap());
        let request = request_frame(Catalogue::current(), api, 0, 7, Some("app"), body);
        traffic.send(1, Direction::Request, &request);
        traffic.json(&["list", "--columns", "group"])[1]["group"].clone()
    };
    assert_eq!(group_of(b"\0\x07billing\0\x09m"), json!(["billing"]));
    let token =
        encoded("SaslAuthenticateRequest", 0, &json!({"AuthBytes": hex(MARKER.as_bytes())}));
    assert_eq!(group_of(&token), json!([]));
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
#[ignore = "slow"]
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
