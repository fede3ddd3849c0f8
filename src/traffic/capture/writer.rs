//! Writes packets to a capture file, preserving their bytes and nanosecond timestamps.
//!
//! The output is classic pcap unless several link types, embedded secrets or out-of-range times
//! require pcapng, or that is asked for. Comments are not copied.

use std::io::{self, Write};
use std::net::IpAddr;

use bytes::BufMut;

use super::{LinkType, Packet};

/// The properties of a set of packets that determine the output format.
#[derive(Clone, Debug, Default)]
pub struct WriterProfile {
    links: Vec<LinkType>,
    has_nanos: bool,
    /// Some time does not fit into 32 bits of seconds.
    has_out_of_range_times: bool,
    is_pcapng_wanted: bool,
}

impl WriterProfile {
    /// Selects `format`, unless the packets require pcapng.
    pub(crate) fn prefer(mut self, format: super::Format) -> WriterProfile {
        self.is_pcapng_wanted = format == super::Format::Pcapng;
        self
    }

    /// Records a packet that will be written.
    pub fn observe(&mut self, packet: &Packet<'_>) {
        if !self.links.contains(&packet.link) {
            self.links.push(packet.link);
        }
        self.has_nanos |= packet.time % 1_000 != 0;
        let seconds = packet.time.div_euclid(1_000_000_000);
        self.has_out_of_range_times |= u32::try_from(seconds).is_err();
    }

    fn fits_pcap(&self) -> bool {
        self.links.len() <= 1 && !self.has_out_of_range_times && !self.is_pcapng_wanted
    }
}

/// Writes packets to a file or pipe.
pub struct CaptureWriter<W> {
    out: W,
    links: Vec<LinkType>,
    format: Format,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Format {
    /// `unit` is the number of nanoseconds per unit of the timestamp's fractional part.
    Pcap {
        unit: u32,
    },
    Pcapng,
}

/// The largest packet that both tcpdump and Wireshark accept.
const SNAP_LEN: u32 = 262_144;

/// Block types and options of pcapng.
const SECTION: u32 = 0x0a0d_0d0a;
const INTERFACE: u32 = 1;
const NAMES: u32 = 4;
const STATISTICS: u32 = 5;
const PACKET: u32 = 6;
const SECRETS: u32 = 10;
const TIME_RESOLUTION: u16 = 9;
const INTERFACE_DROPS: u16 = 5;

impl<W: Write> CaptureWriter<W> {
    /// Writes the file header for the packets in `profile`, followed by `secrets`, each with its
    /// pcapng secrets type.
    ///
    /// # Errors
    /// Writing fails.
    pub fn new(
        mut out: W,
        profile: WriterProfile,
        secrets: &[(u32, &[u8])],
    ) -> io::Result<CaptureWriter<W>> {
        if profile.fits_pcap() && secrets.is_empty() {
            let (magic, unit) =
                if profile.has_nanos { (0xa1b2_3c4d, 1) } else { (0xa1b2_c3d4, 1_000) };
            let link = profile.links.first().map_or(1, |link| link.0);
            let mut header = Vec::new();
            header.put_u32_le(magic);
            header.put_u16_le(2);
            header.put_u16_le(4);
            // No time zone, no accuracy.
            header.put_bytes(0, 8);
            header.put_u32_le(SNAP_LEN);
            header.put_u32_le(link.into());
            out.write_all(&header)?;
            return Ok(CaptureWriter { out, links: profile.links, format: Format::Pcap { unit } });
        }
        let mut writer = CaptureWriter { out, links: profile.links, format: Format::Pcapng };
        let mut section = Vec::new();
        section.put_u32_le(0x1a2b_3c4d);
        section.put_u16_le(1);
        section.put_u16_le(0);
        // The section length is unspecified.
        section.put_u64_le(u64::MAX);
        writer.block(SECTION, &[&section])?;
        for (kind, bytes) in secrets {
            // Secrets that were read from a capture are always shorter than 4 GiB.
            let len = u32::try_from(bytes.len()).unwrap_or(0);
            writer.block(SECRETS, &[&kind.to_le_bytes(), &len.to_le_bytes(), bytes])?;
        }
        for link in std::mem::take(&mut writer.links) {
            writer.interface(link)?;
        }
        Ok(writer)
    }

