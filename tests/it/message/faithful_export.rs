//! A pcap export tells the same story as its capture, and says where it cannot.

use std::{fs, path::Path, slice};

use kafscope::internals::{records::Codec, schema::Direction};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    capture_builder::{SegmentKind, Traffic, lines, values},
    payload::{encoded, hex},
    planted_secrets::{MARKER, connected, export, framed},
    program::{Run, kafscope},
    random::Random,
    recording::{DIRECTORY, Recording, recordings, warnings},
    sound_answers::acknowledgement,
    sweep,
};

/// Exports `capture` to a file of this name, and returns what was written.
fn export_as(capture: &[u8], name: &str, flags: &[&str]) -> (Option<Vec<u8>>, Run) {
    let directory = tempfile::tempdir().unwrap();
    let copy = directory.path().join(name);
    let run = kafscope(&[&["export", "-", "-o", copy.to_str().unwrap()], flags].concat(), capture);
    (fs::read(copy).ok(), run)
}

fn endings(capture: &[u8]) -> String {
    kafscope(&["stats", "--by", "endings", "--csv", "-"], capture).stdout
}

#[test]
#[ignore = "slow"]
fn a_whole_export_has_the_warnings_and_the_connections_of_its_capture() {
    let network = fs::read_dir("tests/data/network").unwrap().map(|entry| entry.unwrap().path());
    let network = network.filter(|path| path.extension().is_some_and(|it| it == "zst"));
    let incidents = sweep::sample(recordings(), 12, &mut Random(3));
    for path in network.chain(incidents.iter().map(|name| Path::new(DIRECTORY).join(name))) {
        let capture = fs::read(&path).unwrap();
        let (copy, run) = export_as(&capture, "copy.pcap", &[]);
        let copy = copy.unwrap_or_else(|| panic!("{path:?}: {}", run.stderr));
        assert_eq!(warnings(&copy), warnings(&capture), "{path:?}");
        assert_eq!(endings(&copy), endings(&capture), "{path:?}");
    }
}

#[test]
fn encrypted_connections_to_a_broker_are_kept() {
    let mut traffic = Traffic::new();
    traffic.send(1, Direction::Request, &[&[22, 3, 1, 0, 65, 1], &[7; 64][..]].concat());
    traffic.send(1, Direction::Response, &[&[22, 3, 3, 0, 65, 2], &[7; 64][..]].concat());
    // A load balancer's probe.
    traffic.send(2, Direction::Request, &[]);
    traffic.close(2, Direction::Request, SegmentKind::Reset);
    let (copy, notes) = export(&traffic.file(), "pcap", &[]);
    assert_eq!((copy.len(), notes.as_str()), (traffic.file().len(), ""));
}

#[test]
#[ignore = "slow"]
fn the_export_of_a_client_keeps_the_stall_of_its_connection() {
    let capture = fs::read("tests/data/faults/lost-replies.pcap.zst").unwrap();
    let (copy, notes) = export(&capture, "pcap", &["--filter", "client_id == 'audit'"]);
    assert!(warnings(&copy).iter().any(|(kind, _)| kind == "network-stall"), "{notes}");
    assert!(notes.contains("omitted "), "{notes}");
}

#[test]
fn a_selection_names_the_warning_that_it_gains() {
    let mut traffic = connected();
    for _ in 0..3 {
        traffic.exchange(1, "app", ("Metadata", 1), &json!({}), &json!({}));
    }
    let (copy, notes) = export(&traffic.file(), "pcap", &["1", "4"]);
    assert!(warnings(&copy).iter().any(|(kind, _)| kind == "gap"));
    assert!(notes.contains("a finding that the original lacks: [gap]"), "{notes}");
    assert!(notes.contains("omitted 4 of 10 packets"), "{notes}");
}

fn block(ty: u32, content: &[u8]) -> Vec<u8> {
    let padded = [content, &[0; 3][..content.len().next_multiple_of(4) - content.len()]].concat();
    let len = (padded.len() as u32 + 12).to_le_bytes();
    [&ty.to_le_bytes(), &len, &padded[..], &len].concat()
}

fn words(words: &[u32]) -> Vec<u8> {
    words.iter().flat_map(|word| word.to_le_bytes()).collect()
}

