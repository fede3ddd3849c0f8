"""Builds the clients, and runs one recorder for each kind of round."""

import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from clients import virtual_environment
from paths import SOURCES
from process import Command, SetupError, run
from random_rounds.storage import HEALTHY, Kind
from release import Release

PACKAGE = SOURCES / "random_rounds"
PROGRAMS = ("cc", "ip", "javac", "nft", "nsenter", "setpriv", "tcpdump", "unshare", "zstd")
# A recorder is the first process of a PID namespace, so everything that it started ends with it.
# It is killed when `unshare` ends, and `unshare` is killed when this process ends.
CONFINED = ("setpriv", "--pdeathsig=KILL", "unshare", "--pid", "--kill-child", "--mount-proc")


def record(release: Release, seeds: Mapping[Kind, Sequence[int]]) -> Path:
    """Records the rounds, and returns the directory that has a subdirectory for each kind."""
    if sys.platform != "linux" or os.geteuid() != 0:
        raise SetupError("recording rounds needs Linux and root")
    if missing := [program for program in PROGRAMS if not shutil.which(program)]:
        raise SetupError(f"recording rounds needs {', '.join(missing)}")
    release.install()
    release.compile(PACKAGE / "java")
    python = virtual_environment("rounds-venv", PACKAGE / "requirements.txt") / "python"
    directory = release.directory / "rounds"
    with ExitStack() as stack:
        recorders = {}
        for kind, chosen in seeds.items():
            scratch = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=release.directory)))
            if kind != HEALTHY:
                _build_native_library(scratch)
            module = f"random_rounds.{kind.package}.recorder"
            arguments: Command = [kind.name, release.version, directory, scratch, *map(str, chosen)]
            recorders[kind] = stack.enter_context(_confined([python, "-m", module, *arguments]))
            if kind != HEALTHY:
                # Two cores suffice for only one cluster of three brokers.
                recorders[kind].wait()
        _wait(recorders)
    return directory


def _build_native_library(directory: Path) -> None:
    headers = Path(shutil.which("javac") or "javac").resolve().parents[1] / "include"
    options = ["-shared", "-fPIC", f"-I{headers}", f"-I{headers / 'linux'}"]
    run(["cc", *options, PACKAGE / "java" / "enter.c", "-o", directory / "libenter.so"])


@contextmanager
def _confined(command: Command) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(
        [*CONFINED, *command], stdin=subprocess.DEVNULL, cwd=SOURCES, process_group=0
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def _wait(recorders: Mapping[Kind, subprocess.Popen[bytes]]) -> None:
    """Lets every recorder finish, so that the failure of one does not cost the other's rounds."""
    statuses = {kind: recorder.wait() for kind, recorder in recorders.items()}
    for kind, status in statuses.items():
        if status:
            raise SetupError(f"the {kind.name} recorder exited with {status}")
