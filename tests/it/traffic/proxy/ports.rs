//! The proxy's local ports: their choice, their return after a restart, and who may use them.

use std::io::{Read, Write};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU16, Ordering};
use std::{fs, process, thread, time::Duration};

use serde_json::{Value as Json, json};

use super::harness::{Api, Broker, Proxy, connect, discover, pass, read_frame, request, response};
use crate::support::random::Random;

const METADATA: Api = ("Metadata", 1);

/// The first of ten free ports, below those that the system hands out.
fn free_ports() -> u16 {
    static N_TAKEN: AtomicU16 = AtomicU16::new(0);
    loop {
        let block = process::id() as u16 % 500 + N_TAKEN.fetch_add(1, Ordering::Relaxed);
        let first = 21000 + block * 10;
        if (first..first + 10).all(is_free) {
            return first;
        }
    }
}

fn is_free(port: u16) -> bool {
    TcpListener::bind(("127.0.0.1", port)).is_ok()
}

fn start(state: &Path, listen: u16, bootstrap: &Broker) -> Proxy {
    let line = format!("check --proxy localhost:{} --listen {listen}", bootstrap.port());
    let mut command = Proxy::command(&line);
    command.env("XDG_STATE_HOME", state);
    Proxy::spawn(command)
}

/// Metadata in which node `n` is at `localhost:ports[n]`.
fn cluster(host: &str, ports: &[u16]) -> Json {
    let node = |(id, port)| json!({"NodeId": id, "Host": host, "Port": port});
    json!({"Brokers": Vec::from_iter(ports.iter().enumerate().map(node))})
}

/// The local ports that a new connection is given for brokers on `ports`.
fn local_ports(proxy: &Proxy, bootstrap: &Broker, ports: &[u16]) -> Vec<u16> {
    let (mut client, mut server) = (connect(proxy.port), bootstrap.accept());
    pass(&mut client, &mut server, &request(METADATA, 1, &json!({})));
    let frame = response(METADATA, 1, &cluster("localhost", ports));
    server.write_all(&frame).unwrap();
    let frame = read_frame(&mut client);
    let port = |field: &[u8]| {
        let port = field.strip_prefix(b"127.0.0.1\0\0")?;
        Some(u16::from_be_bytes(port.try_into().unwrap()))
    };
    frame.windows(13).filter_map(port).collect()
}

fn state_file(state: &Path) -> PathBuf {
    let mut files = fs::read_dir(state.join("kafscope/ports")).unwrap();
    files.next().unwrap().unwrap().path()
}

#[test]
fn ports_are_open_again_after_a_restart_for_the_same_cluster_only() {
    let (state, listen) = (tempfile::tempdir().unwrap(), free_ports());
    let (bootstrap, brokers) = (Broker::new(), [Broker::new(), Broker::new()]);
    let advertised = brokers.each_ref().map(Broker::port);
    let preferred = TcpListener::bind(("127.0.0.1", listen + 2)).unwrap();
    let mut proxy = start(state.path(), listen, &bootstrap);
    let ports = local_ports(&proxy, &bootstrap, &advertised);
    assert_eq!(local_ports(&proxy, &bootstrap, &advertised), ports);
    assert!(ports[0] == listen + 1 && ports[1] != listen + 2);
    let line =
        format!("broker 1 at localhost:{} is proxied on 127.0.0.1:{}", advertised[1], ports[1]);
    assert_eq!(proxy.stop().stderr.matches(&line).count(), 1);
    let permissions = fs::metadata(state_file(state.path())).unwrap().permissions();
    assert_eq!(permissions.mode() & 0o777, 0o600);
    drop(preferred);

    let other = start(state.path(), listen, &Broker::new());
    assert!(is_free(ports[0]));
    drop(other);

    let proxy = start(state.path(), listen, &bootstrap);
    for (port, broker) in ports.iter().zip(&brokers) {
        pass(&mut connect(*port), &mut broker.accept(), b"no Metadata yet");
    }
    let moved = Broker::new();
    let advertised = [moved.port(), advertised[1]];
    assert_eq!(local_ports(&proxy, &bootstrap, &advertised), ports);
    pass(&mut connect(ports[0]), &mut moved.accept(), b"same node");
}

