//! Completes the responses of synthetic traffic, so that a test states only the values that it is about.

use kafscope::internals::schema::ApiKey;
use serde_json::{Value as Json, json};

/// Adds the fields that `response` leaves out, and whose default value would break a rule of its API.
pub(crate) fn completed(api: ApiKey, response: &Json) -> Json {
    let mut response = response.clone();
    if response["ErrorCode"].as_i64().is_some_and(|code| code != 0) {
        return response;
    }
    match api.name() {
        Some("ApiVersions") => {
            let range = |key| json!({"ApiKey": key, "MinVersion": 0, "MaxVersion": 20});
            set_default(&mut response, "ApiKeys", (0..20).map(range).collect());
        }
        Some("Metadata") => {
            for partition in rows(&mut response, "Topics").flat_map(|it| rows(it, "Partitions")) {
                if let Some(leader) = partition["LeaderId"].as_i64().filter(|&id| id >= 0) {
                    set_default(partition, "ReplicaNodes", json!([leader]));
                }
            }
        }
        Some("ConsumerGroupHeartbeat") => {
            set_default(&mut response, "HeartbeatIntervalMs", json!(5_000));
        }
        _ => {}
    }
    response
}

/// The response that accepts every batch of a Produce request at `base_offset`.
pub(crate) fn acknowledgement(request: &Json, base_offset: i64) -> Json {
    let list = |value: &Json| value.as_array().cloned().unwrap_or_default().into_iter();
    let partition =
        |it: Json| json!({"Index": it["Index"].as_i64().unwrap_or(0), "BaseOffset": base_offset});
    let topic = |it: Json| {
        let partitions = Json::from_iter(list(&it["PartitionData"]).map(partition));
        json!({"Name": it["Name"], "PartitionResponses": partitions})
    };
    json!({"Responses": Json::from_iter(list(&request["TopicData"]).map(topic))})
}

/// A JoinGroup request with the fields of `request`, and the response that admits a follower.
pub(crate) fn admission(mut request: Json) -> (Json, Json) {
    request["Protocols"] = json!([{"Name": "range", "Metadata": "000000000000ffffffff"}]);
    let response =
        json!({"MemberId": "m", "GenerationId": 1, "ProtocolName": "range", "Leader": "other"});
    (request, response)
}

fn set_default(object: &mut Json, name: &str, value: Json) {
    object.as_object_mut().unwrap().entry(name).or_insert(value);
}

fn rows<'a>(object: &'a mut Json, name: &str) -> impl Iterator<Item = &'a mut Json> + use<'a> {
    object.get_mut(name).and_then(Json::as_array_mut).into_iter().flatten()
}
