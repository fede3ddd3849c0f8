"""Works out from the ledger of a faulty round what each client suffered."""

import math
from collections import Counter
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from kafscope import Json
from random_rounds.faulty.plan import PROCESS_FAULTS, App, Fault, exposed_clients

STALL_SECONDS = 10

# The time, the name and the details of an event. The first detail of a record's event is its value.
Event = list[Any]


@dataclass
class Outcome:
    """What happened to one client."""

    sent: int = 0
    acked: int = 0
    failed: int = 0
    aborted: int = 0  # Transactions that did not commit.
    lost: int = 0  # Records that were acknowledged, but are not in the log afterwards.
    duplicated: int = 0  # Extra copies in the log.
    received: int = 0
    commits: int = 0
    stall: float = 0.0  # For a consumer, the longest time that a record waited for its group.


class Ledger:
    """The plan, the events of the clients, and the logs as they were read back."""

    def __init__(self, data: Json) -> None:
        self._data = data
        self.faults = _read_faults(data)
        self.has_deleted_topic = any(fault.topic for fault in self.faults)
        self.apps = {app["name"]: App(**app) for app in data["apps"]}
        self._events: dict[str, list[Event]] = data["events"]
        self._copies = {
            topic: Counter(record for record, *_ in log) for topic, log in data["logs"].items()
        }
        self._start, self._end = data["times"]["capture_start"], data["times"]["capture_end"]
        self.outcomes = {name: self.outcome(app, self._end) for name, app in self.apps.items()}

    def outcome(self, app: App, until: float = math.inf) -> Outcome:
        """Counts the events up to a moment. A stall counts only within the capture."""
        events = [event for event in self._events[app.name] if event[0] <= until]
        counts = Counter(event[1] for event in events)
        outcome = Outcome(
            sent=counts["sent"],
            acked=counts["acked"],
            failed=counts["failed"],
            received=counts["received"],
            commits=counts["committed"],
        )
        if app.role == "consumer":
            outcome.stall = self._reading_stall(app)
            return outcome
        outcome.stall = self._writing_stall(app)
        if "transactional.id" in app.config:
            outcome.aborted = counts["abort"] + counts["crash"]
        if (copies := self._copies.get(app.topic)) is not None:
            acked = [event[2] for event in events if event[1] == "acked"]
            sent = [event[2] for event in events if event[1] == "sent"]
            outcome.lost = sum(not copies[record] for record in acked)
            outcome.duplicated = sum(max(0, copies[record] - 1) for record in sent)
        return outcome

    def harms(self) -> dict[str, str]:
        """The harm that a capture can be expected to show, for each client that suffered any."""
        harms = {}
        for name, outcome in self.outcomes.items():
            counts = {
                "failed sends": outcome.failed,
                "failed transactions": outcome.aborted,
                # A record that is sent with acks=0 can vanish without a trace.
                "lost": 0 if self.apps[name].config.get("acks") == "0" else outcome.lost,
                "duplicated": outcome.duplicated,
            }
            parts = [f"{count} {what}" for what, count in counts.items() if count]
            if outcome.stall >= STALL_SECONDS:
                parts.append(f"stalled {outcome.stall} s")
            if parts:
                harms[name] = f"{name} {', '.join(parts)}"
        return harms

    def harms_of(self, fault: Fault) -> list[str]:
        """The harm of the clients that are exposed to one of the faults."""
        exposed = exposed_clients(fault, self.faults, list(self.apps.values()))
        ledger = self
        if fault.kind in PROCESS_FAULTS:
            # It stalls readers only while it lasts, so the rest of a stall is not its doing.
            period = {"capture_start": fault.began, "capture_end": fault.ended}
            ledger = Ledger(self._data | {"times": self._data["times"] | period})
        return [harm for name, harm in ledger.harms().items() if name in exposed]

    def total(self, what: str) -> int | None:
        """All `lost` or `duplicated` records, even after the capture; None if a topic is gone."""
        if self.has_deleted_topic:
            return None
        return sum(getattr(self.outcome(app), what) for app in self.apps.values())

    def _writing_stall(self, app: App) -> float:
        """The longest wait for the fate of a record, or within a call of the library."""
        settled = self._first_times(app, "acked", "failed")
        sent = self._first_times(app, "sent")
        waits = [(time, settled.get(record, self._end)) for record, time in sent.items()]
        progress = [event[0] for event in self._events[app.name] if event[1] != "error"]
        waits += pairwise([*progress, self._end])
        for fault in self.faults:
            if fault.kind == "kill-transaction" and fault.client == app.name:
                # A process does not wait while it is dead.
                killed, revived = fault.began, fault.ended
                waits = [(start, end) for start, end in waits if end < killed or start > revived]
        return max((self._captured_seconds(*wait) for wait in waits), default=0.0)

    def _reading_stall(self, app: App) -> float:
        """The longest time from when a record was readable to when a member received it."""
        receipts = [
            self._first_times(member, "received")
            for member in self.apps.values()
            if member.config.get("group.id") == app.config["group.id"]
        ]
        committed_only = app.config["isolation.level"] == "read_committed"
        waits = [
            (time, min(received.get(record, self._end) for received in receipts))
            for producer in self.apps.values()
            if producer.role == "producer" and producer.topic == app.topic
            for record, time in self._readable_times(producer, committed_only).items()
        ]
        return max((self._captured_seconds(*wait) for wait in waits), default=0.0)

    def _readable_times(self, producer: App, committed_only: bool) -> dict[str, float]:
        """When each record that stayed in the log became readable, as its producer saw it."""
        if committed_only and "transactional.id" in producer.config:
            times = self._commit_times(producer)
        else:
            times = self._first_times(producer, "acked")
        copies = self._copies.get(producer.topic, Counter())
        return {record: time for record, time in times.items() if copies[record]}

    def _commit_times(self, producer: App) -> dict[str, float]:
        times: dict[str, float] = {}
        pending: list[str] = []
        for time, name, *details in self._events[producer.name]:
            if name == "begin":
                pending = []
            elif name == "sent":
                pending.append(details[0])
            elif name == "commit":
                times.update((record, time) for record in pending)
        return times

    def _first_times(self, app: App, *names: str) -> dict[str, float]:
        """When each record first had one of the named events."""
        events = reversed(self._events[app.name])
        return {event[2]: event[0] for event in events if event[1] in names}

    def _captured_seconds(self, start: float, end: float) -> float:
        return round(max(0.0, min(end, self._end) - max(start, self._start)), 1)


def _read_faults(data: Json) -> list[Fault]:
    """Also reads the ledgers that have one `fault`, and its moments among their `times`."""
    if "faults" in data:
        return [Fault(**fault) for fault in data["faults"]]
    times = data["times"]
    return [Fault(**data["fault"], began=times["fault_start"], ended=times["fault_end"])]
