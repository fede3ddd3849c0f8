//! TLS 1.3 records with padding, some of which are lost.

use std::assert_matches;

use aes_gcm::{Aes128Gcm, KeyInit, aead::AeadInOut};
use proptest::prelude::*;

use super::*;
use crate::traffic::tls::{key_schedule::expand_label, suite::Hash};

/// Encrypts application data (RFC 8446 section 5.2).
fn sealed(secret: &[u8], seq: u8, data: &[u8], n_padding: usize) -> Vec<u8> {
    let derived = |label, len| expand_label(Hash::Sha256, secret, label, len).unwrap();
    let mut nonce: [u8; 12] = derived("iv", 12).try_into().unwrap();
    nonce[11] ^= seq;
    let mut inner = [data, &[23], &vec![0; n_padding]].concat();
    let header = [&[23, 3, 3][..], &(inner.len() as u16 + 16).to_be_bytes()].concat();
    let cipher = Aes128Gcm::new_from_slice(&derived("key", 16)).unwrap();
    let tag =
        cipher.encrypt_inout_detached(&nonce.into(), &header, inner.as_mut_slice().into()).unwrap();
    [&header[..], &inner, &tag].concat()
}

proptest! {
    #[test]
    fn a_gap_has_its_exact_length_unless_the_padding_varies(
        constant in prop::sample::select(vec![Some(0), Some(16), None]),
        records in prop::collection::vec((1..300_usize, 0..256_usize), 10),
        lost in 3..7_u8,
        n_lost in 1..3_u8,
        n_kept in 0..20_usize,
    ) {
        let session = session("gcm128-13");
        let keys = keys(&session.keylog);
        let line = session.keylog.lines().find(|line| line.starts_with("CLIENT_TRAFFIC")).unwrap();
        let secret = unhex(line.split(' ').nth(2).unwrap());
        let mut decrypted = Decrypted::default();
        decrypted.push(Peer::Client, &session.flights[0].1, &keys);
        let (mut expected, mut n_missing) = (Vec::new(), 0);
        for (seq, (len, random)) in (0..).zip(records) {
            let data = vec![seq; len];
            let record = sealed(&secret, seq, &data, constant.unwrap_or(random));
            if (lost..lost + n_lost).contains(&seq) {
                decrypted.push(Peer::Client, &record[..n_kept], &keys);
                decrypted.lost(Peer::Client, record.len() - n_kept, &keys);
                n_missing += len as u64;
            } else {
                decrypted.push(Peer::Client, &record, &keys);
                expected.extend(data);
            }
        }
        assert_eq!(decrypted.plain(Peer::Client), expected);
        let gap = &decrypted.client[usize::from(lost)];
        assert_matches!(*gap, Part::Lost(len) if len == constant.and(Some(n_missing)));
    }
}