    fn interface(&mut self, link: LinkType) -> io::Result<()> {
        let mut interface = Vec::new();
        interface.put_u16_le(link.0);
        interface.put_u16_le(0);
        interface.put_u32_le(SNAP_LEN);
        interface.put_u16_le(TIME_RESOLUTION);
        interface.put_u16_le(1);
        // Nanosecond resolution, padding, and the end of the options.
        interface.extend([9, 0, 0, 0, 0, 0, 0, 0]);
        self.links.push(link);
        self.block(INTERFACE, &[&interface])
    }

    /// Writes a packet of any link type. The format must be pcapng.
    pub(super) fn any_packet(&mut self, packet: &Packet<'_>) -> io::Result<()> {
        if !self.links.contains(&packet.link) {
            self.interface(packet.link)?;
        }
        self.packet(packet)
    }

    pub(super) fn output(&mut self) -> &mut W {
        &mut self.out
    }

    /// Writes a packet, or skips it if its link type was not in the profile.
    ///
    /// # Errors
    /// Writing fails.
    pub fn packet(&mut self, packet: &Packet<'_>) -> io::Result<()> {
        let Some(interface) = self.links.iter().position(|&link| link == packet.link) else {
            return Ok(());
        };
        let captured = u32::try_from(packet.bytes.len()).unwrap_or(u32::MAX);
        match self.format {
            Format::Pcap { unit } => {
                let seconds = packet.time.div_euclid(1_000_000_000);
                let fraction = packet.time.rem_euclid(1_000_000_000) as u32 / unit;
                let seconds = u32::try_from(seconds).unwrap_or(0);
                for word in [seconds, fraction, captured, packet.original_len] {
                    self.out.write_all(&word.to_le_bytes())?;
                }
                self.out.write_all(packet.bytes)
            }
            Format::Pcapng => {
                // pcapng cannot represent times before 1970.
                let time = u64::try_from(packet.time).unwrap_or(0);
                let mut head = Vec::with_capacity(20);
                head.put_u32_le(interface as u32);
                head.put_u32_le((time >> 32) as u32);
                head.put_u32_le(time as u32);
                head.put_u32_le(captured);
                head.put_u32_le(packet.original_len);
                self.block(PACKET, &[&head, packet.bytes])
            }
        }
    }

    /// Names these hosts, if the format is pcapng.
    pub(crate) fn hosts(
        &mut self,
        hosts: impl IntoIterator<Item = (IpAddr, String)>,
    ) -> io::Result<()> {
        if self.format != Format::Pcapng {
            return Ok(());
        }
        hosts.into_iter().try_for_each(|(address, name)| self.host(address, &name))
    }

    /// Writes a name resolution block. The format must be pcapng.
    pub(super) fn host(&mut self, address: IpAddr, name: &str) -> io::Result<()> {
        let (kind, octets): (u16, _) = match address {
            IpAddr::V4(address) => (1, address.octets().to_vec()),
            IpAddr::V6(address) => (2, address.octets().to_vec()),
        };
        let len = (octets.len() + name.len() + 1) as u16;
        // The zeros end the name, and then the records.
        let parts = [&kind.to_le_bytes(), &len.to_le_bytes(), &*octets, name.as_bytes(), &[0; 5]];
        self.block(NAMES, &parts)
    }

    /// States how many packets had been dropped by `time`, if any were. Returns that count if the format
    /// cannot state it, and otherwise 0.
    pub(crate) fn drops(&mut self, time: i64, n_dropped: u64) -> io::Result<u64> {
        if n_dropped == 0 || self.format != Format::Pcapng || self.links.is_empty() {
            return Ok(n_dropped);
        }
        let time = u64::try_from(time).unwrap_or(0);
        let mut statistics = Vec::new();
        // The first interface stands for all.
        statistics.put_u32_le(0);
        statistics.put_u32_le((time >> 32) as u32);
        statistics.put_u32_le(time as u32);
        statistics.put_u16_le(INTERFACE_DROPS);
        statistics.put_u16_le(8);
        statistics.put_u64_le(n_dropped);
        // The end of the options.
        statistics.put_u32_le(0);
        self.block(STATISTICS, &[&statistics])?;
        Ok(0)
    }

