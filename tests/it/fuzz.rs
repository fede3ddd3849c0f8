//! Runs each target of `tests/fuzz` on stable Rust, over its seeds and simple mutations of them. An
//! ignored test writes the seeds to the directory `FUZZ_CORPUS` for the fuzzer.

use std::{env, fs, path::Path};

use kafscope::internals::{
    capture::{Capture, PacketReader, Step},
    encode::{request_frame, response_frame, smallest},
    schema::{ApiKey, Catalogue, Direction},
};

use crate::layers;
use crate::support::{
    batch_builder::{Batch, CODECS, captured, message},
    payload::hex,
    planted_mistakes::real_messages,
    sweep,
    vectors::{unhex, vectors},
};

/// Longer seeds would only slow the runs down.
const MAX_SEED_BYTES: usize = 4096;

#[test]
#[ignore = "slow"]
fn mutated_seeds_break_no_layer() {
    // Few, because tests are not optimised like the fuzzer.
    let n_runs = sweep::size(40, 400);
    for (layer, _) in layers::LAYERS {
        let seeds = seeds(layer);
        assert!(!seeds.is_empty(), "{layer} has no seeds");
        let mut rng = Rng(1);
        for n in 0..n_runs {
            // Spread the runs evenly over the seeds.
            let seed = &seeds[n * seeds.len() / n_runs];
            let mut bytes = seed.clone();
            for _ in 0..n % 4 {
                rng.mutate(&mut bytes);
            }
            layers::run(layer, &bytes);
        }
    }
}

/// Set `FUZZ_CORPUS` to a directory to keep the files.
#[test]
fn write_seed_corpus() {
    let temporary = tempfile::tempdir().unwrap();
    let corpus = env::var_os("FUZZ_CORPUS").unwrap_or_else(|| temporary.path().into());
    for (layer, _) in layers::LAYERS {
        let dir = Path::new(&corpus).join(layer);
        fs::create_dir_all(&dir).unwrap();
        for (n, seed) in seeds(layer).iter().enumerate() {
            fs::write(dir.join(format!("seed-{n:04}")), seed).unwrap();
        }
        assert!(dir.join("seed-0000").exists(), "{layer} has no seed");
    }
}

/// A deterministic xorshift generator.
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 % bound.max(1) as u64) as usize
    }

    fn mutate(&mut self, bytes: &mut Vec<u8>) {
        let at = self.below(bytes.len());
        match self.below(6) {
            0 => bytes.truncate(at),
            1 => bytes.insert(at, self.below(256) as u8),
            2 if at < bytes.len() => {
                bytes.remove(at);
            }
            3 => {
                let end = at + self.below((bytes.len() - at).min(64) + 1);
                bytes.extend_from_within(at..end);
            }
            4 => {
                for byte in bytes.iter_mut().skip(at).take(4) {
                    *byte = [0, 0x7f, 0x80, 0xff][self.below(4)];
                }
            }
            _ => {
                if let Some(byte) = bytes.get_mut(at) {
                    *byte ^= 1 << self.below(8);
                }
            }
        }
    }
}

fn seeds(layer: &str) -> Vec<Vec<u8>> {
    let mut seeds = match layer {
        "wire" => wire(),
        "capture" => captures(),
        "net" => packets(),
        "flow" => flows(),
        "tls" => sessions(),
        "kafka" => conversations(),
        "schema" => definitions(),
        "records" => batches()
            .iter()
            .flat_map(|batch| [0, 1, 2].map(|kind| prefixed_with(&[kind], batch)))
            .collect(),
        "payload" => contents(),
        "decode" => messages(&[0, 8, 16]),
        "encode" => values(),
        "hextext" => pastes(),
        "paste" => [pastes(), pasted_exchanges()].concat(),
        "value_format" => framed_values(),
        "filter" => filters(),
        "redaction" => redactions(),
        "render" => trees(),
        _ => Vec::new(),
    };
    seeds.retain(|seed| seed.len() <= MAX_SEED_BYTES);
    seeds
}

fn prefixed_with(head: &[u8], bytes: &[u8]) -> Vec<u8> {
    [head, bytes].concat()
}

fn wire() -> Vec<Vec<u8>> {
    let reads: Vec<u8> = (0..64).collect();
    let bodies = vectors().iter().step_by(50);
    bodies
        .map(|vector| prefixed_with(&[64], &prefixed_with(&reads, &vector.body)))
        .chain([prefixed_with(&[64], &prefixed_with(&reads, &[0xff; 64]))])
        .collect()
}

