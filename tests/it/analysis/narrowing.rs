//! A warning survives a filter on what it affects, any window that overlaps it, and a later end of
//! the capture.

use std::{collections::BTreeSet, time::Duration};

use jiff::Timestamp;
use serde_json::Value as Json;

use crate::support::{
    capture_builder::lines,
    program::kafscope,
    random::Random,
    recording::{
        DIRECTORY, Recording, incidents, incidents_of, recordings, recordings_of_every_kind,
    },
    sweep,
};

const PAUSED: &str = "java-4.4.0-unread-records-paused.pcap.zst";

fn warnings(name: &str) -> impl Iterator<Item = &'static Json> + use<> {
    incidents_of(name).filter(|incident| incident["severity"] != "note")
}

fn period(incident: &Json) -> [Timestamp; 2] {
    ["time", "end_time"].map(|member| incident[member].as_str().unwrap().parse().unwrap())
}

/// The flags that select each thing that `incident` affects, without and with a random window.
fn narrowings(incident: &Json, random: &mut Random) -> Vec<Vec<String>> {
    let mut subjects = vec![Vec::new()];
    for (member, condition) in [
        ("groups", "group == {}"),
        ("client_ids", "client_id == {}"),
        ("transactional_ids", "transactional_id == {}"),
    ] {
        for name in incident[member].as_array().unwrap() {
            subjects.push(vec!["--filter".to_owned(), condition.replace("{}", &name.to_string())]);
        }
    }
    for topic in incident["topics"].as_array().unwrap() {
        subjects.push(vec!["--topic".to_owned(), topic.as_str().unwrap().to_owned()]);
    }
    let [start, end] = period(incident);
    let mut narrowings = subjects[1..].to_vec();
    for subject in subjects {
        let inside = start + end.duration_since(start) * random.below(100) as i32 / 100;
        let margin = Duration::from_millis([1, 300, 5_000][random.below(3)]);
        let [since, until] = [inside - margin, inside + margin].map(|time| time.to_string());
        narrowings.push([subject, vec!["--since".into(), since, "--until".into(), until]].concat());
    }
    narrowings
}

