//! Each kind of secret, and the messages or the batch that carry it.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    payload::{encoded, hex},
    planted_secrets::framed,
};

/// The frames of one connection.
pub(super) type Frames = Vec<(Direction, Vec<u8>)>;

const METADATA_TOPIC: &str = "__cluster_metadata";

/// The name of a kind, and what carries a secret of that kind.
type Kind<Carrier> = (&'static str, fn(&str) -> Carrier);

pub(super) const IN_FIELDS: &[Kind<Frames>] = &[
    ("PLAIN password", |it| authentication(&format!("\0alice\0{it}"), "")),
    ("PLAIN without separator", |it| authentication(&format!("\0alice{it}"), "")),
    ("PLAIN with terminator", |it| authentication(&format!("\0alice\0{it}\0"), "")),
    ("SCRAM proof", |it| authentication(&format!("c=biws,r=nonce,p={it}"), "")),
    ("SCRAM signature", |it| authentication("n,,n=alice,r=nonce", &format!("v={it:A<43}="))),
    ("bearer token", |it| authentication(&format!("n,,\x01auth=Bearer {it}\x01\x01"), "")),
    ("bearer without scheme", |it| authentication(&format!("n,,\x01auth={it} x\x01\x01"), "")),
    ("displaced bearer", |it| authentication(&format!("n,,\x01auth=Bearer \x01{it}\x01\x01"), "")),
    ("Kerberos ticket", |it| authentication(&format!("\x60\x25\x06\x03\x2a\x01\x02{it}"), "")),
    ("unrecognised token", |it| authentication(&json!({"x-amz-signature": it}).to_string(), "")),
    ("unrecognised challenge", |it| authentication("", it)),
    ("raw token", |it| raw_token(&format!("\0alice\0{it}"))),
    ("raw token without separator", |it| raw_token(&format!("\0alice{it}"))),
    ("altered password", |it| asked("AlterConfigs", 1, &altered("ssl.keystore.password", it))),
    ("unknown config", |it| asked("IncrementalAlterConfigs", 1, &altered("plugin.setting", it))),
    ("password in a URL", |it| {
        let url = format!("https://svc:{it}@idp.example/keys");
        asked("IncrementalAlterConfigs", 1, &altered("sasl.oauthbearer.jwks.endpoint.url", &url))
    }),
    ("user of a URL", |it| {
        let url = format!("https://{it}:x@idp.example/keys");
        asked("IncrementalAlterConfigs", 1, &altered("sasl.oauthbearer.jwks.endpoint.url", &url))
    }),
    ("parameter of a URL", |it| {
        let url = format!("https://idp.example/keys?key={it}");
        described(&json!({"Name": "sasl.oauthbearer.jwks.endpoint.url", "Value": url}))
    }),
    ("config of a new topic", |it| {
        let configs = json!([{"Name": "sasl.jaas.config", "Value": it}]);
        asked("CreateTopics", 7, &json!({"Topics": [{"Name": "orders", "Configs": configs}]}))
    }),
    ("unknown config of a new topic", |it| {
        let configs = json!([{"Name": "plugin.setting", "Value": it}]);
        asked("CreateTopics", 7, &json!({"Topics": [{"Name": "orders", "Configs": configs}]}))
    }),
    ("login outside a URL", |it| {
        described(&json!({"Name": "zookeeper.connect", "Value": format!("svc/{it}@db.example")}))
    }),
    ("config of a created topic", |it| {
        let configs = json!([{"Name": "sasl.jaas.config", "Value": it}]);
        answered("CreateTopics", 7, &json!({"Topics": [{"Name": "orders", "Configs": configs}]}))
    }),
    ("sensitive config", |it| described(&json!({"Name": "a.b", "Value": it, "IsSensitive": true}))),
    ("synonym", |it| {
        let synonyms = json!([{"Name": "c.d", "Value": it}]);
        described(&json!({"Name": "a.b", "IsSensitive": true, "Synonyms": synonyms}))
    }),
    ("quoted config", |it| {
        let error = json!({"ErrorCode": 40, "ErrorMessage": format!("Invalid value {it} for it")});
        let request = altered("ssl.key.password", it);
        exchange("IncrementalAlterConfigs", 1, &request, &json!({"Responses": [error]}))
    }),
    ("quoted item of a list", |it| {
        let error = json!({"ErrorCode": 44, "ErrorMessage": format!("our policy forbids x{it}")});
        let request = altered("plugin.keys", &format!("first,{it}"));
        exchange("AlterConfigs", 2, &request, &json!({"Responses": [error]}))
    }),
    ("quoted password", |it| {
        let request = json!({"AuthBytes": hex(format!("\0alice\0{it}").as_bytes())});
        let response = json!({"ErrorCode": 58, "ErrorMessage": format!("{it} is wrong")});
        exchange("SaslAuthenticate", 2, &request, &response)
    }),
    ("salt", |it| upserted(&json!({"Salt": hex(it.as_bytes())}))),
    ("salted password", |it| upserted(&json!({"SaltedPassword": hex(it.as_bytes())}))),
    ("created token id", |it| answered("CreateDelegationToken", 3, &json!({"TokenId": it}))),
    ("created HMAC", |it| answered("CreateDelegationToken", 3, &hmac(it))),
    ("described HMAC", |it| answered("DescribeDelegationToken", 3, &json!({"Tokens": [hmac(it)]}))),
    ("renewed HMAC", |it| asked("RenewDelegationToken", 1, &hmac(it))),
    ("expired HMAC", |it| asked("ExpireDelegationToken", 2, &hmac(it))),
    ("forwarded request", |it| {
        let (_, frame) = &asked("AlterConfigs", 0, &altered("ssl.key.password", it))[0];
        asked("Envelope", 0, &json!({"RequestData": hex(&frame[4..])}))
    }),
    ("forwarded response", |it| {
        answered("Envelope", 0, &json!({"ResponseData": hex(it.as_bytes())}))
    }),
    ("snapshot", |it| {
        let partition = json!({"UnalignedRecords": hex(it.as_bytes())});
        let topic = json!({"Name": METADATA_TOPIC, "Partitions": [partition]});
        answered("FetchSnapshot", 0, &json!({"Topics": [topic]}))
    }),
    ("produced connector", |it| {
        let partition = json!({"Records": hex(&connector(it).bytes())});
        let topic = json!({"Name": "configs", "PartitionData": [partition]});
        asked("Produce", 7, &json!({"Acks": 1, "TopicData": [topic]}))
    }),
];

pub(super) const IN_RECORDS: &[Kind<Batch>] = &[
    ("connector config", connector),
    ("connector status", failed_task),
    ("session key", |it| keyed("session-key", &json!({"key": it, "algorithm": "HmacSHA256"}))),
    ("config record", config_record),
    ("stored key", |it| scram_record("StoredKey", it)),
    ("server key", |it| scram_record("ServerKey", it)),
    ("token record", |it| {
        metadata_record(10, "DelegationTokenRecord", &json!({"Owner": "User:alice", "TokenId": it}))
    }),
    ("token removal", |it| {
        metadata_record(26, "RemoveDelegationTokenRecord", &json!({"TokenId": it}))
    }),
];

/// All codecs but gzip keep the bytes of so short a secret. The search decompresses gzip.
pub(super) const IN_COMPRESSED_RECORDS: &[Kind<Batch>] = &[
    ("compressed connector", |it| connector(it).compressed(Codec::Lz4)),
    ("gzip connector", |it| connector(it).compressed(Codec::Gzip)),
    ("zstd connector", |it| connector(it).compressed(Codec::Zstd)),
    ("compressed config record", |it| config_record(it).compressed(Codec::Snappy)),
];

/// A Fetch exchange that returns the `batch` of a kind.
pub(super) fn fetched(kind: &str, batch: &[u8]) -> Frames {
    let is_connect = kind.contains("connector") || kind == "session key";
    let topic = if is_connect { "configs" } else { METADATA_TOPIC };
    let partitions = json!([{"Records": hex(batch)}]);
    answered("Fetch", 12, &json!({"Responses": [{"Topic": topic, "Partitions": partitions}]}))
}

fn authentication(request: &str, response: &str) -> Frames {
    let token = |text: &str| json!({"AuthBytes": hex(text.as_bytes())});
    exchange("SaslAuthenticate", 1, &token(request), &token(response))
}

/// After version 0 of the handshake, a token has no header.
fn raw_token(token: &str) -> Frames {
    let mut frames = asked("SaslHandshake", 0, &json!({"Mechanism": "PLAIN"}));
    frames.push((Direction::Request, framed(&[token.as_bytes()])));
    frames
}

pub(super) fn altered(name: &str, value: &str) -> Json {
    json!({"Resources": [{"ResourceType": 4, "Configs": [{"Name": name, "Value": value}]}]})
}

fn described(config: &Json) -> Frames {
    answered("DescribeConfigs", 4, &json!({"Results": [{"Configs": [config]}]}))
}

fn upserted(credential: &Json) -> Frames {
    asked("AlterUserScramCredentials", 0, &json!({"Upsertions": [credential]}))
}

fn hmac(secret: &str) -> Json {
    json!({"Hmac": hex(secret.as_bytes())})
}

pub(super) fn asked(api: &str, version: i16, request: &Json) -> Frames {
    exchange(api, version, request, &json!({}))
}

fn answered(api: &str, version: i16, response: &Json) -> Frames {
    exchange(api, version, &json!({}), response)
}

pub(super) fn exchange(api: &str, version: i16, request: &Json, response: &Json) -> Frames {
    let (catalogue, key) = (Catalogue::current(), ApiKey::parse(api).unwrap());
    let request = encoded(&format!("{api}Request"), version, request);
    let response = encoded(&format!("{api}Response"), version, response);
    let id = 100 + i32::from(key.0);
    vec![
        (Direction::Request, request_frame(catalogue, key, version, id, Some("app"), &request)),
        (Direction::Response, response_frame(catalogue, key, version, id, &response)),
    ]
}

fn connector(secret: &str) -> Batch {
    let configs = json!({"connector.class": "Jdbc", "connection.password": secret});
    keyed("connector-cdc", &json!({"properties": configs}))
}

/// A connector whose private key is `secret`.
pub(super) fn connector_with_key(secret: &str) -> Batch {
    let key = format!("-----BEGIN PRIVATE KEY-----\n{secret}\n-----END PRIVATE KEY-----");
    keyed("connector-lake", &json!({"properties": {"name": "lake", "keyfile": key}}))
}

pub(super) fn failed_task(secret: &str) -> Batch {
    let trace = format!("SQLException: no driver for \"thin:svc/{secret}@db\"\n\tat Task.start");
    let status =
        json!({"state": "FAILED", "trace": trace, "worker_id": "w1:8083", "generation": 4});
    keyed("status-task-cdc-0", &status)
}

fn keyed(key: &str, value: &Json) -> Batch {
    Batch::new(0, 0).record(0, Some(key.as_bytes()), Some(value.to_string().as_bytes()), &[])
}

fn config_record(secret: &str) -> Batch {
    let values = json!({"ResourceType": 4, "Name": "sasl.jaas.config", "Value": secret});
    metadata_record(4, "ConfigRecord", &values)
}

fn scram_record(field: &str, secret: &str) -> Batch {
    let values = json!({"Name": "alice", "Mechanism": 1, field: hex(secret.as_bytes())});
    metadata_record(11, "UserScramCredentialRecord", &values)
}

fn metadata_record(key: u8, name: &str, values: &Json) -> Batch {
    let value = [&[1, key, 0], &encoded(name, 0, values)[..]].concat();
    Batch::new(0, 0).record(0, None, Some(&value), &[])
}
