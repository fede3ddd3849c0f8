"""Compares kafscope's reading of a recording with Kafka's."""

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

from kafscope import Json, Kafscope
from renames import canonical
from report import Difference

IDENTITY = ("client", "server", "kind", "correlation_id")
ABSENT = object()
EXCERPT_CHARS = 80


def compare_messages(expected: Iterable[Json], actual: Iterable[Json]) -> Iterator[Difference]:
    """Yields every message, field and internal record that only one side has or that differs."""
    unmatched = defaultdict(list)
    for message in actual:
        unmatched[_identity(message)].append(message)
    for message in expected:
        if candidates := unmatched[_identity(message)]:
            yield from _compare_message(message, candidates.pop(0))
        else:
            yield Difference(
                f"API {message['api_key']}: kafscope misses a message", _identity(message)
            )
    for identity, messages in unmatched.items():
        for message in messages:
            yield Difference(f"{message['api']}: only kafscope finds this message", identity)


def warnings(kafscope: Kafscope, recording: Path) -> Iterator[Difference]:
    """Yields the warnings and errors of `kafscope check`."""
    for finding in kafscope.lines("check", recording, "--json"):
        if finding.get("severity") in ("warning", "error"):
            yield Difference(
                f"check reports {finding['kind']} ({finding['subject']})",
                f"{finding['message']}; exchanges {finding['exchanges']}",
            )


def _identity(message: Json) -> str:
    return " ".join(str(message[member]) for member in IDENTITY)


def _compare_message(expected: Json, actual: Json) -> Iterator[Difference]:
    name = f"{actual['api']} v{expected['version']} {expected['kind']}"
    pairs = [
        (f"{name} {member}", value, actual.get(member, ABSENT))
        for member, value in expected.items()
        if member != "internal"
    ]
    embedded = {entry["path"]: entry for entry in actual.get("embedded", [])}
    for path, record in expected.get("internal", {}).items():
        if path in embedded:
            pairs.append((f"{record['as']} name", record["as"], embedded[path]["as"]))
            pairs.append((record["as"], record["value"], embedded[path]["value"]))
        else:
            yield Difference(f"{record['as']} is not decoded", f"exchange {actual['n']}, {path}")
    for pair in pairs:
        for subject, detail in _compare_values(*pair):
            yield Difference(subject, f"{detail} in exchange {actual['n']}")


def _compare_values(path: str, expected: object, actual: object) -> Iterator[Difference]:
    if isinstance(expected, dict) and isinstance(actual, dict):
        ours = {canonical(name): value for name, value in actual.items()}
        for name, value in expected.items():
            yield from _compare_values(f"{path}.{name}", value, ours.pop(canonical(name), ABSENT))
        for name, value in ours.items():
            yield from _compare_values(f"{path}.{name}", ABSENT, value)
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for pair in zip(expected, actual, strict=True):
            yield from _compare_values(f"{path}[]", *pair)
    elif expected != actual or isinstance(expected, bool) != isinstance(actual, bool):
        yield Difference(path, f"Kafka reads {_excerpt(expected)}, kafscope {_excerpt(actual)}")


def _excerpt(value: object) -> str:
    return "nothing" if value is ABSENT else json.dumps(value)[:EXCERPT_CHARS]
