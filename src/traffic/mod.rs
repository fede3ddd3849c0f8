//! Packets to Kafka frames: capture files, TCP reassembly, TLS decryption and framing.
//! Files and pipes enter, and requests matched with their responses leave.

pub mod capture;
pub(crate) mod flow;
pub(crate) mod kafka;
pub mod net;
#[cfg(feature = "application")]
pub(crate) mod proxy;
#[cfg(feature = "captures")]
pub mod tls;
