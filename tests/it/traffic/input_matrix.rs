//! Every kind of capture input, as a file, through a pipe and followed. The traffic is larger than
//! the buffers and the window, and its connections end in every order of FIN and RST.

use std::{
    assert_matches,
    collections::BTreeMap,
    fs::{self, File},
    io::Write,
    os::unix::process::ExitStatusExt,
    process::{Child, ChildStdin, Command, ExitStatus, Stdio},
    sync::LazyLock,
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use bytes::BufMut;
use kafscope::internals::{records::Codec, schema::Direction};
use serde_json::Value as Json;
use tempfile::TempDir;

use crate::support::{
    batch_builder::{Batch, compress},
    capture_builder::{SegmentKind, Traffic},
};

const LIST: &str = "list --json --columns=n,conn,client_id,api,status --window=4M";
const RECORDS: &str = "records --csv --columns=key --window=4M";
const CHECK: &str = "check --json";

/// A run that takes longer hangs.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The client id and key of the last complete request.
const LAST: &str = "the-last";

type Ending = Vec<(Direction, SegmentKind)>;

/// With a value of this length after each ending, the traffic exceeds a window of 4 MiB.
const VALUE_LEN: usize = 100_000;

static LARGE: LazyLock<Scenario> = LazyLock::new(|| Scenario::with_every_ending(VALUE_LEN));

#[test]
#[ignore = "slow"]
fn pcap() {
    assert_agrees(&LARGE.pcap(), &LARGE.pcap(), Access::ALL);
    // Each request that was cut off is listed a few seconds later, not at the end of the input.
    let listed = Process::start(LIST, &LARGE.pcap(), Access::File).rows();
    let position = |client: String| listed.iter().position(|row| row.contains(&client));
    let n_endings = endings().len();
    assert_eq!(listed.len(), 3 * n_endings + 1);
    for idx in 0..n_endings - 4 {
        let cut = position(format!("\"cut-{idx}\"")).unwrap();
        assert!(cut < position(format!("\"bulk-{}\"", idx + 2)).unwrap(), "{idx}");
    }
}

#[test]
#[ignore = "slow"]
fn pcapng() {
    assert_agrees(&LARGE.pcapng(), &LARGE.pcap(), Access::ALL);
}

#[test]
#[ignore = "slow"]
fn compressed() {
    let input = compress(Codec::Zstd, &LARGE.pcap());
    assert_agrees(&input, &LARGE.pcap(), Access::FINITE);
}

#[test]
#[ignore = "slow"]
fn archive() {
    assert_agrees(&tar(&LARGE.pcap()), &LARGE.pcap(), Access::FINITE);
}

#[test]
#[ignore = "slow"]
fn exported_pdus() {
    let pdus = LARGE.pdus();
    let listed = Process::start(LIST, &pdus, Access::File).rows();
    assert_eq!(listed.len(), 2 * endings().len() + 1);
    assert_agrees(&pdus, &pdus, &[Access::Pipe, Access::Follow]);
    assert_agrees(&compress(Codec::Zstd, &pdus), &pdus, Access::FINITE);
    assert_agrees(&tar(&pdus), &pdus, &[Access::File]);
}

/// Decompression and conversion each run at most 64 MiB ahead of their reader.
#[test]
#[ignore = "slow"]
fn input_beyond_the_read_ahead() {
    let pdus = LARGE.pdus();
    let n_copies = (64 << 20) / pdus.len() + 1;
    let input = compress(Codec::Zstd, &pdus).repeat(n_copies);
    for &access in Access::FINITE {
        let rows = Process::start(LIST, &input, access).rows();
        assert_eq!(rows.len(), n_copies * (2 * endings().len() + 1));
    }
}

/// A dump is held in memory, so it has no window to exceed.
#[test]
#[ignore = "slow"]
fn text_dump() {
    let scenario = Scenario::with_every_ending(100);
    assert_agrees(&scenario.tcpdump_text(), &scenario.pcap(), Access::FINITE);
}

/// The window passes before the grace period of the RST does.
#[test]
fn a_request_that_was_cut_off_is_not_lost_in_fast_traffic() {
    let mut scenario = Scenario::new();
    scenario.abort(1, "cut");
    for _ in 0..60 {
        scenario.exchange(2, "bulk", VALUE_LEN);
    }
    let rows = Process::start(LIST, &scenario.pcap(), Access::Pipe).rows();
    assert_eq!(rows.iter().filter(|row| row.contains("cut")).count(), 1);
}

#[test]
#[ignore = "slow"]
fn a_request_that_was_cut_off_is_listed_while_the_pipe_is_idle() {
    let mut scenario = Scenario::new();
    scenario.abort(1, LAST);
    let rows = Process::start(LIST, &scenario.pcap(), Access::Follow).rows();
    assert_eq!(rows.len(), 1);
}

#[test]
#[ignore = "slow"]
fn sigterm_ends_a_report_on_a_pipe_but_kills_an_export() {
    for (line, is_killed) in [
        (LIST, false),
        (CHECK, false),
        ("stats", false),
        ("export --format=csv", true),
        ("export --format=csv -o old", true),
        ("records --parquet old", true),
    ] {
        let mut process = Process::start(line, &LARGE.pcap(), Access::OpenPipe);
        fs::write(process.dir.path().join("old"), "old").unwrap();
        let _stdin = process.wait_until_read();
        if !is_killed {
            process.wait_for_sigterm_handler();
        }
        process.terminate();
        let status = process.wait();
        assert_eq!(status.signal().is_some(), is_killed, "{line}");
        assert_ne!(status.code(), Some(2), "{line}: {}", process.read("stderr"));
        assert_eq!(process.read("stdout").is_empty(), is_killed, "{line}");
        assert_eq!(process.read("old"), "old", "{line}");
    }
}

/// Requires that the commands print for `input` what they print for the file `reference`.
#[track_caller]
fn assert_agrees(input: &[u8], reference: &[u8], accesses: &[Access]) {
    let compare = |line| {
        let expected = Process::start(line, reference, Access::File).rows();
        assert!(!expected.is_empty(), "{line}");
        for &access in accesses {
            if (line, access) != (CHECK, Access::Follow) {
                let found = Process::start(line, input, access).rows();
                assert_eq!(found, expected, "{line}, {access:?}");
            }
        }
    };
    // A command that follows its input mostly waits.
    thread::scope(|scope| {
        for line in [LIST, RECORDS, CHECK] {
            scope.spawn(move || compare(line));
        }
    });
}

/// Every sequence of distinct FINs and RSTs. The two that leave a connection half open come last.
fn endings() -> Vec<Ending> {
    let mut all = vec![Ending::new()];
    for kind in [SegmentKind::Fin, SegmentKind::Reset] {
        for direction in [Direction::Request, Direction::Response] {
            for shorter in all.clone() {
                all.extend(
                    (0..=shorter.len())
                        .map(|at| [&shorter[..at], &[(direction, kind)], &shorter[at..]].concat()),
                );
            }
        }
    }
    all.remove(0);
    all.sort_by_key(|ending| matches!(ending[..], [(_, SegmentKind::Fin)]));
    all
}

/// The same traffic as packets and as Wireshark's exported PDUs, which have only complete messages.
struct Scenario {
    traffic: Traffic,
    /// With their times in microseconds.
    pdus: Vec<(u64, Vec<u8>)>,
}

impl Scenario {
    fn new() -> Scenario {
        Scenario { traffic: Traffic::new(), pdus: Vec::new() }
    }

    /// Each ending cuts off a request, and is followed by an exchange on a lasting connection.
    fn with_every_ending(value_len: usize) -> Scenario {
        let mut scenario = Scenario::new();
        for (idx, ending) in endings().into_iter().enumerate() {
            let connection = 2 + idx as u8;
            scenario.exchange(connection, &format!("first-{idx}"), 10);
            scenario.cut_off(connection, &format!("cut-{idx}"), ending);
            scenario.exchange(1, &format!("bulk-{idx}"), value_len);
            scenario.traffic.wait(3_000_000);
        }
        scenario.exchange(1, LAST, 10);
        scenario
    }

    fn exchange(&mut self, connection: u8, client: &str, value_len: usize) {
        let request = self.produce_request(client, value_len);
        let mut response = request[8..12].to_vec();
        put_partition(&mut response);
        // MESSAGE_TOO_LARGE gives `check` a finding at the very end.
        response.put_i16(if client == LAST { 10 } else { 0 });
        response.put_i64(self.pdus.len() as i64 / 2);
        response.put_i64(-1);
        response.put_i32(0);
        self.send(connection, Direction::Request, &request);
        self.send(connection, Direction::Response, &sized(&response));
    }

    /// Rejects a request as a broker does if it is too large.
    fn abort(&mut self, connection: u8, client: &str) {
        let ending = [SegmentKind::Fin, SegmentKind::Reset].map(|it| (Direction::Response, it));
        self.cut_off(connection, client, ending.to_vec());
    }

    fn cut_off(&mut self, connection: u8, client: &str, ending: Ending) {
        let request = self.produce_request(client, 1_000);
        self.traffic.send(connection, Direction::Request, &request[..200]);
        for (direction, kind) in ending {
            self.traffic.close(connection, direction, kind);
        }
    }

    /// A Produce v3 request with one record, whose key is the client id.
    fn produce_request(&self, client: &str, value_len: usize) -> Vec<u8> {
        let (key, value) = (client.as_bytes(), vec![b'v'; value_len]);
        let batch = Batch::new(0, self.traffic.now as i64 / 1_000);
        let batch = batch.record(0, Some(key), Some(&value), &[]);
        let mut request = vec![0, 0, 0, 3];
        request.put_i32(self.pdus.len() as i32);
        request.put_i16(key.len() as i16);
        request.put_slice(key);
        // No transactional id, acks=1 and the timeout.
        request.put_i16(-1);
        request.put_i16(1);
        request.put_i32(30_000);
        put_partition(&mut request);
        request.put_slice(&sized(&batch.bytes()));
        sized(&request)
    }

    fn send(&mut self, connection: u8, direction: Direction, message: &[u8]) {
        self.traffic.send(connection, direction, message);
        let client = ([10, 0, 0, connection], 40_000 + u32::from(connection));
        let server = ([10, 0, 1, 1], 9092);
        let (from, to) = match direction {
            Direction::Request => (client, server),
            Direction::Response => (server, client),
        };
        let mut pdu = Vec::new();
        // The addresses, the port type TCP and the ports; then the end of the tags.
        for (tag, value) in [
            (20, from.0),
            (21, to.0),
            (24, [0, 0, 0, 2]),
            (25, from.1.to_be_bytes()),
            (26, to.1.to_be_bytes()),
        ] {
            pdu.put_slice(&[0, tag, 0, 4]);
            pdu.put_slice(&value);
        }
        pdu.put_u32(0);
        pdu.put_slice(message);
        self.pdus.push((self.traffic.now, pdu));
        self.traffic.wait(1_000);
    }

    fn pcap(&self) -> Vec<u8> {
        self.traffic.file()
    }

    fn pcapng(&self) -> Vec<u8> {
        pcapng_file(1, &self.packets())
    }

    fn pdus(&self) -> Vec<u8> {
        pcapng_file(252, &self.pdus)
    }

    /// As `tcpdump -tt -xx` prints the packets.
    fn tcpdump_text(&self) -> Vec<u8> {
        let mut text = Vec::new();
        for (time, packet) in self.packets() {
            let (seconds, micros) = (time / 1_000_000, time % 1_000_000);
            write!(text, "{seconds}.{micros:06} IP length {}", packet.len()).unwrap();
            for (at, byte) in packet.iter().enumerate() {
                match (at % 16, at % 2) {
                    (0, _) => write!(text, "\n\t0x{at:04x}:  {byte:02x}").unwrap(),
                    (_, 0) => write!(text, " {byte:02x}").unwrap(),
                    _ => write!(text, "{byte:02x}").unwrap(),
                }
            }
            text.push(b'\n');
        }
        text
    }

    fn packets(&self) -> Vec<(u64, Vec<u8>)> {
        let file = self.pcap();
        let word = |at: usize| u64::from(u32::from_le_bytes(file[at..at + 4].try_into().unwrap()));
        let (mut packets, mut at) = (Vec::new(), 24);
        while at < file.len() {
            let end = at + 16 + word(at + 8) as usize;
            packets.push((word(at) * 1_000_000 + word(at + 4), file[at + 16..end].to_vec()));
            at = end;
        }
        packets
    }
}

/// Starts an array of one topic with one partition.
fn put_partition(message: &mut Vec<u8>) {
    message.put_slice(b"\0\0\0\x01\0\x06orders\0\0\0\x01\0\0\0\0");
}

fn sized(bytes: &[u8]) -> Vec<u8> {
    [&(bytes.len() as u32).to_be_bytes(), bytes].concat()
}

fn pcapng_file(link: u32, packets: &[(u64, Vec<u8>)]) -> Vec<u8> {
    let mut file = Vec::new();
    let mut block = |kind: u32, words: &[u32], data: &[u8]| {
        let padded_len = data.len().next_multiple_of(4);
        let len = (12 + 4 * words.len() + padded_len) as u32;
        for &word in [kind, len].iter().chain(words) {
            file.put_u32_le(word);
        }
        file.put_slice(data);
        file.put_bytes(0, padded_len - data.len());
        file.put_u32_le(len);
    };
    block(0x0a0d_0d0a, &[0x1a2b_3c4d, 1, u32::MAX, u32::MAX], &[]);
    block(1, &[link, 0], &[]);
    for (time, packet) in packets {
        let len = packet.len() as u32;
        block(6, &[0, (time >> 32) as u32, *time as u32, len, len], packet);
    }
    file
}

fn tar(member: &[u8]) -> Vec<u8> {
    let (mut archive, mut header) = (tar::Builder::new(Vec::new()), tar::Header::new_ustar());
    header.set_size(member.len() as u64);
    archive.append_data(&mut header, "capture", member).unwrap();
    archive.into_inner().unwrap()
}

/// How an input reaches the program.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Access {
    File,
    Pipe,
    /// A pipe whose writer does not close it.
    OpenPipe,
    Follow,
}

