//! Remembers what was derived from large Metadata responses, so that equal ones are decoded once.
//!
//! A client that asks for all topics gets the same body until the cluster changes. On a cluster with
//! thousands of topics, these responses can be most of a capture's bytes.

use std::collections::VecDeque;

use crate::protocol::wire::Pieces;

/// The size prefix and the correlation id, after which equal responses have the same bytes.
const BODY_AT: usize = 8;

/// A shorter response is cheap to decode, and would displace a long one.
const MIN_BYTES: usize = 4 << 10;

/// Responses differ by version and by listener, and may differ by broker.
const MAX_RESPONSES: usize = 16;

/// The limit on all remembered responses together.
const MAX_BYTES: usize = 16 << 20;

/// Whether a response of `len` bytes is neither too short nor too long.
pub(super) fn is_worth_remembering(len: usize) -> bool {
    (MIN_BYTES..=MAX_BYTES).contains(&len)
}

/// The latest distinct responses, each with its result.
pub(super) struct RepeatedMetadata<T>(VecDeque<Response<T>>);

struct Response<T> {
    version: i16,
    frame: Vec<u8>,
    result: T,
}

impl<T> Default for RepeatedMetadata<T> {
    fn default() -> Self {
        RepeatedMetadata(VecDeque::new())
    }
}

impl<T> RepeatedMetadata<T> {
    /// The result of a response that differs from `frame` at most in its correlation id.
    pub(super) fn get(&self, version: i16, frame: Pieces<'_>) -> Option<&T> {
        let mut known = self.0.iter();
        let found = known.find(|it| it.version == version && is_repeat(&it.frame, frame))?;
        Some(&found.result)
    }

    /// Remembers a response, and forgets the oldest ones beyond the limits.
    pub(super) fn insert(&mut self, version: i16, frame: Pieces<'_>, result: T) {
        let frame = Vec::from_iter(frame.slices()).concat();
        self.0.push_front(Response { version, frame, result });
        self.0.truncate(MAX_RESPONSES);
        let mut n_bytes = 0;
        self.0.retain(|response| {
            n_bytes += response.frame.len();
            n_bytes <= MAX_BYTES
        });
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }
}

fn is_repeat(known: &[u8], mut frame: Pieces<'_>) -> bool {
    if known.len() != frame.len() {
        return false;
    }
    let (Some((header, mut body)), Some(other)) =
        (known.split_first_chunk::<BODY_AT>(), frame.array::<BODY_AT>())
    else {
        return false;
    };
    header.first_chunk::<4>() == other.first_chunk()
        && frame.slices().all(|piece| body.split_off(..piece.len()) == Some(piece))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_correlation_id_may_differ() {
        let frame = Vec::from_iter(0..40);
        let mut repeated = RepeatedMetadata::default();
        repeated.insert(12, Pieces::new(&[&frame[..3], &frame[3..]]), "result");
        for changed in 0..frame.len() {
            let mut other = frame.clone();
            other[changed] ^= 1;
            for split in 0..frame.len() {
                let found = repeated.get(12, Pieces::new(&[&other[..split], &other[split..]]));
                assert_eq!(found.is_some(), (4..8).contains(&changed), "{changed} {split}");
            }
        }
        assert_eq!(repeated.get(11, Pieces::new(&[&frame])), None);
        assert_eq!(repeated.get(12, Pieces::new(&[&frame[..39]])), None);
    }

    #[test]
    fn the_oldest_responses_are_forgotten() {
        for (len, n_kept) in [(MIN_BYTES, MAX_RESPONSES), (MAX_BYTES / 2, 2)] {
            let (frame, mut repeated) = (vec![0; len], RepeatedMetadata::default());
            for version in 0..=n_kept as i16 {
                repeated.insert(version, Pieces::new(&[&frame]), ());
            }
            let is_kept = |version| repeated.get(version, Pieces::new(&[&frame])).is_some();
            assert_eq!([is_kept(0), is_kept(1)], [false, true]);
        }
    }
}
