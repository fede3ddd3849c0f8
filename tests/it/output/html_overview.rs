//! The title, findings, problems and charts at the top of an HTML export.

use std::{collections::BTreeSet, ops::Range};

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    export::export,
    html_checker::{Element, elements},
    program::kafscope,
    recording::DIRECTORY,
};

/// 300 healthy heartbeats, then a producer whose records are too large, which leaves the evidence
/// beyond the exchanges that a page includes by default.
fn failing_traffic() -> Traffic {
    let mut traffic = Traffic::new();
    for _ in 0..300 {
        traffic.exchange(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}), &json!({}));
        traffic.wait(100_000);
    }
    let records = json!([{"records": [{"value": "61"}]}]);
    let request = json!({"Acks": -1, "TopicData": [
        {"Name": "<b>", "PartitionData": [{"Index": 0, "Records": records}]}]});
    let response = json!({"Responses": [
        {"Name": "<b>", "PartitionResponses": [{"Index": 0, "ErrorCode": 10}]}]});
    for _ in 0..10 {
        traffic.exchange(2, "shop", ("Produce", 9), &request, &response);
        traffic.wait(1_000_000);
    }
    traffic
}

/// The page and its elements, which have been checked for broken links.
fn page(args: &[&str]) -> (String, Vec<Element>) {
    let run = failing_traffic().run(&[&["export", "--format", "html"], args].concat());
    assert_eq!(run.status, 0, "{}", run.stderr);
    let all = elements(&run.stdout);
    (run.stdout, all)
}

fn has_class(element: &Element, class: &str) -> bool {
    element.attributes.get("class").is_some_and(|own| own == class)
}

#[test]
#[ignore = "slow"]
fn the_page_opens_with_findings_that_link_to_their_messages() {
    let (text, all) = page(&[]);
    let at = |class| all.iter().position(|element| has_class(element, class)).unwrap();
    assert!(at("findings") < at("charts") && at("charts") < at("exchanges"));
    let findings = &all[at("findings")..at("charts")];
    assert!(findings.iter().any(|it| it.text == "[produce-failures]"));
    let links = findings.iter().filter_map(|it| it.attributes.get("href"));
    let messages = links.filter_map(|href| Some(href.split_once("-n")?.0));
    assert_eq!(messages.collect::<Vec<_>>(), ["#x301q", "#x301r", "#x302r", "#x303r", "#x304r"]);
    assert_eq!(all.iter().filter(|it| has_class(it, "exchange")).count(), 200);
    assert_eq!(all.iter().filter(|it| has_class(it, "failed")).count(), 10);
    assert!(text.contains("<dt>With errors</dt><dd>10</dd>"));
}

#[test]
fn every_bar_links_to_an_exchange_even_without_messages() {
    let (_, all) = page(&["--messages", "0"]);
    let rate = all.iter().position(|it| has_class(it, "rate")).unwrap();
    let bars: Vec<usize> = (rate..all.len()).filter(|&at| all[at].name == "rect").collect();
    assert!(bars.iter().all(|at| all[at - 1].attributes["href"].starts_with("#row")));
    let errors = all.iter().position(|it| has_class(it, "errors")).unwrap();
    assert_eq!(bars.iter().filter(|&&at| at > errors).count(), 10);
}

#[test]
fn findings_follow_the_filter() {
    let (text, _) = page(&["--filter", "api == \"Heartbeat\"", "--messages", "0"]);
    assert!(text.contains("<h2>Findings: no known incident</h2>"));
}

#[test]
fn the_charts_have_a_time_axis_the_findings_and_a_lane_for_each_broker_and_group() {
    let (_, all) = page(&["--messages", "0"]);
    let captions = all.iter().filter(|element| element.name == "figcaption");
    let captions = Vec::from_iter(captions.map(|element| element.text.as_str()));
    assert_eq!(captions[..2], ["Time (UTC)", "produce-failures"]);
    assert_eq!(captions[2], "client shop");
    assert!(captions[3].ends_with(":9092"), "{captions:?}");
    let ticks = all.iter().filter(|element| element.name == "text");
    assert!(ticks.filter(|tick| tick.text.ends_with('0')).count() >= 3);
}

