//! Compares the rows with the records that Kafka's own classes read from the same recordings.

use std::{collections::HashMap, fs::File, io::read_to_string};

use flate2::read::GzDecoder;
use serde_json::{Value as Json, json};

use super::{hex, lines, run};

macro_rules! recordings {
    ($($name:ident: $path:literal,)*) => {$(
        #[test]
        fn $name() {
            assert_records_equal(concat!("tests/data/apache/", $path));
        }
    )*};
}

recordings! {
    java_4_4: "4.4.0/java",
    go_4_4: "4.4.0/go",
    librdkafka_4_4: "4.4.0/librdkafka",
    java_3_9: "3.9.2/java",
    go_3_9: "3.9.2/go",
    librdkafka_3_9: "3.9.2/librdkafka",
}

fn assert_records_equal(recording: &str) {
    let columns = "direction,client,client_id,topic,partition,offset,timestamp,key,value,headers";
    let args = ["--json", "--show-secrets", "--columns", columns];
    let run = run(&format!("{recording}.pcap.gz"), &args);
    assert!(!run.stderr.contains("kafscope: exchange "), "{}", run.stderr);
    let in_hex = |bytes: &mut Json| {
        *bytes = match bytes.as_str() {
            Some(text) => hex(text.as_bytes()).into(),
            None => bytes["hex"].clone(),
        };
    };
    let mut actual = lines(&run);
    for row in &mut actual {
        in_hex(&mut row["key"]);
        in_hex(&mut row["value"]);
        for header in row["headers"].as_array_mut().unwrap() {
            in_hex(&mut header["value"]);
        }
    }
    let mut expected = expected_rows(recording);
    assert!(expected.len() > 20);
    assert_eq!(actual.len(), expected.len());
    for rows in [&mut actual, &mut expected] {
        rows.sort_by_cached_key(|row| {
            let members =
                ["client", "direction", "partition", "offset", "timestamp", "key", "value"];
            members.map(|member| row[member].to_string())
        });
    }
    for (actual, mut expected) in actual.into_iter().zip(expected) {
        // The recording names this topic in no Metadata or CreateTopics response.
        if expected["topic"].is_null() {
            expected["topic"] = actual["topic"].clone();
        }
        assert_eq!(actual, expected);
    }
}

fn items(list: &Json) -> impl Iterator<Item = &Json> {
    list.as_array().into_iter().flatten()
}

/// The member that one of the APIs or versions has.
fn either<'j>(object: &'j Json, names: [&str; 2]) -> &'j Json {
    object.get(names[0]).unwrap_or(&object[names[1]])
}

fn expected_rows(recording: &str) -> Vec<Json> {
    let file = File::open(format!("{recording}.kafka.jsonl.gz")).unwrap();
    let text = read_to_string(GzDecoder::new(file)).unwrap();
    let messages = text.lines().map(|line| serde_json::from_str(line).unwrap());
    let messages: Vec<Json> = messages.collect();
    let id =
        |message: &Json| ["client", "server", "correlation_id"].map(|m| message[m].to_string());
    let of_kind = |kind: &'static str| messages.iter().filter(move |m| m["kind"] == kind);
    let responses: HashMap<_, _> = of_kind("response").map(|m| (id(m), &m["value"])).collect();
    let described = responses.values().flat_map(|value| items(&value["topics"]));
    let named = described.filter(|topic| topic["name"].is_string() && topic["errorCode"] == 0);
    let names: HashMap<_, _> = named.map(|t| (t["topicId"].to_string(), &t["name"])).collect();
    let topic_name = |topic: &Json| match topic.get("topicId") {
        Some(id) => names.get(&id.to_string()).map_or(Json::Null, |&name| name.clone()),
        None => either(topic, ["name", "topic"]).clone(),
    };
    let mut rows = Vec::new();
    for request in of_kind("request") {
        let response = responses.get(&id(request)).copied().unwrap_or(&Json::Null);
        let (direction, topics) = match request["api_key"].as_i64() {
            Some(0) => ("produced", &request["value"]["topicData"]),
            Some(1 | 78) => ("fetched", &response["responses"]),
            _ => continue,
        };
        for topic in items(topics) {
            for partition in items(either(topic, ["partitionData", "partitions"])) {
                let index = either(partition, ["index", "partitionIndex"]);
                let result = items(&response["responses"])
                    .filter(|other| topic_name(other) == topic_name(topic))
                    .flat_map(|other| items(&other["partitionResponses"]))
                    .find(|result| result["index"] == *index && result["errorCode"] == 0);
                let records =
                    items(&partition["records"]).flat_map(|batch| items(&batch["records"]));
                for (record, nth) in records.zip(0..) {
                    let offset = match direction {
                        "produced" => {
                            result.map(|result| result["baseOffset"].as_i64().unwrap() + nth)
                        }
                        _ => record["offset"].as_i64(),
                    };
                    let append_time = result.and_then(|result| result["logAppendTimeMs"].as_i64());
                    let times = [append_time, record["timestamp"].as_i64()];
                    rows.push(json!({
                        "direction": direction, "client": request["client"],
                        "client_id": request["client_id"], "topic": topic_name(topic),
                        "partition": index, "offset": offset,
                        "timestamp": times.into_iter().flatten().find(|&time| time != -1),
                        "key": record["key"], "value": record["value"], "headers": record["headers"],
                    }));
                }
            }
        }
    }
    rows
}
