//! Plants a canary of each kind in whole and in damaged bytes.

use kafscope::internals::schema::Direction;
use memchr::memmem;

use super::kinds::{Frames, IN_COMPRESSED_RECORDS, IN_FIELDS, IN_RECORDS, fetched};
use super::search::Canary;
use crate::support::{planted_secrets::framed, random::Random, sweep};

/// That of a SCRAM-SHA-1 proof in Base64.
const SECRET_LEN: usize = 28;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Damage {
    None,
    /// The bytes end shortly before the secret does.
    Cut,
    /// Bytes follow the last field.
    Trailing,
    /// The byte before the secret, which is often its length, is too large.
    LongLength,
    /// That byte is too small, so that the rest of the secret is read as the next fields.
    ShortLength,
    /// The request has a version that kafscope does not know.
    UnknownVersion,
}

const DAMAGES: [Damage; 5] = [
    Damage::Cut,
    Damage::Trailing,
    Damage::LongLength,
    Damage::ShortLength,
    Damage::UnknownVersion,
];

#[derive(Clone)]
pub(super) struct Planted {
    pub(super) kind: &'static str,
    pub(super) canary: Canary,
    pub(super) frames: Frames,
    /// The batch that the frames carry, if the secret can also be in a log segment.
    pub(super) batch: Option<Vec<u8>>,
    pub(super) is_compressed: bool,
}

impl Planted {
    /// The frames in TCP segments of up to `len` bytes.
    pub(super) fn segments(&self, len: usize) -> impl Iterator<Item = (Direction, &[u8])> {
        let frames = self.frames.iter();
        frames.flat_map(move |(direction, frame)| frame.chunks(len).map(|it| (*direction, it)))
    }
}

/// Each kind with one or two damages, or with all of them in a full sweep.
pub(super) fn plant_damaged() -> Vec<Planted> {
    let step = sweep::step(3);
    let some = |(idx, damage)| plant(damage).into_iter().skip(idx % step).step_by(step);
    DAMAGES.into_iter().enumerate().flat_map(some).collect()
}

/// A canary of each kind.
pub(super) fn plant(damage: Damage) -> Vec<Planted> {
    plant_seeded(damage, damage as u64)
}

pub(super) fn plant_seeded(damage: Damage, seed: u64) -> Vec<Planted> {
    let mut random = Random(seed);
    let mut planted = Vec::new();
    for &(kind, carrier) in IN_FIELDS {
        let (canary, secret) = new_canary(kind, damage, &mut random);
        let frames = damage.in_frames(carrier(&secret), &canary.secret);
        planted.push(Planted { kind, canary, frames, batch: None, is_compressed: false });
    }
    for (kinds, is_compressed) in [(IN_RECORDS, false), (IN_COMPRESSED_RECORDS, true)] {
        for &(kind, carrier) in kinds {
            let (canary, secret) = new_canary(kind, damage, &mut random);
            let batch = carrier(&secret).bytes();
            let frames = damage.in_frames(fetched(kind, &batch), &canary.secret);
            let batch = Some(damage.in_bytes(&batch, &canary.secret));
            planted.push(Planted { kind, canary, frames, batch, is_compressed });
        }
    }
    planted.retain(|it| !is_exception(it.kind, damage));
    planted
}

/// Whether this is a case of "What masking can miss" in `docs/SHARING.md`, or no message at all.
fn is_exception(kind: &str, damage: Damage) -> bool {
    match kind {
        // The response is decoded as the wrong type, and nothing in it is named like a credential.
        "sensitive config" | "synonym" | "stored key" | "server key" => {
            damage == Damage::UnknownVersion
        }
        // The damage takes the URL's syntax, and leaves the message valid.
        "password in a URL" => damage == Damage::ShortLength,
        "parameter of a URL" | "user of a URL" => {
            matches!(damage, Damage::LongLength | Damage::ShortLength)
        }
        // Its bytes are not in the batch, so there is no place for the damage.
        "gzip connector" => damage != Damage::None,
        // Without a valid handshake, the token is not listed.
        "raw token" | "raw token without separator" => damage == Damage::UnknownVersion,
        _ => false,
    }
}

fn new_canary(kind: &str, damage: Damage, random: &mut Random) -> (Canary, String) {
    // The search drops the `x` of `0x`.
    const DIGITS: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwyz0123456789";
    let secret = Vec::from_iter((0..SECRET_LEN).map(|_| DIGITS[random.below(DIGITS.len())]));
    let text = String::from_utf8(secret.clone()).unwrap();
    (Canary { name: format!("{kind} ({damage:?})"), secret }, text)
}

impl Damage {
    /// Damages each frame that has the secret, and keeps its size right.
    fn in_frames(self, mut frames: Frames, secret: &[u8]) -> Frames {
        for (_, frame) in &mut frames {
            if memmem::find(frame, secret).is_some() {
                *frame = framed(&[&self.in_bytes(&frame[4..], secret)]);
            }
        }
        if let (Damage::UnknownVersion, (Direction::Request, request)) = (self, &mut frames[0]) {
            request[7] = 99;
        }
        frames
    }

    fn in_bytes(self, bytes: &[u8], secret: &[u8]) -> Vec<u8> {
        let mut bytes = bytes.to_vec();
        let Some(at) = memmem::find(&bytes, secret) else {
            return bytes;
        };
        match self {
            Damage::None | Damage::UnknownVersion => {}
            Damage::Cut => bytes.truncate(at + secret.len() - 3),
            Damage::Trailing => bytes.extend([1, 2, 3]),
            Damage::LongLength => bytes[at - 1] = 0x7e,
            Damage::ShortLength => bytes[at - 1] = 2,
        }
        bytes
    }
}
