//! Finds the groups and transactional ids that an exchange names. The index does not store them, so
//! they are decoded on demand, and only from messages whose definition has such a field.

use std::collections::HashSet;

use super::masked::Diagnosis;
use crate::protocol::event::{Descend, Node, Problem, Role, Shape, Sink, Value};
use crate::protocol::schema::{ApiKey, Catalogue, FieldPlan, StructPlan, TypePlan};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Direction, Exchange, Session};

/// The `KeyType` values of FindCoordinator.
const GROUP_KEY: i8 = 0;
const TRANSACTION_KEY: i8 = 1;
const SHARE_KEY: i8 = 2;

/// The `ResourceType` of a group's configuration. No ACL resource type has this value.
const GROUP_RESOURCE: i8 = 32;

/// A kind of id that messages name, after the `entityType` of their definitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Entity {
    Group,
    TransactionalId,
}

impl Entity {
    pub(crate) const ALL: [Entity; 2] = [Entity::Group, Entity::TransactionalId];

    /// The name in filters, columns and JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Entity::Group => "group",
            Entity::TransactionalId => "transactional_id",
        }
    }

    pub(crate) fn named(name: &str) -> Option<Entity> {
        Entity::ALL.into_iter().find(|entity| entity.name() == name)
    }

    /// Whether the API and version of an exchange can name such an id.
    pub(crate) fn may_be_in(self, exchange: &Exchange) -> bool {
        self.may_be_in_message(exchange, Direction::Request)
            || self.may_be_in_message(exchange, Direction::Response)
    }

    fn may_be_in_message(self, exchange: &Exchange, direction: Direction) -> bool {
        let Some((key, version)) = exchange.api else {
            return false;
        };
        if ApiKey(key) == ApiKey::FIND_COORDINATOR {
            return direction == Direction::Request;
        }
        let plan = Catalogue::current().api_plan(ApiKey(key), direction, version);
        plan.is_some_and(|plan| self.may_be_in_struct(&plan.body))
    }

    fn may_be_in_struct(self, plan: &StructPlan) -> bool {
        let tagged = plan.tagged.iter().map(|(_, field)| field);
        let mut fields = plan.fields.iter().chain(tagged);
        fields.any(|field| self.may_be_in_field(field))
    }

    fn may_be_in_field(self, field: &FieldPlan) -> bool {
        match &field.ty {
            TypePlan::Struct(plan) => self.may_be_in_struct(plan),
            TypePlan::Array(element) => self.may_be_in_field(element),
            TypePlan::String => self.is_id(&field.node) || self.may_be_resource(&field.node),
            _ => false,
        }
    }

    fn is_id(self, node: &Node) -> bool {
        match self {
            // The definitions of the share coordinator's APIs omit the entity type.
            Entity::Group => node.role == Role::GroupId || node.name == "GroupId",
            Entity::TransactionalId => node.role == Role::TransactionalId,
        }
    }

    fn may_be_resource(self, node: &Node) -> bool {
        self == Entity::Group && node.name == "ResourceName"
    }

    /// The id of this kind in a key of FindCoordinator.
    fn in_coordinator_key(self, key: &str, key_type: i8) -> Option<&str> {
        match (self, key_type) {
            (Entity::Group, GROUP_KEY) | (Entity::TransactionalId, TRANSACTION_KEY) => Some(key),
            // `group:topic id:partition`, where the group may contain colons.
            (Entity::Group, SHARE_KEY) => key.rsplitn(3, ':').nth(2),
            _ => None,
        }
    }
}

impl Session {
    /// The distinct ids that the request names, in wire order. If it names none, as in ListGroups,
    /// those of the response.
    pub(crate) fn entity_ids(&self, exchange: &Exchange, entity: Entity) -> Vec<String> {
        [Direction::Request, Direction::Response]
            .into_iter()
            .filter(|&direction| entity.may_be_in_message(exchange, direction))
            .map(|direction| self.ids_in_message(exchange, entity, direction))
            .find(|ids| !ids.is_empty())
            .unwrap_or_default()
    }

    fn ids_in_message(
        &self,
        exchange: &Exchange,
        entity: Entity,
        direction: Direction,
    ) -> Vec<String> {
        let (key, version) = exchange.api.unwrap_or_default();
        let mut sink = IdCollector {
            entity,
            has_coordinator_keys: ApiKey(key) == ApiKey::FIND_COORDINATOR,
            // Version 0 has no key type, and only finds groups.
            key_type: (version == 0).then_some(GROUP_KEY),
            resource_type: None,
            ids: Vec::new(),
        };
        // A scan for names reads every exchange, and shows no diagnosis.
        self.decode_masked_with(Diagnosis::Never, exchange, direction, &mut sink);
        let mut ids = sink.ids;
        if sink.has_coordinator_keys {
            let id = |key: &String| Some(entity.in_coordinator_key(key, sink.key_type?)?.into());
            ids = ids.iter().filter_map(id).collect();
        }
        // Uncaptured bytes read as zeros.
        let message = exchange.message(direction);
        if message.is_some_and(|message| !message.is_fully_captured()) {
            ids.retain(|id| !id.is_empty() && !id.contains('\0'));
        }
        if ids.len() > 1 {
            let mut seen = HashSet::new();
            ids.retain(|id| seen.insert(id.clone()));
        }
        ids
    }
}

/// The sink that collects the ids of one kind, or all keys of a FindCoordinator request.
struct IdCollector {
    entity: Entity,
    has_coordinator_keys: bool,
    key_type: Option<i8>,
    resource_type: Option<i8>,
    ids: Vec<String>,
}

impl IdCollector {
    fn wants(&self, node: &Node) -> bool {
        self.has_coordinator_keys
            || self.entity.is_id(node)
            || self.entity.may_be_resource(node) && self.resource_type == Some(GROUP_RESOURCE)
    }
}

impl Sink for IdCollector {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        match (node.shape, node.role) {
            (Shape::Frame | Shape::Header { .. }, _) | (_, Role::Records) => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        match value {
            Value::Int8(ty) if node.name == "KeyType" => self.key_type = Some(ty),
            Value::Int8(ty) if node.name == "ResourceType" => self.resource_type = Some(ty),
            // An empty group id is legal, but an empty transactional id stands for none.
            Value::String([], _) if self.entity == Entity::TransactionalId => {}
            Value::String(id, _) if self.wants(node) => {
                self.ids.push(String::from_utf8_lossy(id).into_owned());
            }
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {}

    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, _: Problem) {}
}
