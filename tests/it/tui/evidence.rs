//! From a finding to the bytes that prove it.

use kafscope::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser, Session as Capture},
    tui::SessionSource,
};

use crate::support::tui_tree::Tui;

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");

fn open(path: &str, width: u16, height: u16) -> Tui {
    let capture = Capture::open(&[Input::named(path)], Options::default()).unwrap();
    let capture = Box::leak(Box::new(capture));
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    Tui::on(
        SessionSource::new(capture, Catalogue::current()),
        width,
        height,
    )
}
