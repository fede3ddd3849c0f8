//! Reads the packets of a capture again, in order to write them. The capture may still be growing.

use std::{io, time::Duration};

use super::Session;
use crate::traffic::capture::{
    Capture, CaptureWriter, Format, Packet, PacketReader, Step, WriterProfile,
};

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Consecutive polls before a packet is given up. An idle followed file delays others by a second.
const MAX_POLLS: usize = 400;

/// The format of a capture that is written, and the means to cancel.
#[derive(Clone, Copy)]
pub(crate) struct WriteOptions<'a> {
    /// pcap is written only if the packets allow it.
    pub(crate) format: Format,
    /// Once this returns true, the output is incomplete and must be discarded.
    pub(crate) stop: &'a dyn Fn() -> bool,
}

impl Default for WriteOptions<'_> {
    fn default() -> Self {
        WriteOptions { format: Format::Pcap, stop: &|| false }
    }
}

/// The packets that have arrived, which include at least those that were indexed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PacketScan<'s> {
    capture: &'s Capture,
    n_indexed: u64,
}

impl<'s> PacketScan<'s> {
    pub(super) fn new(session: &'s Session) -> PacketScan<'s> {
        PacketScan { capture: session.capture(), n_indexed: session.index().n_packets() }
    }

    pub(super) fn packets(self) -> impl Iterator<Item = Packet<'s>> {
        let (mut reader, mut number) = (PacketReader::at_horizon(self.capture), 0);
        std::iter::from_fn(move || {
            for _ in 0..MAX_POLLS {
                match reader.next(self.capture) {
                    Step::Packet(packet) => {
                        number = packet.number;
                        return Some(packet);
                    }
                    Step::Pending if number < self.n_indexed => {
                        reader.wait(self.capture, POLL_INTERVAL);
                    }
                    Step::Pending | Step::End => break,
                }
            }
            None
        })
    }
}

impl Session {
    /// The time of the first packet that is still kept.
    pub(crate) fn first_packet_time(&self) -> Option<i64> {
        Some(PacketScan::new(self).packets().next()?.time)
    }
}

/// Writes every packet that has arrived, with the decryption secrets and host names of the input.
pub(crate) fn write_all_packets(
    session: &Session,
    out: impl io::Write,
    options: WriteOptions<'_>,
) -> io::Result<()> {
    let mut scan = PacketScan::new(session);
    let mut profile = WriterProfile::default().prefer(options.format);
    let (mut n_packets, mut end) = (0, 0);
    for packet in scan.packets().take_while(|_| !(options.stop)()) {
        profile.observe(&packet);
        end = packet.time.max(end);
        (scan.n_indexed, n_packets) = (packet.number, n_packets + 1);
    }
    let capture = session.capture();
    let secrets = capture.secrets().into_iter();
    let secrets: Vec<_> = secrets
        .map(|secret| (secret.kind, capture.bytes(secret.place, secret.len as usize)))
        // The window may have discarded the block.
        .filter(|(_, bytes)| !bytes.is_empty())
        .collect();
    let mut writer = CaptureWriter::new(out, profile, &secrets)?;
    writer.hosts(capture.hosts())?;
    // Later packets may not fit the profile.
    for packet in scan.packets().take(n_packets) {
        writer.packet(&packet)?;
    }
    writer.drops(end, capture.n_dropped())?;
    writer.finish()
}
