//! Writes a redacted capture in two passes. The first redacts the selected messages into a spool
//! file. The second replaces each original packet with one that carries the corresponding part of
//! the spool, so retransmissions and timing survive and no byte of a message is copied unredacted.

use std::{
    collections::HashMap,
    io::{self, Write},
};

use super::{
    boundaries::unconfirmed_exchanges, connection::Connection, messages::MessageRedactor,
    packet::PacketWriter, spool::SpoolWriter, topic_names::naming_exchanges,
};
use crate::message::redact::RedactionReport;
use crate::parallel::map_in_order;
use crate::source::session::{
    Direction, Exchange, Kind, Session,
    packet_scan::{PacketScan, WriteOptions},
    rewrite::{Selection, connections::Connections, segments::segments},
};

/// What was removed or changed in a redacted capture.
#[derive(Default)]
pub(crate) struct RedactedCapture {
    pub(crate) report: RedactionReport,
    /// Original packets that have a counterpart.
    pub(crate) n_packets: u64,
    /// TLS connections that were written as plaintext.
    pub(crate) n_decrypted_connections: usize,
    /// Selected exchanges that were omitted because they may be record data.
    pub(crate) n_unconfirmed: usize,
    /// Unselected exchanges that were added because they name topics.
    pub(crate) n_naming: usize,
    /// The count of dropped packets, if the format cannot state it.
    pub(crate) n_unstated_drops: u64,
}

/// Writes the selected exchanges and connections as a redacted capture.
pub(crate) fn write_redacted_capture(
    session: &Session,
    selection: &Selection,
    out: impl Write,
    options: WriteOptions<'_>,
) -> io::Result<RedactedCapture> {
    let mut result = RedactedCapture::default();
    let mut spool = SpoolWriter::new()?;
    let connections = redact_messages(session, selection, &mut spool, &mut result, options.stop)?;
    let mut spool = spool.finish()?;
    let decrypted = connections.iter().filter(|it| it.is_decrypted && it.is_kept);
    result.n_decrypted_connections = decrypted.count();
    let mut connections = Connections::new(connections.into_iter().map(|mut connection| {
        connection.finish();
        (connection.opening, connection)
    }));

    let scan = PacketScan::new(session);
    let packets = scan.packets().take_while(|_| !(options.stop)());
    let mut writer = PacketWriter::new(out, packets, options.format)?;
    let (mut last_written, mut end) = (None, 0);
    for original in segments(session, scan, options.stop) {
        if let Some(connection) = connections.find(&original.segment)
            && connection.is_kept
            && connection.write(session.capture(), &original, &mut spool, &mut writer)?
        {
            let number = Some(original.packet.number);
            result.n_packets += u64::from(last_written != number);
            (last_written, end) = (number, original.packet.time.max(end));
        }
    }
    result.n_unstated_drops = writer.finish(end, session.capture().n_dropped())?;
    Ok(result)
}

/// Spools the selected messages. Returns all connections, in the order of their numbers.
fn redact_messages(
    session: &Session,
    selection: &Selection,
    spool: &mut SpoolWriter,
    result: &mut RedactedCapture,
    stop: &dyn Fn() -> bool,
) -> io::Result<Vec<Connection>> {
    // Lock the index for one exchange at a time, so that live input is still indexed.
    let numbers = session.index().numbers();
    let exchanges =
        || numbers.clone().take_while(|_| !stop()).filter_map(|n| session.index().exchange(n));
    let mut connections = connections(session, selection);
    let unconfirmed = unconfirmed_exchanges(session, stop);
    let mut selected = selection.exchanges.clone();
    result.n_unconfirmed = selected.intersection(&unconfirmed).count();
    if !selection.is_whole_capture {
        let naming = naming_exchanges(session, &selected, |n| !unconfirmed.contains(&n), stop);
        result.n_naming = naming.len();
        selected.extend(naming);
    }
    // A raw SASL token can only be recognised after the handshake and tokens before it.
    let tokens =
        exchanges().filter(|it| it.kind == Kind::SaslToken && selected.contains(&(it.n as usize)));
    let last_token: HashMap<u32, u32> = tokens.map(|token| (token.connection, token.n)).collect();
    let is_selected = |exchange: &Exchange| {
        selected.contains(&(exchange.n as usize))
            || last_token.get(&exchange.connection).is_some_and(|&token| exchange.n < token)
    };
    let directions = [Direction::Request, Direction::Response];
    let size = |exchange: &Exchange| {
        let messages = exchange.request.iter().chain(&exchange.response);
        messages.map(|message| message.captured as usize).sum()
    };
    let redactor = MessageRedactor::new(session);
    let redact = |exchange: &Exchange| {
        let is_written = is_selected(exchange) && !unconfirmed.contains(&(exchange.n as usize));
        let mut report = RedactionReport::default();
        let messages = directions.map(|direction| {
            is_written.then(|| redactor.redact(exchange, direction, &mut report))?
        });
        (messages, report)
    };
    map_in_order(exchanges(), size, redact, |exchange, (messages, report)| {
        let position = session.index().connection_position(exchange.connection);
        let Some(connection) = position.and_then(|it| connections.get_mut(it)) else {
            return Ok(());
        };
        connection.is_kept |= is_selected(exchange);
        connection.has_unselected |= !is_selected(exchange);
        result.report.merge(&report);
        for (direction, message) in directions.into_iter().zip(messages) {
            if let Some(start) = connection.locate(exchange, direction)
                && let Some((serialized, origins)) = message
            {
                connection.add(direction, start, serialized?, &origins, spool)?;
            }
        }
        Ok(())
    })?;
    Ok(connections)
}

/// All connections, of which those are kept that `selection` asks for regardless of exchanges.
fn connections(session: &Session, selection: &Selection) -> Vec<Connection> {
    let index = session.index();
    let kept = selection.kept_connections(&index);
    index
        .numbered_connections()
        .map(|(info, n)| {
            let mut connection = Connection::new(info, index.timeline(n));
            connection.is_kept = kept.contains(&n);
            connection
        })
        .collect()
}
