//! Kafka over TLS: with a key log, with secrets embedded in the capture, and without secrets.

use std::assert_matches;

use super::*;
use crate::source::session::{KeyLogError, KeyLogFile};
use std::io::Write;

fn key_log(text: &[u8]) -> Result<KeyLogFile, KeyLogError> {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(text).unwrap();
    KeyLogFile::open(file.path())
}

pub(super) fn decrypted(inputs: Vec<Vec<u8>>, keylog: &[u8]) -> Session {
    let options = Options { keylog: Some(key_log(keylog).unwrap()), ..Options::default() };
    let session = Session::new(Capture::from_bytes(inputs).unwrap(), options);
    session.run(&mut NoSummary);
    session
}

/// Converts a pcap file to pcapng, with a Decryption Secrets Block before packet `at`.
fn pcapng(pcap: &[u8], secrets: &[u8], at: usize) -> Vec<u8> {
    fn block(kind: u32, body: &[u8]) -> Vec<u8> {
        let mut padded = body.to_vec();
        padded.resize(body.len().next_multiple_of(4), 0);
        let len = (12 + padded.len() as u32).to_le_bytes();
        [&kind.to_le_bytes()[..], &len, &padded, &len].concat()
    }
    let (head, packets) = packets(pcap);
    let mut section = vec![0x4d, 0x3c, 0x2b, 0x1a, 1, 0, 0, 0];
    section.extend([0xff; 8]);
    let mut file = block(0x0a0d_0d0a, &section);
    file.extend(block(1, &[&head[20..22], &[0; 6]].concat()));
    let secret =
        [&0x544c_534b_u32.to_le_bytes()[..], &(secrets.len() as u32).to_le_bytes(), secrets];
    for (idx, packet) in packets.iter().enumerate() {
        if idx == at {
            file.extend(block(10, &secret.concat()));
        }
        let word = |at: usize| u32::from_le_bytes(packet[at..at + 4].try_into().unwrap());
        let micros = u64::from(word(0)) * 1_000_000 + u64::from(word(4));
        let mut body = vec![0; 4];
        body.extend(((micros >> 32) as u32).to_le_bytes());
        body.extend((micros as u32).to_le_bytes());
        body.extend(&packet[8..]);
        file.extend(block(6, &body));
    }
    file
}

/// The bytes of all decrypted messages, without their origins.
pub(super) fn decrypted_bytes(session: &Session) -> Vec<(MessageKey, Vec<Vec<u8>>)> {
    collect_decrypted(session)
        .messages
        .into_iter()
        .map(|(key, copies)| (key, copies.into_iter().map(|copy| copy.bytes).collect()))
        .collect()
}

/// Like `collect_messages`, for decrypted messages: each origin must be a TLS application data
/// record.
fn collect_decrypted(session: &Session) -> FoundMessages {
    let index = session.index();
    let mut found = FoundMessages::default();
    for exchange in index.exchanges() {
        found.exchanges += 1;
        let connection = index.connection(exchange.connection).unwrap();
        for direction in [Direction::Request, Direction::Response] {
            let Some(message) = exchange.message(direction) else {
                continue;
            };
            let reassembled = session.bytes(message);
            assert_eq!(message.size as usize, reassembled.bytes.len());
            let missing: usize = reassembled.missing.iter().map(|range| range.len()).sum();
            assert_eq!(missing, (message.size - message.captured) as usize);
            for origin in &reassembled.origins {
                let place = FileOffset::new(origin.file, origin.offset);
                assert_eq!(session.capture().bytes(place, 3), [23, 3, 3]);
                assert!(origin.packet_in_file > 0);
            }
            assert_eq!(reassembled.origins[0].packet, message.packet);
            assert_eq!(reassembled.origins[0].time, message.time);
            let key = (connection.client.port, direction, exchange.correlation_id, message.size);
            found.messages.entry(key).or_default().push(reassembled);
        }
    }
    found
}

pub(super) fn capture_and_keys(version: &str) -> (Vec<u8>, Vec<u8>) {
    (sample(&format!("tls{version}_kafka.pcap")), sample(&format!("tls{version}.keylog")))
}

