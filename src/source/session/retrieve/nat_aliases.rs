//! The alternative address pairs of connections that were captured on both sides of NAT.
//!
//! The few packets of one message may not reveal the translation, so reassembly relies on the
//! translations detected during indexing.

use foldhash::{HashMap, HashSet};
use parking_lot::RwLock;

use crate::traffic::capture::Capture;
use crate::traffic::flow::{EndpointPairs, Joiner, Redirect, Translation};
use crate::traffic::net::{Ends, Segment};

/// Pairs of original and translated addresses. Locked separately and only briefly, because messages
/// are reassembled with the index locked.
#[derive(Debug, Default)]
pub(crate) struct NatAliases {
    pairs: RwLock<HashSet<(Ends, Ends)>>,
    /// The redirects by their translated addresses, in capture order.
    redirects: RwLock<HashMap<Ends, Vec<Redirect>>>,
}

impl NatAliases {
    pub(crate) fn add(&self, translations: &[Translation], redirects: &[Redirect]) {
        let mut all = self.pairs.write();
        all.extend(translations.iter().map(|new| (new.original, new.alias)));
        let mut all = self.redirects.write();
        for redirect in redirects {
            all.entry(redirect.translation.alias).or_default().push(*redirect);
        }
    }

    /// Starts another pass over the capture.
    pub(crate) fn restorer(&self) -> AddressRestorer {
        let redirects = self.redirects.read().clone();
        AddressRestorer { redirects, ..AddressRestorer::default() }
    }

    /// Whether the stream `original` was also captured under other addresses.
    pub(crate) fn is_translated(&self, original: Ends) -> bool {
        let all = self.pairs.read();
        all.iter().any(|&(ends, _)| ends == original || ends == (original.1, original.0))
    }

    /// The streams that were redirected to a port on the sender's own host, as to a sidecar.
    pub(crate) fn redirected(&self) -> HashSet<Ends> {
        let all = self.pairs.read();
        let local = all.iter().filter(|((_, dialled), (_, reached))| {
            reached.addr.is_loopback() && !dialled.addr.is_loopback()
        });
        local.map(|&(original, _)| original).collect()
    }

    /// Whether a packet with the addresses `ends` belongs to the stream `original`.
    pub(crate) fn matches(&self, ends: Ends, original: Ends) -> bool {
        if ends == original {
            return true;
        }
        let reversed = |(source, destination)| (destination, source);
        let all = self.pairs.read();
        all.contains(&(original, ends)) || all.contains(&(reversed(original), reversed(ends)))
    }
}

/// Gives the segments of one pass over the capture the addresses that the index has for them.
#[derive(Default)]
pub(crate) struct AddressRestorer {
    pairs: EndpointPairs,
    joiner: Joiner,
    redirects: HashMap<Ends, Vec<Redirect>>,
}

impl AddressRestorer {
    /// If the packet was seen before with other addresses, returns the number of that first copy.
    pub(crate) fn restore(&mut self, capture: &Capture, segment: &mut Segment) -> Option<u64> {
        let mut sender = self.pairs.sender(segment);
        let first_copy = self.joiner.join(capture, segment, &mut sender);
        let mut redirects = self.redirects.get(&segment.ends()).into_iter().flatten();
        if let Some(redirect) = redirects.find(|it| segment.payload.packet < it.translation.packet)
        {
            redirect.undo(segment);
        }
        first_copy
    }
}
