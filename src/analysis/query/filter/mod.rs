//! Exchange filters in CEL, the Common Expression Language.
//!
//! A filter is first evaluated on the index alone, with decoded values unknown. In CEL, `false &&
//! unknown` is false and `true || unknown` is true, so this often decides the result. Only
//! otherwise are the messages decoded and the filter evaluated again.

mod aliases;
mod bytes_operands;
mod clock;
mod comparisons;
mod constants;
mod convert;
mod correction;
mod dependencies;
mod entities;
mod functions;
mod limits;
mod lint;
pub(super) mod literal;
mod long_number;
mod objects;
mod prefilter;
mod quantifiers;
mod re2;
mod record;
mod record_paths;
mod references;
mod required;
mod source_map;
mod syntax;
mod terms;
mod topic_names;
mod typecheck;
mod undecided;
mod variables;
mod window;

pub(crate) use literal::time_operand;
pub use literal::{conjunction, text_literal, time_literal};
pub(crate) use record::RecordFilter;
pub(crate) use undecided::{Undecided, UndecidedCounts};

use std::{collections::HashMap, sync::Arc};

use cel::{Context, Env, IdedExpr, Value, common::types::CelBool, context::VariableResolver};
use parking_lot::Mutex;

use self::{
    aliases::{exchange_alias, expand_aliases},
    constants::fold,
    correction::{Names, with_correction},
    dependencies::Dependencies,
    entities::{ADDED_DEPTH, quantify},
    limits::{check_depth, with_evaluator_stack, with_parser_stack},
    references::Reads,
    source_map::SourceMap,
    syntax::parse,
    terms::Splitter,
    typecheck::check,
    variables::{EvalState, Variables},
};
use super::error::QueryError;
use crate::analysis::history::focus::Focus;
use crate::analysis::history::periods::Period;
use crate::analysis::model::ExchangeFields;
use crate::protocol::schema::Direction;
use crate::source::session::{Entity, Exchange, Index, Session};

/// A compiled, type-checked filter.
pub struct Filter {
    expr: IdedExpr,
    /// The expression with its aliases expanded, before it was rewritten for evaluation.
    written: IdedExpr,
    depth: usize,
    /// The functions and constants of the expression.
    context: Context<'static, 'static>,
    dependencies: Dependencies,
    reads: Reads,
    /// Which of the variables `group` and `transactional_id` the filter uses.
    entities: Vec<Entity>,
    required_topics: Vec<String>,
    warnings: Vec<QueryError>,
    /// The exchanges that were rejected although they might match.
    undecided: Mutex<HashMap<u32, Undecided>>,
}

impl Filter {
    /// Compiles a filter.
    ///
    /// # Errors
    /// A syntax error, an unknown name, a type mismatch, or excessive length or depth.
    pub fn parse(text: &str) -> Result<Filter, QueryError> {
        with_parser_stack(text, || {
            Filter::compile(text).map_err(|error| {
                let compile = |text: &str| Filter::compile(text).map(drop);
                with_correction(error, text, &Names::of_exchanges(), &compile)
            })
        })
    }

    fn compile(text: &str) -> Result<Filter, QueryError> {
        let env = Env::stdlib().with_optional_support(false);
        let (mut expr, info) = parse(&env, text)?;
        let mut depth = check_depth(text, &expr)?;
        let source_map = SourceMap { text, info: &info };
        expand_aliases(&mut expr, exchange_alias);
        bytes_operands::rewrite(&mut expr);
        let (dependencies, warnings) = check(text, &expr, &info)?;
        let written = expr.clone();
        let required_topics = topic_names::required_topics(&expr);
        let reads = Reads::of(&mut expr);
        let env = Arc::new(env);
        let mut context = Context::with_env(Arc::clone(&env));
        clock::rewrite(&mut expr, &dependencies.times_of_day, &mut context);
        comparisons::rewrite(&mut expr, &source_map, &mut context);
        fold(&mut expr, &source_map, &mut context)?;
        let mut entities = Vec::new();
        for entity in Entity::ALL {
            if quantify(&mut expr, entity, &env)? {
                entities.push(entity);
                depth += ADDED_DEPTH;
            }
        }
        Ok(Filter {
            expr,
            written,
            depth,
            context,
            dependencies,
            reads,
            entities,
            required_topics,
            warnings,
            undecided: Mutex::default(),
        })
    }

