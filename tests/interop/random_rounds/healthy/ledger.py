"""What happened in a healthy round, according to its clients and the broker, but not kafscope."""

import re
from collections import defaultdict
from typing import NamedTuple

from kafscope import Json
from random_rounds.healthy.coordinator_log import Group

CLASSIC_STYLES = ("eager", "cooperative", "static")


class Transaction(NamedTuple):
    """How a transaction ended, and the values of its records."""

    outcome: str
    values: list[str]


class Ledger:
    """Indexes a saved ledger. Every record has a value of its own, which identifies it."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        self.apps: dict[str, Json] = {app["topic"]: app for app in raw["apps"]}
        self.replicas: dict[str, Json] = {
            replica["name"]: replica for app in raw["apps"] for replica in app["replicas"]
        }
        # One member of each group. All members have the same topic and style.
        self.readers: dict[str, Json] = {
            replica["config"]["group.id"]: replica
            for replica in self.replicas.values()
            if replica["role"] == "consumer"
        }
        self._events = [self._with_settings(event) for event in raw["events"]]
        self.sent = {event["value"]: event for event in self.events("sent")}
        self.acked = {event["value"]: event for event in self.events("acked")}
        self.transactions = self._read_transactions()
        self.aborted = {
            value
            for transactions in self.transactions.values()
            for outcome, values in transactions
            if outcome == "aborted"
            for value in values
        }
        self.groups = {name: self._read_group(name) for name in self.readers}

    def events(self, *kinds: str, **wanted: object) -> list[Json]:
        """The events of these kinds that have the wanted members.

        An event also has the plan and the settings of its client, with `group` for `group.id`
        and `client` for `client.id`.
        """
        return [
            event
            for event in self._events
            if event["event"] in kinds
            and all(event.get(name) == value for name, value in wanted.items())
        ]

    def failures(self) -> list[str]:
        """The reasons why the round is not a healthy one."""
        failures = [f"{event['who']}: {event['text']}" for event in self.events("error")]
        failures += [line for group in self.groups.values() for line in group.evictions]
        if "\n0 packets dropped" not in self.raw["tcpdump"]:
            failures.append("tcpdump dropped packets")
        return failures

    def passed_over(self, group: str) -> list[Json]:
        """The records that a group never received, although it had begun to read before them."""
        seen = {event["value"] for event in self.events("received", group=group)} | self.aborted
        reading = self.events("assigned", "received", group=group)
        since = min((event["time"] for event in reading), default=self.raw["end"])
        acks = self.events("acked", topic=self.readers[group]["topic"])
        return [ack for ack in acks if ack["value"] not in seen and ack["time"] > since]

    def holdings(self, group: str) -> set[tuple[str, frozenset[int]]]:
        """Each set of partitions that a client id held after an assignment."""
        held: dict[tuple[str, int], frozenset[int]] = defaultdict(frozenset)
        holdings = set()
        for event in self.events("assigned", "revoked", "lost", group=group):
            life, partitions = (event["who"], event["life"]), frozenset(event["partitions"])
            if event["event"] != "assigned":
                held[life] -= partitions
            elif partitions:
                held[life] |= partitions
                holdings.add((event["client"], held[life]))
        return holdings

    def longest_stall(self, start: float, end: float) -> float:
        """The longest stall of the machine that overlaps a period. Each is logged at its end."""
        overlapping = [
            stall["seconds"]
            for stall in self.events("stall")
            if start <= stall["time"] and stall["time"] - stall["seconds"] <= end
        ]
        return float(max(overlapping, default=0))

    def _with_settings(self, event: Json) -> Json:
        replica = self.replicas.get(event["who"], {"config": {}})
        config: Json = replica["config"]
        aliases = {"group": config.get("group.id"), "client": config.get("client.id")}
        return replica | config | aliases | event

    def _read_transactions(self) -> dict[str, list[Transaction]]:
        transactions = defaultdict(list)
        pending = defaultdict(list)
        for event in self.events("sent", "transaction"):
            if event["event"] == "sent":
                pending[event["who"]].append(event["value"])
            else:
                ended = Transaction(event["outcome"], pending.pop(event["who"]))
                transactions[event["transactional.id"]].append(ended)
        return transactions

    def _read_group(self, name: str) -> Group:
        group = Group(is_classic=self.readers[name]["style"] in CLASSIC_STYLES)
        for time, line in self.raw["broker_log"]:
            if re.search(rf"(?:[Gg]roup|GroupId) {name}[] ]", line):
                group.read(time, line)
        return group
