//! `--command-config`: the client's own configuration, and the stores that it names.

use std::{fs, process::Command};

use rustls::version::{TLS12, TLS13};
use tempfile::NamedTempFile;

use super::harness::{Broker, Proxy, connect, pass};
use super::tls::{ClientAuth, accept, accept_with};
use crate::support::{pty::Terminal, random::Random};

const CERTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/proxy");

const JKS: &str = r"! Separators, escapes and continuation lines, with a comment that does not continue \
security.protocol : SASL_SSL
ssl.truststore.location CERTS/truststore.jks
ssl.truststore.password=trust-\
    secret
ssl.keystore.location=CERTS/keystore.jks
ssl.keystore.password=st\u00f6re\\\u20ac-secret
ssl.key.password=key-secret
sasl.jaas.config=PlainLoginModule required username='app' password='sasl-secret';
";

const PKCS12: &str = "security.protocol=SSL
ssl.truststore.location=CERTS/truststore.p12
ssl.truststore.password=trust-secret
ssl.keystore.location=CERTS/keystore.p12
ssl.keystore.password=store-secret
ssl.key.password=key-secret
";

fn fixture(name: &str) -> String {
    fs::read_to_string(format!("{CERTS}/{name}")).unwrap()
}

fn file(bytes: &[u8]) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    fs::write(&file, bytes).unwrap();
    file
}

/// Java's configuration is in ISO 8859-1.
fn config(text: &str) -> NamedTempFile {
    let text = text.replace("CERTS", CERTS);
    file(&Vec::from_iter(text.chars().map(|character| u8::try_from(character).unwrap())))
}

fn bouncy_castle() -> String {
    let text = PKCS12.replace("truststore.p12", "ber.p12").replace("keystore.p12", "ber.p12");
    text.replace("trust-secret", r"back\\slash").replace("store-secret", r"back\\slash")
}

fn inline_pem() -> String {
    let [ca, chain, key] = ["ca.pem", "client.pem", "client-aes.key"]
        .map(|name| fixture(name).replace('\n', " \\\n  "));
    format!(
        "security.protocol=SSL\nssl.keystore.type=PEM\nssl.truststore.certificates={ca}\n\
         ssl.keystore.certificate.chain={chain}\nssl.keystore.key={key}\nssl.key.password=key-secret\n"
    )
}

fn librdkafka(key: &str) -> String {
    format!(
        "security.protocol=sasl_ssl\nssl.ca.pem={}\nssl.certificate.location=CERTS/client.pem\n\
         ssl.key.location=CERTS/{key}\nssl.key.password=key-secret\nsasl.password=sasl-secret\\\n",
        fixture("ca.pem")
    )
}

/// The status and all output of a proxy that ends at once. Without traffic, its status is 1.
fn run(config: &NamedTempFile, flags: &str) -> (i32, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
    command.args(["list", "--duration=0.001", "--command-config"]).arg(config.path());
    command.args(flags.split(' ').map(|flag| flag.replace("CERTS", CERTS)));
    command.env("XDG_STATE_HOME", env!("CARGO_TARGET_TMPDIR"));
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().expect("an exit status"), text)
}

#[test]
#[ignore = "slow"]
fn the_configuration_alone_gives_mutual_tls() {
    for text in [
        JKS.to_owned(),
        JKS.replace("\\u00f6", "\u{f6}").replace('\n', " \r\n").replace("\\ \r", "\\\r"),
        PKCS12.to_owned(),
        bouncy_castle(),
        inline_pem(),
        librdkafka("client-aes.key") + "ssl.ca.location=CERTS/ca2.pem\n",
        format!(
            "security.protocol=SSL\nssl.ca.location=CERTS/ca-trusted.pem\nssl.ca.pem={}\n\
             ssl.certificate.location=CERTS/expired.pem\nssl.certificate.pem={}\n",
            fixture("ca2.pem"),
            fixture("client.pem")
        ),
        librdkafka("client-des3.key"),
        librdkafka("client-pbe.der"),
    ] {
        let broker = Broker::new();
        let config =
            config(&format!("{text}bootstrap.servers=SSL://localhost\\:{}", broker.port()));
        let proxy = Proxy::start(&format!("check --command-config {}", config.path().display()));
        let mut client = connect(proxy.port);
        let server = accept(&broker, "broker.pem", true);
        pass(&mut client, &mut server.expect(&text), b"bytes");
    }
}

