//! Files that a release read or wrote still load completely.

use std::{fs, path::Path};

use kafscope::internals::tui::{App, Bookmarks, Config, Effect, History, Msg, Theme, draw};
use ratatui::{
    buffer::{Buffer, Cell},
    crossterm::event::KeyCode,
    layout::Rect,
};
use serde_json::Value;

const FIXTURES: &str = "tests/compat/fixtures";

fn app_with_config(text: &str) -> App {
    let config = Config::read("config.toml", text);
    App::new("test".to_owned(), 200, 30, false).configured(config, Theme::Plain)
}

fn shows_config_error(app: &App) -> bool {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 200, 30));
    draw(app, &mut buffer);
    let screen: String = buffer.content().iter().map(Cell::symbol).collect();
    screen.contains("config.toml")
}

#[test]
fn config_with_every_setting_and_action_loads() {
    assert!(shows_config_error(&app_with_config("keys.bogus = 'q'")));
    for name in ["config.toml", "8eeb85ae/config.toml"] {
        let mut app = app_with_config(&fs::read_to_string(Path::new(FIXTURES).join(name)).unwrap());
        assert!(!shows_config_error(&app), "{name}");
        let mut quits = |key: KeyCode| matches!(app.update(Msg::Key(key.into())), Effect::Quit);
        assert!(!quits(KeyCode::Char('q')));
        assert!(quits(KeyCode::F(10)));
    }
}

#[test]
fn history_survives_loading_and_saving() {
    for name in ["history.json", "cb30822/history.json", "8eeb85ae/history.json"] {
        let released = Path::new(FIXTURES).join(name);
        let directory = tempfile::tempdir().unwrap();
        let saved = directory.path().join("history.json");
        History::read(&released).write(&saved).unwrap();
        let json = |path| serde_json::from_slice::<Value>(&fs::read(path).unwrap()).unwrap();
        let saved = json(&saved);
        for (name, value) in json(&released).as_object().unwrap() {
            assert_eq!(&saved[name], value, "{name}");
        }
    }
}

#[test]
fn bookmarks_are_found_beside_their_capture() {
    let file = Bookmarks::file(&Path::new(FIXTURES).join("topics.pcap"));
    let bookmarks = Bookmarks::read(&file).unwrap();
    assert_eq!(bookmarks.all().collect::<Vec<_>>(), [6]);
    assert_eq!(bookmarks.note(6), Some("topic exists"));
}

#[test]
fn version_2_bookmarks_survive_loading_and_saving() {
    let released = Path::new(FIXTURES).join("cb30822/topics.pcap.bookmarks");
    let bookmarks = Bookmarks::read(&released).unwrap();
    assert_eq!(bookmarks.all().collect::<Vec<_>>(), [6, 8]);
    assert_eq!(bookmarks.note(8), Some("größe \"quoted\""));
    let saved = tempfile::NamedTempFile::new().unwrap();
    bookmarks.write(saved.path()).unwrap();
    assert_eq!(fs::read(&saved).unwrap(), fs::read(released).unwrap());
}

#[test]
fn comments_survive_loading_and_saving() {
    let released = Path::new(FIXTURES).join("comments/topics.pcap.bookmarks");
    let bookmarks = Bookmarks::read(&released).unwrap();
    assert_eq!(bookmarks.all().collect::<Vec<_>>(), [6, 8]);
    let saved = tempfile::NamedTempFile::new().unwrap();
    bookmarks.write(saved.path()).unwrap();
    assert_eq!(fs::read(&saved).unwrap(), fs::read(released).unwrap());
}
