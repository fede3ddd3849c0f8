//! The marks and the notation that the help explains.

/// A heading, and under it each symbol with its meaning.
pub(crate) type Legend = (&'static str, &'static [(&'static str, &'static str)]);

pub(crate) const LIST: Legend = (
    "legend of the list",
    &[
        ("! 12", "evidence of a warning or error, which the status line names"),
        ("~ 12", "a retransmission or other TCP trouble"),
        ("5 ms+", "the response stalled after its first byte"),
        ("to last", "the time to the last byte of the response"),
        ("Fetch?", "the request was not captured, and the response fits only this API"),
        ("asked → answer", "info: the request, and then the response"),
        ("orders +1", "orders and one more topic"),
        ("orders (6)", "six partitions of orders"),
        ("0@541", "partition 0 at offset 541"),
        ("3 markers", "records that end a transaction; applications do not get them"),
        ("a dim error", "an expected error, which healthy traffic has too"),
        ("▂▅!◆", "sparkline: requests over time; ! or red is trouble, ◆ the selection"),
    ],
);

pub(crate) const NAMES: Legend = (
    "legend of names and figures",
    &[
        ("…orders…v2", "a shortened name; a filter accepts it, also with * for …"),
        ("orders?", "the name is inferred: the message has only the topic's id"),
        ("app@…7.25", "a client id that hosts share, with the end of the address"),
        ("≥40, ≤40, ~40", "at least, at most or about 40: a part of the data is unknown"),
    ],
);

pub(crate) const SEGMENTS: Legend =
    ("legend of the segments", &[("50486*", "a TCP window whose scale factor was not captured")]);

pub(crate) const MESSAGE: Legend = (
    "legend of the tree and the grid",
    &[
        ("[0x001f, 4B]", "the offset and size of a field"),
        ("[1:0x0000, 74B]", "the same in the first decompressed buffer"),
        ("!-▸", "a folded row that holds a fault"),
        ("not checked", "this value tells the broker to skip the check of that field"),
        ("** -- ^", "a secret; a byte that was not captured; bytes are missing here"),
        ("underlined bytes", "a fault if bold; otherwise every other field, like shading"),
        ("╬ ┿ ╪", "in a scrollbar: a problem, a bookmark, a search match"),
    ],
);

pub(super) const ALL: &[Legend] = &[LIST, NAMES, SEGMENTS, MESSAGE];
