//! No writer replaces one of its inputs.

use std::{
    fs::{self, File},
    os::unix::fs::symlink,
    process::Command,
};

#[test]
fn an_output_that_is_an_input_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let at = |name: &str| dir.path().join(name);
    for name in ["in", "site"] {
        fs::create_dir(at(name)).unwrap();
    }
    fs::copy("samples/topics.pcap", at("in/t.pcap")).unwrap();
    fs::copy("samples/wrong-size.txt", at("dump.md")).unwrap();
    fs::copy(
        "src/protocol/schema/messages/HeartbeatRequest.json",
        at("site/HeartbeatRequest.json"),
    )
    .unwrap();
    fs::write(at("keys"), format!("CLIENT_RANDOM {:064} {:096}\n", 1, 2)).unwrap();
    symlink(at("in/t.pcap"), at("soft.pcap")).unwrap();
    fs::hard_link(at("in/t.pcap"), at("hard.pcap")).unwrap();
    let contents = || {
        ["in/t.pcap", "hard.pcap", "dump.md", "keys", "site/HeartbeatRequest.json"]
            .map(|name| fs::read(at(name)).unwrap())
    };
    let run = |line: &str| {
        Command::new(env!("CARGO_BIN_EXE_kafscope"))
            .current_dir(dir.path())
            .args(line.split(' '))
            .stdin(File::open(at("in/t.pcap")).unwrap())
            .output()
            .unwrap()
    };
    let before = contents();
    for line in [
        "export in/t.pcap 1 -o in/../in/t.pcap",
        "export in/t.pcap 1 -o soft.pcap",
        "export soft.pcap 1 -o hard.pcap",
        "export in 1 -o in/t.pcap --format csv",
        "export in/*.pcap -o soft.pcap --redact",
        "export - -o in/t.pcap",
        "export dump.md -o dump.md",
        "export in --keylog keys --format json -o keys",
        "export in --topic-ids keys --format json -o keys",
        "export in --schemas site -o site/HeartbeatRequest.json",
        "site site --schemas site",
    ] {
        let output = run(line);
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{line}");
        assert!(stderr.contains("refusing to overwrite"), "{line}: {stderr}");
        assert!(contents() == before, "{line}");
    }
    assert!(run("export in 1 -o dump.md").status.success());
}

#[test]
fn the_tui_does_not_save_over_its_input() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("dump.txt");
    fs::copy("samples/wrong-size.txt", &path).unwrap();
    let name = path.to_str().unwrap();
    let mut terminal = crate::support::pty::Terminal::start(&[name], 160, 30);
    terminal.wait_for("DeleteGroupsRequest");
    terminal.send(&format!(":save {name}\r"));
    terminal.wait_for("refusing to overwrite");
    assert_eq!(fs::read(&path).unwrap(), fs::read("samples/wrong-size.txt").unwrap());
}
