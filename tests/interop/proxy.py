"""Tests `kafscope --proxy` with real clients against three brokers with SASL_SSL and mutual TLS."""

import json
import logging
import os
import shutil
import statistics
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import clients
import standalone
from kafscope import Kafscope
from paths import SOURCES
from process import Command, Service, run
from proxying import connections, java_user, ledgers, saved_file
from proxying.brokers import HOSTS, MECHANISMS, TlsBrokers, TlsListener
from proxying.certificates import Authority
from proxying.launcher import NOBODY, TIMEOUT_S, Launcher, Proxy
from proxying.ledgers import Ledger
from release import Release
from report import Difference, report

log = logging.getLogger(__name__)

RELEASE = Release("4.4.0")
# Without the optimising compiler, the brokers' TLS is so slow that any proxy keeps up.
OPTIMISED = Release(RELEASE.version, ("-Xmx400m", "-XX:+UseSerialGC"))
LOGS = RELEASE.directory / "proxy"
IS_ROOT = os.geteuid() == 0
# The proxies' bootstrap broker, whose restart must not cut the clients off.
RESTARTED_NODE = 2
WARM_UP_RUNS = 2
SPEED_RUNS = 5
MIN_THROUGHPUT = 0.7
MAX_ADDED_MS = 1


@dataclass(frozen=True)
class Route:
    """A proxy to one listener, and its clients."""

    listener: TlsListener
    proxy: Proxy
    file: Path
    ledgers: list[Ledger]


def test(kafscope: Kafscope) -> bool:
    """Checks single connections, and then the records of clients while the cluster changes."""
    with _cluster(kafscope, RELEASE) as (brokers, launcher, scratch), ExitStack() as stack:
        passed = report("causes of failed connections", connections.failures(launcher, brokers))
        passed &= report("certificate formats", connections.certificate_formats(launcher, brokers))
        restart = java_user.restart(launcher, brokers, RELEASE, scratch)
        passed &= report("JKS stores, and a restart of the proxy", restart)
        if IS_ROOT:
            passed &= report("other local users", connections.users(launcher, brokers))
        else:
            log.info("skipped: other local users, which needs root")
        routes = [
            stack.enter_context(_route(listener, brokers, launcher, scratch))
            for listener in (TlsListener.SASL_TLS, TlsListener.MUTUAL)
        ]
        passed &= report("clients and proxies end cleanly", _exercise(brokers, routes, scratch))
    for route in routes:
        passed &= _compare(kafscope, route, brokers)
    return passed


def throughput(kafscope: Kafscope) -> bool:
    """Compare the speed of confluent-kafka over its own TLS and through the proxy."""
    program: Command = [clients.confluent_kafka_python(), SOURCES / "python" / "speed.py"]
    samples: dict[tuple[str, str], list[float]] = defaultdict(list)
    with _cluster(kafscope, OPTIMISED) as (brokers, launcher, _):
        broker, ca = brokers.tls_address(TlsListener.MUTUAL), brokers.authority.certificate
        client = brokers.client
        arguments: Command = ["list", "--proxy", broker, "--tls-ca", ca, "--tls-cert", client.pem]
        with launcher.start("throughput", arguments) as proxy:
            paths = {
                "direct": [
                    *(f"bootstrap.servers={broker}", "security.protocol=SSL"),
                    f"ssl.ca.location={ca}",
                    f"ssl.certificate.location={client.certificate}",
                    f"ssl.key.location={client.key}",
                ],
                "proxied": [f"bootstrap.servers={proxy.address}"],
            }
            for number in range(WARM_UP_RUNS + SPEED_RUNS):
                for path, settings in paths.items():
                    figures = json.loads(run([*program, f"{path}-{number}", *settings]))
                    for name, figure in figures.items():
                        samples[name, path].append(figure)
    passed = True
    for name in figures:
        direct, proxied = (statistics.median(samples[name, path][WARM_UP_RUNS:]) for path in paths)
        if name == "latency":
            title = f"{direct:.3f} ms direct, {proxied:.3f} proxied, {proxied - direct:+.3f} ms"
            target, is_met = f"under +{MAX_ADDED_MS} ms", proxied - direct < MAX_ADDED_MS
        else:
            title = f"{direct:.0f} MB/s direct, {proxied:.0f} proxied, {proxied / direct:.0%}"
            target, is_met = f"at least {MIN_THROUGHPUT:.0%}", proxied / direct >= MIN_THROUGHPUT
        passed &= report(f"{name}: {title}", [] if is_met else [Difference("target", target)])
    if "fell behind" in proxy.service.log.read_text():
        print("Recording fell behind, so the proxy did not decode all of this traffic.")
    return passed


