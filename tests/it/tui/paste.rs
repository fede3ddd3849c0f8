//! Several messages pasted into the TUI: listing, navigation and search.

use std::assert_matches;

use crate::support::{tui_session::Session, tui_workload::capture};
use kafscope::internals::{
    schema::Catalogue,
    tui::{Effect, EmptySource, Exchanges, Lane, Msg, SessionSource, Task},
};
use ratatui::crossterm::event::KeyCode;

/// DeleteTopics v6 for topic "orders", and a Heartbeat v0 with a wrong size prefix.
const TWO: &str = "
0000002a 0014 0006 00000005 0001 61 00
02 07 6f7264657273 00000000000000000000000000000000 00 00007530 00

00000016 000c 0000 00000006 0001 62 0001 67 00000001 0001 6d
";

fn pasted<E: Exchanges>(exchanges: E) -> Session<E> {
    let mut session = Session::on(exchanges, 80, 24);
    session.send(Msg::Paste(TWO.to_owned()));
    // The paste opens on the fault in its second message.
    session.press("p");
    session
}

fn lines<E: Exchanges>(session: &Session<E>) -> Vec<String> {
    let screen = session.screen(80, 24).replace(['⟦', '⟧'], "");
    screen.lines().skip(2).map(|line| line.trim_end().to_owned()).collect()
}

fn heading<E: Exchanges>(session: &Session<E>) -> String {
    lines(session)[0].trim_matches(['━', '─', ' ']).to_owned()
}

#[test]
fn pasted_messages_are_listed_and_navigable() {
    let mut session = pasted(EmptySource);
    let screen = lines(&session);
    assert_eq!(heading(&session), "pasted message 1 of 2");
    assert!(screen[2].starts_with("1  DeleteTopicsRequest v6"), "{screen:#?}");
    assert!(screen[3].starts_with("2  HeartbeatRequest v0"), "{screen:#?}");
    assert!(screen[3].contains("size prefix is 22"), "{screen:#?}");
    let footer = screen.last().unwrap();
    assert!(footer.contains("n/p message"), "{footer}");
    assert!(!footer.contains("exchange"), "{footer}");
    // `n` and `p` do not move the focus.
    session.press("n");
    assert_eq!(heading(&session), "pasted message 2 of 2");
    assert!(lines(&session).iter().any(|line| line.starts_with("━ pasted: Heartbeat")));
    session.press("n");
    assert_eq!(heading(&session), "pasted message 2 of 2");
    session.press("p");
    assert_eq!(heading(&session), "pasted message 1 of 2");
    // In the list, `j` and `k` move between rows and `e` jumps to the next problem.
    session.press("<esc> j");
    assert_eq!(heading(&session), "pasted message 2 of 2");
    session.press("k e");
    assert_eq!(heading(&session), "pasted message 2 of 2");
    session.enter(":", "1");
    assert_eq!(heading(&session), "pasted message 1 of 2");
    session.click(4, 5);
    assert_eq!(heading(&session), "pasted message 2 of 2");
}

#[test]
fn escape_leaves_pasted_messages_only_if_there_is_a_capture() {
    let mut session = pasted(EmptySource);
    session.press("<esc> <esc> <esc>");
    assert_eq!(heading(&session), "pasted message 1 of 2");
    assert!(session.screen(80, 24).contains("there is no capture to go back to"));
    // `q` closes the view, not the TUI.
    assert_eq!(session.press("A q"), Effect::None);
    assert_eq!(heading(&session), "pasted message 1 of 2");
    let mut session = pasted(SessionSource::new(capture(), Catalogue::current()));
    assert!(heading(&session).ends_with("Esc goes back to the exchanges"));
    session.press("<esc>");
    assert!(heading(&session).ends_with("exchange 1 of 132"), "{}", heading(&session));
}

#[test]
fn search_covers_all_pasted_messages() {
    let mut session = pasted(EmptySource);
    session.enter("/", ".generationid");
    assert_eq!(heading(&session), "pasted message 2 of 2");
    let screen = session.screen(80, 24);
    assert!(screen.contains("1 of 1 in message 2"), "{screen}");
    session.enter("/", "orders");
    assert_eq!(heading(&session), "pasted message 1 of 2");
    let path = Effect::Copy("Topics[0].Name".to_owned());
    assert_eq!(session.press("y p"), path);
    // The search wraps around to the only match.
    session.press(".");
    assert_eq!(heading(&session), "pasted message 1 of 2");
    session.enter("/", "nowhere");
    assert!(session.screen(80, 24).contains("not found in the pasted messages"));
}

