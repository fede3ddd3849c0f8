//! Searches an output for eight consecutive bytes of any canary, as text, hex, Base64 or swapped pairs,
//! also in gzip data that is cut.

use std::collections::{BTreeSet, HashMap};
use std::io::Read;

use base64::{Engine, engine::general_purpose::STANDARD_NO_PAD};
use flate2::read::GzDecoder;
use kafscope::internals::records::Codec;
use memchr::memmem;

use crate::support::{batch_builder::compress, payload::hex, vectors::unhex};

/// A secret that occurs nowhere else, so that a leak tells where it was planted.
#[derive(Clone, Debug)]
pub(super) struct Canary {
    pub(super) name: String,
    pub(super) secret: Vec<u8>,
}

/// This many consecutive bytes are a leak.
const N_BYTES: usize = 8;

/// The Base64 digits that depend only on those bytes, at the worst alignment.
const N_BASE64_DIGITS: usize = 10;

pub(super) struct Search {
    /// The needles and the names of their canaries, by their first eight bytes.
    needles: HashMap<u64, Vec<(Vec<u8>, String)>>,
    /// By [`slot`], whether a needle starts so. Hashing each position is too slow without optimisation.
    is_used: Vec<bool>,
}

impl Search {
    pub(super) fn new<'c>(canaries: impl IntoIterator<Item = &'c Canary>) -> Search {
        let mut search = Search { needles: HashMap::new(), is_used: vec![false; 1 << 20] };
        for canary in canaries {
            for (form, width) in forms(&canary.secret) {
                for needle in form.windows(width) {
                    let start = u64::from_be_bytes(*needle.first_chunk().unwrap());
                    search.is_used[slot(start)] = true;
                    let entry = (needle.to_vec(), canary.name.clone());
                    search.needles.entry(start).or_default().push(entry);
                }
            }
        }
        search
    }

    /// The names of the canaries in `output`.
    pub(super) fn find(&self, output: &[u8]) -> BTreeSet<&str> {
        let mut names = BTreeSet::new();
        for text in [output, &digits_and_letters(output), &inflated(output)] {
            let mut last_eight = 0;
            for (at, &byte) in text.iter().enumerate() {
                last_eight = last_eight << 8 | byte as u64;
                if at < 7 || !self.is_used[slot(last_eight)] {
                    continue;
                }
                let needles = self.needles.get(&last_eight).into_iter().flatten();
                let found = needles.filter(|(needle, _)| text[at - 7..].starts_with(needle));
                names.extend(found.map(|(_, name)| name.as_str()));
            }
        }
        names
    }
}

fn slot(start: u64) -> usize {
    (start.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 44) as usize
}

/// Each way to write `secret`, and how much of it stands for eight bytes.
fn forms(secret: &[u8]) -> Vec<(Vec<u8>, usize)> {
    let mut forms = Vec::new();
    for bytes in [secret.to_vec(), swapped_pairs(secret), swapped_pairs(&secret[1..])] {
        forms.push((hex(&bytes).into_bytes(), 2 * N_BYTES));
        forms.push((hex(&bytes).to_uppercase().into_bytes(), 2 * N_BYTES));
        forms.push((bytes, N_BYTES));
    }
    for n_before in 0..3 {
        let digits = STANDARD_NO_PAD.encode([&[0; 2][..n_before], secret].concat());
        let first_own_digit = (8 * n_before).div_ceil(6);
        forms.push((digits.as_bytes()[first_own_digit..].to_vec(), N_BASE64_DIGITS));
    }
    forms
}

fn swapped_pairs(bytes: &[u8]) -> Vec<u8> {
    bytes.as_chunks().0.iter().flat_map(|&[a, b]| [b, a]).collect()
}

/// As much as decompresses of the gzip data in `output`, as bytes or as hex.
fn inflated(output: &[u8]) -> Vec<u8> {
    const MAGIC: [u8; 3] = [0x1f, 0x8b, 8];
    let mut streams =
        Vec::from_iter(memmem::find_iter(output, &MAGIC).map(|at| output[at..].to_vec()));
    for at in memmem::find_iter(output, &hex(&MAGIC)) {
        let len = output[at..].iter().take_while(|byte| byte.is_ascii_hexdigit()).count();
        streams.push(unhex(str::from_utf8(&output[at..at + len / 2 * 2]).unwrap()));
    }
    let bytes = |stream: &Vec<u8>| {
        let decoder = std::io::BufReader::with_capacity(1, GzDecoder::new(stream.as_slice()));
        Vec::from_iter(decoder.bytes().map_while(Result::ok))
    };
    streams.iter().flat_map(bytes).collect()
}

/// `output` without what can stand between two bytes: spaces, punctuation, tags, colours, `0x` and `\x`.
fn digits_and_letters(output: &[u8]) -> Vec<u8> {
    let has_tags = memmem::find(output, b"</").is_some();
    let (mut kept, mut skipped_until, mut previous) = (Vec::new(), None, 0);
    for &byte in output {
        match (skipped_until, previous, byte) {
            (Some(end), ..) if byte == end => skipped_until = None,
            (Some(_), ..) | (None, b'\\', b'x') => {}
            (None, _, b'<') if has_tags => skipped_until = Some(b'>'),
            (None, _, 0x1b) => skipped_until = Some(b'm'),
            (None, b'0', b'x') => _ = kept.pop(),
            (None, _, b'0'..=b'9' | b'A'..=b'Z' | b'a'..=b'z' | b'+' | b'/') => kept.push(byte),
            _ => {}
        }
        previous = byte;
    }
    kept
}

#[test]
fn eight_bytes_are_found_in_every_form_and_seven_are_not() {
    let canary = Canary { name: "it".to_owned(), secret: b"Kq7Zr2Wm9Tb4Hd6Ns3Vf8Lc5".to_vec() };
    let search = Search::new([&canary]);
    for (len, is_leak) in [(8, true), (7, false)] {
        let part = &canary.secret[3..3 + len];
        let each = |form: fn(&u8) -> String| String::from_iter(part.iter().map(form));
        let base64 = |n_before| STANDARD_NO_PAD.encode([&vec![0; n_before], part, b"\0"].concat());
        let mut texts = vec![
            each(|&byte| format!("<b>{}</b>", char::from(byte))),
            each(|byte| format!("\x1b[31m{byte:02X} ")),
            each(|byte| format!("0x{byte:02x},\n")),
            each(|byte| format!("\\x{byte:02x}")),
            hex(&swapped_pairs(part)),
        ];
        texts.extend([0, 1, 2].map(base64));
        for text in texts {
            assert_eq!(!search.find(text.as_bytes()).is_empty(), is_leak, "{text}");
        }
    }
}

#[test]
fn a_secret_is_found_in_gzip_data_that_is_cut() {
    let canary = Canary { name: "it".to_owned(), secret: b"Kq7Zr2Wm9Tb4Hd6Ns3Vf8Lc5".to_vec() };
    let gzip = compress(Codec::Gzip, &canary.secret.repeat(3));
    let (search, cut) = (Search::new([&canary]), &gzip[..gzip.len() - 12]);
    assert!(memmem::find(cut, &canary.secret[..N_BYTES]).is_none());
    assert!(!search.find(cut).is_empty() && !search.find(hex(cut).as_bytes()).is_empty());
}
