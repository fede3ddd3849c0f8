//! What kafscope prints reads back as the same messages, and no others.

use kafscope::internals::{
    decode::{Framing, response},
    encode::response_frame,
    model::Truncation,
    render::{Palette, Parts, message},
    schema::{ApiKey, Catalogue, Direction},
    tree::Builder,
};
use serde_json::{Value as Json, json};

use crate::support::{
    payload::hex,
    program::{decoded_items, kafscope},
    random::{Random, api_plans, example_body},
    recording::{DIRECTORY, recordings},
    sweep,
};

const HEARTBEAT: &str = "00000013000c0000000000070000000167000000010000";

fn printed(args: &[&str]) -> String {
    let run = kafscope(args, "");
    assert_eq!(run.status, 0, "{args:?}: {}", run.stderr);
    run.stdout
}

/// The type and the values of each message in `text`, and whether its type is a guess.
fn messages(text: &str) -> Vec<Json> {
    let items = decoded_items(&[], text).into_iter();
    let is_guess = |it: &Json| it["identification"]["confidence"] == "low";
    items
        .map(|it| {
            json!([it["kind"], it["api"], it["name"], it["version"], it["value"], is_guess(&it)])
        })
        .collect()
}

/// `text` as it arrives in a bug report.
fn surrounded(text: &str, random: &mut Random) -> String {
    let prefixes = ["", "    ", "> ", "# ", "2027-01-08T10:11:12.1234567Z "];
    let prefix = prefixes[random.below(prefixes.len())];
    let end = ["\n", "\r\n"][random.below(2)];
    let quoted: String = text.lines().map(|line| format!("{prefix}{line}{end}")).collect();
    format!(
        "Since 3.9.1, broker 10 at 10.1.2.3:9092 answers so:\n\n{quoted}\nIt has 12 partitions.\n"
    )
}

#[test]
#[ignore = "slow"]
fn every_recording_reads_back() {
    let mut random = Random(11);
    let mut n_read = 0;
    for name in recordings() {
        let path = format!("{DIRECTORY}/{name}");
        let filter = "status == 'answered' && problems.size() == 0";
        let listed = kafscope(&["list", &path, "--filter", filter, "--columns", "n"], "").stdout;
        let numbers = Vec::from_iter(listed.split_whitespace().skip(1));
        for _ in 0..sweep::size(1, 20).min(numbers.len()) {
            let n = numbers[random.below(numbers.len())];
            let exact = kafscope(&["show", &path, n, "--hex"], "");
            // A response that its client aborted has no exact bytes, and reads back with its gap.
            if exact.stderr.contains("bytes that were not captured") {
                let shown = printed(&["show", &path, n]);
                assert_eq!(messages(&shown).len(), 2, "{name} {n}");
                let remarks = kafscope(&["decode"], &shown).stderr;
                assert!(remarks.contains("bytes are missing here"), "{name} {n}: {remarks}");
                continue;
            }
            if exact.status != 0 {
                assert!(exact.stderr.contains("secret"), "{name} {n}: {}", exact.stderr);
                continue;
            }
            let expected = messages(&exact.stdout);
            let shown = printed(&["show", &path, n]);
            for text in [
                surrounded(&shown, &mut random),
                printed(&["show", &path, n, "--wide", "--color", "always"]),
                printed(&["show", &path, n, "--only", "grid"]),
                printed(&["export", &path, n, "--format", "markdown"]),
                kafscope(&["decode"], &exact.stdout).stdout,
            ] {
                assert!(messages(&text) == expected, "{name} {n}:\n{text}");
                assert!(
                    !kafscope(&["decode"], &text).stderr.contains("skipped"),
                    "{name} {n}:\n{text}"
                );
            }
            n_read += 1;
        }
    }
    assert!(n_read > 20, "{n_read}");
}

#[test]
#[ignore = "slow"]
fn every_layout_and_example_reads_back() {
    for plan in sweep::sample(api_plans(Direction::Request).collect(), 60, &mut Random(12)) {
        for command in ["layout", "example"] {
            assert_reads_back(command, plan.name.strip_suffix("Request").unwrap(), plan.version);
        }
    }
}

#[test]
fn the_single_offsets_of_a_legend_are_no_message() {
    assert_reads_back("layout", "Metadata", 9);
    assert_reads_back("layout", "BrokerRegistration", 0);
}

