//! Writes planted canaries as each kind of input: a capture, TLS with a key log, a paste and a segment.

use std::{
    fs,
    io::Write,
    sync::{Arc, Mutex},
};

use base64::{Engine, engine::general_purpose::STANDARD};
use kafscope::internals::schema::Direction;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use rustls::{
    ClientConfig, ClientConnection, Connection, KeyLog, RootCertStore, ServerConfig,
    ServerConnection,
};
use serde_json::json;
use tempfile::TempDir;

use super::{kinds::exchange, planting::Planted, search::Canary};
use crate::support::{capture_builder::Traffic, payload::hex};

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Way {
    Capture,
    Tls,
    Paste,
    Segment,
}

pub(super) struct Input {
    pub(super) way: Way,
    pub(super) name: String,
    /// The file, and the options that are needed to read it.
    pub(super) args: Vec<String>,
    pub(super) canaries: Vec<Canary>,
    /// The TLS secrets, which no command shows.
    pub(super) keys: Vec<Canary>,
    dir: TempDir,
}

impl Input {
    fn new(way: Way, name: &str, file_name: &str, content: &[u8], planted: &[Planted]) -> Input {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join(file_name);
        fs::write(&path, content).unwrap();
        Input {
            way,
            name: name.to_owned(),
            args: vec![path.display().to_string()],
            canaries: planted.iter().map(|it| it.canary.clone()).collect(),
            keys: Vec::new(),
            dir,
        }
    }
}

pub(super) fn capture(planted: &[Planted]) -> Input {
    Input::new(Way::Capture, "capture", "in.pcap", &traffic(planted, 0).file(), planted)
}

/// A capture that lacks the last bytes of each request.
pub(super) fn snapped_capture(planted: &[Planted]) -> Input {
    Input::new(Way::Capture, "snapped capture", "in.pcap", &traffic(planted, 3).file(), planted)
}

/// A capture in segments of `len` bytes, without the `nth` segment of each canary's frames.
pub(super) fn lossy_capture(planted: &[Planted], len: usize, nth: usize) -> Input {
    let (mut traffic, hello) = (Traffic::new(), exchange("ApiVersions", 0, &json!({}), &json!({})));
    for (connection, planted) in (1..=u8::MAX).zip(planted) {
        hello.iter().for_each(|(direction, frame)| traffic.send(connection, *direction, frame));
        for (n, (direction, segment)) in planted.segments(len).enumerate() {
            traffic.wait(100);
            if n == nth {
                traffic.lose(connection, direction, segment.len() as u32);
            } else {
                traffic.send(connection, direction, segment);
            }
        }
        // Its acknowledgments prove the gap.
        hello.iter().for_each(|(direction, frame)| traffic.send(connection, *direction, frame));
    }
    let name = format!("capture without segment {nth} of {len} bytes");
    Input::new(Way::Capture, &name, "in.pcap", &traffic.file(), planted)
}

/// Each canary has a connection, which starts as recognisable Kafka.
fn traffic(planted: &[Planted], n_cut: usize) -> Traffic {
    let mut traffic = Traffic::new();
    for (connection, planted) in (1..=u8::MAX).zip(planted) {
        traffic.n_cut = 0;
        for (direction, frame) in exchange("ApiVersions", 0, &json!({}), &json!({})) {
            traffic.send(connection, direction, &frame);
        }
        traffic.n_cut = n_cut;
        for (direction, frame) in &planted.frames {
            traffic.wait(1_000);
            traffic.send(connection, *direction, frame);
        }
    }
    traffic
}

pub(super) fn tls_capture(planted: &[Planted]) -> Input {
    let (mut traffic, log) = (Traffic::new(), Arc::new(LoggedKeys::default()));
    for (connection, planted) in (1..=u8::MAX).zip(planted) {
        let (mut client, mut server) = tls_peers(&log);
        while client.is_handshaking() || server.is_handshaking() {
            traffic.send(connection, Direction::Request, &transfer(&mut client, &mut server));
            traffic.send(connection, Direction::Response, &transfer(&mut server, &mut client));
        }
        for (direction, frame) in &planted.frames {
            let (sender, receiver) = match direction {
                Direction::Request => (&mut client, &mut server),
                Direction::Response => (&mut server, &mut client),
            };
            sender.writer().write_all(frame).unwrap();
            traffic.wait(1_000);
            traffic.send(connection, *direction, &transfer(sender, receiver));
        }
    }
    let mut input = Input::new(Way::Tls, "TLS capture", "in.pcap", &traffic.file(), planted);
    let (lines, keys): (String, _) = log.0.lock().unwrap().drain(..).unzip();
    let path = input.dir.path().join("keys.log");
    fs::write(&path, lines).unwrap();
    input.args.push(format!("--keylog={}", path.display()));
    Input { keys, ..input }
}

