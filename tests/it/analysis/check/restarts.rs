//! A restart or outage is one event, on recordings whose causes are known.

use crate::support::program::kafscope;

const ROLLING: &str = "tests/data/network/rolling-restart.pcap.zst";
const FROZEN: &str = "tests/data/network/frozen-listen-queue.pcap.zst";

#[test]
#[ignore = "slow"]
fn a_rolling_restart_is_a_line_for_each_broker() {
    let run = kafscope(&["check", ROLLING], "");
    assert_eq!(run.status, 0, "{}", run.stdout);
    assert!(!run.stdout.contains("who:"), "{}", run.stdout);
    let starts = [
        "broker 1 restarted: stopped at 01:17:",
        "broker 2 restarted: stopped at 01:18:4",
        "broker 3 restarted: stopped at 01:19:4",
    ];
    let timeline = kafscope(&["stats", "--timeline", ROLLING], "").stdout;
    for (line, start) in run.stdout.lines().zip(starts) {
        assert!(line.contains(start), "{}", run.stdout);
        assert_eq!(timeline.matches(start).count(), 1, "{timeline}");
    }
    let details = kafscope(&["stats", "--timeline", "--all", ROLLING], "").stdout;
    assert!(details.lines().count() > 5 * timeline.lines().count(), "{timeline}");
}

#[test]
fn a_freeze_that_fills_the_listen_queue_is_one_outage() {
    let text = kafscope(&["check", FROZEN], "").stdout;
    assert!(text.starts_with("cluster: broker 2 was unavailable: silent by 01:39:1"), "{text}");
    assert_eq!(text.matches("warning [").count(), 1, "{text}");
    assert!(text.contains("stopped answering for 50 s"), "{text}");
    assert!(text.find("fix:").unwrap() < text.find("symptom:").unwrap(), "{text}");
    // The producers retried elsewhere long before the broker woke up and refused their writes.
    assert!(!text.contains("not sent again") && !text.contains("Produce got"), "{text}");
}
