//! Parses the input of the "decode as" prompt.

use super::open_message::OpenMessage;
use crate::{
    annotate::Interpretation,
    schema::{ApiKey, Catalogue, Direction, nearest},
    tui::Side,
    wire::BufferId,
};

/// The initial prompt text, which describes how `message` is currently decoded.
pub(crate) fn describe_interpretation(message: &OpenMessage) -> String {
    match (message.interpretation(), &message.decoded) {
        (Interpretation::Structure { name, version, at }, _) => {
            format!("{name}:{version}@0x{at:x}")
        }
        (_, Some(_)) => message.name(),
        _ => String::new(),
    }
}

/// Sets the interpretation that `line` describes. `side` is the default direction.
pub(super) fn decode_as(message: &mut OpenMessage, line: &str, side: Side) -> Result<(), String> {
    let cursor = (message.buffer() == BufferId::FRAME).then_some(message.byte);
    let interpretation = parse_interpretation(line, side, cursor)?;
    let len = message.frame().len();
    if let Interpretation::Structure { at, .. } = interpretation
        && at >= len
    {
        return Err(format!(
            "offset {at} is beyond the end of the message ({len} bytes)"
        ));
    }
    message.set_interpretation(interpretation);
    Ok(())
}

/// Parses a decimal or `0x` hexadecimal offset.
pub(crate) fn parse_offset(text: &str) -> Result<usize, String> {
    let number = match text.strip_prefix("0x") {
        Some(digits) => usize::from_str_radix(digits, 16),
        None => text.parse(),
    };
    number.map_err(|_| format!("{text}: invalid offset; expected a number such as 18 or 0x12"))
}

/// Parses `Metadata 12`, `metadata 12 response`, `3 12`, `captured`, `DeleteTopicsRequest:6` (a
/// structure at the cursor) or `DeleteTopicsRequest:6@0x1f` (a structure at that offset).
fn parse_interpretation(
    line: &str,
    side: Side,
    cursor: Option<usize>,
) -> Result<Interpretation, String> {
    let catalogue = Catalogue::current();
    let number = |text: &str| {
        text.parse::<i16>()
            .map_err(|_| format!("\"{text}\" is not a valid version"))
    };
    if line.eq_ignore_ascii_case("captured") {
        return Ok(Interpretation::Captured);
    }
    if let Some((name, version)) = line.split_once(':') {
        let (version, at) = match version.split_once('@') {
            Some((version, at)) => (version, parse_offset(at.trim())?),
            None => (
                version,
                cursor.ok_or(
                    "a structure can be decoded only in the frame, not in decompressed data",
                )?,
            ),
        };
        let version = number(version.trim())?;
        let name = name.trim();
        let known = catalogue
            .names()
            .find(|known| known.eq_ignore_ascii_case(name))
            .ok_or_else(|| match nearest(name, catalogue.names()) {
                Some(near) => format!("unknown structure {name}; did you mean {near}?"),
                None => format!("unknown structure {name}"),
            })?;
        return match catalogue.plan(known, version) {
            Some(_) => Ok(Interpretation::Structure {
                name: known.to_owned(),
                version,
                at,
            }),
            None => Err(format!("{known} has no version {version}")),
        };
    }
    let words: Vec<&str> = line.split_whitespace().collect();
    let (name, version, direction) = match words.as_slice() {
        [name, version] => (name, version, None),
        [name, version, direction] => (name, version, Some(*direction)),
        _ => return Err("expected an API and a version, as in Metadata 12 response".to_owned()),
    };
    let direction = match (direction, side) {
        (Some("request"), _) | (None, Side::Request) => Direction::Request,
        (Some("response"), _) | (None, Side::Response) => Direction::Response,
        (Some(other), _) => {
            return Err(format!("\"{other}\" is neither request nor response"));
        }
    };
    let api = ApiKey::parse(name).ok_or_else(|| format!("unknown API {name}"))?;
    let version = number(version)?;
    match catalogue.api_plan(api, direction, version) {
        Some(_) => Ok(Interpretation::Message {
            direction,
            api,
            version,
        }),
        None => Err(format!("{api} has no version {version}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
        assert!(matches!(
            structure,
            Ok(Interpretation::Structure { at: 31, .. })
        ));
        let decompressed = parse_interpretation("DeleteTopicsRequest:6", Side::Request, None);
        assert!(decompressed.unwrap_err().contains("decompressed"));
        for invalid in [
            "Metadata",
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
        assert!(
            read("DeleteTopicRequest:6")
                .unwrap_err()
                .contains("DeleteTopicsRequest")
        );
    }
}
