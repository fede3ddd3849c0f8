"""Judges the findings of `check` about a healthy round. Each is false unless the ledger agrees."""

import re
from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from kafscope import Json
from random_rounds.healthy.ledger import Ledger
from random_rounds.timing import unix_time
from report import Difference

# These notes only repeat what is in a message, so the ledger cannot contradict them.
WIRE_NOTES = {"error-response", "unanswered", "incomplete", "irregular"}


class Jump(NamedTuple):
    """The change of a consumer's position that a finding gives as its example."""

    origin: int
    target: int
    partition: int


def compare(ledger: Ledger, lines: list[Json]) -> Iterator[Difference]:
    """Yields the findings that the ledger does not support."""
    for line in lines:
        if line["type"] == "finding" and not _is_true(ledger, line):
            subject = f"{line['severity']}:{line['kind']}"
            yield Difference(subject, f"{line['subject']}: {line['message']}")


def _is_true(ledger: Ledger, finding: Json) -> bool:
    """A kind that is not named here is never true of healthy traffic."""
    figures, topics = finding.get("figures", {}), finding.get("topics", [])
    group = (finding.get("groups") or [None])[0]
    longest: float = figures.get("longest_ms", 2000) / 1000
    jump = _jump(finding["message"])
    match finding["kind"]:
        case "slow-broker" | "long-wait" | "slow-replication" | "network-stall":
            start, end = unix_time(finding["time"]), unix_time(finding["end_time"])
            return ledger.longest_stall(start, end) >= longest / 2
        case "rebalance-wait" if group:
            epochs = ledger.groups[group].epochs.values()
            return any(epoch.waited >= longest - 0.5 for epoch in epochs)
        case "unread-records" if group:
            return len(ledger.passed_over(group)) >= int(figures["records"]) / 2
        case "skipped-records" if group and jump:
            # With acks=0 the producer is not told the offset.
            return any(
                jump.origin <= ack["offset"] < jump.target or ack["acks"] == "0"
                for ack in ledger.passed_over(group)
                if ack["partition"] == jump.partition
            )
        case "aborted-reads":
            # The count is not judged: kafscope leaves out a record that arrives without its
            # marker, and may include one that was fetched ahead of the application.
            received = ledger.events("received", group=group)
            return any(event["value"] in ledger.aborted for event in received)
        case "offset-rewind" if jump:
            seeks = ledger.events("seek", group=group, partition=jump.partition)
            return any(seek["offset"] <= jump.target for seek in seeks)
        case "partitioner-mismatch":
            return _has_key_in_two_partitions(ledger, topics)
        case "idle-consumers" if group:
            return _had_idle_members(ledger, group, figures)
        case "commit-per-record":
            replicas = [each for each in ledger.replicas.values() if each["topic"] in topics]
            return any(replica["commit"] in ("sync", "async") for replica in replicas)
    return finding["kind"] in WIRE_NOTES and finding["severity"] == "note"


def _jump(message: str) -> Jump | None:
    found = re.search(r"from (\d+) to (\d+) on \w+-(\d+)", message)
    return Jump(*map(int, found.groups())) if found else None


def _has_key_in_two_partitions(ledger: Ledger, topics: list[str]) -> bool:
    places = {
        (ledger.sent[value]["key"], ack["partition"])
        for value, ack in ledger.acked.items()
        if ack["topic"] in topics
    }
    return any(key and count > 1 for key, count in Counter(key for key, _ in places).items())


def _had_idle_members(ledger: Ledger, group: str, figures: Json) -> bool:
    app = ledger.apps[ledger.readers[group]["topic"]]
    members = max(len(epoch.members) for epoch in ledger.groups[group].epochs.values())
    final_partitions = app["partitions"] + bool(app["grows_at"])
    return bool(
        members > app["partitions"]
        and figures["members"] <= members
        and figures["partitions"] <= final_partitions
    )
