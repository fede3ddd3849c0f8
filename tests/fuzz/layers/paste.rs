//! Fuzzes the identification, pairing and diagnosis of a paste. The input is pasted text, and what
//! follows a NUL is appended as hex, so that a mutation can change one byte of a message.

use kafscope::{DecodeOptions, Message, decode_text};

pub(super) fn run(data: &[u8]) {
    let mut pieces = data.splitn(2, |&byte| byte == 0);
    let mut text = String::from_utf8_lossy(pieces.next().unwrap_or_default()).into_owned();
    text.extend(pieces.flatten().map(|byte| format!("{byte:02x} ")));
    let Ok(paste) = decode_text(&text, &DecodeOptions::new()) else {
        return;
    };
    for message in &paste.messages {
        check(message);
        message.readings().iter().for_each(|reading| check(&reading.message));
    }
}

/// Every field and problem lies within the bytes.
fn check(message: &Message) {
    let len = message.bytes().len();
    let fields = message.fields().chain(message.recovered_fields()).map(|field| field.span());
    let problems = message.problems().into_iter().map(|problem| problem.span);
    for span in fields.chain(problems).flatten() {
        assert!(span.start <= span.end && span.end <= len, "{span:?} in {len} bytes");
    }
    assert!(message.to_json().is_object());
}
