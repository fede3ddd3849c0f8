//! Topics that a capture identifies only by id.

use std::fs;

use serde_json::{Value as Json, json};

use super::{ORDERS, metadata};
use crate::support::{capture_builder::Traffic, filter::lines, program::kafscope, pty::Terminal};

const CAPTURE: &str = "tests/data/topic-ids/midstream.pcap.gz";
const DESCRIBE: &str = "tests/data/topic-ids/describe.txt";
const LOGS: &str = "tests/data/topic-ids/logs";
const ID: &str = "ROFnlWVnTaeORgWhFqj3kg";
const ORDERS_ID: &str = "Hx4dHBsaGRgXFhUUExIREA";

fn n_produce(topic: &str, options: &[&str]) -> usize {
    let filter = format!("api == 'Produce' && topics == ['{topic}']");
    lines(&[&["list", CAPTURE, "--json", "--filter", &filter], options].concat()).len()
}

#[test]
#[ignore = "slow"]
fn data_formats_have_the_id_until_the_name_is_supplied() {
    assert_eq!(n_produce(ID, &[]), 39);
    for command in [
        "list --json",
        "records --json",
        "records --csv",
        "stats --by topic --json",
        "stats --by partition --json",
        "export --format csv",
    ] {
        let mut args: Vec<&str> =
            command.split(' ').chain([CAPTURE, "--filter", "api == 'Produce'"]).collect();
        let run = kafscope(&args, "");
        assert!(run.stdout.contains(ID), "{command}: {}", run.stderr);
        assert!(run.stderr.contains("1 topic id is unresolved"), "{command}");
        args.extend(["--topic-ids", DESCRIBE]);
        let run = kafscope(&args, "");
        assert!(run.stdout.contains("orders1") && !run.stdout.contains(ID), "{command}");
        assert!(!run.stderr.contains("unresolved"), "{command}");
    }
}