/// Each line of a key log, and its secret.
#[derive(Debug, Default)]
struct LoggedKeys(Mutex<Vec<(String, Canary)>>);

impl KeyLog for LoggedKeys {
    fn log(&self, label: &str, client_random: &[u8], secret: &[u8]) {
        let line = format!("{label} {} {}\n", hex(client_random), hex(secret));
        let canary = Canary { name: label.to_owned(), secret: secret.to_vec() };
        self.0.lock().unwrap().push((line, canary));
    }
}

fn tls_peers(log: &Arc<LoggedKeys>) -> (Connection, Connection) {
    #[allow(deprecated, reason = "ring lacks only post-quantum key exchange")]
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let certificate = |name| CertificateDer::from_pem_file(format!("tests/data/proxy/{name}"));
    let mut roots = RootCertStore::empty();
    roots.add(certificate("ca.pem").unwrap()).unwrap();
    let client = ClientConfig::builder_with_provider(Arc::clone(&provider));
    let client = client.with_safe_default_protocol_versions().unwrap();
    let mut client = client.with_root_certificates(roots).with_no_client_auth();
    client.key_log = log.clone();
    let client = ClientConnection::new(client.into(), "localhost".try_into().unwrap());

    let key = PrivateKeyDer::from_pem_file("tests/data/proxy/broker.pem").unwrap();
    let server = ServerConfig::builder_with_provider(provider);
    let server = server.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let server = server.with_single_cert(vec![certificate("broker.pem").unwrap()], key);
    (client.unwrap().into(), ServerConnection::new(server.unwrap().into()).unwrap().into())
}

/// Delivers the TLS records that `sender` has queued, and returns them.
fn transfer(sender: &mut Connection, receiver: &mut Connection) -> Vec<u8> {
    let mut records = Vec::new();
    while sender.wants_write() {
        sender.write_tls(&mut records).unwrap();
    }
    let mut unread = records.as_slice();
    while !unread.is_empty() {
        receiver.read_tls(&mut unread).unwrap();
        receiver.process_new_packets().unwrap();
    }
    records
}

/// A segment of those canaries that are in a batch.
pub(super) fn segment(planted: &[Planted]) -> Input {
    let planted = Vec::from_iter(planted.iter().filter(|it| it.batch.is_some()).cloned());
    let bytes = Vec::from_iter(planted.iter().flat_map(|it| it.batch.clone().unwrap()));
    Input::new(Way::Segment, "segment", "00000000000000000000.log", &bytes, &planted)
}

pub(super) type Notation = (&'static str, fn(&[u8]) -> String);

pub(super) const NOTATIONS: [Notation; 6] = [
    ("hex", hex),
    ("Base64", |bytes| STANDARD.encode(bytes)),
    ("list", |bytes| format!("{bytes:?}")),
    ("escaped string", |bytes| format!("b'{}'", bytes.escape_ascii())),
    ("hexdump", word_dump),
    ("xxd", text_dump),
];

/// Little-endian words, whose other byte order is a rival reading.
fn word_dump(bytes: &[u8]) -> String {
    let word = |pair: &[u8]| format!(" {:02x}{:02x}", pair.get(1).unwrap_or(&0), pair[0]);
    let rows = (0..).step_by(16).zip(bytes.chunks(16));
    let rows =
        rows.map(|(at, row)| format!("{at:07x}{}\n", String::from_iter(row.chunks(2).map(word))));
    format!("{}{:07x}\n", String::from_iter(rows), bytes.len())
}

/// A dump whose text column repeats the secret.
fn text_dump(bytes: &[u8]) -> String {
    let printable = |&byte: &u8| if byte.is_ascii_graphic() { char::from(byte) } else { '.' };
    let line = |(at, row): (usize, &[u8])| {
        let words = Vec::from_iter(row.chunks(2).map(hex)).join(" ");
        format!("{at:08x}: {words:39}  {}\n", String::from_iter(row.iter().map(printable)))
    };
    (0..).step_by(16).zip(bytes.chunks(16)).map(line).collect()
}

pub(super) fn paste(planted: &[Planted], notation: Notation) -> Input {
    let frames = planted.iter().flat_map(|it| &it.frames);
    pasted(&Vec::from_iter(frames.flat_map(|(_, frame)| frame.clone())), planted, notation)
}

/// A paste of `bytes`, which hold the `planted` canaries.
pub(super) fn pasted(bytes: &[u8], planted: &[Planted], (name, write): Notation) -> Input {
    Input::new(Way::Paste, &format!("{name} paste"), "in.txt", write(bytes).as_bytes(), planted)
}
