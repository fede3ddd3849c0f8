"""Records seeded rounds of healthy and faulty traffic, and judges kafscope by their ledgers.

Exits with 0 if every round agrees, 1 if not, and 2 if the test could not run.
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from kafscope import Kafscope
from process import SetupError, exit_on_signals
from random_rounds.faulty import judge as faulty
from random_rounds.healthy import judge as healthy
from random_rounds.launcher import record
from random_rounds.storage import KINDS, Kind, Round
from release import Release

JUDGES = {"healthy": healthy.judge, "faulty": faulty.judge}
HOME_VARIABLES = ("HOME", "XDG_CONFIG_HOME", "XDG_STATE_HOME", "XDG_CACHE_HOME", "XDG_DATA_HOME")


def main() -> int:
    """Records unless told to replay, judges, and returns the exit status."""
    arguments = _parse_arguments()
    seeds = {kind: chosen for kind in KINDS if (chosen := getattr(arguments, kind.name))}
    exit_on_signals()
    try:
        binary = arguments.kafscope
        kafscope = Kafscope(binary.resolve(strict=True)) if binary else Kafscope.build()
        directory = arguments.replay or record(Release(arguments.version), seeds)
        return _judge(kafscope, _find(directory, seeds))
    except (SetupError, OSError, subprocess.SubprocessError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", help="Kafka version, such as 4.4.0")
    for kind in KINDS:
        parser.add_argument(
            f"--{kind.name}",
            type=_parse_seeds,
            metavar="SEEDS",
            help=f"seeds of the {kind.name} rounds, such as 7, 0-19 or 2,4,10-12",
        )
    parser.add_argument(
        "--kafscope", type=Path, metavar="BINARY", help="binary to test [default: build one]"
    )
    parser.add_argument(
        "--replay", type=Path, metavar="DIR", help="judge the rounds in DIR, or those of the seeds"
    )
    arguments = parser.parse_args()
    if not re.fullmatch(r"\d+\.\d+\.\d+", arguments.version):
        parser.error(f"expected a version such as 4.4.0, found {arguments.version!r}")
    if not (arguments.replay or any(getattr(arguments, kind.name) for kind in KINDS)):
        parser.error("give --healthy, --faulty, --double, --maintenance or --replay")
    return arguments


def _parse_seeds(text: str) -> list[int]:
    seeds: set[int] = set()
    for part in text.split(","):
        bounds = re.fullmatch(r"(\d+)(?:-(\d+))?", part)
        if not bounds or not (span := range(int(bounds[1]), int(bounds[2] or bounds[1]) + 1)):
            raise argparse.ArgumentTypeError(f"expected a seed or a rising range, found {part!r}")
        seeds.update(span)
    return sorted(seeds)


def _find(directory: Path, seeds: dict[Kind, list[int]]) -> dict[Kind, list[Round]]:
    """The rounds of the seeds, or all rounds if no seeds were given."""
    found = {}
    for kind in seeds or KINDS:
        rounds = [each for each in kind.rounds(directory) if not seeds or each.seed in seeds[kind]]
        if rounds:
            found[kind] = rounds
        elif seeds:
            raise SetupError(f"no {kind.name} rounds of these seeds in {directory}")
    if not found:
        raise SetupError(f"no rounds in {directory}")
    return found


def _judge(kafscope: Kafscope, rounds: dict[Kind, list[Round]]) -> int:
    with tempfile.TemporaryDirectory() as home:
        # The user's settings and caches must not change a verdict.
        os.environ.update(dict.fromkeys(HOME_VARIABLES, home))
        verdicts = {kind: JUDGES[kind.package](kafscope, each) for kind, each in rounds.items()}
    for kind, each in verdicts.items():
        left_out = len(rounds[kind]) - len(each)
        remark = f" ({left_out} left out)" if left_out else ""
        print(f"{kind.name}: {sum(each)} of {len(each)} rounds agree{remark}")
    if not all(all(each) for each in verdicts.values()):
        return 1
    if not all(verdicts.values()):
        raise SetupError("every healthy round was left out")
    return 0


if __name__ == "__main__":
    sys.exit(main())
