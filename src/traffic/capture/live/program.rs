//! What is specific to dumpcap and tcpdump: their arguments, their messages, and the fixes for their
//! failures.

use std::path::{Path, PathBuf};
use std::{env, fs, io, time::Duration};

use crate::platform::is_root;

/// The kernel's capture buffer. tcpdump's immediate mode gives every packet a slot of the maximum
/// size, so the default of 2 MiB holds only a few.
const BUFFER_MIB: u32 = 64;

pub(super) const NOT_INSTALLED: &str = if cfg!(windows) {
    "--interface needs dumpcap, which is neither on PATH nor in %ProgramFiles%\\Wireshark; install \
     Wireshark with Npcap"
} else {
    "--interface needs dumpcap or tcpdump, and neither is on PATH; install one: sudo apt install \
     tcpdump (Debian, Ubuntu), sudo dnf install tcpdump (Fedora, RHEL) or apk add tcpdump (Alpine)"
};

/// An installed capture program.
#[derive(Clone, Debug)]
pub(super) struct Program {
    pub(super) name: &'static str,
    pub(super) path: PathBuf,
}

/// Why a program did not start capturing, with the fix if one is known.
#[derive(Debug)]
pub(super) enum StartError {
    /// Another program may have the permission.
    Denied(String),
    Other(String),
}

impl Program {
    /// The programs on `PATH` or where Wireshark's installer for Windows puts them, in order of
    /// preference.
    pub(super) fn installed() -> impl Iterator<Item = Program> {
        let search_path = env::var_os("PATH").unwrap_or_default();
        let wireshark = env::var_os("ProgramFiles").map(|it| Path::new(&it).join("Wireshark"));
        let directories = env::split_paths(&search_path).chain(wireshark);
        let directories = Vec::from_iter(directories.flat_map(std::path::absolute));
        ["dumpcap", "tcpdump"].into_iter().filter_map(move |name| {
            let file = format!("{name}{}", env::consts::EXE_SUFFIX);
            let mut paths = directories.iter().map(|it| it.join(&file));
            let path = paths.find(|it| it.is_file())?;
            Some(Program { name, path })
        })
    }

    /// Whether SIGUSR1 makes the program print its statistics. dumpcap prints them only at the end.
    pub(super) fn reports_on_request(&self) -> bool {
        self.name == "tcpdump"
    }

    /// How long the kernel may hold a packet back. dumpcap discards such packets when it is ended,
    /// and its packet buffer timeout is 250 ms. tcpdump runs in immediate mode.
    pub(super) fn delivery_time(&self) -> Duration {
        match self.name {
            "dumpcap" => Duration::from_millis(300),
            _ => Duration::ZERO,
        }
    }

    /// The arguments that write each packet to standard output as soon as it is captured.
    pub(super) fn arguments(&self, interface: &str, filter: &str) -> Vec<String> {
        let (mib, kib) = (BUFFER_MIB.to_string(), (BUFFER_MIB << 10).to_string());
        let specific: &[&str] = match self.name {
            "dumpcap" => &["-q", "-B", &mib, "-f", filter],
            _ => &["-U", "--immediate-mode", "-B", &kib, filter],
        };
        let all = ["-i", interface, "-w", "-"].into_iter();
        let all = all.chain(specific.iter().copied());
        all.map(str::to_owned).collect()
    }

    /// Explains why the program could not be executed.
    pub(super) fn explain_spawn(&self, error: &io::Error) -> StartError {
        let path = self.path.display();
        match (error.kind(), self.name) {
            (io::ErrorKind::PermissionDenied, _) if is_root() => {
                StartError::Denied(format!("cannot run {path}: {error}; {CONTAINER_FIX}"))
            }
            (io::ErrorKind::PermissionDenied, "dumpcap") if cfg!(unix) => {
                StartError::Denied(format!(
                    "no permission to run {path}; run kafscope with sudo, or run sudo usermod -aG \
                 wireshark $USER and log in again"
                ))
            }
            _ => StartError::Other(format!("cannot run {path}: {error}")),
        }
    }

