//! What a body is about, found in one pass over bytes that are beyond doubt.
//!
//! A list of a million messages wants a few fields of each: topics, errors, records. This walks a
//! plan as `measure` does and tells of nothing else. It is stricter than the decoder: wherever that
//! would have anything to say, there is no answer here, and the caller decodes.

mod source;
mod step;

use branches::likely;
use uuid::Uuid;

use super::Plan;
use crate::wire::{Pieces, all_bytes};
use source::Source;
use step::{Action, Length, Prefix, Step, Tags};

pub(super) use step::Steps;

/// Arrays in arrays that are surveyed; no definition has half as many.
const MAX_DEPTH: usize = 16;

/// Takes what a survey finds, in the order of the bytes.
pub trait Surveyor {
    /// A struct or an array begins or ends; only sure to be told in a body that
    /// [describes the cluster](Plan::describes_cluster).
    fn boundary(&mut self);
    /// The name of a topic; `None` if it is no UTF-8, which who knows the name need not find out.
    fn topic(&mut self, name: &[u8]) -> Option<()>;
    /// The id of a topic.
    fn topic_id(&mut self, id: Uuid);
    /// The id of a node, in a body that describes the cluster.
    fn node(&mut self, node: i32);
    /// The host that the node named last listens on.
    fn host(&mut self, host: &str);
    /// Its port.
    fn port(&mut self, port: i64);
    /// An error code, zero included.
    fn error(&mut self, code: i16);
    /// How long a client is held back for exceeding a quota, in milliseconds; zero included.
    fn throttle(&mut self, ms: i32);
    /// The bytes of a field of records.
    fn records(&mut self, bytes: &[u8]);
    /// The same where they lie in several pieces; `None` if they have to be put together.
    fn records_in_pieces(&mut self, pieces: Pieces<'_>) -> Option<()>;
    /// What there is of a field of `len` bytes of records in which the bytes end, and the survey.
    fn cut_records(&mut self, _front: &[u8], _len: usize) {}
    /// Any other string that is not empty, text or not.
    fn string(&mut self, _bytes: &[u8]) {}
    /// A tagged field of so many bytes that the plan does not know.
    fn unknown_tag(&mut self, _len: usize) {}
}

impl Plan {
    /// Surveys a body of this version that takes exactly all of `bytes`. `None` where anything is
    /// unusual about it; what `to` was told until then is void.
    #[inline]
    pub fn survey(&self, bytes: &[u8], to: &mut impl Surveyor) -> Option<()> {
        walk(&self.steps.all, bytes, to)?.is_empty().then_some(())
    }

    /// The same of a body in pieces. `None` also where it has to be put together.
    pub fn survey_in_pieces(&self, pieces: Pieces<'_>, to: &mut impl Surveyor) -> Option<()> {
        walk(&self.steps.all, pieces, to)?.is_empty().then_some(())
    }

