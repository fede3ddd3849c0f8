//! The first screen of a capture that starts in mid-stream, and of a paste, has the answer.

use kafscope::internals::schema::{ApiKey, Catalogue, Direction};
use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    random::{Random, api_plans},
    sweep::property,
    tui_shop::{fetch, fetch_response, orders, shop},
    tui_tree::{Tui, tree_rows},
};

/// DeleteTopics v3 for `orders`, and its response with TOPIC_DELETION_DISABLED.
const REQUEST: &str = "0000001f0014000300000005000561646d696e0000000100066f726465727300007530";
const RESPONSE: &str = "0000001600000005000000000000000100066f72646572730049";

fn pasted(text: &str, width: u16, height: u16) -> Tui {
    let mut tui = Tui::open(&shop(), width, height);
    tui.paste(text);
    tui
}

/// A connection that was open before the capture, and whose first message is this response.
fn starting_with(api: (&str, i16), response: &serde_json::Value) -> Traffic {
    let mut traffic = Traffic::new();
    traffic.join(1);
    traffic.orphan_response(1, api, response);
    for _ in 0..3 {
        fetch(&mut traffic, 1, "billing", &[]);
    }
    traffic
}

fn a_response_without_its_request_has_the_info_of_its_api_only_in_the_list(n_rounds: usize) {
    let mut random = Random(1);
    for _ in 0..n_rounds {
        let n_records = 2 + random.below(40);
        let batch = orders(random.below(1 << 40) as i64, 0..n_records as _).bytes();
        let traffic = starting_with(("Fetch", 12), &fetch_response(&batch));
        let mut tui = Tui::open(&traffic, 120, 40);
        let row = tui.line("Fetch?");
        assert!(row.contains(&format!("orders-2: {n_records} records")), "{row}");
        tui.run("columns n,api").find("Fetch?");
        let listed = &traffic.json(&["list"])[0];
        assert_eq!((&listed["api"], &listed["records"]), (&json!(null), &json!(0)));
        tui.session.enter("f", "Fetch");
        tui.lacks("Fetch?");
    }
}

property!(a_response_without_its_request_has_the_info_of_its_api_only_in_the_list, quick: 1, slow: 5);

#[test]
fn a_response_that_several_apis_fit_names_none() {
    let tui = Tui::open(&starting_with(("Heartbeat", 4), &json!({})), 120, 40);
    assert!(tui.line("request not captured").contains(" response "));
    tui.lacks("Heartbeat?");
}

#[test]
fn a_pasted_exchange_opens_on_its_error_which_the_list_names() {
    let mut tui = pasted(&format!("{REQUEST}\n{RESPONSE}"), 80, 24);
    assert!(tui.line("2  DeleteTopicsResponse").ends_with("TOPIC_DELETION_DISABLED"));
    tui.assert_selected("ErrorCode");
    tui.press("p").find("pasted: DeleteTopicsRequest");
    tui.press("e").assert_selected("ErrorCode");
}

fn a_paste_prefers_an_error_that_is_not_a_step_of_the_protocol(n_rounds: usize) {
    const REBALANCE_IN_PROGRESS: u16 = 27;
    const GROUP_AUTHORIZATION_FAILED: u16 = 30;
    let mut random = Random(2);
    for _ in 0..n_rounds {
        let choices = [0, 0, REBALANCE_IN_PROGRESS, GROUP_AUTHORIZATION_FAILED];
        let codes: [u16; 3] = std::array::from_fn(|_| choices[random.below(choices.len())]);
        let exchanges = (101..).zip(codes).map(|(id, code)| {
            let request = format!("00000015000c0000{id:08x}00016200016700000001 00016d");
            format!("{}\n00000006{id:08x}{code:04x}\n", request.replace(' ', ""))
        });
        let first = |wanted| codes.iter().position(|&code| code == wanted);
        let worst = first(GROUP_AUTHORIZATION_FAILED).or(first(REBALANCE_IN_PROGRESS));
        let expected = worst.map_or(1, |idx| 2 * idx + 2);
        pasted(&String::from_iter(exchanges), 120, 40).find(&format!("message {expected} of 6"));
    }
}

property!(a_paste_prefers_an_error_that_is_not_a_step_of_the_protocol, quick: 2, slow: 20);

#[test]
fn the_note_describes_the_reading_that_is_shown() {
    let mut tui = pasted("0000000f000000000000000000020100000000", 120, 40);
    for api in ["DeleteGroups", "DeleteTopics", "CreateAcls", "DeleteGroups"] {
        tui.find(&format!("pasted: {api}Response"));
        assert!(tui.line("note: ").contains(&format!("decoded as a response to {api}")));
        tui.press("#");
    }
    tui.session.enter("a", "CreateAcls");
    tui.find("pasted: CreateAclsResponse v3, reinterpreted");
}

