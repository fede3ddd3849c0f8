//! Who uses which API versions, and the software of a connection.

use std::collections::BTreeMap;

use serde_json::{Value as Json, json};

use crate::support::{capture_builder::Traffic, program::kafscope, random::Random, tui_tree::Tui};

/// API versions with the releases that added and removed them, the oldest first.
const VERSIONS: [(&str, i16, &str, Option<&str>); 5] = [
    ("Metadata", 0, "0.8.0", None),
    ("Fetch", 1, "0.9.0", Some("4.0")),
    ("Fetch", 3, "0.10.1", Some("4.0")),
    ("Fetch", 4, "0.11.0", None),
    ("Metadata", 9, "2.4", None),
];

fn introduce(traffic: &mut Traffic, connection: u8, client: &str, name: &str) {
    let request = json!({"ClientSoftwareName": name, "ClientSoftwareVersion": "1.0"});
    traffic.exchange(connection, client, ("ApiVersions", 3), &request, &json!({}));
}

fn rows(traffic: &Traffic) -> Vec<Json> {
    let mut rows = traffic.json(&["stats", "--by", "version", "--filter", "api != 'ApiVersions'"]);
    rows.retain(|row| row["type"] == "version");
    rows
}

#[test]
fn a_row_counts_one_version_of_one_client_and_the_oldest_come_first() {
    let mut random = Random(9);
    for _ in 0..8 {
        let (mut traffic, mut counts) = (Traffic::new(), BTreeMap::new());
        for connection in 1..8 {
            let client = ["billing", "search"][random.below(2)];
            let software = [None, Some("lib")][random.below(2)];
            software.into_iter().for_each(|name| introduce(&mut traffic, connection, client, name));
            for _ in 0..1 + random.below(4) {
                let idx = random.below(VERSIONS.len());
                let (api, version, ..) = VERSIONS[idx];
                traffic.exchange(connection, client, (api, version), &json!({}), &json!({}));
                *counts.entry((idx, client, software)).or_insert(0) += 1;
            }
        }
        let expected = counts.into_iter().map(|((idx, client, software), n)| {
            let (api, version, added, removed) = VERSIONS[idx];
            json!([api, version, client, software.map(|_| "lib 1.0"), n, added, removed])
        });
        let members = ["api", "version", "client_id", "software", "exchanges", "added", "removed"];
        let found = rows(&traffic).into_iter().map(|row| json!(members.map(|it| &row[it])));
        assert_eq!(Vec::from_iter(found), Vec::from_iter(expected));
    }
}

#[test]
fn the_table_says_whether_a_removed_version_is_in_use() {
    for (version, words) in [(4, "No removed version is in use"), (3, "1 row has a version that")] {
        let mut traffic = Traffic::new();
        traffic.exchange(1, "billing", ("Fetch", version), &json!({}), &json!({}));
        assert!(traffic.run(&["stats", "--by", "version"]).stdout.contains(words));
        Tui::open(&traffic, 80, 24)
            .press("4 <tab> <tab> <tab> <tab> <tab> <tab> <tab>")
            .line(words);
    }
}

#[test]
fn software_is_that_of_the_connection_alone() {
    let mut traffic = Traffic::new();
    introduce(&mut traffic, 1, "billing", "lib");
    for connection in [1, 2] {
        traffic.exchange(connection, "billing", ("Metadata", 9), &json!({}), &json!({}));
    }
    let listed = traffic.json(&["list", "--columns", "software"]);
    let software = Vec::from_iter(listed.iter().map(|row| &row["software"]));
    assert_eq!(json!(software), json!(["lib 1.0", "lib 1.0", null]));
    assert_eq!(traffic.json(&["list", "--filter", "software.startsWith('lib')"]).len(), 2);
    assert_eq!(traffic.json(&["list", "--filter", "software == null"]).len(), 1);
}

#[test]
fn a_table_keeps_its_first_column_when_it_scrolls() {
    let mut traffic = Traffic::new();
    introduce(&mut traffic, 1, "billing", "lib");
    let mut tui = Tui::open(&traffic, 80, 24);
    assert!(tui.press("4 <tab>").line("client id").contains("software"));
    assert!(!tui.press("l l l l").line("client id").contains("software"));
}

#[test]
#[ignore = "slow"]
fn software_outlives_its_request_on_live_input() {
    let mut traffic = Traffic::new();
    introduce(&mut traffic, 1, "billing", "lib");
    let request = json!({"AuthBytes": "00".repeat(30_000)});
    for _ in 0..400 {
        traffic.exchange(1, "billing", ("SaslAuthenticate", 1), &request, &json!({}));
    }
    let filter = "n > 400 && software == 'lib 1.0'";
    let run =
        kafscope(&["list", "-", "--json", "--window", "4M", "--filter", filter], traffic.file());
    assert_eq!(run.stdout.lines().count(), 1, "{}", run.stderr);
}
