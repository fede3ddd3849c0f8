//! The values that requests state for one setting.

use std::{borrow::Cow, collections::BTreeSet};

use crate::analysis::history::libraries::settings::Setting;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stated {
    /// A number. Some libraries vary a timeout or a limit by themselves.
    Range {
        min: i64,
        max: i64,
    },
    Choices(BTreeSet<Choice>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Choice {
    /// The request shows that the client has no value, such as no rack.
    Unset,
    Flag(bool),
    /// Not escaped.
    Name(Cow<'static, str>),
}

impl Choice {
    /// An empty or null string from the wire is unset.
    pub(super) fn of(name: Option<&str>) -> Choice {
        match name {
            None | Some("") => Choice::Unset,
            Some(name) => Choice::Name(name.to_owned().into()),
        }
    }
}

impl Stated {
    pub(crate) fn add(&mut self, other: Stated) {
        match (self, other) {
            (Stated::Range { min, max }, Stated::Range { min: low, max: high }) => {
                (*min, *max) = (low.min(*min), high.max(*max));
            }
            (Stated::Choices(choices), Stated::Choices(more)) => choices.extend(more),
            (Stated::Range { .. }, Stated::Choices(_))
            | (Stated::Choices(_), Stated::Range { .. }) => {}
        }
    }

    /// The numbers from which doubling leads to its lowest value, the largest first.
    pub(crate) fn halves(&self) -> impl Iterator<Item = Stated> + use<> {
        let min = if let Stated::Range { min: min @ 1.., .. } = *self { min } else { 1 };
        (1..=min.trailing_zeros()).map(move |n| Stated::Range { min: min >> n, max: min >> n })
    }

    /// Whether both have a value in common.
    pub(crate) fn overlaps(&self, other: &Stated) -> bool {
        match (self, other) {
            (Stated::Range { min, max }, Stated::Range { min: low, max: high }) => {
                min <= high && low <= max
            }
            (Stated::Choices(one), Stated::Choices(other)) => !one.is_disjoint(other),
            _ => false,
        }
    }

    /// Whether two clients with these values of `setting` are configured differently.
    pub(crate) fn differs_from(&self, other: &Stated, setting: Setting) -> bool {
        match (self, other) {
            // kafka-go derives its timeouts from a deadline, so 4998 and 4999 are one setting.
            (&Stated::Range { min, max }, &Stated::Range { min: low, max: high }) => {
                let tolerance = (max - min).max(high - low) + max.max(high) / 100;
                min.max(low) - max.min(high) > tolerance
            }
            // Each static member has its own id.
            (Stated::Choices(one), Stated::Choices(other)) if setting == Setting::InstanceId => {
                one.contains(&Choice::Unset) != other.contains(&Choice::Unset)
            }
            (one, other) => one != other,
        }
    }
}
