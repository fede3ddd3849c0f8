//! Fuzz target for the layer of the same name; see `layers`.
#![no_main]

#[path = "../../it/support/audit.rs"]
mod audit;
#[path = "../layers/mod.rs"]
mod layers;

libfuzzer_sys::fuzz_target!(|data: &[u8]| layers::run("paste", data));
