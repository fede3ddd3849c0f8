//! An error message loses the secrets of its request, and keeps the rest of its text.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    payload::{encoded, hex},
    planted_secrets::{DOCUMENT_FORMATS, MARKER, connected, export, leaks},
    program::kafscope,
    random::Random,
    tui_tree::Tui,
};

const API: (&str, i16) = ("AlterConfigs", 1);
const MASKED: &str = "Invalid value *** for configuration plugin.key";

const JAAS: &str = "com.example.Login required password=\"hunter-22\";";

/// Kafka puts the cause of a failed reconfiguration in the place of a value.
const WRAPPED_CAUSE: &str = "Invalid value org.apache.kafka.common.config.ConfigException: Keystore \
    not found for configuration Invalid dynamic configuration";

fn request(value: &str) -> Json {
    let configs = json!([{"Name": "plugin.key", "Value": value}]);
    json!({"Resources": [{"ResourceType": 4, "ResourceName": "1", "Configs": configs}]})
}

fn rejection(value: &str) -> Json {
    let message = MASKED.replace("***", value);
    json!({"Responses": [{"ErrorCode": 40, "ErrorMessage": message, "ResourceName": "1"}]})
}

fn rejected(value: &str) -> Traffic {
    let mut traffic = connected();
    traffic.exchange(1, "app", API, &request(value), &rejection(value));
    traffic
}

/// The frames of [`rejected`] for the marker.
fn frames() -> [Vec<u8>; 2] {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(API.0).unwrap());
    let request = encoded("AlterConfigsRequest", API.1, &request(MARKER));
    let response = encoded("AlterConfigsResponse", API.1, &rejection(MARKER));
    [
        request_frame(catalogue, api, API.1, 7, Some("app"), &request),
        response_frame(catalogue, api, API.1, 7, &response),
    ]
}

fn assert_masked(output: &str) {
    assert!(output.contains(MASKED) && !leaks(output), "{output}");
}

#[test]
fn every_output_keeps_the_reason_without_the_secret() {
    let traffic = rejected(MARKER);
    let column = "response.body.Responses[].ErrorMessage";
    for args in [
        &["show", "--filter", "true", "--wide"][..],
        &["show", "--filter", "true", "--json", "--tree"],
        &["list", "--json", "--columns", column],
    ] {
        assert_masked(&traffic.run(args).stdout);
    }
    for format in DOCUMENT_FORMATS {
        assert!(!leaks(export(&traffic.file(), format, &[]).0), "{format}");
    }
    assert!(!leaks(traffic.run(&["check", "--json"]).stdout));
    assert!(!leaks(traffic.run(&["list", "--json", "--columns", "info"]).stdout));
    assert!(leaks(
        traffic.run(&["show", "--filter", "true", "--response", "--show-secrets"]).stdout
    ));
}

#[test]
fn a_filter_sees_the_masked_message() {
    let n_matches = |text: &str| {
        let filter =
            format!("response.body.Responses.exists(r, r.ErrorMessage.contains({text:?}))");
        rejected(MARKER).json(&["list", "--filter", &filter]).len()
    };
    assert_eq!((n_matches(MASKED), n_matches(MARKER)), (1, 0));
}

#[test]
fn check_quotes_a_failed_login_without_its_password() {
    let mut traffic = connected();
    let token = json!({"AuthBytes": hex(format!("\0operator\0{MARKER}").as_bytes())});
    let refusal = json!({"ErrorCode": 58, "ErrorMessage": format!("operator sent {MARKER}.")});
    traffic.exchange(1, "app", ("SaslAuthenticate", 1), &token, &refusal);
    let report = traffic.run(&["check"]).stdout;
    assert!(report.contains("operator sent ***.") && !leaks(&report), "{report}");
}

#[test]
fn the_tui_masks_the_quote() {
    let mut tui = Tui::open(&rejected(MARKER), 240, 70);
    assert_masked(&tui.run("2").text());
}

#[test]
fn a_pasted_response_is_masked_after_its_request() {
    let paste = frames().map(|frame| hex(&frame)).join("\n\n");
    assert_masked(&kafscope(&["decode", "--wide", "-"], &paste).stdout);
    assert_masked(&kafscope(&["decode", "--json", "-"], &paste).stdout);
}

