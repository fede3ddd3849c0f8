//! Diagnoses a complete message that is followed by other messages, or by unrelated bytes.

use super::{Case, Fix, Repair, Subject, fix::size_edit};
use crate::protocol::decode::{
    FrameRange, Framing,
    edit::Edit,
    framing::request_body,
    limits, split_messages,
    trial::{Ending, Fitness, IMPLAUSIBLE, Interpretation},
};
use crate::protocol::event::{counted, n_bytes};
use crate::protocol::records::looks_like_records;
use crate::protocol::schema::{Direction, TypePlan};

impl Case<'_> {
    /// Checks for a complete message followed by unrelated bytes or further messages.
    pub(super) fn trailing_data(&self) -> Option<Repair> {
        let Subject::Message(decode_as, framing) = self.subject else {
            return None;
        };
        let baseline = self.baseline.as_ref()?;
        let end = match baseline.ending {
            Ending::Trailing => baseline.at,
            _ => return None,
        };
        let tail = self.bytes.get(end..).filter(|tail| !tail.is_empty())?;
        let removal = || self.fix([Edit::new(end..self.bytes.len(), [])]);
        let repair =
            |fix: Fix, message| Repair::new(end..self.bytes.len(), message).with_fixes([fix]);
        // The size prefix agrees with the end of the last field.
        let is_sized = framing == Framing::Sized && self.size() == Some(end as i64 - 4);
        // Bytes that the size includes belong to the message, unless they are a whole request.
        let includes_tail = self.has_correct_size() && self.bare_request(end + 4).is_none();
        if !is_sized && (includes_tail || baseline.penalty() >= IMPLAUSIBLE) {
            return None;
        }
        if let b"\n" | b"\r\n" = tail {
            return Some(repair(
                removal(),
                format!(
                    "the message ends at 0x{end:04x} and is followed by a newline, as added by \
                 `echo` or println"
                ),
            ));
        }
        let tail_len = n_bytes(tail.len() as u64);
        let size = tail.first_chunk().copied().map(i32::from_be_bytes);
        let is_framed =
            size.is_some_and(|size| size >= 4 && i64::from(size) <= tail.len() as i64 - 4);
        if is_framed {
            let frames = split_messages(self.catalogue, decode_as, tail);
            let is_message = frames
                .iter()
                .all(|FrameRange { range, framing }| *framing == Framing::Sized && range.len() > 8);
            if is_message {
                let more = counted(frames.len(), "more message");
                return Some(repair(
                    self.separation(end, None),
                    format!(
                        "the message ends at 0x{end:04x} and is followed by {more} ({tail_len})"
                    ),
                ));
            }
        }
        if let Some(name) = self.bare_request(end) {
            let fix = self.separation(end, Some(size_edit(end..end, tail.len())));
            return Some(repair(
                fix,
                format!(
                    "the message ends at 0x{end:04x} and is followed by a valid {name} without a \
                 size prefix ({tail_len})"
                ),
            ));
        }
        // Surplus bytes before a batch push as many of its bytes past the end.
        (is_sized && baseline.penalty() < IMPLAUSIBLE && !self.has_shifted_batch()).then(|| {
            repair(
                removal(),
                match size {
                    Some(size) => format!(
                        "the message matches its size prefix and is followed by {tail_len} that \
                     cannot be another message (its size would be {size})"
                    ),
                    None => format!(
                        "the message matches its size prefix and is followed by {tail_len} of \
                     unrelated data"
                    ),
                },
            )
        })
    }

    /// Whether a records field, read strictly, does not start with a batch.
    pub(super) fn has_shifted_batch(&self) -> bool {
        self.baseline.iter().flat_map(|baseline| &baseline.contents).any(|content| {
            let bytes = self.bytes.get(content.span.at..content.span.end()).unwrap_or_default();
            matches!(content.plan.ty, TypePlan::Records)
                && !bytes.is_empty()
                && !looks_like_records(bytes)
        })
    }

    /// The name and version of the unframed request that fills the bytes from `at`, if any.
    fn bare_request(&self, at: usize) -> Option<String> {
        let (api, version, _) = request_body(self.catalogue, self.bytes.get(at..)?)?;
        let interpretation =
            Interpretation::for_api(self.catalogue, Direction::Request, api, version, at)?;
        let Fitness { implausibility, text, .. } = interpretation.fitness(self.bytes)?;
        let is_likely = implausibility == 0 && text >= limits::MIN_TEXT_EVIDENCE;
        is_likely.then(|| format!("{} version {version}", interpretation.body.name))
    }
}