    /// Flushes the output.
    ///
    /// # Errors
    /// Writing fails.
    pub fn finish(mut self) -> io::Result<()> {
        self.out.flush()
    }

    fn block(&mut self, block_type: u32, parts: &[&[u8]]) -> io::Result<()> {
        let len: usize = parts.iter().map(|part| part.len()).sum();
        let padding = len.next_multiple_of(4) - len;
        // The type and the two length fields add 12 bytes.
        let Ok(total) = u32::try_from(len + padding + 12) else {
            return Err(io::ErrorKind::InvalidData.into());
        };
        self.out.write_all(&block_type.to_le_bytes())?;
        self.out.write_all(&total.to_le_bytes())?;
        for part in parts {
            self.out.write_all(part)?;
        }
        self.out.write_all([0; 4].get(..padding).unwrap_or_default())?;
        self.out.write_all(&total.to_le_bytes())
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::traffic::capture::{Capture, FileOffset, PacketReader, Step};

    fn packet(time: i64, link: u16, bytes: &[u8]) -> Packet<'_> {
        Packet {
            number: 1,
            number_in_file: 1,
            time,
            link: LinkType(link),
            bytes,
            original_len: bytes.len() as u32 + 3,
            record: FileOffset::default(),
            header: FileOffset::default(),
            place: FileOffset::default(),
        }
    }

    fn written(packets: &[Packet<'_>], secrets: &[(u32, &[u8])]) -> Vec<u8> {
        let mut profile = WriterProfile::default();
        packets.iter().for_each(|packet| profile.observe(packet));
        let mut file = Vec::new();
        let mut writer = CaptureWriter::new(&mut file, profile, secrets).unwrap();
        packets.iter().for_each(|packet| writer.packet(packet).unwrap());
        writer.finish().unwrap();
        file
    }

    fn read(file: Vec<u8>) -> Vec<(i64, u16, Vec<u8>, u32)> {
        let capture = Capture::from_bytes(vec![file]).unwrap();
        let mut reader = PacketReader::new();
        let mut packets = Vec::new();
        while let Step::Packet(packet) = reader.next(&capture) {
            let Packet { time, link, bytes, original_len, .. } = packet;
            packets.push((time, link.0, bytes.to_vec(), original_len));
        }
        assert!(reader.take_notes().is_empty());
        packets
    }

    #[test]
    fn written_packets_round_trip() {
        const MICROS: i64 = 1_700_000_000_123_456_000;
        for (packets, magic) in [
            (vec![packet(MICROS, 1, b"abc"), packet(MICROS + 1_000, 1, b"")], 0xa1b2_c3d4u32),
            (vec![packet(MICROS + 1, 101, b"abcde")], 0xa1b2_3c4d),
            (vec![packet(MICROS, 1, b"a"), packet(MICROS + 7, 113, b"abcd")], SECTION),
            (vec![packet(1 << 62, 1, b"late")], SECTION),
        ] {
            let file = written(&packets, &[]);
            assert_eq!(file[..4], magic.to_le_bytes());
            let expected: Vec<_> = packets
                .iter()
                .map(|p| (p.time, p.link.0, p.bytes.to_vec(), p.original_len))
                .collect();
            assert_eq!(read(file), expected);
        }
    }

    #[test]
    fn secrets_precede_the_packets() {
        let secret = (0x544c_534b, &b"CLIENT_RANDOM 00 11\n"[..]);
        let file = written(&[packet(1_000, 1, b"abc")], &[secret]);
        let capture = Capture::from_bytes(vec![file]).unwrap();
        let mut reader = PacketReader::new();
        assert_matches!(reader.next(&capture), Step::Packet(_));
        let found = capture.secrets();
        assert_eq!(found.len(), 1);
        assert_eq!(capture.bytes(found[0].place, found[0].len as usize), secret.1);
    }
}
