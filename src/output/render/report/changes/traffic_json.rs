//! A change in the traffic as JSON, as specified in docs/JSON.md.

use serde_json::{Value as Json, json};

use super::traffic::ChangeText;
use crate::analysis::comparison::{Aspect, Change, Figure, What, When};
use crate::analysis::history::brokers::Broker;
use crate::analysis::model::timestamp;
use crate::output::render::report::stats::{setting_json, setting_name};
use crate::output::render::text::merged;
use crate::protocol::explain::ErrorCode;

pub(crate) fn change_json(change: &Change) -> Json {
    let counts = || change.exchanges.each_ref().map(|numbers| json!(numbers.len()));
    let (name, details, [before, after]) = match &change.what {
        What::Event { side, event } => {
            let (node, address) = match event.broker {
                Broker::Node(node) => (Some(node.id), None),
                Broker::At(server) => (None, Some(server.to_string())),
            };
            let details = json!({"broker": node, "server": address});
            ("cluster", details, When::BOTH.map(|it| json!(it == *side)))
        }
        What::Warning { side, severity, kind, subject, .. } => {
            let details =
                json!({"kind": kind, "severity": severity.name(), "subject": subject.as_str()});
            ("warning", details, When::BOTH.map(|it| json!(it == *side)))
        }
        What::ErrorCode { code, apis, cause, .. } => {
            let apis = Vec::from_iter(apis.iter().map(ToString::to_string));
            let details = json!({"error_code": code, "error": ErrorCode(*code).name(), "apis": apis, "cause": cause});
            ("error-code", details, counts())
        }
        What::Figures { api, is_total, is_partial, shifts, .. } => {
            let values = When::BOTH.map(|side| {
                Json::from_iter(shifts.iter().map(|shift| {
                    let value = *side.of(&shift.values);
                    match shift.figure {
                        Figure::Requests => ("requests_per_second", value),
                        Figure::Bytes => ("bytes_per_second", value),
                        Figure::Errors => ("errors_per_second", value),
                        Figure::Records => ("records_per_second", value),
                        Figure::RecordsPerBatch => ("records_per_batch", value),
                        Figure::RecordsPerRequest => ("records_per_request", value),
                    }
                }))
            });
            let details = json!({"api": api.to_string(), "total": is_total, "partial": is_partial});
            ("figures", details, values)
        }
        What::Latency { api, is_total, medians, n_changed, n_compared } => {
            let details = json!({
                "api": api.to_string(),
                "total": is_total,
                "partial": false,
                "changed_pairs": n_changed,
                "compared_pairs": n_compared,
            });
            ("figures", details, medians.map(|nanos| json!({"latency_p50_ms": nanos as f64 / 1e6})))
        }
        What::Hosts(counts) => ("hosts", json!({}), counts.map(Json::from)),
        What::Members { group, counts } => {
            ("members", json!({"group": group}), counts.map(Json::from))
        }
        What::Skew { topic, partition, shares } => (
            "partition-share",
            json!({"topic": topic, "partition": partition}),
            shares.map(Json::from),
        ),
        What::Client { .. } => ("client", json!({}), counts()),
        What::Configuration(items) => {
            let values = When::BOTH.map(|side| {
                Json::from_iter(items.iter().map(|(aspect, values)| {
                    let name = match *aspect {
                        Aspect::Setting(setting) => setting_name(setting).to_owned(),
                        Aspect::Version(api) => api.to_string(),
                    };
                    (name, setting_json(side.of(values)))
                }))
            });
            ("configuration", json!({}), values)
        }
    };
    let rest = json!({
        "time": change.time.map(|time| format!("{:.6}", timestamp(time))),
        "client_ids": change.client_ids,
        "hosts": change.hosts,
        "before": before,
        "after": after,
        "message": ChangeText::of(change).sentence(),
    });
    merged(merged(json!({"type": "traffic", "change": name}), details), rest)
}
