//! Reports the rules that responses break, each once for each broker.

use super::{
    collector::{FindingKey, Findings},
    evidence::{Evidence, FieldRef},
    findings::Kind,
};
use crate::analysis::history::ExchangeFilter;
use crate::parallel::map_in_order;
use crate::protocol::rules::Violation;
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Index, Session};

pub(super) fn check(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    findings: &mut Findings,
) {
    let exchanges = index.exchanges().filter(|exchange| exchange.is_judged() && keep(exchange));
    let size = |exchange: &Exchange| exchange.response.map_or(0, |it| it.captured as usize);
    let report = |exchange: &Exchange, violations: Vec<Violation>| {
        // The first of each rule is its most severe.
        let by_rule = violations.chunk_by(|a, b| std::ptr::eq(a.rule, b.rule));
        for violation in by_rule.filter_map(<[_]>::first) {
            add(exchange, violation, findings);
        }
        Ok(())
    };
    // The result is ignored because the callback that reports findings never fails.
    let _ = map_in_order(exchanges, size, |exchange| session.violations(exchange), report);
}

fn add(exchange: &Exchange, Violation { rule, problem }: &Violation, findings: &mut Findings) {
    let (api, broker) = (exchange.api_key(), exchange.server());
    let subject = format!("{api} response from {broker} at {}", rule.path());
    findings.describe(&subject, Direction::Response, None);
    let detail = format!("[{}] {}", problem.code, problem.message);
    let field = FieldRef::problem(Direction::Response, problem.code, Some(problem.span));
    let evidence = Evidence::field(exchange, field, detail.clone());
    let key = FindingKey::new(problem.severity, Kind::Irregular, subject);
    findings.add_counted(key.with_detail(rule.requirement()), evidence, 1, || detail);
}
