//! Columns of the TUI's exchange list: resizing, message fields as columns, and scrolling.

use kafscope::internals::{
    schema::Catalogue,
    tui::{Effect, Exchanges, Query, QueryResult, SessionSource},
};
use ratatui::crossterm::event::{MouseButton, MouseEventKind};

use crate::support::{
    tui_session::Session,
    tui_workload::{capture, workload_tui},
};

impl Session<SessionSource<'static>> {
    /// The screen column of `title` in the list header.
    fn title_at(&self, title: &str) -> Option<usize> {
        let screen = self.screen(140, 40).replace(['⟦', '⟧'], "");
        let header = screen.lines().nth(3)?;
        let at = header.find(title)?;
        Some(header[..at].chars().count())
    }

    /// The text of each list row, starting at screen column `x`.
    fn texts_from(&self, x: usize) -> Vec<String> {
        let screen = self.screen(140, 40).replace(['⟦', '⟧'], "");
        let rows = screen.lines().skip(4);
        let rows = rows.take_while(|row| {
            row.trim_start_matches([' ', '!', '~']).starts_with(|c: char| c.is_ascii_digit())
        });
        rows.map(|row| row.chars().skip(x).collect()).collect()
    }
}

fn on_four_columns() -> Session<SessionSource<'static>> {
    let mut tui = workload_tui();
    tui.enter(":", "columns n:5,api:20,v:4,error:20");
    assert_eq!(tui.title_at("API"), Some(8));
    assert_eq!(tui.title_at("error"), Some(36));
    tui
}

#[test]
fn dragged_column_width_is_remembered() {
    let mut tui = on_four_columns();
    tui.mouse(MouseEventKind::Down(MouseButton::Left), 28, 3);
    tui.mouse(MouseEventKind::Drag(MouseButton::Left), 33, 3);
    tui.mouse(MouseEventKind::Drag(MouseButton::Left), 38, 4);
    tui.mouse(MouseEventKind::Up(MouseButton::Left), 38, 4);
    assert_eq!(tui.title_at("error"), Some(46));
    assert!(tui.shows("column api is 30 wide"));
    // The drag does not count as a header click, which would sort the list.
    assert!(!tui.heading().contains("by"), "{}", tui.heading());
    assert!(tui.app.take_history_changed());
    let memory = tui.app.history().clone();
    let mut later = workload_tui();
    later.app.set_history(memory);
    later.enter(":", "columns n,api,v,error");
    assert_eq!(later.title_at("error"), Some(46));
    // An explicit width wins, and `columns` without arguments restores the defaults.
    later.enter(":", "columns n,api:10,v,error");
    assert_eq!(later.title_at("error"), Some(26));
    later.enter(":", "columns");
    later.enter(":", "columns n,api,v,error");
    assert_ne!(later.title_at("error"), Some(26));
}

#[test]
fn keys_resize_and_fit_the_current_column() {
    let mut tui = on_four_columns();
    tui.press("l } }");
    assert_eq!(tui.title_at("error"), Some(40));
    tui.press("{");
    assert_eq!(tui.title_at("error"), Some(38));
    tui.press("~");
    let longest = tui.texts_from(7).iter().map(|row| row.split("  ").next().unwrap().len()).max();
    assert!(tui.title_at("error").unwrap() - 15 >= longest.unwrap());
    // Double-clicking the boundary fits the column too.
    let fitted = tui.title_at("error");
    tui.press("} } }");
    let boundary = tui.title_at("error").unwrap() - 8;
    tui.click(boundary as u16, 3);
    tui.mouse(MouseEventKind::Up(MouseButton::Left), boundary as u16, 3);
    tui.click(boundary as u16, 3);
    assert_eq!(tui.title_at("error"), fitted);
    tui.press("O");
    assert!(tui.heading().contains("by api"), "{}", tui.heading());
}

#[test]
fn numbers_are_never_truncated_and_widths_can_be_reset() {
    let open = workload_tui;
    let mut tui = open();
    tui.press("{ { {");
    assert!(tui.app.take_history_changed());
    // Simulates a width remembered from a capture with few exchanges.
    let mut later = open();
    later.app.set_history(tui.app.history().clone());
    let len = capture().index().len().to_string();
    later.press("G");
    let last = format!("\n {len}  ");
    assert!(later.shows(&last), "{}", later.screen(140, 40));
    later.press("~");
    assert!(later.shows("column n has automatic width"));
    let mut fresh = open();
    fresh.app.set_history(later.app.history().clone());
    assert_eq!(fresh.title_at("API"), open().title_at("API"));
}

