//! `diff` of two captures: how it pairs their exchanges, and states their differences.

use std::{collections::BTreeMap, fs, path::Path};

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    program::{Run, kafscope},
    random::Random,
    sweep::property,
};

const SAMPLE: &str = "samples/cluster.pcap.zst";
const CREATE: (&str, i16) = ("CreateTopics", 7);

fn diff(captures: [&Traffic; 2], args: &[&str]) -> Run {
    let directory = tempfile::tempdir().unwrap();
    let paths = ["a.pcap", "b.pcap"].map(|name| directory.path().join(name));
    paths.iter().zip(captures).for_each(|(path, it)| fs::write(path, it.file()).unwrap());
    kafscope(&[&["diff"], &paths.each_ref().map(|it| it.to_str().unwrap())[..], args].concat(), "")
}

fn create(traffic: &mut Traffic, host: u8, client: &str, name: &str, result: Json) {
    let mut result = result;
    result["Name"] = name.into();
    let (request, response) = (json!({"Topics": [{"Name": name}]}), json!({"Topics": [result]}));
    traffic.exchange(host, client, CREATE, &request, &response);
}

#[test]
fn exactly_the_changed_messages_differ() {
    let (directory, mut random) = (tempfile::tempdir().unwrap(), Random(3));
    for _ in 0..4 {
        let is_changed = [(); 12].map(|()| random.below(3) == 0);
        let [from, to] = [("from.pcap", 100), ("to.pcap", 200)].map(|(name, timeout)| {
            let mut traffic = Traffic::new();
            for is_changed in is_changed {
                let request = json!({"TimeoutMs": if is_changed { timeout } else { 7 }});
                traffic.exchange(1, "app", ("DeleteTopics", 1), &request, &json!({}));
            }
            let path = directory.path().join(name);
            fs::write(&path, traffic.file()).unwrap();
            path.to_str().unwrap().to_owned()
        });
        let expected = match is_changed.into_iter().filter(|&it| it).count() {
            0 => "none of 24 messages differ".to_owned(),
            n => format!("{n} of 24 messages differ"),
        };
        assert_eq!(kafscope(&["diff", &from, &to], "").stdout.lines().last(), Some(&*expected));
    }
}

/// By client id and API, the exchanges that `diff` of the sample and `part` finds without a counterpart.
fn unpaired(listed: &[Json], part: &Path) -> BTreeMap<String, usize> {
    let found = lines(&kafscope(&["diff", SAMPLE, part.to_str().unwrap(), "--json"], ""));
    let mut counts = BTreeMap::new();
    for line in found {
        assert_eq!(line["type"], "alone", "{line}");
        let name = line["message"].as_str().unwrap().strip_prefix(SAMPLE).unwrap();
        let n: usize = name.split([':', ' ']).nth(3).unwrap().parse().unwrap();
        let row = &listed[n - 1];
        let count = counts.entry(format!("{} {}", row["client_id"], row["api"])).or_default();
        *count += usize::from(name.ends_with("request"));
    }
    counts
}

fn removed_exchanges_are_reported_by_client_and_api_and_nothing_else_differs(n_rounds: usize) {
    let (directory, mut random) = (tempfile::tempdir().unwrap(), Random(176));
    let listed = lines(&kafscope(&["list", SAMPLE, "--json", "--sort", "n"], ""));
    for round in 0..n_rounds {
        let client = &listed[random.below(listed.len())]["client_id"];
        let removed = Vec::from_iter(listed.iter().filter(|row| {
            if round % 2 == 0 { row["client_id"] == *client } else { random.below(5) == 0 }
        }));
        let numbers = Json::from_iter(removed.iter().map(|row| row["n"].clone()));
        let part = directory.path().join(format!("{round}.pcap"));
        let filter = format!("!(n in {numbers})");
        let args = ["export", SAMPLE, "--filter", &filter, "-o", part.to_str().unwrap()];
        assert_eq!(kafscope(&args, "").status, 0);
        let mut expected = BTreeMap::new();
        for row in removed {
            *expected.entry(format!("{} {}", row["client_id"], row["api"])).or_default() += 1;
        }
        // Exchanges that are taken out of a connection leave gaps, as if their packets were dropped.
        let found = unpaired(&listed, &part);
        assert!(found.iter().all(|(key, n)| expected.get(key) == Some(n)), "round {round}");
        let n_undecided = expected.values().sum::<usize>() - found.values().sum::<usize>();
        assert_eq!(n_undecided == 0, round % 2 == 0, "round {round}");
        let report = kafscope(&["diff", SAMPLE, part.to_str().unwrap()], "").stdout;
        let note = format!("not compared: {n_undecided} exchanges whose counterpart");
        assert_eq!(report.replace('\n', " ").contains(&note), n_undecided > 0, "{report}");
    }
}

property!(removed_exchanges_are_reported_by_client_and_api_and_nothing_else_differs, quick: 2, slow: 6);

