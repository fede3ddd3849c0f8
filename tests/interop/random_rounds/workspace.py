"""What both recorders need: their directories, Kafka's programs and child processes.

A recorder is the first process of a PID namespace, so it need not stop what it has started.
"""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from kafscope import Json
from process import Command, SetupError, run
from random_rounds.storage import KINDS, Kind
from release import JVM_OPTIONS, Release
from staging.network import Namespace

CLUSTER_ID = "a2Fmc2NvcGUtcm91bmRzIQ"
# JVMs in different PID namespaces would share the files in /tmp/hsperfdata_root.
ROUND_JVM_OPTIONS = (*JVM_OPTIONS, "-XX:-UsePerfData", "-Duser.timezone=UTC")

Process = subprocess.Popen[bytes]


@dataclass(frozen=True)
class Workspace:
    """The directories of one recorder. Only `scratch` is deleted afterwards."""

    kind: Kind
    release: Release
    recordings: Path
    logs: Path
    scratch: Path

    def java(self, main_class: str, *arguments: str | Path, option: str | None = None) -> Command:
        """The command that runs a Java class, with one more JVM option if given."""
        options = (*ROUND_JVM_OPTIONS, option) if option else ROUND_JVM_OPTIONS
        return replace(self.release, jvm_options=options).java(main_class, *arguments)

    def format_node(self, node: int, settings: Mapping[str, object], *options: str) -> Path:
        """Formats the storage of a Kafka node, and returns its configuration file."""
        own = {"node.id": node, "log.dirs": self.scratch / f"node-{node}", **settings}
        config = self.scratch / f"node-{node}.properties"
        config.write_text("".join(f"{name}={value}\n" for name, value in own.items()))
        tool = "kafka.tools.StorageTool"
        run(self.java(tool, "format", *options, "-t", CLUSTER_ID, "-c", config))
        return config

    def save(self, seed: int, pcap: Path, ledger: Json, summary: str) -> None:
        """Stores a round, and prints a line of progress."""
        self.kind.round(self.recordings, seed).save(pcap, ledger)
        print(f"recorded {self.kind.name} round {seed}: {summary}", flush=True)


def run_recorder(record: Callable[[Workspace, Sequence[int]], None]) -> int:
    """Calls `record` in a new network namespace, and returns the exit status.

    The arguments of the process, KIND VERSION DIRECTORY SCRATCH SEED..., come from `launcher.py`.
    """
    if os.getpid() != 1:
        print("error: a recorder must be started by rounds.py", file=sys.stderr)
        return 2
    name, version, directory, scratch, *seeds = sys.argv[1:]
    kind = next(kind for kind in KINDS if kind.name == name)
    recordings, logs = Path(directory, kind.name), Path(directory, "logs", kind.name)
    try:
        Namespace()
        shutil.rmtree(logs, ignore_errors=True)
        logs.mkdir(parents=True)
        workspace = Workspace(kind, Release(version), recordings, logs, Path(scratch))
        record(workspace, [int(seed) for seed in seeds])
    except (SetupError, OSError, subprocess.SubprocessError) as error:
        print(f"error: {error}\nThe logs are in {logs}", file=sys.stderr)
        return 2
    return 0


def python(module: str) -> Command:
    """The command that runs a module of this package with the recorder's interpreter."""
    return [sys.executable, "-m", f"random_rounds.{module}"]


def spawn(command: Command, log: Path, *, pipes_output: bool = False) -> Process:
    """Starts a process that can be given jobs. Its output is appended to the log unless piped."""
    with log.open("ab") as file:
        output = subprocess.PIPE if pipes_output else file
        return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=file)


def submit(process: Process, job: Json) -> None:
    """Writes a job to the standard input of a process, as one line of JSON."""
    assert process.stdin
    process.stdin.write(json.dumps(job).encode() + b"\n")
    process.stdin.flush()
