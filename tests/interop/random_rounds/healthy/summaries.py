"""Judges what kafscope says that each client did, as in the lines that end `check`."""

import re
from collections.abc import Iterator

from kafscope import Json
from random_rounds.healthy.ledger import Ledger
from random_rounds.healthy.plan import BROKER
from report import Difference


def compare_readers(ledger: Ledger, rows: list[Json]) -> Iterator[Difference]:
    """Judges the group and the topic of each reader in `stats --by topic-clients`."""
    for row in rows:
        if not row.get("group"):
            continue
        client, group, topic = row["client_id"], row["group"], row["topic"]
        if not ledger.events("started", client=client, group=group, topic=topic):
            yield Difference("reader", f"{client} does not read {topic} in {group}")


def compare_clients(ledger: Ledger, rows: list[Json]) -> Iterator[Difference]:
    """Judges `stats --by client`, which has one line of activity for each host of a client id."""
    for row in rows:
        client, lines = row.get("client_id"), row.get("activity") or []
        sent = len(ledger.events("sent", client=client))
        stated = sum((line["produced"] or {}).get("distinct_records", 0) for line in lines)
        if lines and stated != sent:
            yield Difference("client-wrote", f"{client} wrote {sent} records, not {stated}")
        for line in lines:
            yield from _compare_activity(ledger, client, line)


def _compare_activity(ledger: Ledger, client: str | None, line: Json) -> Iterator[Difference]:
    text = line["message"]
    stated = f'{client} at {line["host"]}: "{text}"'
    who = {"client": client, "host": line["host"].replace("127.0.0.1", BROKER)}
    received = {event["value"] for event in ledger.events("received", **who)}
    if "never joined" in text and ledger.events("assigned", "received", **who):
        yield Difference("client-never-joined", f"{stated}, but it joined")
    if "wrote nothing" in text and (received or ledger.events("sent", **who)):
        yield Difference("client-did-nothing", f"{stated}, but it wrote or read")
    read = re.match(r"read (nothing|\d+)", text)
    if read and int(read[1].replace("nothing", "0")) < len(received):
        yield Difference("client-read", f"{stated}, but it received {len(received)}")
    groups = {event["group"] for event in ledger.events("started", client=client)} - {None}
    if set(line["groups"]) - groups or line["records_lost"] or line["records_refused"]:
        yield Difference("client", stated)
