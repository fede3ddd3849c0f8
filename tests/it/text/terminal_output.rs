//! What Python, Go, gdb, tshark, tcpdump and a shell print around a message changes none of its bytes.

use base64::{Engine, engine::general_purpose::STANDARD};
use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue},
};
use kafscope::{Confidence, DecodeOptions, Message, decode_text};
use serde_json::json;

use crate::support::{
    payload::{encoded, hex},
    planted_secrets::framed,
    program::kafscope,
    random::Random,
    sweep::property,
};

fn metadata(id: i32, topic: &str) -> Vec<u8> {
    let body = encoded("MetadataRequest", 1, &json!({"Topics": [{"Name": topic}]}));
    request_frame(Catalogue::current(), ApiKey(3), 1, id, Some("shop"), &body)
}

fn metadata_response(id: i32, topic: &str) -> Vec<u8> {
    let body = encoded("MetadataResponse", 1, &json!({"Topics": [{"Name": topic}]}));
    response_frame(Catalogue::current(), ApiKey(3), 1, id, &body)
}

fn heartbeat(id: i32) -> [Vec<u8>; 2] {
    let body = encoded("HeartbeatRequest", 1, &json!({"GroupId": "potters", "MemberId": "m-1"}));
    let request = request_frame(Catalogue::current(), ApiKey(12), 1, id, Some("shop"), &body);
    [request, framed(&[&id.to_be_bytes(), &[0, 0, 0, 0, 0, 27]])]
}

fn topic(random: &mut Random) -> String {
    Vec::from_iter((0..1 + random.below(5)).map(|_| random.word())).join(".")
}

fn with_size(frame: &[u8], size: usize) -> Vec<u8> {
    [&(size as u32).to_be_bytes(), &frame[4..]].concat()
}

fn pairs(bytes: &[u8]) -> String {
    Vec::from_iter(bytes.chunks(1).map(hex)).join(" ")
}

fn messages(text: &str) -> Vec<Message> {
    decode_text(text, &DecodeOptions::new()).unwrap_or_else(|it| panic!("{it}: {text}")).messages
}

#[track_caller]
fn assert_reads(text: &str, frames: &[&[u8]]) {
    let found = Vec::from_iter(messages(text).iter().map(|it| it.bytes().into_owned()));
    assert_eq!(found, frames, "{text}");
}

#[track_caller]
fn assert_repairs(text: &str, correct: &[u8]) {
    let run = kafscope(&["decode", "--repair", "-"], text);
    let last = run.stdout.lines().last();
    assert_eq!((run.status, last), (0, Some(hex(correct).as_str())), "{text}\n{}", run.stderr);
}

fn a_repair_keeps_a_wrapped_row_or_declines(n_rounds: usize) {
    let mut random = Random(146);
    for digits in [4, 6, 7, 8].into_iter().cycle().take(n_rounds) {
        let valid = metadata(7, &topic(&mut random));
        let broken = with_size(&valid, 0);
        let (rows, wrapped) = broken.split_at(broken.len() - 2 * (2 + random.below(4)));
        let (last, wrapped) = wrapped.split_at(wrapped.len() / 2);
        let row = |at: usize, row: &[u8]| format!("{at:0digits$x}  {}\n", pairs(row));
        let mut text =
            String::from_iter((0..).step_by(8).zip(rows.chunks(8)).map(|(at, it)| row(at, it)));
        text += &format!("{}{:digits$}  {}\n", row(rows.len(), last), "", pairs(wrapped));
        let run = kafscope(&["decode", "--repair", "-"], &text);
        assert!(run.status == 1 || run.stdout.trim() == hex(&valid), "{text}\n{}", run.stdout);
    }
}

property!(a_repair_keeps_a_wrapped_row_or_declines, quick: 2, slow: 24);

#[test]
#[ignore = "slow"]
fn a_python_escape_has_two_digits() {
    let python = |bytes: &[u8]| format!("b'{}'", bytes.escape_ascii());
    // The size is a character, and for 16 of these lengths a hex digit.
    for len in 20..80 {
        let topic = "t".repeat(len);
        let (request, valid) = (metadata(3, &topic), metadata_response(3, &topic));
        let response = framed(&[&valid[4..8], &[0], &valid[8..]]);
        let text = format!("Received: {}\nSending: {}", python(&request), python(&response));
        assert_reads(&text, &[&request, &response]);
    }
}