#[test]
fn flags_override_it_and_names_can_be_left_unchecked() {
    let broker = Broker::new();
    let config =
        config(&format!("{PKCS12}bootstrap.servers=b:1\nssl.endpoint.identification.algorithm="));
    let (path, port) = (config.path().display(), broker.port());
    let mut proxy = Proxy::start(&format!(
        "check --command-config {path} --proxy localhost:{port} --tls-ca CERTS/ca2.pem"
    ));
    proxy.wait_for(
        "names are not verified, because of ssl.endpoint.identification.algorithm (line 8",
    );
    let mut client = connect(proxy.port);
    let mut server = accept(&broker, "other-name.pem", true).unwrap();
    pass(&mut client, &mut server, b"bytes");
}

#[test]
fn flags_do_not_override_a_revocation_list() {
    let config = config("bootstrap.servers=localhost:1\nssl.crl.location=x");
    let (status, text) = run(&config, "--listen=0 --tls-ca CERTS/ca.pem");
    assert!(status == 2 && text.contains("names a revocation list"), "{text}");
}

#[test]
fn only_the_versions_that_the_client_allows_are_offered() {
    for (settings, expected) in [
        ("ssl.enabled.protocols=\nssl.protocol=TLS", [true, true]),
        ("ssl.enabled.protocols=TLSv1.3", [false, true]),
        ("ssl.enabled.protocols=TLSv1, TLSv1.1, TLSv1.2", [true, false]),
        ("ssl.protocol=TLSv1.3", [true, true]),
        ("ssl.protocol=TLSv1.2\nssl.enabled.protocols=TLSv1.2,TLSv1.3", [true, false]),
    ] {
        let is_accepted = [&TLS12, &TLS13].map(|version| {
            let broker = Broker::new();
            let config = config(&format!(
                "bootstrap.servers=localhost:{}\nsecurity.protocol=SSL\n\
                 ssl.truststore.location=CERTS/ca.pem\n{settings}",
                broker.port()
            ));
            let path = config.path().display();
            let proxy = Proxy::start(&format!("check --command-config {path}"));
            let _client = connect(proxy.port);
            accept_with(&broker, ("broker.pem", "broker.pem"), version, ClientAuth::None).is_some()
        });
        assert_eq!(is_accepted, expected, "{settings}");
    }
}

#[test]
#[ignore = "slow"]
fn each_setting_is_used_or_explained() {
    for (more, status, expected) in [
        ("", 1, "security.protocol=PLAINTEXT in a copy"),
        ("security.protocol=SASL_SSL", 1, "security.protocol=SASL_PLAINTEXT in a copy"),
        (
            "ssl.truststore.location=CERTS/truststore.jks\nssl.truststore.password=",
            1,
            "give the client",
        ),
        ("security.protocol=PLAINTEXT", 1, "security.protocol is not SSL"),
        ("ssl.crl.location=x", 2, "ssl.crl.location (line 8"),
        ("ssl_crlfile=x", 2, "names a revocation list"),
        ("ssl.crl.location=", 1, "give the client"),
        ("ssl.crl.location=x\nsecurity.protocol=PLAINTEXT", 1, "ssl.crl.location (line 8"),
        ("ssl.enabled.protocols=TLSv1.1,TLSv1", 2, "neither TLSv1.2 nor TLSv1.3"),
        ("ssl.protocol=TLSv1.1", 2, "neither TLSv1.2 nor TLSv1.3"),
        ("ssl.protocol=TLSv1.2\nssl.enabled.protocols=TLSv1.3", 2, "excludes TLSv1.3"),
        ("ssl.enabled.protocols=TLSv1\nsecurity.protocol=PLAINTEXT", 1, "give the client"),
        ("ssl.cipher.suites=x", 1, "its own algorithms"),
        ("ssl.keystore.type=PKCS11", 1, "reads only files"),
        ("ssl.new=1", 1, "its ssl setting is unknown"),
        ("enable.ssl.certificate.verification=false", 1, "the file is for Java"),
        ("ssl.truststore.location=CERTS/ber.p12", 2, "wrong or missing password"),
        ("ssl.truststore.location=CERTS/ca-rejected.pem", 2, "exclude serverAuth"),
        ("security.protocol=TLS", 2, "is not PLAINTEXT"),
        ("bootstrap.servers=", 2, "add --proxy"),
        ("bootstrap.servers=b", 2, "not a list of HOST:PORT"),
        ("ssl.truststore.password=x", 2, "set ssl.truststore.password (line 8"),
        ("ssl.key.password=x", 2, "set ssl.key.password (line 8"),
        ("ssl.ca.location=x", 2, "conflicts with"),
        ("x=\\u12", 2, "line 8 has a malformed"),
        ("config.providers=env\nssl.key.password=${env:KEY}", 2, "config provider"),
    ] {
        let config = config(&format!("bootstrap.servers=localhost:1\n{PKCS12}{more}"));
        let output = run(&config, "--listen=0");
        assert!(output.0 == status && output.1.contains(expected), "{more}: {output:?}");
    }
    let (status, text) = run(&config("metadata.broker.list=localhost"), "--listen=9092");
    assert!(status == 2 && text.contains("already points at the proxy"), "{text}");
}

