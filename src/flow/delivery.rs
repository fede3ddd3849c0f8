//! What one direction hands on: runs, gaps, its end, and retransmissions that differ.
//!
//! Not here: when it may do so, which depends on the other direction (`connection.rs`).

use super::half::Half;
use super::history::History;
use super::waiting::Waiting;
use super::{Close, End, FlowId, Lost, Piece, Place, Receiver, Run, limits};
use crate::net::Segment;

/// Where a connection delivers to.
pub(super) struct Outlet<'o, R> {
    pub(super) flow: FlowId,
    pub(super) receiver: &'o mut R,
    history: &'o mut History,
}

impl<'o, R> Outlet<'o, R> {
    pub(super) fn new(flow: FlowId, receiver: &'o mut R, history: &'o mut History) -> Self {
        Outlet {
            flow,
            receiver,
            history,
        }
    }
}

impl Half {
    #[inline(always)]
    pub(super) fn data(&mut self, from: End, piece: Piece, to: &mut Outlet<'_, impl Receiver>) {
        if !self.started {
            self.started = true;
            to.receiver.started(to.flow, from, self.starts_whole());
        }
        let run = Run {
            piece,
            seq: self.seq(self.next),
        };
        self.remember(&piece, to.history);
        self.next += u64::from(piece.len);
        self.counts.bytes += u64::from(piece.len);
        to.receiver.data(to.flow, from, run);
    }

    pub(super) fn gap(
        &mut self,
        from: End,
        len: u64,
        lost: Lost,
        to: &mut Outlet<'_, impl Receiver>,
    ) {
        // A FIN that was not captured takes a number but no byte.
        if !self.started {
            self.started = true;
            to.receiver.started(to.flow, from, self.starts_whole());
        }
        self.next += len;
        self.counts.lost += len;
        self.counts.gaps += 1;
        to.receiver.gap(to.flow, from, len, lost);
    }

    fn starts_whole(&self) -> bool {
        self.syn
            .is_some_and(|syn| self.seq(self.next) == syn.seq.wrapping_add(1))
    }

    /// Passes the FIN if it is next.
    pub(super) fn end(&mut self, from: End, to: &mut Outlet<'_, impl Receiver>) -> bool {
        if self.close.is_some() || self.fin != Some(self.seq(self.next)) {
            return false;
        }
        self.close = Some(Close::Fin);
        self.counts.close = Some(Close::Fin);
        self.next += 1;
        to.receiver.closed(to.flow, from, Close::Fin);
        true
    }

    pub(super) fn release(&mut self, run: Waiting, from: End, to: &mut Outlet<'_, impl Receiver>) {
        let Some(run) = run.part(self.next, run.end()) else {
            return;
        };
        match run.piece {
            Some(piece) => self.data(from, piece, to),
            None => self.gap(from, run.len.into(), Lost::SnapLength, to),
        }
    }

    /// Puts the payload of a segment among what waits, as far as it is new.
    pub(super) fn wait(
        &mut self,
        from: End,
        at: u64,
        segment: &Segment,
        ack: Option<u32>,
        to: &mut Outlet<'_, impl Receiver>,
    ) {
        let payload = segment.payload;
        let end = at + u64::from(payload.len);
        if at > self.next + limits::WINDOW {
            return;
        }
        if at < self.next {
            if !self.started
                && self.syn.is_none()
                && self.waiting.first().is_none_or(|run| at < run.at)
            {
                // The stream began before what was first seen of it.
                self.next = at;
            } else {
                self.repeat(from, at, payload, to);
            }
        }
        let mut conflict = false;
        let new = |at, len, piece| Waiting {
            at,
            len,
            piece,
            ack,
        };
        let data = new(at, payload.len, Some(payload)).part(self.next, u64::MAX);
        if let Some(run) = data {
            let grown = self.waiting.insert(run, |old, new| {
                if let (Some(old), Some(new)) = (old.piece, new.piece) {
                    conflict |= differ(old.place, new.place, old.len, to.receiver);
                }
            });
            self.counts.retransmits += u32::from(grown == 0);
        }
        if let Some(run) = new(end, segment.missing, None).part(self.next, u64::MAX) {
            self.waiting.insert(run, |_, _| {});
        }
        if conflict {
            self.counts.conflicts += 1;
            to.receiver.conflict(to.flow, from, payload);
        }
    }

    /// Looks at bytes that were delivered before.
    fn repeat(&mut self, from: End, at: u64, payload: Piece, to: &mut Outlet<'_, impl Receiver>) {
        // A keep-alive probe repeats the last byte, with any value (RFC 9293 section 3.8.4).
        if payload.len <= 1 && at + 1 == self.next {
            return;
        }
        if at + u64::from(payload.len) <= self.next {
            self.counts.retransmits += 1;
        }
        let conflict = self
            .repeated(at, payload, to.history)
            .any(|(old, new, len)| differ(old, new, len, to.receiver));
        if conflict {
            self.counts.conflicts += 1;
            to.receiver.conflict(to.flow, from, payload);
        }
    }
}

fn differ(old: Place, new: Place, len: u32, to: &impl Receiver) -> bool {
    old != new && to.bytes(old, len) != to.bytes(new, len)
}
