//! Decodes and searches the messages of a capture for the panes.

use std::collections::HashMap;

use parking_lot::Mutex;

use super::{
    exchanges::{DecodedMessage, Side},
    paste::{RereadRequest, redecode_paste},
    pattern::{Hit, Matches, Pattern},
};
use crate::analysis::{model::ExchangeFields, query::Info};
use crate::message::{
    annotate::Interpretation,
    tree::{AssignedOffset, Secrecy, TreeBudget},
};
use crate::output::render::provenance;
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::source::session::{Exchange, PartitionReader, PartitionRules, Session, TcpTrouble};

/// An exchange index, a side, and how many names of topics and brokers were known.
type OutlineKey = (usize, Side, usize);

#[derive(Debug)]
pub(super) struct Messages<'s> {
    session: &'s Session,
    catalogue: &'static Catalogue,
    /// A search and the opening of its match would otherwise both scan the batches.
    last_outline: Mutex<Option<(OutlineKey, DecodedMessage)>>,
}

pub(super) fn direction(side: Side) -> Direction {
    match side {
        Side::Request => Direction::Request,
        Side::Response => Direction::Response,
    }
}

impl<'s> Messages<'s> {
    pub(super) fn new(session: &'s Session, catalogue: &'static Catalogue) -> Messages<'s> {
        Messages { session, catalogue, last_outline: Mutex::default() }
    }

    /// One side of exchange `idx`, with its diagnosis and the fields of its keys and values.
    pub(super) fn open(
        &self,
        idx: usize,
        side: Side,
        budget: TreeBudget<'_>,
    ) -> Option<DecodedMessage> {
        let exchange = self.session.index().exchange(idx + 1)?;
        let mut message = self.decode(&exchange, side, budget, true)?;
        message.tree.decode_payloads();
        message.files = self.session.capture().names().map(str::to_owned).collect();
        message.comments = provenance::comments(self.session, &message.origins);
        if side == Side::Request && exchange.api_key() == ApiKey::PRODUCE {
            message.tree.set_assigned_offsets(self.assigned_offsets(&exchange));
        }
        Some(message)
    }

    /// The base offsets of the partitions that accepted their part of a Produce request.
    fn assigned_offsets(&self, exchange: &Exchange) -> Vec<AssignedOffset> {
        let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
        let mut reader = PartitionReader::new(self.session, rules);
        let answers = reader.read(exchange, Direction::Response).rows.iter();
        let accepted = answers.filter(|row| row.error.is_none_or(|code| code == 0));
        let offsets: HashMap<_, _> = accepted.map(|row| (row.partition, row.base_offset)).collect();
        let rows = reader.read(exchange, Direction::Request).rows.iter();
        Vec::from_iter(rows.filter_map(|row| {
            let base_offset = (*offsets.get(&row.partition)?)?;
            Some(AssignedOffset { records: row.records.clone(), base_offset })
        }))
    }

    fn decode(
        &self,
        exchange: &Exchange,
        side: Side,
        budget: TreeBudget<'_>,
        diagnoses: bool,
    ) -> Option<DecodedMessage> {
        let (session, catalogue) = (self.session, self.catalogue);
        let key = || {
            let revision = session.index().topics_revision();
            (exchange.n as usize, side, revision + session.cluster().n_addresses())
        };
        let last = self.last_outline.lock().as_ref().and_then(|(known, message)| {
            let is_same = message.tree.budget().max_weight == budget.max_weight && *known == key();
            is_same.then(|| message.clone())
        });
        if last.is_some() {
            return last;
        }
        let opened = if diagnoses {
            session.open_message(catalogue, exchange, direction(side), budget)?
        } else {
            session.decode_message(catalogue, exchange, direction(side), budget)?
        };
        let (tree, origins) = (opened.tree, opened.gathered.origins);
        let is_kept = tree.is_outline() && (diagnoses || !tree.needs_diagnosis());
        let message = DecodedMessage {
            tree,
            decoded: opened.decoded,
            origins,
            files: Vec::new(),
            comments: Vec::new(),
        };
        if is_kept {
            *self.last_outline.lock() = Some((key(), message.clone()));
        }
        Some(message)
    }

    /// Decodes bytes in place of one side of an exchange, or as a paste.
    pub(super) fn reread(
        &self,
        request: &RereadRequest,
        budget: TreeBudget<'static>,
    ) -> Option<DecodedMessage> {
        let RereadRequest { id, bytes, interpretation, .. } = request;
        let (Some((idx, side)), false) = (*id, matches!(interpretation, Interpretation::Flags(_)))
        else {
            return redecode_paste(self.catalogue, request, budget);
        };
        let exchange = self.session.index().exchange(idx + 1)?;
        self.session
            .reread(self.catalogue, &exchange, direction(side), bytes, interpretation, budget)
            .map(DecodedMessage::from_annotated)
    }

    /// All matches of `pattern` in one side of exchange `idx`.
    pub(super) fn find_matches(
        &self,
        idx: usize,
        side: Side,
        pattern: &Pattern,
        secrecy: Secrecy,
    ) -> Matches {
        let Some(exchange) = self.session.index().exchange(idx + 1) else {
            return Matches::default();
        };
        // The diagnosis decides which fields are shown, and which bytes are masked.
        let message = self.decode(&exchange, side, TreeBudget::USUAL, exchange.problems > 0);
        let mut matches =
            message.map_or_default(|it| pattern.find_in(it.tree.into_shown(), secrecy));
        let (Pattern::Text(text), []) = (pattern, matches.spans.as_slice()) else {
            return matches;
        };
        // The list shows the names of TCP trouble, so a search finds them.
        let is_affected = TcpTrouble::abbreviated(text).is_some_and(|trouble| {
            self.session.index().has_tcp_trouble(&exchange, direction(side), trouble)
        });
        // A match in `info` counts for the last message, unless the request has the text itself.
        let is_in_info = || {
            let last = if exchange.response.is_some() { Side::Response } else { Side::Request };
            let text = || {
                let (session, index) = (self.session, &self.session.index());
                Info::of(ExchangeFields { session, index, exchange: &exchange }).text()
            };
            side == last
                && pattern.is_in(text().as_bytes())
                && (side == Side::Request
                    || self.find_matches(idx, Side::Request, pattern, secrecy).spans.is_empty())
        };
        if is_affected || is_in_info() {
            matches.spans.push(Hit::ROW);
        }
        matches
    }
}
