//! Every screen describes its fields, says where the selection is, and offers only keys that work.

use std::assert_matches;

use kafscope::internals::{
    records::Codec,
    schema::Catalogue,
    tui::{Exchanges, Msg, SessionSource},
};
use ratatui::style::Modifier;
use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    program::kafscope,
    random::Random,
    sweep::property,
    timed_capture,
    tui_shop::{TIMESTAMP, fetch, hex, orders, produced, shop},
    tui_tree::{Tui, tree_rows},
};

const SIZES: [(u16, u16); 3] = [(80, 24), (120, 40), (200, 50)];

fn delete_topics() -> Vec<u8> {
    [&[0, 0, 0, 0x23, 0, 0x14, 0, 6, 0, 0, 0, 0, 0, 0, 0, 2, 1][..], &[0; 22]].concat()
}

fn sample(width: u16, height: u16) -> Tui {
    let session = Box::leak(Box::new(timed_capture::session("samples/cluster.pcap.zst".as_ref())));
    Tui::on(SessionSource::new(session, Catalogue::current()), width, height)
}

fn footer(tui: &Tui) -> String {
    tui.line("? help")
}

/// The numbers of digits in the grid under the cursor, and of the others that are selected.
fn marked_digits(tui: &Tui) -> (usize, usize) {
    let (buffer, top) = (tui.buffer(), tui.find(" 0  1  2  3 ").1);
    let rows = (top + 1..buffer.area.height).take_while(|&y| buffer[(0, y)].symbol() == "0");
    let cells = rows.flat_map(|y| (6..54).map(move |x| (x, y))).map(|at| &buffer[at]);
    let digits = cells.filter(|cell| cell.symbol().chars().all(|it| it.is_ascii_hexdigit()));
    let marked = digits.filter(|cell| cell.modifier.contains(Modifier::REVERSED));
    let (cursor, others): (Vec<_>, Vec<_>) =
        marked.partition(|cell| cell.modifier.contains(Modifier::UNDERLINED));
    (cursor.len(), others.len())
}

#[test]
fn a_paste_describes_its_fields_in_the_lines_that_the_grid_leaves() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.paste(&hex(&delete_topics()));
    assert_eq!(tui.find("The topic name").1, tui.find("+-- Name").1 + 1);
    assert_eq!(tree_rows(&tui).len(), 17);
    tui.find("0020  00 00 00 00 00 00 00");
    assert!(footer(tui.resize(80, 24)).contains("m descriptions"));
    tui.press("m").find("number of bytes that follow");

    // The grid needs all spare lines.
    let long = [&[0, 0, 0, 252, 0, 18, 0, 0, 0, 0, 0, 1, 0, 242][..], &[b'c'; 242]].concat();
    Tui::open(&shop(), 120, 34).paste(&hex(&long)).find("00f0  63");
}

#[test]
#[ignore = "slow"]
fn a_capture_has_descriptions_from_160_columns_and_offers_them_below() {
    for width in [120, 159, 160, 161, 175, 200] {
        let mut tui = sample(width, 45);
        let has_column = tui.line("+-- size").contains("number of bytes that follow");
        assert!(has_column || width < 160, "{}", tui.text());
        assert_eq!(footer(&tui).contains("m descriptions"), !has_column, "{}", tui.text());
        assert!(has_column || footer(tui.press("<enter>")).contains("m descriptions"));
    }
}

#[test]
#[ignore = "slow"]
fn a_struct_that_opens_selected_leaves_the_grid_alone() {
    for (width, height) in SIZES {
        let mut tui = sample(width, height);
        tui.run("theme dark");
        for n in ["1", "2", "26"] {
            tui.run(n).find("0000  00 00");
            assert_eq!(marked_digits(&tui), (0, 0), "{}", tui.text());
        }
        // The body of 30 bytes, and then a string of 6.
        assert_matches!(marked_digits(tui.run("1").press("<tab>")), (0, 54..));
        assert_eq!(marked_digits(tui.press("j k")), (0, 60));
        assert_eq!(marked_digits(tui.press("j j")), (0, 12));
        assert_eq!(marked_digits(tui.press("<tab>")), (2, 10));
        assert_matches!(marked_digits(tui.press("<esc> g")), (0, 96..));
    }
}

