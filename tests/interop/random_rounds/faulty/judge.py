"""Compares the warnings of `kafscope check` with a faulty, double or maintenance round."""

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from enum import StrEnum
from pathlib import Path

from kafscope import Json, Kafscope
from process import run
from random_rounds.faulty import broker_events
from random_rounds.faulty.ledger import Ledger
from random_rounds.faulty.plan import MAINTENANCE, Fault, broker_address, describe
from random_rounds.storage import Round
from random_rounds.timing import unix_time
from report import Difference, report

UNREACHABLE_BROKER = {"broker-unavailable", "network-stall", "no-progress"}
ABSENT_MEMBER = {"session-timeout", "rebalance-wait", "unread-records"}
# The kinds that describe each fault. Faults that look alike to clients allow the same kinds.
FITS = {
    "none": set[str](),
    "restart": {"produce-failures"},
    "election": {"produce-failures"},
    "delete-topic": {"unknown-topic", "produce-failures", "persistent-error"},
    "kill-broker": {"broker-unavailable"},
    "freeze-broker": {"broker-unavailable", "slow-broker"},
    "isolate-broker": UNREACHABLE_BROKER,
    "split-broker": {"broker-unavailable", "slow-broker", "slow-replication", "produce-failures"},
    "drop-broker": UNREACHABLE_BROKER,
    # A reset that only the broker gets is mere silence to the client.
    "reset-broker": UNREACHABLE_BROKER | {"long-wait"},
    "drop-client": {"network-stall", "no-progress"},
    "reset-client": {"network-stall", "no-progress", "long-wait"},
    "kill-consumer": ABSENT_MEMBER,
    "freeze-consumer": ABSENT_MEMBER | {"poll-timeout"},
    "slow-consumer": {"poll-timeout", "rebalance-wait", "unread-records", "consumer-lag"},
    "kill-transaction": {"hanging-transaction", "transaction-timeout"},
    "wrong-password": {"auth-failures"},
}
# The kinds that count records, and the member of `Outcome` that has the true count.
RECORD_COUNTS = {"lost-records": "lost", "duplicate-writes": "duplicated"}
# These kinds tell of harm and accuse nobody, so they may follow any fault.
EFFECTS = {
    *RECORD_COUNTS,
    *("produce-failures", "persistent-error", "transaction-timeout", "hanging-transaction"),
    *("offset-out-of-range", "unread-records", "consumer-lag", "rebalance-wait"),
    *("long-wait", "no-progress", "unanswered", "incomplete"),
}
# The broker's session, and the time for a client to ask for Metadata.
FENCING_SECONDS = 11
QUOTED_CHARS = 110


class Point(StrEnum):
    """What the judge demands of a report."""

    NO_ALL_CLEAR = "no all-clear"
    FIRST_FITS = "the first warning fits"
    BOTH_NAMED = "both faults are named"
    NO_FALSE_BLAME = "no false blame"
    NO_FALSE_WARNING = "no false warning"
    TRUE_COUNTS = "no count exceeds the truth"
    TRUE_HISTORY = "no false broker event"


def judge(kafscope: Kafscope, rounds: Iterable[Round]) -> list[bool]:
    """Prints and returns whether each round agrees, and then prints how often each point holds."""
    verdicts = []
    applicable: Counter[str] = Counter()
    failed: Counter[str] = Counter()
    for each in rounds:
        ledger, warnings = Ledger(each.read_ledger()), _warnings(kafscope, each.capture)
        found = list(differences(warnings, ledger))
        events = broker_events.false_claims(kafscope, each.capture, ledger.faults)
        found += [Difference(Point.TRUE_HISTORY, claim) for claim in events]
        verdicts.append(report(f"round {each.seed} ({describe(ledger.faults)})", found))
        applicable.update(_applicable_points(warnings, ledger))
        failed.update({difference.subject for difference in found})
    for point in filter(applicable.get, Point):
        held = applicable[point] - failed[point]
        print(f"{point}: holds in {held} of the {applicable[point]} rounds to which it applies")
    return verdicts


