//! The prices, value costs and margins of the search, in bits: one bit halves the likelihood of a
//! reading. The limits on its work are in `limits.rs`.
//!
//! `tests/it/protocol/diagnosis_score.rs` scores a change of these numbers.

use crate::protocol::schema::Quantity;

// The price of a deviation, which is paid in full once.

/// A mistake that is reported often, such as a missing tagged-field count. It is the cost of one
/// random byte, so a deviation must explain more than a byte.
pub(super) const COMMON: f64 = 8.0;
/// A mistake that is reported sometimes. Two common ones still cost more.
pub(super) const UNUSUAL: f64 = 12.0;
/// A mistake that is hardly ever reported, and as likely as two common ones.
pub(super) const RARE: f64 = 16.0;

/// Null where it is not allowed. Every byte is still in place, so this beats any other deviation.
pub(super) const FORBIDDEN_NULL: f64 = 6.0;
/// A field of another version, sent or missing. The mistake is common, but has several candidates.
pub(super) const VERSIONED_FIELD: f64 = 10.0;
/// Added for each version between the message's and the nearest that differs in the field. It breaks
/// ties, because an encoder is likelier to miss the latest change.
pub(super) const VERSION_DISTANCE: f64 = 0.01;
/// An array without its count. Older versions often have one element where newer ones have an array.
pub(super) const MISSING_COUNT: f64 = 10.0;
/// ThrottleTimeMs at another place. It is first in most responses, but last in some.
pub(super) const MOVED_THROTTLE: f64 = 10.0;
/// Bytes after the last field. Unlike other unexpected bytes, they have only one possible place.
pub(super) const TRAILING_BYTES: f64 = 10.0;
/// An int16 or int32 length. It beats an unexpected or missing zero, which gives the same bytes.
pub(super) const FIXED_LENGTH: f64 = 11.0;
/// A tagged-field count that is an int16 or int32. Unexpected zeros explain it more simply.
pub(super) const WIDE_TAG_COUNT: f64 = 13.0;
/// A compact length with 1 added twice, or in a fixed width. A plain miscount is simpler.
pub(super) const BIASED_LENGTH: f64 = 13.0;
/// A string that ends with a NUL. Only encoders in C write one.
pub(super) const NUL_TERMINATOR: f64 = 15.0;
/// A zigzag length without the added 1, which is a rare form and a slip.
pub(super) const PLAIN_ZIGZAG: f64 = 18.0;
/// A tagged field among the untagged ones, or a field of another version with that version's
/// length. Each is a versioned field and a common mistake.
pub(super) const RECODED_FIELD: f64 = VERSIONED_FIELD + COMMON;
/// An integer whose width is neither half, double nor 4 bytes. No slip in a type gives that.
pub(super) const DISTANT_WIDTH: f64 = 19.0;
/// A length with the wrong form and the wrong number.
pub(super) const WRONG_FORM_AND_LENGTH: f64 = UNUSUAL + COMMON;
/// A rare form of a compact length, in a version that has no compact lengths.
pub(super) const FOREIGN_LENGTH: f64 = RARE + COMMON;
/// A cut that nothing confirms: there is no size, or it exceeds what the remaining fields can hold.
pub(super) const UNCONFIRMED_CUT: f64 = RARE + COMMON;
/// No size prefix. Logs and tests often omit it, so it is hardly a mistake.
pub(super) const MISSING_SIZE: f64 = 4.0;
/// Added to the distance between a size prefix and the real size, for its sign and its magnitude.
pub(super) const ODD_SIZE: f64 = 2.0;
/// Added if a zero byte is null in a version whose null is -1, unless other lengths are compact too.
/// Any zero reads like that.
pub(super) const ZERO_AS_NULL: f64 = 4.0;
/// Bytes after the end that the size prefix gives. The wrong size has paid for them.
pub(super) const BEYOND_SIZE: f64 = 1.0;
/// Giving up before the end. It is above any three common faults, so that those are preferred.
pub(super) const UNREAD_REST: f64 = 48.0;
/// Deducted for the wrong header version, the commonest mistake of all.
pub(super) const HEADER_VERSION: f64 = 1.0;
/// Naming the other place of a field that is out of order.
pub(super) const OTHER_PLACE: f64 = 1.0;

