//! Counts what redaction removed.

use std::fmt;

use super::{
    partial::is_unverified,
    policy::{Action, Data},
};
use crate::message::tree::Tree;
use crate::protocol::{event::counted, wire::gaps};

/// Totals over the redacted messages. Displays as a comma-separated list.
#[derive(Clone, Debug, Default)]
pub(crate) struct RedactionReport {
    record_keys: usize,
    record_values: usize,
    header_values: usize,
    secrets: usize,
    opaque_fields: usize,
    undecoded_bytes: usize,
    /// Partly captured messages in which a fault could have gone unnoticed.
    pub(crate) n_unverified: usize,
}

impl RedactionReport {
    pub(crate) fn merge(&mut self, other: &RedactionReport) {
        self.record_keys += other.record_keys;
        self.record_values += other.record_values;
        self.header_values += other.header_values;
        self.secrets += other.secrets;
        self.opaque_fields += other.opaque_fields;
        self.undecoded_bytes += other.undecoded_bytes;
        self.n_unverified += other.n_unverified;
    }

    pub(super) fn add(&mut self, tree: &Tree, actions: &[Action]) {
        self.n_unverified += usize::from(is_unverified(tree));
        for (id, action) in tree.nodes().zip(actions) {
            let data = match *action {
                Action::Keep | Action::Skip => continue,
                Action::Overwrite { data, .. } => data,
                Action::Discard => Data::Undecoded,
            };
            match data {
                Data::RecordKey => self.record_keys += 1,
                Data::RecordValue => self.record_values += 1,
                Data::HeaderValue => self.header_values += 1,
                Data::Secret => self.secrets += 1,
                Data::Opaque => self.opaque_fields += 1,
                Data::Undecoded => {
                    let span = tree.span(id);
                    self.undecoded_bytes +=
                        gaps::n_captured(span.at..span.end(), tree.gaps_in(span.buffer));
                }
                Data::Compressed => {}
            }
        }
    }
}

impl fmt::Display for RedactionReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts = [
            (self.record_keys, "record key"),
            (self.record_values, "record value"),
            (self.header_values, "header value"),
            (self.secrets, "secret"),
            (self.opaque_fields, "application-defined field"),
            (self.undecoded_bytes, "undecoded byte"),
        ];
        let counts = counts.map(|(n, noun)| counted(n, noun));
        f.write_str(&counts.join(", "))
    }
}
