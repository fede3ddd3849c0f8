//! Writes the messages that the `kafka` layer frames to the index, and queues them for summarising.

use super::backlog::SegmentAt;
use super::extent::{self, stream_range};
use super::streams::KafkaStreams;
use crate::source::session::{
    index::{Extent, FirstBytes, Index, IndexRow, RowFlags, Subject},
    pipeline::SummaryQueue,
    stream_event::end_of,
    summary::{MessageKind, SparseMessage},
};
use crate::traffic::capture::Capture;
use crate::traffic::flow::{Both, StreamStats};
use crate::traffic::kafka::{
    Frame, MatchStatus, MatchedRequest, Protocol, RequestHeader, Side, StreamEvent,
};

/// Write access to the index for the duration of one batch of segments.
pub(crate) struct RowWriter<'w, 's, 'a> {
    pub(super) capture: &'a Capture,
    pub(super) index: &'w mut Index,
    summaries: &'w mut SummaryQueue<'s, 'a>,
}

impl<'w, 's, 'a> RowWriter<'w, 's, 'a> {
    pub(crate) fn new(
        capture: &'a Capture,
        index: &'w mut Index,
        summaries: &'w mut SummaryQueue<'s, 'a>,
    ) -> Self {
        RowWriter { capture, index, summaries }
    }

    /// Records an event of the general path, whose frames are in the backlogs of `streams`.
    pub(super) fn record(&mut self, streams: &KafkaStreams, event: &StreamEvent) {
        let connection = streams.connection_idx;
        let extent_of = |frame: &Frame| extent::in_backlog(streams.backlog(frame.side), frame);
        match event {
            StreamEvent::Request { frame, head, answered } => {
                let row = self.add_request(connection, &extent_of(frame), head, *answered);
                self.count_oversized_prefix(streams, frame, row);
                self.queue_summary(streams, frame, row, MessageKind::Request(*head));
            }
            StreamEvent::Response { frame, answers: Some(request), standing, .. } => {
                let kind = self.add_response(&extent_of(frame), request, *standing);
                self.update_confidence(streams);
                self.count_oversized_prefix(streams, frame, request.ticket.0);
                self.queue_summary(streams, frame, request.ticket.0, kind);
            }
            StreamEvent::Response { frame, correlation_id, answers: None, standing } => {
                let response = self.index.pack(&extent_of(frame));
                self.update_confidence(streams);
                let mut flags = RowFlags::for_response(*standing);
                if streams.conversation.awaits_secret() {
                    flags.set(RowFlags::MAY_BE_SECRET);
                }
                flags.add_pending_summary();
                let row = self.index.push(IndexRow {
                    response,
                    connection,
                    correlation_id: *correlation_id,
                    flags,
                    ..IndexRow::default()
                });
                self.queue_summary(streams, frame, row, MessageKind::Orphan);
            }
            StreamEvent::TokenFromClient { frame, answered } => {
                let request = self.index.pack(&extent_of(frame));
                let mut flags = RowFlags::TOKEN;
                if !answered {
                    flags.set(RowFlags::NO_RESPONSE_EXPECTED);
                }
                self.index.push(IndexRow { request, connection, flags, ..IndexRow::default() });
            }
            StreamEvent::TokenFromServer { frame, answers } => {
                let response = self.index.pack(&extent_of(frame));
                if let Some(row) = answers.and_then(|request| self.index.row_mut(request.0)) {
                    row.response = response;
                } else {
                    self.index.push(IndexRow {
                        response,
                        connection,
                        flags: RowFlags::TOKEN,
                        ..IndexRow::default()
                    });
                }
            }
            &StreamEvent::Client { side } => self.set_kafka_client(streams, side),
            &StreamEvent::Other { side, protocol, first } => {
                self.set_other_protocol(connection, side, protocol, first)
            }
            &StreamEvent::GivenUp { side, len } => {
                let subject = |from| Subject::GivenUp { from, len };
                self.index.add_sender_note(connection, side, subject);
            }
            &StreamEvent::LostFraming { side, .. } => {
                let subject = |from| Subject::LostFraming { from };
                self.index.add_sender_note(connection, side, subject);
            }
        }
    }

    /// Records a message of the fast path, which is at the start of `bytes` in `segment`.
    #[inline(always)]
    pub(super) fn record_in_segment(
        &mut self,
        connection: u32,
        event: StreamEvent,
        segment: &SegmentAt<'_>,
        bytes: &'a [u8],
    ) {
        let (frame, row, kind) = match event {
            StreamEvent::Request { frame, head, answered } => {
                let extent = extent::in_segment(segment, &frame);
                let row = self.add_request(connection, &extent, &head, answered);
                (frame, row, MessageKind::Request(head))
            }
            StreamEvent::Response { frame, answers: Some(request), standing, .. } => {
                let extent = extent::in_segment(segment, &frame);
                let kind = self.add_response(&extent, &request, standing);
                (frame, request.ticket.0, kind)
            }
            // The fast path produces no other events.
            _ => return,
        };
        let bytes = bytes.get(..frame.len as usize).unwrap_or(bytes);
        self.summaries.batch().push(row, kind, bytes);
        self.summaries.submit_if_full(self.index);
    }

