//! Forwarding outlasts every fault of the recording.

use std::fs;
use std::io::{BufRead, BufReader};
use std::net::{SocketAddr, TcpStream};
use std::process::{Command, Stdio};

use serde_json::json;

use super::harness::{Broker, Proxy, connect, pass, request, response};
use crate::support::program::kafscope;

/// Passes `n_exchanges` exchanges of about 10 kB each.
fn exchange(client: &mut TcpStream, server: &mut TcpStream, n_exchanges: i32) {
    const API: (&str, i16) = ("ApiVersions", 3);
    let values = json!({"ClientSoftwareName": "x".repeat(10_000), "ClientSoftwareVersion": "1"});
    for id in 0..n_exchanges {
        pass(client, server, &request(API, id, &values));
        pass(server, client, &response(API, id, &json!({})));
    }
}

#[test]
#[ignore = "slow"]
fn two_runs_at_the_same_time_keep_their_exchanges_when_opened_together() {
    let broker = Broker::new();
    let mut runs = [(); 2].map(|()| Proxy::connected("list -w k.pcap", &broker));
    for (proxy, client, server) in &mut runs {
        exchange(client, server, 3);
        assert_eq!(proxy.stop().status, 0);
    }
    let [one, other] = runs.each_ref().map(|(proxy, ..)| proxy.path("k.pcap"));
    let listed = kafscope(&["list", one.to_str().unwrap(), other.to_str().unwrap()], "");
    assert_eq!(listed.stdout.matches("ApiVersions").count(), 6, "{}", listed.stdout);
}

#[test]
#[ignore = "slow"]
fn a_file_in_the_way_of_the_rotation_ends_only_the_copy() {
    for command in ["check --wide", "stats", "list"] {
        let broker = Broker::new();
        let line = format!("{command} -w k.pcapng --rotate-size 8K");
        let (mut proxy, mut client, mut server) = Proxy::connected(&line, &broker);
        fs::write(proxy.path("k_00002.pcapng"), "precious").unwrap();
        exchange(&mut client, &mut server, 2);
        while !proxy.wait_for("kafscope").contains("still forwarded and analysed") {}
        exchange(&mut client, &mut server, 3);
        let run = proxy.stop();
        assert_eq!(run.status, 2, "{command}");
        assert!(run.stderr.contains("UTC on are not saved"), "{}", run.stderr);
        match command {
            "list" => assert_eq!(run.stdout.matches("ApiVersions").count(), 5),
            _ => assert!(
                run.stdout.contains("5 exchanges") && run.stdout.contains("are not saved"),
                "{}",
                run.stdout
            ),
        }
        assert_eq!(fs::read(proxy.path("k_00002.pcapng")).unwrap(), b"precious");
    }
}

#[test]
fn a_full_spool_ends_only_the_analysis() {
    for command in ["check --json", "stats", "list", "records"] {
        let broker = Broker::new();
        let mut child = Proxy::command(&format!("{command} --proxy localhost:{}", broker.port()))
            .env("KAFSCOPE_MAX_SPOOL_BYTES", "64K")
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stderr.take().unwrap()).lines();
        let mut wait_for = |text| {
            let mut lines = lines.by_ref().map(Result::unwrap);
            lines.find(|line| line.contains(text)).expect(text)
        };
        let settings = wait_for("bootstrap.servers=");
        let mut words = settings.split(['=', ' ']);
        let address = words.find_map(|word| word.parse::<SocketAddr>().ok());
        let (mut client, mut server) = (connect(address.unwrap().port()), broker.accept());
        exchange(&mut client, &mut server, 10);
        if command != "check --json" {
            wait_for("UTC was recorded");
        }
        wait_for("the proxy forwards until Ctrl-C");
        exchange(&mut client, &mut server, 3);
        let kill = Command::new("kill").arg(child.id().to_string()).status();
        assert!(kill.unwrap().success());
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{command}");
        let is_stated = String::from_utf8_lossy(&output.stdout).contains("UTC was recorded");
        assert_eq!(is_stated, ["check --json", "stats"].contains(&command));
    }
}
