//! A filter selects the findings about what it names.

use serde_json::json;

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, cluster, metadata, tls_hello},
    program::{Run, kafscope},
    random::Random,
    recording::{DIRECTORY, incidents, incidents_of, recordings},
    sweep::{self, property},
};

/// Of brokers 1 to 5, only 1 is left. Topic `tN` has the only replicas of its partitions on `brokers[N]`.
fn outage(brokers: &[[usize; 2]]) -> Network {
    let (mut net, mut sockets) = cluster(1);
    let mut response = metadata(&[1], 1);
    let topics = brokers.iter().enumerate().map(|(n, brokers)| {
        let partitions = brokers.iter().enumerate().map(|(index, &id)| {
            let (leader, error) = if id == 1 { (1, 0) } else { (-1, 5) };
            json!({"PartitionIndex": index, "LeaderId": leader, "ErrorCode": error, "ReplicaNodes": [id]})
        });
        json!({"Name": format!("t{n}"), "Partitions": Vec::from_iter(partitions)})
    });
    response["Topics"] = topics.collect();
    for _ in 0..5 {
        net.wait(5_000);
        net.exchange(&mut sockets[0], METADATA, &response);
    }
    net
}

#[test]
fn partitions_that_went_offline_together_are_one_warning() {
    let finding = outage(&[[2, 3], [1, 1], [4, 1], [5, 2]]).only("offline-partition");
    assert_eq!(finding["figures"]["partitions"], 5);
    assert_eq!(finding["topics"], json!(["t0", "t2", "t3"]));
    assert!(finding["message"].as_str().unwrap().contains("[2, 3, 4, 5]"), "{finding}");
}

#[test]
#[ignore = "slow"]
fn a_topic_or_partition_fails_only_if_it_is_offline() {
    let mut random = Random(5);
    let brokers = Vec::from_iter((0..10).map(|_| [(); 2].map(|()| 1 + random.below(2))));
    let net = outage(&brokers);
    let fails = |name: String| kafscope(&["check", "--filter", &name, "-"], &net.file).status == 1;
    for (n, brokers) in brokers.iter().enumerate() {
        assert_eq!(fails(format!("t{n}")), brokers.contains(&2), "t{n}");
        assert_eq!(fails(format!("t{n}-1")), brokers[1] == 2, "t{n}-1");
    }
}

#[test]
fn an_empty_selection_is_no_all_clear() {
    let filter = r#""t0-0" in partitions && client_id == "nobody""#;
    let text = kafscope(&["check", "--filter", filter, "-"], outage(&[[2, 2]]).file).stdout;
    assert!(text.contains("the filter matches nothing") && !text.contains("no known"), "{text}");
}

#[test]
fn a_period_selects_failed_connections() {
    let (mut net, mut sockets) = cluster(1);
    net.close(&mut sockets[0], SERVER);
    net.refuse(1, 9092, 50);
    let mut socket = net.connect(1, 9092);
    for _ in 0..10 {
        net.exchange(&mut socket, METADATA, &metadata(&[1], 1));
        net.wait(10_000);
    }
    for (since, status) in [("12:00:03", 1), ("12:01:00", 0)] {
        assert_eq!(kafscope(&["check", "--since", since, "-"], &net.file).status, status);
    }
}

#[test]
fn an_alert_after_the_close_is_no_finding() {
    for is_closed in [false, true] {
        let mut net = Network::new();
        let mut socket = net.connect(1, 9093);
        net.packet(&mut socket, CLIENT, ".", &tls_hello(CLIENT));
        net.packet(&mut socket, SERVER, if is_closed { "F." } else { "." }, &[]);
        net.wait(13);
        net.packet(&mut socket, CLIENT, ".", &[21, 3, 3, 0, 2, 2, 50]);
        assert_eq!(net.findings().iter().any(|it| it["kind"] == "tls"), !is_closed);
    }
}