#[test]
#[ignore = "slow"]
fn any_setting_of_only_one_client_selects_its_syntax() {
    for (more, is_librdkafka) in [
        ("", false),
        ("queue.buffering.max.ms=5", true),
        ("debug = all", true),
        ("max.in.flight=1", true),
        ("max.in.flight.requests.per.connection=1", false),
        ("compression.codec=lz4\nbuffer.memory=1", false),
        ("compression.codec lz4", false),
        ("sasl.username=app\nbuffer.memory=1", true),
    ] {
        let config = config(&format!(
            "bootstrap.servers=localhost:1\nssl.keystore.location=CERTS/ber.p12\n\
             ssl.keystore.password=back\\slash\n{more}"
        ));
        let (status, text) = run(&config, "--listen=0 --tls-ca CERTS/ca.pem");
        assert_eq!(status, if is_librdkafka { 1 } else { 2 }, "{more}: {text}");
    }
}

#[test]
fn only_librdkafka_can_disable_verification() {
    for (text, is_disabled) in [(librdkafka("client-aes.key"), true), (inline_pem(), false)] {
        let config = config(&format!("enable.ssl.certificate.verification=false\n{text}"));
        let (_, output) = run(&config, "--listen=0 --proxy localhost:1");
        assert_eq!(output.contains("names are not verified"), is_disabled, "{output}");
        assert_eq!(output.contains("always verified"), is_disabled, "{output}");
    }
}

#[test]
fn the_tui_shows_the_settings_for_the_copy() {
    let config = config(&format!("{JKS}bootstrap.servers=localhost:1"));
    let path = config.path().to_str().unwrap();
    let terminal = Terminal::start(&["--command-config", path, "--listen", "0"], 160, 24);
    terminal.wait_for("security.protocol=SASL_PLAINTEXT in a copy");
}

#[test]
#[ignore = "slow"]
fn no_damage_to_the_file_reveals_a_secret() {
    let key = fixture("client-aes.key");
    let key_lines = key.lines().filter(|line| line.len() == 64);
    let secrets = Vec::from_iter(key_lines.map(|line| &line[20..36]).chain(["secret"]));
    let mut random = Random(1);
    for text in [JKS.to_owned(), inline_pem(), librdkafka("client-aes.key")] {
        for _ in 0..25 {
            let text = format!("bootstrap.servers=localhost:1\n{text}");
            let mut lines = Vec::from_iter(text.lines().map(str::to_owned));
            for _ in 0..3 {
                let (at, other) = (random.below(lines.len()), random.below(lines.len()));
                match random.below(5) {
                    0 => lines[at].push('\\'),
                    1 => lines[at] = lines[at].replace(['=', '\\'], ""),
                    2 => lines[at].push_str("\\usecret"),
                    3 => lines[at].push_str("sasl.password=secret"),
                    _ => lines.swap(at, other),
                }
            }
            let (status, output) = run(&config(&lines.join("\n")), "--listen=0");
            let is_leaked = secrets.iter().any(|secret| output.contains(secret));
            assert!(matches!(status, 1 | 2) && !is_leaked, "{lines:?}: {output}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn damaged_stores_do_not_crash() {
    let (config, mut random) = (config("bootstrap.servers=localhost:1"), Random(2));
    for name in ["keystore.jks", "truststore.jks", "ca.cer", "ber.p12"] {
        let original = fs::read(format!("{CERTS}/{name}")).unwrap();
        for _ in 0..15 {
            let mut bytes = original.clone();
            let at = random.below(bytes.len() - 4);
            match random.below(2) {
                0 => bytes.truncate(at),
                _ => bytes[at..at + 4].fill(0xff),
            }
            let store = file(&bytes);
            let (status, output) =
                run(&config, &format!("--listen=0 --tls-ca {}", store.path().display()));
            assert!(
                matches!(status, 1 | 2) && !output.contains("panic"),
                "{name} at {at}: {output}"
            );
        }
    }
}
