//! Joins the endpoint pairs under which one TCP connection was captured.
//!
//! Address translation (RFC 3022) rewrites addresses and ports, but not sequence numbers. So a new
//! pair is an *alias* of a known connection if its first segment continues that connection's random
//! numbers: it may be a copy from another capture point, or the other direction under other addresses.
//!
//! Invariant: a pair is joined at its first segment or never. It becomes a connection of its own
//! if its bytes differ from those of the first pair, or if the server answers it with other numbers.

mod evidence;
mod recent;
mod tracked;

use foldhash::HashMap;

use super::{End, Sender, Translation, pairs};
use crate::traffic::capture::Capture;
use crate::traffic::net::{Ends, Flags, Segment};
use evidence::{Evidence, has_same_bytes};
use recent::RecentSegments;
use tracked::{Aliases, ConnectionId, Numbers, Role, Sighting, Tracked};

/// Gives all segments of a connection the same endpoints. One instance must see all segments of a
/// pass over the capture.
#[derive(Debug, Default)]
pub(crate) struct Joiner {
    /// By pair number, whether the pair has both directions and is joined with no other.
    is_plain: Vec<bool>,
    /// Indexed by pair number.
    routes: Vec<Option<Route>>,
    /// Indexed by the number of their first pair.
    connections: Vec<Option<Tracked>>,
    /// The latest connection with such sequence numbers.
    by_numbers: HashMap<Numbers, ConnectionId>,
    /// The aliases that have had only bare ACKs, and so have neither a number nor a route.
    unnumbered: HashMap<Ends, (Sighting, Evidence)>,
    recent: RecentSegments,
    /// The address translations found since the caller last drained this list.
    pub(crate) translations: Vec<Translation>,
    pub(crate) redirects: Vec<Redirect>,
}

/// The discovery that a client's earlier segments had a translated destination.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Redirect {
    /// The client.
    pub(crate) sender: Sender,
    /// Both of its endpoint pairs lead from client to server.
    pub(crate) translation: Translation,
}

impl Redirect {
    /// Gives an earlier segment of the client the destination that the client dialled.
    pub(crate) fn undo(&self, segment: &mut Segment) {
        if segment.ends() == self.translation.alias {
            segment.destination = self.translation.original.1;
        }
    }
}

/// The connection that a pair belongs to, and which end of the pair is its client.
#[derive(Clone, Copy, Debug)]
struct Route {
    id: ConnectionId,
    client_end: End,
    /// Whether the server has sent a segment on this pair.
    is_answered: bool,
    standing: Standing,
}

/// How far a pair is known to belong to its connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Standing {
    /// The first payload on this pair decides: it must be a copy.
    Presumed,
    Confirmed,
    /// The server took the copies on this pair for another connection.
    ///
    /// For example, NAT forwards 10.0.0.5:40000 → 10.96.0.1:9092 as 10.0.0.1:50000 → 10.0.0.9:9092,
    /// and the server answers the two pairs with different sequence numbers. On the second pair, only
    /// copies of the client's packets belong to this connection; the rest is one of its own.
    Stray,
}

impl Joiner {
    /// Whether [`Joiner::join`] has nothing to do for a segment.
    #[inline(always)]
    pub(crate) fn ignores(&self, segment: &Segment, sender: Sender) -> bool {
        self.is_plain.get(sender.pair as usize) == Some(&true) && !segment.flags.has(Flags::SYN)
    }