/// TLS sessions as a key log followed by flights, each once intact and once with a gap.
fn sessions() -> Vec<Vec<u8>> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/tls-sessions.jsonl.zst");
    let lines = zstd::decode_all(fs::File::open(path).unwrap()).unwrap();
    let mut seeds = Vec::new();
    for line in std::str::from_utf8(&lines).unwrap().lines() {
        let session: serde_json::Value = serde_json::from_str(line).unwrap();
        let keylog: String = session["keylog"]
            .as_str()
            .unwrap()
            .split_inclusive('\n')
            .filter(|line| !line.starts_with('#') && !line.starts_with("EXPORTER"))
            .collect();
        let mut intact = prefixed_with(&(keylog.len() as u16).to_be_bytes(), keylog.as_bytes());
        let mut with_gap = intact.clone();
        for (n, flight) in session["flights"].as_array().unwrap().iter().enumerate() {
            let from = u8::from(flight[0] == "server");
            let bytes = unhex(flight[1].as_str().unwrap());
            let len = (bytes.len() as u16).to_be_bytes();
            let piece = prefixed_with(&[from, len[0], len[1]], &bytes);
            intact.extend(&piece);
            match n {
                6 => with_gap.extend([from | 2, len[0], len[1]]),
                _ => with_gap.extend(&piece),
            }
        }
        seeds.extend([intact, with_gap]);
    }
    seeds
}

/// The test and sample captures, each as stored and as a decompressed prefix.
fn captures() -> Vec<Vec<u8>> {
    let mut seeds = Vec::new();
    for dir in ["samples", "tests/data/captures"] {
        for bytes in files(dir) {
            let Ok(capture) = Capture::from_bytes(vec![bytes.clone()]) else {
                continue;
            };
            let start = capture.size().0.min(3000) as usize;
            seeds.push(capture.bytes(Default::default(), start).to_vec());
            seeds.push(bytes);
        }
    }
    seeds
}

fn files(dir: &str) -> Vec<Vec<u8>> {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join(dir);
    let mut paths: Vec<_> = fs::read_dir(dir)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.is_file())
        .collect();
    paths.sort();
    paths.iter().map(|path| fs::read(path).unwrap()).collect()
}

/// The first packets of each capture, in the input format of the `net` target.
fn packets() -> Vec<Vec<u8>> {
    let mut seeds = Vec::new();
    for bytes in captures() {
        let capture = Capture::from_bytes(vec![bytes]).unwrap();
        let mut walk = PacketReader::new();
        let mut seed = Vec::new();
        while let Step::Packet(packet) = walk.next(&capture) {
            if seed.is_empty() {
                let link = layers::net::LINKS.iter().position(|&link| link == packet.link.0);
                seed.push(link.unwrap_or_default() as u8);
            }
            seed.extend((packet.bytes.len() as u16).to_be_bytes());
            seed.extend(packet.bytes);
            if seed.len() > 2000 {
                break;
            }
        }
        seed.truncate(MAX_SEED_BYTES);
        seeds.push(seed);
    }
    // IPv4 and IPv6 fragments, and stacked VLAN headers.
    for packet in [
        "4500001c000120004006000001020304050607080000000000000000",
        "6000000000102c40000102030405060708090a0b0c0d0e0f000102030405060708090a0b0c0d0e0f\
         060000010000000100112233445566778899aabbccddeeff",
        "0000000000000000000000008100000a8100000b0800450000280000000040060000010203040506070800\
         500050000000000000000050100000000000000000",
    ] {
        let packet = unhex(packet);
        for link in 0..layers::net::LINKS.len() as u8 {
            let len = (packet.len() as u16).to_be_bytes();
            seeds.push(prefixed_with(&[link], &prefixed_with(&len, &packet)));
        }
    }
    seeds
}

/// Two connections, covering a handshake, ordered, reordered and repeated data, and a close.
fn flows() -> Vec<Vec<u8>> {
    let intact = [
        [0, 0, 0, 2],
        [1, 0, 0, 0x12],
        [0, 0, 16, 0x18],
        [1, 0, 20, 0x18],
        [0, 16, 16, 0x18],
        [0, 6, 20, 0x18],
        [1, 14, 20, 0x18],
        [1, 7, 20, 0x18],
        [0, 22, 0, 0x11],
        [1, 21, 0, 0x14],
    ];
    let late = [[0, 10, 30, 0x18], [0, 0, 30, 0x18], [3, 90, 200, 0x10]];
    vec![intact.concat(), late.concat(), [intact, intact].concat().concat()]
}

