//! What limits a busy connection: a queue of requests, the sender, the receive window or loss.

use etherparse::TcpOptionElement::{MaximumSegmentSize, WindowScale};
use serde_json::{Value as Json, json};

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    random::Random,
    sweep::property,
};

const ROUND_TRIP_MS: u64 = 40;
const SEGMENT_LEN: usize = 1_400;

/// Requests queue behind `n_earlier` ones from before the capture, one of which is answered every
/// `interval_ms`. The capture goes on for `silence_ms` after the last response.
fn queue(n_earlier: usize, interval_ms: u64, silence_ms: u64) -> Network {
    let mut net = Network::new();
    let mut socket = net.socket(1, 9092);
    let request = json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [
        {"Records": [{"records": [{"value": "00"}, {"value": "01"}]}]}]}]});
    let response = json!({"Responses": [{"Name": "orders", "PartitionResponses": [{}]}]});
    let mut frames = || net.encode(("Produce", 9), &request, &response);
    let all = Vec::from_iter((0..2 * n_earlier).map(|_| frames()));
    for ([_, earlier], [later, _]) in all.iter().zip(&all[n_earlier..]) {
        net.packet(&mut socket, CLIENT, ".", later);
        net.wait(interval_ms);
        net.packet(&mut socket, SERVER, ".", earlier);
    }
    for _ in 0..silence_ms / 1_000 {
        net.wait(1_000);
        net.packet(&mut socket, CLIENT, ".", &[]);
        net.packet(&mut socket, SERVER, ".", &[]);
    }
    net
}

fn a_queue_that_moves_excuses_waits_up_to_the_request_timeout(n_rounds: usize) {
    let mut random = Random(3);
    for _ in 0..n_rounds {
        let n_earlier = 100 + random.below(200);
        let interval_ms = 100 + random.below(200);
        let findings = queue(n_earlier, interval_ms as u64, 0).findings();
        assert_eq!(findings.is_empty(), n_earlier * interval_ms < 30_000, "{findings:?}");
    }
}

property!(a_queue_that_moves_excuses_waits_up_to_the_request_timeout, quick: 2, slow: 12);

#[test]
fn a_queue_that_has_stopped_is_still_reported() {
    assert_ne!(queue(100, 100, 40_000).findings(), [] as [Json; 0]);
}

/// A large response in transit, as captured on the broker.
struct Transfer {
    net: Network,
    socket: Socket,
    segments: std::vec::IntoIter<Vec<u8>>,
}

impl Transfer {
    fn start(window: u16) -> Transfer {
        Transfer::start_in(Network::new(), window, SEGMENT_LEN, ROUND_TRIP_MS)
    }

    fn start_in(mut net: Network, window: u16, segment_len: usize, round_trip_ms: u64) -> Transfer {
        let mut socket = Socket { window, ..net.socket(1, 9092) };
        net.packet(&mut socket, CLIENT, "S", &[]);
        net.packet(&mut socket, SERVER, "S.", &[]);
        net.wait(round_trip_ms);
        net.packet(&mut socket, CLIENT, ".", &[]);
        let mut large = metadata(&[1], 1);
        let topics = (0..3_000).map(|n| json!({"Name": format!("{n:0>240}"), "ErrorCode": 5}));
        large["Topics"] = topics.collect();
        let response = net.ask(&mut socket, METADATA, &large);
        let segments = Vec::from_iter(response.chunks(segment_len).map(<[u8]>::to_vec));
        Transfer { net, socket, segments: segments.into_iter() }
    }

    /// Sends up to `n` segments, and returns the last.
    fn send(&mut self, n: usize) -> Option<Vec<u8>> {
        let segments = Vec::from_iter(self.segments.by_ref().take(n));
        for segment in &segments {
            self.net.packet(&mut self.socket, SERVER, ".", segment);
        }
        segments.last().cloned()
    }

    fn acknowledge_after(&mut self, millis: u64) {
        self.net.wait(millis);
        self.net.packet(&mut self.socket, CLIENT, ".", &[]);
    }

    /// The subject, message and advice of the finding, and its figures.
    fn finding(&self) -> (String, Json) {
        let finding = self.net.only("long-wait");
        let text = ["subject", "message", "advice"].map(|it| finding[it].as_str().unwrap());
        (text.join("\n"), finding["figures"].clone())
    }
}

#[test]
fn a_sender_that_pauses_is_not_the_path() {
    let mut transfer = Transfer::start(65_535);
    while transfer.send(10).is_some() {
        transfer.acknowledge_after(ROUND_TRIP_MS);
        transfer.net.wait(200);
    }
    let (text, figures) = transfer.finding();
    assert!(text.contains("the broker sent nothing into an open window"), "{text}");
    assert!(!text.contains("path"), "{text}");
    assert_eq!((&figures["window_full_ms"], &figures["loss_ms"]), (&json!(0), &json!(0)));
    assert_eq!(figures["sender_idle_ms"], 200 * 53);
}

