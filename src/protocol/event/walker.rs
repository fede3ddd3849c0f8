//! The decoders' handle on a sink. It suppresses the events of skipped compounds, tracks capture
//! gaps and converts read errors to problems.

mod buffers;
mod overrun;
pub(crate) mod record_set;

use std::ops::Range;

use uuid::Uuid;

use super::{
    Code, Context, Descend, FieldRef, Meaning, Node, Prefix, Problem, RejectedAt, Role, Section,
    Severity, Shape, Sink, Value,
};
use crate::protocol::wire::{BufferId, Cursor, ReadError, Span};
pub(super) use buffers::DecompressionUsage;

/// Decoding cannot continue in the current window. The problem has already been reported.
#[derive(Debug)]
pub struct Stop;

/// A sink together with the state of one decode. Decoders add their own methods to it.
#[derive(Debug)]
pub struct Walker<'s, S> {
    sink: &'s mut S,
    /// Whether the capture is missing bytes of the message, which is not the sender's fault.
    is_truncated: bool,
    /// The ranges missing from the capture, in order. They contain zeros and are never read.
    gaps: Vec<Range<usize>>,
    /// Where the truncated message or batch ends by its own size. Without it, any overrun is excused.
    declared_end: Option<usize>,
    /// The role given to undecoded bytes.
    undecoded_role: Role,
    /// The number of open compounds at or below the one that the sink skips.
    skip_depth: u32,
    /// Overrides the section of every node.
    section: Option<Section>,
    /// Caches that nodes go to the sink unchanged: nothing is skipped and no section is overridden.
    /// This is the common case, and is tested for every node.
    is_passthrough: bool,
    decompression_usage: DecompressionUsage,
    /// The decompressed bytes of earlier batches, if the sink has dropped them.
    n_dropped_bytes: usize,
    context: Context,
    /// The version of the last body that was entered, if it is that of a request.
    request_version: Option<i16>,
    /// Whether that body has a null transactional id.
    lacks_transactional_id: bool,
    /// The name and version of the innermost message that is being decoded.
    message: Option<(&'static str, i16)>,
    /// Whether the bytes being decoded are ones that a broker forwards without parsing them.
    is_forwarded: bool,
}

impl Node {
    /// The leaf for a gap.
    pub(crate) fn not_captured(section: Section) -> Node {
        Node {
            name: "not_captured",
            index: None,
            shape: Shape::Leaf { ty: "bytes" },
            role: Role::NotCaptured,
            meaning: Meaning::Plain,
            section,
            about: "bytes missing from the capture",
        }
    }
}

impl<'s, S: Sink> Walker<'s, S> {
    /// Starts a decode into `sink`.
    pub fn new(sink: &'s mut S) -> Walker<'s, S> {
        Walker {
            sink,
            is_truncated: false,
            gaps: Vec::new(),
            declared_end: None,
            undecoded_role: Role::Undecoded,
            skip_depth: 0,
            section: None,
            is_passthrough: true,
            decompression_usage: DecompressionUsage::default(),
            n_dropped_bytes: 0,
            context: Context::default(),
            request_version: None,
            message: None,
            lacks_transactional_id: false,
            is_forwarded: false,
        }
    }

    /// The state set by earlier fields.
    pub fn context(&self) -> Context {
        self.context
    }

    /// Mutable access to the state that later fields depend on.
    pub fn context_mut(&mut self) -> &mut Context {
        &mut self.context
    }

    pub(crate) fn request_version(&self) -> Option<i16> {
        self.request_version
    }

    pub(crate) fn set_request_version(&mut self, version: Option<i16>) {
        self.request_version = version;
        self.lacks_transactional_id = false;
    }

    pub(crate) fn lacks_transactional_id(&self) -> bool {
        self.lacks_transactional_id
    }

    pub(crate) fn note_null_transactional_id(&mut self) {
        self.lacks_transactional_id = true;
    }

    pub(crate) fn message_mut(&mut self) -> &mut Option<(&'static str, i16)> {
        &mut self.message
    }

    /// Runs `content` one bytes field deeper, and restores the context afterwards.
    pub fn nested<T>(&mut self, content: impl FnOnce(&mut Self) -> T) -> T {
        let before = self.context;
        self.context.depth += 1;
        let result = content(self);
        self.context = before;
        result
    }

    /// Whether the sink is skipping the current compound.
    pub fn is_skipping(&self) -> bool {
        self.skip_depth > 0
    }

    /// Whether the content of a bytes field at this point should be decoded.
    pub fn wants_content(&self) -> bool {
        self.skip_depth == 0 && self.sink.wants_content()
    }

    /// Resolves a topic id through the sink.
    pub fn topic_name(&self, id: Uuid) -> Option<&str> {
        self.sink.topic_name(id)
    }

    /// Enters `node` at the cursor, runs `content`, and leaves at the cursor's new position.
    #[inline]
    pub fn compound<'a>(
        &mut self,
        node: &Node,
        cursor: &mut Cursor<'a>,
        content: impl FnOnce(&mut Self, &mut Cursor<'a>) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        self.compound_from(node, from, cursor, content)
    }

    /// Like [`Walker::compound`] for a compound that started at `from`, before the cursor.
    #[inline]
    pub fn compound_from<'a>(
        &mut self,
        node: &Node,
        from: usize,
        cursor: &mut Cursor<'a>,
        content: impl FnOnce(&mut Self, &mut Cursor<'a>) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        self.count_node(cursor.buffer());
        if !self.is_passthrough {
            self.enter_general(node, cursor.buffer(), from);
        } else if self.sink.enter(node, cursor.buffer(), from) == Descend::Skip {
            self.skip_depth = 1;
            self.is_passthrough = false;
        }
        let result = content(self, cursor);
        if self.is_passthrough {
            self.sink.leave(cursor.at());
        } else {
            self.leave_general(cursor.at());
        }
        result
    }

    #[inline(never)]
    fn enter_general(&mut self, node: &Node, buffer: BufferId, at: usize) {
        if self.skip_depth > 0 {
            self.skip_depth += 1;
        } else if self.sink.enter(&self.with_section(node), buffer, at) == Descend::Skip {
            self.skip_depth = 1;
        }
    }

    #[inline(never)]
    fn leave_general(&mut self, at: usize) {
        self.skip_depth = self.skip_depth.saturating_sub(1);
        if self.skip_depth == 0 {
            self.sink.leave(at);
        }
        self.update_passthrough();
    }

    /// Reports a leaf.
    #[inline]
    pub fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        self.count_node(span.buffer);
        if self.is_passthrough {
            self.sink.value(node, value, span);
        } else {
            self.value_general(node, value, span);
        }
    }

