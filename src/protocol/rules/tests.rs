//! Generates a sound exchange for each API and version, and breaks each rule in it.

use proptest::prelude::*;
use serde_json::{Map, Value as Json, json};
use uuid::Uuid;

use super::fields::{Field, Fields};
use super::path::{Path, Step};
use super::rule::{Key, KeyedList, Order, Relation, Rule, Shape, Test};
use super::{Violation, table, violations, wording};
use crate::protocol::decode::{self, Framing};
use crate::protocol::encode::{body, example_frame, request_frame, response_frame};
use crate::protocol::event::{Role, Severity};
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, FieldPlan, Plan, StructPlan, TypePlan,
    error_codes::UNSUPPORTED_VERSION,
};

/// The requested offset and time.
const START: i64 = 1000;

/// What varies between generated exchanges.
#[derive(Clone, Debug)]
struct Seed {
    prefix: String,
    /// The length of every list.
    len: usize,
    /// The response's lists start with this element, and wrap around.
    rotation: usize,
}

#[derive(Clone)]
struct Exchange {
    api: ApiKey,
    version: i16,
    request: Json,
    response: Json,
}

fn seeds() -> impl Strategy<Value = Seed> {
    ("[a-z][a-z.-]{0,40}", 2..4usize, 0..3usize).prop_map(|(prefix, len, rotation)| Seed {
        prefix,
        len,
        rotation,
    })
}

fn plan(api: ApiKey, direction: Direction, version: i16) -> &'static Plan {
    Catalogue::current().api_plan(api, direction, version).unwrap()
}

/// Each API that has rules, in each of its versions.
fn layouts() -> impl Iterator<Item = (ApiKey, i16)> {
    let apis = (0..128).map(ApiKey).filter(|&api| !table::rules(api).is_empty());
    apis.flat_map(|api| {
        let definition = Catalogue::current().api(api, Direction::Response).unwrap();
        definition.ever.iter().map(move |version| (api, version))
    })
}

fn covers(rule: &Rule, api: ApiKey, version: i16) -> bool {
    wording::description(rule, api, version).is_some()
}

fn records(offset: i64) -> Json {
    json!([{ "base_offset": offset, "records": [{ "value": "00" }, { "value": "01" }] }])
}

impl Seed {
    /// All values of the `nth` element of a list derive from `nth`, so the two messages agree.
    fn structure(&self, plan: &StructPlan, nth: usize, direction: Direction) -> Json {
        let fields =
            plan.fields.iter().map(|it| (it.node.name.to_owned(), self.value(it, nth, direction)));
        Map::from_iter(fields).into()
    }

    fn value(&self, field: &FieldPlan, nth: usize, direction: Direction) -> Json {
        let name = |nth| json!(format!("{}{nth}", self.prefix));
        if field.node.role == Role::ErrorCode {
            return json!(0);
        }
        match (field.node.name, &field.ty) {
            ("Port" | "HeartbeatIntervalMs", _) => json!(9092),
            ("PreferredReadReplica" | "ReplicaId", _) => json!(-1),
            ("MinVersion", _) => json!(0),
            ("FetchOffset" | "Timestamp", _) => json!(START),
            ("NextCursor", _) => json!({ "TopicName": name(self.len - 1), "PartitionIndex": 1 }),
            ("Entity", _) => json!([{ "EntityType": "user", "EntityName": name(nth) }]),
            (_, TypePlan::Bool) => json!(false),
            (_, TypePlan::String) => name(nth),
            (_, TypePlan::Uuid) => json!(Uuid::from_u128(7 + nth as u128).to_string()),
            (_, TypePlan::Bytes) => json!("00"),
            (_, TypePlan::Records) => records(START - 1),
            (_, TypePlan::Struct(plan)) => self.structure(plan, nth, direction),
            (_, TypePlan::Array(element)) => {
                let mut elements =
                    Vec::from_iter((0..self.len).map(|nth| self.value(element, nth, direction)));
                if direction == Direction::Response {
                    elements.rotate_left(self.rotation % self.len);
                }
                elements.into()
            }
            _ => json!(nth),
        }
    }

