//! Tries alternative interpretations of a message: different framing, another API, or several
//! concatenated messages.

use std::collections::BTreeMap;

use super::{Case, Fix, Repair, Subject, cost, fix::size_edit};
use crate::protocol::decode::edit::Edit;
use crate::protocol::decode::{
    DecodeAs, FrameRange, Framing,
    candidates::version_list,
    framing::request_body,
    limits, split_messages,
    trial::{Ending, Fitness, Interpretation},
};
use crate::protocol::encode::smallest;
use crate::protocol::event::{counted, n_bytes};
use crate::protocol::schema::{ApiKey, Direction, Kind, Plan};
use crate::protocol::wire::{BufferId, Span};

impl Case<'_> {
    /// Checks whether all or part of the size prefix, or the response header, is missing.
    pub(super) fn other_starts(&self) -> Vec<Repair> {
        let Subject::Message(decode_as, _) = self.subject else {
            return Vec::new();
        };
        let len = self.bytes.len();
        let mut repairs = Vec::new();
        let mut push =
            |interpretation: Option<Interpretation>, span: (usize, usize), text: String| {
                let outcome = interpretation
                    .filter(|interpretation| interpretation.start < len)
                    .map(|interpretation| interpretation.walk(self.bytes, &[]));
                if let Some(outcome) = outcome.filter(|outcome| outcome.ending == Ending::Exact) {
                    repairs.push(
                        Repair::new(
                            Span::new(BufferId::FRAME, span.0, span.1),
                            text,
                            cost::OTHER_START + outcome.penalty(),
                        )
                        .with_fixes([Fix::size_prefix(span.1, len)])
                        .against_size(true),
                    );
                }
            };
        for start in (0..=4).filter(|&start| start != self.start) {
            let interpretation = match decode_as {
                DecodeAs::Requests => self
                    .int16(start)
                    .zip(self.int16(start + 2))
                    .and_then(|(api, version)| self.interpretation(ApiKey(api), version, start)),
                DecodeAs::Responses { api, version } => self.interpretation(api, version, start),
            };
            let correct = len - start.min(len);
            let text = match start {
                0 => format!(
                    "the size prefix is missing: expected 4 bytes with the value {correct} \
                     (0x{correct:x}) before the header"
                ),
                4 => format!(
                    "the size prefix is {}, expected {correct} (0x{correct:x})",
                    self.size().unwrap_or_default()
                ),
                _ => format!(
                    "the size prefix has only {start} of its 4 bytes, expected the value {correct} \
                     (0x{correct:x})"
                ),
            };
            push(interpretation, (0, start), text);
        }
        repairs.extend(self.missing_header());
        repairs
    }

    /// Checks for two consecutive size prefixes.
    pub(super) fn framed_twice(&self) -> Option<Repair> {
        const HEADER_AT: usize = 8;
        let Subject::Message(decode_as, _) = self.subject else {
            return None;
        };
        let inner = self.bytes.get(4..)?.first_chunk().copied();
        let inner = i64::from(i32::from_be_bytes(inner?));
        let correct = self.bytes.len() as i64 - HEADER_AT as i64;
        let interpretation = match decode_as {
            DecodeAs::Requests => {
                let (api, version) = (self.int16(HEADER_AT)?, self.int16(HEADER_AT + 2)?);
                self.interpretation(ApiKey(api), version, HEADER_AT)
            }
            DecodeAs::Responses { api, version } => self.interpretation(api, version, HEADER_AT),
        };
        let outcome = interpretation.filter(|_| inner == correct)?.walk(self.bytes, &[]);
        (outcome.ending == Ending::Exact).then(|| {
            Repair::new(
                Span::new(BufferId::FRAME, 0, 4),
                format!(
                    "the message has two size prefixes: these 4 bytes are followed by the real \
                 size, {inner} (0x{inner:x})"
                ),
                cost::FRAMED_TWICE + outcome.penalty(),
            )
            .with_fixes([Fix::of([Edit::new(0..4, [])])])
        })
    }

    pub(super) fn has_correct_size(&self) -> bool {
        self.start == 4 && self.size() == Some(self.bytes.len() as i64 - 4)
    }

    /// Checks for a response body of any version without its header, and possibly without its size
    /// prefix.
    fn missing_header(&self) -> Option<Repair> {
        let expected = self.expected.filter(|_| self.direction == Direction::Response)?;
        let starts = if self.start > 0 { &[4, 0][..] } else { &[0][..] };
        starts.iter().find_map(|&start| {
            let mut fitting = self.bodies(start);
            let version_mismatch = |version: i16| u32::from(version != expected.body.version);
            fitting.sort_by_key(|&(version, implausibility)| {
                (implausibility, version_mismatch(version))
            });
            let &(version, implausibility) = fitting.first()?;
            let what = match (self.start, start) {
                (4, 0) => "the size prefix and the response header are",
                _ => "the response header is",
            };
            let body = match version_mismatch(version) {
                0 => "a valid body".to_owned(),
                _ => {
                    let mut versions: Vec<i16> = fitting
                        .iter()
                        .filter(|&&(_, other)| other == implausibility)
                        .map(|&(version, _)| version)
                        .collect();
                    versions.sort_unstable();
                    format!("a valid body of version {}", version_list(&versions))
                }
            };
            let fix = (version_mismatch(version) == 0).then(|| self.header_fix(expected, start));
            Some(
                Repair::new(
                    Span::new(BufferId::FRAME, start, start),
                    format!("{what} missing: the bytes are {body}"),
                    match start > 0 && self.has_correct_size() {
                        true => cost::HEADER_MISSING,
                        false => cost::OTHER_START,
                    } + cost::BODY_OF_OTHER_VERSION * version_mismatch(version)
                        + implausibility,
                )
                .with_fixes(fix)
                .against_size(start == 0),
            )
        })
    }

    /// Inserts a response header, with correlation id 0, before the body at `start`.
    fn header_fix(&self, expected: Interpretation, start: usize) -> Fix {
        let header = expected.header.map(smallest).unwrap_or_default();
        let size = header.len() + self.bytes.len().saturating_sub(start);
        Fix::of([size_edit(0..start, size), Edit::placeholder(start, header)])
    }

    /// The versions whose body exactly matches the bytes from `start`, each with its penalty.
    fn bodies(&self, start: usize) -> Vec<(i16, u32)> {
        let Some(definition) = self.catalogue.api(self.api, self.direction) else {
            return Vec::new();
        };
        definition
            .ever
            .iter()
            .filter_map(|version| {
                let interpretation = Interpretation {
                    start,
                    header: None,
                    body: self.catalogue.api_plan(self.api, self.direction, version)?,
                };
                let outcome = interpretation.walk(self.bytes, &[]);
                let is_exact = outcome.ending == Ending::Exact;
                is_exact.then(|| (version, outcome.penalty()))
            })
            .collect()
    }

    /// Checks whether the bytes belong to another API or structure, as happens with a wrong API key
    /// or a response matched to the wrong request.
    pub(super) fn other_apis(&self) -> Vec<Repair> {
        let mut found: BTreeMap<(u32, usize, String), Vec<i16>> = BTreeMap::new();
        let complete = self.baseline.as_ref().filter(|_| self.is_complete());
        let mut consider = |interpretation: Option<Interpretation>| {
            // Most interpretations fail within a few bytes, so trying them all is cheap.
            let outcome = interpretation
                .map(|interpretation| (interpretation, interpretation.walk(self.bytes, &[])));
            if let Some((interpretation, outcome)) = outcome
                && outcome.ending == Ending::Exact
                && outcome.implausibility == 0
                // The client id reads the same for every API, so it is not evidence for any.
                && outcome.text - outcome.header_text >= limits::MIN_TEXT_EVIDENCE
            {
                let cost = match complete {
                    Some(baseline) if baseline.text >= outcome.text => {
                        cost::OTHER_API + cost::NO_MORE_TEXT
                    }
                    _ => cost::OTHER_API,
                };
                let text_rank = usize::MAX - outcome.text;
                let key = (cost, text_rank, interpretation.body.name.to_owned());
                found.entry(key).or_default().push(interpretation.body.version);
            }
        };
        match self.subject {
            Subject::Message(..) => self.other_messages(&mut consider),
            Subject::Structure(plan) => self.other_structures(plan, &mut consider),
        }
        let span = match (self.direction, self.subject) {
            (Direction::Request, Subject::Message(..)) => (self.start, self.start + 2),
            _ => (self.start, self.bytes.len()),
        };
        let why = match (self.direction, self.subject) {
            (_, Subject::Structure(_)) => "",
            (Direction::Request, _) => "; the API key may be wrong",
            (Direction::Response, _) => "; it may be the response to a different request",
        };
        found
            .into_iter()
            .take(limits::MAX_REPAIRS)
            .map(|((cost, _, name), versions)| {
                Repair::new(
                    Span::new(BufferId::FRAME, span.0, span.1),
                    format!(
                        "the bytes are a valid {name} version {}{why}",
                        version_list(&versions)
                    ),
                    cost,
                )
                .with_fixes(self.api_key_fixes(&name))
            })
            .collect()
    }

    /// Writes the API key of the message `name` into the header, if this is a request.
    fn api_key_fixes(&self, name: &str) -> Vec<Fix> {
        let plan = match self.subject {
            Subject::Message(DecodeAs::Requests, _) => self.catalogue.plan(name, self.version),
            _ => None,
        };
        self.int16_fixes(self.start, plan.and_then(|plan| plan.api_key).as_slice())
    }

    /// Calls `consider` with the interpretation for every other API.
    fn other_messages(&self, consider: &mut impl FnMut(Option<Interpretation>)) {
        for api in ApiKey::all().filter(|&api| api != self.api) {
            let Some(definition) = self.catalogue.api(api, self.direction) else {
                continue;
            };
            match self.direction {
                // Assume that the version in the header is correct.
                Direction::Request => consider(self.interpretation(api, self.version, self.start)),
                Direction::Response => {
                    for version in definition.ever.iter() {
                        consider(self.interpretation(api, version, self.start));
                    }
                }
            }
        }
    }

    /// Calls `consider` with every other structure of the same kind.
    fn other_structures(&self, plan: &Plan, consider: &mut impl FnMut(Option<Interpretation>)) {
        for name in self.catalogue.names().filter(|&name| name != plan.name) {
            let Some(Ok(definition)) = self.catalogue.definition(name) else {
                continue;
            };
            if definition.kind != plan.kind || plan.kind == Kind::Header {
                continue;
            }
            for version in definition.ever.iter() {
                consider(self.version(definition, version));
            }
        }
    }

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
        let span = Span::new(BufferId::FRAME, end, self.bytes.len());
        let cost = cost::TRAILING_MESSAGE + baseline.penalty();
        let repair = |fix: Fix, message| {
            Repair::new(span, message, cost).against_size(fix.is_several).with_fixes([fix])
        };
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
        // The size prefix agrees with the end of the last field.
        let is_sized = framing == Framing::Sized && self.size() == Some(end as i64 - 4);
        is_sized.then(|| {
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