#[test]
fn a_forwarded_response_is_masked() {
    let [request, response] = frames().map(|frame| hex(&frame[4..]));
    let (request, response) = (json!({"RequestData": request}), json!({"ResponseData": response}));
    let mut traffic = connected();
    traffic.exchange(1, "app", ("Envelope", 0), &request, &response);
    assert_masked(&traffic.run(&["show", "--filter", "true", "--json"]).stdout);
    assert!(!leaks(traffic.run(&["list", "--json", "--columns", "info"]).stdout));
}

#[test]
fn a_cut_or_malformed_response_is_masked() {
    let [request, response] = frames();
    let (mut traffic, mut random) = (Traffic::new(), Random(1));
    for connection in 1..=40 {
        traffic.exchange(connection, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        traffic.send(connection, Direction::Request, &request);
        let mut response = response.clone();
        if connection % 2 == 0 {
            // The length of the error message.
            response[19] = random.below(256) as u8;
            traffic.send(connection, Direction::Response, &response);
        } else {
            let n_lost = 1 + random.below(response.len() - 20);
            traffic.send(connection, Direction::Response, &response[..response.len() - n_lost]);
            traffic.lose(connection, Direction::Response, n_lost as u32);
        }
    }
    let shown = traffic.run(&["show", "--filter", "true", "--json", "--tree"]).stdout;
    let start = &MARKER[..6];
    assert!(!shown.contains(start) && !shown.contains(&hex(start.as_bytes())), "{shown}");
    assert!(shown.lines().count() >= 150);
}

#[test]
fn values_of_any_length_are_masked() {
    let (mut traffic, mut random) = (connected(), Random(2));
    let values = Vec::from_iter((0..60).map(|_| random.word().to_uppercase()));
    for value in &values {
        traffic.exchange(1, "app", API, &request(value), &rejection(value));
    }
    let shown = lines(&traffic.run(&["show", "--filter", "n > 1", "--response", "--json"]));
    assert_eq!(shown.len(), values.len());
    for line in shown {
        assert_eq!(line["value"]["Responses"][0]["ErrorMessage"], MASKED);
    }
}

/// What is shown of `message` in the rejection of one config.
fn shown_rejection(resource_type: i8, (name, value): (&str, &str), message: &str) -> Json {
    let configs = json!([{"Name": name, "Value": value}]);
    let request = json!({"Resources": [{"ResourceType": resource_type, "Configs": configs}]});
    let response = json!({"Responses": [{"ErrorCode": 40, "ErrorMessage": message}]});
    let mut traffic = connected();
    traffic.exchange(1, "app", API, &request, &response);
    let shown = traffic.json(&["show", "--filter", "n > 1", "--response"]);
    shown[0]["value"]["Responses"][0]["ErrorMessage"].clone()
}

#[test]
fn an_error_keeps_what_is_not_a_secret() {
    for (resource_type, config, message) in [
        (4, ("listener.name.in.ssl.keystore.type", "PKCS12"), "Failed to load a PKCS12 keystore"),
        (2, ("vendor.hotset.ms", "1"), "Replication factor: 3 larger than available brokers: 1."),
        (4, ("vendor.balancer.enable", "true"), "Expected value to be either true or false"),
        (4, ("vendor.limit", "3"), "Policy {min=3};actual=2 violated"),
        (8, ("kafka.server", "VERBOSE"), "Cannot set the log level to VERBOSE"),
        (2, ("delete.retention", "delete"), "Unknown topic config name: delete.retention"),
        (2, ("cleanup.polcy", "delete"), "Unknown topic config name: cleanup.polcy"),
        (4, ("sasl.jaas.config", JAAS), "No LoginModule found for com.example.Login required"),
    ] {
        assert_eq!(shown_rejection(resource_type, config, message), message);
    }
}

#[test]
fn the_secrets_of_a_listener_are_masked_in_an_error() {
    for (name, value) in [
        ("listener.name.in.ssl.key.password", "***"),
        ("listener.name.in.sasl.oauthbearer.jwks.endpoint.url", "https://***@idp"),
    ] {
        let sent = value.replace("***", MARKER);
        let shown = shown_rejection(4, (name, &sent), &format!("Invalid value {sent}."));
        assert_eq!(shown, format!("Invalid value {value}."));
    }
}

#[test]
fn a_fixed_text_does_not_give_the_password_away() {
    let plain = "Authentication failed: Invalid username or password";
    let scram = "Authentication failed during authentication due to invalid credentials with SASL \
        mechanism SCRAM-SHA-512";
    for (password, message) in [("password", plain), ("password123", plain), ("invalid", scram)] {
        let mut traffic = connected();
        let token = json!({"AuthBytes": hex(format!("\0operator\0{password}").as_bytes())});
        let refusal = json!({"ErrorCode": 58, "ErrorMessage": message});
        traffic.exchange(1, "app", ("SaslAuthenticate", 1), &token, &refusal);
        let shown = traffic.json(&["show", "--filter", "n > 1", "--response"]);
        assert_eq!(shown[0]["value"]["ErrorMessage"], message);
    }
}

#[test]
fn a_response_that_is_cut_after_its_error_keeps_it() {
    let jaas = "org.apache.kafka.common.security.plain.PlainLoginModule required password=x;";
    let rejection = json!({"Responses": [{"ErrorCode": 40, "ErrorMessage": WRAPPED_CAUSE}]});
    let body = encoded("AlterConfigsResponse", API.1, &rejection);
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(API.0).unwrap());
    let response = response_frame(catalogue, api, API.1, 7, &body);
    let body = encoded("AlterConfigsRequest", API.1, &request(jaas));
    let mut traffic = connected();
    traffic.send(1, Direction::Request, &request_frame(catalogue, api, API.1, 7, None, &body));
    traffic.send(1, Direction::Response, &response[..response.len() - 3]);
    traffic.lose(1, Direction::Response, 3);
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    let shown = traffic.run(&["show", "--filter", "n > 1", "--response", "--json"]).stdout;
    assert!(shown.contains(WRAPPED_CAUSE), "{shown}");
}

