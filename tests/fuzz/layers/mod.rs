//! One fuzz function per layer. Each panics if the layer violates an invariant; most only check
//! that the layer itself never panics.
//!
//! The integration tests compile these files too, so the fuzz targets cannot go stale.

mod capture;
mod decode;
mod encode;
mod filter;
mod flow;
mod hextext;
mod kafka;
pub(crate) mod net;
mod paste;
mod payload;
mod pcap;
mod records;
pub(crate) mod redaction;
mod render;
mod schema;
mod session;
mod tls;
mod value_format;
mod wire;

/// A layer's name and fuzz function.
type Layer = (&'static str, fn(&[u8]));

/// The layers that are fuzzed, in the order in which data flows through them.
pub(crate) const LAYERS: [Layer; 17] = [
    ("wire", wire::run),
    ("capture", capture::run),
    ("net", net::run),
    ("flow", flow::run),
    ("tls", tls::run),
    ("schema", schema::run),
    ("kafka", kafka::run),
    ("records", records::run),
    ("value_format", value_format::run),
    ("payload", payload::run),
    ("decode", decode::run),
    ("encode", encode::run),
    ("hextext", hextext::run),
    ("paste", paste::run),
    ("redaction", redaction::run),
    ("filter", filter::run),
    ("render", render::run),
];

/// Runs the fuzz function of `layer`.
pub(crate) fn run(layer: &str, data: &[u8]) {
    let (_, run) = LAYERS.iter().find(|(name, _)| *name == layer).unwrap();
    run(data);
}