#[test]
fn a_broker_that_leaves_later_is_another_outage() {
    let (mut net, mut sockets) = cluster(3);
    for (name, lost, brokers) in [("a", 2, &[1, 3][..]), ("b", 3, &[1])] {
        let mut response = metadata(brokers, 1);
        response["Topics"] =
            json!([{"Name": name, "Partitions": [{"LeaderId": -1, "ReplicaNodes": [lost]}]}]);
        for _ in 0..3 {
            net.wait(10_000);
            net.exchange(&mut sockets[0], METADATA, &response);
        }
    }
    let subjects = Vec::from_iter(net.findings().iter().map(|it| it["subject"].clone()));
    assert_eq!(subjects, ["topic a", "topic b"]);
}

#[test]
fn or_and_and_combine_the_verdicts_of_names() {
    let net = outage(&[[1, 1], [1, 2], [1, 1]]);
    for (filter, status) in [
        (r#""t1-1" in partitions || "t1-0" in partitions"#, 1),
        (r#""t0" in topics || "t2" in topics"#, 0),
        (r#""t1" in topics && "t1-0" in partitions"#, 0),
        (r#""t0" in topics || ("t1" in topics && time > "12:00:10")"#, 1),
        (r#""t0" in topics || ("t1" in topics && time > "12:01:00")"#, 0),
        (r#""t7" in topics"#, 1),
    ] {
        assert_eq!(
            kafscope(&["check", "--filter", filter, "-"], &net.file).status,
            status,
            "{filter}"
        );
    }
}

/// Broker 2 fails at once, and is tried for 5 s. If it returns, that is after 25 s.
fn failure(does_return: bool) -> Network {
    let (mut net, mut sockets) = cluster(2);
    net.exchange(&mut sockets[1], METADATA, &metadata(&[1, 2], 1));
    net.close(&mut sockets[1], SERVER);
    net.refuse(2, 9092, 50);
    for turn in 0..10 {
        net.wait(10_000);
        net.exchange(&mut sockets[0], ("ApiVersions", 0), &json!({}));
        if does_return && turn == 1 {
            net.bootstrap(2, 9092);
        }
    }
    net
}

/// The status does not tell, because it is also 1 for a period without exchanges.
fn has_outage(run: &Run) -> bool {
    let is_reported = run.stdout.contains("broker-unavailable");
    assert_eq!(run.status == 1, is_reported || run.stderr.contains("nothing was checked"));
    is_reported
}

#[test]
fn an_outage_lasts_until_the_broker_is_seen_again() {
    for (does_return, since, is_kept) in [
        (true, "12:00:20", true),
        (true, "12:00:30", false),
        (false, "12:01:30", true),
        (false, "12:02:00", false),
    ] {
        let run = kafscope(&["check", "--since", since, "-"], &failure(does_return).file);
        assert_eq!(has_outage(&run), is_kept, "{since}: {}", run.stdout);
        assert_eq!(run.stdout.contains("cluster:"), is_kept, "{since}: {}", run.stdout);
    }
}

#[test]
fn an_html_page_selects_by_time_like_check() {
    for flags in [&[][..], &["--redact"]] {
        let args = [&["export", "--format", "html", "--since", "12:01:30", "-"], flags].concat();
        assert!(kafscope(&args, &failure(false).file).stdout.contains("broker-unavailable"));
    }
}

#[test]
fn two_times_of_day_select_that_period_of_every_day() {
    let mut net = failure(true);
    net.wait(3 * 86_400_000);
    net.bootstrap(1, 9092);
    for (since, until, is_kept) in [("11:59", "12:01", true), ("12:05", "12:06", false)] {
        let run = kafscope(&["check", "--since", since, "--until", until, "-"], &net.file);
        assert_eq!(has_outage(&run), is_kept, "{since}");
    }
}

#[test]
fn conditions_on_fields_are_about_one_exchange() {
    let path = "samples/slow-consumer.pcap.zst";
    let status = |filter| kafscope(&["check", "--filter", filter, path], "").status;
    assert_eq!([status("n == 36"), status("n == 52")], [1, 1]);
    assert_eq!(status("n == 36 && n == 52"), 0);
    assert_eq!(status("n == 36 && (n == 52 || n == 68)"), 0);
}

/// The outage lasts from 12:00:00 until the broker answers again at 12:00:25.
fn every_form_of_a_period_selects_like_since_and_until(n_rounds: usize) {
    let net = failure(true);
    let check = |flags: &[&str]| kafscope(&[&["check", "-"], flags].concat(), &net.file);
    let mut random = Random(151);
    for first_second in [1, 30].into_iter().cycle().take(n_rounds) {
        let second = first_second + random.below(20);
        let [start, end] = [second, second + 1].map(|second| format!("12:00:{second:02}"));
        let run = check(&["--since", &start, "--until", &end]);
        assert_eq!(has_outage(&run), first_second == 1, "{start}");
        for filter in [
            format!("time == '{start}'"),
            format!("'{start}' == request.time"),
            format!("request.time >= '{start}' && request.time < '{end}'"),
            format!("'{start}' <= request_time && time < '{end}'"),
        ] {
            assert_eq!(has_outage(&check(&["--filter", &filter])), first_second == 1, "{filter}");
        }
    }
    let is_kept = |filter| has_outage(&check(&["--filter", filter]));
    assert_eq!([is_kept("time == '12:00'"), is_kept("time == '12:01'")], [true, false]);
}

property!(every_form_of_a_period_selects_like_since_and_until, quick: 2, slow: 4);

/// Selects by the time of some of the exchanges that the incidents of a recording cite, and always by
/// the first.
fn assert_cited_times_keep_their_incidents(name: &str, random: &mut Random) {
    let path = format!("{DIRECTORY}/{name}");
    let listed = lines(&kafscope(&["list", "--json", "--columns", "time", &path], ""));
    for incident in incidents_of(name) {
        let evidence = incident["evidence"].as_array().unwrap().iter();
        let mut cited = evidence.filter_map(|piece| piece["exchange"].as_u64());
        let first = cited.next();
        for n in first.into_iter().chain(sweep::sample(cited.collect(), 1, random)) {
            let time = listed[n as usize - 1]["time"].as_str().unwrap();
            let time_of_day = time.split(['T', 'Z']).nth(1).unwrap();
            let forms =
                [format!("time == '{time_of_day}'"), format!("timestamp('{time}') == time")];
            let filter = &forms[random.below(forms.len())];
            let kept = incidents(&["--filter", filter, &path], "");
            assert!(kept.iter().any(|it| it["kind"] == incident["kind"]), "{name}: {filter}");
        }
    }
}

#[test]
fn the_time_of_a_cited_request_keeps_an_incident_that_begins_later() {
    let name = "librdkafka-3.9.2-advertised-listener.pcap.zst";
    assert_cited_times_keep_their_incidents(name, &mut Random(3));

    // An earlier exchange that is not cited keeps nothing, and neither does a period before the response.
    let path = format!("{DIRECTORY}/{name}");
    let listed = lines(&kafscope(&["list", "--json", "--columns", "time", &path], ""));
    let cited = incidents_of(name).next().unwrap()["evidence"][0]["exchange"].as_u64().unwrap();
    let time = |n: u64| &listed[n as usize - 1]["time"];
    for filter in [
        format!("time == timestamp({})", time(cited - 1)),
        format!("time <= timestamp({})", time(cited)),
    ] {
        assert!(incidents(&["--filter", &filter, &path], "").is_empty(), "{filter}");
    }
}

#[test]
#[ignore = "slow"]
fn the_time_of_any_cited_exchange_keeps_its_incident() {
    let mut random = Random(8);
    // These kinds can begin after the request that they cite.
    let kinds = ["advertised-listener", "broker-unavailable", "network-stall", "offline-partition"];
    let (late, others): (Vec<_>, _) =
        recordings().into_iter().partition(|name| kinds.iter().any(|kind| name.contains(kind)));
    for name in late.into_iter().chain(sweep::sample(others, 8, &mut random)) {
        assert_cited_times_keep_their_incidents(&name, &mut random);
    }
}
