//! A stated type that fits exactly wins, unless a request or a correct size says otherwise.

use kafscope::{DecodeOptions, Message, Severity, decode_text};

use crate::support::{
    payload::hex, planted_mistakes::real_messages, program::kafscope, random::Random, sweep,
};

fn messages(paste: &str) -> Vec<Message> {
    decode_text(paste, &DecodeOptions::new()).unwrap().messages
}

fn diagnosis(message: &Message) -> String {
    let faults = message.problems().into_iter().filter(|problem| problem.code == "diagnosis");
    faults.map(|fault| format!("{}: {}", fault.path, fault.message)).collect()
}

#[test]
#[ignore = "slow"]
fn every_recorded_response_is_valid_under_its_label() {
    let mut responses = real_messages();
    responses.retain(|message| message.request.is_some());
    let (short, long) = responses.into_iter().partition::<Vec<_>, _>(|it| it.frame.len() < 40);
    let mut random = Random(20);
    let short = sweep::sample(short, 40, &mut random);
    for response in short.into_iter().chain(sweep::sample(long, 10, &mut random)) {
        let (api, version) = response.api_and_version();
        let mut frame = response.frame.clone();
        for id in 0..=20 {
            frame[4..8].copy_from_slice(&i32::to_be_bytes(id));
            let is_like_size = id as usize == frame.len() - 8;
            for bytes in [&frame[..], &frame[4..]].into_iter().take(2 - usize::from(is_like_size)) {
                let version = [String::new(), format!(" v{version}")][random.below(2)].clone();
                let written = [hex(bytes), format!("<<{bytes:?}>>").replace(['[', ']'], "")];
                let paste = format!("{api}{version} response:\n{}", written[random.below(2)]);
                let [message] = &messages(&paste)[..] else { panic!("{paste}") };
                assert_eq!(
                    (message.api(), message.correlation_id()),
                    (api.name(), Some(id)),
                    "{paste}"
                );
                let problems = message.problems();
                assert!(problems.iter().all(|it| it.severity != Severity::Error), "{paste}");
                assert_eq!(diagnosis(message), "", "{paste}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_repair_changes_nothing_under_a_label_or_flags() {
    let responses = [
        ("Heartbeat", "1", "00000009 00000000 0000"),
        ("SyncGroup", "1", "00000006 00000000 0000 0000000a 0000 00000000 00000000"),
        ("SyncGroup", "0", "00000015 001b 00000000"),
        ("JoinGroup", "0", "00000007 0019 ffffffff 0000 0000 0000 00000000"),
    ];
    for (api, version, bytes) in responses {
        let ways: [(&[&str], String); 5] = [
            (&[], format!("{api} error response:\n{bytes}")),
            (&[], format!("{api} response:\n{bytes}")),
            (&[], format!("12:00:01.250 [debug] a {api} response came from the broker: {bytes}")),
            (&["--api", api], bytes.to_owned()),
            (&["--response", "--api", api, "--version", version], bytes.to_owned()),
        ];
        for (flags, paste) in ways {
            let run = kafscope(&[&["decode", "--repair"], flags].concat(), &paste);
            let repaired = run.stdout.replace([' ', '\n'], "");
            assert_eq!(
                (repaired, run.status),
                (bytes.replace(' ', ""), 0),
                "{paste}: {}",
                run.stderr
            );
        }
    }
}

#[test]
fn a_correct_size_is_not_taken_for_a_correlation_id() {
    let lacks_throttle = "00000006 00000007 0000";
    let paste = format!("Heartbeat v1 response:\n{lacks_throttle}");
    assert!(diagnosis(&messages(&paste)[0]).contains("ThrottleTimeMs"));
}

#[test]
fn a_request_outranks_the_label_if_the_response_has_its_id() {
    let request =
        |id: u8| format!("00000015 000c 0000 000000{id:02x} 0001 63 0001 67 00000001 0001 6d");
    let response = "Heartbeat response:\n0000000a 00000007 0000";
    let second = |id| messages(&format!("{}\n\n{response}", request(id))).remove(1);
    assert_eq!(second(7).correlation_id(), Some(7));
    assert!(diagnosis(&second(7)).contains("size"), "{}", diagnosis(&second(7)));
    assert_eq!((second(3).correlation_id(), diagnosis(&second(3))), (Some(10), String::new()));
}

#[test]
fn a_wrong_size_is_found_wherever_the_paste_shows_it() {
    let request =
        |id: u8| format!("00000017000c0000000000{id:02x}00036170700001670000000100016d\n");
    let response = "Heartbeat response:\n0000000a 00000007 0000\n";
    for paste in [
        request(0) + "Heartbeat response:\n00000000 00000000 0000",
        request(7) + &request(10) + response,
        response.to_owned() + &request(7),
        "Heartbeat response:\n00 00 00 0a # size\n00 00 00 07 # correlation id\n00 00 # error"
            .into(),
        "Heartbeat response:\n00 00 00 0a # len\n00 00 00 07 # id\n00 00 # error".into(),
    ] {
        let faults = String::from_iter(messages(&paste).iter().map(diagnosis));
        assert!(faults.contains("expected 6") && !faults.contains("missing"), "{paste}: {faults}");
    }
}

#[test]
fn a_log_line_that_mentions_a_response_does_not_name_other_bytes() {
    let bytes = "0000000a0000000700000000001b";
    for mention in ["Produce", "Heartbeat"] {
        let paste = format!("DEBUG got {mention} response\nDEBUG LeaveGroup recv: {bytes}");
        let message = &messages(&paste)[0];
        assert_eq!((message.api(), diagnosis(message)), (Some("LeaveGroup"), String::new()));
    }
}

#[test]
fn a_long_log_line_with_a_version_does_not_name_other_bytes() {
    let line = "%7|RECV|rdkafka#consumer-1| Received MetadataResponse (v12, 200 bytes, CorrId 6)";
    assert_eq!(diagnosis(&messages(&format!("{line}\n0000000a0000000700000000001b"))[0]), "");
}

#[test]
fn a_label_holds_across_a_code_fence_and_for_a_header_with_its_body() {
    for paste in [
        "Heartbeat response (header + body):\n00000007 00000000 001b",
        "Heartbeat response:\n```text\n00000007 00000000 001b\n```",
    ] {
        let message = &messages(paste)[0];
        assert_eq!((message.correlation_id(), diagnosis(message)), (Some(7), String::new()));
    }
}

#[test]
fn an_api_without_a_direction_leaves_its_request_a_request() {
    let run = kafscope(&["decode", "--api", "ApiVersions", "0000000a00120000000000000000"], "");
    assert!(run.stdout.starts_with("ApiVersionsRequest"), "{}", run.stdout);
}