    #[inline(never)]
    fn value_general(&mut self, node: &Node, value: Value<'_>, span: Span) {
        if self.skip_depth == 0 {
            self.sink.value(&self.with_section(node), value, span);
        }
    }

    /// Runs `content` with every node assigned to `section`, so that an embedded structure belongs
    /// to the part of the message that contains it.
    pub fn in_section<T>(&mut self, section: Section, content: impl FnOnce(&mut Self) -> T) -> T {
        let before = self.section.replace(section);
        self.update_passthrough();
        let result = content(self);
        self.section = before;
        self.update_passthrough();
        result
    }

    fn update_passthrough(&mut self) {
        self.is_passthrough = self.skip_depth == 0 && self.section.is_none();
    }

    fn with_section(&self, node: &Node) -> Node {
        Node { section: self.section.unwrap_or(node.section), ..*node }
    }

    #[inline]
    fn count_node(&mut self, buffer: BufferId) {
        let is_counted = buffer != BufferId::FRAME && self.sink.keeps_nodes();
        self.decompression_usage.nodes += usize::from(is_counted);
    }

    /// Emits a leaf that describes the encoding of the next one, such as a length or tag.
    #[inline]
    pub fn encoding(
        &mut self,
        name: &'static str,
        ty: &'static str,
        role: Role,
        section: Section,
        value: Value<'_>,
        span: Span,
    ) {
        let node = Node {
            name,
            index: None,
            shape: Shape::Leaf { ty },
            role,
            meaning: Meaning::Plain,
            section,
            about: "",
        };
        self.value(&node, value, span);
    }

    /// Reports a problem.
    #[cold]
    pub fn problem(
        &mut self,
        severity: Severity,
        code: Code,
        place: impl Into<FieldRef>,
        span: Span,
        message: String,
    ) {
        let (severity, code) = match severity {
            Severity::Error if self.is_forwarded => (Severity::Warning, Code::Embedded),
            _ => (severity, code),
        };
        self.sink.problem(Problem { severity, code, span, place: place.into(), message });
    }

    /// Reports that asterisks have replaced the bytes of `span`.
    #[cold]
    pub(crate) fn masked(&mut self, span: Span) {
        self.sink.problem(Problem::masked(span));
    }

    /// Reports a well-formed field because of which a broker would reject the request.
    #[cold]
    pub(crate) fn rejection(&mut self, stage: RejectedAt, problem: Problem) {
        self.sink.rejection(stage, problem);
    }

    /// Runs `content` on the complete bytes of a field that a broker forwards without parsing it.
    /// Its errors are warnings, because the message around it is valid.
    pub(crate) fn forwarded<T>(&mut self, content: impl FnOnce(&mut Self) -> T) -> T {
        let before = (self.is_forwarded, self.is_truncated);
        (self.is_forwarded, self.is_truncated) = (true, false);
        let result = content(self);
        (self.is_forwarded, self.is_truncated) = before;
        result
    }

    /// Declares that the capture is missing bytes at the end of the message or in `gaps`.
    /// Truncation errors are suppressed from here on.
    pub fn set_truncated(&mut self, gaps: &[Range<usize>]) {
        self.is_truncated = true;
        self.gaps = gaps.to_vec();
    }

