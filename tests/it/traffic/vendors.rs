//! Private APIs and logins of other implementations are listed, and are not malformed.

use kafscope::internals::schema::Direction::{Request, Response};
use serde_json::json;

use crate::support::{
    capture_builder::{SegmentKind, Traffic, values},
    planted_secrets::{DOCUMENT_FORMATS, MARKER, connected, export, framed, leaks},
};

fn private_request(key: i16, id: i32) -> Vec<u8> {
    framed(&[&key.to_be_bytes(), &[0, 0], &id.to_be_bytes(), b"\0\x06broker\0\x02\x01\0"])
}

#[test]
#[ignore = "slow"]
fn a_private_api_is_a_note_only_if_the_broker_answers_it() {
    for key in [505, 1001, 10_000, 15_000, 32_766] {
        let mut traffic = Traffic::new();
        for id in 0..10 {
            traffic.send(1, Request, &private_request(key, id));
            traffic.send(1, Response, &framed(&[&id.to_be_bytes(), &[0; 4]]));
        }
        assert_eq!(values(&traffic.json(&["list"]), "exchange", "status"), ["answered"; 10]);
        assert_eq!(values(&traffic.json(&["check"]), "finding", "severity"), ["note"], "{key}");
        assert_eq!(traffic.json(&["stats"])[0]["malformed"], 0);

        let mut traffic = connected();
        traffic.send(1, Request, &private_request(key, 2));
        traffic.close(1, Response, SegmentKind::Fin);
        assert_eq!(traffic.run(&["check"]).status, 1, "{key}");
    }
}

#[test]
#[ignore = "slow"]
fn kerberos_tokens_without_a_handshake_are_listed_masked_and_redacted() {
    let content =
        [b"\x06\x09\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x01\0", MARKER.repeat(30).as_bytes()]
            .concat();
    let ticket = framed(&[b"\x60\x82", &(content.len() as u16).to_be_bytes(), &content]);
    for is_accepted in [true, false] {
        let mut traffic = Traffic::new();
        traffic.send(1, Request, &ticket);
        if is_accepted {
            for (direction, flags) in [(Response, 1), (Request, 0)] {
                let wrap = [5, 4, flags, 0xff, 0, 12, 0, 0, 0, 0, 0, 0, 0, 0, 0, 7, 1, 1, 0, 0];
                traffic.send(1, direction, &framed(&[&wrap, b"checksum-123"]));
            }
            traffic.exchange(1, "app", ("Metadata", 1), &json!({}), &json!({}));
        } else {
            traffic.close(1, Response, SegmentKind::Fin);
        }
        let rows = traffic.json(&["list"]);
        let n_tokens = rows.iter().filter(|row| row["kind"] == "sasl-token").count();
        assert_eq!((n_tokens, rows.len()), if is_accepted { (2, 3) } else { (1, 1) }, "{rows:?}");
        for format in DOCUMENT_FORMATS {
            assert!(!leaks(export(&traffic.file(), format, &[]).0), "{format}");
        }
        assert!(!leaks(export(&traffic.file(), "pcap", &[]).0));
        assert!(!leaks(export(&traffic.file(), "pcap", &["--redact"]).0));
    }
}
