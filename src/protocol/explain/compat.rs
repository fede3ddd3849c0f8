//! Names from release 0.1.0 that have since been moved or renamed.

pub use super::ClusterFact as Fact;
pub use super::ClusterLookup as Known;
pub use super::FactCollector as Listener;
pub use super::FieldContext as Field;
pub use super::FieldValue as Seen;
pub use super::may_delay_response as holds_back;

impl super::Cluster {
    #[deprecated(note = "renamed to `would_learn`")]
    #[doc(hidden)]
    pub fn lacks(&self, fact: super::ClusterFact<'_>) -> bool {
        self.would_learn(fact)
    }
}

impl super::ErrorCode {
    #[deprecated(note = "renamed to `not_found_message`")]
    #[doc(hidden)]
    pub fn unknown(text: &str) -> String {
        Self::not_found_message(text)
    }
}
