//! Plants a known secret of each kind in each kind of input, and searches everything that kafscope
//! shows, copies or writes for it.
//!
//! There are two exceptions. Recordings are raw: `-w`, the proxy and the TUI's save of all packets.
//! And nothing is planted as under "What masking can miss" in `docs/SHARING.md`.

mod command_lines;
mod commands;
mod comments;
mod kinds;
mod library;
mod losses;
mod planting;
mod search;
mod signs;
mod tui;
mod ways_in;

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use command_lines::Coverage;
use commands::{assert_revealed, run_all, run_each};
use kinds::{altered, asked};
use planting::{Damage, Planted, plant, plant_damaged, plant_seeded};
use ways_in::{Input, NOTATIONS, capture, paste, pasted, segment, snapped_capture, tls_capture};

/// The canaries that were found in each output.
#[derive(Default)]
struct Leaks(BTreeMap<String, BTreeSet<String>>);

impl Leaks {
    fn note(&mut self, canaries: BTreeSet<&str>, output: &str) {
        for canary in canaries {
            self.0.entry(output.to_owned()).or_default().insert(canary.to_owned());
        }
    }

    #[track_caller]
    fn assert_none(self) {
        let mut outputs = BTreeMap::<_, Vec<_>>::new();
        for (output, canaries) in self.0 {
            outputs.entry(canaries).or_default().push(output);
        }
        let lines = outputs.iter().map(|(canaries, outputs)| {
            format!("\n{} outputs, such as `{}`: {canaries:?}", outputs.len(), outputs[0])
        });
        assert!(outputs.is_empty(), "secrets leak:{}", String::from_iter(lines));
    }
}

fn assert_masked(inputs: &[Input], coverage: Coverage) {
    let mut leaks = Leaks::default();
    for input in inputs {
        assert_revealed(input, "");
        run_all(input, coverage, &mut leaks);
    }
    leaks.assert_none();
}

/// A token, a config, an error message and a record.
fn sample(damage: Damage) -> Vec<Planted> {
    let kinds = ["PLAIN password", "altered password", "quoted config", "config record"];
    plant(damage).into_iter().filter(|it| kinds.contains(&it.kind)).collect()
}

#[test]
fn a_sample_is_masked_in_every_format() {
    let planted = Vec::from_iter([Damage::None, Damage::LongLength].into_iter().flat_map(sample));
    assert_masked(&[capture(&planted)], Coverage::Formats);
}

#[test]
fn a_config_that_kafka_defines_as_public_is_shown() {
    let mut planted = sample(Damage::None).remove(1);
    let secret = str::from_utf8(&planted.canary.secret).unwrap();
    planted.frames = asked("AlterConfigs", 1, &altered("cleanup.policy", secret));
    let mut leaks = Leaks::default();
    run_each(&["show INPUT 2"], &capture(&[planted]), &mut leaks);
    assert_eq!(leaks.0.len(), 1);
}

#[test]
fn a_sample_is_masked_in_the_tui() {
    let mut leaks = Leaks::default();
    tui::browse(&sample(Damage::None)[0], &mut leaks);
    leaks.assert_none();
}

#[test]
#[ignore = "slow"]
fn a_capture_is_masked_with_every_option() {
    assert_masked(&[capture(&plant(Damage::None))], Coverage::Options);
}

#[test]
#[ignore = "slow"]
fn pastes_and_segments_are_masked_with_every_option() {
    let planted = plant(Damage::None);
    assert_masked(&[paste(&planted, NOTATIONS[0]), segment(&planted)], Coverage::Options);
}

#[test]
#[ignore = "slow"]
fn decrypted_secrets_and_their_keys_are_masked() {
    let planted = [plant(Damage::None), sample(Damage::LongLength)].concat();
    assert_masked(&[tls_capture(&planted)], Coverage::Formats);
}

#[test]
#[ignore = "slow"]
fn damaged_captures_are_masked() {
    let inputs = [capture(&plant_damaged()), snapped_capture(&plant(Damage::None))];
    assert_masked(&inputs, Coverage::Formats);
}

