//! Parses key logs (RFC 9850, formerly the NSS Key Log Format): lines of `LABEL CLIENT_RANDOM
//! SECRET`, the last two in hex. OpenSSL's `RSA Session-ID:ID Master-Key:SECRET` gives the master
//! secret of every TLS 1.2 connection whose ServerHello has that session id, resumed ones included.
//!
//! Lines with unknown labels are skipped, as the format requires. Invalid lines are reported by
//! number and never by content, which may be secret.

use std::collections::HashMap;
use std::fmt;

use super::limits;

/// Session secrets, indexed by the ClientHello random.
#[derive(Default)]
pub struct KeyLog {
    sessions: HashMap<Random, Secrets>,
    by_session_id: HashMap<Box<[u8]>, Secrets>,
    n_lines: u64,
    /// The start of an unterminated line.
    partial_line: Vec<u8>,
    /// Whether the last byte was CR, so that an LF does not end another line.
    is_after_cr: bool,
    bad_lines: Vec<BadLine>,
    n_bad: u64,
}

/// The ClientHello random, which identifies a session.
pub(super) type Random = [u8; 32];

/// The logged secrets of one session.
#[derive(Clone, Default)]
pub(super) struct Secrets {
    secrets: [Option<Box<[u8]>>; Label::ALL.len()],
}

/// The kind of secret in a key log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Label {
    /// The TLS 1.2 master secret.
    Master,
    /// The TLS 1.3 client handshake traffic secret.
    ClientHandshake,
    /// The TLS 1.3 server handshake traffic secret.
    ServerHandshake,
    /// The first TLS 1.3 client application traffic secret.
    ClientTraffic,
    /// The first TLS 1.3 server application traffic secret.
    ServerTraffic,
}

/// An invalid key log line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadLine {
    /// The line number, starting at 1.
    pub line: u64,
    /// Why the line is invalid.
    pub fault: KeyLogFault,
}

/// Why a key log line is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeyLogFault {
    /// The line does not have exactly three words.
    Words { found: usize },
    /// The client random is not 64 hexadecimal digits.
    Random { found: usize },
    /// The secret has `found` characters instead of the `expected` number of hexadecimal digits.
    Secret { label: &'static str, found: usize, expected: &'static str },
    /// The character in this column, starting at 1, is not a hexadecimal digit.
    Digit { column: usize },
}

impl fmt::Display for KeyLogFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            KeyLogFault::Words { found } => write!(
                f,
                "found {found} word{}, expected a label, a client random and a secret",
                if *found == 1 { "" } else { "s" }
            ),
            KeyLogFault::Random { found } => write!(
                f,
                "found a client random of {found} characters, expected 64 hexadecimal digits"
            ),
            KeyLogFault::Secret { label, found, expected } => write!(
                f,
                "found a secret of {found} characters for {label}, expected {expected} \
                 hexadecimal digits"
            ),
            KeyLogFault::Digit { column } => {
                write!(f, "invalid hexadecimal digit in column {column}")
            }
        }
    }
}

impl KeyLog {
    /// An empty log.
    pub fn new() -> KeyLog {
        KeyLog::default()
    }

    /// Parses the next bytes of a log. An unterminated last line is buffered for the next call.
    pub fn extend(&mut self, text: &[u8]) {
        for piece in text.split_inclusive(|byte| matches!(byte, b'\n' | b'\r')) {
            let was_after_cr = std::mem::replace(&mut self.is_after_cr, piece.ends_with(b"\r"));
            match piece {
                b"\n" if was_after_cr => {}
                [line @ .., b'\n' | b'\r'] if self.partial_line.is_empty() => self.add_line(line),
                [line @ .., b'\n' | b'\r'] => {
                    self.partial_line.extend_from_slice(line);
                    self.end();
                }
                line => {
                    let room = (limits::MAX_LINE_LEN + 1).saturating_sub(self.partial_line.len());
                    self.partial_line.extend_from_slice(line.get(..room).unwrap_or(line));
                }
            }
        }
    }

    /// Parses any buffered unterminated line. A pcapng secrets block may end without a newline, as
    /// may a file whose writer was interrupted.
    pub fn end(&mut self) {
        let partial_line = std::mem::take(&mut self.partial_line);
        if !partial_line.is_empty() {
            self.add_line(&partial_line);
        }
    }

    /// Uses the secret in an unterminated line, which may still be continued.
    pub(crate) fn try_partial_line(&mut self) {
        let _ = self.parse_line(&self.partial_line.clone());
    }

