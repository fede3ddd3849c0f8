//! What pasted bytes are identified as when no flag names their type.

use kafscope::internals::{
    encode::{body, example_frame, request_frame, response_frame},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
};
use kafscope::{DecodeOptions, decode_bytes};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, compress},
    program::kafscope,
    random::{CODECS, Random, api_plans, example_body},
    sweep,
};

const UNRECOGNISED: &str = "not recognised as Kafka";

/// A magic 0 message with a null key and the value `glaze-orders`.
const MESSAGE: &str = "0000000000000000 0000001a fd9961da 0000 ffffffff 0000000c \
                       676c617a652d6f7264657273";

fn unhex(text: &str) -> Vec<u8> {
    let digits: Vec<u8> = text.bytes().filter(u8::is_ascii_hexdigit).collect();
    let byte = |pair| u8::from_str_radix(std::str::from_utf8(pair).unwrap(), 16).unwrap();
    digits.chunks(2).map(byte).collect()
}

/// The JSON of the first item in `bytes`, from the library.
fn first(bytes: &[u8]) -> Json {
    decode_bytes(bytes, &DecodeOptions::new()).unwrap().messages[0].to_json()
}

/// The first line that `decode --json` prints.
fn line(input: impl AsRef<[u8]>) -> Json {
    let run = kafscope(&["decode", "--json"], input);
    serde_json::from_str(run.stdout.lines().next().expect(&run.stderr)).unwrap()
}

fn chosen_flags(line: &Json) -> &str {
    let flags = line["identification"]["chosen"]["flags"].as_str();
    flags.unwrap_or_else(|| panic!("{line}"))
}

fn batch() -> Vec<u8> {
    let batch = Batch::new(0, 1_767_000_000_000);
    batch.record(0, Some(b"k1"), Some(b"celadon"), &[]).bytes()
}

#[test]
fn decompresses_a_bare_block_of_every_codec() {
    let message = unhex(MESSAGE);
    let raw_snappy = [&[0x26, 0x94], message.as_slice()].concat();
    let xerial = unhex("82534e4150505900 00000001 00000001 00000028");
    let mut blocks = vec![("snappy", [xerial, raw_snappy.clone()].concat())];
    blocks.push(("snappy", raw_snappy));
    blocks.extend(CODECS.map(|codec| (codec.name(), compress(codec, &message))));
    for (codec, block) in blocks {
        let run = kafscope(&["decode", "--fail-on", "error"], &block);
        assert!(run.stdout.starts_with("CompressedBlock"), "{}", run.stdout);
        assert!(run.stdout.contains("\"glaze-orders\""), "{}", run.stdout);
        assert!(run.stderr.contains(&format!("a {codec} block")), "{codec}");
        assert_eq!(run.status, 0);
    }
}

#[test]
fn records_with_a_wrong_checksum_stay_records() {
    for (mut bytes, crc_at) in [(batch(), 17), (unhex(MESSAGE), 12)] {
        bytes[crc_at] ^= 1;
        let found = first(&bytes);
        assert_eq!(found["kind"], "records");
        assert_eq!(found["problems"][0]["code"], "checksum");
    }
}

#[test]
fn truncated_records_stay_records() {
    let batch = batch();
    for len in [45, 61, batch.len() - 1] {
        assert_eq!(first(&batch[..len])["kind"], "records", "{len}");
    }
}

#[test]
fn a_body_is_not_taken_for_the_start_of_a_huge_message_set() {
    let found = line(
        "000000fa 00000001 00a00000 00 00000000 00000000 02 e3e6b605b99e8306dda748a61e029a8a 02 \
         00000001 00000000 00000000000b2b01 ffffffff ffffffffffffffff 00080000 00 00 01 01 00",
    );
    assert_eq!(found["name"], "FetchRequest");
    let partition = &found["value"]["Topics"][0]["Partitions"][0];
    assert_eq!(partition["FetchOffset"], 731_905);
}

#[test]
fn identifies_a_subscription() {
    let found =
        line(r"member_metadata=b'\x00\x00\x00\x00\x00\x01\x00\x0cglaze-orders\x00\x00\x00\x00'");
    assert_eq!(chosen_flags(&found), "--as ConsumerProtocolSubscription");
    assert_eq!(found["value"]["Topics"], json!(["glaze-orders"]));
}

#[test]
fn identifies_a_committed_offset() {
    let found = line("0003 00000000000b2b01 00000004 0000 0000019b69684600");
    assert_eq!(found["name"], "OffsetCommitValue");
    assert_eq!(found["version"], 3);
    assert_eq!(found["value"]["offset"], 731_905);
}