#[test]
#[ignore = "slow"]
fn damaged_segments_are_masked() {
    // A file is taken for a segment only if it starts with a valid batch.
    let damages = [Damage::None, Damage::LongLength, Damage::ShortLength];
    let mut planted = Vec::from_iter(damages.into_iter().flat_map(plant));
    planted.extend(plant(Damage::Cut).into_iter().filter(|it| it.kind == "config record"));
    assert_masked(&[segment(&planted)], Coverage::Formats);
}

#[test]
#[ignore = "slow"]
fn a_comparison_of_two_captures_is_masked() {
    let (mut input, mut leaks) = (capture(&plant(Damage::None)), Leaks::default());
    let other = capture(&plant_seeded(Damage::None, 99));
    input.args.extend_from_slice(&other.args);
    input.canaries.extend_from_slice(&other.canaries);
    run_each(&["diff INPUT --wide --only messages --show-secrets"], &input, &mut leaks);
    assert!(!std::mem::take(&mut leaks).0.is_empty());
    let masked = ["diff INPUT", "diff INPUT --wide --only messages", "diff INPUT --json"];
    run_each(&masked, &input, &mut leaks);
    leaks.assert_none();
}

const DECODE: [&str; 2] = ["decode INPUT --wide", "decode INPUT --json --tree"];

/// Only a short paste has rival readings.
#[test]
#[ignore = "slow"]
fn each_secret_is_masked_in_a_paste_of_its_own() {
    let mut leaks = Leaks::default();
    let planted = [plant(Damage::None), plant_damaged()].concat();
    for (planted, notation) in planted.into_iter().zip(NOTATIONS.into_iter().cycle()) {
        let input = paste(&[planted], notation);
        assert_revealed(&input, "");
        run_each(&DECODE, &input, &mut leaks);
    }
    leaks.assert_none();
}

#[test]
#[ignore = "slow"]
fn pasted_batches_records_and_tokens_are_masked() {
    let mut leaks = Leaks::default();
    for planted in plant(Damage::None) {
        for (bytes, options) in parts(&planted) {
            let input = pasted(bytes, slice::from_ref(&planted), NOTATIONS[0]);
            assert_revealed(&input, options);
            for line in DECODE {
                run_each(&[&format!("{line} {options}")], &input, &mut leaks);
            }
        }
    }
    leaks.assert_none();
}

/// What can be pasted without its message, and the options of `decode` for it.
fn parts(planted: &Planted) -> Vec<(&[u8], &'static str)> {
    const BATCH_HEADER_LEN: usize = 61;
    if planted.kind.starts_with("raw token") {
        let (_, frame) = planted.frames.last().unwrap();
        return vec![(frame, ""), (&frame[4..], "--as SaslToken")];
    }
    let Some(batch) = &planted.batch else {
        return Vec::new();
    };
    let (cut, record) = (&batch[..batch.len() - 3], &batch[BATCH_HEADER_LEN..]);
    if planted.is_compressed {
        return vec![(batch, ""), (cut, "")];
    }
    vec![(batch, ""), (cut, ""), (record, ""), (record, "--as Record")]
}

#[test]
#[ignore = "slow"]
fn each_secret_is_masked_in_the_tui() {
    let mut leaks = Leaks::default();
    let mut planted = [plant(Damage::None), sample(Damage::LongLength)].concat();
    // The TUI is moved to the bytes of the secret.
    planted.retain(|it| it.kind != "gzip connector");
    for planted in planted {
        tui::browse(&planted, &mut leaks);
    }
    leaks.assert_none();
}

#[test]
#[ignore = "slow"]
fn no_key_of_the_tui_shows_a_secret() {
    let mut leaks = Leaks::default();
    tui::press_every_key(&sample(Damage::None)[2], &mut leaks);
    tui::press_every_key(&sample(Damage::LongLength)[0], &mut leaks);
    leaks.assert_none();
}

#[test]
#[ignore = "slow"]
fn segments_and_tls_are_masked_in_a_terminal() {
    let (planted, mut leaks) = (sample(Damage::None), Leaks::default());
    tui::in_terminal(&segment(&planted), &mut leaks);
    tui::in_terminal(&tls_capture(&planted[..1]), &mut leaks);
    leaks.assert_none();
}
