//! Truncates and mutates messages.

/// Calls `check` with every proper prefix of `bytes`, and with three mutations of each byte.
pub(crate) fn for_each_corruption(bytes: &[u8], mut check: impl FnMut(&[u8])) {
    for end in 0..bytes.len() {
        check(&bytes[..end]);
    }
    let mut mutated = bytes.to_vec();
    for at in 0..bytes.len() {
        for mask in [0xff, 0x80, 0x01] {
            mutated[at] ^= mask;
            check(&mutated);
            mutated[at] ^= mask;
        }
    }
}
