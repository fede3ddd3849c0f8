"""Prints differences, one line for each subject."""

from collections import defaultdict
from collections.abc import Iterable
from typing import NamedTuple


class Difference(NamedTuple):
    """A disagreement with Kafka. Occurrences of one fault share a subject."""

    subject: str
    detail: str


def report(title: str, differences: Iterable[Difference]) -> bool:
    """Prints the result of one comparison and returns whether it passed."""
    details = defaultdict(list)
    for subject, detail in differences:
        details[subject].append(detail)
    print(f"{'FAIL' if details else 'ok  '} {title}")
    for subject, (first, *others) in details.items():
        print(f"     {subject}: {first}" + (f" (and {len(others)} more)" if others else ""))
    return not details
