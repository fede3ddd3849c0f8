//! Plants a marker in every secret field and searches every output for it.

use std::fs;

use kafscope::{records::Codec, schema::Direction};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    payload::{encoded, hex},
    planted_secrets::{DOCUMENT_FORMATS, MARKER, connected, export, framed, leaks},
    program::kafscope,
};

fn assert_masked(case: &str, traffic: &Traffic) {
    let show = ["show", "--filter", "true", "--wide"];
    assert!(
        leaks(traffic.run(&[&show[..], &["--show-secrets"]].concat()).stdout),
        "{case}: no marker"
    );
    let json = ["show", "--filter", "true", "--json", "--tree"];
    for args in [&show[..], &json, &["list", "--json"], &["check"], &["stats"]] {
        let run = traffic.run(args);
        assert!(run.status < 2, "{case} {args:?}: {}", run.stderr);
        assert!(!leaks(run.stdout + &run.stderr), "{case} {args:?}");
    }
    let file = traffic.file();
    assert!(!leaks(kafscope(&["diff", "-", "1", "2"], &file).stdout), "{case} diff");
    for format in DOCUMENT_FORMATS {
        let flags = ["--wide", "--columns", "n,request.body,response.body"];
        assert!(!leaks(export(&file, format, &flags).0), "{case} {format}");
    }
    assert!(!leaks(export(&file, "pcap", &["--redact"]).0), "{case} pcap");
}

fn config(name: &str) -> Json {
    json!({"Resources": [{"Configs": [{"Name": name, "Value": MARKER}]}]})
}

/// A request whose token is the marker, and is said to have `length` bytes.
fn sasl_authenticate(version: u8, length: u8) -> Vec<u8> {
    let start = [0, 36, 0, version, 0, 0, 0, 2, 0, 3, b'a', b'p', b'p', 0, 0, 0, length];
    framed(&[&start, MARKER.as_bytes()])
}

fn metadata_batch() -> Batch {
    let bytes = hex(MARKER.as_bytes());
    let config = encoded("ConfigRecord", 0, &json!({"Name": "sasl.jaas.config", "Value": MARKER}));
    let scram = encoded(
        "UserScramCredentialRecord",
        0,
        &json!({"Salt": bytes, "StoredKey": bytes, "ServerKey": bytes}),
    );
    Batch::new(0, 1_700_000_000_000)
        .record(0, None, Some(&[&[1, 4, 0], &config[..]].concat()), &[])
        .record(0, None, Some(&[&[1, 11, 0], &scram[..]].concat()), &[])
}

fn fetched(records: &[u8]) -> Json {
    json!({"Responses": [{"Topic": "__cluster_metadata", "Partitions": [{"Records": hex(records)}]}]})
}

#[test]
#[ignore = "slow"]
fn secret_fields_are_masked_in_every_output() {
    let (bytes, none) = (hex(MARKER.as_bytes()), json!({}));
    let token = json!({"TokenId": MARKER, "Hmac": bytes});
    let described = json!({"Name": "x", "Value": MARKER, "IsSensitive": true, "Synonyms": [{"Name": "y", "Value": MARKER}]});
    let forwarded = [
        &b"\0\x21\0\0\0\0\0\x01\0\0"[..],
        &encoded("AlterConfigsRequest", 0, &config("ssl.key.password")),
    ]
    .concat();
    for (api, request, response) in [
        (("AlterConfigs", 1), &config("ssl.keystore.password"), &none),
        (("IncrementalAlterConfigs", 1), &config("plugin.api.key"), &none),
        (
            ("AlterUserScramCredentials", 0),
            &json!({"Upsertions": [{"Salt": bytes, "SaltedPassword": bytes}]}),
            &none,
        ),
        (("CreateDelegationToken", 3), &none, &token),
        (("DescribeDelegationToken", 3), &none, &json!({"Tokens": [token]})),
        (("RenewDelegationToken", 1), &json!({"Hmac": bytes}), &none),
        (("ExpireDelegationToken", 2), &json!({"Hmac": bytes}), &none),
        (("DescribeConfigs", 4), &none, &json!({"Results": [{"Configs": [described]}]})),
        (("SaslAuthenticate", 2), &none, &json!({"AuthBytes": bytes})),
        (
            ("Envelope", 0),
            &json!({"RequestData": hex(&forwarded)}),
            &json!({"ResponseData": bytes}),
        ),
    ] {
        let mut traffic = connected();
        traffic.exchange(1, "app", api, request, response);
        assert_masked(api.0, &traffic);
    }
}

