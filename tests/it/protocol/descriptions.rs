//! The description of a decoded field says only what applies to its value.

use serde_json::{Value as Json, json};

use crate::support::program::kafscope;

/// The description of the field `name` in a message with these values.
fn described(api: &str, side: &str, version: &str, values: &Json, name: &str) -> String {
    let encode = ["encode", api, side, "--version", version, "--hex"];
    let hex = kafscope(&encode, values.to_string().as_str()).stdout;
    let decode = ["decode", side, "--api", api, "--version", version, "--only", "tree", "--wide"];
    let tree = kafscope(&decode, &hex).stdout;
    let row = tree.lines().find(|row| row.contains(&format!("+-- {name} ")));
    row.unwrap_or_else(|| panic!("{tree}")).split_once("B]").unwrap().1.trim().to_owned()
}

#[test]
fn a_special_value_is_explained_only_beside_that_value() {
    let rejoin = "Join error code: 79 if the member must rejoin with the returned member ID.";
    for (name, value, expected) in [
        ("ErrorCode", json!(0), "Join error code: 0 on success."),
        ("ErrorCode", json!(79), rejoin),
        ("ErrorCode", json!(26), "Join error code."),
        ("ThrottleTimeMs", json!(0), "Quota throttle time in ms, or 0 if not throttled."),
        ("ThrottleTimeMs", json!(5), "Quota throttle time in ms."),
        ("ProtocolType", json!(null), "Protocol type of the group, or null on error."),
        ("ProtocolType", json!("consumer"), "Protocol type of the group."),
    ] {
        let text = described("JoinGroup", "--response", "9", &json!({name: value}), name);
        assert!(text.ends_with(expected), "{name} {value}: {text}");
    }
}

#[test]
fn a_layout_explains_every_special_value() {
    let layout = kafscope(&["layout", "Heartbeat", "--response", "--wide"], "").stdout;
    assert!(layout.contains("0 on success, 27 if the member must rejoin."), "{layout}");
}

#[test]
fn quoted_text_is_not_repeated_as_a_guess() {
    let args = ["show", "samples/cluster.pcap.zst", "18", "--only", "tree", "--wide"];
    let tree = kafscope(&[&args[..], &["--value-schema", "bytes"]].concat(), "").stdout;
    assert!(tree.contains("= \"order-") && !tree.contains("looks like text"), "{tree}");
    assert!(tree.contains("looks like a JSON object"), "{tree}");
}
