//! Captures beside a sidecar and around NAT. The recording has 12 exchanges on each leg of a relay.

use serde_json::Value;

use crate::support::program::kafscope;

/// Header offsets in a packet record.
const IP: usize = 16 + 14;
const TCP: usize = IP + 20;
const RELAY_PORT: u16 = 58785;

fn recording() -> Vec<u8> {
    zstd::decode_all(&include_bytes!("../../data/captures/sidecar_redirect.pcap.zst")[..]).unwrap()
}

/// The packet records of the relay's own connection, or of the redirected one.
fn leg(is_upstream: bool) -> Vec<Vec<u8>> {
    let (mut rest, mut records) = (recording().split_off(24), Vec::<Vec<u8>>::new());
    while !rest.is_empty() {
        let len = 16 + u32::from_le_bytes(rest[8..12].try_into().unwrap()) as usize;
        records.push(rest.drain(..len).collect());
    }
    records.retain(|it| (port(it, 0) == RELAY_PORT || port(it, 2) == RELAY_PORT) == is_upstream);
    records
}

fn port(record: &[u8], at: usize) -> u16 {
    u16::from_be_bytes([record[TCP + at], record[TCP + at + 1]])
}

fn pcap(records: &[Vec<u8>]) -> Vec<u8> {
    [&recording()[..24], &records.concat()].concat()
}

fn list(capture: Vec<u8>) -> Vec<Value> {
    let run = kafscope(&["list", "-", "--json"], capture);
    run.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn assert_one_connection(exchanges: &[Value]) {
    for exchange in exchanges {
        assert_eq!(exchange["connection"], 1, "{exchange}");
        assert_eq!(exchange["server"], "10.0.0.11:9092", "{exchange}");
    }
    assert_eq!(exchanges.last().unwrap()["status"], "answered");
}

#[test]
fn redirected_directions_are_joined_wherever_the_capture_starts() {
    let records = leg(false);
    assert_eq!(list(pcap(&records)).len(), 12);
    for skip in 0..12 {
        assert_one_connection(&list(pcap(&records[skip..])));
    }
}

#[test]
fn the_server_is_renamed_when_it_answers_many_packets_later() {
    let mut records = leg(false);
    records.splice(..0, vec![records[0].clone(); 3000]);
    assert_one_connection(&list(pcap(&records)));
}

#[test]
fn directions_that_do_not_acknowledge_each_other_stay_apart() {
    let mut records = leg(false);
    records.iter_mut().filter(|it| port(it, 0) == 9092).for_each(|it| it[TCP + 8] ^= 0x40);
    assert_eq!(list(pcap(&records)).len(), 24);
}

/// Each packet before and after the addresses of client and server are changed by `masks`.
fn translated(masks: [u8; 2], n_hops: u8) -> Vec<u8> {
    let forward = |outside: Vec<u8>| {
        let is_response = port(&outside, 0) == 9092;
        let mut inside = outside.clone();
        inside[IP + 12] ^= masks[usize::from(is_response)];
        inside[IP + 16] ^= masks[usize::from(!is_response)];
        let mut both = if is_response { [inside, outside] } else { [outside, inside] };
        both[1][IP + 8] -= n_hops;
        both
    };
    pcap(&Vec::from_iter(leg(true).into_iter().flat_map(forward)))
}

#[test]
fn a_connection_counts_once_on_both_sides_of_nat() {
    for (masks, n_hops) in [([0, 64], 0), ([0, 64], 1), ([64, 0], 1), ([64, 64], 1)] {
        let exchanges = list(translated(masks, n_hops));
        assert_eq!(exchanges.len(), 12, "{masks:?}");
        assert_one_connection(&exchanges);
    }
}

#[test]
fn identical_clients_are_neither_translated_nor_relayed() {
    let report = kafscope(&["check", "-"], translated([64, 0], 0)).stdout;
    assert!(report.contains("24 exchanges") && !report.contains("[capture]"), "{report}");
}

#[test]
fn both_legs_are_kept_and_the_suggested_filter_selects_one() {
    let report = kafscope(&["check", "-"], recording()).stdout;
    assert!(report.contains("24 exchanges on 2 connections"), "{report}");
    assert!(report.contains("wrote 11 records") && !report.contains("repeat"), "{report}");
    let note = report.lines().find(|line| line.contains("captured twice")).unwrap();
    let filter = note.split('\'').nth(1).unwrap();
    assert!(kafscope(&["stats", "-"], recording()).stderr.contains(filter));
    for filter in [filter, "connection == 2"] {
        let report = kafscope(&["check", "-", "--filter", filter], recording()).stdout;
        assert!(report.contains("wrote 11 records") && !report.contains("twice"), "{report}");
    }
}
