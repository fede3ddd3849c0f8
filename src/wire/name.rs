//! Looks at names, which are too short for a call or a loop over their bytes to pay.
//!
//! The first and the last bytes are taken in one step each, and overlap where they have to.

/// Whether every byte is as `is_right` wants it.
#[inline(always)]
pub fn all_bytes(bytes: &[u8], is_right: impl Fn(u8) -> bool) -> bool {
    // Without an early end, so that many bytes are looked at in one step.
    let all = |bytes: &[u8]| bytes.iter().fold(true, |all, &byte| all & is_right(byte));
    if let Some(last) = bytes.last_chunk::<16>() {
        all(last) && bytes.as_chunks::<16>().0.iter().all(|chunk| all(chunk))
    } else if let Some((first, last)) = ends::<8>(bytes) {
        all(&first) & all(&last)
    } else if let Some((first, last)) = ends::<4>(bytes) {
        all(&first) & all(&last)
    } else {
        bytes.iter().all(|&byte| is_right(byte))
    }
}

/// Whether two names are equal.
#[inline(always)]
pub fn is_same_name(a: &[u8], b: &[u8]) -> bool {
    a.len() == b.len()
        && match a.len() {
            4..8 => ends::<4>(a) == ends(b),
            8..16 => ends::<8>(a) == ends(b),
            16..=32 => ends::<16>(a) == ends(b),
            _ => a == b,
        }
}

#[inline(always)]
fn ends<const N: usize>(bytes: &[u8]) -> Option<([u8; N], [u8; N])> {
    Some((*bytes.first_chunk()?, *bytes.last_chunk()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_byte_of_any_length_counts() {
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
