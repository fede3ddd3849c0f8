//! Connections that the proxy cannot forward, and clients that do not read, as findings.

use std::io::{Read, Write};
use std::{fs, net::Shutdown, thread, time::Duration};

use serde_json::{Value as Json, json};

use super::harness::{Broker, Proxy, connect, discover, pass, read_frame, request, response};
use crate::support::{capture_builder::lines, program::kafscope, random::Random};

const API_VERSIONS: (&str, i16) = ("ApiVersions", 0);

fn closed_port() -> u16 {
    Broker::new().port()
}

/// Connects, and waits until the proxy has ended the connection.
fn fail(port: u16, bytes: &[u8]) {
    let mut client = connect(port);
    let _ = client.write_all(bytes);
    assert!(!client.read(&mut [0]).is_ok_and(|len| len > 0));
}

fn path(proxy: &Proxy, name: &str) -> String {
    proxy.path(name).to_str().unwrap().to_owned()
}

/// Stops `check --json -w s.pcapng`. Returns its only finding, which the file must have too.
fn only_finding(proxy: &mut Proxy, status: i32) -> Json {
    let run = proxy.stop();
    let saved = kafscope(&["check", "--json", &path(proxy, "s.pcapng")], "");
    assert_eq!((run.status, saved.status), (status, status), "{}", run.stdout);
    assert_eq!(lines(&run), lines(&saved));
    let mut roots = lines(&run);
    roots.retain(|finding| finding.get("figures").is_some());
    assert_eq!(roots.len(), 1, "{}", run.stdout);
    roots.remove(0)
}

fn start(bootstrap: &str) -> Proxy {
    Proxy::start(&format!("check --json -w s.pcapng --proxy {bootstrap}"))
}

#[test]
#[ignore = "slow"]
fn failures_without_any_exchange_are_counted_and_survive_export() {
    let mut proxy = start(&format!("localhost:{}", closed_port()));
    (0..3).for_each(|_| fail(proxy.port, b"request"));
    let finding = only_finding(&mut proxy, 1);
    assert_eq!(finding["kind"], "not-forwarded");
    assert_eq!(finding["figures"]["connections"], 3);
    assert!(finding.to_string().contains("connection refused"));

    let saved = path(&proxy, "s.pcapng");
    for (name, options, has_name) in [
        ("all.pcap", &[][..], true),
        ("finding.pcap", &["--finding", "1"], true),
        ("redacted.pcap", &["--finding", "1", "--redact"], false),
    ] {
        let copy = path(&proxy, name);
        let export = kafscope(&[&["export", &saved, "-o", &copy], options].concat(), "");
        assert_eq!(export.status, 0, "{}", export.stderr);
        let report = kafscope(&["check", "--wide", &copy], "").stdout;
        assert!(report.contains("could not forward 3 connections"), "{report}");
        assert_eq!(report.contains("localhost"), has_name, "{report}");
    }
}

#[test]
#[ignore = "slow"]
fn a_refusing_broker_is_one_finding_however_often_it_is_tried() {
    for (n_attempts, kind) in [(1, "not-forwarded"), (3, "advertised-listener")] {
        let broker = Broker::new();
        let mut proxy = start(&format!("localhost:{}", broker.port()));
        let (mut client, mut server) = (connect(proxy.port), broker.accept());
        let port = discover(&mut client, &mut server, closed_port());
        (0..n_attempts).for_each(|_| fail(port, b"request"));
        assert_eq!(only_finding(&mut proxy, 1)["kind"], kind);
    }
}

#[test]
#[ignore = "slow"]
fn every_failure_is_counted_once_in_any_mix_and_any_copy() {
    for seed in 0..3 {
        let (mut random, broker) = (Random(seed), Broker::new());
        let mut proxy = start(&format!("localhost:{}", broker.port()));
        let (mut client, mut server) = (connect(proxy.port), broker.accept());
        let refusing = discover(&mut client, &mut server, closed_port());
        let n_failures = 1 + random.below(12);
        for _ in 0..n_failures {
            fail([refusing, proxy.port][random.below(2)], &[22, 3, 1, 0, 200]);
        }
        let mut runs = vec![proxy.stop()];
        for options in [&[][..], &["--redact"]] {
            let (saved, copy) = (path(&proxy, "s.pcapng"), path(&proxy, "copy.pcap"));
            kafscope(&[&["export", &saved, "-o", &copy], options].concat(), "");
            runs.push(kafscope(&["check", "--json", &copy], ""));
            fs::remove_file(copy).unwrap();
        }
        for run in runs {
            let counts = lines(&run).into_iter().filter_map(|finding| {
                let figures = &finding["figures"];
                (figures["connections"].as_u64()).or(figures["failed_attempts"].as_u64())
            });
            let found = (run.status, counts.sum::<u64>());
            assert_eq!(found, (1, n_failures as u64), "{}", run.stdout);
        }
    }
}

