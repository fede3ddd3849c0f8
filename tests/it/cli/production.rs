//! The commands on a recording with long names, many partitions and a start in mid-stream.

use std::collections::BTreeSet;

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines, values},
    chromium::observations,
    program::{Run, kafscope},
    pty::Terminal,
    tui_shop::{hex, orders},
};

const SAMPLE: &str = "samples/production.pcap.zst";

/// A topic that is committed by its name, and fetched and produced by an id that no Metadata explains.
const TOPIC: &str = "prod.eu-west-1.payments.captures.v2";
const TOPIC_ID: &str = "GX7cP8k6TMGhSvrZRRZmfA";

fn run(command: &str, args: &[&str]) -> Run {
    kafscope(&[&[command, SAMPLE], args].concat(), "")
}

fn json_of(command: &str, args: &[&str]) -> Vec<Json> {
    lines(&run(command, &[args, &["--json"]].concat()))
}

fn on_terminal(command: &str, columns: u16) -> String {
    let line = format!("kafscope {command} 2>/dev/null; echo; echo status $?");
    Terminal::shell(&line, columns, 1000).wait_for("\nstatus 0")
}

#[test]
#[ignore = "slow"]
fn an_inferred_topic_has_one_marked_row_in_text_and_two_in_json() {
    let text = run("stats", &["--by", "topic"]).stdout;
    let rows = Vec::from_iter(text.lines().filter(|row| row.contains(&format!("{TOPIC} "))));
    let n_listed = json_of("list", &["--filter", TOPIC]).len();
    assert!(!text.contains(TOPIC_ID), "{text}");
    let [row] = rows[..] else { panic!("{text}") };
    assert_eq!(
        row.split_whitespace().take(3).collect::<Vec<_>>(),
        [TOPIC, "(inferred)", &n_listed.to_string()]
    );
    let rows = json_of("stats", &["--by", "topic", "--filter", TOPIC]);
    let topics = values(&rows, "stats", "topic");
    assert!(topics.contains(&&json!(TOPIC)) && topics.contains(&&json!(TOPIC_ID)), "{topics:?}");
}

#[test]
#[ignore = "slow"]
fn no_text_table_has_an_id_whose_name_is_inferred() {
    for args in [
        &["--by", "partition,offsets,topic-clients", "--all"][..],
        &["--transactions"],
        &["--by", "client"],
    ] {
        let text = run("stats", args).stdout;
        for id in [TOPIC_ID, "reEwiAZSSya051Qpvk2cDA"] {
            assert!(!text.contains(id), "{args:?}\n{text}");
        }
    }
    let producer = |row: &&str| row.trim_start().starts_with("producer-settlement");
    let report = run("check", &["--all"]).stdout;
    let activity = report.lines().find(producer).unwrap();
    assert!(activity.contains("records to prod.eu-west-1.payments.settlement-instr"), "{activity}");
}

#[test]
#[ignore = "slow"]
fn a_filter_selects_the_same_exchanges_in_every_command() {
    for filter in [TOPIC.to_owned(), format!("'{TOPIC}' in topics"), format!("{TOPIC}-7")] {
        let args = ["--filter", filter.as_str()];
        let numbers = Vec::from_iter(json_of("list", &args).iter().map(|row| row["n"].clone()));
        let n_listed = numbers.len();
        assert!(n_listed > 3, "{filter}");
        assert_eq!(json_of("stats", &args)[0]["exchanges"], n_listed, "{filter}");
        let csv = run("export", &[&args[..], &["--format", "csv"]].concat()).stdout;
        assert_eq!(csv.lines().count(), 1 + n_listed, "{filter}");
        let findings = |filter: &str| json_of("check", &["--all", "--filter", filter]);
        assert_eq!(findings(&filter), findings(&format!("n in {}", json!(numbers))), "{filter}");
    }
}

