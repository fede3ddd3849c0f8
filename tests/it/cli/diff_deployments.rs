//! `diff` on what a deployment changes, and on what a capture does not show.

use std::{collections::BTreeMap, fs, time::Duration};

use jiff::Timestamp;
use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use super::diff_traffic::{N_TICKS, changes, middle, minute};
use crate::support::{
    batch_builder::Batch,
    capture_builder::{SegmentKind, Traffic, lines},
    payload::hex,
    program::kafscope,
    random::{CODECS, Random},
    sweep::property,
    tui_tree::Tui,
};

/// One Produce request.
#[derive(Clone, Copy)]
struct Write {
    host: u8,
    acks: i16,
    partition: usize,
    n_records: usize,
    codec: usize,
    micros: u64,
}

const USUAL: Write =
    Write { host: 1, acks: -1, partition: 0, n_records: 2, codec: 0, micros: 1_000 };

impl Write {
    fn send(self, traffic: &mut Traffic) {
        let add = |batch: Batch, _| batch.record(0, None, Some(b"value"), &[]);
        let batch = (0..self.n_records).fold(Batch::new(0, 1_790_000_000_000), add);
        let records = hex(&batch.compressed(CODECS[self.codec]).bytes());
        let partitions = json!([{"Index": self.partition, "Records": records}]);
        let topics = json!([{"Name": "orders", "PartitionData": partitions}]);
        let request = json!({"Acks": self.acks, "TimeoutMs": 30_000, "TopicData": topics});
        let pending = traffic.ask(self.host, "app", ("Produce", 9), &request);
        traffic.wait(self.micros);
        let partitions = json!([{"Index": self.partition, "BaseOffset": traffic.now()}]);
        traffic.answer(
            &pending,
            &json!({"Responses": [{"Name": "orders", "PartitionResponses": partitions}]}),
        );
    }
}

fn restart(traffic: &mut Traffic, host: u8) {
    traffic.close(host, Direction::Request, SegmentKind::Fin);
    traffic.reopen(host);
}

fn values(traffic: &Traffic, change: &str) -> Json {
    let found = changes(traffic).into_iter().filter(|it| it["change"] == change);
    found.map(|it| json!([it["before"], it["after"]])).collect()
}

#[test]
#[ignore = "slow"]
fn a_setting_is_replaced_whenever_the_restart_is() {
    for restart_tick in [100, 299, 330, 500] {
        let mut tick = 0;
        let traffic = minute(|traffic, _| {
            tick += 1;
            if tick == restart_tick {
                restart(traffic, 1);
            }
            (if tick < restart_tick { USUAL } else { Write { acks: 1, codec: 3, ..USUAL } })
                .send(traffic);
        });
        let expected = [
            json!({"acks": "all", "compression.type": "gzip"}),
            json!({"acks": "1", "compression.type": "zstd"}),
        ];
        assert_eq!(values(&traffic, "configuration"), json!([expected]), "{restart_tick}");
        let rows = traffic.json(&["stats", "--by", "settings"]);
        let acks =
            rows.iter().filter(|it| it["type"] == "settings").map(|it| &it["settings"]["acks"]);
        assert_eq!(Vec::from_iter(acks), ["all", "1"]);
    }
}

#[test]
fn more_hosts_count_only_if_they_are_active_at_once() {
    let scaled = minute(|traffic, is_after| {
        (1..=if is_after { 4 } else { 2 }).for_each(|host| Write { host, ..USUAL }.send(traffic));
    });
    assert_eq!(values(&scaled, "hosts"), json!([[2, 4]]));
    let mut tick = 0;
    let rolled = minute(|traffic, _| {
        tick += 1;
        for (old, last_tick) in [(1, 350), (2, 400)] {
            Write { host: if tick <= last_tick { old } else { old + 2 }, ..USUAL }.send(traffic);
            if tick == last_tick {
                traffic.close(old, Direction::Request, SegmentKind::Fin);
            }
        }
    });
    assert_eq!(changes(&rolled), [] as [Json; 0]);
}

#[test]
fn fewer_requests_with_as_many_records_are_one_row() {
    let traffic = minute(|traffic, is_after| {
        let (n_requests, n_records) = if is_after { (1, 6) } else { (3, 2) };
        (0..n_requests).for_each(|_| Write { n_records, ..USUAL }.send(traffic));
    });
    let [change] = &changes(&traffic)[..] else { panic!("one row") };
    let sizes = ["before", "after"].map(|side| &change[side]["records_per_batch"]);
    assert_eq!(sizes, [2.0, 6.0]);
    assert!(change["message"].as_str().unwrap().contains("as many records"), "{change}");
}

