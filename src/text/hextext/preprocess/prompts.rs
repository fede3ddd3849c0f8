//! Blanks out the parts of a shell's prompts that could pass for data: the user and the host, such as
//! `ec2-user` or a container's id. A prompt that follows output without a final line feed gets its own line.
//!
//! Invariant: text within quotes or between escapes is never changed. A record can hold a prompt.

use std::{borrow::Cow, cell::LazyCell, ops::Range};

use crate::text::hextext::lex::{
    bytes::{line_end, slice},
    scan::{ScanMode, has_byte_escape, scan},
};

/// The longest host and directory of a prompt.
const MAX_PLACE_LEN: usize = 160;

struct Prompt {
    user_and_host: Range<usize>,
    follows_output: bool,
}

pub(super) fn blank(code: &mut Cow<'_, [u8]>) {
    for prompt in find(code) {
        if let Some([first, rest @ ..]) = code.to_mut().get_mut(prompt.user_and_host) {
            *first = if prompt.follows_output { b'\n' } else { b' ' };
            rest.fill(b' ');
        }
    }
}

fn find(code: &[u8]) -> Vec<Prompt> {
    let strings = LazyCell::new(|| scan(code, &[], ScanMode::CommentsAsText).strings);
    let is_quoted = |at: usize| {
        let n_before = strings.partition_point(|string| string.body.end <= at);
        strings.get(n_before).is_some_and(|string| string.closed && string.body.contains(&at))
    };
    // Where output ends and a user name begins is known only from an earlier prompt.
    let (mut user, mut at) = (&b"root"[..], 0);
    let mut prompts = Vec::new();
    while at < code.len() {
        let end = line_end(code, at);
        if let Some((before, host_len)) = split_prompt(slice(code, at..end))
            && !is_between_escapes(before, slice(code, at + before.len()..end))
            && !is_quoted(at + before.len())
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
            } else if let Some(output) = output {
                let start = at + output.len();
                prompts.push(Prompt { user_and_host: start..host_end, follows_output: true });
            }
        }
        at = end + 1;
    }
    prompts
}

/// Whether escapes go on after something like a prompt, other than in a command's quoted argument.
fn is_between_escapes(before: &[u8], after: &[u8]) -> bool {
    let unquoted = after.split(|byte| b"'\"".contains(byte)).next().unwrap_or_default();
    has_byte_escape(before) && has_byte_escape(unquoted)
}

/// The text before `@host:~$` or `@host ~]#`, and the length of the host.
fn split_prompt(line: &[u8]) -> Option<(&[u8], usize)> {
    let (before, place) = line.split_at(memchr::memchr(b'@', line)?);
    let mark = place.iter().take(MAX_PLACE_LEN).position(|byte| b"$#".contains(byte))?;
    let is_place = matches!(slice(place, 0..mark).split(|&byte| byte == b' ').count(), 1 | 2)
        && place.get(mark + 1).is_none_or(u8::is_ascii_whitespace);
    let host = place.iter().skip(1).take_while(|byte| is_in_name(byte.to_ascii_lowercase()));
    is_place.then_some((before, host.count()))
}

/// Whether `text` is a user name, with the bracket that may open a prompt.
fn is_user(text: &[u8]) -> bool {
    let name = text.strip_prefix(b"[").unwrap_or(text);
    name.first().is_some_and(u8::is_ascii_lowercase) && name.iter().copied().all(is_in_name)
}

fn is_in_name(byte: u8) -> bool {
    byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_.".contains(&byte)
}