#[test]
#[ignore = "slow"]
fn a_partition_is_a_filter_unless_it_is_a_name() {
    let mut traffic = Traffic::new();
    let batch = hex(&orders(0, 0..1).bytes());
    for (topic, index) in [("orders", 3), ("orders", 37), ("orders", 964), ("orders-964", 0)] {
        let partition = json!({"Index": index, "Records": batch});
        let request =
            json!({"Acks": 1, "TopicData": [{"Name": topic, "PartitionData": [partition]}]});
        traffic.exchange(1, "app", ("Produce", 9), &request, &json!({}));
    }
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, traffic.file()).unwrap();
    let numbers = |command, member: &str, word| {
        let rows = lines(&kafscope(
            &[command, file.path().to_str().unwrap(), "--json", "--filter", word],
            "",
        ));
        Vec::from_iter(rows.iter().map(|row| row[member].as_u64().unwrap()))
    };
    for (word, expected) in [
        ("orders-3", vec![1]),
        ("orders-37", vec![2]),
        ("orders-964", vec![4]),
        ("orders-5", vec![]),
    ] {
        assert_eq!(numbers("list", "n", word), expected, "{word}");
        assert_eq!(numbers("records", "exchange", word), expected, "{word}");
    }
}

#[test]
#[ignore = "slow"]
fn an_unknown_word_gets_the_names_that_contain_it() {
    for (word, offered) in [
        ("dlq", "try: prod.eu-west-1.payments.captures.v2.dlq"),
        ("ledger-writer", "did you mean consumer-prod.payments.ledger-writer.authorizations-1, "),
        ("authoriza…v1-7", "try: prod.eu-west-1.payments.authorizations.v1-7"),
        ("latncy", "unknown variable latncy"),
    ] {
        let run = run("list", &["--filter", word]);
        assert!(run.status == 2 && run.stderr.contains(offered), "{word}: {}", run.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn tables_fit_a_terminal_with_distinct_labels() {
    let is_row = |line: &str| line.trim_start().contains("  ");
    for by in ["topic", "client", "group", "partition", "offsets", "topic-clients --all"] {
        let piped = run("stats", &[vec!["--by"], by.split(' ').collect()].concat()).stdout;
        assert!(!piped.replace("… and", "").contains('…'), "{piped}");
        let wide = on_terminal(&format!("stats {SAMPLE} --by {by} --wide"), 400);
        let n_rows = wide.lines().skip_while(|it| !is_row(it)).take_while(|it| is_row(it)).count();
        let n_labels = |text: &str| {
            let rows = text.lines().skip_while(|line| !is_row(line)).take(n_rows);
            BTreeSet::from_iter(rows.filter_map(|row| row.split_whitespace().next())).len()
        };
        assert!(n_labels(&wide) > 5, "{wide}");
        for columns in [80, 120] {
            let fitted = on_terminal(&format!("stats {SAMPLE} --by {by}"), columns);
            assert!(fitted.lines().all(|row| row.chars().count() <= columns.into()), "{fitted}");
            assert!(by == "client" || n_labels(&fitted) == n_labels(&wide), "{fitted}");
        }
    }
}

#[test]
fn a_printed_tree_has_whole_strings() {
    let member = "consumer-prod.payments.ledger-writer.authorizations-".repeat(4);
    let values = json!({"GroupId": "g", "MemberId": member});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("Heartbeat", 4), &values, &json!({}));
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, traffic.file()).unwrap();
    assert!(traffic.run(&["show", "--filter", "true"]).stdout.contains(&member));
    let screen = on_terminal(&format!("show {} 1 --only tree", file.path().display()), 80);
    let joined = String::from_iter(screen.lines().map(|row| row.trim_start_matches(['|', ' '])));
    assert!(joined.contains(&format!("\"{member}\"")), "{screen}");
}

#[test]
#[ignore = "slow"]
fn the_list_of_an_html_export_fits_1366_pixels() {
    let page = run("export", &["--format", "html", "--filter", "n < 150"]).stdout;
    let harness = r#"
<script>
document.body.style.width = "1366px";
const list = document.querySelector(".exchanges .scroll");
const headings = [...list.querySelectorAll("th")].filter((it) => it.offsetWidth > 0);
document.body.dataset.seen = [list.scrollWidth <= list.clientWidth, headings.pop().textContent].join(" | ");
</script>
"#;
    if let Some(seen) = observations(&page, harness) {
        assert_eq!(seen, ["true", "info"]);
    }
}
