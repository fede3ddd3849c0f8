//! Decodes a request once for all its partitions, of which thousands may fail together.

use std::{
    collections::{BTreeMap, VecDeque},
    rc::Rc,
};

use super::outcomes::{Layout, Target};
use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::fields::Fields;

/// How many decoded requests are cached. Failed partitions are examined in time order, so
/// successive lookups need the same few requests.
const CAPACITY: usize = 16;

/// A decoded request.
pub(super) struct Request {
    pub(super) fields: Fields,
    /// The partitions of a Produce or Fetch request.
    pub(super) partitions: BTreeMap<Target, Fields>,
}

impl Request {
    /// Whether a Fetch or ListOffsets request comes from a broker, which repairs its own errors.
    pub(super) fn is_from_replica(&self) -> bool {
        let state = self.fields.inner("ReplicaState").unwrap_or(&self.fields);
        state.int("ReplicaId").is_some_and(|id| id >= 0)
    }
}

/// The most recently decoded requests, by exchange number.
#[derive(Default)]
pub(super) struct RecentRequests(VecDeque<(u32, Rc<Request>)>);

impl RecentRequests {
    /// The request of exchange `n`; `None` if it is absent or unreliable.
    pub(super) fn get(&mut self, traffic: &Traffic<'_>, n: u32) -> Option<Rc<Request>> {
        if let Some((_, request)) = self.0.iter().find(|(other, _)| *other == n) {
            return Some(Rc::clone(request));
        }
        let exchange = traffic.index.exchange(n as usize)?;
        let fields = traffic.request(&exchange)?;
        let cluster = traffic.session.cluster();
        let rows = Layout::of_request(&exchange).map(|layout| layout.rows(&cluster, &fields));
        let rows = rows.into_iter().flatten();
        let partitions = rows.map(|(target, row)| (target, row.clone())).collect();
        let request = Rc::new(Request { fields, partitions });
        self.0.truncate(CAPACITY - 1);
        self.0.push_front((n, Rc::clone(&request)));
        Some(request)
    }
}
