//! Diagnosis of messages decoded as the wrong type, and of encoding mistakes inside bytes fields
//! and records.

use kafscope::internals::{
    decode::{DecodeAs, Framing, Premises, Subject, diagnose, split_messages},
    encode::{body, example, request_frame, response_frame},
    records::Polynomial,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{program::kafscope, vectors::unhex};

const PRODUCE: ApiKey = ApiKey(0);
const JOIN_GROUP: ApiKey = ApiKey(11);
const HEARTBEAT: ApiKey = ApiKey(12);

fn first_diagnosis(claim: DecodeAs, bytes: &[u8]) -> String {
    let catalogue = Catalogue::current();
    let framing = split_messages(catalogue, claim, bytes).remove(0).framing;
    let repairs = diagnose(catalogue, Subject::Message(claim, framing), Premises::default(), bytes);
    repairs.first().map_or("nothing".to_owned(), |repair| {
        format!("{:#06x} {}", repair.problem().span.at, repair.message)
    })
}

fn example_body(api: ApiKey, direction: Direction, version: i16) -> Vec<u8> {
    let plan = Catalogue::current().api_plan(api, direction, version).unwrap();
    body(plan, &example(plan)).unwrap()
}

/// A response frame without the first `n` bytes of its body.
fn response_without_leading_bytes(api: ApiKey, version: i16, n: usize) -> Vec<u8> {
    let body = example_body(api, Direction::Response, version);
    response_frame(Catalogue::current(), api, version, 7, &body[n..])
}

/// A response that lacks its throttle time can also parse as an unframed one, with the size as its
/// correlation id.
#[test]
#[ignore = "slow"]
fn a_matching_size_prefix_is_treated_as_a_size() {
    let catalogue = Catalogue::current();
    let bytes = unhex("00000008000000070000190000");
    let bytes = &bytes[..12];
    let claim = DecodeAs::Responses { api: HEARTBEAT, version: 4 };
    assert_eq!(split_messages(catalogue, claim, bytes)[0].framing, Framing::Sized);
    assert_eq!(
        first_diagnosis(claim, bytes),
        "0x0009 the response is missing ThrottleTimeMs (versions 1+), which version 4 has"
    );
    // The same holds for every response that starts with ThrottleTimeMs.
    let mut n_cases = 0;
    let mut missed = Vec::new();
    for api in ApiKey::all() {
        let definition = catalogue.api(api, Direction::Response).unwrap();
        for version in definition.ever.iter() {
            let plan = catalogue.api_plan(api, Direction::Response, version).unwrap();
            if plan.body.fields[0].node.name != "ThrottleTimeMs" || plan.body.fields.len() < 2 {
                continue;
            }
            let bytes = response_without_leading_bytes(api, version, 4);
            let claim = DecodeAs::Responses { api, version };
            assert_eq!(split_messages(catalogue, claim, &bytes)[0].framing, Framing::Sized);
            let repairs = diagnose(
                catalogue,
                Subject::Message(claim, Framing::Sized),
                Premises::default(),
                &bytes,
            );
            n_cases += 1;
            let is_named = repairs.iter().any(|repair| repair.message.contains("ThrottleTimeMs"));
            if !is_named {
                missed.push(format!("{api} {version}: {repairs:?}"));
            }
        }
    }
    // A zero throttle time followed by other zeros is ambiguous: any of them could be missing.
    assert!(n_cases > 150 && missed.len() * 10 < n_cases, "{missed:#?}");
}

#[test]
fn diagnoses_wrong_direction_swapped_header_and_byte_order() {
    let catalogue = Catalogue::current();
    let body = example_body(JOIN_GROUP, Direction::Request, 5);
    let request = request_frame(catalogue, JOIN_GROUP, 5, 7, Some("client"), &body);
    let claim = DecodeAs::Responses { api: HEARTBEAT, version: 3 };
    assert_eq!(
        first_diagnosis(claim, &request),
        "0x0004 expected a response, but the bytes are a valid JoinGroupRequest version 5"
    );
    let mut swapped = request.clone();
    swapped[4..8].rotate_left(2);
    assert_eq!(
        first_diagnosis(DecodeAs::Requests, &swapped),
        "0x0004 the API key and version are swapped: expected key 11 before version 5"
    );
    // DeleteGroups v1 from client "me" for group "g", with all integers little-endian.
    let bytes =
        unhex("15000000 2a00 0100 07000000 0200 6d65 01000000 0100 67".replace(' ', "").as_str());
    let mut bytes = [&[0x13], &bytes[1..]].concat();
    let little = "the integers are little-endian, expected big-endian (network byte order)";
    assert_eq!(
        first_diagnosis(DecodeAs::Requests, &bytes),
        format!(
            "0x0004 the size prefix is little-endian, expected 19 (0x13) in big-endian; and {little}"
        )
    );
    // A correct size prefix is not part of the diagnosis.
    bytes[..4].reverse();
    assert_eq!(first_diagnosis(DecodeAs::Requests, &bytes), format!("0x0004 {little}"));
    // InitProducerId v4 has no strings, and the correlation id looks like a Produce v7 header.
    let body = example_body(ApiKey(22), Direction::Response, 4);
    let response = response_frame(catalogue, ApiKey(22), 4, 7, &body);
    let repair = first_diagnosis(DecodeAs::Requests, &response);
    assert!(
        repair.starts_with("0x0004 the bytes are a valid response of InitProducerId 5"),
        "{repair}"
    );
}

/// A malformed subscription does not make the enclosing message malformed.
#[test]
fn a_mistake_in_embedded_data_is_attributed_to_that_data() {
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(JOIN_GROUP, Direction::Request, 7).unwrap();
    let with = |metadata: &str| {
        let mut value = example(plan);
        value["Protocols"] = json!([{ "Name": "range", "Metadata": metadata.replace(' ', "") }]);
        let body = body(plan, &value).unwrap();
        request_frame(catalogue, JOIN_GROUP, 7, 7, Some("client"), &body)
    };
    // Version 1, one topic, no user data, no partitions.
    assert_eq!(
        first_diagnosis(DecodeAs::Requests, &with("0001 00000001 0001 74 ffffffff 00000000")),
        "nothing"
    );
    let repair =
        first_diagnosis(DecodeAs::Requests, &with("0001 00000001 02 74 ffffffff 00000000"));
    assert!(
        repair.ends_with(
            "in Metadata: the length of Topics is an unsigned varint, but this version uses \
         an int16"
        ),
        "{repair}"
    );
    // The request in an envelope, without the tagged-fields byte that ends it.
    let inner = example_body(HEARTBEAT, Direction::Request, 4);
    let inner = request_frame(catalogue, HEARTBEAT, 4, 7, Some("client"), &inner);
    let envelope = catalogue.api_plan(ApiKey(58), Direction::Request, 0).unwrap();
    let mut value = example(envelope);
    let hex: String = inner[4..inner.len() - 1].iter().map(|byte| format!("{byte:02x}")).collect();
    value["RequestData"] = Json::from(hex);
    let body = body(envelope, &value).unwrap();
    let bytes = request_frame(catalogue, ApiKey(58), 0, 7, Some("client"), &body);
    let repair = first_diagnosis(DecodeAs::Requests, &bytes);
    assert!(
        repair.contains("the tagged-fields byte (00) at the end of HeartbeatRequest is missing"),
        "{repair}"
    );
}

/// A batch of one record: key "k", value "v".
fn batch(magic: u8, length: i32, record: &[u8]) -> Vec<u8> {
    batch_of(1, magic, length, record)
}

fn batch_of(count: u8, magic: u8, length: i32, records: &[u8]) -> Vec<u8> {
    let mut covered = vec![0, 0, 0, 0, 0, 0];
    covered.extend([0; 16]);
    covered.extend([0xff; 14]);
    covered.extend([0, 0, 0, count]);
    covered.extend(records);
    let crc = Polynomial::Crc32c.of(&covered);
    let batch_length = i32::try_from(9 + covered.len()).unwrap();
    [
        &[0; 8],
        &(batch_length + length).to_be_bytes()[..],
        &[0xff; 4],
        &[magic],
        &crc.to_be_bytes(),
        &covered,
    ]
    .concat()
}

fn produce(version: i16, records: &[u8]) -> Vec<u8> {
    let catalogue = Catalogue::current();
    let hex: String = records.iter().map(|byte| format!("{byte:02x}")).collect();
    let plan = catalogue.api_plan(PRODUCE, Direction::Request, version).unwrap();
    let value = json!({
        "Acks": 1, "TimeoutMs": 1000,
        "TopicData": [{ "Name": "t", "PartitionData": [{ "Index": 0, "Records": hex }] }],
    });
    let body = body(plan, &value).unwrap();
    request_frame(catalogue, PRODUCE, version, 7, Some("client"), &body)
}

#[test]
fn diagnoses_record_batch_encoding_mistakes() {
    let right = [16, 0, 0, 0, 2, b'k', 2, b'v', 0];
    let one = batch(2, 0, &right);
    let batch_length = i32::try_from(one.len() - 12).unwrap();
    let cases: [(Vec<u8>, &str); 17] = [
        (one.clone(), "nothing"),
        (
            batch(2, batch_length.swap_bytes() - batch_length, &right),
            "batch_length is little-endian, expected 58",
        ),
        (
            batch(2, 0, &[14, 0, 0, 2, b'k', 2, b'v', 0]),
            "the records are missing the attributes byte",
        ),
        // No key: -1 as a plain varint.
        (
            batch(2, 0, &[11, 0, 0, 0, 255, 255, 255, 255, 15, 1, b'v', 0]),
            "the records use plain varints",
        ),
        // Preceded by a valid batch.
        (
            [one, batch(2, 4, &right)].concat(),
            "batch_length is 62, expected 58: it includes itself",
        ),
        (
            batch(2, 12, &right),
            "batch_length is 70, expected 58: it includes base_offset and itself",
        ),
        (batch(2, 4, &right), "batch_length is 62, expected 58: it includes itself"),
        (batch(2, -4, &right), "batch_length is 54, expected 58: the rest"),
        (batch(1, 0, &right), "magic is 1, expected 2: the layout and CRC"),
        (batch(2, 0, &[8, 0, 0, 0, 1, b'k', 1, b'v', 0]), "the records use plain varints"),
        (
            batch(2, 0, &[14, 0, 0, 0, 2, b'k', 2, b'v']),
            "the records are missing their header count",
        ),
        // All offset deltas are 0.
        (
            batch_of(2, 2, 0, &[14, 0, 0, 0, 2, b'k', 2, b'v'].repeat(2)),
            "the records are missing their header count",
        ),
        (batch_of(2, 2, 0, &right.repeat(2)), "nothing"),
        (
            batch(2, 0, &[18, 0, 0, 0, 2, b'k', 2, b'v', 0]),
            "the record lengths include the length field itself",
        ),
        (batch(2, 0, &[8, 0, 0, 0, 2, b'k', 2, b'v', 0]), "the record lengths are plain varints"),
        (batch(2, 0, &[0, 0, 0, 8, 0, 0, 0, 2, b'k', 2, b'v', 0]), "the record lengths are int32"),
        (batch(2, 0, &[22, 0, 0, 0, 2, b'k', 2, b'v', 0, 0, 0, 0]), "the header counts are int32"),
    ];
    for (records, expected) in cases {
        let repair = first_diagnosis(DecodeAs::Requests, &produce(7, &records));
        assert!(repair.contains(expected), "{expected}: {repair}");
    }
    // The offset points into the faulty batch, which is 70 bytes later when it comes second.
    let offset_of = |records: &[u8]| {
        let repair = first_diagnosis(DecodeAs::Requests, &produce(7, records));
        u32::from_str_radix(&repair[2..6], 16).unwrap()
    };
    let wrong = batch(2, 4, &right);
    let second = [batch(2, 0, &right), wrong.clone()].concat();
    assert_eq!(offset_of(&second), offset_of(&wrong) + 70);
}

/// Brokers reject magic 0 and 1 from Produce v3 on.
#[test]
fn reports_legacy_messages_in_produce_v3_and_later() {
    let message = [&[0; 8][..], &[0, 0, 0, 14], &[0; 4], &[0, 0], &[0xff; 8]].concat();
    let crc = Polynomial::Crc32.of(&message[16..]).to_be_bytes();
    let message = [&message[..12], &crc, &message[16..]].concat();
    for (version, is_refused) in [(2, false), (3, true), (7, true)] {
        let run = kafscope(&["decode", "--only", "tree"], produce(version, &message));
        let expected = "magic 0, but brokers require magic 2";
        assert_eq!(run.stdout.contains(expected), is_refused, "{}", run.stdout);
        assert_eq!(run.status, 0);
    }
}

/// Brokers accept one record batch per partition from Produce v3 on.
#[test]
fn reports_a_second_batch_for_one_partition() {
    let one = batch(2, 0, &[16, 0, 0, 0, 2, b'k', 2, b'v', 0]);
    let two = [one.clone(), one.clone()].concat();
    for (records, n_reports) in [(&one, 0), (&two, 1)] {
        let run = kafscope(&["decode", "--only", "tree"], produce(7, records));
        let expected = "a second record batch, but brokers require exactly one";
        assert_eq!(run.stdout.matches(expected).count(), n_reports, "{}", run.stdout);
        assert_eq!(run.status, 0);
    }
}

/// A current time in seconds falls in January 1970 when read as milliseconds.
#[test]
fn reports_timestamps_in_seconds() {
    let mut one = batch(2, 0, &[16, 0, 0, 0, 2, b'k', 2, b'v', 0]);
    let output = |batch: &[u8]| kafscope(&["decode", "--only", "tree"], produce(7, batch)).stdout;
    one[27..35].copy_from_slice(&1_730_455_200_i64.to_be_bytes());
    let expected = "1970-01-21T00:40:55.200Z; 2024-11-01T10:00:00Z if read as seconds, but \
         milliseconds are expected";
    assert!(output(&one).contains(expected), "{}", output(&one));
    one[27..35].copy_from_slice(&1_730_455_200_000_i64.to_be_bytes());
    assert!(!output(&one).contains("as seconds"), "{}", output(&one));
}

#[test]
fn diagnoses_a_missing_records_length() {
    let one = batch(2, 0, &[16, 0, 0, 0, 2, b'k', 2, b'v', 0]);
    let cases =
        [(7, &[0, 0, 0, 70][..], "an int32 (70)"), (9, &[71], "an unsigned varint of n+1 (71)")];
    for (version, length, right) in cases {
        let mut bytes = produce(version, &one);
        let content = bytes.windows(70).position(|window| window == one).unwrap();
        let at = content - length.len();
        assert_eq!(&bytes[at..content], length);
        bytes.drain(at..content);
        bytes[3] -= u8::try_from(length.len()).unwrap();
        assert_eq!(
            first_diagnosis(DecodeAs::Requests, &bytes),
            format!(
                "{at:#06x} the length of Records is missing: expected {right} before the \
                 records"
            )
        );
    }
}

/// Bytes that are an error code only because the version is wrong are not explained.
#[test]
fn misread_error_codes_are_not_explained() {
    // DeleteTopics v6 decoded as v5: the topic id is not an error code.
    let body = example_body(ApiKey(20), Direction::Response, 6);
    let bytes = response_frame(Catalogue::current(), ApiKey(20), 6, 7, &body);
    let args = |version| ["decode", "--response", "--api", "DeleteTopics", "--version", version];
    let right = kafscope(&args("6"), &bytes);
    assert!(right.stdout.contains("note [error 29]"), "{}", right.stdout);
    assert_eq!(right.status, 0);
    let recovered = kafscope(&args("5"), &bytes).stdout;
    assert!(recovered.contains("note [error 29]"), "{recovered}");
    let wrong = kafscope(&[&args("5")[..], &["--strict"]].concat(), &bytes);
    assert!(wrong.stdout.contains("a valid DeleteTopicsResponse version 6"), "{}", wrong.stdout);
    assert!(!wrong.stdout.contains("note [error"), "{}", wrong.stdout);
    // Decoding succeeds unless `--fail-on` is given.
    assert_eq!(wrong.status, 0);
    for (severity, status) in [("error", 1), ("never", 0)] {
        let args = [&args("5")[..], &["--fail-on", severity]].concat();
        assert_eq!(kafscope(&args, &bytes).status, status, "{severity}");
    }
}

/// A mistake invalidates only the fields that it shifts.
#[test]
fn error_codes_unaffected_by_a_mistake_are_explained() {
    let catalogue = Catalogue::current();
    let decode = |api: &str, version: &str, bytes: &[u8]| {
        let args = ["decode", "--response", "--api", api, "--version", version];
        kafscope(&args, bytes).stdout
    };
    // Of two groups the first has a member with a malformed subscription.
    let groups = ApiKey(15);
    let plan = catalogue.api_plan(groups, Direction::Response, 4).unwrap();
    let mut value = example(plan);
    let mut group = value["Groups"][0].clone();
    group["ProtocolType"] = "consumer".into();
    group["Members"][0]["MemberMetadata"] = "0001000000010274ffffffff00000000".into();
    let mut refused = group.clone();
    refused["ErrorCode"] = 15.into();
    refused["Members"] = json!([]);
    value["Groups"] = json!([group, refused]);
    let content = body(plan, &value).unwrap();
    let mut bytes = response_frame(catalogue, groups, 4, 7, &content);
    let output = decode("DescribeGroups", "4", &bytes);
    assert!(output.contains("note [diagnosis]"), "{output}");
    assert!(output.contains("note [error 15]"), "{output}");
    // A wrong size prefix does not affect the error code either.
    bytes[3] = bytes[3].wrapping_add(1);
    let output = decode("DescribeGroups", "4", &bytes);
    assert!(output.contains("the last field ends at the last byte"), "{output}");
    assert!(output.contains("note [error 15]"), "{output}");
    // The first four bytes of a bare body are not a size prefix.
    let plan = catalogue.api_plan(ApiKey(20), Direction::Response, 1).unwrap();
    let content = body(plan, &example(plan)).unwrap();
    let run = kafscope(&["decode", "--strict", "--as", "DeleteTopicsResponse:1"], &content[4..]);
    assert!(run.stdout.contains("ThrottleTimeMs"), "{}", run.stdout);
    assert!(!run.stdout.contains("note [error"), "{}", run.stdout);
}

/// `--fail-on` fails on undecoded input, but ignores errors in alternative interpretations.
#[test]
#[ignore = "slow"]
fn fail_on_fails_for_undecoded_input() {
    let http = b"GET / HTTP/1.1\r\nHost: x\r\n\r\n";
    let http: String = http.iter().map(|byte| format!("{byte:02x}")).collect();
    let log = "WARN Invalid receive (size = 1195725856 larger than 104857600)";
    let no_messages = [&http, "160303007a010000760303", "00000000", log];
    for paste in no_messages {
        for (severity, status) in [("error", 1), ("warning", 1), ("note", 1), ("never", 0)] {
            let run = kafscope(&["decode", "--fail-on", severity], paste);
            assert_eq!(run.status, status, "{paste} {severity}");
            let expected = "standard input: nothing was decoded";
            assert_eq!(run.stderr.contains(expected), status == 1, "{}", run.stderr);
        }
        assert_eq!(kafscope(&["decode"], paste).status, 0);
    }
    // ApiVersions v0, followed by a separate piece that is not a message.
    let request = "0000000a00120000000000010000";
    let both = format!("{request}\n\n00000000");
    let run = kafscope(&["decode", "--fail-on", "error"], &both);
    assert_eq!(run.status, 1, "{}", run.stdout);
    assert!(run.stderr.contains("1 of 2 items"), "{}", run.stderr);
    // Metadata v0; interpreted as a hex dump, it is malformed.
    let twice = "0000 0012 0003 0000 0000 0001 0004 7465 7374 0000 0000";
    let run = kafscope(&["decode", "--json", "--fail-on", "error"], twice);
    let mut lines = run.stdout.lines();
    assert!(lines.next().unwrap().contains("\"problems\":[]"));
    let alternative = lines.next().unwrap();
    assert!(alternative.contains("\"problem\":\"at byte"), "{alternative}");
    assert_eq!(run.status, 0);
}

#[test]
fn diagnoses_two_requests_without_size_prefixes() {
    let catalogue = Catalogue::current();
    let body = example_body(HEARTBEAT, Direction::Request, 4);
    let request = request_frame(catalogue, HEARTBEAT, 4, 7, Some("client"), &body);
    let both = [&request[4..], &request[4..]].concat();
    let repair = first_diagnosis(DecodeAs::Requests, &both);
    assert!(
        repair.contains("followed by a valid HeartbeatRequest version 4 without a size prefix"),
        "{repair}"
    );
}

#[test]
fn the_strict_tree_lists_the_readings_of_a_guess() {
    // A JoinGroup request with one of its two timeouts.
    let body = "0005 67726f7570 0000afc8 0000 0008 636f6e73756d6572 00000000 00";
    let output = kafscope(&["decode", "--strict"], request_of("000b 0001", 7, body)).stdout;
    assert!(output.contains("\n  1  ") && output.contains("\n  2  "), "{output}");
    assert!(!output.contains("note [diagnosis]"), "{output}");
}

/// A size-prefixed request from client "me".
fn request_of(api_and_version: &str, correlation_id: u32, body: &str) -> Vec<u8> {
    let hex = format!("{api_and_version} {correlation_id:08x} 0002 6d65 {body}");
    let message = unhex(&hex.replace(' ', ""));
    let size = u32::try_from(message.len()).unwrap();
    [&size.to_be_bytes(), message.as_slice()].concat()
}

const DELETE_GROUPS_1: &str = "002a 0001";

/// A request that contains non-ASCII bytes and a line feed.
fn delete_groups() -> Vec<u8> {
    let body = "00000002 0003 67c3bc 000a 78787878787878787878";
    request_of(DELETE_GROUPS_1, 0xff, body)
}

#[test]
fn diagnoses_corruption_by_text_conversion() {
    let frame = delete_groups();
    let sized = |bytes: &[u8]| first_diagnosis(DecodeAs::Requests, bytes);
    assert_eq!(sized(&frame), "nothing");
    let mut crlf = frame.clone();
    crlf.insert(26, b'\r');
    assert_eq!(
        sized(&crlf),
        "0x001a LF (0a) was converted to CRLF (0d 0a), as happens to files opened in \
         text mode (in 1 place)"
    );
    let latin: String = frame.iter().copied().map(char::from).collect();
    assert!(
        sized(latin.as_bytes()).starts_with("0x000b the data was written as text"),
        "{}",
        sized(latin.as_bytes())
    );
    let lossy = String::from_utf8_lossy(&frame);
    assert!(
        sized(lossy.as_bytes()).starts_with("0x000b the data was decoded as UTF-8"),
        "{}",
        sized(lossy.as_bytes())
    );
    let newline = [frame.as_slice(), b"\n"].concat();
    assert_eq!(
        sized(&newline),
        "0x0025 the message ends at 0x0025 and is followed by a newline, as added by \
         `echo` or println"
    );
}

#[test]
fn diagnoses_a_doubled_size_prefix() {
    let frame = delete_groups();
    for size in [37_u32, 33] {
        let twice = [&size.to_be_bytes(), frame.as_slice()].concat();
        assert_eq!(
            first_diagnosis(DecodeAs::Requests, &twice),
            "0x0000 the message has two size prefixes: these 4 bytes are followed by the \
         real size, 33 (0x21)"
        );
    }
}

/// A request of a future version is not reinterpreted as a response that also fits.
#[test]
fn a_request_of_a_newer_version_stays_a_request() {
    let body = "02 67 00000001 02 6d 00 fd 01000202 78";
    let decode = |version: &str| {
        let size = 0x1a;
        let text = format!("{size:08x} 000c {version} 00000000 ffff 00 {body}");
        let run = kafscope(&["decode"], text);
        (run.stdout.contains("error [unknown-version]"), run.stderr)
    };
    assert_eq!(decode("0005"), (true, String::new()));
    let (is_unknown, stderr) = decode("0029");
    assert!(
        is_unknown && stderr.contains("also possible: a response to InitProducerId"),
        "{stderr}"
    );
}

#[test]
fn diagnoses_nul_terminated_strings() {
    let repair = |body: &str| {
        let request = request_of(DELETE_GROUPS_1, 7, body);
        first_diagnosis(DecodeAs::Requests, &request)
    };
    assert_eq!(
        repair("00000002 0003 6f6e65 00 0003 74776f 00"),
        "0x0019 GroupsNames is followed by a NUL (00) that its length does not include; \
         Kafka strings are not NUL-terminated, and likewise in 1 more place"
    );
    assert_eq!(
        repair("00000002 6f6e6500 74776f00"),
        "0x0014 GroupsNames is NUL-terminated (00), expected a length prefix instead: an \
         int16 (3), and likewise in 1 more place"
    );
}

/// A DeleteRecords request with a topic's partitions before its name.
#[test]
fn diagnoses_swapped_fields() {
    let body = "00000001 00000001 00000000 0000000000000009 0001 74 00007530";
    assert_eq!(
        first_diagnosis(DecodeAs::Requests, &request_of("0015 0000", 7, body)),
        "0x0024 Name is the last field, but should come before Partitions"
    );
}

/// A message is truncated only if the missing fields account for the missing bytes.
#[test]
fn an_excessive_size_is_not_treated_as_truncation() {
    // Heartbeat version 0 without the last two bytes of its member id.
    let complete = request_of("000c 0000", 7, "0005 67726f7570 00000003 0006 6d656d626572");
    for (more, is_truncated) in [(2, true), (20, false)] {
        let mut truncated = complete[..complete.len() - 2].to_vec();
        let size = u8::try_from(truncated.len() - 4 + more).unwrap();
        truncated[3] = size;
        assert_eq!(
            first_diagnosis(DecodeAs::Requests, &truncated) == "nothing",
            is_truncated,
            "{more}"
        );
    }
}