    fn exchange(&self, api: ApiKey, version: i16) -> Exchange {
        let [request, response] = [Direction::Request, Direction::Response]
            .map(|direction| self.structure(&plan(api, direction, version).body, 0, direction));
        Exchange { api, version, request, response }
    }
}

impl Exchange {
    fn frames(&self) -> [Vec<u8>; 2] {
        let Exchange { api, version, .. } = *self;
        let catalogue = Catalogue::current();
        let request = body(plan(api, Direction::Request, version), &self.request).unwrap();
        let mut values = self.response.clone();
        let mut response_version = version;
        if values["ErrorCode"] == UNSUPPORTED_VERSION {
            response_version = 0;
            values.as_object_mut().unwrap().remove("ThrottleTimeMs");
        }
        let response = body(plan(api, Direction::Response, response_version), &values).unwrap();
        [
            request_frame(catalogue, api, version, 7, Some("shop"), &request),
            response_frame(catalogue, api, response_version, 7, &response),
        ]
    }

    fn violations(&self) -> Vec<Violation> {
        let [request, response] = self.frames();
        let request = Some((Framing::Sized, request.as_slice()));
        violations((self.api, self.version), (Framing::Sized, &response), request)
    }

    /// The offset of the response's field at the JSON `pointer`.
    fn offset(&self, pointer: &str) -> usize {
        let [_, response] = self.frames();
        let fields = Fields::read((Framing::Sized, &response), |sink| {
            decode::response(
                Catalogue::current(),
                Framing::Sized,
                &response,
                self.api,
                self.version,
                sink,
            );
            true
        });
        fn descend<'a>(field: Field<'a>, step: &str) -> Field<'a> {
            step.parse().map_or_else(|_| field.get(step), |idx| field.children().nth(idx)).unwrap()
        }
        pointer.split('/').skip(1).fold(fields.as_ref().unwrap().root(), descend).span().at
    }

    fn at(&mut self, pointer: &str) -> &mut Json {
        self.response.pointer_mut(pointer).unwrap()
    }

    /// Makes the conditions of `rule` hold. The sound exchange has those that are not numbers.
    fn prepare(&mut self, rule: &Rule) {
        if rule.error_code != 0 {
            self.response["ErrorCode"] = json!(rule.error_code);
        }
        for Test { path, relation } in &rule.conditions {
            if let Relation::Within(range) = relation {
                let message =
                    if path.is_in_request { &mut self.request } else { &mut self.response };
                set_everywhere(message, path.last(), *range.start());
            }
        }
    }

    /// Breaks `rule`, and returns the pointer to the wrong field.
    fn break_rule(&mut self, rule: &Rule, seed: &Seed) -> String {
        self.prepare(rule);
        let last = |path: &Path| pointer(&path.steps, seed.len - 1);
        let (pointer, wrong) = match &rule.shape {
            Shape::Answered(levels) => {
                let lists = Vec::from_iter(levels.iter().map(|level| level.answered.name));
                let pointer = format!("/{}", lists.join("/0/"));
                let first = (seed.len - seed.rotation % seed.len) % seed.len;
                self.at(&pointer).as_array_mut().unwrap().remove(first);
                return pointer;
            }
            Shape::Lists(list, _) => (format!("/{}", list.first()), json!(["other"])),
            Shape::Distinct(path) => (last(path), self.at(&pointer(&path.steps, 0)).clone()),
            Shape::Numbered(path) => (last(path), json!(seed.len)),
            Shape::Holds(test) => {
                let pointer = last(&test.path);
                let right = self.at(&pointer).clone();
                (pointer, self.wrong_value(test, &right))
            }
        };
        *self.at(&pointer) = wrong;
        pointer
    }

    fn wrong_value(&self, test: &Test, right: &Json) -> Json {
        match (&test.relation, right) {
            (Relation::Set, Json::Array(_)) => json!([]),
            (Relation::Set, Json::String(_)) => json!(""),
            (Relation::Set, _) => json!(-1),
            (Relation::Within(range), _) if range.contains(&0) => json!(range.start() - 1),
            (Relation::Within(_), _) => json!(0),
            (_, Json::String(_)) => json!("other"),
            (_, Json::Array(_)) => records(START - 2),
            (_, Json::Object(_)) => self.request["Cursor"].clone(),
            (Relation::Compared(Order::AtLeast, _), _) => json!(START - 1),
            _ => json!(77),
        }
    }

    /// Changes the key of the first innermost entry, and returns the pointer to it.
    fn add_surplus(&mut self, lists: &[&KeyedList]) -> String {
        let names = Vec::from_iter(lists.iter().map(|list| list.name));
        let list = format!("/{}", names.join("/0/"));
        let elements = self.at(&list).as_array_mut().unwrap();
        elements.push(elements[0].clone());
        let element = format!("{list}/{}", elements.len() - 1);
        let name = match lists.last().unwrap().key {
            Key::Position => return format!("{element}/ErrorCode"),
            Key::QuotaEntity => {
                self.at(&element)["Entity"][0]["EntityName"] = json!("other");
                return format!("{element}/Entity");
            }
            Key::Field(_)
                if self.request["Topics"][0].get("TopicId").is_some() && lists.len() == 1 =>
            {
                "TopicId"
            }
            Key::Field(name) | Key::Pair(name, _) => name,
            Key::Element => panic!("responses have structs"),
        };
        let key = &mut self.at(&element)[name];
        *key = if key.is_string() { json!(Uuid::from_u128(77).to_string()) } else { json!(77) };
        format!("{element}/{name}")
    }
}

