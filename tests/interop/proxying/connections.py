"""Checks which connections the proxy makes, which it refuses, and the causes that it gives."""

import socket
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from cluster import HOST
from process import Command, SetupError
from proxying.brokers import TlsBrokers, TlsListener
from proxying.launcher import NOBODY, Launcher, Proxy
from report import Difference

OTHER_USER = NOBODY - 1
WARNING_TIMEOUT_S = 10


def failures(launcher: Launcher, brokers: TlsBrokers) -> Iterator[Difference]:
    """Each failed connection must be closed, with a warning and a finding that say why."""
    trust: Command = ["--tls-ca", brokers.authority.certificate]
    with socket.socket() as closed:
        closed.bind((HOST, 0))
        for cause, broker, options in (
            ("refused", f"{HOST}:{closed.getsockname()[1]}", trust),
            ("unknown issuer", brokers.tls_address(TlsListener.SASL_TLS), []),
            ("expired", brokers.tls_address(TlsListener.EXPIRED), trust),
            ("wrong name", f"{HOST}:{brokers.tls_port(TlsListener.SASL_TLS)}", trust),
            ("certificate required", brokers.tls_address(TlsListener.MUTUAL), trust),
        ):
            name = cause.replace(" ", "-")
            with launcher.start(name, ["check", "--proxy", broker, *options]) as proxy:
                if proxy.answers():
                    yield Difference(cause, "the request was answered")
                yield from _warning(proxy, cause, broker)
                status, findings = proxy.interrupt(), proxy.output.read_text()
                if status != 1 or cause not in findings:
                    yield Difference(cause, f"exit status {status} after {findings}")


def certificate_formats(launcher: Launcher, brokers: TlsBrokers) -> Iterator[Difference]:
    """Each way to give the certificates must satisfy a broker that requires one."""
    client, ca = brokers.client, brokers.authority.certificate
    formats: dict[str, tuple[Path, Command]] = {
        "pem-and-key": (ca, [client.certificate, "--tls-key", client.key]),
        "pem-with-key": (ca, [client.pem]),
        "pkcs12": (brokers.authority.java_truststore(), [client.pkcs12]),
    }
    for name, (roots, identity) in formats.items():
        broker = brokers.tls_address(TlsListener.MUTUAL)
        arguments: Command = ["list", "--proxy", broker, "--tls-ca", roots, "--tls-cert", *identity]
        try:
            with launcher.start(name, arguments) as proxy:
                if not proxy.answers():
                    yield Difference(name, proxy.service.log.read_text())
        except SetupError as error:
            yield Difference(name, str(error))


def users(launcher: Launcher, brokers: TlsBrokers) -> Iterator[Difference]:
    """An unprivileged proxy with a client certificate serves other users only on request."""
    arguments: Command = [
        *("list", "--proxy", brokers.tls_address(TlsListener.MUTUAL)),
        *("--tls-ca", brokers.authority.certificate, "--tls-cert", brokers.client.pem),
    ]
    for name, options in {"own-user": [], "any-user": ["--any-user"]}.items():
        with launcher.start(name, [*arguments, *options], NOBODY) as proxy:
            for user, expected in {OTHER_USER: bool(options), NOBODY: True}.items():
                if proxy.answers(user) != expected:
                    yield Difference(name, f"user {user} was {'refused' if expected else 'served'}")
            if not options:
                yield from _warning(proxy, "refused", f"user {OTHER_USER}")


def _warning(proxy: Proxy, cause: str, subject: str) -> Iterator[Difference]:
    """The warning must appear while the proxy runs."""
    with suppress(SetupError):
        proxy.service.wait_for(cause, WARNING_TIMEOUT_S)
    lines = proxy.service.log.read_text().splitlines()
    if not any(cause in line and subject in line for line in lines):
        yield Difference(cause, f"no such warning for {subject} in {lines}")
