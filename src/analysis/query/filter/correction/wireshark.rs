//! Translates the fields of Wireshark's display filters. A field that no variable equals gets no
//! correction, because a filter that matches nothing would say that the capture has no such packets.

use std::net::IpAddr;

use super::{
    names::Names,
    values::{bare, error_name},
};
use crate::analysis::query::{
    filter::literal::{address_test, subnet_test},
    subnet::Subnet,
};
use crate::source::session::TcpTrouble;

/// The protocols that the display filters for a Kafka capture name.
const PROTOCOLS: [&str; 17] = [
    "frame", "eth", "sll", "vlan", "arp", "ip", "ipv6", "icmp", "tcp", "udp", "dns", "tls", "ssl",
    "http", "kafka", "data", "_ws",
];

/// Whether `name` is a protocol of Wireshark or one of its fields.
pub(super) fn is_field(name: &str) -> bool {
    name.split('.').next().is_some_and(|protocol| PROTOCOLS.contains(&protocol))
}

/// The variable that equals the field `name` of Wireshark's Kafka dissector in this comparison. Its
/// other fields stand for values at any depth of any message, which no path does.
pub(super) fn variable<'n>(
    name: &'n str,
    operator: &str,
    value: &str,
    names: &Names,
) -> Option<&'n str> {
    let field = name.strip_prefix("kafka.")?;
    // A negation would also select the exchanges that lack the field.
    let is_positive = !matches!(operator, "!=" | "not in");
    match field {
        "api_key" | "request_key" | "response_key" => Some("api_key"),
        "api_version" | "request.version" | "response.version" => Some("version"),
        "topic_name" | "topic" => is_positive.then_some("topic"),
        "consumer_group" | "group" => is_positive.then_some("group"),
        "transactional_id" => is_positive.then_some(field),
        "error" => {
            let is_any = value == "0" && matches!(operator, "!=" | ">");
            (is_any || operator == "==" && error_name(value).is_some()).then_some("errors")
        }
        _ => names.has(field).then_some(field),
    }
}

/// The condition that the field `name` is present.
pub(super) fn presence(name: &str) -> Option<String> {
    let trouble = match name {
        "tcp.analysis.retransmission" => TcpTrouble::Retransmission,
        "tcp.analysis.zero_window" => TcpTrouble::ZeroWindow,
        _ => return None,
    };
    Some(format!("\"{}\" in tcp_analysis", trouble.name()))
}

/// The condition that compares the field `name` with `value`.
pub(super) fn comparison(name: &str, operator: &str, value: &str) -> Option<String> {
    let value = bare(value)?;
    match (name, operator) {
        (_, "==") => equality(name, value),
        (_, "!=") => Some(format!("!({})", equality(name, value)?)),
        ("frame.number", _) => Some(format!("packet {operator} {value}")),
        _ => None,
    }
}

fn equality(name: &str, value: &str) -> Option<String> {
    let either = |test: String| format!("client.{test} || server.{test}");
    let port_test = || Some(format!("endsWith(\":{}\")", value.parse::<u16>().ok()?));
    Some(match name {
        "frame.number" => format!("request.packet == {value} || response.packet == {value}"),
        "port" => format!("server.{}", port_test()?),
        "tcp.port" => either(port_test()?),
        "ip.addr" | "ipv6.addr" => match Subnet::parse(value) {
            Some(_) => either(subnet_test(value)),
            None => either(address_test(value.parse::<IpAddr>().ok()?)),
        },
        // Wireshark counts from 0.
        "tcp.stream" => format!("connection == {}", u64::from(value.parse::<u32>().ok()?) + 1),
        _ => return None,
    })
}

/// What to do instead, if the filter `text` searches the bytes of packets.
pub(super) fn search_advice(text: &str) -> Option<&'static str> {
    const BYTES: [&str; 6] = ["frame", "tcp", "tcp.payload", "data", "data.data", "kafka"];
    let words = Vec::from_iter(text.split([' ', '(', '!']).filter(|word| !word.is_empty()));
    let is_search =
        |pair: &[&str]| matches!(pair, [field, "contains" | "matches"] if BYTES.contains(field));
    words.windows(2).any(is_search).then_some(
        "a filter does not search the bytes of packets: press / in the TUI, or use \
         `kafscope records --filter 'key.contains(\"text\") || value.contains(\"text\")'`",
    )
}