// The price of a deviation after earlier ones: an encoder repeats its mistakes.

/// The same deviation at the same slot. It is not free, so that fewer repeats win a tie.
pub(super) const SAME_SLOT: f64 = 0.3;
/// A deviation that, with the earlier ones, makes up another version or byte order.
pub(super) const SAME_VERSION: f64 = 1.0;
/// A deviation with the same cause as an earlier one. It pays for choosing the field.
pub(super) const SAME_FAMILY: f64 = 3.5;
/// A missing field after a missing field. The neighbour is known, but the cause may differ.
pub(super) const NEXT_MISSING: f64 = 4.5;
/// Deducted for a further field of other versions: such an encoder ignores versions altogether.
pub(super) const MIXED_VERSIONS: f64 = 4.0;
/// Deducted if the whole message has another version's layout, which chance rarely gives.
pub(super) const WHOLE_VERSION: f64 = 4.0;
/// Added each time that unexpected bytes recur with other values. Reading them must be cheaper.
pub(super) const DISCARDED_AGAIN: f64 = 4.0;
/// Added if a field is written otherwise than in the previous element. One loop writes them all.
pub(super) const INCONSISTENT: f64 = 6.0;

// The cost of a value.

/// Added to the bytes of a value that real messages do not have. It is below two deviations, so
/// that one odd value is not explained away.
pub(super) const ABSURD: f64 = 18.0;
/// The cost of each significant bit of a number. The excess over 1 pays for their count.
const PER_BIT: f64 = 1.2;
/// A null, a default, a known tag or the end of an array: one of about two choices.
pub(super) const CHOICE: f64 = 1.0;
/// Empty bytes or records, which are nearly as common as null.
pub(super) const EMPTY_BYTES: f64 = 1.5;
/// An empty string, a nil UUID, a present struct or whole batches: one of about four choices.
pub(super) const SIMPLE_VALUE: f64 = 2.0;
/// Added to the bytes of a string or an unexpected number, for its length.
pub(super) const LENGTH: f64 = 3.0;
/// The same for a bytes field, whose lengths vary more.
pub(super) const DATA_LENGTH: f64 = 4.0;
/// An empty topic, host or id. It is above a common fault, because zeros read as empty strings.
pub(super) const EMPTY_NAME: f64 = 9.0;
/// An array that is empty although it lists partitions, or although no count says so.
pub(super) const NO_ELEMENTS: f64 = 4.0;
/// Divided by its position, an element without a count. Together they cost about as much as a count.
pub(super) const UNCOUNTED_ELEMENT: f64 = 1.5;
/// A length that is right but for one byte, which takes 8 bits and 2 for its position.
pub(super) const DAMAGED_BYTE: f64 = 10.0;
/// Added to the number of tagged fields. Nearly every struct has none.
pub(super) const TAGGED_FIELDS: f64 = 3.0;
/// One unexpected zero beside a tagged-field count. An encoder that writes the count twice gives no
/// other value, so this leaves nothing to choose.
pub(super) const SECOND_TAG_COUNT: f64 = 0.0;
/// Added to the magnitude of a tagged-field count that should be 0, for its sign and its length.
pub(super) const WRONG_TAG_COUNT: f64 = 2.0;
/// A missing correlation id, and a missing topic, group, partition or broker. No encoder works
/// without them.
pub(super) const MISSING_CORRELATION_ID: f64 = 4.0;
pub(super) const MISSING_IDENTITY: f64 = 3.0;
/// For each of up to two characters that a name or a line of text does not have.
pub(super) const ODD_CHARACTER: f64 = 6.0;
/// For each low byte of a number that is 00 or ff. Reading 3 one byte late gives 0x0300 or 0x03ff.
pub(super) const SHIFTED_BYTE: f64 = 5.0;
/// Added to the factor of a round setting such as 30,000, for choosing the unit and the power.
pub(super) const ROUND_NUMBER: f64 = 4.0;
/// Deducted from a generated UUID, whose version and variant fix 6 bits and confirm its position.
pub(super) const GENERATED_UUID: f64 = 12.0;
/// Added to any other UUID. Only hand-made messages have one.
pub(super) const ODD_UUID: f64 = 10.0;
/// A UUID as text. It is below the 122 random bits, because the form confirms it.
pub(super) const UUID_TEXT: f64 = 100.0;
/// The last batch of a fetch, which the broker cuts at the size limit.
pub(super) const CUT_BATCH: f64 = 6.0;
/// The factor on the cost of unexplained bytes if a reading discards them. It is that of a number, so
/// that discarding is never cheaper than reading.
pub(super) const DISCARDED_SHARE: f64 = PER_BIT;
/// A float or valid group metadata costs this fraction of what the same bytes cost as opaque data.
/// The more of their structure is checked, the less they cost.
pub(super) const PARSED_SHARE: f64 = 0.5;
/// The same for a batch with a wrong CRC, or a tagged field of another version.
pub(super) const FRAMED_SHARE: f64 = 0.7;
/// The same for the start of a batch.
pub(super) const STARTED_SHARE: f64 = 0.9;

