//! Exports and `show --raw` copy a message without its tree if `SecretSigns` sees nothing in it.

use kafscope::internals::{
    decode::{Framing, request, response},
    encode::example_frame,
    event::Sink,
    schema::{ApiKey, Catalogue, Direction},
    tree::{Builder, SecretSigns},
};

use super::planting::{Damage, plant, plant_damaged};
use crate::support::{
    payload::hex,
    random::{Random, api_plans},
    sweep::property,
};

/// A frame, and what it is decoded as.
struct Case {
    api: ApiKey,
    version: i16,
    direction: Direction,
    frame: Vec<u8>,
}

impl Case {
    fn decode(&self, frame: &[u8], sink: &mut impl Sink) {
        let (catalogue, framing) = (Catalogue::current(), Framing::Sized);
        match self.direction {
            Direction::Request => drop(request(catalogue, framing, frame, sink)),
            Direction::Response => {
                drop(response(catalogue, framing, frame, self.api, self.version, sink))
            }
        }
    }
}

/// The example of every message, and every frame of the canaries.
fn cases() -> Vec<Case> {
    let (catalogue, mut cases) = (Catalogue::current(), Vec::new());
    for direction in [Direction::Request, Direction::Response] {
        for plan in api_plans(direction) {
            let api = ApiKey::parse(plan.name.strip_suffix(direction.suffix()).unwrap()).unwrap();
            let frame = example_frame(catalogue, plan).unwrap();
            cases.push(Case { api, version: plan.version, direction, frame });
        }
    }
    for planted in [plant(Damage::None), plant_damaged()].concat() {
        let number =
            |at: usize| i16::from_be_bytes(*planted.frames[0].1[at..].first_chunk().unwrap());
        let (api, version) = (ApiKey(number(4)), number(6));
        cases.extend(planted.frames.into_iter().map(|(direction, frame)| Case {
            api,
            version,
            direction,
            frame,
        }));
    }
    cases
}

/// Writes a random byte or a credential over a part of `frame`, which often leaves it valid.
fn mutate(frame: &mut [u8], random: &mut Random) {
    const PARTS: [&[u8]; 4] = [b"\0al\0hunter", b"x://a@b", b"}?k=v", b"\x01\x04\x00\x04"];
    let byte = random.bytes(1);
    let part = PARTS.get(random.below(2 * PARTS.len())).copied().unwrap_or(&byte);
    let at = random.below(frame.len());
    frame[at..].iter_mut().zip(part).for_each(|(old, new)| *old = *new);
}

property!(every_message_with_a_secret_has_a_sign, quick: 2, slow: 60);

fn every_message_with_a_secret_has_a_sign(n_rounds: usize) {
    let mut random = Random(5);
    let (mut n_with_secret, mut n_without_sign) = (0, 0);
    for case in cases() {
        for round in 0..n_rounds {
            let mut frame = case.frame.clone();
            if round > 0 {
                mutate(&mut frame, &mut random);
            }
            let mut signs = SecretSigns::default();
            case.decode(&frame, &mut signs);
            let (tree, ()) = Builder::build(frame.clone(), |bytes, sink| case.decode(bytes, sink));
            assert!(
                signs.has_any || tree.hidden().is_empty(),
                "{} {}: {}",
                case.api,
                case.version,
                hex(&frame)
            );
            n_with_secret += usize::from(!tree.hidden().is_empty());
            n_without_sign += usize::from(!signs.has_any);
        }
    }
    assert!(n_with_secret > 30 * n_rounds && n_without_sign > 100 * n_rounds);
}