    /// Moves the secrets of `other` into this log.
    pub(crate) fn take_secrets(&mut self, other: &mut KeyLog) {
        for (random, secrets) in other.sessions.drain() {
            let known = &mut self.sessions.entry(random).or_default().secrets;
            for (slot, secret) in known.iter_mut().zip(secrets.secrets) {
                *slot = secret.or(slot.take());
            }
        }
        self.by_session_id.extend(other.by_session_id.drain());
    }

    /// Number of sessions with at least one secret.
    pub fn n_sessions(&self) -> usize {
        self.sessions.len() + self.by_session_id.len()
    }

    /// Number of lines read so far.
    pub fn n_lines(&self) -> u64 {
        self.n_lines
    }

    /// The first few invalid lines, and the total number of invalid lines.
    pub fn bad_lines(&self) -> (&[BadLine], u64) {
        (&self.bad_lines, self.n_bad)
    }

    /// Whether the log has the secrets for all application data. TLS 1.3 logs them last.
    pub(crate) fn is_complete(&self, random: &Random, session_id: &[u8]) -> bool {
        let has = |label| self.session(random, session_id).is_some_and(|it| it.of(label).is_some());
        has(Label::Master) || has(Label::ClientTraffic) && has(Label::ServerTraffic)
    }

    pub(super) fn session(&self, random: &Random, session_id: &[u8]) -> Option<&Secrets> {
        self.sessions.get(random).or_else(|| self.by_session_id.get(session_id))
    }

    pub(super) fn randoms(&self) -> impl Iterator<Item = &Random> {
        self.sessions.keys()
    }

    fn add_line(&mut self, line: &[u8]) {
        self.n_lines += 1;
        if line.first() == Some(&b'#') || line.trim_ascii().is_empty() {
            return;
        }
        if let Err(fault) = self.parse_line(line) {
            self.n_bad += 1;
            if self.bad_lines.len() < limits::MAX_BAD_LINES {
                self.bad_lines.push(BadLine { line: self.n_lines, fault });
            }
        }
    }

    fn parse_line(&mut self, line: &[u8]) -> Result<(), KeyLogFault> {
        let mut words = line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty());
        let (Some(name), Some(random), Some(secret), None) =
            (words.next(), words.next(), words.next(), words.next())
        else {
            let found = line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()).count();
            return Err(KeyLogFault::Words { found });
        };
        let session_id = random.strip_prefix(b"Session-ID:").filter(|_| name == b"RSA");
        let label = Label::ALL.into_iter().find(|label| label.name().as_bytes() == name);
        let (label, id, secret) = match (label, session_id, secret.strip_prefix(b"Master-Key:")) {
            (Some(label), ..) => (label, random, secret),
            // A session without an id cannot be recognised.
            (_, Some(id @ [_, ..]), Some(secret)) => (Label::Master, id, secret),
            _ => return Ok(()),
        };
        // The column at which `word`, a subslice of `line`, starts.
        let column = |word: &[u8]| line.subslice_range(word).map_or(0, |range| range.start) + 1;
        let id_bytes = unhex(id).map_err(|at| KeyLogFault::Digit { column: column(id) + at })?;
        let random = Random::try_from(id_bytes.as_slice());
        if random.is_err() && session_id.is_none() {
            return Err(KeyLogFault::Random { found: id.len() });
        }
        let secret_bytes =
            unhex(secret).map_err(|at| KeyLogFault::Digit { column: column(secret) + at })?;
        if secret.len() % 2 != 0 || !label.lengths().contains(&secret_bytes.len()) {
            return Err(KeyLogFault::Secret {
                label: session_id.map_or(label.name(), |_| "Master-Key"),
                found: secret.len(),
                expected: label.digits(),
            });
        }
        let secrets = match (random, session_id) {
            (Ok(random), None) => self.sessions.entry(random).or_default(),
            _ => self.by_session_id.entry(id_bytes.into()).or_default(),
        };
        if let Some(slot) = secrets.secrets.get_mut(label as usize) {
            *slot = Some(secret_bytes.into());
        }
        Ok(())
    }
}

impl Label {
    pub(super) const ALL: [Label; 5] = [
        Label::Master,
        Label::ClientHandshake,
        Label::ServerHandshake,
        Label::ClientTraffic,
        Label::ServerTraffic,
    ];

