//! Diagnoses valid messages that were misidentified: API key and version swapped, little-endian
//! integers, or a request decoded as a response and vice versa.

use super::{Case, Fix, Repair, Subject, cost, fix::size_edit};
use crate::protocol::decode::edit::Edit;
use crate::protocol::decode::{
    DecodeAs, Framing,
    framing::{has_client_id, request_body},
    limits, response_candidates,
    trial::{
        Ending, Fitness, Interpretation,
        mistake::Mistake,
        scope::{Scope, Tolerance},
    },
};
use crate::protocol::schema::{ApiKey, Direction};
use crate::protocol::wire::{BufferId, Span};

/// Maximum number of candidate responses to name.
const MAX_NAMED: usize = 3;

impl Case<'_> {
    /// Returns the misidentifications that explain every byte.
    pub(super) fn misidentifications(&self) -> Vec<Repair> {
        let found = match self.subject {
            Subject::Message(DecodeAs::Requests, _) => [self.swapped(), self.little_endian()],
            Subject::Message(DecodeAs::Responses { .. }, _) => [self.as_request(), None],
            Subject::Structure(_) => [None, None],
        };
        found.into_iter().flatten().collect()
    }

    /// Checks whether the version precedes the API key.
    fn swapped(&self) -> Option<Repair> {
        let (version, key) = (self.int16(self.start)?, self.int16(self.start + 2)?);
        let interpretation = self.interpretation(ApiKey(key), version, self.start)?;
        let header = [key, version].map(i16::to_be_bytes).concat();
        let edits = [Edit::new(self.start..self.start + 4, header)];
        let bytes = Edit::apply(&edits, self.bytes)?;
        let outcome = interpretation.walk(&bytes, &[]);
        (outcome.ending == Ending::Exact).then(|| {
            Repair::new(
                Span::new(BufferId::FRAME, self.start, self.start + 4),
                format!(
                    "the API key and version are swapped: with key {key} before version {version}, \
                 the bytes are a valid {}",
                    interpretation.body.name
                ),
                cost::KEY_AND_VERSION_SWAPPED + outcome.penalty(),
            )
            .with_fixes([self.fix(edits)])
        })
    }

    /// Checks whether every integer is little-endian, possibly including the size prefix.
    fn little_endian(&self) -> Option<Repair> {
        let actual = self.bytes.len().checked_sub(4)?;
        let size = self.size().and_then(|size| i32::try_from(size).ok())?;
        let is_sized = self.start == 4 || i64::from(size.swap_bytes()) == actual as i64;
        let start = if is_sized { 4 } else { 0 };
        let key = self.int16(start)?.swap_bytes();
        let version = self.int16(start + 2)?.swap_bytes();
        let interpretation = self.interpretation(ApiKey(key), version, start)?;
        let everywhere = Tolerance { mistake: Mistake::Reversed, scope: Scope::Everywhere };
        let outcome = interpretation.walk(self.bytes, &[everywhere]);
        // A correct size prefix is not part of the mistake.
        let from = match i64::from(size) == actual as i64 {
            true => start,
            false => 0,
        };
        let fix = || {
            let size = is_sized.then(|| size_edit(0..4, actual));
            let edits = interpretation.explain(self.bytes, &[everywhere]).edits?;
            Some(Fix::of(Vec::from_iter(size.into_iter().chain(edits))))
        };
        outcome.explains().then(|| {
            Repair::new(
                Span::new(BufferId::FRAME, from, start + 4),
                format!(
                    "all integers are little-endian, expected big-endian (network byte order); \
                 otherwise the bytes are a valid {} version {version}",
                    interpretation.body.name
                ),
                cost::LITTLE_ENDIAN + outcome.penalty(),
            )
            .with_fixes(fix())
        })
    }

    /// Checks whether the supposed response is a request.
    fn as_request(&self) -> Option<Repair> {
        [self.start, 4, 0].into_iter().find_map(|start| {
            let content = self.bytes.get(start..)?;
            let (api, version, _) = request_body(self.catalogue, content)?;
            let interpretation =
                Interpretation::for_api(self.catalogue, Direction::Request, api, version, start)?;
            let Fitness { implausibility, text, .. } = interpretation.fitness(self.bytes)?;
            (text >= limits::MIN_TEXT_EVIDENCE).then(|| {
                Repair::new(
                    Span::new(BufferId::FRAME, start, start + 4),
                    format!(
                        "expected a response, but the bytes are a valid {} version {version}",
                        interpretation.body.name
                    ),
                    cost::IS_REQUEST + implausibility,
                )
            })
        })
    }

    /// Checks whether the supposed request is a response of one or more APIs.
    pub(super) fn is_response(&self) -> Option<Repair> {
        let Subject::Message(DecodeAs::Requests, framing) = self.subject else {
            return None;
        };
        let content = self.bytes.get(self.start..)?;
        // A readable client id identifies a request, whatever its API.
        if has_client_id(content) {
            return None;
        }
        let found = response_candidates(self.catalogue, Framing::Bare, content);
        let first = found.first().filter(|first| first.has_valid_values())?;
        // Without a size prefix or readable text, almost any bytes parse as some response.
        if framing == Framing::Bare && !first.is_likely() {
            return None;
        }
        let names: Vec<String> = found
            .iter()
            .filter(|found| found.has_valid_values())
            .map(|found| format!("{} {}", found.api, found.version))
            .collect();
        let more = match names.len().saturating_sub(MAX_NAMED) {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        Some(Repair::new(
            Span::new(BufferId::FRAME, self.start, self.bytes.len()),
            format!(
                "the bytes are a valid response of {}{more}; try --response --api {} --version {}",
                names.get(..MAX_NAMED).unwrap_or(&names).join(" or "),
                first.api,
                first.version
            ),
            match first.is_likely() {
                true => cost::IS_RESPONSE,
                false => cost::IS_RESPONSE + cost::NO_TEXT,
            },
        ))
    }
}
