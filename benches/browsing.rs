//! TUI latency from key press to redraw, on a 100 MB message with a million fields. Up to 16 ms
//! feels instant.
//!
//! `cargo bench --bench browsing`

#![allow(clippy::print_stdout, clippy::unwrap_used)]

use std::time::{Duration, Instant};

use kafscope::internals::{
    decode::{Framing, response},
    schema::{ApiKey, Catalogue},
    tree::{Builder, Tree},
    tui::{App, DecodedMessage, Msg, Side, Status, draw},
};
use ratatui::{
    buffer::Buffer,
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers},
    layout::Rect,
};

const TOPICS: usize = 45_000;

/// Topic name length that brings the message to 100 MB.
const TOPIC_NAME_BYTES: usize = 2_200;

/// A large screen.
const SCREEN: Rect = Rect::new(0, 0, 200, 50);

fn main() {
    let start = Instant::now();
    let tree = metadata();
    println!(
        "{} nodes, {} bytes, decoded in {:.0?}",
        tree.len(),
        tree.buffers().first().unwrap().raw_bytes.len(),
        start.elapsed()
    );
    let mut app = App::new("large".to_owned(), SCREEN.width, SCREEN.height, true);
    app.update(Msg::Status(Status { len: 1, progress: 1.0, ..Status::default() }));
    let start = Instant::now();
    app.update(Msg::Opened {
        idx: 0,
        side: Side::Request,
        message: Some(Box::new(DecodedMessage {
            tree,
            decoded: None,
            origins: Vec::new(),
            files: Vec::new(),
            comments: Vec::new(),
        })),
    });
    println!("{:<34}{:>9.1?}", "opened", start.elapsed());
    let mut worst = Duration::ZERO;
    for (action, code) in [
        ("focus tree", KeyCode::Tab),
        ("unfold all", KeyCode::Char('*')),
        ("last field", KeyCode::Char('G')),
        ("up", KeyCode::Char('k')),
        ("page up", KeyCode::PageUp),
        ("fold", KeyCode::Char('h')),
        ("fold again", KeyCode::Char('h')),
        ("unfold", KeyCode::Char('l')),
        ("first field", KeyCode::Char('g')),
        ("down", KeyCode::Char('j')),
        ("fold all", KeyCode::Char('*')),
        ("focus hex grid", KeyCode::Tab),
        ("last byte", KeyCode::Char('G')),
        ("page up", KeyCode::PageUp),
        ("previous byte", KeyCode::Char('h')),
        ("inspector", KeyCode::Char('i')),
        ("field details", KeyCode::Char('v')),
        ("back", KeyCode::Esc),
        ("first byte", KeyCode::Char('g')),
        ("next problem", KeyCode::Char('e')),
    ] {
        let start = Instant::now();
        app.update(Msg::Key(KeyEvent::new(code, KeyModifiers::NONE)));
        let updated = start.elapsed();
        let mut buffer = Buffer::empty(SCREEN);
        draw(&app, &mut buffer);
        let drawn = start.elapsed();
        worst = worst.max(drawn);
        println!("{action:<34}{updated:>9.1?} {drawn:>9.1?}");
    }
    println!("{:<34}{:>19.1?}", "worst", worst);
}

/// A Metadata response of version 0.
fn metadata() -> Tree {
    let mut body = vec![0, 0, 0, 7, 0, 0, 0, 0];
    body.extend(u32::try_from(TOPICS).unwrap().to_be_bytes());
    for topic in 0..TOPICS {
        let mut name = format!("topic-{topic}-").into_bytes();
        name.resize(TOPIC_NAME_BYTES, b'x');
        body.extend([0, 0]);
        body.extend(u16::try_from(TOPIC_NAME_BYTES).unwrap().to_be_bytes());
        body.extend(name);
        body.extend([0, 0, 0, 2]);
        for partition in 0..2 {
            body.extend([0, 0, 0, 0, 0, partition, 0, 0, 0, 1]);
            body.extend([0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1]);
        }
    }
    let mut frame = u32::try_from(body.len()).unwrap().to_be_bytes().to_vec();
    frame.append(&mut body);
    let metadata = ApiKey::parse("Metadata").unwrap();
    let (tree, _) = Builder::build(frame, |bytes, sink| {
        response(Catalogue::current(), Framing::Sized, bytes, metadata, 0, sink)
    });
    tree
}
