//! Watching an application that was started first: live input knows what a file would.

use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    live_terminal::LiveTerminal,
    random::Random,
    tui_shop::{hex, orders},
};

const TOPICS: [&str; 2] = ["orders", "payments"];
const SECOND: u64 = 1_000_000;

/// Consumers that fetch a topic each by its id, and commit it by its name.
struct Consumers {
    traffic: Traffic,
    positions: [i64; 2],
}

impl Consumers {
    fn new() -> Consumers {
        Consumers { traffic: Traffic::new(), positions: [100, 5_000] }
    }

    fn id(topic: usize) -> String {
        format!("00000000-0000-0000-0000-00000000abc{topic}")
    }

    fn fetch(&mut self, topic: usize, offset: i64) {
        let request = json!({"MaxWaitMs": 500, "MinBytes": 1, "Topics": [
            {"TopicId": Consumers::id(topic), "Partitions": [{"FetchOffset": offset}]}]});
        let partition =
            json!({"HighWatermark": offset + 2, "Records": hex(&orders(offset, 0..2).bytes())});
        let response =
            json!({"Responses": [{"TopicId": Consumers::id(topic), "Partitions": [partition]}]});
        self.traffic.exchange(1 + topic as u8, TOPICS[topic], ("Fetch", 15), &request, &response);
        self.traffic.wait(SECOND);
    }

    fn advance(&mut self, topic: usize) {
        self.fetch(topic, self.positions[topic]);
        self.positions[topic] += 2;
        let request = json!({"GroupId": TOPICS[topic], "Topics": [
            {"Name": TOPICS[topic], "Partitions": [{"CommittedOffset": self.positions[topic]}]}]});
        let api = ("OffsetCommit", 8);
        self.traffic.exchange(1 + topic as u8, TOPICS[topic], api, &request, &json!({}));
    }

    fn ask_for_missing_topic(&mut self, name: &str) {
        for _ in 0..5 {
            let request = json!({"Topics": [{"Name": name}]});
            let response = json!({"Topics": [{"Name": name, "ErrorCode": 3}]});
            self.traffic.exchange(5, "typo", ("Metadata", 9), &request, &response);
            self.traffic.wait(3 * SECOND);
        }
    }
}

#[test]
#[ignore = "slow"]
fn names_and_findings_equal_those_of_the_file_while_the_pipe_is_open() {
    const FILTER: &str = "api == 'Fetch' && 'orders' in topics";
    let (mut was_added, mut was_withdrawn) = (false, false);
    for seed in 1..=3 {
        let (mut random, mut consumers) = (Random(seed), Consumers::new());
        let mut terminal = LiveTerminal::start("", 160, 40);
        consumers.advance(0);
        terminal.feed(&consumers.traffic).wait_for("OffsetCommit");
        terminal.send(&format!("f{FILTER}\r"));
        let mut was_named = false;
        let refuting_round = 5 + random.below(3);
        for round in 0..8 {
            match random.below(6) {
                0 => consumers.ask_for_missing_topic(&format!("missing{round}")),
                n => (0..2).for_each(|_| consumers.advance(n % 2)),
            }
            if round == refuting_round {
                // A fetch below the committed offset withdraws the name.
                consumers.fetch(0, 0);
            }
            let traffic = &consumers.traffic;
            let total = traffic.json(&["list"]).len();
            let n_named = traffic.json(&["list", "--filter", FILTER]).len();
            let mut found = traffic.json(&["check"]);
            found.retain(|line| line["severity"] == "warning");
            let findings = match found.len() {
                0 => "no known incident".to_owned(),
                n => format!("findings: {n} warning"),
            };
            let title = match n_named {
                0 => format!("waiting for more, {total} exchanges"),
                n => format!(" of {n} ({total} total)"),
            };
            terminal.feed(traffic).wait(&format!("{title} and {findings}"), |screen| {
                let text = screen.contents();
                let is_named = text.contains("(inferred)") && !text.contains("no exchanges match");
                text.contains(&title) && text.contains(&findings) && is_named == (n_named > 0)
            });
            was_added |= n_named > 0;
            was_withdrawn |= was_named && n_named == 0;
            was_named = n_named > 0;
        }
    }
    assert!(was_added && was_withdrawn);
}

#[test]
#[ignore = "slow"]
fn a_filter_by_topic_says_at_once_that_it_leaves_out_a_fetch() {
    for command in ["list", "records"] {
        let mut consumers = Consumers::new();
        consumers.advance(0);
        let mut terminal = LiveTerminal::start(&format!("{command} --topic orders"), 250, 40);
        terminal.feed(&consumers.traffic).wait_for("the filter left out exchange 1; its topic");
    }
}
