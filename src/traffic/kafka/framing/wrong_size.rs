//! Finds the real end of a message whose size prefix is wrong, by measuring it with its definition.
//!
//! The measured end replaces the declared one only if the next message starts there, or if the
//! sender stopped writing there for good. Measuring is costly, so it is limited to the first
//! message of a stream, to streams that have had a wrong size, and to sizes that look wrong.

use super::is_request_boundary;
use crate::traffic::kafka::{
    Side, Window,
    header::{
        FIXED_HEADER_LEN, HeaderFit, MAX_HEADER_LEN, RESPONSE_PREFIX_LEN, RequestHeader,
        ResponsePrefix, is_successor,
    },
    limits,
    state::ConnectionState,
    validate::{self, Measurement},
    window::{captured_prefix, ends_segment, read_i32, read_u32},
};

/// The length of the message at a boundary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Length {
    /// Nothing contradicts the size prefix.
    AsDeclared,
    /// The size prefix is wrong, and the message has this many bytes including the prefix.
    Measured(u32),
    /// More bytes from either side are needed to decide.
    Undecided,
}

/// Whether `size` is a well-known wrong encoding for a message of `len` bytes: it includes its own
/// four bytes, or it is little-endian.
pub(in crate::traffic::kafka) fn is_common_mistake(size: u32, len: u64) -> bool {
    u64::from(size) == len || is_little_endian(size, len)
}

fn is_little_endian(size: u32, len: u64) -> bool {
    u64::from(size.swap_bytes()) + 4 == len
}

/// Whether `side` has not sent a message yet.
#[inline]
pub(super) fn is_first_message(state: &ConnectionState, side: Side) -> bool {
    if state.client() == Some(side) {
        state.correlator.last_request_id().is_none()
    } else {
        state.correlator.last_response_id().is_none()
    }
}

/// Checks the size prefix at `at`. `other_end` is the current end of the opposite stream.
pub(super) fn check(
    state: &ConnectionState,
    side: Side,
    at: u64,
    other_end: u64,
    window: &mut impl Window,
) -> Length {
    if !state.tolerates_mistakes() || state.correlator.in_raw_sasl() {
        return Length::AsDeclared;
    }
    let stream = &state.streams[side];
    let size = stream.frame_len().checked_sub(4);
    let Some(size) = size.or_else(|| read_u32(window, at)) else {
        return Length::AsDeclared;
    };
    let is_request = state.client() == Some(side);
    let min_size = if is_request { 8 } else { 4 };
    let message = Message {
        state,
        at,
        size,
        n_available: window.end().saturating_sub(at),
        is_request,
        is_size_valid: (min_size..=limits::MAX_FRAME_SIZE).contains(&size),
        is_suspect: stream.has_wrong_sizes() || is_first_message(state, side),
        has_wrong_sizes: stream.has_wrong_sizes(),
        is_closed: stream.is_closed(),
    };
    // Missing bytes are never blamed on the sender.
    if !message.needs_measuring(window)
        || stream.is_tail_uncertain()
        || window.lost(at..message.declared_end()).is_some()
    {
        return Length::AsDeclared;
    }
    message.length(other_end, window)
}

/// The bytes at a message boundary.
struct Message<'s> {
    state: &'s ConnectionState,
    at: u64,
    /// The value of the size prefix.
    size: u32,
    n_available: u64,
    is_request: bool,
    is_size_valid: bool,
    /// The sender has not shown that it writes correct sizes.
    is_suspect: bool,
    /// The sender has written a wrong size before.
    has_wrong_sizes: bool,
    is_closed: bool,
}

