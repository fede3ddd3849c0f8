//! Whether records were read, and how long they waited.

use super::*;
use crate::support::random::Random;
use crate::support::sweep::property;

const SECOND: u64 = 1_000_000;
const PRODUCER: u8 = 9;
/// The connection to the coordinator, which also carries the fetches.
const MEMBER: u8 = 1;

/// A topic that gets two records per partition and second, and one consumer of it.
struct Scene {
    traffic: Traffic,
    group: &'static str,
    /// By partition, the end of the log and the offset after the last record received.
    ends: Vec<i64>,
    positions: Vec<i64>,
    /// The fields of a Fetch request, apart from its topics.
    settings: Json,
}

impl Scene {
    fn new(n_partitions: usize) -> Scene {
        Scene {
            traffic: Traffic::new(),
            group: "billing",
            ends: vec![100; n_partitions],
            positions: vec![100; n_partitions],
            settings: json!({"ReplicaId": -1, "MaxWaitMs": 500, "MinBytes": 1, "SessionEpoch": -1}),
        }
    }

    /// Runs the producer, and calls `consumer` with the number of each second.
    fn run(&mut self, seconds: usize, mut consumer: impl FnMut(&mut Scene, usize)) {
        for second in 0..seconds {
            let next = self.traffic.now + SECOND;
            self.produce();
            consumer(self, second);
            self.traffic.now = self.traffic.now.max(next);
        }
    }

    /// Fetches and commits some partitions once a second.
    fn read(&mut self, seconds: usize, partitions: &[usize]) {
        self.run(seconds, |scene, _| {
            scene.fetch(partitions);
            scene.commit(partitions, 0);
            scene.heartbeat();
        });
    }

    fn produce(&mut self) {
        let ends = self.ends.iter().enumerate();
        let acks: Vec<_> = ends.map(|(at, end)| json!({"Index": at, "BaseOffset": end})).collect();
        let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": acks}]});
        self.traffic.exchange(PRODUCER, "shop", ("Produce", 9), &json!({"Acks": -1}), &response);
        self.ends.iter_mut().for_each(|end| *end += 2);
    }

    fn call(&mut self, api: (&str, i16), mut request: Json, response: Json) {
        request["GroupId"] = json!(self.group);
        self.traffic.exchange(MEMBER, "app", api, &request, &response);
    }

    fn fetch(&mut self, partitions: &[usize]) {
        let (request, response) = self.fetch_messages(partitions);
        self.traffic.exchange(MEMBER, "app", ("Fetch", 12), &request, &response);
    }

    fn fetch_messages(&mut self, partitions: &[usize]) -> (Json, Json) {
        let mut asked = Vec::new();
        let mut got = Vec::new();
        for &at in partitions {
            let from = self.positions[at];
            let end = self.ends[at];
            let records = vec![json!({}); (end - from) as usize];
            let batches: Vec<_> = (from < end)
                .then(|| json!({"base_offset": from, "records": records}))
                .into_iter()
                .collect();
            asked.push(json!({"Partition": at, "FetchOffset": from}));
            got.push(json!({"PartitionIndex": at, "HighWatermark": end, "LastStableOffset": end,
                "LogStartOffset": 0, "Records": batches}));
            self.positions[at] = end;
        }
        let mut request = self.settings.clone();
        request["Topics"] = json!([{"Topic": "orders", "Partitions": asked}]);
        let response = json!({"Responses": [{"Topic": "orders", "Partitions": got}]});
        (request, response)
    }

    /// Commits the positions less `shortfall`.
    fn commit(&mut self, partitions: &[usize], shortfall: i64) {
        let offset = |&at: &usize| json!({"PartitionIndex": at, "CommittedOffset": self.positions[at] - shortfall});
        let request = json!({"MemberId": "m", "GenerationIdOrMemberEpoch": 1, "Topics": [
            {"Name": "orders", "Partitions": partitions.iter().map(offset).collect::<Vec<_>>()}]});
        self.call(("OffsetCommit", 8), request, json!({}));
    }

    fn resume(&mut self, offsets: &[i64]) {
        let offsets = offsets.iter().enumerate();
        let rows =
            offsets.map(|(at, offset)| json!({"PartitionIndex": at, "CommittedOffset": offset}));
        let response =
            json!({"Topics": [{"Name": "orders", "Partitions": rows.collect::<Vec<_>>()}]});
        self.call(("OffsetFetch", 7), json!({}), response);
    }

