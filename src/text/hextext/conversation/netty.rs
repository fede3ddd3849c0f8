//! The events and hex dumps that Netty's `LoggingHandler` writes for each channel.

use std::collections::HashMap;

use super::clock::Timestamp;
use super::model::{Connection, Conversation, Side};
use super::syntax::{
    Pattern, Rows, contains, extent, group, lines, parse as number, socket_address,
};
use crate::text::hextext::{findings::RawPart, lex::bytes::slice, outcome::Family};

/// `[id: 0x1a2b3c4d, L:/10.0.0.1:50000 - R:kafka/10.0.0.2:9092] WRITE: 28B`. Reactor Netty omits
/// `id: 0x` and may append a request number.
static EVENT: Pattern = Pattern::new(
    r"(?x) \[(?:id:\ )?(?:0x)?([0-9a-f]{8}|embedded)(?:-\d+)?
    (?:,\ L:(?:[^/\ ]*/)?(\S+) (?:\ [-!]\ R:(?:[^/\ ]*/)?(\S+))? | ,\ [^\]]*)? \]
    \ (READ|RECEIVED|WRITE|CONNECT|ACTIVE|CLOSE|INACTIVE)\b (?:(?::\ (?:.*,\ )?|\()(\d{1,9})B\)?$)?",
);

/// `|00000010| 6f 72 … |or…|`.
static ROW: Pattern = Pattern::new(r"\|([0-9a-f]{8})\|");

/// A read or write whose rows are being collected.
struct Transfer {
    chunk: usize,
    len: u64,
    line_end: usize,
    rows: Rows,
}

pub(super) fn parse(code: &[u8]) -> Option<Conversation> {
    if !["] READ", "] WRITE", "] RECEIVED"].iter().any(|event| contains(code, event)) {
        return None;
    }
    let mut conversation = Conversation::new("Netty LoggingHandler", Family::Dump);
    let mut channels: HashMap<&[u8], usize> = HashMap::new();
    let mut transfers: Vec<Transfer> = Vec::new();
    let mut is_in_transfer = false;
    // java.util.logging prints the time on a line of its own.
    let mut previous: &[u8] = &[];
    for line in lines(code) {
        let text = slice(code, line.clone());
        let above = std::mem::replace(&mut previous, text);
        let Some(found) = EVENT.find(text) else {
            if let Some(transfer) = transfers.last_mut().filter(|_| is_in_transfer) {
                transfer.rows.append(code, &line, &ROW);
            }
            continue;
        };
        let id = group(&found, 1);
        let idx = *channels.entry(id).or_insert_with(|| {
            let name = format!("channel {}", String::from_utf8_lossy(id));
            conversation.open(Connection::named(name))
        });
        let connection = conversation.connections.get_mut(idx)?;
        connection.local = socket_address(group(&found, 2)).or(connection.local);
        connection.remote = socket_address(group(&found, 3)).or(connection.remote);
        let time = Timestamp::find(slice(text, 0..extent(&found).start));
        let time = time.or_else(|| Timestamp::find(above).filter(|_| ROW.find(above).is_none()));
        is_in_transfer = false;
        match (group(&found, 4), number(group(&found, 5))) {
            (b"CONNECT", _) => connection.client = Some(Side::Local),
            (b"ACTIVE", _) => connection.is_from_start = true,
            (b"CLOSE", _) => conversation.close(idx, Side::Local, time),
            (b"INACTIVE", _) => conversation.close(idx, Side::Remote, time),
            (event, Some(len)) => {
                let sender = match event {
                    b"WRITE" => Side::Local,
                    _ => Side::Remote,
                };
                transfers.push(Transfer {
                    chunk: conversation.push(idx, sender, time, RawPart::default()),
                    len,
                    line_end: line.end,
                    rows: Rows::default(),
                });
                is_in_transfer = true;
            }
            _ => {}
        }
    }
    for transfer in transfers {
        let data = &mut conversation.chunks.get_mut(transfer.chunk)?.data;
        *data = transfer.rows.data;
        data.resize(transfer.len, transfer.line_end);
    }
    Some(conversation)
}
