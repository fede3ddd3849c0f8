//! Analyses the sequence numbers and windows of one connection, segment by segment, and reports
//! what it finds in the terms of Wireshark's TCP analysis. It keeps no history of segments.

use etherparse::{TcpHeaderSlice, TcpOptionElement};

use super::{Both, End};
use crate::traffic::net::{Flags, Segment};

/// A retransmission is fast if it follows duplicate ACKs within this many nanoseconds.
const FAST_RETRANSMISSION_DELAY: i64 = 20_000_000;

/// The round-trip time assumed without a handshake.
const DEFAULT_RTT: i64 = 3_000_000;

/// The largest window scale (RFC 7323 section 2.3).
const MAX_WINDOW_SHIFT: u8 = 14;

/// Something unusual about a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AnalysisFlag {
    Retransmission,
    FastRetransmission,
    SpuriousRetransmission,
    OutOfOrder,
    PreviousSegmentNotCaptured,
    AckedUnseenSegment,
    /// The nth repetition of an acknowledgment.
    DuplicateAck(u32),
    ZeroWindow,
    ZeroWindowProbe,
    /// Only the update that ends a zero window.
    WindowUpdate,
    WindowFull,
    KeepAlive,
    /// This many payload bytes were lost to the snap length.
    Truncated(u32),
    /// Marks a range of sequence numbers that no captured segment has.
    Lost,
}

/// A receive window.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Window {
    pub size: u32,
    /// Whether `size` is in bytes. Without the handshake, it is the raw header field.
    pub is_scaled: bool,
}

/// The options of a SYN.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Offer {
    pub mss: Option<u16>,
    pub shift: Option<u8>,
}

impl Offer {
    fn of(header: &TcpHeaderSlice<'_>) -> Offer {
        let mut offer = Offer::default();
        for option in header.options_iterator().flatten() {
            match option {
                TcpOptionElement::MaximumSegmentSize(mss) => offer.mss = Some(mss),
                TcpOptionElement::WindowScale(shift) => {
                    offer.shift = Some(shift.min(MAX_WINDOW_SHIFT))
                }
                _ => {}
            }
        }
        offer
    }
}

/// The facts about one segment. As in Wireshark, the first byte of a stream has number 1.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SegmentAnalysis {
    pub seq: i64,
    pub ack: Option<i64>,
    /// Payload bytes on the wire.
    pub len: u64,
    pub window: Option<Window>,
    pub flags: Vec<AnalysisFlag>,
    /// Present in a SYN.
    pub offer: Option<Offer>,
}

/// The state of the analysis of one connection.
#[derive(Debug, Default)]
pub(crate) struct TcpAnalyser {
    senders: Both<SenderState>,
    /// When the opening SYN was last sent.
    syn_time: Option<(End, i64)>,
    /// The round-trip time of the handshake.
    rtt: Option<i64>,
}

#[derive(Debug, Default)]
struct SenderState {
    /// A recent sequence number, absolute and relative.
    anchor: Option<(u32, i64)>,
    /// The number after the highest one sent, and when that was.
    next: Option<(i64, i64)>,
    /// The highest acknowledgment number that it sent, and when it last did.
    ack: Option<(i64, i64)>,
    n_duplicate_acks: u32,
    window: Option<Window>,
    /// Whether its SYN was captured, and the window scale that it offered.
    shift: Option<Option<u8>>,
    /// Its last segment was a probe, which the peer answers with a repeated acknowledgment.
    is_probing: bool,
}

impl TcpAnalyser {
    /// Analyses the next segment in capture order. `is_duplicate` says that all of its payload was
    /// captured before. An IP fragment may have no `header`.
    pub(crate) fn analyse(
        &mut self,
        from: End,
        segment: &Segment,
        header: Option<&TcpHeaderSlice<'_>>,
        is_duplicate: bool,
    ) -> SegmentAnalysis {
        let (flags, time) = (segment.flags, segment.payload.time);
        if flags.has(Flags::SYN) {
            self.senders.of_mut(from).anchor.get_or_insert((segment.seq, 0));
            if !flags.has(Flags::ACK) {
                self.syn_time = Some((from, time));
            }
        } else if let Some((_, sent)) = self.syn_time.take_if(|(end, _)| *end == from) {
            self.rtt = Some(time.saturating_sub(sent));
        }
        let mut analysis = self.describe(from, segment, header);
        if !flags.has(Flags::RST) {
            self.check_sequence(from, segment, is_duplicate, &mut analysis);
            let has_sack = header.is_some_and(|header| {
                let mut options = header.options_iterator().flatten();
                options.any(|it| matches!(it, TcpOptionElement::SelectiveAcknowledgement(..)))
            });
            self.check_acknowledgment(from, segment, has_sack, &mut analysis);
        }
        if segment.missing > 0 {
            analysis.flags.push(AnalysisFlag::Truncated(segment.missing));
        }
        analysis
    }

    /// The numbers of a segment, without flags. Later segments are analysed as if it had not been sent.
    pub(crate) fn describe(
        &mut self,
        from: End,
        segment: &Segment,
        header: Option<&TcpHeaderSlice<'_>>,
    ) -> SegmentAnalysis {
        SegmentAnalysis {
            seq: self.relative(from, segment.seq),
            ack: segment.flags.has(Flags::ACK).then(|| self.relative(from.other(), segment.ack)),
            len: u64::from(segment.payload.len) + u64::from(segment.missing),
            window: header.map(|header| self.window(from, header)),
            flags: Vec::new(),
            offer: header.filter(|header| header.syn()).map(Offer::of),
        }
    }

