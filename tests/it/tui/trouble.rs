//! The header's count, the colours, the marks, `e` and `H` agree on what is trouble, and with `check`.

use std::collections::{BTreeSet, VecDeque};

use kafscope::internals::{
    schema::{Catalogue, Direction},
    tui::{App, Effect, Exchanges, Msg, SessionSource, draw},
};
use ratatui::{buffer::Buffer, crossterm::event::KeyCode, layout::Rect};
use regex::Regex;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{SegmentKind, Traffic},
    program::kafscope,
    pty::Terminal,
    random::Random,
    recording::{DIRECTORY, findings_of, recordings_of_every_kind},
    sweep::property,
    timed_capture,
    tui_session::replies_to,
    tui_shop::{fetch_request, fetch_response},
    tui_tree::Tui,
};

const SAMPLE: &str = "samples/production.pcap.zst";

fn source(path: &str) -> SessionSource<'static> {
    let session = Box::leak(Box::new(timed_capture::session(path.as_ref())));
    SessionSource::new(session, Catalogue::current())
}

/// The mark and the number of each visible row.
fn rows(screen: &str) -> Vec<(char, u64)> {
    let row = Regex::new(r"(?m)^([ !~]) *(\d+) +\d\d:\d\d:").unwrap();
    row.captures_iter(screen).map(|it| (it[1].parse().unwrap(), it[2].parse().unwrap())).collect()
}

fn number_before(word: &str, tui: &Tui) -> usize {
    let count = Regex::new(&format!(r"(\d+) {word}")).unwrap();
    let screen = tui.text();
    count.captures(&screen).unwrap_or_else(|| panic!("no count of {word}:\n{screen}"))[1]
        .parse()
        .unwrap()
}

#[test]
#[ignore = "slow"]
fn the_second_step_leaves_the_evidence_and_the_failures_of_a_start_in_mid_stream() {
    let mut tui = Tui::on(source(SAMPLE), 120, 40);
    tui.find(" 6 flagged <e>");
    tui.press("e").find("exchange 9 of 863");
    tui.press("e").find("exchange 71 of 863");
    let expected = [('!', 9), (' ', 71), ('!', 406), (' ', 729), (' ', 782), ('!', 834)];
    assert_eq!(rows(&tui.press("H H z").text()), expected);
    tui.find("857 hidden");
}

#[test]
#[ignore = "slow"]
fn evidence_is_marked_and_never_hidden_and_the_counts_are_those_of_the_list() {
    for name in recordings_of_every_kind(7) {
        let path = format!("{DIRECTORY}/{name}");
        let total = kafscope(&["list", "--json", &path], "").stdout.lines().count();
        let mut tui = Tui::on(source(&path), 200, 20);
        let alarms = findings_of(&name).iter().filter(|it| it["severity"] != "note");
        let evidence = alarms.flat_map(|it| it["evidence"].as_array().unwrap());
        let cited = BTreeSet::from_iter(evidence.filter_map(|piece| piece["exchange"].as_u64()));
        tui.press("z H H");
        for n in cited {
            assert!(rows(&tui.run(&n.to_string()).text()).contains(&('!', n)), "{name}: {n}");
            match number_before("hidden", &tui) {
                0 => tui.find(&format!(" of {total}")),
                n_hidden => tui.find(&format!(" of {} ({total} total)", total - n_hidden)),
            };
        }
    }
}

#[test]
fn e_visits_as_many_exchanges_as_the_header_counts() {
    let mut tui =
        Tui::on(source(&format!("{DIRECTORY}/librdkafka-3.9.2-rebalance-loop.pcap.zst")), 120, 20);
    let n_flagged = number_before("flagged", &tui);
    for _ in 0..n_flagged {
        tui.press("e").lacks("no further exchange");
    }
    tui.press("e").find("no further exchange that is flagged");
}

/// Commits that fail with COORDINATOR_NOT_AVAILABLE every second, and then perhaps one that succeeds.
fn commits(n_failed: usize, recovers: bool) -> Traffic {
    let mut traffic = Traffic::new();
    for code in std::iter::repeat_n(15, n_failed).chain(recovers.then_some(0)) {
        let topics = |partition| json!([{"Name": "orders", "Partitions": [partition]}]);
        let request = json!({"GroupId": "g", "Topics": topics(json!({}))});
        let response = json!({"Topics": topics(json!({"ErrorCode": code}))});
        traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &response);
        traffic.wait(1_000_000);
    }
    traffic
}

