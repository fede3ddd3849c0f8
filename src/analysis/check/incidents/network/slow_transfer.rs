//! Words what a `long-wait` says of a message that was slow in transit: its size, its rate, the largest
//! part of its time, and the remedy.

use super::{
    delays::Delay,
    transfer_time::{Cause, TransferTime},
};
use crate::analysis::check::incidents::figure::Figure;
use crate::analysis::check::incidents::{settings::Setting, traffic::Traffic};
use crate::analysis::history::waits::WaitPart;
use crate::protocol::event::{MILLISECOND, SECOND, duration, rounded_size};
use crate::protocol::schema::Direction;
use crate::source::session::Message;

const BUFFER_LIMIT: &str =
    "Linux caps an explicit size at net.core.rmem_max, and no longer autotunes it";

pub(super) struct SlowTransfer {
    message: Message,
    connection: u32,
    direction: Direction,
    time: TransferTime,
    /// Whether the message was sent whole, although the capture may lack parts of it.
    is_finished: bool,
}

/// Where the largest part of the time was seen to be lost.
#[derive(Clone, Copy)]
pub(super) enum Suspect {
    Broker,
    Path,
    ClientOrUnknown,
}

impl SlowTransfer {
    /// `None` unless most of the delay was spent in sending the request or the response.
    pub(super) fn of(traffic: &Traffic<'_>, delay: &Delay) -> Option<SlowTransfer> {
        let direction = match delay.part {
            WaitPart::Sending => Direction::Request,
            WaitPart::Receiving => Direction::Response,
            _ => return None,
        };
        let message = *delay.exchange.message(direction)?;
        let connection = traffic.history.endings.connection(delay.exchange.connection)?;
        // The rest of a request may never have been sent.
        let end =
            message.last_time.max(delay.period.start.min(message.time) + delay.period.length());
        let message = Message { last_time: end, ..message };
        let time = TransferTime::of(traffic, connection, &message, direction);
        let is_finished = !traffic.index.is_cut_off(&delay.exchange, direction);
        Some(SlowTransfer { message, connection: connection.n, direction, time, is_finished })
    }

    pub(super) fn suspect(&self) -> Suspect {
        match (self.time.largest(), self.direction) {
            (Some(Cause::Loss), _) => Suspect::Path,
            (Some(Cause::SenderIdle), Direction::Response)
            | (Some(Cause::WindowFull | Cause::WindowClosed), Direction::Request) => {
                Suspect::Broker
            }
            _ => Suspect::ClientOrUnknown,
        }
    }

    /// A sentence such as `Its response of 52.4 MB moved at 1.77 MB/s; the client's receive window was
    /// full for 23 s`.
    pub(super) fn summary(&self) -> String {
        let (noun, sender, receiver) = self.parties();
        let Message { size, captured, time, last_time, .. } = self.message;
        let whole = rounded_size(size.into());
        // A message that never ended has moved only as far as it was captured.
        let moved = if self.is_finished { size } else { captured };
        let rate = i128::from(moved) * i128::from(SECOND) / i128::from((last_time - time).max(1));
        let about = if self.message.is_fully_captured() { "" } else { "about " };
        let rate = rounded_size(rate as u64);
        let facts = format!("Its {noun} of {whole} moved at {about}{rate}/s");
        let Some(cause) = self.time.largest() else {
            return facts;
        };
        let what = match cause {
            Cause::SenderIdle => format!("the {sender} sent nothing into an open window"),
            Cause::WindowFull => format!("the {receiver}'s receive window was full"),
            Cause::WindowClosed => format!("the {receiver}'s receive window was closed"),
            Cause::Loss => "lost segments were being retransmitted".to_owned(),
        };
        format!("{facts}; {what} for {}", duration(self.time.part(cause)))
    }

    pub(super) fn advice(&self, traffic: &Traffic<'_>) -> String {
        let (_, sender, _) = self.parties();
        let buffer =
            |lead| traffic.library([self.connection]).mention(lead, Setting::ReceiveBuffer);
        match (self.time.largest(), self.direction) {
            (Some(Cause::SenderIdle), Direction::Response) => {
                "the broker's network threads read the log while they send, so check their load \
                 (NetworkProcessorAvgIdlePercent, num.network.threads) and the disks, then any proxy or rate limit"
                    .to_owned()
            }
            (Some(Cause::SenderIdle), Direction::Request) => {
                "find what keeps the client from writing to its socket, such as a lack of processor \
                 time or a blocked I/O thread"
                    .to_owned()
            }
            (Some(Cause::WindowFull), _) if self.time.lacks_scaling => {
                "each round trip carries one window, which no buffer can take beyond 64 KiB without window \
                 scaling; enable net.ipv4.tcp_window_scaling on both hosts, or find what strips the option"
                    .to_owned()
            }
            (Some(Cause::WindowFull), Direction::Response) => format!(
                "each round trip carries one window, so enlarge the client's receive buffer{}; {BUFFER_LIMIT}",
                buffer(" with ")
            ),
            (Some(Cause::WindowFull), Direction::Request) => format!(
                "each round trip carries one window, so raise the broker's socket.receive.buffer.bytes; {BUFFER_LIMIT}"
            ),
            (Some(Cause::WindowClosed), Direction::Response) => format!(
                "shorten the client's pauses between polls{}",
                buffer(", or absorb them with a larger ")
            ),
            (Some(Cause::WindowClosed), Direction::Request) => {
                "find what keeps the broker's network threads from reading, starting with its \
                 RequestQueueSize and NetworkProcessorAvgIdlePercent"
                    .to_owned()
            }
            (Some(Cause::Loss), _) => {
                "look for congestion or packet loss on the path, by the drop and error counters of its links"
                    .to_owned()
            }
            (None, _) => format!(
                "the packets do not show whether the link or a host limited the rate; on the \
                 {sender}'s host, ss -ti shows what limits each connection"
            ),
        }
    }

    pub(super) fn figures(&self) -> [(Figure, i64); 4] {
        let ms = |cause| self.time.part(cause) / MILLISECOND;
        [
            (Figure::MessageBytes, self.message.size.into()),
            (Figure::SenderIdleMs, ms(Cause::SenderIdle)),
            (Figure::WindowFullMs, ms(Cause::WindowFull) + ms(Cause::WindowClosed)),
            (Figure::LossMs, ms(Cause::Loss)),
        ]
    }

    /// The message, its sender and its receiver.
    fn parties(&self) -> (&'static str, &'static str, &'static str) {
        match self.direction {
            Direction::Request => ("request", "client", "broker"),
            Direction::Response => ("response", "broker", "client"),
        }
    }
}
