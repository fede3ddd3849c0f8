//! One Fetch response of small JSON records, as a consumer that catches up receives it.

use bytes::BufMut;
use serde_json::json;

use super::{
    Capture, Direction, Exchange,
    busy::{batch, record},
    cached, write_exchanges,
};

const N_PARTITIONS: u32 = 20;
const RECORDS_PER_BATCH: u32 = 500;

/// The key of the response's last record.
pub const LAST_KEY: &str = "last-key";

/// The path of a capture whose only response has about `megabytes`.
pub fn capture(megabytes: usize, is_compressed: bool) -> String {
    let codec = if is_compressed { "lz4" } else { "none" };
    cached(format!("target/bench/large-fetch-{codec}-{megabytes}.pcap"), |file| {
        let exchange = exchange(megabytes * 1_000_000 / N_PARTITIONS as usize, is_compressed);
        // The TUI starts on this one, so that a key opens the response.
        let first = Exchange::new("ApiVersions", 0, &json!({}), &json!({}));
        let exchanges = [(first, 0), (exchange, 1)];
        write_exchanges(
            file,
            exchanges.into_iter().map(|(it, id)| [it.request(id), it.response(id)]),
        );
    })
}

/// The path of a capture of sixty responses of about `megabytes`, with the first 200 bytes of each.
pub fn headers(megabytes: usize) -> String {
    cached(format!("target/bench/fetch-headers-{megabytes}.pcap"), |file| {
        let exchange = exchange(megabytes * 1_000_000 / N_PARTITIONS as usize, false);
        let mut capture = Capture::create(file);
        for id in 0..60 {
            let response = exchange.response(id);
            let (captured, missing) = response.split_at(200);
            capture.send(0, Direction::Request, &exchange.request(id));
            capture.send(0, Direction::Response, captured);
            capture.next.get_mut(&0).unwrap()[1] += missing.len() as u32;
        }
    })
}

fn exchange(partition_bytes: usize, is_compressed: bool) -> Exchange {
    let with_last_key = |last_key: &str| {
        let records = (0..RECORDS_PER_BATCH).flat_map(|idx| {
            let key = if idx + 1 == RECORDS_PER_BATCH { last_key } else { "k" };
            let user = idx.wrapping_mul(0x9e37_79b9);
            record(idx.into(), key, format!(r#"{{"id":{idx},"user":"{user:08x}"}}"#).as_bytes())
        });
        batch(RECORDS_PER_BATCH, &Vec::from_iter(records), is_compressed)
    };
    let (usual, last) = (with_last_key("k"), with_last_key(LAST_KEY));
    let n_batches = (partition_bytes / usual.len()) as u64;
    let partitions = Vec::from_iter((0..N_PARTITIONS).map(|idx| json!({"Partition": idx})));
    let request = json!({"ReplicaId": -1, "Topics": [{"Topic": "logs", "Partitions": partitions}]});
    let response = json!({"Responses": [{"Topic": "logs", "Partitions": []}]});
    let mut exchange = Exchange::new("Fetch", 4, &request, &response);
    // The body ends with the count of partitions.
    let body = &mut exchange.response;
    body.truncate(body.len() - 4);
    body.put_u32(N_PARTITIONS);
    for partition in 0..N_PARTITIONS {
        let mut records = Vec::new();
        for idx in 0..n_batches {
            let is_last = partition + 1 == N_PARTITIONS && idx + 1 == n_batches;
            records.put_u64(idx * u64::from(RECORDS_PER_BATCH));
            records.put_slice(&(if is_last { &last } else { &usual })[8..]);
        }
        body.put_u32(partition);
        body.put_i16(0);
        // The high watermark and the last stable offset, and no aborted transactions.
        (0..2).for_each(|_| body.put_u64(n_batches * u64::from(RECORDS_PER_BATCH)));
        body.put_i32(-1);
        body.put_u32(records.len() as u32);
        body.put_slice(&records);
    }
    exchange
}
