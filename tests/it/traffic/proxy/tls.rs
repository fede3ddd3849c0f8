//! TLS between the proxy and the brokers.

use std::io::{Read, Write};
use std::{net::TcpStream, sync::Arc, thread};

use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig, ServerConnection, StreamOwned};

use super::harness::{Broker, Proxy, connect, discover, pass};

/// Accepts a connection with the certificate in `name`. `None` if the handshake fails.
fn accept(
    broker: &Broker,
    name: &str,
    is_mutual: bool,
) -> Option<StreamOwned<ServerConnection, TcpStream>> {
    let path = |name| format!("{}/tests/data/proxy/{name}", env!("CARGO_MANIFEST_DIR"));
    let certificate = |name| CertificateDer::from_pem_file(path(name)).unwrap();
    #[allow(deprecated, reason = "ring lacks only post-quantum key exchange")]
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let mut roots = RootCertStore::empty();
    roots.add(certificate("ca.pem")).unwrap();
    let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), Arc::clone(&provider));
    let verifier = match is_mutual {
        true => verifier.build().unwrap(),
        false => WebPkiClientVerifier::no_client_auth(),
    };
    let builder =
        ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let builder = builder.unwrap().with_client_cert_verifier(verifier);
    let key = PrivateKeyDer::from_pem_file(path(name)).unwrap();
    let config = builder
        .with_single_cert(vec![certificate(name)], key)
        .unwrap();
    let (mut tls, mut socket) = (
        ServerConnection::new(config.into()).unwrap(),
        broker.accept(),
    );
    tls.complete_io(&mut socket).ok()?;
    Some(StreamOwned::new(tls, socket))
}

#[test]
fn each_broker_is_reached_by_its_name_with_the_client_certificate() {
    for certificate in ["client.pem", "client.p12"] {
        let (bootstrap, leader) = (Broker::new(), Broker::new());
        let port = bootstrap.port();
        let mut proxy = Proxy::start(&format!(
            "stats --proxy localhost:{port} --tls-ca CERTS/ca.pem --tls-cert CERTS/{certificate}"
        ));
        let mut client = connect(proxy.port);
        let mut server = accept(&bootstrap, "broker.pem", true).unwrap();
        let mut client = connect(discover(&mut client, &mut server, leader.port()));
        let mut server = accept(&leader, "broker.pem", true).unwrap();
        assert_eq!(server.conn.server_name(), Some("localhost"));

        // More than the buffers hold, in both directions at once.
        let bytes = Vec::from_iter((0..=255).rev().cycle().take(4 << 20));
        let mut writer = client.try_clone().unwrap();
        thread::scope(|scope| {
            scope.spawn(|| writer.write_all(&bytes).unwrap());
            scope.spawn(|| {
                let mut buffer = [0; 1 << 16];
                for _ in 0..bytes.len() / buffer.len() {
                    server.read_exact(&mut buffer).unwrap();
                    server
                        .write_all(&buffer)
                        .and_then(|()| server.flush())
                        .unwrap();
                }
            });
            let mut echoed = vec![0; bytes.len()];
            client.read_exact(&mut echoed).unwrap();
            assert!(echoed == bytes);
        });
        pass(&mut client, &mut server, b"last");
        drop((client, writer));
        // Only a close_notify alert ends the stream without an error.
        assert_eq!(server.read(&mut [0]).unwrap(), 0);
        assert!(proxy.stop().stdout.contains("Metadata"));
    }
}

#[test]
fn a_failed_handshake_names_the_broker_and_the_cause() {
    for (host, options, certificate, expected) in [
        (
            "localhost",
            "--tls-ca CERTS/client.pem",
            "broker.pem",
            "unknown issuer",
        ),
        (
            "localhost",
            "--tls-ca CERTS/ca.pem",
            "expired.pem",
            "has expired",
        ),
        (
            "127.0.0.1",
            "--tls-ca CERTS/ca.pem",
            "broker.pem",
            "wrong name",
        ),
        (
            "localhost",
            "--tls-ca CERTS/ca.pem",
            "broker.pem",
            "certificate required",
        ),
        (
            "localhost",
            "--tls-ca CERTS/ca.pem --tls-cert CERTS/expired.pem",
            "broker.pem",
            "rejects the client certificate",
        ),
    ] {
        let broker = Broker::new();
        let address = format!("{host}:{}", broker.port());
        let mut proxy = Proxy::start(&format!("check --proxy {address} {options}"));
        let _client = connect(proxy.port);
        assert!(accept(&broker, certificate, true).is_none());
        assert!(proxy.wait_for(expected).contains(&address));
    }
}

#[test]
fn unusable_certificate_files_are_explained() {
    for (options, password, expected) in [
        (
            "--tls-cert CERTS/client.p12",
            "wrong",
            "set KAFSCOPE_TLS_PASSWORD",
        ),
        ("--tls-cert CERTS/ca.pem", "", "has no private key"),
        (
            "--tls-cert CERTS/ca.pem --tls-key CERTS/client.pem",
            "",
            "has no certificate for the key",
        ),
        ("--tls-cert CERTS/README.md", "", "as PEM or PKCS#12"),
    ] {
        let mut command =
            Proxy::command(&format!("list --proxy b:1 --tls-ca CERTS/ca.pem {options}"));
        let output = command
            .env("KAFSCOPE_TLS_PASSWORD", password)
            .output()
            .unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert!(
            output.status.code() == Some(2) && stderr.contains(expected),
            "{stderr}"
        );
    }
}
