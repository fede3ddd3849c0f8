//! The ways of saving packets: their menu, their flags for `:save`, and how each is written.

use std::{
    io,
    path::Path,
    sync::{Arc, OnceLock},
};

use crate::analysis::check::{
    Differences,
    excerpt::{ExchangePackets, Packets, Payloads, excerpt_of, findings, identity},
    kinds, redact_capture,
};
use crate::message::tree::Secrecy;
use crate::protocol::event::counted;
use crate::source::session::{Changes, Session, WriteOptions, write_all_packets};
use crate::traffic::capture::Format;

/// The menu's key for saving the open message instead.
pub(crate) const MESSAGE_KEY: char = 'm';

const MENU: [(char, CaptureScope, bool); 7] = [
    ('f', CaptureScope::Finding, true),
    ('o', CaptureScope::Finding, false),
    ('r', CaptureScope::Listed, true),
    ('s', CaptureScope::Selected, true),
    ('R', CaptureScope::All, true),
    ('l', CaptureScope::Listed, false),
    ('a', CaptureScope::All, false),
];

/// Which traffic to save.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum CaptureScope {
    #[default]
    All,
    Listed,
    Selected,
    /// As much as `check` needs to report a finding.
    Finding,
}

/// A way of saving packets. The default loses nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CaptureChoice {
    pub(crate) scope: CaptureScope,
    pub(crate) is_redacted: bool,
}

/// The state of the exchange list.
pub(crate) struct ListedExchanges {
    /// Their indexes; `None` for all.
    pub(crate) members: Option<Arc<Vec<u32>>>,
    pub(crate) total: usize,
    pub(crate) selected: Option<usize>,
    /// Whether the filter has finished.
    pub(crate) is_complete: bool,
    /// The row id of the finding that is selected, or whose evidence is listed.
    pub(crate) finding: Option<String>,
    /// Whether the screens show secrets.
    pub(crate) secrecy: Secrecy,
}

/// The packets of a save in progress.
#[derive(Clone, Debug)]
pub(super) struct CaptureContent {
    pub(super) choice: CaptureChoice,
    format: Format,
    secrecy: Secrecy,
    /// The indexes of the exchanges; `None` for all.
    members: Option<Arc<Vec<u32>>>,
    /// The row id of the finding to save.
    finding: Option<String>,
    /// Set by the worker thread if the findings of the file differ from the original's.
    caveat: Arc<OnceLock<String>>,
    /// Set by the worker thread unless the file is redacted or has all packets.
    changes: Arc<OnceLock<Changes>>,
    /// The comments of the input, which no saved capture has.
    n_comments: Arc<OnceLock<u64>>,
}

/// The keys and labels of the menu.
pub(crate) fn save_menu(listed: &ListedExchanges) -> Vec<(char, String)> {
    let is_filtered = listed.len() < listed.total;
    let rows = MENU.into_iter().filter_map(|(key, scope, is_redacted)| {
        let is_repeated = scope == CaptureScope::All && is_redacted && !is_filtered;
        let label = CaptureChoice { scope, is_redacted }.describe(listed);
        let is_possible = scope != CaptureScope::Finding || listed.finding.is_some();
        (is_possible && !is_repeated).then_some((key, label))
    });
    rows.collect()
}

/// Splits the flags, if there are any, from the file name in the arguments of `:save`.
pub(crate) fn parse_flags(mut rest: &str) -> Result<(Option<CaptureChoice>, &str), String> {
    let mut choice: Option<CaptureChoice> = None;
    while rest.starts_with("--") {
        let (flag, after) = rest.split_once(' ').unwrap_or((rest, ""));
        let choice = choice.get_or_insert_default();
        match flag {
            "--listed" => choice.scope = CaptureScope::Listed,
            "--selected" => choice.scope = CaptureScope::Selected,
            "--finding" => choice.scope = CaptureScope::Finding,
            "--redact" => choice.is_redacted = true,
            _ => {
                return Err(format!("{flag} is not --listed, --selected, --finding or --redact"));
            }
        }
        rest = after.trim_start();
    }
    // A flag after the name must not result in a file with more content than was asked for.
    if rest.contains(" --") {
        Err("flags must come before the file name".to_owned())
    } else {
        Ok((choice, rest))
    }
}

/// Whether the file name has the extension of a capture.
pub(crate) fn is_capture_name(name: &str) -> bool {
    Format::of_name(Path::new(name)).is_some()
}