    /// Explains why the program ended without output, given what it printed.
    pub(super) fn explain_exit(&self, interface: &str, message: &str) -> StartError {
        let lower = message.to_lowercase();
        let mentions = |phrases: &[&str]| phrases.iter().any(|phrase| lower.contains(phrase));
        let name = self.name;
        if mentions(&["no such device", "no device named", "no interface with"]) {
            let names = match interfaces().as_slice() {
                _ if cfg!(windows) => "use a name such as Ethernet, or a number; ".to_owned(),
                [] => String::new(),
                names => format!("use {} or any; ", names.join(", ")),
            };
            StartError::Other(format!(
                "there is no interface {interface}; {names}{name} -D lists the interfaces"
            ))
        } else if mentions(&["is not up"]) {
            StartError::Other(format!(
                "interface {interface} is down; run sudo ip link set {interface} up"
            ))
        } else if mentions(&["capture filter", "syntax error", "can't parse filter"]) {
            StartError::Other(format!(
                "{name} rejects the capture filter (see man pcap-filter): {message}"
            ))
        } else if mentions(&["permission", "not permitted"]) {
            StartError::Denied(format!(
                "{name} has no permission to capture on {interface}; {}",
                self.permission_fix()
            ))
        } else {
            StartError::Other(format!("{name} cannot capture on {interface}: {message}"))
        }
    }

    fn permission_fix(&self) -> String {
        if cfg!(windows) {
            return "run kafscope as an administrator".to_owned();
        }
        if !cfg!(target_os = "linux") {
            return "run kafscope with sudo, or give your user access to /dev/bpf*".to_owned();
        }
        // setcap refuses symbolic links.
        let path = self.path.canonicalize();
        let path = path.as_deref().unwrap_or(&self.path).display();
        let setcap = format!("sudo setcap cap_net_raw,cap_net_admin=eip {path}");
        if is_root() {
            format!("{CONTAINER_FIX}; elsewhere, run {setcap}")
        } else {
            format!("run kafscope with sudo, or allow every user to capture: {setcap}")
        }
    }
}

const CONTAINER_FIX: &str = "a container needs --cap-add NET_RAW --cap-add NET_ADMIN";

/// The names of the network interfaces, if the system lists them and there are only a few.
fn interfaces() -> Vec<String> {
    const MAX_LISTED: usize = 16;
    let entries = fs::read_dir(Path::new("/sys/class/net")).into_iter();
    let entries = entries.flatten().flatten().filter(|it| it.path().is_dir());
    let mut names: Vec<String> = entries.flat_map(|it| it.file_name().into_string()).collect();
    names.sort();
    if names.len() > MAX_LISTED {
        names.clear();
    }
    names
}

/// The capture filter for servers on `ports`. Kafka is recognised on any port, so the default omits
/// only SSH, which would feed the screen's own updates back into the capture.
pub(super) fn capture_filter(ports: &[u16]) -> String {
    let terms: Vec<String> = ports.iter().map(|it| format!("tcp port {it}")).collect();
    if terms.is_empty() { "tcp and not port 22".to_owned() } else { terms.join(" or ") }
}

/// A line of a program's standard error.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum LogLine<'a> {
    /// The number of packets dropped since the start.
    Dropped(u64),
    /// The program has opened the interface.
    Started,
    /// Progress or other statistics.
    Routine,
    Message(&'a str),
}

impl LogLine<'_> {
    pub(super) fn parse(line: &str) -> LogLine<'_> {
        const ROUTINE: [&str; 7] = [
            "Capturing on ",
            "Packets captured: ",
            "data link type ",
            "dropped privs to ",
            " captured",
            " received by filter",
            " dropped by interface",
        ];
        let line = line.trim();
        let prefixes = ["dumpcap: ", "tcpdump: "];
        let text = prefixes.iter().find_map(|it| line.strip_prefix(it));
        let text = text.unwrap_or(line);
        let is_routine = |phrase: &&str| {
            if phrase.starts_with(' ') { text.ends_with(phrase) } else { text.starts_with(phrase) }
        };
        if text.starts_with("File: ") || text.starts_with("listening on ") {
            return LogLine::Started;
        }
        match dropped(text) {
            Some(n_dropped) => LogLine::Dropped(n_dropped),
            None if text.is_empty() || ROUTINE.iter().any(is_routine) => LogLine::Routine,
            None => LogLine::Message(text),
        }
    }
}

/// Reads `3 packets dropped by kernel` or `Packets received/dropped on interface 'lo': 5/3 (…)`.
fn dropped(text: &str) -> Option<u64> {
    let digits = match text.strip_prefix("Packets received/dropped on interface ") {
        Some(rest) => {
            let (_, counts) = rest.rsplit_once("': ")?;
            counts.split(['/', ' ']).nth(1)?
        }
        None => text.split_once(" dropped by kernel")?.0.rsplit(' ').nth(1)?,
    };
    digits.parse().ok()
}
