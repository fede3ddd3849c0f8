//! What a filter needs from an exchange, as the type checker finds it.

/// The data that a filter depends on, beyond plain index fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Dependencies {
    /// It uses `body` or `embedded`, which refer to either message.
    pub(super) either_message: bool,
    /// It uses something that requires decoding a message.
    pub(super) decoded: bool,
    /// It uses a field that is final only at the end of the input.
    pub(super) provisional: bool,
    /// It uses `topics`.
    pub(super) topics: bool,
    /// It compares a timestamp.
    pub(super) time: bool,
    /// The ids of the string literals that it compares with a timestamp.
    pub(super) times_of_day: Vec<u64>,
}