    /// Rewrites a segment and its sender to the endpoints of its connection. If the packet was seen
    /// before with other endpoints, returns the number of that first copy.
    #[inline(never)]
    pub(crate) fn join(
        &mut self,
        capture: &Capture,
        segment: &mut Segment,
        sender: &mut Sender,
    ) -> Option<u64> {
        if self.ignores(segment, *sender) {
            return None;
        }
        let known = self.follow_route(segment, *sender);
        let sighting = match known.or_else(|| self.add_alias(capture, segment, *sender)) {
            Some(known) if !self.is_refuted(capture, segment, *sender, known) => known,
            _ => self.open(segment, *sender)?,
        };
        self.update_route(segment, *sender, sighting);
        if self.is_stray(segment, *sender, sighting) {
            return None;
        }
        let first_copy = self.recent.first_copy(segment, sighting).map(|it| it.payload.packet);
        if first_copy.is_none() {
            self.recent.add(segment, sighting);
        }
        self.update_connection(segment, sighting);
        let connection = self.connection(sighting.id)?;
        (segment.source, segment.destination) = connection.ends(sighting.from);
        *sender = connection.sender(sighting.from);
        *self.is_plain.get_mut(sender.pair as usize)? = connection.is_plain();
        first_copy
    }

    /// The connection of a known pair, unless a new one reuses its ports.
    fn follow_route(&self, segment: &Segment, sender: Sender) -> Option<Sighting> {
        let Route { id, client_end, .. } = *self.route(sender)?;
        let from = if sender.from == client_end { Role::Client } else { Role::Server };
        self.connection(id)?.may_have_sent(segment, from).then_some(Sighting { id, from })
    }

    /// Adds a segment's pair to the connection of another pair, if there is evidence for that.
    fn add_alias(
        &mut self,
        capture: &Capture,
        segment: &Segment,
        sender: Sender,
    ) -> Option<Sighting> {
        let known = self.unnumbered.remove(&segment.ends()).filter(|(it, _)| {
            self.connection(it.id).is_some_and(|known| known.is_near(segment, it.from))
        });
        let found = known.or_else(|| self.find_connection(capture, segment));
        let (sighting, evidence) = found.filter(|(it, _)| it.id.pair != sender.pair)?;
        let is_weak = evidence == Evidence::Suggestive;
        let standing = if is_weak { Standing::Presumed } else { Standing::Confirmed };
        let connection = self.connection_mut(sighting.id)?;
        if let Some(redirect) = connection.add_alias(segment, sighting.from) {
            self.redirects.push(redirect);
            self.translations.push(redirect.translation);
        }
        if !is_weak && known.is_none() {
            self.add_translation(segment, sighting);
        }
        if self.set_route(sender, sighting, standing).is_none() {
            self.unnumbered.insert(segment.ends(), (sighting, evidence));
        }
        Some(sighting)
    }

    /// The connection that the first segment of a pair continues or repeats.
    fn find_connection(
        &self,
        capture: &Capture,
        segment: &Segment,
    ) -> Option<(Sighting, Evidence)> {
        let continued = Numbers::near(segment).find_map(|numbers| {
            let id = *self.by_numbers.get(&numbers)?;
            [Role::Client, Role::Server].into_iter().find_map(|from| {
                let evidence = Evidence::of_numbers(capture, self.connection(id)?, segment, from)?;
                Some((Sighting { id, from }, evidence))
            })
        });
        let repeated = self.recent.with_numbers_of(segment).find_map(|(earlier, sighting)| {
            let evidence = Evidence::of_copy(capture, earlier, segment)?;
            self.connection(sighting.id).map(|_| (*sighting, evidence))
        });
        repeated.into_iter().chain(continued).max_by_key(|&(_, evidence)| evidence)
    }

    /// Whether the payload of a segment shows that its pair is not an alias after all.
    fn is_refuted(
        &self,
        capture: &Capture,
        segment: &Segment,
        sender: Sender,
        sighting: Sighting,
    ) -> bool {
        if sighting.id.pair == sender.pair || segment.payload.len == 0 {
            return false;
        }
        let mut counterparts = self.recent.with_numbers_of(segment);
        match counterparts.find(|(earlier, it)| *it == sighting && earlier.payload.len > 0) {
            Some((earlier, _)) => !has_same_bytes(capture, earlier, segment),
            None => self.route(sender).is_some_and(|it| it.standing == Standing::Presumed),
        }
    }

