//! Fast checks on short names, for which a function call or a byte loop would dominate the cost.
//!
//! The first and last bytes are each loaded as one word, overlapping if necessary.

/// Whether every byte satisfies `predicate`.
#[inline(always)]
pub fn all_bytes(bytes: &[u8], predicate: impl Fn(u8) -> bool) -> bool {
    // No early exit, so that the loop vectorises.
    let all = |bytes: &[u8]| bytes.iter().fold(true, |all, &byte| all & predicate(byte));
    if let Some(last) = bytes.last_chunk::<16>() {
        all(last) && bytes.as_chunks::<16>().0.iter().all(|chunk| all(chunk))
    } else if let Some((first, last)) = first_and_last::<8>(bytes) {
        all(&first) & all(&last)
    } else if let Some((first, last)) = first_and_last::<4>(bytes) {
        all(&first) & all(&last)
    } else {
        bytes.iter().all(|&byte| predicate(byte))
    }
}

/// Whether two names are equal.
#[inline(always)]
pub fn is_same_name(a: &[u8], b: &[u8]) -> bool {
    a.len() == b.len()
        && match a.len() {
            4..8 => first_and_last::<4>(a) == first_and_last(b),
            8..16 => first_and_last::<8>(a) == first_and_last(b),
            16..=32 => first_and_last::<16>(a) == first_and_last(b),
            _ => a == b,
        }
}

#[inline(always)]
fn first_and_last<const N: usize>(bytes: &[u8]) -> Option<([u8; N], [u8; N])> {
    Some((*bytes.first_chunk()?, *bytes.last_chunk()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checks_every_byte_at_every_length() {
        for len in 0..70 {
            let name = vec![b'a'; len];
            assert!(all_bytes(&name, |byte| byte == b'a') && is_same_name(&name, &name));
            for at in 0..len {
                let mut other = name.clone();
                other[at] = b'b';
                assert!(!all_bytes(&other, |byte| byte == b'a'), "{at} of {len}");
                assert!(!is_same_name(&name, &other), "{at} of {len}");
                assert!(!is_same_name(&name, &name[..at]));
            }
        }
    }
}
