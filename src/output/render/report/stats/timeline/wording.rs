//! The names and descriptions of what the timeline shows. All text is escaped.

use crate::analysis::history::periods::Period;
use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::timeline::{CellValue, Lane, Mark, MarkKind, Sample, Span, Timeline};
use crate::output::render::{
    report::stats::duration,
    text::{latency_text, time_of_day},
};
use crate::protocol::event::{MILLISECOND, SECOND, Text};

pub(crate) const CAPTURE_GAP: &str = "capture incomplete";

pub(crate) fn lane_name(lane: &Lane) -> Text {
    lane.id.text().escaped(escape_unquoted)
}

/// What a full bar in `lanes` stands for: a wait, and in the lane of a group a lag.
pub(crate) fn scale_texts(timeline: &Timeline, lanes: &[Lane]) -> Vec<String> {
    let scale = |is_group| {
        let lane = lanes.iter().find(|lane| lane.id.is_group() == is_group)?;
        Some(timeline.scale(lane))
    };
    let wait = scale(false).map(|nanos| format!("{} wait", duration(nanos)));
    let lag = scale(true).map(|records| format!("lag {records}"));
    wait.into_iter().chain(lag).collect()
}

/// The symbol of a mark, its name in JSON, and its meaning.
pub(crate) fn mark_names(kind: MarkKind) -> (char, &'static str, &'static str) {
    match kind {
        MarkKind::Rebalance => ('R', "rebalance", "rebalance"),
        MarkKind::Left => ('-', "left", "left"),
        MarkKind::Joined => ('+', "joined", "joined"),
        MarkKind::Unreachable => ('x', "unreachable", "unreachable"),
        MarkKind::Error => ('E', "error", "error"),
        MarkKind::Evidence => ('^', "evidence", "evidence"),
        MarkKind::Leader => ('L', "leader", "leader moved"),
        MarkKind::Other => ('*', "other", "changed"),
    }
}

/// The time of day, with the digits that tell apart times `step` nanoseconds from each other.
pub(crate) fn clock(time: i64, step: i64) -> String {
    let mut text = time_of_day(time);
    text.truncate(match step {
        SECOND.. => "00:00:00".len(),
        MILLISECOND.. => "00:00:00.000".len(),
        _ => text.len(),
    });
    text
}

/// The largest value in `readings` in at most nine columns, such as `5.58 s` or `peak 410`.
pub(crate) fn peak_text(readings: &[CellValue<'_>]) -> String {
    let samples = readings.iter().filter_map(|reading| reading.largest);
    let Some(sample) = samples.max_by_key(|sample| sample.value) else {
        return String::new();
    };
    match (sample.request, sample.value) {
        (Some(_), nanos @ ..1_000_000_000_000) => latency_text(nanos),
        (Some(_), nanos) => format!("{} min", nanos / SECOND / 60),
        (None, records @ ..10_000) => format!("peak {records}"),
        (None, records @ ..1_000_000) => format!("peak {}k", records / 1_000),
        (None, records @ ..1_000_000_000) => format!("peak {}M", records / 1_000_000),
        (None, records) => format!("peak {}G", records / 1_000_000_000),
    }
}

/// Describes one cell of a lane: any mark, then the wait or lag, then any gap in the capture.
pub(crate) fn reading_text(reading: &CellValue<'_>) -> Text {
    let parts = [
        reading.mark.or(reading.ongoing).map(mark_text),
        reading.sample.map(|sample| sample_text(sample).into()),
        reading.is_capture_gap.then(|| CAPTURE_GAP.into()),
    ];
    let text = Text::joined("; ", parts.into_iter().flatten());
    if text.is_empty() { "nothing measured".into() } else { text }
}

pub(crate) fn sample_text(sample: &Sample) -> String {
    let time = duration(sample.value);
    let n = sample.n;
    match sample.request {
        None => format!("lag {}", sample.value),
        Some(_) if sample.value == 0 => "no unintended wait".to_owned(),
        Some((api, true)) => format!("{api} waited {time} (exchange {n})"),
        Some((api, false)) => format!("{api} was unanswered for {time} (exchange {n})"),
    }
}

pub(crate) fn mark_text(mark: &Mark) -> Text {
    let text = mark.text.escaped(escape_unquoted);
    match mark.period.length() {
        nanos @ SECOND.. => text + " in " + duration(nanos),
        _ => text,
    }
}

/// Describes one period of a finding: its kind, start, duration and subject.
pub(crate) fn span_text(span: &Span, period: Period) -> Text {
    let start = clock(period.start, MILLISECOND);
    let when = match period.length() {
        0 => format!("at {start}"),
        nanos => format!("from {start} for {}", duration(nanos)),
    };
    Text::from(format!("{} {when}: ", span.kind)) + span.subject.escaped(escape_unquoted)
}
