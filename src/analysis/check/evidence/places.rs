//! Resolves many pieces of evidence to field paths and packet numbers at once. Each message is
//! decoded once, on all cores, and the packets are read at most once.

use std::collections::BTreeMap;

use foldhash::HashMap;

use super::{Evidence, FieldRef, Place, Pointer, field::StructIndex, segment::packets};
use crate::message::tree::Tree;
use crate::parallel::map_in_order;
use crate::source::log_segment::Logs;
use crate::source::session::{Index, Session};

/// The batches of an outline that are opened at once.
const MAX_OPEN_BATCHES: usize = 16;

/// The fields to find in one message, each with the index of the evidence that cites it.
type Wanted<'e> = Vec<(usize, &'e FieldRef)>;

/// The field path or packet number of each piece of evidence in a report.
#[derive(Debug, Default)]
pub(crate) struct Places<'e>(HashMap<&'e Evidence, Place>);

impl<'e> Places<'e> {
    pub(crate) fn in_capture(session: &Session, index: &Index, evidence: &[&'e Evidence]) -> Self {
        Places::new(evidence, places(session, index, evidence))
    }

    pub(crate) fn in_logs(logs: &Logs, evidence: &[&'e Evidence]) -> Self {
        let wanted = fields_by(evidence, |piece, _| piece.batch);
        let last = wanted.keys().next_back().copied();
        let batches = logs
            .batches()
            .take_while(|stored| Some(stored.batch.n) <= last)
            .filter_map(|stored| Some((stored, wanted.get(&stored.batch.n)?)));
        let mut places = vec![None; evidence.len()];
        find_fields(
            batches,
            |stored| stored.batch.len,
            |stored| Some(stored.validated().open()),
            &mut places,
        );
        Places::new(evidence, places)
    }

    fn new(evidence: &[&'e Evidence], places: Vec<Option<Place>>) -> Self {
        let pairs = evidence.iter().zip(places);
        Places(pairs.filter_map(|(&piece, place)| Some((piece, place?))).collect())
    }

    pub(crate) fn of(&self, piece: &'e Evidence) -> Option<&Place> {
        self.0.get(piece)
    }
}

/// Resolves each piece of evidence in a capture to a field path or packet number.
pub(crate) fn places(
    session: &Session,
    index: &Index,
    evidence: &[&Evidence],
) -> Vec<Option<Place>> {
    let segment = |piece: &&Evidence| match piece.pointer {
        Pointer::Segment(segment) => Some(segment),
        Pointer::Field(_) => None,
    };
    let segments: Vec<_> = evidence.iter().filter_map(segment).collect();
    let mut packets = packets(session, index, segments.iter()).into_iter();
    let mut places: Vec<_> = evidence
        .iter()
        .map(|piece| {
            let packet = segment(piece).and_then(|_| packets.next()?)?;
            Some(Place::Segment { packet })
        })
        .collect();
    let wanted = fields_by(evidence, |piece, field| Some((piece.n?, field.side())));
    let messages = wanted
        .iter()
        .filter_map(|(&(n, side), fields)| Some(((index.exchange(n as usize)?, side), fields)));
    find_fields(
        messages,
        |(exchange, side)| exchange.message(*side).map_or(0, |message| message.captured as usize),
        |(exchange, side)| session.outline(exchange, *side),
        &mut places,
    );
    places
}

/// Groups the fields by the message that has them.
fn fields_by<'e, K: Ord>(
    evidence: &[&'e Evidence],
    message: impl Fn(&Evidence, &FieldRef) -> Option<K>,
) -> BTreeMap<K, Wanted<'e>> {
    let mut wanted: BTreeMap<K, Wanted<'e>> = BTreeMap::new();
    for (idx, piece) in evidence.iter().enumerate() {
        if let Pointer::Field(field) = &piece.pointer
            && let Some(key) = message(piece, field)
        {
            wanted.entry(key).or_default().push((idx, field));
        }
    }
    wanted
}

fn places_in(tree: &Tree, wanted: &Wanted<'_>) -> Vec<(usize, Option<Place>)> {
    let mut places = Vec::new();
    for fields in wanted.chunks(if tree.is_outline() { MAX_OPEN_BATCHES } else { usize::MAX }) {
        let tree =
            tree.opening(&Vec::from_iter(fields.iter().filter_map(|(_, it)| it.batch(tree))));
        let structs = StructIndex::of(&tree);
        places.extend(fields.iter().map(|&(idx, field)| (idx, field.place(&tree, &structs))));
    }
    places
}

fn find_fields<'w, M: Sync>(
    messages: impl Iterator<Item = (M, &'w Wanted<'w>)>,
    size: impl Fn(&M) -> usize,
    decode: impl Fn(&M) -> Option<Tree> + Sync,
    places: &mut [Option<Place>],
) {
    let find = |(message, wanted): &(M, &'w Wanted<'w>)| {
        decode(message).map_or_default(|tree| places_in(&tree, wanted))
    };
    // The result is ignored because the callback that stores the paths never fails.
    let _ = map_in_order(
        messages,
        |(message, _)| size(message),
        find,
        |_, found| {
            for (idx, place) in found {
                if let Some(slot) = places.get_mut(idx) {
                    *slot = place;
                }
            }
            Ok(())
        },
    );
}