    /// Runs `content` with truncation errors suppressed, because the truncation has been reported.
    pub(crate) fn after_truncation<T>(&mut self, content: impl FnOnce(&mut Self) -> T) -> T {
        let before = std::mem::replace(&mut self.is_truncated, true);
        let result = self.ending_at(None, content);
        self.is_truncated = before;
        result
    }

    /// Marks all undecoded bytes as secret: any of them could be a credential.
    pub fn mark_undecoded_secret(&mut self) {
        self.undecoded_role = Role::Secret;
    }

    /// The first uncaptured range in the rest of the window.
    #[inline]
    pub fn next_gap(&self, cursor: &Cursor<'_>) -> Option<Range<usize>> {
        if self.gaps.is_empty() || cursor.buffer() != BufferId::FRAME {
            return None;
        }
        let idx = self.gaps.partition_point(|gap| gap.end <= cursor.at());
        let gap = self.gaps.get(idx)?;
        let overlap = gap.start.max(cursor.at())..gap.end.min(cursor.end());
        (!overlap.is_empty()).then_some(overlap)
    }

    /// The rest of the window, up to its first gap.
    #[inline]
    pub fn captured<'a>(&self, cursor: &Cursor<'a>) -> Cursor<'a> {
        let front = |gap: Range<usize>| { *cursor }.window(gap.start - cursor.at()).ok();
        self.next_gap(cursor).and_then(front).unwrap_or(*cursor)
    }

    /// Runs `read` on the [captured](Walker::captured) bytes and advances the cursor by as much as
    /// it consumed.
    #[inline]
    pub fn until_gap<'a, T>(
        &mut self,
        cursor: &mut Cursor<'a>,
        read: impl FnOnce(&mut Self, &mut Cursor<'a>) -> T,
    ) -> T {
        let mut front = self.captured(cursor);
        let read = read(self, &mut front);
        let _ = cursor.take(front.at().saturating_sub(cursor.at()));
        read
    }

    /// Whether the capture is missing bytes of the message.
    pub fn is_truncated(&self) -> bool {
        self.is_truncated
    }

    /// Reports an error in `span`.
    #[cold]
    pub fn error(
        &mut self,
        code: Code,
        place: impl Into<FieldRef>,
        span: Span,
        message: String,
    ) -> Stop {
        // Capture loss is reported once, by the caller that knows what was lost.
        let is_loss = matches!(
            code,
            Code::Short | Code::ImpossibleCount | Code::FrameSize | Code::PartialBatch
        );
        if !(self.is_truncated && is_loss) {
            self.problem(Severity::Error, code, place, span, message);
        }
        Stop
    }

    /// Reports why a value of type `ty` could not be read at the cursor.
    #[cold]
    pub fn fault(
        &mut self,
        fault: ReadError,
        place: impl Into<FieldRef>,
        ty: &str,
        cursor: &Cursor<'_>,
    ) -> Stop {
        let rest = Span::new(cursor.buffer(), cursor.at(), cursor.end());
        match fault {
            ReadError::Short { needed, found } => {
                self.overrun(place.into(), rest, format_args!("{ty} needs"), needed, found)
            }
            ReadError::LongVarint { limit } => self.error(
                Code::LongVarint,
                place,
                Span { len: limit, ..rest },
                format!("{ty} is longer than its maximum of {limit} bytes"),
            ),
        }
    }

    /// Emits the next `len` bytes, which are missing from the capture.
    fn not_captured(&mut self, cursor: &mut Cursor<'_>, len: usize, section: Section) {
        let from = cursor.at();
        let Ok(bytes) = cursor.take(len) else {
            return;
        };
        let node = Node::not_captured(section);
        self.value(&node, Value::Bytes(bytes, Prefix::None), cursor.since(from));
    }

    /// Emits the rest of the window as leaves for gaps and undecoded bytes.
    pub fn undecoded(&mut self, cursor: &mut Cursor<'_>, section: Section) {
        while cursor.left() > 0 {
            self.until_gap(cursor, |walker, front| walker.undecoded_leaf(front, section));
            if let Some(gap) = self.next_gap(cursor) {
                self.not_captured(cursor, gap.len(), section);
            }
        }
    }

    fn undecoded_leaf(&mut self, cursor: &mut Cursor<'_>, section: Section) {
        if cursor.left() == 0 {
            return;
        }
        let from = cursor.at();
        let rest = cursor.rest();
        cursor.finish();
        self.value(
            &Node {
                name: "undecoded",
                index: None,
                shape: Shape::Leaf { ty: "bytes" },
                role: self.undecoded_role,
                meaning: Meaning::Plain,
                section,
                about: "bytes that belong to no field",
            },
            Value::Bytes(rest, Prefix::None),
            cursor.since(from),
        );
    }
}