    fn heartbeat(&mut self) {
        self.call(("Heartbeat", 4), json!({"MemberId": "m"}), json!({}));
    }

    /// Joins as the leader of `members`, and is assigned `partitions`.
    fn join(&mut self, members: &[&str], partitions: &[u8]) {
        let topic = "0000000100066f7264657273";
        let request = json!({"MemberId": "m", "ProtocolType": "consumer", "SessionTimeoutMs": 45_000,
            "Protocols": [{"Name": "range", "Metadata": format!("0000{topic}ffffffff")}]});
        let members: Vec<_> = members.iter().map(|id| json!({"MemberId": id})).collect();
        let response = json!({"GenerationId": 1, "MemberId": "m", "Leader": "m", "Members": members,
            "ProtocolType": "consumer", "ProtocolName": "range"});
        self.call(("JoinGroup", 7), request, response);
        let indexes = partitions.iter().map(|at| format!("{at:08x}")).collect::<Vec<_>>().concat();
        let assignment = format!("0000{topic}{:08x}{indexes}ffffffff", partitions.len());
        let request = json!({"MemberId": "m", "GenerationId": 1, "ProtocolType": "consumer"});
        let response = json!({"ProtocolType": "consumer", "Assignment": assignment});
        self.call(("SyncGroup", 5), request, response);
    }

    fn leave(&mut self) {
        self.call(("LeaveGroup", 1), json!({"MemberId": "m"}), json!({}));
        self.disconnect();
    }

    fn disconnect(&mut self) {
        for direction in [Direction::Request, Direction::Response] {
            self.traffic.close(MEMBER, direction, SegmentKind::Fin);
        }
    }

    fn add_partition(&mut self) {
        self.ends.push(0);
        self.positions.push(0);
    }

    /// The findings that are incidents.
    fn incidents(&self) -> Vec<Json> {
        self.traffic
            .json(&["check"])
            .into_iter()
            .filter(|finding| finding["advice"].is_string())
            .collect()
    }

    #[track_caller]
    fn only(&self, kind: &str, phrase: &str) -> Json {
        let mut found = self.incidents();
        assert_eq!(found.len(), 1, "{found:#?}");
        let found = found.remove(0);
        assert_eq!(found["kind"], kind);
        assert!(found.to_string().contains(phrase), "{found:#}");
        found
    }

    #[track_caller]
    fn assert_quiet(&self) {
        assert_eq!(self.incidents(), [] as [Json; 0]);
    }
}

fn a_partition_is_unread_exactly_if_its_pause_lasts(n_rounds: usize) {
    let mut random = Random(47);
    for _ in 0..n_rounds {
        let all: Vec<_> = (0..2 + random.below(3)).collect();
        let paused = random.below(all.len());
        let others: Vec<_> = all.iter().copied().filter(|&at| at != paused).collect();
        let seconds = [10, 22, 36][random.below(3)];
        let resumes = random.below(2) == 0;
        let mut scene = Scene::new(all.len());
        if random.below(2) == 0 {
            scene.join(&["m"], &(0..all.len() as u8).collect::<Vec<_>>());
        }
        scene.read(2 + random.below(5), &all);
        let repeats_commits = random.below(2) == 0;
        scene.run(seconds, |scene, _| {
            scene.fetch(&others);
            scene.commit(if repeats_commits { &all } else { &others }, 0);
            scene.heartbeat();
        });
        scene.read(if resumes { 3 } else { 0 }, &all);
        if seconds > 15 {
            let found = scene.only("unread-records", &format!("nobody read orders-{paused} for"));
            assert_eq!(found["severity"], if resumes { "note" } else { "warning" });
            assert!(found["message"].to_string().contains("stopped fetching"));
            let waited = found["figures"]["duration_ms"].as_u64().unwrap();
            assert!(waited.abs_diff(seconds as u64 * 1_000) <= 2_100, "{waited}");
        } else {
            scene.assert_quiet();
        }
    }
}

property!(a_partition_is_unread_exactly_if_its_pause_lasts, quick: 2, slow: 12);

