"""Builds the Go and librdkafka workloads."""

import sys

from paths import SOURCES, WORK
from process import Command, run


def franz_go() -> Command:
    """Builds the franz-go workload and returns its command."""
    binary = WORK / "franz-go"
    run(["go", "build", "-buildvcs=false", "-o", binary, "."], cwd=SOURCES / "go")
    return [binary]


def librdkafka() -> Command:
    """Installs confluent-kafka in a virtual environment and returns the workload's command."""
    environment = WORK / "venv"
    pip = environment / "bin" / "pip"
    if not pip.exists():
        run([sys.executable, "-m", "venv", environment])
    run([pip, "install", "-r", SOURCES / "python" / "requirements.txt"])
    return [environment / "bin" / "python", SOURCES / "python" / "workload.py"]
