//! Failed attempts at a broker are always shown, and are a warning only if the host got nowhere.

use serde_json::json;

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, metadata, tls_hello, tls_session},
    program::kafscope,
    random::Random,
};

const TLS_PORT: u16 = 9093;

fn report(net: &Network) -> String {
    kafscope(&["check", "-"], &net.file).stdout
}

fn serve_tls(net: &mut Network, host: u8, broker: u8) {
    let mut socket = net.connect_from(host, broker, TLS_PORT);
    for (from, payload) in tls_session(10) {
        net.packet(&mut socket, from, ".", &payload);
    }
}

fn serve_plaintext(net: &mut Network, host: u8, broker: u8) {
    let mut socket = net.connect_from(host, broker, TLS_PORT);
    net.exchange(&mut socket, METADATA, &metadata(&[broker.into()], broker.into()));
}

/// `n` attempts at broker 1, which are refused or have a single SYN.
fn attempt(net: &mut Network, n: usize, pause_ms: u64, is_refused: bool) {
    for _ in 0..n {
        let mut socket = net.socket(1, TLS_PORT);
        net.packet(&mut socket, CLIENT, "S", &[]);
        if is_refused {
            net.packet(&mut socket, SERVER, "R.", &[]);
        }
        net.wait(pause_ms);
    }
}

/// `n` TLS connections, 2 s apart, that broker 1 closes without a byte.
fn drop_connections(net: &mut Network, n: usize) {
    for _ in 0..n {
        let mut socket = net.connect(1, TLS_PORT);
        net.packet(&mut socket, SERVER, "F.", &[]);
        net.packet(&mut socket, CLIENT, ".", &tls_hello(CLIENT));
        net.wait(2_000);
    }
}

#[test]
#[ignore = "slow"]
fn what_else_the_host_reached_decides_between_a_warning_a_note_and_a_line() {
    type Serve = fn(&mut Network);
    let outcomes: [(Serve, &str); 5] = [
        (|_| {}, "warning [no-progress]"),
        // A dead bootstrap address.
        (|net| serve_tls(net, 1, 2), "note [no-progress]"),
        (|net| serve_plaintext(net, 1, 2), "no known incident"),
        // A cold start.
        (|net| serve_tls(net, 1, 1), "note [no-progress]"),
        (|net| serve_plaintext(net, 1, 1), "note [no-progress]"),
    ];
    let mut random = Random(9);
    for (serve, verdict) in outcomes.into_iter().cycle().take(15) {
        let n_attempts = 4 + random.below(20);
        let mut net = Network::new();
        attempt(&mut net, n_attempts, 2_000 + random.below(3_000) as u64, true);
        serve(&mut net);
        let report = report(&net);
        assert!(report.starts_with(verdict), "{report}");
        let line = format!("was refused by 10.0.1.1:{TLS_PORT} {n_attempts} times");
        assert!(report.contains(&line), "{report}");
    }
}

#[test]
fn single_syns_are_a_warning_if_they_last_and_others_use_the_broker() {
    for (n, pause_ms, other_broker, is_warning) in
        [(3, 3_000, 1, true), (2, 6_000, 1, false), (9, 100, 1, false), (9, 3_000, 2, false)]
    {
        let mut net = Network::new();
        attempt(&mut net, n, pause_ms, false);
        net.wait(2_000);
        serve_plaintext(&mut net, 2, other_broker);
        let report = report(&net);
        assert_eq!(report.contains("warning [no-progress]"), is_warning, "{report}");
        let line = format!("sent {n} SYNs to 10.0.1.1:{TLS_PORT} without");
        assert_eq!(report.contains(&line), other_broker == 1, "{report}");
    }
}

#[test]
fn a_syn_at_the_end_of_the_capture_and_attempts_at_other_services_get_no_line() {
    let mut net = Network::new();
    serve_plaintext(&mut net, 1, 1);
    net.refuse(1, 5432, 80);
    attempt(&mut net, 1, 0, false);
    let report = report(&net);
    assert!(!report.contains("refused") && !report.contains("SYN"), "{report}");
}

#[test]
fn a_host_with_failed_attempts_is_listed_however_many_clients_there_are() {
    let mut net = Network::new();
    for host in 2..40 {
        let mut socket = net.connect_from(host, 1, TLS_PORT);
        for _ in 0..3 {
            net.exchange(&mut socket, ("Heartbeat", 4), &json!({"ErrorCode": 25}));
        }
    }
    attempt(&mut net, 1, 0, true);
    let report = report(&net);
    assert!(
        report.contains("was refused by 10.0.1.1:9093 once\n  and 28 more clients"),
        "{report}"
    );
}

