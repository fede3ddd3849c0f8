//! The timeline above the findings: its cursor, its zoom and its keys.

mod draw;
pub(super) mod help;

use ratatui::layout::{Position, Rect};

use super::keys::Action;
use crate::analysis::history::periods::Period;
use crate::analysis::stats::timeline::{Axis, Lane, Selection, Timeline};
use crate::output::render::{
    Glyphs, Names,
    timeline::{Chart, Columns, wording},
};

/// The title, the time axis and the findings, which do not scroll.
const FIXED_ROWS: u16 = 3;

/// A timeline and the user's place in it, which survives a refresh.
#[derive(Debug)]
pub(crate) struct TimelineView {
    timeline: Timeline,
    /// The lanes that are shown unless the timeline is maximised.
    folded: Vec<Lane>,
    full_label: usize,
    pub has_focus: bool,
    is_maximised: bool,
    /// The lane of the cursor; `None` for the findings.
    lane_idx: Option<usize>,
    /// The first visible lane.
    scroll: usize,
    /// The time of the cursor. `None` is the end, which moves on with live input.
    time: Option<i64>,
    /// The start and length of what is shown, unless that is everything.
    window: Option<(i64, i64)>,
    /// The other end of a range that reaches to the cursor.
    anchor: Option<i64>,
}

impl TimelineView {
    /// Shows `timeline` at the place that the user had reached in the `previous` view.
    pub(crate) fn new(timeline: Timeline, previous: Option<TimelineView>) -> TimelineView {
        let previous = previous.as_ref();
        let selected = previous.and_then(TimelineView::lane).map(|lane| &lane.id);
        let folded = timeline.folded_lanes();
        let is_maximised = previous.is_some_and(|view| view.is_maximised);
        let lanes = if is_maximised { &timeline.lanes } else { &folded };
        TimelineView {
            full_label: Columns::full_label(&timeline.lanes).max(Columns::full_label(&folded)),
            has_focus: previous.is_some_and(|view| view.has_focus),
            is_maximised,
            lane_idx: lanes.iter().position(|lane| Some(&lane.id) == selected),
            scroll: previous.map_or(0, |view| view.scroll),
            time: previous.and_then(|view| view.time),
            window: previous.and_then(|view| view.window),
            anchor: previous.and_then(|view| view.anchor),
            timeline,
            folded,
        }
    }

    pub(crate) fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// The rows that it takes of `available`: up to two fifths, or none if no lane would fit
    /// and leave `reserved` rows.
    pub(crate) fn height(&self, available: u16, reserved: u16) -> u16 {
        let n_lanes = u16::try_from(self.lanes().len()).unwrap_or(u16::MAX);
        let limit = available.saturating_mul(2).div_ceil(5).min(available.saturating_sub(reserved));
        match self.is_maximised {
            true => available,
            false if limit <= FIXED_ROWS => 0,
            false => n_lanes.saturating_add(FIXED_ROWS).min(limit),
        }
    }

    /// Takes the focus, with the cursor where the `finding` began, in the first lane that it names.
    /// It takes the whole screen if `area`, its share, is empty.
    pub(crate) fn focus(&mut self, finding: Option<usize>, area: Rect) {
        self.has_focus = true;
        self.set_maximised(area.is_empty());
        let span = finding.and_then(|span_idx| self.timeline.spans.get(span_idx));
        if let Some(period) = span.and_then(|span| span.periods.first()) {
            self.time = Some(period.start);
        }
        let is_named = |lane: &Lane| finding.is_some_and(|span_idx| lane.spans.contains(&span_idx));
        let named = self.lanes().iter().position(is_named);
        self.lane_idx = named.or(self.lane_idx.filter(|_| span.is_none()));
    }

    pub(crate) fn blur(&mut self) {
        self.has_focus = false;
        self.anchor = None;
        self.set_maximised(false);
    }

    fn set_maximised(&mut self, is_maximised: bool) {
        self.is_maximised = is_maximised;
        self.lane_idx = self.lane_idx.min(self.lanes().len().checked_sub(1));
    }

