//! Lines that describe a packet without its bytes, as `tcpdump` and `tcpdump -A` print them. The length
//! in such a line is that of the packet, and not a size on the wire.

use memchr::memmem;

use crate::text::hextext::confidence;
use crate::text::hextext::findings::{Findings, RawError};

/// What a summary has in tcpdump (also with `-v` or `-q`), tshark and DeepFlow, and what
/// tcpdump's banner has.
const MARKS: [[&str; 2]; 7] = [
    ["link-type ", "snapshot length "],
    ["link-type ", "capture size "],
    ["Flags [", ", length "],
    ["proto TCP", ", length "],
    [" > ", ": tcp "],
    ["Seq=", " Len="],
    [" > ", " LEN "],
];

pub(super) fn is_summary(line: &[u8]) -> bool {
    MARKS.iter().any(|marks| marks.iter().all(|mark| memmem::find(line, mark.as_bytes()).is_some()))
}

/// Adds an error for the first summary.
pub(crate) fn find(code: &[u8], found: &mut Findings) {
    let lines = code.split_inclusive(|&byte| byte == b'\n');
    let at = lines.take_while(|line| !is_summary(line)).map(<[u8]>::len).sum();
    if at < code.len() {
        found.errors.push(RawError {
            at,
            confidence: confidence::PACKET_SUMMARY_ERROR,
            found: "a summary of a packet, which lacks its bytes".to_owned(),
            expected: "a dump from `tcpdump -X`, or a capture from `tcpdump -w`".to_owned(),
        });
    }
}
