//! Formats each distinct Metadata response as JSON once. Clients repeat these, and on a large cluster
//! they are most of a capture's bytes.

use std::{
    io::{self, Write},
    sync::Arc,
};

use foldhash::HashMap;
use parking_lot::Mutex;

use crate::analysis::model::{DecodedAs, JsonLine, LineContent, ResponseIdentity};
use crate::output::render::write_json;
use crate::protocol::decode::Decoded;
use crate::source::session::{DecodedMessage, Exchange, Session};

/// The most text that is kept. The next response then replaces all of it.
const MAX_KEPT_LEN: usize = 32 << 20;

#[derive(Default)]
pub(super) struct RepeatedLines(Mutex<Lines>);

#[derive(Default)]
struct Lines {
    by_content: HashMap<Vec<u8>, Arc<Line>>,
    len: usize,
}

struct Line {
    header: Decoded,
    /// A [`LineContent`].
    content: Vec<u8>,
}

impl RepeatedLines {
    /// Writes the line of the response in `exchange`, which `open` decodes unless it is a repeat.
    /// Returns `None` and writes nothing if the response is of no kind that is kept.
    pub(super) fn write(
        &self,
        out: &mut impl Write,
        session: &Session,
        exchange: &Exchange,
        open: impl FnOnce() -> Option<DecodedMessage>,
    ) -> Option<io::Result<()>> {
        let (correlation_id, content) = session.metadata_content(exchange)?;
        let known = self.0.lock().by_content.get(&content).cloned();
        let line = known.or_else(|| Some(self.keep(content, Line::of(&open()?)?)))?;
        Some(line.write(out, correlation_id))
    }

    fn keep(&self, content: Vec<u8>, line: Line) -> Arc<Line> {
        let (mut lines, line) = (self.0.lock(), Arc::new(line));
        if lines.len > MAX_KEPT_LEN {
            *lines = Lines::default();
        }
        lines.len += content.len() + line.content.len();
        lines.by_content.insert(content, Arc::clone(&line));
        line
    }
}

impl Line {
    fn of(opened: &DecodedMessage) -> Option<Line> {
        let (header, mut content) = (opened.decoded.clone()?, Vec::new());
        let head = DecodedAs::Message(&header);
        write_json(&mut content, &LineContent(JsonLine::new(&opened.tree, &head))).ok()?;
        Some(Line { header, content })
    }

    /// Joins the two objects into one.
    fn write(&self, out: &mut impl Write, correlation_id: i32) -> io::Result<()> {
        let mut identity = Vec::new();
        let header = Decoded { correlation_id: Some(correlation_id), ..self.header.clone() };
        write_json(&mut identity, &ResponseIdentity(&header))?;
        let parts = [identity.trim_suffix(b"}"), b",", self.content.trim_prefix(b"{"), b"\n"];
        parts.into_iter().try_for_each(|part| out.write_all(part))
    }
}
