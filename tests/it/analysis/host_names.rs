//! Findings do not depend on whether brokers advertise IP addresses, or host names on one port.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddrV4};

use regex::bytes::{Captures, Regex};

use crate::support::{
    raised::{raised, raised_in},
    recording::{Recording, recordings_of_every_kind},
};

const PORT: u16 = 9092;

/// Where an Ethernet frame has the IPv4 address and the TCP port of its source and destination.
const ENDPOINTS: [(usize, usize); 2] = [(26, 34), (30, 36)];

/// The frozen broker serves no partition of its own in this recording, so nothing shows its id.
const UNIDENTIFIABLE: &str = "java-4.4.0-broker-unavailable-frozen.pcap.zst";

#[test]
fn a_stall_and_a_restart_in_a_real_cluster_are_told_apart() {
    let recording = Recording::read("librdkafka-4.4.0-slow-broker-host-names.pcap.zst");
    assert_eq!(
        raised(&recording.to_pcap()),
        [["warning", "slow-broker", "broker 1 at 127.0.1.1:9092"]]
    );
}

#[test]
fn a_server_with_the_partitions_of_two_brokers_gets_no_id() {
    let mut recording = Recording::read("librdkafka-4.4.0-slow-broker-host-names.pcap.zst");
    for packet in &mut recording.packets {
        for (host_at, _) in ENDPOINTS {
            if let [127, 0, 1, broker @ 2, ..] = &mut packet.frame[host_at..] {
                *broker = 1;
            }
        }
    }
    assert_eq!(raised(&recording.to_pcap())[0][2], "the broker at 127.0.1.1:9092");
}

#[test]
#[ignore = "slow"]
fn every_recording_has_the_same_findings_with_host_names() {
    let listener = Regex::new(r"(?s-u)((?:127|10)\.\d+\.\d+\.\d+)\x00\x00([\x04-\xff].)").unwrap();
    let broker = regex::Regex::new(r"broker \d+").unwrap();
    let mut failures = Vec::new();
    let mut n_renamed = 0;
    let names = recordings_of_every_kind(6);
    for name in &names {
        let original = Recording::read(name);
        let Some(renamed) = with_host_names(original, &listener) else { continue };
        n_renamed += 1;
        let [mut expected, found] = [raised_in(name), raised(&renamed.to_pcap())].map(|findings| {
            let findings = findings.into_iter().map(|[_, kind, subject]| {
                let ids: BTreeSet<_> = broker.find_iter(&subject).map(|id| id.as_str()).collect();
                format!("{kind} {ids:?}")
            });
            findings.collect::<Vec<_>>()
        });
        if name == UNIDENTIFIABLE {
            expected = vec!["broker-unavailable {}".to_owned()];
        }
        if found != expected {
            failures.push(format!("{name}: expected {expected:?}, found {found:?}"));
        }
    }
    assert!(n_renamed > names.len() / 2);
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Gives each advertised listener a host of its own with port 9092, and a name of the same length
/// as its address. Returns `None` if the recording advertises no IP address.
fn with_host_names(mut recording: Recording, listener: &Regex) -> Option<Recording> {
    let mut numbers = BTreeMap::new();
    for packet in &mut recording.packets {
        let rename = |groups: &Captures<'_>| {
            let host = str::from_utf8(&groups[1]).unwrap();
            let port = u16::from_be_bytes(groups[2].try_into().unwrap());
            let next = numbers.len() as u8 + 1;
            let number =
                numbers.entry(SocketAddrV4::new(host.parse().unwrap(), port)).or_insert(next);
            let name = format!("kafka-{number:0width$}", width = host.len() - "kafka-".len());
            [name.as_bytes(), &u32::from(PORT).to_be_bytes()].concat()
        };
        packet.frame = listener.replace_all(&packet.frame, rename).into_owned();
    }
    for packet in &mut recording.packets {
        let frame = &mut packet.frame;
        for (host_at, port_at) in ENDPOINTS {
            let host = Ipv4Addr::from(*frame[host_at..].first_chunk::<4>().unwrap());
            let port = u16::from_be_bytes(*frame[port_at..].first_chunk().unwrap());
            if let Some(&number) = numbers.get(&SocketAddrV4::new(host, port)) {
                frame[host_at..host_at + 4].copy_from_slice(&[172, 16, 0, number]);
                frame[port_at..port_at + 2].copy_from_slice(&PORT.to_be_bytes());
            }
        }
    }
    (!numbers.is_empty()).then_some(recording)
}
