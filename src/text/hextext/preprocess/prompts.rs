//! Blanks out the parts of a shell's prompts that could pass for data: the user and the host, such as
//! `ec2-user` or a container's id. A prompt that follows output without a final line feed gets its own line.

use std::borrow::Cow;

use crate::text::hextext::lex::bytes::{line_end, slice};

/// The longest host and directory of a prompt.
const MAX_PLACE_LEN: usize = 160;

pub(super) fn blank(code: &mut Cow<'_, [u8]>) {
    // Where output ends and a user name begins is known only from an earlier prompt.
    let (mut user, mut at) = (b"root".to_vec(), 0);
    while at < code.len() {
        let end = line_end(code, at);
        if let Some((before, host_len)) = split_prompt(slice(code, at..end)) {
            let host_end = at + before.len() + 1 + host_len;
            let output = before.strip_suffix(user.as_slice()).filter(|output| !output.is_empty());
            // `nonroot` and `dbroot` are users, but `ab12root` is hex before `root`.
            let is_hex =
                |output: &[u8]| output.len() > 2 && output.iter().all(u8::is_ascii_hexdigit);
            if is_user(before) && !output.is_some_and(is_hex) {
                user = before.to_vec();
                let start = at + usize::from(user.starts_with(b"["));
                code.to_mut().get_mut(start..host_end).unwrap_or_default().fill(b' ');
            } else if let Some(start) = output.map(|output| at + output.len())
                && let Some([first, rest @ ..]) = code.to_mut().get_mut(start..host_end)
            {
                *first = b'\n';
                rest.fill(b' ');
            }
        }
        at = end + 1;
    }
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