/// The JSON pointer of `steps` through the `nth` element of each list.
fn pointer(steps: &[Step], nth: usize) -> String {
    let part = |step: &Step| {
        if step.is_each { format!("/{}/{nth}", step.name) } else { format!("/{}", step.name) }
    };
    steps.iter().map(part).collect()
}

fn set_everywhere(json: &mut Json, name: &str, value: i64) {
    match json {
        Json::Array(elements) => elements.iter_mut().for_each(|it| set_everywhere(it, name, value)),
        Json::Object(members) => {
            members.values_mut().for_each(|it| set_everywhere(it, name, value));
            members.entry(name).and_modify(|it| *it = json!(value));
        }
        _ => {}
    }
}

/// The severity with which `exchange` breaks `rule` at the field `pointer`.
fn severity_at(exchange: &Exchange, rule: &Rule, pointer: &str) -> Option<Severity> {
    let at = exchange.offset(pointer);
    let mut found = exchange.violations().into_iter();
    let found = found.find(|it| std::ptr::eq(it.rule, rule) && it.problem.span.at == at)?;
    Some(found.problem.severity)
}

#[test]
fn every_row_covers_a_version_and_names_fields_that_exist() {
    for api in (0..128).map(ApiKey) {
        let versions = Vec::from_iter(layouts().filter(|it| it.0 == api).map(|it| it.1));
        for rule in table::rules(api) {
            assert!(versions.iter().any(|&it| covers(rule, api, it)), "{api} {}", rule.path);
            for test in rule.conditions.iter().chain(rule.exceptions.iter().flatten()) {
                let body = |direction, version| &plan(api, direction, version).body;
                let exists = |&version: &i16| {
                    let bodies =
                        (body(Direction::Request, version), body(Direction::Response, version));
                    wording::has_fields(test, bodies)
                };
                assert!(versions.iter().any(exists), "{api} {}", test.path.text);
            }
        }
    }
}

#[test]
fn the_examples_break_no_rule() {
    for (api, version) in layouts() {
        let [request, response] = [Direction::Request, Direction::Response]
            .map(|it| example_frame(Catalogue::current(), plan(api, it, version)).unwrap());
        let request = Some((Framing::Sized, request.as_slice()));
        let found = violations((api, version), (Framing::Sized, &response), request);
        assert!(found.is_empty(), "{api} {version}: {}", found[0].problem.message);
    }
}

