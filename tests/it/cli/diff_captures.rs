//! `diff` of two captures, in which most messages are equal.

use std::fs;

use serde_json::json;

use crate::support::{capture_builder::Traffic, program::kafscope, random::Random};

#[test]
fn exactly_the_changed_messages_differ() {
    let (directory, mut random) = (tempfile::tempdir().unwrap(), Random(3));
    for _ in 0..4 {
        let is_changed = [(); 12].map(|()| random.below(3) == 0);
        let [from, to] = [("from.pcap", 100), ("to.pcap", 200)].map(|(name, timeout)| {
            let mut traffic = Traffic::new();
            for is_changed in is_changed {
                let request = json!({"TimeoutMs": if is_changed { timeout } else { 7 }});
                traffic.exchange(1, "app", ("DeleteTopics", 1), &request, &json!({}));
            }
            let path = directory.path().join(name);
            fs::write(&path, traffic.file()).unwrap();
            path.to_str().unwrap().to_owned()
        });
        let expected = match is_changed.into_iter().filter(|&it| it).count() {
            0 => "none of 24 messages differ".to_owned(),
            n => format!("{n} of 24 messages differ"),
        };
        assert_eq!(kafscope(&["diff", &from, &to], "").stdout.lines().last(), Some(&*expected));
    }
}