/// Alternating requests and responses of one connection.
fn conversations() -> Vec<Vec<u8>> {
    let catalogue = Catalogue::current();
    let mut seeds = Vec::new();
    for apis in ApiKey::all().collect::<Vec<_>>().chunks(4) {
        let mut conversation = Vec::new();
        for (id, &api) in (1..).zip(apis) {
            let Some(plans) = plans(api) else {
                continue;
            };
            let [request, response] = plans.map(smallest);
            let [version, _] = plans.map(|plan| plan.version);
            let frame = request_frame(catalogue, api, version, id, Some("me"), &request);
            conversation.extend((frame.len() as u16 & 0x3fff).to_be_bytes());
            conversation.extend(frame);
            let frame = response_frame(catalogue, api, version, id, &response);
            conversation.extend((frame.len() as u16 & 0x3fff | 0x8000).to_be_bytes());
            conversation.extend(frame);
        }
        seeds.push(conversation);
    }
    for text in [
        "GET / HTTP/1.1\r\n",
        "\x16\x03\x01\x02\0\x01",
        "ruok",
        "PROXY TCP4 1.2.3.4 5.6.7.8 1 2\r\n",
    ] {
        let len = (text.len() as u16).to_be_bytes();
        seeds.push(prefixed_with(&len, text.as_bytes()));
    }
    seeds
}

fn plans(api: ApiKey) -> Option<[&'static kafscope::internals::schema::Plan; 2]> {
    let catalogue = Catalogue::current();
    let newest = catalogue.api(api, Direction::Request)?.newest();
    Some([
        catalogue.api_plan(api, Direction::Request, newest)?,
        catalogue.api_plan(api, Direction::Response, newest)?,
    ])
}

fn definitions() -> Vec<Vec<u8>> {
    let catalogue = Catalogue::current();
    let texts = catalogue.names().filter_map(|name| catalogue.text(name));
    texts.map(|text| text.as_bytes().to_vec()).collect()
}

/// Batches with every codec, batches from real brokers, and both legacy formats.
fn batches() -> Vec<Vec<u8>> {
    let mut seeds: Vec<Vec<u8>> = captured().into_iter().map(|(_, bytes)| bytes).collect();
    let headers = [("h", Some(&b"x"[..])), ("none", None)];
    let plain = Batch::new(100, 1_700_000_000_000)
        .record(0, Some(b"key"), Some(b"{\"a\": 1}"), &headers)
        .record(5, None, None, &[]);
    seeds.push(plain.bytes());
    for timestamp in [None, Some(1_700_000_000_000)] {
        let entry = message(5, 0, timestamp, Some(b"key"), Some(b"value"));
        seeds.push(entry);
    }
    for codec in CODECS {
        let batch = Batch::new(100, 1_700_000_000_000).record(0, None, Some(b"value"), &[]);
        seeds.push(batch.compressed(codec).bytes());
    }
    seeds
}

/// Every kind of embedded content that the `payload` target decodes.
fn contents() -> Vec<Vec<u8>> {
    let mut seeds = Vec::new();
    for vector in vectors().iter().step_by(7).chain(vectors().iter().filter(|vector| {
        vector.message.ends_with("Subscription") || vector.message.ends_with("Assignment")
    })) {
        let versioned = prefixed_with(&vector.version.to_be_bytes(), &vector.body);
        for kind in [0, 4, 0x40, 0x81, 0xc1] {
            seeds.push(prefixed_with(&[kind], &versioned));
        }
    }
    for token in [
        &b"\0user\0password"[..],
        b"n,,n=user,r=abc",
        b"r=abcdef,s=c2FsdA==,i=4096",
        b"c=biws,r=abcdef,p=cHJvb2Y=",
        b"v=c2ln",
        b"n,,\x01auth=Bearer eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.\x01\x01",
        b"{\"status\":\"invalid_token\"}",
        b"{\"a\": [1, 2, {\"b\": null}]}",
        b"\0\0\0\0\x01{\"a\":1}",
        &[0x0a, 4, 0x12, 2, 0x12, 0, 0x0a, 2, 0x0a, 0],
    ] {
        for kind in [7, 8, 0x40 | 7, 0x40 | 8] {
            seeds.push(prefixed_with(&[kind], token));
        }
    }
    seeds
}