#[test]
fn a_partition_stays_in_a_fetch_session_until_it_is_forgotten() {
    let idling = |forgotten: Json| {
        let mut scene = Scene::new(1);
        scene.settings["SessionEpoch"] = json!(0);
        scene.read(2, &[0]);
        scene.run(20, |scene, second| {
            let mut request = scene.settings.clone();
            request["SessionEpoch"] = json!(second + 1);
            if second == 0 {
                request["ForgottenTopicsData"] = forgotten.clone();
            }
            scene.traffic.exchange(MEMBER, "app", ("Fetch", 12), &request, &json!({}));
            scene.heartbeat();
        });
        scene
    };
    // The broker does not offer the records, as when they are not replicated yet.
    idling(json!([])).assert_quiet();
    idling(json!([{"Topic": "orders", "Partitions": [0]}])).only("unread-records", "orders-0");
}

#[test]
fn a_partition_is_unassigned_only_if_no_unseen_member_can_own_it() {
    let reading_one = |members: Option<&[&str]>| {
        let mut scene = Scene::new(2);
        members.inspect(|members| scene.join(members, &[0]));
        scene.read(20, &[0]);
        scene
    };
    reading_one(Some(&["m"])).only("unread-records", "not assigned to any member");
    reading_one(Some(&["m", "elsewhere"])).assert_quiet();
    reading_one(None).assert_quiet();

    // Nobody can have been given a new partition without a rebalance.
    let mut scene = Scene::new(1);
    scene.read(3, &[0]);
    scene.add_partition();
    scene.read(20, &[0]);
    let found = scene.only("unread-records", "restart one member");
    assert_eq!(found["client_ids"], json!(["app"]));
}

#[test]
fn a_member_that_vanishes_is_noticed_and_one_that_finishes_is_not() {
    let ending = |n_partitions, end: fn(&mut Scene)| {
        let mut scene = Scene::new(n_partitions);
        scene.read(5, &[0]);
        end(&mut scene);
        scene.run(20, |_, _| {});
        scene
    };
    ending(1, Scene::disconnect).only("unread-records", "without leaving the group");
    ending(1, Scene::leave).assert_quiet();
    // The member that reads the other partition is not captured, and may have taken over.
    ending(2, Scene::disconnect).assert_quiet();
    let dropped_leave = |scene: &mut Scene| {
        scene.traffic.lose(MEMBER, Direction::Request, 40);
        scene.disconnect();
    };
    ending(1, dropped_leave).assert_quiet();
}

#[test]
fn the_last_member_may_leave_only_after_committing_what_was_waiting() {
    let leaving = |commits: bool| {
        let mut scene = Scene::new(1);
        scene.run(10, |_, _| {});
        scene.join(&["m"], &[0]);
        scene.resume(&[100]);
        scene.fetch(&[0]);
        if commits {
            scene.commit(&[0], 0);
        }
        scene.leave();
        scene.run(20, |_, _| {});
        scene
    };
    leaving(true).assert_quiet();
    leaving(false).only("unread-records", "has no members");
}

#[test]
#[ignore = "slow"]
fn a_job_is_unfinished_exactly_if_it_leaves_records_that_waited_before_it_joined() {
    let mut random = Random(56);
    // The log ends at offset 200 long before the job joins. Offset 199 may be a transaction marker.
    let offsets = (0..4).map(|_| 101 + random.below(100) as i64);
    for committed in offsets.chain([198, 199]) {
        for has_resumed in [false, true] {
            let mut scene = Scene::new(1);
            scene.ends[0] = 200;
            scene.produce();
            scene.traffic.wait(10 * SECOND);
            scene.join(&["m"], &[0]);
            scene.resume(&[if has_resumed { 100 } else { -1 }]);
            scene.fetch(&[0]);
            scene.commit(&[0], scene.positions[0] - committed);
            scene.leave();
            scene.run(20, |_, _| {});
            let is_reported =
                scene.incidents().iter().any(|found| found["kind"] == "unread-records");
            assert_eq!(is_reported, has_resumed && committed < 199, "{committed} {has_resumed}");
        }
    }
}

#[test]
fn a_member_may_take_time_for_its_backlog_or_poll_rarely() {
    let holding = |backlog: i64| {
        let mut scene = Scene::new(1);
        scene.ends[0] += backlog;
        scene.join(&["m"], &[0]);
        scene.fetch(&[0]);
        scene.run(25, |scene, _| scene.heartbeat());
        scene
    };
    holding(2).only("unread-records", "stopped fetching");
    holding(200).assert_quiet();

    let mut scene = Scene::new(1);
    for _ in 0..3 {
        scene.read(2, &[0]);
        scene.run(35, |scene, _| scene.heartbeat());
    }
    scene.assert_quiet();
}

