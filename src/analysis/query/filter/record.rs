//! Record filters: the language of exchange filters, over the fields of a record.

use std::{
    collections::HashMap,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
};

use cel::{
    Context, Env, IdedExpr,
    common::{
        ast::{Expr, LiteralValue, operators as op},
        types::{CelBool, CelInt, CelMap, CelMapKey, CelNull, CelString, CelTimestamp},
        value::{CowVal, Val},
    },
    context::VariableResolver,
};

use super::{
    Failure, Undecided,
    aliases::{expand_aliases, record_alias, visit_scoped},
    clock::{self, TimeOfDay},
    comparisons,
    constants::fold,
    convert::to_cel,
    correction::{Names, with_correction},
    evaluate,
    limits::{check_depth, with_evaluator_stack, with_parser_stack},
    prefilter::{LazyRecord, Prefilter},
    quantifiers::{Quantifiers, Quantity, junction},
    record_paths::RecordPaths,
    references::{Scopes, Step},
    required::Requirement,
    source_map::SourceMap,
    syntax::parse,
    topic_names::QuotedNames,
    typecheck::check_with,
    variables::list,
};
use crate::analysis::model::{RecordField, RecordRow, RecordValue};
use crate::analysis::query::{
    error::QueryError,
    types::{HEADER_MAP, record_variables},
};
use crate::protocol::records::Payload;
use crate::protocol::value_format::{Content, Field};
use crate::source::record_scan::Record;

/// A compiled, type-checked filter of records.
pub(crate) struct RecordFilter {
    expr: IdedExpr,
    depth: usize,
    context: Context<'static, 'static>,
    requirement: Option<Requirement>,
    prefilter: Prefilter,
    paths: RecordPaths,
    quantifiers: Quantifiers,
    quoted: QuotedNames,
    uses_topic: bool,
    warnings: Vec<QueryError>,
}

impl RecordFilter {
    /// Compiles a filter.
    ///
    /// # Errors
    /// A syntax error, an unknown name, a type mismatch, or excessive length or depth.
    pub(crate) fn parse(text: &str) -> Result<RecordFilter, QueryError> {
        with_parser_stack(text, || {
            RecordFilter::compile(text).map_err(|error| {
                let compile = |text: &str| RecordFilter::compile(text).map(drop);
                with_correction(error, text, &Names::of_records(), &compile)
            })
        })
    }

    fn compile(text: &str) -> Result<RecordFilter, QueryError> {
        let env = Env::stdlib().with_optional_support(false);
        let (mut expr, info) = parse(&env, text)?;
        let depth = check_depth(text, &expr)?;
        let info = &info;
        expand_aliases(&mut expr, record_alias);
        visit_scoped(&mut expr, &mut Vec::new(), &expand_shorthands);
        let (dependencies, warnings) = check_with(record_variables(), text, &expr, info)?;
        let quoted = QuotedNames::of(&mut expr);
        let requirement = Requirement::of(&expr, &Scopes::default());
        let mut context = Context::with_env(Arc::new(env));
        clock::rewrite(&mut expr, &dependencies.times_of_day, &mut context);
        let source_map = SourceMap { text, info };
        comparisons::rewrite(&mut expr, &source_map, &mut context);
        fold(&mut expr, &source_map, &mut context)?;
        let paths = RecordPaths::extract(&mut expr);
        let prefilter = Prefilter::of(&expr, &paths);
        let mut quantifiers = Quantifiers::default();
        quantifiers.extract(&mut expr, &paths);
        Ok(RecordFilter {
            expr,
            depth,
            context,
            requirement,
            prefilter,
            paths,
            quantifiers,
            quoted,
            uses_topic: dependencies.topics,
            warnings,
        })
    }

    /// Warnings about conditions that no record can meet.
    pub(crate) fn warnings(&self) -> &[QueryError] {
        &self.warnings
    }

    pub(crate) fn uses_topic(&self) -> bool {
        self.uses_topic
    }

    pub(crate) fn quotes_topic(&self, topic: &str) -> bool {
        self.quoted.has_topic(topic)
    }

    /// Whether the record of `row` matches. A missing value makes the expression false. A key or value
    /// that the filter decodes in full stays cached in `row`.
    pub(crate) fn decide(&self, row: &RecordRow<'_>) -> Result<bool, Undecided> {
        if self.requirement.as_ref().is_some_and(|requirement| !requirement.holds(row)) {
            return Ok(false);
        }
        let RecordPaths { key, value, .. } = &self.paths;
        let projected = RecordRow::projected(row.record, [key, value]);
        let row = if value.is_whole { row } else { &projected };
        let variables = Variables::new(row, self);
        let decide = || {
            let lazy = LazyRecord::of(row, &self.paths, &variables);
            if lazy.is_some_and(|record| !self.prefilter.may_be(true, &record, &self.context)) {
                return Some(false);
            }
            variables.has_result(&self.expr, true)
        };
        let decision = with_evaluator_stack(self.depth, decide);
        if decision != Some(true)
            && self.paths.has_fields
            && let Some(why) = row.shortfall()
            && !with_evaluator_stack(self.depth, || self.is_rejected_anyway(row.record))
        {
            return Err(Undecided::Undecoded(why));
        }
        decision.ok_or(Undecided::Unusable)
    }

