//! Trial decoding: a lightweight schema walker that emits no events, and scores how plausible the
//! values are. It ranks the types that bytes may have.

mod implausibility;
mod walk;

pub(super) use implausibility::IMPLAUSIBLE;
pub(crate) use implausibility::is_plausible_value;
pub(super) use walk::{EmbeddedContent, Ending, Outcome};

use crate::protocol::schema::{
    ApiKey, Catalogue, Definition, Direction, Plan, request_header_version, response_header_version,
};

/// A header and body schema to try on some bytes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Interpretation {
    /// Offset of the header, or of the body if there is no header.
    pub start: usize,
    pub header: Option<&'static Plan>,
    pub body: &'static Plan,
}

/// The evidence for and against an interpretation that consumes every byte.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Fitness {
    /// Total score of values that do not occur in real messages.
    pub implausibility: u32,
    /// Total score of values that are possible but unusual.
    pub unusual: u32,
    /// Bytes of readable text.
    pub text: usize,
}

impl Interpretation {
    /// The header and body of `api` and `version`, starting at `start`.
    pub(super) fn for_api(
        catalogue: &'static Catalogue,
        direction: Direction,
        api: ApiKey,
        version: i16,
        start: usize,
    ) -> Option<Interpretation> {
        let definition: &Definition = catalogue.api(api, direction)?;
        let body = catalogue.api_plan(api, direction, version)?;
        let (name, header_version) = match direction {
            Direction::Request => ("RequestHeader", request_header_version(definition, version)),
            Direction::Response => ("ResponseHeader", response_header_version(definition, version)),
        };
        Some(Interpretation { start, header: catalogue.plan(name, header_version), body })
    }

    /// The offset up to which `bytes` are valid.
    pub(super) fn valid_end(self, bytes: &[u8]) -> usize {
        self.walk(bytes).valid_end()
    }

    /// Scores `bytes` if the interpretation consumes them exactly.
    pub(super) fn fitness(self, bytes: &[u8]) -> Option<Fitness> {
        let outcome = self.walk(bytes);
        (outcome.ending == Ending::Exact).then_some(Fitness {
            implausibility: outcome.implausibility,
            unusual: outcome.unusual,
            text: outcome.text,
        })
    }
}
