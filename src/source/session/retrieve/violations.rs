//! Holds the response of an exchange against the rules of its API.

use crate::protocol::rules::{Encoded, Violation, has_rules, violations};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Session, Status};

impl Session {
    /// The rules that the response breaks, without building its tree.
    pub(crate) fn violations(&self, exchange: &Exchange) -> Vec<Violation> {
        let (Some((key, version)), Some(response)) = (exchange.api, &exchange.response) else {
            return Vec::new();
        };
        let layout = (ApiKey(key), exchange.response_version.unwrap_or(version));
        let found = self.with_judged_request(exchange, |request| {
            let frame = self.frame(response);
            violations(layout, (frame.framing(), &frame.bytes), request)
        });
        found.unwrap_or_default()
    }

    /// Calls `judge` with the request, or without if it is not certain that the response answers it.
    /// Returns `None` if no rule applies.
    pub(super) fn with_judged_request<T>(
        &self,
        exchange: &Exchange,
        judge: impl FnOnce(Option<Encoded<'_>>) -> T,
    ) -> Option<T> {
        if !exchange.is_judged() {
            return None;
        }
        let is_paired = matches!(exchange.status, Status::Answered | Status::Late);
        let request = exchange.request.filter(|request| is_paired && !request.has_reused_id);
        let frame = request.map(|request| self.frame(&request));
        Some(judge(frame.as_ref().map(|frame| (frame.framing(), &*frame.bytes))))
    }
}

impl Exchange {
    /// Whether any rule can apply to its response.
    pub(crate) fn is_judged(&self) -> bool {
        self.response.is_some() && has_rules(self.api_key()) && self.is_fully_captured()
    }
}
