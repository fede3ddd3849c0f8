//! What a broker requires of the client's software name and version in ApiVersions (KIP-511).

use crate::protocol::event::{Node, Sink, Walker};
use crate::protocol::wire::Span;

impl<S: Sink> Walker<'_, S> {
    /// Checks the name or version `text`, as `ApiVersionsRequest.isValid` does.
    #[cold]
    pub(super) fn check_client_software(&mut self, node: &Node, text: &[u8], span: Span) {
        if let Some(violation) = violation(text) {
            self.reject_value(node, span, format!("{} {violation} (KIP-511)", node.name));
        }
    }
}

fn violation(text: &[u8]) -> Option<String> {
    let (Some(&first), Some(&last)) = (text.first(), text.last()) else {
        return Some("is empty, but brokers require at least one letter or digit".to_owned());
    };
    let is_allowed = |it: char| it.is_ascii_alphanumeric() || matches!(it, '.' | '-');
    if let Some(other) = String::from_utf8_lossy(text).chars().find(|&it| !is_allowed(it)) {
        return Some(format!(
            "contains {other:?}, but brokers accept only ASCII letters, digits, '.' and '-'"
        ));
    }
    let ends = [("starts", char::from(first)), ("ends", char::from(last))];
    let (verb, end) = ends.into_iter().find(|(_, end)| !end.is_ascii_alphanumeric())?;
    Some(format!("{verb} with {end:?}, but brokers require a letter or digit there"))
}
