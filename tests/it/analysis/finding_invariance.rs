//! The incidents of every recording must not depend on unrelated healthy clients.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddrV4,
};

use etherparse::PacketBuilder;
use jiff::{SignedDuration, Timestamp};
use kafscope::internals::{
    encode::{body, request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    program::kafscope,
    recording::{DIRECTORY, Recording, incidents, incidents_of, recordings_of_every_kind},
};

const SMALL_VALUE: usize = 4;
const MAX_SEGMENT: usize = 8_960;

#[test]
#[ignore = "slow"]
fn healthy_clients_change_no_incident() {
    let verdict = |incident: &Json| {
        format!("{} {} {}", incident["kind"], incident["subject"], incident["advice"])
    };
    let mut failures = Vec::new();
    let mut n_compared = 0;
    for name in recordings_of_every_kind(3) {
        let path = format!("{DIRECTORY}/{name}");
        let served = times_served(&path);
        n_compared += usize::from(!served.is_empty());
        let bystanders = healthy_clients(&served, SMALL_VALUE);
        let alone = BTreeSet::from_iter(incidents_of(&name).map(verdict));
        let together = incidents(&[&path, bystanders.path().to_str().unwrap()], "");
        let together = BTreeSet::from_iter(together.iter().map(verdict));
        if alone != together {
            failures.push(format!("{name}: {alone:?} became {together:?}"));
        }
    }
    assert!(n_compared > 25);
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[ignore = "slow"]
fn the_excerpt_of_a_lasting_fault_omits_healthy_clients() {
    assert_excerpt_omits_clients_that_write(SMALL_VALUE);
}

/// Their traffic is so large that the search leaves it out before it tries it.
#[test]
#[ignore = "slow"]
fn the_excerpt_of_a_lasting_fault_omits_heavy_clients() {
    assert!(assert_excerpt_omits_clients_that_write(20_000) > 8 << 20);
}

/// Returns the size of their capture.
fn assert_excerpt_omits_clients_that_write(value_len: usize) -> u64 {
    let path = format!("{DIRECTORY}/java-4.4.0-unread-records-paused.pcap.zst");
    let mut served = times_served(&path);
    let &(end, server) = served.last().unwrap();
    served.push((end + SignedDuration::from_millis(1_500), server));
    let bystanders = healthy_clients(&served, value_len);
    let directory = tempfile::tempdir().unwrap();
    let excerpt = directory.path().join("excerpt.pcapng");
    let excerpt = excerpt.to_str().unwrap();
    let other = bystanders.path().to_str().unwrap();
    kafscope(&["export", &path, other, "--finding", "1", "-o", excerpt], "");
    assert_eq!(incidents(&[excerpt], "")[0]["kind"], "unread-records");
    assert!(kafscope(&["list", "--json", other], "").stdout.contains("bystander"));
    assert!(!kafscope(&["list", "--json", excerpt], "").stdout.contains("bystander"));
    bystanders.as_file().metadata().unwrap().len()
}

/// When each broker stored or returned records without an error, at most once a second.
/// Another client could have been served then too.
fn times_served(path: &str) -> Vec<(Timestamp, SocketAddrV4)> {
    let filter = "records > 0 && response != null && errors.size() == 0";
    let mut by_second = BTreeMap::new();
    for exchange in lines(&kafscope(&["list", "--json", "--filter", filter, path], "")) {
        let time: Timestamp = exchange["response"]["time"].as_str().unwrap().parse().unwrap();
        let server: SocketAddrV4 = exchange["server"].as_str().unwrap().parse().unwrap();
        by_second.insert((time.as_second(), server), (time, server));
    }
    let mut served: Vec<_> = by_second.into_values().collect();
    served.sort();
    served
}

/// A capture of a producer and a consumer on another host, which have one topic on each broker. At
/// each of the times in `served`, they write and read ten records.
fn healthy_clients(
    served: &[(Timestamp, SocketAddrV4)],
    value_len: usize,
) -> tempfile::NamedTempFile {
    let mut pcap = Recording { packets: Vec::new() }.to_pcap();
    let mut n_rounds = BTreeMap::new();
    let mut last_served = BTreeMap::new();
    let mut first_ports = BTreeMap::new();
    let mut n_sent = BTreeMap::new();
    for &(time, server) in served {
        let round = *n_rounds.entry(server).and_modify(|n| *n += 1).or_insert(0);
        let topic = format!("bystander-{}-{}", server.ip(), server.port());
        // The clients reconnect after a pause, in which the broker may have restarted.
        let first_port = first_ports.entry(server).or_insert(40_000_u16);
        if last_served
            .insert(server, time)
            .is_some_and(|last| time.duration_since(last).as_secs() >= 5)
        {
            *first_port += 2;
        }
        for (port, [request, response]) in
            (*first_port..).zip(write_and_read(&topic, round, value_len))
        {
            let client = SocketAddrV4::new([10, 250, 0, 1].into(), port);
            let sent = request.chunks(MAX_SEGMENT).map(|payload| (client, server, payload));
            let received = response.chunks(MAX_SEGMENT).map(|payload| (server, client, payload));
            for (from, to, payload) in sent.chain(received) {
                let ack = n_sent.get(&(to, from)).copied().unwrap_or(1);
                let seq = n_sent.entry((from, to)).or_insert(1_u32);
                let mut frame = Vec::new();
                PacketBuilder::ethernet2([2; 6], [4; 6])
                    .ipv4(from.ip().octets(), to.ip().octets(), 64)
                    .tcp(from.port(), to.port(), *seq, 60_000)
                    .ack(ack)
                    .write(&mut frame, payload)
                    .unwrap();
                *seq += payload.len() as u32;
                let len = frame.len() as u32;
                for field in [time.as_second() as u32, time.subsec_microsecond() as u32, len, len] {
                    pcap.extend(field.to_le_bytes());
                }
                pcap.extend(frame);
            }
        }
    }
    let file = tempfile::NamedTempFile::with_suffix(".pcap").unwrap();
    std::fs::write(&file, pcap).unwrap();
    file
}

/// The request and response frames of a Produce exchange and a Fetch exchange.
fn write_and_read(topic: &str, round: i32, value_len: usize) -> [[Vec<u8>; 2]; 2] {
    let frames = |api, version, client, request: Json, response: Json| {
        let catalogue = Catalogue::current();
        let plan = |direction| catalogue.api_plan(api, direction, version).unwrap();
        let request = body(plan(Direction::Request), &request).unwrap();
        let response = body(plan(Direction::Response), &response).unwrap();
        [
            request_frame(catalogue, api, version, round, Some(client), &request),
            response_frame(catalogue, api, version, round, &response),
        ]
    };
    let offset = round * 10;
    let records = vec![json!({"value": format!("{round:00$x}", 2 * value_len)}); 10];
    let write = json!({"Acks": 1, "TopicData": [
        {"Name": topic, "PartitionData": [{"Records": [{"records": records}]}]}]});
    let written = json!({"Responses": [
        {"Name": topic, "PartitionResponses": [{"BaseOffset": offset}]}]});
    let fetch = json!({"MaxWaitMs": 500, "MinBytes": 1, "Topics": [
        {"Topic": topic, "Partitions": [{"FetchOffset": offset}]}]});
    let fetched = json!({"Responses": [{"Topic": topic, "Partitions": [
        {"HighWatermark": offset + 10, "Records": [{"base_offset": offset, "records": records}]}]}]});
    [
        frames(ApiKey(0), 9, "bystander-producer", write, written),
        frames(ApiKey(1), 12, "bystander-consumer", fetch, fetched),
    ]
}
