//! Copies captured packets to the spool and to the user's file.
//!
//! Without a file, a full spool pauses the copy, and the kernel counts what it then drops. The file
//! never waits for the spool: while that is full, packets go only to the file.
//!
//! If the file cannot be written, a capture program is ended. The proxy has clients to serve, so its
//! packets go on to the spool.

use std::io::{self, Read};
use std::thread::{self, JoinHandle};
use std::time::Instant;

use jiff::Timestamp;
use pcap_parser::{DSB_MAGIC, IDB_MAGIC, NRB_MAGIC, SHB_MAGIC};

use super::{LiveMonitor, copy_file::CopyFile, queue::QueueWriter};
use crate::traffic::capture::format::{
    pcap::{FILE_HEADER_LEN, MAX_PACKET_LEN, PcapLayout},
    pcapng::{BLOCK_HEADER_LEN, MAX_BLOCK_LEN, Section, starts_section},
    recovery,
};

const CHUNK_LEN: usize = 1 << 20;

/// What a run of bytes in a capture file is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// A file header or block that later packets depend on.
    Header,
    Packet,
    /// Statistics, or bytes that cannot be parsed.
    Other,
}

/// Copies `packets` until they end. The file is completed even if the spool is no longer read.
pub(super) fn spawn(
    packets: impl Read + Send + 'static,
    spool: &QueueWriter,
    copy: Option<CopyFile>,
    monitor: &LiveMonitor,
) -> JoinHandle<()> {
    let (spool, monitor) = (spool.clone(), monitor.clone());
    let notice = copy.as_ref().and_then(CopyFile::continuation_notice);
    monitor.lock().information.extend(notice);
    thread::spawn(move || {
        let result = run(packets, &spool, copy, &monitor);
        // The status is complete before the spool sees the end of its input.
        let mut status = monitor.lock();
        status.failure = result.err().or(status.failure.take());
        status.has_ended = true;
        spool.close();
    })
}

fn run(
    mut packets: impl Read,
    spool: &QueueWriter,
    mut copy: Option<CopyFile>,
    monitor: &LiveMonitor,
) -> Result<(), String> {
    let (mut buffer, mut unsplit) = (vec![0; CHUNK_LEN], Vec::new());
    let mut splitter = Splitter::Start;
    loop {
        let chunk = match packets.read(&mut buffer) {
            Ok(len) => buffer.get(..len).unwrap_or_default(),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(format!("cannot read the captured packets: {error}")),
        };
        monitor.lock().last_delivery = Instant::now();
        if let Some(file) = &mut copy {
            if chunk.is_empty() {
                splitter = Splitter::Unparsed;
            }
            unsplit.extend_from_slice(chunk);
            let (mut rest, is_behind) = (unsplit.as_slice(), spool.is_full());
            let (mut written, mut n_skipped) = (Ok(()), 0);
            while let Some((part, bytes)) = splitter.next(&mut rest) {
                written = written.and_then(|()| file.write(part, bytes));
                match part {
                    Part::Packet if is_behind => n_skipped += 1,
                    _ => spool.push(bytes),
                }
            }
            unsplit.drain(..unsplit.len() - rest.len());
            let written = written.and_then(|()| file.flush());
            let mut status = monitor.lock();
            status.n_skipped += n_skipped;
            status.files = Some(file.names());
            if let Err(cause) = written {
                let time = Timestamp::now().strftime("%T");
                let failure = format!("{cause}; the packets from {time} UTC on are not saved");
                status.copy_failure = Some(failure);
                if !status.is_proxy() {
                    status.has_ended = true;
                    return Ok(());
                }
                spool.push(&unsplit);
                copy = None;
            }
        } else {
            spool.wait_for_room();
            spool.push(chunk);
        }
        if chunk.is_empty() {
            return Ok(());
        }
    }
}

/// Finds the boundaries of records and blocks.
enum Splitter {
    Start,
    Pcap(PcapLayout),
    Pcapng(Section),
    /// The rest is passed on as it is, for the reader to explain.
    Unparsed,
}

impl Splitter {
    /// Removes the first part from `rest`, if it is complete.
    fn next<'b>(&mut self, rest: &mut &'b [u8]) -> Option<(Part, &'b [u8])> {
        let (part, len) = match self {
            Splitter::Unparsed => (Part::Other, Some(rest.len()).filter(|&len| len > 0)?),
            Splitter::Start if rest.len() < FILE_HEADER_LEN => return None,
            Splitter::Start => {
                let section = Section::new(rest, 0).filter(|_| starts_section(rest));
                *self = match (section, PcapLayout::parse(rest)) {
                    (Some(section), _) => Splitter::Pcapng(section),
                    (None, Some(layout)) => Splitter::Pcap(layout),
                    (None, None) => Splitter::Unparsed,
                };
                match self {
                    Splitter::Pcap(_) => (Part::Header, FILE_HEADER_LEN),
                    _ => return self.next(rest),
                }
            }
            Splitter::Pcap(layout) => match recovery::record_header(*layout, rest)? {
                header if header.captured_len > MAX_PACKET_LEN => return self.give_up(rest),
                header => (Part::Packet, layout.record_len(&header)),
            },
            Splitter::Pcapng(section) => {
                let header = section.header(rest.get(..BLOCK_HEADER_LEN)?)?;
                let part = match header.block_type {
                    _ if !header.has_valid_len() || header.len > MAX_BLOCK_LEN => {
                        return self.give_up(rest);
                    }
                    SHB_MAGIC | IDB_MAGIC | NRB_MAGIC | DSB_MAGIC => Part::Header,
                    pcap_parser::EPB_MAGIC | pcap_parser::SPB_MAGIC => Part::Packet,
                    _ => Part::Other,
                };
                (part, header.len as usize)
            }
        };
        Some((part, rest.split_off(..len)?))
    }

    fn give_up<'b>(&mut self, rest: &mut &'b [u8]) -> Option<(Part, &'b [u8])> {
        *self = Splitter::Unparsed;
        self.next(rest)
    }
}
