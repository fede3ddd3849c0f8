//! A paste that the commands read as a capture or as log segments, indexed completely.

use super::{Exchanges, SegmentSource, SessionSource};
use crate::protocol::schema::Catalogue;
use crate::source::log_segment::Logs;
use crate::source::session::{Capture, Options, Session};
use crate::text::paste::{DecodedItem, DumpCapture, PastedRecords};

/// The name of the input that holds the records of pasted messages.
const RECORDS_TITLE: &str = "pasted records";

/// An input that is browsed on top of the open one.
#[derive(Debug)]
pub(crate) struct PastedInput {
    content: Content,
    pub(crate) title: &'static str,
    /// What had to be made up or left out.
    pub(crate) notes: Vec<String>,
}

#[derive(Debug)]
enum Content {
    Capture(Box<Session>),
    Logs(Logs),
}

impl PastedInput {
    /// Returns `None` unless `text` is a dump of traffic that has exchanges.
    pub(crate) fn conversation(text: &str) -> Option<PastedInput> {
        PastedInput::capture(DumpCapture::convert(text.as_bytes())?, "pasted capture")
    }

    /// The input that `kafscope records` reads for these items.
    pub(crate) fn records(items: &[DecodedItem<'_>]) -> Result<PastedInput, String> {
        let records = PastedRecords::of(items, RECORDS_TITLE, None);
        let input = match records.map_err(|error| format!("cannot list the records: {error}"))? {
            Some(PastedRecords::Messages(dump)) => PastedInput::capture(dump, RECORDS_TITLE),
            Some(PastedRecords::Batches(logs)) => Some(PastedInput {
                content: Content::Logs(logs),
                title: RECORDS_TITLE,
                notes: Vec::new(),
            }),
            None => None,
        };
        input.ok_or_else(|| "the pasted messages have no readable records".to_owned())
    }

    fn capture(dump: DumpCapture, title: &'static str) -> Option<PastedInput> {
        let capture = Capture::from_bytes(vec![dump.bytes]).ok()?;
        let session = Box::new(Session::new(capture, Options::default()));
        session.run(&mut session.summariser());
        let has_exchanges = session.index().exchange(1).is_some();
        has_exchanges.then_some(PastedInput {
            content: Content::Capture(session),
            title,
            notes: dump.notes,
        })
    }

    pub(crate) fn source(&self) -> Box<dyn Exchanges + '_> {
        match &self.content {
            Content::Capture(session) => {
                Box::new(SessionSource::new(session, Catalogue::current()))
            }
            Content::Logs(logs) => {
                let source = SegmentSource::new(logs);
                source.run();
                Box::new(source)
            }
        }
    }
}
