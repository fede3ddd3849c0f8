//! Names from release 0.1.0 that have since been renamed.

pub use super::{
    PayloadKind as Holding, RecordSetReader as Reader, batch_crc_matches as fits_checksum,
    count_valid_batches as sound_batches, count_valid_batches_in_pieces as all_sound_batches,
    is_plausible_offset as is_offset, looks_like_records as are_records,
};
