//! Readers hold one batch at a time, and a limit of ours is never the sender's fault.

use kafscope::internals::{
    decode::log,
    event::{Code, Severity},
    model::{DecodedAs, JsonLine, Truncation},
    records::Codec,
    render::{self, Palette, Parts},
    tree::TreeBudget,
    tui::{Exchanges, Side},
};
use serde_json::json;

use crate::support::{
    audit::Audit,
    batch_builder::{Batch, compress, message, number},
    capture_builder::{Traffic, lines, values},
    full_fetch::{N_PARTITIONS, full_fetch},
    payload::hex,
    program::kafscope,
    random::Random,
    tui_shop::source,
};

/// Compares `show`, `diff` and a filter on an outline with the whole tree.
#[test]
#[ignore = "slow"]
fn the_commands_omit_nothing_of_a_large_fetch() {
    let (traffic, other) = (full_fetch("needle"), full_fetch("thread"));
    let whole = source(&traffic).message(0, Side::Response, TreeBudget::WHOLE).unwrap();
    assert!(whole.tree.len() > 100_000);
    let head = DecodedAs::Message(whole.decoded.as_ref().unwrap());
    let line = JsonLine { shows_tree: true, ..JsonLine::new(&whole.tree, &head) };
    let json = traffic.run(&["show", "--filter=true", "--response", "--json", "--tree"]).stdout;
    assert!(json.trim_end() == serde_json::to_string(&line).unwrap());
    let mut text = String::new();
    render::message(&mut text, &whole.tree, Parts::All, Truncation::Wide, Palette::Plain, |_| None)
        .unwrap();
    assert!(traffic.run(&["show", "--filter=true", "--response", "--wide"]).stdout.contains(&text));

    let tree = traffic.run(&["show", "--filter=true", "--response", "--only", "tree"]).stdout;
    assert_eq!(tree.matches("HighWatermark ").count(), N_PARTITIONS);
    assert!(tree.contains("... 10 more batches with 2000 records"));
    let n_omitted = 2000 * N_PARTITIONS - tree.matches("-- Record[").count();
    assert!(tree.contains(&format!("\n... {n_omitted} more records; use --wide")));

    let grids = traffic.run(&["show", "--filter=true", "--response", "--only", "grid"]).stdout;
    assert_eq!(grids.matches(" bytes, decompressed from ").count(), 5 * N_PARTITIONS);

    // Each record reads a member of its batch, which must not be decoded again for that.
    let filter = "body.Responses[0].Partitions.all(p, p.Records.all(b, \
                  b.records.all(r, r.offset >= b.base_offset)))";
    assert_eq!(traffic.json(&["list", "--filter", filter]).len(), 1);
    let filter = "body.Responses[0].Partitions.exists(p, p.Records.exists(b, \
                  b.base_offset == 1800 && b.records.exists(r, r.key == b'needle')))";
    let n_listed = |traffic: &Traffic| traffic.json(&["list", "--filter", filter]).len();
    assert_eq!((n_listed(&traffic), n_listed(&other)), (1, 0));

    let folder = tempfile::tempdir().unwrap();
    let [from, to] = [("a.pcap", &traffic), ("b.pcap", &other)].map(|(name, traffic)| {
        let path = folder.path().join(name);
        std::fs::write(&path, traffic.file()).unwrap();
        path.to_str().unwrap().to_owned()
    });
    let differences = lines(&kafscope(&["diff", &from, &to, "--json"], ""));
    let paths = values(&differences, "difference", "path");
    assert!(paths.contains(&&json!("Responses[0].Partitions[5].Records[9].records[199].key")));
    assert!(
        paths.iter().all(|path| path.as_str().unwrap().contains("[5].Records[9]")),
        "{paths:?}"
    );

    let batch = Batch::new(0, 0).record(0, None, None, &[]);
    let small = folder.path().join("c.pcap");
    std::fs::write(&small, fetch(1, &batch, &batch).file()).unwrap();
    let added = kafscope(&["diff", small.to_str().unwrap(), "1", &from, "1"], "").stdout;
    assert!(added.contains("Records[9]") && added.contains("base_offset 1800"), "{added}");
}

/// A capture of one Fetch response with `n_batches` copies of `batch`, the last of which is `last`.
fn fetch(n_batches: usize, batch: &Batch, last: &Batch) -> Traffic {
    let (usual, last) = (batch.bytes(), last.bytes());
    let mut records = Vec::new();
    for idx in 0..n_batches {
        records.extend((idx as i64 * i64::from(batch.count)).to_be_bytes());
        records.extend(&(if idx + 1 < n_batches { &usual } else { &last })[8..]);
    }
    let request = json!({"ReplicaId": -1, "Topics": [{"Topic": "logs", "Partitions": [{}]}]});
    let partition =
        json!({"HighWatermark": n_batches * batch.count as usize, "Records": hex(&records)});
    let response = json!({"Responses": [{"Topic": "logs", "Partitions": [partition]}]});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "backfill", ("Fetch", 11), &request, &response);
    traffic
}

