//! Guesses the API of a response whose request was not captured.

use crate::protocol::decode::{Candidate, Framing};
use crate::source::session::{Exchange, Facts, Kind, SchemaSummariser, Session, Summariser};

impl Session {
    /// A response without its request as an exchange of the API and version that its tree shows;
    /// `None` unless only that API fits, or only it plausibly. The result is a guess, so nothing may count it.
    pub(crate) fn with_guessed_api(&self, exchange: &Exchange) -> Option<Exchange> {
        let response = exchange.response.as_ref()?;
        let is_lone = exchange.kind == Kind::Api && exchange.api.is_none();
        if !is_lone || !response.is_fully_captured() || response.may_be_secret {
            return None;
        }
        let (catalogue, frame) = (self.options.catalogue, self.frame(response));
        let candidates = response.candidates(catalogue, Framing::Sized, &frame.bytes);
        let (best, others) = candidates.split_first()?;
        let is_ruled_out = |other: &Candidate| best.is_plausible() && !other.is_plausible();
        if others.iter().any(|other| other.api != best.api && !is_ruled_out(other)) {
            return None;
        }
        let mut facts = Facts::default();
        let mut summariser = SchemaSummariser::new(catalogue);
        summariser.response(best.api.0, best.version, &frame.bytes, &mut facts);
        let api = Some((best.api.0, best.version));
        (facts.problems == 0).then_some(Exchange { api, records: facts.records, ..*exchange })
    }
}