/// Messages in the input format of the `decode` target, for each framing in `kinds`.
fn messages(kinds: &[u8]) -> Vec<Vec<u8>> {
    let catalogue = Catalogue::current();
    let mut seeds = Vec::new();
    for vector in vectors().iter().filter(|vector| vector.body.len() < 600) {
        let idx = catalogue.names().position(|name| name == vector.message).unwrap();
        let version = vector.version as u8 | if idx > 0xff { 0x80 } else { 0 };
        seeds.push(prefixed_with(&[2, idx as u8, version], &vector.body));
    }
    for api in ApiKey::all() {
        let Some(plans) = plans(api) else {
            continue;
        };
        let [request, response] = plans.map(smallest);
        let version = plans[0].version;
        let request = request_frame(catalogue, api, version, 7, Some("me"), &request);
        let response = response_frame(catalogue, api, version, 7, &response);
        for kind in kinds {
            seeds.push(prefixed_with(&[*kind, api.0 as u8, version as u8], &request));
            seeds.push(prefixed_with(&[kind | 1, api.0 as u8, version as u8], &response));
        }
        seeds.push(prefixed_with(&[3, api.0 as u8, version as u8], &response));
    }
    seeds
}

fn values() -> Vec<Vec<u8>> {
    let names: Vec<&str> = Catalogue::current().names().collect();
    let mut seeds = Vec::new();
    for vector in vectors() {
        let idx = names.iter().position(|name| *name == vector.message).unwrap();
        let head = [idx as u8, vector.version as u8 | if idx > 0xff { 0x80 } else { 0 }];
        seeds.push(prefixed_with(&head, vector.value.to_string().as_bytes()));
        if vector.version == 0 {
            seeds.push(prefixed_with(&head, &vector.body));
        }
    }
    seeds
}

/// Text from the samples and documentation, and one message in many notations.
fn pastes() -> Vec<Vec<u8>> {
    let mut seeds: Vec<Vec<u8>> =
        ["samples", "tests/data", "tests/golden/reference"].into_iter().flat_map(files).collect();
    let document = include_str!("../../src/text/hextext/RULES.md");
    seeds.extend(document.split("\n\n").map(|text| text.as_bytes().to_vec()));
    let bytes: Vec<u8> = b"\0\0\0\x15\0\x12\0\x03\0\0\0\x07\0\x02me\0\x04abc\x02x\0".to_vec();
    let list = |each: &dyn Fn(&u8) -> String, separator: &str| {
        bytes.iter().map(each).collect::<Vec<_>>().join(separator)
    };
    let hex = list(&|byte| format!("{byte:02x}"), " ");
    let escaped = list(&|byte| format!("\\x{byte:02x}"), "");
    let signed = list(&|&byte| (byte as i8).to_string(), ", ");
    let decimal = list(&|byte| byte.to_string(), ", ");
    let prefixed = list(&|byte| format!("0x{byte:02x}"), ", ");
    for text in [
        format!("00000000: {hex}  ................\n"),
        format!("00000000  {hex}  |................|\n*\n00000040\n"),
        format!("0000000 {hex} >................<\n"),
        format!("\t0x0000:  {hex}  ....\n"),
        format!("2024-01-01 10:00:00 DEBUG got {hex} from 10.0.0.1:9092\n"),
        format!("b'{escaped}'"),
        format!("char peer0_0[] = {{ /* Packet 1 */\n{prefixed} }};"),
        format!("[]byte{{{decimal}}}"),
        format!("new byte[] {{{signed}}}"),
        format!("<<{decimal}, \"abc\", 1:16>>"),
        format!("<Buffer {hex}>"),
        "AAAAFQASAAMAAAAHAAJtZQAEYWJjAngA".to_owned(),
        "\"\\u0000\\u0000\\0\\025\\n\\t\\x12\" + \"more\"".to_owned(),
        "Received invalid size 1195725856 (larger than 104857600)".to_owned(),
        "00000000 00000001 01111111".to_owned(),
    ] {
        seeds.push(text.into_bytes());
    }
    seeds
}

/// Real exchanges and batches in the input format of the `paste` target: paired, labelled and alone.
fn pasted_exchanges() -> Vec<Vec<u8>> {
    let mut seeds = Vec::from_iter(batches().iter().map(|batch| prefixed_with(&[0], batch)));
    for pair in real_messages().windows(2).step_by(5) {
        let [first, second] = [&pair[0].frame, &pair[1].frame];
        let (api, _) = pair[1].api_and_version();
        seeds.push(prefixed_with(format!("{}\n\n\0", hex(first)).as_bytes(), second));
        seeds.push(prefixed_with(format!("{api} response:\n\0").as_bytes(), &second[4..]));
        seeds.push(prefixed_with(&[0], first));
    }
    seeds.retain(|seed| seed.len() < 1000);
    seeds
}

