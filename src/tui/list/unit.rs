//! What a row of the list stands for, and the words for it.

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Unit {
    #[default]
    Exchange,
    /// A batch of a log segment.
    Batch,
}

impl Unit {
    pub(crate) fn singular(self) -> &'static str {
        match self {
            Unit::Exchange => "exchange",
            Unit::Batch => "batch",
        }
    }

    pub(crate) fn plural(self) -> &'static str {
        match self {
            Unit::Exchange => "exchanges",
            Unit::Batch => "batches",
        }
    }

    /// What contains all of them.
    pub(crate) fn container(self) -> &'static str {
        match self {
            Unit::Exchange => "capture",
            Unit::Batch => "log",
        }
    }
}
