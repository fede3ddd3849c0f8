//! `diff --at`: what changed in the traffic.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    program::kafscope,
    random::Random,
    sound_answers::admission,
    sweep::property,
    tui_tree::Tui,
};

const METADATA: (&str, i16) = ("Metadata", 9);
pub(super) const N_TICKS: usize = 600;

/// A minute in ticks of 100 ms. `act` is told whether the second half has begun.
pub(super) fn minute(mut act: impl FnMut(&mut Traffic, bool)) -> Traffic {
    let mut traffic = Traffic::new();
    for tick in 0..N_TICKS {
        let start = traffic.now();
        act(&mut traffic, tick >= N_TICKS / 2);
        traffic.wait(100_000 - (traffic.now() - start));
    }
    traffic
}

pub(super) fn middle() -> String {
    let micros = Traffic::new().now() + 50_000 * N_TICKS as u64;
    jiff::Timestamp::from_microsecond(micros as i64).unwrap().to_string()
}

pub(super) fn changes(traffic: &Traffic) -> Vec<Json> {
    let run = traffic.run(&["diff", "--json", "--at", &middle()]);
    let changes = lines(&run);
    assert_eq!(run.status, i32::from(!changes.is_empty()), "{}", run.stderr);
    assert!(changes.iter().all(|change| change["type"] == "traffic"));
    changes
}

fn ask(traffic: &mut Traffic, host: u8, client: &str) {
    traffic.exchange(host, client, ("ListGroups", 3), &json!({}), &json!({}));
}

/// Four hosts of two clients, each of which asks in a third of the ticks.
fn noise(traffic: &mut Traffic, random: &mut Random) {
    for (host, client) in [(1, "app"), (2, "app"), (3, "app"), (4, "search")] {
        if random.below(3) == 0 {
            ask(traffic, host, client);
        }
    }
}

fn noise_is_no_change_and_a_planted_rate_names_its_client_and_host(n_rounds: usize) {
    let mut random = Random(176);
    for _ in 0..n_rounds {
        assert_eq!(changes(&minute(|traffic, _| noise(traffic, &mut random))), [] as [Json; 0]);
        let host = 1 + random.below(3) as u8;
        let found = changes(&minute(|traffic, is_after| {
            noise(traffic, &mut random);
            (0..3 * usize::from(is_after)).for_each(|_| ask(traffic, host, "app"));
        }));
        // The total only repeats this row.
        let [change] = &found[..] else { panic!("{found:#?}") };
        let who = json!([change["api"], change["total"], change["client_ids"], change["hosts"]]);
        assert_eq!(who, json!(["ListGroups", false, ["app"], [format!("10.0.0.{host}")]]));
        let [before, after] =
            ["before", "after"].map(|it| change[it]["requests_per_second"].as_f64().unwrap());
        assert!((8.0..12.0).contains(&before) && (38.0..42.0).contains(&after), "{change}");
    }
}

property!(noise_is_no_change_and_a_planted_rate_names_its_client_and_host, quick: 1, slow: 4);

#[test]
fn a_slow_broker_is_one_row_for_all_its_clients() {
    let found = changes(&minute(|traffic, is_after| {
        let pending = [(1, "a"), (2, "b"), (3, "c"), (4, "d")]
            .map(|(host, client)| traffic.ask(host, client, ("ListGroups", 3), &json!({})));
        traffic.wait(if is_after { 40_000 } else { 2_000 });
        pending.iter().for_each(|it| traffic.answer(it, &json!({})));
    }));
    let [change] = &found[..] else { panic!("{found:#?}") };
    let expected = json!([true, {"latency_p50_ms": 2.0}, {"latency_p50_ms": 40.0}]);
    assert_eq!(json!([change["total"], change["before"], change["after"]]), expected);
    assert_eq!(json!([change["changed_pairs"], change["compared_pairs"]]), json!([4, 4]));
}

#[test]
fn another_mix_of_clients_changes_no_latency() {
    let mut tick = 0;
    let found = changes(&minute(|traffic, is_after| {
        tick += 1;
        for (host, micros, is_frequent) in [(1, 1_000, is_after), (2, 60_000, !is_after)] {
            if is_frequent || tick % 10 == 0 {
                let pending = traffic.ask(host, "app", ("ListGroups", 3), &json!({}));
                traffic.wait(micros);
                traffic.answer(&pending, &json!({}));
            }
        }
    }));
    assert_eq!(found, [] as [Json; 0]);
}

#[test]
fn an_exchange_belongs_to_the_side_on_which_it_ended() {
    let (mut tick, mut pending) = (0, None);
    let found = changes(&minute(|traffic, _| {
        tick += 1;
        ask(traffic, 1, "app");
        match tick {
            290 => pending = Some(traffic.ask(2, "tool", ("ListGroups", 3), &json!({}))),
            310 => traffic.answer(pending.as_ref().unwrap(), &json!({"ErrorCode": 30})),
            _ => {}
        }
    }));
    let [change] = &found[..] else { panic!("{found:#?}") };
    assert_eq!(json!([change["error_code"], change["before"], change["after"]]), json!([30, 0, 1]));
}