#[test]
fn a_remark_on_a_legend_adds_no_message() {
    let text = printed(&["layout", "Metadata", "9"]);
    for remark in
        [".", "  <-- should be 00", " (Kafka 4.0 sends 0x01; see KAFKA-17431 and KIP-482)"]
    {
        let edited = text.replace(" 0046 004b\n", &format!(" 0046 004b{remark}\n"));
        assert_ne!(edited, text);
        assert_eq!(messages(&edited), messages(&text), "{remark}");
    }
}

fn assert_reads_back(command: &str, api: &str, version: i16) {
    let text = printed(&[command, api, &version.to_string()]);
    let items = decoded_items(&["--show-secrets"], &text);
    let types = items.iter().filter(|it| !it["api"].is_null());
    let types = Vec::from_iter(types.map(|it| json!([it["kind"], it["api"], it["version"]])));
    let expected = ["request", "response"].map(|kind| json!([kind, api, version]));
    assert_eq!(types, expected, "{command} {api} {version}");
    assert!(items.len() == 2 || text.contains(" ** "), "{command} {api} {version}");
    assert!(!kafscope(&["decode"], &text).stderr.contains("skipped"), "{command} {api} {version}");
}

fn a_lone_response_reads_back_in_any_width(n_rounds: usize) {
    let (catalogue, mut random) = (Catalogue::current(), Random(13));
    for plan in sweep::sample(api_plans(Direction::Response).collect(), n_rounds, &mut random) {
        let (api, version) = (ApiKey(plan.api_key.unwrap()), plan.version);
        let frame = response_frame(catalogue, api, version, 7, &example_body(plan));
        let (mut tree, _) = Builder::build(frame.clone(), |bytes, sink| {
            response(catalogue, Framing::Sized, bytes, api, version, sink)
        });
        tree.set_secrecy(kafscope::internals::tree::Secrecy::Show);
        let width = 30 + random.below(170);
        let palette = [Palette::Plain, Palette::Ansi][random.below(2)];
        let mut text = String::new();
        message(&mut text, &tree, Parts::All, Truncation::Fit(width), palette, |_| None).unwrap();
        let text = surrounded(&text, &mut random);
        let items = decoded_items(&["--show-secrets"], &text);
        assert_eq!(Vec::from_iter(items.iter().map(|it| &it["size"])), [frame.len()], "{text}");
        // Narrower trees have no column for the version.
        if width >= 70 {
            assert_eq!(
                json!([items[0]["api_key"], items[0]["version"]]),
                json!([api.0, version]),
                "{text}"
            );
            let repaired = kafscope(&["decode", "--repair", "--show-secrets"], &text).stdout;
            assert_eq!(repaired.trim(), hex(&frame), "{text}");
        }
    }
}
sweep::property!(a_lone_response_reads_back_in_any_width, quick: 4, slow: 200);

#[test]
#[ignore = "slow"]
fn every_sample_reads_back_with_its_type_and_its_doubt() {
    for args in [
        &["samples/two-faults.txt"][..],
        &["samples/wrong-size.txt"],
        &["samples/list-groups-response.hex"],
        &["samples/heartbeat-body.hex"],
        &["samples/control-batch.hex"],
        &["0000000a0412000900000001ffff"],
        &["000000070000001b", "--as", "HeartbeatResponse:0"],
        &["00000000000100066f7264657273ffffffff", "--as", "ConsumerProtocolSubscription"],
        &["0000000100066f7264657273ffffffff", "--as", "ConsumerProtocolSubscription:0"],
        &["0000001200000000000100066f7264657273ffffffff"],
        &["0102030405060708"],
    ] {
        let json = kafscope(&[&["decode", "--json"], args].concat(), "").stdout;
        let direct = json.lines().map(|line| serde_json::from_str::<Json>(line).unwrap());
        let shown = |it: Json| {
            json!([
                it["name"],
                it["api"],
                it["version"],
                it["value"],
                it["identification"]["confidence"] == "low"
            ])
        };
        let text = printed(&[&["decode"], args].concat());
        let read = Vec::from_iter(decoded_items(&[], &text).into_iter().map(shown));
        assert_eq!(
            read,
            Vec::from_iter(direct.filter(|it| it["type"] == "message").map(shown)),
            "{text}"
        );
        assert_eq!(
            kafscope(&["decode"], &text).stdout.contains("guessed type"),
            text.contains("guessed type")
        );
    }
}