#[test]
fn identifies_stored_structures() {
    const ORDERS: &str = "6f7264657273";
    const GROUP: &str = "0005 67726f7570";
    const ID: &str = "6f4c2b1a93d74e58a0c41d2e3f405162";
    const TIME: &str = "0000019b69684600";
    let cases = [
        ("ConsumerProtocolSubscription", format!("0001 00000001 0006 {ORDERS} ffffffff 00000000")),
        (
            "ConsumerProtocolAssignment",
            format!("0000 00000001 0006 {ORDERS} 00000001 00000002 ffffffff"),
        ),
        ("OffsetCommitKey", format!("0001 {GROUP} 0006 {ORDERS} 00000002")),
        ("OffsetCommitValue", format!("0001 000000000000002a 0000 {TIME} {TIME}")),
        ("GroupMetadataKey", format!("0002 {GROUP}")),
        (
            "GroupMetadataValue",
            format!("0003 0008 636f6e73756d6572 00000004 ffff ffff {TIME} 00000000"),
        ),
        (
            "TransactionLogValue",
            format!("0000 0000000000001b65 0001 0000ea60 00 ffffffff {TIME} {TIME}"),
        ),
        ("TopicRecord", format!("01 02 00 07 {ORDERS} {ID} 00")),
        ("FeatureLevelRecord", "01 0c 00 11 6d657461646174612e76657273696f6e 0014 00".to_owned()),
    ];
    for (name, hex) in cases {
        let found = first(&unhex(&hex));
        assert_eq!(found["name"], name, "{found}");
        assert_eq!(found["problems"], json!([]), "{found}");
    }
}

#[test]
fn a_malformed_request_with_records_is_not_a_schema_registry_value() {
    let start = unhex("00000079 0000 0009 00000002 00 07 746573742d31 00 ffff 00007530");
    assert_eq!(first(&[start, batch()].concat())["api"], "Produce");
}

#[test]
fn a_correlation_id_is_not_taken_for_a_throttle_time() {
    let start = "00000001 00000001 000c 676c617a652d6f7264657273 00000001 00000000 0000 \
                 000000000000004d 00000035";
    let found = line(format!("{start} {MESSAGE} 0000000000000002 00000012 cb8e90"));
    assert_eq!(chosen_flags(&found), "--response --api Fetch --version 0");
    assert_eq!(found["correlation_id"], 1);
    let next = &found["identification"]["alternatives"][0];
    assert_eq!(next["flags"], "--as FetchResponse:3");
}

#[test]
#[ignore = "slow"]
fn identifies_the_start_of_a_response() {
    let found = line(
        "<<0, 0, 2, 221, 0, 0, 0, 3, 0, 0, 0, 11, 0, 19, 111, 118, 101, 110, 45, 97, 46, 101, 120, \
         97, 109, 112, 108, 101, 46, 116, 101, 115, 116, 0, 0, 35, 132, 255, 255, 0, 0, 0, 12, 0, \
         20, 98, 111, 118, 101, 110, 45, 97, ...>>",
    );
    assert_eq!(found["api"], "Metadata");
    assert_eq!(found["correlation_id"], 733);
    assert_eq!(found["identification"]["chosen"]["fit"], "truncated");

    let catalogue = Catalogue::current();
    for (api, version) in [(3, 1), (3, 12), (11, 5), (15, 4), (32, 4)] {
        let api = ApiKey(api);
        let plan = catalogue.api_plan(api, Direction::Response, version).unwrap();
        let frame = response_frame(catalogue, api, version, 5, &example_body(plan));
        for start in [0, 4] {
            let found = first(&frame[start..frame.len() * 3 / 4]);
            assert_eq!(found["api"], api.name().unwrap(), "{start} {found}");
        }
    }
}