    /// Returns `false` for an action that has no meaning here.
    pub(crate) fn perform(&mut self, action: Action, area: Rect) -> bool {
        let page = usize::from(area.height.saturating_sub(FIXED_ROWS)).max(1);
        let step = self.chart(area.width).axis.step;
        match action {
            Action::Up => self.move_lane(-1),
            Action::Down => self.move_lane(1),
            Action::PageUp => self.move_lane(-page.cast_signed()),
            Action::PageDown => self.move_lane(page.cast_signed()),
            Action::Left | Action::ColumnLeft => self.move_to(self.time().saturating_sub(step)),
            Action::Right | Action::ColumnRight => self.move_to(self.time().saturating_add(step)),
            Action::Top => self.move_to(i64::MIN),
            Action::Bottom => self.time = None,
            Action::NextExchange => self.move_to_event(true, area.width),
            Action::PreviousExchange => self.move_to_event(false, area.width),
            Action::Taller | Action::Wider => self.zoom(self.shown().1 / 2, area.width),
            Action::Lower | Action::Narrower => {
                self.zoom(self.shown().1.saturating_mul(2), area.width);
            }
            Action::Zoom => self.set_maximised(!self.is_maximised),
            Action::MarkTime => self.anchor = self.anchor.xor(Some(self.time())),
            Action::Back if self.anchor.is_some() => self.anchor = None,
            Action::Back if self.window.is_some() => self.window = None,
            Action::Back | Action::NextPane | Action::PreviousPane => self.blur(),
            _ => return false,
        }
        true
    }

    /// Moves the cursor to a click. Returns whether it was there already.
    pub(crate) fn click(&mut self, at: Position, area: Rect) -> bool {
        let chart = self.chart(area.width);
        let (axis, label) = (chart.axis, chart.columns.label);
        let before = (self.has_focus, self.lane_idx, axis.cell_at(self.time()));
        self.has_focus = true;
        let row = at.y - area.y;
        if let Some(nth) = row.checked_sub(FIXED_ROWS).map(usize::from) {
            let last = self.lanes().len().checked_sub(1);
            self.lane_idx = last.map(|last| last.min(self.scroll + nth));
        } else if row + 1 == FIXED_ROWS {
            self.lane_idx = None;
        }
        let cell = usize::from(at.x - area.x).checked_sub(label);
        let Some(cell) = cell.filter(|&cell| cell < axis.n_cells && row > 0) else {
            return false;
        };
        self.move_to(axis.start_of(cell));
        before == (true, self.lane_idx, cell)
    }

    /// The wheel zooms at the pointer over the cells, and moves through the lanes beside them.
    pub(crate) fn wheel(&mut self, at: Position, is_up: bool, area: Rect) {
        let Chart { axis, columns, .. } = self.chart(area.width);
        self.has_focus = true;
        let cell = usize::from(at.x - area.x).checked_sub(columns.label);
        match cell.filter(|&cell| cell < axis.n_cells) {
            Some(cell) => {
                self.move_to(axis.start_of(cell));
                self.perform(if is_up { Action::Taller } else { Action::Lower }, area);
            }
            None => self.move_lane(if is_up { -1 } else { 1 }),
        }
    }

    pub(crate) fn scroll_to_cursor(&mut self, area: Rect) {
        let height = usize::from(area.height.saturating_sub(FIXED_ROWS));
        let lane_idx = self.lane_idx.filter(|_| self.has_focus).unwrap_or(0);
        let n_lanes = self.lanes().len();
        self.scroll = super::widgets::scroll_to_show(self.scroll, lane_idx, height, n_lanes);
        self.window = self.window.map(|_| self.shown());
    }

    /// The cells under the cursor.
    pub(crate) fn selection(&self, width: u16) -> Cursor {
        let axis = self.chart(width).axis;
        let (period, lane) = (self.selected_period(&axis), self.lane());
        let whose = lane.map_or("all exchanges".into(), wording::lane_name);
        let [start, end] = [period.start, period.end].map(|time| wording::clock(time, axis.step));
        let whole = Axis::covering(period, 1);
        let reading = lane.and_then(|lane| lane.readings(&whole).pop());
        let marked = reading.and_then(|reading| reading.mark.or(reading.ongoing)?.n);
        Cursor {
            label: format!("{whose}, {start} to {end}"),
            measured_in: marked.or(reading.and_then(|reading| Some(reading.sample?.n))),
            selection: Selection { lane: lane.cloned(), period },
        }
    }