/// A capture with seven dropped packets, and the names of its broker and of another host.
fn annotated_pcapng() -> Vec<u8> {
    let mut file = block(0x0a0d_0d0a, &words(&[0x1a2b_3c4d, 1, u32::MAX, u32::MAX]));
    file.extend(block(1, &words(&[1, 0])));
    for (address, name) in [([10, 0, 1, 1], b"broker1\0"), ([10, 9, 9, 9], b"payroll\0")] {
        file.extend(block(4, &[&words(&[(12 << 16) | 1]), &address[..], name, &[0; 4]].concat()));
    }
    for packet in Recording::of_pcap(&connected().file()).packets {
        let (time, len) = (packet.time.as_micros() as u64, packet.frame.len() as u32);
        let header = words(&[0, (time >> 32) as u32, time as u32, len, len]);
        file.extend(block(6, &[header, packet.frame].concat()));
    }
    file.extend(block(5, &words(&[0, 0, 0, (8 << 16) | 5, 7, 0, 0])));
    file
}

#[test]
fn pcapng_keeps_the_dropped_packets_and_the_names_of_its_hosts() {
    let has = |file: &[u8], name: &str| memchr::memmem::find(file, name.as_bytes()).is_some();
    for (flags, has_name) in [(&[][..], true), (&["1"], true), (&["--redact"], false)] {
        let copy = export_as(&annotated_pcapng(), "copy.pcapng", flags).0.unwrap();
        assert!(kafscope(&["check", "-"], &copy).stdout.contains("7 packets dropped"), "{flags:?}");
        assert_eq!((has(&copy, "broker1"), has(&copy, "payroll")), (has_name, false), "{flags:?}");
    }
    let (_, run) = export_as(&annotated_pcapng(), "copy.pcap", &[]);
    assert!(run.stderr.contains("7 packets dropped"), "{}", run.stderr);
}

/// The kinds of all findings, also of notes.
fn kinds(capture: &[u8]) -> Vec<Json> {
    let findings = lines(&kafscope(&["check", "--json", "-"], capture));
    values(&findings, "finding", "kind").into_iter().cloned().collect()
}

#[test]
#[ignore = "slow"]
fn a_malformed_login_is_reported_as_masked_without_a_diagnosis() {
    let token = json!({"AuthBytes": hex(format!("\0alice\0{MARKER}").as_bytes())});
    let body = encoded("SaslAuthenticateRequest", 1, &token);
    for wrong_len in (0..60).step_by(sweep::step(7)).filter(|&len| len != body[3]) {
        let header = [0, 36, 0, 1, 0, 0, 0, 2, 0xff, 0xff];
        let mut traffic = connected();
        traffic.send(1, Direction::Request, &framed(&[&header, &[0, 0, 0, wrong_len], &body[4..]]));
        assert!(kinds(&traffic.file()).contains(&json!("malformed")), "{wrong_len}");
        let (copy, notes) = export(&traffic.file(), "pcap", &[]);
        assert!(notes.contains("masked 1 malformed message"), "{wrong_len}: {notes}");
        let kinds = kinds(&copy);
        assert!(kinds.contains(&json!("masked")), "{wrong_len}: {kinds:?}");
        assert!(!kinds.contains(&json!("malformed")), "{wrong_len}: {kinds:?}");
        let shown = lines(&kafscope(&["show", "-", "2", "--json"], &copy)).remove(0);
        assert_eq!(shown["problems"].as_array().unwrap().len(), 1, "{shown}");
        assert_eq!(shown["problems"][0]["code"], "masked");
    }
}

#[test]
fn asterisks_that_decode_are_data() {
    let batch = Batch::new(0, 0).record(0, Some(b"****"), Some(b"card ************1234"), &[]);
    let partitions = json!([{"Records": hex(&batch.bytes())}]);
    let request = json!({"Acks": 1, "TopicData": [{"Name": "t", "PartitionData": partitions}]});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "********", ("Produce", 7), &request, &json!({}));
    assert!(!kinds(&traffic.file()).contains(&json!("masked")));
    assert_eq!(traffic.run(&["records", "--raw"]).stdout, "card ************1234\n");
}

fn produce(acks: i16, partitions: &[Vec<u8>]) -> Json {
    let partition =
        |(index, batch): (i32, &Vec<u8>)| json!({"Index": index, "Records": hex(batch)});
    let partitions = Vec::from_iter((0..).zip(partitions).map(partition));
    json!({"Acks": acks, "TopicData": [{"Name": "t", "PartitionData": partitions}]})
}

