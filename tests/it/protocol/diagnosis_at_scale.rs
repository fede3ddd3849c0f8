//! The diagnosis of messages with production values, and of many messages.

use kafscope::internals::schema::Direction::{Request, Response};

use crate::support::{
    capture_builder::Traffic, payload::hex, planted_mistakes::sized, program::kafscope,
    vectors::unhex,
};

/// An array with the topic `orders`, up to its count of partitions.
const ORDERS: &str = "00000001 0006 6f7264657273";

fn frame(text: &str) -> Vec<u8> {
    sized(&unhex(&text.replace(' ', "")))
}

/// The last frame after its repair; `None` if that is declined.
fn repaired(frames: &[Vec<u8>]) -> Option<Vec<u8>> {
    let text = Vec::from_iter(frames.iter().map(|frame| hex(frame))).join("\n");
    let run = kafscope(&["decode", "--repair"], text);
    assert!(run.status == 0 || run.stderr.contains("is not printed: "), "{}", run.stderr);
    (run.status == 0).then(|| unhex(run.stdout.lines().last().unwrap()))
}

/// An array of `n` elements, each of which is a partition followed by `rest`.
fn partitions(n: usize, rest: impl Fn(usize) -> String) -> String {
    format!("{n:08x}{}", String::from_iter((0..n).map(|idx| format!("{idx:08x}{}", rest(idx)))))
}

fn offset_fetch(version: i16, n_partitions: usize) -> Vec<u8> {
    let partitions = partitions(n_partitions, |_| String::new());
    frame(&format!("0009 {version:04x} 0000004d ffff 0001 67 {ORDERS} {partitions}"))
}

#[test]
#[ignore = "slow"]
fn an_offset_after_its_metadata_is_not_overwritten_as_a_length() {
    let commit = |partition: String| {
        let head = "0008 0002 0000004d ffff 0001 67 00000007 0001 6d ffffffffffffffff";
        frame(&format!("{head} {ORDERS} 00000001 00000000 {partition}"))
    };
    for offset in [3_u64, 200, 4200, 65_540, 1_234_567, 1_245_185, 1_245_186, 5_000_000_003] {
        assert_eq!(repaired(&[commit(format!("0000 {offset:016x}"))]), None, "{offset}");
    }
}

#[test]
fn a_short_error_code_does_not_turn_an_empty_string_into_null() {
    let response = |error: &str| {
        let partitions = partitions(2, |idx| format!("{:016x} 0000 {error}", 4200 + idx));
        frame(&format!("0000004d {ORDERS} {partitions}"))
    };
    assert_eq!(repaired(&[offset_fetch(1, 2), response("00")]), None);
    assert_eq!(repaired(&[offset_fetch(1, 2), response("0000")]), Some(response("0000")));
}

#[test]
fn the_error_of_one_partition_does_not_become_its_epoch() {
    for n_partitions in [8, 24, 100] {
        let response = |epoch: &str| {
            let partitions = partitions(n_partitions, |idx| match idx {
                5 => format!("ffffffffffffffff {epoch} 0000 0003"),
                _ => format!("{:016x} {epoch} 0000 0000", 8120 + idx % 7 * 31),
            });
            frame(&format!("0000004d 00000000 {ORDERS} {partitions} 0000"))
        };
        let result = repaired(&[offset_fetch(5, n_partitions), response("")]);
        assert_eq!(result, Some(response("ffffffff")), "{n_partitions}");
    }
}

/// An OffsetCommit 8 of these partitions, of which `untagged` lacks its count of tagged fields.
fn flexible_commit(partitions: &[usize], untagged: Option<usize>) -> Vec<u8> {
    let element = |&partition: &usize| {
        let tags = if Some(partition) == untagged { "" } else { "00" };
        format!("{partition:08x} {:016x} 00000004 01 {tags}", 1_234_567 + 1009 * partition)
    };
    let head = "0008 0008 0000004d ffff 00 0267 00000007 026d 00 02 076f7264657273";
    let (count, elements) =
        (partitions.len() + 1, String::from_iter(partitions.iter().map(element)));
    frame(&format!("{head} {count:02x} {elements} 00 00"))
}