#[test]
fn a_member_may_leave_the_fetching_to_other_clients() {
    let driving = |has_executor: bool| {
        let mut scene = Scene::new(1);
        scene.join(&["m"], &[0]);
        scene.run(20, |scene, _| {
            scene.heartbeat();
            if has_executor {
                let (request, response) = scene.fetch_messages(&[0]);
                scene.traffic.exchange(2, "executor", ("Fetch", 12), &request, &response);
            }
        });
        scene
    };
    driving(false).only("unread-records", "orders-0");
    driving(true).assert_quiet();
}

#[test]
fn fetches_belong_to_no_group_that_their_client_enters_only_afterwards() {
    let mut scene = Scene::new(1);
    scene.run(3, |scene, _| scene.fetch(&[0]));
    scene.disconnect();
    scene.run(5, |_, _| {});
    scene.traffic.reopen(MEMBER);
    scene.resume(&[-1]);
    scene.positions[0] = scene.ends[0];
    scene.read(3, &[0]);
    scene.assert_quiet();
}

#[test]
fn partitions_that_are_cut_off_a_commit_do_not_lag() {
    let mut scene = Scene::new(3);
    scene.run(30, |scene, _| {
        scene.fetch(&[0, 1, 2]);
        scene.traffic.n_cut = 30;
        scene.commit(&[0, 1, 2], 0);
        scene.traffic.n_cut = 0;
    });
    scene.assert_quiet();
}

#[test]
fn a_client_that_fetches_ahead_is_judged_by_its_commits() {
    let committing_until = |last: usize| {
        let mut scene = Scene::new(1);
        scene.run(40, |scene, second| {
            scene.fetch(&[0]);
            scene.heartbeat();
            if second % 5 == 0 && second <= last {
                scene.commit(&[0], 0);
            }
        });
        scene
    };
    committing_until(15).only("unread-records", "stopped committing");
    committing_until(30).assert_quiet();
}

#[test]
fn a_response_that_is_never_acknowledged_delivers_nothing() {
    let retrying = |is_retransmitted: bool| {
        let mut scene = Scene::new(1);
        scene.heartbeat();
        for _ in 0..4 {
            scene.traffic.reopen(MEMBER);
            scene.resume(&[100]);
            scene.produce();
            scene.positions[0] = 100;
            scene.fetch(&[0]);
            scene.traffic.wait(2 * SECOND);
            if is_retransmitted {
                scene.traffic.lose(MEMBER, Direction::Response, 2_u32.wrapping_neg());
                scene.traffic.send(MEMBER, Direction::Response, &[0, 0]);
            }
        }
        json!(scene.incidents()).to_string()
    };
    assert!(retrying(false).contains("stuck-consumer"));
    assert!(!retrying(true).contains("stuck-consumer"));
}

#[test]
fn a_group_skips_records_if_it_starts_a_new_partition_at_its_end() {
    let starting = |at_end: bool, is_established: bool| {
        let mut scene = Scene::new(1);
        scene.run(3, |_, _| {});
        scene.add_partition();
        scene.run(4, |_, _| {});
        scene.resume(&[if is_established { 100 } else { -1 }, -1]);
        scene.positions[1] = if at_end { scene.ends[1] } else { 0 };
        scene.read(2, &[0, 1]);
        scene
    };
    let found = starting(true, true).only("skipped-records", "the partition was new");
    assert_eq!(found["figures"]["skipped_offsets"], 8);
    starting(false, true).assert_quiet();
    starting(true, false).assert_quiet();
}

#[test]
fn a_client_skips_records_if_it_comes_back_in_a_new_group_at_the_end() {
    let returning = |group, skips: bool| {
        let mut scene = Scene::new(1);
        scene.group = "billing-1f";
        scene.read(3, &[0]);
        scene.leave();
        scene.run(5, |_, _| {});
        scene.traffic.reopen(MEMBER);
        scene.group = group;
        scene.resume(&[-1]);
        scene.positions[0] = if skips { scene.ends[0] } else { 0 };
        scene.read(3, &[0]);
        scene
    };
    let scene = returning("billing-c4", true);
    let found = scene.only("new-group-skip", "billing-c4");
    assert_eq!(found["figures"]["skipped_offsets"], 10);
    let rows = scene
        .traffic
        .json(&["stats", "--by=offsets"])
        .into_iter()
        .filter(|row| row["type"] == "offsets");
    let starts = rows.map(|row| json!([row["group"], row["fetched"]["first"]["offset"]]));
    let expected = json!([["billing-1f", 100], ["billing-c4", 116]]);
    assert_eq!(json!(starts.collect::<Vec<_>>()), expected);
    returning("billing-c4", false).assert_quiet();
}

