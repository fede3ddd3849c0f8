//! A file is written completely or not at all, and never over a recording in another format.

use std::{
    fs::{self, File, Permissions},
    io::Write,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use crate::support::{program::Run, pty::Terminal};

/// A directory with `a.pcap`, `b.pcap`, `c.pcap.zst` and the log segments in `t-0`.
struct Dir(tempfile::TempDir);

impl Dir {
    fn new() -> Dir {
        let dir = Dir(tempfile::tempdir().unwrap());
        fs::create_dir(dir.at("t-0")).unwrap();
        for (from, to) in [
            ("samples/topics.pcap", "a.pcap"),
            ("samples/topics.pcap", "b.pcap"),
            ("samples/cluster.pcap.zst", "c.pcap.zst"),
        ] {
            fs::copy(from, dir.at(to)).unwrap();
        }
        let segment = zstd::decode_all(File::open(STORED_SEGMENT).unwrap()).unwrap();
        for name in [SEGMENT, "renamed"] {
            fs::write(dir.at(name), &segment).unwrap();
        }
        dir
    }

    fn at(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.at(name)).unwrap()
    }

    /// The path and content of every file.
    fn snapshot(&self) -> Vec<(PathBuf, Vec<u8>)> {
        let entries = walkdir::WalkDir::new(&self.0).sort_by_file_name();
        let paths = entries.into_iter().map(|it| it.unwrap().into_path());
        let files = paths.filter(|path| path.is_file());
        files.map(|it| (it.clone(), fs::read(it).unwrap())).collect()
    }

    /// Runs a shell command, without a terminal.
    fn run(&self, line: &str) -> Run {
        let script = format!("kafscope() {{ \"$BINARY\" \"$@\"; }}; {line}");
        let output = Command::new("sh")
            .args(["-c", &script])
            .env("BINARY", env!("CARGO_BIN_EXE_kafscope"))
            .current_dir(&self.0)
            .output()
            .unwrap();
        Run {
            stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
            stderr: String::from_utf8(output.stderr).unwrap(),
            status: output.status.code().unwrap(),
        }
    }

    fn assert_changes_nothing(&self, line: &str, status: i32, message: &str) {
        let before = self.snapshot();
        let run = self.run(line);
        assert_eq!(run.status, status, "{line}: {}", run.stderr);
        assert!(run.stderr.contains(message), "{line}: {}", run.stderr);
        assert!(self.snapshot() == before, "{line}");
    }
}

const STORED_SEGMENT: &str = "tests/data/segments/orders-0/00000000000000000000.log.zst";
const SEGMENT: &str = "t-0/00000000000000000000.log";

#[test]
fn another_format_does_not_replace_a_recording() {
    let dir = Dir::new();
    for (line, what) in [
        ("kafscope records --parquet *.pcap", "a packet capture"),
        ("kafscope records --parquet c.pcap.zst a.pcap", "a packet capture"),
        ("kafscope export --format json -o *.pcap", "a packet capture"),
        ("kafscope records --parquet t-0/*.log c.pcap.zst", "a log segment"),
        ("kafscope export --format pcap -o renamed a.pcap", "a log segment"),
    ] {
        dir.assert_changes_nothing(line, 2, &format!("it is {what}"));
    }
    for _ in 0..2 {
        assert_eq!(dir.run("kafscope records --parquet r c.pcap.zst").status, 0);
    }
}

#[test]
#[ignore = "slow"]
fn a_capture_replaces_a_capture_only_after_confirmation_or_with_force() {
    let dir = Dir::new();
    let original = dir.read("a.pcap");
    let line = format!("cd {} && kafscope export", dir.0.path().display());
    for (answer, status) in [("\r", 2), ("n\r", 2), ("y\r", 0)] {
        let mut terminal = Terminal::shell(&format!("{line} -o *.pcap 1"), 100, 10);
        terminal.wait_for("a.pcap is a packet capture; replace it?");
        terminal.send(answer);
        assert_eq!(terminal.end().exit_code(), status);
        assert_eq!(dir.read("a.pcap") == original, status != 0);
    }
    let forced = Terminal::shell(&format!("{line} --force -o *.pcap 1-2"), 100, 10);
    assert!(forced.end().success());
    assert_eq!(dir.run("kafscope list --json a.pcap").stdout.lines().count(), 2);
    let replaced = dir.read("a.pcap");
    let refused = dir.run("kafscope export -o *.pcap 1-3");
    assert!(refused.status == 2 && refused.stderr.contains("--force"), "{}", refused.stderr);
    let logged = Terminal::shell(&format!("{line} -o *.pcap 1-3 2>/dev/null"), 100, 10);
    assert_eq!(logged.end().exit_code(), 2);
    assert!(dir.read("a.pcap") == replaced);
    assert_eq!(dir.run("kafscope export --force -o *.pcap 1-3").status, 0);
    assert_eq!(dir.run("kafscope list --json a.pcap").stdout.lines().count(), 3);
}