def differences(warnings: list[Json], ledger: Ledger) -> Iterator[Difference]:
    """Yields each breach of a point, with the point as its subject."""
    if _is_maintenance(ledger):
        yield from _false_warnings(warnings, ledger)
    else:
        yield from _misdiagnoses(warnings, ledger)
    for detail in _overstated_counts(_record_claims(warnings), ledger):
        yield Difference(Point.TRUE_COUNTS, detail)


def _warnings(kafscope: Kafscope, capture: Path) -> list[Json]:
    """The warnings and errors, in the order of the report. Any status but 0 is a failure here."""
    output = run([kafscope.binary, "check", "--json", "--fail-on", "never", capture])
    return [line for line in map(json.loads, output.splitlines()) if line["severity"] != "note"]


def _applicable_points(warnings: list[Json], ledger: Ledger) -> Iterator[Point]:
    yield Point.TRUE_HISTORY
    if _record_claims(warnings):
        yield Point.TRUE_COUNTS
    if _is_maintenance(ledger):
        yield Point.NO_FALSE_WARNING
        return
    if ledger.harms():
        yield Point.NO_ALL_CLEAR
    if warnings:
        yield from (Point.FIRST_FITS, Point.NO_FALSE_BLAME)
    if _faults_to_name(ledger):
        yield Point.BOTH_NAMED


def _is_maintenance(ledger: Ledger) -> bool:
    return all(fault.kind in MAINTENANCE for fault in ledger.faults)


def _false_warnings(warnings: list[Json], ledger: Ledger) -> Iterator[Difference]:
    """Maintenance is nobody's fault, so a warning may only tell of harm that the ledger has."""
    harmed = [ledger.apps[name] for name in ledger.harms()]
    for warning in warnings:
        if warning["kind"] in RECORD_COUNTS:
            continue  # Its count is judged instead.
        is_borne_out = any(
            app.name in warning.get("client_ids", []) or app.topic in warning.get("topics", [])
            for app in harmed
        )
        if not (is_borne_out and _is_effect(warning, ledger)):
            yield Difference(Point.NO_FALSE_WARNING, f"it warns of {_quote(warning)}")


def _misdiagnoses(warnings: list[Json], ledger: Ledger) -> Iterator[Difference]:
    if not warnings and (harms := ledger.harms()):
        yield Difference(Point.NO_ALL_CLEAR, f"no warning, but {'; '.join(harms.values())}")
    if warnings and not _fits(warnings[0], warnings, ledger):
        yield Difference(Point.FIRST_FITS, f"the first warning is {_quote(warnings[0])}")
    for detail in _unnamed_faults(warnings, ledger):
        yield Difference(Point.BOTH_NAMED, detail)
    for warning in warnings[1:]:
        if not _fits(warning, warnings, ledger) and not _is_effect(warning, ledger):
            yield Difference(Point.NO_FALSE_BLAME, f"it also blames {_quote(warning)}")


def _faults_to_name(ledger: Ledger) -> list[Fault]:
    """The faults of a double round that did harm."""
    if len(ledger.faults) < 2:
        return []
    return [fault for fault in ledger.faults if ledger.harms_of(fault)]


def _unnamed_faults(warnings: list[Json], ledger: Ledger) -> Iterator[str]:
    """Each fault needs a warning of its own. A symptom or a count of records is not one."""
    faults = _faults_to_name(ledger)
    naming = [
        {
            index
            for index, warning in enumerate(warnings)
            if _names(warning, fault, warnings, ledger)
        }
        for fault in faults
    ]
    for fault, indexes in zip(faults, naming, strict=True):
        if not indexes:
            yield f"no warning names {fault.describe()}, but {'; '.join(ledger.harms_of(fault))}"
    if all(naming) and len(set().union(*naming)) < len(faults):
        yield "one warning stands for both faults"


