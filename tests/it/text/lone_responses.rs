//! A malformed response that is pasted without its request.

use kafscope::internals::schema::ApiKey;
use kafscope::{DecodeOptions, decode_bytes};

use crate::support::{program::kafscope, random::Random, sweep};

/// ApiVersions version 0 with an array count of two bytes.
const API_VERSIONS: &str = "00000044000000770000000a00000003000900010004000d00020001000700030000\
                            000c000800020008000900010008000a00000004000b00020009000c000000040012\
                            00000004";

fn output(args: &[&str], input: &str) -> String {
    let run = kafscope(&[&["decode"], args].concat(), input);
    Vec::from_iter((run.stdout + &run.stderr).split_whitespace()).join(" ")
}

#[test]
#[ignore = "slow"]
fn a_clear_winner_is_shown_as_a_guess() {
    for args in [&[][..], &["--api", "ApiVersions"], &["--response", "--api", "18"]] {
        let text = output(args, API_VERSIONS);
        assert!(text.contains("a guess: decoded as a response to ApiVersions version 0"), "{text}");
        assert!(text.contains("possibly "), "{text}");
    }
}

#[test]
fn close_candidates_are_named_and_the_api_decides() {
    // DeleteTopics version 3 with the header of a flexible version.
    let frame = "0000001c00000068000000000000000001000b6c6f6f6d2d6f72646572730000";
    let text = output(&[], frame);
    assert!(text.contains("size 28 and correlation id 104; paste its request"), "{text}");
    assert!(text.contains("--api DeleteTopics"), "{text}");
    let text = output(&["--api", "DeleteTopics"], frame);
    assert!(text.contains("decoded as a response to DeleteTopics"), "{text}");
}

#[test]
#[ignore = "slow"]
fn other_bytes_with_a_size_prefix_stay_unrecognised() {
    let others: [&[u8]; 5] = [
        b"the kiln is at 1240 degrees\n",
        // Thrift, SFTP, the SSH agent and Pulsar.
        b"\x80\x01\0\x01\0\0\0\x04ping\0\0\0\x01\x08\0\x01\0\0\0\x07\0",
        b"\x03\0\0\0\x07\0\0\0\x13/home/user/file.txt\0\0\0\x01\0\0\0\0",
        b"\x0c\0\0\0\x01\0\0\0\x17\0\0\0\x0bssh-ed25519\0\0\0\x04\x9a\xe1\x07\xc4\0\0\0\0",
        b"\0\0\0\x95\x08\x12\x92\x01\0\x10\xa4\x03\x18\0\x20\0\x28\xc1\x07",
    ];
    let mut random = Random(7);
    let noise = (0..sweep::size(12, 300)).map(|idx| {
        let byte = |_| if random.below(6) < idx % 3 { 0 } else { random.below(256) as u8 };
        Vec::from_iter((0..20 + 7 * (idx % 12)).map(byte))
    });
    for content in others.map(<[u8]>::to_vec).into_iter().chain(noise) {
        let frame = [&(content.len() as u32).to_be_bytes(), content.as_slice()].concat();
        let found = decode_bytes(&frame, &DecodeOptions::new()).unwrap().messages[0].to_json();
        // A correct size before a known API key is taken for a request, also in noise.
        let key = i16::from_be_bytes([content[0], content[1]]);
        if found["kind"] == "request" && ApiKey(key).name().is_some() {
            let problems = found["problems"].as_array().unwrap();
            assert!(problems.iter().all(|it| it["confidence"] != "high"), "{frame:02x?}");
        } else {
            assert_eq!(found["name"], "not recognised as Kafka", "{frame:02x?}");
        }
    }
}