#[test]
fn short_lived_clients_with_generated_ids_are_one_client() {
    let mut random = Random(5);
    let traffic = minute(|traffic, _| {
        let id = format!("console-consumer-{}", 10_000 + random.below(90_000));
        ask(traffic, 1, &id);
    });
    assert_eq!(changes(&traffic), [] as [Json; 0]);
}

#[test]
fn clients_versions_settings_and_error_codes_that_came_or_went() {
    let traffic = minute(|traffic, is_after| {
        let (acks, version) = if is_after { (1, 10) } else { (-1, 9) };
        traffic.exchange(1, "app", ("Produce", version), &json!({"Acks": acks}), &json!({}));
        traffic.exchange(2, "app", ("Produce", 9), &json!({"Acks": -1}), &json!({}));
        ask(traffic, 3, if is_after { "new" } else { "old" });
        let code = if is_after { 0 } else { 30 };
        traffic.exchange(4, "tool", ("ListGroups", 3), &json!({}), &json!({"ErrorCode": code}));
    });
    let found = changes(&traffic);
    let of = |name: &str| {
        let rows = found.iter().filter(|it| it["change"] == name);
        Json::from_iter(
            rows.map(|it| json!([it["client_ids"], it["hosts"], it["before"], it["after"]])),
        )
    };
    let clients = json!([[["new"], ["10.0.0.3"], 0, 300], [["old"], ["10.0.0.3"], 300, 0]]);
    assert_eq!(of("client"), clients);
    let values = [json!({"acks": "all", "Produce": 9}), json!({"acks": "1", "Produce": 10})];
    assert_eq!(of("configuration"), json!([[["app"], ["10.0.0.1"], values[0], values[1]]]));
    assert_eq!(of("error-code"), json!([[["tool"], ["10.0.0.4"], 300, 0]]));
}

#[test]
fn a_setting_that_only_one_side_shows_is_no_change() {
    let mut is_first = true;
    let traffic = minute(|traffic, _| {
        if std::mem::take(&mut is_first) {
            let (join, joined) =
                admission(json!({"ProtocolType": "consumer", "SessionTimeoutMs": 45_000}));
            traffic.exchange(1, "app", ("JoinGroup", 5), &join, &joined);
        }
        traffic.exchange(1, "app", ("Heartbeat", 2), &json!({}), &json!({}));
    });
    assert_eq!(changes(&traffic), [] as [Json; 0]);
}

#[test]
fn a_warning_belongs_to_the_side_on_which_it_was_active() {
    let capture = "tests/data/faults/frozen-broker.pcap.zst";
    let findings = lines(&kafscope(&["check", capture, "--json"], ""));
    let start: jiff::Timestamp = findings[0]["periods"][0][0].as_str().unwrap().parse().unwrap();
    let end: jiff::Timestamp = findings[0]["periods"][0][1].as_str().unwrap().parse().unwrap();
    let warnings = |at: jiff::Timestamp| {
        let found = lines(&kafscope(&["diff", capture, "--json", "--at", &at.to_string()], ""));
        let own = found.iter().filter(|it| it["kind"] == findings[0]["kind"]);
        Json::from_iter(own.map(|it| json!([it["before"], it["after"]])))
    };
    let length = start.duration_until(end);
    // A time is seldom known to the millisecond.
    assert_eq!(warnings(start + length / 50), json!([[false, true]]));
    assert_eq!(warnings(start + length / 2), json!([]));
}

#[test]
fn a_short_side_has_no_rates_and_an_empty_one_is_an_error() {
    let traffic = minute(|traffic, is_after| {
        (0..1 + 5 * u8::from(is_after)).for_each(|_| ask(traffic, 1, "app"))
    });
    let until = (middle().parse::<jiff::Timestamp>().unwrap() + jiff::SignedDuration::from_secs(9))
        .to_string();
    let run = traffic.run(&["diff", "--at", &middle(), "--until", &until]);
    assert!(run.stdout.contains("no rates are compared, because a side is shorter than 10 s"));
    assert_eq!(run.status, 0);
    let run = traffic.run(&["diff", "--at", &until, "--until", &middle()]);
    assert!(run.stderr.contains("--at: no selected traffic after"), "{}", run.stderr);
    assert_eq!((run.status, run.stdout.as_str()), (2, ""));
}

#[test]
#[ignore = "slow"]
fn the_tui_compares_a_marked_period_within_the_filter() {
    let traffic = minute(|traffic, is_after| {
        for _ in 0..1 + 3 * usize::from(is_after) {
            ask(traffic, 1, "app");
            traffic.exchange(2, "search", METADATA, &json!({}), &json!({}));
        }
    });
    let mut tui = Tui::open(&traffic, 120, 40);
    tui.press("4 <backtab>").line(":diff TIME");
    tui.press("1").run("filter app").run("601").press("M G M 4 <backtab>");
    assert!(tui.line("~ ListGroups from app").contains("10 -> 40 requests/s"), "{}", tui.text());
    tui.line("after: the marked period");
    tui.lacks("Metadata from");
    tui.press("<enter>").line("ListGroups from app");
    tui.press("<esc>").line("1 change");
    tui.run("diff 03:00:00").line("times are in UTC");
    assert!(
        tui.run(&format!("diff {}", middle())).line("from app").contains("10 -> 40 requests/s")
    );
}
