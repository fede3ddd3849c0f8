//! Attributes a connection's retransmissions and zero windows to the messages that they affect.
//!
//! Nothing is known until the connection has finished, because only then does it have a timeline.

use super::{Exchange, Index, Message};
use crate::protocol::event::MINUTE;
use crate::protocol::schema::Direction;
use crate::traffic::flow::{End, StallCause, Timeline};

/// The longest retransmission timeout (`TCP_RTO_MAX` in Linux).
const MAX_RTO: i64 = 2 * MINUTE;

/// The largest window (RFC 7323 section 2.3). A sender that is further on has no copy to send.
const MAX_WINDOW: i32 = 1 << 30;

/// Retransmissions searched for one message: the full segments of a 6 MB window.
const MAX_SEARCHED: usize = 4096;

/// A shorter word would be a prefix of too many others.
const MIN_ABBREVIATION: usize = 5;

/// What TCP did to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TcpTrouble {
    /// Some of its bytes were sent again, or it waited for bytes that were.
    Retransmission,
    /// The receiver's buffer was full while it was being sent.
    ZeroWindow,
}

impl TcpTrouble {
    const ALL: [TcpTrouble; 2] = [TcpTrouble::Retransmission, TcpTrouble::ZeroWindow];

    /// The name in filters and all output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            TcpTrouble::Retransmission => "retransmission",
            TcpTrouble::ZeroWindow => "zero-window",
        }
    }

    /// The one that a user means by `word`, such as `retrans` or `zero window`.
    pub(crate) fn abbreviated(word: &str) -> Option<TcpTrouble> {
        let word = word.to_ascii_lowercase().replace([' ', '_'], "-");
        let is_verb = ["retransmit", "retransmitted"].contains(&word.trim_end_matches('s'));
        let stem = if is_verb { "retrans" } else { word.trim_suffix("ions") };
        let mut all = TcpTrouble::ALL.into_iter();
        all.find(|trouble| stem.len() >= MIN_ABBREVIATION && trouble.name().starts_with(stem))
    }
}

impl Index {
    /// What TCP did to either message of an exchange.
    pub(crate) fn tcp_troubles(&self, exchange: &Exchange) -> Vec<TcpTrouble> {
        let all = TcpTrouble::ALL.into_iter();
        Vec::from_iter(all.filter(|&trouble| {
            self.has_tcp_trouble(exchange, Direction::Request, trouble)
                || self.has_tcp_trouble(exchange, Direction::Response, trouble)
        }))
    }

    pub(crate) fn has_tcp_trouble(
        &self,
        exchange: &Exchange,
        direction: Direction,
        trouble: TcpTrouble,
    ) -> bool {
        let (Some(message), Some(connection), Some(tcp)) = (
            exchange.message(direction),
            self.connection(exchange.connection),
            self.timeline(exchange.connection),
        ) else {
            return false;
        };
        let sender = match direction {
            Direction::Request => connection.client_end(),
            Direction::Response => connection.client_end().other(),
        };
        match trouble {
            TcpTrouble::ZeroWindow => is_stalled(tcp, sender, message, StallCause::ZeroWindow),
            _ if is_stalled(tcp, sender, message, StallCause::Retransmission) => true,
            // Decrypted messages have no TCP sequence numbers.
            _ if connection.tls.is_some() => {
                let answered = exchange.response.map(|response| response.last_time);
                let period = message.time..=answered.unwrap_or(message.last_time);
                let all = tcp.retransmissions.of(sender);
                let next = all.get(all.partition_point(|copy| copy.time < message.time));
                next.is_some_and(|copy| period.contains(&copy.time))
            }
            _ => is_repeated(tcp, sender, message),
        }
    }
}

fn is_stalled(tcp: &Timeline, sender: End, message: &Message, cause: StallCause) -> bool {
    let n_past = tcp.stalls.partition_point(|stall| stall.end < message.time);
    let mut later = tcp.stalls.iter().skip(n_past);
    let next = later.find(|stall| (stall.cause, stall.sender) == (cause, sender));
    next.is_some_and(|stall| stall.start <= message.last_time)
}

fn is_repeated(tcp: &Timeline, sender: End, message: &Message) -> bool {
    let all = tcp.retransmissions.of(sender);
    let later = all.iter().skip(all.partition_point(|copy| copy.time < message.time));
    let mut possible = later.take(MAX_SEARCHED).take_while(|copy| {
        copy.time.saturating_sub(message.last_time) <= MAX_RTO
            && copy.seq.wrapping_sub(message.seq).cast_signed() < MAX_WINDOW
    });
    possible.any(|copy| {
        copy.seq.wrapping_sub(message.seq) < message.size
            || message.seq.wrapping_sub(copy.seq) < copy.len
    })
}
