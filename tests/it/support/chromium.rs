//! Observes HTML pages in headless Chromium.

use std::{
    env, fs,
    io::{self, Read, Write},
    path::Path,
    process::{Command, Stdio},
    time::{Duration, Instant},
};

/// How long Chromium may take to render a page.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The name of an installed Chromium executable.
fn chromium() -> Option<&'static str> {
    ["chromium", "chromium-browser", "google-chrome"].into_iter().find(|name| {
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
        assert!(env::var_os("CI").is_none(), "Chromium is required when CI is set");
        // The test harness would capture `eprintln!` and hide it, because the test passes.
        #[allow(clippy::explicit_write, reason = "the test harness captures `eprintln!`")]
        writeln!(io::stderr(), "skipped: Chromium is not installed").unwrap();
        return None;
    };
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("page.html");
    fs::write(&path, page).unwrap();
    let log = dir.path().join("stderr.txt");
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
        .arg(format!("--user-data-dir={}", dir.path().join("profile").display()))
        .args(["--window-size=1600,1000", "--dump-dom"])
        .arg(format!("file://{}{fragment}", path.display()))
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(fs::File::create(&log).unwrap())
        .spawn()
        .unwrap();
    let mut stdout = child.stdout.take().unwrap();
    let reader = std::thread::spawn(move || {
        let mut text = String::new();
        stdout.read_to_string(&mut text).map(|_| text)
    });
    let start = Instant::now();
    while child.try_wait().unwrap().is_none() && start.elapsed() < TIMEOUT {
        std::thread::sleep(Duration::from_millis(20));
    }
    child.kill().unwrap();
    let status = child.wait().unwrap();
    let log = fs::read_to_string(log).unwrap_or_default();
    assert!(status.success(), "{browser} ended with {status} after {:?}:\n{log}", start.elapsed());
    Some(reader.join().unwrap().unwrap())
}

/// Runs the script `harness` in `page`, with the content security policy removed, and returns the
/// observations that it stores in the body's `data-seen`. `None` without Chromium.
pub(crate) fn observations(page: &str, harness: &str) -> Option<Vec<String>> {
    let policy = page.find("<meta http-equiv").unwrap();
    let end = policy + page[policy..].find(">\n").unwrap();
    let page = format!("{}{}{harness}", &page[..policy], &page[end + 2..]);
    let document = document(&page, "")?;
    let observations =
        document.split("data-seen=\"").nth(1).expect("the harness script should have run");
    let observations = observations.split('"').next().unwrap();
    Some(observations.split(" | ").map(str::to_owned).collect())
}

/// The start tags of the selected elements.
pub(crate) fn selected_tags(document: &str) -> Vec<&str> {
    let tags = document.split('<').map(|tag| tag.split('>').next().unwrap());
    tags.filter(|tag| {
        let class = tag.split("class=\"").nth(1);
        class
            .is_some_and(|class| class.split('"').next().unwrap().split(' ').any(|c| c == "chosen"))
    })
    .collect()
}
