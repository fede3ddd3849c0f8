//! Replaces the addresses of brokers in responses, and hides versions in which that is not possible.
//!
//! The decoder finds the fields, and only they and the sizes around them are encoded again. Unknown
//! tags and whatever cannot be decoded therefore stay as they are.

use std::{ops::Range, time::Instant};

use super::BrokerAddress;
use super::lookups::{Lookup, Purpose};
use crate::protocol::decode::{self, Framing};
use crate::protocol::encode::Writer;
use crate::protocol::event::{Descend, DynSink, Node, Prefix, Problem, Role, Sink, Value};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, FieldPlan, StructPlan, TypePlan};
use crate::protocol::wire::{BufferId, Span};

/// The APIs whose responses tell a client where to connect.
const WITH_ADDRESSES: [ApiKey; 7] = [
    ApiKey::PRODUCE,
    ApiKey::FETCH,
    ApiKey::METADATA,
    ApiKey::FIND_COORDINATOR,
    ApiKey::DESCRIBE_CLUSTER,
    ApiKey::SHARE_FETCH,
    ApiKey::SHARE_ACKNOWLEDGE,
];

/// The addresses in one response.
pub(super) struct Advertised<'a> {
    /// Each with its node id.
    pub(super) nodes: &'a [(i32, BrokerAddress)],
    /// Evaluates [`Purpose::lookup`], which decodes the whole response.
    pub(super) lookup: &'a dyn Fn() -> Option<Lookup>,
}

/// The local host, and the local port of each node of a response, or why there are none.
pub(super) type LocalAddress<'a> =
    &'a (dyn Fn(Advertised<'_>) -> Result<(String, Vec<u16>), String> + Sync);

/// The newest version of an API that the client may use; `None` for any.
fn max_version(api: ApiKey) -> Option<i16> {
    let is_limited = api == ApiKey::API_VERSIONS || WITH_ADDRESSES.contains(&api);
    let definition = Catalogue::current().api(api, Direction::Response);
    Some(definition.filter(|_| is_limited)?.newest())
}

/// Whether a response has to pass through [`rewrite`].
///
/// # Errors
/// It may have addresses, but its version is unknown.
pub(super) fn needs_rewriting(api: ApiKey, version: i16) -> Result<bool, String> {
    match max_version(api) {
        None => Ok(false),
        Some(_) if api == ApiKey::API_VERSIONS => Ok(true),
        Some(max) if version > max => Err(format!(
            "the client sent {} v{version}, but addresses can only be replaced up to v{max}; \
             --schemas adds newer versions",
            api.name().unwrap_or_default()
        )),
        Some(_) => {
            let plan = Catalogue::current().api_plan(api, Direction::Response, version);
            Ok(plan.is_some_and(|plan| has_role(&plan.body, Role::Port)))
        }
    }
}

fn has_role(plan: &StructPlan, role: Role) -> bool {
    fn is_in(field: &FieldPlan, role: Role) -> bool {
        match &field.ty {
            TypePlan::Struct(plan) => has_role(plan, role),
            TypePlan::Array(element) => is_in(element, role),
            _ => field.node.role == role,
        }
    }
    let tagged = plan.tagged.iter().map(|(_, field)| field);
    plan.fields.iter().chain(tagged).any(|field| is_in(field, role))
}

/// Rewrites a complete response frame.
pub(super) fn rewrite(
    frame: &mut Vec<u8>,
    (api, version): (ApiKey, i16),
    (local, purpose): (LocalAddress<'_>, &Purpose),
) -> Result<(), String> {
    // A client may try a newer ApiVersions than it is offered. Its list has always come first.
    let version = version.min(max_version(api).unwrap_or(version));
    let find = |host: &str, ports: &[u16]| {
        let mut finder = EditFinder {
            local: (host, ports),
            nodes: Vec::new(),
            edits: Vec::new(),
            open: Vec::new(),
            node_id: -1,
            host: None,
            api: ApiKey::UNKNOWN,
        };
        let (catalogue, sink) = (Catalogue::current(), &mut DynSink(&mut finder));
        decode::response(catalogue, Framing::Sized, frame, api, version, sink);
        (finder.nodes, finder.edits)
    };
    // Ports are chosen once all addresses are known.
    let (nodes, mut edits) = find("", &[]);
    if !nodes.is_empty() {
        let (host, ports) = local(Advertised {
            nodes: &nodes,
            lookup: &|| purpose.lookup(frame, api, version, Instant::now()),
        })?;
        (_, edits) = find(&host, &ports);
    }
    edits.sort_by_key(|(range, _)| range.start);
    for (range, bytes) in edits.into_iter().rev() {
        frame.splice(range, bytes);
    }
    let size = frame.len().saturating_sub(4) as u32;
    if let Some(prefix) = frame.first_chunk_mut() {
        *prefix = size.to_be_bytes();
    }
    Ok(())
}

/// Collects the byte ranges to replace, and their replacements.
struct EditFinder<'a> {
    /// The host and ports that replace the addresses, in order.
    local: (&'a str, &'a [u16]),
    nodes: Vec<(i32, BrokerAddress)>,
    edits: Vec<(Range<usize>, Vec<u8>)>,
    /// For each open compound that is a tagged field: its size, and the edits before it.
    open: Vec<Option<(Span, u32, usize)>>,
    /// The fields that precede a port.
    node_id: i32,
    host: Option<(String, Prefix, Span)>,
    /// The field that precedes a range of versions.
    api: ApiKey,
}

