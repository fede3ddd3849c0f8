//! Detects whether a connection uses TLS, and routes its events accordingly.

use std::mem;

use super::framer::Framer;
use super::preamble::Preamble;
use super::rows::RowWriter;
use super::streams::KafkaStreams;
use crate::source::session::{
    stream_event::{StreamEvent, side_of},
    tls::{TlsConnection, TlsStage},
};
use crate::traffic::kafka::Protocol;
use crate::traffic::tls::{Peer, StreamStart};

/// Events buffered before an undetected connection is treated as plaintext. Enough for a PROXY
/// protocol line that arrives one byte at a time.
const MAX_UNDETECTED_EVENTS: usize = 128;

/// The layer between TCP and Kafka.
pub(super) enum Transport {
    /// Too few bytes have arrived to decide; holds the events so far.
    Undetected(Vec<StreamEvent>),
    Plaintext,
    Tls(Box<TlsConnection>),
}

impl Transport {
    /// Passes an event on to `streams`, decrypting it if necessary, and indexes new messages.
    pub(super) fn process(
        &mut self,
        event: StreamEvent,
        streams: &mut KafkaStreams,
        tls: &mut TlsStage<'_>,
        framer: &mut Framer,
        rows: &mut RowWriter<'_, '_, '_>,
    ) {
        match self {
            Transport::Plaintext => streams.apply(event),
            Transport::Tls(connection) => {
                streams.apply_decrypted(tls.process(connection, event, rows.index));
            }
            Transport::Undetected(events) => {
                events.push(event);
                *self = Transport::detect(mem::take(events), streams, tls, framer, rows);
            }
        }
        framer.index_backlog(streams, rows);
    }

    /// Passes everything that is still buffered on to `streams`.
    pub(super) fn finish(
        self,
        streams: &mut KafkaStreams,
        tls: &mut TlsStage<'_>,
        framer: &mut Framer,
        rows: &mut RowWriter<'_, '_, '_>,
    ) {
        match self {
            Transport::Plaintext => {}
            Transport::Tls(mut connection) => {
                streams.apply_decrypted(tls.finish(&mut connection, rows.index));
            }
            Transport::Undetected(events) => replay_as_plaintext(events, streams, framer, rows),
        }
    }

    /// Chooses the transport from the first events and, if that succeeds, replays them through it.
    fn detect(
        events: Vec<StreamEvent>,
        streams: &mut KafkaStreams,
        tls: &mut TlsStage<'_>,
        framer: &mut Framer,
        rows: &mut RowWriter<'_, '_, '_>,
    ) -> Transport {
        let (preamble, idx) = (Preamble::detect(rows.capture, &events), streams.connection_idx);
        if let Some(header) = preamble.proxy_header {
            rows.index.set_proxy_header(idx + 1, header);
        }
        let client = match preamble.start {
            StreamStart::Cut if events.len() < MAX_UNDETECTED_EVENTS => {
                return Transport::Undetected(events);
            }
            StreamStart::Cut | StreamStart::Other => {
                replay_as_plaintext(events, streams, framer, rows);
                return Transport::Plaintext;
            }
            StreamStart::Hello(Peer::Client) => preamble.from,
            StreamStart::Hello(Peer::Server) => preamble.from.other(),
        };
        // The protocol is listed as TLS until another one is recognised in the plaintext.
        let side = side_of(preamble.from);
        rows.set_other_protocol(idx, side, Protocol::Tls, preamble.first_word);
        let mut connection = Box::new(TlsConnection::new(idx, client, preamble.proxy_header_len));
        for event in events {
            streams.apply_decrypted(tls.process(&mut connection, event, rows.index));
        }
        Transport::Tls(connection)
    }
}

/// Frames after every event, because matching responses to requests depends on arrival order.
fn replay_as_plaintext(
    events: Vec<StreamEvent>,
    streams: &mut KafkaStreams,
    framer: &mut Framer,
    rows: &mut RowWriter<'_, '_, '_>,
) {
    for event in events {
        streams.apply(event);
        framer.index_backlog(streams, rows);
    }
}
