//! The keys and the legend of the timeline, for the footer and the help.

use crate::analysis::stats::timeline::MarkKind;
use crate::output::render::timeline::wording::{CAPTURE_GAP, mark_names};
use crate::tui::keys::{Action, Hint};

/// Each hint and what its keys do here, most important first.
pub(crate) const KEYS: [(Hint, &str); 9] = [
    ((&[Action::Open], "exchanges"), "list the exchanges under the cursor"),
    ((&[Action::Taller, Action::Lower], "zoom"), "zoom in/out at the cursor"),
    ((&[Action::NextPane], "findings"), "return to the findings"),
    (
        (&[Action::NextExchange, Action::PreviousExchange], "event"),
        "go to the next/previous finding, or mark in the lane",
    ),
    ((&[Action::MarkTime], "range"), "start or cancel a range that reaches to the cursor"),
    ((&[Action::Zoom], "maximise"), "maximise the timeline and unfold quiet lanes, or restore it"),
    ((&[Action::ColumnLeft, Action::ColumnRight], "time"), "move back/forward in time"),
    ((&[Action::Up, Action::Down], "lane"), "go to the lane above/below"),
    ((&[Action::Quit], "back"), "leave the findings tab"),
];

const MARKS: [MarkKind; 8] = [
    MarkKind::Error,
    MarkKind::Evidence,
    MarkKind::Rebalance,
    MarkKind::Joined,
    MarkKind::Left,
    MarkKind::Unreachable,
    MarkKind::Leader,
    MarkKind::Other,
];

/// The symbols and their meanings.
pub(crate) fn legend() -> Vec<(&'static str, String)> {
    let marks = MARKS.map(mark_names).map(|(symbol, _, meaning)| format!("{symbol} {meaning}"));
    vec![
        ("├──┤ !", "the period of a finding; a lane that a finding names".to_owned()),
        (
            "▂▅█",
            "the longest wait for a response, or a group's lag; the peak is at right".to_owned(),
        ),
        ("▁ ░", format!("quiet; {CAPTURE_GAP}. A blank means no traffic")),
        ("marks", marks.join(", ")),
    ]
}
