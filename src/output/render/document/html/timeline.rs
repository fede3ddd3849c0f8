//! Draws the lanes of the timeline, and the time axis of all charts.
