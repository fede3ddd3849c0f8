//! `--schemas`: loading the definitions of another release from a jar or a directory.

mod kafka44;

use std::{
    fs,
    io::Write,
    path::{Path, PathBuf},
};

use serde_json::json;
use zip::{ZipWriter, write::SimpleFileOptions};

use crate::support::{
    export::capture,
    payload::hex,
    planted_secrets::{DOCUMENT_FORMATS, MARKER, export, leaks},
    program::{Run, kafscope},
    vectors::unhex,
};

/// DeleteGroups in a fictitious release that supports versions 2 and 3.
const DELETE_GROUPS: &str = r#"// Licensed to nobody.
{
  "apiKey": 42,
  "type": "request",
  "listeners": ["broker"],
  "name": "DeleteGroupsRequest",
  // Version 3 says why.
  "validVersions": "2-3",
  "flexibleVersions": "2+",
  "fields": [
    { "name": "GroupsNames", "type": "[]string", "versions": "0+", "entityType": "groupId",
      "about": "Groups that have to go." },
    { "name": "Why", "type": "string", "versions": "3+", "about": "The reason for it." }
  ]
}"#;

const PING: &str = r#"{
  "apiKey": 120, "type": "request", "listeners": ["broker"], "name": "PingRequest",
  "validVersions": "0-1", "flexibleVersions": "0+",
  "fields": [ { "name": "Token", "type": "int32", "versions": "0+", "about": "Comes back." } ]
}"#;

const PONG: &str = r#"{
  "apiKey": 120, "type": "response", "name": "PingResponse",
  "validVersions": "0-1", "flexibleVersions": "0+",
  "fields": [
    { "name": "Token", "type": "int32", "versions": "0+", "about": "What was sent." },
    { "name": "AtTimestamp", "type": "int64", "versions": "1+", "about": "Time of the broker." }
  ]
}"#;

/// The stub that a release keeps for a removed API.
const REMOVED: &str = r#"{
  "apiKey": 6, "type": "request", "listeners": [], "name": "UpdateMetadataRequest",
  // Removed.
  "validVersions": "none"
}"#;

const FILES: [(&str, &str); 4] = [
    ("UpdateMetadataRequest.json", REMOVED),
    ("DeleteGroupsRequest.json", DELETE_GROUPS),
    ("PingRequest.json", PING),
    ("PingResponse.json", PONG),
];

/// Writes a jar containing `files` to `dir`.
fn jar(dir: &Path, files: &[(&str, &str)]) -> PathBuf {
    let path = dir.join("kafka-clients-9.9.9.jar");
    let mut jar = ZipWriter::new(fs::File::create(&path).unwrap());
    for (name, text) in files {
        jar.start_file(*name, SimpleFileOptions::default()).unwrap();
        jar.write_all(text.as_bytes()).unwrap();
    }
    jar.finish().unwrap();
    path
}

fn clients_jar(dir: &Path) -> PathBuf {
    let named = FILES.map(|(name, text)| (format!("common/message/{name}"), text));
    let mut files = vec![
        ("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\n"),
        ("kafka/kafka-version.properties", "version=9.9.9\n"),
        ("other/Thing.json", "no definition at all"),
    ];
    files.extend(named.iter().map(|(name, text)| (name.as_str(), *text)));
    jar(dir, &files)
}

fn run(schemas: &Path, args: &[&str], input: &str) -> Run {
    let schemas = schemas.to_str().unwrap();
    kafscope(&[args, &["--schemas", schemas]].concat(), input)
}

fn run_ok(schemas: &Path, args: &[&str], input: &str) -> String {
    let run = run(schemas, args, input);
    assert_eq!((run.status, run.stderr.as_str()), (0, ""), "{args:?}");
    run.stdout
}

