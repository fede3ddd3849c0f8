//! Tells from the name of a field whether it may hold a credential.

/// These also occur in the names of configs.
pub(super) const CREDENTIAL_WORDS: [&str; 6] =
    ["password", "passphrase", "secret", "jaas", "credential", "keystore.key"];

/// Whether the name of a field suggests a credential.
pub(crate) fn is_credential_field(name: &str) -> bool {
    const WORDS: [&str; 13] = [
        "accesskey",
        "apikey",
        "authbytes",
        "bearer",
        "hmac",
        "jwt",
        "passwd",
        "privatekey",
        "salt",
        "sessionkey",
        "signature",
        "ticket",
        "token",
    ];
    let lowercase = name.to_lowercase().replace('_', "");
    !is_error_message(name)
        && CREDENTIAL_WORDS.iter().chain(&WORDS).any(|word| lowercase.contains(word))
}

/// Whether a field of this name may hold a URL in any message, as that of a Connect worker does.
pub(crate) fn may_hold_url(field: &str) -> bool {
    is_error_message(field) || field.ends_with("Url")
}

/// Whether a field of this name holds a broker's explanation of an error.
pub(crate) fn is_error_message(field: &str) -> bool {
    field.ends_with("ErrorMessage")
}