#[test]
fn a_step_of_the_protocol_is_harmless_only_if_it_does_not_last() {
    assert_eq!(n_flagged(&commits(2, true)), 0);
    assert_eq!(n_flagged(&commits(2, false)), 2);
    assert!(n_flagged(&commits(20, true)) >= 20);
    let colour =
        |traffic| Tui::open(&traffic, 120, 40).press("z G").cell("COORDINATOR_NOT").style();
    assert_ne!(colour(commits(2, true)), colour(commits(20, true)));
}

#[test]
fn a_missing_response_is_harmless_until_it_is_overdue() {
    let n_flagged = |seconds: u64| {
        let mut traffic = Traffic::new();
        traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        traffic.ask(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}));
        traffic.wait(seconds * 1_000_000);
        traffic.exchange(2, "other", ("ApiVersions", 0), &json!({}), &json!({}));
        number_before("flagged", &Tui::open(&traffic, 120, 40))
    };
    assert_eq!([1, 60].map(n_flagged), [0, 1]);
}

#[test]
#[ignore = "slow"]
fn what_is_overdue_or_changes_something_is_neither_routine_nor_uneventful() {
    let is_quiet = |api, request: &Json, response: &Json, seconds: u64| {
        let mut traffic = Traffic::new();
        let pending = traffic.ask(1, "app", api, request);
        traffic.wait(seconds * 1_000_000);
        traffic.answer(&pending, response);
        !traffic.json(&["list", "--filter", "routine || uneventful"]).is_empty()
    };
    let with = |mut base: Json, name: &str, value: Json| {
        base[name] = value;
        base
    };
    let poll = |ms| with(fetch_request(), "MaxWaitMs", json!(ms));
    assert!(is_quiet(("Fetch", 12), &poll(20_000), &fetch_response(&[]), 20));
    assert!(!is_quiet(("Fetch", 12), &poll(500), &fetch_response(&[]), 20));

    let member = json!({"MemberEpoch": 5});
    let follower = with(fetch_request(), "ReplicaId", json!(2));
    let diverged = json!([{"Partitions": [{"DivergingEpoch": {"Epoch": 3, "EndOffset": 9}}]}]);
    for (api, request, calm, name, news) in [
        (
            ("ConsumerGroupHeartbeat", 1),
            &member,
            &member,
            "Assignment",
            json!({"TopicPartitions": []}),
        ),
        (("StreamsGroupHeartbeat", 0), &member, &member, "ActiveTasks", json!([])),
        (("StreamsGroupHeartbeat", 0), &member, &member, "Status", json!([{"StatusCode": 1}])),
        (("BrokerHeartbeat", 1), &json!({}), &json!({"IsFenced": false}), "IsFenced", json!(true)),
        (("Fetch", 12), &follower, &fetch_response(&[]), "Responses", diverged),
    ] {
        assert!(is_quiet(api, request, calm, 0), "{name}");
        assert!(!is_quiet(api, request, &with(calm.clone(), name, news), 0), "{name}");
    }
    let acknowledges = |kind| {
        let partitions = json!([{"AcknowledgementBatches": [{"AcknowledgeTypes": [kind]}]}]);
        is_quiet(
            ("ShareAcknowledge", 1),
            &json!({"Topics": [{"Partitions": partitions}]}),
            &json!({}),
            0,
        )
    };
    assert_eq!([1, 2, 3].map(acknowledges), [true, false, false]);
    let offsets = with(member.clone(), "TaskOffsets", json!([{"SubtopologyId": "0"}]));
    assert!(is_quiet(("StreamsGroupHeartbeat", 0), &offsets, &member, 0));
    for commits in [true, false] {
        let markers = json!({"Markers": [{"TransactionResult": commits}]});
        assert_eq!(is_quiet(("WriteTxnMarkers", 1), &markers, &json!({}), 0), commits);
    }
    assert!(!is_quiet(("UpdateMetadata", 6), &json!({}), &json!({}), 0));
    assert!(!is_quiet(("AlterPartition", 2), &json!({}), &json!({}), 0));
}

/// Performs `effect` and those that follow from it, but none of the tasks of `App::next_task`.
fn carry(app: &mut App, source: &dyn Exchanges, effect: Effect) {
    let mut effects = VecDeque::from([effect]);
    while let Some(effect) = effects.pop_front() {
        let replies = replies_to(source, effect);
        effects.extend(replies.into_iter().map(|reply| app.update(reply)));
    }
}

