//! Runs the `kafscope` binary.

use std::{
    io::Write,
    process::{Command, Stdio},
};

use kafscope::internals::{
    model::Truncation,
    render::{Palette, Parts, message},
    tree::Tree,
};
use serde_json::Value as Json;

pub(crate) struct Run {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    pub(crate) status: i32,
}

/// Runs kafscope with `args` and `input` on standard input.
pub(crate) fn kafscope(args: &[&str], input: impl AsRef<[u8]>) -> Run {
    let mut child = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut stdin = child.stdin.take().unwrap();
    let input = input.as_ref().to_vec();
    // A program that does not read its input closes the pipe.
    let writer = std::thread::spawn(move || drop(stdin.write_all(&input)));
    let output = child.wait_with_output().unwrap();
    writer.join().unwrap();
    Run {
        stdout: String::from_utf8(output.stdout).unwrap(),
        stderr: String::from_utf8(output.stderr).unwrap(),
        status: output.status.code().expect("an exit status"),
    }
}

/// The JSON of the messages and structures that `decode` finds in `input`.
pub(crate) fn decoded_items(args: &[&str], input: impl AsRef<[u8]>) -> Vec<Json> {
    let run = kafscope(&[&["decode", "--json"], args].concat(), input);
    assert_ne!(run.status, 2, "{}", run.stderr);
    let lines = run.stdout.lines().map(|line| serde_json::from_str::<Json>(line).unwrap());
    lines.filter(|line| line["type"] == "message").collect()
}

/// A message as the program prints it, with all parts and no truncation.
pub(crate) fn text(tree: &Tree) -> String {
    let mut text = String::new();
    message(&mut text, tree, Parts::All, Truncation::Wide, Palette::Plain, |_| None).unwrap();
    text
}
