//! Gives the topics of transactions their inferred names, for text.

use std::collections::BTreeSet;

use super::{TransactionEventKind, Transactions};
use crate::protocol::event::INFERRED_MARK;
use crate::source::session::Index;

impl Transactions {
    /// Replaces each topic id that has an inferred name with that name and its mark.
    pub(crate) fn with_inferred_names(mut self, index: &Index) -> Transactions {
        for id in &mut self.ids {
            for transaction in &mut id.transactions {
                rename_all(&mut transaction.partitions, index);
            }
            for event in &mut id.events {
                match &mut event.what {
                    TransactionEventKind::Partitions(partitions)
                    | TransactionEventKind::Offsets { partitions, .. }
                    | TransactionEventKind::Produced { partitions, .. }
                    | TransactionEventKind::MarkersWritten { partitions, .. } => {
                        rename_all(partitions, index);
                    }
                    TransactionEventKind::MarkerFetched { topic, .. } => rename(topic, index),
                    _ => {}
                }
            }
        }
        for producer in &mut self.producers {
            producer.sequences.iter_mut().for_each(|sequence| rename(&mut sequence.topic, index));
            producer.faults.iter_mut().for_each(|fault| rename(&mut fault.topic, index));
        }
        self
    }
}

fn rename(topic: &mut Box<str>, index: &Index) {
    if let Some(name) = index.inferred_name(topic) {
        *topic = format!("{name}{INFERRED_MARK}").into();
    }
}

/// A topic that `partitions` have by both its id and its name becomes one.
fn rename_all(partitions: &mut BTreeSet<(Box<str>, i32)>, index: &Index) {
    let inferred = partitions.iter().filter_map(|(topic, _)| index.inferred_name(topic));
    let inferred = BTreeSet::from_iter(inferred);
    let renamed = std::mem::take(partitions).into_iter().map(|(mut topic, partition)| {
        if inferred.contains(&*topic) {
            topic = format!("{topic}{INFERRED_MARK}").into()
        } else {
            rename(&mut topic, index)
        }
        (topic, partition)
    });
    *partitions = renamed.collect();
}
