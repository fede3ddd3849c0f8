//! Reassembles handshake messages from records and parses ClientHello and ServerHello (RFC 8446
//! section 4; RFC 5246 section 7.4). A record may hold several messages, and a message may span
//! several records.

use super::limits;
use super::suite::{Suite, Version};
use crate::protocol::wire::{BufferId, Cursor, ReadError};

/// The type of a handshake message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct HandshakeType(pub(super) u8);

impl HandshakeType {
    pub(super) const CLIENT_HELLO: HandshakeType = HandshakeType(1);
    pub(super) const SERVER_HELLO: HandshakeType = HandshakeType(2);
    pub(super) const FINISHED: HandshakeType = HandshakeType(20);
    pub(super) const KEY_UPDATE: HandshakeType = HandshakeType(24);

    /// Whether any TLS version defines this type.
    fn is_known(self) -> bool {
        matches!(self.0, 0..=5 | 8 | 11..=16 | 20..=25 | 67 | 254)
    }
}

/// A handshake message. Only hello messages are parsed; the others are reduced to their type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum HandshakeMessage {
    ClientHello(ClientHello),
    ServerHello(ServerHello),
    /// The server asks for a new ClientHello with another key share.
    HelloRetryRequest,
    Other(HandshakeType),
    /// A hello message that could not be parsed.
    Malformed(HandshakeType),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ClientHello {
    pub(super) random: [u8; 32],
    /// The server name (RFC 6066 section 3), if it is printable.
    pub(super) server_name: Option<Box<str>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ServerHello {
    pub(super) version: Version,
    pub(super) random: [u8; 32],
    pub(super) session_id: Box<[u8]>,
    pub(super) suite: Suite,
    pub(super) compressed: bool,
    /// The encrypt_then_mac extension (RFC 7366) was negotiated.
    pub(super) encrypt_then_mac: bool,
}

/// The random that marks a HelloRetryRequest: the SHA-256 of that name (RFC 8446 section 4.1.3).
const HELLO_RETRY_RANDOM: [u8; 32] = [
    0xcf, 0x21, 0xad, 0x74, 0xe5, 0x9a, 0x61, 0x11, 0xbe, 0x1d, 0x8c, 0x02, 0x1e, 0x65, 0xb8, 0x91,
    0xc2, 0xa2, 0x11, 0x16, 0x7a, 0xbb, 0x8c, 0x5e, 0x07, 0x9e, 0x09, 0xe2, 0xc8, 0xa8, 0x33, 0x9c,
];

const SERVER_NAME: u16 = 0;
const ENCRYPT_THEN_MAC: u16 = 22;
const SUPPORTED_VERSIONS: u16 = 43;

/// Reassembles the handshake messages of one direction.
#[derive(Debug, Default)]
pub(super) struct HandshakeReassembler {
    /// The received part of the message's type and length.
    header: Vec<u8>,
    /// Body bytes still expected, once the header is complete.
    left: Option<usize>,
    /// The received part of the body, kept only for hello messages.
    body: Vec<u8>,
}

impl HandshakeReassembler {
    /// Consumes the content of a record and calls `on_message` for each message that it completes.
    pub(super) fn push(&mut self, content: &[u8], mut on_message: impl FnMut(HandshakeMessage)) {
        let mut rest = content;
        loop {
            let left = match self.left {
                Some(left) => left,
                None => {
                    let wanted = 4usize.saturating_sub(self.header.len());
                    let (header, after) = rest.split_at(wanted.min(rest.len()));
                    self.header.extend_from_slice(header);
                    rest = after;
                    let &[_, high, middle, low] = self.header.as_slice() else {
                        return;
                    };
                    u32::from_be_bytes([0, high, middle, low]) as usize
                }
            };
            let kind = HandshakeType(self.header.first().copied().unwrap_or_default());
            let (body, after) = rest.split_at(left.min(rest.len()));
            rest = after;
            let is_hello =
                matches!(kind, HandshakeType::CLIENT_HELLO | HandshakeType::SERVER_HELLO);
            if is_hello && self.body.len() + body.len() <= limits::MAX_HELLO_LEN {
                self.body.extend_from_slice(body);
            }
            if body.len() < left {
                self.left = Some(left - body.len());
                return;
            }
            on_message(HandshakeMessage::read(kind, &self.body));
            self.reset();
        }
    }

    /// Discards any partial message.
    pub(super) fn reset(&mut self) {
        self.header.clear();
        self.left = None;
        self.body = Vec::new();
    }

    /// Whether `content` could be the start of a plaintext handshake record.
    pub(super) fn may_start(content: &[u8]) -> bool {
        match content {
            &[kind, 0, high, low, ..] => {
                HandshakeType(kind).is_known()
                    && (usize::from(u16::from_be_bytes([high, low])) + 4 <= content.len()
                        || content.len() >= 1 << 12)
            }
            _ => false,
        }
    }
}

impl HandshakeMessage {
    fn read(kind: HandshakeType, body: &[u8]) -> HandshakeMessage {
        let cursor = Cursor::new(body, BufferId::FRAME);
        let hello = match kind {
            HandshakeType::CLIENT_HELLO => client_hello(cursor).map(HandshakeMessage::ClientHello),
            HandshakeType::SERVER_HELLO => server_hello(cursor).map(|hello| {
                if hello.random == HELLO_RETRY_RANDOM {
                    HandshakeMessage::HelloRetryRequest
                } else {
                    HandshakeMessage::ServerHello(hello)
                }
            }),
            _ => return HandshakeMessage::Other(kind),
        };
        hello.unwrap_or(HandshakeMessage::Malformed(kind))
    }
}

fn client_hello(mut cursor: Cursor<'_>) -> Result<ClientHello, ReadError> {
    cursor.u16()?;
    let random = cursor.array()?;
    Ok(ClientHello {
        random,
        // The name is optional, so a missing or malformed extension does not invalidate the hello.
        server_name: server_name(cursor).ok().flatten(),
    })
}

/// Extracts the server name from a ClientHello, with `cursor` just past the random.
fn server_name(mut cursor: Cursor<'_>) -> Result<Option<Box<str>>, ReadError> {
    let session_id = usize::from(cursor.u8()?);
    cursor.take(session_id)?;
    let suites = usize::from(cursor.u16()?);
    cursor.take(suites)?;
    let compressions = usize::from(cursor.u8()?);
    cursor.take(compressions)?;
    let len = usize::from(cursor.u16()?);
    let mut extensions = cursor.window(len)?;
    while extensions.left() > 0 {
        let kind = extensions.u16()?;
        let len = usize::from(extensions.u16()?);
        let mut content = extensions.window(len)?;
        if kind != SERVER_NAME {
            continue;
        }
        // A list that in practice has one entry, of the only defined name type.
        content.u16()?;
        content.u8()?;
        let len = usize::from(content.u16()?);
        let name = std::str::from_utf8(content.take(len)?).ok();
        let is_printable =
            |name: &&str| (1..=255).contains(&name.len()) && !name.contains(char::is_control);
        return Ok(name.filter(is_printable).map(Into::into));
    }
    Ok(None)
}

/// The session id, if `bytes` start with the record of a ServerHello.
pub(crate) fn peek_session_id(bytes: &[u8]) -> Option<Box<[u8]>> {
    // Two headers, the version and the random precede it.
    let (&[22, _, _, _, _, 2, .., len], rest) = bytes.split_first_chunk::<44>()? else {
        return None;
    };
    rest.get(..len.into()).map(Into::into)
}

fn server_hello(mut cursor: Cursor<'_>) -> Result<ServerHello, ReadError> {
    let version = Version(cursor.u16()?);
    let random = cursor.array()?;
    let session_id = usize::from(cursor.u8()?);
    let mut hello = ServerHello {
        version,
        random,
        session_id: cursor.take(session_id)?.into(),
        suite: Suite(cursor.u16()?),
        compressed: cursor.u8()? != 0,
        encrypt_then_mac: false,
    };
    // Extensions are optional in TLS 1.2.
    if cursor.left() == 0 {
        return Ok(hello);
    }
    let len = usize::from(cursor.u16()?);
    let mut extensions = cursor.window(len)?;
    while extensions.left() > 0 {
        let kind = extensions.u16()?;
        let len = usize::from(extensions.u16()?);
        let content = extensions.take(len)?;
        match (kind, content) {
            (ENCRYPT_THEN_MAC, []) => hello.encrypt_then_mac = true,
            (SUPPORTED_VERSIONS, &[high, low]) => {
                hello.version = Version(u16::from_be_bytes([high, low]));
            }
            _ => {}
        }
    }
    Ok(hello)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn messages(records: &[&[u8]]) -> Vec<HandshakeMessage> {
        let mut messages = HandshakeReassembler::default();
        let mut found = Vec::new();
        for record in records {
            messages.push(record, |message| found.push(message));
        }
        found
    }

    /// A ServerHello with TLS 1.3 in `supported_versions` and a three-byte session id.
    fn hello() -> Vec<u8> {
        let mut body = vec![3, 3];
        body.extend([7; 32]);
        body.extend([3, 1, 2, 3, 0x13, 0x01, 0]);
        body.extend([0, 10, 0, 22, 0, 0, 0, 43, 0, 2, 3, 4]);
        let mut message = vec![2, 0, 0, body.len() as u8];
        message.extend(body);
        message
    }

    #[test]
    fn reassembles_messages_across_any_record_split() {
        let mut stream = hello();
        stream.extend([8, 0, 0, 2, 0, 0]);
        stream.extend([20, 0, 0, 0]);
        let full = messages(&[&stream]);
        assert_eq!(
            full,
            [
                HandshakeMessage::ServerHello(ServerHello {
                    version: Version::TLS13,
                    random: [7; 32],
                    session_id: Box::new([1, 2, 3]),
                    suite: Suite(0x1301),
                    compressed: false,
                    encrypt_then_mac: true,
                }),
                HandshakeMessage::Other(HandshakeType(8)),
                HandshakeMessage::Other(HandshakeType::FINISHED),
            ]
        );
        for split in 0..=stream.len() {
            assert_eq!(messages(&[&stream[..split], &stream[split..]]), full, "{split}");
        }
        let bytes: Vec<&[u8]> = stream.chunks(1).collect();
        assert_eq!(messages(&bytes), full);
    }

    /// A ClientHello with a one-byte session id, one suite, `key_share` and then `server_name`.
    fn client_hello_with_name(name: &[u8]) -> Vec<u8> {
        let mut body = vec![3, 3];
        body.extend([9; 32]);
        body.extend([1, 5, 0, 2, 0x13, 0x01, 1, 0]);
        let mut extensions = vec![0, 51, 0, 2, 0, 0];
        let len = name.len() as u8;
        extensions.extend([0, 0, 0, len + 5, 0, len + 3, 0, 0, len]);
        extensions.extend(name);
        body.extend([0, extensions.len() as u8]);
        body.extend(extensions);
        let mut message = vec![1, 0, 0, body.len() as u8];
        message.extend(body);
        message
    }

    #[test]
    fn reads_server_name_if_present_and_printable() {
        let name_in = |message: &[u8]| match messages(&[message]).as_slice() {
            [HandshakeMessage::ClientHello(hello)] => {
                assert_eq!(hello.random, [9; 32]);
                hello.server_name.as_deref().map(str::to_owned)
            }
            other => panic!("{other:?}"),
        };
        let full = client_hello_with_name(b"broker-1.example");
        assert_eq!(name_in(&full).as_deref(), Some("broker-1.example"));
        assert_eq!(name_in(&client_hello_with_name(b"\x1b[31m")), None);
        assert_eq!(name_in(&client_hello_with_name(b"")), None);
        for len in 34..full.len() - 4 {
            let mut truncated = full[..4 + len].to_vec();
            truncated[3] = len as u8;
            assert_eq!(name_in(&truncated), None, "{len}");
        }
    }

    #[test]
    fn truncated_hello_is_malformed_and_buffering_is_bounded() {
        let full = hello();
        for len in 0..full.len() - 4 {
            let mut truncated = full[..4 + len].to_vec();
            truncated[3] = len as u8;
            let found = messages(&[&truncated]);
            assert_eq!(found.len(), 1, "{len}");
            // A TLS 1.2 hello may end before the extensions.
            let complete = matches!(&found[0], HandshakeMessage::ServerHello(hello) if hello.version == Version::TLS12);
            assert!(
                complete == (len == 41)
                    && (complete || matches!(found[0], HandshakeMessage::Malformed(_))),
                "{len}"
            );
        }
        let mut long = vec![1, 0xff, 0xff, 0xff];
        long.resize(1 << 20, 3);
        let mut messages = HandshakeReassembler::default();
        messages.push(&long, |_| panic!("the message is incomplete"));
        assert!(messages.body.len() <= limits::MAX_HELLO_LEN);
    }
}
