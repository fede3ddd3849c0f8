//! Exported HTML pages in headless Chromium. Without Chromium these tests are skipped, unless `CI`
//! is set, in which case they fail.
//!
//! Each page is opened as a local file, and its DOM is inspected after its script has run. Clicks
//! and key presses come from an injected script, in a copy without the content security policy.

use std::{
    env, fs,
    io::{self, Read, Write},
    path::Path,
    process::{Command, Stdio},
    time::{Duration, Instant},
};

use crate::export::{HOSTILE, export, request};

const TOPICS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");

/// How long Chromium may take to render a page.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The name of an installed Chromium executable.
fn chromium() -> Option<&'static str> {
    ["chromium", "chromium-browser", "google-chrome"]
        .into_iter()
        .find(|name| {
            let version = Command::new(name).arg("--version").output();
            version.is_ok_and(|version| version.status.success())
        })
}

/// Whether this process runs as root, judging by the owner of a directory that it created.
#[cfg(unix)]
fn is_root(own_dir: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    fs::metadata(own_dir).unwrap().uid() == 0
}

#[cfg(not(unix))]
fn is_root(_: &Path) -> bool {
    false
}

/// The DOM of `page` after loading it with the URL fragment `fragment`.
///
/// Without Chromium, panics if `CI` is set and otherwise returns `None`.
pub(crate) fn document(page: &str, fragment: &str) -> Option<String> {
    let Some(browser) = chromium() else {
        assert!(
            env::var_os("CI").is_none(),
            "Chromium is required when CI is set"
        );
        // The test harness would capture `eprintln!` and hide it, because the test passes.
        #[allow(
            clippy::explicit_write,
            reason = "the test harness captures `eprintln!`"
        )]
        writeln!(io::stderr(), "skipped: Chromium is not installed").unwrap();
        return None;
    };
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("page.html");
    fs::write(&path, page).unwrap();
    let mut child = Command::new(browser)
        .args([
            "--headless",
            "--disable-gpu",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--disable-quic",
        ])
        // Chromium refuses to run as root with its sandbox enabled.
        .args(is_root(dir.path()).then_some("--no-sandbox"))
        .args(["--disable-dev-shm-usage", "--virtual-time-budget=5000"])
        .arg(format!(
            "--user-data-dir={}",
            dir.path().join("profile").display()
        ))
        .args(["--window-size=1600,1000", "--dump-dom"])
        .arg(format!("file://{}{fragment}", path.display()))
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let mut stdout = child.stdout.take().unwrap();
    let reader = std::thread::spawn(move || {
        let mut text = String::new();
        stdout.read_to_string(&mut text).map(|_| text)
    });
    let start = Instant::now();
    while child.try_wait().unwrap().is_none() {
        if start.elapsed() > TIMEOUT {
            child.kill().unwrap();
            child.wait().unwrap();
            panic!("{browser} timed out");
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Some(reader.join().unwrap().unwrap())
}

/// Runs the script `harness` in `page`, with the content security policy removed, and returns the
/// observations that it stores in the body's `data-seen`. `None` without Chromium.
pub(crate) fn observations(page: &str, harness: &str) -> Option<Vec<String>> {
    let policy = page.find("<meta http-equiv").unwrap();
    let end = policy + page[policy..].find(">\n").unwrap();
    let page = format!("{}{}{harness}", &page[..policy], &page[end + 2..]);
    let document = document(&page, "")?;
    let observations = document
        .split("data-seen=\"")
        .nth(1)
        .expect("the harness script should have run");
    let observations = observations.split('"').next().unwrap();
    Some(observations.split(" | ").map(str::to_owned).collect())
}

/// The start tags of the selected elements.
pub(crate) fn selected_tags(document: &str) -> Vec<&str> {
    let tags = document
        .split('<')
        .map(|tag| tag.split('>').next().unwrap());
    tags.filter(|tag| {
        let class = tag.split("class=\"").nth(1);
        class.is_some_and(|class| {
            class
                .split('"')
                .next()
                .unwrap()
                .split(' ')
                .any(|c| c == "chosen")
        })
    })
    .collect()
}

#[test]
fn url_fragment_selects_a_field_and_its_bytes() {
    let page = export(&[TOPICS, "7", "--format", "html"], "");
    // A selection proves that the page's own policy allows its script to run.
    let Some(document) = document(&page, "#x7r-n11") else {
        return;
    };
    let selected = selected_tags(&document);
    let rows: Vec<_> = selected
        .iter()
        .filter(|tag| tag.starts_with("tr "))
        .collect();
    assert_eq!(rows.len(), 1, "{selected:?}");
    assert!(rows[0].contains("aria-selected=\"true\""));
    let runs: Vec<_> = selected
        .iter()
        .filter(|tag| tag.starts_with("a "))
        .collect();
    assert!(!runs.is_empty() && runs.iter().all(|run| run.contains("href=\"#x7r-n11\"")));
    assert!(document.contains("role=\"treegrid\""));
    assert!(document.contains("Copy hex"));
}

#[test]
fn hostile_names_are_displayed_but_not_executed() {
    let page = export(
        &["-", "--format", "html", "--wide"],
        request(HOSTILE.as_bytes()),
    );
    let Some(document) = document(&page, "") else {
        return;
    };
    assert!(document.contains("<title>DeleteTopics 0 request</title>"));
    assert!(!document.contains("pwned</title>"));
    assert_eq!(document.matches("<script").count(), 1);
    assert!(!document.contains(" onload="));
    // The name appears as readable text.
    assert!(document.contains("&lt;script&gt;document.title='pwned'&lt;/script&gt;"));
    assert!(document.contains("\\u{202e}"));
}

#[test]
fn clicks_and_keys_keep_tree_and_grid_selection_in_sync() {
    let page = export(&[TOPICS, "7", "--request", "--format", "html"], "");
    let harness = r##"
<script>
const seen = [];
const rows = () => [...document.querySelectorAll("tr.chosen")].map((row) => row.id).join();
const runs = () => [...document.querySelectorAll(".grid a.chosen")].map((run) => run.textContent).join(" ");
const note = (what) => seen.push(what + "=" + rows() + ":" + runs() + location.hash);
const press = (element, key) =>
  element.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
const row = (n) => document.getElementById("x7q-n" + n);
document.getElementById("x7q-b6").click();
note("byte");
row(3).querySelector(".value").click();
note("row");
row(3).focus();
press(row(3), "ArrowDown");
note("down");
press(document.activeElement, "ArrowLeft");
note("left");
press(document.activeElement, "ArrowLeft");
seen.push("folded=" + row(4).hidden + row(5).hidden + row(4).closest("table").querySelectorAll("tr[hidden]").length);
press(document.activeElement, "ArrowRight");
seen.push("opened=" + row(5).hidden);
row(3).dispatchEvent(new PointerEvent("pointerover", { bubbles: true }));
seen.push("hover=" + document.querySelectorAll(".grid .hover").length);
document.getElementById("x7q-b6").dispatchEvent(new PointerEvent("pointerover", { bubbles: true }));
seen.push("hover=" + [...document.querySelectorAll("tr.hover")].map((row) => row.id));
seen.push("status=" + document.querySelector(".status .path").textContent);
press(document.body, "Escape");
note("escape");
document.body.dataset.seen = seen.join(" | ");
</script>
"##;
    let Some(observations) = observations(&page, harness) else {
        return;
    };
    assert_eq!(
        observations,
        [
            "byte=x7q-n6:00 00 00 05#x7q-n6",
            "row=x7q-n3:00 13 00 04 00 00 00 05 00 08 63 6b 2d 61 64 6d 69 6e#x7q-n3",
            "down=x7q-n4:00 13#x7q-n4",
            "left=x7q-n3:00 13 00 04 00 00 00 05 00 08 63 6b 2d 61 64 6d 69 6e#x7q-n3",
            "folded=truetrue4",
            "opened=false",
            // Four header fields, the last spanning two rows, in both the hex and text columns.
            "hover=10",
            "hover=x7q-n6",
            "status=RequestHeader",
            "escape=:",
        ]
    );
}
