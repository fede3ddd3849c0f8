//! Pasted text to its messages.

mod annotated_hex;
mod comments;
mod conversation_dumps;
mod copied_bytes;
mod cut_and_lone;
mod gaps_in_lists;
mod identification;
mod identify_once;
mod later_releases;
mod line_endings;
mod log_numbers;
mod lone_responses;
mod own_output;
mod paste_agreement;
mod paste_evidence;
mod paste_pairing;
mod paste_round_trip;
mod paste_surroundings;
mod pasted_packets;
mod prompts;
mod proven_faults;
mod sensible_fits;
mod settled_types;
mod stated_types;
mod terminal_output;
mod text_beside_bytes;
// The options are those of the GNU tools.
#[cfg(target_os = "linux")]
mod tool_dumps;
mod unbatched_records;