#[test]
fn a_fault_beside_the_asterisks_of_a_record_is_diagnosed() {
    for value in ["pin=****", "Zoe Muller ************", "************1234"] {
        let mut batch = Batch::new(0, 0).record(0, None, Some(value.as_bytes()), &[]);
        // The length of the value.
        batch.records[5] -= 10;
        let mut traffic = connected();
        let request = produce(1, &[batch.bytes()]);
        traffic.exchange(1, "app", ("Produce", 7), &request, &acknowledgement(&request, 0));
        assert_eq!(kinds(&traffic.file()), ["malformed"], "{value}");
    }
}

#[test]
fn a_masked_batch_hides_no_fault_of_another() {
    let config = json!({"properties": {"database.password": MARKER}}).to_string();
    let secret = Batch::new(0, 0).record(0, Some(b"connector-a"), Some(config.as_bytes()), &[]);
    let mut corrupt = Batch::new(0, 0).record(0, None, Some(b"paid"), &[]).bytes();
    corrupt[17] ^= 1;
    let mut traffic = connected();
    let request = produce(1, &[secret.compressed(Codec::Gzip).bytes(), corrupt]);
    traffic.exchange(1, "app", ("Produce", 7), &request, &acknowledgement(&request, 0));
    assert_eq!(kinds(&export(&traffic.file(), "pcap", &[]).0), ["checksum", "masked"]);
}

#[test]
#[ignore = "slow"]
fn masked_neighbours_stay_masked_and_healthy_also_when_redacted() {
    let batch = Batch::new(0, 0).record(0, None, Some(b"paid"), &[]).bytes();
    for acks in [0, 1] {
        let request = |id: u8, acks| {
            let body = encoded("ProduceRequest", 7, &produce(acks, slice::from_ref(&batch)));
            framed(&[&[0, 0, 0, 7, 0, 0, 0, id, 0xff, 0xff], &body])
        };
        let response = |id: u8| {
            let values = acknowledgement(&produce(1, slice::from_ref(&batch)), id.into());
            framed(&[&[0, 0, 0, id], &encoded("ProduceResponse", 7, &values)])
        };
        let mut traffic = Traffic::new();
        traffic.send(1, Direction::Request, &[request(1, acks), request(2, 1)].concat());
        let responses = [response(1), response(2)];
        traffic.send(1, Direction::Response, &responses[usize::from(acks == 0)..].concat());
        let (masked, _) = export(&traffic.file(), "pcap", &["2"]);
        let (redacted, _) = export(&masked, "pcap", &["--redact"]);
        let records = lines(&kafscope(&["records", "--json", "-"], &redacted));
        assert_eq!((records.len(), warnings(&redacted)), (1, Vec::new()), "{acks}");
        assert!(kinds(&masked).iter().all(|kind| kind == "masked"), "{:?}", kinds(&masked));
    }
}

#[test]
#[ignore = "slow"]
fn a_neighbour_of_which_the_copy_has_a_few_bytes_is_not_malformed() {
    let batch = Batch::new(0, 0).record(0, None, Some(b"paid"), &[]).bytes();
    let body = encoded("ProduceRequest", 7, &produce(1, &[batch]));
    let [first, second] = [8, 9].map(|id| framed(&[&[0, 0, 0, 7, 0, 0, 0, id, 0xff, 0xff], &body]));
    for n_shared in 0..8 {
        let (head, tail) = second.split_at(second.len() - body.len() + n_shared);
        let mut traffic = connected();
        traffic.send(1, Direction::Request, &[&first, head].concat());
        traffic.send(1, Direction::Request, tail);
        traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        let kinds = kinds(&export(&traffic.file(), "pcap", &["1", "2", "4"]).0);
        assert!(!kinds.contains(&json!("malformed")), "{n_shared}: {kinds:?}");
    }
}

#[test]
fn a_paste_that_fails_at_asterisks_keeps_its_diagnosis() {
    let frame = framed(&[&[0, 3, 0, 1, 0, 0, 0, 2, 0xff, 0xff], b"********"]);
    let shown = kafscope(&["decode", "--json", "-"], hex(&frame)).stdout;
    assert!(shown.contains("\"error\"") && !shown.contains("\"masked\""), "{shown}");
}
