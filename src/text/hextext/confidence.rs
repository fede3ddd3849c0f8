//! The confidence of every notation and error, from 0 to 100. The highest one in a paste wins.
//!
//! Structure that confirms itself comes first, then syntax that denotes bytes, then plain hex, and
//! last what may be an accident. An error outranks the candidates that would misread its text.

/// Defines the constants, which must be in descending order.
macro_rules! table {
    ($($(#[$doc:meta])* $value:literal $name:ident;)*) => {
        $($(#[$doc])* pub(super) const $name: u8 = $value;)*

        #[test]
        fn the_table_is_in_descending_order() {
            assert!([$($name),*].is_sorted_by(|above, below| above >= below));
        }
    };
}

table! {
    /// Also that of an error in it.
    99 OWN_TEXT;
    /// Several consecutive offsets, or two and an ASCII column.
    98 CONFIRMED_DUMP;
    /// Outranks the parsers that see only its strings or rows.
    97 CONVERSATION;
    97 TSHARK_FIELDS;
    97 FRAMES_IN_LOG;
    96 FRAMED_FIELDS;
    96 NODE_BUFFER;
    95 ROW_WITH_ASCII;
    95 ASSEMBLER;
    /// Also that of an error in it.
    95 BIT_SYNTAX;
    94 OD_CHARACTERS;
    94 SED_LIST;
    94 CHARACTER_LIST;
    94 INDEXED_LIST;
    94 FRAMED_VERBATIM_ESCAPES;
    /// U+FFFD in a string.
    94 LOST_BYTES_ERROR;
    /// From here, a dump or the output of a tool ends the search.
    93 CERTAIN;
    93 TWO_ROW_DUMP;
    93 DUMP_WITH_GAPS;
    93 QUOTED_ESCAPES;
    93 OD_NAMES_ERROR;
    92 ROW_WITH_MARKED_OFFSET;
    /// A type, a cast, or hex numbers in brackets.
    92 BYTE_LIST;
    91 ROW_OF_PAIRS;
    91 LITTLE_ENDIAN_OD_WORDS;
    /// No other column of the table is written like bytes.
    91 SOLE_COLUMN;
    /// Marked means that it is called hex, or starts with zeros.
    91 LONG_MARKED_QUOTED_HEX;
    91 DIGIT_TRIPLES;
    /// From here, a list makes others with the same introduction bytes too.
    90 CERTAIN_LIST;
    90 PLAIN_HEX;
    90 BROKEN_DUMP_WITH_ASCII;
    90 HEX_NUMBERS;
    90 ESCAPE_ERROR;
    89 BIG_ENDIAN_OD_WORDS;
    89 FRAMED_DISPLAY_ESCAPES;
    88 DISPLAY_ESCAPES;
    88 ROW_WITH_HEX_OFFSET;
    88 DECIMAL_ROWS;
    88 BRACKETED_DECIMALS;
    88 LABELLED_BASE64;
    87 VIM_BUFFER;
    87 RIVALLED_COLUMN;
    86 HEX_WITH_ZEROS_IN_TEXT;
    86 BASE64_WITH_ZEROS;
    85 UNQUOTED_ESCAPES;
    85 MARKED_QUOTED_HEX;
    85 DECIMALS_WITH_COMMAS;
    /// At most; it is never above the hex that has it.
    85 ODD_DIGITS_ERROR;
    /// U+FFFD in hex.
    85 LOST_DIGIT_ERROR;
    84 LONG_QUOTED_HEX;
    84 ANNOTATED_HEX;
    80 LONG_HEX_IN_TEXT;
    80 WRAPPED_BASE64;
    80 INVALID_CELL_ERROR;
    80 LIST_RANGE_ERROR;
    75 DUMP_LIKE_PLAIN_HEX;
    75 ROW_WITH_DETACHED_OFFSET;
    75 DECIMALS_WITH_SPACES;
    75 BINARY_DIGITS;
    75 TYPO_ERROR;
    70 BROKEN_DUMP;
    70 SHORT_HEX;
    70 HEX_INTEGER;
    70 FEW_BRACKETED_DECIMALS;
    65 HEX_IN_TEXT;
    /// Mixed means capitals, small letters and digits.
    65 PADDED_MIXED_BASE64;
    60 BINARY_DIGITS_AS_HEX;
    60 SHORT_NAMED_QUOTED_HEX;
    /// At most.
    55 BIG_ENDIAN_DUMP;
    55 BRACKETED_TWO_DIGIT_DECIMALS;
    55 FEW_DECIMALS;
    /// Below this, comments and quotes are searched too, and the numbers of a log win.
    50 PLAUSIBLE;
    50 QUOTED_HEX;
    50 PADDED_BASE64;
    49 PACKET_SUMMARY_ERROR;
    45 VERBATIM_ESCAPES;
    45 SINGLE_BYTE;
    44 COMPLETED_VERBATIM_ESCAPES;
    40 ESCAPES_OF_ANOTHER_LANGUAGE;
    40 ROW_WITH_BARE_OFFSET;
    40 FEW_HEX_NUMBERS;
    40 NUMBERS_LIKE_HOURS;
    40 SHORT_HEX_IN_TEXT;
    40 MIXED_BASE64;
    /// Below this, a candidate is kept only if there is no other.
    35 WORTH_AN_ALTERNATIVE;
    35 TWO_DIGIT_DECIMALS;
    35 UUID;
    35 UNEVEN_DECIMALS_AS_HEX;
    30 DECIMAL_NUMBER_AS_HEX;
    20 SHORT_QUOTED_HEX;
}
