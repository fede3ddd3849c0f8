//! Drops each packet in turn. No secret may show, and the export must have the capture's warnings.

use std::fs;

use memchr::memmem;

use super::planting::{Damage, Planted, plant};
use super::{Leaks, commands::run_each, search::inflated, ways_in::lossy_capture};
use crate::support::{planted_secrets::export, program::kafscope, recording::warnings, sweep};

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
    let (planted, mut leaks) = (plant(Damage::None), Leaks::default());
    for len in (24..64).step_by(sweep::step(17)) {
        let n_segments = planted.iter().map(|it| it.segments(len).count()).max().unwrap();
        for nth in 0..n_segments {
            let planted = planted.iter().filter(|it| !is_exception(it, len, nth));
            let input = lossy_capture(&Vec::from_iter(planted.cloned()), len, nth);
            run_each(&LINES, &input, &mut leaks);
            let capture = fs::read(&input.args[0]).unwrap();
            let (copy, _) = export(&capture, "pcap", &[]);
            assert_eq!(warnings(&copy), warnings(&capture), "{}", input.name);
            let report = kafscope(&["check", "--all", "--wide", "-"], &copy).stdout;
            assert!(!report.contains(MASKED_SIZE), "{}: {report}", input.name);
        }
    }
    leaks.assert_none();
}

/// Whether the loss of the `nth` segment is a case of "What masking can miss" in `docs/SHARING.md`.
fn is_exception(planted: &Planted, len: usize, nth: usize) -> bool {
    const BATCH_HEADER_LEN: usize = 61;
    // The response is decoded as the wrong type, and the secret has no recognisable form.
    if planted.kind == "unrecognised challenge" {
        return nth == 0;
    }
    let stream = Vec::from_iter(planted.frames.iter().flat_map(|(_, frame)| frame.clone()));
    let start_of = |bytes: &[u8]| memmem::find(&stream, bytes);
    let batch_at = planted.batch.as_deref().and_then(start_of);
    // The literals of gzip are Huffman codes, which can be read again after a gap.
    let opening_end = || {
        let has_opening = |end| memmem::find(&inflated(&stream[..end]), br#"{"properties":{"#);
        (0..stream.len()).find(|&end| has_opening(end).is_some())
    };
    let secret_at = start_of(&planted.canary.secret).or_else(opening_end);
    let Some((batch_at, secret_at)) = batch_at.zip(secret_at) else {
        return false;
    };
    // What shows the batch to have a secret cannot be decompressed, but the secret is a literal.
    let lost_at: usize = planted.segments(len).take(nth).map(|(_, segment)| segment.len()).sum();
    planted.is_compressed && lost_at + len > batch_at + BATCH_HEADER_LEN && lost_at < secret_at
}
