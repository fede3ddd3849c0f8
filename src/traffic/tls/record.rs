//! The record header (RFC 8446 section 5.1; RFC 5246 section 6.2.1), and detection of TLS at the
//! start of a stream.

use super::Peer;
use super::limits;

/// The content type of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ContentType(pub(super) u8);

impl ContentType {
    pub(super) const CHANGE_CIPHER_SPEC: ContentType = ContentType(20);
    pub(super) const ALERT: ContentType = ContentType(21);
    pub(super) const HANDSHAKE: ContentType = ContentType(22);
    pub(super) const APPLICATION_DATA: ContentType = ContentType(23);
}

/// The five bytes before a record's fragment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RecordHeader {
    pub(super) kind: ContentType,
    /// The record version, a legacy field in TLS 1.3.
    pub(super) version: u16,
    /// Length of the fragment.
    pub(super) len: usize,
}

impl RecordHeader {
    /// Encoded length of the header.
    pub(super) const LEN: usize = 5;

    /// Parses the header at the start of `bytes`; `None` if it is incomplete or invalid.
    pub(super) fn read(bytes: &[u8]) -> Option<RecordHeader> {
        let &[kind, major, minor, high, low] = bytes.first_chunk::<5>()?;
        let header = RecordHeader {
            kind: ContentType(kind),
            version: u16::from_be_bytes([major, minor]),
            len: usize::from(u16::from_be_bytes([high, low])),
        };
        let is_valid = matches!(kind, 20..=23)
            && major == 3
            && minor <= 4
            && header.len <= limits::MAX_FRAGMENT_LEN
            && (header.len > 0 || kind == 23);
        is_valid.then_some(header)
    }

    /// The encoded header.
    pub(super) fn bytes(self) -> [u8; RecordHeader::LEN] {
        let [major, minor] = self.version.to_be_bytes();
        let [high, low] = (self.len as u16).to_be_bytes();
        [self.kind.0, major, minor, high, low]
    }
}

/// Whether the first bytes of a stream are TLS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StreamStart {
    /// The stream starts with the hello message of this peer.
    Hello(Peer),
    /// The bytes so far match a hello message, but more are needed.
    Cut,
    /// The stream does not start with a hello message.
    Other,
}

/// Number of leading bytes that [`StreamStart::of`] needs.
pub const DETECTION_LEN: usize = 9;

impl StreamStart {
    /// Classifies the first bytes of a stream.
    pub fn of(bytes: &[u8]) -> StreamStart {
        let peer = match bytes.get(5) {
            Some(1) => Some(Peer::Client),
            Some(2) => Some(Peer::Server),
            _ => None,
        };
        let byte_fits = |(at, &byte): (usize, &u8)| match at {
            0 => byte == 22,
            1 => byte == 3,
            2 => byte <= 4,
            3 => byte <= 0x40,
            5 => peer.is_some(),
            // The high byte of the hello message's 24-bit length.
            6 => byte == 0,
            _ => true,
        };
        if !bytes.iter().enumerate().take(DETECTION_LEN).all(byte_fits) {
            return StreamStart::Other;
        }
        match (peer, bytes.get(7..9)) {
            // The message must at least hold the version and the random.
            (Some(peer), Some(&[high, low])) if u16::from_be_bytes([high, low]) >= 38 => {
                StreamStart::Hello(peer)
            }
            (_, None) => StreamStart::Cut,
            _ => StreamStart::Other,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_tls_from_first_nine_bytes() {
        let client = [22, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3];
        assert_eq!(StreamStart::of(&client), StreamStart::Hello(Peer::Client));
        for len in 0..9 {
            assert_eq!(StreamStart::of(&client[..len]), StreamStart::Cut, "{len}");
        }
        assert_eq!(
            StreamStart::of(&[22, 3, 3, 0, 122, 2, 0, 0, 118]),
            StreamStart::Hello(Peer::Server)
        );
        assert_eq!(StreamStart::of(&[22, 3, 3, 0, 4, 1, 0, 0, 0]), StreamStart::Other);
        assert_eq!(StreamStart::of(&[0, 0, 0, 22, 3, 3, 0]), StreamStart::Other);
        assert_eq!(StreamStart::of(&[23, 3, 3, 0, 122]), StreamStart::Other);
    }
}
