"""Compares the API keys and error codes that kafscope knows with a release's."""

import json
from collections.abc import Iterator

from kafscope import Json, Kafscope
from paths import INPUTS
from process import run
from release import Release
from renames import canonical
from report import Difference


def compare(release: Release, kafscope: Kafscope) -> Iterator[Difference]:
    """Yields each API and error that kafscope lacks or describes differently."""
    kafka = json.loads(run(release.java("Constants")))
    apis = kafscope.lines("apis", "--json")
    errors = [line for error in kafka["errors"] for line in kafscope.error(error["code"])]
    yield from _compare_table(INPUTS["apis"], "api_key", kafka["apis"], apis)
    yield from _compare_table(INPUTS["errors"], "code", kafka["errors"], errors)


def _compare_table(
    file: str, key: str, theirs: list[Json], ours: list[Json]
) -> Iterator[Difference]:
    known = {row[key]: row for row in ours}
    for row in theirs:
        subject = f"{file}, {key} {row[key]}"
        if (our_row := known.get(row[key])) is None:
            yield Difference(subject, f"add {json.dumps(row)}")
            continue
        for member, value in row.items():
            if canonical(str(value)) != canonical(str(our_row[member])):
                yield Difference(f"{subject} {member}", f"change {our_row[member]} to {value}")
