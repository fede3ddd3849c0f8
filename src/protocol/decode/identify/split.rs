//! Splits pasted bytes into messages, which may be truncated or have a missing or wrong size
//! prefix.

use std::{collections::BTreeSet, ops::Range};

use super::header::RequestHeader;
use crate::protocol::decode::{
    Coverage, DecodeAs, Framing, LayoutMatch,
    framing::{fits_exactly, request_body, size, strip_size_prefix},
    limits, request, response,
};
use crate::protocol::event::{DynSink, FieldSink, Node, Role, Scope, Value};
use crate::protocol::schema::{Catalogue, Direction};
use crate::protocol::wire::Span;

/// The position and framing of one message in the input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FrameRange {
    pub range: Range<usize>,
    pub framing: Framing<'static>,
}

/// Splits `bytes` into messages. Size prefixes are trusted if they chain exactly to the end of the
/// input; valid messages after malformed bytes are split off. Otherwise the input is one message,
/// and its content decides whether it has a size prefix. The result is empty only if `bytes` is.
pub fn split_messages(
    catalogue: &'static Catalogue,
    decode_as: DecodeAs,
    bytes: &[u8],
) -> Vec<FrameRange> {
    split(catalogue, decode_as, bytes, limits::MAX_RESYNC_ATTEMPTS)
}

/// Like [`split_messages`], resynchronising at most `n_resyncs` times.
fn split(
    catalogue: &'static Catalogue,
    decode_as: DecodeAs,
    bytes: &[u8],
    n_resyncs: usize,
) -> Vec<FrameRange> {
    if bytes.is_empty() {
        return Vec::new();
    }
    let fits = |framing| match strip_size_prefix(framing, bytes) {
        Some(content) => fits_exactly(catalogue, decode_as, content),
        None => false,
    };
    // A message that decodes exactly is accepted even if its size is wrong. An exactly correct size
    // takes precedence, because a malformed message can parse by chance with its size as the
    // correlation id.
    let is_sized = size(bytes).is_some_and(|size| {
        size >= decode_as.min_header_len() && size.checked_add(4) == Some(bytes.len())
    });
    if is_sized || fits(Framing::Sized) {
        return vec![single_frame(bytes, Framing::Sized)];
    }
    if fits(Framing::Bare) {
        return vec![single_frame(bytes, Framing::Bare)];
    }
    if let Some(frames) = split_by_size(bytes)
        .or_else(|| resynchronise(catalogue, decode_as, bytes, n_resyncs.checked_sub(1)?))
        .or_else(|| split_by_content(catalogue, decode_as, bytes))
    {
        return frames;
    }
    vec![single_frame(bytes, likelier_framing(catalogue, decode_as, bytes))]
}

/// Guesses whether a malformed message has a size prefix. The framing that decodes more bytes wins,
/// unless the size is implausibly large.
fn likelier_framing(
    catalogue: &'static Catalogue,
    decode_as: DecodeAs,
    bytes: &[u8],
) -> Framing<'static> {
    let starts = |framing| {
        strip_size_prefix(framing, bytes)
            .is_some_and(|content| plausible(catalogue, decode_as, content))
    };
    // A size that was never filled in reads as Produce version 0, but has no client id after it.
    let has_client = |at: usize| bytes.get(at..).is_some_and(|rest| has_header(catalogue, rest));
    if decode_as == DecodeAs::Requests && size(bytes) == Some(0) && has_client(4) && !has_client(0)
    {
        return Framing::Sized;
    }
    match (starts(Framing::Sized), starts(Framing::Bare)) {
        (true, false) => return Framing::Sized,
        (false, true) => return Framing::Bare,
        _ => {}
    }
    // A nearly correct size is taken as a size prefix, whatever follows.
    let actual = bytes.len().saturating_sub(4);
    if size(bytes)
        .is_some_and(|size| size >= decode_as.min_header_len() && size.abs_diff(actual) <= 4)
    {
        return Framing::Sized;
    }
    let is_credible = size(bytes)
        .is_some_and(|size| size >= decode_as.min_header_len() && size / 1_000 < bytes.len());
    if !is_credible {
        return Framing::Bare;
    }
    // A number too small to be the size is the correlation id, if only that makes the bytes a valid
    // start of the stated response.
    if let DecodeAs::Responses { api, version } = decode_as
        && size(bytes).is_some_and(|size| size < actual)
    {
        let coverage = |framing| {
            let layout = (Direction::Response, api, version);
            let matched =
                LayoutMatch::message(catalogue, layout, strip_size_prefix(framing, bytes)?);
            matched.map(|matched| matched.coverage)
        };
        if coverage(Framing::Bare) == Some(Coverage::Truncated)
            && coverage(Framing::Sized) == Some(Coverage::Malformed)
        {
            return Framing::Bare;
        }
    }
    let unread = |framing| {
        let mut n_bytes = 0;
        let mut count = |node: &Node, _: Value<'_>, span: Span| {
            n_bytes += if node.role == Role::Undecoded { span.len } else { 0 };
        };
        let sink = &mut DynSink(&mut FieldSink(Scope::OUTER, &mut count));
        match decode_as {
            DecodeAs::Requests => request(catalogue, framing, bytes, sink),
            DecodeAs::Responses { api, version } => {
                response(catalogue, framing, bytes, api, version, sink)
            }
        };
        n_bytes
    };
    if unread(Framing::Bare) < unread(Framing::Sized) { Framing::Bare } else { Framing::Sized }
}

