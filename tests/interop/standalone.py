"""The command line of the tests that take no Kafka version."""

import argparse
import logging
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from kafscope import Kafscope
from process import SetupError, exit_on_signals


def main(description: str, test: Callable[[Kafscope], bool]) -> int:
    """Runs a test. Returns 0 if it passed, 1 if it found differences and 2 if it could not run."""
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument(
        "--kafscope", type=Path, metavar="BINARY", help="binary to test [default: build one]"
    )
    binary = parser.parse_args().kafscope
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    exit_on_signals()
    try:
        kafscope = Kafscope(binary.resolve(strict=True)) if binary else Kafscope.build()
        return 0 if test(kafscope) else 1
    except (SetupError, OSError, subprocess.TimeoutExpired) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