#[test]
#[ignore = "slow"]
fn ports_that_cannot_be_restored_are_a_warning() {
    let (state, listen, bootstrap) = (tempfile::tempdir().unwrap(), free_ports(), Broker::new());
    let run = |expected: &str| {
        let mut proxy = start(state.path(), listen, &bootstrap);
        assert_eq!(local_ports(&proxy, &bootstrap, &[9093]).len(), 1);
        let stderr = proxy.stop().stderr;
        let is_told = |line: &str| line.contains(expected) && line.contains("restart the client");
        assert!(stderr.lines().any(is_told), "{stderr}");
    };
    let blocker = state.path().join("kafscope");
    fs::write(&blocker, "").unwrap();
    run("cannot save the brokers' ports");
    fs::remove_file(blocker).unwrap();
    local_ports(&start(state.path(), listen, &bootstrap), &bootstrap, &[9093]);
    fs::write(state_file(state.path()), "{\"listen").unwrap();
    run("cannot read the brokers' previous ports");
    let _taken = TcpListener::bind(("127.0.0.1", listen + 1)).unwrap();
    run(&format!("cannot open port {} for broker 0", listen + 1));
}

#[test]
fn no_advertised_port_is_taken_in_any_order() {
    let (mut random, bootstrap) = (Random(11), Broker::new());
    for _ in 0..8 {
        let (state, listen) = (tempfile::tempdir().unwrap(), free_ports());
        let mut unused = Vec::from_iter(listen + 1..listen + 10);
        let advertised = [(); 5].map(|()| unused.swap_remove(random.below(unused.len())));
        let proxy = start(state.path(), listen, &bootstrap);
        assert_eq!(local_ports(&proxy, &bootstrap, &advertised).len(), 5);
        assert!(advertised.into_iter().all(is_free), "{advertised:?}");
    }
}

#[test]
fn the_proxy_never_connects_to_itself() {
    let bootstrap = Broker::new();
    let (mut proxy, mut client, mut server) = Proxy::connected("check", &bootstrap);
    let brokers_port = discover(&mut client, &mut server, bootstrap.port());
    for own in [proxy.port, brokers_port] {
        let port = discover(&mut client, &mut server, own);
        assert_eq!(connect(port).read(&mut [0]).unwrap(), 0);
        proxy.wait_for(&format!("localhost:{own}, which is a port of the proxy"));
    }
}

#[test]
fn the_advertised_host_is_validated_and_given_to_the_client() {
    let bootstrap = Broker::new();
    for (given, host) in [("my_host.test", "my_host.test"), ("[::1]", "::1"), ("::1", "::1")] {
        let command = format!("check --advertise {given}");
        let (mut proxy, mut client, mut server) = Proxy::connected(&command, &bootstrap);
        let port = discover(&mut client, &mut server, 9093);
        pass(&mut client, &mut server, &request(METADATA, 2, &json!({})));
        let frame = response(METADATA, 2, &cluster("localhost", &[9093]));
        server.write_all(&frame).unwrap();
        let expected = response(METADATA, 2, &cluster(host, &[port]));
        assert_eq!(read_frame(&mut client), expected);
        assert!(proxy.wait_for(&format!(":{port}")).contains(host));
    }
    let long = "a".repeat(254);
    for given in ["", "a:1", "[::1]:1", "0.0.0.0", "::", "a..b", "a/b", "1.2.3.400", &long] {
        let mut command = Proxy::command(&format!("check --proxy b:1 --advertise={given}"));
        let output = command.output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{given}");
        assert!(String::from_utf8_lossy(&output.stderr).contains("--advertise"));
    }
}

