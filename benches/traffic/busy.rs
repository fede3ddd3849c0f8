//! A producer that sends 1 KB records in lz4 batches of 64 KB, as a busy broker receives them.

use std::{fs, io::Write, iter};

use bytes::BufMut;
use kafscope::internals::schema::Direction::{Request, Response};
use lz4_flex::frame::{BlockSize, FrameEncoder, FrameInfo};
use prost_reflect::prost::encoding::{self as protobuf, encode_varint};
use serde_json::json;

use super::{Capture, Exchange, cached, write_cached};

/// A JSON record takes about 500 bytes in the capture.
pub const RECORDS_PER_MEGABYTE: u64 = 2_000;

/// Distinct values, which the records repeat in turn. A value's `id` is its index.
pub const N_VALUES: u64 = 5_000;

pub const N_ITEMS: usize = 22;

/// The most bytes in a batch before compression, which is also one lz4 block.
pub const BATCH_BYTES: usize = 64 << 10;

/// TCP payload bytes per packet on Linux's loopback interface.
const LOOPBACK_SEGMENT_BYTES: usize = 65_483;

const AVRO_SCHEMA: &str = r#"{"type": "record", "name": "Event", "fields": [
    {"name": "id", "type": "long"}, {"name": "user", "type": "string"},
    {"name": "items", "type": {"type": "array", "items": {"type": "record", "name": "Item",
        "fields": [{"name": "sku", "type": "string"}, {"name": "qty", "type": "int"}]}}}]}"#;

const PROTOBUF_SCHEMA: &str = r#"syntax = "proto3";
    message Event { uint64 id = 1; string user = 2; repeated Item items = 3; }
    message Item { string sku = 1; uint64 qty = 2; }"#;

/// The encoding of the values. Avro and Protobuf have Confluent's framing.
#[derive(Clone, Copy, Debug)]
pub enum Format {
    Json,
    Avro,
    Protobuf,
}

impl Format {
    /// The path of a capture of the records that take about `megabytes` as JSON.
    pub fn capture(self, megabytes: u64) -> String {
        let path = format!("target/bench/busy-{self:?}-{megabytes}.pcap").to_lowercase();
        cached(path, |file| {
            let mut capture = Capture::create(file);
            capture.segment_bytes = LOOPBACK_SEGMENT_BYTES;
            for [request, response] in self.exchanges(megabytes * RECORDS_PER_MEGABYTE) {
                capture.send(0, Request, &request);
                capture.send(0, Response, &response);
                // 200 MB/s.
                capture.elapsed += request.len() as u64 / 200;
            }
        })
    }

    /// The argument of `--value-schema`.
    pub fn schema(self) -> String {
        let (path, schema) = match self {
            Format::Json => return "json".to_owned(),
            Format::Avro => ("target/bench/busy.avsc", AVRO_SCHEMA),
            Format::Protobuf => ("target/bench/busy.proto", PROTOBUF_SCHEMA),
        };
        cached(path.to_owned(), |file| fs::write(file, schema).unwrap())
    }

    /// The frames of the Produce requests that carry `n_records`, and of their responses. The keys
    /// are `k0`, `k1` and so on.
    pub fn exchanges(self, n_records: u64) -> impl Iterator<Item = [Vec<u8>; 2]> {
        let values = self.values();
        let mut offset = 0;
        let mut id = 0;
        iter::from_fn(move || {
            let first = offset;
            let mut records = Vec::with_capacity(BATCH_BYTES);
            while offset < n_records {
                let value = &values[(offset % N_VALUES) as usize];
                let record = record(offset - first, &format!("k{offset}"), value);
                if records.len() + record.len() > BATCH_BYTES {
                    break;
                }
                records.extend_from_slice(&record);
                offset += 1;
            }
            id += 1;
            let exchange = (offset > first).then(|| produce(first, offset - first, &records))?;
            Some([exchange.request_from("ingest", id), exchange.response(id)])
        })
    }

    fn values(self) -> Vec<Vec<u8>> {
        let encode = match self {
            Format::Json => Event::json,
            Format::Avro => Event::avro,
            Format::Protobuf => Event::protobuf,
        };
        (0..N_VALUES).map(|id| encode(&Event::new(id))).collect()
    }
}

/// The path of a file with the values of the JSON capture, one per line.
pub fn extracted_values(megabytes: u64) -> String {
    write_cached(format!("target/bench/busy-{megabytes}.ndjson"), |out| {
        let values = Format::Json.values();
        for offset in 0..megabytes * RECORDS_PER_MEGABYTE {
            out.write_all(&values[(offset % N_VALUES) as usize]).unwrap();
            out.write_all(b"\n").unwrap();
        }
    })
}

/// The value of a record.
pub struct Event {
    id: u64,
    user: String,
    /// SKU and quantity.
    pub items: [(String, u64); N_ITEMS],
}