#[test]
fn masked_and_missing_rows_are_gaps() {
    let masked = kafscope(&["decode"], printed(&["decode", "samples/sasl-plain.hex"]));
    assert!(masked.stdout.contains("SaslAuthenticateRequest"), "{}", masked.stdout);
    assert!(
        masked.stderr.contains("missing here") && !masked.stdout.contains("[diagnosis]"),
        "{}",
        masked.stderr
    );
    let cut: String = printed(&["decode", HEARTBEAT])
        .split_inclusive('\n')
        .filter(|it| !it.starts_with("0010"))
        .collect();
    let run = kafscope(&["decode"], cut);
    assert!(run.stderr.contains("7 bytes are missing here, before byte 16"), "{}", run.stderr);
}

#[test]
fn a_tree_needs_its_grid() {
    let tree = printed(&["decode", HEARTBEAT, "--only", "tree"]);
    let run = kafscope(&["decode"], &tree);
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("an object tree without its hex grid"), "{}", run.stderr);
    assert_eq!(messages(&format!("{tree}\nThe bytes were {HEARTBEAT}\n")), messages(HEARTBEAT));
    let other_tool = format!("app@1.0.0\n+-- kafkajs@2.2.4\n+-- pino@9.0.0\n\n{HEARTBEAT}\n");
    assert!(!kafscope(&["decode"], other_tool).stderr.contains("tree"));
}

#[test]
fn other_bytes_in_the_prose_are_read_once() {
    let shown = printed(&["decode", HEARTBEAT]);
    let answer = "0000000600000007001b";
    let report =
        format!("$ kafscope decode {HEARTBEAT}\n{shown}\nThe broker answers:\n\n{answer}\n");
    assert_eq!(messages(&report), messages(&format!("{HEARTBEAT}\n{answer}")));
}

#[test]
fn a_damaged_row_is_an_error_with_its_place() {
    let text = printed(&["decode", HEARTBEAT]).replace("0010  67 00", "0010  67 0g");
    let run = kafscope(&["decode"], text);
    assert!(run.status == 2 && run.stderr.contains("`0g`"), "{}", run.stderr);
}

#[test]
fn a_message_on_a_line_that_looks_like_ours_is_read() {
    let (shown, answer) = (printed(&["decode", HEARTBEAT]), "0000000600000007001b");
    let tree = printed(&["decode", HEARTBEAT, "--only", "tree"]);
    for report in [
        format!("{shown}\n{answer}\n        ^^^^\n"),
        format!("{shown}\nerror [broker-1] cannot parse: {answer}\n"),
        format!("{shown}\npossibly the reply is the problem:\n{answer}\n"),
        format!("{shown}  {answer}\n"),
        format!("{shown}\nports 9092-9094:\n  00000000  00 00 00 06 00 00 00 07  00 1b\n"),
        format!("{shown}\nports 9092-9094:\n  0x00,0x00,0x00,0x06,0x00,0x00,0x00,0x07,0x00,0x1b\n"),
        format!("{} mine: 0000 0006 0000 0007 001b\n", shown.trim_end()),
        format!("{} mine: 00000006 00000007 001b\n", shown.trim_end()),
        format!("{shown}\nbytes 0000-0009 of mine: 00 00 00 06 00 00 00 07 00 1b\n"),
        format!("{tree}{HEARTBEAT}\n{answer}\n"),
        format!("Request\n+-- RequestHeader\n+-- Body\n{HEARTBEAT}\n{answer}\n"),
    ] {
        assert_eq!(messages(&report), messages(&format!("{HEARTBEAT}\n{answer}")), "{report}");
    }
}

#[test]
fn remarks_and_wrapped_lines_do_not_end_a_grid() {
    let shown = printed(&["decode", HEARTBEAT]);
    for (old, new) in
        [("\n0010", "\n      ^^ this one\n0010"), ("|\n0010", "\nna|\n0010"), ("|g", "<-- g")]
    {
        assert!(shown.contains(old), "{shown}");
        assert_eq!(messages(&shown.replace(old, new)), messages(HEARTBEAT), "{new}");
    }
}

#[test]
fn a_tree_gives_no_type_to_the_grid_of_another_message() {
    let tree = printed(&["decode", HEARTBEAT, "--only", "tree"]);
    let other = "samples/list-groups-response.hex";
    let report = format!("{tree}\nbut I got\n\n{}", printed(&["decode", other, "--only", "grid"]));
    assert_eq!(decoded_items(&[], report)[0]["api"], "ListGroups");
}

#[test]
fn bytes_that_were_deleted_from_the_last_row_are_no_gap() {
    let edited = printed(&["decode", HEARTBEAT]).replace("01 00 00  ", "01 00     ");
    let run = kafscope(&["decode"], &edited);
    assert!(
        !run.stderr.contains("missing here") && run.stdout.contains("size prefix is 19"),
        "{edited}"
    );
}
