//! Names from release 0.1.0 that have since been moved or renamed.

pub use super::{
    PacketPayloads as Unpacked, extract_payloads as unpack,
    gaps::{remaining_after_gap as owed, split_at as split, split_at_gaps as pieces},
    prepare::{capture_dump_message as capture_in, prepare},
    rank::{
        first_error as tree_problem, first_message_error as message_problem, measure_fit as fit,
    },
    recognise::{is_record_data as is_log, is_sasl_token as is_token},
};
