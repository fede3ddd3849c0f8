//! On live input, the list moves only when something happens.

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{PendingRequest, SegmentKind, Traffic},
    live_terminal::LiveTerminal,
    random::Random,
    tui_shop::{fetch_request, fetch_response, orders, produce},
};

const SECOND: u64 = 1_000_000;

fn poll(traffic: &mut Traffic, connection: u8, max_wait_ms: u64) -> PendingRequest {
    let mut request = fetch_request();
    request["MaxWaitMs"] = json!(max_wait_ms);
    traffic.ask(connection, "reader", ("Fetch", 12), &request)
}

fn heartbeat(traffic: &mut Traffic) {
    traffic.exchange(2, "reader", ("Heartbeat", 4), &json!({"GroupId": "g"}), &json!({}));
}

fn commit_request(partition: usize, offset: i64) -> Json {
    let partition = json!({"PartitionIndex": partition, "CommittedOffset": offset});
    json!({"GroupId": "g", "Topics": [{"Name": "orders", "Partitions": [partition]}]})
}

/// Waits until the list has `n_listed` of `total` exchanges, and the header counts the others.
fn assert_lists(terminal: &LiveTerminal, n_listed: usize, total: usize) -> String {
    let title = format!(" {n_listed} of {n_listed} ({total} total)");
    let header = format!(" {} routine hidden <H>", total - n_listed);
    terminal.wait(&format!("{title} and{header}"), |screen| {
        screen.contents().contains(&title) && screen.contents().contains(&header)
    })
}

fn quit(mut terminal: LiveTerminal) {
    terminal.send(":quit!\r");
    terminal.wait("the end", |screen| !screen.alternate_screen());
}