#[test]
fn one_extra_request_shifts_nothing_and_clients_keep_to_themselves() {
    let mut random = Random(7);
    for _ in 0..6 {
        let extra_at = random.below(8);
        let [first, second] = [false, true].map(|is_second| {
            let mut traffic = Traffic::new();
            // The clients take other turns, on other hosts, and one has a generated id.
            let mut clients = [(1, "a"), (2, "b"), (3, if is_second { "job-7" } else { "job-9" })];
            clients.rotate_left(usize::from(is_second));
            for (host, client) in clients {
                for nth in 0..8 {
                    if is_second && client == "a" && nth == extra_at {
                        create(&mut traffic, host + 9, client, "extra", json!({}));
                    }
                    let (host, name) = (host + 9 * u8::from(is_second), format!("t{host}-{nth}"));
                    create(&mut traffic, host, client, &name, json!({"NumPartitions": nth}));
                }
            }
            traffic
        });
        let text = diff(
            [&first, &second],
            &["--only", "messages", "--ignore", "client_id", "--ignore", "correlation_id"],
        )
        .stdout;
        assert!(
            text.contains("  + a: 1 CreateTopics\n") && text.ends_with("2 of 50 messages differ\n"),
            "{text}"
        );
    }
}

#[test]
fn each_difference_is_stated_once_and_error_codes_come_first() {
    let [first, second] = [1, 2].map(|run| {
        let mut traffic = Traffic::new();
        for nth in 0..50 {
            let code = if run == 2 && nth == 40 { 17 } else { 0 };
            let id = format!("00000000-0000-0000-0000-0000000000{run}{}", nth % 10);
            let result = json!({"NumPartitions": run, "ErrorCode": code, "TopicId": id});
            create(&mut traffic, 1, "admin", &format!("t{nth}"), result);
        }
        traffic
    });
    let run = diff([&first, &second], &["--only", "messages"]);
    let expected = [
        "messages: - is only in the first capture, and + only in the second",
        "error codes",
        "  ~ CreateTopics response Topics[].ErrorCode, once, in exchanges 41 and 41: 0 -> 17 \
         (INVALID_TOPIC_EXCEPTION) for Name \"t40\"",
        "values",
        "  ~ CreateTopics response Topics[].NumPartitions, 50 times, first in exchanges 1 and 1: 1 -> 2 \
         for Name \"t0\"",
        "50 values of a kind that differs in every run: TopicId; --all lists them",
        "50 of 100 messages differ",
    ];
    assert_eq!((Vec::from_iter(run.stdout.lines()), run.status), (expected.into(), 1));
    let all = diff([&first, &second], &["--all"]).stdout;
    assert_eq!(all.matches("NumPartitions  1 -> 2").count(), 50);
    assert!(all.contains("+ INVALID_TOPIC_EXCEPTION: 1 response to CreateTopics"), "{all}");
}

#[test]
fn each_part_has_at_most_40_lines_and_counts_the_rest() {
    let [first, second] = ["old", "new"].map(|name| {
        let mut traffic = Traffic::new();
        for (host, letter) in (1..).zip('a'..='z') {
            let api = if name == "old" { ("Metadata", 9) } else { ("ListGroups", 3) };
            traffic.exchange(host, &format!("{name}-{letter}"), api, &json!({}), &json!({}));
        }
        traffic
    });
    for part in ["traffic", "messages"] {
        let text = diff([&first, &second], &["--only", part]).stdout;
        let n_listed =
            text.lines().filter(|line| line.starts_with("  +") || line.starts_with("  -")).count();
        assert_eq!(text.lines().count(), 40, "{text}");
        assert!(text.contains(&format!("and {} more; --all lists them", 52 - n_listed)), "{text}");
    }
    let all = diff([&first, &second], &["--only", "traffic", "--all"]).stdout;
    assert_eq!(all.matches(" exchange, only ").count(), 52);
}

#[test]
fn a_filter_applies_to_both_captures_and_the_status_follows_the_part() {
    let [first, second] = [1, 2].map(|run| {
        let mut traffic = Traffic::new();
        create(&mut traffic, 1, "same", "a", json!({}));
        create(&mut traffic, 2, "other", "b", json!({"NumPartitions": run}));
        traffic
    });
    let status = |args: &[&str]| diff([&first, &second], args).status;
    assert_eq!(
        [status(&[]), status(&["--filter", "same"]), status(&["--only", "traffic"])],
        [1, 0, 0]
    );
    assert_eq!(status(&["--only", "traffic", "--filter", "api == 'Fetch'"]), 2);
    assert!(
        lines(&diff([&first, &second], &["--json"])).iter().all(|it| it["type"] == "difference")
    );
}

#[test]
fn writes_are_paired_by_their_partitions() {
    let [first, second] = [(100, &[2, 0][..]), (200, &[1, 2, 0])].map(|(timeout, partitions)| {
        let mut traffic = Traffic::new();
        for index in partitions {
            let topic = json!({"Name": "orders", "PartitionData": [{"Index": index}]});
            let request = json!({"Acks": 1, "TimeoutMs": timeout, "TopicData": [topic]});
            traffic.exchange(1, "app", ("Produce", 9), &request, &json!({}));
        }
        traffic
    });
    let found = lines(&diff([&first, &second], &["--json", "--request"]));
    let paths = Json::from_iter(found.iter().map(|line| line["path"].clone()));
    assert_eq!(paths, json!(["TimeoutMs", "TimeoutMs", null]));
}

#[test]
fn an_error_code_has_not_gone_from_a_capture_without_responses() {
    let (mut first, mut second) = (Traffic::new(), Traffic::new());
    for _ in 0..5 {
        create(&mut first, 1, "admin", "a/b", json!({"ErrorCode": 17}));
        second.ask(1, "admin", CREATE, &json!({"Topics": [{"Name": "a/b"}]}));
    }
    let text = diff([&first, &second], &["--only", "traffic"]).stdout;
    assert!(
        text.contains("the side after lacks many responses") && !text.contains("  - "),
        "{text}"
    );
}
