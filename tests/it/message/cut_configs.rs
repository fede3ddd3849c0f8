//! A described config is masked when damage hides what would mark it as secret.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::json;

use crate::support::{
    payload::encoded,
    planted_secrets::{MARKER, connected, leaks},
};

/// What `show` prints for a config that answers a request of `version`, without the last `n_lost` bytes.
fn shown(name: &str, value: &str, version: i16, n_lost: usize) -> String {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse("DescribeConfigs").unwrap());
    let values = json!({"Results": [{"Configs": [{"Name": name, "Value": value}]}]});
    let body = encoded("DescribeConfigsResponse", 4, &values);
    let response = response_frame(catalogue, api, 4, 100, &body);
    let body = encoded("DescribeConfigsRequest", 4, &json!({}));
    let mut request = request_frame(catalogue, api, 4, 100, Some("app"), &body);
    request[6..8].copy_from_slice(&version.to_be_bytes());
    let mut traffic = connected();
    traffic.send(1, Direction::Request, &request);
    traffic.send(1, Direction::Response, &response[..response.len() - n_lost]);
    traffic.lose(1, Direction::Response, n_lost as u32);
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    traffic.run(&["show", "--filter", "api == 'DescribeConfigs'", "--json"]).stdout
}

#[test]
#[ignore = "slow"]
fn a_value_whose_flag_was_not_captured_is_masked_unless_kafka_defines_the_config() {
    // The flag is followed by the synonyms, the type, the documentation and three tag buffers.
    for n_lost in 0..=9 {
        assert_eq!(leaks(shown("plugin.key", MARKER, 4, n_lost)), n_lost < 7, "{n_lost}");
        assert!(leaks(shown("log.dirs", MARKER, 4, n_lost)), "{n_lost}");
    }
}

#[test]
fn voters_stay_readable_before_a_gap_whatever_their_length() {
    for n_voters in 1..6 {
        let voters = ["1@controller-0.kafka.svc:9093"].repeat(n_voters).join(",");
        assert!(shown("controller.quorum.voters", &voters, 4, 2).contains(&voters), "{n_voters}");
    }
}

#[test]
fn the_parameters_of_a_url_are_masked_in_an_unknown_version() {
    let name = "sasl.oauthbearer.token.endpoint.url";
    // The length of the longer value is a printable byte.
    for url in ["https://idp?k=", "https://idp.example/oauth2/token?key="] {
        assert!(!leaks(shown(name, &format!("{url}{MARKER}"), 99, 0)), "{url}");
    }
    assert!(leaks(shown(name, &format!("https://idp/{MARKER}"), 99, 0)));
}
