//! Writes packets in which the payloads of some segments are replaced by others of the same length.
//!
//! The old checksums depend on the old bytes, so they are replaced too. A right TCP checksum keeps
//! the sum of its segment, and with it the checksum of any tunnel around it.

use std::{
    borrow::Cow,
    collections::VecDeque,
    io::{self, Write},
};

use super::MAX_RECENT_PACKETS;
use crate::protocol::records::Polynomial;
use crate::source::session::rewrite::segments::Original;
use crate::traffic::capture::{Capture, CaptureWriter, Packet, Piece};
use crate::traffic::net::{TCP_CHECKSUM_AT, adjusted_checksum, tcp_checksum};

/// Holds packets back, because an IP fragment becomes a segment only once its TCP header has come.
pub(super) struct PatchingWriter<'s, W> {
    writer: CaptureWriter<W>,
    /// Each packet with its bytes as they are to be written, in order.
    held: VecDeque<(Packet<'s>, Cow<'s, [u8]>)>,
}

impl<'s, W: Write> PatchingWriter<'s, W> {
    pub(super) fn new(writer: CaptureWriter<W>) -> Self {
        PatchingWriter { writer, held: VecDeque::new() }
    }

    pub(super) fn push(&mut self, packet: Packet<'s>) -> io::Result<()> {
        if self.held.len() == MAX_RECENT_PACKETS {
            self.write_oldest()?;
        }
        self.held.push_back((packet, packet.bytes.into()));
        Ok(())
    }

    /// Replaces `old`, the payload of a segment in a packet that was pushed, with `new`.
    pub(super) fn replace(
        &mut self,
        capture: &Capture,
        original: &Original<'_>,
        old: &[u8],
        new: &[u8],
    ) {
        if let Some(target) = self.bytes_around(original.segment.payload, 0, new.len()) {
            target.copy_from_slice(new);
        }
        let first = original.first_fragment.unwrap_or(original.segment);
        let Some(header) = first.header(capture) else {
            return;
        };
        let n_before = header.slice().len() - TCP_CHECKSUM_AT;
        let field = self.bytes_around(first.payload, n_before, size_of::<u16>());
        if let Some(field) = field.and_then(<[u8]>::first_chunk_mut) {
            let checksum = match original.first_fragment {
                Some(_) => adjusted_checksum(u16::from_be_bytes(*field), old, new),
                None => tcp_checksum(original.captured_ends, &header, new),
            };
            *field = checksum.to_be_bytes();
        }
    }

    /// Writes the packets that are held, and returns the writer for what follows them.
    pub(super) fn finish(mut self) -> io::Result<CaptureWriter<W>> {
        while !self.held.is_empty() {
            self.write_oldest()?;
        }
        Ok(self.writer)
    }

    /// The `len` bytes of a held packet that start `n_before` bytes before `piece`.
    fn bytes_around(&mut self, piece: Piece, n_before: usize, len: usize) -> Option<&mut [u8]> {
        let (packet, bytes) = self.held.iter_mut().rfind(|(it, _)| it.number == piece.packet)?;
        let at = piece.place.offset().checked_sub(packet.place.offset())? as usize;
        bytes.to_mut().get_mut(at.checked_sub(n_before)?..)?.get_mut(..len)
    }

    fn write_oldest(&mut self) -> io::Result<()> {
        let Some((packet, mut bytes)) = self.held.pop_front() else {
            return Ok(());
        };
        if let Cow::Owned(changed) = &mut bytes {
            update_frame_check_sequence(packet.bytes, changed);
        }
        self.writer.packet(&Packet { bytes: &bytes, ..packet })
    }
}

/// Gives `changed` a new Ethernet FCS if `original` ends with a right one, as frames from a tap do.
fn update_frame_check_sequence(original: &[u8], changed: &mut [u8]) {
    let sequence = |frame: &[u8]| Polynomial::Crc32.of(frame).to_le_bytes();
    if original.split_last_chunk().is_some_and(|(frame, last)| *last == sequence(frame))
        && let Some((frame, last)) = changed.split_last_chunk_mut()
    {
        *last = sequence(frame);
    }
}
