//! What the commands show of the recordings of Connect, Streams and Faust.

use crate::support::program::kafscope;

fn output(recording: &str, args: &[&str]) -> String {
    let path = format!("tests/data/applications/{recording}.pcap.zst");
    kafscope(&[args, &[path.as_str()]].concat(), "").stdout
}

#[test]
fn groups_list_subscriptions_connectors_and_tasks() {
    for (recording, expected) in [
        ("faust", "subscribes to faust_app.count-page-views-band-repartition"),
        ("connect", "is assigned connector "),
        ("connect", "is assigned task"),
        ("streams", "is assigned logins-1; task 0_1 in generation"),
        ("streams", "is assigned no partitions; standby task 1_"),
    ] {
        let text = output(recording, &["stats", "--groups", "--limit", "500"]);
        assert!(text.contains(expected), "{expected}: {text}");
    }
}

#[test]
fn commit_metadata_shows_the_stream_time() {
    let text = output("streams", &["show", "--filter", "api == 'OffsetCommit'"]);
    let line = text.lines().find(|line| line.contains("\"AgAAAaK3n21i\"")).unwrap();
    assert!(line.contains("stream time 2026-12-27T13:10:08.482Z"), "{line}");
}
