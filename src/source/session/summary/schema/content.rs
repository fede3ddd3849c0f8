//! Finds malformed group metadata and SASL tokens, without decoding those that are valid.

use std::collections::BTreeMap;

use crate::protocol::event::{Context, GroupType, Problem, ProblemSink, Scope, Sink};
use crate::protocol::payload::{group_data, group_structures};
use crate::protocol::schema::{ApiKey, FieldContent};

/// Far more members than join groups at one time. Beyond it, the oldest request is forgotten.
const MAX_GROUP_REQUESTS: usize = 1 << 14;

/// Whether the decoder would find no fault in the content of a bytes field.
pub(super) fn is_plainly_valid(inside: FieldContent, bytes: &[u8]) -> bool {
    match group_structures(inside) {
        Some(names) => names.iter().any(|name| group_data(name, bytes).is_some()),
        // Only an OAUTHBEARER token is validated: 0x01 separates its parts, and two end it.
        None => inside != FieldContent::Sasl || bytes.ends_with(&[1, 1]) || !bytes.contains(&1),
    }
}

/// The number of faults that `decode` reports in the content of bytes fields.
pub(super) fn count_problems(api: ApiKey, decode: impl FnOnce(&mut dyn Sink)) -> u32 {
    let mut n_problems = 0;
    if states_group_type(api) || matches!(api, ApiKey::DESCRIBE_GROUPS | ApiKey::SASL_AUTHENTICATE)
    {
        let mut count = |problem: Problem| n_problems += u32::from(problem.is_malformed_content());
        decode(&mut ProblemSink(Scope::ALL, &mut count));
    }
    n_problems
}

/// Whether a request can state the protocol type that its response is decoded with.
#[inline(always)]
pub(super) fn states_group_type(api: ApiKey) -> bool {
    matches!(api, ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP)
}

/// The protocol types of recent group requests, by index row.
#[derive(Debug, Default)]
pub(super) struct GroupTypes(BTreeMap<u32, GroupType>);

impl GroupTypes {
    #[cold]
    pub(super) fn remember(&mut self, row: u32, group: GroupType) {
        if self.0.len() >= MAX_GROUP_REQUESTS {
            self.0.pop_first();
        }
        self.0.insert(row, group);
    }

    /// The context in which to decode the response of `row`.
    pub(super) fn context(&self, row: u32) -> Context {
        Context { group: self.0.get(&row).copied().unwrap_or_default(), ..Context::default() }
    }
}