fn listed(app: &mut App, source: &dyn Exchanges) -> (String, Vec<(char, u64)>) {
    let (first, wanted) = app.wanted_rows();
    app.update(Msg::Rows { first, rows: source.rows(&wanted) });
    let mut buffer = Buffer::empty(Rect::new(0, 0, 120, 7));
    draw(app, &mut buffer);
    let lines = buffer
        .content()
        .chunks(120)
        .map(|line| String::from_iter(line.iter().map(|it| it.symbol())));
    let screen = Vec::from_iter(lines).join("\n");
    (screen.clone(), rows(&screen))
}

#[test]
fn the_selected_row_stays_in_place_when_the_findings_arrive() {
    let source = source(&format!("{DIRECTORY}/librdkafka-3.9.2-consumer-lag.pcap.zst"));
    let mut app = App::new(String::new(), 120, 7, false);
    let keys = "zHHG".chars().map(|key| Msg::Key(KeyCode::Char(key).into()));
    for msg in [Msg::Status(source.status())].into_iter().chain(keys) {
        let effect = app.update(msg);
        carry(&mut app, &source, effect);
    }
    let (_, before) = listed(&mut app, &source);
    while let Some(task) = app.next_task() {
        for reply in replies_to(&source, Effect::Run(task)) {
            let effect = app.update(reply);
            carry(&mut app, &source, effect);
        }
    }
    let (screen, after) = listed(&mut app, &source);
    let selected = before.last().unwrap();
    assert_eq!(after.get(before.len() - 1), Some(selected), "{screen}");
    assert!(screen.contains(&format!("exchange {},", selected.1)), "{screen}");
    assert!(
        after.iter().any(|row| row.0 == '!' && before.iter().all(|old| old.1 != row.1)),
        "{screen}"
    );
}

#[test]
#[ignore = "slow"]
fn a_flagged_row_names_its_finding_and_the_tabs_open_on_it() {
    let mut tui = Tui::on(source(SAMPLE), 120, 40);
    tui.lacks("! stuck-consumer");
    tui.press("3 j j 1 e").find("! stuck-consumer: group prod.payments.ledger-writer");
    tui.press("3").find("row 1 of");
    tui.press("1").run("643").press("8").assert_selected("OffsetCommit ");
    let session = timed_capture::session(SAMPLE.as_ref());
    let connection = session.index().exchange(643).unwrap().connection;
    tui.press("1 7").find(&format!("connections, row {connection} of"));
}

#[test]
fn the_second_step_hides_handshakes_unless_they_fail() {
    let mut traffic = Traffic::new();
    let mechanism = json!({"Mechanism": "PLAIN"});
    traffic.exchange(1, "app", ("ApiVersions", 3), &json!({}), &json!({}));
    traffic.exchange(1, "app", ("SaslHandshake", 1), &mechanism, &json!({"Mechanisms": ["PLAIN"]}));
    traffic.exchange(1, "app", ("SaslAuthenticate", 1), &json!({}), &json!({}));
    traffic.exchange(2, "web", ("SaslHandshake", 1), &mechanism, &json!({"ErrorCode": 33}));
    let mut tui = Tui::open(&traffic, 120, 40);
    assert_eq!(rows(&tui.press("z H").text()).len(), 4);
    assert_eq!(rows(&tui.press("H").text()), [('!', 4)]);
    tui.find("3 hidden");
    assert_eq!(rows(&tui.press("H").run("filter !uneventful").text()).len(), 4);
}

#[test]
#[ignore = "slow"]
fn a_safe_restart_flags_no_error_and_heads_the_findings() {
    let mut tui = Tui::on(source("tests/data/network/rolling-restart.pcap.zst"), 120, 40);
    tui.press("3").find("broker 2 restarted: stopped at");
    assert!(number_before("flagged", &tui) <= 3, "{}", tui.text());
}

#[test]
#[ignore = "slow"]
fn a_wide_list_tells_both_ends_of_an_exchange() {
    let mut terminal = Terminal::shell(&format!("exec kafscope {SAMPLE}"), 200, 50);
    terminal.wait_for("…214:9092");
    terminal.wait_for("from 10.142.246.172:48880");
    terminal.send("q");
    terminal.end();
}