#[test]
#[ignore = "slow"]
fn the_charts_count_exchanges_and_do_not_pass_a_wait_off_as_the_latency() {
    let page = sample_page("production.pcap.zst", &["--finding", "1"]);
    for peak in ["peak 29", "0.089 ms unintended wait", "1 per 47.1 ms"] {
        assert!(page.contains(&format!("<span>{peak}</span></figure>")), "{peak}");
    }
}

#[test]
#[ignore = "slow"]
fn the_lag_of_a_finding_is_that_of_its_exchanges() {
    let all = elements(&sample_page("production.pcap.zst", &["--finding", "1"]));
    let lags = all.windows(3).filter_map(|bar| {
        let (_, lag) = bar[2].text.split_once(": lag ")?;
        Some((bar[0].attributes["href"].clone(), lag.parse().unwrap()))
    });
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/production.pcap.zst");
    let stated = ["9", "406", "834"].map(|n| {
        let [request, response] = ["--request", "--response"].map(|side| {
            lines(&kafscope(&["show", path, n, side, "--json"], "")).remove(0)["value"].take()
        });
        let stuck = |topics: &Json, index: &str| {
            let mut partitions = topics[0]["Partitions"].as_array().unwrap().iter();
            partitions.find(|it| it[index] == 37).unwrap().clone()
        };
        let from = stuck(&request["Topics"], "Partition")["FetchOffset"].as_i64().unwrap();
        let end = stuck(&response["Responses"], "PartitionIndex")["HighWatermark"].as_i64();
        (format!("#x{n}"), end.unwrap() - from)
    });
    assert_eq!(Vec::from_iter(lags), stated);
}

#[test]
fn the_lag_of_a_finding_counts_from_the_last_commit() {
    let path = format!("{DIRECTORY}/sarama-4.4.0-unread-records-queue-full.pcap.zst");
    let page = export(&[&path, "--finding", "1", "--format", "html"], "");
    assert!(page.contains("at least 599 records waited"));
    let all = elements(&page);
    let lags = all.iter().filter_map(|it| it.text.split_once(": lag ")?.1.parse::<u32>().ok());
    assert!(lags.max() >= Some(599));
}

#[test]
#[ignore = "slow"]
fn every_wait_and_lag_links_to_an_exchange() {
    for args in [&[][..], &["--messages", "0"]] {
        let all = elements(&sample_page("slow-consumer.pcap.zst", args));
        let is_bar = |it: &Element| it.name == "rect" && !has_class(it, "blind");
        let lanes = all.iter().position(|it| has_class(it, "lane")).unwrap();
        let bars = Vec::from_iter(all[lanes..].windows(2).filter(|pair| is_bar(&pair[1])));
        assert!(bars.len() > 50);
        assert!(bars.iter().all(|pair| pair[0].attributes.contains_key("href")));
    }
}

#[test]
fn problems_have_distinct_links_and_the_colour_of_their_severity() {
    let page = sample_page("two-faults.txt", &[]);
    for path in ["ResponseHeader.unexpected", "ThrottleTimeMs"] {
        assert!(page.contains(&format!("response, <code>{path}</code></a>")), "{path}");
    }
    assert!(page.contains("<li class=\"has-error\">error [unexpected-null]"));
}