    /// Warnings about conditions that no exchange can meet.
    pub fn warnings(&self) -> &[QueryError] {
        &self.warnings
    }

    /// How many exchanges have been rejected although they might match.
    pub(crate) fn undecided(&self) -> UndecidedCounts {
        let mut counts = UndecidedCounts::default();
        self.undecided.lock().values().for_each(|&reason| counts.count(reason));
        counts
    }

    /// Whether the filter quotes `topic`, the name that is inferred for it, or one of its partitions.
    pub(crate) fn names_topic(&self, topic: &str, index: &Index) -> bool {
        let mut names = [topic].into_iter().chain(index.inferred_name(topic));
        names.any(|name| self.reads.quoted.has_topic(name))
    }

    /// Whether the filter compares a timestamp.
    pub(crate) fn uses_time(&self) -> bool {
        self.dependencies.time
    }

    /// The time that the operand of a filter stands for. A time of day depends on the capture.
    pub(crate) fn instant(operand: &str, session: &Session, index: &Index) -> Option<i64> {
        let later = Filter::parse(&format!("time >= {operand}")).ok()?;
        let window = later.focus(session, index).window?;
        Some(window.within(Period::ALWAYS).next()?.start)
    }

    /// The last time that the filter can select, if it limits the time.
    pub(crate) fn until(&self, session: &Session, index: &Index) -> Option<i64> {
        self.focus(session, index).window?.end()
    }

