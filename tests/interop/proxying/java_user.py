"""Follows a Java user with JKS stores, who gives kafscope the client's file and restarts it."""

import re
import signal
import socket
import time
from collections.abc import Iterator
from pathlib import Path

from cluster import HOST
from process import Service, service
from proxying.brokers import TlsBrokers, TlsListener
from proxying.launcher import TIMEOUT_S, Launcher
from release import Release
from report import Difference

TOPIC = "ticks"
PASSWORDS = {"truststore": "FAKE-trust", "keystore": "FAKE-store", "key": "FAKE-key-pass"}
RECORDS_PER_STEP = 15


def restart(
    launcher: Launcher, brokers: TlsBrokers, release: Release, scratch: Path
) -> Iterator[Difference]:
    """The client must go on after `list` makes way for `check`, and no password may be printed."""
    original, copy = write_properties(brokers, scratch), scratch / "proxied.properties"
    brokers.operate("create", TOPIC, 3)
    with socket.create_server((HOST, 0)) as free:
        port = free.getsockname()[1]
    with launcher.start("jks-list", ["list", "--command-config", original], port=port) as first:
        copy.write_text(original.read_text() + overrides(first.service))
        ticker = release.java("Ticker", copy, TOPIC)
        with service(ticker, launcher.logs / "ticker.log", signal.SIGKILL) as client:
            if not makes_progress(client):
                yield Difference("first proxy", "the client delivered nothing")
            first.interrupt()
            arguments = ["check", "--command-config", str(original)]
            with launcher.start("jks-check", arguments, port=port) as second:
                if not makes_progress(client):
                    yield Difference("second proxy", "the client did not recover")
                if status := second.interrupt():
                    yield Difference(f"exit status {status}", second.output.read_text())
    for proxy in (first, second):
        printed = proxy.service.log.read_text() + proxy.output.read_text()
        for name, password in PASSWORDS.items():
            if password in printed:
                yield Difference(name, "the password was printed")


def write_properties(brokers: TlsBrokers, scratch: Path) -> Path:
    """The configuration with which the client connects directly."""
    authority, file = brokers.authority, scratch / "client.properties"
    keystore = authority.jks_keystore(brokers.client, PASSWORDS["keystore"], PASSWORDS["key"])
    settings = {
        "bootstrap.servers": brokers.tls_address(TlsListener.MUTUAL),
        "security.protocol": "SSL",
        "ssl.truststore.location": authority.java_truststore("JKS", PASSWORDS["truststore"]),
        "ssl.truststore.password": PASSWORDS["truststore"],
        "ssl.keystore.location": keystore,
        "ssl.keystore.password": PASSWORDS["keystore"],
        "ssl.key.password": PASSWORDS["key"],
        # As before Kafka 4.0, the client never returns to its bootstrap address.
        "metadata.recovery.strategy": "none",
    }
    file.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    return file


def overrides(proxy: Service) -> str:
    """The settings that the proxy has printed for the client, as lines of a properties file."""
    pattern = r"(?:bootstrap\.servers|security\.protocol)=[\w.:]*\w"
    return "".join(f"{setting}\n" for setting in re.findall(pattern, proxy.log.read_text()))


def makes_progress(client: Service) -> bool:
    """Whether some more records are acknowledged in time."""
    deadline = time.monotonic() + TIMEOUT_S
    target = client.log.read_text().count("acknowledged") + RECORDS_PER_STEP
    while client.log.read_text().count("acknowledged") < target:
        if time.monotonic() > deadline:
            return False
        time.sleep(0.2)
    return True
