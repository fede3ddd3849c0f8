//! Finds what requests say about the bytes fields of an exchange: the request that an Envelope
//! wraps, and the protocol type of a group.

use std::sync::Arc;

use foldhash::HashMap;
use parking_lot::Mutex;

use super::{api_and_version, request};
use crate::protocol::decode::Framing;
use crate::protocol::event::{Context, DynSink, FieldSink, GroupType, Node, Role, Scope, Value};
use crate::protocol::payload::update_context_from_string;
use crate::protocol::schema::{ApiKey, Catalogue, ContextField};

/// The protocol types of further groups are not remembered.
const MAX_GROUPS: usize = 1 << 16;

/// Whether a request of `api` can say something about the content of its exchange.
#[inline(always)]
pub(crate) fn has_context(api: ApiKey) -> bool {
    matches!(api, ApiKey::ENVELOPE | ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP)
}

/// A client id and a group id.
type Membership = (Option<String>, Vec<u8>);

/// Remembers the protocol type of each group, because SyncGroup states it only from version 5. Clones
/// share what they learn.
#[derive(Clone, Debug, Default)]
pub(crate) struct Contexts {
    groups: Arc<Mutex<HashMap<Membership, GroupType>>>,
}

impl Contexts {
    /// The context of the exchange whose request is `bytes`.
    pub(crate) fn of(
        &self,
        catalogue: &'static Catalogue,
        framing: Framing<'_>,
        bytes: &[u8],
    ) -> Context {
        let mut context = Context::default();
        match api_and_version(framing, bytes).0 {
            ApiKey::ENVELOPE => context.wrapped = wrapped_request(catalogue, framing, bytes),
            api if has_context(api) => {
                let mut group_id = Vec::new();
                let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
                    ("GroupId", Value::String(text, _)) => group_id = text.to_vec(),
                    ("ProtocolType", Value::String(text, _)) => {
                        update_context_from_string(
                            ContextField::GroupType,
                            Some(text),
                            &mut context,
                        );
                    }
                    _ => {}
                };
                let mut sink = FieldSink(Scope::SCALARS, &mut read);
                let header = request(catalogue, framing, bytes, &mut DynSink(&mut sink));
                context.group = self.group_type((header.client_id, group_id), context.group);
            }
            _ => {}
        }
        context
    }

    /// The type that a request has `stated`, or else the only one that was stated for its group.
    fn group_type(&self, id: Membership, stated: GroupType) -> GroupType {
        let mut groups = self.groups.lock();
        if stated == GroupType::Unknown {
            return groups.get(&id).copied().unwrap_or_default();
        }
        // Other implementations of Connect's protocol type may have other formats.
        let remembered = if stated == GroupType::Connect { GroupType::Unknown } else { stated };
        if groups.len() < MAX_GROUPS {
            let known = groups.entry(id).or_insert(remembered);
            if *known != remembered {
                *known = GroupType::Unknown;
            }
        }
        stated
    }
}

/// API key and version of the request that an Envelope request wraps.
fn wrapped_request(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
) -> Option<(i16, i16)> {
    let (mut headers, mut key) = (Vec::new(), None);
    // The version follows the key.
    let mut read = |node: &Node, value: Value<'_>, _| match (key.take(), node.role, value) {
        (Some(key), _, Value::Int16(version)) => headers.push((key, version)),
        (_, Role::ApiKey, Value::Int16(found)) if headers.len() < 2 => key = Some(found),
        _ => {}
    };
    request(catalogue, framing, bytes, &mut DynSink(&mut FieldSink(Scope::ALL, &mut read)));
    headers.get(1).copied()
}