#[test]
fn the_footer_names_the_way_back() {
    for (width, height) in SIZES {
        let mut tui = Tui::open(&shop(), width, height);
        assert!(!footer(&tui).contains("Esc"));
        assert!(footer(tui.press("<enter>")).contains("Esc back"));
        assert!(tui.press("<esc>").line("exchange 1 of 5").starts_with('━'));
        assert!(footer(tui.paste(&hex(&delete_topics()))).contains("Esc back"));
        assert!(!footer(&tui).contains("e problem"));
        tui.press("<esc>").find("exchange 1 of 5");
        assert!(footer(tui.press("4")).contains("q back"));
    }
}

#[test]
fn the_keys_beside_the_grid_work_from_the_list() {
    let mut tui = Tui::open(&produced(&["long ".repeat(400)]), 120, 40);
    tui.lacks("v more");
    tui.lacks("value of the record");
    tui.find("x: source field");
    tui.press("x").find(" bytes (");
    tui.lacks("d: decompressed");
    Tui::open(&produced(&["long ".repeat(400)]), 120, 40).press("<enter>").find("… v more");
}

fn a_clicked_field_keeps_its_line(n_rounds: usize) {
    let mut random = Random(1);
    for (width, height) in SIZES {
        let mut tui = sample(width, height);
        for _ in 0..n_rounds {
            tui.run(&(1 + random.below(74)).to_string());
            let text = tui.text();
            let rows = Vec::from_iter((0..).zip(text.lines()).filter(|it| it.1.contains("+-")));
            let (y, _) = rows[random.below(rows.len())];
            tui.session.click(20 + random.below(8) as u16, y);
            // This key has no effect on the selection.
            let buffer = tui.press("u").buffer();
            assert!(buffer[(20, y)].modifier.contains(Modifier::REVERSED), "{y}\n{}", tui.text());
            assert_ne!(buffer[(0, y)].symbol(), "━ ");
            tui.press("<esc>");
        }
    }
}

property!(a_clicked_field_keeps_its_line, quick: 1, slow: 20);

#[test]
fn a_search_goes_on_from_the_rows_into_the_messages() {
    let mut tui = sample(120, 40);
    tui.session.enter("/", "1005");
    tui.find("1 of 1 matching row");
    tui.press("n").find("no further row matches");
    tui.assert_selected("= 1005");
    assert!(tui.press("N").line("exchange 15 of 74").starts_with('━'), "{}", tui.text());
    assert!((0..5).any(|_| tui.press("n").text().contains("order-1005")));
}