/// The figures of a row, from the JSON of its exchanges on one side.
fn recomputed(row: &Json, listed: &[&Json], seconds: f64) -> Json {
    let sum = |of: &dyn Fn(&Json) -> f64| listed.iter().map(|it| of(it)).sum::<f64>();
    let number = |value: &Json| value.as_f64().unwrap();
    let records = sum(&|it| number(&it["records"]));
    let median = |mut values: Vec<f64>| {
        values.sort_by(f64::total_cmp);
        values[values.len().div_ceil(2) - 1]
    };
    let mut waits: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for it in listed {
        let host = it["client"].as_str().unwrap().split(':').next().unwrap();
        waits.entry(host).or_default().push(number(&it["latency_ms"]));
    }
    match row["change"].as_str().unwrap() {
        "hosts" => return json!(waits.len()),
        "partition-share" => {
            let own = |it: &Json| {
                it["request.body.TopicData[0].PartitionData[0].Index"] == row["partition"]
            };
            return json!(sum(&|it| if own(it) { number(&it["records"]) } else { 0.0 }) / records);
        }
        _ => {}
    }
    let figures = row["before"].as_object().unwrap().keys().map(|name| {
        let value = match name.as_str() {
            "requests_per_second" => listed.len() as f64 / seconds,
            "records_per_second" => records / seconds,
            "bytes_per_second" => {
                sum(&|it| number(&it["request.size"]) + number(&it["response.size"])) / seconds
            }
            "records_per_batch" | "records_per_request" => records / listed.len() as f64,
            "latency_p50_ms" => {
                assert_eq!(row["changed_pairs"], waits.len());
                median(waits.values().cloned().map(median).collect())
            }
            other => panic!("{other}"),
        };
        (name, value)
    });
    Json::from_iter(figures)
}

fn assert_close(stated: &Json, expected: &Json, row: &Json) {
    if let Some(figures) = stated.as_object() {
        return figures.iter().for_each(|(name, it)| assert_close(it, &expected[name], row));
    }
    // The last exchange ends a tick before the minute.
    let [stated, expected] = [stated, expected].map(|it| it.as_f64().unwrap());
    assert!((stated - expected).abs() <= 0.005 * expected, "{expected}: {row}");
}

fn every_figure_follows_from_the_exchanges_of_its_row(n_rounds: usize) {
    let (mut random, directory) = (Random(187), tempfile::tempdir().unwrap());
    for round in 0..n_rounds {
        let (n_hosts, changed) = (2 + random.below(2) as u8, round % 4);
        let traffic = minute(|traffic, is_after| {
            let is = |kind| is_after && changed == kind;
            for host in 1..=n_hosts + if is(0) { 3 } else { 0 } {
                let partition = if is(1) && random.below(10) > 0 { 2 } else { random.below(4) };
                let n_records = 1 + random.below(3) + if is(2) { 6 } else { 0 };
                let micros =
                    500 + random.below(900) as u64 + if is(3) && host < 3 { 30_000 } else { 0 };
                Write { host, partition, n_records, micros, ..USUAL }.send(traffic);
            }
        });
        let columns = "n,time,client,records,latency_ms,request_size,response_size,\
                       request.body.TopicData[0].PartitionData[0].Index";
        let all = traffic.json(&["list", "--columns", columns]);
        let n_before = N_TICKS / 2 * usize::from(n_hosts);
        let rows = changes(&traffic);
        assert!(!rows.is_empty(), "round {round}");
        let mut tui = Tui::open(&traffic, 160, 40);
        for (nth, row) in rows.iter().enumerate() {
            tui.run(&format!("diff {}", middle())).press(&format!("g {}<enter>", "j ".repeat(nth)));
            let saved = tui.save(&directory.path().join(format!("{round}-{nth}.json")));
            tui.press("<esc>");
            let numbers =
                saved.lines().map(|it| serde_json::from_str::<Json>(it).unwrap()["n"].as_u64());
            let numbers = numbers.map(|n| n.unwrap() as usize - 1);
            let (before, after): (Vec<_>, Vec<_>) = numbers.partition(|&idx| idx < n_before);
            for (side, indexes) in [("before", before), ("after", after)] {
                let listed = Vec::from_iter(indexes.into_iter().map(|idx| &all[idx]));
                assert_close(&row[side], &recomputed(row, &listed, 30.0), row);
            }
        }
    }
}
property!(every_figure_follows_from_the_exchanges_of_its_row, quick: 1, slow: 8);

/// `capture` with only the packets and the bytes of them that `keep` counts.
fn cut(capture: &[u8], keep: impl Fn(&[u8]) -> usize) -> Vec<u8> {
    let (mut cut, mut rest) = (capture[..24].to_vec(), &capture[24..]);
    while let Some((header, later)) = rest.split_first_chunk::<16>() {
        let packet;
        (packet, rest) =
            later.split_at(u32::from_le_bytes(header[8..12].try_into().unwrap()) as usize);
        if let len @ 1.. = keep(packet).min(packet.len()) {
            cut.extend(
                [&header[..8], &(len as u32).to_le_bytes(), &header[12..], &packet[..len]].concat(),
            );
        }
    }
    cut
}

