//! The tree has one format for each width, and the documented messages look as documented.

use kafscope::{
    schema::Catalogue,
    session::{Input, Options, SchemaSummariser, Session},
    tui::{Exchanges, SessionSource},
};

use crate::support::tui_tree::{Tui, tree_rows};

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

fn column_of(row: &str, text: &str) -> Option<usize> {
    Some(row[..row.find(text)?].chars().count())
}

/// The column at which the offset and size of `row` start, unless they are too long for it.
fn place_column(row: &str) -> Option<usize> {
    let end = row.find("B]").unwrap_or_else(|| panic!("no offset and size: {row}")) + 2;
    let start = row[..end].rfind('[').unwrap();
    (end - start <= "[1:0x0000, 100B]".len()).then(|| row[..start].chars().count())
}

#[test]
fn the_columns_stay_in_place_through_every_exchange_of_the_samples() {
    // The columns of the type, the value, the offset and the description.
    let formats =
        [(80, [27, 40, 62], None), (120, [33, 50, 79], Some(94)), (200, [51, 79, 127], Some(146))];
    for (width, [ty, value, place], description) in formats {
        let (mut n_rows, mut n_ids) = (0, 0);
        for name in SAMPLES {
            let source = sample(name);
            let n_exchanges = source.status().len;
            let mut tui = Tui::on(source, width, width / 4 + 4);
            // The message, the side, the selection and the focus all change.
            for keys in ["<enter> g", "G", "r g", "<esc> j"].repeat(n_exchanges) {
                let rows = tree_rows(tui.press(keys));
                n_rows += rows.len();
                for row in &rows {
                    let screen = || format!("{name}: {row}\n{}", tui.text());
                    assert!(place_column(row).is_none_or(|x| x == place), "{}", screen());
                    assert!(row.contains("+-- ") || row.contains("+-▸ "), "{}", screen());
                    if row.contains("- correlation_id ") {
                        n_ids += 1;
                        assert_eq!(column_of(row, "int32"), Some(ty), "{}", screen());
                        assert_eq!(column_of(row, "= "), Some(value), "{}", screen());
                        let found = column_of(row, "echoed").or(column_of(row, "matches"));
                        assert_eq!(found, description, "{}", screen());
                    }
                }
            }
        }
        assert!(n_rows > 5000 && n_ids > 300, "{n_rows} rows, {n_ids} correlation ids");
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
fn the_reference_trees_are_whole_on_the_first_screen_at_120x40() {
    for name in REFERENCE_TREES {
        let (documented, tui) = reference(name, 120, 40);
        let (text, top) = (tui.text(), tui.find("message v").1.into());
        for (documented, shown) in documented.iter().zip(text.lines().skip(top)) {
            let (fields, _description) = documented.split_once("B]").unwrap();
            let mut rest = shown;
            for cell in fields.split("  ").map(str::trim) {
                let at = rest.find(cell).unwrap_or_else(|| panic!("{cell} in {shown}\n{text}"));
                rest = &rest[at + cell.len()..];
            }
            assert_eq!(shown.find("+--"), documented.find("+--"), "{text}");
        }
        let below = text.lines().nth(top + documented.len()).unwrap();
        assert!(below.starts_with(" bytes ("), "the grid is not under the tree\n{text}");
    }
}

#[test]
fn the_reference_trees_start_at_their_root_at_80x24() {
    for name in REFERENCE_TREES {
        let (documented, tui) = reference(name, 80, 24);
        let root = documented[0].split(' ').next().unwrap();
        assert!(tui.line("message v").starts_with(root), "{}", tui.text());
        let size = tui.line("+-- size");
        assert!(["int32", "= ", "[0x0000, 4B]"].iter().all(|cell| size.contains(cell)), "{size}");
    }
}
