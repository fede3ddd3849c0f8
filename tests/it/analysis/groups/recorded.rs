//! Real clients that start and stop at random, against what their coordinator and they themselves logged.

use super::*;
use crate::support::{
    capture_builder::lines,
    program::{Run, kafscope},
};

fn run(command: &str, name: &str) -> Run {
    let path = format!("tests/data/groups/{name}.pcap.zst");
    kafscope(&Vec::from_iter(command.split(' ').chain([path.as_str()])), "")
}

fn epochs(name: &str) -> Vec<Json> {
    let lines = lines(&run("stats --groups --json", name));
    assert!(lines.iter().all(|line| line["event"] != "gone"), "{name}");
    values(&lines, "group", "epochs")[0].as_array().unwrap().clone()
}

#[test]
#[ignore = "slow"]
fn generations_and_their_causes_are_those_of_the_coordinator() {
    let logs: Json =
        serde_json::from_str(include_str!("../../../data/groups/coordinator.json")).unwrap();
    let mut unexplained = Vec::new();
    for (name, logged) in logs.as_object().unwrap() {
        let (found, logged) = (epochs(name), logged.as_array().unwrap());
        let numbers = |all: &[Json]| Vec::from_iter(all.iter().map(|it| it["epoch"].clone()));
        assert_eq!(numbers(&found), numbers(logged), "{name}");
        for (epoch, logged) in found.iter().zip(logged) {
            if let Some(waited) = logged["waited_ms"].as_f64() {
                let mut members = epoch["members"].as_array().unwrap().clone();
                members.sort_by_key(Json::to_string);
                assert_eq!(json!(members), logged["members"], "{name}");
                assert!(epoch["rebalance_ms"].as_f64() < Some(waited + 3_000.0), "{name}: {epoch}");
            }
            let member = &epoch["cause"]["member_id"];
            let kind = match epoch["cause"]["trigger"].as_str().unwrap() {
                "unknown" => {
                    unexplained.push(format!("{name} {}", epoch["epoch"]));
                    continue;
                }
                "joined" | "restarted" => "joined",
                "left" => "left",
                "metadata-changed" if member.is_null() => "metadata",
                _ => "rejoined",
            };
            let is_logged = |it: &Json| it[0] == kind && (member.is_null() || it[1] == *member);
            assert!(logged["changes"].as_array().unwrap().iter().any(is_logged), "{name}: {epoch}");
        }
    }
    // A share group raises its epoch by itself once it has set up a partition, and the order of joins
    // that overlap is not in the packets.
    let excused =
        ["added-partition 3", "added-partition 6", "simultaneous-joins 2", "simultaneous-joins 4"];
    assert_eq!(unexplained, excused);
}

#[test]
fn a_client_on_the_host_of_its_broker_is_one_client() {
    let report = run("check", "own-host").stdout;
    assert!(report.contains("  search6-g-r  read 61 records"), "{report}");
    assert!(!report.contains("never joined") && !report.contains("no-progress"), "{report}");
    let hosts = lines(&run("stats --by host --json", "own-host"));
    assert_eq!([&hosts[1]["host"], &hosts[2]["host"]], ["10.0.0.1", "127.0.0.1"]);
}

#[test]
fn a_client_says_how_many_of_its_records_were_aborted() {
    let report = run("check", "aborted-records").stdout;
    assert!(report.contains("read 31 records (10 aborted)"), "{report}");
}

#[test]
fn a_close_during_a_fetch_leaves_the_capture_complete() {
    let report = run("check", "unread-partition").stdout;
    assert!(
        report.contains("1 fetch cancelled") && report.contains("read 122 records"),
        "{report}"
    );
    assert!(!report.contains("[incomplete]"), "{report}");
    for command in ["records", "stats --groups"] {
        let notes = run(command, "unread-partition").stderr;
        assert!(!notes.contains("may be"), "{command}: {notes}");
    }
}

#[test]
fn a_bootstrap_connection_is_no_visit() {
    let rows = lines(&run("stats --by client --json", "unread-partition"));
    let consumer = rows.iter().find(|row| row["client_id"] == "alerts20-g-r").unwrap();
    let accounts = consumer["activity"].as_array().unwrap();
    assert_eq!(Vec::from_iter(accounts.iter().map(|it| &it["times_connected"])), [2, 2]);
}

#[test]
fn a_partition_stays_unassigned_through_the_restarts_of_static_members() {
    let report = run("check", "unread-partition").stdout;
    assert!(report.contains("nobody read alerts20-2 for 16 s"), "{report}");
}

/// The number and the trigger of each epoch.
fn triggers(name: &str) -> Json {
    epochs(name).iter().map(|it| json!([it["epoch"], it["cause"]["trigger"]])).collect()
}

#[test]
fn a_client_whose_join_was_refused_is_no_member() {
    let groups = lines(&run("stats --groups --json", "refused-upgrade"));
    assert!(groups.iter().all(|line| line["event"] != "gone"), "{groups:#?}");
    assert_eq!(values(&groups, "group", "members")[0].as_array().unwrap().len(), 3);
    let report = run("check --all", "refused-upgrade").stdout;
    assert!(report.contains("warning [persistent-error]"), "{report}");
    assert!(report.contains("default assignor before re-attempting the upgrade.\""), "{report}");
    assert!(!report.contains("session-timeout"), "{report}");
}

#[test]
fn static_members_migrate_without_a_rebalance_or_a_timeout() {
    let epochs = epochs("static-migration");
    assert_eq!(epochs.len(), 1);
    assert!(
        (5_900.0..6_200.0).contains(&epochs[0]["rebalance_ms"].as_f64().unwrap()),
        "{epochs:?}"
    );
    assert_eq!(run("check", "static-migration").status, 0);
}

#[test]
fn the_old_epoch_of_a_classic_member_does_not_start_the_group_again() {
    assert_eq!(triggers("cooperative-migration"), json!([[3, "joined"]]));
    let groups = lines(&run("stats --groups --json", "cooperative-migration"));
    assert_eq!(values(&groups, "group", "kind"), ["consumer"]);
}

#[test]
fn a_new_topic_that_matches_a_pattern_is_a_cause() {
    let triggers = triggers("pattern");
    assert!(triggers.as_array().unwrap().contains(&json!([4, "metadata-changed"])), "{triggers}");
}

#[test]
fn the_first_epoch_after_an_upgrade_also_ends_a_classic_rebalance() {
    let expected = json!([[1, "joined"], [2, "restarted"], [4, "left"], [6, "left"]]);
    assert_eq!(triggers("upgrade-in-rebalance"), expected);
}
