//! Validates messages and their records against the definitions.
//!
//! A message is decoded again if the index counted problems in its exchange, or if it has
//! content that indexing does not validate. Only the first message of each finding is diagnosed.

use super::{
    Severity,
    collector::{FindingKey, Findings, MessageProblem},
    evidence::{Evidence, FieldRef},
    findings::Kind,
    problems::{PathProblem, ProblemCollector},
    tolerated::{self, Tolerated},
};
use crate::analysis::history::ExchangeFilter;
use crate::message::tree::TreeBudget;
use crate::parallel::map_in_order;
use crate::protocol::event::{Code, Value};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::source::session::{Exchange, Index, Session};

/// Maximum number of findings to diagnose; one diagnosis can take half a second.
const MAX_DIAGNOSES: usize = 100;

/// A message that lacks no more bytes than this may have a wrong size, such as one that counts itself.
const MAX_SIZE_ERROR: u32 = 4;

/// The request or the response of exchange `n`, with its captured size in bytes.
struct MessageRef {
    n: u32,
    direction: Direction,
    size: u32,
}

pub(super) fn check(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    findings: &mut Findings,
) {
    let mut diagnoser = Diagnoser::new(session);
    let mut tolerated = Tolerated::default();
    let messages = index.exchanges().filter(|exchange| keep(exchange)).flat_map(|exchange| {
        [Direction::Request, Direction::Response]
            .into_iter()
            .filter(move |&direction| exchange.problems > 0 || exchange.needs_validation(direction))
            .filter_map(move |direction| {
                let size = exchange.message(direction)?.captured;
                Some(MessageRef { n: exchange.n, direction, size })
            })
    });
    let decode = |&MessageRef { n, direction, .. }: &MessageRef| {
        let Some(exchange) = index.exchange(n as usize) else {
            return Vec::new();
        };
        let mut problems = ProblemCollector::of(&exchange);
        session.raw_decode_into(Catalogue::current(), &exchange, direction, &mut problems);
        if problems.list.iter().any(|problem| problem.severity == Severity::Error)
            && exchange.message(direction).is_some_and(|message| !message.is_masked)
            && let Some(remaining) = session.problems_if_masked(&exchange, direction)
        {
            problems.keep_only(remaining);
        }
        problems.list
    };
    let report = |&MessageRef { n, direction, .. }: &MessageRef, mut problems: Vec<PathProblem>| {
        if !problems.is_empty()
            && let Some(exchange) = &index.exchange(n as usize)
        {
            let is_accepted = direction == Direction::Request
                && tolerated.accepts(session, index, exchange, &problems);
            let has_defect = !is_accepted && move_cause_to_front(&mut problems);
            let mut described = Vec::with_capacity(problems.len());
            for problem in problems {
                let (severity, kind) = if is_accepted {
                    (Severity::Note, Kind::Irregular)
                } else {
                    (problem.severity, problem.kind())
                };
                let subject = if problem.path.is_empty() {
                    message_name(exchange, direction)
                } else {
                    format!("{} at {}", message_name(exchange, direction), problem.path)
                };
                findings.describe(&subject, direction, None);
                let is_new = !findings.has(severity, kind, &subject);
                let mut detail = format!("[{}] {}", problem.code, problem.message);
                let field = FieldRef::problem(direction, problem.code, Some(problem.span));
                let batch =
                    (is_new && kind == Kind::Checksum).then(|| batch_of(session, exchange, &field));
                let evidence = Evidence::field(exchange, field, detail.clone());
                if let Some(batch) = batch.flatten() {
                    detail = format!("{detail}, first in {batch}");
                }
                if is_new
                    && is_accepted
                    && let Some(how) = tolerated::explanation(session, exchange, &problem)
                {
                    detail = format!("{detail}; {how}");
                }
                if is_new && !is_accepted && kind != Kind::Masked && described.is_empty() {
                    detail = diagnoser.explain(detail, exchange, direction);
                }
                let key = FindingKey::new(severity, kind, subject);
                described.push(MessageProblem { key, evidence, detail });
            }
            let mut described = described.into_iter();
            if has_defect && let Some(cause) = described.next() {
                findings.add_defect(direction, cause, &mut described);
            }
            for MessageProblem { key, evidence, detail } in described {
                findings.add(key.severity, key.kind, key.subject, evidence, || detail);
            }
        }
        Ok(())
    };
    // The result is ignored because the callback that reports findings never fails.
    let _ = map_in_order(messages, |message| message.size as usize, decode, report);
}