    /// The relative number of the byte `seq` from `from`, which does not wrap around.
    pub(crate) fn relative(&mut self, from: End, seq: u32) -> i64 {
        let anchor = self.senders.of_mut(from).anchor.get_or_insert((seq, 1));
        *anchor = (seq, anchor.1 + i64::from(seq.wrapping_sub(anchor.0) as i32));
        anchor.1
    }

    fn window(&mut self, from: End, header: &TcpHeaderSlice<'_>) -> Window {
        let shift = if header.syn() {
            self.senders.of_mut(from).shift = Some(Offer::of(header).shift);
            Some(0)
        } else {
            // Windows are scaled only if both ends offered it.
            match [from, from.other()].map(|end| self.senders.of(end).shift) {
                [Some(None), _] | [_, Some(None)] => Some(0),
                [own, _] => own.flatten(),
            }
        };
        Window {
            size: u32::from(header.window_size()) << shift.unwrap_or(0),
            is_scaled: shift.is_some(),
        }
    }

    fn check_sequence(
        &mut self,
        from: End,
        segment: &Segment,
        is_duplicate: bool,
        analysis: &mut SegmentAnalysis,
    ) {
        let (seq, len, time) = (analysis.seq, analysis.len, segment.payload.time);
        let is_control = segment.flags.has_any(Flags::SYN.with(Flags::FIN));
        let end = seq + len as i64 + i64::from(is_control);
        let peer = self.senders.of(from.other());
        let (next, advanced) = self.senders.of(from).next.unwrap_or((seq, time));
        let acked = peer.ack.map(|(ack, _)| ack);
        let is_shut = peer.window.is_some_and(|window| window.size == 0);
        let follows_duplicate_acks = peer.n_duplicate_acks >= 2
            && peer.ack.is_some_and(|(ack, then)| {
                ack == seq && time.saturating_sub(then) < FAST_RETRANSMISSION_DELAY
            });
        let is_acked = len > 0 && acked.is_some_and(|acked| end <= acked);
        let is_prompt = time.saturating_sub(advanced) < self.rtt.unwrap_or(DEFAULT_RTT);
        let fills_hole = len > 0 && !is_duplicate && end <= next;
        let flag = match seq - next {
            0 if len == 1 && is_shut && !is_control => Some(AnalysisFlag::ZeroWindowProbe),
            -1 if len <= 1 && !is_control && !is_duplicate => Some(AnalysisFlag::KeepAlive),
            1.. => Some(AnalysisFlag::PreviousSegmentNotCaptured),
            0 => is_acked.then_some(AnalysisFlag::OutOfOrder),
            _ if end == seq => None,
            _ if is_acked && is_duplicate => Some(AnalysisFlag::SpuriousRetransmission),
            _ if follows_duplicate_acks => Some(AnalysisFlag::FastRetransmission),
            _ if fills_hole && (is_prompt || is_acked) => Some(AnalysisFlag::OutOfOrder),
            _ => Some(AnalysisFlag::Retransmission),
        };
        analysis.flags.extend(flag);
        let window = peer.window.filter(|window| window.is_scaled);
        let limit = acked.zip(window).map(|(ack, it)| ack + i64::from(it.size));
        if len > 0 && !is_control && limit == Some(end) && !is_shut {
            analysis.flags.push(AnalysisFlag::WindowFull);
        }
        let own = self.senders.of_mut(from);
        let is_window_probe = flag == Some(AnalysisFlag::ZeroWindowProbe);
        own.is_probing = is_window_probe || flag == Some(AnalysisFlag::KeepAlive);
        if own.next.is_none() || end > next && !is_window_probe {
            own.next = Some((end, time));
        }
    }

    fn check_acknowledgment(
        &mut self,
        from: End,
        segment: &Segment,
        has_sack: bool,
        analysis: &mut SegmentAnalysis,
    ) {
        let (Some(ack), Some(window)) = (analysis.ack, analysis.window) else {
            return;
        };
        let time = segment.payload.time;
        let is_new = self.senders.of(from).ack.is_none_or(|(last, _)| last < ack);
        let peer = self.senders.of_mut(from.other());
        let answers_probe = std::mem::take(&mut peer.is_probing);
        match &mut peer.next {
            // The receiver may accept the byte of a zero window probe.
            Some((next, _)) if answers_probe && ack == *next + 1 => *next = ack,
            Some((next, _)) if is_new && ack > *next => {
                analysis.flags.push(AnalysisFlag::AckedUnseenSegment);
            }
            _ => {}
        }
        let own = self.senders.of_mut(from);
        let previous = own.window.replace(window);
        let is_repeated = own.ack.is_some_and(|(last, _)| last == ack);
        if own.ack.is_none_or(|(last, _)| last <= ack) {
            own.ack = Some((ack, time));
        }
        if is_new {
            own.n_duplicate_acks = 0;
        }
        if segment.flags.has_any(Flags::SYN.with(Flags::FIN)) {
            return;
        }
        let is_bare = analysis.len == 0 && own.next.is_some_and(|(next, _)| next == analysis.seq);
        if window.size == 0 {
            analysis.flags.push(AnalysisFlag::ZeroWindow);
        } else if previous.is_some_and(|previous| previous.size == 0) {
            analysis.flags.push(AnalysisFlag::WindowUpdate);
        } else if is_bare && is_repeated && !answers_probe && (has_sack || previous == Some(window))
        {
            own.n_duplicate_acks += 1;
            let flag = AnalysisFlag::DuplicateAck(own.n_duplicate_acks);
            analysis.flags.push(flag);
        }
    }
}
