//! The rows at the top of the screen.

mod tab_bar;

pub(super) use tab_bar::TabBar;
