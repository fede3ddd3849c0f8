//! What pasted bytes tell about themselves: the string in which they end, the topic of batches, and
//! the version of ApiVersions.

use serde_json::Value as Json;

use crate::support::{
    batch_builder::Batch, payload::hex, program::kafscope, random::Random, sweep::property,
};

/// A DeleteTopics v3 request for `topic`, whose name starts at offset 25.
fn delete_topic(topic: &str) -> Vec<u8> {
    let header = b"\x00\x14\x00\x03\x00\x00\x00\x05\x00\x05admin\x00\x00\x00\x01";
    let len = (topic.len() as u16).to_be_bytes();
    let content = [header, &len[..], topic.as_bytes(), &[0, 0, 0x75, 0x30]].concat();
    [&(content.len() as u32).to_be_bytes(), &content[..]].concat()
}

fn the_tree_shows_the_start_of_a_cut_string_and_json_does_not(n_rounds: usize) {
    let mut random = Random(1);
    for _ in 0..n_rounds {
        let topic = format!("{}.{}", random.word(), random.word());
        let n = random.below(topic.len());
        let cut = hex(&delete_topic(&topic)[..25 + n]);
        let tree = kafscope(&["decode", "--request", "--strict", &cut], "").stdout;
        let row = tree.lines().find(|row| row.contains("+-- string[0]")).expect(&tree);
        assert!(row.contains(&format!("\"{}\" ({n} of {} bytes)", &topic[..n], topic.len())));
        let line = kafscope(&["decode", "--request", "--json", "--tree", &cut], "").stdout;
        let json: Json = serde_json::from_str(&line).unwrap();
        assert_eq!(json["value"]["_undecoded"], cut[46..]);
        assert!(line.contains(r#""name":"undecoded","type":"bytes""#), "{line}");
        assert!(!line.contains("the start of"), "{line}");
        let diff = kafscope(&["diff", "--json", &hex(&delete_topic(&topic)), &cut], "").stdout;
        assert!(diff.contains(&format!("0x{}", &cut[46..])), "{diff}");
    }
}

property!(the_tree_shows_the_start_of_a_cut_string_and_json_does_not, quick: 1, slow: 10);

#[test]
fn a_wrong_length_is_no_cut() {
    // The size says that the message ends here.
    let mut request = delete_topic("orders")[..28].to_vec();
    request[3] = 24;
    let tree = kafscope(&["decode", "--request", "--strict", &hex(&request)], "").stdout;
    assert!(tree.contains("+-- undecoded") && !tree.contains("of 6 bytes)"), "{tree}");
}

#[test]
fn a_cut_secret_stays_masked() {
    // AlterConfigs v0, cut within the value of a password.
    let start = b"\0\0\0\x50\0\x21\0\0\0\0\0\x05\0\x05admin\0\0\0\x01\x04\0\x011\0\0\0\x01";
    let request = [start, &b"\0\x10ssl.key.password\0\x10hunter2hu"[..]].concat();
    let shown = kafscope(&["decode", &hex(&request)], "").stdout;
    assert!(shown.starts_with("AlterConfigsRequest") && !shown.contains("hunter"), "{shown}");
}

#[test]
#[ignore = "slow"]
fn batches_are_metadata_only_if_every_record_is() {
    const FEATURE: &[u8] = b"\x01\x0c\x00\x11metadata.version\x00\x15\x00";
    let longer = [FEATURE, b"\0"].concat();
    let first = Batch::new(0, 1_790_000_000_000).record(0, None, Some(FEATURE), &[]);
    for (key, value, is_metadata) in [
        (None, Some(FEATURE), true),
        (Some(&b"k"[..]), Some(FEATURE), false),
        (None, Some(&longer[..]), false),
        (None, None, false),
    ] {
        let paste = hex(&first.clone().record(0, key, value, &[]).bytes());
        for command in ["decode", "records"] {
            let run = kafscope(&[command, "-"], &paste);
            assert_eq!(run.stdout.contains("\"metadata.version\""), is_metadata, "{}", run.stdout);
            assert_eq!(run.stderr.contains("__cluster_metadata"), is_metadata, "{}", run.stderr);
        }
    }
}

#[test]
fn a_lone_api_versions_response_has_no_version_above_its_own_maximum() {
    for (maximum, error, expected) in [(3, 0, 3), (4, 0, 4), (9, 0, 5), (2, 0, 5), (3, 35, 5)] {
        let apis = format!("0000000000090000010000000d0000030000000c0000120000{maximum:04x}00");
        let response = format!("0000002800000001{error:04x}05{apis}0000000000");
        let line = kafscope(&["decode", "--json", &response], "").stdout;
        let json: Json = serde_json::from_str(&line).unwrap();
        assert_eq!((&json["api"], &json["version"]), (&"ApiVersions".into(), &expected.into()));
    }
}

#[test]
#[ignore = "slow"]
fn a_batch_that_is_cut_within_a_secret_metadata_record_stays_masked() {
    const CONFIG: &[u8] = b"\x01\x04\x00\x04\x021\x11ssl.key.password\x08hunter2\x00";
    const SCRAM: &[u8] = b"\x01\x0b\x00\x06alice\x01\x08hunter2\x04key\x04key\x00\x00\x10\x00\x00";
    for value in [CONFIG, SCRAM] {
        let batch = Batch::new(0, 1_790_000_000_000).record(0, None, Some(value), &[]).bytes();
        for len in batch.len() - value.len()..=batch.len() {
            let args = ["decode", "--as", "RecordBatch", "--json", &hex(&batch[..len])];
            let shown = kafscope(&args, "").stdout;
            assert!(shown.contains("base_offset") && !shown.contains(&hex(b"hun")), "{shown}");
        }
    }
}
