//! Paths into message bodies, such as `body.Topics[].Name`.
//!
//! Names are the same as in filters. A list expands to all of its elements, with or without `[]`,
//! and `[0]` selects one. `body` searches the request and then the response; `request.body` and
//! `response.body` search only one.

use serde_json::Value as Json;

use super::{
    body::{body_plan, decode, may_have},
    computed::COMPUTED_FIELDS,
    error::{QueryError, suggestion},
    types::Ty,
};
use crate::analysis::model::{ExchangeFields, body_value};
use crate::protocol::schema::Direction;
use crate::source::session::Projection;

/// A path that exists in at least one message definition.
#[derive(Clone, Debug)]
pub(crate) struct BodyPath {
    directions: &'static [Direction],
    steps: Vec<Step>,
    /// Whether the path can yield more than one value.
    pub(crate) is_list: bool,
    /// Whether the path exists in both requests and responses, so that an exchange can have two
    /// values.
    pub(crate) is_in_both: bool,
    /// Whether the path yields a single number per message.
    pub(crate) is_number: bool,
    /// The type of the values at the path, with lists flattened.
    pub(crate) ty: Ty,
}

#[derive(Clone, Debug)]
enum Step {
    Member(String),
    Element(usize),
}

/// The path prefixes, and the messages that each refers to.
const ROOTS: [(&str, &[Direction]); 3] = [
    ("body", BOTH_DIRECTIONS),
    ("request.body", &[Direction::Request]),
    ("response.body", &[Direction::Response]),
];

const BOTH_DIRECTIONS: &[Direction] = &[Direction::Request, Direction::Response];
const EACH_DIRECTION: [&[Direction]; 2] = [&[Direction::Request], &[Direction::Response]];

impl BodyPath {
    /// Parses `path`, which starts at character `at` of `text`. Returns `None` if the path does not
    /// start with a body prefix.
    ///
    /// # Errors
    /// No message has the named field at that position.
    pub(super) fn parse(text: &str, at: usize, path: &str) -> Option<Result<BodyPath, QueryError>> {
        ROOTS.iter().find_map(|&(root, directions)| {
            let rest = path.strip_prefix(root)?;
            let rest = match rest.chars().next() {
                None => rest,
                Some('.') => rest.strip_prefix('.')?,
                _ => return None,
            };
            let at = at + path.chars().count() - rest.chars().count();
            let is_in = |directions| BodyPath::steps(text, at, rest, directions).is_ok();
            Some(BodyPath::steps(text, at, rest, directions).map(|path| BodyPath {
                is_in_both: directions.len() > 1 && EACH_DIRECTION.into_iter().all(is_in),
                ..path
            }))
        })
    }

    fn steps(
        text: &str,
        at: usize,
        rest: &str,
        directions: &'static [Direction],
    ) -> Result<BodyPath, QueryError> {
        let mut ty = Ty::Bodies(directions);
        let mut path = BodyPath {
            directions,
            steps: Vec::new(),
            is_list: false,
            is_in_both: false,
            is_number: false,
            ty: Ty::Null,
        };
        let mut at = at;
        for part in rest.split('.').filter(|_| !rest.is_empty()) {
            let (name, index) = part.split_once('[').unwrap_or((part, "]"));
            let n_chars = name.chars().count();
            let error = |message: String| QueryError::new(text, at..at + n_chars, message);
            ty = into_elements(ty, &mut path.is_list);
            ty = ty.select(name).map_err(|names| {
                let hint = suggestion(name, names.into_iter());
                error(format!("no message has a field {name} here{hint}"))
            })?;
            path.steps.push(Step::Member(name.to_owned()));
            match (index, index.trim_end_matches(']').parse()) {
                ("]", _) => {}
                (_, Ok(idx)) => {
                    let Some(element) = ty.element() else {
                        return Err(error(format!("{name} is not a list")));
                    };
                    path.steps.push(Step::Element(idx));
                    ty = element;
                }
                _ => {
                    return Err(error(format!(
                        "invalid index in {part}; expected [] or a number, as in {name}[0]"
                    )));
                }
            }
            at += part.chars().count() + 1;
        }
        ty = into_elements(ty, &mut path.is_list);
        path.is_number = matches!(ty, Ty::Int | Ty::Double) && !path.is_list;
        path.ty = ty;
        Ok(path)
    }

