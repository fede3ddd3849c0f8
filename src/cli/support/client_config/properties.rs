//! Parses the two syntaxes of a client's configuration. Errors quote nothing from the file.

use std::collections::BTreeMap;

use super::keys::{JAVA, LIBRDKAFKA, sets_any};

/// The last value of each key, without surrounding white space.
pub(super) type Properties = BTreeMap<String, Property>;

pub(super) struct Property {
    pub(super) value: String,
    pub(super) line: usize,
}

const BLANKS: [char; 3] = [' ', '\t', '\x0c'];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Syntax {
    Java,
    Librdkafka,
}

/// A file is Java's unless it has keys of librdkafka and none of Java. Connection keys decide first.
pub(super) fn parse(bytes: &[u8]) -> Result<(Syntax, Properties), String> {
    let bytes = bytes.trim_prefix("\u{feff}".as_bytes());
    if bytes.contains(&0) {
        return Err("it is binary or UTF-16, not a properties file".to_owned());
    }
    let latin1 = String::from_iter(bytes.iter().copied().map(char::from));
    let latin1 = latin1.replace("\r\n", "\n").replace('\r', "\n");
    if !sets_any(&latin1, JAVA.connection) {
        let parsed = librdkafka(str::from_utf8(bytes).unwrap_or(&latin1));
        let is_likely = sets_any(&latin1, LIBRDKAFKA.other) && !sets_any(&latin1, JAVA.other);
        if sets_any(&latin1, LIBRDKAFKA.connection) || (is_likely && parsed.is_ok()) {
            return Ok((Syntax::Librdkafka, parsed?));
        }
    }
    Ok((Syntax::Java, java(&latin1)?))
}

/// `key=value` lines as kcat reads them. A PEM value may also span lines.
fn librdkafka(text: &str) -> Result<Properties, String> {
    let mut properties = Properties::new();
    let mut lines = (1..).zip(text.lines().map(str::trim_ascii)).peekable();
    while let Some((line, text)) = lines.next() {
        if text.is_empty() || text.starts_with('#') {
            continue;
        }
        let text = text.replace("\\:", ":").replace("\\=", "=");
        let (key, value) =
            text.split_once('=').ok_or_else(|| format!("line {line} is not key=value"))?;
        let mut value = value.trim_ascii().to_owned();
        let mut is_open = key.trim_ascii().ends_with(".pem") && is_in_pem_section(&value);
        while let Some((_, more)) =
            lines.next_if(|(_, next)| is_open || next.starts_with("-----BEGIN "))
        {
            is_open = is_in_pem_section(more) || is_open && !more.contains("-----END ");
            value.push_str(more);
        }
        properties.insert(key.trim_ascii().to_owned(), Property { value, line });
    }
    Ok(properties)
}

fn is_in_pem_section(text: &str) -> bool {
    text.rfind("-----BEGIN ") > text.rfind("-----END ")
}

/// The syntax of `java.util.Properties.load`.
fn java(text: &str) -> Result<Properties, String> {
    let mut properties = Properties::new();
    let mut lines = (1..).zip(text.lines().map(|line| line.trim_start_matches(BLANKS)));
    while let Some((line, mut part)) = lines.next() {
        if part.is_empty() || part.starts_with(['#', '!']) {
            continue;
        }
        let mut text = String::from(part);
        while (part.len() - part.trim_end_matches('\\').len()) % 2 == 1 {
            text.pop();
            part = lines.next().map_or("", |(_, next)| next);
            text.push_str(part);
        }
        let (key, value) = split_key(&text);
        let (key, value) = unescape(key)
            .zip(unescape(value))
            .ok_or_else(|| format!("line {line} has a malformed \\u escape"))?;
        // Kafka trims every value, passwords too.
        let value = value.trim_matches(|character| character <= ' ').to_owned();
        properties.insert(key, Property { value, line });
    }
    Ok(properties)
}

fn split_key(text: &str) -> (&str, &str) {
    let mut is_escaped = false;
    let end = text.find(|character| {
        let is_end = !is_escaped && (matches!(character, '=' | ':') || BLANKS.contains(&character));
        is_escaped = !is_escaped && character == '\\';
        is_end
    });
    let (key, rest) = text.split_at(end.unwrap_or(text.len()));
    let rest = rest.trim_start_matches(BLANKS);
    (key, rest.trim_prefix(['=', ':']))
}

fn unescape(text: &str) -> Option<String> {
    let (mut units, mut characters) = (Vec::new(), text.chars());
    while let Some(character) = characters.next() {
        let code = match character {
            '\\' => match characters.next()? {
                'u' => (0..4)
                    .try_fold(0, |code, _| Some(code * 16 + characters.next()?.to_digit(16)?))?,
                't' => 0x09,
                'n' => 0x0a,
                'f' => 0x0c,
                'r' => 0x0d,
                other => other.into(),
            },
            other => other.into(),
        };
        units.push(u16::try_from(code).ok()?);
    }
    Some(String::from_utf16_lossy(&units))
}
