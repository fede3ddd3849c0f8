//! The tree has one format for each width, and the documented messages look as documented.

use kafscope::internals::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser, Session},
    tui::{Exchanges, SessionSource},
};

use crate::support::{
    program::kafscope,
    tui_tree::{Tui, tree_rows},
};

const REFERENCE_TREES: [&str; 4] = [
    "delete-groups-request-v2",
    "delete-groups-response-v2",
    "delete-topics-request-v6",
    "delete-topics-response-v6",
];

/// The samples that are captures, except one that only repeats its exchanges.
const SAMPLES: [&str; 5] =
    ["cluster.pcap.zst", "slow-consumer.pcap.zst", "topics.pcap", "malformed.pcap", "tls.pcapng"];

fn sample(name: &str) -> SessionSource<'static> {
    let inputs = [Input::named(format!("samples/{name}"))];
    let session = Box::leak(Box::new(Session::open(&inputs, Options::default()).unwrap()));
    session.run(&mut SchemaSummariser::new(Catalogue::current()));
    SessionSource::new(session, Catalogue::current())
}

/// Checks that the type, the value and the offset of `row` start at `starts`, after a gap. Returns
/// whether it has a type.
#[track_caller]
fn assert_straight(row: &str, [ty, value, place]: [usize; 3]) -> bool {
    let cells = Vec::from_iter(row.chars());
    let text = |from: usize, to: usize| String::from_iter(&cells[from..to.min(cells.len())]);
    let name = text(0, value);
    let is_element = name.trim_end().ends_with(']') && cells[ty - 1] != ' ';
    let starts = if is_element { vec![value, place] } else { vec![ty, value, place] };
    for (idx, &start) in starts.iter().enumerate() {
        let cell = text(start, starts.get(idx + 1).copied().unwrap_or(usize::MAX));
        assert_eq!(cells[start - 1], ' ', "{row}");
        assert!(!cell.starts_with(' ') || cell.trim().is_empty(), "{row}");
    }
    assert!(text(place, place + 6).contains("0x"), "{row}");
    assert!(!name.contains(" = "), "{row}");
    !is_element && cells[ty] != ' '
}

#[test]
#[ignore = "slow"]
fn types_and_values_have_one_position_in_every_exchange_of_the_samples() {
    for (width, starts) in [(80, [29, 37, 62]), (120, [48, 58, 102]), (160, [48, 60, 104])] {
        let mut n_types = 0;
        for name in SAMPLES {
            let source = sample(name);
            let n_exchanges = source.status().len;
            let mut tui = Tui::on(source, width, width / 4 + 4);
            // The message, the side, the selection and the focus all change.
            for keys in ["<enter> g", "G", "r g", "<esc> j"].repeat(n_exchanges) {
                let rows = tree_rows(tui.press(keys));
                n_types += rows.iter().filter(|row| assert_straight(row, starts)).count();
            }
        }
        assert!(n_types > 5000, "{n_types} types at {width} columns");
    }
}

/// The documented rows of a reference tree, and a TUI that shows it.
fn reference(name: &str, width: u16, height: u16) -> (Vec<String>, Tui) {
    let file = |extension| format!("tests/golden/reference/{name}.{extension}");
    let read = |extension| std::fs::read_to_string(file(extension)).unwrap();
    let rows: Vec<String> = read("tree").lines().map(str::to_owned).collect();
    let mut tui = Tui::on(sample("topics.pcap"), width, height);
    match rows[0].split_once("Response") {
        // The bytes of a response do not say what it is.
        Some((api, _)) => tui.run(&format!("layout {api}:{}", &name[name.len() - 1..])).press("r"),
        None => tui.paste(&read("hex")),
    };
    (rows, tui)
}

#[test]
fn the_reference_trees_equal_their_files_up_to_the_descriptions_at_120x40() {
    for name in REFERENCE_TREES {
        let (documented, tui) = reference(name, 120, 40);
        let (text, top) = (tui.text(), tui.find("message v").1.into());
        // A layout has its descriptions on lines of their own.
        let tree = text.lines().skip(top).take_while(|line| !line.starts_with("─ bytes ("));
        let shown = tree.filter_map(|line| Some(line.split_once("B]")?.0));
        let documented = documented.iter().map(|row| row.split_once("B]").unwrap().0);
        assert_eq!(Vec::from_iter(shown), Vec::from_iter(documented), "{text}");
        let grid = text.lines().position(|line| line.starts_with("─ bytes (")).unwrap();
        let above = text.lines().nth(grid - 1).unwrap();
        assert!(above.contains("B]"), "the grid is not under the tree\n{text}");
    }
}

#[test]
fn the_reference_trees_start_at_their_root_at_80x24() {
    for name in REFERENCE_TREES {
        let (documented, tui) = reference(name, 80, 24);
        let root = documented[0].split(' ').next().unwrap();
        assert!(tui.line("[0x0000, ").starts_with(root), "{}", tui.text());
        let size = tui.line("+-- size");
        assert!(["int32", "= ", "[0x0000, 4B]"].iter().all(|cell| size.contains(cell)), "{size}");
    }
}

#[test]
fn the_name_of_a_topic_outlasts_its_id() {
    for width in [80, 120, 160] {
        let mut tui = Tui::on(sample("cluster.pcap.zst"), width, 60);
        let line = tui.run("44").press("<enter> g").line("+-- TopicId");
        assert!(line.contains("= b43323") && line.contains("orders) "), "{line}");
    }
}

#[test]
fn the_description_of_the_selected_field_is_on_the_screen_once() {
    for width in [80, 120, 160, 200, 260] {
        let mut tui = Tui::on(sample("topics.pcap"), width, 40);
        tui.press("<enter> g j j j j j j").assert_selected("+-- correlation_id");
        let words = tui.text().split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(
            words.matches("echoed back by the broker in the response").count(),
            1,
            "{}",
            tui.text()
        );
    }
}

#[test]
fn one_long_value_does_not_widen_the_other_rows_of_piped_text() {
    let args = ["show", "samples/cluster.pcap.zst", "44", "--request", "--only", "tree"];
    let text = kafscope(&args, "").stdout;
    let place = |name: &str| text.lines().find(|line| line.contains(name)).unwrap().find("[0x");
    assert!(place("+-- TopicId") > place("+-- Acks"), "{text}");
    assert_eq!(place("+-- TimeoutMs"), place("+-- Acks"), "{text}");
}