#[test]
#[ignore = "slow"]
fn a_byte_that_one_partition_lacks_is_inserted_there() {
    for (n_partitions, untagged) in [(6, 3), (12, 3), (12, 10), (100, 0), (100, 50), (100, 98)] {
        let partitions = Vec::from_iter(0..n_partitions);
        let result = repaired(&[flexible_commit(&partitions, Some(untagged))]);
        let correct = flexible_commit(&partitions, None);
        assert!(result == Some(correct), "{untagged} of {n_partitions}");
    }
}

/// If all were multiples of 256, a shifted reading would be a true rival.
#[test]
#[ignore = "slow"]
fn sparse_partitions_are_not_taken_for_shifted_ones() {
    for partitions in [&[0, 256, 300][..], &[1, 257], &[3, 1024, 1101], &[255, 256], &[9, 2, 511]] {
        let correct = flexible_commit(partitions, None);
        let classic_group_id = hex(&correct[4..]).replacen("0267", "000167", 1);
        assert!(repaired(&[frame(&classic_group_id)]) == Some(correct), "{partitions:?}");
    }
}

/// Without its last `01`, a list of empty metadata equals one that ends with null and lacks a tag.
#[test]
#[ignore = "slow"]
fn a_lost_empty_string_does_not_become_null() {
    for n_partitions in [2, 6, 60] {
        let correct = hex(&flexible_commit(&Vec::from_iter(0..n_partitions), None)[4..]);
        let head = correct.strip_suffix("01000000").unwrap();
        assert_eq!(repaired(&[frame(&format!("{head} 000000"))]), None, "{n_partitions}");

        let all_null = correct.replace("0000000401", "0000000400");
        for valid in [&correct, &all_null] {
            let untagged = valid.strip_suffix("00").unwrap();
            assert_eq!(repaired(&[frame(untagged)]), Some(frame(valid)), "{n_partitions}");
        }
    }
}

#[test]
fn epochs_do_not_become_repeated_partitions() {
    let elements = (0..24).map(|idx| format!("{:08x} ffffffffffffffff", 417 + idx % 3));
    let head = format!("0002 0004 0000004d ffff ffffffff 00 {ORDERS} 00000018");
    assert_eq!(repaired(&[frame(&format!("{head} {}", String::from_iter(elements)))]), None);
}

/// Later versions have an id instead, so the name is a versioned field.
#[test]
fn a_missing_topic_name_is_not_made_up() {
    let topic = partitions(16, |idx| format!("{:016x} 0000", 2_544_169_062 + 977 * idx));
    assert_eq!(
        repaired(&[frame(&format!("0008 0000 0000004d ffff 0001 67 00000001 {topic}"))]),
        None
    );
}

/// Partition 63 is `?` in ASCII.
#[test]
fn a_partition_is_not_taken_for_a_text_conversion() {
    let response = frame(&format!("0000004d {ORDERS} {}", partitions(100, |_| "0000".to_owned())));
    let args = ["decode", "--response", "--api", "OffsetCommit", "--version", "3"];
    let text = kafscope(&args, hex(&response)).stdout;
    assert!(text.contains("is missing ThrottleTimeMs") && !text.contains("ASCII"), "{text}");
}

#[test]
fn list_stops_searching_after_many_messages_and_show_does_not() {
    let mut traffic = Traffic::new();
    let mut send = |id: usize, body: &str| {
        let request = frame(&format!("0014 0003 {id:08x} ffff {ORDERS} 00007530"));
        traffic.send(1, Request, &request);
        traffic.send(1, Response, &frame(&format!("{id:08x} {body}")));
    };
    let (one_mistake, two_mistakes) = (format!("{ORDERS} 0000"), format!("{ORDERS} 0000 abcdef"));
    send(100, &two_mistakes);
    (101..1101).for_each(|id| send(id, &one_mistake));
    send(1101, &two_mistakes);
    let listed = traffic.json(&["list"]);
    let last_code =
        |idx: usize| listed[idx]["problems"].as_array().unwrap().last().unwrap()["code"].clone();
    assert_eq!([999, 1000, 1001].map(last_code), ["diagnosis", "bound", "bound"]);
    assert_eq!(listed[1001]["problems"][0]["severity"], "error");
    let shown = traffic.run(&["show", "--filter", "n == 1002"]).stdout;
    assert!(shown.contains("is missing ThrottleTimeMs"), "{shown}");
}
