"""The command line of the tests that take no Kafka version."""

import argparse
import logging
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path

from kafscope import Kafscope
from process import SetupError, exit_on_signals

Test = Callable[[Kafscope], bool]


def main(description: str, test: Test, alternatives: Mapping[str, Test] | None = None) -> int:
    """Runs a test. Returns 0 if it passed, 1 if it found differences and 2 if it could not run.

    `alternatives` maps options to tests that run instead.
    """
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument(
        "--kafscope", type=Path, metavar="BINARY", help="binary to test [default: build one]"
    )
    for option, other in (alternatives or {}).items():
        parser.add_argument(
            option, action="store_const", dest="test", const=other, help=other.__doc__
        )
    arguments = parser.parse_args(namespace=argparse.Namespace(test=test))
    binary = arguments.kafscope
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    exit_on_signals()
    try:
        kafscope = Kafscope(binary.resolve(strict=True)) if binary else Kafscope.build()
        return 0 if arguments.test(kafscope) else 1
    except (SetupError, OSError, subprocess.TimeoutExpired) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
