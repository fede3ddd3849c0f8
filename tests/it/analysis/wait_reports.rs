//! How `show`, the TUI and `stats` report where the time went.

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
    tui_tree::Tui,
};

/// Sends two requests at once. The first is answered after `queue_ms`, which include a round trip of
/// 1 ms, and the second `broker_ms` later.
fn pipelined(net: &mut Network, socket: &mut Socket, queue_ms: u64, broker_ms: u64) {
    let responses = [(); 2].map(|()| net.ask(socket, METADATA, &metadata(&[1], 1)));
    net.wait(1);
    net.packet(socket, SERVER, ".", &[]);
    for (response, ms) in responses.iter().zip([queue_ms - 1, broker_ms]) {
        net.wait(ms);
        net.packet(socket, SERVER, ".", response);
    }
    net.wait(100);
}

/// The end of the heading of the second of two [`pipelined`] requests.
fn heading(queue_ms: u64, broker_ms: u64) -> String {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    pipelined(&mut net, &mut socket, queue_ms, broker_ms);
    let text = kafscope(&["show", "-", "2", "--wide"], &net.file).stdout;
    text.lines().next().unwrap().split_once(", took ").unwrap().1.to_owned()
}

#[test]
fn a_heading_gives_the_whole_wait_and_its_main_parts() {
    assert_eq!(heading(3_670, 330), "4.00 s: queue 3.67 s, broker 330 ms");
}

#[test]
fn parts_are_given_from_10_ms_and_a_fifth_of_the_wait() {
    let mut random = Random(175);
    let drawn = [(); 12].map(|()| [1 + random.below(30) as u64, random.below(120) as u64]);
    for [queue, broker] in [[10, 40], [10, 41], [9, 1]].into_iter().chain(drawn) {
        let is_explained = queue >= 10 && 5 * queue >= queue + broker;
        assert_eq!(heading(queue, broker).contains("queue"), is_explained, "{queue} {broker}");
    }
}

#[test]
fn the_status_line_and_the_whole_row_say_where_the_time_went() {
    let mut traffic = Traffic::new();
    let pending = [(); 2].map(|()| traffic.ask(1, "app", METADATA, &json!({})));
    for (pending, micros) in pending.iter().zip([3_670_000, 330_000]) {
        traffic.wait(micros);
        traffic.answer(pending, &json!({}));
    }
    let mut tui = Tui::open(&traffic, 80, 24);
    tui.press("j").line("took 4.00 s: queue 3.67 s");
    assert!(tui.press("v").line("91.8%").contains("queue"));
    tui.line("━╸━");
}

fn waits_row(net: &Network) -> Json {
    let rows = lines(&kafscope(&["stats", "-", "--by", "waits", "--json"], &net.file));
    let mut rows = rows.into_iter().filter(|row| row["type"] == "waits");
    let row = rows.next().unwrap();
    assert_eq!(rows.next(), None);
    row
}

#[test]
fn the_tail_has_the_parts_of_the_slowest_hundredth() {
    let mut random = Random(175);
    for n_pairs in [99, 100, 149, 260] {
        let mut net = Network::new();
        let (mut socket, mut waits) = (net.connect(1, 9092), Vec::new());
        for nth in 0..n_pairs {
            // No two of the longest waits are equal.
            let [queue, broker] = [1_000 * (1 + random.below(40) as u64), nth + 1];
            pipelined(&mut net, &mut socket, queue, broker);
            waits.extend([(queue, 0), (queue + broker, queue - 1)]);
        }
        let slowest = &waits_row(&net)["slowest"];
        if n_pairs < 100 {
            assert!(slowest.is_null());
            continue;
        }
        waits.sort_unstable_by(|a, b| b.cmp(a));
        let tail = &waits[..waits.len() / 100];
        assert_eq!(slowest["exchanges"], tail.len());
        assert_eq!(slowest["wait_ms"], tail.iter().map(|it| it.0).sum::<u64>() as f64);
        assert_eq!(slowest["wait_queue_ms"], tail.iter().map(|it| it.1).sum::<u64>() as f64);
    }
}

