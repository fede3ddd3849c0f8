//! What a `long-wait` says of a message that was slow in transit: who is suspect, and the remedy.

use super::delays::Delay;
use crate::analysis::check::incidents::figure::Figure;
use crate::analysis::check::incidents::{settings::Setting, traffic::Traffic};
use crate::analysis::history::waits::{Limit, Transfer, TransferTime, WaitPart};
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::Direction;

const BUFFER_LIMIT: &str =
    "Linux caps an explicit size at net.core.rmem_max, and no longer autotunes it";

pub(super) struct SlowTransfer {
    transfer: Transfer,
    time: TransferTime,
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
        let mut transfer = Transfer::of(traffic.index, &delay.exchange, direction)?;
        // The rest of a request may never have been sent.
        let message = &mut transfer.message;
        message.last_time =
            message.last_time.max(delay.period.start.min(message.time) + delay.period.length());
        let times = TransferTime::of_all(traffic.session, traffic.index, &[transfer], &|| false);
        Some(SlowTransfer { transfer, time: *times.first()? })
    }

    pub(super) fn suspect(&self) -> Suspect {
        match (self.time.largest(), self.transfer.direction) {
            (Some(Limit::Loss), _) => Suspect::Path,
            (Some(Limit::SenderIdle), Direction::Response)
            | (Some(Limit::WindowFull | Limit::WindowClosed), Direction::Request) => {
                Suspect::Broker
            }
            _ => Suspect::ClientOrUnknown,
        }
    }

    pub(super) fn summary(&self) -> String {
        self.time.summary(&self.transfer)
    }

    pub(super) fn advice(&self, traffic: &Traffic<'_>) -> String {
        let (sender, _) = self.transfer.parties();
        let buffer = |lead| {
            traffic.library([self.transfer.connection]).mention(lead, Setting::ReceiveBuffer)
        };
        match (self.time.largest(), self.transfer.direction) {
            (Some(Limit::SenderIdle), Direction::Response) => {
                "the broker's network threads read the log while they send, so check their load \
                 (NetworkProcessorAvgIdlePercent, num.network.threads) and the disks, then any proxy or rate limit"
                    .to_owned()
            }
            (Some(Limit::SenderIdle), Direction::Request) => {
                "find what keeps the client from writing to its socket, such as a lack of processor \
                 time or a blocked I/O thread"
                    .to_owned()
            }
            (Some(Limit::WindowFull), _) if self.time.lacks_scaling => {
                "each round trip carries one window, which no buffer can take beyond 64 KiB without window \
                 scaling; enable net.ipv4.tcp_window_scaling on both hosts, or find what strips the option"
                    .to_owned()
            }
            (Some(Limit::WindowFull), Direction::Response) => format!(
                "each round trip carries one window, so enlarge the client's receive buffer{}; {BUFFER_LIMIT}",
                buffer(" with ")
            ),
            (Some(Limit::WindowFull), Direction::Request) => format!(
                "each round trip carries one window, so raise the broker's socket.receive.buffer.bytes; {BUFFER_LIMIT}"
            ),
            (Some(Limit::WindowClosed), Direction::Response) => format!(
                "shorten the client's pauses between polls{}",
                buffer(", or absorb them with a larger ")
            ),
            (Some(Limit::WindowClosed), Direction::Request) => {
                "find what keeps the broker's network threads from reading, starting with its \
                 RequestQueueSize and NetworkProcessorAvgIdlePercent"
                    .to_owned()
            }
            (Some(Limit::Loss), _) => {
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
            (Figure::MessageBytes, self.transfer.message.size.into()),
            (Figure::SenderIdleMs, ms(Limit::SenderIdle)),
            (Figure::WindowFullMs, ms(Limit::WindowFull) + ms(Limit::WindowClosed)),
            (Figure::LossMs, ms(Limit::Loss)),
        ]
    }
}