#[test]
fn a_dash_is_standard_output() {
    let dir = Dir::new();
    let before = dir.snapshot();
    let json = dir.run("kafscope export a.pcap --format json -o -");
    assert_eq!(json.stdout, dir.run("kafscope export a.pcap --format json").stdout);
    assert!(dir.run("kafscope records c.pcap.zst --parquet -").stdout.starts_with("PAR1"));
    let unnamed = dir.run("kafscope export a.pcap -o -");
    assert!(unnamed.status == 2 && unnamed.stderr.contains("--format"), "{}", unnamed.stderr);
    assert!(dir.snapshot() == before);
}

#[test]
#[ignore = "slow"]
fn a_failed_export_leaves_the_old_file() {
    let dir = Dir::new();
    for name in ["old.csv", "old.pcap", "old.parquet"] {
        fs::write(dir.at(name), "old").unwrap();
    }
    for arguments in [
        "export c.pcap.zst -o old.csv",
        "export c.pcap.zst -o new.html",
        "export c.pcap.zst -o old.pcap",
        "records c.pcap.zst --parquet old.parquet",
    ] {
        let line = format!("export KAFSCOPE_MAX_SPOOL_BYTES=40K; kafscope {arguments}");
        dir.assert_changes_nothing(&line, 2, "was not written");
    }
    for numbers in ["99999", "1 99999"] {
        let line = format!("kafscope export a.pcap {numbers} -o old.csv");
        dir.assert_changes_nothing(&line, 1, "old.csv was not replaced");
    }
    let full_disk = "trap '' XFSZ; ulimit -f 1; kafscope export a.pcap -o old.csv";
    dir.assert_changes_nothing(full_disk, 2, "cannot write old.csv");
}

/// The file size limit ends the process with a signal in the middle of the output.
#[test]
fn a_killed_export_leaves_no_file() {
    let dir = Dir::new();
    let line = "ulimit -c 0; ulimit -f 1; kafscope export a.pcap -o a.json; kill -l $? >&2";
    dir.assert_changes_nothing(line, 0, "XFSZ");
}

#[test]
fn descriptors_and_pipes_are_written_not_replaced() {
    let dir = Dir::new();
    let export = "kafscope export a.pcap 1 --format csv --columns n -o";
    let rows = dir.run(&format!("{export} /dev/stdout")).stdout;
    assert_eq!(Vec::from_iter(rows.lines()), ["n", "1"]);
    for line in [
        format!("(echo before; {export} /dev/stdout; echo after) > all"),
        format!("echo before > all; {export} /dev/fd/3 3>> all; echo after >> all"),
        format!("mkfifo p; {export} p & (echo before; cat p; echo after) > all; test -p p"),
    ] {
        assert_eq!(dir.run(&line).status, 0, "{line}");
        assert_eq!(dir.read("all"), format!("before\n{rows}after\n").as_bytes());
    }
}

#[test]
#[ignore = "slow"]
fn a_replaced_file_keeps_its_mode() {
    let dir = Dir::new();
    let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
    let path = dir.at("own.txt");
    let export = "umask 022; kafscope export a.pcap --format json -o own.txt";
    assert_eq!((dir.run(export).status, mode(&path)), (0, 0o644));
    fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
    assert_eq!((dir.run(export).status, mode(&path)), (0, 0o600));

    let mut terminal = Terminal::start(&["samples/wrong-size.txt"], 200, 30);
    terminal.wait_for("DeleteGroupsRequest");
    terminal.send(&format!(":save {}\r", path.display()));
    terminal.wait_for("overwrite");
    terminal.send("y");
    terminal.wait_for("saved");
    assert!(dir.read("own.txt").starts_with(b"DeleteGroupsRequest"));
    assert_eq!(mode(&path), 0o600);
}