def _fits(finding: Json, warnings: list[Json], ledger: Ledger) -> bool:
    """Whether a finding names a fault, or counts the lost or duplicated records of its target."""
    if finding["kind"] in RECORD_COUNTS:
        return any(_names_target(finding, fault, ledger) for fault in ledger.faults)
    return any(_names(finding, fault, warnings, ledger) for fault in ledger.faults)


def _names(finding: Json, fault: Fault, warnings: list[Json], ledger: Ledger) -> bool:
    """Whether a finding describes a fault and its target."""
    kinds = FITS[fault.kind]
    has_retransmissions = any(each["kind"] == "network-stall" for each in _with_symptoms(warnings))
    if fault.kind in ("isolate-broker", "drop-broker") and not has_retransmissions:
        # A broker that is cut off looks frozen until a client sends it something.
        kinds = kinds | {"slow-broker"}
    return finding["kind"] in kinds and _names_target(finding, fault, ledger)


def _names_target(finding: Json, fault: Fault, ledger: Ledger) -> bool:
    text = f"{finding['subject']}: {finding['message']}"
    if fault.topic:
        return fault.topic in text or fault.topic in finding.get("topics", [])
    if fault.client:
        victim = ledger.apps[fault.client]
        names = [victim.name, victim.address]
        # The group suffices, unless another client is named.
        if fault.kind.endswith("-consumer") and not any(name in text for name in ledger.apps):
            names.append(str(victim.config["group.id"]))
        return any(name in text for name in names) or finding.get("hosts") == [victim.address]
    if fault.kind in ("restart", "election"):
        return True  # A handover is nobody's fault.
    is_short_split = fault.kind == "split-broker" and fault.length < FENCING_SECONDS
    if is_short_split and finding["kind"] in ("slow-replication", "produce-failures"):
        return True  # Until Metadata omits the broker, clients cannot see which follower lags.
    if finding["kind"] in ("broker-unavailable", "slow-broker"):
        text = finding["subject"]
    return fault.broker is not None and _names_broker(text, fault.broker)


def _names_broker(text: str, node: int) -> bool:
    by_id = rf"\bbrokers? (\d+, )*(\d+ and )?{node}\b"
    return broker_address(node) in text or bool(re.search(by_id, text))


def _is_effect(finding: Json, ledger: Ledger) -> bool:
    """Whether a finding only tells of harm that a fault can have done."""
    end = unix_time(finding.get("end_time") or finding["time"])
    earlier = [fault for fault in ledger.faults if fault.kind != "none" and fault.began - 1 <= end]
    if finding["kind"] == "session-timeout":
        return any(fault.client and _names_target(finding, fault, ledger) for fault in earlier)
    return bool(earlier) and finding["kind"] in EFFECTS


def _record_claims(warnings: list[Json]) -> list[Json]:
    """The findings and symptoms which say that records were lost, duplicated or dropped."""
    return [
        finding
        for finding in _with_symptoms(warnings)
        if finding["kind"] in RECORD_COUNTS or "were not sent again" in finding["message"]
    ]


def _overstated_counts(claims: list[Json], ledger: Ledger) -> Iterator[str]:
    for kind, what in RECORD_COUNTS.items():
        stated = sum(claim["figures"]["records"] for claim in claims if claim["kind"] == kind)
        truth = ledger.total(what)
        if truth is not None and stated > truth:
            yield f"{stated} records are said to be {what}, but {truth} were"
    drops = [claim for claim in claims if claim["kind"] == "produce-failures"]
    for name in sorted({name for claim in drops for name in claim["client_ids"]}):
        outcome = ledger.outcome(ledger.apps[name])
        if not (outcome.failed or outcome.aborted or outcome.lost or ledger.has_deleted_topic):
            yield (
                f"{name} is said to have dropped records, "
                f"but none of its {outcome.sent} failed or is missing"
            )


def _with_symptoms(warnings: list[Json]) -> list[Json]:
    return [finding for warning in warnings for finding in (warning, *warning.get("symptoms", []))]


def _quote(finding: Json) -> str:
    return f"[{finding['kind']}] {finding['subject']}: {finding['message'][:QUOTED_CHARS]}"
