//! Checks that the TUI screenshots in `docs/pictures` match what the program draws.
//! `TRYCMD=overwrite cargo test screenshots` regenerates them.

use std::fmt::Write;

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser},
    tui::{EmptySource, Exchanges, Msg, SessionSource, TerminalColours},
};
use ratatui::{
    buffer::{Buffer, Cell},
    style::{Color, Modifier},
};

use crate::support::tui_session::Session;

/// The name and size of a screenshot, and the commands and then the keys that lead to it.
type Screenshot<'a> = (&'a str, (u16, u16), &'a [&'a str], &'a str);

const SLOW_CONSUMER: [Screenshot<'static>; 3] = [
    ("tui", (160, 42), &["36", "path Members[0].Reason"], ""),
    ("findings", (100, 24), &[], "3"),
    ("evidence", (100, 30), &[], "3 <enter> <enter>"),
];

#[test]
fn screenshots_are_current() {
    compare_all("samples/slow-consumer.pcap.zst", &SLOW_CONSUMER);
    compare_all("samples/cluster.pcap.zst", &[("capture", (120, 40), &["18"], "<enter>")]);
}

fn compare_all(path: &str, screenshots: &[Screenshot<'_>]) {
    let capture =
        kafscope::internals::session::Session::open(&[Input::named(path)], Options::default());
    let capture = capture.unwrap();
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    for &(name, (width, height), commands, keys) in screenshots {
        let live = SessionSource::new(&capture, Catalogue::current());
        let mut session = Session::on(live, width, height);
        set_colours(&mut session);
        for command in commands {
            session.enter(":", command);
        }
        session.press(keys);
        compare(name, &session.buffer(width, height));
    }
}

#[test]
fn the_screenshot_of_a_layout_is_current() {
    let (width, height) = (120, 40);
    let mut session = Session::on(EmptySource, width, height);
    set_colours(&mut session);
    session.enter(":", "layout DeleteTopics:6");
    compare("layout", &session.buffer(width, height));
}

#[test]
fn the_screenshot_of_a_paste_is_current() {
    let (width, height) = (120, 48);
    let mut session = Session::on(EmptySource, width, height);
    set_colours(&mut session);
    let hex = std::fs::read_to_string("samples/two-faults.txt").unwrap();
    session.send(Msg::Paste(hex));
    compare("paste", &session.buffer(width, height));
}

#[test]
fn the_screenshot_of_comments_is_current() {
    let (width, height) = (120, 30);
    let mut session = Session::on(EmptySource, width, height);
    set_colours(&mut session);
    session.send(Msg::Paste(std::fs::read_to_string("samples/commented.hex").unwrap()));
    session.enter(":", "path GroupId");
    session.enter(";", "client id? The two strings are swapped");
    compare("comments", &session.buffer(width, height));
}

fn set_colours(session: &mut Session<impl Exchanges>) {
    session.enter(":", "theme dark");
    let background = Some([0x16, 0x18, 0x1d]);
    session.app.set_terminal_colours(TerminalColours { has_24_bits: true, background });
}

fn compare(name: &str, screen: &Buffer) {
    let drawn = to_svg(screen);
    let file = format!("{}/docs/pictures/{name}.svg", env!("CARGO_MANIFEST_DIR"));
    if std::env::var("TRYCMD").is_ok_and(|mode| mode == "overwrite") {
        std::fs::write(&file, drawn).unwrap();
    } else {
        let stored = std::fs::read_to_string(&file).unwrap();
        assert!(stored == drawn, "{name}.svg is outdated");
    }
}

const WIDTH: f32 = 8.4;
const HEIGHT: f32 = 17.0;

/// Renders a screen as SVG, with one text element per run of equally styled cells.
fn to_svg(buffer: &Buffer) -> String {
    let (columns, rows) = (buffer.area.width, buffer.area.height);
    let (width, height) = (f32::from(columns) * WIDTH + 16.0, f32::from(rows) * HEIGHT + 16.0);
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" \
         font-family=\"ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace\" \
         font-size=\"14\">\n<rect width=\"100%\" height=\"100%\" rx=\"8\" fill=\"{BACKGROUND}\"/>\n"
    );
    for y in 0..rows {
        let mut x = 0;
        while x < columns {
            let style = style(&buffer[(x, y)]);
            let start = x;
            let mut text = String::new();
            while x < columns && self::style(&buffer[(x, y)]) == style {
                text.push_str(buffer[(x, y)].symbol());
                x += 1;
            }
            run(&mut svg, (start, y), x - start, &text, &style);
        }
    }
    svg.push_str("</svg>\n");
    svg
}

/// The foreground colour, background colour and boldness of a cell.
type CellStyle = (String, String, bool);

fn style(cell: &Cell) -> CellStyle {
    let (foreground, background) = (colour(cell.fg, FOREGROUND), colour(cell.bg, BACKGROUND));
    let bold = cell.modifier.contains(Modifier::BOLD);
    if cell.modifier.contains(Modifier::REVERSED) {
        (background, foreground, bold)
    } else {
        (foreground, background, bold)
    }
}

fn run(svg: &mut String, (x, y): (u16, u16), columns: u16, text: &str, style: &CellStyle) {
    let (foreground, background, bold) = style;
    let (left, top) = (8.0 + f32::from(x) * WIDTH, 8.0 + f32::from(y) * HEIGHT);
    if background != BACKGROUND {
        let width = f32::from(columns) * WIDTH;
        writeln!(
            svg,
            "<rect x=\"{left:.1}\" y=\"{top}\" width=\"{width:.1}\" height=\"{HEIGHT}\" fill=\"{background}\"/>"
        )
        .unwrap();
    }
    if text.trim().is_empty() {
        return;
    }
    let weight = if *bold { " font-weight=\"bold\"" } else { "" };
    let escaped = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let width = f32::from(columns) * WIDTH;
    writeln!(
        svg,
        "<text x=\"{left:.1}\" y=\"{:.1}\" fill=\"{foreground}\"{weight} xml:space=\"preserve\" \
         textLength=\"{width:.1}\">{escaped}</text>",
        top + 13.0
    )
    .unwrap();
}

const FOREGROUND: &str = "#d8dbe0";
const BACKGROUND: &str = "#16181d";

/// Converts a 24-bit colour or an entry of the 256-colour cube or grey ramp, which is all that the dark theme uses.
fn colour(colour: Color, reset: &str) -> String {
    let level = |n: u8| if n == 0 { 0 } else { 55 + 40 * n };
    let [red, green, blue] = match colour {
        Color::Reset => return reset.to_owned(),
        Color::Indexed(n @ 16..=231) => [(n - 16) / 36, (n - 16) / 6 % 6, (n - 16) % 6].map(level),
        Color::Indexed(n @ 232..) => [8 + 10 * (n - 232); 3],
        Color::Rgb(red, green, blue) => [red, green, blue],
        other => panic!("{other} depends on the terminal's palette"),
    };
    format!("#{red:02x}{green:02x}{blue:02x}")
}
