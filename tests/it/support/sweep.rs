//! Lets the tests that try many inputs take a seeded sample of them.

use std::env;

use super::random::Random;

/// Set this variable to try every input.
const VARIABLE: &str = "KAFSCOPE_FULL_SWEEP";

/// `sample` in a normal run, and `whole` in a full sweep.
pub(crate) fn size<T>(sample: T, whole: T) -> T {
    if env::var_os(VARIABLE).is_some() { whole } else { sample }
}

/// The step at which to take items: `step`, or 1 in a full sweep.
pub(crate) fn step(step: usize) -> usize {
    size(step, 1)
}

/// Up to `n` of the items in their order, or all in a full sweep.
pub(crate) fn sample<T>(mut items: Vec<T>, n: usize, random: &mut Random) -> Vec<T> {
    while items.len() > size(n, usize::MAX) {
        items.remove(random.below(items.len()));
    }
    items
}

/// Makes two tests of a function that takes its number of rounds: a quick sample and a slow one.
macro_rules! property {
    ($name:ident, quick: $quick:expr, slow: $slow:expr) => {
        mod $name {
            use super::*;

            #[test]
            fn quick() {
                $name($quick);
            }

            #[test]
            #[ignore = "slow"]
            fn slow() {
                $name($slow);
            }
        }
    };
}

pub(crate) use property;