    /// Whether an operand of the outermost `&&` is false although all that it reads was decoded.
    fn is_rejected_anyway(&self, record: &Record<'_>) -> bool {
        let mut pending = vec![&self.expr];
        while let Some(expr) = pending.pop() {
            if let Expr::Call(call) = &expr.expr
                && call.func_name == op::LOGICAL_AND
            {
                pending.extend(&call.args);
                continue;
            }
            let row = RecordRow::projected(record, [&self.paths.key, &self.paths.value]);
            let result = Variables::new(&row, self).has_result(expr, true);
            if result == Some(false) && row.shortfall().is_none() {
                return true;
            }
        }
        false
    }
}

/// Replaces `value.x` with `value_fields.x`, `key.x` with `key_fields.x`, and `timestamp` with
/// `record_time` where it is compared with a time. `bound` holds the variables of the enclosing
/// macros.
fn expand_shorthands(expr: &mut IdedExpr, bound: &[String]) {
    const FIELDS: &[(&str, &str)] = &[("key", "key_fields"), ("value", "value_fields")];
    const TIME: &[(&str, &str)] = &[("timestamp", "record_time")];
    let rename = |operand: &mut IdedExpr, names: &[(&str, &str)]| {
        if let Expr::Ident(name) = &mut operand.expr
            && !bound.contains(name)
            && let Some((_, full)) = names.iter().find(|(short, _)| *short == name.as_str())
        {
            *name = (*full).to_owned();
        }
    };
    match &mut expr.expr {
        Expr::Select(select) => rename(&mut select.operand, FIELDS),
        Expr::Call(call) => match (call.func_name.as_str(), call.args.as_mut_slice()) {
            (op::INDEX, [owner, _]) => rename(owner, FIELDS),
            (_, [operand, other]) if is_time(other) => rename(operand, TIME),
            (_, [other, operand]) if is_time(other) => rename(operand, TIME),
            _ => {}
        },
        _ => {}
    }
}

/// Whether `expr` is a time, or starts with one.
fn is_time(expr: &IdedExpr) -> bool {
    match &expr.expr {
        Expr::Ident(name) => name == "time",
        Expr::Literal(LiteralValue::String(text)) => TimeOfDay::parse(text.inner()).is_some(),
        Expr::Call(call) => match call.func_name.as_str() {
            op::ADD | op::SUBSTRACT => call.args.first().is_some_and(is_time),
            name => name == "timestamp",
        },
        _ => false,
    }
}

struct Variables<'r> {
    row: &'r RecordRow<'r>,
    filter: &'r RecordFilter,
    /// The record's decoded key and value, cached when an `exists` or `all` first reads them.
    walked: [OnceLock<Option<Field>>; 2],
    /// Whether the current condition met a [`Failure::Unusable`], which a variable cannot return.
    has_unusable: AtomicBool,
}

impl<'r> Variables<'r> {
    fn new(row: &'r RecordRow<'r>, filter: &'r RecordFilter) -> Self {
        Variables { row, filter, walked: Default::default(), has_unusable: AtomicBool::new(false) }
    }

    /// Whether the result of `expr` is `wanted`; `None` if that depends on a value that cannot be
    /// compared. The logical operators are applied here, because CEL reports only the last of
    /// their operands' failures.
    fn has_result(&self, expr: &IdedExpr, wanted: bool) -> Option<bool> {
        if let Expr::Call(call) = &expr.expr {
            if let (Some(quantity), [left, right]) = (junction(call), call.args.as_slice()) {
                // What one operand must yield to settle the junction.
                let decisive = Some((quantity == Quantity::Exists) == wanted);
                let left = self.has_result(left, wanted);
                if left == decisive {
                    return left;
                }
                let right = self.has_result(right, wanted);
                return if right == decisive { right } else { left.and(right) };
            }
            if let (op::LOGICAL_NOT, [negated]) = (call.func_name.as_str(), call.args.as_slice()) {
                return self.has_result(negated, !wanted);
            }
        }
        self.has_unusable.store(false, Relaxed);
        match self.evaluate(expr) {
            Some(result) => Some(result == wanted),
            None => (!self.has_unusable.load(Relaxed)).then_some(false),
        }
    }

