//! Where and when the capture was blind.

use super::History;

pub(crate) struct Blind;

impl Blind {
    pub(super) fn of(_: &History<'_>) -> Blind {
        Blind
    }
}

/// Traffic that a conclusion assumes did not occur.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Absence {
    pub(crate) period: std::ops::Range<i64>,
    /// The host that would have sent or received it; `None` for any.
    pub(crate) client: Option<std::net::IpAddr>,
    /// Its peer; `None` for any.
    pub(crate) server: Option<crate::source::session::Endpoint>,
}
