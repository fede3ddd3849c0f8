//! Kafka's fixed texts for a refused login or config change. They quote nothing, so they are never
//! masked. A mask in one would even tell that the password has the same word.

use std::ops::Range;

use memchr::memmem;

const TEXTS: [&str; 20] = [
    "Authentication failed",
    "Authentication failed: Invalid username or password",
    "Authentication failed: credentials for user could not be verified",
    "Authentication failed: username not specified",
    "Authentication failed: password not specified",
    "Authentication failed: Client requested an authorization id that is different from username",
    "Authentication failed due to invalid credentials with SASL mechanism ",
    "Authentication failed during authentication due to invalid credentials with SASL mechanism ",
    "Authentication failed during re-authentication due to invalid credentials with SASL mechanism ",
    r#"{"status":"invalid_token"}"#,
    "Authorization failed.",
    "Cluster authorization failed.",
    "Group authorization failed.",
    "Topic authorization failed.",
    "JAAS config entry not terminated by semi-colon",
    "Login module control flag is not available in the JAAS config",
    "Login module control flag not specified in JAAS config",
    "Login module not specified in JAAS config",
    "Value not specified for key 'password' in JAAS config",
    "Value not specified for key 'username' in JAAS config",
];

/// The end of a text that the name of a mechanism follows.
const BEFORE_MECHANISM: &str = "mechanism ";

/// The fixed texts in `bytes`. The ranges may overlap.
pub(crate) fn ranges(bytes: &[u8]) -> impl Iterator<Item = Range<usize>> {
    TEXTS.into_iter().flat_map(move |text| {
        memmem::find_iter(bytes, text).map(move |at| {
            let mut end = at + text.len();
            if text.ends_with(BEFORE_MECHANISM) {
                end += bytes.iter().skip(end).take_while(|byte| is_in_mechanism(byte)).count();
            }
            at..end
        })
    })
}

/// RFC 4422 section 3.1.
fn is_in_mechanism(byte: &u8) -> bool {
    matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_')
}
