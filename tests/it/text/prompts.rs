//! A shell's prompt is removed from around a message, but never from a value within it.

use kafscope::internals::{
    encode::request_frame,
    schema::{ApiKey, Catalogue},
};
use serde_json::json;

use crate::support::{
    payload::{encoded, hex},
    program::{Run, kafscope},
    random::Random,
    sweep::property,
};

const PROMPTS: [&str; 4] =
    ["ec2-user@ip-10-0-0-1:~$", "root@web-1:~#", "[appuser@3f4e5a6b7c8d ~]$", "ada@cafe:/tmp$"];

fn produce(value: &str) -> Vec<u8> {
    let batch = json!({"records": [{"value": hex(value.as_bytes())}]});
    let topic = json!({"Name": "audit", "PartitionData": [{"Records": [batch]}]});
    let body = encoded("ProduceRequest", 7, &json!({"Acks": 1, "TopicData": [topic]}));
    request_frame(Catalogue::current(), ApiKey::PRODUCE, 7, 5, Some("app"), &body)
}

/// `frame` with a size that counts itself.
fn with_wrong_size(frame: &[u8]) -> Vec<u8> {
    [&(frame.len() as u32).to_be_bytes(), &frame[4..]].concat()
}

/// What `cat -v` prints.
fn carets(bytes: &[u8]) -> String {
    String::from_iter(bytes.iter().map(|&byte| {
        if byte == b'\n' {
            return "\n".to_owned();
        }
        let meta = if byte >= 0x80 { "M-" } else { "" };
        match byte & 0x7f {
            low @ (0..0x20 | 0x7f) => format!("{meta}^{}", char::from(low ^ 0x40)),
            low => format!("{meta}{}", char::from(low)),
        }
    }))
}

fn repair(text: &str) -> Run {
    kafscope(&["decode", "--repair"], text)
}

fn a_repair_keeps_a_prompt_in_a_record(n_rounds: usize) {
    let mut random = Random(161);
    for prompt in PROMPTS.into_iter().cycle().take(n_rounds) {
        let valid = produce(&format!("$ {}\n{prompt} {}\n", random.word(), random.word()));
        let literal = |bytes: &[u8]| format!("req = b'{}'", bytes.escape_ascii());
        let broken = with_wrong_size(&valid);
        // A caret in the data makes the output of `cat -v` ambiguous.
        let texts = [
            (literal(&valid), false),
            (literal(&broken), false),
            (carets(&valid), valid.contains(&b'^')),
            (carets(&broken), true),
        ];
        for (text, may_decline) in texts {
            let run = repair(&text);
            let is_kept = run.status == 0 && run.stdout.trim() == hex(&valid);
            assert!(is_kept || may_decline && run.status == 1, "{text}\n{}", run.stderr);
        }
    }
}

property!(a_repair_keeps_a_prompt_in_a_record, quick: 1, slow: 8);

fn a_malformed_message_between_prompts_is_repaired(n_rounds: usize) {
    let mut random = Random(4);
    for prompt in PROMPTS.into_iter().cycle().take(n_rounds) {
        let valid = produce(&random.word());
        let rows = Vec::from_iter(with_wrong_size(&valid).chunks(30).map(hex)).join("\n");
        let end = ["\n", ""][random.below(2)];
        let text = format!("{prompt} xxd -p req.bin\n{rows}{end}{prompt} ");
        let run = repair(&text);
        let expected = hex(&valid);
        assert_eq!((run.status, run.stdout.trim()), (0, &*expected), "{text}\n{}", run.stderr);
    }
}

property!(a_malformed_message_between_prompts_is_repaired, quick: 2, slow: 12);

#[test]
fn a_repair_with_blanked_bytes_fails_even_for_a_chosen_reading() {
    for prompt in ["root@web-1:~#", "root@3f4e5a6b7c8d:/#"] {
        // Only the spaces match the CRC, so the text without its prompt has fewer faults.
        let (user_and_host, _) = prompt.split_once(':').unwrap();
        let blanks = " ".repeat(user_and_host.len());
        let blanked = produce(&format!("$ id\n{} ls\n", prompt.replace(user_and_host, &blanks)));
        let text = carets(&blanked).replace(&blanks, user_and_host);
        for args in [&["decode", "--repair"][..], &["decode", "--repair", "--reading", "1"]] {
            let run = kafscope(args, &text);
            assert_eq!(run.status, 1, "{text}\n{}", run.stderr);
            assert!(run.stderr.contains("spaces in place of a prompt"), "{}", run.stderr);
        }
    }
}

fn metadata() -> Vec<u8> {
    let topics = json!({"Topics": [{"Name": "orders"}, {"Name": "payments"}]});
    let body = encoded("MetadataRequest", 1, &topics);
    request_frame(Catalogue::current(), ApiKey(3), 1, 7, Some("app"), &body)
}

#[test]
#[ignore = "slow"]
fn a_prompt_after_output_does_not_become_a_value() {
    let valid = metadata();
    let mut wrong_length = valid.clone();
    wrong_length[valid.len() - "payments".len() - 1] += 1;
    for message in [with_wrong_size(&valid), wrong_length] {
        let session = |prompt: &str| {
            repair(&format!("{prompt} cat -v msg.bin\n{}{prompt}", carets(&message)))
        };
        for prompt in ["[ec2-user@ip-10-0-1-5 ~]$ ", "root@3f2a9c1b7d4e:/# "] {
            let run = session(prompt);
            assert_eq!((run.status, run.stdout.trim()), (0, &*hex(&valid)), "{}", run.stderr);
        }
        for prompt in ["$ ", "bash-5.1$", "ada@mac ~ % ", "C:\\tmp>"] {
            let run = session(prompt);
            assert_eq!((run.status, run.stdout.as_str()), (1, ""), "{prompt}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_prompt_between_two_halves_of_hex_leaves_no_doubt() {
    let valid = metadata();
    let broken = with_wrong_size(&valid);
    let spaced = |bytes: &[u8]| Vec::from_iter(bytes.chunks(1).map(hex)).join(" ");
    let (one, two) = (spaced(&broken[..20]), spaced(&broken[20..]));
    for prompt in PROMPTS {
        let run = repair(&format!("{prompt} od one\n{one}\n{prompt} od two\n{two}\n{prompt} "));
        assert_eq!((run.status, run.stdout.trim()), (0, &*hex(&valid)), "{prompt}\n{}", run.stderr);
    }
}
