//! The numbered readings of a guess: listed, chosen and applied.

use kafscope::{Confidence, DecodeOptions, Message, decode_text};
use serde_json::Value as Json;

use crate::support::{
    encoder_bugs::bugs, payload::hex, planted_mistakes::real_messages, program::kafscope,
    pty::Terminal, random::Random, sweep,
};

/// A bug whose true reading is not the first.
const GUESS: &str = "fetch-v16-no-records-field";

fn paste_of(name: &str) -> String {
    bugs().iter().find(|bug| bug.name == name).unwrap().input.join("\n")
}

fn last_message(paste: &str) -> Message {
    decode_text(paste, &DecodeOptions::new()).unwrap().messages.pop().unwrap()
}

/// The number of the reading that repairs `GUESS` to its twin.
fn true_reading() -> usize {
    let twin = bugs().iter().find(|bug| bug.name == GUESS).unwrap().correct.join("\n");
    let is_true = |number: &usize| {
        let args = ["decode", "--repair", "--reading", &number.to_string()];
        kafscope(&args, paste_of(GUESS)).stdout.trim() == twin
    };
    (1..=4).find(is_true).unwrap()
}

#[test]
fn a_guess_is_repaired_only_if_it_is_chosen() {
    let run = kafscope(&["decode", "--repair"], paste_of(GUESS));
    assert!(run.status == 1 && run.stderr.contains("--reading N"), "{}", run.stderr);
    assert!(true_reading() > 1);
}

/// The zeros after its configs also read as one more config, without a name.
#[test]
fn an_array_without_a_count_is_not_extended_by_a_repair() {
    let paste = paste_of("createtopics-v0-configs-without-count");
    assert_eq!(kafscope(&["decode", "--repair"], paste).status, 1);
}

#[test]
#[ignore = "slow"]
fn every_front_end_has_the_same_whole_readings() {
    let mut n_guesses = 0;
    let pastes = bugs().iter().filter(|bug| bug.args.is_empty()).step_by(sweep::step(6));
    for paste in pastes.map(|bug| bug.input.join("\n")).chain([paste_of(GUESS)]) {
        let message = last_message(&paste);
        let (readings, json) = (message.readings(), message.to_json());
        assert_eq!(json["readings"].as_array().map_or(0, Vec::len), readings.len());
        n_guesses += usize::from(!readings.is_empty());
        for (idx, reading) in readings.iter().enumerate() {
            assert!(!reading.summary.ends_with(['…', '.']), "{}", reading.summary);
            assert_eq!(json["readings"][idx]["summary"], reading.summary);
            assert!(readings[..idx].iter().all(|it| it.summary != reading.summary), "{paste}");
            let is_sure = |it: &kafscope::Problem| it.confidence == Some(Confidence::High);
            assert!(!reading.message.problems().iter().any(is_sure), "{paste}");
            let args = ["decode", "--json", "--reading", &(idx + 1).to_string()];
            let chosen: Json =
                kafscope(&args, &paste).stdout.lines().last().unwrap().parse().unwrap();
            assert_eq!(chosen["recovered"], reading.message.to_json()["recovered"], "{paste}");
        }
    }
    assert!(n_guesses >= 3, "{n_guesses}");
}

#[test]
fn a_guess_with_many_faults_yields_to_the_strict_tree() {
    let paste = paste_of("describetopicpartitions-v0-partitions-end-after-epoch");
    let text = kafscope(&["decode", "--only", "tree"], &paste).stdout;
    assert_eq!(text, kafscope(&["decode", "--only", "tree", "--strict"], &paste).stdout);
    assert!(text.find("\nerror [") < text.find("possibly one of these"), "{text}");
    let chosen = kafscope(&["decode", "--only", "tree", "--reading", "1"], &paste).stdout;
    assert!(chosen.contains("\n> 1  ") && chosen.contains(" (possibly "), "{chosen}");
}

