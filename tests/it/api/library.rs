//! The documented API at the crate root.

use kafscope::{DecodeOptions, ErrorKind, Filter, OpenOptions, Trace, Value};
use kafscope::{decode_bytes, decode_text};
use serde_json::Value as Json;

use crate::support::{
    program::kafscope,
    tls_fixtures::{fixture, fixture_path, stored},
};

const CLUSTER: &str = "samples/cluster.pcap.zst";

fn json_lines(args: &[&str]) -> Vec<Json> {
    let stdout = kafscope(args, "").stdout;
    let lines = stdout.lines();
    lines.map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn exchanges_agree_with_the_list_command() {
    let trace = Trace::open([CLUSTER], &OpenOptions::new()).unwrap();
    let rows = json_lines(&["list", "--json", CLUSTER]);
    assert_eq!((trace.exchanges().count(), rows.len()), (74, 74));
    for (exchange, row) in trace.exchanges().zip(rows) {
        let (client, server) = exchange.addresses().unwrap();
        assert_eq!(row["n"], exchange.number());
        assert_eq!(row["client"], client.to_string());
        assert_eq!(row["server"], server.to_string());
        assert_eq!(row["api"].as_str(), exchange.api());
        assert_eq!(row["version"], Json::from(exchange.version()));
        assert_eq!(row["client_id"], Json::from(exchange.client_id()));
        assert_eq!(row["topics"], Json::from(exchange.topics()));
        assert_eq!(row["errors"], Json::from(exchange.errors()));
        let time = jiff::Timestamp::try_from(exchange.time()).unwrap();
        assert_eq!(row["request"]["time"], format!("{time:.6}"));
        let micros = row["latency_ms"].as_f64().map(|ms| (ms * 1e3).round() as u128);
        assert_eq!(micros, exchange.latency().map(|latency| latency.as_micros()));
    }
}

#[test]
fn leaf_fields_cover_every_byte_and_decode_again() {
    let trace = Trace::open([CLUSTER], &OpenOptions::new()).unwrap();
    for request in trace.exchanges().map(|each| each.request().unwrap()) {
        let leaves = request.fields().filter(|field| field.value().is_some());
        let covered: usize = leaves.filter_map(|field| Some(field.span()?.len())).sum();
        assert_eq!(covered, request.bytes().len(), "{request}");
        let again = decode_bytes(&request.bytes(), &DecodeOptions::new()).unwrap();
        assert_eq!(again.messages[0].api(), request.api());
        assert_eq!(again.messages[0].correlation_id(), request.correlation_id());
    }
}

#[test]
fn secrets_are_masked_unless_requested() {
    let text = std::fs::read_to_string("samples/sasl-plain.hex").unwrap();
    let decode = |show| decode_text(&text, &DecodeOptions::new().show_secrets(show)).unwrap();
    let (masked, shown) = (&decode(false).messages[0], &decode(true).messages[0]);
    let mut fields = masked.fields();
    let secret = fields.find(|field| field.value() == Some(Value::Secret));
    let Some(Value::String(password)) = shown.field(&secret.unwrap().path()).unwrap().value()
    else {
        panic!("the password is not a string: {shown}");
    };
    let outputs = |message: &kafscope::Message| {
        let bytes = String::from_utf8_lossy(&message.bytes()).into_owned();
        [format!("{message}"), format!("{message:?}"), bytes]
    };
    assert!(outputs(shown).iter().all(|text| text.contains(&*password)));
    assert!(!outputs(masked).iter().any(|text| text.contains(&*password)));
}

#[test]
fn raw_bytes_are_never_parsed_as_text() {
    let input = "0000000a0012000000000001ffff";
    let options = DecodeOptions::new();
    let text = decode_text(input, &options).unwrap();
    assert_eq!(text.messages[0].api(), Some("ApiVersions"));
    let raw = decode_bytes(input.as_bytes(), &options).unwrap();
    assert_eq!(raw.messages[0].bytes(), input.as_bytes());
}

#[test]
fn errors_identify_their_input() {
    let open = |path, options| Trace::open([path], &options).unwrap_err();
    let missing = open("no-such.pcap", OpenOptions::new());
    assert_eq!(missing.kind(), ErrorKind::Capture);
    assert!(missing.to_string().contains("no-such.pcap"), "{missing}");
    let keylog = open(CLUSTER, OpenOptions::new().keylog("no-such.log"));
    assert_eq!(keylog.kind(), ErrorKind::KeyLog);
    assert_eq!(Filter::parse("apy == 1").unwrap_err().kind(), ErrorKind::Filter);
    let unknown = decode_bytes(&[0; 8], &DecodeOptions::new().response("Nope", 0));
    assert_eq!(unknown.unwrap_err().kind(), ErrorKind::Decode);
}

#[test]
fn several_key_logs_are_combined() {
    let dir = tempfile::tempdir().unwrap();
    let keys =
        ["tls13.keylog", "tls12.keylog"].map(|name| stored(dir.path(), name, &fixture(name)));
    let options = OpenOptions::new().keylog(&keys[0]).keylog(&keys[1]);
    let trace = Trace::open([fixture_path("tls13_kafka.pcap")], &options).unwrap();
    assert_eq!(trace.exchanges().count(), 114);
}