impl ListedExchanges {
    fn len(&self) -> usize {
        self.members.as_ref().map_or(self.total, |it| it.len())
    }
}

impl CaptureChoice {
    pub(crate) fn for_key(key: char) -> Option<CaptureChoice> {
        let (_, scope, is_redacted) = MENU.into_iter().find(|row| row.0 == key)?;
        Some(CaptureChoice { scope, is_redacted })
    }

    pub(crate) fn describe(self, listed: &ListedExchanges) -> String {
        let exchanges = match (self.scope, listed.len()) {
            (CaptureScope::All, _) if !self.is_redacted => return "all packets".to_owned(),
            (CaptureScope::All, _) => "all exchanges".to_owned(),
            (CaptureScope::Selected, _) => "the selected exchange".to_owned(),
            (CaptureScope::Finding, _) => "this finding".to_owned(),
            (CaptureScope::Listed, 1) => "the listed exchange".to_owned(),
            (CaptureScope::Listed, n) => format!("the {n} listed exchanges"),
        };
        if self.is_redacted {
            format!("redacted: {exchanges}")
        } else if listed.secrecy == Secrecy::Hide {
            format!("packets with secrets masked: {exchanges}")
        } else {
            format!("original packets: {exchanges}")
        }
    }

    pub(crate) fn default_name(self) -> &'static str {
        match (self.scope, self.is_redacted) {
            (_, true) => "redacted.pcap",
            (CaptureScope::All, false) => "kafka.pcap",
            (_, false) => "excerpt.pcap",
        }
    }

    /// What to know before sharing the file.
    fn caveat(self, secrecy: Secrecy) -> &'static str {
        if self.is_redacted {
            "without record data and secrets; names and addresses remain"
        } else if self.scope != CaptureScope::All && secrecy == Secrecy::Hide {
            "with secrets masked; any record data remains"
        } else {
            "with any record data and credentials in the packets"
        }
    }

    /// The file to write for a typed `name`, which may be empty or lack the extension.
    pub(super) fn file_name(self, name: &str) -> String {
        match Path::new(name).extension() {
            _ if name.is_empty() || name.ends_with(std::path::is_separator) => {
                format!("{name}{}", self.default_name())
            }
            None => format!("{name}.pcap"),
            Some(_) => name.to_owned(),
        }
    }
}