#[test]
fn search_runs_in_the_background_on_the_edited_bytes() {
    let mut session = pasted(EmptySource);
    // The first letter of the topic.
    session.enter(":", "offset 18");
    session.press("c 6 1 <esc> n");
    assert!(lines(&session)[2].contains("edited"));
    assert_matches!(session.enter("/", "arders"), Effect::Run(Task::SearchPasted(_)));
    assert_eq!(heading(&session), "pasted message 1 of 2");
    let screen = session.screen(80, 24);
    assert!(screen.contains("1 of 1 in message 1"), "{screen}");
    assert!(screen.contains("\"arders\""), "{screen}");
    session.enter("/", "orders");
    let screen = session.screen(80, 24);
    assert!(screen.contains("not found in the pasted messages"), "{screen}");
    // After undo, the original text matches again.
    session.press("u");
    session.enter("/", "orders");
    assert!(session.screen(80, 24).contains("1 of 1 in message 1"));
    // Esc cancels a running search.
    let effect = session.app.update(Msg::Key(KeyCode::Char('.').into()));
    assert_matches!(effect, Effect::Run(Task::SearchPasted(_)));
    let screen = session.screen(80, 24);
    assert!(screen.contains("searching, 0 messages so far"), "{screen}");
    let effect = session.app.update(Msg::Key(KeyCode::Esc.into()));
    assert_eq!(effect, Effect::Stop(Lane::Query));
}

#[test]
fn numbers_and_problem_keys_apply_to_the_pasted_list() {
    let mut session = pasted(SessionSource::new(capture(), Catalogue::current()));
    session.enter(":", "2");
    assert!(heading(&session).starts_with("pasted message 2 of 2"));
    session.enter(":", "3");
    let screen = session.screen(80, 24);
    assert!(screen.contains("there is no message 3"), "{screen}");
    session.press("<esc>");
    session.enter(":", "1");
    // Problem navigation also works from the tree.
    session.press("] p");
    assert!(heading(&session).starts_with("pasted message 2 of 2"));
    session.press("p [ p");
    assert!(heading(&session).starts_with("pasted message 1 of 2"));
    assert!(session.screen(80, 24).contains("no further message"));
    session.press("<esc>");
    session.enter(":", "2");
    assert!(heading(&session).ends_with("exchange 2 of 132"));
}

#[test]
fn messages_from_a_file_are_numbered_separately() {
    let mut session = pasted(EmptySource);
    session.app.set_paste_file("dump.txt".to_owned(), 2);
    assert_eq!(heading(&session), "dump.txt: message 1 of 2");
    let others = "0000000a0012000000000007ffff 0000000a0012000000000008ffff";
    session.send(Msg::Paste(others.to_owned()));
    assert_eq!(heading(&session), "pasted message 3 of 4");
    session.enter(":", "2");
    assert_eq!(heading(&session), "dump.txt: message 2 of 2");
}

#[test]
fn the_footer_shows_edit_keys_while_editing() {
    let mut session = pasted(EmptySource);
    session.press("c");
    let screen = lines(&session);
    let footer = screen.last().unwrap();
    assert!(footer.contains("Esc end"), "{footer}");
    assert!(!footer.contains("quit"), "{footer}");
    // After the size is changed, the row is marked as edited and shows the resulting problem.
    session.press("0 0 0 0 0 0 2 e <esc>");
    let wrong = lines(&session)[2].clone();
    let (_, problem) = wrong.split_once("edited: ").expect(&wrong);
    assert!(problem.len() > 5, "{wrong}");
    session.press("n");
    assert_eq!(lines(&session)[2], wrong);
    // Problem navigation finds it too.
    session.press("<esc> <esc> E");
    assert_eq!(heading(&session), "pasted message 1 of 2");
}

#[test]
fn filtering_requires_a_capture() {
    let mut session = pasted(EmptySource);
    session.press("f");
    assert!(session.screen(80, 24).contains("cannot filter or sort: no capture is open"));
    // With a capture, the filter shows the matching exchanges.
    let mut session = pasted(SessionSource::new(capture(), Catalogue::current()));
    session.enter("f", "api == \"Produce\"");
    assert!(heading(&session).contains("of 35 (132 total)"), "{}", heading(&session));
}
