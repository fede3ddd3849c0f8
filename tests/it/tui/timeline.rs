//! The timeline above the findings.

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser, Session as Capture},
    tui::{Msg, SessionSource},
};
use ratatui::crossterm::event::MouseEventKind;

use crate::support::{
    network_scene::{Network, stall},
    random::Random,
    sweep::property,
    timed_capture,
    tui_session::Session,
};

fn open(net: &Network) -> Capture {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), &net.file).unwrap();
    let input = Input::named(file.path().to_str().unwrap());
    let capture = Capture::open(&[input], Options::default()).unwrap();
    capture.run(&mut SchemaSummariser::new(Catalogue::current()));
    capture
}

fn findings_tab(capture: &Capture) -> Session<SessionSource<'_>> {
    let mut tui = Session::on(SessionSource::new(capture, Catalogue::current()), 80, 24);
    tui.press("3");
    tui
}

/// The rows of the screen, without the marks of reverse video.
fn rows(tui: &Session<SessionSource<'_>>) -> Vec<String> {
    let screen = tui.screen(80, 24).replace(['⟦', '⟧'], "");
    screen.lines().map(str::to_owned).collect()
}

/// The title that has the focus.
fn focused(tui: &Session<SessionSource<'_>>) -> String {
    let mut titles = rows(tui).into_iter().filter(|row| row.starts_with('━'));
    let title = titles.next().unwrap();
    assert_eq!(titles.next(), None);
    title
}

#[test]
#[ignore = "slow"]
fn the_troubled_broker_of_many_is_first_and_the_findings_keep_the_focus() {
    let capture = open(&stall(200, 137, 10, 8));
    let mut tui = findings_tab(&capture);
    let shown = rows(&tui);
    assert!(shown[1].contains("clients waited long for responses"), "{shown:#?}");
    assert!(shown[4].contains("long-wait"), "{shown:#?}");
    assert!(shown[5].starts_with("! broker 137") && shown[5].contains("████"));
    assert!(shown[6].starts_with("  199 more, quiet ") && !shown[6].contains('█'));
    assert!(focused(&tui).starts_with("━ findings"));
    tui.press("<tab>");
    assert!(focused(&tui).contains("broker 137: ApiVersions waited 8.00 s"));
    tui.press("z <down> <down>");
    assert!(focused(&tui).contains("broker 2: "));
    tui.press("z");
    assert!(focused(&tui).contains("199 more, quiet: "));
    tui.press("1 3");
    assert!(focused(&tui).starts_with("━ findings"));
}

#[test]
fn enter_lists_the_exchanges_of_the_lane_that_overlap_the_cell() {
    let capture = open(&stall(3, 2, 10, 8));
    let index = capture.index();
    let stalled = index.exchanges().find(|exchange| exchange.latency() > Some(1_000_000_000));
    let stalled = stalled.unwrap().n;
    let mut tui = findings_tab(&capture);
    let lane: Vec<char> = rows(&tui)[5].chars().collect();
    let cells = Vec::from_iter((0..lane.len()).filter(|&x| lane[x] == '█').skip(1).step_by(3));
    assert!(cells.len() > 1, "{lane:?}");
    for x in cells {
        tui.click(x as u16, 5);
        assert!(focused(&tui).contains(&format!("(exchange {stalled})")));
        tui.click(x as u16, 5);
        let title = focused(&tui);
        assert!(title.contains("broker 2, ") && title.contains("1 of 1"), "{title}");
        tui.press("<esc>");
    }
    // A range of another lane has a request for each second.
    tui.press("z <down> g M G <enter>");
    assert!(focused(&tui).contains("of 32"), "{}", focused(&tui));
}

#[test]
fn zooming_in_and_out_again_restores_the_picture() {
    let capture = open(&stall(3, 2, 10, 8));
    let mut tui = findings_tab(&capture);
    let n_raised = |tui: &Session<SessionSource<'_>>| rows(tui)[5].matches('█').count();
    tui.press("<tab>");
    let (whole, n_whole) = (rows(&tui), n_raised(&tui));
    tui.press("+");
    assert!(n_raised(&tui).abs_diff(2 * n_whole) <= 2);
    tui.press("+ + - - -");
    assert_eq!(rows(&tui), whole);
    tui.mouse(MouseEventKind::ScrollUp, 40, 5);
    assert!(n_raised(&tui) > n_whole);
}

fn any_keys_at_any_size_leave_it_usable(n_rounds: usize) {
    let capture = open(&stall(12, 5, 20, 30));
    let mut tui = findings_tab(&capture);
    let keys = "<tab> <left> <right> <up> <down> + + - z M n p g G <enter> <esc> 3";
    let keys = Vec::from_iter(keys.split(' '));
    let (mut random, mut size) = (Random(3), (80, 24));
    for _ in 0..n_rounds {
        match random.below(12) {
            0 => {
                let side = |random: &mut Random| [1, 2, 7, 12, 30, 90][random.below(6)];
                size = (side(&mut random), side(&mut random));
                tui.send(Msg::Resize(size.0, size.1));
            }
            1 => tui.click(random.below(90) as u16, 2 + random.below(12) as u16),
            _ => drop(tui.press(keys[random.below(keys.len())])),
        }
        tui.buffer(size.0, size.1);
    }
    tui.send(Msg::Resize(80, 24));
    tui.press("1 3");
    assert!(rows(&tui)[5].starts_with("! broker 5"), "{:#?}", rows(&tui));
}

property!(any_keys_at_any_size_leave_it_usable, quick: 40, slow: 600);

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn open_connections_are_judged_like_those_of_a_file() {
    for kind in ["slow-broker", "network-stall"] {
        let name = kind.replace("stall", "stall-mtu");
        let path = format!("tests/data/incidents/java-4.4.0-{name}.pcap.zst");
        let packets = zstd::decode_all(std::fs::File::open(path).unwrap()).unwrap();
        // Followed input never ends, so neither do the connections that the recording left open.
        let mut file = tempfile::NamedTempFile::new().unwrap();
        std::io::Write::write_all(&mut file, &packets).unwrap();
        let args = ["--follow", file.path().to_str().unwrap()];
        let mut terminal = crate::support::pty::Terminal::start(&args, 120, 30);
        terminal.wait_for(&format!("<3>  {kind} "));
        terminal.send("q");
        assert!(terminal.end().success());
    }
}

#[test]
fn the_help_says_what_the_keys_and_symbols_mean_here() {
    let capture = open(&stall(3, 2, 10, 8));
    let mut tui = findings_tab(&capture);
    tui.press("<tab> ?");
    let help = rows(&tui).join("\n");
    for text in ["keys of the timeline", "list the exchanges under the cursor", "L leader moved"] {
        assert!(help.contains(text), "{help}");
    }
    assert!(!help.contains("difference") && !help.contains("pane"), "{help}");
}

#[test]
fn the_selected_finding_has_its_label_even_between_short_bars() {
    let capture = timed_capture::session("samples/slow-consumer.pcap.zst".as_ref());
    let shown = rows(&findings_tab(&capture));
    assert!(shown[4].starts_with("  findings") && shown[4].contains("poll-timeout"), "{shown:#?}");
}