    pub(super) fn name(self) -> &'static str {
        match self {
            Label::Master => "CLIENT_RANDOM",
            Label::ClientHandshake => "CLIENT_HANDSHAKE_TRAFFIC_SECRET",
            Label::ServerHandshake => "SERVER_HANDSHAKE_TRAFFIC_SECRET",
            Label::ClientTraffic => "CLIENT_TRAFFIC_SECRET_0",
            Label::ServerTraffic => "SERVER_TRAFFIC_SECRET_0",
        }
    }

    /// Valid secret lengths in bytes: 48 for a master secret, otherwise the length of a hash.
    fn lengths(self) -> &'static [usize] {
        match self {
            Label::Master => &[48],
            _ => &[32, 48],
        }
    }

    fn digits(self) -> &'static str {
        match self {
            Label::Master => "96",
            _ => "64 or 96",
        }
    }
}

impl Secrets {
    pub(super) fn of(&self, label: Label) -> Option<&[u8]> {
        self.secrets.get(label as usize)?.as_deref()
    }
}

/// Decodes hexadecimal digits, ignoring an unpaired last one. The error is the index of the first
/// invalid character.
fn unhex(digits: &[u8]) -> Result<Vec<u8>, usize> {
    match digits.iter().position(|digit| !digit.is_ascii_hexdigit()) {
        Some(at) => Err(at),
        None => Ok(hex::decode(digits.as_chunks::<2>().0.as_flattened()).unwrap_or_default()),
    }
}

/// Omits the secrets.
impl fmt::Debug for KeyLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("KeyLog")
            .field("n_sessions", &self.sessions.len())
            .field("n_lines", &self.n_lines)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn random(digit: char) -> String {
        digit.to_string().repeat(64)
    }

    fn log(text: &str) -> KeyLog {
        let mut log = KeyLog::new();
        log.extend(text.as_bytes());
        log.end();
        log
    }

    #[test]
    fn accepts_comments_unknown_labels_and_crlf() {
        let text = format!(
            "# a comment\r\n\r\nCLIENT_RANDOM {} {}\r\nEXPORTER_SECRET {} {}\nECH_SECRET x y\n\
             SERVER_TRAFFIC_SECRET_0  {} {}",
            random('A'),
            "0f".repeat(48),
            random('a'),
            "01".repeat(32),
            random('b'),
            "23".repeat(32),
        );
        let log = log(&text);
        assert_eq!(log.bad_lines(), (&[][..], 0));
        assert_eq!((log.n_sessions(), log.n_lines()), (2, 6));
        let master = log.session(&[0xaa; 32], &[]).unwrap();
        assert_eq!(master.of(Label::Master), Some(&[0x0f; 48][..]));
        let traffic = log.session(&[0xbb; 32], &[]).unwrap();
        assert_eq!(traffic.of(Label::ServerTraffic), Some(&[0x23; 32][..]));
        assert_eq!(traffic.of(Label::ClientTraffic), None);
    }

    #[test]
    fn reports_invalid_lines_by_number() {
        let text = format!(
            "CLIENT_RANDOM {r}\nCLIENT_RANDOM {short} {s}\nCLIENT_RANDOM {r} {s}00\n\
             CLIENT_RANDOM {r} {s}0\nCLIENT_RANDOM {r} {invalid}\n\u{7f}ELF\nCLIENT_RANDOM {r} {s} x\n",
            r = random('1'),
            s = "ab".repeat(48),
            short = "1".repeat(62),
            invalid = "ab".repeat(47) + "xy",
        );
        let log = log(&text);
        assert_eq!(log.n_sessions(), 0);
        let secret = |found| KeyLogFault::Secret { label: "CLIENT_RANDOM", found, expected: "96" };
        let faults: Vec<(u64, KeyLogFault)> =
            log.bad_lines().0.iter().map(|bad| (bad.line, bad.fault.clone())).collect();
        assert_eq!(
            faults,
            [
                (1, KeyLogFault::Words { found: 2 }),
                (2, KeyLogFault::Random { found: 62 }),
                (3, secret(98)),
                (4, secret(97)),
                (5, KeyLogFault::Digit { column: 174 }),
                (6, KeyLogFault::Words { found: 1 }),
                (7, KeyLogFault::Words { found: 4 }),
            ]
        );
    }

    #[test]
    fn accepts_input_split_at_any_offset() {
        let text = format!("CLIENT_RANDOM {} {}\n", random('c'), "ab".repeat(48)).repeat(2);
        for split in 0..text.len() {
            let mut log = KeyLog::new();
            log.extend(&text.as_bytes()[..split]);
            log.extend(&text.as_bytes()[split..]);
            assert_eq!((log.n_sessions(), log.n_lines(), log.bad_lines().1), (1, 2, 0));
        }
        let mut endless = KeyLog::new();
        for _ in 0..100 {
            endless.extend(&[b'a'; 1000]);
        }
        assert!(endless.partial_line.len() <= limits::MAX_LINE_LEN + 1);
    }
}