#[test]
fn the_name_of_an_api_keeps_a_known_version() {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "billing", ("Fetch", 13), &json!({}), &json!({}));
    let mut tui = Tui::open(&traffic, 120, 40);
    tui.press("<enter>").session.enter("a", "Metadata");
    tui.find("the header names Fetch");
    tui.press("<esc>").press("r").session.enter("a", "Fetch");
    tui.find("FetchResponse v13");
}

#[test]
fn the_tree_shows_as_much_of_a_long_name_as_fits() {
    let name = "prod.eu-west-1.payments.settlement-instructions.v2";
    let mut traffic = Traffic::new();
    let request = json!({"TopicNames": [name]});
    traffic.exchange(1, "admin", ("DeleteTopics", 3), &request, &json!({}));
    for (width, n_shown) in [(80, 19), (120, 37)] {
        let mut tui = Tui::open(&traffic, width, 40);
        let rows = tree_rows(tui.press("<enter>"));
        let row = rows.iter().find(|row| row.contains("string[0]")).unwrap();
        assert!(row.contains(&format!("{}\"", &name[name.len() - n_shown..])), "{row}");
    }
}

#[test]
fn remarks_and_changes_wrap() {
    let mut traffic = Traffic::new();
    let topics = json!({"Topics": [{"TopicId": "3c9e51d0-7b2a-4f6e-8d14-a0b5c6e7f812"}]});
    traffic.exchange(1, "billing", ("Fetch", 13), &topics, &json!({}));
    let mut tui = Tui::open(&traffic, 80, 60);
    tui.press("N").find("log directory");
    tui.lacks("…");
    tui.run("layout Fetch:12").press("X").find("Changes in these versions");
    assert!(!tui.text().lines().any(|line| line.ends_with('…')), "{}", tui.text());
}

/// The names in the boxes of a page, in reading order.
fn boxed_names(page: &str) -> Vec<String> {
    let lines = Vec::from_iter(page.lines());
    let name_lines = lines.windows(2).filter(|pair| pair[0].contains('┌')).map(|pair| pair[1]);
    let cells = name_lines.flat_map(|line| line.split('│')).map(str::trim);
    cells.filter(|cell| !cell.is_empty()).map(|cell| cell.replace('?', "")).collect()
}

#[test]
fn a_wire_diagram_has_a_whole_box_for_each_field_in_wire_order() {
    let (mut tui, mut random) = (Tui::open(&shop(), 80, 250), Random(3));
    let plans = Vec::from_iter(api_plans(Direction::Response));
    let newest = |api| Catalogue::current().api_plan(api, Direction::Response, 17).unwrap();
    let chosen = (0..15).map(|_| plans[random.below(plans.len())]);
    for plan in chosen.chain([newest(ApiKey::FETCH)]) {
        tui.run(&format!("layout {}:{}", plan.api().unwrap(), plan.version));
        let page = tui.press("r W").text();
        let (_, body) = page.split_once(&format!("  {} v{}\n", plan.name, plan.version)).unwrap();
        let mut expected = Vec::from_iter(plan.body.fields.iter().map(|field| field.node.name));
        expected.extend(plan.body.flexible.then_some("tagged_fields"));
        expected.extend(plan.body.tagged.iter().map(|(_, field)| field.node.name));
        assert_eq!(boxed_names(body)[..expected.len()], expected, "{page}");
        assert!(!body.contains('…'), "{page}");
        tui.press("q q");
    }
}

#[test]
fn the_footer_quotes_the_error_message() {
    let topic = json!({"Name": "orders", "ErrorCode": 42,
        "ErrorMessage": "A manual assignment was given, but the factor is not minus one."});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("CreateTopics", 7), &json!({}), &json!({"Topics": [topic]}));
    for (width, height) in [(80, 24), (120, 40)] {
        let mut tui = Tui::open(&traffic, width, height);
        tui.press("<enter>").assert_selected("ErrorCode");
        let text = tui.text();
        let footer = Vec::from_iter(text.lines().rev().take(4)).join(" ");
        assert!(footer.contains("ErrorMessage:") && footer.contains("one.\""), "{text}");
        tui.lacks("broker's log");
    }
}

#[test]
fn a_name_in_the_tree_keeps_its_end_and_any_other_value_its_start() {
    let mut random = Random(4);
    for _ in 0..10 {
        let mut long = |end: &str| format!("start.{}.{end}", "x".repeat(60 + random.below(300)));
        let request = json!({"GroupId": long("group"), "RackId": long("rack"),
            "SubscribedTopicNames": [long("topic")]});
        let client = long("client");
        let mut traffic = Traffic::new();
        traffic.exchange(1, &client, ("ConsumerGroupHeartbeat", 0), &request, &json!({}));
        let mut tui = Tui::open(&traffic, 80 + random.below(60) as u16, 60);
        let rows = tree_rows(tui.press("<enter> z")).join("\n");
        for part in ["x.group\"", "x.topic\"", "x.client\"", "= \"start.x"] {
            assert_eq!(rows.matches(part).count(), 1, "{part}\n{rows}");
        }
    }
}