fn the_first_offset_of_a_dump_casts_no_doubt(n_rounds: usize) {
    let dump = |bytes: &[u8]| {
        let rows = bytes.chunks(16).enumerate().map(|(idx, row)| {
            let halves = Vec::from_iter(row.chunks(8).map(pairs)).join("  ");
            let shown = |&byte: &u8| if byte.is_ascii_graphic() { char::from(byte) } else { '.' };
            format!(
                "{:08x}  {halves:48}  |{}|\n",
                16 * idx,
                String::from_iter(row.iter().map(shown))
            )
        });
        String::from_iter(rows)
    };
    let mut random = Random(2);
    for id in (2..).take(n_rounds) {
        let request = metadata(id, &topic(&mut random));
        let logged = format!("2026/09/21 14:13:20 {}", dump(&with_size(&request, request.len())));
        assert_repairs(&logged, &request);
        let [request, response] = heartbeat(id);
        let command = format!("$ echo -n {} | xxd -r -p | nc localhost 9092", hex(&request));
        let output = dump(&with_size(&response, response.len()));
        assert_repairs(&format!("{command} | hexdump -C\n{output}0000000e\n"), &response);
    }
}

property!(the_first_offset_of_a_dump_casts_no_doubt, quick: 1, slow: 6);

fn a_printed_length_is_no_byte(n_rounds: usize) {
    let mut random = Random(5);
    for _ in 0..n_rounds {
        let valid = metadata(7, &topic(&mut random));
        for bytes in [framed(&[&valid[4..], &[0]]), with_size(&valid, valid.len()), valid] {
            for separator in ["\n", " "] {
                assert_reads(&format!("{}{separator}{}\n", bytes.len(), hex(&bytes)), &[&bytes]);
            }
        }
    }
}

property!(a_printed_length_is_no_byte, quick: 2, slow: 20);

fn a_prompt_is_no_data(n_rounds: usize) {
    let mut random = Random(8);
    let prompts = ["[ec2-user@ip-192-0-2-10 ~]$", "root@broker:~#", "ada@cafe:/tmp/1234$"];
    let in_containers = ["root@3f4e5a6b7c8d:/#", "[appuser@3f4e5a6b7c8d ~]$"];
    for prompt in prompts.into_iter().chain(in_containers).cycle().take(n_rounds) {
        let topic = topic(&mut random);
        let (request, response) = (metadata(7, &topic), metadata_response(7, &topic));
        let [first, second] =
            [&request, &response].map(|it| Vec::from_iter(it.chunks(30).map(hex)).join("\n"));
        let text =
            format!("{prompt} xxd -p req.bin\n{first}\n{prompt} xxd -p resp.bin\n{second}\n");
        assert_reads(&text, &[&request, &response]);
        let text = format!("{prompt} base64 -w0 req.bin\n{}{prompt} ", STANDARD.encode(&request));
        assert_reads(&text, &[&request]);
    }
}

property!(a_prompt_is_no_data, quick: 3, slow: 30);

#[test]
fn a_prompt_hides_no_data() {
    let [first, second] = [7, 8].map(|id| metadata(id, "orders"));
    let echo = |user, bytes| format!("{user}@box:~$ echo {} | xxd -r -p\n", hex(bytes));
    for [before, user] in [["root", "nonroot"], ["user", "ec2-user"], ["user", "dbuser"]] {
        assert_reads(&(echo(before, &first) + &echo(user, &second)), &[&first, &second]);
    }
    let escapes = String::from_iter(first.iter().map(|byte| format!("\\x{byte:02x}")));
    for output in [hex(&first), pairs(&first), escapes] {
        let text = format!("dave@box:~$ cat request.hex\n{output}dave@box:~$ ");
        assert_reads(&text, &[&first]);
    }
}

#[test]
#[ignore = "slow"]
fn a_string_keeps_text_that_looks_like_decoration() {
    let starts = ["", "root", "ada", "[root", "ab12root", "12:05:14 root", "> root", "# ", "1 | "];
    let ends = ["@web-1", "@web-1:~# ls -l", "@3f4e5a6b7c8d ~]$ ", "@box:/tmp$", " // x", "\n# 1"];
    let mut random = Random(151);
    for _ in 0..60 {
        let text = [starts[random.below(starts.len())], ends[random.below(ends.len())]].concat();
        let request = metadata(7, &text);
        let escaped = request.escape_ascii().to_string();
        let head = request[..request.len() - text.len()].escape_ascii().to_string();
        let literal = match random.below(3) {
            0 => format!("req = b'{escaped}' # Metadata"),
            1 => format!("req = (b\"{head}\"\n       b\"{}\")", text.as_bytes().escape_ascii()),
            _ => format!("ada@box:~$ python3 print.py\nb'{escaped}'\nada@box:~$ "),
        };
        assert_reads(&literal, &[&request]);
    }
}

#[test]
fn a_response_whose_size_is_zero_is_no_id() {
    for id in [0, 1, 3, 700] {
        let [request, response] = heartbeat(id);
        let broken = with_size(&response, 0);
        let text = format!("request: {}\nresponse: {}\n", hex(&request), hex(&broken));
        assert_reads(&text, &[&request, &broken]);
    }
}

