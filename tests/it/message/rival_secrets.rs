//! No interpretation of a paste shows what another one masks.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue},
};
use serde_json::json;

use crate::support::{
    capture_builder::lines,
    payload::{encoded, hex},
    program::kafscope,
    random::Random,
    sweep::property,
};

fn request(api: &str, values: &serde_json::Value) -> Vec<u8> {
    let body = encoded(&format!("{api}Request"), 1, values);
    request_frame(Catalogue::current(), ApiKey::parse(api).unwrap(), 1, 7, Some("admin"), &body)
}

fn login(password: &str) -> Vec<u8> {
    let token = hex(format!("\0alice\0{password}").as_bytes());
    request("SaslAuthenticate", &json!({"AuthBytes": token}))
}

fn swapped(bytes: &[u8]) -> Vec<u8> {
    bytes.chunks(2).flat_map(|pair| [*pair.get(1).unwrap_or(&0), pair[0]]).collect()
}

/// The output of plain `hexdump`, whose little-endian words can also be read as they are written.
fn hexdump(bytes: &[u8]) -> String {
    let row = |(idx, row): (usize, &[u8])| {
        let words = Vec::from_iter(swapped(row).chunks(2).map(hex));
        format!("{:07x} {}\n", 16 * idx, words.join(" "))
    };
    String::from_iter(bytes.chunks(16).enumerate().map(row)) + &format!("{:07x}\n", bytes.len())
}

fn shows(output: &str, password: &str) -> bool {
    let mut parts = password.as_bytes().windows(8).flat_map(|it| [it.to_vec(), swapped(it)]);
    parts.any(|it| output.contains(&hex(&it)) || output.contains(str::from_utf8(&it).unwrap()))
}

fn no_interpretation_shows_the_password(n_rounds: usize) {
    let mut random = Random(1);
    let mut n_withheld = 0;
    for round in 0..n_rounds {
        let password = String::from_iter((0..12).map(|_| random.word()));
        let mut frame = login(&password);
        match round % 4 {
            0 => {}
            1 => frame[random.below(24)] ^= 1 << random.below(8),
            2 => drop(frame.drain(..1 + random.below(16))),
            _ => frame.truncate(frame.len() - 1 - random.below(4)),
        }
        let run = kafscope(&["decode", "--json", "--tree", "-"], hexdump(&frame));
        let output = format!("{}{}", run.stdout, run.stderr);
        assert!(!shows(&output, &password), "{}{output}", hexdump(&frame));
        let rivals = lines(&run).into_iter().filter(|line| line["type"] == "reading");
        n_withheld += rivals.filter(|line| line["secrets_hidden"] == true).count();
    }
    assert!(n_withheld >= n_rounds * 3 / 4, "{n_withheld}");
}

property!(no_interpretation_shows_the_password, quick: 4, slow: 16);

#[test]
fn a_rival_has_its_bytes_unless_a_secret_is_hidden() {
    let heartbeat = request("Heartbeat", &json!({"GroupId": "password", "MemberId": "secret-10"}));
    for (frame, flags) in [(heartbeat, &[][..]), (login("correct-horse1"), &["--show-secrets"])] {
        let run = kafscope(&[&["decode", "--json", "-"], flags].concat(), hexdump(&frame));
        let rival = lines(&run).into_iter().find(|line| line["type"] == "reading").unwrap();
        let part = rival["parts"][0].as_str().unwrap();
        assert!(part.starts_with(&hex(&swapped(&frame[..32]))), "{rival}");
    }
}

#[test]
fn an_unrecognised_rival_masks_only_itself() {
    let mechanisms = json!({"ErrorCode": 0, "Mechanisms": ["PLAIN", "SCRAM-SHA-256"]});
    let body = encoded("SaslHandshakeResponse", 1, &mechanisms);
    let api = ApiKey::parse("SaslHandshake").unwrap();
    let frame = response_frame(Catalogue::current(), api, 1, 7, &body);
    let escape = |&byte: &u8| match byte {
        b'-'..=b'Z' => char::from(byte).to_string(),
        _ => format!("\\{byte:03o}"),
    };
    let paste = format!("\"{}\"", String::from_iter(frame.iter().map(escape)));
    let lines = lines(&kafscope(&["decode", "--json", "-"], paste));
    assert_eq!(lines[0]["value"], mechanisms);
    let decimal = lines.iter().find(|line| line["notation"] == "string with decimal escapes");
    assert!(decimal.unwrap()["parts"][0].as_str().unwrap().contains(&hex(b"PLAIN")));
}
