"""Runs scenarios on one cluster, several at a time, and writes a capture of each."""

import logging
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

import clients
from capture import capture
from process import coprocess
from release import Release
from staging.actors import Actors
from staging.brokers import BROKER_NODE, Brokers
from staging.network import Namespace
from staging.scenario import Phase, Scenario
from staging.stage import Stage

log = logging.getLogger(__name__)


class Recording(NamedTuple):
    """A scenario, the client that plays it and the file to write."""

    scenario: Scenario
    client: str
    path: Path


def record(release: Release, recordings: Sequence[Recording], jobs: int) -> None:
    """Makes the recordings. Afterwards this process can reach nothing but its own loopback."""
    release.install()
    python = clients.confluent_kafka_python()
    network = Namespace()
    endpoints = {each: each.scenario.endpoint(number) for number, each in enumerate(recordings)}

    def play(recording: Recording) -> None:
        log.info("recording %s", recording.path.name)
        endpoint = endpoints[recording]
        logs = release.directory / "clients" / recording.path.name.removesuffix(".pcap.gz")
        logs.mkdir(parents=True, exist_ok=True)
        with capture(endpoint.ports(), recording.path), ExitStack() as stack:
            stage = Stage(recording.client, actors, brokers, network, endpoint, logs, stack)
            recording.scenario.play(stage)
            stage.wait()

    def phase(wanted: Phase) -> list[Recording]:
        return [each for each in recordings if each.scenario.phase == wanted]

    with tempfile.TemporaryDirectory() as scratch:
        brokers = Brokers(release, list(endpoints.values()), Path(scratch))
        log.info("starting the cluster")
        jvm_log = release.directory / "java-clients.log"
        with brokers.serving(), coprocess(release.java("Actor"), jvm_log) as jvm:
            actors = Actors(python, jvm)
            with ThreadPoolExecutor(jobs) as pool:
                list(pool.map(play, phase(Phase.COLD)))
                brokers.operate("load-coordinators")
                list(pool.map(play, phase(Phase.SHARED)))
            for recording in phase(Phase.SUSPENSION):
                play(recording)
            for recording in phase(Phase.OUTAGE):
                brokers.recover(BROKER_NODE)
                play(recording)
