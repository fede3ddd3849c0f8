use std::collections::{BTreeSet, HashMap};

use proptest::{prelude::*, sample::select};
use unicode_width::UnicodeWidthStr;
use uuid::Uuid;

use super::{CellRoom, ColumnContent, Names, Use};
use crate::protocol::event::{Form, Naming, Text};
use crate::protocol::explain::base64;

const WORDS: [&str; 14] = [
    "orders",
    "order",
    "payments",
    "authorizations",
    "authorisations",
    "eu",
    "us",
    "v1",
    "v2",
    "retry",
    "dlq",
    "12",
    "0000000003",
    "注文",
];

const TOPICS: [&str; 5] = [
    "prod.eu-west-1.payments.authorizations.v2",
    "prod.eu-west-1.payments.authorizations.v1",
    "prod.eu-west-1.payments.authorizations.v2.retry",
    "prod.eu-west-1.payments.captures.v2",
    "prod.eu-west-1.payments.captures.v2.retry",
];

fn capitalised(word: &str) -> String {
    let mut chars = word.chars();
    chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect()
}

/// Names of one convention that share a start, with those that are prefixes of the others.
fn convention() -> impl Strategy<Value = BTreeSet<String>> {
    let words = || prop::collection::vec(select(&WORDS[..]), 1..5);
    let tail = (words(), prop::option::weighted(0.2, any::<u128>()), any::<bool>());
    let separator = select(&[".", "-", "_", ""][..]);
    (separator, words(), prop::collection::vec(tail, 1..30)).prop_map(
        |(separator, start, tails)| {
            let mut names = BTreeSet::new();
            for (words, id, has_prefixes) in tails {
                let words = start.iter().chain(&words).map(|word| match separator {
                    "" => capitalised(word),
                    _ => (*word).to_owned(),
                });
                let words = Vec::from_iter(words);
                let lens = if has_prefixes { 1 } else { words.len() }..=words.len();
                names.extend(lens.map(|len| words[..len].join(separator)));
                if let Some(id) = id.map(Uuid::from_u128) {
                    names.extend([
                        format!("{}-{id}", words.join(separator)),
                        id.to_string(),
                        base64(id),
                    ]);
                }
            }
            names
        },
    )
}

fn names_of(kinds: &[&BTreeSet<String>]) -> Names {
    Names::new(kinds.iter().map(|kind| Vec::from_iter(kind.iter().map(String::as_str))))
}

/// Whether `label` is `name` with an ellipsis in place of each omission.
fn is_excerpt(label: &str, name: &str) -> bool {
    let pattern = Vec::from_iter(label.split('…').map(regex::escape)).join(".+");
    regex::Regex::new(&format!("^{pattern}$")).unwrap().is_match(name)
}

