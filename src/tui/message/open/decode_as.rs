//! Parses the input of the "decode as" prompt: the flags of `decode`, or a shorthand for them.

use super::open_message::OpenMessage;

use crate::message::annotate::Interpretation;
use crate::protocol::decode::{DecodeAs, Decoded};
use crate::protocol::event::Role;
use crate::protocol::schema::{ApiKey, Direction};
use crate::protocol::wire::{BufferId, Span};
use crate::text::paste::{DecodeMode, flags::DecodeFlags};
use crate::tui::{PasteRequest, Side};

/// What the input of the prompt asks for.
#[derive(Debug)]
enum Choice {
    /// Decode the message differently.
    Whole(Interpretation),
    /// Decode the bytes from an offset as this type, as a new pasted message.
    Excerpt { mode: DecodeMode, at: usize },
}

/// The initial prompt text, which describes how `message` is currently decoded.
pub(crate) fn describe_interpretation(message: &OpenMessage) -> String {
    match (message.interpretation(), &message.decoded) {
        (Interpretation::Flags(flags), _) => flags.clone(),
        (Interpretation::Structure { name, version, at }, _) => {
            format!("{name}:{version}@0x{at:x}")
        }
        (_, Some(_)) => message.name(),
        _ => String::new(),
    }
}

/// Sets the interpretation that `line` describes, or returns a new paste to decode. `side` is the
/// default direction.
pub(in crate::tui::message) fn decode_as(
    message: &mut OpenMessage,
    line: &str,
    side: Side,
) -> Result<Option<PasteRequest>, String> {
    let cursor = (message.buffer() == BufferId::FRAME).then_some(message.byte);
    let line = &with_current_version(line, message.decoded.as_ref())?;
    let choice = parse_choice(line, side, cursor, message.raw_frame())?;
    let len = message.frame_len();
    if let Choice::Whole(Interpretation::Structure { at, .. }) | Choice::Excerpt { at, .. } = choice
        && at >= len
    {
        return Err(format!("offset {at} is beyond the end of the message ({len} bytes)"));
    }
    Ok(match choice {
        Choice::Whole(interpretation) => {
            message.set_interpretation(interpretation);
            None
        }
        Choice::Excerpt { mode, at } => {
            Some(PasteRequest { mode: Some(mode), ..PasteRequest::new(excerpt(message, at)?) })
        }
    })
}

/// Completes `line` if it is only the name of the API that the message has. Any other API's version is
/// guessed, which is possible only for a response.
fn with_current_version(line: &str, decoded: Option<&Decoded>) -> Result<String, String> {
    let Some((api, decoded)) = api_named(line.trim()).zip(decoded) else {
        return Ok(line.to_owned());
    };
    match (api == decoded.api, decoded.direction) {
        (true, Direction::Request) => Ok(format!("{api} {} request", decoded.version)),
        (true, Direction::Response) => Ok(format!("{api} {} response", decoded.version)),
        (false, Direction::Request) => {
            Err(format!("the header names {}; add a version to decode it as {api}", decoded.api))
        }
        (false, Direction::Response) => Ok(line.to_owned()),
    }
}

/// The API that `name` stands for, unless a structure has that name too.
fn api_named(name: &str) -> Option<ApiKey> {
    let is_structure = DecodeFlags::structure_names().any(|it| it.eq_ignore_ascii_case(name));
    if is_structure { None } else { ApiKey::parse(name) }
}

/// The bytes from `at` as text, up to the end of the records field there or else of the frame.
fn excerpt(message: &OpenMessage, at: usize) -> Result<String, String> {
    let (tree, frame) = (&message.tree, message.raw_frame());
    let end = tree
        .nodes_in(BufferId::FRAME)
        .filter(|&id| tree.node(id).is_some_and(|node| node.role == Role::Records))
        .map(|id| tree.span(id))
        .find(|span| (span.at..span.end()).contains(&at))
        .map_or(frame.len(), |span| span.end().min(frame.len()));
    // Without what precedes them, a new paste might not recognise the secrets.
    if tree.hides_any(Span::new(BufferId::FRAME, at, end)) {
        return Err("these bytes contain secrets; show secrets first".to_owned());
    }
    let bytes = frame.get(at..end).unwrap_or_default().iter();
    let words: Vec<String> = bytes.map(|byte| format!("0x{byte:02x}")).collect();
    Ok(words.join(" "))
}

/// Parses a decimal or `0x` hexadecimal offset.
pub(crate) fn parse_offset(text: &str) -> Result<usize, String> {
    let number = match text.strip_prefix("0x") {
        Some(digits) => usize::from_str_radix(digits, 16),
        None => text.parse(),
    };
    number.map_err(|_| format!("{text}: invalid offset; expected a number such as 18 or 0x12"))
}

