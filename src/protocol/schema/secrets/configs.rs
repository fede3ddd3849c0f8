//! Finds secret configs in bytes whose fields cannot be located. It reads only the runs of text,
//! because any length or count may be wrong.

use std::ops::Range;

use super::{config_values, is_credential_config, is_in_name, is_public_config};

/// The most bytes between a config's name and its value: a length that was written as an int64.
const MAX_PREFIX_LEN: usize = 8;

/// From this length on, a compact length prefix is printable, so a name and its value are one run.
const MIN_JOINED_LEN: usize = b' ' as usize;

/// The offset of the first config that is named like a credential.
pub(crate) fn first_credential(bytes: &[u8]) -> Option<usize> {
    runs(bytes).find(Run::is_credential).map(|run| run.range.start)
}

/// The offset of the first config of a response that may be secret. Its name or its `IsSensitive`
/// flag may be the malformed part, so either is enough.
pub(crate) fn first_sensitive(bytes: &[u8]) -> Option<usize> {
    let is_sensitive = |run: &Run<'_>| {
        run.is_credential()
            || run.is_flagged()
            || run.is_dotted() && !run.is_public() && run.has_value()
    };
    runs(bytes).find(is_sensitive).map(|run| run.range.start)
}

/// Whether bytes of an uncertain type hold a config that Kafka defines, or a credential with its
/// value.
pub(crate) fn has_configs(bytes: &[u8]) -> bool {
    runs(bytes)
        .any(|run| run.is_dotted() && (run.is_public() || run.is_credential() && run.has_value()))
}

/// Whether bytes hold the compact name of a config that Kafka defines, even if a long value joins it.
pub(crate) fn has_public_name(bytes: &[u8]) -> bool {
    runs(bytes).any(|run| run.is_dotted() && run.after_public_name().is_some())
}

/// The credentials in any text that may be the value of a config.
pub(crate) fn in_values(bytes: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let is_harmless =
        |run: &Run<'_>| run.after_own_length().is_some_and(config_values::is_harmless);
    // With the length of its value, a name could read as `name@value` or `name=value`.
    let values = runs(bytes).map(|run| run.after_public_name().unwrap_or(run));
    values.filter(move |run| !is_harmless(run)).flat_map(|run| {
        // A length can also make a value look harmless, as `/` makes it a path.
        [Some(run.text()), run.after_own_length()].into_iter().flatten().flat_map(move |text| {
            let (ranges, at) = (config_values::secret_ranges(text), run.range.end - text.len());
            ranges.into_iter().map(move |range| at + range.start..at + range.end)
        })
    })
}

fn runs(bytes: &[u8]) -> impl Iterator<Item = Run<'_>> {
    std::iter::successors(Run::find(bytes, 0), |run| Run::find(bytes, run.range.end))
}

/// Consecutive bytes of text. The first may be a length prefix that happens to be printable.
struct Run<'a> {
    bytes: &'a [u8],
    range: Range<usize>,
}

impl<'a> Run<'a> {
    fn find(bytes: &'a [u8], from: usize) -> Option<Run<'a>> {
        let is_text = |byte: &u8| (b' '..0xff).contains(byte);
        let start = from + bytes.get(from..)?.iter().position(is_text)?;
        let len = bytes.get(start..)?.iter().take_while(|byte| is_text(byte)).count();
        Some(Run { bytes, range: start..start + len })
    }

    fn text(&self) -> &'a [u8] {
        self.bytes.get(self.range.clone()).unwrap_or_default()
    }

    /// The rest of the text, if its first byte is the low byte of its length in either of Kafka's forms.
    fn after_own_length(&self) -> Option<&'a [u8]> {
        let (&first, rest) = self.text().split_first()?;
        [rest.len(), rest.len() + 1].iter().any(|&len| len as u8 == first).then_some(rest)
    }

    fn is_public(&self) -> bool {
        is_public_config(self.text()) || self.text().get(1..).is_some_and(is_public_config)
    }

    /// The rest of the text, if a compact string at its start is a name that Kafka defines.
    fn after_public_name(&self) -> Option<Run<'a>> {
        let rest_after = |at: usize| {
            let end = at + usize::from(*self.bytes.get(at)?);
            let rest = Run { bytes: self.bytes, range: end.min(self.range.end)..self.range.end };
            is_public_config(self.bytes.get(at + 1..end)?).then_some(rest)
        };
        [self.range.start.saturating_sub(1), self.range.start].into_iter().find_map(rest_after)
    }

    fn is_credential(&self) -> bool {
        is_credential_config(self.text()) && !self.is_public()
    }

    /// Whether the first word has a dot before a letter, as config names do.
    fn is_dotted(&self) -> bool {
        let text = self.text().get(1..).unwrap_or_default();
        let word = text.split(|byte| !is_in_name(byte)).next().unwrap_or_default();
        word.windows(2).any(|pair| matches!(pair, [b'.', b'a'..=b'z']))
    }

    fn has_value(&self) -> bool {
        self.range.len() >= MIN_JOINED_LEN || self.value().is_some()
    }

    /// The text that directly follows, unless it is the name of the next config.
    fn value(&self) -> Option<Run<'a>> {
        Run::find(self.bytes, self.range.end)
            .filter(|next| next.range.start - self.range.end <= MAX_PREFIX_LEN && !next.is_public())
    }

    /// Whether this is a name whose value precedes ReadOnly, ConfigSource and a true IsSensitive.
    fn is_flagged(&self) -> bool {
        let precedes_flags = |run: &Run<'_>| {
            matches!(self.bytes.get(run.range.end..), Some([0 | 1, ..b' ' | 0xff, 1, ..]))
        };
        let may_include_value = self.is_dotted() || self.range.len() >= MIN_JOINED_LEN;
        // Two topics have more between them than a length: an error code, a message and a count.
        let is_value = |next: &Run<'_>| {
            let between = self.bytes.get(self.range.end..next.range.start).unwrap_or_default();
            let n_numbers = between.split(|&byte| byte == 0).filter(|it| !it.is_empty()).count();
            self.is_dotted() || self.range.len() > 1 && n_numbers <= 1
        };
        may_include_value && !self.is_public() && precedes_flags(self)
            || self.value().is_some_and(|next| is_value(&next) && precedes_flags(&next))
    }
}
