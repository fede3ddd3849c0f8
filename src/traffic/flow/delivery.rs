//! Passes the data, gaps, FIN and conflicts of one direction to the receiver. `connection.rs`
//! decides when, since that depends on both directions.

use super::half_stream::HalfStream;
use super::history::History;
use super::pending::PendingRun;
use super::{Close, End, FileOffset, FlowId, GapCause, Piece, Receiver, Run, limits};
use crate::traffic::net::Segment;

/// The destination of a connection's events.
pub(super) struct Outlet<'o, R> {
    pub(super) flow: FlowId,
    pub(super) receiver: &'o mut R,
    history: &'o mut History,
}

impl<'o, R> Outlet<'o, R> {
    pub(super) fn new(flow: FlowId, receiver: &'o mut R, history: &'o mut History) -> Self {
        Outlet { flow, receiver, history }
    }
}

impl HalfStream {
    #[inline(always)]
    pub(super) fn data(&mut self, from: End, piece: Piece, to: &mut Outlet<'_, impl Receiver>) {
        if !self.started {
            self.started = true;
            to.receiver.started(to.flow, from, self.is_at_stream_start());
        }
        let run = Run { piece, seq: self.seq(self.next) };
        self.remember(&piece, to.history);
        self.next += u64::from(piece.len);
        self.counts.bytes += u64::from(piece.len);
        to.receiver.data(to.flow, from, run);
    }

    pub(super) fn gap(
        &mut self,
        from: End,
        len: u64,
        lost: GapCause,
        to: &mut Outlet<'_, impl Receiver>,
    ) {
        self.skip(from, len, to);
        to.receiver.gap(to.flow, from, len, lost);
    }

    /// Moves past bytes that the capture does not have.
    pub(super) fn skip(&mut self, from: End, len: u64, to: &mut Outlet<'_, impl Receiver>) {
        if !self.started {
            self.started = true;
            to.receiver.started(to.flow, from, self.is_at_stream_start());
        }
        self.next += len;
        self.counts.lost += len;
        self.counts.gaps += 1;
    }

    fn is_at_stream_start(&self) -> bool {
        self.syn.is_some_and(|syn| self.seq(self.next) == syn.seq.wrapping_add(1))
    }

    /// Delivers the FIN if it is next in the stream; returns whether it was.
    pub(super) fn deliver_fin(&mut self, from: End, to: &mut Outlet<'_, impl Receiver>) -> bool {
        if self.close.is_some() || self.fin != Some(self.seq(self.next)) {
            return false;
        }
        self.close = Some(Close::Fin);
        self.counts.close = Some(Close::Fin);
        self.next += 1;
        to.receiver.closed(to.flow, from, Close::Fin);
        true
    }

    /// Delivers the part of a pending run that is new.
    pub(super) fn release(
        &mut self,
        run: PendingRun,
        from: End,
        to: &mut Outlet<'_, impl Receiver>,
    ) {
        let Some(run) = run.part(self.next, run.end()) else {
            return;
        };
        match run.piece {
            Some(piece) => self.data(from, piece, to),
            None => self.gap(from, run.len.into(), GapCause::SnapLength, to),
        }
    }

    /// Queues the new part of a segment's payload, and checks the rest for conflicts.
    pub(super) fn enqueue(
        &mut self,
        from: End,
        at: u64,
        segment: &Segment,
        ack: Option<u32>,
        to: &mut Outlet<'_, impl Receiver>,
    ) {
        let payload = segment.payload;
        let end = at + u64::from(payload.len);
        if at > self.next + limits::MAX_WINDOW {
            return;
        }
        if at < self.next {
            if !self.started
                && self.syn.is_none()
                && self.pending.first().is_none_or(|run| at < run.at)
            {
                // The stream began before the first byte seen so far.
                self.next = at;
            } else {
                self.check_retransmission(from, at, payload, to);
            }
        }
        let mut conflict = false;
        let new = |at, len, piece| PendingRun { at, len, piece, ack };
        let data = new(at, payload.len, Some(payload)).part(self.next, u64::MAX);
        if let Some(run) = data {
            let n_added = self.pending.insert(run, |old, new| {
                if let (Some(old), Some(new)) = (old.piece, new.piece) {
                    conflict |= differ(old.place, new.place, old.len, to.receiver);
                }
            });
            self.counts.retransmits += u32::from(n_added == 0);
        }
        if let Some(run) = new(end, segment.missing, None).part(self.next, u64::MAX) {
            self.pending.insert(run, |_, _| {});
        }
        if conflict {
            self.counts.conflicts += 1;
            to.receiver.conflict(to.flow, from, payload);
        }
    }

    /// Compares a retransmission with the bytes that were delivered.
    fn check_retransmission(
        &mut self,
        from: End,
        at: u64,
        payload: Piece,
        to: &mut Outlet<'_, impl Receiver>,
    ) {
        // A keep-alive probe repeats the last byte, with any value (RFC 9293 section 3.8.4).
        if payload.len <= 1 && at + 1 == self.next {
            return;
        }
        if at + u64::from(payload.len) <= self.next {
            self.counts.retransmits += 1;
        }
        let conflict = self
            .overlaps(at, payload, to.history)
            .any(|(old, new, len)| differ(old, new, len, to.receiver));
        if conflict {
            self.counts.conflicts += 1;
            to.receiver.conflict(to.flow, from, payload);
        }
    }
}

fn differ(old: FileOffset, new: FileOffset, len: u32, to: &impl Receiver) -> bool {
    old != new && to.bytes(old, len) != to.bytes(new, len)
}