#[test]
fn a_forgotten_tls_option_is_named() {
    let broker = Broker::new();
    let mut proxy = start(&format!("localhost:{}", broker.port()));
    let (mut client, mut server) = (connect(proxy.port), broker.accept());
    pass(&mut client, &mut server, &request(API_VERSIONS, 1, &json!({})));
    server.write_all(&[21, 3, 3, 0, 2, 2, 80]).unwrap();
    drop(server);
    client.read_to_end(&mut Vec::new()).unwrap();
    let finding = only_finding(&mut proxy, 1);
    assert_eq!(finding["kind"], "security-mismatch");
    assert!(finding.to_string().contains("add --tls"));
}

#[test]
fn a_cause_from_a_file_cannot_control_the_terminal() {
    let broker = Broker::new();
    let mut proxy = start(&format!("localhost:{}", broker.port()));
    fail(proxy.port, &[22, 3, 1, 0, 200]);
    assert_eq!(only_finding(&mut proxy, 1)["kind"], "security-mismatch");
    let saved = path(&proxy, "s.pcapng");
    let mut bytes = fs::read(&saved).unwrap();
    let at = bytes.windows(9).position(|it| it == b"PLAINTEXT").unwrap();
    bytes[at..at + 9].copy_from_slice(br"\u001b[2J");
    fs::write(&saved, bytes).unwrap();
    let report = kafscope(&["check", &saved], "").stdout;
    assert!(report.contains("[2J") && !report.contains('\x1b'), "{report}");
}

#[test]
#[ignore = "slow"]
fn a_hung_bootstrap_server_is_skipped_and_then_avoided() {
    let (hung, healthy) = (Broker::new(), Broker::new());
    let mut proxy = start(&format!("localhost:{},localhost:{}", hung.port(), healthy.port()));
    for _ in 0..2 {
        let (mut client, greeting) = (connect(proxy.port), request(API_VERSIONS, 1, &json!({})));
        client.write_all(&greeting).unwrap();
        let mut server = healthy.accept();
        assert_eq!(read_frame(&mut server), greeting);
        let versions = json!({"ApiKeys": [{"ApiKey": 18}]});
        pass(&mut server, &mut client, &response(API_VERSIONS, 1, &versions));
    }
    let finding = only_finding(&mut proxy, 0);
    assert_eq!(finding["kind"], "skipped-broker");
    assert_eq!(finding["figures"]["connections"], 1);
    assert!(finding["figures"]["longest_wait_ms"].as_i64() >= Some(500));
}

#[test]
fn a_client_that_left_without_sending_is_not_reported() {
    let broker = Broker::new();
    let mut proxy = start(&format!("localhost:{} --tls-ca CERTS/ca.pem", broker.port()));
    let mut client = connect(proxy.port);
    client.shutdown(Shutdown::Write).unwrap();
    drop(broker.accept());
    assert_eq!(client.read(&mut [0]).unwrap(), 0);
    let run = proxy.stop();
    assert!(run.stdout.is_empty() && !run.stderr.contains("cannot connect"));
}

#[test]
#[ignore = "slow"]
fn time_blocked_on_the_client_is_the_clients() {
    let broker = Broker::new();
    let mut proxy = start(&format!("localhost:{}", broker.port()));
    let (mut client, mut server) = (connect(proxy.port), broker.accept());
    let api = ("ListGroups", 0);
    pass(&mut client, &mut server, &request(api, 1, &json!({})));
    // More than the socket buffers hold.
    let groups = vec![json!({"GroupId": "g".repeat(30_000)}); 400];
    let large = response(api, 1, &json!({"Groups": groups}));
    thread::scope(|scope| {
        scope.spawn(|| server.write_all(&large).unwrap());
        thread::sleep(Duration::from_secs(2));
        assert!(read_frame(&mut client) == large);
    });
    let finding = only_finding(&mut proxy, 1);
    assert_eq!(finding["kind"], "network-stall");
    assert!(finding.to_string().contains("the client stopped reading"));
}
