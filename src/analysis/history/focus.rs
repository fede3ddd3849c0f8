//! What a filter asks for, apart from the exchanges that it selects. One exchange can be about
//! thousands of topics, and a failed connection or a stalled cluster has no exchange at all.

use super::periods::{Period, Periods};
use crate::source::session::Index;

/// A filter, split at `&&` and `||`. The default stands for a selection of exchanges that has no
/// such parts.
pub(crate) struct Focus<'f> {
    /// The times to which the whole filter is confined.
    pub(crate) window: Option<Periods>,
    pub(crate) condition: Condition,
    /// `None` if the only test is the selection itself.
    pub(crate) passes: Option<Passes<'f>>,
}

/// Whether the test with an index accepts the exchange with a number.
pub(crate) type Passes<'f> = Box<dyn Fn(usize, u32) -> bool + 'f>;

pub(crate) enum Condition {
    All(Vec<Condition>),
    Any(Vec<Condition>),
    Term(Term),
}

pub(crate) enum Term {
    /// The bounds on `time` that one `&&` joins.
    During(Periods),
    /// The same, if one of them is `==`, which is also a way to name an exchange.
    At(Periods),
    /// An expression like `"orders" in topics`, which has a name, or all others that one `&&` joins.
    Test { idx: usize, name: Option<Name> },
}

/// A topic, or one of its partitions.
pub(crate) struct Name {
    pub(crate) topic: String,
    pub(crate) partition: Option<i32>,
}

impl Default for Focus<'_> {
    fn default() -> Self {
        let condition = Condition::Term(Term::Test { idx: 0, name: None });
        Focus { window: None, condition, passes: None }
    }
}

impl Focus<'_> {
    pub(crate) fn is_in_window(&self, period: Period) -> bool {
        self.window.as_ref().is_none_or(|window| window.overlaps(period))
    }

    /// The part of the capture's time that the filter selects. It is empty if there is none.
    pub(crate) fn period(&self, index: &Index) -> Period {
        let whole = index.times().map(|(first, last)| Period::new(first, last));
        let period = match (&self.window, whole) {
            (Some(window), Some(whole)) => window.within(whole).reduce(Period::union),
            _ => whole,
        };
        period.unwrap_or(Period::new(0, -1))
    }

    /// Whether any exchange is in its period and about its topics, whatever its other conditions.
    pub(crate) fn has_traffic(&self, index: &Index) -> bool {
        index.exchanges().any(|exchange| {
            let end = exchange.response.map_or(exchange.time(), |response| response.last_time);
            self.condition.holds(&mut |term| match term {
                Term::During(periods) | Term::At(periods) => {
                    periods.overlaps(Period::new(exchange.time(), end))
                }
                Term::Test { idx, name: Some(Name { partition: None, .. }) } => {
                    self.passes.as_ref().is_none_or(|it| it(*idx, exchange.n))
                }
                // A partition that only Metadata lists is checked, but no exchange is about it.
                Term::Test { .. } => true,
            })
        })
    }
}

impl Condition {
    /// Whether it is true, given the truth of its terms.
    pub(crate) fn holds(&self, judge: &mut impl FnMut(&Term) -> bool) -> bool {
        match self {
            Condition::All(parts) => parts.iter().all(|part| part.holds(judge)),
            Condition::Any(parts) => parts.iter().any(|part| part.holds(judge)),
            Condition::Term(term) => judge(term),
        }
    }
}

impl Name {
    /// Whether it names this partition or, without one, any of the topic.
    pub(crate) fn has(&self, index: &Index, topic: &str, partition: Option<i32>) -> bool {
        let named = |topic| index.inferred_name(topic).unwrap_or(topic);
        named(&self.topic) == named(topic)
            && self.partition.zip(partition).is_none_or(|(own, other)| own == other)
    }
}