#[test]
fn no_command_appends_to_its_input() {
    let dir = Dir::new();
    fs::copy("samples/wrong-size.txt", dir.at("paste")).unwrap();
    for line in [
        "list a.pcap >> a.pcap",
        "a.pcap >> a.pcap",
        "show a.pcap 1 >> a.pcap",
        "stats . >> b.pcap",
        "check - < a.pcap >> a.pcap",
        "diff a.pcap b.pcap >> b.pcap",
        "decode paste >> paste",
        &format!("list t-0 >> {SEGMENT}"),
    ] {
        dir.assert_changes_nothing(&format!("kafscope {line}"), 2, "refusing to overwrite");
    }
    assert_eq!(dir.run("kafscope list . > report").status, 0);
}

#[test]
fn an_excerpt_needs_no_temporary_directory() {
    let dir = Dir::new();
    assert_eq!(dir.run("kafscope export a.pcap 3 -o usual.pcap").status, 0);
    let run = dir.run("TMPDIR=missing kafscope export a.pcap 3 -o excerpt.pcap");
    assert_eq!(run.status, 0, "{}", run.stderr);
    assert!(run.stderr.contains("its findings were not compared"), "{}", run.stderr);
    assert_eq!(dir.read("excerpt.pcap"), dir.read("usual.pcap"));
}

#[test]
fn errors_about_temporary_files_name_the_directory() {
    let dir = Dir::new();
    for arguments in ["list c.pcap.zst", "export a.pcap --redact -o r.pcap"] {
        let line = format!("export TMPDIR=missing; kafscope {arguments}");
        dir.assert_changes_nothing(&line, 2, "temporary file in missing");
        dir.assert_changes_nothing(&line, 2, "set TMPDIR");
    }
    let full = "trap '' XFSZ; ulimit -f 1; kafscope list c.pcap.zst";
    dir.assert_changes_nothing(full, 2, "set TMPDIR");
}

#[test]
#[ignore = "slow"]
fn a_verdict_survives_a_closed_pipe() {
    for (line, status) in [
        ("check samples/slow-consumer.pcap.zst", 1),
        ("check samples/malformed.pcap --json", 1),
        ("decode samples/wrong-size.txt --fail-on error", 1),
        ("diff samples/cluster.pcap.zst 18 20", 1),
        ("show samples/cluster.pcap.zst 1-50", 0),
    ] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
        let command = command.args(line.split(' ')).stderr(Stdio::null());
        let exit = command.stdout(writer).status().unwrap();
        assert_eq!(exit.code(), Some(status), "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn two_windows_keep_each_others_bookmarks() {
    let dir = Dir::new();
    let capture = dir.at("a.pcap");
    let mut windows = [(); 2].map(|()| Terminal::start(&[capture.to_str().unwrap()], 160, 30));
    for window in &windows {
        window.wait_for("CreateTopics");
    }
    for (idx, movement, note) in [(0, "", "one"), (1, "j", "two"), (0, "", "new")] {
        windows[idx].send(&format!("{movement}:bookmark {note}\r"));
        windows[idx].wait_for(&format!("note: {note}"));
    }
    let notes = || {
        let text = String::from_utf8(dir.read("a.pcap.bookmarks")).unwrap();
        let lines = text.lines().map(|line| serde_json::from_str(line).unwrap());
        Vec::from_iter(lines.map(|line: serde_json::Value| line["note"].clone()))
    };
    assert_eq!(notes(), ["new", "two"]);

    // A file that has become unreadable is not overwritten either.
    let file = File::options().append(true).open(dir.at("a.pcap.bookmarks"));
    file.unwrap().write_all(b"garbage\n").unwrap();
    let before = dir.read("a.pcap.bookmarks");
    windows[1].send("j:bookmark three\r");
    windows[1].wait_for("bookmarks are not saved");
    assert_eq!(dir.read("a.pcap.bookmarks"), before);
}
