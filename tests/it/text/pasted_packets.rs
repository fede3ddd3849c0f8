//! Pastes of packets that lack some of the traffic, or have a wrong size.

use etherparse::PacketBuilder;
use serde_json::json;

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, Network, SERVER},
    program::kafscope,
    random::Random,
    sweep::property,
};

/// What `tcpdump -x` prints for these payloads and their senders, without the packet `lost_idx`.
fn dump(payloads: &[(usize, &[u8])], lost_idx: Option<usize>) -> String {
    let (ports, mut next, mut text) = ([40_000, 9092], [1_000, 5_000], String::new());
    for (idx, &(from, payload)) in payloads.iter().enumerate() {
        let (source, destination, mut packet) = (ports[from], ports[1 - from], Vec::new());
        let ip = PacketBuilder::ipv4([127, 0, 0, 1], [127, 0, 0, 1], 64);
        ip.tcp(source, destination, next[from], 512).write(&mut packet, payload).unwrap();
        next[from] += payload.len() as u32;
        if lost_idx == Some(idx) {
            continue;
        }
        text += &format!("12:00:00.{idx:06} IP 127.0.0.1.{source} > 127.0.0.1.{destination}: ");
        text += &format!("Flags [P.], length {}\n", payload.len());
        for (row_idx, row) in packet.chunks(16).enumerate() {
            let words = Vec::from_iter(row.chunks(2).map(hex::encode));
            text += &format!("\t0x{:04x}:  {}\n", row_idx * 16, words.join(" "));
        }
    }
    text
}

/// The API and direction of each message.
fn messages(text: &str) -> Vec<String> {
    let lines = lines(&kafscope(&["decode", "--json", "-"], text));
    let names =
        lines.iter().filter_map(|it| Some([it["api"].as_str()?, it["kind"].as_str()?].join(" ")));
    names.collect()
}

/// A Metadata and a Heartbeat exchange.
fn exchanges() -> [[Vec<u8>; 2]; 2] {
    let mut net = Network::new();
    let topics = json!({"Topics": [{"Name": "orders"}]});
    let member = json!({"GroupId": "billing", "MemberId": "member-1"});
    [
        net.encode(("Metadata", 1), &topics, &topics),
        net.encode(("Heartbeat", 1), &member, &json!({"ErrorCode": 27})),
    ]
}

fn no_lost_packet_of_a_login_reveals_its_secret(n_rounds: usize) {
    let mut random = Random(28);
    for round in 0..n_rounds {
        // No word in it suggests a credential.
        let secret = "QZ".repeat(6 + random.below(40));
        let (mechanism, token) = match round % 2 {
            0 => ("PLAIN", format!("\0alice\0{secret}")),
            _ => ("OAUTHBEARER", format!("n,,\x01auth=Bearer {secret}\x01\x01")),
        };
        let mut net = Network::new();
        let [handshake, accepted] = net.encode(
            ("SaslHandshake", 1),
            &json!({"Mechanism": mechanism}),
            &json!({"Mechanisms": [mechanism]}),
        );
        let token = json!({"AuthBytes": hex::encode(token)});
        let [login, welcome] = net.encode(("SaslAuthenticate", 1), &token, &json!({}));
        let (head, rest) = login.split_at(1 + random.below(36));
        let (middle, tail) = rest.split_at(1 + random.below(rest.len() - 1));
        let payloads: [(usize, &[u8]); 6] = [
            (CLIENT, &handshake),
            (SERVER, &accepted),
            (CLIENT, head),
            (CLIENT, middle),
            (CLIENT, tail),
            (SERVER, &welcome),
        ];
        let shows_secret = |args: &[&str], text: &str| {
            let run = kafscope(args, text);
            assert_ne!(run.status, 2, "{}", run.stderr);
            let output = run.stdout + &run.stderr;
            ["QZQ", "51 5a 51", "515a51"].iter().any(|it| output.contains(it))
        };
        assert!(shows_secret(&["decode", "--show-secrets", "-"], &dump(&payloads, Some(2))));
        for lost_idx in 0..payloads.len() {
            let text = dump(&payloads, Some(lost_idx));
            assert!(!shows_secret(&["decode", "-"], &text), "{text}");
        }
    }
}

property!(no_lost_packet_of_a_login_reveals_its_secret, quick: 2, slow: 10);

#[test]
fn a_gap_between_messages_belongs_to_the_later_one() {
    let [[ask, answer], [beat, _]] = exchanges();
    let text = dump(&[(CLIENT, &ask), (SERVER, &answer), (CLIENT, &ask), (CLIENT, &beat)], Some(2));
    assert_eq!(messages(&text), ["Metadata request", "Metadata response", "Heartbeat request"]);
    let notes = kafscope(&["decode", "-"], text).stderr;
    assert!(notes.contains("29 bytes are missing here, before byte 0"), "{notes}");
}

#[test]
fn requests_precede_their_responses_in_a_paste_that_starts_within_one() {
    let [[ask, answer], [beat, beaten]] = exchanges();
    let payloads: [(usize, &[u8]); 5] = [
        (CLIENT, &ask[4..]),
        (SERVER, &answer),
        (CLIENT, &beat[..4]),
        (CLIENT, &beat[4..]),
        (SERVER, &beaten),
    ];
    assert_eq!(
        messages(&dump(&payloads, None)),
        ["Metadata request", "Heartbeat request", "Metadata response", "Heartbeat response"]
    );
}

#[test]
fn a_wrong_size_spoils_only_its_own_response() {
    for error in [-3, 5] {
        let [[ask, mut answer], [beat, beaten]] = exchanges();
        answer[3] = answer[3].wrapping_add_signed(error);
        let text =
            dump(&[(CLIENT, &ask), (SERVER, &answer), (CLIENT, &beat), (SERVER, &beaten)], None);
        assert_eq!(
            messages(&text),
            ["Metadata request", "Metadata response", "Heartbeat request", "Heartbeat response"]
        );
        assert!(kafscope(&["decode", "-"], text).stdout.contains("[frame-size]"));
    }
}