/// Many APIs share a layout, so the right one need only be chosen or named.
#[test]
#[ignore = "slow"]
fn names_the_api_of_example_responses_and_bodies() {
    let catalogue = Catalogue::current();
    let mut misses = Vec::new();
    let mut n_inputs = 0;
    let plans = api_plans(Direction::Response).chain(api_plans(Direction::Request));
    for plan in plans.step_by(5) {
        let api = plan.api().unwrap().name().unwrap();
        let mut inputs = vec![example_body(plan)];
        if plan.name.ends_with("Response") {
            let frame = example_frame(catalogue, plan).unwrap();
            inputs.extend([frame[4..].to_vec(), frame]);
        }
        // Shorter ones hold little but an error code.
        for bytes in inputs.into_iter().filter(|bytes| bytes.len() >= 24) {
            let notes = decode_bytes(&bytes, &DecodeOptions::new()).unwrap().notes;
            let names = [format!("--api {api} "), format!("--as {}:", plan.name)];
            n_inputs += 1;
            if !names.iter().any(|name| notes.concat().contains(name)) {
                misses.push(format!("{} {}: {notes:?}", plan.name, plan.version));
            }
        }
    }
    let list = misses.join("\n");
    assert!(20 * misses.len() <= n_inputs, "of {n_inputs}:\n{list}");
}

#[test]
#[ignore = "slow"]
fn requests_with_two_mistakes_stay_requests() {
    for plan in api_plans(Direction::Request).step_by(sweep::size(9, 3)) {
        let mut frame = example_frame(Catalogue::current(), plan).unwrap();
        // The size includes itself, and the last byte is missing.
        frame[3] = frame[3].wrapping_add(4);
        frame.pop();
        for bytes in [&frame, &frame[4..]] {
            let found = first(bytes);
            assert_eq!(found["api_key"], plan.api_key.unwrap(), "{found}");
            assert!(found["header_version"].is_number(), "{found}");
            assert_eq!(found["kind"], "request", "{found}");
        }
    }
}