/// Parses `captured`, or flags or their shorthand with an optional `@OFFSET`.
fn parse_choice(
    line: &str,
    side: Side,
    cursor: Option<usize>,
    frame: &[u8],
) -> Result<Choice, String> {
    // Notes quote the flags that they suggest.
    let line = line.trim_matches(|c: char| c == '`' || c.is_whitespace());
    if line.eq_ignore_ascii_case("captured") {
        return Ok(Choice::Whole(Interpretation::Captured));
    }
    let (line, offset) = match line.split_once('@') {
        Some((line, at)) => (line.trim(), Some(parse_offset(at.trim())?)),
        None => (line, None),
    };
    let is_shorthand = !line.starts_with("--");
    let flags = if is_shorthand { expand(line, side)? } else { line.to_owned() };
    let mode = DecodeFlags::parse(&flags)
        .and_then(DecodeFlags::mode)
        .map_err(|error| error.to_string())?;
    let message = |direction, api, version| Interpretation::Message { direction, api, version };
    let interpretation = match mode {
        DecodeMode::Structure { plan, is_version_fixed: true, .. } => {
            let fits = |at: usize| frame.get(at..).is_some_and(|rest| plan.fits(rest));
            let at = match (offset, cursor) {
                (Some(at), _) => at,
                _ if !is_shorthand => 0,
                (None, Some(at)) if fits(at) || !fits(0) => at,
                (None, Some(_)) => 0,
                (None, None) => {
                    return Err(
                        "a structure can be decoded only in the frame, not in decompressed data"
                            .to_owned(),
                    );
                }
            };
            Interpretation::Structure { name: plan.name.to_owned(), version: plan.version, at }
        }
        _ if offset.is_some_and(|at| at > 0) => {
            let at = offset.unwrap_or_default();
            return Ok(Choice::Excerpt { mode, at });
        }
        DecodeMode::Request { api, version } => message(Direction::Request, api, version),
        DecodeMode::Messages(DecodeAs::Responses { api, version }) => {
            message(Direction::Response, api, version)
        }
        _ => Interpretation::Flags(flags),
    };
    Ok(Choice::Whole(interpretation))
}

/// The flags for `NAME[:VERSION]` or `API [VERSION [DIRECTION]]`.
fn expand(line: &str, side: Side) -> Result<String, String> {
    let joined = line.split(':').map(str::trim).collect::<Vec<_>>().join(":");
    let words: Vec<&str> = joined.split_whitespace().collect();
    let (api, version, direction) = match *words.as_slice() {
        [name] => {
            let flag = if api_named(name).is_some() { "--api" } else { "--as" };
            return Ok(format!("{flag} {name}"));
        }
        [api, version] => (api, version, side.name()),
        [api, version, direction @ ("request" | "response")] => (api, version, direction),
        [_, _, other] => return Err(format!("\"{other}\" is neither request nor response")),
        _ => {
            return Err("expected Metadata 12 response, RecordBatch or the like, or the flags \
                        of decode"
                .to_owned());
        }
    };
    Ok(format!("--{direction} --api {api} --version {version}"))
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    fn parse_interpretation(
        line: &str,
        side: Side,
        cursor: Option<usize>,
    ) -> Result<Interpretation, String> {
        match parse_choice(line, side, cursor, &[])? {
            Choice::Whole(interpretation) => Ok(interpretation),
            excerpt => panic!("{excerpt:?}"),
        }
    }

    #[test]
    fn parses_messages_structures_and_captured() {
        let metadata = |direction| Interpretation::Message {
            direction,
            api: ApiKey::parse("Metadata").unwrap(),
            version: 12,
        };
        let read = |line| parse_interpretation(line, Side::Response, Some(7));
        assert_eq!(read("Metadata 12"), Ok(metadata(Direction::Response)));
        assert_eq!(read("3 12 request"), Ok(metadata(Direction::Request)));
        assert_eq!(read("Metadata"), Ok(Interpretation::Flags("--api Metadata".to_owned())));
        assert_eq!(read("captured"), Ok(Interpretation::Captured));
        assert_eq!(
            read("deletetopicsrequest:6"),
            Ok(Interpretation::Structure {
                name: "DeleteTopicsRequest".to_owned(),
                version: 6,
                at: 7
            })
        );
        let structure = read("DeleteTopicsRequest:6@0x1f");
        assert_matches!(structure, Ok(Interpretation::Structure { at: 31, .. }));
        let decompressed = parse_interpretation("DeleteTopicsRequest:6", Side::Request, None);
        assert!(decompressed.unwrap_err().contains("decompressed"));
        for invalid in [
            "Metadata x",
            "Metadata 12 answer",
            "Metadata 99",
            "Meta 1",
            "DeleteTopicRequest:6",
            "DeleteTopicsRequest:99",
            "DeleteTopicsRequest:6@x",
        ] {
            assert!(read(invalid).is_err(), "{invalid}");
        }
        assert!(read("DeleteTopicRequest:6").unwrap_err().contains("DeleteTopicsRequest"));
    }
}