/// The unit tests of the rule cover other clients and the thresholds, without waiting.
#[test]
#[ignore = "slow"]
fn only_a_client_that_needs_a_broker_and_never_connects_gets_the_hint() {
    let bootstrap = Broker::new();
    let mut sessions = [false, true].map(|connects| {
        let (proxy, mut client, mut server) = Proxy::connected("check", &bootstrap);
        if connects {
            let port = discover(&mut client, &mut server, bootstrap.port());
            pass(&mut connect(port), &mut bootstrap.accept(), b"here");
        }
        (proxy, client, server)
    });
    let topics = json!({"Topics": [{"Name": "t"}]});
    let mut values = cluster("localhost", &[bootstrap.port()]);
    values["Topics"] = json!([{"Name": "t", "Partitions": [{"LeaderId": 0}]}]);
    for id in 0..6 {
        for (_, client, server) in &mut sessions {
            pass(client, server, &request(METADATA, id, &topics));
            server.write_all(&response(METADATA, id, &values)).unwrap();
            read_frame(client);
        }
        // The client's backoff is the input: the rule needs pauses of 500 ms or more, for 2 s.
        thread::sleep(Duration::from_millis(550));
    }
    let hints = sessions.each_mut().map(|(proxy, ..)| proxy.stop().stderr.contains("--advertise"));
    assert_eq!(hints, [true, false]);
}

#[test]
#[ignore = "slow"]
fn a_client_that_waits_after_one_lookup_gets_a_note_at_the_end() {
    let bootstrap = Broker::new();
    let mut values = cluster("localhost", &[bootstrap.port()]);
    values["Topics"] = json!([{"Name": "t", "Partitions": [{"LeaderId": 0}]}]);
    let look_up = || {
        let (proxy, mut client, mut server) = Proxy::connected("check", &bootstrap);
        pass(&mut client, &mut server, &request(METADATA, 0, &json!({"Topics": [{"Name": "t"}]})));
        server.write_all(&response(METADATA, 0, &values)).unwrap();
        read_frame(&mut client);
        (proxy, (client, server))
    };
    let (leaves_at_once, _) = look_up();
    let (stays, _sockets) = look_up();
    let (gives_up, sockets) = look_up();
    let (connects_late, (mut client, mut server)) = look_up();
    // The time that the clients stay is the input. A longer one gives the same result.
    thread::sleep(Duration::from_secs(2));
    drop(sockets);
    let _late = connect(discover(&mut client, &mut server, bootstrap.port()));
    let _accepted = bootstrap.accept();
    for (mut proxy, has_note) in
        [(leaves_at_once, false), (stays, true), (gives_up, true), (connects_late, false)]
    {
        let run = proxy.stop();
        assert_eq!(run.status, 0, "{}", run.stdout);
        assert_eq!(run.stdout.contains("never connected"), has_note, "{}", run.stdout);
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_closed_connection_whose_owner_is_forgotten_is_refused_as_such() {
    let broker = Broker::new();
    let mut proxy = Proxy::start(&format!(
        "check --proxy localhost:{} --tls-ca CERTS/ca.pem --tls-cert CERTS/client.pem",
        broker.port()
    ));
    proxy.signal("STOP");
    wait_until("the proxy is suspended", || proxy.is_suspended());
    // A probe of the port is not reported.
    drop(connect(proxy.port));
    let mut client = connect(proxy.port);
    client.write_all(b"late").unwrap();
    // Linux forgets the owner once the FIN is acknowledged, in state 05 (FIN-WAIT-2).
    let port = client.local_addr().unwrap().port();
    let loopback = u32::from_ne_bytes([127, 0, 0, 1]);
    let entry = format!(":{port:04X} {loopback:08X}:{:04X} 05 ", proxy.port);
    drop(client);
    wait_until("the FIN is acknowledged", || {
        fs::read_to_string("/proc/net/tcp").unwrap().contains(&entry)
    });
    proxy.signal("CONT");
    proxy.wait_for("its peer had already closed it");
}

#[cfg(target_os = "linux")]
fn wait_until(event: &str, has_happened: impl Fn() -> bool) {
    let start = std::time::Instant::now();
    while !has_happened() {
        assert!(start.elapsed() < Duration::from_secs(60), "timed out waiting until {event}");
        thread::sleep(Duration::from_millis(10));
    }
}
