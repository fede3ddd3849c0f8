//! Diagnoses valid messages of another version, API or direction than they were supposed to have.

use std::collections::BTreeMap;

use super::{Case, Confidence, Doubt, Fix, Repair, Subject};
use crate::protocol::decode::{
    DecodeAs, Framing,
    candidates::version_list,
    framing::{has_client_id, request_body},
    limits, response_candidates,
    trial::{Ending, Fitness, Interpretation},
};
use crate::protocol::schema::{ApiKey, Definition, Direction, Kind, Plan, may_be_of_later_release};

/// Maximum number of candidate responses to name.
const MAX_NAMED: usize = 3;

impl Case<'_> {
    /// Adds the other types in which the bytes are valid, unless the search has a simple answer.
    pub(super) fn with_other_types(&self, mut repairs: Vec<Repair>) -> Vec<Repair> {
        let is_simple = |best: &Repair| {
            best.faults.len() == 1
                && best
                    .fix
                    .as_ref()
                    .is_some_and(|fix| !fix.is_partial && fix.doubt != Some(Doubt::Implausible))
        };
        let (is_simple, is_confident) =
            repairs.first().map_or((false, false), |best| (is_simple(best), best.is_confident()));
        let has_text = self
            .bytes
            .windows(limits::MIN_TEXT_EVIDENCE)
            .any(|run| run.iter().all(u8::is_ascii_graphic));
        let is_produce = self.api == ApiKey::PRODUCE && !self.premises.is_api_confirmed;
        // The high bytes of a small correlation id read as the API key of Produce, which has text.
        if is_produce
            && !has_text
            && let Some(response) = self.is_response()
        {
            return vec![response.doubted(Doubt::Ambiguous)];
        }
        if is_simple && is_confident {
            return repairs;
        }
        if let Some(repair) = self.expected.is_none().then(|| self.unknown_version()).flatten() {
            return vec![repair];
        }
        if self.premises.is_api_confirmed
            || self.is_cut()
            || is_confident && self.expected.and_then(|it| self.valid_versions(it)).is_some()
        {
            return repairs;
        }
        let response = self.is_response().filter(|_| !is_confident);
        let others = self.other_apis().into_iter().map(|other| other.doubted(Doubt::OtherApi));
        let at = if is_simple { repairs.len() } else { 0 };
        repairs.splice(at..at, others.chain(response.map(|it| it.doubted(Doubt::Ambiguous))));
        repairs.iter_mut().skip(1).for_each(|other| other.confidence = Confidence::Low);
        repairs
    }

    /// Makes `repairs` guesses if the version may be newer than the definitions. Any difference from
    /// those may then be right.
    pub(super) fn allowing_for_later_release(&self, repairs: Vec<Repair>) -> Vec<Repair> {
        let definition = self.catalogue.api(self.api, self.direction);
        if !definition.is_some_and(|it| may_be_of_later_release(it, self.version)) {
            return repairs;
        }
        let lead = format!("version {} is from a later Kafka release, or else", self.version);
        repairs.into_iter().map(|it| it.introduced_by(&lead).doubted(Doubt::LaterRelease)).collect()
    }

    /// Whether a known message has fewer bytes than its size prefix says. Short bytes are valid in many
    /// other types by chance. A size that counts its own four bytes is a mistake of the sender instead.
    fn is_cut(&self) -> bool {
        let len = self.bytes.len() as i64;
        self.start == 4
            && self.expected.is_some()
            && self.size().is_some_and(|size| size > len - 4 && size != len)
    }

    /// Says in which other versions than that of `expected` the bytes are valid.
    pub(super) fn valid_versions(&self, expected: Interpretation) -> Option<String> {
        let definition = self.catalogue.definition(expected.body.name)?.ok()?;
        let versions = self.fitting_versions(definition, expected.start);
        (!versions.is_empty()).then(|| {
            format!("the bytes are a valid {} version {}", definition.name, version_list(&versions))
        })
    }

    /// Checks whether the bytes of an unknown version are valid in known ones.
    fn unknown_version(&self) -> Option<Repair> {
        let definition = self.catalogue.api(self.api, self.direction)?;
        let versions = self.fitting_versions(definition, self.start);
        let valid =
            self.valid_versions(self.version(definition, *versions.first()?, self.start)?)?;
        let (message, at) = (format!("{valid}, not version {}", self.version), self.start + 2);
        Some(match self.direction {
            Direction::Request => Repair::new(at..at + 2, message)
                .with_fixes(versions.iter().rev().map(|&it| self.int16_fix(at, it))),
            Direction::Response => Repair::new(self.start..self.bytes.len(), message),
        })
    }

    /// The versions that fit the bytes from `start` on with the most plausible values.
    fn fitting_versions(&self, definition: &Definition, start: usize) -> Vec<i16> {
        let fitting = Vec::from_iter(definition.ever.iter().filter_map(|version| {
            let fitness = self.version(definition, version, start)?.fitness(self.bytes)?;
            Some((version, fitness.implausibility + fitness.unusual))
        }));
        let lowest = fitting.iter().map(|&(_, penalty)| penalty).min();
        fitting
            .iter()
            .filter(|&&(_, penalty)| Some(penalty) == lowest)
            .map(|&(version, _)| version)
            .collect()
    }

    /// The interpretation as `version` of a message or structure.
    fn version(
        &self,
        definition: &Definition,
        version: i16,
        start: usize,
    ) -> Option<Interpretation> {
        match self.subject {
            Subject::Message(..) => {
                self.interpretation(ApiKey(definition.api_key?), version, start)
            }
            Subject::Structure(_) => Some(Interpretation {
                start,
                header: None,
                body: self.catalogue.plan(&definition.name, version)?,
            }),
        }
    }

    /// Checks whether the bytes belong to another API or structure, as happens with a wrong API key
    /// or a response matched to the wrong request.
    fn other_apis(&self) -> Vec<Repair> {
        let mut found: BTreeMap<(usize, String), Vec<i16>> = BTreeMap::new();
        let mut consider = |interpretation: Option<Interpretation>| {
            // Most interpretations fail within a few bytes, so trying them all is cheap.
            let outcome = interpretation
                .map(|interpretation| (interpretation, interpretation.walk(self.bytes)));
            if let Some((interpretation, outcome)) = outcome
                && outcome.ending == Ending::Exact
                && outcome.implausibility == 0
                // The client id reads the same for every API, so it is not evidence for any.
                && outcome.text - outcome.header_text >= limits::MIN_TEXT_EVIDENCE
            {
                let text_rank = usize::MAX - outcome.text;
                let key = (text_rank, interpretation.body.name.to_owned());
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
            .take(limits::MAX_ALTERNATIVES)
            .map(|((_, name), versions)| {
                Repair::new(
                    span.0..span.1,
                    format!(
                        "the bytes are a valid {name} version {}{why}",
                        version_list(&versions)
                    ),
                )
                .with_fixes(self.api_key_fix(&name))
            })
            .collect()
    }

    /// Writes the API key of the message `name` into the header, if this is a request.
    fn api_key_fix(&self, name: &str) -> Option<Fix> {
        let plan = match self.subject {
            Subject::Message(DecodeAs::Requests, _) => self.catalogue.plan(name, self.version),
            _ => None,
        };
        Some(self.int16_fix(self.start, plan?.api_key?))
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
                consider(self.version(definition, version, self.start));
            }
        }
    }

    /// Checks whether the supposed response is a request.
    pub(super) fn as_request(&self) -> Option<Repair> {
        if self.direction != Direction::Response
            || self.premises.is_api_confirmed
            || self.fits_without_size()
        {
            return None;
        }
        [self.start, 4, 0].into_iter().find_map(|start| {
            let content = self.bytes.get(start..)?;
            let (api, version, _) = request_body(self.catalogue, content)?;
            let interpretation =
                Interpretation::for_api(self.catalogue, Direction::Request, api, version, start)?;
            let Fitness { implausibility, text, .. } = interpretation.fitness(self.bytes)?;
            (text >= limits::MIN_TEXT_EVIDENCE && implausibility == 0).then(|| {
                Repair::new(
                    start..start + 4,
                    format!(
                        "expected a response, but the bytes are a valid {} version {version}",
                        interpretation.body.name
                    ),
                )
            })
        })
    }

    /// Checks whether the supposed request is a response of one or more APIs.
    fn is_response(&self) -> Option<Repair> {
        let Subject::Message(DecodeAs::Requests, framing) = self.subject else {
            return None;
        };
        let content = self.bytes.get(self.start..)?;
        // A readable client id identifies a request, whatever its API.
        if has_client_id(content) || self.premises.is_direction_known || self.is_cut() {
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
        let names = names.get(..MAX_NAMED).unwrap_or(&names).join(" or ");
        let message = format!("the bytes are a valid response of {names}{more}");
        let repair = Repair::new(self.start..self.bytes.len(), message);
        Some(Repair { response_type: Some((first.api, first.version)), ..repair })
    }
}
