//! A proxy reopens the ports that a release saved, because running clients retry only those.

use std::io::{self, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::{fs, path::Path, thread, time::Duration};

/// Its name is derived from the listening address and the bootstrap server, so the ports are fixed.
const PORTS_FILE: &str = "20930-65be05b7795d2af2.json";

/// The local port of each broker in the file, and the broker's own.
const ROUTES: [(u16, u16); 2] = [(20932, 20941), (20933, 20942)];

#[test]
fn saved_ports_lead_to_their_brokers_before_any_metadata() {
    let state = tempfile::tempdir().unwrap();
    let ports = state.path().join("kafscope/ports");
    fs::create_dir_all(&ports).unwrap();
    let released = Path::new("tests/compat/fixtures/d0e166e7/ports").join(PORTS_FILE);
    fs::copy(released, ports.join(PORTS_FILE)).unwrap();
    for (_, port) in ROUTES {
        let broker = TcpListener::bind(("127.0.0.1", port)).unwrap();
        thread::spawn(move || broker.accept().unwrap().0.write_all(&port.to_be_bytes()));
    }

    let mut proxy = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["check", "--proxy=127.0.0.1:20941", "--listen=127.0.0.1:20930", "--duration=200"])
        .env("XDG_STATE_HOME", state.path())
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    let reached = ROUTES.map(|(local_port, _)| broker_behind(local_port).ok());
    proxy.kill().unwrap();
    proxy.wait().unwrap();
    assert_eq!(reached, ROUTES.map(|(_, port)| Some(port)));
}

/// The port with which the broker behind `local_port` greets a client that retries for a minute.
fn broker_behind(local_port: u16) -> io::Result<u16> {
    let attempt = |_| {
        thread::sleep(Duration::from_millis(100));
        TcpStream::connect(("127.0.0.1", local_port)).ok()
    };
    let mut client = (0..600).find_map(attempt).ok_or(io::ErrorKind::ConnectionRefused)?;
    client.set_read_timeout(Some(Duration::from_secs(60)))?;
    let mut port = [0; 2];
    client.read_exact(&mut port)?;
    Ok(u16::from_be_bytes(port))
}
