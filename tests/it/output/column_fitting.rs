//! Tables on narrow terminals, and the columns that the CLI and the TUI share.

use std::path::Path;

use kafscope::internals::{
    render::{WireDiagram, html},
    schema::{ApiKey, Catalogue, Direction},
    tui::SessionSource,
};

use crate::support::{
    program::kafscope,
    pty::Terminal,
    timed_capture::{self},
    tui_session::Session,
};

const CLUSTER: &str = "samples/cluster.pcap.zst";
const REBALANCES: &str = "tests/data/incidents/librdkafka-3.9.2-rebalance-loop.pcap.zst";

/// The lines that a command prints on a terminal, of which only a note may wrap.
fn on_terminal(args: &str, width: u16) -> Vec<String> {
    let terminal = Terminal::shell(&format!("kafscope {args}; echo status $?"), width, 200);
    let screen = terminal.wait_for("\nstatus 0");
    let fits = |line: &str| line.starts_with("kafscope:") || line.chars().count() <= width.into();
    assert!(screen.lines().all(fits), "{screen}");
    screen.lines().map(squeezed).collect()
}

fn squeezed(line: &str) -> String {
    let line = line.replace(['⟦', '⟧', '│', '┃', '▸', '↓'], " ");
    Vec::from_iter(line.split_whitespace()).join(" ")
}

fn tui(path: &str, width: u16) -> Session<SessionSource<'static>> {
    let session = Box::leak(Box::new(timed_capture::session(Path::new(path))));
    Session::on(SessionSource::new(session, Catalogue::current()), width, 24)
}

/// The first line with `title` and the one after it.
fn header_and_row(screen: &str, title: &str) -> [String; 2] {
    let mut lines = screen.lines().skip_while(|line| !line.contains(title));
    [(); 2].map(|()| squeezed(lines.next().expect(screen)))
}

#[test]
fn records_keep_the_exchange_and_the_whole_key() {
    let lines = on_terminal(&format!("records {CLUSTER} --limit 3"), 80);
    let header = "exchange direction topic part offset outcome key value";
    assert_eq!(lines[0], header);
    let row = r#"18 produced orders 1 0 ok order-1004 {"order":1004,"#;
    assert!(lines[1].starts_with(row), "{lines:?}");
    assert!(lines[4].contains("too narrow for time, client id;"));
    for width in [60, 70, 100, 200] {
        let lines = on_terminal(&format!("records {CLUSTER} --limit 1"), width);
        assert!(lines[1].starts_with("18 ") && lines[1].contains(" ok order-1004 "));
    }
}

#[test]
fn records_keep_filled_and_chosen_columns() {
    let all = on_terminal(&format!("records {CLUSTER}"), 80);
    assert!(all[0].contains("outcome marks key"), "{all:?}");
    let args = format!("records {CLUSTER} --limit 1 --columns marks,client_id,key");
    assert_eq!(on_terminal(&args, 80)[0], "marks client id key");
    let piped = kafscope(&["records", CLUSTER, "--limit", "1"], "").stdout;
    assert!(piped.contains(" marks ") && piped.contains(" acknowledged "));
}

#[test]
fn the_sort_column_is_never_hidden() {
    for (command, sort, title) in [
        ("list --limit 9", "-bytes", " bytes"),
        ("list --limit 9", "client", " client "),
        ("records --limit 9", "client_id", " client id "),
        ("stats --by client", "bytes", " response B"),
    ] {
        let lines = on_terminal(&format!("{command} {CLUSTER} --sort={sort}"), 60);
        let has_title = |line: &String| line.contains(title) && !line.contains("narrow");
        assert!(lines.iter().any(has_title), "{lines:?}");
    }
}

#[test]
fn list_drops_only_default_columns() {
    let narrow = on_terminal(&format!("list {CLUSTER} --limit 9"), 50);
    assert!(narrow[0].starts_with("n API v "), "{narrow:?}");
    let args = format!("list {CLUSTER} --limit 1 --columns n,time,client,server");
    let chosen = on_terminal(&args, 40);
    assert_eq!(chosen[0], "n time client server");
    assert_eq!(chosen[1], "1 13:07:49.685386 127.0.0.1:53020 …");
}

#[test]
fn stats_hide_optional_columns_before_truncating_names() {
    let lines = on_terminal(&format!("stats {CLUSTER} --by api"), 70);
    let [header, _] = header_and_row(&lines.join("\n"), "API v");
    assert_eq!(header, "API v exchanges p99 max errors");
    assert!(lines.join("\n").contains("\nConsumerGroupHeartbeat 1 3 "));
}

#[test]
fn the_cli_and_the_tui_show_the_same_statistics() {
    let mut tui = tui(CLUSTER, 200);
    tui.press("4");
    for (by, title) in [("api", "request B"), ("client", "request B"), ("topic", "record B")] {
        let printed = kafscope(&["stats", CLUSTER, "--by", by], "").stdout;
        let table = printed.split_once("\n\n").unwrap().1;
        // The TUI also names the clients of a topic.
        let drawn = header_and_row(&tui.screen(200, 24), title)
            .map(|line| line.replace("producers consumers ", "").replace("checkout billing ", ""));
        assert_eq!(drawn, header_and_row(table, title));
        tui.press("<tab>");
    }
}

#[test]
fn the_narrow_list_says_who_is_talking() {
    let mut tui = tui(REBALANCES, 80);
    tui.enter("f", r#"api == "JoinGroup""#);
    let [header, row] = header_and_row(&tui.screen(80, 24), "latency info");
    assert_eq!(header, "n time UTC API v client id latency info");
    // The column has ten cells, and the label keeps the end in which the clients differ.
    assert!(row.contains(" billi…a-3 "), "{row}");
    tui.enter(":", "columns client_id,api,n,time");
    let [header, _] = header_and_row(&tui.screen(80, 24), "API");
    assert_eq!(header, "client id API n time UTC");
}

#[test]
fn the_wire_diagram_names_the_array_of_each_group() {
    let args = ["layout", "Fetch", "--request", "--only", "wire"];
    let text = kafscope(&args, "").stdout;
    let labels = text.lines().filter(|line| line.ends_with(':'));
    let expected = [
        "The fields of ReplicaState:",
        "Each element of Topics:",
        "  Each element of Partitions:",
        "Each element of ForgottenTopicsData:",
    ];
    let mut labels = Vec::from_iter(labels);
    labels.sort_by_key(|label| expected.iter().position(|it| it == label));
    assert_eq!(labels, expected);
    assert!(text.contains("Each element of ForgottenTopicsData:\n  TopicId "));
    let diagram = WireDiagram::of_message(Catalogue::current(), ApiKey(19), Direction::Response, 7);
    let mut page = String::new();
    html::wire(&mut page, &diagram.unwrap()).unwrap();
    assert!(page.contains(">Each element of Topics (CreatableTopicResult)<"));
}