#[test]
#[ignore = "slow"]
fn a_page_keeps_the_cited_rows_of_its_first_findings_and_stays_bounded() {
    // The healthy topics alone have more rows than a page shows of a message.
    let (n_healthy, n_offline) = (700, 520);
    let n_topics = n_healthy + n_offline;
    let mut traffic = Traffic::new();
    let mut describe = |topics: Range<usize>, is_offline: bool| {
        let topics = topics.map(|idx| {
            let leader = if is_offline && idx >= n_healthy { -1 } else { 1 };
            json!({"Name": format!("topic-{idx}"), "Partitions": [
                {"LeaderId": leader, "ReplicaNodes": [1], "IsrNodes": [1]}]})
        });
        let brokers = json!([{"NodeId": 1, "Host": "10.1.0.1", "Port": 9092}]);
        let response = json!({"Brokers": brokers, "Topics": Vec::from_iter(topics)});
        traffic.exchange(1, "app", ("Metadata", 4), &json!({}), &response);
        traffic.wait(10_000_000);
    };
    // Each topic fails at its own time, and so is a finding.
    for idx in n_healthy..n_topics {
        describe(idx..idx + 1, false);
        describe(idx..idx + 1, true);
    }
    describe(0..n_topics, true);
    let n_exchanges = (2 * n_offline + 1).to_string();
    let all =
        elements(&traffic.run(&["export", "--format", "html", "--messages", &n_exchanges]).stdout);
    let links = all.windows(2).filter(|pair| has_class(&pair[0], "evidence")).map(|pair| &pair[1]);
    let mut links = Vec::from_iter(links);
    // The last finding is the note that a partition without a leader has no error code.
    assert_eq!(links.len(), 2 * n_offline + 10);
    links.truncate(2 * n_offline);
    // The second link of each finding is into the large response.
    for (idx, link) in links.into_iter().enumerate().skip(1).step_by(2) {
        assert!(link.text.ends_with("LeaderId"), "{}", link.text);
        assert_eq!(link.attributes["href"].contains("-n"), idx < 1_000, "link {idx}");
    }
    let prefix = format!("x{n_exchanges}r-n");
    let ids = all.iter().filter_map(|it| it.attributes.get("id"));
    let n_rows = ids.filter(|id| id.starts_with(&prefix)).count();
    assert!((500..15_000).contains(&n_rows), "{n_rows}");
}

fn sample_page(name: &str, args: &[&str]) -> String {
    let path = format!("{}/samples/{name}", env!("CARGO_MANIFEST_DIR"));
    export(&[&[path.as_str(), "--format", "html"], args].concat(), "")
}

#[test]
fn the_title_names_the_input_without_its_directory() {
    let page = sample_page("topics.pcap", &["7", "8"]);
    assert!(page.contains("<title>2 exchanges from topics.pcap</title>"));
    let page = sample_page("two-faults.txt", &[]);
    assert!(page.contains("<title>2 messages from two-faults.txt</title>"));
}

#[test]
fn the_legend_explains_exactly_the_marks_of_the_timeline() {
    let (_, all) = page(&["--messages", "0"]);
    let is_mark = |it: &&Element| it.name == "text" && it.attributes.contains_key("class");
    let marks = BTreeSet::from_iter(all.iter().filter(is_mark).map(|it| it.text.as_str()));
    let legend = all.iter().skip_while(|it| !has_class(it, "marks")).skip(1);
    let symbols = legend.take_while(|it| it.name == "b").map(|it| it.text.as_str());
    assert!(!marks.is_empty());
    assert_eq!(BTreeSet::from_iter(symbols), marks);
}

/// The links that precede the first message of a page.
fn opening_links(page: &str) -> Vec<String> {
    let top = elements(page).into_iter().take_while(|it| !has_class(it, "message"));
    top.filter_map(|it| it.attributes.get("href").cloned()).collect()
}

#[test]
fn a_page_without_findings_opens_with_the_problems_of_its_messages() {
    for page in [sample_page("two-faults.txt", &[]), sample_page("topics.pcap", &["7"])] {
        // They lead to the same fields as those in the message's own list.
        let own = elements(&page).into_iter().filter(|it| it.name == "a" && has_class(it, "range"));
        let own = Vec::from_iter(own.map(|link| link.attributes["href"].clone()));
        assert!(!own.is_empty());
        assert_eq!(opening_links(&page), own);
    }
    let first_only = sample_page("two-faults.txt", &["--messages", "1"]);
    assert!(first_only.contains("#2 ApiVersions 4 response (omitted), <code>"));
    assert!(!sample_page("topics.pcap", &["1"]).contains("<h2>Problems"));
}
