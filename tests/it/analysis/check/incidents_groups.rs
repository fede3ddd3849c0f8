//! `rebalance-loop`, `poll-timeout` and `commit-per-record`, and the causes in `stats --groups`.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::Traffic,
    payload::{encoded, hex},
};

const SECOND: u64 = 1_000_000;

fn versioned(name: &str, values: &Json) -> String {
    hex(&[&[0, 0], &encoded(name, 0, values)[..]].concat())
}

/// A classic group `g` whose members all have the client id `app`.
struct Classic {
    traffic: Traffic,
    generation: i32,
    /// The connection and member id of each member; the first is the leader.
    members: Vec<(u8, String)>,
    n_joined: usize,
    protocol: &'static str,
    topic: &'static str,
    poll_interval_ms: i32,
    is_static: bool,
    /// The number of partitions that the leader assigns, of 6.
    n_assigned: usize,
}

impl Classic {
    fn new() -> Classic {
        Classic {
            traffic: Traffic::new(),
            generation: 0,
            members: Vec::new(),
            n_joined: 0,
            protocol: "range",
            topic: "orders",
            poll_interval_ms: 300_000,
            is_static: false,
            n_assigned: 6,
        }
    }

    fn join_request(&self, connection: u8, id: &str) -> Json {
        let metadata = versioned("ConsumerProtocolSubscription", &json!({"Topics": [self.topic]}));
        json!({"GroupId": "g", "MemberId": id, "SessionTimeoutMs": 10_000,
            "GroupInstanceId": self.is_static.then(|| format!("instance-{connection}")),
            "RebalanceTimeoutMs": self.poll_interval_ms, "ProtocolType": "consumer",
            "Protocols": [{"Name": self.protocol, "Metadata": metadata}]})
    }

    fn join(&mut self, connection: u8) {
        self.n_joined += 1;
        let id = format!("m{}", self.n_joined);
        let request = self.join_request(connection, "");
        let response = json!({"ErrorCode": 79, "MemberId": id});
        self.traffic.exchange(connection, "app", ("JoinGroup", 5), &request, &response);
        self.heartbeats(27);
        self.members.push((connection, id));
        self.rebalance();
    }

    fn leave(&mut self, connection: u8, reason: Option<&str>) {
        let at = self.members.iter().position(|of| of.0 == connection);
        let (_, id) = self.members.remove(at.unwrap());
        let request = json!({"GroupId": "g", "Members": [{"MemberId": id, "Reason": reason}]});
        self.traffic.exchange(connection, "app", ("LeaveGroup", 5), &request, &json!({}));
        self.heartbeats(27);
        self.rebalance();
    }

    fn heartbeats(&mut self, error: i16) {
        for (connection, id) in &self.members {
            let request = json!({"GroupId": "g", "GenerationId": self.generation, "MemberId": id});
            let response = json!({"ErrorCode": error});
            self.traffic.exchange(*connection, "app", ("Heartbeat", 3), &request, &response);
        }
    }

    fn run_for(&mut self, seconds: u64) {
        self.traffic.wait(seconds * SECOND);
        self.heartbeats(0);
    }

    fn rebalance(&mut self) {
        self.generation += 1;
        let mut pending = Vec::new();
        for (connection, id) in &self.members {
            let request = self.join_request(*connection, id);
            pending.push(self.traffic.ask(*connection, "app", ("JoinGroup", 5), &request));
            self.traffic.wait(1_000);
        }
        for (at, (_, id)) in self.members.iter().enumerate() {
            let listed = self.members.iter().filter(|_| at == 0);
            let listed: Json = listed.map(|(_, id)| json!({"MemberId": id})).collect();
            let response = json!({"GenerationId": self.generation, "ProtocolName": self.protocol,
                "Leader": self.members[0].1, "MemberId": id, "Members": listed});
            self.traffic.answer(&pending[at], &response);
        }
        for (at, (connection, id)) in self.members.iter().enumerate() {
            let own: Json = (at..self.n_assigned).step_by(self.members.len()).collect();
            let own = json!({"AssignedPartitions": [{"Topic": self.topic, "Partitions": own}]});
            let request = json!({"GroupId": "g", "GenerationId": self.generation, "MemberId": id});
            let response = json!({"Assignment": versioned("ConsumerProtocolAssignment", &own)});
            self.traffic.exchange(*connection, "app", ("SyncGroup", 3), &request, &response);
        }
    }