fn single_frame(bytes: &[u8], framing: Framing<'static>) -> FrameRange {
    FrameRange { range: 0..bytes.len(), framing }
}

/// Splits by size prefixes alone, if they chain exactly to the end of the input.
fn split_by_size(bytes: &[u8]) -> Option<Vec<FrameRange>> {
    let mut found = Vec::new();
    let mut at = 0;
    while at < bytes.len() {
        let size = size(bytes.get(at..)?).filter(|&size| size >= DecodeAs::MIN_HEADER_LEN)?;
        let range = at..at.checked_add(4 + size)?;
        bytes.get(range.clone())?;
        at = range.end;
        found.push(FrameRange { range, framing: Framing::Sized });
    }
    (found.len() > 1).then_some(found)
}

/// Splits at the first valid message from which size prefixes chain exactly to the end of the
/// input. The bytes before it are split separately.
fn resynchronise(
    catalogue: &'static Catalogue,
    decode_as: DecodeAs,
    bytes: &[u8],
    n_resyncs: usize,
) -> Option<Vec<FrameRange>> {
    /// Four bytes before a frame are a second size prefix, which the diagnosis reports.
    const FRAMED_TWICE_AT: usize = 4;
    let frame_end = |at: usize| {
        let size = size(bytes.get(at..)?).filter(|&size| size >= decode_as.min_header_len())?;
        at.checked_add(4 + size).filter(|&end| end <= bytes.len())
    };
    // The offsets from which the sizes chain to the end, found backwards in one pass.
    let mut starts = BTreeSet::from([bytes.len()]);
    for at in (1..bytes.len()).rev() {
        if frame_end(at).is_some_and(|end| starts.contains(&end)) {
            starts.insert(at);
        }
    }
    let is_valid = |at: usize| {
        let content = frame_end(at).and_then(|end| bytes.get(at + 4..end));
        content.is_some_and(|content| fits_exactly(catalogue, decode_as, content))
    };
    let mut at = starts
        .into_iter()
        .take(limits::MAX_RESYNC_ATTEMPTS)
        .find(|&at| at != FRAMED_TWICE_AT && is_valid(at))?;
    let mut frames = split(catalogue, decode_as, bytes.get(..at)?, n_resyncs);
    while let Some(end) = frame_end(at) {
        frames.push(FrameRange { range: at..end, framing: Framing::Sized });
        at = end;
    }
    Some(frames)
}

/// Splits consecutive plausible messages, the last of which may be truncated. Unrecognised bytes
/// after a valid message are attached to that message.
fn split_by_content(
    catalogue: &'static Catalogue,
    decode_as: DecodeAs,
    bytes: &[u8],
) -> Option<Vec<FrameRange>> {
    let mut frames: Vec<FrameRange> = Vec::new();
    let mut at = 0;
    while at < bytes.len() {
        let rest = bytes.get(at..)?;
        let content = strip_size_prefix(Framing::Sized, rest)
            .filter(|content| plausible(catalogue, decode_as, content));
        let size = size(rest).filter(|&size| size >= decode_as.min_header_len());
        let end = match (content, size) {
            (Some(content), Some(size)) if size <= content.len() => at + 4 + size,
            (Some(_), Some(_)) if last_is_valid(catalogue, decode_as, bytes, &frames) => {
                bytes.len()
            }
            _ if last_is_valid(catalogue, decode_as, bytes, &frames) => {
                frames.last_mut()?.range.end = bytes.len();
                break;
            }
            _ => return None,
        };
        frames.push(FrameRange { range: at..end, framing: Framing::Sized });
        at = end;
    }
    Some(frames)
}

