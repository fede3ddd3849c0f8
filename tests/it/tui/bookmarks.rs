//! Bookmark files keep pointing at the same exchanges when the numbering changes.
//!
//! Release 0.1.0 wrote the fixture's bookmarks, one on each of its exchanges. Every note is the
//! first packet of the exchange according to that release's `list --json`.

use std::{fs, path::PathBuf};

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};
use tempfile::TempDir;

use crate::support::{
    capture_builder::{SegmentKind, Traffic, lines},
    program::kafscope,
    pty::Terminal,
};

const CAPTURE: &[u8] = include_bytes!("../../compat/fixtures/faulty-peers.pcap");
const RELEASED: &str = include_str!("../../compat/fixtures/faulty-peers.pcap.bookmarks");

/// A copy of the capture with a bookmark file.
struct Files(TempDir);

impl Files {
    fn new(bookmarks: &str) -> Files {
        let files = Files(tempfile::tempdir().unwrap());
        fs::write(files.0.path().join("a.pcap"), CAPTURE).unwrap();
        fs::write(files.bookmarks(), bookmarks).unwrap();
        files
    }

    fn bookmarks(&self) -> PathBuf {
        self.0.path().join("a.pcap.bookmarks")
    }

    fn open(&self) -> Terminal {
        let capture = self.0.path().join("a.pcap");
        Terminal::start(&[capture.to_str().unwrap()], 200, 30)
    }

    /// Bookmarks the first exchange once `notice` is shown, and returns the saved lines.
    fn resave(&self, notice: &str, note: &str) -> Vec<Json> {
        let mut terminal = self.open();
        terminal.wait_for(notice);
        terminal.send(&format!(":bookmark {note}\r:q\r"));
        assert!(terminal.end().success());
        let text = fs::read_to_string(self.bookmarks()).unwrap();
        text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    }
}

/// A bookmark beyond the last exchange. Its notice shows that the search has ended.
const STRAY: &str = "{\"n\":99,\"note\":\"stray\"}\n";
const STRAY_NOTICE: &str = "bookmarks without a matching exchange: 1;";

#[test]
#[ignore = "slow"]
fn released_bookmarks_keep_their_exchanges() {
    let listed = lines(&kafscope(&["list", "--json", "-"], CAPTURE));
    let files = Files::new(&format!("{RELEASED}{STRAY}"));
    let saved = files.resave(STRAY_NOTICE, "new");
    assert_eq!(format!("{}\n", saved[0]), STRAY);
    for released in RELEASED.lines() {
        let released: Json = serde_json::from_str(released).unwrap();
        let note = released["note"].as_str().unwrap();
        // The release split one exchange in two, so their notes are joined.
        let has_note =
            |line: &&Json| line["note"].as_str().unwrap().split("; ").any(|part| part == note);
        let line = saved.iter().find(has_note).unwrap();
        assert_eq!(line["version"], 2);
        assert_ne!(line["n"], released["n"]);
        let exchange = listed.iter().find(|exchange| exchange["n"] == line["n"]).unwrap();
        let packets =
            ["request", "response"].map(|side| format!("packet {}", exchange[side]["packet"]));
        assert!(packets.contains(&note.to_owned()), "{line} {exchange}");
    }

    // In version 2, the position decides and the number does not.
    let renumbered = saved.iter().map(|line| {
        let mut line = line.clone();
        line["n"] = 99.into();
        format!("{line}\n")
    });
    let files = Files::new(&renumbered.collect::<String>());
    assert_eq!(files.resave(STRAY_NOTICE, "new"), saved);
}

#[test]
fn released_positions_still_find_their_exchanges() {
    let released = include_str!("../../compat/fixtures/cb30822/topics.pcap.bookmarks");
    let files = Files::new(&format!("{}{STRAY}", released.replace("\"n\":", "\"n\":1")));
    fs::copy("samples/topics.pcap", files.0.path().join("a.pcap")).unwrap();
    let saved = files.resave(STRAY_NOTICE, "new");
    for line in released.lines() {
        assert!(saved.contains(&serde_json::from_str(line).unwrap()), "{line}");
    }
}