#[test]
fn a_key_log_decrypts_every_connection() {
    for (version, n_requests, n_responses, facts) in [
        ("12", 130, 129, "TLS 1.2, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"),
        ("13", 114, 111, "TLS 1.3, TLS_AES_256_GCM_SHA384"),
    ] {
        let (pcap, keylog) = capture_and_keys(version);
        let session = decrypted(vec![pcap], &keylog);
        let found = collect_decrypted(&session);
        let count = |direction| {
            let of = |key: &&MessageKey| key.1 == direction;
            let keys = found.messages.keys().filter(of);
            keys.map(|key| found.messages[key].len()).sum::<usize>()
        };
        assert_eq!(
            (count(Direction::Request), count(Direction::Response)),
            (n_requests, n_responses)
        );
        assert!(found.messages.values().flatten().all(|it| it.missing.is_empty()));
        let index = session.index();
        assert_eq!(index.notes(), []);
        for connection in index.connections() {
            let Some(tls) = connection.tls else {
                // One connection has only a rejected hello.
                assert_eq!(connection.n_exchanges, 0);
                continue;
            };
            assert_eq!(tls.to_string(), facts);
            assert!(connection.n_exchanges > 0 && connection.protocol.is_none());
        }
    }
}

#[test]
fn embedded_secrets_are_found_anywhere_in_the_capture() {
    let (pcap, keylog) = capture_and_keys("13");
    let expected = decrypted_bytes(&decrypted(vec![pcap.clone()], &keylog));
    let n_packets = packets(&pcap).1.len();
    assert!(decrypted_bytes(&index(vec![pcapng(&pcap, &keylog, 0)])) == expected);
    // After some of the connections have ended.
    assert!(decrypted_bytes(&index(vec![pcapng(&pcap, &keylog, 200)])) == expected);
    let late = decrypted_bytes(&index(vec![pcapng(&pcap, &keylog, n_packets - 1)]));
    assert!(late == expected);
    let without = index(vec![pcapng(&pcap, b"# nothing", 0)]);
    assert!(without.index().is_empty());
}

#[test]
fn decrypts_a_capture_split_across_files() {
    let (pcap, keylog) = capture_and_keys("12");
    let expected = decrypted_bytes(&decrypted(vec![pcap.clone()], &keylog));
    let (head, packets) = packets(&pcap);
    let part = |of: usize| {
        let packets = packets.iter().enumerate();
        file(&head, packets.filter(|(idx, _)| idx % 2 == of).map(|(_, packet)| packet))
    };
    let session = decrypted(vec![part(0), part(1)], &keylog);
    assert!(decrypted_bytes(&session) == expected);
}

#[test]
fn without_secrets_tls_is_identified_but_not_decrypted() {
    let (pcap, keylog) = capture_and_keys("13");
    let session = index(vec![pcap.clone()]);
    let index = session.index();
    assert!(index.is_empty());
    assert_eq!(index.notes(), []);
    for connection in index.connections() {
        assert_eq!(connection.protocol, Some(Protocol::Tls));
        let tls = connection.tls.unwrap();
        assert!(!tls.is_decrypted);
        assert_eq!(tls.refusal, Some(DecryptionFailure::NoSession));
    }
    assert!(
        session.explain_no_exchanges().contains("--keylog"),
        "{}",
        session.explain_no_exchanges()
    );
    // The secrets of one session only.
    let line = keylog.split(|&byte| byte == b'\n').nth(1).unwrap();
    let random = line.split(|&byte| byte == b' ').nth(1).unwrap();
    let lines = keylog.split_inclusive(|&byte| byte == b'\n');
    let one = lines
        .filter(|line| line.windows(64).any(|window| window == random))
        .collect::<Vec<_>>()
        .concat();
    let session = decrypted(vec![pcap], &one);
    let index = session.index();
    let decrypted: Vec<_> = index
        .connections()
        .iter()
        .filter(|connection| connection.tls.unwrap().is_decrypted)
        .collect();
    assert_eq!(decrypted.len(), 1);
    assert_eq!(index.len(), decrypted[0].n_exchanges as usize);
    let n_sessions = index.connections().len() as u64;
    assert!(index.notes().iter().any(|note| matches!(
        &note.subject,
        Subject::NotInKeyLog { n_unknown, n_sessions: of, .. }
            if *of == n_sessions && *n_unknown == n_sessions - 1
    )));
}

#[test]
fn lost_packets_affect_few_other_records() {
    for version in ["12", "13"] {
        let (pcap, keylog) = capture_and_keys(version);
        let (head, all) = packets(&pcap);
        let complete = collect_decrypted(&decrypted(vec![pcap], &keylog));
        let (mut n_found, mut n_expected) = (0, 0);
        for seed in 0..12 {
            let mut random = random(seed);
            let packets = all.iter().filter(|_| random(50) > 0);
            let file = file(&head, packets);
            let session = decrypted(vec![file], &keylog);
            let found = collect_decrypted(&session);
            assert_nothing_invented(&found, &complete);
            n_expected += complete.messages.values().map(Vec::len).sum::<usize>();
            n_found +=
                found.messages.values().flatten().filter(|copy| copy.missing.is_empty()).count();
        }
        // Losing part of the ClientHello loses the whole connection.
        assert!(n_found * 100 >= n_expected * 80, "{n_found} of {n_expected}");
    }
}

