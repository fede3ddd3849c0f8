//! A malformed message masks what its valid twin masks, and configs without a secret stay readable.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    render::framed_tree,
    schema::{ApiKey, Catalogue, Direction, Plan},
    tree::Tree,
    wire::BufferId,
};
use memchr::memmem;
use serde_json::{Value as Json, json};

use crate::support::{
    payload::{encoded, hex, plan},
    planted_secrets::{DOCUMENT_FORMATS, MARKER, connected, export, framed, leaks},
    program::kafscope,
    random::Random,
    sweep::{self, property},
};

const TOPIC: &str = "orders";
const CREDENTIAL: &str = "ssl.key.password";

/// A valid message with three configs, of which the second varies.
struct Twin {
    plan: &'static Plan,
    direction: Direction,
    frame: Vec<u8>,
}

impl Twin {
    fn new(message: &str, version: i16, config: Json) -> Twin {
        let configs = json!([
            {"Name": "cleanup.policy", "Value": "compact,delete"},
            config,
            {"Name": "retention.ms", "Value": "1000"},
        ]);
        let values = match message {
            "DescribeConfigsResponse" => {
                json!({"Results": [{"ResourceName": TOPIC, "Configs": configs}]})
            }
            "AlterConfigsRequest" => {
                json!({"Resources": [{"ResourceName": TOPIC, "Configs": configs}]})
            }
            _ => json!({"Topics": [{"Name": TOPIC, "Configs": configs}]}),
        };
        let (catalogue, plan) = (Catalogue::current(), plan(message, version));
        let (api, body) = (plan.api().unwrap(), encoded(message, version, &values));
        let (direction, frame) = if message.ends_with("Request") {
            (Direction::Request, request_frame(catalogue, api, version, 20, None, &body))
        } else {
            (Direction::Response, response_frame(catalogue, api, version, 20, &body))
        };
        Twin { plan, direction, frame }
    }

    /// The frame with bytes inserted, removed or replaced outside its strings.
    fn mutated(&self, random: &mut Random) -> Vec<u8> {
        loop {
            let at = 8 + random.below(self.frame.len() - 8);
            let end = (at + random.below(5)).min(self.frame.len());
            let is_text = |at: usize| matches!(self.frame[at], b'!'..=b'~' | b'\n');
            if (at..end).any(is_text) || is_text(at - 1) && is_text(at) {
                continue;
            }
            let new = match random.below(3) {
                0 => Vec::new(),
                1 => vec![0; 1 + random.below(4)],
                _ => random.bytes(1),
            };
            return framed(&[&self.frame[4..at], &new, &self.frame[end..]]);
        }
    }

    fn malformed_trees(&self, random: &mut Random) -> Vec<Tree> {
        let (api, version) = (self.plan.api().unwrap(), self.plan.version);
        std::iter::repeat_with(|| self.mutated(random))
            .map(|frame| framed_tree(Catalogue::current(), api, self.direction, version, frame).0)
            .filter(Tree::has_errors)
            .take(sweep::size(300, 10_000))
            .collect()
    }
}

/// Classic and flexible versions of the messages that hold a secret only in some configs.
const MESSAGES: [(&str, i16); 6] = [
    ("CreateTopicsRequest", 4),
    ("CreateTopicsRequest", 7),
    ("CreateTopicsResponse", 5),
    ("CreateTopicsResponse", 7),
    ("DescribeConfigsResponse", 1),
    ("DescribeConfigsResponse", 4),
];

#[track_caller]
fn assert_hidden(tree: &Tree, text: &str) {
    let frame = &tree.buffers()[0].raw_bytes;
    let start = memmem::find(frame, text.as_bytes()).unwrap();
    for at in start..start + text.len() {
        assert!(tree.hides(BufferId::FRAME, at), "{text} in {}", hex(frame));
    }
}

fn no_byte_of_a_secret_config_shows(n_rounds: usize) {
    let mut random = Random(1);
    for (message, version) in MESSAGES.into_iter().take(n_rounds) {
        for value in [MARKER.to_owned(), MARKER.repeat(4), [MARKER; 20].join("\n")] {
            let mut configs = vec![json!({"Name": CREDENTIAL, "Value": value})];
            if message.ends_with("Response") {
                configs.push(json!({"Name": "plugin.key", "Value": value, "IsSensitive": true}));
            }
            for config in configs {
                for tree in Twin::new(message, version, config).malformed_trees(&mut random) {
                    assert_hidden(&tree, &value);
                }
            }
        }
    }
}

property!(no_byte_of_a_secret_config_shows, quick: 1, slow: MESSAGES.len());

#[test]
fn configs_without_a_secret_stay_readable() {
    let mut random = Random(2);
    for (message, version) in MESSAGES {
        let twin = Twin::new(message, version, json!({"Name": "segment.ms", "Value": "5000"}));
        let trees = twin.malformed_trees(&mut random);
        // A stray byte in a response can look like a flag, or make a name an unknown one.
        let max_masked = if twin.direction == Direction::Request { 0 } else { trees.len() / 5 };
        let masked = trees.iter().filter(|tree| !tree.hidden().is_empty());
        let masked = Vec::from_iter(masked.map(|tree| hex(&tree.buffers()[0].raw_bytes)));
        assert!(masked.len() <= max_masked, "{message} {version}: {masked:?}");
    }
}

#[test]
fn secrets_are_masked_in_a_message_of_the_wrong_type() {
    let named = MESSAGES.map(|(message, version)| (message, version, CREDENTIAL));
    for (message, version, name) in named.into_iter().chain([("AlterConfigsRequest", 1, "x")]) {
        let frame = Twin::new(message, version, json!({"Name": name, "Value": MARKER})).frame;
        for (api, version) in [(3, 1), (16, 4), (32, 99)] {
            let (catalogue, direction) = (Catalogue::current(), Direction::Response);
            let (tree, _) = framed_tree(catalogue, ApiKey(api), direction, version, frame.clone());
            assert_hidden(&tree, MARKER);
        }
    }
}

#[test]
#[ignore = "slow"]
fn outputs_show_the_topic_and_mask_the_password() {
    let twin = Twin::new("CreateTopicsRequest", 4, json!({"Name": CREDENTIAL, "Value": MARKER}));
    // ReplicationFactor as an int32.
    let at = memmem::find(&twin.frame, TOPIC.as_bytes()).unwrap() + TOPIC.len() + 4;
    let frame = framed(&[&twin.frame[4..at], &[0, 0], &twin.frame[at..]]);
    assert!(leaks(kafscope(&["decode", "--wide", "--show-secrets"], hex(&frame)).stdout));
    for args in [&["decode", "--wide"][..], &["decode", "--json", "--tree"]] {
        let run = kafscope(args, hex(&frame));
        assert!(run.stdout.contains(TOPIC), "{}", run.stdout);
        assert!(!leaks(run.stdout + &run.stderr), "{args:?}");
    }
    let mut traffic = connected();
    traffic.send(1, Direction::Request, &frame);
    for format in DOCUMENT_FORMATS {
        assert!(!leaks(export(&traffic.file(), format, &["--wide"]).0), "{format}");
    }
}
