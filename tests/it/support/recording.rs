//! Rewrites and merges the recordings of `tests/data/incidents`, to test that a result does not
//! depend on addresses, times or unrelated traffic. Checksums are not updated.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    net::SocketAddr,
    ops::Range,
    sync::{LazyLock, OnceLock},
    time::Duration,
};

use memchr::memmem;
use regex::bytes::Regex;
use serde_json::Value as Json;

use super::{capture_builder::lines, program::kafscope, random::Random, sweep};

pub(crate) const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");

/// The header of every recording: little-endian pcap of Ethernet frames, with microseconds.
const FILE_HEADER: &[u8] = b"\xd4\xc3\xb2\xa1\x02\0\x04\0\0\0\0\0\0\0\0\0\0\0\x04\0\x01\0\0\0";

/// Where an Ethernet frame has its IPv4 source and destination addresses.
const ADDRESSES: [Range<usize>; 2] = [26..30, 30..34];

/// The file names of all recordings, sorted.
pub(crate) fn recordings() -> Vec<String> {
    let mut names: Vec<_> = fs::read_dir(DIRECTORY)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|name| name != "README.md")
        .collect();
    names.sort();
    names
}

/// The incidents that `check` reports with these arguments and `input` on standard input.
pub(crate) fn incidents(args: &[&str], input: impl AsRef<[u8]>) -> Vec<Json> {
    let mut findings = lines(&kafscope(&[&["check", "--json"], args].concat(), input));
    findings.retain(|finding| finding["figures"].is_object());
    findings
}

/// The kind and count of each warning and error that `check` reports for a capture.
pub(crate) fn warnings(capture: &[u8]) -> Vec<(Json, Json)> {
    let findings = lines(&kafscope(&["check", "--json", "-"], capture));
    let alarms = findings.iter().filter(|it| it["type"] == "finding" && it["severity"] != "note");
    alarms.map(|it| (it["kind"].clone(), it["count"].clone())).collect()
}

/// The findings of a recording, which is checked only once for all tests.
pub(crate) fn findings_of(name: &str) -> &'static [Json] {
    static FINDINGS: LazyLock<BTreeMap<String, OnceLock<Vec<Json>>>> =
        LazyLock::new(|| recordings().into_iter().map(|name| (name, OnceLock::new())).collect());
    FINDINGS[name]
        .get_or_init(|| lines(&kafscope(&["check", "--json", &format!("{DIRECTORY}/{name}")], "")))
}

pub(crate) fn incidents_of(name: &str) -> impl Iterator<Item = &'static Json> + use<> {
    findings_of(name).iter().filter(|finding| finding["figures"].is_object())
}

/// One recording of each kind of incident, and a healthy one; in a full sweep, all.
pub(crate) fn recordings_of_every_kind(seed: u64) -> Vec<String> {
    let mut by_kind: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for name in recordings() {
        let kind = incidents_of(&name).next().map(|incident| incident["kind"].as_str());
        by_kind.entry(kind).or_default().push(name);
    }
    let mut random = Random(seed);
    by_kind.into_values().flat_map(|names| sweep::sample(names, 1, &mut random)).collect()
}

#[derive(Clone)]
pub(crate) struct Recording {
    pub(crate) packets: Vec<Packet>,
}

#[derive(Clone)]
pub(crate) struct Packet {
    pub(crate) time: Duration,
    pub(crate) frame: Vec<u8>,
    original_len: u32,
}

impl Packet {
    pub(crate) fn new(time: Duration, frame: Vec<u8>) -> Packet {
        Packet { time, original_len: frame.len() as u32, frame }
    }
}

impl Recording {
    pub(crate) fn read(name: &str) -> Recording {
        let file =
            zstd::decode_all(fs::File::open(format!("{DIRECTORY}/{name}")).unwrap()).unwrap();
        Recording::of_pcap(&file)
    }

    pub(crate) fn of_pcap(file: &[u8]) -> Recording {
        Recording::try_of_pcap(file).unwrap()
    }

    /// `None` for a capture with another header.
    pub(crate) fn try_of_pcap(file: &[u8]) -> Option<Recording> {
        let mut rest = file.strip_prefix(FILE_HEADER)?;
        let mut packets = Vec::new();
        while let Some((header, data)) = rest.split_first_chunk::<16>() {
            let [seconds, micros, len, original_len] =
                [0, 4, 8, 12].map(|at| u32::from_le_bytes(*header[at..].first_chunk().unwrap()));
            let time = Duration::new(seconds.into(), micros * 1_000);
            packets.push(Packet { time, frame: data[..len as usize].to_vec(), original_len });
            rest = &data[len as usize..];
        }
        Some(Recording { packets })
    }