#[test]
#[ignore = "slow"]
fn a_search_that_only_rows_match_stays_among_them() {
    for (text, first) in [("47700", "3"), ("orders-1", "18")] {
        let mut tui = sample(200, 50);
        tui.session.enter("/", text);
        let mut visited = Vec::new();
        for _ in 0..20 {
            let title = tui.line("━ cluster.pcap.zst: exchange ");
            visited.push(title.split_whitespace().nth(3).unwrap().to_owned());
            tui.press("n");
        }
        assert_eq!(visited[0], first);
        assert!(visited[1..].contains(&visited[0]), "{visited:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_topic_with_an_inferred_name_keeps_its_partition_in_the_title() {
    let path = "samples/production.pcap.zst";
    let session = &*Box::leak(Box::new(timed_capture::session(path.as_ref())));
    for (width, height) in SIZES {
        let source = || SessionSource::new(session, Catalogue::current());
        let mut tui = Tui::on(source(), width, height);
        // The analysis has inferred the names, which changes the status.
        tui.session.send(Msg::Status(source().status()));
        let title = tui.run("704").line("request: ProduceRequest");
        assert!(title.contains("-36") && title.contains("offset 4182758809, 1 of 2"), "{title}");
    }
}

fn a_produced_record_has_the_offset_that_the_broker_gave_it_or_none(n_rounds: usize) {
    let mut random = Random(1);
    for _ in 0..n_rounds {
        let (n_records, base_offset) = (1 + random.below(5), 4_186_200_000 + random.below(999));
        let (error, is_answered) = ([0, 0, 6][random.below(3)], random.below(4) > 0);
        let mut batch = orders(0, 0..n_records as u32);
        if random.below(2) == 0 {
            batch = batch.compressed(Codec::Gzip);
        }
        let partition = |index| json!({"Index": index, "Records": hex(&batch.bytes())});
        let topic = json!({"Name": "orders", "PartitionData": [partition(2), partition(5)]});
        // The response has the partitions in another order.
        let answers = json!([
            {"Index": 5, "BaseOffset": 7},
            {"Index": 2, "BaseOffset": base_offset, "ErrorCode": error},
        ]);
        let mut traffic = Traffic::new();
        let request = json!({"Acks": -1, "TopicData": [topic]});
        let pending = traffic.ask(1, "shop", ("Produce", 9), &request);
        if is_answered {
            let topic = json!({"Name": "orders", "PartitionResponses": answers});
            traffic.answer(&pending, &json!({"Responses": [topic]}));
        }
        let (width, height) = SIZES[random.below(SIZES.len())];
        let mut tui = Tui::open(&traffic, width, height);
        let nth = random.below(n_records);
        tui.press("<enter>").session.enter("/", &format!("order-{nth}"));
        let title = tui.line("request: ProduceRequest");
        let place = if is_answered && error == 0 {
            format!("offset {}, {} of {n_records}", base_offset + nth, nth + 1)
        } else {
            format!("record {} of {n_records}", nth + 1)
        };
        assert!(title.contains(&place) && title.contains("orders-2"), "{place}: {title}");
        assert!(!title.contains("batch 0") && !title.contains("uncompressed"), "{title}");
    }
}

property!(a_produced_record_has_the_offset_that_the_broker_gave_it_or_none, quick: 3, slow: 30);

#[test]
fn a_fetched_record_keeps_its_offset_in_a_narrow_title() {
    let batch = Batch::new(4_186_200_081, TIMESTAMP).record(0, None, Some(b"v"), &[]);
    let mut traffic = Traffic::new();
    fetch(&mut traffic, 1, "reader", &batch.compressed(Codec::Gzip).bytes());
    Tui::open(&traffic, 80, 24).find("› orders-2 › offset 4186200081, 1 of 1");
    Tui::open(&traffic, 120, 40).find("› batch 4186200081, gzip › offset 4186200081, 1 of 1");
}

#[test]
#[ignore = "slow"]
fn a_cut_request_is_short_and_no_other_type() {
    let request = delete_topics();
    for len in 12..request.len() {
        let (text, missing) = (hex(&request[..len]), format!("({} missing)", request.len() - len));
        let printed = kafscope(&["decode"], &text).stdout;
        assert!(printed.contains(&missing) && !printed.contains("a valid"), "{printed}");
        if len >= 16 {
            Tui::open(&shop(), 120, 40).paste(&text).find(&missing);
        }
    }
}

#[test]
fn a_response_that_is_taken_for_a_request_gets_the_key_instead_of_the_flags() {
    // InitProducerId v1 with correlation id 7, which reads as the header of Produce v7.
    let response = "00000014 00000007 00000000 0000 00000000000003e8 0000";
    assert!(kafscope(&["decode", "--request"], response).stdout.contains("try --response --api"));
    let mut tui = Tui::open(&shop(), 200, 50);
    tui.paste(response).session.enter("a", "--request");
    tui.find("press a and name it");
    tui.lacks("--api");
}

#[test]
fn the_help_repeats_no_label_and_names_the_keys_of_the_footer() {
    let mut tui = Tui::open(&shop(), 120, 40);
    tui.session.enter("/", "Produce");
    assert!(tui.press("?").line("next/previous match").contains("n/N"));
    tui.lacks("end search:");
}

#[test]
fn the_proxy_options_are_described_once() {
    assert!(kafscope(&["--help"], "").stdout.contains("--tls-any-name"));
    let page = kafscope(&["list", "--help"], "").stdout;
    assert!(page.contains("--proxy <") && !page.contains("--tls-any-name"), "{page}");
    assert!(kafscope(&["completions", "bash"], "").stdout.matches("--tls-any-name").count() > 1);
}