    pub(crate) fn focus<'f>(&'f self, session: &'f Session, index: &'f Index) -> Focus<'f> {
        let mut attempts = index.numbered_connections().filter_map(|(_, n)| index.timeline(n));
        let times = index.times().or_else(|| attempts.next().map(|it| (it.start, it.end)));
        let (start, end) = times.unwrap_or_default();
        let mut splitter = Splitter { capture: Period::new(start, end), tests: Vec::new() };
        let (condition, window) = splitter.conjunction((&self.written, &self.expr));
        let passes = move |idx: usize, n: u32| {
            let operands = splitter.tests.get(idx).zip(index.exchange(n as usize));
            operands.is_some_and(|(tests, exchange)| {
                let fields = ExchangeFields { session, index, exchange: &exchange };
                let passes = |test: &&IdedExpr| self.test(test, fields, None) == Ok(true);
                with_evaluator_stack(self.depth, || tests.iter().all(passes))
            })
        };
        Focus { window, condition, passes: Some(Box::new(passes)) }
    }

    /// Whether the filter uses `topics` or `partitions`.
    pub(crate) fn uses_topics(&self) -> bool {
        self.dependencies.topics
    }

    pub(crate) fn quotes_topic(&self, topic: &str) -> bool {
        self.reads.quoted.has_topic(topic)
    }

    /// Whether a table of topics has a row for `topic`. If the filter requires some, the others are
    /// only in the same messages.
    pub(crate) fn is_about_topic(&self, topic: &str, index: &Index) -> bool {
        let is_named = |name: &String| name == topic || index.inferred_name(name) == Some(topic);
        self.required_topics.is_empty() || self.required_topics.iter().any(is_named)
    }

    /// Whether the filter sees the names that are inferred for topic ids.
    pub(crate) fn uses_inferred_names(&self) -> bool {
        self.dependencies.topics || self.dependencies.info
    }

    /// Whether the filter's result is final only at the end of the input.
    pub(crate) fn is_provisional(&self) -> bool {
        self.dependencies.provisional
    }

    /// Whether resolving a topic id or a broker's address can change the filter's result. A topic's
    /// name also decides whether records are decoded as those of an internal topic.
    pub(crate) fn depends_on_names(&self) -> bool {
        self.uses_inferred_names() || self.dependencies.provisional || self.dependencies.decoded
    }

    /// Whether `exchange` matches. A missing value makes the expression false.
    pub fn matches(&self, session: &Session, index: &Index, exchange: &Exchange) -> bool {
        with_evaluator_stack(self.depth, || self.decide(session, index, exchange, None))
    }

    /// Whether the filter uses `group` or `transactional_id`, respectively.
    pub(crate) fn uses(&self, entity: Entity) -> bool {
        self.entities.contains(&entity)
    }

    /// Whether `exchange` would match if `id` were its only group id or transactional id.
    pub(crate) fn matches_as(
        &self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        id: (Entity, &str),
    ) -> bool {
        with_evaluator_stack(self.depth, || self.decide(session, index, exchange, Some(id)))
    }

    fn decide(
        &self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        assumed: Option<(Entity, &str)>,
    ) -> bool {
        if self.dependencies.problems {
            session.list_all_problems();
        }
        let result = self.test(&self.expr, ExchangeFields { session, index, exchange }, assumed);
        if let Err(reason) = result {
            self.undecided.lock().insert(exchange.n, reason);
        }
        result == Ok(true)
    }

    /// Evaluates the filter's expression, or a part of it.
    fn test(
        &self,
        expr: &IdedExpr,
        fields: ExchangeFields<'_>,
        assumed: Option<(Entity, &str)>,
    ) -> Result<bool, Undecided> {
        let exchange = fields.exchange;
        let mut state = EvalState::new(fields, &self.reads);
        if let Some((entity, id)) = assumed {
            state.assume_id(entity, id);
        }
        let may_decide = self.reads.has_index_values || !self.dependencies.decoded;
        let mut is_unusable = false;
        let mut result = |state: &EvalState<'_>, body: Option<Direction>| {
            let result = evaluate(expr, &self.context, &Variables { state, body });
            is_unusable |=
                result == Err(Failure::Unusable) && state.decodes == self.dependencies.decoded;
            result
        };
        if may_decide && let Ok(is_match) = result(&state, None) {
            return Ok(is_match);
        }
        state.decodes = true;
        let is_match = match (self.dependencies.decoded, self.dependencies.either_message) {
            (false, _) => false,
            (true, false) => result(&state, None) == Ok(true),
            // Evaluate the filter with `body` bound to the request, then to the response.
            (true, true) => [Direction::Request, Direction::Response]
                .into_iter()
                .filter(|&direction| exchange.message(direction).is_some())
                .any(|direction| result(&state, Some(direction)) == Ok(true)),
        };
        let sides = [Direction::Request, Direction::Response];
        if is_match {
            Ok(true)
        } else if let Some(why) = sides.into_iter().find_map(|it| state.content(it).shortfall()) {
            Err(Undecided::Undecoded(why))
        } else if is_unusable {
            Err(Undecided::Unusable)
        } else {
            Ok(false)
        }
    }
}

/// Why an expression is neither true nor false.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Failure {
    /// A value is missing, or not decoded yet.
    Missing,
    /// A value cannot be compared or computed with.
    Unusable,
}

fn evaluate<'r>(
    expr: &IdedExpr,
    context: &Context<'_, 'r>,
    variables: &'r dyn VariableResolver,
) -> Result<bool, Failure> {
    let mut scope = context.new_inner_scope();
    scope.set_variable_resolver(variables);
    let value = Value::resolve_val(expr, &scope).map_err(|error| {
        if comparisons::is_unusable_value(&error) { Failure::Unusable } else { Failure::Missing }
    })?;
    value.downcast_ref::<CelBool>().map(|value| *value.inner()).ok_or(Failure::Missing)
}