#[test]
#[ignore = "slow"]
fn the_start_of_an_address_matches_only_there() {
    let lists = |word| !kafscope(&["list", SAMPLE, "--filter", word], "").stdout.is_empty();
    assert!(lists("*@10.142.*") && !lists("*@142.*"));
}

fn n_flagged(traffic: &Traffic) -> usize {
    number_before("flagged", &Tui::open(traffic, 120, 40))
}

/// Whether `check` has notes, and sums up all of them as routine.
fn is_routine(traffic: &Traffic) -> bool {
    let report = traffic.run(&["check"]).stdout;
    let mut findings =
        report.lines().filter(|it| it.starts_with("note") || it.starts_with("warning"));
    report.contains("[routine]") && findings.all(|line| line.contains("[routine]"))
}

#[test]
fn first_steps_with_kafka_are_routine_and_not_flagged() {
    for name in ["quickstart", "word-count"] {
        let path = format!("tests/data/applications/{name}.pcap.zst");
        Tui::on(source(&path), 120, 40).find(" 0 flagged");
        let report = kafscope(&["check", &path], "").stdout;
        assert!(report.starts_with("note [routine]"), "{report}");
    }
}

fn a_missing_topic_is_routine_only_if_it_is_new_and_soon_created(n_rounds: usize) {
    let lookup = |traffic: &mut Traffic, code| {
        let partitions = if code == 0 { json!([{"LeaderId": 1}]) } else { json!([]) };
        let response = json!({
            "Brokers": [{"NodeId": 1, "Host": "10.0.1.1", "Port": 9092}],
            "Topics": [{"Name": "orders", "ErrorCode": code, "Partitions": partitions}],
        });
        traffic.exchange(
            1,
            "app",
            ("Metadata", 9),
            &json!({"Topics": [{"Name": "orders"}]}),
            &response,
        );
        traffic.wait(1_000_000);
    };
    let mut random = Random(3);
    for _ in 0..n_rounds {
        let (has_existed, is_created) = (random.below(4) == 0, random.below(4) > 0);
        let seconds = [4 + random.below(20), 35 + random.below(20)][random.below(3) / 2];
        let mut traffic = Traffic::new();
        if has_existed {
            lookup(&mut traffic, 0);
        }
        (0..seconds).for_each(|_| lookup(&mut traffic, 3));
        if is_created {
            let topics = json!({"Topics": [{"Name": "orders"}]});
            traffic.exchange(2, "admin", ("CreateTopics", 5), &topics, &topics);
        }
        let is_expected = !has_existed && is_created && seconds < 10;
        let case = format!("{has_existed} {is_created} {seconds}");
        assert_eq!(is_routine(&traffic), is_expected, "{case}");
        assert_eq!(n_flagged(&traffic), if is_expected { 0 } else { seconds }, "{case}");
    }
}

property!(a_missing_topic_is_routine_only_if_it_is_new_and_soon_created, quick: 2, slow: 12);

#[test]
fn a_dry_run_creates_no_topic() {
    for is_dry_run in [false, true] {
        let mut traffic = Traffic::new();
        let topics = json!({"Topics": [{"Name": "orders"}]});
        for _ in 0..5 {
            let response = json!({"Topics": [{"Name": "orders", "ErrorCode": 3}]});
            traffic.exchange(1, "app", ("Metadata", 9), &topics, &response);
            traffic.wait(1_000_000);
        }
        let request = json!({"Topics": topics["Topics"], "validateOnly": is_dry_run});
        traffic.exchange(2, "admin", ("CreateTopics", 5), &request, &topics);
        let report = traffic.run(&["check"]).stdout;
        assert_eq!(report.contains("[unknown-topic]"), is_dry_run, "{report}");
        assert!(!report.contains("exists afterwards"), "{report}");
    }
}