#[test]
fn commits_are_off_by_one_only_if_none_is_right() {
    let committing = |shortfall: fn(usize) -> i64| {
        let mut scene = Scene::new(1);
        scene.run(8, |scene, second| {
            scene.fetch(&[0]);
            scene.commit(&[0], shortfall(second));
        });
        scene
    };
    committing(|_| 1).only("commit-off-by-one", "8 of 8 commits");
    committing(|_| 0).assert_quiet();
    committing(|_| 2).assert_quiet();
    committing(|second| i64::from(second != 5)).assert_quiet();
}

#[test]
fn a_minimum_delays_records_only_with_a_long_wait() {
    let waiting = |min_bytes: i64, seconds: u64, max_wait_ms: u64| {
        let mut scene = Scene::new(1);
        scene.settings["MinBytes"] = json!(min_bytes);
        scene.settings["MaxWaitMs"] = json!(max_wait_ms);
        for _ in 0..3 {
            scene.ends[0] += 2;
            let (request, response) = scene.fetch_messages(&[0]);
            let pending = scene.traffic.ask(MEMBER, "app", ("Fetch", 12), &request);
            scene.traffic.wait(seconds * SECOND);
            scene.traffic.answer(&pending, &response);
        }
        scene
    };
    let found = waiting(10_000, 4, 4_000).only("min-bytes-wait", "fetch.min.bytes");
    assert_eq!(found["figures"]["records"], 6);
    waiting(1, 4, 4_000).assert_quiet();
    waiting(10, 4, 4_000).assert_quiet();
    waiting(10_000, 0, 100).assert_quiet();
}

#[test]
fn aborted_records_count_only_for_their_producer_and_without_isolation() {
    let reading = |isolation: i8| {
        let mut scene = Scene::new(1);
        let data = |offset: i64, id: i64| json!({"base_offset": offset, "attributes": 0x10, "producer_id": id, "records": [{}, {}]});
        let marker = |offset: i64, id: i64, ty: u8| {
            json!({"base_offset": offset, "attributes": 0x30, "producer_id": id,
                "records": [{"key": format!("{ty:08x}"), "value": "000000000000"}]})
        };
        scene.settings["IsolationLevel"] = json!(isolation);
        for batches in [
            json!([data(100, 7), marker(102, 7, 1), data(103, 7), data(105, 8)]),
            json!([data(107, 7), marker(109, 7, 0), marker(110, 8, 1)]),
        ] {
            scene.ends[0] = 111;
            scene.positions[0] = batches[0]["base_offset"].as_i64().unwrap();
            let (request, mut response) = scene.fetch_messages(&[0]);
            response["Responses"][0]["Partitions"][0]["Records"] = batches;
            scene.traffic.exchange(MEMBER, "app", ("Fetch", 12), &request, &response);
        }
        scene
    };
    let found = reading(0).only("aborted-reads", "read_uncommitted");
    assert_eq!(found["figures"]["records"], 4);
    reading(1).assert_quiet();
}

#[test]
fn an_inferred_name_is_never_wrong() {
    let mut random = Random(5);
    let mut n_inferred = 0;
    for round in 0..10 {
        // Topics with the same start and rate cannot be told apart.
        let n_topics = 2 + random.below(3);
        let shapes: Vec<_> =
            (0..n_topics).map(|_| (3 * random.below(1 + round), 1 + random.below(2))).collect();
        let mut traffic = Traffic::new();
        for second in 0..8 {
            for (topic, (start, rate)) in shapes.iter().enumerate() {
                let id = format!("{:032x}", topic + 2);
                let offset = start + rate * second;
                let id = format!("00000000-0000-0000-0000-{}", &id[20..]);
                let request = json!({"MaxWaitMs": 500, "MinBytes": 1, "Topics": [
                    {"TopicId": id, "Partitions": [{"FetchOffset": offset}]}]});
                let response = json!({"Responses": [{"TopicId": id, "Partitions": [
                    {"HighWatermark": 1_000 + topic}]}]});
                traffic.exchange(MEMBER, "app", ("Fetch", 16), &request, &response);
                let request = json!({"GroupId": "billing", "Topics": [
                    {"Name": format!("t{topic}"), "Partitions": [{"CommittedOffset": offset}]}]});
                traffic.exchange(MEMBER, "app", ("OffsetCommit", 8), &request, &json!({}));
            }
            traffic.wait(SECOND);
        }
        for row in traffic.json(&["stats", "--by=offsets"]) {
            if row["topic_inferred"] == true {
                let topic = row["log_end"].as_i64().unwrap() - 1_000;
                assert_eq!(row["topic"], format!("t{topic}"), "{shapes:?}");
                n_inferred += 1;
            }
        }
    }
    assert!(n_inferred >= 15, "{n_inferred}");
}

