//! The clauses for the error codes of a response, each with what it concerns.

use super::{
    digest::{Digest, Partition, Subject, are_same},
    phrases::{Detail, Sides, joined, listed, ranges},
    reader::Messages,
};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, Direction, error_codes::is_protocol_step};

#[derive(Default)]
pub(super) struct Errors {
    /// Those that healthy clients get too come last.
    codes: Vec<i16>,
    failures: Vec<(i16, Subject)>,
    /// All subjects of the request.
    request: Digest,
}

impl Errors {
    pub(super) fn of(messages: Messages<'_>) -> Errors {
        let api = messages.row.exchange.api_key();
        let mut codes = messages.row.index.errors(messages.row.exchange).to_vec();
        if codes.is_empty() && api != ApiKey::ENVELOPE {
            return Errors::default();
        }
        let failures = messages.subjects(Direction::Response).failures;
        // The index has only the envelope's own code.
        codes.extend(failures.iter().map(|&(code, _)| code).filter(|_| api == ApiKey::ENVELOPE));
        codes.sort_unstable_by_key(|&code| (is_protocol_step(api, code), code));
        codes.dedup();
        Errors { codes, failures, request: messages.subjects(Direction::Request) }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.codes.is_empty()
    }

    /// A clause for each code, and last the `rest` of the line. That shares the clause of a code
    /// which concerns the whole request, so that no subject is named twice.
    pub(super) fn clauses(&self, sides: Sides<'_>, rest: String) -> Vec<String> {
        let clause = |code, subject| joined(": ", [ErrorCode(code).to_string(), subject]);
        match self.codes[..] {
            [code] if self.concerns_all(&self.failed(code)) => vec![clause(code, rest)],
            _ => {
                let subjects = |failed: Digest| match (&failed.names[..], &failed.partitions[..]) {
                    (names @ [_, ..], _) => listed(names),
                    (_, all @ [_, ..]) if sides.detail == Detail::Full => ranges(all),
                    _ => sides.subjects(&failed),
                };
                let clauses = self.codes.iter().map(|&it| clause(it, subjects(self.failed(it))));
                Vec::from_iter(clauses.chain([rest]))
            }
        }
    }

    /// The subjects that have `code`; none if the request as a whole has it.
    fn failed(&self, code: i16) -> Digest {
        let mut failed = Digest::default();
        for (_, subject) in self.failures.iter().filter(|failure| failure.0 == code) {
            match subject.clone() {
                Subject::Request => return Digest::default(),
                Subject::Name(name) => failed.names.push(name),
                Subject::Topic(topic) => failed.topics.push(topic),
                Subject::Partition(topic, index) => {
                    let partition = Partition { topic, index, number: None, has_records: false };
                    failed.partitions.push(partition);
                }
            }
        }
        failed
    }

    fn concerns_all(&self, failed: &Digest) -> bool {
        let request = &self.request;
        match (&failed.names[..], &failed.topics[..], &failed.partitions[..]) {
            ([], [], []) => true,
            _ if !request.is_whole => false,
            (names @ [_, ..], ..) => request.names == names,
            (_, topics, []) => request.topics == topics,
            (.., partitions) => are_same(&request.partitions, partitions),
        }
    }
}
