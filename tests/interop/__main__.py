"""Tests kafscope against an Apache Kafka cluster on loopback.

Exits with 0 if kafscope agrees with Kafka, 1 if it differs, and 2 if the test could not run.
"""

import argparse
import logging
import re
import subprocess
import sys
from itertools import chain
from pathlib import Path

import constants
import definitions
import reference
import scenarios
import traffic
from kafscope import Kafscope
from process import SetupError, exit_on_signals
from release import Release
from report import report

log = logging.getLogger(__name__)


def main() -> int:
    """Records unless told to replay, compares, and returns the exit status."""
    arguments = _parse_arguments()
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    exit_on_signals()
    release = Release(arguments.version)
    directory = arguments.replay or release.directory / "recordings"
    try:
        log.info("preparing kafscope and Kafka %s", release.version)
        release.install()
        binary = arguments.kafscope
        kafscope = Kafscope(binary.resolve(strict=True)) if binary else Kafscope.build()
        if not arguments.replay:
            scenarios.record_healthy(release, directory)
        return 0 if _compare(release, kafscope, directory) else 1
    except (SetupError, OSError, subprocess.TimeoutExpired) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 tests/interop", description=__doc__)
    parser.add_argument("version", help="Kafka version, 3.9 or later, such as 4.4.0")
    parser.add_argument(
        "--kafscope", type=Path, metavar="BINARY", help="binary to test [default: build one]"
    )
    parser.add_argument(
        "--replay", type=Path, metavar="DIR", help="compare DIR/*.pcap.gz and start no cluster"
    )
    arguments = parser.parse_args()
    if not re.fullmatch(r"\d+\.\d+\.\d+[\w-]*", arguments.version):
        parser.error(f"expected a version such as 4.4.0, found {arguments.version!r}")
    return arguments


def _compare(release: Release, kafscope: Kafscope, directory: Path) -> bool:
    recordings = sorted(directory.glob("*.pcap.gz"))
    if not recordings:
        raise SetupError(f"no *.pcap.gz in {directory}")
    defined = definitions.load(release)
    passed = report(f"{len(defined)} definitions", definitions.compare(defined))
    passed &= report("API keys and error codes", constants.compare(release, kafscope))
    for recording in recordings:
        expected = reference.decode(release, recording)
        apis = len({message["api_key"] for message in expected})
        internal = sum(len(message.get("internal", {})) for message in expected)
        differences = traffic.compare_messages(expected, kafscope.messages(recording))
        passed &= report(
            f"{recording}: {len(expected)} messages, {apis} APIs, "
            f"{internal} internal keys and values",
            chain(differences, traffic.warnings(kafscope, recording)),
        )
    return passed


if __name__ == "__main__":
    sys.exit(main())
