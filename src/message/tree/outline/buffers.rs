//! Relates the ids of an outline's buffers to the numbers that outputs show.
//!
//! A buffer's id is its number, whatever is open. Only if a message has too many buffers for that do
//! the later ones share a range of ids, the slots, in the order in which they are opened.

use super::batch::Batch;
use crate::message::tree::{Buffer, Tree};
use crate::protocol::wire::{BufferId, Span};

/// The lowest id that may be a slot. That leaves more slots than a budget has room for batches.
const FIRST_SLOT: u32 = 0xd000;

/// The buffer of an address in a slot. Its offset has the number in the bits from [`NUMBER_SHIFT`].
const BEYOND_IDS: BufferId = BufferId(u16::MAX);
const NUMBER_SHIFT: u32 = 32;

impl Tree {
    /// The buffers that have their bytes, unlike those of deferred batches.
    pub(crate) fn open_buffers(&self) -> impl Iterator<Item = (BufferId, &Buffer)> + Clone {
        let buffers = (0..=u16::MAX).map(BufferId).zip(&self.buffers);
        buffers.filter(|(id, buffer)| *id == BufferId::FRAME || buffer.source.is_some())
    }

    /// The number of buffers, with the frame and those of deferred batches.
    pub(crate) fn n_buffers(&self) -> usize {
        self.buffers.len().max(1 + self.outline.n_buffers as usize)
    }

    /// The numbers of all buffers, in no order and some twice.
    pub(crate) fn buffer_numbers(&self) -> impl Iterator<Item = u32> {
        (1..=self.outline.n_buffers).chain(self.open_buffers().map(|(_, buffer)| buffer.number))
    }

    /// The number that outputs show for a buffer.
    pub(crate) fn buffer_number(&self, id: BufferId) -> u32 {
        self.buffers.get(usize::from(id.0)).map_or(id.0.into(), |buffer| buffer.number)
    }

    /// The id of the buffer with this number, if it is open.
    pub(crate) fn buffer_id(&self, number: u32) -> Option<BufferId> {
        self.open_buffers().find(|(_, buffer)| buffer.number == number).map(|(id, _)| id)
    }

    /// The batch of an outline that decompresses to the buffer with this number.
    pub(crate) fn batch_of_buffer(&self, number: u32) -> Option<&Batch> {
        if let Some(nth) = number.checked_sub(self.outline.n_buffers + 1) {
            // A compressed key or value.
            let is_earlier = |it: &Batch| it.before.n_ordinals + it.own.n_ordinals <= nth / 2;
            return self.batches().get(self.batches().partition_point(is_earlier));
        }
        let is_earlier = |it: &Batch| it.before.n_buffers + it.own.n_buffers < number;
        let batch = self.batches().get(self.batches().partition_point(is_earlier))?;
        (batch.before.n_buffers < number).then_some(batch)
    }

    /// The batch of an outline that has the first byte of `address`.
    pub(crate) fn batch_at(&self, address: Span) -> Option<&Batch> {
        if address.buffer != BufferId::FRAME {
            return self.batch_of_buffer(split(address).0);
        }
        let idx = self.batches().partition_point(|it| self.span(it.node).end() <= address.at);
        self.batches().get(idx).filter(|it| self.span(it.node).at <= address.at)
    }

    /// The form of `span` that is the same in every outline of the message. `part` is the tree that it
    /// is from: this one, or that of a batch.
    pub(crate) fn address(&self, part: &Tree, span: Span) -> Span {
        let number = part.buffer_number(span.buffer);
        if !self.is_outline() || number < self.first_slot() {
            return Span { buffer: BufferId(number as u16), ..span };
        }
        let at = u64::from(number) << NUMBER_SHIFT | span.at as u64;
        Span { buffer: BEYOND_IDS, at: usize::try_from(at).unwrap_or(usize::MAX), ..span }
    }

    /// The span at `address`, if its buffer is open.
    pub(crate) fn resolve(&self, address: Span) -> Option<Span> {
        if !self.is_outline() {
            return Some(address);
        }
        let (number, at) = split(address);
        Some(Span { buffer: self.buffer_id(number)?, at, ..address })
    }

    pub(super) fn first_slot(&self) -> u32 {
        FIRST_SLOT.min(self.outline.n_buffers + 1)
    }
}

/// The buffer number and the offset of an address.
fn split(address: Span) -> (u32, usize) {
    if address.buffer == BEYOND_IDS {
        ((address.at as u64 >> NUMBER_SHIFT) as u32, address.at & u32::MAX as usize)
    } else {
        (address.buffer.0.into(), address.at)
    }
}

/// The buffers of an outline that is being built. Those of deferred batches have only their number.
pub(super) struct BufferTable {
    pub buffers: Vec<Buffer>,
    first_slot: u32,
    slots: foldhash::HashMap<u32, BufferId>,
}

impl BufferTable {
    pub(super) fn new(outline: &Tree) -> BufferTable {
        let (first_slot, absent) = (outline.first_slot(), Buffer::new(Default::default(), None, 0));
        let frame = outline.buffers.first().map(|frame| Buffer { nodes: 0..0, ..frame.clone() });
        let others = (1..first_slot).map(|number| Buffer { number, ..absent.clone() });
        let buffers = frame.into_iter().chain(others).collect();
        BufferTable { buffers, first_slot, slots: Default::default() }
    }

    /// The number of slots that are not taken.
    pub(super) fn n_free(&self) -> usize {
        usize::from(BEYOND_IDS.0).saturating_sub(self.buffers.len())
    }

    /// The id for the buffer with this number. The caller checks that a slot is free.
    pub(super) fn id(&mut self, number: u32) -> BufferId {
        if number < self.first_slot {
            return BufferId(number as u16);
        }
        *self.slots.entry(number).or_insert_with(|| {
            self.buffers.push(Buffer::new(Default::default(), None, number));
            BufferId((self.buffers.len() - 1) as u16)
        })
    }

    /// The id of the buffer with this number, if it has its bytes.
    pub(super) fn open_id(&self, number: u32) -> Option<BufferId> {
        let is_own_id = number < self.first_slot;
        let id = if is_own_id { BufferId(number as u16) } else { *self.slots.get(&number)? };
        self.buffers.get(usize::from(id.0))?.source.map(|_| id)
    }

    /// `span`, which is in a buffer of `from`, with that buffer's id in this table.
    pub(super) fn span(&mut self, from: &Tree, span: Span) -> Span {
        Span { buffer: self.id(from.buffer_number(span.buffer)), ..span }
    }
}