    fn evaluate(&self, expr: &IdedExpr) -> Option<bool> {
        let result = evaluate(expr, &self.filter.context, self);
        if result == Err(Failure::Unusable) {
            self.has_unusable.store(true, Relaxed);
        }
        result.ok()
    }

    fn root(&self, payload: Payload) -> Option<&Content> {
        let (walked, kept) = match (payload, &self.walked) {
            (Payload::Key, [key, _]) => (key, &self.filter.paths.key),
            (Payload::Value, [_, value]) => (value, &self.filter.paths.value),
        };
        let root = walked.get_or_init(|| self.row.walk(payload, kept));
        root.as_ref().map(|field| &field.content)
    }

    /// The integer or string at the path `name`, taken from the key or value that is decoded for
    /// `exists` and `all`, so that the record is decoded only once.
    fn scalar(&self, name: &str) -> Option<Box<dyn Val>> {
        let RecordFilter { paths, quantifiers, .. } = self.filter;
        let (payload, steps) = paths.named(name).filter(|_| !quantifiers.is_empty())?;
        let (Step::Member(last), owners) = steps.split_last()? else {
            return None;
        };
        let owner = owners.iter().try_fold(self.root(*payload)?, |owner, step| match step {
            Step::Member(name) => owner.member(name),
            Step::Element(_) | Step::Any => None,
        })?;
        let default = owner.default_of(last);
        match owner.member(last).or(default.as_ref())? {
            Content::Int(number) => Some(to_cel(number)),
            Content::Text(text) => Some(to_cel(text)),
            _ => None,
        }
    }
}

impl VariableResolver for Variables<'_> {
    fn resolve<'b>(&'b self, name: &str) -> Option<CowVal<'b, 'b>> {
        let row: &'b RecordRow<'b> = self.row;
        let RecordFilter { paths, quantifiers, .. } = self.filter;
        if let Some(scalar) = self.scalar(name) {
            return Some(CowVal::Owned(scalar));
        }
        if let Some(json) = paths.value(name, row) {
            return Some(CowVal::Owned(to_cel(json)));
        }
        if let Some((quantifier, expr)) = quantifiers.named(name) {
            let decision = quantifier.decide(&|payload| self.root(payload));
            let holds = decision.or_else(|| self.evaluate(expr))?;
            return Some(CowVal::owned(CelBool::from(holds)));
        }
        if let Some(inferred) = row.record.provenance.inferred_topic.as_deref()
            && name == RecordField::Topic.name()
        {
            let id = row.record.provenance.topic.as_deref()?;
            return Some(CowVal::owned(CelString::from(
                self.filter.quoted.topic(id, Some(inferred)),
            )));
        }
        if name == HEADER_MAP {
            return Some(CowVal::owned(map(row.record.headers.iter())));
        }
        Some(match RecordField::named(name)?.value(row) {
            RecordValue::Null => CowVal::Borrowed(&CelNull),
            RecordValue::Bool(value) => CowVal::owned(CelBool::from(value)),
            RecordValue::Int(number) => CowVal::owned(CelInt::from(number)),
            RecordValue::Time(nanos) => {
                let time = chrono::DateTime::from_timestamp_nanos(nanos);
                CowVal::owned(CelTimestamp::from(time.fixed_offset()))
            }
            RecordValue::Text(text) => CowVal::owned(CelString::from(text)),
            RecordValue::Bytes(bytes) => CowVal::owned(text(bytes)),
            RecordValue::Marks(marks) => list(marks.names().map(CelString::from)),
            RecordValue::Headers(headers) => list(headers.iter().map(|(key, value)| {
                map([(&b"key"[..], Some(key)), (&b"value"[..], value)].into_iter())
            })),
            RecordValue::Json(json) => CowVal::Owned(to_cel(json)),
            RecordValue::Exact(part) => CowVal::Owned(to_cel(part)),
        })
    }
}

/// Bytes as a string, so that text inside binary data can be searched for.
fn text(bytes: &[u8]) -> CelString<'_> {
    CelString::from(String::from_utf8_lossy(bytes))
}

/// A map of strings, in which the last of several equal keys wins.
fn map<'b>(entries: impl Iterator<Item = (&'b [u8], Option<&'b [u8]>)>) -> CelMap<'b> {
    let mut map: HashMap<CelMapKey<'b>, Box<dyn Val + 'b>> = HashMap::new();
    for (key, value) in entries {
        let value: Box<dyn Val + 'b> = match value {
            Some(value) => Box::new(text(value)),
            None => Box::new(CelNull),
        };
        map.insert(CelMapKey::String(text(key)), value);
    }
    CelMap::from(map)
}
