//! Fuzzes the renderers and the TUI. Three leading bytes select how the rest is decoded.

use kafscope::internals::{
    decode::{Framing, log, request, response},
    model::{DecodedAs, JsonLine, Truncation},
    render::{MessageSection, Palette, Parts, html, markdown, message, svg::SvgImage, write_json},
    schema::{ApiKey, Catalogue},
    tree::{Builder, Secrecy, Tree},
    tui::{App, DecodedMessage, Msg, Side, Status, draw},
};
use ratatui::{
    buffer::Buffer,
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers},
    layout::Rect,
};
use serde_json::Value as Json;

pub(super) fn run(data: &[u8]) {
    let Some((&[kind, selector, version], bytes)) = data.split_first_chunk() else {
        return;
    };
    let catalogue = Catalogue::current();
    let api = ApiKey(selector.into());
    let version = i16::from(version % 32);
    let bytes = bytes.to_vec();
    let (mut tree, decoded) = match kind & 3 {
        0 => {
            let (tree, ()) = Builder::build(bytes, log);
            (tree, None)
        }
        1 => {
            let (tree, decoded) = Builder::build(bytes, |bytes, sink| {
                request(catalogue, Framing::Sized, bytes, sink)
            });
            (tree, Some(decoded))
        }
        _ => {
            let (tree, decoded) = Builder::build(bytes, |bytes, sink| {
                response(catalogue, Framing::Sized, bytes, api, version, sink)
            });
            (tree, Some(decoded))
        }
    };
    if kind & 4 != 0 {
        tree.set_secrecy(Secrecy::Show);
    }
    let head = decoded.as_ref().map_or(DecodedAs::Records, DecodedAs::Message);
    check_json(&tree, &head);
    text(&tree);
    check_documents(&tree, &head);
    nodes(&tree);
    if kind & 0x30 == 0x30 {
        drive_tui(tree);
    }
}

/// Checks that the output is one line of valid JSON without control characters.
fn check_json(tree: &Tree, head: &DecodedAs<'_>) {
    let line = JsonLine { shows_tree: true, ..JsonLine::new(tree, head) };
    let mut text = Vec::new();
    write_json(&mut text, &line).unwrap();
    assert!(is_safe(std::str::from_utf8(&text).unwrap()));
    let parsed: Json = serde_json::from_slice(&text).unwrap();
    assert!(parsed.get("value").is_some());
}

fn text(tree: &Tree) {
    for cut in [Truncation::Short, Truncation::Wide] {
        let mut text = String::new();
        message(&mut text, tree, Parts::All, cut, Palette::Plain, |_| None).unwrap();
        for line in text.lines() {
            assert!(is_safe(line), "{line:?}");
        }
    }
}

/// Checks that documents contain no control characters or injected markup.
fn check_documents(tree: &Tree, head: &DecodedAs<'_>) {
    for cut in [Truncation::Short, Truncation::Wide] {
        let sheet = MessageSection::new(tree, head, cut);
        let (mut page, mut picture, mut markdown) = (String::new(), String::new(), String::new());
        html::message(&mut page, &sheet, 2).unwrap();
        let mut svg = SvgImage::default();
        svg.message(&sheet);
        svg.close(&mut picture).unwrap();
        markdown::message(&mut markdown, &sheet, 2).unwrap();
        for line in [&page, &picture, &markdown].into_iter().flat_map(|text| text.lines()) {
            assert!(is_safe(line), "{line:?}");
        }
        assert_eq!(page.matches("class=\"message\"").count(), 1);
        assert!(!page.contains("<script") && !page.contains("<!--"));
        assert_eq!(picture.matches("<svg").count(), 1);
    }
}

/// Whether `line` is free of control characters.
fn is_safe(line: &str) -> bool {
    !line.chars().any(char::is_control)
}

fn nodes(tree: &Tree) {
    for id in tree.nodes().take(1000) {
        let span = tree.span(id);
        assert_eq!(tree.raw_bytes(span).len(), span.len);
        for child in tree.children(id).take(1000) {
            assert_eq!(tree.parent(child), Some(id));
        }
        let _ = tree.path(id);
        if span.len > 0 && id.idx() % 16 == 0 {
            assert!(tree.at(span.buffer, span.at).is_some());
        }
    }
}

fn drive_tui(tree: Tree) {
    let mut app = App::new("fuzzed".to_owned(), 80, 24, false);
    app.update(Msg::Status(Status { len: 1, progress: 1.0, ..Status::default() }));
    app.update(Msg::Opened {
        idx: 0,
        side: Side::Request,
        message: Some(Box::new(DecodedMessage {
            decoded: None,
            tree,
            origins: Vec::new(),
            files: Vec::new(),
            comments: Vec::new(),
        })),
    });
    for key in "\tjjjjllG\tjjljlkGg[]np\tboivqc01ix+u\n|+->SyvB*".chars() {
        let code = match key {
            '\t' => KeyCode::Tab,
            '\n' => KeyCode::Enter,
            key => KeyCode::Char(key),
        };
        app.update(Msg::Key(KeyEvent::new(code, KeyModifiers::NONE)));
        let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
        draw(&app, &mut buffer);
    }
}
