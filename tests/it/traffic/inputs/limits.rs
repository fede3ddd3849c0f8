//! Limits on invalid bytes and temporary files.

use std::{fs, io::Write, process::Command, thread};

use kafscope::internals::session::{Input, NoSummary, Options, Session};
use kafscope::{OpenOptions, Trace};

use super::{records, topics};
use crate::support::{batch_builder::Batch, program::Run};

const INVALID: &str = "KAFSCOPE_MAX_INVALID_BYTES";
const SPOOL: &str = "KAFSCOPE_MAX_SPOOL_BYTES";

/// Lists `bytes`, which are both the file `input` and standard input.
fn list(argument: &str, bytes: &[u8], env: &[(&str, &str)]) -> Run {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("input");
    fs::write(&path, bytes).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["list", "--json", argument])
        .current_dir(dir.path())
        .envs(env.iter().copied())
        .stdin(fs::File::open(path).unwrap())
        .output()
        .unwrap();
    Run {
        stdout: String::from_utf8(output.stdout).unwrap(),
        stderr: String::from_utf8(output.stderr).unwrap(),
        status: output.status.code().unwrap(),
    }
}

#[track_caller]
fn assert_refused(run: &Run, variable: &str) {
    assert_eq!(run.status, 2, "{}", run.stderr);
    assert!(run.stderr.contains(variable), "{}", run.stderr);
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn zstd(bytes: &[u8]) -> Vec<u8> {
    zstd::encode_all(bytes, 1).unwrap()
}

fn tls() -> Vec<u8> {
    fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/samples/tls.pcapng")).unwrap()
}

#[test]
#[ignore = "slow"]
fn decompression_bombs_are_refused_after_the_valid_part() {
    for (capture, n_exchanges) in [(topics(), 24), (tls(), 5)] {
        for (compress, filler) in [(gzip as fn(&[u8]) -> Vec<u8>, 0), (zstd, 0xa5)] {
            let bomb = [compress(&capture), compress(&vec![filler; 1 << 20]).repeat(1024)].concat();
            for argument in ["input", "-"] {
                let run = list(argument, &bomb, &[(INVALID, "256K")]);
                assert_eq!(run.stdout.lines().count(), n_exchanges);
                assert_refused(&run, INVALID);
            }
        }
    }
}

#[test]
fn damage_up_to_the_limit_is_skipped() {
    let capture = topics();
    let (front, back) = capture.split_at(records(&capture)[30]);
    let damaged = [front, &[0xff; 1024], back].concat();
    for argument in ["input", "-"] {
        let run = list(argument, &damaged, &[(INVALID, "1K")]);
        assert_eq!((run.status, run.stdout.lines().count()), (0, 24));
        assert_refused(&list(argument, &damaged, &[(INVALID, "1023")]), INVALID);
    }
}

#[test]
#[ignore = "slow"]
fn a_limit_fails_only_the_trace_that_exceeds_it() {
    let dir = tempfile::tempdir().unwrap();
    let (sound, truncated) = (dir.path().join("sound"), dir.path().join("truncated"));
    fs::write(&sound, topics()).unwrap();
    let zeros = zstd(&vec![0; 1 << 20]).repeat(65);
    fs::write(&truncated, [zstd(&topics()), zeros].concat()).unwrap();
    let open = |path| Trace::open([path], &OpenOptions::new());

    // A session exceeds the limit without anyone asking for the error.
    let session = Session::open(&[Input::named(&truncated)], Options::default()).unwrap();
    session.run(&mut NoSummary);
    assert_eq!(open(&sound).unwrap().exchanges().count(), 24);

    thread::scope(|scope| {
        let failing = scope.spawn(|| open(&truncated).unwrap_err().to_string());
        while !failing.is_finished() {
            assert_eq!(open(&sound).unwrap().exchanges().count(), 24);
        }
        let error = failing.join().unwrap();
        assert!(error.contains("truncated was not read completely"), "{error}");
    });
}

#[test]
fn the_default_limit_is_64_mib() {
    let capture = topics();
    let (front, back) = capture.split_at(records(&capture)[30]);
    let run = |mib| {
        let zeros = zstd(&vec![0; 1 << 20]).repeat(mib);
        list("input", &[zstd(front), zeros, zstd(back)].concat(), &[])
    };
    let within = run(64);
    assert_eq!((within.status, within.stdout.lines().count()), (0, 24));
    assert_refused(&run(65), INVALID);
}

#[test]
#[ignore = "slow"]
fn spooling_resumes_when_the_reader_catches_up() {
    let capture = topics();
    let mut record = capture[24..32].to_vec();
    record.extend([65_000_u32; 2].map(u32::to_le_bytes).concat());
    record.resize(16 + 65_000, 0);
    let large = [zstd(&capture[..24]), zstd(&record).repeat(2200), zstd(&capture[24..])].concat();
    let run = list("input", &large, &[]);
    assert_eq!((run.status, run.stdout.lines().count()), (0, 24));
}

#[test]
fn the_spool_limit_covers_compressed_piped_and_decrypted_data() {
    let capture = topics();
    let (full, half) = (capture.len().to_string(), (capture.len() / 2).to_string());
    for (argument, bytes) in [("input", gzip(&capture)), ("-", capture.clone())] {
        assert_eq!(list(argument, &bytes, &[(SPOOL, &full)]).status, 0);
        let run = list(argument, &bytes, &[(SPOOL, &half)]);
        assert!((1..24).contains(&run.stdout.lines().count()));
        assert_refused(&run, SPOOL);
    }
    assert_eq!(list("input", &capture, &[(SPOOL, "1")]).status, 0);
    let run = list("input", &tls(), &[(SPOOL, "400")]);
    assert!(run.stdout.contains("ApiVersions"));
    assert_refused(&run, SPOOL);
}

#[test]
fn a_compressed_segment_may_be_preallocated_but_not_endless() {
    let batch = Batch::new(0, 0).record(0, None, Some(b"value"), &[]).bytes();
    let run = |filler: u8, mib: usize| {
        let tail = zstd(&vec![filler; 1 << 20]).repeat(mib);
        let run = list("input", &[zstd(&batch), tail].concat(), &[(INVALID, "1M")]);
        assert_eq!(run.stdout.lines().count(), 1, "{}", run.stderr);
        run
    };
    assert_eq!(run(0, 4).status, 0);
    assert_refused(&run(0xa5, 4), INVALID);
    assert_refused(&run(0, 3000), INVALID);
}

#[test]
fn an_invalid_override_is_an_error() {
    for variable in [INVALID, SPOOL] {
        assert_refused(&list("-", &topics(), &[(variable, "lots")]), variable);
    }
}