/// Names the batch that has `field`, as in `orders-0 at offset 10`. The batch of a request has no
/// offset yet.
fn batch_of(session: &Session, exchange: &Exchange, field: &FieldRef) -> Option<String> {
    let tree = session.outline(exchange, field.side())?;
    let tree = tree.opening(field.batch(&tree).as_slice());
    let cited = field.find(&tree)?;
    let enclosing = |names: &[&str]| {
        let mut ancestors = tree.ancestors(cited);
        tree.value(ancestors.find_map(|id| names.iter().find_map(|name| tree.field(id, name)))?)
    };
    let topic = match enclosing(&["Topic", "Name", "TopicId"])? {
        Value::String(name, _) => String::from_utf8_lossy(name).into_owned(),
        Value::Uuid(id) => tree.cluster().topic(id).map_or_else(|| id.to_string(), str::to_owned),
        _ => return None,
    };
    let Value::Int32(partition) = enclosing(&["PartitionIndex", "Index"])? else {
        return None;
    };
    Some(match (field.side(), enclosing(&["base_offset", "offset"])) {
        (Direction::Response, Some(Value::Int64(offset))) => {
            format!("{topic}-{partition} at offset {offset}")
        }
        _ => format!("{topic}-{partition}"),
    })
}

/// Reports the messages that are masked, or were not captured in full.
pub(super) fn check_completeness(index: &Index, keep: ExchangeFilter<'_>, findings: &mut Findings) {
    for exchange in index.exchanges() {
        for direction in [Direction::Request, Direction::Response] {
            let Some(message) = exchange.message(direction) else {
                continue;
            };
            if message.is_masked && keep(&exchange) {
                let asterisks = FieldRef::problem(direction, Code::Masked, None);
                let evidence = Evidence::field(&exchange, asterisks, String::new());
                let subject = message_name(&exchange, direction);
                let cause =
                    "the message is masked with asterisks, as in an export, so it is not checked";
                findings.describe(&subject, direction, None);
                findings.add_with_cause(Severity::Note, Kind::Masked, subject, evidence, cause);
            }
            if message.lacks_bytes() && keep(&exchange) {
                let detail = format!("{} of {} bytes", message.captured, message.size);
                let gap = FieldRef::problem(direction, Code::Gap, None);
                let evidence = Evidence::field(&exchange, gap, detail);
                let subject = message_name(&exchange, direction);
                let cause = match message.ended {
                    Some(_) if message.size.saturating_sub(message.captured) <= MAX_SIZE_ERROR => {
                        "the connection ended in the middle of the message, or its size is too large"
                    }
                    Some(_) => "the connection ended in the middle of the message",
                    None => "the message was only partly captured",
                };
                let kind = Kind::Incomplete;
                findings.describe(&subject, direction, None);
                findings.add_with_cause(Severity::Note, kind, subject, evidence, cause);
            }
        }
    }
}

/// Moves to the front the error from which the other problems follow; `false` if there is no error.
///
/// A wrong size or checksum shows that bytes are missing or changed, which explains the rest.
/// Otherwise decoding went wrong at the first error.
fn move_cause_to_front(problems: &mut [PathProblem]) -> bool {
    let errors =
        problems.iter().enumerate().filter(|(_, problem)| problem.severity == Severity::Error);
    let cause = errors.min_by_key(|(_, problem)| match problem.code {
        Code::FrameSize => 0,
        Code::Checksum => 1,
        _ => 2,
    });
    let through_cause = cause.map(|(at, _)| ..=at);
    through_cause
        .and_then(|range| problems.get_mut(range))
        .map(|problems| problems.rotate_right(1))
        .is_some()
}

/// Names a message, as in `Fetch 12 response`.
fn message_name(exchange: &Exchange, direction: Direction) -> String {
    let direction = direction.name();
    match exchange.api {
        Some((key, version)) => format!("{} {version} {direction}", ApiKey(key)),
        None => direction.to_owned(),
    }
}

/// Diagnoses up to [`MAX_DIAGNOSES`] messages.
pub(super) struct Diagnoser<'s> {
    session: &'s Session,
    n_left: usize,
}

impl<'s> Diagnoser<'s> {
    pub(super) fn new(session: &'s Session) -> Diagnoser<'s> {
        Diagnoser { session, n_left: MAX_DIAGNOSES }
    }

    /// Puts before `detail` the encoding mistakes behind a message's problems, as `show` words them.
    pub(super) fn explain(
        &mut self,
        detail: String,
        exchange: &Exchange,
        direction: Direction,
    ) -> String {
        if self.n_left == 0 {
            let code = Code::Bound;
            return format!(
                "{detail}; [{code}] only {MAX_DIAGNOSES} findings are diagnosed; use `show`"
            );
        }
        self.n_left -= 1;
        let opened =
            self.session.open_message(Catalogue::current(), exchange, direction, TreeBudget::USUAL);
        let problems = opened.iter().flat_map(|opened| opened.tree.problems());
        let faults = problems.filter(|entry| entry.problem.code == Code::Diagnosis);
        String::from_iter(faults.map(|entry| format!("fault: {}; ", entry.problem.message)))
            + &detail
    }
}