impl Access {
    const ALL: &[Access] = &[Access::File, Access::Pipe, Access::Follow];
    const FINITE: &[Access] = &[Access::File, Access::Pipe];
}

/// A run of the program in a directory of its own. It is killed when this is dropped.
struct Process {
    child: Child,
    dir: TempDir,
    access: Access,
    /// Returns the pipe if it stays open.
    writer: Option<JoinHandle<Option<ChildStdin>>>,
    description: String,
}

impl Process {
    fn start(line: &str, input: &[u8], access: Access) -> Process {
        let dir = tempfile::tempdir().unwrap();
        let create = |name| File::create(dir.path().join(name)).unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
        command.args(line.split(' ')).current_dir(&dir);
        command.stdout(create("stdout")).stderr(create("stderr"));
        if matches!(access, Access::Pipe | Access::OpenPipe) {
            command.arg("-").stdin(Stdio::piped());
        } else {
            create("input").write_all(input).unwrap();
            command.arg("input").stdin(Stdio::null());
            command.args((access == Access::Follow).then_some("--follow"));
        }
        // Enough for a window and a half, but not for a window and all of the input.
        if line.contains("--window") && access != Access::File {
            command.env("KAFSCOPE_MAX_SPOOL_BYTES", "8M");
        }
        let mut child = command.spawn().unwrap();
        let writer = child.stdin.take().map(|mut stdin| {
            let input = input.to_vec();
            thread::spawn(move || {
                let is_written = stdin.write_all(&input).is_ok();
                (is_written && access == Access::OpenPipe).then_some(stdin)
            })
        });
        Process { child, dir, access, writer, description: format!("{line}, {access:?}") }
    }