/// Each probe connects, asks, and closes after half a second.
fn cancelled_lookups_are_routine_only_while_their_broker_is_briefly_silent(n_rounds: usize) {
    let mut random = Random(151);
    let mut outcomes = BTreeSet::new();
    for _ in 0..n_rounds {
        let interval = [1, 4, 10][random.below(3)];
        let are_answered = Vec::from_iter((0..2 + random.below(14)).map(|_| random.below(5) == 0));
        let mut traffic = Traffic::new();
        traffic.exchange(1, "probe", ("Metadata", 9), &json!({}), &json!({}));
        for (connection, &is_answered) in (2..).zip(&are_answered) {
            let request = traffic.ask(connection, "probe", ("ApiVersions", 0), &json!({}));
            if is_answered {
                traffic.answer(&request, &json!({}));
            }
            traffic.wait(500_000);
            traffic.close(connection, Direction::Request, SegmentKind::Fin);
            traffic.wait(interval as u64 * 1_000_000 - 500_000);
        }
        let runs = are_answered.split(|&is_answered| is_answered).map(<[bool]>::len);
        let n_lasting: usize = runs.filter(|&n| n >= 3 && (n - 1) * interval >= 9).sum();
        let case = format!("{interval} {are_answered:?}");
        assert_eq!(n_flagged(&traffic), n_lasting, "{case}");
        let report = traffic.run(&["check"]).stdout;
        assert_eq!(report.contains("[unanswered]"), n_lasting > 0, "{case}\n{report}");
        outcomes.insert(n_lasting > 0);
    }
    assert_eq!(outcomes.len(), 2);
}

property!(cancelled_lookups_are_routine_only_while_their_broker_is_briefly_silent, quick: 4, slow: 12);

#[test]
fn a_probe_is_routine_only_if_the_older_api_succeeds() {
    // GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION and GROUP_AUTHORIZATION_FAILED.
    for (codes, expected) in
        [(&[69, 0][..], 0), (&[35, 0], 0), (&[69], 1), (&[69, 69], 2), (&[30, 0], 1)]
    {
        let mut traffic = Traffic::new();
        let apis = [(("ConsumerGroupDescribe", 1), "GroupIds"), (("DescribeGroups", 6), "Groups")];
        for ((api, field), code) in apis.into_iter().zip(codes) {
            let response = json!({"Groups": [{"GroupId": "g", "ErrorCode": code}]});
            traffic.exchange(1, "admin", api, &json!({field: ["g"]}), &response);
        }
        assert_eq!(
            (n_flagged(&traffic), is_routine(&traffic)),
            (expected, expected == 0),
            "{codes:?}"
        );
    }
}

#[test]
fn a_client_may_close_on_a_lookup_that_is_not_overdue() {
    use Direction::{Request, Response};
    for (api, micros, closer, is_expected) in [
        (("Metadata", 9), 100, Request, true),
        (("FindCoordinator", 3), 900_000, Request, true),
        (("Metadata", 9), 1_100_000, Request, false),
        (("Metadata", 9), 100, Response, false),
        (("OffsetCommit", 8), 100, Request, false),
        (("Produce", 9), 100, Request, false),
    ] {
        let mut traffic = Traffic::new();
        traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        let request = if api.0 == "Produce" { json!({"Acks": 1}) } else { json!({}) };
        traffic.ask(1, "app", api, &request);
        traffic.wait(micros);
        traffic.close(1, closer, SegmentKind::Fin);
        let outcome = (n_flagged(&traffic) == 0, is_routine(&traffic));
        assert_eq!(outcome, (is_expected, is_expected), "{api:?} {micros} {closer:?}");
    }
}

#[test]
fn a_lookup_whose_response_was_not_captured_is_not_cancelled() {
    let mut traffic = Traffic::new();
    for _ in 0..3 {
        traffic.ask(1, "app", ("Metadata", 9), &json!({}));
        traffic.lose(1, Direction::Response, 50);
    }
    traffic.close(1, Direction::Request, SegmentKind::Fin);
    let report = traffic.run(&["check"]).stdout;
    assert!(report.contains("3 messages missing") && !report.contains("cancel"), "{report}");
}

#[test]
fn a_commit_that_fails_and_is_not_retried_is_not_routine() {
    assert!(is_routine(&commits(2, true)) && !is_routine(&commits(2, false)));
}

#[test]
fn e_goes_to_the_latest_flagged_exchange_if_none_follows() {
    let mut traffic = Traffic::new();
    for code in [0, 30, 0, 30, 0] {
        let response = json!({"ErrorCode": code});
        traffic.exchange(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}), &response);
    }
    for keys in ["G", "G <enter>"] {
        let mut tui = Tui::open(&traffic, 120, 40);
        tui.press(keys).press("e").find("exchange 4 of 5");
        tui.find("this is the latest");
        tui.press("e").find("no further exchange that is flagged");
        tui.find("exchange 4 of 5");
    }
    let mut tui = Tui::open(&traffic, 120, 40);
    tui.press("g E").find("exchange 1 of 5");
}
