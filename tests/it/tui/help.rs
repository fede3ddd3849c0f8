//! The help and the key hints.

use kafscope::internals::tui::{EmptySource, Msg, SessionSource};

use crate::support::{
    tui_session::Session,
    tui_shop::{shop, source},
};

fn after(keys: &str, width: u16) -> Session<SessionSource<'static>> {
    let mut session = Session::on(source(&shop()), width, 24);
    session.press(keys);
    session
}

fn plain(session: &Session<SessionSource<'static>>, width: u16) -> String {
    session.screen(width, 24).replace(['⟦', '⟧', '│'], "")
}

#[test]
#[ignore = "slow"]
fn the_help_opens_with_every_key_of_the_footer_on_one_screen() {
    let places = [
        "1",
        "<enter>",
        "<enter> <tab>",
        "2",
        "3",
        "3 <tab>",
        "3 <enter>",
        "4",
        "5",
        "6",
        "7",
        "8",
        "K",
        "K <tab>",
        "8 <enter>",
        "8 <enter> <enter>",
        "N",
    ];
    for keys in places {
        let wide = plain(&after(keys, 400), 400);
        let footer = wide.lines().last().unwrap().split("   ").next().unwrap();
        let help = plain(&after(&format!("{keys} ?"), 80), 80);
        let here = help.split("\ntabs").next().unwrap();
        assert!(here.contains("\nkeys of the "), "{help}");
        let hinted = footer.split("  ").filter_map(|hint| hint.split(' ').next());
        for key in hinted.filter(|key| !["?", "Ctrl-c"].contains(key)) {
            assert!(here.contains(&format!("\n  {key} ")), "{keys}: {key}\n{help}");
        }
    }
}

#[test]
fn the_keys_fit_40_rows_and_lead_to_the_rest() {
    let mut session = Session::on(source(&shop()), 120, 40);
    session.press("?");
    let first = session.screen(120, 40);
    assert!(first.contains("list all keys"), "{first}");
    session.press("G");
    assert!(session.screen(120, 40).contains("legend"));
    session.press("/ <enter> G");
    assert!(session.screen(120, 40).contains("mouse: click selects"));
    session.press("<esc>");
    assert!(session.screen(120, 40).contains("list all keys"));
}

#[test]
fn enter_runs_the_selected_key() {
    for (through_help, direct) in [
        ("? <enter>", "<enter>"),
        ("? j j <enter>", "f"),
        ("? / m a x i m i s e <enter> <enter>", "z"),
    ] {
        // The title names a temporary file.
        let screen = |keys| {
            let screen = plain(&after(keys, 80), 80);
            Vec::from_iter(screen.lines().skip(3).map(str::to_owned))
        };
        assert_eq!(screen(through_help), screen(direct));
    }
}

#[test]
#[ignore = "slow"]
fn duplicates_work_but_are_not_advertised() {
    for (duplicate, tab) in ["R", "S", "C", "U", "T", "P", "A"].into_iter().zip("2475638".chars()) {
        let tab_bar =
            |keys: &str| after(keys, 120).screen(120, 24).lines().next().map(str::to_owned);
        assert_eq!(tab_bar(duplicate), tab_bar(&tab.to_string()));
    }
    let mut session = Session::on(source(&shop()), 100, 250);
    session.press("? /");
    let help = session.screen(100, 250).replace('│', "");
    assert!(help.contains("\ntips"), "{help}");
    for start in ["R ", "S ", "A ", "records ", "apis ", "next-pane "] {
        assert!(!help.contains(&format!("\n  {start}")), "{start}");
    }
}

#[test]
#[ignore = "slow"]
fn the_footer_has_help_filter_and_search_at_every_width() {
    for (keys, width) in ["1", "1 <tab>", "2", "3", "4", "7"]
        .into_iter()
        .flat_map(|it| [(it, 60), (it, 80), (it, 120)])
    {
        let screen = plain(&after(keys, width), width);
        let footer = screen.lines().last().unwrap();
        assert!(
            ["? help", "f filter", "/ search"].iter().all(|it| footer.contains(it)),
            "{screen}"
        );
    }
}

#[test]
fn the_help_explains_only_the_marks_of_its_screen() {
    let help = |keys: &str| {
        let mut session = Session::on(source(&shop()), 120, 100);
        session.press(keys);
        session.screen(120, 100)
    };
    let [list, table, segments] = ["?", "4 ?", "K ?"].map(help);
    assert!(list.contains("sparkline") && !list.contains("TCP window"), "{list}");
    assert!(table.contains("a shortened name") && !table.contains("sparkline"), "{table}");
    assert!(segments.contains("TCP window"), "{segments}");
    assert!(help("4 ? / w i n d o w").contains("TCP window"));
}

#[test]
fn the_help_of_a_paste_has_its_rare_keys_and_no_tabs() {
    let mut session = Session::on(EmptySource, 120, 100);
    session.send(Msg::Paste("0000000e002a000200000000000000020100".to_owned()));
    session.press("?");
    let help = session.screen(120, 100);
    assert!(help.contains("compare the two"), "{help}");
    assert!(!help.contains("common tasks") && !help.contains("sparkline"), "{help}");
}
