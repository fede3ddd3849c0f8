"""Builds the Go and librdkafka workloads, and installs Python packages."""

import sys
from pathlib import Path

from paths import SOURCES, WORK
from process import Command, run


def franz_go(package: str = ".") -> Command:
    """Builds a franz-go program, by default the workload, and returns its command."""
    directory = SOURCES / "go" / package
    binary = WORK / f"franz-{directory.name}"
    run(["go", "build", "-buildvcs=false", "-o", binary, "."], cwd=directory)
    return [binary]


def librdkafka() -> Command:
    """Returns the command of the librdkafka workload."""
    return [confluent_kafka_python(), SOURCES / "python" / "workload.py"]


def confluent_kafka_python() -> Path:
    """Installs confluent-kafka in a virtual environment and returns its interpreter."""
    return virtual_environment("venv", SOURCES / "python" / "requirements.txt") / "python"


def virtual_environment(name: str, requirements: Path) -> Path:
    """Installs packages in a virtual environment and returns its directory of programs."""
    programs = WORK / name / "bin"
    if not (programs / "pip").exists():
        run([sys.executable, "-m", "venv", WORK / name])
    run([programs / "pip", "install", "--no-compile", "-r", requirements])
    return programs