// The cost of a value after earlier ones: the elements of an array resemble each other.

/// The same count as in the previous element, as with replicas.
pub(super) const SAME_COUNT: f64 = 0.4;
/// The same small number as in the previous element, and the same large number or string, which
/// repeat less often.
pub(super) const SAME_SMALL_NUMBER: f64 = 0.8;
pub(super) const SAME_LARGE_NUMBER: f64 = 3.0;
/// The next partition or key. Most arrays are sorted.
pub(super) const NEXT_KEY: f64 = 1.5;
/// The same unexpected bytes again, as a constant in the encoder gives.
pub(super) const SAME_UNEXPECTED: f64 = 2.0;
/// Choosing one of the recent numbers, which a value equals or is near.
pub(super) const RECENT_NUMBER: f64 = 5.0;
/// Added for a broker that the message does not list. It may only be offline.
pub(super) const UNLISTED_BROKER: f64 = 2.0;

// How far a reading may lag behind and still be continued.

/// Behind the best reading. It leaves room for the dearest deviation and one absurd value.
pub(super) const WINDOW: f64 = FOREIGN_LENGTH + ABSURD;
/// The same after the price of a new deviation. Most of the work is in trying those.
pub(super) const DEVIATION_WINDOW: f64 = 33.0;
/// Behind a reading with the same bytes and slots left. It exceeds the margin of any confident
/// reading without absurd values, so no rival of one is lost.
pub(super) const SPREAD: f64 = 14.0;
/// The same after a long run without a new deviation. It drops a reading with one deviation more.
pub(super) const SETTLED_WINDOW: f64 = COMMON - 0.5;
/// Behind leaving the bytes unexplained. This ends the search of bytes that are not Kafka.
pub(super) const HOPELESS: f64 = 120.0;
/// The total price of its deviations. So many would explain random bytes too.
pub(super) const MAX_TOTAL_PRICE: f64 = 180.0;

/// The dearest mistake that is tried by decoding, which is a field out of order. A dearer one would
/// lag behind a versioned field by more than the margin.
pub(super) const MAX_EXACT_PRICE: f64 = RARE + OTHER_PLACE;

// Confidence.

/// The elements whose values count in full when two readings are compared. Any bias in the costs of
/// values repeats in each element, so further ones can refute a reading, but not elect one.
pub(super) const WEIGHED_ELEMENTS: f64 = 4.0;
/// How much more a plausible reading's values may cost than the same bytes as noise, summed over its
/// fields. Beyond it, one more deviation could pay for itself.
pub(super) const MAX_ODDNESS: f64 = COMMON;

/// The lead that high confidence needs, which is odds of 64 to 1. Each field with an absurd value
/// adds as much again.
pub(super) const MARGIN: f64 = 6.0;
/// The further lead for each bit of deviations beyond one rare mistake, up to [`MARGIN`]. The more
/// deviations a reading has, the more of its rivals were pruned.
pub(super) const MARGIN_PER_BIT: f64 = 0.4;
/// The rivals of a guess are listed within this lag, which is one rare mistake.
pub(super) const LISTING_MARGIN: f64 = RARE;
/// Readings with the same values are named together within this lag. It joins a versioned field
/// with an unusual mistake, but not with a rare one.
pub(super) const EQUIVALENCE_MARGIN: f64 = 2.2;
/// The most fields with an absurd value, and bits of deviations, for high confidence: one test value
/// and about six faults.
pub(super) const CEILING: (usize, f64) = (1, 70.0);
/// Above about twice that, only the faults at the start of a reading are believed.
pub(super) const GUESS_CEILING: (usize, f64) = (2, 130.0);

