//! Selects the segments that explain how a message crossed the network.

use std::collections::VecDeque;
use std::ops::ControlFlow;

use foldhash::HashMap;

use super::listing::TcpSegment;
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Index, Message, Session};

/// The most segments that are kept of one message or connection.
pub(crate) const MAX_SEGMENTS: usize = 50_000;

/// Segments shown before those of a message, for the state of the windows and the idle time.
const N_PRECEDING: usize = 3;

/// How long after its acknowledgment a message is expected to be retransmitted, in nanoseconds.
const MAX_SPURIOUS_DELAY: i64 = 60_000_000_000;

/// The exchange number and direction of a message.
type MessageKey = (u32, Direction);

impl Session {
    /// The segments of each message, found in one pass: all that carry it, and the others of its
    /// connection from just before it until it is acknowledged. For a response, they start at the
    /// end of the request. Each list ends after [`MAX_SEGMENTS`].
    pub(crate) fn message_segments(
        &self,
        index: &Index,
        messages: impl IntoIterator<Item = (Exchange, Direction)>,
        stop: &dyn Fn() -> bool,
    ) -> HashMap<MessageKey, Vec<TcpSegment>> {
        let mut selections = HashMap::default();
        let mut connections: HashMap<u32, Watch> = HashMap::default();
        for (exchange, direction) in messages {
            let Some(&message) = exchange.message(direction) else {
                continue;
            };
            let key = (exchange.n, direction);
            let start = exchange.request.map_or(message.time, |it| it.last_time.min(message.time));
            let watch = connections.entry(exchange.connection).or_default();
            watch.waiting.push((start, key));
            selections.insert(key, Selection::new(message));
        }
        for watch in connections.values_mut() {
            watch.waiting.sort_by_key(|&(start, _)| std::cmp::Reverse(start));
        }
        let (mut n_open, mut last_closed) = (selections.len(), i64::MIN);
        let numbers = Vec::from_iter(connections.keys().copied());
        self.visit_segments(index, numbers, stop, &mut |segment| {
            let time = segment.packet.map_or(i64::MIN, |packet| packet.time);
            if n_open == 0 && time.saturating_sub(last_closed) > MAX_SPURIOUS_DELAY {
                return ControlFlow::Break(());
            }
            if let Some(watch) = connections.get_mut(&segment.connection)
                && let n_closed @ 1.. = watch.observe(segment, time, &mut selections)
            {
                (n_open, last_closed) = (n_open - n_closed, last_closed.max(time));
            }
            ControlFlow::Continue(())
        });
        let lists = selections.into_iter();
        lists.map(|(key, it)| (key, it.segments)).collect()
    }
}

/// The wanted messages of one connection.
#[derive(Default)]
struct Watch {
    /// When each selection starts, latest first.
    waiting: Vec<(i64, MessageKey)>,
    open: Vec<MessageKey>,
    preceding: VecDeque<TcpSegment>,
    first_direction: Option<Direction>,
    is_two_way: bool,
}

impl Watch {
    /// Adds a segment to the selections that want it, and returns how many it completes.
    fn observe(
        &mut self,
        segment: TcpSegment,
        time: i64,
        selections: &mut HashMap<MessageKey, Selection>,
    ) -> usize {
        self.is_two_way |=
            *self.first_direction.get_or_insert(segment.direction) != segment.direction;
        let n_waiting = self.waiting.partition_point(|&(start, _)| start > time);
        let due = self.waiting.drain(n_waiting..).map(|(_, key)| (key, false));
        let carried = segment.carried.iter();
        for (key, is_carried) in
            due.chain(carried.map(|it| ((it.exchange, segment.direction), true)))
        {
            match selections.get_mut(&key) {
                Some(selection) if !selection.has_started => {
                    selection.has_started = true;
                    selection.segments.extend(self.preceding.iter().cloned());
                    self.open.push(key);
                }
                Some(selection) if selection.is_closed && is_carried => selection.push(&segment),
                _ => {}
            }
        }
        let n_open = self.open.len();
        self.open.retain(|&key| {
            selections.get_mut(&key).is_some_and(|selection| {
                selection.push(&segment);
                selection.is_closed = selection.ends_with(key, &segment, time, self.is_two_way);
                !selection.is_closed
            })
        });
        if self.preceding.len() == N_PRECEDING {
            self.preceding.pop_front();
        }
        self.preceding.push_back(segment);
        n_open - self.open.len()
    }
}

/// The segments of one message so far.
struct Selection {
    message: Message,
    segments: Vec<TcpSegment>,
    has_started: bool,
    /// Only retransmissions are still added.
    is_closed: bool,
    /// The sequence number after the segments that carry it.
    end: i64,
    /// Whether the stream has reached its last byte.
    is_sent: bool,
}

impl Selection {
    fn new(message: Message) -> Selection {
        Selection {
            message,
            segments: Vec::new(),
            has_started: false,
            is_closed: false,
            end: 0,
            is_sent: false,
        }
    }

    fn push(&mut self, segment: &TcpSegment) {
        if self.segments.len() < MAX_SEGMENTS {
            self.segments.push(segment.clone());
        }
    }

    fn ends_with(
        &mut self,
        key: MessageKey,
        segment: &TcpSegment,
        time: i64,
        is_two_way: bool,
    ) -> bool {
        let ((exchange, direction), analysis) = (key, &segment.analysis);
        let is_due = time >= self.message.last_time;
        if segment.direction == direction {
            match segment.carried.iter().find(|it| it.exchange == exchange) {
                Some(own) => {
                    self.end = self.end.max(analysis.seq + analysis.len as i64);
                    self.is_sent |= own.range.end >= self.message.size as usize;
                }
                None => self.is_sent |= is_due && self.end > 0 && !segment.carried.is_empty(),
            }
        }
        let is_acked = segment.direction != direction && analysis.ack >= Some(self.end);
        // A capture of one direction has no acknowledgments to wait for.
        is_due && self.is_sent && (is_acked || !is_two_way) || self.segments.len() == MAX_SEGMENTS
    }
}
