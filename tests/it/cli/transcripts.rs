//! Runs the commands in `tests/cli/*.trycmd`, the README and the manual, and compares their output.

use std::{fs, path::Path};

fn run(transcripts: &Path) {
    trycmd::TestCases::new().env("NO_COLOR", "1").env("LC_ALL", "C.UTF-8").case(transcripts);
}

#[test]
fn commands_match_their_transcripts() {
    run(Path::new("tests/cli/*.trycmd"));
}

/// The manual shows only what a user sees, with `...` for omitted lines. This adds what trycmd also
/// needs: the status of a `check` that warns or of a `diff`, and an empty line after the output.
fn transcript(example: &str) -> String {
    let (command, output) = example.split_once('\n').unwrap();
    let fails = command.starts_with("$ kafscope check ") && !output.contains("note [")
        || command.starts_with("$ kafscope diff ");
    let status = if fails { "? 1\n" } else { "" };
    format!("```console\n{command}\n{status}{output}\n```\n")
}

#[test]
fn the_examples_in_the_manual_show_real_output() {
    let dir = tempfile::tempdir().unwrap();
    for page in
        ["README.md", "docs/GUIDE.md", "docs/COMMANDS.md", "docs/FINDINGS.md", "docs/HEXTEXT.md"]
            .map(Path::new)
    {
        let text = fs::read_to_string(page).unwrap();
        assert!(!text.contains("[..]") && !text.contains("\n? "), "{page:?}");
        let blocks = text.split("```console\n").skip(1);
        let examples = blocks.map(|block| transcript(block.split_once("```").unwrap().0));
        let examples = String::from_iter(examples);
        assert!(!examples.is_empty(), "{page:?}");
        fs::write(dir.path().join(page.file_name().unwrap()), examples).unwrap();
    }
    run(&dir.path().join("*.md"));
    assert!(fs::read_to_string("README.md").unwrap().lines().count() <= 140);
}