    /// Records the final state of a connection whose backlogs have been processed.
    pub(super) fn finish_connection(
        &mut self,
        streams: &mut KafkaStreams,
        counts: Both<StreamStats>,
    ) {
        // If the server's packets were captured and carried no data, no response can be lost.
        let server = streams.conversation.client().map(Side::other);
        let is_server_silent = server.is_some_and(|server| {
            let counts = counts.of(end_of(server));
            counts.packets > 0 && counts.bytes + counts.lost == 0
        });
        if !is_server_silent {
            for request in streams.conversation.possibly_lost_responses() {
                if let Some(row) = self.index.row_mut(request.0) {
                    row.flags.set(RowFlags::RESPONSE_MAY_BE_LOST);
                }
            }
        }
        while let Some(event) = streams.conversation.finish() {
            self.record(streams, &event);
        }
        if let Some(connection) = self.index.connection_mut(streams.connection_idx) {
            streams.publish(counts, false, connection);
        }
    }

    /// Copies the confidence that the connection is Kafka, which a response can raise.
    pub(super) fn update_confidence(&mut self, streams: &KafkaStreams) {
        if let Some(connection) = self.index.connection_mut(streams.connection_idx) {
            connection.confidence = streams.conversation.confidence();
        }
    }

    /// Records that a connection is not Kafka. `first_word` is the start of what `side` sent.
    pub(super) fn set_other_protocol(
        &mut self,
        connection_idx: u32,
        side: Side,
        protocol: Protocol,
        first_word: Option<i32>,
    ) {
        // An unrecognised protocol inside TLS stays listed as TLS.
        if let Some(connection) = self.index.connection_mut(connection_idx)
            && (protocol != Protocol::Unknown || connection.tls.is_none())
        {
            connection.protocol = Some(protocol);
            let is_clients = side == connection.client_side();
            connection.first = first_word.map(|size| FirstBytes { size, is_clients });
        }
    }

    /// Records that a connection is Kafka and that `side` is its client.
    fn set_kafka_client(&mut self, streams: &KafkaStreams, side: Side) {
        if let Some(connection) = self.index.connection_mut(streams.connection_idx) {
            connection.set_client_side(side);
            connection.confidence = streams.conversation.confidence();
            // The connection may have been listed as TLS until now.
            connection.protocol = None;
            connection.first = None;
        }
    }

    /// Adds a row for a request; returns its index.
    #[inline(always)]
    fn add_request(
        &mut self,
        connection: u32,
        extent: &Extent,
        header: &RequestHeader,
        expects_response: bool,
    ) -> u32 {
        let mut flags = RowFlags::API;
        flags.add_pending_summary();
        if !expects_response {
            flags.set(RowFlags::NO_RESPONSE_EXPECTED);
        }
        let request = self.index.pack(extent);
        self.index.push(IndexRow {
            request,
            connection,
            correlation_id: header.correlation_id,
            api_key: header.api_key,
            version: header.version,
            flags,
            ..IndexRow::default()
        })
    }

    /// Adds a response to the row of its request; returns how to decode it.
    #[inline(always)]
    fn add_response(
        &mut self,
        extent: &Extent,
        request: &MatchedRequest,
        status: MatchStatus,
    ) -> MessageKind {
        let response = self.index.pack(extent);
        if let Some(row) = self.index.row_mut(request.ticket.0) {
            row.response = response;
            row.flags.add_pending_summary();
            row.flags.set(RowFlags::for_response(status));
            if request.version != request.request_version {
                row.flags.set(RowFlags::VERSION_FALLBACK);
            }
            let connection_idx = row.connection;
            if request.has_reused_id
                && let Some(connection) = self.index.connection_mut(connection_idx)
            {
                connection.reuses_ids = true;
            }
        }
        MessageKind::Response { api_key: request.api_key, version: request.version }
    }

    /// Counts a problem if a complete frame is shorter than its size prefix states. The summariser
    /// cannot distinguish that from a truncated capture.
    fn count_oversized_prefix(&mut self, streams: &KafkaStreams, frame: &Frame, row: u32) {
        let backlog = streams.backlog(frame.side);
        let prefix = backlog.pieces(self.capture, frame.at..frame.at + 4).flatten();
        let size = prefix.fold(0, |size, &byte| size << 8 | u32::from(byte));
        if frame.had == frame.len
            && size > frame.len - 4
            && let Some(row) = self.index.row_mut(row)
        {
            row.problems += 1;
        }
    }

    fn queue_summary(
        &mut self,
        streams: &KafkaStreams,
        frame: &Frame,
        row: u32,
        kind: MessageKind,
    ) {
        let (capture, batch) = (self.capture, self.summaries.batch());
        let (backlog, range) = (streams.backlog(frame.side), stream_range(frame));
        let has_gap = backlog.n_lost(frame.at..frame.end()) > 0;
        if has_gap || frame.had < frame.len {
            let message = SparseMessage {
                runs: backlog.runs(capture, range).collect(),
                len: frame.len as usize,
                has_gap,
            };
            batch.push_sparse(row, kind, message);
        } else if let Some(segment) = backlog.single_segment(&range) {
            let bytes = capture.bytes(segment.place(frame.at), frame.had as usize);
            batch.push(row, kind, bytes);
        } else {
            batch.push_pieces(row, kind, backlog.pieces(capture, range));
        }
        self.summaries.submit_if_full(self.index);
    }
}