impl CaptureContent {
    pub(super) fn new(
        choice: CaptureChoice,
        listed: &ListedExchanges,
        name: &str,
    ) -> Result<CaptureContent, &'static str> {
        let format =
            Format::of_name(Path::new(name)).ok_or("the file name must end in .pcap or .pcapng")?;
        let members = match choice.scope {
            CaptureScope::Finding if listed.finding.is_none() => {
                return Err("no finding is selected");
            }
            CaptureScope::All | CaptureScope::Finding => None,
            CaptureScope::Listed if !listed.is_complete => {
                return Err("the filter is still running; try again when it has finished");
            }
            CaptureScope::Listed if listed.len() == 0 => return Err("no exchanges are listed"),
            CaptureScope::Listed => listed.members.clone(),
            CaptureScope::Selected => {
                let idx = listed.selected.and_then(|idx| u32::try_from(idx).ok());
                Some(Arc::new(vec![idx.ok_or("no exchange is selected")?]))
            }
        };
        Ok(CaptureContent {
            choice,
            format,
            secrecy: listed.secrecy,
            members,
            finding: listed.finding.clone().filter(|_| choice.scope == CaptureScope::Finding),
            caveat: Arc::default(),
            changes: Arc::default(),
            n_comments: Arc::default(),
        })
    }

    /// What to know before sharing the file, once it has been written.
    pub(super) fn caveat(&self) -> String {
        let caveat = self.caveat.get().map_or(self.choice.caveat(self.secrecy), String::as_str);
        let changes = self.changes.get().copied().unwrap_or_default();
        let counts = [
            (changes.n_compressed, "compressed batch", "masked"),
            (changes.n_malformed, "malformed message", "masked"),
            (changes.n_masked_bytes, "byte", "masked"),
            (changes.n_omitted_packets as usize, "packet", "omitted"),
            (self.n_comments.get().map_or(0, |&n| n as usize), "comment", "omitted"),
        ];
        let occurred = counts.into_iter().filter(|&(n, ..)| n > 0);
        let texts =
            Vec::from_iter(occurred.map(|(n, noun, what)| format!("{} {what}", counted(n, noun))));
        if texts.is_empty() {
            caveat.to_owned()
        } else {
            format!("{caveat} ({})", texts.join(", "))
        }
    }

    /// Writes the packets as `export` does. The output is incomplete once `stop` returns true.
    pub(super) fn write(
        &self,
        session: Option<&Session>,
        out: impl io::Write,
        stop: &dyn Fn() -> bool,
    ) -> io::Result<()> {
        let session = session.ok_or_else(|| io::Error::other("the input has no packets"))?;
        // The packets are read several times.
        let _hold = session.hold();
        self.n_comments.get_or_init(|| session.capture().n_comments());
        let format = self.format;
        let options = WriteOptions { format, stop };
        if self.choice == CaptureChoice::default() {
            return write_all_packets(session, out, options);
        }
        let capture = session.capture();
        if capture.is_following() && capture.names().nth(1).is_some() {
            // Their packet numbers depend on timing, so a second reader may select other packets.
            return Err(io::Error::other(
                "several files are being followed; save all packets, or use kafscope export",
            ));
        }
        if !session.is_numbering_final() {
            return Err(io::Error::other("the capture is still being indexed"));
        }
        self.write_excerpt(session, out, options)
    }

    fn write_excerpt(
        &self,
        session: &Session,
        out: impl io::Write,
        options: WriteOptions<'_>,
    ) -> io::Result<()> {
        if let Some(id) = &self.finding {
            return self.write_finding(session, id, out, options);
        }
        let numbers: Vec<usize> = match &self.members {
            Some(members) => members.iter().map(|&idx| idx as usize + 1).collect(),
            None => session.index().numbers().collect(),
        };
        if self.choice.is_redacted {
            let numbers = self.members.is_some().then_some(numbers.as_slice());
            let (copy, differences) = redact_capture(session, numbers, options)?;
            self.note(&differences);
            return copy.write_to(out);
        }
        let packets = ExchangePackets::new(session, &numbers, options);
        let (changes, differences) = packets.write(out, self.secrecy, options.stop)?;
        match differences {
            Ok(differences) => self.note(&differences),
            Err(_) => {
                let caveat = self.choice.caveat(self.secrecy);
                self.caveat.get_or_init(|| format!("{caveat}; its findings could not be compared"));
            }
        }
        self.changes.get_or_init(|| changes);
        Ok(())
    }

    /// Fails, with the reason, if the file would not show the finding.
    fn write_finding(
        &self,
        session: &Session,
        id: &str,
        out: impl io::Write,
        options: WriteOptions<'_>,
    ) -> io::Result<()> {
        let all = findings(session);
        let entry = all.iter().find(|entry| identity(entry) == id);
        let entry = entry.ok_or_else(|| {
            io::Error::other("the whole capture, as it is now, does not have this finding")
        })?;
        let payloads = if self.choice.is_redacted {
            Payloads::Redacted
        } else {
            Payloads::Original(self.secrecy)
        };
        let excerpt = excerpt_of(session, &all, entry, payloads, options)?;
        let kind = entry.kind();
        if let Some(loss) = excerpt.loss {
            return Err(io::Error::other(format!("{kind} would be lost: {loss}")));
        }
        if excerpt.is_demoted() {
            self.caveat.get_or_init(|| format!("but it has only a note for {kind}"));
        } else if excerpt.changes_conclusion() {
            self.caveat.get_or_init(|| format!("but check explains its {kind} differently"));
        }
        self.note(&Differences { added: excerpt.added, ..Differences::default() });
        match excerpt.packets {
            Packets::Redacted(copy) => copy.write_to(out),
            Packets::Original(packets) => {
                let changes = packets.write(out, self.secrecy, options.stop)?;
                self.changes.get_or_init(|| changes);
                Ok(())
            }
        }
    }

    fn note(&self, Differences { lost, demoted, added }: &Differences) {
        let caveats = [
            (lost, "it does not show"),
            (demoted, "it has only a note for"),
            (added, "unlike the original it shows"),
        ];
        if let Some((headlines, text)) = caveats.iter().find(|(it, _)| !it.is_empty()) {
            self.caveat.get_or_init(|| format!("but {text} {}", kinds(headlines)));
        }
    }
}