impl Message<'_> {
    fn declared_end(&self) -> u64 {
        self.at + 4 + u64::from(self.size)
    }

    /// Whether every declared byte has arrived.
    fn is_complete(&self) -> bool {
        self.is_size_valid && self.n_available >= 4 + u64::from(self.size)
    }

    fn is_short(&self) -> bool {
        self.n_available <= limits::MAX_SHORT_MESSAGE_LEN
    }

    /// The length of the message if its size is little-endian.
    fn little_endian_len(&self) -> u64 {
        u64::from(self.size.swap_bytes()) + 4
    }

    fn needs_measuring(&self, window: &mut impl Window) -> bool {
        if self.is_complete() {
            // `bad_length` handles responses that cover later ones.
            return self.is_suspect
                || self.is_request
                    && is_request_boundary(self.state, self.declared_end(), window) != Some(true);
        }
        !self.is_size_valid
            || self.is_closed
            || is_common_mistake(self.size, self.n_available)
            || self.is_suspect && self.is_short()
            || self.has_wrong_sizes && self.n_available >= self.little_endian_len()
    }

    fn length(&self, other_end: u64, window: &mut impl Window) -> Length {
        let measurement = self.measure(window);
        if self.is_one_segment(measurement, window) {
            return Length::Measured(window.segment(self.at).len() as u32);
        }
        let len = match measurement {
            Some(Measurement::Complete(len)) => len as u64,
            Some(Measurement::Truncated) if self.may_continue(window) => return Length::Undecided,
            Some(_) => return self.length_of_segment(window),
            None => return Length::AsDeclared,
        };
        let end = self.at + len;
        let measured = Length::Measured(len as u32);
        if end == self.declared_end() {
            return Length::AsDeclared;
        }
        if end > self.declared_end() {
            let is_too_short = (self.is_suspect || !self.is_size_valid)
                && !self.is_declared_end_credible(window)
                && (ends_segment(end, window) || self.is_followed_at(end, window));
            return if is_too_short { measured } else { Length::AsDeclared };
        }
        // The size is too large, unless the declared end covers trailing bytes.
        let is_mistake_likely = self.has_wrong_sizes || is_common_mistake(self.size, len);
        if self.is_followed_at(end, window)
            && (self.is_request || is_mistake_likely || ends_segment(end, window))
        {
            return measured;
        }
        let has_peer_replied = other_end > window.met(end - 1)
            && (!self.is_request || self.state.correlator.pending().len() == 0);
        let is_final = self.is_closed || has_peer_replied;
        let n_following = window.end() - end;
        if n_following == 0
            && (is_final
                || self.has_wrong_sizes
                || !self.is_size_valid
                || is_little_endian(self.size, len))
        {
            return measured;
        }
        let may_be_followed =
            n_following < u64::from(FIXED_HEADER_LEN + 2) && ends_segment(end, window);
        if may_be_followed && !is_final { Length::Undecided } else { Length::AsDeclared }
    }

    /// Measures the message; `None` if it does not start with an acceptable header.
    fn measure(&self, window: &mut impl Window) -> Option<Measurement> {
        let catalogue = self.state.catalogue;
        let api = if self.is_request {
            None
        } else {
            match read_i32(window, self.at + 4) {
                Some(id) => Some(self.state.correlator.pending().find(id, self.at)?.api?),
                None => return Some(Measurement::Truncated),
            }
        };
        // Most messages are short, and reading more than a segment requires a copy.
        let limits = [limits::MAX_SHORT_MESSAGE_LEN, limits::MAX_MALFORMED_LEN.into()];
        for limit in limits {
            let bytes = captured_prefix(window, self.at, self.n_available.min(limit) as usize);
            let measurement = match api {
                Some((key, version)) => validate::measure_response(catalogue, bytes, key, version),
                None => validate::measure_request(catalogue, bytes)?,
            };
            if measurement != Measurement::Truncated || self.n_available <= limit {
                return Some(measurement);
            }
        }
        None
    }

    /// Whether the message may extend beyond its declared end, into bytes that have not arrived.
    fn may_continue(&self, window: &mut impl Window) -> bool {
        let awaits_little_endian = self.has_wrong_sizes
            && (self.n_available..=limits::MAX_MALFORMED_LEN.into())
                .contains(&self.little_endian_len());
        self.is_suspect
            && !self.is_closed
            && (self.is_complete() || !self.is_size_valid)
            && (self.is_short() || awaits_little_endian)
            && window.lost(self.at..window.end()).is_none()
            && !self.is_declared_end_credible(window)
    }

    /// The length of a message that has a valid header but cannot be measured: that of its segment,
    /// if the size is a wrong encoding of it or cannot be a size at all.
    fn length_of_segment(&self, window: &mut impl Window) -> Length {
        let len = window.segment(self.at).len() as u64;
        let min_len = if self.is_request { FIXED_HEADER_LEN.into() } else { RESPONSE_PREFIX_LEN };
        let is_alone = self.n_available == len;
        let is_wrong = !self.is_size_valid
            || is_little_endian(self.size, len)
            || u64::from(self.size) == len
                && is_alone
                && self.is_closed
                && self.measure(window) == Some(Measurement::Undefined);
        let is_credible = self.is_suspect && len >= min_len && window.starts_segment(self.at);
        if is_wrong && is_credible && self.at + len != self.declared_end() {
            Length::Measured(len as u32)
        } else {
            Length::AsDeclared
        }
    }

    /// Whether neither the size nor the definition finds the end of the message, while its segment
    /// ends the stream or precedes a request.
    fn is_one_segment(&self, measurement: Option<Measurement>, window: &mut impl Window) -> bool {
        let end = self.at + window.segment(self.at).len() as u64;
        let is_nearly_complete = self.is_closed
            && (1..=limits::MAX_SIZE_ERROR)
                .contains(&self.declared_end().saturating_sub(window.end()));
        let is_malformed = match measurement {
            Some(Measurement::Complete(len)) => {
                is_nearly_complete
                    && self.at + (len as u64) < end
                    && !self.is_followed_at(self.at + len as u64, window)
            }
            Some(Measurement::Malformed) => is_nearly_complete || self.is_complete(),
            // Without all declared bytes, it may be a valid message that was cut off.
            Some(Measurement::Truncated | Measurement::Undefined) => self.is_complete(),
            None => self.is_request && self.is_complete(),
        };
        self.is_suspect
            && is_malformed
            && window.starts_segment(self.at)
            && end >= self.at + u64::from(FIXED_HEADER_LEN)
            && !self.is_declared_end_credible(window)
            && (self.is_closed && end == window.end()
                || self.is_request && self.is_followed_at(end, window))
    }

    /// Whether the sender stopped writing, or started another message, at the declared end.
    fn is_declared_end_credible(&self, window: &mut impl Window) -> bool {
        let end = self.declared_end();
        self.is_complete() && (ends_segment(end, window) || self.is_followed_at(end, window))
    }

    /// Whether the sender's next message starts at `end`, whatever its size prefix is.
    fn is_followed_at(&self, end: u64, window: &mut impl Window) -> bool {
        if !self.is_request {
            let own_id = read_i32(window, self.at + 4);
            return ResponsePrefix::read(end, window).is_some_and(|(next, _)| {
                Some(next.id) != own_id && self.state.correlator.pending().contains(next.id)
            });
        }
        let mut header_at = |at| {
            let bytes = captured_prefix(window, at, MAX_HEADER_LEN);
            RequestHeader::read(self.state.catalogue, bytes, u32::MAX)
        };
        let (Some((own, _)), Some((next, fit))) = (header_at(self.at), header_at(end)) else {
            return false;
        };
        let continues_ids = is_successor(Some(own.correlation_id), next.correlation_id);
        fit == HeaderFit::Known
            && if next.client_id == own.client_id {
                own.has_client_id() || continues_ids
            } else {
                // The client id of this request may be what is malformed.
                let bytes = captured_prefix(window, end, MAX_HEADER_LEN);
                continues_ids && next.client_id(bytes).is_some_and(|id| !id.is_empty())
            }
    }
}
