//! Searches for the likeliest readings of a malformed message, from left to right.
//!
//! A *reading* assigns every byte to a slot of the layout, with any number of deviations. Its cost
//! is in bits: those that describe its values, plus the price of its deviations. Readings compete
//! only with those that have reached the same offset, so the work is linear in the bytes.
//!
//! The values of the request and batches with a valid CRC cost little, so they anchor a reading.
//! Discarded bytes never cost less than a value. `exact` first tries each single mistake in every
//! element; the beam search then tries several, and mistakes in one element.

mod anchors;
mod beam;
mod deviation;
mod elements;
mod exact;
mod frontier;
mod history;
mod layout;
mod moves;
mod parse;
mod step;
mod successors;
mod values;

pub(crate) use anchors::Anchors;
pub(super) use beam::search;
pub(super) use deviation::{Deviation, Family};
pub(super) use elements::MisalignmentKind;
pub(super) use exact::exact_readings;
pub(super) use layout::{Layout, Part, Slot, SlotId, SlotKind};
pub(crate) use moves::uuid_as_text;
pub(super) use parse::Parse;
pub(super) use step::{Datum, Move, Nesting};
pub(super) use values::Input;

/// An assumption about the bytes before the first slot.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Start {
    /// The offset of the first slot.
    pub at: usize,
    pub cost: f64,
    /// Where the size prefix ends the message.
    pub declared_end: Option<usize>,
    /// The price of assuming that the end of the message is not there; `None` if it must be.
    pub truncation_price: Option<f64>,
    pub is_little_endian: bool,
    /// Whether the correlation id has been read already.
    pub follows_id: bool,
}

/// How much a search may try.
#[derive(Clone, Copy, Debug)]
pub(super) struct Effort {
    /// The readings that are continued at each offset.
    pub beam_width: usize,
    pub may_deviate: bool,
}

/// The steps that the searches for one message may still take. One that tries new deviations counts
/// several times.
#[derive(Debug)]
pub(super) struct Budget(pub usize);

impl Budget {
    pub(super) fn spend(&mut self, n_steps: usize) {
        self.0 = self.0.saturating_sub(n_steps);
    }

    pub(super) fn is_spent(&self) -> bool {
        self.0 == 0
    }
}