#[test]
#[ignore = "slow"]
fn a_message_stays_on_the_screen_and_only_the_unfiltered_list_hides_anything() {
    let mut traffic = Traffic::new();
    produce(&mut traffic, 9, &orders(0, 17..18).bytes(), 0, 0);
    (0..50).for_each(|_| heartbeat(&mut traffic));
    poll(&mut traffic, 3, 500);
    let mut terminal = LiveTerminal::start("", 120, 40);
    let screen = assert_lists(terminal.feed(&traffic), 1, 52);
    assert!(!screen.contains("no response"), "{screen}");
    terminal.wait_for("widget 17");

    terminal.send("4");
    assert!(!terminal.wait_for("Heartbeat").contains("hidden"));
    terminal.send("1fHeartbeat\r");
    assert!(!terminal.wait_for("50 of 50 (52 total)").contains("hidden"));
    terminal.send("F");
    assert_lists(&terminal, 1, 52);
    terminal.send("H");
    assert!(!terminal.wait_for("exchange 52 of 52").contains("hidden"));
    terminal.send("H");
    assert_lists(&terminal, 1, 52);
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_hidden_poll_appears_once_it_brings_records_fails_or_is_overdue() {
    let mut traffic = Traffic::new();
    for connection in 3..=7 {
        traffic.exchange(connection, "reader", ("Heartbeat", 4), &json!({}), &json!({}));
    }
    let polls = [3, 4, 5, 6, 7].map(|connection| poll(&mut traffic, connection, 60_000));
    // More exchanges than a scan of the latest ones would cover.
    (0..10_000).for_each(|_| heartbeat(&mut traffic));
    produce(&mut traffic, 9, &orders(0, 0..1).bytes(), 0, 0);
    let mut terminal = LiveTerminal::start("", 120, 40);
    assert_lists(terminal.feed(&traffic), 1, 10_011);

    traffic.answer(&polls[0], &fetch_response(&orders(0, 0..1).bytes()));
    assert_lists(terminal.feed(&traffic), 2, 10_011);
    traffic.answer(&polls[1], &json!({"ErrorCode": 70}));
    assert_lists(terminal.feed(&traffic), 3, 10_011);
    traffic.close(5, Direction::Response, SegmentKind::Reset);
    assert_lists(terminal.feed(&traffic), 4, 10_011);
    traffic.close(6, Direction::Request, SegmentKind::Fin);
    heartbeat(&mut traffic);
    assert_lists(terminal.feed(&traffic), 4, 10_012);
    traffic.wait(41 * SECOND);
    heartbeat(&mut traffic);
    assert_lists(terminal.feed(&traffic), 5, 10_013);
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn exactly_the_writes_deliveries_and_changed_offsets_are_listed() {
    for seed in 1..=3 {
        let (mut random, mut traffic) = (Random(seed), Traffic::new());
        let mut terminal = LiveTerminal::start("", 120, 40);
        produce(&mut traffic, 9, &orders(0, 0..1).bytes(), 0, 0);
        heartbeat(&mut traffic);
        let (mut n_listed, mut total) = (1, 2);
        let mut polls = [None, None, None];
        let mut committed = [None; 2];
        for _ in 0..8 {
            for _ in 0..=random.below(12) {
                let idx = random.below(polls.len());
                match (random.below(3), polls[idx].take()) {
                    (0, None) => {
                        polls[idx] = Some(poll(&mut traffic, 3 + idx as u8, 500));
                        total += 1;
                    }
                    (_, Some(pending)) => {
                        let has_records = random.below(3) == 0;
                        let records =
                            if has_records { orders(0, 0..1).bytes() } else { Vec::new() };
                        let mut response = fetch_response(&records);
                        response["Responses"][0]["Partitions"][0]["HighWatermark"] =
                            json!(u8::from(has_records));
                        traffic.answer(&pending, &response);
                        n_listed += usize::from(has_records);
                    }
                    (_, None) => {
                        let partition = random.below(committed.len());
                        let offset = committed[partition].unwrap_or(0) + random.below(3) as i64 / 2;
                        let request = commit_request(partition, offset);
                        let partitions = json!([{"PartitionIndex": partition}]);
                        let response =
                            json!({"Topics": [{"Name": "orders", "Partitions": partitions}]});
                        traffic.exchange(2, "reader", ("OffsetCommit", 8), &request, &response);
                        n_listed +=
                            usize::from(committed[partition].replace(offset) != Some(offset));
                        total += 1;
                    }
                }
            }
            assert_lists(terminal.feed(&traffic), n_listed, total);
        }
        quit(terminal);
    }
}

#[test]
#[ignore = "slow"]
fn the_findings_stay_on_the_worst_until_a_row_is_chosen() {
    let ask_for = |traffic: &mut Traffic, topic: &str| {
        for _ in 0..5 {
            let response = json!({"Topics": [{"Name": topic, "ErrorCode": 3}]});
            let request = json!({"Topics": [{"Name": topic}]});
            traffic.exchange(1, "app", ("Metadata", 9), &request, &response);
            traffic.wait(SECOND);
        }
    };
    let mut traffic = Traffic::new();
    traffic.exchange(
        2,
        "app",
        ("JoinGroup", 7),
        &json!({}),
        &json!({"ErrorCode": 79, "MemberId": "m"}),
    );
    let mut terminal = LiveTerminal::start("", 120, 40);
    terminal.feed(&traffic).wait_for("no known incident");
    terminal.send("3");
    terminal.wait_for("row 1 of 1");
    ask_for(&mut traffic, "ordres");
    terminal.feed(&traffic).wait_for("row 1 of 2");
    terminal.send("j");
    terminal.wait_for("row 2 of 2");
    ask_for(&mut traffic, "paymnets");
    terminal.feed(&traffic).wait_for("row 3 of 3");
    quit(terminal);
}

#[test]
#[ignore = "slow"]
fn a_paste_stays_open_while_the_list_is_empty() {
    let mut traffic = Traffic::new();
    heartbeat(&mut traffic);
    let mut terminal = LiveTerminal::start("", 120, 40);
    terminal.feed(&traffic).wait_for("nothing to list with routine traffic hidden");
    terminal.send("\x1b[200~0000000a 0012 0000 00000001 ffff\x1b[201~");
    terminal.wait_for("request_api_key");
    heartbeat(&mut traffic);
    terminal.feed(&traffic);
    std::thread::sleep(std::time::Duration::from_millis(500));
    terminal.wait_for("request_api_key");
    quit(terminal);
}
