"""Child processes that have a time limit and do not outlive the driver."""

import os
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Container, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO

Command = Sequence[str | Path]

STOP_TIMEOUT_S = 10
LOG_TAIL_CHARS = 4000


class SetupError(Exception):
    """The test could not run, as opposed to having found a difference."""


def run(
    command: Command,
    *,
    stdin: str = "",
    cwd: Path | None = None,
    statuses: Container[int] = (0,),
    timeout_s: float = 600,
) -> str:
    """Runs a command to its end and returns its standard output."""
    done = subprocess.run(
        command,
        input=stdin,
        cwd=cwd,
        capture_output=True,
        encoding="utf-8",
        timeout=timeout_s,
        check=False,
    )
    if done.returncode not in statuses:
        tail = (done.stdout + done.stderr)[-LOG_TAIL_CHARS:]
        raise SetupError(f"{shlex.join(map(str, command))} exited with {done.returncode}:\n{tail}")
    return done.stdout


@dataclass(frozen=True)
class Service:
    """A background process and the file that receives its output."""

    process: subprocess.Popen[bytes]
    log: Path

    def wait_for(self, text: str, timeout_s: float = 300) -> None:
        """Blocks until the process has logged `text`."""
        deadline = time.monotonic() + timeout_s
        while True:
            # Polled first, because the text may be the last output of the process.
            has_exited = self.process.poll() is not None
            if text in self.log.read_text():
                return
            if has_exited or time.monotonic() > deadline:
                tail = self.log.read_text()[-LOG_TAIL_CHARS:]
                raise SetupError(f"{self.log}: expected {text!r}, but the log ends with:\n{tail}")
            time.sleep(0.1)


@contextmanager
def service(
    command: Command,
    log: Path,
    stop: signal.Signals,
    env: Mapping[str, str] | None = None,
    stdout: BinaryIO | None = None,
) -> Iterator[Service]:
    """Runs a command in the background. Sends it `stop` when the block ends, then kills its group.

    `env` is added to the environment. Standard output goes to the log unless `stdout` is given.
    """
    with log.open("wb") as output:
        process = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=stdout or output,
            stderr=output,
            env={**os.environ, **(env or {})},
            process_group=0,
        )
    try:
        yield Service(process, log)
    finally:
        process.send_signal(stop)
        with suppress(subprocess.TimeoutExpired):
            process.wait(STOP_TIMEOUT_S)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


@contextmanager
def coprocess(command: Command, log: Path) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a command with unbuffered pipes for its input and output, and kills it afterwards."""
    with (
        log.open("wb") as errors,
        subprocess.Popen(
            command, bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors
        ) as process,
    ):
        try:
            yield process
        finally:
            process.kill()


def exit_on_signals() -> None:
    """Turns termination signals into an exception, which unwinds the blocks that stop services."""
    for stop in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda number, _frame: sys.exit(128 + number))