    /// Whether a survey may find the id of a topic, a host or a port: what says something only
    /// together with the fields beside it.
    pub fn describes_cluster(&self) -> bool {
        self.steps.describe_cluster
    }
}

/// Takes the steps; returns what is left behind them.
fn walk<'b, S: Source<'b>>(steps: &[Step], mut source: S, to: &mut impl Surveyor) -> Option<S> {
    // Elements that are left of the arrays around a step.
    let mut counts = [0_u32; MAX_DEPTH];
    let mut next = 0;
    while let Some(step) = steps.get(next) {
        next += 1;
        source.take(step.skip)?;
        match &step.action {
            Action::Nothing => {}
            Action::Boundary => to.boundary(),
            Action::Bool => (source.array()? <= [1]).then_some(())?,
            Action::Error => to.error(i16::from_be_bytes(source.array()?)),
            Action::Throttle => to.throttle(i32::from_be_bytes(source.array()?)),
            Action::Node => to.node(i32::from_be_bytes(source.array()?)),
            Action::Port => to.port(i32::from_be_bytes(source.array()?).into()),
            Action::ShortPort => to.port(u16::from_be_bytes(source.array()?).into()),
            Action::TopicId => to.topic_id(Uuid::from_bytes(source.array()?)),
            Action::Topic(length) => {
                if let Some(len) = length.read(&mut source)? {
                    to.topic(&source.take(len)?.bytes())?;
                }
            }
            Action::Host(length) => {
                if let Some(len) = length.read(&mut source)? {
                    to.host(str::from_utf8(&source.take(len)?.bytes()).ok()?);
                }
            }
            Action::Text(length) => {
                if let Some(len @ 1..) = length.read(&mut source)? {
                    let bytes = source.take(len)?.bytes();
                    to.string(&bytes);
                    is_text(&bytes).then_some(())?;
                }
            }
            Action::Records(length) => {
                if let Some(len) = length.read(&mut source)? {
                    source.take_records(len, to)?;
                }
            }
            Action::Row(length, size) => {
                let count = length.read(&mut source)?.unwrap_or(0);
                source.take(count.checked_mul(*size)?)?;
            }
            Action::Array(length, element) => {
                to.boundary();
                match length.read(&mut source)?.unwrap_or(0) {
                    0 => next += usize::from(element.n_steps),
                    count if count > source.left() => return None,
                    count => *counts.get_mut(usize::from(element.depth))? = count as u32,
                }
            }
            Action::Next(element, tags) => {
                if let Some(tags) = tags {
                    source = tagged(tags, source, to)?;
                }
                to.boundary();
                let count = counts.get_mut(usize::from(element.depth))?;
                *count -= 1;
                if *count > 0 {
                    next -= usize::from(element.n_steps);
                }
            }
            Action::Optional(null, content) => match source.array()? {
                [marker] if marker == null.cast_unsigned() => {}
                [1] => source = walk(content, source, to)?,
                _ => return None,
            },
            Action::Refuse => return None,
            Action::Tagged(tags) => source = tagged(tags, source, to)?,
        }
    }
    Some(source)
}

/// Walks over tagged fields, of which there are mostly none.
#[inline(always)]
fn tagged<'b, S: Source<'b>>(known: &Tags, source: S, to: &mut impl Surveyor) -> Option<S> {
    let mut behind = source;
    match likely(behind.array()? == [0]) {
        true => Some(behind),
        false => any_tagged(known, source, to),
    }
}

#[inline(never)]
fn any_tagged<'b, S: Source<'b>>(known: &Tags, mut source: S, to: &mut impl Surveyor) -> Option<S> {
    let mut lowest = 0;
    for _ in 0..source.uvarint()? {
        let tag = source.uvarint().filter(|&tag| tag >= lowest)?;
        lowest = tag.saturating_add(1);
        let size = source.uvarint()?;
        let content = source.take(size as usize)?;
        to.boundary();
        match known.iter().find(|&&(known, _)| known == tag) {
            Some((_, steps)) => (walk(steps, content, to)?.left() == 0).then_some(())?,
            None => to.unknown_tag(content.left()),
        }
    }
    Some(source)
}

fn is_text(bytes: &[u8]) -> bool {
    // What most names are takes a fraction of the time to tell.
    all_bytes(bytes, |byte| byte.is_ascii()) || str::from_utf8(bytes).is_ok()
}

impl Length {
    /// The length, or that it is null where it may be.
    #[inline(always)]
    fn read<'b>(self, source: &mut impl Source<'b>) -> Option<Option<usize>> {
        let mut behind = *source;
        if likely(matches!(self.prefix, Prefix::Compact))
            && let [short @ 1..0x80] = behind.array()?
        {
            *source = behind;
            return Some(Some(usize::from(short) - 1));
        }
        let length = match self.prefix {
            Prefix::Compact => i64::from(source.uvarint()?) - 1,
            Prefix::Int16 => i16::from_be_bytes(source.array()?).into(),
            Prefix::Int32 => i32::from_be_bytes(source.array()?).into(),
        };
        match usize::try_from(length) {
            Ok(length) => Some(Some(length)),
            Err(_) => (length == -1 && self.is_nullable).then_some(None),
        }
    }
}
