"""Runs workloads against a cluster and records one capture for each."""

import logging
from contextlib import ExitStack
from pathlib import Path

import clients
from capture import capture
from cluster import Cluster, Listener
from process import run
from release import Release

log = logging.getLogger(__name__)


def record_healthy(release: Release, directory: Path) -> None:
    """Records traffic that must raise no warning. Every connection is captured from its SYN."""
    workloads = {
        "go": clients.franz_go(),
        "librdkafka": [*clients.librdkafka(), str(release.major)],
        "sample": release.java("Sample"),
    }
    cluster = Cluster(release)
    addresses = [cluster.address(Listener.CLIENT), cluster.address(Listener.SASL)]
    client_ports = cluster.ports(Listener.CLIENT, Listener.SASL)
    with ExitStack() as stack:
        with capture(cluster.ports(*Listener), directory / "java.pcap.gz"):
            log.info("starting the cluster")
            stack.enter_context(cluster.running())
            log.info("recording java")
            run(release.java("Workload", *addresses))
        for name, command in workloads.items():
            log.info("recording %s", name)
            with capture(client_ports, directory / f"{name}.pcap.gz"):
                run([*command, *addresses])