#[test]
fn rejects_unusable_key_logs() {
    let error = KeyLogFile::open(std::path::Path::new("/no/such/log")).unwrap_err();
    assert_eq!(error.to_string(), "cannot read /no/such/log");
    let error = key_log(b"# only\n\n").unwrap_err().to_string();
    assert!(error.contains("no secrets found in 2 lines"), "{error}");
    let error = key_log(b"# a\nnot a key log\n").unwrap_err().to_string();
    assert!(
        error.ends_with("line 2: found 4 words, expected a label, a client random and a secret"),
        "{error}"
    );
}

/// The capture arrives through a FIFO while the key log is still being written.
#[test]
fn a_growing_key_log_is_reloaded_during_a_live_capture() {
    let (pcap, keylog) = capture_and_keys("13");
    let expected = decrypted_bytes(&decrypted(vec![pcap.clone()], &keylog));
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("keys.log");
    // Only the first session's secrets are present at the start.
    let first: Vec<u8> =
        keylog.split_inclusive(|&byte| byte == b'\n').take(6).collect::<Vec<_>>().concat();
    std::fs::write(&path, &first).unwrap();
    let fifo = dir.path().join("fifo");
    let status = std::process::Command::new("mkfifo").arg(&fifo).status();
    let status = status.expect("this test requires mkfifo");
    assert!(status.success(), "mkfifo failed: {status}");
    let writer = {
        let (fifo, path, pcap) = (fifo.clone(), path.clone(), pcap.clone());
        thread::spawn(move || {
            let mut pipe = std::fs::OpenOptions::new().write(true).open(fifo).unwrap();
            pipe.write_all(&pcap[..60_000]).unwrap();
            thread::sleep(Duration::from_millis(200));
            let mut file = std::fs::OpenOptions::new().append(true).open(path).unwrap();
            file.write_all(&keylog[first.len()..keylog.len() - 50]).unwrap();
            file.write_all(&keylog[keylog.len() - 50..]).unwrap();
            pipe.write_all(&pcap[60_000..]).unwrap();
        })
    };
    let options = Options { keylog: Some(KeyLogFile::open(&path).unwrap()), ..Options::default() };
    let capture = Capture::open([Input::File(fifo)].as_slice().into(), None).unwrap();
    let session = Session::new(capture, options);
    session.run(&mut NoSummary);
    writer.join().unwrap();
    assert!(decrypted_bytes(&session) == expected);
}

/// The direction that stays encrypted could contain any request.
#[test]
fn responses_to_undecrypted_requests_are_not_unexpected() {
    let (pcap, keylog) = capture_and_keys("13");
    let keylog = String::from_utf8(keylog).unwrap();
    let lines = keylog.lines().filter(|line| line.starts_with("SERVER_"));
    let lines: Vec<&str> = lines.collect();
    let session = decrypted(vec![pcap], lines.join("\n").as_bytes());
    let index = session.index();
    assert!(index.len() > 100);
    for exchange in index.exchanges() {
        assert_eq!(exchange.status, Status::RequestNotCaptured, "{exchange:?}");
    }
}

/// The direction that stays encrypted could contain the response to any request.
#[test]
fn requests_with_undecrypted_responses_are_not_unanswered() {
    let (pcap, keylog) = capture_and_keys("13");
    let keylog = String::from_utf8(keylog).unwrap();
    let with_all = decrypted(vec![pcap.clone()], keylog.as_bytes());
    let lines = keylog.lines().filter(|line| line.starts_with("CLIENT_"));
    let lines: Vec<&str> = lines.collect();
    let session = decrypted(vec![pcap], lines.join("\n").as_bytes());
    let index = session.index();
    let requests = |session: &Session| {
        let index = session.index();
        let requests = index.exchanges().filter(|it| it.request.is_some());
        requests.count()
    };
    assert_eq!(requests(&session), requests(&with_all));
    for exchange in index.exchanges() {
        let status = exchange.status;
        assert_matches!(status, Status::ResponseNotCaptured | Status::NoResponseExpected);
    }
}