proptest! {
    #[test]
    fn labels_fit_and_are_distinct(topics in convention(), groups in convention(), width in 12..40_usize) {
        let names = names_of(&[&topics, &groups]);
        let mut owners = HashMap::new();
        for name in topics.union(&groups) {
            let label = names.fit(&Text::name(name), width);
            prop_assert!(label.width() <= width, "{}", label);
            prop_assert_eq!(label == **name, name.width() <= width);
            prop_assert_eq!(owners.insert(label.clone(), name), None, "{} for {}", label, name);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn a_label_has_only_parts_of_its_name(topics in convention(), width in 2..40_usize) {
        let names = names_of(&[&topics]);
        for name in topics.iter().take(8) {
            let label = names.fit(&Text::name(name), width);
            prop_assert!(label.width() <= width && is_excerpt(&label, name), "{} for {}", label, name);
        }
    }

    #[test]
    fn labels_do_not_depend_on_the_order_of_names(topics in convention(), width in 8..30_usize) {
        let reversed = Names::new([Vec::from_iter(topics.iter().rev().map(String::as_str))]);
        let names = names_of(&[&topics]);
        for name in &topics {
            prop_assert_eq!(names.fit(&Text::name(name), width), reversed.fit(&Text::name(name), width));
        }
    }

    #[test]
    fn facts_beside_a_name_are_whole_or_absent(topics in convention(), index in 100..1000) {
        let (names, topic) = (names_of(&[&topics]), topics.last().unwrap());
        let text = Text::partition(topic, index) + " from 4185219837 at [2001:db8::7]:9092";
        for width in 8..text.width() {
            let cell = names.fit(&text, width);
            prop_assert!(cell.width() <= width && cell.contains(&format!("-{index}")), "{}", cell);
            prop_assert_eq!(cell.contains("from 4"), cell.contains("from 4185219837"));
            prop_assert_eq!(cell.contains('['), cell.contains("]:9092"));
        }
    }
}

#[test]
fn a_name_loses_what_the_others_share() {
    let names = Names::new([TOPICS.into()]);
    let labels = |width| TOPICS.map(|topic| names.fit(&Text::name(topic), width)).join(" ");
    let expected = "…authorizations.v2 …authorizations.v1 …authorizations.v2.retry \
                    …payments.captures.v2 …captures.v2.retry";
    assert_eq!(labels(24), expected);
    let expected =
        "…authorizatio…v2 …authorizatio…v1 …authoriza…retry …captures.v2 …captures…retry";
    assert_eq!(labels(16), expected);
}

#[test]
fn a_hash_is_dropped_unless_it_tells_names_apart() {
    let clients =
        ["gateway-7d9f8b6c5d-m8trv", "gateway-7d9f8b6c5d-x2k4q", "mailer-6c8d7f9b54-q7wzn"];
    let names = Names::new([clients.into()]);
    assert_eq!(
        clients.map(|id| names.fit(&Text::name(id), 13)),
        ["gateway…m8trv", "gateway…x2k4q", "mailer…"]
    );
}

#[test]
fn names_are_shortened_before_details_are_left_out_and_words_are_cut() {
    let names = Names::new([TOPICS.into()]);
    let forms =
        [" from 690401302", ""].map(|it| Text::partition(TOPICS[3], 7) + it + " → 3 records");
    let fitted = |width| names.cell(&forms, CellRoom::new(width));
    assert_eq!(fitted(50), "…payments.captures.v2-7 from 690401302 → 3 records");
    assert_eq!(fitted(30), "…captures.v2-7 → 3 records");
    assert_eq!(fitted(20), "…captures.v2-7 → 3…");
}

#[test]
fn the_mark_of_an_inferred_name_is_short_in_a_fitted_cell() {
    let names = Names::new([TOPICS.into(), vec!["orders"]]);
    assert_eq!(names.fit(&Text::topic("orders", "-3", true), 19), "orders-3 (inferred)");
    assert_eq!(names.fit(&Text::topic("orders", "-3", true), 18), "orders?-3");
    assert_eq!(names.fit(&Text::topic(TOPICS[3], "", true), 14), "…captures.v2?");
}

#[test]
fn a_value_has_a_label_only_if_it_is_a_name() {
    let names = Names::new([TOPICS.into()]);
    let member_id = format!("{}-{}", TOPICS[3], Uuid::from_u128(0xf98f3bda << 96));
    for (text, expected) in [
        (Text::value(&format!("\"{}\"", TOPICS[3])), "…payments.captures.v2"),
        (Text::value(&member_id), "…captures.v2-f98f3bda…"),
        (Text::value(&TOPICS[3..].join(",")), "…captures.v2,…"),
        (Text::value(&format!("\"{}x\"", TOPICS[3])), "\"prod.eu-west-1.payme…"),
        (Text::from(TOPICS[3]), "prod.eu-west-1.paymen…"),
        (Text::data(TOPICS[3]), "prod.eu-west-1.paymen…"),
        (Text::data(&"4".repeat(30)), "444444444444444444444…"),
    ] {
        assert_eq!(names.fit(&text, 22), expected);
    }
}

#[test]
fn a_name_outside_the_capture_keeps_its_last_word() {
    assert_eq!(Names::NONE.fit(&Text::name("connect-cluster-configs"), 16), "…cluster-configs");
}

#[test]
fn thousands_of_similar_names_stay_distinct() {
    let name = |n: usize| {
        let (region, stream) = (["eu-west-1", "us-east-2"][n % 2], WORDS[n / 2 % 5]);
        format!("prod.{region}.team{}.{stream}-events.v{}", n / 10 % 70, n / 700)
    };
    let topics = BTreeSet::from_iter((0..2_100).map(name));
    let names = names_of(&[&topics]);
    assert_eq!(
        BTreeSet::from_iter(topics.iter().map(|it| names.fit(&Text::name(it), 22))).len(),
        2_100
    );
}

/// The forms of a write of `n_records` to a partition.
fn write_forms(topic: &str, index: i32, n_records: u32) -> [Text; 4] {
    let count = format!("{n_records} records");
    let to = |suffix: &str| Text::name(topic) + suffix + ": " + count.as_str();
    let partition = format!("-{index}");
    [to(&partition) + " → offset 4185219837", to(&partition), to(""), count.as_str().into()]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn other_names_change_no_facts_of_a_cell(
        topics in convention(),
        mut others in convention(),
        (index, n_records) in (0..200_i32, 1..2000_u32),
    ) {
        others.extend([n_records.to_string(), index.to_string(), "records".into(), "offset".into()]);
        let topic = topics.last().unwrap();
        let forms = write_forms(topic, index, n_records);
        let [alone, crowded] = [names_of(&[&topics]), names_of(&[&(&topics | &others), &others])];
        for width in 12..90 {
            let [first, second] = [&alone, &crowded].map(|names| {
                let cell = names.cell(&forms, CellRoom::for_info(width));
                let (place, facts) = cell.rsplit_once(": ").unwrap_or(("", &cell));
                (cell.width() <= width, place.is_empty(), facts.to_owned())
            });
            prop_assert!(first.0 && first.2.starts_with(&format!("{n_records} records")), "{:?}", first);
            prop_assert_eq!(first, second);
        }
    }

    #[test]
    fn a_name_has_one_label_in_a_column(topics in convention(), width in 21..90_usize) {
        let (names, topic) = (names_of(&[&topics]), topics.last().unwrap());
        let labels = ["", ";", ";1234567", ";123456789012345"].into_iter().filter_map(|facts| {
            let cell = names.cell(&[Text::name(topic) + facts, "absent".into()], CellRoom::for_info(width));
            Some(cell.strip_suffix(facts)?.to_owned())
        });
        prop_assert!(BTreeSet::from_iter(labels.filter(|label| label != topic)).len() <= 1);
    }

    #[test]
    fn a_name_is_whole_wherever_it_fits(groups in convention(), width in 21..90_usize) {
        let (names, group) = (names_of(&[&groups]), groups.last().unwrap());
        let texts = [Text::name(group) + ", generation 12", Text::name(group)];
        let forms = [Naming::Whole, Naming::WiderLabel]
            .map(|naming| texts.clone().map(|text| Form { text, naming }));
        let cell = names.first_fitting(forms.as_flattened(), CellRoom::for_info(width));
        prop_assert!(cell.width() <= width);
        prop_assert_eq!(cell.starts_with(group), group.width() <= width, "{}", cell);
    }
}

#[test]
fn a_cell_marks_the_name_as_inferred_and_drops_details_from_the_right() {
    let names = Names::new([TOPICS.into()]);
    let forms = [
        Text::topic(TOPICS[3], "-7", true) + ": 3 records → offset 690401302",
        Text::topic(TOPICS[3], "-7", true) + ": 3 records",
        Text::topic(TOPICS[3], "", true) + ": 3 records",
        "3 records".into(),
    ];
    assert_eq!(
        names.cell(&forms, CellRoom::for_info(66)),
        "…eu-west-1.payments.captures.v2?-7: 3 records → offset 690401302"
    );
    assert_eq!(names.cell(&forms, CellRoom::for_info(40)), "…payments.captures.v2?-7: 3 records");
    assert_eq!(names.cell(&forms, CellRoom::for_info(38)), "…payments.captures.v2?: 3 records");
    assert_eq!(names.cell(&forms, CellRoom::for_info(20)), "3 records");
    assert_eq!(names.cell(&forms, CellRoom::for_info(6)), "3 rec…");
}

#[test]
fn idle_topics_take_no_word_from_those_in_use() {
    let idle = Vec::from_iter((0..300).map(|n| {
        format!(
            "prod.eu-west-{}.{}.{}.v{}",
            n % 3,
            WORDS[n / 3 % 4],
            ["captures", "authorizations"][n / 12 % 2],
            n / 24
        )
    }));
    let idle = Vec::from_iter(idle.iter().map(String::as_str));
    let alone = Names::new([TOPICS.into()]);
    let listed = Names::with_uses([(TOPICS.into(), Use::Subject), (idle.clone(), Use::Idle)]);
    for width in 16..40 {
        assert_eq!(
            TOPICS.map(|it| listed.fit(&Text::name(it), width)),
            TOPICS.map(|it| alone.fit(&Text::name(it), width))
        );
    }
    let all = BTreeSet::from_iter(idle.into_iter().chain(TOPICS));
    assert_eq!(
        BTreeSet::from_iter(all.iter().map(|it| listed.fit(&Text::name(it), 28))).len(),
        all.len()
    );
}

#[test]
fn no_cell_with_text_is_blank_or_only_an_ellipsis() {
    assert_eq!(
        Names::NONE.fit(&"[2001:db8:4:7:a1b2:c3d4:e5f6:17]:9092".into(), 16),
        "…:e5f6:17]:9092"
    );
    assert_eq!(Names::NONE.fit(&Text::name(&"billing-".repeat(70)), 12), "billing-bil…");
    assert_eq!(Names::NONE.fit(&"4185219837.5".into(), 8), "…");
}

/// Cells as tables have them: a partition, a list, an owner and a sentence.
fn table_cells(name: &str, other: &str, index: i32) -> [Text; 5] {
    [
        Text::name(name),
        Text::partition(name, index),
        Text::list(8, [name, other].map(Text::name)),
        Text::name(name) + " (rejoining)",
        Text::name(name) + format!(" joins generation {index}"),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn a_measured_column_has_one_label_for_a_name(
        topics in convention(),
        (index, width) in (0..200_i32, 14..90_usize),
    ) {
        let names = names_of(&[&topics]);
        let cells = table_cells(topics.last().unwrap(), topics.first().unwrap(), index);
        let mut content = ColumnContent::default();
        cells.iter().for_each(|cell| content.add(cell));
        let shown = cells.clone().map(|cell| names.cell(&[cell], content.room(width)));
        let topic = topics.last().unwrap();
        let label = names.label_of(topic, content.room(width).label_width.unwrap_or(width));
        for (cell, whole) in shown.iter().zip(&cells) {
            prop_assert!(cell.width() <= width);
            prop_assert!(cell.starts_with(topic) || cell.starts_with(&*label), "{:?}", shown);
            prop_assert_eq!(cell == whole.as_str(), whole.width() <= width, "{:?}", shown);
        }
        prop_assert!([topic, &*label].iter().any(|it| shown[1] == format!("{it}-{index}")), "{:?}", shown);
    }

    #[test]
    fn a_name_that_equals_a_fact_changes_no_cell_of_a_table(
        topics in convention(),
        (index, width) in (0..200_i32, 14..90_usize),
    ) {
        let topic = topics.last().unwrap();
        let facts = [index.to_string(), "joins".into(), "rejoining".into(), "generation".into()];
        let [alone, crowded] = [names_of(&[&topics]), names_of(&[&topics, &facts.into()])];
        for cell in table_cells(topic, topic, index) {
            prop_assert_eq!(alone.fit(&cell, width), crowded.fit(&cell, width));
        }
    }
}

#[test]
fn a_label_has_the_words_that_a_person_chose() {
    let group = "billing.voucher-indexer";
    let clients = vec![
        "producer-settlement-builder-tx-0",
        "consumer-settlement-builder-captures-3",
        "consumer-ledger-writer-1",
        "billing-voucher-indexer-hdzcppwqc-rrznm",
        "billing-invoice-mailer-pgsql",
    ];
    let topics = vec!["prod.billing.slot-commands.v1.dlq", "prod.search.price-updated.v2"];
    let kinds = [(vec![group], Use::Subject), (topics.clone(), Use::Subject)];
    let names = Names::with_uses(kinds.into_iter().chain([(clients.clone(), Use::ClientId)]));
    let label = |name| names.fit(&Text::name(name), 18);
    assert!(label(clients[0]).ends_with("tx-0") && !label(clients[0]).contains("producer"));
    assert!(label(clients[3]).contains("voucher") && !label(clients[3]).contains("hdz"));
    assert!(label(topics[0]).ends_with("dlq"), "{}", label(topics[0]));
}

#[test]
fn a_client_id_gives_way_to_its_host() {
    let id = "consumer-prod.payments.ledger-writer-1";
    let names = Names::new([vec![id, "consumer-prod.payments.fraud-scoring-1"]]);
    let fit = |host, width| names.fit(&Text::at_host(id, host, 9), width);
    assert_eq!(
        [fit("@…176.238", 19), fit("@…7525", 19)],
        ["…ledger…1@…176.238", "…ledger…1@…7525"]
    );
    assert_eq!(fit("@…7525", 12), "…ledger…1");
}

#[test]
fn a_cell_that_was_not_measured_keeps_its_mark() {
    let mut content = ColumnContent::default();
    content.add(&Text::name(TOPICS[2]));
    let cell =
        Names::new([TOPICS.into()]).cell(&[Text::topic(TOPICS[3], "", true)], content.room(20));
    assert_eq!(cell, "…captures.v2?");
}

#[test]
fn a_label_keeps_a_misspelt_word_and_the_end_of_a_pod() {
    let used = vec!["prod.loyalty.points-acrued.v1", "prod.billing.invoice-rendered.v2"];
    let pods = vec!["billing-refund-api-7d9f8b6c5d-tcchs", "billing-refund-api-7d9f8b6c5d-x2k4q"];
    let listed = vec!["prod.loyalty.points-accrued.v1", "prod.loyalty.tier-changed.v1"];
    let kinds = [(used.clone(), Use::Subject), (pods.clone(), Use::ClientId), (listed, Use::Idle)];
    let names = Names::with_uses(kinds);
    for width in 10..36 {
        assert!(names.fit(&Text::name(used[0]), width).contains("acrued"), "{width}");
        assert!(names.fit(&Text::name(pods[0]), width).ends_with("tcchs"), "{width}");
    }
}
