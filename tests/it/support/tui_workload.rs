//! Opens the TUI on the sample workload.

use std::sync::OnceLock;

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser},
    tui::SessionSource,
};

use crate::support::tui_session::Session;

pub(crate) fn capture() -> &'static kafscope::internals::session::Session {
    static CAPTURE: OnceLock<kafscope::internals::session::Session> = OnceLock::new();
    CAPTURE.get_or_init(|| {
        let capture = kafscope::internals::session::Session::open(
            &[Input::named("samples/workload.pcap.zst")],
            Options::default(),
        )
        .unwrap();
        capture.run(&mut SchemaSummariser::new(Catalogue::current()));
        capture
    })
}

pub(crate) fn workload_tui() -> Session<SessionSource<'static>> {
    Session::on(SessionSource::new(capture(), Catalogue::current()), 140, 40)
}

impl Session<SessionSource<'static>> {
    pub(crate) fn heading(&self) -> String {
        let screen = self.screen(140, 40).replace(['⟦', '⟧'], "");
        screen.lines().nth(2).unwrap().trim_end_matches(['━', '─', ' ']).to_owned()
    }

    pub(crate) fn shows(&self, text: &str) -> bool {
        self.screen(140, 40).replace(['⟦', '⟧'], "").contains(text)
    }
}
