//! The text of hints: how an item was identified, and what else its bytes could be.

use crate::{
    decode::{Candidate, Decoded, Framing, StructureCandidate, response_candidates},
    schema::{ApiKey, Catalogue},
    wire::{BufferId, Cursor},
};

/// Maximum number of candidate types named in one hint.
const MAX_SUGGESTIONS: usize = 6;

pub(super) fn matched_response(api: ApiKey) -> String {
    format!("decoded as the response to the earlier {api} request with the same correlation id")
}

/// Reports that the bytes were decoded as the first of `candidates`.
pub(super) fn guessed_response(candidates: &[Candidate]) -> Option<String> {
    let (best, others) = candidates.split_first()?;
    let mut hint = format!(
        "not a request; decoded as a response to {} version {}, which matches exactly ({})",
        best.api,
        best.version,
        response_flags(best)
    );
    if let Some(next) = others.first() {
        let names = response_list(others);
        hint += &format!("; the bytes also match {names} ({})", response_flags(next));
    }
    Some(hint)
}

/// Reports that the bytes were decoded as the structure `best`.
pub(super) fn guessed_structure(
    best: &StructureCandidate,
    others: &[StructureCandidate],
) -> String {
    let mut hint = format!(
        "not a message; decoded as {}, which matches exactly (--as {})",
        best.what, best.spec
    );
    if !others.is_empty() {
        hint += &format!("; the bytes also match {}", structure_list(others));
    }
    hint
}

pub(super) fn empty_frame(structures: &[StructureCandidate]) -> String {
    let mut hint = "these bytes are a frame size of 0 with no message after it".to_owned();
    if !structures.is_empty() {
        hint += &format!("; they also match {}", structure_list(structures));
    }
    hint
}

pub(super) fn other_protocol(name: &str) -> String {
    format!("these bytes look like {name}, not a Kafka request")
}

/// Suggests other types for bytes that failed to decode as a request.
pub(super) fn other_types(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
    header: &Decoded,
    structures: &[StructureCandidate],
) -> Option<String> {
    if !structures.is_empty() {
        let names = structure_list(structures);
        return Some(format!(
            "these bytes are not a message, but they exactly match {names}"
        ));
    }
    // Without a size prefix there is too little evidence for a response, and a readable client id
    // is strong evidence for a request, even of an unknown API.
    let has_client_id = header.client_id.as_deref().is_some_and(is_readable);
    if !matches!(framing, Framing::Bare) && !has_client_id {
        let candidates = response_candidates(catalogue, framing, bytes);
        if let Some(best) = candidates.first() {
            return Some(format!(
                "these bytes are not a valid {} request, but they exactly match a response to \
                 {}; decode them with {}",
                header.api,
                response_list(&candidates),
                response_flags(best)
            ));
        }
    }
    let numbers = as_numbers(bytes);
    (!numbers.is_empty()).then(|| format!("as a number these bytes are {}", numbers.join(" or ")))
}

/// Whether `text` is printable and too long to be so by chance.
fn is_readable(text: &str) -> bool {
    text.len() > 2 && text.chars().all(|c| c.is_ascii_graphic())
}

/// Describes `bytes` in every integer encoding that consumes them exactly.
fn as_numbers(bytes: &[u8]) -> Vec<String> {
    let mut numbers = Vec::new();
    if let Ok(bytes) = bytes.try_into() {
        numbers.push(format!("int16 {}", i16::from_be_bytes(bytes)));
    }
    if let Ok(bytes) = bytes.try_into() {
        numbers.push(format!("int32 {}", i32::from_be_bytes(bytes)));
    }
    if let Ok(bytes) = bytes.try_into() {
        numbers.push(format!("int64 {}", i64::from_be_bytes(bytes)));
    }
    let mut unsigned = Cursor::new(bytes, BufferId::FRAME);
    if let Ok(number) = unsigned.uvarint()
        && unsigned.left() == 0
    {
        numbers.push(format!("unsigned varint {number}"));
    }
    let mut signed = Cursor::new(bytes, BufferId::FRAME);
    if let Ok(number) = signed.varlong()
        && signed.left() == 0
    {
        numbers.push(format!("varlong (zigzag) {number}"));
    }
    numbers
}

/// The `decode` flags that select `candidate`.
fn response_flags(candidate: &Candidate) -> String {
    let Candidate { api, version, .. } = candidate;
    format!("--response --api {api} --version {version}")
}

fn response_list(candidates: &[Candidate]) -> String {
    list(candidates, |found| {
        format!("{} {}", found.api, found.version)
    })
}

fn structure_list(candidates: &[StructureCandidate]) -> String {
    list(candidates, |found| {
        format!("{} (--as {})", found.what, found.spec)
    })
}

/// Joins the first [`MAX_SUGGESTIONS`] candidates with "or" and counts the rest.
fn list<T>(candidates: &[T], name: impl Fn(&T) -> String) -> String {
    let names: Vec<String> = candidates.iter().take(MAX_SUGGESTIONS).map(name).collect();
    match candidates.len() - names.len() {
        0 => names.join(" or "),
        more => format!("{} and {more} more", names.join(" or ")),
    }
}