#[test]
fn a_position_that_outlives_its_topic_skips_the_start_of_the_new_one() {
    for starts_again in [false, true] {
        let mut scene = Scene::new(1);
        scene.read(3, &[0]);
        let deleted = json!({"Responses": [{"Name": "orders"}]});
        scene.traffic.exchange(2, "admin", ("DeleteTopics", 4), &json!({}), &deleted);
        scene.ends[0] = 300;
        if starts_again {
            scene.positions[0] = 0;
        }
        scene.read(3, &[0]);
        let findings = scene.traffic.json(&["check"]).into_iter();
        let skips = findings.filter(|found| found["kind"] == "skipped-records");
        let skipped =
            Json::from_iter(skips.map(|found| found["figures"]["skipped_offsets"].clone()));
        assert_eq!(skipped, if starts_again { json!([]) } else { json!([106]) });
    }
}

fn records_whose_commit_is_not_due_are_not_lag(n_rounds: usize) {
    let mut random = Random(30);
    for _ in 0..n_rounds {
        let all: Vec<_> = (0..2 + random.below(4)).collect();
        let interval = 5 + random.below(26);
        let phases: Vec<_> = all.iter().map(|_| random.below(interval)).collect();
        let mut scene = Scene::new(all.len());
        scene.run(20 + random.below(26), |scene, second| {
            scene.fetch(&all);
            scene.heartbeat();
            for &partition in all.iter().filter(|&&at| second % interval == phases[at]) {
                scene.commit(&[partition], 0);
            }
        });
        scene.assert_quiet();
    }
}

property!(records_whose_commit_is_not_due_are_not_lag, quick: 2, slow: 12);

#[test]
fn the_read_rate_leaves_out_the_time_without_records() {
    for idle_seconds in [0, 30] {
        let mut scene = Scene::new(4);
        scene.read(2, &[0, 1, 2, 3]);
        scene.traffic.wait(idle_seconds * SECOND);
        scene.run(31, |scene, second| {
            scene.fetch(&[0, 1, 2, 3]);
            for partition in (0..4).filter(|_| second > 0 && second % 5 == 0) {
                scene.commit(&[partition], second as i64);
            }
        });
        scene.only("consumer-lag", "reads 4 of the 8 records");
    }
}

#[test]
fn more_consumers_are_advised_only_if_every_member_commits() {
    for (other, advice) in [("m", "add consumers"), ("spare", "1 member committed nothing")] {
        let mut scene = Scene::new(2);
        scene.run(25, |scene, second| {
            scene.fetch(&[0, 1]);
            scene.commit(&[0, 1], second as i64);
            scene.call(("Heartbeat", 4), json!({"MemberId": other}), json!({}));
        });
        scene.only("consumer-lag", advice);
    }
}

#[test]
fn a_console_that_asks_for_a_groups_offsets_does_not_rewind_it() {
    const CONSOLE: u8 = 5;
    for (client, has_member) in [("console", true), ("console", false), ("app", true)] {
        let mut scene = Scene::new(1);
        if has_member {
            scene.read(8, &[0]);
        } else {
            scene.traffic.exchange(CONSOLE, client, ("ListGroups", 2), &json!({}), &json!({}));
        }
        let committed = scene.positions[0];
        let connection = if client == "app" { MEMBER } else { CONSOLE };
        let stored = json!({"Topics": [{"Name": "orders", "Partitions": [
            {"PartitionIndex": 0, "CommittedOffset": committed}]}]});
        let request = json!({"GroupId": scene.group});
        scene.traffic.exchange(connection, client, ("OffsetFetch", 7), &request, &stored);
        for from in [committed, committed - 10] {
            scene.positions[0] = from;
            let (request, response) = scene.fetch_messages(&[0]);
            scene.traffic.exchange(connection, client, ("Fetch", 12), &request, &response);
        }
        let findings = scene.traffic.json(&["check"]);
        let has_rewind = findings.iter().any(|finding| finding["kind"] == "offset-rewind");
        assert_eq!(has_rewind, client == "app", "{findings:#?}");
    }
}