/// Each exchange intact, with lost segments, and with edits.
fn redactions() -> Vec<Vec<u8>> {
    let variants: [&[u8]; 6] = [
        &[255, 0, 0, 0],
        &[0, 0, 0, 1],
        &[34, 0, 0, 1],
        &[9, 3, 0, 5],
        &[20, 4, 0, 2, 2, 0, 3, 0xf2],
        &[255, 0, 0, 0, 2, 0, 40, 9, 3, 0, 60, 0xf2],
    ];
    (0..layers::redaction::EXCHANGES.len() as u8)
        .flat_map(|exchange| variants.map(|variant| prefixed_with(&[exchange], variant)))
        .collect()
}

fn trees() -> Vec<Vec<u8>> {
    let mut seeds: Vec<Vec<u8>> = batches()
        .iter()
        .flat_map(|batch| [0, 0x30].map(|kind| prefixed_with(&[kind, 0, 0], batch)))
        .collect();
    for message in messages(&[0]) {
        let kind = match message[0] {
            0 => 1,
            1 => 2,
            _ => continue,
        };
        seeds.push(prefixed_with(&[kind | 0x30], &message[1..]));
    }
    seeds
}

/// A schema of each format with a matching value, in every framing.
fn framed_values() -> Vec<Vec<u8>> {
    let avro = r#"/* c */ {"type":"record","name":"a.R","fields":[{"name":"s","type":"string"},
        {"name":"f","type":"float"},{"name":"u","type":["null","R"]},
        {"name":"m","type":{"type":"map","values":{"type":"array","items":
            {"type":"enum","name":"E","symbols":["A"]}}}},
        {"name":"d","type":{"type":"fixed","name":"F","size":1,"logicalType":"decimal","precision":2}},
        {"name":"t","type":{"type":"long","logicalType":"timestamp-millis"}}]}"#;
    let proto = "syntax = 'proto2'; import 'google/type/date.proto'; message M {
        optional string s = 1 [(o) = 1]; repeated sint32 n = 2; map<string, M> m = 3;
        oneof o { google.type.Date d = 4; E e = 5; } enum E { A = 0; } optional group G = 6 {} }";
    let samples: [(&str, &[u8]); 4] = [
        (avro, b"\x02a\0\0\x80\x3f\0\x02\x02k\x02\0\0\0\x07\x02"),
        (r#""int""#, b"\x54"),
        (proto, b"\x0a\x01a\x12\x02\x01\x02\x1a\x03\x0a\x01k\x22\0\x33\x34\x3a\x02\x08\x01"),
        (r#"{"type":"object"}"#, br#"{"a":[1,-2.5e3,null,"\n"]}"#),
    ];
    let id = [0x47; 16];
    let mut seeds = Vec::new();
    for (schema, data) in samples {
        let (index, name): (&[u8], &[u8]) =
            if schema == proto { (b"\0", b"\x03\x0a\x01M") } else { (b"", b"") };
        let mut zlib = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::fast());
        std::io::Write::write_all(&mut zlib, &[index, data].concat()).unwrap();
        let values = [
            data.to_vec(),
            [&b"\0\0\0\0\x01"[..], index, data].concat(),
            [&b"\x01"[..], &id, index, data].concat(),
            [&b"\0\0\0\0\0\0\0\0\x01"[..], name, data].concat(),
            [&b"\x03\0"[..], &id, index, data].concat(),
            [&b"\x03\x05"[..], &id, &zlib.finish().unwrap()].concat(),
            // The fingerprint is that of `"int"`.
            [&b"\xc3\x01\x8f\x5c\x39\x3f\x1a\xd5\x75\x72"[..], data].concat(),
        ];
        seeds.extend(values.map(|value| [schema.as_bytes(), &[0xff], &value].concat()));
    }
    seeds
}

/// The code spans and quoted arguments in the manual of filters.
fn filters() -> Vec<Vec<u8>> {
    let pages = [include_str!("../../docs/FILTER.md"), include_str!("../../docs/RECORDS.md")];
    let lines = pages.into_iter().flat_map(str::lines);
    let spans =
        lines.flat_map(|line| ['`', '\''].map(|quote| line.split(quote).skip(1).step_by(2)));
    spans.flatten().map(|span| span.replace("\\|", "|").into_bytes()).collect()
}

#[test]
fn a_truncated_request_with_a_wrong_api_key_is_redacted() {
    // AlterConfigs, of which only the first segment is captured, with each other API key.
    for api_key in 0..90 {
        layers::run("redaction", &[32, 0, 3, 0, 0xf6, 0, 0, 5, api_key]);
    }
}
