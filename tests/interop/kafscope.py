"""Runs the kafscope binary under test."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from paths import REPOSITORY
from process import run

Json = dict[str, Any]


@dataclass(frozen=True)
class Kafscope:
    """A kafscope binary."""

    binary: Path

    @classmethod
    def build(cls) -> Self:
        """Builds the binary from this checkout."""
        command = ["cargo", "build", "--bin=kafscope", "--message-format=json-render-diagnostics"]
        events = map(json.loads, run(command, cwd=REPOSITORY, timeout_s=3600).splitlines())
        return cls(next(Path(event["executable"]) for event in events if event.get("executable")))

    def lines(self, *arguments: str | Path) -> list[Json]:
        """Runs a command that prints JSON lines. Exit status 1 means findings, not failure."""
        output = run([self.binary, *arguments], statuses=(0, 1))
        return [json.loads(line) for line in output.splitlines()]

    def error(self, code: int) -> list[Json]:
        """Looks up an error code. The result is empty if kafscope does not know it."""
        output = run([self.binary, "error", "--json", "--", str(code)], statuses=(0, 1, 2))
        return [json.loads(line) for line in output.splitlines()]

    def messages(self, recording: Path) -> Iterator[Json]:
        """Yields every message, with the number and addresses of its exchange added."""
        exchange: Json = {}
        for line in self.lines("export", recording, "--format=json", "--show-secrets"):
            if line["type"] == "exchange":
                exchange = {member: line[member] for member in ("n", "client", "server")}
            elif line["type"] == "message":
                yield exchange | line