#[test]
#[ignore = "slow"]
fn a_topic_filter_warns_of_unresolved_ids() {
    let not_inferable = "tests/data/applications/streams-midstream.pcap.zst";
    for command in ["list", "stats", "check"] {
        let run = kafscope(&[command, not_inferable, "--filter", "'logins' in topics"], "");
        assert!(run.stderr.contains("exchanges; filter by the id"), "{command}: {}", run.stderr);
        let run = kafscope(&[command, CAPTURE, "--filter", "'orders1' in topics"], "");
        assert!(run.stderr.contains(&format!("{ID} is inferred to be")), "{}", run.stderr);
        assert!(!run.stderr.contains("filter by the id"), "{command}: {}", run.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn names_come_from_describe_output_or_a_log_directory() {
    let logs = tempfile::tempdir().unwrap();
    let at = |name: &str| logs.path().join(name).to_str().unwrap().to_owned();
    for dir in ["orders1-2", "being-created-0", "lost+found"] {
        fs::create_dir(at(dir)).unwrap();
    }
    let file = at("orders1-2/partition.metadata");
    fs::write(&file, format!("version: 0\ntopic_id: {ID}")).unwrap();
    let text = format!("\u{feff}{}", fs::read_to_string(DESCRIBE).unwrap());
    let utf16: Vec<u8> =
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(at("utf16.txt"), utf16).unwrap();
    for source in [DESCRIBE, LOGS, &at(""), &at("orders1-2"), &file, &at("utf16.txt")] {
        assert_eq!(n_produce("orders1", &["--topic-ids", source]), 39, "{source}");
    }
    fs::write(&file, "version: 0\ntopic_id: x").unwrap();
    for (source, expected) in [
        (&*at(""), "partition.metadata: \"x\" is not a topic id"),
        (&at("lost+found"), "log.dirs"),
        (&at("missing"), "missing: No such file"),
        (CAPTURE, "not a text file"),
    ] {
        let run = kafscope(&["list", CAPTURE, "--topic-ids", source], "");
        assert_eq!((run.status, &*run.stdout), (2, ""));
        assert!(run.stderr.contains(expected), "{}", run.stderr);
    }
}

/// Exchanges that each refer to one topic by id.
fn by_id() -> Traffic {
    let mut traffic = Traffic::new();
    let topic = |field: &str| json!({field: [{"TopicId": ORDERS}]});
    for (api, request, response) in [
        (
            ("Produce", 13),
            json!({"Acks": 1, "TopicData": [{"TopicId": ORDERS}]}),
            topic("Responses"),
        ),
        (("Fetch", 17), json!({"SessionId": 5, "SessionEpoch": 2}), topic("Responses")),
        (("Fetch", 17), topic("ForgottenTopicsData"), json!({})),
        (("ShareFetch", 1), json!({}), topic("Responses")),
        (("ShareAcknowledge", 1), topic("Topics"), json!({})),
        (("OffsetCommit", 10), topic("Topics"), topic("Topics")),
    ] {
        traffic.exchange(1, "c", api, &request, &response);
    }
    traffic
}

fn name_orders(traffic: &mut Traffic) {
    let response = metadata(1, "kafka-1", ORDERS, "orders");
    traffic.exchange(2, "c", ("Metadata", 12), &json!({"Topics": null}), &response);
}

#[test]
fn a_later_name_applies_to_earlier_exchanges() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let topics = |traffic: &Traffic| -> Vec<Json> {
        fs::write(&file, traffic.file()).unwrap();
        let lines = lines(&["list", "--json", file.path().to_str().unwrap()]);
        lines.iter().map(|line| line["topics"].clone()).collect()
    };
    let mut traffic = by_id();
    assert_eq!(topics(&traffic), vec![json!([ORDERS_ID]); 6]);
    name_orders(&mut traffic);
    assert_eq!(topics(&traffic), vec![json!(["orders"]); 7]);
}

#[test]
#[ignore = "slow"]
fn a_large_file_is_read_until_the_name_is_found() {
    let mut traffic = by_id();
    let mut bytes = traffic.file();
    let before_name = bytes.len();
    // 76 MB of other packets: smaller files are always indexed completely.
    let mut packet =
        [(traffic.now / 1_000_000 + 1) as u32, 0, 60, 60].map(u32::to_le_bytes).concat();
    packet.resize(16 + 60, 0);
    bytes.extend(packet.repeat(1_000_000));
    traffic.wait(2_000_000);
    name_orders(&mut traffic);
    bytes.extend(&traffic.file()[before_name..]);
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, bytes).unwrap();
    let path = file.path().to_str().unwrap();
    for args in [
        &["show", path, "1"][..],
        &["list", path, "--limit", "1"],
        &["list", path, "--limit", "1", "--filter", "'orders' in topics"],
    ] {
        let run = kafscope(args, "");
        assert!(run.stdout.contains("Produce") && run.stdout.contains("orders"), "{args:?}");
        assert!(!run.stderr.contains("unresolved"), "{args:?}");
    }
}

#[test]
#[ignore = "slow"]
fn the_tui_reapplies_a_topic_filter_when_the_name_arrives() {
    use std::io::Write;

    let mut traffic = by_id();
    let mut file = tempfile::NamedTempFile::new().unwrap();
    let before_name = traffic.file();
    file.write_all(&before_name).unwrap();
    let mut terminal = Terminal::start(&["--follow", file.path().to_str().unwrap()], 200, 50);
    terminal.wait_for("6 exchanges, 1 remark");
    terminal.wait_for(ORDERS_ID);
    terminal.send("f'orders' in topics\r");
    terminal.wait_for("shows all; 1 topic id is unresolved");
    name_orders(&mut traffic);
    file.write_all(&traffic.file()[before_name.len()..]).unwrap();
    terminal.wait_for("OffsetCommit");
    terminal.send("q");
    assert!(terminal.end().success());
}

#[test]
#[ignore = "slow"]
fn a_live_topic_filter_warns_before_the_input_ends() {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, by_id().file()).unwrap();
    let path = file.path().to_str().unwrap();
    let mut terminal =
        Terminal::start(&["list", "--follow", path, "--filter", "'orders' in topics"], 200, 50);
    assert!(terminal.wait_for(ORDERS_ID).contains("known only by the id"));
    terminal.send("\x03");
    terminal.wait_for("6 of 6 exchanges");
}