#[test]
fn a_pasted_response_is_masked_before_its_request() {
    let [request, response] = frames().map(|frame| hex(&frame));
    let run = kafscope(&["decode", "--wide", "-"], format!("{response}\n\n{request}"));
    assert_masked(&(run.stdout + &run.stderr));
}

#[test]
fn a_quoted_token_of_a_secret_is_masked() {
    let reason = |token: &str| format!("Value not specified for key '{token}' in JAAS config");
    let response = json!({"Responses": [{"ErrorCode": 40, "ErrorMessage": reason(MARKER)}]});
    for password in [format!("a {MARKER}"), format!("'it'{MARKER}'"), format!("\"a\"{MARKER} ")] {
        let mut traffic = connected();
        let config = format!("M required password={password};");
        traffic.exchange(1, "app", API, &request(&config), &response);
        for args in [&["check", "--all"][..], &["show", "--filter", "true", "--wide"]] {
            let output = traffic.run(args).stdout;
            let unquoted = |text: &str| text.replace('\'', "");
            assert!(unquoted(&output).contains(&unquoted(&reason("***"))), "{output}");
            assert!(!leaks(&output), "{output}");
        }
    }
}

/// What a capture and a paste show of a rejection whose request they lack.
fn outputs_without_request(api: (&str, i16), message: &str) -> [String; 3] {
    let result = json!({"ErrorCode": 40, "ErrorMessage": message, "ResourceType": 4});
    let (values, name) = (json!({"Responses": [result]}), format!("{}Response", api.0));
    let mut traffic = connected();
    traffic.orphan_response(1, api, &values);
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    let (key, body) = (ApiKey::parse(api.0).unwrap(), encoded(&name, api.1, &values));
    let paste = hex(&response_frame(Catalogue::current(), key, api.1, 7, &body));
    let ty = format!("{name}:{}", api.1);
    assert!(!leaks(export(&traffic.file(), "pcap", &[]).0), "{api:?}: {message}");
    assert!(!leaks(traffic.run(&["check", "--all"]).stdout), "{api:?}: {message}");
    [
        traffic.run(&["show", "--filter", "true", "--json", "--tree"]).stdout,
        kafscope(&["decode", "--json", "-"], &paste).stdout,
        kafscope(&["decode", "--json", "--as", &ty, "-"], hex(&body)).stdout,
    ]
}