#[test]
fn long_polls_are_not_the_tail() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    for nth in 0..200 {
        let (api, request, ms) = if nth < 2 {
            (METADATA, json!({}), 50)
        } else {
            (("Fetch", 12), json!({"MaxWaitMs": 500, "MinBytes": 1}), 500)
        };
        let frames = net.encode(api, &request, &json!({}));
        net.packet(&mut socket, CLIENT, ".", &frames[0]);
        net.wait(1);
        net.packet(&mut socket, SERVER, ".", &[]);
        net.wait(ms);
        net.packet(&mut socket, SERVER, ".", &frames[1]);
    }
    assert_eq!(waits_row(&net)["slowest"]["wait_broker_ms"], 100.0);
    assert!(kafscope(&["stats", "-", "--by", "waits"], &net.file).stdout.contains("slowest 1%"));
}

/// Ten small exchanges in the first second, and one large one in the last.
fn growing() -> Traffic {
    let mut traffic = Traffic::new();
    for _ in 0..10 {
        traffic.exchange(1, "app", METADATA, &json!({}), &json!({}));
    }
    traffic.wait(9_000_000);
    traffic.exchange(1, "app", METADATA, &json!({}), &json!({"ClusterId": "c".repeat(9_000)}));
    traffic
}

#[test]
fn the_chart_draws_what_it_is_sorted_by_in_time_order() {
    for (sort, is_first_longer) in [("exchanges", true), ("bytes", false)] {
        let text = growing().run(&["stats", "--by", "time", "--sort", sort]).stdout;
        let chart = text.lines().skip_while(|line| !line.starts_with(&format!("{sort} per")));
        let bars = Vec::from_iter(chart.map(|line| line.matches(['#', '█']).count()).skip(1));
        let last = bars.iter().rfind(|&&len| len > 0);
        assert_eq!(bars.first() > last, is_first_longer, "{text}");
    }
}

#[test]
fn the_table_has_the_time_for_which_a_quota_held_back_a_client() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    let mut response = metadata(&[1], 1);
    response["ThrottleTimeMs"] = json!(700);
    for _ in 0..3 {
        net.exchange(&mut socket, METADATA, &response);
        net.wait(800);
    }
    assert_eq!(waits_row(&net)["throttled_ms"], 2100.0);
    let text = kafscope(&["stats", "-", "--by", "waits"], &net.file).stdout;
    assert!(text.contains("quota") && text.contains("2.10 s"), "{text}");
}

#[test]
fn the_tail_has_no_intended_wait() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    for _ in 0..200 {
        let [request, response] = net.encode(("Fetch", 12), &json!({"MaxWaitMs": 500}), &json!({}));
        net.packet(&mut socket, CLIENT, ".", &request);
        net.wait(530);
        net.packet(&mut socket, SERVER, ".", &response);
    }
    let tail = &waits_row(&net)["slowest"];
    assert_eq!((&tail["wait_ms"], &tail["wait_intended_ms"]), (&json!(60.0), &json!(0.0)));
}

#[test]
fn a_slow_transfer_is_explained_alike_by_check_show_and_the_whole_row() {
    let path = "tests/data/incidents/librdkafka-3.9.2-network-stall-zero-window.pcap.zst";
    let report = kafscope(&["check", "--wide", path], "").stdout;
    let slow = kafscope(&["list", "--json", path, "--filter", "wait_receiving_ms > 5000"], "");
    let n = lines(&slow)[0]["n"].to_string();
    let shown = kafscope(&["show", path, &n, "--wide", "--only", "tree"], "").stdout;
    let sentence = shown.lines().nth(1).unwrap().trim_end_matches('.');
    assert!(sentence.contains("the client's receive window was closed"), "{sentence}");
    assert!(report.contains(sentence), "{report}");

    let mut traffic = Traffic::new();
    let pending = traffic.ask(1, "app", METADATA, &json!({}));
    traffic.answer(&pending, &json!({}));
    let mut net = Network::new();
    let [request, _] = net.frames(METADATA, &metadata(&[1], 1));
    traffic.send(1, Direction::Request, &request[..9]);
    traffic.wait(2_000_000);
    traffic.send(1, Direction::Request, &request[9..]);
    traffic.send(1, Direction::Response, &[0, 0, 0, 4, 0, 0, 0, 1]);
    Tui::open(&traffic, 80, 24).press("j v").line("Its request of");
}