#[test]
fn identifies_schema_registry_values() {
    let payloads: [&[u8]; 3] =
        [br#"{"cone":6,"glaze":"tenmoku"}"#, b"\x0c\x0etenmoku\x02", b"\0\x08\x06\x12\x07tenmoku"];
    for payload in payloads {
        for id in [1_u32, 317, 100_042] {
            let found = first(&[&[0], &id.to_be_bytes()[..], payload].concat());
            assert_eq!(found["name"], "SchemaRegistryValue", "{found}");
            assert_eq!(found["value"]["schema_id"], id);
        }
    }
}

#[test]
#[ignore = "slow"]
fn bare_sasl_tokens_are_masked() {
    let tokens: [&[u8]; 6] = [
        b"\0alice\0s3cret",
        b"admin\0alice\0s3cret",
        b"\0alice\0s3cret\0",
        b"\0\0\0\x40\0alice\0s3cret",
        b"c=biws,r=abcdef,p=s3cret",
        b"n,,\x01auth=Bearer s3cret\x01\x01",
    ];
    for token in tokens {
        let hex: String = token.iter().map(|byte| format!("{byte:02x} ")).collect();
        for input in [token, hex.as_bytes()] {
            let run = kafscope(&["decode"], input);
            assert!(run.stdout.starts_with("SaslToken"), "{hex}: {}", run.stdout);
            let output = run.stdout + &run.stderr;
            assert!(!output.contains("s3c") && !output.contains("73 33 63"), "{output}");
        }
    }
    let scram = kafscope(&["decode"], "n,,n=alice,r=fyko+d2lbbFgONRv9qkxdawL\n");
    assert!(scram.stdout.contains("SaslScramClientFirst"));
}

#[test]
fn readable_strings_omit_masked_bytes() {
    // SaslAuthenticate with an impossible version and no client id.
    let bytes = b"\0\x24\x7f\x7f\0\0\0\x01\0\0\x01\x02\x03s3cret-password";
    for args in [&["decode"][..], &["decode", "--json"]] {
        let run = kafscope(args, bytes);
        assert!(run.stderr.contains(UNRECOGNISED), "{}", run.stderr);
        assert!(!(run.stdout + &run.stderr).contains("password"));
    }
}

#[test]
fn unrecognised_bytes_get_a_grid_strings_and_advice() {
    let bytes = b"\x93\x01\xfe\x10some readable text\x8f\x02";
    let run = kafscope(&["decode"], bytes);
    assert!(run.stdout.starts_with(UNRECOGNISED) && run.stdout.contains("93 01 fe 10"));
    assert!(run.stderr.contains("readable strings: \"some readable text\""));
    assert!(run.stderr.contains("--as NAME"));
    let expected = json!({
        "recognised": false,
        "confidence": "low", "chosen": null, "alternatives": [], "more_alternatives": 0,
        "strings": ["some readable text"],
    });
    assert_eq!(line(bytes)["identification"], expected);
}

#[test]
fn names_known_file_types() {
    let zip = b"PK\x03\x04\x14\0\0\0\x08\0\x21\x5a\x8e\x51";
    let class = b"\xca\xfe\xba\xbe\0\0\0\x41\0\x1d\x01\0\x10java/lang/Object";
    assert_eq!(first(zip)["name"], "zip archive");
    assert_eq!(first(class)["name"], "Java class file");
    assert_eq!(line(zip)["identification"]["recognised"], false);
}

#[test]
#[ignore = "slow"]
fn at_most_one_percent_of_other_data_is_presented_as_kafka() {
    let mut random = Random(1);
    let mut presented = Vec::new();
    let n_pastes = sweep::size(300, 1000);
    for n in 0..n_pastes {
        let max_len = [8, 32, 128, 2048][random.below(4)];
        let len = 1 + random.below(max_len);
        let bytes = random.non_kafka(n % 10, len);
        let paste = decode_bytes(&bytes, &DecodeOptions::new()).unwrap();
        let is_disclaimed = paste.notes.iter().any(|note| note.contains(UNRECOGNISED));
        let found = paste.messages[0].to_json();
        if !is_disclaimed {
            let start = &bytes[..bytes.len().min(40)];
            presented.push(format!("{n}: {start:02x?} {} {:?}", found["kind"], paste.notes));
        }
    }
    assert!(100 * presented.len() <= n_pastes, "{}", presented.join("\n"));
}

#[test]
#[ignore = "slow"]
fn the_named_flags_select_the_same_reading() {
    let block = compress(Codec::Gzip, &unhex(MESSAGE));
    let inputs: [&[u8]; 5] = [
        &block,
        &batch(),
        b"\0\0\0\x01\x3d{\"cone\":6}",
        b"\0\x01\0\x05group\0\x06orders\0\0\0\x02",
        b"\0alice\0s3cret",
    ];
    for bytes in inputs {
        let found = line(bytes);
        let flags = chosen_flags(&found).split(' ');
        let args: Vec<&str> = ["decode"].into_iter().chain(flags).collect();
        let named = kafscope(&args, bytes);
        assert_eq!(named.stdout, kafscope(&["decode"], bytes).stdout, "{args:?}");
    }
}

#[test]
fn an_exact_match_outranks_a_truncated_request() {
    for topic in ["log", "jobs", "tolls", "glaze-orders", "eu.payments.settled"] {
        let name = [&[0, topic.len() as u8], topic.as_bytes()].concat();
        for n in 0..4 {
            let partitions = unhex("00000001 00000000 ffffffff");
            let found = first(&[&[0, n, 0, 0, 0, 1], &name[..], &partitions].concat());
            assert_eq!(found["name"], "ConsumerProtocolAssignment", "{found}");
        }
        for id in [6, 9, 23, 200] {
            let partitions = unhex("00000001 00000000 0000");
            let found = first(&[&[0, 0, 0, id, 0, 0, 0, 1], &name[..], &partitions].concat());
            assert_eq!(found["kind"], "response", "{found}");
            assert_eq!(found["problems"], json!([]), "{found}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn finds_valid_batches_wherever_a_paste_starts() {
    let catalogue = Catalogue::current();
    let records = [batch(), batch()].concat();
    let hex: String = records.iter().map(|byte| format!("{byte:02x}")).collect();
    let topic = json!({"Name": "gate.events", "PartitionData": [{"Records": hex}]});
    let value = json!({"Acks": -1, "TimeoutMs": 30_000, "TopicData": [topic]});
    for version in [7, 9] {
        let plan = catalogue.api_plan(ApiKey(0), Direction::Request, version);
        let bytes = body(plan.unwrap(), &value).unwrap();
        let frame = request_frame(catalogue, ApiKey(0), version, 5, Some("writer"), &bytes);
        for start in 1..frame.len() - records.len() + 4 {
            let paste = decode_bytes(&frame[start..], &DecodeOptions::new()).unwrap();
            let items = Json::from_iter(paste.messages.iter().map(|item| item.to_json()));
            assert!(items.to_string().contains("63656c61646f6e"), "{start}: {items}");
        }
    }
}

#[test]
fn bytes_around_a_batch_are_shown_undecoded() {
    let bytes = [b"\x93\x01\xfe", &batch()[..], b"\x8f\x02", &unhex(MESSAGE)].concat();
    let run = kafscope(&["decode", "--json", "--fail-on", "error"], &bytes);
    let kind = |line| serde_json::from_str::<Json>(line).unwrap()["kind"] == "records";
    let is_records: Vec<bool> = run.stdout.lines().map(kind).collect();
    assert_eq!((is_records, run.status), (vec![false, true, false, true], 1));

    let mut corrupt = [b"\x93\x01\xfe", &batch()[..]].concat();
    corrupt[3 + 17] ^= 1;
    assert_eq!(first(&corrupt)["name"], UNRECOGNISED);

    let hex: String = batch().iter().map(|byte| format!("{byte:02x} ")).collect();
    let run = kafscope(&["decode"], format!("00 00 01 00 00 00 00 09 ... 07 {hex}"));
    assert!(run.stdout.contains("\"celadon\""), "{}", run.stdout);
}

#[test]
#[ignore = "slow"]
fn a_port_in_a_log_line_is_not_data() {
    let endpoints = [
        "<host>:9092/2",
        "kafka:9092",
        "b1:19092/1001",
        "ssl://kafka-0.example.test:9093/bootstrap",
        "kafka/10.0.0.12:9092",
        "10.20.30.40:80",
        "10.20.30.40.9092",
        "10.20.30.40:51234->10.20.30.41:9092",
        "[::1]:9092",
        "[2001:db8::12]:9092",
        "::1:9092",
        "/0:0:0:0:0:0:0:1:9092",
        "fe80::1%eth0:9092",
        "***:9092",
        ":9092",
        "port 9092",
        "port=9092",
        "Port: 443",
        "\"remote_port\":\"9092\"",
        "ports 9092, 9093",
        "localhost 9092",
        "('kafka', 9092)",
    ];
    // The frame is truncated, so its size prefix does not show where the data starts.
    let cut = "00 00 00 20 00 12 00 00 00 00 00 01 00 00 00";
    for endpoint in sweep::sample(endpoints.to_vec(), 6, &mut Random(2)) {
        let log = format!("WARN {endpoint}: failed\nWARN {endpoint}: expected 1718773108 bytes\n");
        let run = kafscope(&["decode"], &log);
        assert!(run.stdout.contains("66 72 65 74"), "{log}{}{}", run.stdout, run.stderr);
        let run = kafscope(&["decode"], format!("invalid size from {endpoint}\n"));
        assert_eq!(run.stdout, "", "{endpoint}");
        for log in [
            format!("send {endpoint} {cut}"),
            format!("send {endpoint}: {}", cut.replace(' ', "")),
            format!("{cut} {endpoint}"),
        ] {
            let stdout = kafscope(&["decode"], &log).stdout;
            let rows = stdout.lines().filter(|line| line.starts_with("00"));
            let rows: Vec<&str> = rows.map(|row| row[6..53].trim()).collect();
            assert_eq!(rows, [cut], "{log}");
        }
    }
}

#[test]
fn decimal_digits_after_a_colon_can_be_data() {
    let read = |paste| kafscope(&["decode", "--repair"], paste).stdout;
    let expected = "0000000e0012000012345678000461626364\n";
    for paste in [
        "0000:000e:0012:0000:1234:5678:0004:6162:6364",
        "00:00:00:0e:00:12:00:00:12:34:56:78:00:04:61:62:63:64",
        "size:0000000e\nkey:0012\nversion:0000\nid:12345678\nlen:0004\nstart:6162\nrest:6364",
    ] {
        assert_eq!(read(paste), expected, "{paste}");
    }
}

/// The API, version and direction that a lone frame is taken for.
fn identified_as(frame: &[u8]) -> String {
    let output = kafscope(&["decode", "--json"], frame).stdout;
    let message: serde_json::Value = serde_json::from_str(output.lines().next().unwrap()).unwrap();
    format!("{} {} {}", message["api"], message["version"], message["kind"])
}

/// This request is missing a byte. It also parses as a Metadata version 8 response whose strings are
/// parts of the client id.
#[test]
fn malformed_request_with_a_client_id_is_not_a_response() {
    let request = b"\0\0\0\x1f\0\x27\0\x02\0\0\0\0\0\x09my-client\0\x03\0\x01\0\0\0\0\0\0\x01\0";
    assert_eq!(identified_as(request), r#""RenewDelegationToken" 2 "request""#);
}

#[test]
fn unmatched_response_with_readable_text_is_identified() {
    // No error, one group.
    let response = b"\0\0\0\x14\0\x77\0\x07\0\0\0\0\0\x01\0\x02g1\0\x04type";
    assert_eq!(identified_as(response), r#""ListGroups" 0 "response""#);
}