#[test]
fn a_jar_adds_versions_apis_and_descriptions() {
    let dir = tempfile::tempdir().unwrap();
    let jar = clients_jar(dir.path());
    let tree = run_ok(&jar, &["layout", "DeleteGroups", "--only", "tree"], "");
    assert!(tree.contains("DeleteGroupsRequest"), "{tree}");
    assert!(tree.contains("message v3"), "{tree}");
    assert!(tree.contains("Groups that have to go."), "{tree}");
    assert!(tree.contains("The reason for it."), "{tree}");

    let hex = run_ok(
        &jar,
        &["encode", "Ping", "--version", "1", "--response", "--hex"],
        r#"{"Token": 7, "AtTimestamp": 1790000000000}"#,
    );
    let decoded = run_ok(
        &jar,
        &["decode", "--response", "--api", "Ping", "--version", "1", "--only", "tree"],
        &hex,
    );
    assert!(decoded.contains("Time of the broker."), "{decoded}");
    assert!(decoded.contains("2026-09-21T14:13:20.000Z"), "{decoded}");
    let request = run_ok(&jar, &["encode", "120", "--hex"], r#"{"Token": 7}"#);
    let decoded = run_ok(&jar, &["decode", "--only", "tree"], &request);
    assert!(decoded.contains("= 120 (Ping)"), "{decoded}");

    let apis = run_ok(&jar, &["apis"], "");
    assert!(apis.contains("120  Ping "), "{apis}");
    assert!(apis.contains(" 42  DeleteGroups                           2-3     0-3 "), "{apis}");
}

/// Captures can contain versions that a release has dropped.
#[test]
fn built_in_definitions_remain_as_a_fallback() {
    let dir = tempfile::tempdir().unwrap();
    let jar = clients_jar(dir.path());
    let args = ["layout", "DeleteGroups", "--version", "0", "--only", "tree"];
    assert_eq!(run_ok(&jar, &args, ""), kafscope(&args, "").stdout);
    for args in
        [["layout", "Fetch", "--only", "hex"], ["layout", "UpdateMetadata", "--only", "hex"]]
    {
        assert_eq!(run_ok(&jar, &args, ""), kafscope(&args, "").stdout);
    }
    let args = ["layout", "Produce", "--only", "hex"];
    assert_eq!(run_ok(&jar, &args, ""), kafscope(&args, "").stdout);
}

#[test]
fn finds_definitions_in_common_directory_layouts() {
    let expected = {
        let dir = tempfile::tempdir().unwrap();
        let jar = clients_jar(dir.path());
        run_ok(&jar, &["layout", "Ping"], "")
    };
    let subdirs = ["", "clients/src/main/resources/common/message", "resources/common/metadata"];
    for subdir in subdirs {
        let dir = tempfile::tempdir().unwrap();
        let at = dir.path().join(subdir);
        fs::create_dir_all(&at).unwrap();
        for (name, text) in FILES {
            fs::write(at.join(name), text).unwrap();
        }
        // Unrelated JSON files in a source checkout.
        let tests = dir.path().join("clients/src/test/resources/common/message");
        fs::create_dir_all(&tests).unwrap();
        fs::write(tests.join("SimpleExampleMessage.json"), "{}").unwrap();
        fs::write(dir.path().join("package.json"), "{}").unwrap();
        assert_eq!(run_ok(dir.path(), &["layout", "Ping"], ""), expected, "{subdir}");
    }
    // A distribution: its jars are in libs.
    let dir = tempfile::tempdir().unwrap();
    let libs = dir.path().join("libs");
    fs::create_dir_all(&libs).unwrap();
    clients_jar(&libs);
    assert_eq!(run_ok(dir.path(), &["layout", "Ping"], ""), expected);
}

#[test]
fn invalid_schemas_are_rejected_with_their_location() {
    let dir = tempfile::tempdir().unwrap();
    let error_for = |path: &Path| {
        let run = run(path, &["apis"], "");
        assert_eq!((run.status, run.stdout.as_str()), (2, ""));
        assert_eq!(run.stderr.lines().count(), 1, "{}", run.stderr);
        run.stderr
    };
    let assert_contains = |text: String, parts: &[&str]| {
        for part in parts {
            assert!(text.contains(part), "{text}");
        }
    };
    assert_contains(error_for(dir.path()), &["contains no message definitions", "expected"]);
    assert_contains(error_for(&dir.path().join("none")), &["none", "No such file"]);
    let text = dir.path().join("text.jar");
    fs::write(&text, "not a zip file").unwrap();
    assert_contains(error_for(&text), &["text.jar", "neither a directory nor a jar"]);
    let broken =
        jar(dir.path(), &[("common/message/PingRequest.json", &PING.replace("int32", "int31"))]);
    assert_contains(error_for(&broken), &["common/message/PingRequest.json", "Token", "int31"]);
    let twice = jar(
        dir.path(),
        &[("common/message/PingRequest.json", PING), ("common/message/Copy.json", PING)],
    );
    assert_contains(error_for(&twice), &["PingRequest is defined twice", "Copy.json"]);
    let mut truncated = fs::read(&twice).unwrap();
    truncated.truncate(truncated.len() / 2);
    fs::write(&twice, truncated).unwrap();
    assert_contains(error_for(&twice), &["neither a directory nor a jar"]);
}

#[test]
#[ignore = "slow"]
fn redaction_removes_the_strings_of_fields_that_only_loaded_definitions_have() {
    let login = r#"{
      "apiKey": 121, "type": "request", "name": "LoginRequest", "validVersions": "0", "flexibleVersions": "0+",
      "fields": [
        { "name": "Phrase", "type": "string", "versions": "0+" },
        { "name": "Words", "type": "[]string", "versions": "0+" },
        { "name": "Users", "type": "[]User", "versions": "0+",
          "fields": [ { "name": "Name", "type": "string", "versions": "0+" } ] }
      ]
    }"#;
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("LoginRequest.json"), login).unwrap();
    fs::write(dir.path().join("DeleteGroupsRequest.json"), DELETE_GROUPS).unwrap();
    let messages = [
        ("DeleteGroups", json!({"GroupsNames": ["potters"], "Why": MARKER})),
        ("121", json!({"Phrase": MARKER, "Words": [MARKER], "Users": [{"Name": MARKER}]})),
    ];
    let frames = messages.map(|(api, values)| {
        unhex(run_ok(dir.path(), &["encode", api, "--hex"], &values.to_string()).trim())
    });
    let (file, schemas) = (capture(&frames), dir.path().to_str().unwrap());
    assert!(leaks(export(&file, "json", &["--schemas", schemas]).0));
    for format in DOCUMENT_FORMATS.into_iter().chain(["pcap"]) {
        let (copy, _) = export(&file, format, &["--schemas", schemas, "--redact"]);
        assert!(!leaks(&copy), "{format}");
        let has_group = String::from_utf8_lossy(&copy).contains("potters");
        assert!(has_group || matches!(format, "csv" | "parquet"), "{format}");
    }
}

