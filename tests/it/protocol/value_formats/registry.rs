//! Schema lookups, against a registry on a loopback port.

use std::{
    collections::HashMap,
    io::{BufRead, BufReader, Write},
    net::{TcpListener, TcpStream},
    process::Command,
    sync::{Arc, Mutex},
    thread::{self, JoinHandle},
};

use serde_json::{Value as Json, json};

use super::{avro_order, batch_of, batch_with, embedded, fixtures, produce, protobuf_order, value};
use crate::support::{capture_builder::lines, program::Run};

/// `kiln:p@ss/word` in Base64.
const AUTHORIZATION: &str = "Basic a2lsbjpwQHNzL3dvcmQ=";
const AUTH: (&str, &str) = ("KAFSCOPE_SCHEMA_REGISTRY_AUTH", "kiln:p@ss/word");
const BASE_PATH: &str = "/apis/ccompat/v6";

struct Registry {
    address: String,
    requests: Arc<Mutex<Vec<String>>>,
    thread: Option<JoinHandle<()>>,
}

impl Registry {
    /// Serves the fixtures after `edit`. A request for a path whose response is null hangs. A
    /// response may have `failures` for the first requests: a status, `hang`, `close` for no answer,
    /// or `cut` for half a body.
    fn start(edit: impl FnOnce(&mut HashMap<String, Json>)) -> Registry {
        let mut routes = HashMap::new();
        for schema in fixtures()["registry"].as_array().unwrap() {
            for path in schema["paths"].as_array().unwrap() {
                routes.insert(path.as_str().unwrap().to_owned(), schema["body"].clone());
            }
        }
        edit(&mut routes);
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let requests = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&requests);
        let thread = thread::spawn(move || {
            let mut hanging = Vec::new();
            for mut stream in listener.incoming().map(Result::unwrap) {
                let head = BufReader::new(&stream).lines().map_while(Result::ok);
                let head: Vec<String> = head.take_while(|line| !line.is_empty()).collect();
                // An empty request stops the server.
                let Some(path) = head.first().and_then(|line| line.split(' ').nth(1)) else {
                    return;
                };
                let path = path.strip_prefix(BASE_PATH).unwrap();
                log.lock().unwrap().push(path.to_owned());
                let nth = log.lock().unwrap().iter().filter(|earlier| *earlier == path).count() - 1;
                let failure = routes.get(path).map_or(&Json::Null, |body| &body["failures"][nth]);
                if failure == "close" {
                    continue;
                }
                if failure == "hang" || routes.get(path) == Some(&Json::Null) {
                    hanging.push(stream);
                    continue;
                }
                let (status, body) = match routes.get(path) {
                    _ if !head.iter().any(|line| line.ends_with(AUTHORIZATION)) => (401, json!({})),
                    Some(body) => (failure.as_u64().unwrap_or(200), body.clone()),
                    None => (404, json!({"error_code": 40403})),
                };
                let mut body = body.to_string();
                let headers = format!("Connection: close\r\nContent-Length: {}", body.len());
                if failure == "cut" {
                    body.truncate(body.floor_char_boundary(body.len() / 2));
                }
                write!(stream, "HTTP/1.1 {status} X\r\n{headers}\r\n\r\n{body}").unwrap();
            }
        });
        Registry { address, requests, thread: Some(thread) }
    }

    fn flag(&self, credentials: &str) -> String {
        format!("--schema-registry=http://{credentials}{}{BASE_PATH}/", self.address)
    }

    fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }
}

impl Drop for Registry {
    fn drop(&mut self) {
        drop(TcpStream::connect(&self.address));
        let _ = self.thread.take().unwrap().join();
    }
}

/// Runs a command on a capture of the named fixtures.
fn run(command: &str, names: &[&str], args: &[&str], env: &[(&str, &str)]) -> Run {
    let capture = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&capture, produce(&["orders"], &batch_of(names).bytes()).file()).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .arg(command)
        .arg(capture.path())
        .args(args)
        .env_remove(AUTH.0)
        .envs(env.iter().copied())
        .output()
        .unwrap();
    Run {
        stdout: String::from_utf8(output.stdout).unwrap(),
        stderr: String::from_utf8(output.stderr).unwrap(),
        status: output.status.code().unwrap(),
    }
}

/// The request's JSON line, and the warnings.
fn show(names: &[&str], flag: &str, env: &[(&str, &str)]) -> (Json, String) {
    let run = run("show", names, &["1", "--request", "--json", flag], env);
    assert_eq!(run.status, 0, "{}", run.stderr);
    (lines(&run).pop().unwrap(), run.stderr)
}

#[test]
fn fetches_each_schema_and_reference_once() {
    let registry = Registry::start(|_| {});
    let names = ["avro", "protobuf", "json", "avro-header", "protobuf-header", "json-header"];
    let (line, warnings) = show(&names.repeat(2), &registry.flag("kiln:p%40ss/word@"), &[]);
    let each = [avro_order(), protobuf_order(), json!({"id": "größe", "amount": 150})];
    assert_eq!(embedded(&line, "value"), vec![each; 4].concat());
    assert_eq!(warnings, "");
    // Three ids, three GUIDs and two references.
    assert_eq!(registry.requests().len(), 8, "{:?}", registry.requests());
}

