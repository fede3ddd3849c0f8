"""Judges `stats --by offsets`: final commits, log ends, and the jumps of each reader."""

from collections.abc import Iterator

from kafscope import Json
from random_rounds.healthy.ledger import Ledger
from random_rounds.timing import unix_time
from report import Difference

HEALTHY_JUMPS = ("no-offset", "new-partition", "uncommitted")


def compare(ledger: Ledger, lines: list[Json]) -> Iterator[Difference]:
    """Yields what the broker's final offsets or the consumers' events contradict."""
    rows = [line for line in lines if line["type"] == "offsets"]
    for group, commits in ledger.raw["commits"].items():
        stated = {
            str(row["partition"]): row["committed"]["last"]["offset"]
            for row in rows
            if row["group"] == group and row["committed"]
        }
        if stated != commits:
            yield Difference("commit", f"{group} ends at {stated}, but the broker has {commits}")
    for row in rows:
        yield from _compare_row(ledger, row)


def _compare_row(ledger: Ledger, row: Json) -> Iterator[Difference]:
    group, partition = row["group"], f"{row['topic']}-{row['partition']}"
    where = f"{partition} for {group or row['client_id']}"
    log_end = ledger.raw["log_ends"].get(partition, -1)
    if (row["log_end"] or 0) > log_end:
        stated = f"{where} has the log end {row['log_end']}"
        yield Difference("log-end", f"{stated}, but the broker has {log_end}")
    if group and ledger.readers[group]["topic"] != row["topic"]:
        yield Difference("reader", f"{where}: the group does not read this topic")
    if row["duplicated"] or row["stuck_at"] is not None:
        stated = f"duplicated {row['duplicated']} and stuck_at {row['stuck_at']}"
        yield Difference("offsets", f"{where} has {stated}")
    receipts = ledger.events("received", group=group, partition=row["partition"])
    received = {event["offset"] for event in receipts}
    gaps = [range(jump["from"]["offset"], jump["to"]["offset"]) for jump in row["jumps"]]
    if row["skipped"] != sum(offset not in received for gap in gaps for offset in gap):
        stated = f"{where} has skipped {row['skipped']} in {gaps}"
        yield Difference("skipped", f"{stated}, but the group received {sorted(received)}")
    for jump in row["jumps"]:
        if not _is_real_jump(ledger, row, jump):
            stated = f"{jump['cause']} from {jump['from']['offset']} to {jump['to']['offset']}"
            yield Difference("jump", f"{where} has a {stated}, which no client made")


def _is_real_jump(ledger: Ledger, row: Json, jump: Json) -> bool:
    if jump["cause"] != "seek":
        return jump["cause"] in HEALTHY_JUMPS
    place = {"topic": row["topic"], "partition": row["partition"]}
    if row["group"]:
        place["group"] = row["group"]
    target, time = jump["to"]["offset"], unix_time(jump["to"]["time"])
    if ledger.events("seek", offset=target, **place):
        return True
    # A library also goes back when it discards what it has fetched ahead of the application.
    earlier = [event for event in ledger.events("received", **place) if event["time"] < time]
    return target < jump["from"]["offset"] and all(event["offset"] < target for event in earlier)
