//! `export --redact`: what is removed, and what survives.

use std::fs;

use kafscope::{records::Codec, schema::Direction};
use serde_json::{Value as Json, json};

use crate::{
    batch_builder::{Batch, compress, message},
    capture_builder::lines,
    payload::{encoded, hex},
    program::kafscope,
    secret_leaks::{DOCUMENT_FORMATS, MARKER, connected, export, framed, leaks},
};

const DATA: Option<&[u8]> = Some(MARKER.as_bytes());

fn batch() -> Batch {
    Batch::new(0, 1_700_000_000_000)
        .record(0, DATA, DATA, &[("trace", DATA)])
        .record(5, None, DATA, &[])
}

fn produce(records: &[u8]) -> Json {
    json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [{"Records": hex(records)}]}]})
}

fn produce_frame() -> Vec<u8> {
    framed(&[
        b"\0\0\0\x07\0\0\0\x02\0\x03app",
        &encoded("ProduceRequest", 7, &produce(&batch().bytes())),
    ])
}

fn summary(capture: &[u8]) -> Vec<Json> {
    let columns =
        "n,time,client,server,api,client_id,topics,latency,latency_last,errors,records,status";
    let rows = lines(&kafscope(
        &["list", "-", "--json", "--columns", columns],
        capture,
    ));
    assert!(!rows.is_empty());
    rows
}

fn decoded(capture: &[u8]) -> String {
    kafscope(
        &["show", "-", "--filter", "true", "--wide", "--show-secrets"],
        capture,
    )
    .stdout
}

#[test]
fn record_data_is_removed_from_every_format_and_codec() {
    let mut traffic = connected();
    let codecs = [Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd];
    for batch in codecs
        .map(|codec| batch().compressed(codec))
        .into_iter()
        .chain([batch()])
    {
        for version in [7, 9] {
            traffic.exchange(
                1,
                "app",
                ("Produce", version),
                &produce(&batch.bytes()),
                &json!({}),
            );
        }
    }
    let inner = compress(Codec::Gzip, &message(0, 0, Some(1), DATA, DATA));
    traffic.exchange(
        1,
        "app",
        ("Produce", 2),
        &produce(&message(0, 1, Some(1), None, Some(&inner))),
        &json!({}),
    );
    traffic.send(
        2,
        Direction::Request,
        format!("GET /{MARKER} HTTP/1.1\r\n\r\n").as_bytes(),
    );
    let original = traffic.file();

    let (redacted, stderr) = export(&original, "pcap", &["--redact"]);
    assert!(
        stderr.contains("11 record keys, 21 record values, 10 header values"),
        "{stderr}"
    );
    assert!(stderr.contains("not redacted: IP addresses"), "{stderr}");
    let text = decoded(&redacted);
    assert!(leaks(decoded(&original)) && !leaks(&text) && !leaks(&redacted));
    assert!(!text.contains("error ["), "{text}");
    assert_eq!(text.matches("\"trace\"").count(), 10);
    assert_eq!(summary(&redacted), summary(&original));

    let filter = format!("client_id != '{MARKER}'");
    for format in DOCUMENT_FORMATS {
        let flags = [
            "--redact",
            "--wide",
            "--filter",
            &filter,
            "--columns",
            "n,request.body",
        ];
        assert!(leaks(export(&original, format, &flags[1..]).0), "{format}");
        assert!(!leaks(export(&original, format, &flags).0), "{format}");
        assert!(
            !leaks(export(&original, format, &["--redact", "--tree"]).0),
            "{format}"
        );
    }
}

#[test]
fn no_corrupt_byte_exposes_record_data() {
    let frame = produce_frame();
    for value in [0, 1, 0x20, 0x7e, 0xff] {
        let mut traffic = crate::capture_builder::Traffic::new();
        for at in 4..frame.len() {
            let mut corrupt = frame.clone();
            corrupt[at] = value;
            let connection = u8::try_from(at).unwrap();
            traffic.exchange(
                connection,
                "app",
                ("ApiVersions", 0),
                &json!({}),
                &json!({}),
            );
            traffic.send(connection, Direction::Request, &corrupt);
        }
        for format in ["pcap", "json", "csv"] {
            assert!(
                !leaks(export(&traffic.file(), format, &["--redact", "--tree"]).0),
                "{value} {format}"
            );
        }
    }
}

#[test]
fn bytes_around_a_capture_gap_are_removed() {
    let (mut traffic, frame) = (connected(), produce_frame());
    let gap = frame.len() - 50;
    traffic.send(1, Direction::Request, &frame[..gap]);
    traffic.lose(1, Direction::Request, 4);
    traffic.send(1, Direction::Request, &frame[gap + 4..]);
    let (redacted, _) = export(&traffic.file(), "pcap", &["--redact"]);
    assert!(!leaks(&redacted));
    assert_eq!(summary(&redacted), summary(&traffic.file()));
    assert_eq!(
        decoded(&redacted).matches("error [").count(),
        1,
        "only the gap"
    );
}

#[test]
fn pasted_bytes_are_redacted() {
    let unknown = framed(&[MARKER.as_bytes()]);
    for bytes in [
        produce_frame(),
        batch().compressed(Codec::Lz4).bytes(),
        unknown,
    ] {
        for format in ["html", "markdown", "svg", "json"] {
            let text = hex(&bytes);
            assert!(leaks(export(text.as_bytes(), format, &[]).0), "{format}");
            assert!(
                !leaks(export(text.as_bytes(), format, &["--redact", "--tree"]).0),
                "{format}"
            );
        }
    }
}

#[test]
fn recorded_traffic_keeps_its_timing_errors_and_record_counts() {
    for name in [
        "samples/workload.pcap.zst",
        "samples/topics.pcap",
        "samples/tls.pcapng",
    ] {
        let original = fs::read(name).unwrap();
        let (redacted, _) = export(&original, "pcap", &["--redact"]);
        assert_eq!(summary(&redacted), summary(&original), "{name}");
        assert!(!decoded(&redacted).contains("error [checksum]"), "{name}");
        let raw = String::from_utf8_lossy(&redacted);
        assert!(
            !raw.contains("SECRET") && !raw.contains("CLIENT_RANDOM"),
            "{name}"
        );
    }
}

#[test]
fn unselected_messages_in_a_shared_packet_are_counted_or_removed() {
    let mut traffic = connected();
    let list_groups = framed(&[b"\0\x10\0\0\0\0\0\x03\0\x03app"]);
    traffic.send(
        1,
        Direction::Request,
        &[produce_frame(), list_groups].concat(),
    );
    let (_, stderr) = export(&traffic.file(), "pcap", &["--filter", "api != 'Produce'"]);
    assert!(
        stderr.contains("1 unselected exchange (1 with records)"),
        "{stderr}"
    );
    assert_eq!(
        export(&traffic.file(), "pcap", &["--filter", "n == 1"]).1,
        ""
    );
    let (redacted, _) = export(
        &traffic.file(),
        "pcap",
        &["--filter", "api != 'Produce'", "--redact"],
    );
    let apis: Vec<_> = summary(&redacted)
        .iter()
        .map(|row| row["api"].clone())
        .collect();
    assert_eq!(apis, ["ApiVersions", "ListGroups"]);
}