/// The cost in half bits of a byte that no field explains, and of one in text or application data.
/// Kafka's messages consist mostly of zeros, -1 and small numbers.
pub(super) fn of_byte(byte: u8) -> [u32; 2] {
    match byte {
        0 => [3, 2],
        0xff => [4, 4],
        1..=8 => [13, 12],
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'.' | b'-' | b'_' | b' ' => [16, 10],
        _ => [16, 16],
    }
}

/// The bits of a number whose size is not known in advance.
pub(super) fn magnitude(number: i64) -> f64 {
    PER_BIT * (number.unsigned_abs() as f64 + 1.0).log2()
}

/// The likely values of a quantity: the lowest, the highest and the bits that choose that range.
/// The first range that contains a value applies. Later ones cover large clusters.
pub(super) fn ranges(quantity: Quantity) -> &'static [(i64, i64, f64)] {
    const INT32_MIN: i64 = i32::MIN as i64;
    const INT32_MAX: i64 = i32::MAX as i64;
    const YEAR_2001: i64 = 1_000_000_000_000;
    match quantity {
        Quantity::Flag => &[(0, 1, 0.0)],
        Quantity::Choice => &[(-1, 2, 0.5), (3, 15, 1.0), (-3, 127, 6.0)],
        Quantity::CorrelationId => &[(0, INT32_MAX, 0.0), (INT32_MIN, -1, 6.0)],
        Quantity::ErrorCode => &[(0, 0, 0.3), (-1, 2, 5.0), (3, 160, 2.0)],
        Quantity::Throttle => &[(0, 0, 0.1), (1, 600_000, 8.0)],
        Quantity::ApiKey => &[(0, 110, 0.0), (10_000, 10_100, 8.0)],
        Quantity::MinVersion => &[(0, 0, 1.0), (1, 63, 1.0), (-1, -1, 8.0)],
        Quantity::MaxVersion => &[(0, 15, 0.5), (-1, 63, 1.0)],
        Quantity::Partition => &[(0, 15, 0.0), (16, 50_000, 2.0), (-1, -1, 9.0)],
        Quantity::BrokerId => {
            &[(-1, 3, 0.0), (4, 65_535, 1.0), (-2, 1 << 24, 4.0), (0, INT32_MAX, 9.0)]
        }
        Quantity::Port => &[(9092, 9099, 1.0), (-1, 0, 4.0), (80, 65_535, 1.0)],
        Quantity::Operations => {
            &[(INT32_MIN, INT32_MIN, 1.0), (0, 0, 2.5), (-1, -1, 6.0), (8, 1 << 17, 0.0)]
        }
        Quantity::Time => &[
            (-1, -1, 1.0),
            (-6, 0, 2.0),
            (YEAR_2001, 1 << 42, -4.0),
            (1, INT32_MAX, 8.0),
            (i64::MAX, i64::MAX, 8.0),
        ],
        Quantity::Setting => &[
            (-1, 1, 2.0),
            (INT32_MAX, INT32_MAX, 6.0),
            (2, 1 << 46, 2.0),
            (i64::MAX, i64::MAX, 6.0),
        ],
        Quantity::SessionId => &[(0, 0, 1.0), (1, INT32_MAX, 2.0), (INT32_MIN, -1, 6.0)],
        Quantity::Offset => &[(-1, 0, 0.7), (-3, 1 << 42, 2.0), (i64::MAX, i64::MAX, 6.0)],
        Quantity::Counter => {
            &[(-1, 1, 0.5), (2, 65_535, 2.0), (-2, 1 << 23, 5.0), (INT32_MAX, INT32_MAX, 8.0)]
        }
    }
}
