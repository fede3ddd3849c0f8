"""Tests `kafscope --interface` with the real dumpcap and tcpdump against a broker on loopback."""

import json
import logging
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass
from pathlib import Path

import standalone
from cluster import Cluster, Listener
from kafscope import Json, Kafscope
from process import Service, SetupError, run, service
from release import Release
from report import Difference, report

log = logging.getLogger(__name__)

RELEASE = Release("4.4.0")
PROGRAMS = ("dumpcap", "tcpdump")
TOPIC = "live"
VALUES = [f"value-{n}" for n in range(100)]
# The first request may fail while the topic is being created.
RECORDS = ("records", "--json", '--filter=outcome == "acknowledged"')
TIMEOUT_S = 30


@dataclass(frozen=True)
class Capturer:
    """Runs kafscope on one port of the loopback interface, with one capture program on PATH."""

    kafscope: Kafscope
    program: str
    directory: Path
    port: int

    def start(self, name: str, *arguments: str | Path) -> AbstractContextManager[Service]:
        """Runs a command in the background."""
        command = [self.kafscope.binary, *arguments, "-i", "lo", "--port", str(self.port)]
        output = self.directory / f"{name}.log"
        return service(command, output, signal.SIGKILL, {"PATH": str(self.directory)})


def test(kafscope: Kafscope) -> bool:
    """Captures a producer with each program, and ends kafscope in different ways."""
    log.info("starting Kafka %s", RELEASE.version)
    RELEASE.install()
    cluster = Cluster(RELEASE, size=1, overrides={"auto.create.topics.enable": "true"})
    [port] = cluster.ports(Listener.CLIENT)
    producer = RELEASE.java("LineProducer", cluster.address(Listener.CLIENT), TOPIC)
    passed = True
    with tempfile.TemporaryDirectory() as root, cluster.running():
        for program in PROGRAMS:
            capturer = Capturer(kafscope, program, _path_with(program, Path(root)), port)
            traffic = _capture(capturer, lambda: run(producer, stdin="\n".join(VALUES)))
            passed &= report(f"{program}: list, records and --write", traffic)
            passed &= report(f"{program}: ends when kafscope is killed", _kill(capturer))
    return passed


def _path_with(program: str, root: Path) -> Path:
    installed = shutil.which(program)
    if installed is None:
        raise SetupError(f"{program} is not installed")
    directory = root / program
    directory.mkdir()
    (directory / program).symlink_to(installed)
    return directory


def _capture(capturer: Capturer, produce: Callable[[], object]) -> Iterator[Difference]:
    kept = capturer.directory / "kept.pcap"
    with (
        capturer.start("list", "list", "--json", "-w", kept) as listing,
        capturer.start("records", *RECORDS, f"--limit={len(VALUES)}") as records,
    ):
        for started in (listing, records):
            started.wait_for(f"capturing on lo with {capturer.program}", TIMEOUT_S)
        children = _children(listing) + _children(records)
        produce()
        # Both need the last packets to arrive without further traffic.
        records.process.wait(TIMEOUT_S)
        listing.wait_for('"api":"Produce"', TIMEOUT_S)
        listing.process.send_signal(signal.SIGINT)
        for ended in (listing, records):
            status, text = ended.process.wait(TIMEOUT_S), ended.log.read_text()
            if status != 0 or "kafscope: 0 packets dropped" not in text:
                yield Difference(ended.log.name, f"status {status}, ending in {text[-200:]!r}")
        yield from _survivors(children)
    for source, rows in {
        "records": _rows(records),
        "--write": capturer.kafscope.lines(*RECORDS, kept),
    }.items():
        if (values := [row["value"] for row in rows]) != VALUES:
            yield Difference(source, f"expected {len(VALUES)} values, found {values}")
    listed = {row["n"] for row in _rows(listing)}
    if listed != {row["n"] for row in capturer.kafscope.lines("list", kept, "--json")}:
        yield Difference("list", "the file has other exchanges than were listed")


def _kill(capturer: Capturer) -> Iterator[Difference]:
    """The port is idle, so SIGPIPE cannot end the program."""
    with capturer.start("killed", "list") as killed:
        killed.wait_for("capturing on lo", TIMEOUT_S)
        children = _children(killed)
        killed.process.kill()
        yield from _survivors(children)


def _rows(ended: Service) -> list[Json]:
    lines = ended.log.read_text().splitlines()
    return [json.loads(line) for line in lines if line.startswith("{")]


def _children(parent: Service) -> list[Path]:
    """The directories in /proc of the capture program and its watchdog."""
    pid = str(parent.process.pid)
    children = [path for path in Path("/proc").glob("[0-9]*") if _stat(path)[1:2] == [pid]]
    if not children:
        raise SetupError("kafscope has no child process")
    return children


def _survivors(processes: list[Path]) -> Iterator[Difference]:
    deadline = time.monotonic() + TIMEOUT_S
    for process in processes:
        while _stat(process)[:1] not in ([], ["Z"]):
            if time.monotonic() > deadline:
                yield Difference("child process", f"{process.name} outlived kafscope")
                break
            time.sleep(0.05)


def _stat(process: Path) -> list[str]:
    """The state of a process, its parent and further fields; empty if it is gone."""
    with suppress(OSError):
        return (process / "stat").read_text().rpartition(")")[2].split()
    return []


if __name__ == "__main__":
    sys.exit(standalone.main(__doc__, test))
