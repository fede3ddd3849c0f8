"""Judges `stats --groups` by the coordinator's log and the assignments that the clients saw."""

from collections import Counter
from collections.abc import Iterator

from kafscope import Json
from random_rounds.healthy.ledger import Ledger
from report import Difference

# The changes in the coordinator's log that support each trigger that kafscope may give.
CAUSES = {
    "joined": {"joined"},
    "restarted": {"joined"},
    "left": {"left"},
    "second-round": {"rejoined"},
    "requested": {"rejoined"},
    "rejected": {"rejoined"},
    "metadata-changed": {"rejoined", "metadata"},
}
# A member that pauses fetches its assignment up to 2.5 s after the broker formed the generation.
SYNC_SECONDS = 3
# A member id ends with a hyphen and a UUID.
UUID_SUFFIX_CHARS = 37


def compare(ledger: Ledger, lines: list[Json]) -> Iterator[Difference]:
    """Yields the wrong or missing epochs and events of every group."""
    summaries = {line["group"]: line for line in lines if line["type"] == "group"}
    for name, truth in ledger.groups.items():
        summary = summaries.get(name, {})
        epochs = summary.get("epochs", [])
        numbers = [epoch["epoch"] for epoch in epochs]
        given = [number for number, epoch in truth.epochs.items() if epoch.is_assigned]
        if sorted(numbers) != sorted(given) or (truth.is_classic and numbers != given):
            stated = f"{name} has the epochs {numbers}"
            yield Difference("epochs", f"{stated}, but the broker gave out {given}")
        for epoch in epochs:
            if epoch["epoch"] not in truth.epochs:
                continue
            if truth.is_classic:
                yield from _compare_generation(ledger, name, epoch)
            yield from _compare_cause(ledger, name, epoch)
            if epoch["in_loop"]:
                yield Difference("loop", f"{name} {epoch['epoch']} is said to be in a loop")
        events = [line for line in lines if line["group"] == name and line["type"] == "group-event"]
        yield from _compare_departures(ledger, name, events)
        yield from _compare_assignments(ledger, name, summary.get("members", []), events)


def _compare_generation(ledger: Ledger, name: str, epoch: Json) -> Iterator[Difference]:
    title, truth = f"{name} {epoch['epoch']}", ledger.groups[name].epochs[epoch["epoch"]]
    stated = Counter(_identity(ledger, name, member) for member in epoch["members"])
    if stated != Counter(_identity(ledger, name, member) for member in truth.members):
        detail = f"{title} has {sorted(epoch['members'])}, not {sorted(truth.members)}"
        yield Difference("members", detail)
    took = (epoch["rebalance_ms"] or 0) / 1000
    if took > truth.waited + SYNC_SECONDS:
        detail = f"{title} is said to take {took:.1f} s, but the broker logged {truth.waited:.1f} s"
        yield Difference("duration", detail)


def _compare_cause(ledger: Ledger, name: str, epoch: Json) -> Iterator[Difference]:
    cause, logged = epoch["cause"], ledger.groups[name].causes_of(epoch["epoch"])
    trigger = cause["trigger"]
    stated = f'{name} {epoch["epoch"]}: "{cause["text"]}"'
    # The text of a second round names no member.
    is_logged = any(
        trigger == "second-round"
        or _identity(ledger, name, member) in (None, _identity(ledger, name, cause["member_id"]))
        for kind, member in logged
        if kind in CAUSES.get(trigger, ())
    )
    if trigger != "unknown" and not is_logged:
        changes = [tuple(each) for each in logged]
        yield Difference(
            "cause", f"{stated} ({cause['member_id']}), but the broker logged {changes}"
        )
    members = [each for each in ledger.replicas.values() if each["config"].get("group.id") == name]
    if trigger == "restarted" and not any(len(member["lives"]) > 1 for member in members):
        yield Difference("restart", f"{stated}, but no member was restarted")


def _compare_departures(ledger: Ledger, name: str, events: list[Json]) -> Iterator[Difference]:
    for event in events:
        if event["event"] == "gone":
            stated = f"{name}: {event['member_id']} dropped out without leaving"
            yield Difference("gone", f"{stated}, but the broker evicted nobody")
    left = {event["member_id"] for event in events if event["event"] == "left"}
    if missed := ledger.groups[name].left - left:
        logged = f"{name}: the broker logged that {sorted(missed)} left"
        yield Difference("leave", f"{logged}, but the timeline does not have that")


def _compare_assignments(
    ledger: Ledger, name: str, members: list[Json], events: list[Json]
) -> Iterator[Difference]:
    clients = {member["member_id"]: member["client_id"] for member in members}
    stated = set()
    for event in events:
        if assignment := event.get("assignment"):
            partitions = frozenset(each for topic in assignment for each in topic["partitions"])
            stated.add((clients[event["member_id"]], partitions))
    for client, partitions in ledger.holdings(name) - stated:
        held = f"{name}: {client} held {sorted(partitions)}"
        yield Difference("assignment", f"{held}, but the timeline has no such assignment")


def _identity(ledger: Ledger, name: str, member: str | None) -> str | None:
    """The instance id of a static member, whose new ids the broker does not log; else its id."""
    if member and ledger.readers[name]["style"] == "static":
        return member[:-UUID_SUFFIX_CHARS]
    return member