#[test]
#[ignore = "slow"]
fn shared_faults_come_first_and_readings_without_a_repair_are_marked() {
    let paste = paste_of("describetopicpartitions-v0-no-throttle");
    for args in [&["decode"][..], &["decode", "--strict"]] {
        let text = kafscope(args, &paste).stdout;
        let (above, list) = text.split_once("\npossibly one of these").unwrap();
        assert!(above.lines().last().unwrap().contains("ThrottleTimeMs"), "{text}");
        assert!(list.lines().last().unwrap().contains("-  the strict tree"), "{text}");
        for (number, line) in (1..=4).zip(list.lines().skip(1)) {
            let repair =
                kafscope(&["decode", "--repair", "--reading", &number.to_string()], &paste);
            assert_eq!(line.contains("[no repair]"), repair.status == 1, "{line}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn no_reading_refutes_itself_and_the_selected_one_stays_visible() {
    let text = kafscope(&["decode"], "0000000f000000000000000000020100000000").stdout;
    assert!(text.contains("\n> 1  ") && !text.contains("a request"), "{text}");
    let mut terminal = Terminal::start(&[], 80, 24);
    terminal.wait_for("Produce");
    terminal
        .send(&format!("\x1b[200~{}\x1b[201~", paste_of("describetopicpartitions-v0-no-throttle")));
    for entry in ["> 1  ", "> 2  ", "> 3  ", "> 4  ", "> -  "] {
        terminal.wait_for(entry);
        terminal.send("#");
    }
}

#[test]
#[ignore = "slow"]
fn a_zookeeper_reply_has_a_guessed_type_and_is_not_repaired() {
    let reply = "0000001f 0000001b 000000000000008e 00000000 0000000b 2f6d6170732d726f6f6d31";
    let json: Json = kafscope(&["decode", "--json"], reply).stdout.parse().unwrap();
    assert_eq!(json["identification"]["confidence"], "low");
    assert_ne!(json["readings"][0]["name"], json["readings"][1]["name"]);
    assert!(kafscope(&["decode"], reply).stdout.lines().next().unwrap().contains("guessed type"));
    assert_eq!(kafscope(&["decode", "--repair"], reply).status, 1);
}

#[test]
#[ignore = "slow"]
fn a_cut_response_mostly_keeps_its_type_and_is_never_another_as_a_fact() {
    let mut random = Random(77);
    let responses = real_messages().into_iter().skip(1).step_by(2);
    let responses = Vec::from_iter(responses.filter(|it| (49..600).contains(&it.frame.len())));
    let responses = sweep::sample(responses, 12, &mut random);
    let (n_responses, mut n_kept, mut n_whole_facts) = (responses.len(), 0, 0);
    for response in responses {
        let identify = |paste: &str| {
            let output = kafscope(&["decode", "--json"], paste).stdout;
            let json: Json = output.lines().next().unwrap().parse().unwrap();
            let is_fact = json["kind"] != "data" && json["identification"]["confidence"] != "low";
            (is_fact, json["api_key"] == response.api_and_version().0.0)
        };
        let cut = &response.frame[..48 + random.below(response.frame.len() - 48)];
        let paste = hex(cut) + ["", " ..."][random.below(2)];
        let (is_fact, is_right) = identify(&paste);
        assert!(!is_fact || is_right, "{paste}");
        n_kept += usize::from(is_right);
        n_whole_facts += usize::from(identify(&hex(&response.frame)) == (true, true));
    }
    println!(
        "of {n_responses}, {n_kept} keep their type, and {n_whole_facts} whole ones are facts"
    );
    assert!(n_kept * 2 > n_responses && n_whole_facts * 4 > n_responses * 3);
}

#[test]
fn every_piece_of_a_list_is_read() {
    let pieces = "concat([\n from([0x00, 0x00, 0x00, 0x0a]),\n from([0x00]),\n from([0x12]),\n \
                  from([0x00, 0x00, 0x00, 0x00, 0x00, 0x07, 0xff, 0xff])])";
    let bytes =
        ["00", "00", "00", "0a", "00", "12", "00", "00", "00", "00", "00", "07", "ff", "ff"];
    let note = |idx| if idx % 4 == 0 { " # next (0x00000007)" } else { "" };
    let bullets = bytes.iter().enumerate().map(|(idx, byte)| format!("- 0x{byte}{}\n", note(idx)));
    for paste in [pieces.to_owned(), bullets.collect()] {
        assert_eq!(hex(&last_message(&paste).bytes()), bytes.concat(), "{paste}");
    }
}

#[test]
#[ignore = "slow"]
fn a_reading_is_chosen_applied_copied_and_undone_in_a_terminal() {
    let (number, bug) = (true_reading(), bugs().iter().find(|bug| bug.name == GUESS).unwrap());
    let mut terminal = Terminal::start(&[], 120, 40);
    terminal.wait_for("Produce");
    terminal.send(&format!("\x1b[200~{}\x1b[201~", paste_of(GUESS)));
    terminal.wait_for("# next reading");
    for shown in 2..=number {
        terminal.send("#");
        terminal.wait_for(&format!("> {shown}  "));
    }
    terminal.send("!");
    terminal.wait_for(&format!("! again applies reading {number}"));
    terminal.send("!");
    terminal.wait_for("1 with an error code");
    terminal.send("y\r");
    assert_eq!(&terminal.copied(), bug.correct.last().unwrap());
    terminal.send("u");
    terminal.wait_for(&format!("> {number}  "));
    terminal.send("\x03");
    terminal.end();
}