#[test]
fn accepts_source_text_a_missing_type_and_a_deleted_reference() {
    let registry = Registry::start(|routes| {
        let order = routes.get_mut("/schemas/ids/4").unwrap();
        order["schema"] = include_str!("../../../data/value-formats/shop/order.proto").into();
        let money = "/subjects/shop%2Fmoney.proto/versions/1";
        routes.remove(money).unwrap();
        let text = include_str!("../../../data/value-formats/shop/money.proto");
        routes.insert(format!("{money}?deleted=true"), json!({"schema": text}));
        for body in routes.values_mut() {
            body.as_object_mut().unwrap().remove("schemaType");
        }
    });
    let (line, warnings) = show(&["avro", "protobuf", "json"], &registry.flag(""), &[AUTH]);
    assert_eq!(embedded(&line, "value")[..2], [avro_order(), protobuf_order()]);
    assert_eq!(warnings, "");
}

#[test]
fn a_missing_schema_is_requested_once_and_does_not_affect_others() {
    let registry = Registry::start(|routes| drop(routes.remove("/schemas/ids/2")));
    let (line, warnings) = show(&["avro", "avro", "protobuf"], &registry.flag(""), &[AUTH]);
    let reason = json!("schema 2 is not in the registry");
    assert_eq!(embedded(&line, "error"), [reason.clone(), reason, Json::Null]);
    assert_eq!(warnings.lines().count(), 1, "{warnings}");
    assert_eq!(registry.requests()[..2], ["/schemas/ids/2", "/schemas/ids/4"]);
}

#[test]
#[ignore = "slow"]
fn transient_failures_are_retried() {
    let registry = Registry::start(|routes| {
        routes.get_mut("/schemas/ids/2").unwrap()["failures"] = json!([503, 503, 503, 503]);
        routes.get_mut("/schemas/ids/4").unwrap()["failures"] = json!([429, 500]);
    });
    let (line, warnings) = show(&["avro", "protobuf"], &registry.flag(""), &[AUTH]);
    assert!(warnings.contains("schema 2: HTTP 503"), "{warnings}");
    assert_eq!(line["embedded"][1]["value"], protobuf_order());
}

#[test]
#[ignore = "slow"]
fn a_filter_that_needs_a_schema_that_is_not_given_exits_with_2() {
    let registry = Registry::start(|routes| drop(routes.remove("/schemas/ids/2")));
    let flag = registry.flag("");
    let status = |command, names: &[&str], filter, env: &[_]| {
        run(command, names, &["--filter", filter, &flag], env).status
    };
    let (both, embedded) = (["avro", "json"], "embedded.exists(e, e.value.amount > 9999)");
    // The second is refused, because it has no credentials.
    for env in [&[AUTH][..], &[]] {
        assert_eq!(status("records", &both, "value.amount > 100", env), 2);
        // The symbol of an enum is only in the schema.
        assert_eq!(status("records", &both, "value.status == 'NOT_IN_THE_BYTES'", env), 2);
        assert_eq!(status("list", &both, embedded, env), 2);
        assert_eq!(status("records", &both, "offset != -5 || topic == 'orders'", env), 0);
        assert_eq!(status("records", &both, "value.amount > 100 && topic == 'other'", env), 1);
        assert_eq!(status("records", &both, "has(value.amount) && topic == 'orders'", env), 2);
        assert_eq!(status("records", &["json"], "value.amount > 100", env), 0);
    }
}

#[test]
fn a_column_that_needs_a_schema_that_is_not_given_exits_with_2() {
    let registry = Registry::start(|routes| drop(routes.remove("/schemas/ids/2")));
    let flag = registry.flag("");
    let status = |names: &[&str], columns| {
        run("records", names, &["--csv", "--columns", columns, &flag], &[AUTH]).status
    };
    assert_eq!(status(&["avro", "json"], "offset,value.amount"), 2);
    assert_eq!(status(&["avro", "json"], "offset,value"), 0);
    assert_eq!(status(&["json"], "offset,value.amount"), 0);
    assert_eq!(run("records", &["avro"], &["--json", &flag], &[AUTH]).status, 0);
    assert_eq!(run("records", &["avro"], &["--sort", "value.amount", &flag], &[AUTH]).status, 2);
}

#[test]
#[ignore = "slow"]
fn a_closed_connection_is_retried_three_times_and_a_timeout_once() {
    for (failures, n_requests, is_found) in [
        (json!(["close", "cut", "close"]), 4, true),
        (json!(["close", "close", "close", "close"]), 4, false),
        (json!(["hang"]), 2, true),
        (json!([503, "hang", "cut"]), 4, true),
        (json!(["hang", "close", "hang"]), 3, false),
        (json!([403]), 1, false),
    ] {
        let registry = Registry::start(|routes| {
            routes.get_mut("/schemas/ids/2").unwrap()["failures"] = failures.clone();
        });
        let env = [AUTH, ("KAFSCOPE_SCHEMA_REGISTRY_TIMEOUT", "1")];
        let run = run("show", &["avro"], &["1", "--request", "--json", &registry.flag("")], &env);
        let value = &lines(&run)[0]["embedded"][0]["value"];
        assert_eq!(
            (*value == avro_order(), run.stderr.is_empty()),
            (is_found, is_found),
            "{failures}"
        );
        let requests = registry.requests();
        assert_eq!(requests.iter().filter(|it| *it == "/schemas/ids/2").count(), n_requests);
    }
}

