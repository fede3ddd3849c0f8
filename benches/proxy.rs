//! Compares direct connections to a mock broker on loopback with connections through `list --proxy`.
//!
//! Run `cargo bench --bench proxy [-- ROUNDS]`. The mock only copies bytes, which is the worst case
//! for a proxy; `tests/interop/proxy.py --throughput` measures against real brokers.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    dead_code,
    unreachable_pub
)]

#[path = "traffic/command.rs"]
mod command;
mod traffic;

use std::{
    io::{BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpListener, TcpStream},
    process::{Child, Command, Stdio},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use command::{kafscope, least_and_median, number_argument};
use rustix::process::{Pid, Signal, kill_process};
use traffic::stream::{MAX_IN_FLIGHT, proxied_exchanges, respond};

/// How long one connection sends requests.
const ROUND_TIME: Duration = Duration::from_secs(1);

const READ_TIMEOUT: Duration = Duration::from_secs(30);

/// The frames of a request and its response.
type Frames = [Vec<u8>; 2];

fn main() {
    let [produce, fetch, heartbeat] = proxied_exchanges();
    // A consumer has one Fetch in flight per broker.
    for (name, frames, n_in_flight) in [("Produce", produce, MAX_IN_FLIGHT), ("Fetch", fetch, 1)] {
        let ([direct, proxied], note) = compare(&frames, |client| client.throughput(n_in_flight));
        let percent = 100.0 * proxied / direct;
        println!(
            "{name:<9} {direct:.0} MB/s direct, {proxied:.0} proxied: {percent:.0}%, target 70%{note}"
        );
    }
    let ([direct, proxied], note) = compare(&heartbeat, Client::median_latency);
    let added = proxied - direct;
    println!(
        "Heartbeat {direct:.3} ms direct, {proxied:.3} proxied: {added:+.3} ms, target +1 ms{note}"
    );
}

/// The medians of alternating direct and proxied rounds, and a note if recording fell behind.
fn compare(frames: &Frames, measure: impl Fn(Client) -> f64) -> ([f64; 2], &'static str) {
    let broker = mock_broker(frames[1].clone());
    let mut samples = [Vec::new(), Vec::new()];
    let mut note = "";
    for _ in 0..number_argument().unwrap_or(5) {
        samples[0].push(measure(Client::connect(broker, frames)));
        // One proxy per round, so that decoding its backlog does not slow a direct round.
        let proxy = Proxy::start(broker);
        // Not counted: the proxy starts up, and fills the queues that would absorb a short burst.
        measure(Client::connect(proxy.address, frames));
        samples[1].push(measure(Client::connect(proxy.address, frames)));
        if proxy.stop().contains("fell behind") {
            note = " (recording fell behind)";
        }
    }
    let medians = samples.map(|mut figures| {
        figures.sort_by(f64::total_cmp);
        figures[figures.len() / 2]
    });
    (medians, note)
}

/// Answers every request with `response`.
fn mock_broker(response: Vec<u8>) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || {
        for socket in listener.incoming() {
            let responses = vec![response.clone()];
            thread::spawn(move || respond(socket.unwrap(), responses));
        }
    });
    address
}

struct Client {
    socket: TcpStream,
    request: Vec<u8>,
    response: Vec<u8>,
    n_sent: u32,
    n_received: u32,
}

impl Client {
    fn connect(address: SocketAddr, frames: &Frames) -> Client {
        let socket = TcpStream::connect(address).unwrap();
        socket.set_nodelay(true).unwrap();
        socket.set_read_timeout(Some(READ_TIMEOUT)).unwrap();
        let [request, response] = frames.clone();
        Client { socket, request, response, n_sent: 0, n_received: 0 }
    }

    /// In MB/s, of both directions together.
    fn throughput(mut self, n_in_flight: usize) -> f64 {
        let start = Instant::now();
        (0..n_in_flight).for_each(|_| self.send());
        while self.n_received < self.n_sent {
            self.receive();
            if start.elapsed() < ROUND_TIME {
                self.send();
            }
        }
        let n_bytes = f64::from(self.n_sent) * (self.request.len() + self.response.len()) as f64;
        n_bytes / 1e6 / start.elapsed().as_secs_f64()
    }

    /// In milliseconds.
    fn median_latency(mut self) -> f64 {
        let start = Instant::now();
        let mut times = Vec::new();
        while start.elapsed() < ROUND_TIME {
            let sent = Instant::now();
            self.send();
            self.receive();
            times.push(sent.elapsed());
        }
        least_and_median(times.into_iter())[1]
    }

    fn send(&mut self) {
        // The correlation id.
        self.request[8..12].copy_from_slice(&self.n_sent.to_be_bytes());
        self.socket.write_all(&self.request).unwrap();
        self.n_sent += 1;
    }

    fn receive(&mut self) {
        self.socket.read_exact(&mut self.response).unwrap();
        assert_eq!(self.response[4..8], self.n_received.to_be_bytes());
        self.n_received += 1;
    }
}

struct Proxy {
    child: Child,
    address: SocketAddr,
    log: JoinHandle<String>,
}

impl Proxy {
    fn start(broker: SocketAddr) -> Proxy {
        let mut child = Command::new(kafscope())
            .args(["list", "--listen", "127.0.0.1:0", "--proxy"])
            .arg(broker.to_string())
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let stderr = BufReader::new(child.stderr.take().unwrap());
        let mut lines = stderr.lines().map(Result::unwrap);
        let address = lines.find_map(|line| {
            let (_, rest) = line.split_once("bootstrap.servers=")?;
            rest.split([' ', ',', ';']).next()?.parse().ok()
        });
        Proxy {
            child,
            address: address.expect("the proxy did not start"),
            log: thread::spawn(|| lines.collect()),
        }
    }

    /// Ends the proxy as Ctrl-C does, and returns the rest of its standard error.
    fn stop(mut self) -> String {
        kill_process(Pid::from_child(&self.child), Signal::INT).unwrap();
        let status = self.child.wait().unwrap();
        let log = self.log.join().unwrap();
        assert!(status.success(), "{status}: {log}");
        log
    }
}
