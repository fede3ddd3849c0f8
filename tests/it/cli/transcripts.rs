//! Runs the commands in `tests/cli/*.trycmd`, the README and the manual, and compares their output.

use std::{
    env, fs,
    path::{Path, PathBuf},
};

fn run(transcripts: &Path) {
    let directory = Path::new(env!("CARGO_BIN_EXE_kafscope")).parent().unwrap();
    trycmd::TestCases::new()
        .register_bin("sh", Path::new("/bin/sh"))
        .env("PATH", format!("{}:{}", directory.display(), env::var("PATH").unwrap()))
        .env("NO_COLOR", "1")
        .env("LC_ALL", "C.UTF-8")
        .case(transcripts);
}

#[test]
fn commands_match_their_transcripts() {
    run(Path::new("tests/cli/*.trycmd"));
}

/// The manual shows only what a user sees, with `...` for omitted lines. This adds what trycmd also
/// needs: a shell for pipes, the exit status, and an empty line after the output.
fn transcript(example: &str) -> String {
    let (command, output) = example.strip_prefix("$ ").unwrap().split_once('\n').unwrap();
    let finds_something = command.starts_with("kafscope check ") && !output.contains("note [")
        || command.starts_with("kafscope diff ");
    let status = if output.starts_with("kafscope: --filter") { 2 } else { finds_something.into() };
    let quoted = command.replace('\'', r"'\''");
    format!("```console\n$ sh -c '{quoted}'\n? {status}\n{output}\n```\n")
}

#[test]
fn the_examples_in_the_manual_show_real_output() {
    let dir = tempfile::tempdir().unwrap();
    let manual = fs::read_dir("docs").unwrap().map(|entry| entry.unwrap().path());
    let mut n_examples = 0;
    for page in manual.filter(|path| path.is_file()).chain([PathBuf::from("README.md")]) {
        let text = fs::read_to_string(&page).unwrap();
        assert!(!text.contains("[..]") && !text.contains("\n? "), "{page:?}");
        let blocks = text.split("```console\n").skip(1);
        let examples = Vec::from_iter(blocks.map(|it| transcript(it.split_once("```").unwrap().0)));
        n_examples += examples.len();
        fs::write(dir.path().join(page.file_name().unwrap()), examples.concat()).unwrap();
    }
    assert!(n_examples > 30, "{n_examples}");
    run(&dir.path().join("*.md"));
    assert!(fs::read_to_string("README.md").unwrap().lines().count() <= 140);
}
