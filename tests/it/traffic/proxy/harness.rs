//! A proxy process, and brokers that each test scripts through their sockets.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, ChildStderr, Command, Stdio};
use std::{path::PathBuf, time::Duration};

use kafscope::internals::encode::{body, request_frame, response_frame};
use kafscope::internals::schema::{ApiKey, Catalogue, Direction};
use serde_json::{Value as Json, json};

use crate::support::program::Run;

pub(super) type Api = (&'static str, i16);

pub(super) fn request((name, version): Api, id: i32, values: &Json) -> Vec<u8> {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(name).unwrap());
    let plan = catalogue.api_plan(api, Direction::Request, version).unwrap();
    request_frame(catalogue, api, version, id, Some("app"), &body(plan, values).unwrap())
}

pub(super) fn response((name, version): Api, id: i32, values: &Json) -> Vec<u8> {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(name).unwrap());
    let plan = catalogue.api_plan(api, Direction::Response, version).unwrap();
    response_frame(catalogue, api, version, id, &body(plan, values).unwrap())
}

pub(super) fn read_frame(from: &mut impl Read) -> Vec<u8> {
    let mut size = [0; 4];
    from.read_exact(&mut size).unwrap();
    let mut rest = vec![0; u32::from_be_bytes(size) as usize];
    from.read_exact(&mut rest).unwrap();
    [&size[..], &rest].concat()
}

/// Sends `bytes`, and requires that they arrive unchanged.
pub(super) fn pass(from: &mut impl Write, to: &mut impl Read, bytes: &[u8]) {
    from.write_all(bytes).unwrap();
    let mut received = vec![0; bytes.len()];
    to.read_exact(&mut received).unwrap();
    assert!(received == bytes);
}

fn bounded(socket: TcpStream) -> TcpStream {
    socket.set_nodelay(true).unwrap();
    socket.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    socket
}

pub(super) fn connect(port: u16) -> TcpStream {
    bounded(TcpStream::connect(("127.0.0.1", port)).unwrap())
}

pub(super) struct Broker(TcpListener);

impl Broker {
    pub(super) fn new() -> Broker {
        Broker(TcpListener::bind("127.0.0.1:0").unwrap())
    }

    pub(super) fn port(&self) -> u16 {
        self.0.local_addr().unwrap().port()
    }

    pub(super) fn accept(&self) -> TcpStream {
        bounded(self.0.accept().unwrap().0)
    }
}

impl Drop for Broker {
    /// Stops listening at once. A process that another test is starting holds a copy of the socket
    /// until its exec, so closing is not enough.
    fn drop(&mut self) {
        // Only Linux supports this for a listener.
        let _ = rustix::net::shutdown(&self.0, rustix::net::Shutdown::Both);
    }
}

/// A running `kafscope … --proxy`. Its duration ends a test that waits in vain.
pub(super) struct Proxy {
    child: Child,
    stderr: BufReader<ChildStderr>,
    pub(super) port: u16,
    dir: tempfile::TempDir,
}

impl Proxy {
    /// `CERTS` in `line` is the directory of the certificates.
    pub(super) fn command(line: &str) -> Command {
        let certificates = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/proxy");
        let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
        command.args(line.split(' ').map(|word| word.replace("CERTS", certificates)));
        if !line.contains("--listen") {
            command.arg("--listen=127.0.0.1:0");
        }
        command.arg("--duration=100");
        command.env("XDG_STATE_HOME", env!("CARGO_TARGET_TMPDIR"));
        command.env("KAFSCOPE_TLS_PASSWORD", "secret");
        command
    }

    pub(super) fn start(line: &str) -> Proxy {
        Proxy::spawn(Proxy::command(line))
    }

    pub(super) fn spawn(mut command: Command) -> Proxy {
        let dir = tempfile::tempdir().unwrap();
        let command = command.current_dir(&dir).stdout(Stdio::piped());
        let mut child = command.stderr(Stdio::piped()).spawn().unwrap();
        let stderr = BufReader::new(child.stderr.take().unwrap());
        let mut proxy = Proxy { child, stderr, port: 0, dir };
        let settings = proxy.wait_for("bootstrap.servers=");
        let (_, rest) = settings.split_once("bootstrap.servers=").unwrap();
        let (_, port) = rest.split(' ').next().unwrap().rsplit_once(':').unwrap();
        proxy.port = port.parse().unwrap();
        proxy
    }

    /// A proxy for `broker`, and both ends of a connection through it.
    pub(super) fn connected(command: &str, broker: &Broker) -> (Proxy, TcpStream, TcpStream) {
        let proxy = Proxy::start(&format!("{command} --proxy localhost:{}", broker.port()));
        let client = connect(proxy.port);
        (proxy, client, broker.accept())
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// The next line of standard error, which must contain `text`. Skips those about other ports.
    pub(super) fn wait_for(&mut self, text: &str) -> String {
        let mut line = String::new();
        self.stderr.read_line(&mut line).unwrap();
        if line.contains(" is proxied on ") && !line.contains(text) {
            return self.wait_for(text);
        }
        assert!(line.contains(text), "no {text} in {line}");
        line
    }

    /// Whether SIGSTOP has taken effect in every thread.
    #[cfg(target_os = "linux")]
    pub(super) fn is_suspended(&self) -> bool {
        let mut threads = std::fs::read_dir(format!("/proc/{}/task", self.child.id())).unwrap();
        threads.all(|thread| {
            let status = std::fs::read_to_string(thread.unwrap().path().join("status"));
            status.is_ok_and(|status| status.contains("State:\tT"))
        })
    }

    pub(super) fn signal(&self, name: &str) {
        let kill = Command::new("kill").args(["-s", name, &self.child.id().to_string()]).status();
        assert!(kill.unwrap().success());
    }

    /// Interrupts the proxy, and returns the rest of its output.
    pub(super) fn stop(&mut self) -> Run {
        self.signal("INT");
        let (mut stdout, mut stderr) = (String::new(), String::new());
        self.child.stdout.take().unwrap().read_to_string(&mut stdout).unwrap();
        self.stderr.read_to_string(&mut stderr).unwrap();
        let status = self.child.wait().unwrap().code().expect("an exit status");
        Run { stdout, stderr, status }
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The local port that a Metadata response gives the client for `localhost:port`.
pub(super) fn discover(client: &mut TcpStream, server: &mut (impl Read + Write), port: u16) -> u16 {
    const API: Api = ("Metadata", 0);
    pass(client, server, &request(API, 1, &json!({})));
    let brokers = json!({"Brokers": [{"NodeId": 1, "Host": "localhost", "Port": port}]});
    server.write_all(&response(API, 1, &brokers)).unwrap();
    // The port is followed by an empty array of topics.
    let frame = read_frame(client);
    u16::from_be_bytes(frame[frame.len() - 6..][..2].try_into().unwrap())
}
