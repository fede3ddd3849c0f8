//! Filters, checked against the JSON output of the same exchanges.

mod bytes_fields;
mod corrections;
mod limits;
mod problems;
mod projection;
mod standard;

use kafscope::internals::query::Filter;
use serde_json::{Value as Json, json};

use crate::support::{
    filter::{CAPTURES, lines, matching_numbers, path},
    program::kafscope,
    sweep,
    timed_capture::{Traffic, session},
};

/// A value as a CEL literal.
fn literal(json: &Json) -> String {
    match json {
        Json::Number(number) if !number.is_f64() => number.to_string(),
        json => json.to_string(),
    }
}

#[test]
#[ignore = "slow"]
fn every_json_member_is_a_variable() {
    for capture in CAPTURES {
        let capture = path(capture);
        let session = session(&capture);
        let lines = lines(&["list", "--json", capture.to_str().unwrap()]);
        for line in lines.iter().step_by(7) {
            let mut all = Vec::new();
            for (name, value) in line.as_object().unwrap() {
                match (name.as_str(), value) {
                    ("type", _) => {}
                    ("problems", list) => {
                        let list = list.as_array().unwrap();
                        all.push(format!("problems.size() == {}", list.len()));
                        if let Some(first) = list.first() {
                            all.push(format!("problems[0].code == {}", first["code"]));
                        }
                    }
                    ("request" | "response", Json::Object(message)) => {
                        all.push(format!("{name}.packet == {}", message["packet"]));
                        all.push(format!("{name}.size == {}", message["size"]));
                        // JSON timestamps have microsecond precision.
                        let time = &message["time"];
                        all.push(format!("{name}.time >= timestamp({time})"));
                        all.push(format!("{name}.time < timestamp({time}) + duration(\"1us\")"));
                    }
                    (name, value) => all.push(format!("{name} == {}", literal(value))),
                }
            }
            let n = line["n"].as_u64().unwrap() as u32;
            for one in &all {
                assert!(matching_numbers(&session, one).contains(&n), "{n}: {one}");
            }
            assert_eq!(matching_numbers(&session, &all.join(" && ")), [n]);
        }
    }
}

/// Appends one true expression for each value of a body, down to `depth` levels.
fn true_expressions(path: &str, json: &Json, depth: usize, out: &mut Vec<String>) {
    match json {
        Json::Object(object) if depth > 0 => {
            for (name, json) in object {
                true_expressions(&format!("{path}.{name}"), json, depth - 1, out);
            }
        }
        Json::Array(list) if depth > 0 => {
            out.push(format!("{path}.size() == {}", list.len()));
            if let Some(last) = list.last() {
                true_expressions(&format!("{path}[{}]", list.len() - 1), last, depth - 1, out);
            }
        }
        Json::Object(_) | Json::Array(_) => {}
        json => out.push(format!("{path} == {}", literal(json))),
    }
}

#[test]
#[ignore = "slow"]
fn every_value_of_a_body_is_found_by_its_path() {
    let mut n_expressions = 0;
    for capture in CAPTURES {
        let capture = path(capture);
        let session = session(&capture);
        let len = session.index().len();
        for n in (1..=len).step_by(sweep::size(13, 5)) {
            let n_text = n.to_string();
            let messages = lines(&["show", "--json", capture.to_str().unwrap(), &n_text]);
            for message in messages {
                let kind = message["kind"].as_str().unwrap();
                if kind == "sasl-token" || session.index().exchange(n).unwrap().api.is_none() {
                    continue;
                }
                for root in [format!("{kind}.body"), "body".to_owned()] {
                    let mut all = Vec::new();
                    true_expressions(&root, &message["value"], 7, &mut all);
                    for expression in all {
                        n_expressions += 1;
                        let numbers =
                            matching_numbers(&session, &format!("n == {n} && {expression}"));
                        assert_eq!(numbers, [n as u32], "{n} {expression}");
                    }
                }
            }
        }
    }
    assert!(n_expressions > 300, "{n_expressions}");
}