#[test]
#[ignore = "slow"]
fn a_warning_survives_any_filter_on_what_it_affects_and_when() {
    let mut random = Random(65);
    let mut failures = Vec::new();
    let mut n_compared = 0;
    for name in recordings_of_every_kind(9) {
        let path = format!("{DIRECTORY}/{name}");
        for warning in warnings(&name) {
            for flags in sweep::sample(narrowings(warning, &mut random), 1, &mut random) {
                n_compared += 1;
                let args: Vec<&str> =
                    [&path].into_iter().chain(&flags).map(String::as_str).collect();
                if !incidents(&args, "").contains(warning) {
                    failures.push(format!("{name}: {} with {flags:?}", warning["kind"]));
                }
            }
        }
    }
    assert!(n_compared > 25);
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[ignore = "slow"]
fn a_filter_selects_only_its_own_incidents_in_the_period() {
    let count = |path: &str, flags: &[&str]| incidents(&[&[path], flags].concat(), "").len();
    let slow = "samples/slow-consumer.pcap.zst";
    assert_eq!(count(slow, &["--topic", "orders11", "--since", "12:05:15"]), 1);
    assert_eq!(count(slow, &["--topic", "orders11", "--until", "12:05:06"]), 0);
    assert_eq!(count(slow, &["--topic", "other"]), 0);
    let paused = &format!("{DIRECTORY}/{PAUSED}");
    assert_eq!(count(paused, &["--filter", "group == 'retail-carts-service'"]), 1);
    assert_eq!(count(paused, &["--since", "23:17:25", "--until", "23:17:35"]), 1);
    assert_eq!(count(paused, &["--since", "23:17:25.0000001", "--until", "23:17:25.0000002"]), 1);
    assert_eq!(count(paused, &["--since", "22:00", "--until", "22:01"]), 0);
    assert_eq!(count(paused, &["--filter", "api == 'ApiVersions'"]), 0);
}

#[test]
fn a_filter_that_matches_nothing_says_so() {
    let run = kafscope(&["check", "--json", "samples/topics.pcap", "--filter", "group == 'x'"], "");
    assert!(lines(&run).is_empty());
    assert!(run.stderr.contains("no exchanges match"), "{}", run.stderr);
}

/// Only a fault that lasts until the end of a recording is known to have lasted at every cut.
#[test]
#[ignore = "slow"]
fn a_longer_capture_keeps_the_warning_about_a_lasting_fault() {
    let mut random = Random(66);
    let mut n_warned = 0;
    let mut names = recordings();
    names.retain(|name| name.contains("unread-records") || name.contains("stuck-consumer"));
    for name in sweep::size(names, recordings()) {
        let mut recording = Recording::read(&name);
        let last = recording.packets.last().unwrap().time;
        let since_epoch = |time: Timestamp| time.as_duration().unsigned_abs();
        let is_lasting =
            |warning: &&Json| since_epoch(period(warning)[1]).as_secs() + 2 >= last.as_secs();
        let Some(warning) = warnings(&name).find(is_lasting) else {
            continue;
        };
        let start = since_epoch(period(warning)[0]);
        let n_cuts = sweep::size(3, 12);
        let mut verdicts = Vec::new();
        for nth in (0..n_cuts).rev() {
            let percent = 50 + (nth * 50 + random.below(50)) / n_cuts;
            let end = start + (last - start) * percent as u32 / 100;
            recording.packets.retain(|packet| packet.time <= end);
            let found = incidents(&["-"], recording.to_pcap());
            verdicts.insert(0, found.iter().any(|incident| incident["severity"] != "note"));
        }
        assert!(verdicts.is_sorted(), "{name}: {verdicts:?}");
        n_warned += usize::from(verdicts.contains(&true));
    }
    assert!(n_warned >= 3, "{n_warned}");
}

/// The incidents that `flags` keep, each by its kind, subject and start.
fn kept(name: &str, flags: &[&str]) -> BTreeSet<String> {
    let path = format!("{DIRECTORY}/{name}");
    let found = incidents(&[&[path.as_str()], flags].concat(), "");
    found.iter().map(|it| format!("{} {} {}", it["kind"], it["subject"], it["time"])).collect()
}

/// Terms that select some incidents of a recording, and terms that select none.
fn terms(name: &str) -> Vec<String> {
    let mut terms = vec![r#""other" in topics"#.to_owned(), r#"api == "Metadata""#.to_owned()];
    for incident in incidents_of(name) {
        for (member, term) in [
            ("groups", "group == {}"),
            ("client_ids", "client_id == {}"),
            ("topics", "{} in topics"),
        ] {
            let names = incident[member].as_array().unwrap();
            terms.extend(names.iter().map(|name| term.replace("{}", &name.to_string())));
        }
        for topic in incident["topics"].as_array().unwrap() {
            terms.push(format!(r#""{}-0" in partitions"#, topic.as_str().unwrap()));
        }
        let [start, end] = period(incident);
        terms.extend([
            format!(r#"time < timestamp("{start}")"#),
            format!(r#"time > timestamp("{end}")"#),
        ]);
    }
    terms
}

/// Whether a conjunction judges two terms together: as one period, or on one exchange.
fn are_judged_together(a: &str, b: &str) -> bool {
    let is_time = |term: &str| term.starts_with("time");
    let is_field = |term: &str| term.contains(" == ");
    is_time(a) && is_time(b) || is_field(a) && is_field(b)
}

#[test]
#[ignore = "slow"]
fn alternatives_keep_the_union_and_conjunctions_the_intersection() {
    let mut random = Random(67);
    let (mut n_distinct, mut n_intersecting) = (0, 0);
    for name in recordings_of_every_kind(10) {
        let terms = terms(&name);
        for _ in 0..sweep::size(1, 4) {
            let [a, b] = [(); 2].map(|()| &terms[random.below(terms.len())]);
            let kept = |filter: &str| kept(&name, &["--filter", filter]);
            let (of_a, of_b) = (kept(a), kept(b));
            n_distinct += usize::from(of_a != of_b);
            assert_eq!(kept(&format!("{a} || {b}")), &of_a | &of_b, "{name}: {a} || {b}");
            let of_both = kept(&format!("{a} && {b}"));
            if a != b && are_judged_together(a, b) {
                assert!(of_both.is_subset(&(&of_a & &of_b)), "{name}: {a} && {b}");
            } else {
                assert_eq!(of_both, &of_a & &of_b, "{name}: {a} && {b}");
                n_intersecting += usize::from(!of_both.is_empty());
            }
        }
    }
    assert!(n_distinct > 5 && n_intersecting > 5, "{n_distinct} {n_intersecting}");
}

/// The kinds that last until the end of the capture, unless it shows that they ended.
const OPEN_ENDED: [&str; 3] = ["broker-unavailable", "no-progress", "advertised-listener"];

/// An incident and its symptoms.
fn parts(incident: &Json) -> impl Iterator<Item = &Json> {
    [incident].into_iter().chain(incident["symptoms"].as_array().into_iter().flatten())
}

/// The starts and ends of an incident and its symptoms.
fn times(incident: &Json) -> impl Iterator<Item = Timestamp> {
    let times = parts(incident).flat_map(|part| {
        let periods = part["periods"].as_array().into_iter().flatten();
        [&part["time"], &part["end_time"]]
            .into_iter()
            .chain(periods.flat_map(|it| [&it[0], &it[1]]))
    });
    times.filter_map(|time| time.as_str()?.parse().ok())
}

#[test]
#[ignore = "slow"]
fn a_window_keeps_nothing_that_begins_after_it_or_has_ended() {
    let mut random = Random(68);
    let mut n_ended = 0;
    for name in recordings_of_every_kind(11) {
        let Some(start) = incidents_of(&name).flat_map(times).min() else { continue };
        let until = (start - Duration::from_millis(1_000 + random.below(5_000) as u64)).to_string();
        assert_eq!(kept(&name, &["--until", &until]), BTreeSet::new(), "{name}");

        let last_packet = Recording::read(&name).packets.last().unwrap().time;
        let capture_end = Timestamp::UNIX_EPOCH + last_packet;
        let is_open = |part: &Json| OPEN_ENDED.iter().any(|&kind| part["kind"] == kind);
        let end = if incidents_of(&name).flat_map(parts).any(is_open) {
            capture_end
        } else {
            incidents_of(&name).flat_map(times).max().unwrap()
        };
        let since = end + Duration::from_millis(500);
        assert_eq!(kept(&name, &["--since", &since.to_string()]), BTreeSet::new(), "{name}");
        n_ended += usize::from(since < capture_end);
    }
    assert!(n_ended > 10, "{n_ended}");
}
