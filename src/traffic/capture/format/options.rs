//! Iterates over the options of a pcapng block without allocating.

use pcap_parser::{OptionCode, PcapError, parse_option_be, parse_option_le};

/// Bounds the time spent on a hostile block.
pub(super) const MAX_OPTIONS: usize = 1000;

/// Length of an option's code and length fields.
const OPTION_HEADER_LEN: usize = 4;

/// Length of the block length field that follows the options.
const TRAILER_LEN: usize = 4;

/// The options of one block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Options<'a> {
    /// The block from its first option to its end, including the trailer.
    bytes: &'a [u8],
    big_endian: bool,
}

impl<'a> Options<'a> {
    /// The options that start at offset `at` of `block`.
    #[inline]
    pub(super) fn new(block: &'a [u8], at: usize, big_endian: bool) -> Options<'a> {
        Options { bytes: block.get(at..).unwrap_or_default(), big_endian }
    }

    /// Whether the block is too short to hold an option.
    #[inline]
    pub(crate) fn is_empty(self) -> bool {
        self.bytes.len() < OPTION_HEADER_LEN + TRAILER_LEN
    }

    /// Codes and unpadded values, up to `opt_endofopt`, the end of the block, or an option that
    /// overruns the block.
    pub(super) fn iter(self) -> impl Iterator<Item = (OptionCode, &'a [u8])> {
        let mut rest = self.bytes;
        std::iter::from_fn(move || {
            let parsed = if self.big_endian {
                parse_option_be::<PcapError<_>>(rest)
            } else {
                parse_option_le::<PcapError<_>>(rest)
            };
            let (after, option) = parsed.ok()?;
            let body = rest.get(OPTION_HEADER_LEN..rest.len() - TRAILER_LEN)?;
            let value = body.get(..usize::from(option.len))?;
            rest = after;
            (option.code != OptionCode::EndOfOpt).then_some((option.code, value))
        })
        .take(MAX_OPTIONS)
    }

    /// The `opt_comment` values.
    pub(crate) fn comments(self) -> impl Iterator<Item = String> {
        self.texts(OptionCode::Comment)
    }

    pub(crate) fn n_comments(self) -> usize {
        self.iter().filter(|&(code, _)| code == OptionCode::Comment).count()
    }

    /// The `if_name` of an interface description block.
    pub(crate) fn interface_name(self) -> Option<String> {
        self.texts(OptionCode::IfName).next()
    }

    /// The sum of `isb_ifdrop` and `isb_osdrop` of an interface statistics block.
    pub(super) fn n_dropped(self) -> u64 {
        let is_drop = |code| code == OptionCode::IsbIfDrop || code == OptionCode::IsbOsDrop;
        let values = self.iter().filter(|&(code, _)| is_drop(code));
        let counts = values.filter_map(|(_, value)| value.try_into().ok());
        let counts =
            counts.map(if self.big_endian { u64::from_be_bytes } else { u64::from_le_bytes });
        // Some writers store all ones for a count that they do not know.
        counts.filter(|&n| n != u64::MAX).fold(0, u64::saturating_add)
    }

    fn texts(self, wanted: OptionCode) -> impl Iterator<Item = String> {
        let values = self.iter().filter(move |&(code, _)| code == wanted);
        values.map(|(_, value)| {
            // Some writers include a terminating NUL in the length.
            let value = value.trim_suffix(&[0]);
            String::from_utf8_lossy(value).into_owned()
        })
    }
}
