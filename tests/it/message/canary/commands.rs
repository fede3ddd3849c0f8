//! Runs commands on an input, and searches all that they print or write.

use std::{collections::BTreeSet, fs, path::Path, process::Command};

use parquet::file::reader::{FileReader, SerializedFileReader};
use parquet::record::Field;

use super::Leaks;
use super::command_lines::{CommandLine, Coverage, INPUT, OUTPUT, command_lines};
use super::search::Search;
use super::ways_in::{Input, Way};
use crate::support::program::kafscope;

/// Runs every command that takes `input`.
pub(super) fn run_all(input: &Input, coverage: Coverage, leaks: &mut Leaks) {
    let search = Search::new(input.canaries.iter().chain(&input.keys));
    for line in command_lines(input.way, coverage) {
        let text = [line.command, line.operands, &line.format, &line.options].join(" ");
        let run = run(&text, input);
        leaks.note(search.find(&run.output), &format!("{}: {text}", input.name));
        // A refused option shows nothing, but each format has to be seen.
        if line.options.is_empty() {
            let expected = may_be_refused(&line, input);
            assert!(run.status < 2 || expected, "{}: {text}: {}", input.name, run.stderr);
        }
    }
}

fn may_be_refused(line: &CommandLine, input: &Input) -> bool {
    match (input.way, line.format.as_str()) {
        // They omit the records and messages that would be masked.
        (_, "--raw" | "--hex") => true,
        // They have no packets and no exchanges.
        (Way::Paste | Way::Segment, "--format pcap" | "--format csv" | "--format parquet") => true,
        _ => false,
    }
}

/// Runs each of the command `lines`, which must accept `input`.
pub(super) fn run_each(lines: &[&str], input: &Input, leaks: &mut Leaks) {
    let search = Search::new(&input.canaries);
    for line in lines {
        let run = run(line, input);
        leaks.note(search.find(&run.output), &format!("{}: {line}", input.name));
        assert!(run.status < 2, "{}: {line}: {}", input.name, run.stderr);
    }
}

/// Without this, an input that does not decode would pass.
pub(super) fn assert_revealed(input: &Input, options: &str) {
    let command = match input.way {
        Way::Capture | Way::Tls => "show INPUT --filter true",
        Way::Segment => "show INPUT 1-99",
        Way::Paste => "decode INPUT",
    };
    let run = run(&format!("{command} --wide --show-secrets {options}"), input);
    let search = Search::new(&input.canaries);
    let planted = BTreeSet::from_iter(input.canaries.iter().map(|it| it.name.as_str()));
    let missing = &planted - &search.find(&run.output);
    assert!(missing.is_empty(), "{} does not reveal {missing:?}: {}", input.name, run.stderr);
}

struct Run {
    status: i32,
    stderr: String,
    /// Standard output, standard error and every written file.
    output: Vec<u8>,
}

fn run(line: &str, input: &Input) -> Run {
    let dir = tempfile::tempdir().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
    for word in line.split_whitespace() {
        match word {
            INPUT => command.args(&input.args),
            OUTPUT => command.arg(dir.path().join("out")),
            _ => command.arg(word),
        };
    }
    let result = command.output().unwrap();
    let stderr = String::from_utf8(result.stderr).unwrap();
    let status = result.status.code().unwrap();
    assert!(status <= 2, "{}: {line}: {stderr}", input.name);
    let output = [result.stdout, stderr.clone().into_bytes(), written(dir.path())].concat();
    Run { status, stderr, output }
}

/// The bytes of each file in `dir`, and what those in a binary format decode to.
pub(super) fn written(dir: &Path) -> Vec<u8> {
    let mut content = Vec::new();
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        let bytes = fs::read(&path).unwrap();
        content.extend(&bytes);
        match bytes.first_chunk() {
            Some(b"PAR1") => content.extend(parquet_cells(&path)),
            Some(b"\xd4\xc3\xb2\xa1" | b"\x4d\x3c\xb2\xa1" | b"\n\r\r\n") => {
                let show = ["show", "-", "--filter", "true", "--json", "--show-secrets"];
                content.extend(kafscope(&show, &bytes).stdout.bytes());
            }
            _ => {}
        }
    }
    content
}

fn parquet_cells(path: &Path) -> Vec<u8> {
    let reader = SerializedFileReader::new(fs::File::open(path).unwrap()).unwrap();
    let rows = reader.get_row_iter(None).unwrap();
    rows.flat_map(|row| cell_bytes(&Field::Group(row.unwrap()))).collect()
}

fn cell_bytes(field: &Field) -> Vec<u8> {
    match field {
        Field::Bytes(bytes) => bytes.data().to_vec(),
        Field::Group(row) => row.get_column_iter().flat_map(|(_, it)| cell_bytes(it)).collect(),
        Field::ListInternal(list) => list.elements().iter().flat_map(cell_bytes).collect(),
        other => other.to_string().into_bytes(),
    }
}
