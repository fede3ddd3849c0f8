//! The tree of a malformed message, as its diagnosis reads it.

use kafscope::{Confidence, DecodeOptions, Message, decode_text};
use serde_json::json;

use crate::support::{encoder_bugs::bugs, program::kafscope, random::Random, sweep};

const TWO_FIELDS_MISSING: &str = "metadata-v4-no-throttle-no-cluster";

fn paste_of(name: &str) -> String {
    bugs().iter().find(|bug| bug.name == name).unwrap().input.join("\n\n")
}

fn last_message(paste: &str) -> Message {
    decode_text(paste, &DecodeOptions::new()).unwrap().messages.pop().unwrap()
}

/// The first row of `text` for the field `name`, with single spaces.
fn row(text: &str, name: &str) -> String {
    let (_, rest) = text.split_once(&format!("+-- {name} ")).unwrap_or_else(|| panic!("{text}"));
    Vec::from_iter(rest.lines().next().unwrap().split_whitespace()).join(" ")
}

/// The offset and size of each leaf of a printed tree, outside decompressed data.
fn leaves(text: &str) -> Vec<(usize, usize)> {
    let place = regex::Regex::new(r"^([| ]*)\+-- .*?  \[0x(\w+), (\d+)B\]").unwrap();
    let rows = Vec::from_iter(text.lines().filter_map(|line| {
        let (_, [guides, at, len]) = place.captures(line)?.extract();
        Some((guides.len(), usize::from_str_radix(at, 16).unwrap(), len.parse().unwrap()))
    }));
    let is_leaf = |idx: &usize| rows.get(idx + 1).is_none_or(|next| next.0 <= rows[*idx].0);
    (0..rows.len()).filter(is_leaf).map(|idx| (rows[idx].1, rows[idx].2)).collect()
}

#[test]
fn missing_fields_have_rows_and_the_rest_keeps_its_offsets() {
    let text = kafscope(&["decode"], paste_of(TWO_FIELDS_MISSING)).stdout;
    assert_eq!(row(&text, "ThrottleTimeMs"), "int32 missing [0x0008, 0B] versions 3+ have it");
    assert_eq!(row(&text, "ClusterId"), "string missing [0x004a, 0B] versions 2+ have it");
    assert!(row(&text, "ControllerId").contains("[0x004a, 4B]"), "{text}");
    assert!(!text.contains("undecoded"), "{text}");
    for line in ["note [diagnosis] [0x0008, 0B]", "note [diagnosis] [0x004a, 0B]"] {
        assert!(text.contains(line), "{text}");
    }
    assert_eq!(text.matches("a strict receiver fails").count(), 1, "{text}");
}

#[test]
fn documents_show_the_recovered_tree() {
    for format in ["html", "markdown", "svg"] {
        let run = kafscope(&["export", "-", "--format", format], paste_of(TWO_FIELDS_MISSING));
        assert!(run.stdout.contains("ControllerId"), "{format}: {}", run.stderr);
        assert!(run.stdout.contains("a strict receiver fails"), "{format}");
        assert!(!run.stdout.contains("1273193"), "{format}");
    }
}

#[test]
fn scripts_keep_the_strict_reading() {
    let paste = paste_of(TWO_FIELDS_MISSING);
    let strict = kafscope(&["decode", "--strict"], &paste).stdout;
    assert!(row(&strict, "NodeId").contains("1273193") && strict.contains("error [short]"));
    let message = last_message(&paste);
    assert!(message.field("ControllerId").is_none());
    assert_eq!(message.problems().pop().unwrap().confidence, Some(Confidence::High));
    let line = message.to_json();
    assert_eq!(line["value"]["ThrottleTimeMs"], 2);
    assert_eq!(line["recovered"]["ControllerId"], 1);
    assert_eq!(line["recovered"].get("ThrottleTimeMs"), None);
    let faults = &line["problems"][1]["faults"];
    assert_eq!(json!([faults[0]["offset"], faults[1]["offset"]]), json!([8, 0x4a]));
}

#[test]
#[ignore = "slow"]
fn a_guess_says_so_and_folds_no_error_away() {
    let messages = bugs().iter().map(|bug| last_message(&bug.input.join("\n\n")));
    let is_guess = |message: &Message| {
        message.problems().iter().any(|problem| problem.confidence == Some(Confidence::Low))
            && message.to_json().get("recovered").is_some()
    };
    let guesses =
        Vec::from_iter(messages.zip(bugs()).filter(|(message, _)| is_guess(message)).take(3));
    assert_eq!(guesses.len(), 3);
    for (message, bug) in guesses {
        let text = kafscope(&["decode"], bug.input.join("\n\n")).stdout;
        assert!(text.contains("low confidence") && text.contains("possibly "), "{text}");
        for problem in message.problems() {
            assert!(text.contains(&format!("[{}]", problem.code)), "{problem:?}\n{text}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_sent_byte_is_in_one_leaf() {
    let mut random = Random(1);
    for bug in sweep::sample(Vec::from_iter(bugs()), 60, &mut random) {
        let mut frames = bug.input.clone();
        for _ in 0..2 {
            let message = last_message(&frames.join("\n\n"));
            let text = message.to_string();
            let end = leaves(&text).into_iter().fold(0, |end, (at, len)| {
                assert_eq!(at, end, "{frames:?}\n{text}");
                at + len
            });
            assert_eq!(end, message.bytes().len(), "{frames:?}\n{text}");
            // The second round has lost a byte as well.
            let frame = frames.last_mut().unwrap();
            let at = 2 * random.below(frame.len() / 2);
            frame.replace_range(at..at + 2, "");
        }
    }
}