    pub(crate) fn to_pcap(&self) -> Vec<u8> {
        let mut file = FILE_HEADER.to_vec();
        for Packet { time, frame, original_len } in &self.packets {
            for field in
                [time.as_secs() as u32, time.subsec_micros(), frame.len() as u32, *original_len]
            {
                file.extend_from_slice(&field.to_le_bytes());
            }
            file.extend_from_slice(frame);
        }
        file
    }

    /// Delays every packet. The timestamps of Kafka records stay as they are.
    pub(crate) fn delayed(mut self, delay: Duration) -> Recording {
        for packet in &mut self.packets {
            packet.time += delay;
        }
        self
    }

    /// Interleaves two recordings by time, keeping the order of packets within each.
    pub(crate) fn merged(self, other: Recording) -> Recording {
        let mut others = other.packets.into_iter().peekable();
        let mut packets = Vec::new();
        for packet in self.packets {
            while let Some(earlier) = others.next_if(|other| other.time < packet.time) {
                packets.push(earlier);
            }
            packets.push(packet);
        }
        packets.extend(others);
        Recording { packets }
    }

    /// Moves all hosts from 127.0.x.x to 127.9.x.x and from 10.x.x.x to 11.x.x.x, in IP headers and
    /// in the addresses that brokers advertise.
    pub(crate) fn with_other_addresses(mut self) -> Recording {
        static ADDRESS: LazyLock<Regex> =
            LazyLock::new(|| Regex::new(r"(?-u)((?:127\.0|10\.\d+)\.\d+\.\d+)").unwrap());
        for old in self.find_all(&ADDRESS) {
            let new = match old.strip_prefix("127.0") {
                Some(rest) => format!("127.9{rest}"),
                None => old.replacen("10", "11", 1),
            };
            self.replace(&old, &new);
        }
        for packet in &mut self.packets {
            for range in ADDRESSES {
                match &mut packet.frame[range] {
                    [127, second @ 0, ..] => *second = 9,
                    [first @ 10, ..] => *first = 11,
                    address => panic!("unexpected address {address:?}"),
                }
            }
        }
        self
    }

    /// Moves the connections of the client `id` to the host at `address`.
    pub(crate) fn with_client_at(mut self, id: &str, address: [u8; 4]) -> Recording {
        let listed = lines(&kafscope(
            &["list", "--json", "--columns", "client,client_id", "-"],
            self.to_pcap(),
        ));
        let clients = listed.iter().filter(|exchange| exchange["client_id"] == id);
        let clients = clients.map(|exchange| exchange["client"].as_str().unwrap().parse());
        let ports =
            BTreeSet::from_iter(clients.map(|it: Result<SocketAddr, _>| it.unwrap().port()));
        for packet in &mut self.packets {
            for (range, port_at) in ADDRESSES.into_iter().zip([34, 36]) {
                if ports
                    .contains(&u16::from_be_bytes(*packet.frame[port_at..].first_chunk().unwrap()))
                {
                    packet.frame[range].copy_from_slice(&address);
                }
            }
        }
        self
    }

    /// Gives every cluster another id.
    pub(crate) fn with_other_cluster_ids(mut self) -> Recording {
        for id in self.cluster_ids() {
            self.replace(&id, &id.chars().rev().collect::<String>());
        }
        self
    }

    /// The cluster ids in Metadata responses: strings of 22 base64 digits before a controller id.
    /// The member ids of KIP-848 look the same, and may be included.
    pub(crate) fn cluster_ids(&self) -> BTreeSet<String> {
        static ID: LazyLock<Regex> =
            LazyLock::new(|| Regex::new(r"(?-u)\x00[\x16\x17]([\w-]{22})[\x00\xff]").unwrap());
        self.find_all(&ID)
    }

    /// Replaces a text with another of the same length, wherever it lies within one packet.
    pub(crate) fn replace(&mut self, old: &str, new: &str) {
        let finder = memmem::Finder::new(old);
        for packet in &mut self.packets {
            let positions: Vec<_> = finder.find_iter(&packet.frame).collect();
            for at in positions {
                packet.frame[at..at + old.len()].copy_from_slice(new.as_bytes());
            }
        }
    }

    /// The distinct texts that the first group of `pattern` matches in any packet.
    fn find_all(&self, pattern: &Regex) -> BTreeSet<String> {
        self.packets
            .iter()
            .flat_map(|packet| pattern.captures_iter(&packet.frame))
            .map(|groups| String::from_utf8(groups[1].to_vec()).unwrap())
            .collect()
    }
}