#[test]
fn a_broker_that_keeps_dropping_connections_is_a_warning_beside_encrypted_ones() {
    // The broker that serves the host before, the number of drops, and the one that serves it after.
    for (before, n_drops, after, is_warning) in [
        (Some(1), 4, None, true),
        (Some(2), 4, None, true),
        (None, 4, Some(2), true),
        (Some(1), 2, Some(1), false),
        // A relay accepts connections while its broker starts.
        (None, 4, Some(1), false),
    ] {
        let mut net = Network::new();
        before.inspect(|&broker| serve_tls(&mut net, 1, broker));
        drop_connections(&mut net, n_drops);
        after.inspect(|&broker| serve_tls(&mut net, 1, broker));
        let findings = net.findings();
        assert_eq!(!findings.is_empty(), is_warning, "{before:?} {after:?}: {findings:?}");
    }
}

#[test]
fn a_scanner_that_ignores_the_repeated_syn_acks_has_not_failed() {
    for repeats_syn in [false, true] {
        let mut net = Network::new();
        serve_plaintext(&mut net, 2, 1);
        let first = net.socket(1, TLS_PORT);
        for (nth, pause_ms) in [1_000, 2_000, 4_000, 8_000].into_iter().enumerate() {
            let mut socket = first;
            let mut unsent = Network::new();
            let capture = if nth == 0 || repeats_syn { &mut net } else { &mut unsent };
            capture.packet(&mut socket, CLIENT, "S", &[]);
            net.packet(&mut socket, SERVER, "S.", &[]);
            net.wait(pause_ms);
        }
        assert_eq!(net.findings().len(), usize::from(repeats_syn));
    }
}

#[test]
fn fewer_bytes_than_a_size_prefix_are_a_probe() {
    for (sent, is_warning) in [("\n", false), ("\r\n", false), ("GET / HTTP/1.0\r\n\r\n", true)] {
        let mut net = Network::new();
        serve_plaintext(&mut net, 2, 1);
        let mut socket = net.connect(1, TLS_PORT);
        net.packet(&mut socket, CLIENT, ".", sent.as_bytes());
        net.close(&mut socket, CLIENT);
        let verdict = if is_warning { "warning [not-kafka]" } else { "note [not-kafka]" };
        assert!(report(&net).starts_with(verdict), "{}", report(&net));
    }
}

#[test]
fn only_a_prompt_connection_of_the_same_host_and_server_replaces_an_attempt() {
    let mut random = Random(12);
    for (host, broker, delay_ms, severity) in
        [(1, 1, 0, "note"), (2, 1, 0, "warning"), (1, 2, 0, "warning"), (1, 1, 1_000, "warning")]
    {
        let mut net = Network::new();
        serve_tls(&mut net, 1, 1);
        for _ in 0..5 + random.below(5) {
            net.wait(3_000);
            let mut socket = net.connect(1, TLS_PORT);
            net.packet(&mut socket, CLIENT, ".", &tls_hello(CLIENT));
            net.packet(&mut socket, SERVER, "F.", &[]);
            net.wait(delay_ms + 20 + random.below(500) as u64);
            serve_tls(&mut net, host, broker);
        }
        let report = report(&net);
        let verdict = format!("{severity} [no-progress]");
        assert!(report.starts_with(&verdict), "{host}, {broker}, {delay_ms}: {report}");
    }
}

#[test]
fn a_connection_of_another_client_at_the_same_address_replaces_no_attempt() {
    let mut net = Network::new();
    for _ in 0..12 {
        let mut socket = net.connect(1, 9092);
        net.ask(&mut socket, ("ApiVersions", 0), &json!({}));
        net.packet(&mut socket, SERVER, ".", &[]);
        net.wait(800);
        net.close(&mut socket, CLIENT);
        net.wait(200);
        let mut socket = net.connect(1, 9092);
        let [mut request, response] = net.frames(METADATA, &metadata(&[1], 1));
        // The client id follows the size, the API key and version, the correlation id and its length.
        request[14..17].copy_from_slice(b"web");
        net.packet(&mut socket, CLIENT, ".", &request);
        net.packet(&mut socket, SERVER, ".", &response);
        net.wait(4_000);
    }
    let report = report(&net);
    assert!(report.starts_with("warning [no-progress] client app got nothing done"), "{report}");
}