impl EditFinder<'_> {
    fn replace(&mut self, span: Span, write: impl FnOnce(&mut Writer)) {
        let mut writer = Writer::default();
        write(&mut writer);
        self.edits.push((span.at..span.at + span.len, writer.into_bytes()));
    }

    fn replace_address(&mut self, port: i32, port_span: Span) {
        // An error leaves the host empty and the port at -1.
        let (Some((host, prefix, span)), Ok(port @ 1..)) = (self.host.take(), u16::try_from(port))
        else {
            return;
        };
        let (idx, broker) = (self.nodes.len(), BrokerAddress::new(&host, port));
        self.nodes.push((self.node_id, broker));
        let (host, ports) = self.local;
        let Some(&port) = ports.get(idx) else {
            return;
        };
        self.replace(span, |writer| {
            match prefix {
                Prefix::Compact => writer.uvarint(host.len() as u64 + 1),
                _ => writer.i16(host.len() as i16),
            }
            writer.raw(host.as_bytes());
        });
        self.replace(port_span, |writer| writer.i32(port.into()));
    }
}

impl Sink for EditFinder<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.open.push(None);
        // Topics and their records have no addresses.
        match (node.role, node.name) {
            (Role::Records, _) | (_, "Responses" | "Topics") => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        match (node.role, node.name, value) {
            (Role::Encoding, "size", Value::Uvarint(size)) => {
                if let Some(open) = self.open.last_mut() {
                    *open = Some((span, size, self.edits.len()));
                }
            }
            (Role::BrokerId, _, Value::Int32(id)) => self.node_id = id,
            (Role::Host, _, Value::String(host, prefix)) => {
                let host = String::from_utf8_lossy(host).into_owned();
                self.host = (!host.is_empty()).then_some((host, prefix, span));
            }
            (Role::Port, _, Value::Int32(port)) => self.replace_address(port, span),
            (Role::ApiKey, _, Value::Int16(key)) => self.api = ApiKey(key),
            (_, "MaxVersion", Value::Int16(version)) => {
                // Features have versions too.
                let api = std::mem::replace(&mut self.api, ApiKey::UNKNOWN);
                if let Some(max) = max_version(api).filter(|&max| max < version) {
                    self.replace(span, |writer| writer.i16(max));
                }
            }
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {
        let Some(Some((span, size, n_before))) = self.open.pop() else {
            return;
        };
        let inside = self.edits.get(n_before..).unwrap_or_default().iter();
        let new = inside.fold(size as usize, |size, (old, new)| size + new.len() - old.len());
        if new != size as usize {
            self.replace(span, |writer| writer.uvarint(new as u64));
        }
    }

    fn problem(&mut self, _: Problem) {}

    fn wants_content(&self) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_response_with_a_port_is_rewritten_or_known_to_need_none() {
        let not_for_clients = [
            // The listeners of controllers, for each other or for display.
            "Vote BeginQuorumEpoch EndQuorumEpoch FetchSnapshot UpdateRaftVoter DescribeQuorum",
            // The endpoints of applications.
            "StreamsGroupHeartbeat StreamsGroupDescribe",
        ];
        let exempt = |api: ApiKey| {
            let mut names = not_for_clients.iter().flat_map(|it| it.split(' '));
            names.any(|name| Some(name) == api.name())
        };
        let catalogue = Catalogue::current();
        let mut found = Vec::from_iter(ApiKey::all().filter(|&api| {
            let text = catalogue.api_text(api, Direction::Response).unwrap_or_default();
            // By name, so that a field without the role is noticed too.
            !exempt(api) && text.contains("Port\"")
        }));
        found.sort_by_key(|api| api.0);
        assert_eq!(found, WITH_ADDRESSES);
        for api in WITH_ADDRESSES {
            assert_eq!(needs_rewriting(api, max_version(api).unwrap()), Ok(true));
        }
    }
}
