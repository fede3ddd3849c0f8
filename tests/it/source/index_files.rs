//! A broker's offset, time and transaction indexes and its producer snapshots.

use std::{fs, path::Path};

use serde_json::{Value as Json, json};

use crate::support::program::{Run, kafscope};

const DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/index-files");
const INDEX: &str = "00000000000000000000.index";
const TIME_INDEX: &str = "00000000000000000000.timeindex";
const TXN_INDEX: &str = "00000000000000005000.txnindex";
const SNAPSHOT: &str = "00000000000000000223.snapshot";

fn fixture(name: &str) -> Vec<u8> {
    fs::read(format!("{DIR}/orders-0/{name}")).unwrap()
}

/// Runs a command on `bytes` in a file called `name`, which replaces `@` in `line`.
fn run(line: &str, name: &str, bytes: &[u8]) -> Run {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join(name);
    fs::write(&file, bytes).unwrap();
    let args = line.split(' ').map(|arg| if arg == "@" { file.to_str().unwrap() } else { arg });
    kafscope(&args.collect::<Vec<_>>(), "")
}

fn lines(run: &Run) -> Vec<Json> {
    run.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The fields of each entry that DumpLogSegments printed, under their names in the tree.
fn dumped(path: &Path) -> Vec<Vec<(String, i64)>> {
    let text = fs::read_to_string(path).unwrap();
    let field = |pair: &[&str]| {
        let name = match pair[0].trim_end_matches(':') {
            "producerEpoch" => "Epoch".to_owned(),
            "lastTimestamp" => "Timestamp".to_owned(),
            name => name[..1].to_uppercase() + &name[1..],
        };
        (name, pair[1].replace("OptionalLong.empty", "-1").parse().unwrap())
    };
    let entries = text.lines().filter(|line| line.contains(": "));
    entries
        .map(|line| line.split_whitespace().collect::<Vec<_>>().chunks(2).map(field).collect())
        .collect()
}

#[test]
#[ignore = "slow"]
fn every_entry_agrees_with_dump_log_segments() {
    let mut n_entries = 0;
    for dump in glob::glob(&format!("{DIR}/*/*.dump")).unwrap() {
        let dump = dump.unwrap();
        let mut path = dump.with_extension("").to_str().unwrap().to_owned();
        if !Path::new(&path).exists() {
            path += ".zst";
        }
        let expected = dumped(&dump);
        let decoded = &lines(&kafscope(&["decode", &path, "--json"], ""))[0];
        let value = &decoded["value"];
        let entries = value.get("Entries").unwrap_or(&value["ProducerEntries"]).as_array().unwrap();
        let rows = lines(&kafscope(&["list", &path, "--json"], ""));
        assert_eq!((entries.len(), rows.len()), (expected.len(), expected.len()), "{path}");
        for ((fields, entry), row) in expected.iter().zip(entries).zip(&rows) {
            for (name, value) in fields {
                assert_eq!(entry[name], *value, "{path}: {name}");
                let mut members = row.as_object().unwrap().iter();
                let member = members.find(|(key, _)| key.replace('_', "") == name.to_lowercase());
                assert_eq!(member.unwrap().1, value, "{path}: {name}");
            }
        }
        let check = kafscope(&["check", &path], "");
        assert!(
            check.status == 0 && check.stdout.starts_with("no known incident"),
            "{path}: {}",
            check.stdout
        );
        n_entries += expected.len();
    }
    assert!(n_entries > 60, "{n_entries}");
}

#[test]
fn offsets_are_absolute_if_the_name_has_a_base_offset() {
    for name in [
        "00000000000000005000.index",
        "00000000000000005000.index.deleted",
        "00000000000000005000.index.cleaned",
        "00000000000000005000.index.swap.deleted",
        "orders-0_00000000000000005000 (1).index",
        "5000.index",
    ] {
        let row = &lines(&run("list @ --json", name, &fixture(INDEX)))[0];
        assert_eq!((&row["offset"], &row["position"]), (&json!(5032), &json!(724)), "{name}");
    }
    let listed = run("list @ --json", "orders-7.index", &fixture(INDEX));
    let row = &lines(&listed)[0];
    assert_eq!((&row["offset"], &row["relative_offset"]), (&Json::Null, &json!(32)));
    assert!(listed.stderr.contains("no file name gives the base offset"), "{}", listed.stderr);
}

#[test]
fn every_command_shows_the_entries() {
    let (name, bytes) = ("00000000000000005000.timeindex", fixture(TIME_INDEX));
    for line in [
        "@",
        "decode @",
        "show @",
        "show @ 2",
        "show @ 2-3 --json --tree",
        "list @",
        "export @ --format json",
        "export @ --format html",
        "export @ --format markdown --redact",
        "export @ --format svg",
    ] {
        let shown = run(line, name, &bytes);
        assert_eq!(shown.status, 0, "{line}: {}", shown.stderr);
        assert!(shown.stdout.contains("5063") && shown.stdout.contains("1798200072779"), "{line}");
    }
    assert_eq!(run("show @ 10", name, &bytes).status, 1);
    for line in ["stats @", "list @ @", "list @ --port 1"] {
        let refused = run(line, name, &bytes);
        assert_eq!(refused.status, 2);
        assert!(refused.stderr.contains("is a time index"), "{}", refused.stderr);
    }
}

#[test]
fn a_capture_is_not_an_index_whatever_its_name() {
    let capture = fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap")).unwrap();
    for name in ["monday.snapshot", "1.index"] {
        assert!(run("list @", name, &capture).stdout.contains("ApiVersions"));
    }
}

#[test]
fn preallocated_space_is_one_node() {
    let mut bytes = fixture(INDEX);
    bytes.resize(10 << 20, 0);
    let shown = run("@", INDEX, &bytes).stdout;
    assert!(shown.lines().count() < 60, "{shown}");
    assert!(shown.contains("10485696 zero bytes from position 64"), "{shown}");
    let value = &lines(&run("decode @ --json", INDEX, &[0; 800]))[0]["value"];
    assert_eq!(*value, json!({"Entries": [], "Preallocated": 800}));
}

#[test]
#[ignore = "slow"]
fn damage_is_reported_with_its_position() {
    let edited = |name: &'static str, at: usize, new: &[u8]| {
        let mut bytes = fixture(name);
        bytes.splice(at..bytes.len().min(at + new.len()), new.iter().copied());
        (name, bytes)
    };
    let cut = |name: &'static str, len: usize| (name, fixture(name)[..len].to_vec());
    for ((name, bytes), message) in [
        (cut(INDEX, 61), "the entry at position 56 has 5 of 8 bytes"),
        (cut(TIME_INDEX, 13), "the entry at position 12 has 1 of 12 bytes"),
        (cut(TXN_INDEX, 40), "the entry at position 34 has 6 of 34 bytes"),
        (cut(SNAPSHOT, 60), "entry 2 of 3, at position 56, has 4 of 46 bytes"),
        (cut(SNAPSHOT, 0), "the header at position 0 has 0 of 10 bytes"),
        (edited(INDEX, 19, &[5]), "RelativeOffset at position 16 is out of order: 5 follows 63"),
        (edited(INDEX, 4, &[0xff; 4]), "Position at position 4 is negative (-1)"),
        (edited(INDEX, 16, &[0; 24]), "the entry at position 16 is all zeros"),
        (edited(TIME_INDEX, 14, &[0]), "Timestamp at position 12 is out of order"),
        (edited(TXN_INDEX, 35, &[1]), "Version at position 34 is 1, expected 0"),
        (edited(TXN_INDEX, 25, &[0x87]), "is 4999, before the segment's base offset 5000"),
        (edited(SNAPSHOT, 17, &[9]), "Crc at position 2 is 0x"),
        (edited(SNAPSHOT, 1, &[2]), "Version at position 0 is 2, expected 1"),
        (edited(SNAPSHOT, 6, &[0xff; 4]), "the entry count at position 6 is -1"),
        (edited(SNAPSHOT, 148, &[1, 2]), "2 trailing bytes at position 148"),
    ] {
        for line in ["check @", "decode @ --fail-on error"] {
            let found = run(line, name, &bytes);
            assert!(found.stdout.contains(message), "{line}: {message}: {}", found.stdout);
            assert_eq!(found.status, 1, "{line}: {message}");
        }
        assert!(run("list @", name, &bytes).stderr.contains(message), "{message}");
    }
}

