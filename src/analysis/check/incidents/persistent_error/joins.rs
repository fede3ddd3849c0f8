//! Decides whether a consumer joined its group, by either protocol, after it was refused.
//!
//! Other consumers may have its client id. So a later join is its own only if it is on the same
//! connection, has the same instance id, or comes soon afterwards.

use std::{cell::OnceCell, collections::BTreeSet};

use foldhash::HashMap;

use super::episodes::MIN_FINAL_SILENCE;
use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::{fields::Fields, offsets::ClientKey};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

const JOIN_APIS: [ApiKey; 2] = [ApiKey::JOIN_GROUP, ApiKey::CONSUMER_GROUP_HEARTBEAT];

pub(super) struct Joins<'t, 'a> {
    traffic: &'t Traffic<'a>,
    /// Read at the first refusal.
    accepted: OnceCell<Accepted<'a>>,
}

/// The times of the joins that a coordinator accepted.
#[derive(Default)]
struct Accepted<'a> {
    by_client: BTreeSet<(ClientKey<'a>, i64)>,
    last_by_connection: HashMap<u32, i64>,
    last_by_instance_id: HashMap<String, i64>,
}

impl<'t, 'a> Joins<'t, 'a> {
    pub(super) fn new(traffic: &'t Traffic<'a>) -> Self {
        Joins { traffic, accepted: OnceCell::new() }
    }

    /// Whether `refused` is a join, and its consumer did not join afterwards.
    pub(super) fn is_last(&self, refused: &Exchange) -> bool {
        let Some(request) = self.join_request(refused) else { return false };
        let accepted = self.accepted.get_or_init(|| self.read_accepted());
        let (client, time) = (self.traffic.client(refused), refused.time());
        let soon = (client, time)..(client, time.saturating_add(MIN_FINAL_SILENCE));
        let of_instance = instance_id(&request).and_then(|id| accepted.last_by_instance_id.get(id));
        accepted.last_by_connection.get(&refused.connection).max(of_instance) < Some(&time)
            && accepted.by_client.range(soon).next().is_none()
    }

    fn read_accepted(&self) -> Accepted<'a> {
        let mut accepted = Accepted::default();
        let exchanges = JOIN_APIS.into_iter().flat_map(|api| self.traffic.of_api(api));
        for exchange in exchanges.filter(Exchange::is_accepted) {
            let Some(request) = self.join_request(&exchange) else { continue };
            let time = exchange.time();
            accepted.by_client.insert((self.traffic.client(&exchange), time));
            let last = accepted.last_by_connection.entry(exchange.connection).or_insert(time);
            *last = time.max(*last);
            if let Some(id) = instance_id(&request) {
                let last = accepted.last_by_instance_id.entry(id.to_owned()).or_insert(time);
                *last = time.max(*last);
            }
        }
        accepted
    }

    /// The request of an exchange, if it is a JoinGroup or a heartbeat with member epoch 0.
    fn join_request(&self, exchange: &Exchange) -> Option<Fields> {
        if !JOIN_APIS.contains(&exchange.api_key()) {
            return None;
        }
        let request = self.traffic.request(exchange)?;
        request.int("MemberEpoch").is_none_or(|epoch| epoch == 0).then_some(request)
    }
}

fn instance_id(request: &Fields) -> Option<&str> {
    request.text("GroupInstanceId").or(request.text("InstanceId")).filter(|id| !id.is_empty())
}