#[test]
fn a_faulty_response_without_its_size_is_matched_with_any_id() {
    let key = ApiKey::API_VERSIONS;
    let software = json!({"ClientSoftwareName": "shop", "ClientSoftwareVersion": "1.2"});
    let body = encoded("ApiVersionsRequest", 3, &software);
    let apis = [0, 1, 3, 18].map(|key| json!({"ApiKey": key, "MaxVersion": 9}));
    let answer = encoded("ApiVersionsResponse", 3, &json!({"ApiKeys": apis}));
    for id in [0, 1, 2, 7] {
        let request = request_frame(Catalogue::current(), key, 3, id, Some("shop"), &body);
        let response = [&id.to_be_bytes()[..], &[0], &answer].concat();
        let found = messages(&format!("let a = vec!{request:?};\nlet b = vec!{response:?};"));
        assert_eq!((found[1].api(), found[1].correlation_id()), (Some("ApiVersions"), Some(id)));
        assert!(found[1].to_string().contains("header ends with a tagged-fields byte"), "{id}");
    }
}

#[test]
fn output_of_a_tool_that_is_not_traffic_is_not_decoded() {
    let found = messages(include_str!("../../data/pastes/tshark-decompressed.txt"));
    assert_eq!(Vec::from_iter(found.iter().map(Message::api)), [Some("Produce"); 2]);
    assert!(found.iter().all(|message| message.problems().is_empty()));

    for length in ["snapshot length 262144", "capture size 262144 bytes"] {
        let banner = format!("reading from file k.pcap, link-type EN10MB (Ethernet), {length}\n");
        let run = kafscope(&["decode", "-"], banner);
        assert!(run.status == 2 && run.stderr.contains("-X"), "{}{}", run.stdout, run.stderr);
    }
}

#[test]
fn the_zero_that_gdb_omits_is_restored_if_a_checksum_agrees_and_is_a_doubt_otherwise() {
    let found = messages(include_str!("../../data/pastes/gdb-gzip.txt"));
    assert_eq!((found[0].bytes().len(), found[0].problems()), (175, vec![]));

    let valid = metadata(3, "shop.invoices");
    let shown = with_size(&valid, valid.len() - 3);
    let octal = String::from_iter(shown.iter().map(|byte| format!("\\{byte:03o}")));
    let found = messages(&format!("(gdb) p *buf@{}\n$1 = \"{octal}\"", shown.len() + 1));
    let confidences = Vec::from_iter(found[0].problems().iter().filter_map(|it| it.confidence));
    assert_eq!(confidences, [Confidence::Low]);
}

#[test]
fn a_metadata_record_has_no_schema_id() {
    let args = ["decode", "tests/data/pastes/metadata-log.txt", "--wide", "--topic", "orders"];
    let shown = kafscope(&args, "").stdout;
    assert!(shown.contains("TopicRecord (try --topic __cluster_metadata)"), "{shown}");
    assert!(!shown.contains("looks like schema"), "{shown}");
}

#[test]
fn a_little_endian_protocol_is_not_kafka() {
    let run = kafscope(&["list", "tests/data/pastes/little-endian-protocol.txt"], "");
    assert!(run.stderr.contains("no Kafka messages"), "{}{}", run.stdout, run.stderr);
}

#[test]
fn stray_bytes_after_consecutive_messages_hide_none() {
    for n_stray in 1..=8 {
        let frames = (1..=6).map(|id| {
            let stray = if matches!(id, 3 | 4) { n_stray } else { 0 };
            [metadata(id, "orders"), vec![0xde; stray]].concat()
        });
        let found = messages(&hex(&Vec::from_iter(frames).concat()));
        let ids = Vec::from_iter(found.iter().filter_map(Message::correlation_id));
        assert_eq!(ids, [1, 2, 3, 4, 5, 6], "{n_stray}");
    }
}

#[test]
fn a_line_ending_after_every_message_hides_none() {
    let frames = (1..=3).map(|id| [metadata(id, "orders"), b"\r\n".to_vec()].concat());
    let found = messages(&hex(&Vec::from_iter(frames).concat()));
    assert_eq!(Vec::from_iter(found.iter().filter_map(Message::correlation_id)), [1, 2, 3]);
}

#[test]
fn frames_in_the_records_of_a_truncated_request_are_no_messages() {
    let records = (1..=6).map(|id| json!({"value": hex(&metadata(id, "orders"))}));
    let batch = json!({"records": Vec::from_iter(records)});
    let topic = json!({"Name": "traffic", "PartitionData": [{"Records": [batch]}]});
    let body = encoded("ProduceRequest", 7, &json!({"Acks": 1, "TopicData": [topic]}));
    let frame = request_frame(Catalogue::current(), ApiKey::PRODUCE, 7, 9, Some("shop"), &body);
    let cut = &frame[..frame.len() - 10];
    assert_reads(&hex(cut), &[cut]);
}
