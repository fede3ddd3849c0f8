//! Short texts that are written from their last byte to their first, which is how digits are found.
//!
//! What comes in are numbers and the text between them, last things first; what goes out are bytes,
//! appended where they belong, with as many spaces in front as a column that stands to the right
//! wants. They are written in their place: to write digits elsewhere and move them would mean to wait
//! until the processor has put them together, which takes longer than finding them.

use branches::unlikely;

/// A short text, and the room for it.
#[derive(Debug)]
pub(super) struct Backward<'r> {
    /// The spaces in front of what was written.
    room: &'r mut [u8],
    /// Bytes that found no room.
    n_lacking: usize,
}

/// Appends what `write` writes, with spaces in front that make `width` bytes of it. Where there are
/// more it is written once more, so whoever knows how many they will be says so.
#[inline(always)]
pub(super) fn push(out: &mut Vec<u8>, width: usize, write: impl Fn(&mut Backward<'_>)) {
    let from = out.len();
    // No loop, in front of which the compiler would find the digits of every case.
    let n_lacking = attempt(out, width, &write);
    if unlikely(n_lacking > 0) {
        out.truncate(from);
        attempt(out, width + n_lacking, &write);
    }
}

/// Appends `width` bytes; returns how many more the text needs.
#[inline(always)]
fn attempt(out: &mut Vec<u8>, width: usize, write: &impl Fn(&mut Backward<'_>)) -> usize {
    let from = out.len();
    push_spaces(out, width);
    let room = out.get_mut(from..).unwrap_or_default();
    let mut text = Backward { n_lacking: 0, room };
    write(&mut text);
    text.n_lacking
}

/// Appends a number.
pub(super) fn push_number(out: &mut Vec<u8>, number: u64) {
    push(out, n_digits(number), |text| text.number(number));
}

/// Digits that a number has.
pub(super) fn n_digits(number: u64) -> usize {
    number.checked_ilog10().unwrap_or(0) as usize + 1
}

/// Appends `n` spaces.
#[inline(always)]
pub fn push_spaces(out: &mut Vec<u8>, n: usize) {
    let end = out.len() + n;
    if n <= SPACES.len() {
        // To write a fixed number takes one instruction, any other a call.
        out.extend_from_slice(&SPACES);
        out.truncate(end);
    } else {
        out.resize(end, b' ');
    }
}

/// Most columns want no more.
const SPACES: [u8; 16] = [b' '; 16];

/// The digits of the numbers below 1,000.
static TRIPLES: [[u8; 3]; 1000] = {
    let mut all = [[0; 3]; 1000];
    let mut rest = all.as_mut_slice();
    while let [before @ .., last] = rest {
        let number = before.len() as u64;
        *last = [digit(number / 100), digit(number / 10), digit(number)];
        rest = before;
    }
    all
};

impl Backward<'_> {
    /// Puts a byte in front.
    #[inline(always)]
    pub(super) fn byte(&mut self, byte: u8) {
        self.text(&[byte]);
    }

    /// Puts text in front.
    #[inline(always)]
    pub(super) fn text(&mut self, text: &[u8]) {
        if let Some(slot) = self.take(text.len()) {
            slot.copy_from_slice(text);
        }
    }

    /// Puts spaces in front.
    #[inline(always)]
    pub(super) fn spaces(&mut self, n: usize) {
        self.take(n);
    }

    /// Takes `n` bytes off the end of the room.
    #[inline(always)]
    fn take(&mut self, n: usize) -> Option<&mut [u8]> {
        let room = std::mem::take(&mut self.room);
        let Some(at) = room.len().checked_sub(n) else {
            self.n_lacking += n - room.len();
            return None;
        };
        let (front, slot) = room.split_at_mut_checked(at)?;
        self.room = front;
        Some(slot)
    }

    /// Puts what `write` writes in front, and spaces that make `width` bytes of it.
    #[inline(always)]
    pub(super) fn cell(&mut self, width: usize, write: impl FnOnce(&mut Self)) {
        let (n_free, n_lacking) = (self.room.len(), self.n_lacking);
        write(self);
        let n_written = n_free - self.room.len() + self.n_lacking - n_lacking;
        self.spaces(width.saturating_sub(n_written));
    }

    /// Puts a number in front.
    #[inline(always)]
    pub(super) fn number(&mut self, number: u64) {
        let mut left = number;
        while left >= 1000 {
            self.triple(left % 1000, 3);
            left /= 1000;
        }
        match left {
            0..10 => self.triple(left, 1),
            10..100 => self.triple(left, 2),
            _ => self.triple(left, 3),
        }
    }

    /// Puts the last `n` of the three digits of a number below 1,000 in front: two divisions less to
    /// wait for.
    #[inline(always)]
    fn triple(&mut self, number: u64, n: usize) {
        if let Some(three) = TRIPLES.get(number as usize) {
            self.text(three.get(3 - n..).unwrap_or_default());
        }
    }

    /// Puts a number that may be negative in front.
    pub(super) fn signed(&mut self, number: i64) {
        self.number(number.unsigned_abs());
        if number < 0 {
            self.byte(b'-');
        }
    }

    /// Puts the last `n` digits of a number in front.
    #[inline(always)]
    pub(super) fn digits(&mut self, number: u64, n: usize) {
        let mut left = number;
        for _ in 0..n / 3 {
            self.triple(left % 1000, 3);
            left /= 1000;
        }
        self.triple(left % 1000, n % 3);
    }
}

/// The last digit of a number.
const fn digit(number: u64) -> u8 {
    b'0' + (number % 10) as u8
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_have_all_their_digits_and_spaces_in_front() {
        for (width, expected) in [
            (27, "|   002/18446744073709551615"),
            (24, "|002/18446744073709551615"),
            (23, "|002/18446744073709551615"),
            (0, "|002/18446744073709551615"),
        ] {
            let mut out = b"|".to_vec();
            push(&mut out, width, |text| {
                text.number(u64::MAX);
                text.byte(b'/');
                text.digits(1_002, 3);
            });
            assert_eq!(String::from_utf8(out).unwrap(), expected);
        }
        let mut out = Vec::new();
        push(&mut out, 100, |text| text.text(b"-5"));
        assert_eq!(String::from_utf8(out).unwrap(), format!("{:>100}", -5));
    }

    #[test]
    fn a_number_takes_as_many_bytes_as_it_has_digits() {
        for number in (0..2_100).chain([999_999, 1_000_000, u64::MAX]) {
            let mut out = Vec::new();
            push_number(&mut out, number);
            assert_eq!(String::from_utf8(out).unwrap(), number.to_string());
            assert_eq!(n_digits(number), number.to_string().len());
        }
    }
}