impl Event {
    pub fn new(id: u64) -> Event {
        // SplitMix64.
        let mut state = id << 32;
        let mut random = || {
            state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
            let mixed = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
            let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
            mixed ^ (mixed >> 31)
        };
        Event {
            id,
            user: format!("{:016x}{:016x}", random(), random()),
            items: [(); N_ITEMS].map(|()| (format!("{:016x}", random()), 1 + random() % 9)),
        }
    }

    fn json(&self) -> Vec<u8> {
        let item = |(sku, qty): &(String, u64)| format!(r#"{{"sku": "{sku}", "qty": {qty}}}"#);
        let id = self.id;
        let user = &self.user;
        let items = self.items.each_ref().map(item).join(", ");
        format!(r#"{{"id": {id}, "user": "{user}", "items": [{items}]}}"#).into_bytes()
    }

    fn avro(&self) -> Vec<u8> {
        let mut out = vec![0, 0, 0, 0, 1];
        put_zigzag(&mut out, self.id);
        put_sized(&mut out, self.user.as_bytes());
        put_zigzag(&mut out, N_ITEMS as u64);
        for (sku, qty) in &self.items {
            put_sized(&mut out, sku.as_bytes());
            put_zigzag(&mut out, *qty);
        }
        out.push(0);
        out
    }

    fn protobuf(&self) -> Vec<u8> {
        let mut out = vec![0, 0, 0, 0, 1, 0];
        protobuf::uint64::encode(1, &self.id, &mut out);
        protobuf::string::encode(2, &self.user, &mut out);
        for (sku, qty) in &self.items {
            let mut item = Vec::new();
            protobuf::string::encode(1, sku, &mut item);
            protobuf::uint64::encode(2, qty, &mut item);
            protobuf::bytes::encode(3, &item, &mut out);
        }
        out
    }
}

// Records are written directly, because encoding gigabytes from JSON would take minutes.

pub(super) fn record(offset_delta: u64, key: &str, value: &[u8]) -> Vec<u8> {
    // Attributes and timestamp delta.
    let mut fields = vec![0, 0];
    put_zigzag(&mut fields, offset_delta);
    put_sized(&mut fields, key.as_bytes());
    put_sized(&mut fields, value);
    // No headers.
    fields.push(0);
    let mut record = Vec::new();
    put_sized(&mut record, &fields);
    record
}

fn produce(base_offset: u64, n_records: u64, records: &[u8]) -> Exchange {
    let batch = batch(n_records as u32, records, true);
    let response = json!({"Responses": [{"Name": "events", "PartitionResponses": [
        {"Index": 0, "BaseOffset": base_offset, "LogAppendTimeMs": -1}]}]});
    let request = json!({"Acks": -1, "TimeoutMs": 30_000, "TopicData": [
        {"Name": "events", "PartitionData": [{"Index": 0, "Records": null}]}]});
    let mut exchange = Exchange::new("Produce", 10, &request, &response);
    // The null records are followed by the tagged fields of the partition, topic and request.
    let body = &mut exchange.request;
    body.truncate(body.len() - 4);
    encode_varint(batch.len() as u64 + 1, body);
    body.put_slice(&batch);
    body.put_bytes(0, 3);
    exchange
}

pub(super) fn batch(n_records: u32, records: &[u8], is_compressed: bool) -> Vec<u8> {
    const LZ4: u16 = 3;
    const TIMESTAMP: u64 = 1_793_000_000_000;
    let mut checked = Vec::new();
    checked.put_u16(if is_compressed { LZ4 } else { 0 });
    checked.put_u32(n_records - 1);
    checked.put_u64(TIMESTAMP);
    checked.put_u64(TIMESTAMP);
    // No producer id, epoch or sequence.
    checked.put_bytes(0xff, 14);
    checked.put_u32(n_records);
    if is_compressed {
        let info = FrameInfo::new().block_size(BlockSize::Max64KB);
        let mut encoder = FrameEncoder::with_frame_info(info, &mut checked);
        encoder.write_all(records).unwrap();
        // Otherwise a frame of one block would state its content size, which Java's does not.
        encoder.flush().unwrap();
        encoder.finish().unwrap();
    } else {
        checked.put_slice(records);
    }
    // Base offset, length, leader epoch, magic and checksum.
    let mut batch = vec![0; 8];
    batch.put_u32(checked.len() as u32 + 9);
    batch.put_i32(-1);
    batch.put_u8(2);
    batch.put_u32(crc32c::crc32c(&checked));
    batch.put_slice(&checked);
    batch
}

/// A non-negative varint of Kafka's records and of Avro.
fn put_zigzag(out: &mut Vec<u8>, value: u64) {
    encode_varint(value << 1, out);
}

fn put_sized(out: &mut Vec<u8>, bytes: &[u8]) {
    put_zigzag(out, bytes.len() as u64);
    out.put_slice(bytes);
}