#[cfg(unix)]
#[test]
fn opens_in_the_tui() {
    let mut terminal =
        crate::support::pty::Terminal::start(&[&format!("{DIR}/orders-0/{SNAPSHOT}")], 160, 40);
    terminal.wait_for("ProducerEntries");
    terminal.send(":q\r");
    assert!(terminal.end().success());
}

#[test]
fn the_name_of_a_remote_index_gives_its_base_offset() {
    let entry = [0, 0, 0, 44, 0, 0, 16, 0];
    for name in ["91000_q3Vx8hK2TkmH0c1bYw9ZrA.index", "91000_-3Vx8hK2_kmH0c1bYw9Zr_.index.deleted"]
    {
        let run = run("list @", name, &entry);
        assert!(run.stdout.contains("91044"), "{}{}", run.stdout, run.stderr);
    }
    assert!(!run("list @", "91000_copy.index", &entry).stdout.contains("91044"));
}

#[test]
fn a_redpanda_segment_is_named_in_the_error() {
    let header = [0x5c, 0x11, 0x3a, 0x9e, 0x59, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2];
    for name in ["0-1-v1.log", "120-180-4096-3-v1.log.3"] {
        for line in ["@", "list @", "records @", "decode @", "check @"] {
            let run = run(line, name, &header);
            assert!(run.stderr.contains("Redpanda"), "{line}: {}", run.stderr);
            assert_eq!(run.status, 2, "{line}");
        }
    }
    let text = b"0000000a 0012 0000 00000001 ffff";
    assert_eq!(run("decode @", "2026-01-v1.log", text).status, 0);
}

