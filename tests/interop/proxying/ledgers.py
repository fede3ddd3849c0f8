"""Runs the ledger programs, and compares what they sent and received with kafscope's records."""

import signal
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import clients
from kafscope import Json
from paths import SOURCES
from process import LOG_TAIL_CHARS, Command, Service, SetupError, service
from release import Release
from report import Difference

TIMEOUT_S = 120
# Includes an aborted transaction, and a committed one after it.
ROUNDS_PER_STEP = 4
# A consumer receives these from the broker, but does not pass them to the application.
WITHHELD = {"aborted", "control", "skipped"}
MEMBERS = ("direction", "partition", "offset", "key", "value")


def programs(release: Release) -> dict[str, Command]:
    """Builds the program of each client library."""
    return {
        "java": release.java("Ledger"),
        "librdkafka": [clients.confluent_kafka_python(), SOURCES / "python" / "ledger.py"],
        "go": clients.franz_go("ledger"),
    }


@dataclass(frozen=True)
class Ledger:
    """One run of a program. Its name is also its topic."""

    name: str
    program: Command
    mechanism: str
    logs: Path

    @property
    def _output(self) -> Path:
        return self.logs / f"{self.name}.out"

    @contextmanager
    def running(self, address: str, stop_file: Path) -> Iterator[Service]:
        """Runs the program in the background."""
        command = [*self.program, address, self.mechanism, self.name, stop_file]
        log = self.logs / f"{self.name}.log"
        with (
            self._output.open("wb") as output,
            service(command, log, signal.SIGKILL, stdout=output) as started,
        ):
            yield started

    def rounds(self) -> int:
        """The number of transactions so far."""
        return self._output.read_text().count("round ")

    def compare(self, records: Iterable[Json]) -> Iterator[Difference]:
        """Compares sets, because clients repeat requests when a leader changes."""
        lines = self._output.read_text().splitlines()
        expected = {line for line in lines if line.startswith(("produced ", "fetched "))}
        found = {
            " ".join(str(record[member]) for member in MEMBERS)
            for record in records
            if record["client_id"] == record["topic"] == self.name and _reached_application(record)
        }
        for subject, entries in {"missing": expected - found, "extra": found - expected}.items():
            for entry in sorted(entries):
                yield Difference(f"{self.name}, {subject}", entry[:60])


def await_progress(running: Iterable[tuple[Ledger, Service]]) -> None:
    """Blocks until every client has played some more rounds."""
    deadline = time.monotonic() + TIMEOUT_S
    targets = [(ledger, client, ledger.rounds() + ROUNDS_PER_STEP) for ledger, client in running]
    for ledger, client, target in targets:
        while ledger.rounds() < target:
            if client.process.poll() is not None or time.monotonic() > deadline:
                tail = client.log.read_text()[-LOG_TAIL_CHARS:]
                raise SetupError(f"{ledger.name} stopped after {ledger.rounds()} rounds:\n{tail}")
            time.sleep(0.2)


def _reached_application(record: Json) -> bool:
    if record["direction"] == "produced":
        return bool(record["outcome"] == "acknowledged")
    return WITHHELD.isdisjoint(record["marks"])