fn batch(n_records: usize, value: &[u8]) -> Batch {
    let empty = Batch::new(0, 1_700_000_000_000);
    (0..n_records).fold(empty, |batch, _| batch.record(0, None, Some(value), &[]))
}

/// Text that compresses about 100 times.
fn log_line() -> Vec<u8> {
    let noise = Random(1).bytes(10 << 10);
    [noise, vec![b'.'; 1 << 20]].concat()
}

#[test]
#[ignore = "slow"]
fn every_batch_of_a_large_fetch_is_read_and_checked() {
    // More than a tree may decompress, and more batches than there are buffer ids.
    for (n_batches, value) in [(200, log_line()), (66_000, b"ok".to_vec())] {
        let valid = batch(1, &value);
        let mut damaged = valid.clone();
        damaged.records.pop();
        let [valid, damaged] = [valid, damaged].map(|batch| batch.compressed(Codec::Zstd));

        let traffic = fetch(n_batches, &valid, &valid);
        let records = traffic.run(&["records", "--raw", "--columns", "offset"]);
        assert_eq!((records.stdout.lines().count(), records.stderr.as_str()), (n_batches, ""));
        let report = traffic.run(&["check"]);
        assert!(report.status == 0 && !report.stdout.contains("[bound]"), "{}", report.stdout);

        let findings = fetch(n_batches, &valid, &damaged).json(&["check"]);
        assert!(
            values(&findings, "finding", "kind").contains(&&json!("malformed")),
            "{findings:?}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn records_beyond_the_limit_are_counted_and_not_malformed() {
    let bomb = batch(4, &vec![0; 10 << 20]).compressed(Codec::Zstd);
    let traffic = fetch(5, &bomb, &bomb);
    let records = traffic.run(&["records", "--raw", "--columns", "offset"]);
    assert_eq!(records.stdout.lines().count(), 12);
    assert!(records.stderr.contains("cannot read 4 of the 4 records"), "{}", records.stderr);
    let report = traffic.run(&["check"]).stdout;
    assert!(report.contains("[bound]") && !report.contains("[malformed]"), "{report}");
}

#[test]
#[ignore = "slow"]
fn a_limit_causes_no_other_problem() {
    let value = vec![0; 50 << 20];
    let set =
        Vec::from_iter((0..3).flat_map(|offset| message(offset, 0, None, None, Some(&value))));
    let wrapper =
        message(2, number(Codec::Lz4) as u8, None, None, Some(&compress(Codec::Lz4, &set)));
    for bytes in [batch(3, &value).compressed(Codec::Zstd).bytes(), wrapper] {
        let mut audit = Audit::new(bytes.len());
        log(&bytes, &mut audit);
        let problems = audit.finish().into_iter().filter(|it| it.severity > Severity::Note);
        assert_eq!(Vec::from_iter(problems.map(|problem| problem.code)), [Code::Bound]);
    }
}

#[test]
fn an_image_says_what_it_omits_of_a_large_fetch() {
    let image = full_fetch("k").run(&["export", "--filter=true", "--format", "svg"]).stdout;
    let n_omitted = 5 * N_PARTITIONS - image.matches("decompressed from").count();
    assert!(image.contains(&format!(">{n_omitted} more buffers<")));
    assert!(image.lines().any(|line| line.contains(">at least ") && line.contains("more nodes")));
}

/// The HTML page of a Fetch response in which each of `n_partitions` has `records`.
fn page_of_partitions(n_partitions: usize, records: &[u8]) -> String {
    let partitions =
        (0..n_partitions).map(|idx| json!({"PartitionIndex": idx, "Records": hex(records)}));
    let response =
        json!({"Responses": [{"Topic": "logs", "Partitions": Vec::from_iter(partitions)}]});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "backfill", ("Fetch", 11), &json!({"ReplicaId": -1}), &response);
    traffic.run(&["export", "--format", "html"]).stdout
}

#[test]
#[ignore = "slow"]
fn a_tree_has_a_record_even_if_its_partitions_do_not_fit() {
    let page = page_of_partitions(1_500, &batch(1, b"shipped").bytes());
    assert!(page.lines().any(|line| line.starts_with("<tr id") && line.contains("shipped")));
}

#[test]
#[ignore = "slow"]
fn a_partial_message_is_not_counted_as_a_record() {
    // A whole tree, and an outline.
    for n_messages in [1_500, 8_000] {
        let messages = (0..=n_messages).map(|offset| message(offset, 0, None, None, Some(b"ok")));
        let mut set = Vec::from_iter(messages.flatten());
        set.pop();
        assert!(page_of_partitions(2, &set).contains(&format!("{n_messages} more records")));
    }
}
