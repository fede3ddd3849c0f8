//! Packets to Kafka frames.

mod archives;
mod capture_gaps;
mod comments;
mod docker;
mod exported_pdus;
mod faulty_peers;
mod imperfect_captures;
#[cfg(target_os = "linux")]
mod input_matrix;
mod inputs;
mod key_logs;
#[cfg(target_os = "linux")]
mod live_capture;
#[cfg(target_os = "linux")]
mod live_silence;
mod proxy;
mod recovery;
mod sidecars;
mod unrelated_connections;
mod vendors;