@contextmanager
def _cluster(kafscope: Kafscope, release: Release) -> Iterator[tuple[TlsBrokers, Launcher, Path]]:
    """Also yields a directory that an unprivileged proxy can use."""
    log.info("starting Kafka %s; logs are in %s", release.version, LOGS)
    release.install()
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir()
    with tempfile.TemporaryDirectory() as name:
        scratch = Path(name)
        if IS_ROOT:
            os.chown(scratch, NOBODY, NOBODY)
        launcher = Launcher(Path(shutil.copy(kafscope.binary, scratch)), LOGS)
        brokers = TlsBrokers(release, Authority(scratch))
        with brokers.serving():
            yield brokers, launcher, scratch


@contextmanager
def _route(
    listener: TlsListener, brokers: TlsBrokers, launcher: Launcher, scratch: Path
) -> Iterator[Route]:
    name = listener.name.lower()
    file = scratch / f"{name}.pcapng"
    arguments: Command = [
        *("records", "--json", "-w", file, "--tls-ca", brokers.authority.certificate),
        *("--proxy", brokers.tls_address(listener, RESTARTED_NODE)),
    ]
    if listener == TlsListener.MUTUAL:
        arguments = [*arguments, "--tls-cert", brokers.client.pkcs12]
        mechanisms, user = ["none"], None
    else:
        mechanisms, user = list(MECHANISMS), NOBODY if IS_ROOT else None
    runs = [
        Ledger(f"{client}-{mechanism.lower()}", program, mechanism, LOGS)
        for client, program in ledgers.programs(RELEASE).items()
        for mechanism in mechanisms
    ]
    with launcher.start(name, arguments, user) as proxy:
        yield Route(listener, proxy, LOGS / file.name, runs)
    shutil.copy(file, LOGS)


def _exercise(brokers: TlsBrokers, routes: list[Route], scratch: Path) -> Iterator[Difference]:
    topics = [ledger.name for route in routes for ledger in route.ledgers]
    brokers.operate("scram", "interop", "interop-password")
    for topic in topics:
        brokers.operate("create", topic, len(HOSTS))
    brokers.operate("load-coordinators")
    stop_file = scratch / "stop"
    with ExitStack() as stack:
        log.info("starting %d clients", len(topics))
        running: list[tuple[Ledger, Service]] = [
            (ledger, stack.enter_context(ledger.running(route.proxy.address, stop_file)))
            for route in routes
            for ledger in route.ledgers
        ]
        ledgers.await_progress(running)
        log.info("changing leaders")
        for topic in topics:
            brokers.operate("lead", topic, 0, RESTARTED_NODE)
        ledgers.await_progress(running)
        log.info("restarting node %d", RESTARTED_NODE)
        brokers.process(RESTARTED_NODE).terminate()
        brokers.process(RESTARTED_NODE).wait(TIMEOUT_S)
        ledgers.await_progress(running)
        brokers.recover(RESTARTED_NODE)
        ledgers.await_progress(running)
        stop_file.touch()
        for ledger, client in running:
            if status := client.process.wait(TIMEOUT_S):
                yield Difference(ledger.name, f"exit status {status}")
    for route in routes:
        if status := route.proxy.interrupt():
            yield Difference(route.listener.name, f"exit status {status}")
        if "fell behind" in route.proxy.service.log.read_text():
            yield Difference(route.listener.name, "recording fell behind")


def _compare(kafscope: Kafscope, route: Route, brokers: TlsBrokers) -> bool:
    name, passed = route.listener.name, True
    for source, records in {
        "live": [json.loads(line) for line in route.proxy.output.read_text().splitlines()],
        "saved": kafscope.lines("records", "--json", route.file),
    }.items():
        differences = (each for ledger in route.ledgers for each in ledger.compare(records))
        passed &= report(f"{name}: {len(records)} {source} records", differences)
    ports = {brokers.tls_port(route.listener, node) for node in HOSTS}
    passed &= report(f"{name}: saved file", saved_file.inspect(kafscope, route.file, ports))
    if route.listener == TlsListener.SASL_TLS:
        ids = [ledger.name for ledger in route.ledgers]
        missing = saved_file.reauthentication(kafscope, route.file, ids)
        passed &= report(f"{name}: re-authentication", missing)
    return passed


if __name__ == "__main__":
    sys.exit(standalone.main(__doc__, test, {"--throughput": throughput}))