    /// A stable member, and another that restarts every 3 s.
    fn restarting(n_restarts: u8) -> Classic {
        let mut group = Classic::new();
        group.join(1);
        group.join(2);
        for connection in 2..2 + n_restarts {
            group.run_for(3);
            group.leave(connection, None);
            group.join(connection + 1);
        }
        group
    }
}

fn commit(traffic: &mut Traffic, member: &str, offset: i64) {
    let request = json!({"GroupId": "g", "MemberId": member, "Topics": [
        {"Name": "orders", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": offset}]}]});
    traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &json!({}));
}

fn incidents(traffic: &Traffic) -> Vec<Json> {
    let kinds = ["rebalance-loop", "poll-timeout", "commit-per-record"];
    let mut lines = traffic.json(&["check"]);
    lines.retain(|line| kinds.iter().any(|kind| line["kind"] == *kind));
    lines
}

#[track_caller]
fn assert_healthy(traffic: &Traffic) {
    assert_eq!(Json::from(incidents(traffic)), json!([]));
}

#[track_caller]
fn only(traffic: &Traffic, kind: &str) -> Json {
    let mut found = incidents(traffic);
    assert!(found.len() == 1 && found[0]["kind"] == kind, "{found:?}");
    found.remove(0)
}

fn epochs(traffic: &Traffic) -> Vec<Json> {
    let lines = traffic.json(&["stats", "--groups"]);
    lines[0]["epochs"].as_array().unwrap().clone()
}

fn triggers(traffic: &Traffic) -> String {
    let epochs = epochs(traffic);
    let names = epochs.iter().map(|epoch| epoch["cause"]["trigger"].as_str().unwrap());
    names.collect::<Vec<_>>().join(" ")
}

#[test]
fn the_third_restart_in_succession_is_a_loop() {
    assert_healthy(&Classic::restarting(2).traffic);
    let traffic = Classic::restarting(3).traffic;
    let found = only(&traffic, "rebalance-loop");
    assert_eq!(found["severity"], "warning");
    assert_eq!(found["figures"]["rebalances"], 7);
    assert_eq!(triggers(&traffic), format!("joined joined{}", " left restarted".repeat(3)));
}

#[test]
fn scale_out_rolling_restart_and_shutdown_are_not_a_loop() {
    let mut group = Classic::new();
    (1..=6).for_each(|connection| group.join(connection));
    for connection in 1..=6 {
        group.run_for(2);
        group.leave(connection, None);
        group.join(connection + 10);
    }
    (11..=16).for_each(|connection| group.leave(connection, None));
    assert_eq!(epochs(&group.traffic).len(), 23);
    assert_healthy(&group.traffic);
}

#[test]
fn occasional_restarts_are_not_a_loop() {
    let mut group = Classic::new();
    for connection in 1..=6 {
        group.join(connection);
        group.run_for(900);
        group.leave(connection, None);
    }
    assert_healthy(&group.traffic);
}

#[test]
fn cooperative_second_rounds_are_named_and_are_not_a_loop() {
    let mut group = Classic::new();
    group.protocol = "cooperative-sticky";
    group.join(1);
    for connection in 2..=7 {
        group.n_assigned = 5;
        group.join(connection);
        group.n_assigned = 6;
        group.rebalance();
    }
    assert_eq!(triggers(&group.traffic), format!("joined{}", " joined second-round".repeat(6)));
    assert!(epochs(&group.traffic).iter().all(|epoch| epoch["unowned"] == json!([])));
    assert_healthy(&group.traffic);
}

#[test]
fn five_rebalances_of_the_same_members_are_a_loop() {
    let mut group = Classic::new();
    group.join(1);
    for topic in ["a", "b", "a", "b"] {
        group.topic = topic;
        group.rebalance();
    }
    assert_healthy(&group.traffic);
    group.heartbeats(22);
    group.rebalance();
    let expected = format!("joined{} rejected", " subscription-changed".repeat(4));
    assert_eq!(triggers(&group.traffic), expected);
    let found = only(&group.traffic, "rebalance-loop");
    assert!(found["advice"].as_str().unwrap().starts_with("subscribe once"), "{found}");
}

#[test]
fn a_crash_loop_shows_as_expired_sessions() {
    let mut group = Classic::new();
    group.join(1);
    for connection in 2..=5 {
        group.join(connection);
        group.members.pop();
        group.run_for(11);
        group.heartbeats(27);
        group.rebalance();
    }
    assert!(triggers(&group.traffic).ends_with("session-expired restarted session-expired"));
    let found = only(&group.traffic, "rebalance-loop");
    assert!(found["advice"].as_str().unwrap().contains("session.timeout.ms"), "{found}");
}

#[test]
fn the_text_starts_with_a_table_and_folds_loops() {
    let mut group = Classic::restarting(5);
    group.n_assigned = 4;
    group.rebalance();
    let quiet = json!({"GroupId": "a-quiet-group-".repeat(8)});
    group.traffic.exchange(99, "app", ("OffsetCommit", 8), &quiet, &json!({}));
    let text = group.traffic.run(&["stats", "--groups"]).stdout;
    let table: Vec<&str> = text.lines().take_while(|line| !line.is_empty()).collect();
    assert!(table[3].contains(&"a-quiet-group-".repeat(8)), "{text}");
    assert!(
        table[2].starts_with("  g ") && table[2].ends_with("12  loop, 2 unowned partitions"),
        "{text}"
    );
    for part in [
        "9 rebalances folded",
        "5  app joined after a member with the same client id had left",
        "cause: app@…0.2 left",
        "no member owns orders 4-5",
    ] {
        assert!(text.contains(part), "{part}\n{text}");
    }
    let all = group.traffic.run(&["stats", "--groups", "--all"]).stdout;
    assert_eq!((all.matches("cause: ").count(), all.contains("folded")), (13, false));
}

#[test]
fn a_stated_poll_timeout_is_reported_with_the_loop_as_its_symptom() {
    let mut group = Classic::new();
    group.poll_interval_ms = 20_000;
    group.join(2);
    for _ in 0..4 {
        group.join(1);
        group.run_for(20);
        group.leave(1, Some("consumer poll timeout has expired."));
        group.run_for(4);
    }
    let found = only(&group.traffic, "poll-timeout");
    assert_eq!(found["figures"]["timeouts"], 4);
    assert_eq!(found["figures"]["max_poll_interval_ms"], 20_000);
    assert_eq!(found["symptoms"][0]["kind"], "rebalance-loop");
}

#[test]
fn a_leave_without_a_reason_is_a_poll_timeout_only_after_a_stall() {
    let scenario = |(active, stalled), reason, connection| {
        let mut group = Classic::new();
        group.poll_interval_ms = 60_000;
        group.join(1);
        group.run_for(active);
        commit(&mut group.traffic, "m1", 7);
        group.run_for(stalled);
        group.leave(1, reason);
        group.run_for(5);
        group.join(connection);
        group.traffic
    };
    let stalled = scenario((100, 60), None, 1);
    assert_eq!(only(&stalled, "poll-timeout")["figures"]["timeouts"], 1);
    assert_eq!(triggers(&stalled), "joined poll-timeout");
    // No poll timeout is inferred for a new process, after a recent commit, after a short
    // membership, or if the member gives another reason.
    assert_healthy(&scenario((100, 60), None, 2));
    assert_healthy(&scenario((100, 10), None, 1));
    assert_healthy(&scenario((1, 30), None, 1));
    assert_healthy(&scenario((100, 60), Some("the consumer unsubscribed from all topics"), 1));
}

#[test]
fn a_static_member_times_out_without_leaving() {
    for (error, n_incidents) in [(0, 1), (25, 0)] {
        let mut group = Classic::new();
        (group.poll_interval_ms, group.is_static) = (30_000, true);
        group.join(1);
        group.run_for(29);
        group.heartbeats(error);
        group.members.clear();
        group.run_for(20);
        group.join(1);
        assert_eq!(incidents(&group.traffic).len(), n_incidents);
    }
}

#[test]
fn a_member_that_sends_heartbeats_but_misses_a_rebalance_times_out() {
    let mut group = Classic::new();
    group.poll_interval_ms = 30_000;
    group.join(1);
    let request = group.join_request(2, "");
    let pending = group.traffic.ask(2, "app", ("JoinGroup", 5), &request);
    for _ in 0..10 {
        group.heartbeats(27);
        group.traffic.wait(3 * SECOND);
    }
    let response = json!({"GenerationId": 2, "Leader": "m2", "MemberId": "m2",
        "Members": [{"MemberId": "m2"}]});
    group.traffic.answer(&pending, &response);
    only(&group.traffic, "poll-timeout");
}

/// A KIP-848 consumer that joins four times and leaves after `seconds`.
fn rejoining_consumer(seconds: u64, is_same_process: bool) -> Traffic {
    let mut traffic = Traffic::new();
    for nth in 1..=4_u8 {
        let connection = if is_same_process { 1 } else { nth };
        let id = format!("m{connection}");
        let api = ("ConsumerGroupHeartbeat", 1);
        let join = json!({"GroupId": "g", "MemberId": id, "RebalanceTimeoutMs": 10_000,
            "SubscribedTopicNames": ["orders"]});
        traffic.exchange(connection, "app", api, &join, &json!({"MemberEpoch": nth * 2}));
        traffic.wait(seconds * SECOND);
        let leave = json!({"GroupId": "g", "MemberId": id, "MemberEpoch": -1});
        traffic.exchange(connection, "app", api, &leave, &json!({"MemberEpoch": -1}));
        traffic.wait(2 * SECOND);
    }
    traffic
}

#[test]
fn consumer_groups_tell_poll_timeouts_from_restarts() {
    let stalling = rejoining_consumer(10, true);
    assert_eq!(only(&stalling, "poll-timeout")["figures"]["timeouts"], 4);
    only(&rejoining_consumer(3, true), "rebalance-loop");
    let restarting = rejoining_consumer(10, false);
    only(&restarting, "rebalance-loop");
    assert_eq!(triggers(&restarting), "joined restarted restarted restarted");
}

#[test]
fn a_consumer_that_stops_fetching_and_outlives_its_leave_has_timed_out() {
    let scenario = |pause: u64, closes_after: u64| {
        let mut group = Classic::new();
        group.poll_interval_ms = 30_000;
        group.join(1);
        let batch = json!({"records": [{"value": "00"}]});
        let records =
            json!({"Responses": [{"Topic": "orders", "Partitions": [{"Records": [batch]}]}]});
        let fetch = ("Fetch", 12);
        group.traffic.exchange(1, "app", fetch, &json!({}), &records);
        group.run_for(pause);
        group.leave(1, None);
        group.traffic.wait(closes_after * SECOND);
        group.traffic.exchange(1, "app", fetch, &json!({}), &json!({}));
        group.traffic
    };
    only(&scenario(30, 5), "poll-timeout");
    assert_healthy(&scenario(30, 0));
    assert_healthy(&scenario(10, 5));
}

#[test]
fn only_frequent_commits_of_single_records_are_noted() {
    let commits = |n: i64, step: i64, interval: u64| {
        let mut traffic = Traffic::new();
        let software = json!({"ClientSoftwareName": "librdkafka", "ClientSoftwareVersion": "2"});
        traffic.exchange(1, "app", ("ApiVersions", 3), &software, &json!({}));
        for nth in 0..n {
            commit(&mut traffic, "", nth * step);
            traffic.wait(interval);
        }
        traffic
    };
    let found = only(&commits(50, 1, SECOND / 10), "commit-per-record");
    assert_eq!(found["severity"], "note");
    assert_eq!(
        (&found["figures"]["commits"], &found["figures"]["records"]),
        (&json!(50), &json!(49))
    );
    // `commit-per-record` ignores a few commits, commits of whole batches, commits without new
    // records, and timed commits on a quiet topic.
    assert_healthy(&commits(49, 1, SECOND / 10));
    assert_healthy(&commits(60, 20, SECOND / 10));
    assert_healthy(&commits(60, 0, SECOND / 10));
    assert_healthy(&commits(60, 1, SECOND));
}

#[test]
fn an_unnamed_library_may_commit_each_fetched_batch() {
    let consumer = |per_batch: i64| {
        let mut traffic = Traffic::new();
        for offset in 0..60 {
            if offset % per_batch == 0 {
                let records = vec![json!({}); per_batch as usize];
                let batch = json!({"base_offset": offset, "records": records});
                let partition = json!({"Records": [batch]});
                let fetched =
                    json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
                traffic.exchange(1, "app", ("Fetch", 12), &json!({}), &fetched);
            }
            commit(&mut traffic, "", offset);
            traffic.wait(SECOND / 10);
        }
        traffic
    };
    assert_healthy(&consumer(1));
    only(&consumer(10), "commit-per-record");
}
