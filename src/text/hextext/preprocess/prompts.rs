//! Blanks out the parts of a shell's prompts that could pass for data: the user and the host, such as
//! `ec2-user` or a container's id, and a whole prompt that follows output without a final line feed.

use std::borrow::Cow;

use crate::text::hextext::lex::bytes::{line_end, slice};

/// The longest host and directory of a prompt.
const MAX_PLACE_LEN: usize = 160;

pub(super) fn blank(code: &mut Cow<'_, [u8]>) {
    // Where output ends and a user name begins is known only from an earlier prompt.
    let (mut user, mut at) = (b"root".to_vec(), 0);
    while at < code.len() {
        let end = line_end(code, at);
        let start = at + usize::from(code.get(at) == Some(&b'['));
        let word = word_before_host(slice(code, start..end));
        let blanked = match word.map(|word| (word, word.strip_suffix(user.as_slice()))) {
            Some((_, Some(output))) if !output.is_empty() => start + output.len()..end,
            Some((name @ [b'a'..=b'z', ..], _)) if name.iter().all(is_in_name) => {
                user = name.to_vec();
                let is_end = |byte: &u8| b": $#".contains(byte);
                start..start + slice(code, start..end).iter().position(is_end).unwrap_or_default()
            }
            _ => at..at,
        };
        if !blanked.is_empty() {
            code.to_mut().get_mut(blanked).unwrap_or_default().fill(b' ');
        }
        at = end + 1;
    }
}

/// The word with which `line` starts, if `@host:~$` or `@host ~]#` follows it.
fn word_before_host(line: &[u8]) -> Option<&[u8]> {
    let (word, place) = line.split_at(memchr::memchr(b'@', line)?);
    let is_word = word.iter().all(|byte| byte.is_ascii_alphanumeric() || b"+/=-_.".contains(byte));
    let mark = place.iter().take(MAX_PLACE_LEN).position(|byte| b"$#".contains(byte))?;
    let is_place = matches!(slice(place, 0..mark).split(|&byte| byte == b' ').count(), 1 | 2)
        && place.get(mark + 1).is_none_or(u8::is_ascii_whitespace);
    (is_word && is_place).then_some(word)
}

fn is_in_name(byte: &u8) -> bool {
    byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_.".contains(byte)
}
