//! The baseline for any capture reader: iterate over packets with pcap-parser and locate each TCP
//! payload with etherparse. It runs in a child process.

use std::{fs::File, time::Duration};

use etherparse::{SlicedPacket, TransportSlice};
use pcap_parser::{LegacyPcapReader, PcapBlockOwned, PcapError, traits::PcapReaderIterator};

use crate::command::time;

/// The argument that makes this executable run the baseline and exit.
const WALK: &str = "walk";

/// If this is the baseline child process, scans the file in its arguments and returns true.
pub fn is_walker() -> bool {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [WALK, file] = args.iter().map(String::as_str).collect::<Vec<_>>()[..] else {
        return false;
    };
    let mut n_bytes = 0;
    for_each_payload(file, |payload| n_bytes += payload.len());
    println!("{n_bytes} bytes of payload");
    true
}

/// Times the baseline on `file`.
pub fn bare_walk(file: &str) -> Duration {
    let program = std::env::current_exe().unwrap();
    time(program.to_str().unwrap(), &[WALK, file])
}

/// Calls `visit` with the payload of each TCP segment in `file`.
pub fn for_each_payload(file: &str, mut visit: impl FnMut(&[u8])) {
    let mut reader = LegacyPcapReader::new(1 << 20, File::open(file).unwrap()).unwrap();
    loop {
        match reader.next() {
            Ok((used, block)) => {
                if let PcapBlockOwned::Legacy(packet) = block
                    && let Ok(packet) = SlicedPacket::from_ethernet(packet.data)
                    && let Some(TransportSlice::Tcp(tcp)) = packet.transport
                {
                    visit(tcp.payload());
                }
                reader.consume(used);
            }
            Err(PcapError::Incomplete(_)) => reader.refill().unwrap(),
            Err(PcapError::Eof) => return,
            Err(error) => panic!("{error}"),
        }
    }
}