#[test]
#[ignore = "slow"]
fn tree_field_becomes_a_sortable_column() {
    let mut tui = workload_tui();
    tui.enter(":", "columns n,api");
    tui.enter(":", "17");
    tui.enter(":", "path TimeoutMs");
    tui.press("t");
    assert!(tui.shows("added column request.body.TimeoutMs"));
    let x = tui.title_at("TimeoutMs").unwrap();
    let texts = tui.texts_from(x - 8);
    assert!(texts.iter().any(|text| text.contains("30000")), "{texts:?}");
    // The cell is empty for exchanges without the field.
    tui.enter(":", "sort -request.body.TimeoutMs");
    assert!(tui.heading().contains("by -request.body.TimeoutMs"));
    tui.press("<esc> g");
    let texts = tui.texts_from(x - 8);
    assert!(
        texts.iter().take(4).all(|text| text
            .split_whitespace()
            .next()
            .is_some_and(|text| text.parse::<i32>().is_ok())),
        "{texts:?}"
    );
    tui.press("<enter>");
    tui.enter(":", "field request.body.TimeoutMs");
    assert_eq!(tui.title_at("TimeoutMs"), None);
    tui.press("<esc>");
    tui.enter(":", "7");
    tui.enter(":", "path Topics[0].Name");
    tui.enter(":", "field topics[0].name");
    assert!(tui.shows("added column response.body.Topics[0].Name"));
    tui.enter(":", "columns n,throttle,response.body.Topics[].Name");
    assert!(tui.title_at("throttle").is_some());
    assert!(tui.title_at("Topics[].Name").is_some());
}

/// Sorting by a field decodes every exchange, which can be slow.
#[test]
fn sorting_by_a_field_can_be_cancelled() {
    let live = SessionSource::new(capture(), Catalogue::current());
    let query = Query { filter: String::new(), sort: "request.body.TimeoutMs".to_owned() };
    let mut n_reports = 0;
    let mut on_progress = |_| n_reports += 1;
    live.run_query(&query, QueryResult::default(), &|| true, &mut on_progress).unwrap();
    assert_eq!(n_reports, 0);
}

#[test]
fn invalid_columns_are_reported() {
    let mut tui = workload_tui();
    tui.enter(":", "17");
    tui.press("<enter> g j t");
    assert!(tui.shows("only header and body fields"), "{}", tui.screen(140, 40));
    tui.enter(":", "columns n,body.TimoutMs");
    assert!(tui.shows("TimeoutMs"), "{}", tui.screen(140, 40));
    tui.press("<esc>");
    tui.enter(":", "field nonsense");
    assert!(tui.shows("unknown column"), "{}", tui.screen(140, 40));
}

#[test]
fn hidden_columns_can_be_scrolled_to() {
    let mut session = Session::on(SessionSource::new(capture(), Catalogue::current()), 60, 24);
    let header = |session: &Session<SessionSource<'_>>| {
        let screen = session.screen(60, 24).replace(['⟦', '⟧'], "");
        screen.lines().nth(3).unwrap().to_owned()
    };
    let first = header(&session);
    assert!(!first.contains("client id") && first.ends_with('▸'), "{first}");
    session.press("l l l l l l l l");
    let scrolled = header(&session);
    insta::assert_snapshot!("columns_scrolled_60x24", session.screen(60, 24));
    assert!(scrolled.contains("client id") && scrolled.contains('◂'), "{scrolled}");
    assert!(scrolled.trim_start().starts_with('n'), "{scrolled}");
    session.mouse(MouseEventKind::ScrollRight, 5, 6);
    assert!(header(&session).contains("topics"));
    session.press("<shift-left> h h h h h h h h");
    assert_eq!(header(&session), first);
}

#[test]
fn truncated_tree_lines_can_be_scrolled() {
    let mut session = Session::on(SessionSource::new(capture(), Catalogue::current()), 60, 24);
    session.press("<enter>");
    let tree = |session: &Session<SessionSource<'_>>| {
        let screen = session.screen(60, 24);
        let lines: Vec<&str> = screen.lines().skip(8).take(9).collect();
        lines.join("\n")
    };
    let initial = tree(&session);
    assert!(initial.contains('…') && !initial.contains("message body, version"), "{initial}");
    let is_reached = (0..30).any(|_| {
        session.press("}");
        tree(&session).contains("message body, version")
    });
    assert!(is_reached, "{}", session.screen(60, 24));
    insta::assert_snapshot!("tree_scrolled_60x24", session.screen(60, 24));
    // Scrolling stops at the end, so the same number of steps leads back.
    session.press(" }".repeat(30).trim_start());
    let end = tree(&session);
    session.press("}");
    assert_eq!(tree(&session), end);
    session.press(" {".repeat(30).trim_start());
    assert_eq!(tree(&session), initial);
}

#[test]
fn key_of_another_pane_shows_where_it_applies() {
    let mut tui = workload_tui();
    tui.press("c");
    assert!(
        tui.shows("c: edit bytes (only in the object tree and hex grid)"),
        "{}",
        tui.screen(140, 40)
    );
    assert_eq!(tui.press("Q"), Effect::None);
}