    /// The output of a complete run. Of an exchange that was printed twice, the last row counts.
    fn rows(mut self) -> Vec<String> {
        if self.access == Access::Follow {
            self.wait_until("the last row", |it| it.read("stdout").contains(LAST));
            self.terminate();
        }
        let (status, stderr) = (self.wait().code(), self.read("stderr"));
        assert_matches!(status, Some(0 | 1), "{}: {stderr}", self.description);
        let mut rows = BTreeMap::new();
        for (idx, row) in (1..).zip(self.read("stdout").lines()) {
            let json: Json = serde_json::from_str(row).unwrap_or_default();
            rows.insert(json["n"].as_u64().unwrap_or(idx), row.to_owned());
        }
        rows.into_values().collect()
    }

    /// Waits until the program has taken all but a pipe's capacity of the input.
    fn wait_until_read(&mut self) -> ChildStdin {
        let writer = self.writer.take().unwrap();
        self.wait_until("the input to be read", |_| writer.is_finished());
        writer.join().unwrap().unwrap()
    }

    /// The program reads ahead before it installs the handler.
    fn wait_for_sigterm_handler(&mut self) {
        let pid = self.child.id().to_string();
        self.wait_until("a handler of SIGTERM", |_| {
            let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
            let mask = status.lines().find_map(|it| it.strip_prefix("SigCgt:\t"));
            u64::from_str_radix(mask.unwrap(), 16).unwrap() & 1 << 14 != 0
        });
    }

    fn terminate(&self) {
        let kill = Command::new("kill").arg(self.child.id().to_string()).status();
        assert!(kill.unwrap().success());
    }

    fn wait(&mut self) -> ExitStatus {
        self.wait_until("the end", |it| it.child.try_wait().unwrap().is_some());
        self.child.wait().unwrap()
    }

    fn wait_until(&mut self, event: &str, has_happened: impl Fn(&mut Process) -> bool) {
        let deadline = Instant::now() + TIMEOUT;
        while !has_happened(self) {
            assert!(
                Instant::now() < deadline,
                "{}: waited in vain for {event}: {}",
                self.description,
                self.read("stderr")
            );
            thread::sleep(Duration::from_millis(10));
        }
    }

    fn read(&self, name: &str) -> String {
        String::from_utf8_lossy(&fs::read(self.dir.path().join(name)).unwrap()).into_owned()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
