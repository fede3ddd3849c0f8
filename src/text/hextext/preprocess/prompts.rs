//! Blanks out the parts of a shell's prompts that could pass for data: the user and the host, such as
//! `ec2-user` or a container's id. A prompt that follows output without a final line feed gets its own line.
//!
//! A record can hold a prompt too, so the result is only one more interpretation of the paste.

use std::ops::Range;

use crate::text::hextext::{
    lex::bytes::{line_end, slice},
    normalise::NormalisedText,
    outcome::LineColumn,
};

/// Ends a line for the parsers, but not for positions.
const LINE_SEPARATOR: char = '\u{2028}';

/// The longest user, and the longest host and directory, of a prompt.
const MAX_PLACE_LEN: usize = 160;

/// A paste without the users and hosts of its prompts. All other text keeps its line and column.
pub(crate) struct WithoutPrompts {
    pub(crate) text: String,
    /// The places of the blanked characters, in order.
    pub(crate) blanked: Vec<LineColumn>,
}

struct Prompt {
    user_and_host: Range<usize>,
    follows_output: bool,
}

impl WithoutPrompts {
    /// Returns `None` if `input` has no prompt.
    pub(crate) fn of(input: &[u8]) -> Option<WithoutPrompts> {
        memchr::memchr(b'@', input)?;
        let pasted = NormalisedText::new(input).ok()?;
        let (source, mut locator) = (pasted.source(), pasted.locator());
        let (mut text, mut blanked, mut from) = (String::new(), Vec::new(), 0);
        for prompt in find(pasted.bytes()) {
            let mut blank = if prompt.follows_output { LINE_SEPARATOR } else { ' ' };
            for offset in prompt.user_and_host {
                let at = source.floor_char_boundary(locator.source_offset(offset));
                text.push_str(source.get(from..at).unwrap_or_default());
                text.push(std::mem::replace(&mut blank, ' '));
                blanked.push(locator.position(offset));
                from = source.ceil_char_boundary(at + 1);
            }
        }
        if blanked.is_empty() {
            return None;
        }
        text.push_str(source.get(from..).unwrap_or_default());
        Some(WithoutPrompts { text, blanked })
    }
}

fn find(code: &[u8]) -> Vec<Prompt> {
    // Where output ends and a user name begins is known only from an earlier prompt.
    let (mut user, mut at) = (&b"root"[..], 0);
    let mut prompts = Vec::new();
    while at < code.len() {
        let end = line_end(code, at);
        let line = slice(code, at..end);
        // Output may have an `@` of its own, such as the `^@` of `cat -v`.
        for (before, host_len) in
            memchr::memchr_iter(b'@', line).filter_map(|idx| split_prompt(line, idx))
        {
            let host_end = at + before.len() + 1 + host_len;
            let output = before.strip_suffix(user).filter(|output| !output.is_empty());
            // `nonroot` and `dbroot` are users, but `ab12root` is hex before `root`.
            let is_hex =
                |output: &[u8]| output.len() > 2 && output.iter().all(u8::is_ascii_hexdigit);
            if is_user(before) && !output.is_some_and(is_hex) {
                user = before;
                let start = at + usize::from(user.starts_with(b"["));
                prompts.push(Prompt { user_and_host: start..host_end, follows_output: false });
                break;
            }
            if let Some(output) = output {
                let start = at + output.len();
                prompts.push(Prompt { user_and_host: start..host_end, follows_output: true });
                break;
            }
        }
        at = end + 1;
    }
    prompts
}

/// The text before `@host:~$` or `@host ~]#` at `idx`, and the length of the host.
fn split_prompt(line: &[u8], idx: usize) -> Option<(&[u8], usize)> {
    let (before, place) = line.split_at(idx);
    let mark = place.iter().take(MAX_PLACE_LEN).position(|byte| b"$#".contains(byte))?;
    let is_place = matches!(slice(place, 0..mark).split(|&byte| byte == b' ').count(), 1 | 2)
        && place.get(mark + 1).is_none_or(u8::is_ascii_whitespace);
    let host = place.iter().skip(1).take_while(|byte| is_in_name(byte.to_ascii_lowercase()));
    is_place.then_some((before, host.count()))
}

/// Whether `text` is a user name, with the bracket that may open a prompt.
fn is_user(text: &[u8]) -> bool {
    let name = text.trim_prefix(b"[");
    name.len() <= MAX_PLACE_LEN
        && name.first().is_some_and(u8::is_ascii_lowercase)
        && name.iter().copied().all(is_in_name)
}

fn is_in_name(byte: u8) -> bool {
    byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_.".contains(&byte)
}
