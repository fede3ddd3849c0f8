//! The secrets of metadata records stay masked in a damaged batch, and without their batch.

use std::fs;

use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    capture_builder::lines,
    payload::{encoded, hex},
    planted_secrets::{connected, export},
    program::kafscope,
    random::Random,
    sweep,
};

/// A record's value, and its secrets.
struct Planted {
    value: Vec<u8>,
    secrets: Vec<Vec<u8>>,
}

fn config(name: &str, value: &str) -> Vec<u8> {
    let values = json!({"ResourceType": 4, "ResourceName": "1", "Name": name, "Value": value});
    [vec![1, 4, 0], encoded("ConfigRecord", 0, &values)].concat()
}

fn secret_config(random: &mut Random) -> Planted {
    let len = 8 + random.below(60);
    let secret = hex(&random.bytes(len)).to_uppercase();
    let name = ["listener.name.ext.ssl.key.password", "plugin.key"][random.below(2)];
    Planted { value: config(name, &secret), secrets: vec![secret.into()] }
}

fn credential(random: &mut Random) -> Planted {
    let mechanism = 1 + random.below(2);
    let secrets = [20, 32 * mechanism, 32 * mechanism].map(|len| random.bytes(len));
    let [salt, stored, server] = secrets.each_ref().map(|it| hex(it));
    let values = json!({
        "Name": "alice", "Mechanism": mechanism, "Iterations": 4096,
        "Salt": salt, "StoredKey": stored, "ServerKey": server,
    });
    let value = [vec![1, 11, 0], encoded("UserScramCredentialRecord", 0, &values)].concat();
    Planted { value, secrets: secrets.into() }
}

fn batch<'a>(values: impl IntoIterator<Item = &'a Vec<u8>>) -> Vec<u8> {
    let add = |batch: Batch, value: &Vec<u8>| batch.record(0, None, Some(value), &[]);
    values.into_iter().fold(Batch::new(238, 1_700_000_000_000), add).bytes()
}

/// Changes or deletes one byte, or drops the start of the batch and perhaps its end.
fn damage(batch: &mut Vec<u8>, random: &mut Random) {
    let at = random.below(batch.len());
    match random.below(4) {
        0 => batch[at] ^= 1 + random.below(255) as u8,
        1 => batch[at] ^= 1 << random.below(8),
        2 => drop(batch.remove(at)),
        _ => {
            batch.truncate(at.max(100));
            batch.drain(..1 + random.below(61));
        }
    }
}

fn shows_part_of(output: &str, secret: &[u8]) -> bool {
    let is_shown =
        |part| output.contains(&hex(part)) || output.contains(&*String::from_utf8_lossy(part));
    secret.windows(8).any(is_shown)
}

fn assert_damaged_batches_are_masked(n_batches: usize) {
    let mut random = Random(1);
    let (mut leaks, mut n_revealed) = (Vec::new(), 0);
    for _ in 0..n_batches {
        let plant = |_| [secret_config, credential][random.below(2)](&mut random);
        let planted = [(); 3].map(plant);
        let mut bytes = batch(planted.iter().map(|it| &it.value));
        damage(&mut bytes, &mut random);
        let shows_secret = |args: &[&str]| {
            let run = kafscope(&[args, &["--json", "-"]].concat(), hex(&bytes));
            let output = run.stdout + &run.stderr;
            planted.iter().flat_map(|it| &it.secrets).any(|secret| shows_part_of(&output, secret))
        };
        for command in [&["decode", "--tree"][..], &["records"]] {
            if shows_secret(command) {
                leaks.push(format!("{command:?} {}", hex(&bytes)));
            }
        }
        n_revealed += usize::from(shows_secret(&["decode", "--tree", "--show-secrets"]));
    }
    assert!(leaks.is_empty(), "{}", leaks.join("\n"));
    assert!(10 * n_revealed >= 9 * n_batches, "{n_revealed}");
}

#[test]
fn a_sample_of_damaged_batches_is_masked() {
    assert_damaged_batches_are_masked(6);
}

#[test]
#[ignore = "slow"]
fn damaged_batches_are_masked() {
    assert_damaged_batches_are_masked(sweep::size(300, 3000));
}

#[test]
#[ignore = "slow"]
fn a_config_whose_name_lacks_any_one_byte_is_masked() {
    // Each length is a printable byte, so that the names and the value are one run of text.
    let (name, secret) = ("listener.name.ext.ssl.key.password", "8DD815E62588ADD82AF47FFA55CC7350");
    let intact = batch([&config(name, secret), &config("log.retention.ms", "1000")]);
    let name_at = intact.windows(name.len()).position(|it| it == name.as_bytes()).unwrap();
    for at in name_at..name_at + name.len() {
        let bytes = [&intact[..at], &intact[at + 1..]].concat();
        let shown = kafscope(&["decode", "--json", "-"], hex(&bytes)).stdout;
        assert!(
            shown.contains("secrets_hidden") && !shows_part_of(&shown, secret.as_bytes()),
            "{shown}"
        );
    }
}

#[test]
fn a_few_rows_of_a_segment_are_masked() {
    let mut random = Random(2);
    for planted in [secret_config(&mut random), credential(&mut random)] {
        let rows = &batch([&planted.value])[48..];
        let shown = kafscope(&["decode", "--json", "-"], hex(rows)).stdout;
        assert!(shown.contains("secrets_hidden"), "{shown}");
        assert!(!planted.secrets.iter().any(|secret| shows_part_of(&shown, secret)), "{shown}");
    }
}