#[test]
fn evenly_spaced_segments_are_a_rate_limit_and_no_pause() {
    let mut transfer = Transfer::start(65_535);
    while transfer.send(1).is_some() {
        transfer.acknowledge_after(ROUND_TRIP_MS);
        transfer.net.wait(100);
    }
    let (text, figures) = transfer.finding();
    assert_eq!(figures["sender_idle_ms"], 0, "{text}");
}

#[test]
fn a_stall_is_reported_although_the_end_of_its_request_was_dropped() {
    let mut net = Network::new();
    let mut socket = net.bootstrap(1, 9092);
    let [request, response] = net.frames(METADATA, &metadata(&[1, 2], 2));
    let (start, end) = request.split_at(request.len() - 2);
    for segment in start.chunks(20) {
        net.wait(1);
        net.packet(&mut socket, CLIENT, ".", segment);
    }
    socket.next[CLIENT] += end.len() as u32;
    net.wait(1);
    net.packet(&mut socket, SERVER, ".", &[]);
    net.wait(25_000);
    net.packet(&mut socket, SERVER, ".", &response);
    let findings = Json::from(net.findings()).to_string();
    assert!(findings.contains("Metadata took 25 s"), "{findings}");
}

#[test]
fn a_full_receive_window_is_named() {
    let mut transfer = Transfer::start(2 * SEGMENT_LEN as u16);
    while transfer.send(2).is_some() {
        transfer.acknowledge_after(ROUND_TRIP_MS);
    }
    let (text, figures) = transfer.finding();
    assert!(text.contains("the client's receive window was full"), "{text}");
    assert!(text.contains("receive buffer") && !text.contains("path"), "{text}");
    assert_eq!((&figures["sender_idle_ms"], &figures["loss_ms"]), (&json!(0), &json!(0)));
}

#[test]
#[ignore = "slow"]
fn the_handshake_decides_what_fills_a_window_and_what_widens_it() {
    for (mss, window, is_scaled) in
        [(1_448, 62_000, false), (8_949, 62_000, true), (8_949, 17_000, true)]
    {
        let mut net = Network::new();
        net.syn_options.push(MaximumSegmentSize(mss));
        net.syn_options.extend(is_scaled.then_some(WindowScale(0)));
        let mut transfer = Transfer::start_in(net, window, mss.into(), 1_000);
        while transfer.send((window / mss).into()).is_some() {
            transfer.acknowledge_after(1_000);
        }
        let (text, _) = transfer.finding();
        assert!(text.contains("receive window was full"), "{text}");
        assert_eq!((text.contains("rmem_max"), text.contains("scaling")), (is_scaled, !is_scaled));
    }
}

#[test]
fn the_path_is_blamed_for_loss_that_was_seen() {
    let mut transfer = Transfer::start(65_535);
    while let Some(last) = transfer.send(15) {
        transfer.socket.next[SERVER] -= last.len() as u32;
        transfer.acknowledge_after(ROUND_TRIP_MS);
        transfer.net.wait(250);
        transfer.net.packet(&mut transfer.socket, SERVER, ".", &last);
        transfer.acknowledge_after(ROUND_TRIP_MS);
    }
    let findings = Json::from(transfer.net.findings()).to_string();
    assert!(findings.contains("path") && !findings.contains("sent nothing"), "{findings}");
}

/// Data is always in flight and the window is open, as with a small congestion window. Or the window
/// is full, but only because a queue on the path delays the acknowledgments.
#[test]
fn no_cause_is_named_if_the_packets_show_none() {
    for (window, n_segments, delay_ms) in [(65_535, 2, ROUND_TRIP_MS), (28_000, 20, 500)] {
        let mut transfer = Transfer::start(window);
        while transfer.send(n_segments).is_some() {
            transfer.acknowledge_after(delay_ms);
        }
        let (text, _) = transfer.finding();
        assert!(text.contains("the packets do not show whether the link or a host"), "{text}");
        assert!(!text.contains("path") && !text.contains("window"), "{text}");
    }
}

#[test]
fn a_broker_that_serves_other_hosts_is_not_named_for_a_slow_link() {
    let mut transfer = Transfer::start(65_535);
    let mut other = transfer.net.connect_from(2, 1, 9092);
    while transfer.send(2).is_some() {
        transfer.acknowledge_after(ROUND_TRIP_MS);
        transfer.net.exchange(&mut other, METADATA, &metadata(&[1], 1));
    }
    let (text, _) = transfer.finding();
    assert!(text.starts_with("connections from 10.0.0.1 to broker 1"), "{text}");
}