/// Releases up to 0.5.0 listed redirected requests under the sidecar's address.
#[test]
fn positions_with_translated_addresses_find_their_exchanges() {
    let released = json!({
        "version": 2,
        "n": 30,
        "note": "redirected",
        "position": {
            "packet": 17,
            "time": 1798523747592617000_i64,
            "source": "10.244.9.9:50855",
            "destination": "127.0.0.1:15001",
            "seq": 499047534
        }
    });
    let files = Files::new(&format!("{released}\n{STRAY}"));
    let capture = "tests/data/captures/sidecar_redirect.pcap.zst";
    fs::copy(capture, files.0.path().join("a.pcap")).unwrap();
    let saved = files.resave(STRAY_NOTICE, "new");
    assert_eq!(saved.iter().find(|it| it["note"] == "redirected").unwrap()["n"], 3);
}

/// Releases up to 0.2.0 numbered a request last if a FIN and then a RST had cut it off.
#[test]
#[ignore = "slow"]
fn released_bookmarks_follow_a_request_that_a_reset_cut_off() {
    let mut traffic = Traffic::new();
    for connection in [1, 2, 2] {
        traffic.exchange(connection, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        if connection == 1 {
            let start = [0, 0, 1, 0, 0, 3, 0, 1, 0, 0, 0, 2, 0, 3, b'a', b'p', b'p', 0];
            traffic.send(1, Direction::Request, &start);
            traffic.close(1, Direction::Response, SegmentKind::Fin);
            traffic.close(1, Direction::Response, SegmentKind::Reset);
        }
        traffic.wait(3_000_000);
    }
    // The note is the released number, which the current one replaces.
    let resaved = |released: [Json; 2]| {
        let files = Files::new(&format!("{}\n{}\n{STRAY}", released[0], released[1]));
        fs::write(files.0.path().join("a.pcap"), traffic.file()).unwrap();
        let saved = files.resave(STRAY_NOTICE, "new");
        ["3", "4"].map(|note| saved.iter().find(|it| it["note"] == note).unwrap().clone())
    };
    let saved = resaved([3, 4].map(|n| json!({"n": n, "note": n.to_string()})));
    let listed = traffic.json(&["list"]);
    for (line, api) in saved.iter().zip(["ApiVersions", "Metadata"]) {
        let exchange = listed.iter().find(|it| it["n"] == line["n"]).unwrap();
        assert_eq!(exchange["api"], api, "{line}");
        assert_ne!(line["n"].to_string(), line["note"].as_str().unwrap());
    }
    let mut version_2 = saved.clone();
    (version_2[0]["n"], version_2[1]["n"]) = (3.into(), 4.into());
    assert_eq!(resaved(version_2), saved);
}

#[test]
fn opening_a_capture_does_not_rewrite_its_bookmarks() {
    let text = format!("{RELEASED}{STRAY}");
    let files = Files::new(&text);
    let mut terminal = files.open();
    terminal.wait_for(STRAY_NOTICE);
    terminal.send("]b");
    terminal.wait_for("note: packet");
    terminal.send("q");
    assert!(terminal.end().success());
    assert_eq!(fs::read_to_string(files.bookmarks()).unwrap(), text);
}

#[test]
fn unreadable_file_is_not_overwritten() {
    let text = "{\"version\":4,\"n\":1,\"note\":\"from a later release\"}\n";
    let files = Files::new(text);
    let mut terminal = files.open();
    terminal.wait_for("unsupported format version");
    terminal.wait_for("FindCoordinator");
    terminal.send(":bookmark new\r");
    terminal.wait_for("bookmarks are not saved");
    terminal.send("q");
    assert!(terminal.end().success());
    assert_eq!(fs::read_to_string(files.bookmarks()).unwrap(), text);
}