    /// The values at this path, in wire order.
    pub(crate) fn values(&self, bodies: &mut Bodies<'_>) -> Vec<Json> {
        let mut found = Vec::new();
        for &direction in self.directions {
            if let Some(Step::Member(first)) = self.steps.first()
                && !may_have(body_plan(bodies.fields, direction), first)
            {
                continue;
            }
            let fields = bodies.fields;
            match bodies.body(direction) {
                Some(Body::Whole(body)) => walk(body, &self.steps, &mut found),
                Some(Body::Large) => {
                    let tree = decode(fields, direction, &self.projection());
                    let body = tree.and_then(|tree| serde_json::to_value(body_value(&tree)).ok());
                    walk(&body.unwrap_or_default(), &self.steps, &mut found);
                }
                None => {}
            }
        }
        found
    }

    fn projection(&self) -> Projection {
        let names = self.steps.iter().filter_map(|step| match step {
            Step::Member(name) => Some(name.clone()),
            Step::Element(_) => None,
        });
        let mut projection = Projection::default();
        projection.keep(&Vec::from_iter(names)).keep_whole();
        projection
    }

    /// The values as one JSON value: null if there are none, an array if there can be several.
    pub(crate) fn value(&self, bodies: &mut Bodies<'_>) -> Json {
        let mut values = self.values(bodies);
        match (self.is_list, values.len()) {
            (false, 0) => Json::Null,
            (false, 1) => values.pop().unwrap_or_default(),
            _ => Json::Array(values),
        }
    }
}

/// Completion candidates for a partial path. Before the first dot, they include the computed fields.
pub fn complete_path(start: &str) -> Vec<String> {
    let Some((parent, _)) = start.rsplit_once('.') else {
        let computed = COMPUTED_FIELDS.iter().map(|field| field.short.to_owned());
        let roots = ROOTS.map(|(root, _)| format!("{root}."));
        return computed.chain(roots).collect();
    };
    let Some(Ok(BodyPath { ty, .. })) = BodyPath::parse(parent, 0, parent) else {
        return ROOTS.map(|(root, _)| format!("{root}.")).to_vec();
    };
    // No field has an empty name, so the error lists all field names.
    let names = ty.select("").err().unwrap_or_default();
    names.into_iter().map(|name| format!("{parent}.{name}")).collect()
}

/// Unwraps nested list types, setting `is_list` if there were any.
fn into_elements(ty: Ty, is_list: &mut bool) -> Ty {
    match ty {
        Ty::List(element) => {
            *is_list = true;
            into_elements(*element, is_list)
        }
        ty => ty,
    }
}

fn walk(json: &Json, steps: &[Step], found: &mut Vec<Json>) {
    let Some((step, rest)) = steps.split_first() else {
        match json {
            Json::Array(list) => list.iter().for_each(|json| walk(json, steps, found)),
            json => found.push(json.clone()),
        }
        return;
    };
    match (step, json) {
        (Step::Element(idx), Json::Array(list)) => {
            if let Some(json) = list.get(*idx) {
                walk(json, rest, found);
            }
        }
        (Step::Member(_), Json::Array(list)) => {
            list.iter().for_each(|json| walk(json, steps, found));
        }
        (Step::Member(name), Json::Object(object)) => {
            if let Some(json) = object.get(name) {
                walk(json, rest, found);
            }
        }
        _ => {}
    }
}

/// The bodies of an exchange, each decoded at most once for all paths.
pub(crate) struct Bodies<'s> {
    pub(crate) fields: ExchangeFields<'s>,
    request: Option<Option<Body>>,
    response: Option<Option<Body>>,
}

enum Body {
    Whole(Json),
    /// It has so many records that each path decodes only its own fields.
    Large,
}

impl<'s> Bodies<'s> {
    pub(crate) fn new(fields: ExchangeFields<'s>) -> Self {
        Bodies { fields, request: None, response: None }
    }

    fn body(&mut self, direction: Direction) -> Option<&Body> {
        let slot = match direction {
            Direction::Request => &mut self.request,
            Direction::Response => &mut self.response,
        };
        let fields = self.fields;
        slot.get_or_insert_with(|| {
            let tree = decode(fields, direction, Projection::whole())?;
            if tree.is_outline() {
                return Some(Body::Large);
            }
            serde_json::to_value(body_value(&tree)).ok().map(Body::Whole)
        })
        .as_ref()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn completes_paths_from_the_definitions() {
        assert!(complete_path("re").contains(&"response.body.".to_owned()));
        assert!(complete_path("request.bo").contains(&"request.body.".to_owned()));
        let topics = complete_path("response.body.To");
        assert!(topics.contains(&"response.body.Topics".to_owned()));
        let inside = complete_path("response.body.Topics[0].");
        assert!(inside.contains(&"response.body.Topics[0].Name".to_owned()));
        assert!(complete_path("response.body.ThrottleTimeMs.").is_empty());
    }
}