#[test]
fn matches_agree_with_the_json() {
    let capture = path("samples/workload.pcap.zst");
    let session = session(&capture);
    let lines = lines(&["list", "--json", capture.to_str().unwrap()]);
    let is = |line: &Json, member: &str, text: &str| line[member] == json!(text);
    let has = |line: &Json, member: &str, text: &str| {
        line[member].as_array().unwrap().contains(&json!(text))
    };
    let latency = |line: &Json| line["latency_ms"].as_f64();
    type Wanted<'w> = &'w dyn Fn(&Json) -> bool;
    let cases: [(&str, Wanted<'_>); 20] = [
        (r#"topics.exists(t, t == "ck-topic")"#, &|l| has(l, "topics", "ck-topic")),
        (r#""ck-topic" in topics"#, &|l| has(l, "topics", "ck-topic")),
        (r#"topics.all(t, t.startsWith("ck"))"#, &|l| {
            let topics = l["topics"].as_array().unwrap();
            topics.iter().all(|t| t.as_str().unwrap().starts_with("ck"))
        }),
        (r#"api == "Produce" && latency_ms > 1"#, &|l| {
            is(l, "api", "Produce") && latency(l).is_some_and(|ms| ms > 1.0)
        }),
        ("latency_ms <= 0.5", &|l| latency(l).is_some_and(|ms| ms <= 0.5)),
        ("!(latency_ms <= 0.5)", &|l| latency(l).is_some_and(|ms| ms > 0.5)),
        ("errors.size() > 0", &|l| !l["errors"].as_array().unwrap().is_empty()),
        ("size(errors) == 0", &|l| l["errors"].as_array().unwrap().is_empty()),
        (r#"client.startsWith("127.")"#, &|_| true),
        (r#"server.endsWith(":19092")"#, &|l| l["server"].as_str().unwrap().ends_with(":19092")),
        ("response == null", &|l| l["response"].is_null()),
        ("response != null && response.size > 100", &|l| {
            l["response"]["size"].as_u64().is_some_and(|size| size > 100)
        }),
        (r#"client_id.contains("gzip") || api_key == 3"#, &|l| {
            let id = l["client_id"].as_str();
            id.is_some_and(|id| id.contains("gzip")) || l["api_key"] == json!(3)
        }),
        (r#"client_id.matches("^ck-(gzip|none)$")"#, &|l| {
            is(l, "client_id", "ck-gzip") || is(l, "client_id", "ck-none")
        }),
        (r#"matches(api, "(?i)^fetch$")"#, &|l| is(l, "api", "Fetch")),
        ("n % 2 == 0", &|l| l["n"].as_u64().unwrap() % 2 == 0),
        ("n in [3, 5, 7]", &|l| [3, 5, 7].contains(&l["n"].as_u64().unwrap())),
        ("latency_last_ms - latency_ms >= 0.0 ? true : false", &|l| latency(l).is_some()),
        ("response.time - request.time > duration(\"1ms\")", &|l| {
            let micros = |side: &str| {
                let time = l[side]["time"].as_str()?;
                Some(time.parse::<jiff::Timestamp>().unwrap().as_microsecond())
            };
            micros("response").zip(micros("request")).is_some_and(|(b, a)| b - a > 1000)
        }),
        (r#"has(body.Acks)"#, &|l| is(l, "api", "Produce")),
    ];
    for (filter, is_wanted) in cases {
        let wanted: Vec<u32> = lines
            .iter()
            .filter(|line| is_wanted(line))
            .map(|line| line["n"].as_u64().unwrap() as u32)
            .collect();
        assert_eq!(matching_numbers(&session, filter), wanted, "{filter}");
    }
    let middle = lines[60]["request"]["time"].as_str().unwrap();
    let after = matching_numbers(&session, &format!("time >= timestamp(\"{middle}\")"));
    assert!(after.contains(&61) && !after.contains(&1));
}

#[test]
fn body_matches_either_request_or_response() {
    let mut traffic = Traffic::new();
    let metadata = json!({"Topics": [{"Name": "orders"}]});
    let found = json!({"ThrottleTimeMs": 7, "Topics": [{"ErrorCode": 3, "Name": "payments"}]});
    traffic.exchange(3, 9, &metadata, &found, 5);
    let delete = json!({"TopicNames": ["orders"], "TimeoutMs": 1000});
    let deleted = json!({"Responses": [{"Name": "orders", "ErrorCode": 0}]});
    traffic.exchange(20, 4, &delete, &deleted, 5);
    let file = traffic.file();
    let session = session(file.path());
    for (filter, wanted) in [
        (r#"body.Topics.exists(t, t.Name == "orders")"#, vec![1]),
        (r#"body.Topics.exists(t, t.Name == "payments")"#, vec![1]),
        (r#"request.body.Topics.exists(t, t.Name == "payments")"#, vec![]),
        (r#"response.body.Topics.exists(t, t.Name == "payments")"#, vec![1]),
        ("body.TimeoutMs == 1000", vec![2]),
        ("body.TimeoutMs > 1000", vec![]),
        ("!(body.TimeoutMs > 1000)", vec![2]),
        ("body.ThrottleTimeMs == 7 || n == 2", vec![1, 2]),
        // Neither body satisfies both conditions, but each satisfies one.
        (r#"body.Topics[0].Name == "orders" && body.ThrottleTimeMs == 7"#, vec![]),
        (
            r#"request.body.Topics[0].Name == "orders" && response.body.ThrottleTimeMs == 7"#,
            vec![1],
        ),
        (r#""orders" in body.TopicNames"#, vec![2]),
        (r#"body["TimeoutMs"] == 1000"#, vec![2]),
        ("embedded.size() > 0", vec![]),
        ("body == null", vec![]),
    ] {
        assert_eq!(matching_numbers(&session, filter), wanted, "{filter}");
    }
}

#[test]
fn throttle_time_is_subtracted_only_if_the_broker_delayed_the_response() {
    let mut traffic = Traffic::new();
    let (request, response) = (json!({}), json!({"ThrottleTimeMs": 20}));
    // Brokers may delay a throttled response up to Metadata 5, and send it at once from version 6.
    traffic.exchange(3, 5, &request, &response, 30);
    traffic.exchange(3, 5, &request, &response, 10);
    traffic.exchange(3, 6, &request, &response, 30);
    traffic.exchange(3, 6, &request, &json!({}), 30);
    // Without the field.
    traffic.exchange(3, 2, &request, &json!({}), 30);
    let file = traffic.file();
    let lines = lines(&["list", "--json", file.path().to_str().unwrap()]);
    let member = |name: &str| lines.iter().map(|line| line[name].clone()).collect::<Vec<_>>();
    assert_eq!(member("latency_ms"), [30.0, 10.0, 30.0, 30.0, 30.0]);
    assert_eq!(member("latency_last_ms"), [31.0, 11.0, 31.0, 31.0, 31.0]);
    let throttles = [json!(20), json!(20), json!(20), json!(0), Json::Null];
    assert_eq!(member("throttle_ms"), throttles);
    assert_eq!(member("latency_net_ms"), [10.0, 10.0, 30.0, 30.0, 30.0]);
    let session = session(file.path());
    assert_eq!(matching_numbers(&session, "throttle_ms > 0"), [1, 2, 3]);
    assert_eq!(matching_numbers(&session, "latency_net_ms < latency_ms"), [1]);
}

#[test]
fn macro_variable_shadows_an_exchange_field() {
    for filter in
        [r#"topics.exists(kind, kind == "orders")"#, r#"topics.exists(api, "orders" == api)"#]
    {
        assert!(Filter::parse(filter).is_ok(), "{filter}");
    }
}

#[test]
fn invalid_filters_are_errors_with_a_location() {
    for (filter, underline, expected) in [
        ("latncy_ms > 1", "^^^^^^^^^", "latency_ms"),
        ("n == 1 && (api", "              ^", "expected )"),
        ("api = \"Fetch\"", "    ^", "expected =="),
        ("api == ", "       ^", "the end"),
        ("", "^", "the end"),
        ("n == 1 n", "       ^", "expected an operator"),
        ("n == 1 & n == 2", "       ^", "expected &&"),
        ("api == \"Fetch", "       ^", "missing closing \""),
        ("api == \"Fetch\" AND n > 1", "               ^^^", "expected &&"),
        ("not (n == 1)", "^^^", "expected !"),
        ("conn", "^^^^", "expected a boolean"),
        ("request_size", "^^^^^^^^^^^^", "expected a boolean"),
        ("status == \"lost\"", "          ^^^^^^", "available: answered, "),
        ("kind in [\"sasl\"]", "         ^^^^^^", "did you mean sasl-token?"),
        ("api == 3", "    ^^", "never equal"),
        ("body.topics == null", "     ^^^^^^", "did you mean Topics?"),
        (
            "api == \"Produce\" && body.topicdata == null",
            "                         ^^^^^^^^^",
            "no Produce message has a field topicdata here; did you mean TopicData?",
        ),
        ("\"x\" in topics && 3 in topics", "                   ^^", "never equal"),
        ("body.Tpoics.size() > 0", "     ^^^^^^", "Topics"),
        ("body.Topics.exists(t, t.Nmae == \"x\")", "                        ^^^^", "Name"),
        ("body.Topics.Name == \"x\"", "            ^^^^", "a list has no field Name"),
        ("request.boddy == null", "        ^^^^^", "body"),
        ("api.startWith(\"F\")", "    ^^^^^^^^^", "startsWith"),
        ("api.startsWith(1)", "               ^", "expects a string"),
        ("n.startsWith(\"1\")", "^", "expects a string"),
        ("api.matches(\"(\")", "            ^^^", "invalid regular expression"),
        ("time > timestamp(\"today\")", "                 ^^^^^^^", "2026-11-01"),
        ("latency_ms", "^^^^^^^^^^", "expected a boolean"),
        ("latency_ms * 2 > 1.0", "           ^", "cannot mix"),
        ("latency_ms > null", "           ^", "cannot be ordered"),
        ("n", "^", "expected a boolean"),
        ("api == \"Fecth\"", "       ^^^^^^^", "Fetch"),
        ("n && api == \"Fetch\"", "^", "expected a boolean"),
        ("topics.exists(t)", "       ^^^^^^", "exists(x, ...)"),
        ("response.?size == 1", "        ^", "unsupported"),
        ("size(n) == 1", "     ^", "a string or a list"),
        ("\"日本\" == n", "       ^^", "never equal"),
    ] {
        let Err(error) = Filter::parse(filter) else {
            panic!("{filter} was accepted");
        };
        let pointer = error.pointer();
        let carets = pointer.lines().nth(1).unwrap();
        assert!(error.to_string().contains(expected), "{filter}: {error}");
        assert_eq!(carets, format!("  {underline}"), "{filter}: {error}");
    }
}

#[test]
fn impossible_conditions_are_warnings_with_a_location() {
    for (filter, underline, expected) in [
        (
            "error == \"UNKNOWN_TOPIC\"",
            "         ^^^^^^^^^^^^^^^",
            "the error column never contains UNKNOWN_TOPIC; did you mean UNKNOWN_TOPIC_ID or \
             UNKNOWN_TOPIC_OR_PARTITION?",
        ),
        (
            "error != \"UNKNOWN_TOPIC\"",
            "         ^^^^^^^^^^^^^^^",
            "the error column never contains UNKNOWN_TOPIC; did you mean",
        ),
        (
            "\"UNKNOWN_TOPIC\" in errors",
            "^^^^^^^^^^^^^^^",
            "unknown error name UNKNOWN_TOPIC; did you mean",
        ),
        ("\"malformed\" in errors", "^^^^^^^^^^^", "unknown error name malformed"),
        (
            "errors.exists(e, e == \"UNKNOWN_TOPIC\")",
            "                      ^^^^^^^^^^^^^^^",
            "unknown error name UNKNOWN_TOPIC; did you mean",
        ),
        (
            "errors.size() > 0 && errors[0] in [\"TIMEOUT\"]",
            "                                   ^^^^^^^^^",
            "unknown error name TIMEOUT",
        ),
        (
            "error in [\"malformed, no answer\"]",
            "          ^^^^^^^^^^^^^^^^^^^^^^",
            "the error column never contains no answer",
        ),
        (
            "api == \"Produce\" && body.Topics.exists(t, t.Name == \"a\")",
            "                         ^^^^^^",
            "no Produce message has a field Topics here; available: TransactionalId, Acks, \
             TimeoutMs, TopicData",
        ),
        (
            "n > 1 && (api_key == 3 && body.Topics.exists(t, t.NumPartitions == 0))",
            "                                                  ^^^^^^^^^^^^^",
            "no Metadata message has a field NumPartitions here",
        ),
    ] {
        let filter = Filter::parse(filter).unwrap();
        let [warning] = filter.warnings() else {
            panic!("{:?}", filter.warnings());
        };
        assert!(warning.to_string().starts_with(expected), "{warning}");
        assert_eq!(warning.pointer().lines().nth(1), Some(&*format!("  {underline}")));
    }
    for filter in [
        "error == \"UNKNOWN_TOPIC_OR_PARTITION, malformed\" || error != \"\"",
        "error == \"UNKNOWN_ERROR_CODE_99\"",
        "errors.exists(e, e == \"UNKNOWN_ERROR_CODE_99\" || e == \"NOT_COORDINATOR\")",
        "topics.exists(errors, errors == \"UNKNOWN_TOPIC\")",
        "topics.exists(error, error == \"UNKNOWN_TOPIC\")",
        "api == \"Produce\" && body.TopicData.exists(t, t.Name == \"a\")",
        "api == \"Produce\" || body.Topics.exists(t, t.Name == \"a\")",
    ] {
        assert!(Filter::parse(filter).unwrap().warnings().is_empty(), "{filter}");
    }
    let args = ["list", "samples/topics.pcap", "--filter", "error == \"late \""];
    let run = kafscope(&args, "");
    assert_eq!(run.status, 1);
    assert!(
        run.stderr.contains("--filter: the error column never contains late ; did you mean late?")
    );
}

#[test]
fn documented_examples_parse() {
    let text = std::fs::read_to_string(path("docs/FILTER.md")).unwrap();
    let block = text.split("```cel\n").nth(1).unwrap();
    let examples: Vec<&str> = block.split("```").next().unwrap().lines().collect();
    assert!(examples.len() > 10);
    for example in examples {
        if let Err(error) = Filter::parse(example) {
            panic!("{error}\n{}", error.pointer());
        }
    }
}

#[test]
#[ignore = "slow"]
fn arbitrary_text_never_panics() {
    let parts = [
        "api", "==", "&&", "(", ")", "\"x\"", "1", "body", ".", "Topics", "[", "]", ",", "exists",
        "!", "-", "null", "{", "}", ":", "?", "'", "\\", "日", "r\"", "1e999", "0x", "@1", " ",
    ];
    let mut state = 7_u64;
    for _ in 0..sweep::size(600, 3000) {
        let mut text = String::new();
        for _ in 0..(state >> 33) % 9 + 1 {
            state = state.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
            text.push_str(parts[(state >> 33) as usize % parts.len()]);
        }
        if let Err(error) = Filter::parse(&text) {
            assert!(!error.to_string().is_empty() && !error.pointer().is_empty());
        }
    }
    let deep = format!("{}true{}", "(".repeat(5000), ")".repeat(5000));
    assert!(Filter::parse(&deep).is_err());
    let error = Filter::parse(&"[".repeat(5000)).err().unwrap();
    assert!(error.to_string().contains("too deep: the limit is 250 levels"), "{error}");
    let deep = format!("{}true", "!".repeat(5000));
    let _ = Filter::parse(&deep);
    let long = vec!["n == 1"; 2000].join(" || ");
    let _ = Filter::parse(&long);
}
