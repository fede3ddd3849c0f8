//! A bare word at a filter prompt or in `--filter` stands for every kind of name that it is in the capture.

use std::process::Command;

use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    payload::hex,
    program::kafscope,
    pty::Terminal,
    random::Random,
    sound_answers::acknowledgement,
    sweep::property,
    tui_shop::{fetch, orders, produce, shop},
    tui_tree::Tui,
};

fn commit(traffic: &mut Traffic, connection: u8, client: &str, group: &str) {
    let partition = json!({"PartitionIndex": 2, "CommittedOffset": 1});
    let topics = json!([{"Name": "orders", "Partitions": [partition]}]);
    let request = json!({"GroupId": group, "Topics": topics});
    let response = json!({"Topics": [{"Name": "orders", "Partitions": [{"PartitionIndex": 2}]}]});
    traffic.exchange(connection, client, ("OffsetCommit", 8), &request, &response);
}

/// The numbers in the first column of the list on `tab`, once it is filtered by `word`.
fn listed(traffic: &Traffic, tab: &str, word: &str) -> Vec<usize> {
    let mut tui = Tui::open(traffic, 200, 80);
    tui.press(tab).session.enter("f", word);
    let text = tui.text();
    assert!(text.contains(", filter "), "{text}");
    let rows = text.lines().skip(4);
    rows.map_while(|row| row.split_whitespace().next()?.parse().ok()).collect()
}

/// Runs a command on `traffic`, which is read from a file.
fn run(traffic: &Traffic, command: &str, args: &[&str]) -> crate::support::program::Run {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, traffic.file()).unwrap();
    kafscope(&[&[command, file.path().to_str().unwrap()], args].concat(), "")
}

/// The numbers that `list --filter word` prints.
fn printed(traffic: &Traffic, word: &str) -> Vec<usize> {
    let stdout = run(traffic, "list", &["--filter", word, "--columns", "n"]).stdout;
    stdout.lines().filter_map(|row| row.trim().parse().ok()).collect()
}

#[test]
#[ignore = "slow"]
fn a_name_selects_its_topic_client_and_group_with_its_fetches() {
    const NAMES: [&str; 4] = ["orders", "billing", "a b", "42"];
    let mut random = Random(5);
    for _ in 0..6 {
        let (mut traffic, batch) = (Traffic::new(), orders(0, 0..1).bytes());
        produce(&mut traffic, 9, &batch, 0, 0);
        // The names of each exchange, and whether it has a record.
        let mut exchanges = vec![(vec!["orders"], true)];
        for (connection, client) in (2..).zip(NAMES) {
            let group = NAMES[random.below(NAMES.len())];
            commit(&mut traffic, connection, client, group);
            fetch(&mut traffic, connection, client, &batch);
            exchanges
                .extend([false, true].map(|is_fetch| (vec!["orders", client, group], is_fetch)));
        }
        for word in NAMES {
            let named = (1..).zip(&exchanges).filter(|(_, (names, _))| names.contains(&word));
            let all: Vec<usize> = named.clone().map(|(n, _)| n).collect();
            assert_eq!(listed(&traffic, "1", word), all, "{word} in {exchanges:?}");
            assert_eq!(printed(&traffic, word), all, "{word} in {exchanges:?}");
            if word.contains(' ') {
                let with_topic = format!("orders && {word}");
                assert_eq!(printed(&traffic, &with_topic), all, "{word} in {exchanges:?}");
            }
            let with_records = named.filter(|(_, (_, has_record))| *has_record);
            let with_records: Vec<usize> = with_records.map(|(n, _)| n).collect();
            assert_eq!(listed(&traffic, "2", word), with_records, "{word} in {exchanges:?}");
        }
    }
}

