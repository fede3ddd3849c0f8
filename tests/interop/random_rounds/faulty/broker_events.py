"""Compares the `cluster:` lines of a report and the connection endings with a round's faults."""

import re
from collections.abc import Iterator
from pathlib import Path

from kafscope import Kafscope
from process import SetupError, run
from random_rounds.faulty.plan import BROKERS, SPARE_BROKER, Fault, broker_address

RESTARTED = {"restarted", "shut down", "left", "was absent"}
UNAVAILABLE = {"was unavailable", "left", "was absent"}
# The verbs that are true of the fault's broker. Nothing happens to any other broker.
TRUE_VERBS = {
    "restart": RESTARTED,
    "rolling": RESTARTED,
    "expand": RESTARTED - {"restarted"},
    "kill-broker": UNAVAILABLE,
    "freeze-broker": UNAVAILABLE,
    "isolate-broker": UNAVAILABLE,
    "split-broker": {"left", "was absent"},
    # No client reaches it, although it stays in its cluster.
    "drop-broker": {"was unavailable"},
    "reset-broker": {"was unavailable"},
}
LABEL = "cluster: "
EVENT = re.compile(r"(?:broker (?P<node>\d+)|the broker at (?P<server>\S+)) (?P<verb>[a-z ]+): ")
# The lines of that section which are about clients.
CONSEQUENCES = ("fatal errors meanwhile: ", "unacknowledged records were not sent again: ")


def false_claims(kafscope: Kafscope, capture: Path, faults: list[Fault]) -> Iterator[str]:
    """Yields each statement about a broker that the faults do not bear out."""
    for line in _cluster_lines(kafscope, capture):
        event = EVENT.match(line)
        if not event:
            raise SetupError(f"unknown line about the cluster in {capture}: {line}")
        node = int(event["node"]) if event["node"] else _node_at(event["server"])
        if not _is_true(event["verb"], node, faults):
            yield f"the report says: {line}"
    endings = kafscope.lines("stats", "--by", "endings", "--json", capture)
    stopped = {each["server"] for each in endings if each.get("reason") == "shutdown"}
    for server in sorted(stopped):
        if not _is_true("shut down", _node_at(server), faults):
            yield f"a connection to {server} is said to have ended in a controlled shutdown"


def _is_true(verb: str, node: int | None, faults: list[Fault]) -> bool:
    return any(
        verb in TRUE_VERBS.get(fault.kind, set())
        for fault in faults
        if node in (BROKERS if fault.kind == "rolling" else [fault.broker])
    )


def _cluster_lines(kafscope: Kafscope, capture: Path) -> Iterator[str]:
    """The events with which the report starts. Piped output is not wrapped."""
    report = run([kafscope.binary, "check", "--all", "--fail-on", "never", capture])
    section = re.search(rf"^{LABEL}.*(\n {{{len(LABEL)}}}.*)*", report, re.MULTILINE)
    for line in section[0].splitlines() if section else []:
        text = line[len(LABEL) :]
        if not text.startswith(CONSEQUENCES):
            yield text


def _node_at(server: str) -> int | None:
    host = server.rpartition(":")[0]
    return next((node for node in (*BROKERS, SPARE_BROKER) if broker_address(node) == host), None)
