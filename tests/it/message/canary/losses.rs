//! Drops each packet in turn. No secret may show, and the export must have the capture's warnings.

use std::fs;

use base64::{Engine, engine::general_purpose::STANDARD};

use super::kinds::{connector_with_key, failed_task, fetched};
use super::planting::{Damage, Planted, plant};
use super::{Leaks, commands::run_each, search::Canary, ways_in::lossy_capture};
use crate::support::{
    batch_builder::Batch,
    planted_secrets::export,
    program::kafscope,
    random::{CODECS, Random},
    recording::warnings,
    sweep,
};

const LINES: [&str; 4] = [
    "show INPUT --filter true --json --tree",
    "check INPUT --all --json",
    "records INPUT --json",
    "export INPUT --format pcap -o OUTPUT",
];

/// What four asterisks are as an INT32.
const MASKED_SIZE: &str = "707406378";

#[test]
#[ignore = "slow"]
fn no_lost_packet_reveals_a_secret_or_changes_the_story_of_the_export() {
    let planted = plant(Damage::None);
    for len in (24..64).step_by(sweep::step(17)) {
        lose_each_packet(&planted, len);
    }
}

/// Only some lengths leave the start of the config, and then the fields after its batch.
#[test]
#[ignore = "slow"]
fn the_mask_of_a_cut_config_record_ends_with_the_records() {
    let mut planted = plant(Damage::None);
    planted.retain(|it| it.kind.ends_with("config record"));
    for len in 31..36 {
        lose_each_packet(&planted, len);
    }
}

#[test]
#[ignore = "slow"]
fn no_lost_packet_reveals_a_part_of_a_private_key_or_a_trace() {
    let planted = long_secrets(&mut Random(3));
    for len in (70..200).step_by(sweep::size(61, 7)) {
        lose_each_packet(&planted, len);
    }
}

fn lose_each_packet(planted: &[Planted], len: usize) {
    let mut leaks = Leaks::default();
    let n_segments = planted.iter().map(|it| it.segments(len).count()).max().unwrap();
    for nth in 0..n_segments {
        // Without its request, the response has neither a known type nor a recognisable form.
        let planted = planted.iter().filter(|it| it.kind != "unrecognised challenge" || nth > 0);
        let input = lossy_capture(&Vec::from_iter(planted.cloned()), len, nth);
        run_each(&LINES, &input, &mut leaks);
        let capture = fs::read(&input.args[0]).unwrap();
        let (copy, _) = export(&capture, "pcap", &[]);
        assert_eq!(warnings(&copy), warnings(&capture), "{}", input.name);
        let report = kafscope(&["check", "--all", "--wide", "-"], &copy).stdout;
        assert!(!report.contains(MASKED_SIZE), "{}: {report}", input.name);
    }
    leaks.assert_none();
}

/// Secrets that span several packets, without compression and with each codec.
fn long_secrets(random: &mut Random) -> Vec<Planted> {
    type Carrier = fn(&str) -> Batch;
    let kinds: [(_, Carrier); 2] =
        [("connector with a key", connector_with_key), ("connector status", failed_task)];
    let mut planted = Vec::new();
    for (kind, carrier) in kinds {
        for codec in CODECS.map(Some).into_iter().chain([None]) {
            let secret = STANDARD.encode(random.bytes(600));
            let batch = codec.into_iter().fold(carrier(&secret), Batch::compressed).bytes();
            // A codec may hide the secret from the search, but not the bytes that stand for it.
            let encoded = batch[batch.len() - 500..batch.len() - 150].to_vec();
            let canary = Canary { name: format!("{kind} ({codec:?})"), secret: encoded };
            let (frames, is_compressed) = (fetched(kind, &batch), codec.is_some());
            planted.push(Planted { kind, canary, frames, batch: Some(batch), is_compressed });
        }
    }
    planted
}
