//! Converts the BER that Bouncy Castle writes in PKCS#12 stores to DER: lengths become definite, and
//! the chunks of an OCTET STRING are joined.

use der::{Encode, Length};
use x509_parser::asn1_rs::{Any, FromBer};

const CONSTRUCTED: u8 = 0x20;
const OCTET_STRING: u8 = 0x04;
const CONTEXT_0: u8 = 0x80;

/// The position of `encryptedContent`, a `[0] IMPLICIT OCTET STRING`, in `EncryptedContentInfo`
/// (RFC 5652 section 6.1). The explicit `[0]` of a `ContentInfo` looks the same, but comes second.
const ENCRYPTED_CONTENT_IDX: usize = 2;

/// Bounds the recursion, at about three times the depth of a store.
const MAX_DEPTH: usize = 32;

/// `None` if `ber` does not start with a complete value.
pub(super) fn to_der(mut ber: &[u8]) -> Option<Vec<u8>> {
    Element::read(&mut ber, 0, MAX_DEPTH)?.encode()
}

struct Element {
    identifier: u8,
    contents: Vec<u8>,
}

impl Element {
    /// Takes an element from `input`. `idx` is its position in its parent.
    fn read(input: &mut &[u8], idx: usize, depth_left: usize) -> Option<Element> {
        let identifier = *input.first()?;
        let (rest, value) = Any::from_ber(input).ok()?;
        *input = rest;
        if identifier & CONSTRUCTED == 0 {
            return Some(Element { identifier, contents: value.data.to_vec() });
        }
        let primitive = identifier & !CONSTRUCTED;
        let is_chunked =
            primitive == OCTET_STRING || (primitive == CONTEXT_0 && idx == ENCRYPTED_CONTENT_IDX);
        let mut children = value.data;
        let mut contents = Vec::new();
        let mut child_idx = 0;
        while !children.is_empty() {
            let child = Element::read(&mut children, child_idx, depth_left.checked_sub(1)?)?;
            contents.extend(if is_chunked { child.contents } else { child.encode()? });
            child_idx += 1;
        }
        Some(Element { identifier: if is_chunked { primitive } else { identifier }, contents })
    }

    fn encode(self) -> Option<Vec<u8>> {
        let length = Length::try_from(self.contents.len()).ok()?.to_der().ok()?;
        Some([vec![self.identifier], length, self.contents].concat())
    }
}
