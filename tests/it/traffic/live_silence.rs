//! On an interface, time passes without packets.

use std::{fs, thread, time::Duration};

use serde_json::json;

use super::live_capture::{IDLE, Programs};
use crate::support::{capture_builder::Traffic, live_terminal::LiveTerminal};

/// Ends with a request that is not answered, and that allows a wait of `wait_ms`.
fn pending(api: &str, wait_ms: u32) -> Traffic {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    let (version, request) = match api {
        "Fetch" => (12, json!({"MaxWaitMs": wait_ms, "MinBytes": 1})),
        _ => (7, json!({"GroupId": "g", "MemberId": "m", "RebalanceTimeoutMs": wait_ms})),
    };
    traffic.ask(1, "app", (api, version), &request);
    traffic
}

#[test]
#[ignore = "slow"]
fn check_reports_the_silence_that_it_watched() {
    let programs = Programs::new(&[("dumpcap", &format!("cat packets; {IDLE}"))]);
    fs::write(programs.path("packets"), pending("Fetch", 500).file()).unwrap();
    let run = programs.run("check -i lo --duration 9s");
    assert!(run.status == 1 && run.stdout.contains("1 warning"), "{}", run.stdout);
}

#[test]
#[ignore = "slow"]
fn only_an_interface_flags_a_late_response_without_a_further_packet() {
    let watch = |traffic: Traffic, then: &str| {
        let programs = Programs::new(&[("dumpcap", &format!("cat packets; {then}"))]);
        fs::write(programs.path("packets"), traffic.file()).unwrap();
        (programs.terminal("-i lo"), programs)
    };
    let calm = [
        watch(pending("Fetch", 30_000), IDLE),
        watch(pending("JoinGroup", 300_000), IDLE),
        watch(pending("Fetch", 500), "exit"),
    ];
    let mut pipe = LiveTerminal::start("", 80, 24);
    pipe.feed(&pending("Fetch", 500));
    let (late, _programs) = watch(pending("Fetch", 500), IDLE);
    late.wait_for("1 flagged");
    late.wait_for("1 warning");
    thread::sleep(Duration::from_secs(2));
    for terminal in calm.iter().map(|(terminal, _)| terminal).chain([&*pipe]) {
        terminal.wait_for("0 flagged");
        assert!(!terminal.frames().iter().any(|frame| frame.contains("1 flagged")));
    }
}
