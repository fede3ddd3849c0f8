//! Entry points into private layers for `tests/fuzz` and the score of the diagnosis. They are not part of
//! the documented API.

use std::{io, ops::ControlFlow};

use crate::analysis::model::RecordRow;
use crate::analysis::query::{QueryError, RecordFilter};
use crate::message::tree::{Secrecy, Tree};
use crate::protocol::decode::{Anchors, Framing, Premises, Subject, costed_readings};
use crate::protocol::schema::Catalogue;
use crate::protocol::value_format::Sources;
use crate::source::record_scan::{History, Record, Scanner};
use crate::source::session::{Selection, Session, WriteOptions, write_redacted_capture};

/// Compiles a schema, which is never freed, into a decoder of values in any framing.
pub fn value_decoder(schema: &str) -> Option<impl Fn(&[u8]) -> Tree + use<>> {
    let sources = Sources::of_text(schema).ok()?;
    Some(|bytes: &[u8]| Tree::of_value("value", bytes, sources.decode_standalone(bytes, false)))
}

/// The cost in bits and the faults of the likeliest readings of a malformed message. `request` is
/// empty unless the message is a response.
pub fn readings(subject: Subject, request: &[u8], bytes: &[u8]) -> Vec<(f64, String)> {
    let anchors = Anchors::of(Catalogue::current(), Framing::Sized, request);
    costed_readings(subject, Premises { request: Some(&anchors), ..Premises::default() }, bytes)
}

/// All of a capture, redacted.
pub fn redacted_capture(session: &Session) -> io::Result<Vec<u8>> {
    let (selection, mut out) = (Selection::all(session), Vec::new());
    write_redacted_capture(session, &selection, &mut out, WriteOptions::default())?;
    Ok(out)
}

/// For each record of a capture, whether it matches `filter`.
pub fn record_matches(session: &Session, filter: &str) -> Result<Vec<bool>, QueryError> {
    let (filter, index) = (RecordFilter::parse(filter)?, session.index());
    let scanner = Scanner { history: &History::default(), secrecy: Secrecy::Hide };
    let mut matches = Vec::new();
    let mut visit = |record: &Record<'_>| {
        matches.push(filter.decide(&RecordRow::new(record)) == Ok(true));
        ControlFlow::Continue(())
    };
    for exchange in index.exchanges() {
        let _ = scanner.exchange(session, &index, &exchange, &mut visit);
    }
    Ok(matches)
}