#[test]
fn a_pasted_dump_decodes_like_its_file() {
    for (name, format) in [
        (INDEX, "OffsetIndex"),
        (TIME_INDEX, "timeindex"),
        (TXN_INDEX, "TransactionIndex"),
        (SNAPSHOT, "ProducerSnapshot"),
    ] {
        let bytes = fixture(name);
        let hex = String::from_iter(bytes.iter().map(|byte| format!("{byte:02x} ")));
        let pasted = kafscope(&["decode", "--as", format], hex);
        // A paste has no base offset, like a file that has been renamed.
        let renamed = name.replace(char::is_numeric, "x");
        assert!(pasted.stdout.contains("Offset"), "{}", pasted.stderr);
        let unplaced = pasted.stdout.replace(" (line 1, column 1)", "");
        assert_eq!(unplaced, run("decode @", &renamed, &bytes).stdout);
    }
}

#[test]
fn a_folder_of_log_directories_says_to_choose_one() {
    let dir = tempfile::tempdir().unwrap();
    let log_dirs = ["broker-1", "broker-2/data"].map(|name| dir.path().join(name));
    for partition in log_dirs.iter().map(|path| path.join("orders-0")) {
        fs::create_dir_all(&partition).unwrap();
        fs::write(partition.join("00000000000000000000.log"), "").unwrap();
    }
    let run = kafscope(&["list", dir.path().to_str().unwrap()], "");
    let [first, second] = log_dirs.each_ref().map(|path| path.display());
    let advice = format!("choose one: {first}, {second}\n");
    assert!(run.stderr.ends_with(&advice), "{}", run.stderr);
}