/// One case of each slow test: a secret field, a malformed token, a malformed message and a record.
#[test]
fn a_sample_of_secrets_is_masked() {
    let mut traffic = connected();
    traffic.ask(1, "app", ("AlterConfigs", 1), &config("ssl.keystore.password"));
    let token = hex(format!("\0alice{MARKER}").as_bytes());
    traffic.ask(1, "app", ("SaslAuthenticate", 1), &json!({"AuthBytes": token}));
    traffic.exchange(1, "app", ("Fetch", 12), &json!({}), &fetched(&metadata_batch().bytes()));
    traffic.send(2, Direction::Request, &sasl_authenticate(1, 99));
    assert_masked("sample", &traffic);
}

#[test]
fn configs_that_kafka_defines_as_public_stay_visible() {
    let mut traffic = connected();
    traffic.ask(1, "app", ("AlterConfigs", 1), &config("cleanup.policy"));
    assert!(leaks(traffic.run(&["show", "--filter", "true"]).stdout));
}

#[test]
#[ignore = "slow"]
fn unrecognised_and_malformed_sasl_tokens_are_masked() {
    for token in [
        format!("\0alice\0{MARKER}\0"),
        format!("\0alice{MARKER}"),
        format!(r#"{{"status":"x","x-amz-signature":"{MARKER}"}}"#),
        format!("n,,\x01auth={MARKER} x\x01\x01"),
        format!("n,,\x01auth=Bearer \x01{MARKER}\x01\x01"),
    ] {
        let mut traffic = connected();
        traffic.ask(
            1,
            "app",
            ("SaslAuthenticate", 1),
            &json!({"AuthBytes": hex(token.as_bytes())}),
        );
        traffic.exchange(
            2,
            "app",
            ("SaslHandshake", 0),
            &json!({"Mechanism": "PLAIN"}),
            &json!({}),
        );
        let frame = framed(&[token.as_bytes()]);
        traffic.send(2, Direction::Request, &frame);
        assert_masked(&token, &traffic);
        assert!(!leaks(kafscope(&["decode"], hex(&frame)).stdout), "{token}");
        assert!(
            !leaks(kafscope(&["decode", "--as", "SaslToken"], hex(token.as_bytes())).stdout),
            "{token}"
        );
        let (_, stderr) = export(&traffic.file(), "pcap", &[]);
        assert!(stderr.contains("credentials in 2 exchanges"), "{stderr}");
    }
}

#[test]
#[ignore = "slow"]
fn secrets_in_malformed_messages_and_unknown_versions_are_masked() {
    for (case, version, length) in [("too long", 1, 99), ("too short", 1, 0), ("newer", 3, 16)] {
        let mut traffic = connected();
        traffic.send(1, Direction::Request, &sasl_authenticate(version, length));
        assert_masked(case, &traffic);
    }
}

#[test]
#[ignore = "slow"]
fn metadata_records_are_masked_in_fetches_and_segments() {
    let batch = metadata_batch();
    let plain = batch.bytes();
    for (case, records) in [
        ("plain", &plain[..]),
        ("compressed", &batch.compressed(Codec::Snappy).bytes()),
        ("partial", &plain[..plain.len() - 3]),
    ] {
        let mut traffic = connected();
        traffic.exchange(1, "app", ("Fetch", 12), &json!({}), &fetched(records));
        assert_masked(case, &traffic);
    }
    let dir = tempfile::tempdir().unwrap();
    let segment = dir.path().join("00000000000000000000.log");
    fs::write(&segment, &plain).unwrap();
    let segment = segment.to_str().unwrap();
    for args in [&["show", segment, "1"][..], &["decode", segment]] {
        assert!(!leaks(kafscope(args, "").stdout));
        assert!(leaks(kafscope(&[args, &["--show-secrets"]].concat(), "").stdout));
    }
}
