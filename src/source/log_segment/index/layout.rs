//! The layouts of index files, as in Kafka's `OffsetIndex`, `TimeIndex`, `AbortedTxn` and
//! `ProducerSnapshot`. Every stored field is a signed big-endian integer.

use crate::protocol::event::{Meaning, Names};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IndexKind {
    Offset,
    Time,
    Transaction,
    ProducerSnapshot,
}

/// The layout of one kind of file.
#[derive(Debug)]
pub(crate) struct Layout {
    /// The name of the Kafka class.
    pub(crate) name: &'static str,
    /// The name in prose, with its article.
    pub(crate) description: &'static str,
    /// The name of the array of entries.
    pub(super) array: &'static str,
    pub(super) element: &'static str,
    pub(super) header_len: usize,
    pub(super) entry_len: usize,
    pub(crate) fields: &'static [Field],
}

/// One field of an entry.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Field {
    pub(crate) name: &'static str,
    /// Offset within the entry.
    pub(super) at: usize,
    pub(super) storage: Storage,
    pub(crate) meaning: Meaning,
    pub(super) about: &'static str,
}

/// Where the value of a field comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Storage {
    /// An integer of this many bytes.
    Int(usize),
    /// The base offset plus the int32 that precedes the field.
    AbsoluteOffset,
    /// [`LAST_SEQUENCE`] minus [`OFFSET_DELTA`].
    FirstSequence,
}

impl Field {
    const fn new(name: &'static str, at: usize, storage: Storage, about: &'static str) -> Field {
        Field { name, at, storage, meaning: Meaning::Plain, about }
    }

    const fn int(name: &'static str, at: usize, len: usize, about: &'static str) -> Field {
        Field::new(name, at, Storage::Int(len), about)
    }

    const fn time(self) -> Field {
        Field { meaning: Meaning::Time(Names::Absent), ..self }
    }

    /// Marks -1 as "none".
    const fn optional(self) -> Field {
        Field { meaning: Meaning::Number(Names::Absent), ..self }
    }

    /// Number of bytes in the file; 0 for a derived field.
    pub(super) fn len(&self) -> usize {
        match self.storage {
            Storage::Int(len) => len,
            Storage::AbsoluteOffset | Storage::FirstSequence => 0,
        }
    }
}

const fn relative_offset(at: usize) -> Field {
    Field::int("RelativeOffset", at, 4, "offset relative to the segment's base offset")
}

const fn absolute_offset(at: usize) -> Field {
    let about = "last offset of the batch: the base offset plus RelativeOffset";
    Field::new("Offset", at, Storage::AbsoluteOffset, about)
}

pub(super) const INDEX_OFFSET: Field = relative_offset(0);
pub(super) const POSITION: Field = Field::int("Position", 4, 4, "byte position in the .log file");

pub(super) const TIMESTAMP: Field =
    Field::int("Timestamp", 0, 8, "largest timestamp in the segment up to this offset").time();
pub(super) const TIME_OFFSET: Field = relative_offset(8);

pub(super) const TXN_VERSION: Field = Field::int("Version", 0, 2, "version of this entry");
pub(super) const FIRST_OFFSET: Field =
    Field::int("FirstOffset", 10, 8, "first offset of the aborted transaction");
pub(super) const LAST_OFFSET: Field = Field::int("LastOffset", 18, 8, "offset of the abort marker");

pub(super) const SNAPSHOT_VERSION: Field =
    Field::int("Version", 0, 2, "version of the file format");
pub(super) const CRC: Field = Field::int("Crc", 2, 4, "CRC-32C of the rest of the file");
pub(super) const COUNT: Field = Field::int("length", 6, 4, "");
pub(super) const LAST_SEQUENCE: Field =
    Field::int("LastSequence", 10, 4, "last sequence number of the last batch").optional();
pub(super) const OFFSET_DELTA: Field =
    Field::int("OffsetDelta", 22, 4, "last minus first offset of the last batch");

const OFFSET_INDEX: Layout = Layout {
    name: "OffsetIndex",
    description: "an offset index",
    array: "Entries",
    element: "Entry",
    header_len: 0,
    entry_len: 8,
    fields: &[INDEX_OFFSET, absolute_offset(4), POSITION],
};

const TIME_INDEX: Layout = Layout {
    name: "TimeIndex",
    description: "a time index",
    entry_len: 12,
    fields: &[TIMESTAMP, TIME_OFFSET, absolute_offset(12)],
    ..OFFSET_INDEX
};

const TRANSACTION_INDEX: Layout = Layout {
    name: "TransactionIndex",
    description: "a transaction index",
    array: "Entries",
    element: "AbortedTxn",
    header_len: 0,
    entry_len: 34,
    fields: &[
        TXN_VERSION,
        Field::int("ProducerId", 2, 8, "producer of the aborted transaction"),
        FIRST_OFFSET,
        LAST_OFFSET,
        Field::int("LastStableOffset", 26, 8, "last stable offset after the abort"),
    ],
};

const PRODUCER_SNAPSHOT: Layout = Layout {
    name: "ProducerSnapshot",
    description: "a producer snapshot",
    array: "ProducerEntries",
    element: "ProducerEntry",
    header_len: 10,
    entry_len: 46,
    fields: &[
        Field::int("ProducerId", 0, 8, "id of the producer"),
        Field::int("Epoch", 8, 2, "current epoch of the producer"),
        LAST_SEQUENCE,
        Field::int("LastOffset", 14, 8, "last offset of the last batch").optional(),
        OFFSET_DELTA,
        Field::new("FirstSequence", 26, Storage::FirstSequence, "LastSequence minus OffsetDelta"),
        Field::int("Timestamp", 26, 8, "timestamp of the last batch or marker").time(),
        Field::int(
            "CoordinatorEpoch",
            34,
            4,
            "epoch of the coordinator that wrote the last marker",
        )
        .optional(),
        Field::int("CurrentTxnFirstOffset", 38, 8, "first offset of the open transaction")
            .optional(),
    ],
};

impl IndexKind {
    const ALL: [IndexKind; 4] =
        [IndexKind::Offset, IndexKind::Time, IndexKind::Transaction, IndexKind::ProducerSnapshot];

    /// The names of the formats, as in the root of their trees.
    pub(crate) fn names() -> impl Iterator<Item = &'static str> {
        IndexKind::ALL.into_iter().map(|kind| kind.layout().name)
    }

    pub(crate) fn named(name: &str) -> Option<IndexKind> {
        let mut kinds = IndexKind::ALL.into_iter();
        kinds.find(|kind| kind.layout().name == name)
    }

    pub(crate) fn layout(self) -> &'static Layout {
        match self {
            IndexKind::Offset => &OFFSET_INDEX,
            IndexKind::Time => &TIME_INDEX,
            IndexKind::Transaction => &TRANSACTION_INDEX,
            IndexKind::ProducerSnapshot => &PRODUCER_SNAPSHOT,
        }
    }
}