#[test]
#[ignore = "slow"]
fn what_is_not_captured_is_no_difference() {
    let whole = zstd::decode_all(&fs::read("samples/slow-consumer.pcap.zst").unwrap()[..]).unwrap();
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name).display().to_string();
    fs::write(path("whole-1.pcap"), &whole).unwrap();
    for snap_length in [112, 131, 160, 200] {
        fs::write(path("cut.pcap"), cut(&whole, |_| snap_length)).unwrap();
        for pair in
            [["whole-*.pcap", "cut.pcap"], ["cut.pcap", "whole-1.pcap"]].map(|it| it.map(path))
        {
            let run = kafscope(&["diff", &pair[0], &pair[1], "--only", "messages"], "");
            assert!(
                run.status == 0 && run.stdout.contains("not compared"),
                "{snap_length}: {}",
                run.stdout
            );
        }
    }
}

#[test]
fn uncaptured_responses_are_no_fall_in_traffic() {
    let traffic = minute(|traffic, _| USUAL.send(traffic));
    let requests = minute(|traffic, _| {
        let pending = traffic.ask(1, "app", ("Metadata", 9), &json!({}));
        traffic.uncaptured(|traffic| traffic.answer(&pending, &json!({})));
    });
    let topics = Vec::from_iter((0..9).map(|n| json!({"Name": format!("topic-{n}")})));
    let whole = minute(|traffic, _| {
        traffic.exchange(
            1,
            "app",
            ("Metadata", 9),
            &json!({"Topics": null}),
            &json!({"Topics": topics}),
        );
    });
    let directory = tempfile::tempdir().unwrap();
    let compare = |first: &Traffic, second: &Traffic| {
        let path = directory.path().join("second.pcap");
        fs::write(&path, second.file()).unwrap();
        let args = ["diff", "-", path.to_str().unwrap(), "--only", "traffic", "--json"];
        let found = lines(&kafscope(&args, first.file()));
        found.iter().filter(|it| it["change"] == "figures" && it["api"] == "Metadata").count()
    };
    assert_eq!((compare(&whole, &requests), compare(&whole, &traffic)), (0, 1));
}

#[test]
fn a_restart_is_a_change_and_comes_first() {
    let run = kafscope(&["diff", "samples/restart.pcap.zst", "--at", "13:27:36", "--json"], "");
    let first = &lines(&run)[0];
    assert_eq!(
        json!([first["change"], first["broker"], first["after"]]),
        json!(["cluster", 2, true])
    );
}

#[test]
fn the_traffic_has_no_direction() {
    let capture = "samples/topics.pcap";
    assert_eq!(
        kafscope(&["diff", capture, capture, "--only", "traffic", "--request"], "").status,
        2
    );
}

#[test]
fn a_client_that_moves_to_tls_has_not_stopped() {
    for at in ["14:13:31.5", "14:13:32.1", "14:13:32.3", "14:13:33"] {
        let args = ["diff", "tests/data/partial/moved-to-tls.pcap.zst", "--at", at];
        let report = kafscope(&args, "").stdout;
        assert!(report.contains("10.0.0.5") && !report.contains("checkout"), "{report}");
    }
}

#[test]
fn hosts_that_send_little_are_compared_together() {
    let mut tick = 0;
    let traffic = minute(|traffic, is_after| {
        tick += 1;
        let micros = if is_after { 40_000 } else { 1_000 };
        Write { host: 1 + (tick % 150) as u8, micros, ..USUAL }.send(traffic);
    });
    let rows = changes(&traffic);
    let slower = rows.iter().find(|it| it["after"]["latency_p50_ms"].is_number()).unwrap();
    assert_eq!(slower["changed_pairs"], 1, "{slower}");
}

#[test]
fn what_both_cut_messages_have_is_compared() {
    let args = ["diff", "tests/data/partial/backlog-s200.pcap.zst", "5", "10", "--request"];
    let run = kafscope(&args, "");
    assert!(run.status == 1 && run.stdout.contains("retail.invoices"), "{}", run.stdout);
}

#[test]
#[ignore = "slow"]
fn a_setting_is_replaced_whenever_the_new_host_comes() {
    for first_tick in [20, 200, 290, 310] {
        let mut tick = 0;
        let traffic = minute(|traffic, _| {
            tick += 1;
            if tick < first_tick + 30 {
                USUAL.send(traffic);
            }
            if tick >= first_tick {
                Write { host: 2, acks: 1, ..USUAL }.send(traffic);
            }
        });
        let replaced = (first_tick > 150).then(|| json!([{"acks": "all"}, {"acks": "1"}]));
        assert_eq!(values(&traffic, "configuration"), Json::from_iter(replaced), "{first_tick}");
    }
}

#[test]
fn an_outage_that_ends_at_the_time_has_gone() {
    let path = "tests/data/faults/isolated-broker.pcap.zst";
    let found = lines(&kafscope(&["check", "--json", path], ""));
    let outage = found.iter().find(|it| it["kind"] == "broker-unavailable").unwrap();
    let end: Timestamp = outage["periods"][0][1].as_str().unwrap().parse().unwrap();
    let at = (end - Duration::from_secs(5)).to_string();
    let report = kafscope(&["diff", path, "--at", &at], "").stdout;
    assert!(report.contains("- cluster:") && !report.contains("+ cluster:"), "{report}");
}