/// Whether the last frame so far is a valid message, which makes its size prefix credible.
fn last_is_valid(
    catalogue: &'static Catalogue,
    decode_as: DecodeAs,
    bytes: &[u8],
    frames: &[FrameRange],
) -> bool {
    frames
        .last()
        .and_then(|frame_range| bytes.get(frame_range.range.clone()))
        .and_then(|frame| strip_size_prefix(Framing::Sized, frame))
        .is_some_and(|content| fits_exactly(catalogue, decode_as, content))
}

/// Whether the unframed `content` starts like a message of the given kind.
fn plausible(catalogue: &'static Catalogue, decode_as: DecodeAs, content: &[u8]) -> bool {
    match decode_as {
        DecodeAs::Requests => {
            request_body(catalogue, content).is_some() || has_header(catalogue, content)
        }
        DecodeAs::Responses { .. } => content.len() >= 4,
    }
}

/// Whether `content` starts with an API key and a client id that are unlikely to be chance.
fn has_header(catalogue: &Catalogue, content: &[u8]) -> bool {
    RequestHeader::read(catalogue, content).is_some_and(|header| {
        header.is_complete() || header.is_distinctive() && header.client_id.is_some()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::encode::{request_frame, smallest};
    use crate::protocol::schema::{ApiKey, Direction};

    fn frame(api: ApiKey, version: i16) -> Vec<u8> {
        let catalogue = Catalogue::current();
        let plan = catalogue.api_plan(api, Direction::Request, version).unwrap();
        request_frame(catalogue, api, version, 7, Some("c"), &smallest(plan))
    }

    fn framings(bytes: &[u8]) -> Vec<(Range<usize>, Framing<'static>)> {
        split_messages(Catalogue::current(), DecodeAs::Requests, bytes)
            .into_iter()
            .map(|frame_range| (frame_range.range, frame_range.framing))
            .collect()
    }

    #[test]
    fn detects_framing_of_every_minimal_request() {
        for api in ApiKey::all() {
            let definition = Catalogue::current().api(api, Direction::Request).unwrap();
            for version in definition.ever.iter() {
                let bytes = frame(api, version);
                assert_eq!(framings(&bytes), [(0..bytes.len(), Framing::Sized)]);
                let bare = &bytes[4..];
                assert_eq!(framings(bare), [(0..bare.len(), Framing::Bare)], "{api} {version}");
            }
        }
    }

    #[test]
    fn splits_messages_by_size_prefix() {
        let first = frame(ApiKey::API_VERSIONS, 3);
        let second = frame(ApiKey::FETCH, 4);
        let both = [first.clone(), second].concat();
        let truncated = &both[..both.len() - 3];
        for bytes in [&both, truncated] {
            assert_eq!(
                framings(bytes),
                [(0..first.len(), Framing::Sized), (first.len()..bytes.len(), Framing::Sized)]
            );
        }
    }

    #[test]
    fn splits_unknown_messages_if_sizes_chain_exactly() {
        let known = frame(ApiKey::API_VERSIONS, 3);
        let mut unknown_version = frame(ApiKey(3), 1);
        unknown_version[7] = 99;
        let mut unknown_api = frame(ApiKey(3), 1);
        unknown_api[4..6].copy_from_slice(&[3, 231]);
        let no_request = b"\0\0\0\x08\0\0\0\x07\0\x23\x01\0".to_vec();
        for other in [unknown_version, unknown_api, no_request] {
            for frames in
                [[&known, &other, &known], [&known, &known, &other], [&other, &known, &other]]
            {
                let mut at = 0;
                let expected = frames.map(|frame| {
                    at += frame.len();
                    (at - frame.len()..at, Framing::Sized)
                });
                let bytes = frames.map(Vec::as_slice).concat();
                assert_eq!(framings(&bytes), expected, "{other:?}");
                // With one extra byte, the sizes no longer chain to the end.
                let longer = [bytes.as_slice(), &[0]].concat();
                assert_ne!(framings(&longer), expected, "{other:?}");
            }
        }
    }

    #[test]
    fn recognises_a_wrong_size_prefix() {
        let mut bytes = frame(ApiKey::API_VERSIONS, 3);
        bytes[3] -= 9;
        assert_eq!(framings(&bytes), [(0..bytes.len(), Framing::Sized)]);
    }
}
