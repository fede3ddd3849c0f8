//! Notes the types and sizes of a connection's first records, which need no keys.

use super::record::{ContentType, RecordHeader};
use super::{Alert, Peer};

/// More records than a full handshake with client authentication and a SASL login have.
const MAX_RECORDS: usize = 32;

/// The sizes of an encrypted TLS 1.3 alert: 2 bytes, the content type and the tag, and the same
/// with Java's 16 bytes of padding. Every handshake message and Kafka request is longer.
const ALERT_LENS: [u16; 2] = [19, 35];

/// How far a connection got, and the alert that ended it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outline {
    records: Vec<Record>,
    /// For the client and the server: the start of the next header, and the bytes before it.
    cursors: [(Vec<u8>, usize); 2],
    /// When the client and the server last sent anything, listed or not.
    last_sent: [Option<i64>; 2],
    /// Some records are not listed.
    pub(crate) is_partial: bool,
    /// The first fatal alert that was readable.
    pub(crate) alert: Option<(Peer, Alert)>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Record {
    pub(crate) from: Peer,
    /// When its header was captured.
    pub(crate) time: i64,
    kind: ContentType,
    len: u16,
}

impl Outline {
    /// Processes the next bytes sent by `from`, which were captured at `time`.
    pub(crate) fn push(&mut self, from: Peer, bytes: &[u8], time: i64) {
        let [client, server] = &mut self.last_sent;
        *(if from == Peer::Client { client } else { server }) = Some(time);
        let [client, server] = &mut self.cursors;
        let (header, n_left) = if from == Peer::Client { client } else { server };
        let mut rest = bytes;
        while !self.is_partial {
            let Some((&byte, tail)) = rest.get(*n_left..).and_then(<[u8]>::split_first) else {
                *n_left -= rest.len();
                return;
            };
            (rest, *n_left) = (tail, 0);
            header.push(byte);
            if header.len() == RecordHeader::LEN {
                match RecordHeader::read(&std::mem::take(header)) {
                    Some(record) if self.records.len() < MAX_RECORDS => {
                        let (kind, len) = (record.kind, record.len as u16);
                        self.records.push(Record { from, time, kind, len });
                        *n_left = record.len;
                    }
                    _ => self.is_partial = true,
                }
            }
        }
    }

    /// The outline without what `peer` sent after `time`.
    pub(crate) fn until(&self, peer: Peer, time: i64) -> Outline {
        let mut outline = self.clone();
        outline.records.retain(|record| record.from != peer || record.time <= time);
        // A fatal alert is its sender's last record.
        let [client, server] = self.last_sent;
        let is_cut = Some(time) < if peer == Peer::Client { client } else { server };
        outline.alert.take_if(|&mut (from, _)| from == peer && is_cut);
        outline
    }

    /// The sender and length of each record of type `application_data`, which in TLS 1.3 includes
    /// alerts and all of the handshake after the hellos.
    pub(crate) fn encrypted(&self) -> impl Iterator<Item = (Peer, u16)> {
        self.of_type(ContentType::APPLICATION_DATA)
    }

    /// Whether an encrypted TLS 1.3 record of this length can only be an alert.
    pub(crate) fn is_alert_len(len: u16) -> bool {
        ALERT_LENS.contains(&len)
    }

    /// The encrypted records before the first alert, such as a `close_notify`, and that alert.
    pub(crate) fn until_alert(&self, is_tls13: bool) -> (Vec<Record>, Option<Record>) {
        let mut records = Vec::new();
        for &record in &self.records {
            let is_encrypted = record.kind == ContentType::APPLICATION_DATA;
            if record.kind == ContentType::ALERT
                || is_encrypted && is_tls13 && Outline::is_alert_len(record.len)
            {
                return (records, Some(record));
            }
            records.extend(is_encrypted.then_some(record));
        }
        (records, None)
    }

    /// When `peer` sent its last listed record.
    pub(crate) fn last_time(&self, peer: Peer) -> Option<i64> {
        Some(self.records.iter().rfind(|record| record.from == peer)?.time)
    }

    /// The sender and length of each record of type `handshake`.
    pub(crate) fn handshake(&self) -> impl Iterator<Item = (Peer, u16)> {
        self.of_type(ContentType::HANDSHAKE)
    }

    fn of_type(&self, kind: ContentType) -> impl Iterator<Item = (Peer, u16)> {
        let records = self.records.iter().filter(move |record| record.kind == kind);
        records.map(|record| (record.from, record.len))
    }
}
