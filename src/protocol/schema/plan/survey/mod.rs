//! The survey: a fast scan that extracts topics, errors and records from a well-formed body.
//!
//! Listing millions of messages needs only a few fields of each, so the scan runs precompiled steps
//! instead of decoding. It is stricter than the decoder: it returns `None` for any body that the
//! decoder would report a problem in, and the caller then falls back to decoding.

mod source;
mod step;

use uuid::Uuid;

use super::{FieldContent, Plan};
use crate::protocol::wire::{Pieces, all_bytes};
use source::Source;
use step::{Action, LengthPrefix, PrefixEncoding, Step, Tags};

pub(super) use step::Steps;

/// Maximum array nesting. No definition is nested half as deeply.
const MAX_DEPTH: usize = 16;

/// Receives the values that a survey finds, in wire order.
pub trait Surveyor {
    /// A struct or array begins or ends. Only guaranteed to be called for a body that [describes
    /// the cluster](Plan::describes_cluster).
    fn boundary(&mut self);
    /// A topic name. Returns `None` if it is not UTF-8; the check can be skipped for a known name.
    fn topic(&mut self, name: &[u8]) -> Option<()>;
    /// A topic ID.
    fn topic_id(&mut self, id: Uuid);
    /// A node ID, in a body that describes the cluster.
    fn node(&mut self, node: i32);
    /// The host of the most recent node.
    fn host(&mut self, host: &str);
    /// The port of the most recent node.
    fn port(&mut self, port: i64);
    /// An error code, including zero.
    fn error(&mut self, code: i16);
    /// A throttle time in milliseconds, including zero.
    fn throttle(&mut self, ms: i32);
    /// The content of a `records` field.
    fn records(&mut self, bytes: &[u8]);
    /// The content of a non-contiguous `records` field. Returns `None` if the pieces must be
    /// concatenated first.
    fn records_in_pieces(&mut self, pieces: Pieces<'_>) -> Option<()>;
    /// The available prefix of a truncated `records` field of `len` bytes. The survey ends here.
    fn cut_records(&mut self, _prefix: &[u8], _len: usize) {}
    /// Any other non-empty string. It may not be valid UTF-8.
    fn string(&mut self, _bytes: &[u8]) {}
    /// An unknown tagged field of `len` bytes.
    fn unknown_tag(&mut self, _len: usize) {}
    /// Whether the survey may skip a tag that this version does not define.
    fn accepts_unknown_tag(&self, _tag: u32) -> bool {
        true
    }
    /// Whether the survey may skip a non-empty bytes field that has a nested payload.
    fn accepts_content(&self, _inside: FieldContent, _bytes: &[u8]) -> bool {
        true
    }
}

impl Plan {
    /// Surveys a body that occupies exactly `bytes`. Returns `None` if the body needs the full
    /// decoder; the values already reported to `surveyor` must then be discarded.
    #[inline]
    pub fn survey(&self, bytes: &[u8], surveyor: &mut impl Surveyor) -> Option<()> {
        walk(&self.steps.all, bytes, surveyor)?.is_empty().then_some(())
    }

    /// Like [`Plan::survey`], for a non-contiguous body. Also returns `None` if the pieces must be
    /// concatenated first.
    pub fn survey_in_pieces(&self, pieces: Pieces<'_>, surveyor: &mut impl Surveyor) -> Option<()> {
        walk(&self.steps.all, pieces, surveyor)?.is_empty().then_some(())
    }