#[test]
#[ignore = "slow"]
fn a_rejection_is_masked_without_its_request() {
    let apis = [("AlterConfigs", 0), ("AlterConfigs", 2), ("IncrementalAlterConfigs", 1)];
    let mut random = Random(3);
    for text in [
        MASKED,
        "Invalid value *** for configuration listener.name.in.plugin.secret: Not a number",
        "Invalid value ConfigException: Invalid value *** for configuration password: Too short \
         for configuration Invalid dynamic configuration",
        "Invalid value ConfigException: Invalid value *** for configuration plugin.key for \
         configuration Invalid dynamic configuration",
        "Invalid value *** for configuration apikey: Class *** could not be found.",
        "Value not specified for key '***' in JAAS config",
        "Invalid login module control flag '***' in JAAS config",
        "The option contains a URL (htps://svc:***@idp/token) that is malformed",
        "Our policy forbids ***",
    ] {
        for api in apis {
            let secret = format!("{}{MARKER} '{}", random.word(), random.word());
            let outputs = outputs_without_request(api, &text.replace("***", &secret));
            assert!(!outputs.iter().any(leaks), "{api:?}: {outputs:?}");
            assert!(outputs[2].contains(r#""ErrorMessage":"***""#), "{}", outputs[2]);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_rejection_without_its_request_keeps_a_fixed_text() {
    for message in ["Cluster authorization failed.", "Login module not specified in JAAS config"] {
        for output in outputs_without_request(API, message) {
            assert!(output.contains(message), "{output}");
        }
    }
}

#[test]
fn a_rejected_topic_without_its_request_loses_only_a_secret() {
    for text in [
        "Invalid value *** for configuration plugin.secret",
        "Invalid value forever for configuration retention.ms: Not a number of type LONG",
        "Invalid value [hidden] for configuration ssl.key.password",
        "The option contains a URL (htps://***@idp/token) that is malformed",
    ] {
        let topic = json!({"ErrorCode": 40, "ErrorMessage": text.replace("***", MARKER)});
        let body = encoded("CreateTopicsResponse", 3, &json!({"Topics": [topic]}));
        let run =
            kafscope(&["decode", "--json", "--as", "CreateTopicsResponse:3", "-"], hex(&body));
        assert!(run.stdout.contains(text) && !leaks(&run.stdout), "{}", run.stdout);
    }
}

#[test]
fn a_secret_of_short_lines_is_masked_whole() {
    let value = "-----BEGIN\nabc\tdef\r\nx9Q=\n-----END";
    let shown = shown_rejection(4, ("plugin.key", value), &MASKED.replace("***", value));
    assert_eq!(shown, MASKED);
}

#[test]
fn any_run_of_six_bytes_of_a_secret_is_masked() {
    let mut random = Random(4);
    for _ in 0..12 {
        let value = hex(&random.bytes(20)).replace(|it: char| it.is_ascii_lowercase(), "Q");
        let (at, len) = (random.below(20), 6 + random.below(14));
        let message = format!("bad item x{}y", &value[at..at + len]);
        assert_eq!(shown_rejection(4, ("plugin.key", &value), &message), "bad item x***y");
    }
}

#[test]
#[ignore = "slow"]
fn a_cut_rejection_without_its_request_loses_its_credential() {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(API.0).unwrap());
    for name in ["plugin.secret", "ssl.key.password"] {
        let message = format!("Invalid value {MARKER} for configuration {name}: Not a number");
        let values = json!({"Responses": [{"ErrorCode": 40, "ErrorMessage": message}]});
        let body = encoded("AlterConfigsResponse", API.1, &values);
        let frame = response_frame(catalogue, api, API.1, 7, &body);
        let name_end = frame.iter().rposition(|&byte| byte == b':').unwrap();
        for len in name_end..frame.len() {
            let args = ["decode", "--json", "--response", "--api", API.0, "--version", "1", "-"];
            let shown = kafscope(&args, hex(&frame[..len])).stdout;
            assert!(shown.contains("ErrorCode") && !leaks(&shown), "{len}: {shown}");
        }
    }
}

#[test]
fn a_pasted_log_line_keeps_a_value_that_is_not_a_credential() {
    let line = format!("ERROR Invalid value {MARKER} for configuration key.serializer: Not found");
    let run = kafscope(&["decode", "--wide", "-"], hex(line.as_bytes()));
    assert!(leaks(&run.stdout), "{}", run.stdout);
}

#[test]
fn a_short_secret_is_masked_as_a_whole_word() {
    let mut random = Random(9);
    for len in 2..6 {
        let secret = hex(&random.bytes(3))[..len].to_uppercase();
        let message = format!("'{secret}' is too short, unlike x{secret} or {secret}0");
        let response = json!({"Responses": [{"ErrorCode": 40, "ErrorMessage": message}]});
        let mut traffic = connected();
        traffic.exchange(1, "app", API, &request(&secret), &response);
        let shown = &traffic.json(&["show", "--filter", "n == 2", "--response"])[0]["value"]["Responses"]
            [0];
        assert_eq!(shown["ErrorMessage"], message.replacen(&secret, "***", 1));
    }
}