#[test]
fn taking_over_at_the_committed_offset_is_no_rewind() {
    for (connection, successor, n_rewinds) in [(MEMBER, "app", 1), (2, "other", 0)] {
        let mut scene = Scene::new(1);
        scene.read(3, &[0]);
        let committed = scene.positions[0];
        scene.run(3, |scene, _| scene.fetch(&[0]));
        scene.positions[0] = committed;
        let rows = json!([{"PartitionIndex": 0, "CommittedOffset": committed}]);
        let response = json!({"Topics": [{"Name": "orders", "Partitions": rows}]});
        let group = json!({"GroupId": "billing", "MemberId": "n"});
        scene.traffic.exchange(connection, successor, ("Heartbeat", 4), &group, &json!({}));
        let group = json!({"GroupId": "billing"});
        scene.traffic.exchange(connection, successor, ("OffsetFetch", 7), &group, &response);
        let (request, response) = scene.fetch_messages(&[0]);
        scene.traffic.exchange(connection, successor, ("Fetch", 12), &request, &response);
        let rows = scene.traffic.json(&["stats", "--by", "client"]);
        let row = rows.iter().find(|row| row["client_id"] == successor).unwrap();
        assert_eq!(row["activity"][0]["rewinds"], n_rewinds, "{row}");
    }
}

#[test]
fn a_session_from_before_the_capture_continues_after_its_records() {
    for (has_received, is_skip) in [(true, false), (false, true)] {
        let mut scene = Scene::new(1);
        scene.heartbeat();
        scene.resume(&[100]);
        scene.produce();
        let (mut request, response) = scene.fetch_messages(&[0]);
        request["Topics"] = json!([]);
        if has_received {
            scene.traffic.exchange(MEMBER, "app", ("Fetch", 12), &request, &response);
        }
        scene.read(2, &[0]);
        let found = scene.traffic.json(&["check"]);
        assert_eq!(found.iter().any(|it| it["kind"] == "skipped-records"), is_skip, "{found:?}");
    }
}

#[test]
fn the_first_rebalance_of_a_running_group_is_no_start_up() {
    for (generation, members, n_rebalances) in [(1, 2, 0), (8, 1, 0), (8, 2, 1)] {
        let mut traffic = Traffic::new();
        let members =
            Vec::from_iter(["m", "old"].iter().take(members).map(|id| json!({"MemberId": id})));
        let request = json!({"GroupId": "billing", "MemberId": "", "ProtocolType": "consumer"});
        let response =
            json!({"GenerationId": generation, "MemberId": "m", "Leader": "m", "Members": members});
        traffic.exchange(MEMBER, "app", ("JoinGroup", 3), &request, &response);
        let table = traffic.run(&["stats", "--groups"]).stdout;
        let row = table.lines().find(|line| line.starts_with("  billing")).unwrap_or_default();
        assert!(row.ends_with(&format!(" {n_rebalances}")), "{table}");
    }
}

#[test]
fn the_stuck_client_leads_the_report_of_the_production_sample() {
    let report = kafscope(&["check", "samples/production.pcap.zst"], "").stdout;
    let first = report.lines().skip_while(|line| !line.starts_with("clients")).nth(1).unwrap();
    assert!(
        first.starts_with("  consumer-prod.payments.ledger-writer.authorizations-2 "),
        "{report}"
    );
    assert!(report.contains("Records[0].records[2]") && !report.contains("codec"), "{report}");
}

#[test]
fn a_pause_that_ended_is_a_note_although_another_follows() {
    let mut random = Random(8);
    for (is_fetching, n_pauses) in [(false, 1), (false, 2), (true, 1)] {
        let mut scene = Scene::new(1);
        scene.read(10, &[0]);
        for _ in 0..n_pauses {
            scene.run(20 + random.below(40), |scene, _| {
                if is_fetching {
                    scene.fetch(&[0]);
                }
                scene.heartbeat();
            });
            scene.read(10, &[0]);
        }
        assert_eq!(scene.only("unread-records", "went on afterwards")["severity"], "note");
    }
}
