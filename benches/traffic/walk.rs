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
    println!("{} bytes of payload", payload(file));
    true
}

/// Times the baseline on `file`.
pub fn bare_walk(file: &str) -> Duration {
    let program = std::env::current_exe().unwrap();
    time(program.to_str().unwrap(), &[WALK, file])
}

/// The total number of TCP payload bytes in `file`.
fn payload(file: &str) -> usize {
    let mut reader = LegacyPcapReader::new(1 << 20, File::open(file).unwrap()).unwrap();
    let mut n_bytes = 0;
    loop {
        match reader.next() {
            Ok((used, block)) => {
                if let PcapBlockOwned::Legacy(packet) = block
                    && let Ok(packet) = SlicedPacket::from_ethernet(packet.data)
                    && let Some(TransportSlice::Tcp(tcp)) = packet.transport
                {
                    n_bytes += tcp.payload().len();
                }
                reader.consume(used);
            }
            Err(PcapError::Incomplete(_)) => reader.refill().unwrap(),
            Err(PcapError::Eof) => return n_bytes,
            Err(error) => panic!("{error}"),
        }
    }
}