    /// Starts a connection on the pair of `segment`.
    fn open(&mut self, segment: &Segment, sender: Sender) -> Option<Sighting> {
        if !pairs::may_open(segment) {
            return None;
        }
        let id = ConnectionId { pair: sender.pair, first_packet: segment.payload.packet };
        let sighting = Sighting { id, from: Role::of_first(segment) };
        let Route { client_end, .. } = self.set_route(sender, sighting, Standing::Confirmed)?;
        *self.connections.get_mut(id.pair as usize)? =
            Some(Tracked::new(segment, sighting, client_end));
        Some(sighting)
    }

    /// `None` if the pair has no number yet.
    fn set_route(
        &mut self,
        sender: Sender,
        Sighting { id, from }: Sighting,
        standing: Standing,
    ) -> Option<Route> {
        let pair = (sender.pair != pairs::UNNUMBERED).then_some(sender.pair as usize)?;
        if self.routes.len() <= pair {
            self.routes.resize(pair + 1, None);
            self.connections.resize(pair + 1, None);
            self.is_plain.resize(pair + 1, false);
        }
        *self.is_plain.get_mut(pair)? = false;
        let client_end = if from == Role::Client { sender.from } else { sender.from.other() };
        let route = Route { id, client_end, is_answered: false, standing };
        Some(*self.routes.get_mut(pair)?.insert(route))
    }

    /// Records what a segment that is not refuted shows about its pair.
    fn update_route(
        &mut self,
        segment: &Segment,
        sender: Sender,
        sighting: Sighting,
    ) -> Option<()> {
        let route = self.routes.get_mut(sender.pair as usize)?.as_mut()?;
        let connection = self.connections.get_mut(sighting.id.pair as usize)?.as_mut()?;
        let is_first_answer = sighting.from == Role::Server && !route.is_answered;
        route.is_answered |= is_first_answer;
        let is_contradicted = is_first_answer && connection.is_contradicted_by(segment);
        if sighting.id.pair == sender.pair {
            if is_contradicted && segment.flags.has(Flags::SYN) {
                connection.aliases = Aliases::Stray;
            }
        } else if is_contradicted || connection.aliases == Aliases::Stray {
            route.standing = Standing::Stray;
        } else if route.standing == Standing::Presumed && segment.payload.len > 0 {
            route.standing = Standing::Confirmed;
            self.add_translation(segment, sighting);
        }
        Some(())
    }

    /// Whether a segment belongs to the other connection that a stray copy has caused on its pair.
    /// Only further copies of the client's packets do not, which acknowledge the first connection.
    fn is_stray(&self, segment: &Segment, sender: Sender, sighting: Sighting) -> bool {
        let is_copy = || {
            sighting.from == Role::Client
                && self.connection(sighting.id).is_some_and(|it| it.is_acknowledged_by(segment))
        };
        self.route(sender).is_some_and(|route| route.standing == Standing::Stray) && !is_copy()
    }

    fn add_translation(&mut self, segment: &Segment, sighting: Sighting) {
        let (packet, alias) = (segment.payload.packet, segment.ends());
        let original = self.connection(sighting.id).map(|it| it.ends(sighting.from));
        if let Some(original) = original.filter(|&original| original != alias) {
            self.translations.push(Translation { packet, alias, original });
        }
    }

    fn update_connection(&mut self, segment: &Segment, sighting: Sighting) -> Option<()> {
        let connection = self.connection_mut(sighting.id)?;
        let before = connection.numbers();
        connection.update(segment, sighting.from);
        let changed = connection.numbers().filter(|&now| Some(now) != before)?;
        self.by_numbers.insert(changed, sighting.id);
        Some(())
    }

    fn route(&self, sender: Sender) -> Option<&Route> {
        self.routes.get(sender.pair as usize)?.as_ref()
    }

    fn connection(&self, id: ConnectionId) -> Option<&Tracked> {
        self.connections.get(id.pair as usize)?.as_ref().filter(|it| it.id == id)
    }

    fn connection_mut(&mut self, id: ConnectionId) -> Option<&mut Tracked> {
        self.connections.get_mut(id.pair as usize)?.as_mut().filter(|it| it.id == id)
    }
}