/// The `embedded` entry of a record with this value.
fn look_up(registry: &Registry, value: &[u8]) -> Json {
    let flag = registry.flag("kiln:p%40ss/word@");
    super::decoded(&batch_with(value), &[&flag])["embedded"][0].take()
}

#[test]
fn message_indexes_count_what_the_registered_text_declares() {
    let siblings = "message Paid { int64 paid = 1; } message Refunded { int64 refunded = 1; }";
    let entry = "message TagsEntry { option map_entry = true; string key = 1; string value = 2; }
                 repeated TagsEntry tags = 1;";
    for (tags, expected) in
        [("map<string, string> tags = 1;", json!({"refunded": 5})), (entry, json!({"paid": 5}))]
    {
        let text = format!("syntax = 'proto3'; message Event {{ {tags} {siblings} }}");
        let registry = Registry::start(|routes| {
            routes.insert("/schemas/ids/9".to_owned(), json!({"schema": text}));
        });
        let entry = look_up(&registry, b"\0\0\0\0\x09\x04\0\x02\x08\x05");
        assert_eq!(entry["value"], expected, "{entry}");
    }
}

#[test]
fn a_registered_schema_may_have_similar_field_names() {
    let text = "syntax = 'proto3'; message Row { bool deleted = 1; string __deleted = 2; }";
    let registry = Registry::start(|routes| {
        routes.insert("/schemas/ids/9".to_owned(), json!({"schema": text}));
    });
    let entry = look_up(&registry, b"\0\0\0\0\x09\0\x08\x01\x12\x02no");
    assert_eq!(entry["value"], json!({"deleted": true, "__deleted": "no"}));
}

#[test]
fn apicurios_long_id_may_name_another_schema() {
    let framed = [&[0; 4][..], &value("avro")].concat();
    let entry = look_up(&Registry::start(|_| {}), &framed);
    assert_eq!((&entry["value"], &entry["guess"]), (&avro_order(), &json!(true)));
}

#[test]
fn rejected_credentials_cost_one_request_and_are_never_printed() {
    let registry = Registry::start(|_| {});
    let (line, warnings) = show(&["avro", "protobuf", "json"], &registry.flag("kiln:s3cret@"), &[]);
    assert_eq!((registry.requests().len(), warnings.lines().count()), (1, 1));
    assert!(warnings.contains("401 Unauthorized"), "{warnings}");
    assert!(!format!("{line}{warnings}").contains("s3cret"));
    // What needs no schema is still decoded.
    assert_eq!(embedded(&line, "as"), ["bytes", "Protobuf", "JSON"]);

    for url in ["ftp://kiln:s3cret@localhost", "kiln:s3cret@localhost", "http://kiln:s3cret"] {
        let run = run("list", &["avro"], &["--schema-registry", url], &[]);
        assert_eq!(run.status, 2, "{url}");
        assert!(!run.stderr.contains("s3cret"), "{}", run.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn an_unresponsive_registry_costs_two_timeouts() {
    let registry =
        Registry::start(|routes| routes.values_mut().for_each(|body| *body = Json::Null));
    let env = [AUTH, ("KAFSCOPE_SCHEMA_REGISTRY_TIMEOUT", "0.3")];
    let (line, warnings) = show(&["avro", "avro-header"], &registry.flag(""), &env);
    assert!(registry.requests().len() <= 2);
    assert_eq!(warnings.lines().count(), 1, "{warnings}");
    let errors = embedded(&line, "error");
    let timed_out = errors.iter().filter(|error| error.to_string().contains("timed out"));
    assert_eq!(timed_out.count(), 2, "{line}");
}

#[test]
fn nothing_is_requested_without_the_flag_or_a_use_for_the_fields() {
    let registry = Registry::start(|_| {});
    let url = format!("http://{}{BASE_PATH}", registry.address);
    let env = [AUTH, ("SCHEMA_REGISTRY_URL", &url), ("KAFSCOPE_SCHEMA_REGISTRY", &url)];
    assert_eq!(run("show", &["avro"], &["1"], &env).status, 0);
    let flag = registry.flag("");
    for (command, args) in [
        ("list", &["--json"][..]),
        ("list", &["--filter", "body.TopicData.size() == 1"]),
        ("check", &[]),
        ("stats", &[]),
        ("export", &["--format", "json", "--redact"]),
    ] {
        let run = run(command, &["avro"], &[args, &[&flag]].concat(), &[AUTH]);
        assert_eq!(run.status, 0, "{command}: {}", run.stderr);
    }
    assert_eq!(registry.requests(), [""; 0]);
}