#[test]
fn other_data_in_a_damaged_batch_stays_readable() {
    let mut random = Random(3);
    let ids = [&[33][..], &[b'a'; 32], &[33], &[b'b'; 32], &[0, 0, 16, 0, 0]].concat();
    let mut values = vec![ids, vec![1, 4, 0, 2, 1, 11, 0, 9, 7]];
    values.extend((0..200).map(|kind| random.non_kafka(kind % 10, 200)));
    let mut bytes = batch(&values);
    // The checksum.
    bytes[17] ^= 1;
    let shown = kafscope(&["decode", "--json", "-"], hex(&bytes)).stdout;
    assert!(values.iter().all(|value| shown.contains(&hex(value))), "{shown}");

    let rows = hex(&batch([&config("log.retention.ms", "604800000")])[48..]);
    let shown = kafscope(&["decode", "--json", "-"], &rows).stdout;
    assert!(shown.contains(&rows), "{shown}");
}

/// The output of `show` and `records` for a Fetch response with `records` of `topic`.
fn fetched(topic: &str, records: &[u8]) -> [String; 2] {
    let partitions = json!([{"Records": hex(records)}]);
    let response = json!({"Responses": [{"Topic": topic, "Partitions": partitions}]});
    let mut traffic = connected();
    traffic.exchange(1, "app", ("Fetch", 11), &json!({}), &response);
    [&["show", "--filter", "n > 1", "--response", "--json"][..], &["records", "--json"]]
        .map(|args| traffic.run(args).stdout)
}

#[test]
fn avro_that_resembles_a_config_stays_readable() {
    // Schema id 260, a null, and the second branch of a union.
    let value = b"\0\0\0\x01\x04\0\x02\x0auser1\x22Company Secretary".to_vec();
    let intact = batch([&value; 3]);
    let shown = kafscope(&["decode", "--json", "-"], hex(&intact)).stdout;
    assert_eq!(shown.matches(&hex(&value)).count(), 3, "{shown}");

    let with_partial_batch = [&intact, &intact[..intact.len() - 20]].concat();
    for shown in fetched("audit", &with_partial_batch) {
        assert!(shows_part_of(&shown, b"Secretary"), "{shown}");
        assert!(!shown.contains("2a2a") && !shown.contains("***"), "{shown}");
    }
}

#[test]
fn a_mask_ends_before_an_intact_batch() {
    let mut cut = config("ssl.key.password", "Hunter2StorePassword");
    cut.pop();
    let mut damaged = batch([&cut]);
    // The checksum.
    damaged[17] ^= 1;
    let value = b"\0\x01 order shipped".to_vec();
    let bytes = [damaged, batch([&value])].concat();
    let shown = kafscope(&["decode", "--json", "-"], hex(&bytes)).stdout;
    assert!(shown.contains(&hex(&value)) && !shows_part_of(&shown, b"Hunter2Store"), "{shown}");
}

#[test]
fn a_malformed_config_under_a_valid_crc_is_masked() {
    let secret = "Hunter2StorePassword";
    let valid = config("ssl.key.password", secret);
    let without = |at: usize| [&valid[..at], &valid[at + 1..]].concat();
    let values = Vec::from_iter((0..valid.len() - secret.len() - 1).map(without));
    let bytes = batch(&values);

    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("__cluster_metadata-0");
    fs::create_dir(&dir).unwrap();
    let mut outputs = fetched("__cluster_metadata", &bytes).to_vec();
    for name in ["00000000000000000238.log", "00000000000000000300-0000000001.checkpoint"] {
        let path = dir.join(name);
        fs::write(&path, &bytes).unwrap();
        let path = path.to_str().unwrap();
        outputs.push(kafscope(&["show", path, "1", "--json"], "").stdout);
        outputs.push(kafscope(&["records", path, "--json"], "").stdout);
    }
    for command in ["decode", "records"] {
        outputs.push(kafscope(&[command, "--json", "-"], hex(&bytes)).stdout);
    }
    for shown in outputs {
        assert!(shown.contains("***") || shown.contains("2a2a2a"), "{shown}");
        assert!(!shows_part_of(&shown, secret.as_bytes()), "{shown}");
    }
}

#[test]
fn the_copy_of_a_malformed_record_has_no_error_that_its_mask_made() {
    for (name, n_extra) in [("ssl.key.password", 0), ("retention.ms", 0), ("retention.ms", 6)] {
        let mut records = Batch::new(0, 0).record(0, None, Some(&config(name, "8640000")), &[]);
        // The count of headers is a varint that does not end.
        records.records.pop();
        records.records.extend(vec![0xfe; 1 + n_extra]);
        records.records[0] += 2 * n_extra as u8;
        let partitions = json!([{"Records": hex(&records.bytes())}]);
        let topics = json!([{"Topic": "__cluster_metadata", "Partitions": partitions}]);
        let mut traffic = connected();
        let request = json!({"Topics": [{"Topic": "__cluster_metadata", "Partitions": [{}]}]});
        traffic.exchange(1, "app", ("Fetch", 12), &request, &json!({"Responses": topics}));
        let (copy, _) = export(&traffic.file(), "pcap", &[]);
        let shown = lines(&kafscope(&["show", "-", "2", "--response", "--json"], &copy));
        let codes =
            Vec::from_iter(shown[0]["problems"].as_array().unwrap().iter().map(|it| &it["code"]));
        assert_eq!(codes, ["masked"], "{name} {n_extra}");
        assert_eq!(kafscope(&["check", "-"], &copy).status, 0, "{name} {n_extra}");
    }
}