    /// Whether the body can contain a topic ID, host or port. These are only meaningful together
    /// with their sibling fields.
    pub fn describes_cluster(&self) -> bool {
        self.steps.describes_cluster
    }
}

/// Runs `steps` and returns the remaining input.
fn walk<'b, S: Source<'b>>(
    steps: &[Step],
    mut source: S,
    surveyor: &mut impl Surveyor,
) -> Option<S> {
    // Remaining elements of each enclosing array, by depth.
    let mut counts = [0_u32; MAX_DEPTH];
    let mut next = 0;
    while let Some(step) = steps.get(next) {
        next += 1;
        source.take(step.skip)?;
        match &step.action {
            Action::Skip => {}
            Action::Boundary => surveyor.boundary(),
            Action::Bool => {
                if source.array()? > [1] {
                    return None;
                }
            }
            Action::Error => surveyor.error(i16::from_be_bytes(source.array()?)),
            Action::Throttle => surveyor.throttle(i32::from_be_bytes(source.array()?)),
            Action::Node => surveyor.node(i32::from_be_bytes(source.array()?)),
            Action::Port => surveyor.port(i32::from_be_bytes(source.array()?).into()),
            Action::Port16 => surveyor.port(u16::from_be_bytes(source.array()?).into()),
            Action::TopicId => surveyor.topic_id(Uuid::from_bytes(source.array()?)),
            Action::Topic(length) => {
                if let Some(len) = length.read(&mut source)? {
                    surveyor.topic(&source.take(len)?.bytes())?;
                }
            }
            Action::Host(length) => {
                if let Some(len) = length.read(&mut source)? {
                    surveyor.host(str::from_utf8(&source.take(len)?.bytes()).ok()?);
                }
            }
            Action::String(length) => {
                if let Some(len @ 1..) = length.read(&mut source)? {
                    let bytes = source.take(len)?.bytes();
                    surveyor.string(&bytes);
                    if !is_utf8(&bytes) {
                        return None;
                    }
                }
            }
            Action::Content(length, inside) => {
                if let Some(len @ 1..) = length.read(&mut source)?
                    && !surveyor.accepts_content(*inside, &source.take(len)?.bytes())
                {
                    return None;
                }
            }
            Action::Records(length) => {
                if let Some(len) = length.read(&mut source)? {
                    source.take_records(len, surveyor)?;
                }
            }
            Action::FixedArray(length, size) => {
                let count = length.read(&mut source)?.unwrap_or(0);
                source.take(count.checked_mul(*size)?)?;
            }
            Action::Array(length, element) => {
                surveyor.boundary();
                match length.read(&mut source)?.unwrap_or(0) {
                    0 => next += usize::from(element.n_steps),
                    count if count > source.remaining() => return None,
                    count => *counts.get_mut(usize::from(element.depth))? = count as u32,
                }
            }
            Action::EndElement(element, tags) => {
                if let Some(tags) = tags {
                    source = walk_tags(tags, source, surveyor)?;
                }
                surveyor.boundary();
                let count = counts.get_mut(usize::from(element.depth))?;
                *count -= 1;
                if *count > 0 {
                    next -= usize::from(element.n_steps);
                }
            }
            Action::NullableStruct(null, content) => match source.array()? {
                [marker] if marker == null.cast_unsigned() => {}
                [1] => source = walk(content, source, surveyor)?,
                _ => return None,
            },
            Action::Unsupported => return None,
            Action::Tagged(tags) => source = walk_tags(tags, source, surveyor)?,
        }
    }
    Some(source)
}

/// Scans a tagged fields section, with a fast path for the common empty one.
#[inline(always)]
fn walk_tags<'b, S: Source<'b>>(
    known: &Tags,
    source: S,
    surveyor: &mut impl Surveyor,
) -> Option<S> {
    let mut rest = source;
    if rest.array()? == [0] { Some(rest) } else { walk_tags_slow(known, source, surveyor) }
}

#[inline(never)]
fn walk_tags_slow<'b, S: Source<'b>>(
    known: &Tags,
    mut source: S,
    surveyor: &mut impl Surveyor,
) -> Option<S> {
    let mut min_tag = 0;
    for _ in 0..source.uvarint()? {
        let tag = source.uvarint().filter(|&tag| tag >= min_tag)?;
        min_tag = tag.saturating_add(1);
        let size = source.uvarint()?;
        let content = source.take(size as usize)?;
        surveyor.boundary();
        match known.iter().find(|&&(known, _)| known == tag) {
            Some((_, steps)) => {
                if walk(steps, content, surveyor)?.remaining() != 0 {
                    return None;
                }
            }
            None if surveyor.accepts_unknown_tag(tag) => surveyor.unknown_tag(content.remaining()),
            None => return None,
        }
    }
    Some(source)
}

fn is_utf8(bytes: &[u8]) -> bool {
    // Most names are ASCII, which is much faster to check than UTF-8.
    all_bytes(bytes, |byte| byte.is_ascii()) || str::from_utf8(bytes).is_ok()
}

impl LengthPrefix {
    /// Reads the prefix. Returns `Some(None)` for a permitted null, and `None` if it is invalid.
    #[inline(always)]
    fn read<'b>(self, source: &mut impl Source<'b>) -> Option<Option<usize>> {
        let mut rest = *source;
        if matches!(self.prefix, PrefixEncoding::Compact)
            && let [byte @ 1..0x80] = rest.array()?
        {
            *source = rest;
            return Some(Some(usize::from(byte) - 1));
        }
        let length = match self.prefix {
            PrefixEncoding::Compact => i64::from(source.uvarint()?) - 1,
            PrefixEncoding::Int16 => i16::from_be_bytes(source.array()?).into(),
            PrefixEncoding::Int32 => i32::from_be_bytes(source.array()?).into(),
        };
        match usize::try_from(length) {
            Ok(length) => Some(Some(length)),
            Err(_) => (length == -1 && self.is_nullable).then_some(None),
        }
    }
}