#[test]
#[ignore = "slow"]
fn a_new_field_that_is_named_like_a_credential_is_masked() {
    let login = r#"{
      "apiKey": 121, "type": "request", "listeners": ["broker"], "name": "LoginRequest",
      "validVersions": "0", "flexibleVersions": "0+",
      "fields": [
        { "name": "User", "type": "string", "versions": "0+" },
        { "name": "Password", "type": "string", "versions": "0+" },
        { "name": "RefreshTokens", "type": "[]string", "versions": "0+" },
        { "name": "Credential", "type": "Login", "versions": "0+",
          "fields": [ { "name": "Data", "type": "string", "versions": "0+" } ] },
        { "name": "Keys", "type": "[]Key", "versions": "0+",
          "fields": [ { "name": "PrivateKey", "type": "bytes", "versions": "0+" } ] }
      ]
    }"#;
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("LoginRequest.json"), login).unwrap();
    let values = json!({
        "User": "potter", "Password": MARKER, "RefreshTokens": [MARKER], "Credential": {"Data": MARKER},
        "Keys": [{"PrivateKey": hex(MARKER.as_bytes())}],
    });
    let frame = run_ok(dir.path(), &["encode", "121", "--hex"], &values.to_string());
    let decoded = run_ok(dir.path(), &["decode", "--json"], &frame);
    assert!(decoded.contains("potter") && !leaks(&decoded), "{decoded}");
    assert!(leaks(run_ok(dir.path(), &["decode", "--json", "--show-secrets"], &frame)));
    let (file, schemas) = (capture(&[unhex(frame.trim())]), dir.path().to_str().unwrap());
    for format in DOCUMENT_FORMATS.into_iter().chain(["pcap"]) {
        assert!(!leaks(export(&file, format, &["--schemas", schemas]).0), "{format}");
    }
    let args = ["list", "-", "--columns", "request.body", "--wide", "--schemas", schemas];
    let listed = kafscope(&args, &file).stdout;
    assert!(listed.contains("potter") && !leaks(&listed), "{listed}");
}