    fn selected_period(&self, axis: &Axis) -> Period {
        let cursor = axis.cell_at(self.time());
        let Period { start, end } = axis.period_of(cursor..cursor + 1);
        let anchor = self.anchor.unwrap_or(start);
        Period::new(start.min(anchor), end.max(anchor))
    }

    fn chart(&self, width: u16) -> Chart<'_> {
        let columns = Columns::fitting(width.into(), self.full_label);
        let (start, length) = self.shown();
        Chart {
            timeline: &self.timeline,
            axis: Axis::covering(Period::new(start, start + length), columns.cells),
            columns,
            glyphs: Glyphs::Unicode,
            names: Names::NONE,
        }
    }

    fn lanes(&self) -> &[Lane] {
        if self.is_maximised { &self.timeline.lanes } else { &self.folded }
    }

    fn lane(&self) -> Option<&Lane> {
        self.lanes().get(self.lane_idx?)
    }

    fn time(&self) -> i64 {
        let Period { start: first, end: last } = self.timeline.period;
        self.time.map_or(last, |time| time.clamp(first, last))
    }

    /// The start and length of the window, moved so that it has the cursor and is within the capture.
    fn shown(&self) -> (i64, i64) {
        let Period { start: first, end: last } = self.timeline.period;
        let (start, length) = self.window.unwrap_or((first, i64::MAX));
        let (length, time) = (length.min(last - first), self.time());
        let start = start.clamp(time.saturating_sub(length), time);
        (start.clamp(first, last - length), length)
    }

    fn move_to(&mut self, time: i64) {
        let Period { start: first, end: last } = self.timeline.period;
        self.time = (time < last).then_some(time.max(first));
    }

    fn move_lane(&mut self, by: isize) {
        let row = self.lane_idx.map_or(0, |lane_idx| lane_idx + 1);
        let row = row.saturating_add_signed(by).min(self.lanes().len());
        self.lane_idx = row.checked_sub(1);
    }

    /// Moves to the next cell in which a finding or a mark of the lane begins.
    fn move_to_event(&mut self, is_forward: bool, width: u16) {
        let axis = self.chart(width).axis;
        let cursor = axis.cell_at(self.time());
        let here = axis.period_of(cursor..cursor + 1);
        let spans = self.timeline.alarms().flat_map(|(_, span)| &span.periods);
        let marks = self.lane().into_iter().flat_map(|lane| &lane.marks);
        let periods = spans.chain(marks.map(|mark| &mark.period));
        let starts = periods.map(|period| period.start);
        let found = if is_forward {
            starts.filter(|&start| start > here.end).min()
        } else {
            starts.filter(|&start| start < here.start).max()
        };
        if let Some(time) = found {
            self.move_to(time);
        }
    }

    /// Shows about `length` nanoseconds, with the cursor staying in its column.
    fn zoom(&mut self, length: i64, width: u16) {
        let (start, old_length) = self.shown();
        let n_cells = self.chart(width).axis.n_cells as i64;
        let length = length.max(self.timeline.resolution.saturating_mul(n_cells));
        let share = (self.time() - start) as f64 / old_length as f64;
        let start = self.time().saturating_sub((share * length as f64) as i64);
        // Halving rounds down, so doubling again falls a little short of the whole.
        let whole = self.timeline.period.end - self.timeline.period.start;
        self.window = (length < whole - whole / 8).then_some((start, length));
    }
}

/// What Enter lists.
#[derive(Clone, Debug)]
pub(crate) struct Cursor {
    /// Names the list.
    pub label: String,
    pub selection: Selection,
    /// The exchange that shows the mark or value. For lag, it may precede the period.
    pub measured_in: Option<u32>,
}
