//! Lists the TCP segments of connections and messages. The index stores nothing for this: the
//! packets are read again, up to the last one that was indexed.
//!
//! Reassembly runs again too, so that segments fall into the same connections.

mod carried;
mod listing;
mod replay;
mod selection;

pub(crate) use crate::traffic::flow::{AnalysisFlag, Window};
pub(crate) use crate::traffic::net::Flags as TcpFlags;
pub(crate) use listing::{SegmentPacket, TcpSegment};
pub(crate) use selection::MAX_SEGMENTS;
