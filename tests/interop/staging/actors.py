"""Starts the client programs: a process for each Python client, a thread for each Java one."""

import signal
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from paths import SOURCES
from process import Service, service

SCRIPTS = {"librdkafka": "actor.py", "minimal": "minimal_client.py"}


@dataclass(frozen=True)
class Actors:
    """An interpreter that has confluent-kafka, and the JVM that runs Actor.java."""

    python: Path
    jvm: subprocess.Popen[bytes]

    @contextmanager
    def start(self, client: str, arguments: Sequence[str], log: Path) -> Iterator[Service]:
        """Starts a client. A Python one is killed when the block ends."""
        if client == "java":
            log.write_text("")
            assert self.jvm.stdin
            self.jvm.stdin.write("\t".join([str(log), *arguments]).encode() + b"\n")
            yield Service(self.jvm, log)
        else:
            command = [self.python, SOURCES / "python" / SCRIPTS[client]]
            with service([*command, *arguments], log, signal.SIGKILL) as started:
                yield started
