//! Healthy applications get no warning and no untrue statement, however their capture is cut.

use std::{assert_matches, collections::BTreeSet, time::Duration};

use serde_json::Value;

use crate::support::{
    program::kafscope,
    raised::raised,
    random::Random,
    recording::{Packet, Recording, recordings},
    sweep,
};

const HEALTHY: [&str; 7] =
    ["connect", "deployment", "faststream", "faust", "flink", "spring-retry", "streams"];

#[test]
#[ignore = "slow"]
fn no_window_of_a_healthy_recording_warns() {
    let mut random = Random(57);
    for (name, recording) in healthy() {
        assert_no_warning(&recording, &name);
        let length = (recording.packets.last().unwrap().time - recording.packets[0].time).as_secs();
        for _ in 0..length.saturating_sub(20).min(sweep::size(1, 4)) {
            let start = random.below(length as usize - 19) as u64;
            let end = start + 20 + random.below(26) as u64;
            assert_no_warning(&window(&recording, start, end), &format!("{name} {start}..{end}"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn no_single_broker_of_a_healthy_recording_warns() {
    let mut n_cuts = 0;
    for (name, recording) in healthy() {
        let brokers: BTreeSet<_> = json_lines(&["list"], &recording)
            .iter()
            .filter_map(|exchange| exchange["server"].as_str().map(str::to_owned))
            .collect();
        for broker in brokers.iter().filter(|_| brokers.len() > 1) {
            let mut cut = recording.clone();
            cut.packets.retain(|packet| endpoints(packet).contains(broker));
            assert_no_warning(&cut, &format!("{name} at {broker}"));
            n_cuts += 1;
        }
    }
    assert!(n_cuts >= 6, "{n_cuts}");
}

#[test]
fn fetches_of_an_unnamed_topic_id_may_be_of_any_topic() {
    assert_no_warning(&application("streams-midstream"), "streams-midstream");
}

#[test]
#[ignore = "slow"]
fn a_pause_is_excused_by_the_header_with_the_due_time() {
    let mut recording = application("spring-retry");
    assert!(finding(&recording, "unread-records").is_none());
    recording.replace("backoff-timestamp", "created-timestamp");
    assert!(finding(&recording, "unread-records").is_some());
}

#[test]
#[ignore = "slow"]
fn a_member_need_not_read_its_own_output() {
    let mut recording = application("faust");
    assert!(finding(&recording, "unread-records").is_none());
    // Give the Produce requests another client id. The API key is 8 bytes before it.
    for packet in &mut recording.packets {
        if let Some(at) = memchr::memmem::find(&packet.frame, b"\0\x0cfaust-0.15.3")
            && packet.frame[at - 8..at - 6] == [0, 0]
        {
            packet.frame[at + 2] = b'F';
        }
    }
    assert!(advice(&recording, "unread-records").starts_with("unless the pause is intended"));
    assert_eq!(finding(&recording, "unread-records").unwrap()["severity"], "note");
}

#[test]
fn connect_rebalances_for_its_configuration() {
    let groups = json_lines(&["stats", "--groups"], &application("connect"));
    let text = Value::from(groups).to_string();
    assert_eq!(text.matches("\"config-changed\"").count(), 14);
    assert!(!text.contains("second-round"));
}

#[test]
fn a_shared_client_id_does_not_put_a_subscriber_in_a_group() {
    let recording = application("faststream");
    for start in [0, 10] {
        let rows = json_lines(&["stats", "--by=offsets"], &window(&recording, start, 60));
        let readers: BTreeSet<_> = rows
            .iter()
            .filter_map(|row| Some((row["topic"].as_str()?, row["group"].as_str())))
            .collect();
        assert_eq!(readers, [("emails", None), ("signups", Some("welcome"))].into());
    }
}

#[test]
#[ignore = "slow"]
fn standbys_are_not_idle_and_finished_restores_do_not_lag() {
    let recording = application("streams");
    assert!(finding(&recording, "idle-consumers").is_none());
    let mut rows = json_lines(&["stats", "--by=offsets"], &recording);
    rows.retain(|row| row["group"].is_null() && row["fetched"].is_object());
    let lags: BTreeSet<_> = rows.iter().map(|row| row["lag"].as_i64()).collect();
    assert_eq!(lags, [None, Some(0)].into());
}

#[test]
fn advice_suits_checkpoints_and_offset_polling() {
    assert!(advice(&application("flink"), "producer-leak").contains("checkpoint less often"));
    assert!(advice(&application("spark"), "metadata-storm").contains("longer trigger"));
}

#[test]
fn a_lagging_group_with_idle_members_needs_no_more_consumers() {
    let advice = advice(&application("range-assignor"), "consumer-lag");
    assert!(advice.contains("range assignor") && !advice.contains("add consumers"), "{advice}");
}

fn application(name: &str) -> Recording {
    Recording::read(&format!("../applications/{name}.pcap.zst"))
}

fn healthy() -> impl Iterator<Item = (String, Recording)> {
    let mut names = recordings();
    names.retain(|name| name.contains("-healthy"));
    sweep::sample(names, 8, &mut Random(57))
        .into_iter()
        .map(|name| (name.clone(), Recording::read(&name)))
        .chain(HEALTHY.map(|name| (name.to_owned(), application(name))))
}

/// The packets from second `start` to second `end`.
fn window(recording: &Recording, start: u64, end: u64) -> Recording {
    let time = |second| recording.packets[0].time + Duration::from_secs(second);
    let mut cut = recording.clone();
    cut.packets.retain(|packet| (time(start)..time(end)).contains(&packet.time));
    cut
}

/// The source and destination of an Ethernet frame with IPv4 and TCP, as `address:port`.
fn endpoints(packet: &Packet) -> [String; 2] {
    [(26, 34), (30, 36)].map(|(address_at, port_at)| {
        let [a, b, c, d] = *packet.frame[address_at..].first_chunk::<4>().unwrap();
        let port = u16::from_be_bytes(*packet.frame[port_at..].first_chunk().unwrap());
        format!("{a}.{b}.{c}.{d}:{port}")
    })
}

#[track_caller]
fn assert_no_warning(recording: &Recording, name: &str) {
    let found = raised(&recording.to_pcap());
    assert!(found.iter().all(|[severity, ..]| severity == "note"), "{name}: {found:?}");
}

fn advice(recording: &Recording, kind: &str) -> String {
    finding(recording, kind).unwrap()["advice"].as_str().unwrap().to_owned()
}

fn finding(recording: &Recording, kind: &str) -> Option<Value> {
    json_lines(&["check"], recording).into_iter().find(|line| line["kind"] == kind)
}

fn json_lines(args: &[&str], recording: &Recording) -> Vec<Value> {
    let run = kafscope(&[args, &["--json", "-"]].concat(), recording.to_pcap().as_slice());
    assert_matches!(run.status, 0 | 1, "{}", run.stderr);
    run.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}