#[test]
fn a_key_is_not_missing_if_an_error_answers_it_under_another() {
    let seed = Seed { prefix: "orders".into(), len: 2, rotation: 0 };
    for (api, version, entry, (key, unknown)) in [
        (ApiKey::DESCRIBE_CONFIGS, 2, "/Results/1", ("ResourceType", json!(0))),
        (ApiKey::METADATA, 12, "/Topics/1", ("TopicId", json!(Uuid::nil().to_string()))),
    ] {
        let mut exchange = seed.exchange(api, version);
        exchange.at(entry)[key] = unknown;
        assert!(!exchange.violations().is_empty(), "{api}");
        exchange.at(entry)["ErrorCode"] = json!(42);
        assert!(exchange.violations().is_empty(), "{api}");
    }
}

#[test]
fn an_error_without_a_key_answers_only_one_key() {
    let seed = Seed { prefix: "orders".into(), len: 3, rotation: 0 };
    let mut exchange = seed.exchange(ApiKey::METADATA, 12);
    exchange.at("/Topics/1")["TopicId"] = json!(Uuid::nil().to_string());
    exchange.at("/Topics/1")["ErrorCode"] = json!(42);
    exchange.at("/Topics").as_array_mut().unwrap().pop();
    assert_eq!(exchange.violations().len(), 1);
}

#[test]
fn only_the_senders_own_assignment_is_due() {
    let mut exchange =
        Seed { prefix: "m".into(), len: 2, rotation: 0 }.exchange(ApiKey::SYNC_GROUP, 3);
    exchange.response["Assignment"] = json!("");
    for (emptied, n_violations) in [(1, 1), (0, 0)] {
        exchange.request["Assignments"][emptied]["Assignment"] = json!("");
        assert_eq!(exchange.violations().len(), n_violations);
    }
}

#[test]
fn a_batch_whose_header_is_wrong_is_not_judged() {
    let mut exchange = Seed { prefix: "t".into(), len: 2, rotation: 0 }.exchange(ApiKey::FETCH, 12);
    exchange.at("/Responses/0/Partitions/0/Records/0")["last_offset_delta"] = json!(0);
    assert!(exchange.violations().is_empty());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(6))]

    #[test]
    fn each_row_finds_its_field_in_every_version(seed in seeds()) {
        for (api, version) in layouts() {
            let sound = seed.exchange(api, version);
            let found = sound.violations();
            prop_assert!(found.is_empty(), "{api} {version}: {}", found[0].problem.message);
            for rule in table::rules(api).iter().filter(|rule| covers(rule, api, version)) {
                let mut broken = sound.clone();
                let pointer = broken.break_rule(rule, &seed);
                let severity = severity_at(&broken, rule, &pointer);
                prop_assert_eq!(severity, Some(rule.highest_severity()), "{} {} {}", api, version, pointer);
                if let Shape::Answered(levels) = &rule.shape {
                    let mut broken = sound.clone();
                    let pointer = broken.add_surplus(&Vec::from_iter(levels.iter().map(|it| &it.answered)));
                    let severity = severity_at(&broken, rule, &pointer);
                    prop_assert_eq!(severity, Some(rule.severity), "{} {} {}", api, version, pointer);
                }
            }
        }
    }

    #[test]
    fn nothing_is_judged_if_either_message_is_cut_or_malformed(seed in seeds()) {
        for (api, version) in layouts() {
            for rule in table::rules(api).iter().filter(|rule| covers(rule, api, version)).take(1) {
                let mut broken = seed.exchange(api, version);
                broken.break_rule(rule, &seed);
                for side in 0..2 {
                    let frames = broken.frames();
                    let lost = frames[side].len() - 1..frames[side].len();
                    let mut messages = frames.each_ref().map(|it| (Framing::Sized, it.as_slice()));
                    let cut = Framing::Cut { holes: std::slice::from_ref(&lost) };
                    for damaged in [(cut, messages[side].1), (Framing::Sized, &frames[side][..lost.start])] {
                        messages[side] = damaged;
                        prop_assert!(violations((api, version), messages[1], Some(messages[0])).is_empty());
                    }
                }
            }
        }
    }
}
