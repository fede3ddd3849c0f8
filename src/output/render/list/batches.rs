//! Lists the record batches of a log segment as table rows or JSON lines.

use std::fmt::Write;

use serde_json::{Map, Value as Json, json};

use crate::analysis::model::{escape_user_input, json_problems};
use crate::output::render::text::merged;
use crate::protocol::explain;
use crate::protocol::records::{Attributes, Extent, Overview};
use crate::source::log_segment::{Batch, Ending, Partition, StoredBatch};

/// Note for a batch that extends past the end of the file.
const TRUNCATED: &str = "truncated";

/// Note for a batch whose length field is wrong.
const WRONG_SIZE: &str = "wrong size";

/// Note for unrecognised bytes between batches.
const NOT_A_BATCH: &str = "not a batch";

/// The header row for [`batch_row`].
pub fn batch_head() -> String {
    format_row([
        "n", "position", "bytes", "offsets", "time", "records", "codec", "producer", "notes",
    ])
}

/// The table row of a batch.
pub fn batch_row(batch: &Batch) -> String {
    format_row(batch_cells(batch).each_ref().map(String::as_str))
}

/// The cells of a batch, in the order of [`batch_head`].
pub(crate) fn batch_cells(batch: &Batch) -> [String; 9] {
    let (n, at, len) = (batch.n.to_string(), batch.at.to_string(), batch.len.to_string());
    let Some(overview) = batch.overview.as_ref().filter(|_| batch.is_batch()) else {
        let note = match (batch.ending, batch.extent) {
            (Some(Ending::NoBatch { .. }), _) | (None, Extent::Rest) => NOT_A_BATCH,
            (Some(Ending::Size { .. }), _) => WRONG_SIZE,
            (_, Extent::Cut(_)) | (Some(Ending::Cut), _) => TRUNCATED,
            // The size is valid, so the header is present but its format is unknown.
            (None, Extent::Whole(_)) => "unknown magic",
        };
        return [n.as_str(), &at, &len, "", "", "", "", "", note].map(str::to_owned);
    };
    let offsets = match overview.base_offset {
        Some(base) if base == overview.last_offset => base.to_string(),
        Some(base) => format!("{base}-{}", overview.last_offset),
        None => format!("?-{}", overview.last_offset),
    };
    let times = [overview.base_timestamp, overview.max_timestamp];
    let time = times.into_iter().flatten().find_map(explain::time);
    let records = overview.count().map_or_default(|count| count.to_string());
    let producer = match overview.batch.filter(|batch| batch.producer_id >= 0) {
        Some(batch) => {
            format!("{}/{}/{}", batch.producer_id, batch.producer_epoch, batch.base_sequence)
        }
        None => String::new(),
    };
    [
        n,
        at,
        len,
        offsets,
        time.unwrap_or_default(),
        records,
        codec_name(overview.attributes).unwrap_or_default(),
        producer,
        notes(batch, overview),
    ]
}

/// The `list --json` line of a batch (see docs/JSON.md).
pub(crate) fn stored_batch_json(stored: &StoredBatch<'_>) -> Json {
    let file = escape_user_input(&stored.file.path.to_string_lossy());
    let mut line = batch_json(&file, &stored.batch);
    if stored.batch.problems > 0 {
        line.insert("problems".into(), json_problems(&stored.open()));
    }
    merged(line.into(), partition_json(stored.partition))
}

/// The members `topic` and `partition`, as far as they are known.
pub(crate) fn partition_json(partition: &Partition) -> Json {
    let topic = partition.topic.as_deref().map(|topic| ("topic", Json::from(topic)));
    let number = partition.number.map(|number| ("partition", Json::from(number)));
    topic.into_iter().chain(number).collect()
}

/// The members of a batch's line that its header gives. The caller fills in `problems`.
pub(crate) fn batch_json(file: &str, batch: &Batch) -> Map<String, Json> {
    let overview = batch.overview.as_ref().filter(|_| batch.is_batch());
    let inner = overview.and_then(|overview| overview.batch);
    let attributes = overview.map(|overview| overview.attributes);
    let json = json!({
        "type": "batch",
        "n": batch.n,
        "file": file,
        "position": batch.at,
        "size": batch.len,
        "magic": overview.map(|overview| overview.magic),
        "base_offset": overview.and_then(|overview| overview.base_offset),
        "last_offset": overview.map(|overview| overview.last_offset),
        "base_timestamp": overview.and_then(|overview| overview.base_timestamp),
        "max_timestamp": overview.and_then(|overview| overview.max_timestamp),
        "codec": attributes.and_then(codec_name),
        "transactional": attributes.map(Attributes::is_transactional),
        "control": attributes.map(Attributes::is_control),
        "partition_leader_epoch": inner.map(|batch| batch.partition_leader_epoch),
        "producer_id": inner.map(|batch| batch.producer_id),
        "producer_epoch": inner.map(|batch| batch.producer_epoch),
        "base_sequence": inner.map(|batch| batch.base_sequence),
        "records": overview.and_then(Overview::count),
        "problems": [],
    });
    match json {
        Json::Object(object) => object,
        _ => Map::new(),
    }
}

/// The name of the compression codec, or `None` if the batch is uncompressed.
pub(in crate::output::render) fn codec_name(attributes: Attributes) -> Option<String> {
    match (attributes.codec_number(), attributes.codec()) {
        (0, _) => None,
        (_, Some(codec)) => Some(codec.to_string()),
        (number, None) => Some(format!("codec {number}")),
    }
}

fn notes(batch: &Batch, overview: &Overview) -> String {
    let mut notes = Vec::new();
    if overview.magic < 2 {
        notes.push(format!("magic {}", overview.magic));
    }
    if overview.attributes.is_control() && overview.magic == 2 {
        notes.push("control".to_owned());
    } else if overview.attributes.is_transactional() && overview.magic == 2 {
        notes.push("transactional".to_owned());
    }
    if batch.is_truncated() {
        notes.push(TRUNCATED.to_owned());
    } else if matches!(batch.ending, Some(Ending::Size { .. })) {
        notes.push(WRONG_SIZE.to_owned());
    } else if batch.problems > 0 {
        notes.push("malformed".to_owned());
    }
    notes.join(", ")
}

/// Aligns cells to fixed widths, sized for a day's segment, so that rows can be streamed. A wider
/// cell shifts the rest of its own row.
fn format_row(cells: [&str; 9]) -> String {
    const WIDTHS: [(usize, bool); 9] = [
        (7, true),
        (10, true),
        (8, true),
        (21, false),
        (24, false),
        (7, true),
        (6, false),
        (14, false),
        (0, false),
    ];
    let mut line = String::new();
    for (cell, (width, is_number)) in cells.into_iter().zip(WIDTHS) {
        let _ = if is_number {
            write!(line, "{cell:>width$}  ")
        } else {
            write!(line, "{cell:width$}  ")
        };
    }
    line.truncate(line.trim_end().len());
    line
}