#[test]
fn groups_that_share_a_client_id_keep_their_own_fetches() {
    let (mut traffic, batch) = (Traffic::new(), orders(0, 0..1).bytes());
    for (connection, group) in [(1, "first"), (2, "second")] {
        commit(&mut traffic, connection, "rdkafka", group);
        fetch(&mut traffic, connection, "rdkafka", &batch);
    }
    assert_eq!(listed(&traffic, "1", "first"), [1, 2]);
    assert_eq!(listed(&traffic, "2", "second"), [4]);
    assert_eq!(listed(&traffic, "1", r#"group == "first""#), [1]);
}

#[test]
fn apis_errors_and_keys_are_names_too() {
    let traffic = shop();
    assert_eq!(listed(&traffic, "1", "fetch"), [3, 4]);
    assert_eq!(listed(&traffic, "1", "not-leader-or-follower"), [5]);
    assert_eq!(listed(&traffic, "2", "NOT_LEADER_OR_FOLLOWER"), [5, 5]);
    assert_eq!(listed(&traffic, "2", "order-17"), [2, 3, 4]);
}

#[test]
#[ignore = "slow"]
fn every_command_takes_a_bare_word() {
    let traffic = shop();
    let stdout = |command, filter| {
        let run = run(&traffic, command, &["--filter", filter, "--since", "2001-01-01"]);
        assert!(run.status < 2, "{command} {filter}: {}", run.stderr);
        run.stdout
    };
    for command in ["list", "show", "stats", "check"] {
        assert_eq!(stdout(command, "produce"), stdout(command, r#"api == "Produce""#));
        let unknown = run(&traffic, command, &["--filter", "latncy"]);
        assert_eq!(unknown.status, 2, "{command}: {}", unknown.stderr);
    }
    assert_eq!(stdout("records", "order-17"), stdout("records", r#"key == "order-17""#));
}

#[test]
fn a_word_with_several_meanings_is_shown_as_typed() {
    let (mut traffic, batch) = (Traffic::new(), orders(0, 0..1).bytes());
    commit(&mut traffic, 1, "billing", "billing");
    fetch(&mut traffic, 1, "billing", &batch);
    let mut tui = Tui::open(&traffic, 200, 40);
    tui.session.enter("f", "billing");
    tui.find(", filter billing");
    tui.press("f").find("filter: billing");
}

/// Exchanges 1 to 3 write to the partitions of `orders`, and each later one has one of the `words`.
fn namesakes() -> (Traffic, [&'static str; 4]) {
    let (mut traffic, batch) = (Traffic::new(), hex(&orders(0, 0..1).bytes()));
    let mut write = |connection, client, id: Option<&str>, topic, index| {
        let partition = json!({"Index": index, "Records": batch});
        let topics = json!([{"Name": topic, "PartitionData": [partition]}]);
        let request = json!({"TransactionalId": id, "Acks": -1, "TopicData": topics});
        traffic.exchange(
            connection,
            client,
            ("Produce", 7),
            &request,
            &acknowledgement(&request, 0),
        );
    };
    (0..3).for_each(|index| write(1, "app", None, "orders", index));
    write(2, "orders-1", None, "audit", 0);
    write(3, "app", Some("orders-2"), "audit", 0);
    write(3, "app", None, "partitions.moved", 0);
    write(3, "app", None, "partitions", 0);
    (traffic, ["orders-1", "orders-2", "partitions.moved", "partitions"])
}

#[test]
#[ignore = "slow"]
fn a_word_means_the_same_to_every_command_and_input() {
    let (traffic, words) = namesakes();
    for (n, word) in (4..).zip(words).chain([(1, "orders-0")]) {
        assert_eq!(printed(&traffic, word), [n], "{word}");
        for (command, member) in [("list", "n"), ("records", "exchange")] {
            let piped = traffic.json(&[command, "--filter", word]);
            assert_eq!(Vec::from_iter(piped.iter().map(|it| &it[member])), [n], "{command} {word}");
        }
        for tab in ["1", "2"] {
            assert_eq!(listed(&traffic, tab, word), [n], "{word} in tab {tab}");
        }
    }
    let unknown = traffic.run(&["list", "--filter", "partitions.gone"]);
    assert!(unknown.status == 2 && unknown.stderr.contains("no field"), "{}", unknown.stderr);
}

#[test]
#[ignore = "slow"]
fn a_name_outranks_a_partition_at_the_start_of_the_tui_and_in_an_open_pipe() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, namesakes().0.file()).unwrap();
    let path = file.path().to_str().unwrap();
    let tui = Terminal::start(&[path, "--filter", "orders-1"], 120, 40);
    tui.wait_for("client_id == \"orders-1\"");
    tui.wait_for("1 of 1 (7 total)");

    for (command, column) in [("list", "n"), ("records", "exchange")] {
        let program = env!("CARGO_BIN_EXE_kafscope");
        let line = format!(
            "(cat {path}; sleep 1) | {program} {command} - --filter orders-1 --json --columns {column}"
        );
        let output = Command::new("sh").args(["-c", &line]).output().unwrap();
        assert_eq!(String::from_utf8(output.stdout).unwrap(), format!("{{\"{column}\":4}}\n"));
    }
}

#[test]
#[ignore = "slow"]
fn a_pattern_selects_the_names_that_it_matches() {
    let mut traffic = Traffic::new();
    for (connection, group) in (1..).zip(["shop.billing", "shop.audit", "shopXaudit", "s*t"]) {
        commit(&mut traffic, connection, &format!("app{connection}"), group);
    }
    for (word, expected) in [
        ("shop.*", &[1, 2][..]),
        ("…audit", &[2, 3]),
        ("*pp1", &[1]),
        ("ord…?-2", &[1, 2, 3, 4]),
        // An exact name wins.
        ("s*t", &[4]),
    ] {
        assert_eq!(printed(&traffic, word), expected, "{word}");
        assert_eq!(listed(&traffic, "1", word), expected, "{word}");
    }
    assert!(run(&traffic, "list", &["--filter", "audit"]).stderr.contains("try: *audit*"));
    for (word, expected) in [
        ("Offset*", "client id matches Offset*"),
        ("Produc*", "try: Produce"),
        ("Fetch*", "try: Fetch"),
        ("2*latency_ms", "cannot mix integers and doubles"),
        ("latncy*2", "unknown variable latncy"),
        ("latency_ms*", "expected a value"),
    ] {
        let error = run(&traffic, "list", &["--filter", word]).stderr;
        assert!(error.contains(expected), "{error}");
    }
    assert!(!run(&shop(), "records", &["--filter", "ord*"]).stdout.contains("widget"));
}

#[test]
#[ignore = "slow"]
fn a_label_from_the_screen_selects_its_pod_or_topic() {
    let numbers = |filter: &str| {
        let args = ["list", "samples/production.pcap.zst", "--filter", filter, "--columns", "n"];
        let stdout = kafscope(&args, "").stdout;
        Vec::from_iter(stdout.lines().filter_map(|row| row.trim().parse::<u32>().ok()))
    };
    let id = "consumer-prod.payments.fraud-scoring.authorizations-1";
    let pod = numbers(&format!("client_id == '{id}' && client.startsWith('10.142.118.134:')"));
    assert!(!pod.is_empty());
    for word in ["…fraud…1@…118.134", "*fraud*1@134", &format!("{id}@10.142.118.134")] {
        assert_eq!(numbers(word), pod, "{word}");
    }
    assert!(numbers("…fraud…1@…18.134").is_empty());
    assert_eq!(numbers("…captures.v2?"), numbers("prod.eu-west-1.payments.captures.v2"));
}

fn several_names_select_what_all_of_them_do(n_rounds: usize) {
    const WORDS: [&str; 7] =
        ["Produce", "Fetch", "orders", "orders-2", "billing", "aud*", "NOT_LEADER_OR_FOLLOWER"];
    let (traffic, mut random) = (shop(), Random(6));
    for _ in 0..n_rounds {
        let [first, second] = [(); 2].map(|()| WORDS[random.below(WORDS.len())]);
        let (mut both, others) = (printed(&traffic, first), printed(&traffic, second));
        both.retain(|n| others.contains(n));
        let text = [first, second].join([" ", " && ", "&&"][random.below(3)]);
        assert_eq!(printed(&traffic, &text), both, "{text}");
        assert_eq!(listed(&traffic, "1", &text), both, "{text}");
    }
    assert_eq!(listed(&traffic, "2", "audit order-17"), [4]);
}

property!(several_names_select_what_all_of_them_do, quick: 1, slow: 8);

fn alternative_names_select_what_any_of_them_does(n_rounds: usize) {
    const TERMS: [&str; 6] =
        ["Produce", "Fetch", "orders-2", "billing", "aud*", "Produce && orders"];
    let (traffic, mut random) = (shop(), Random(7));
    for _ in 0..n_rounds {
        let [first, second] = [(); 2].map(|()| TERMS[random.below(TERMS.len())]);
        let mut either = [printed(&traffic, first), printed(&traffic, second)].concat();
        either.sort_unstable();
        either.dedup();
        let text = [first, second].join([" || ", "||"][random.below(2)]);
        assert_eq!(printed(&traffic, &text), either, "{text}");
        assert_eq!(listed(&traffic, "1", &text), either, "{text}");
    }
}

property!(alternative_names_select_what_any_of_them_does, quick: 1, slow: 8);

#[test]
#[ignore = "slow"]
fn a_variable_or_an_operator_among_names_is_an_error() {
    let traffic = shop();
    for (text, expected) in [
        ("topic orders", "expected an operator"),
        ("Produce or Fetch", "expected ||"),
        ("Produce && latency", "unknown variable Produce"),
        ("Produce &&", "expected"),
        ("Produce ||", "expected"),
        ("Produce || latency", "unknown variable Produce"),
        ("Fetch || Prodce", "try: Fetch || Produce"),
        ("Produce order", "try: Produce orders"),
        ("Prodce orders", "try: Produce orders"),
        ("Offset Fetch", "try: api == \"OffsetFetch\""),
        ("Produce 9", "expected an operator"),
        ("Produce -orders", "unknown variable Produce"),
        ("Produce, orders", "found ,"),
    ] {
        let run = run(&traffic, "list", &["--filter", text]);
        assert!(run.status == 2 && run.stderr.contains(expected), "{text}: {}", run.stderr);
    }
}
