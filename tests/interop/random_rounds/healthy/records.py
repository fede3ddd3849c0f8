"""Judges the rows of `records`, the totals of each topic, and the transactions."""

from collections import Counter
from collections.abc import Iterator

from kafscope import Json
from random_rounds.healthy.ledger import Ledger
from report import Difference


def compare(ledger: Ledger, rows: list[Json]) -> Iterator[Difference]:
    """Each row must be a record that was sent, and each sent or received record must have a row."""
    counts = Counter(_wrong_rows(ledger, rows)) + Counter(_missing_rows(ledger, rows))
    for (subject, detail), count in counts.items():
        yield Difference(subject, f"{count} {detail}")


def compare_totals(ledger: Ledger, rows: list[Json], lines: list[Json]) -> Iterator[Difference]:
    """Judges `stats --by topic`. A record that the broker refused is produced once more."""
    totals = {line["topic"]: line for line in lines if line.get("by") == "topic"}
    for topic in ledger.apps:
        sent = ledger.events("sent", topic=topic)
        refused = sum(row["topic"] == topic and row.get("outcome") == "failed" for row in rows)
        truth = {
            "records_produced": len(sent) + refused,
            "records_accepted": sum(event["acks"] != "0" for event in sent),
        }
        total = totals.get(topic, {})
        for name, count in truth.items():
            if total.get(name) != count:
                yield Difference("total", f"{topic} has {name} {total.get(name)}, not {count}")
        # A consumer may fetch more than it hands to the application, so this is a lower bound.
        received = len(ledger.events("received", topic=topic))
        if total.get("records_fetched", 0) < received:
            stated = f"{topic} has records_fetched {total.get('records_fetched')}"
            yield Difference("total", f"{stated}, but applications received {received}")


def compare_transactions(ledger: Ledger, lines: list[Json]) -> Iterator[Difference]:
    """Judges the outcome and the size of each transaction in `stats --transactions`."""
    stated = {
        line["transactional_id"]: [
            (each["outcome"], each["records"]) for each in line["transactions"]
        ]
        for line in lines
        if line["type"] == "transactional-id"
    }
    for name in sorted(stated.keys() | ledger.transactions.keys()):
        truth = [(each.outcome, len(each.values)) for each in ledger.transactions.get(name, [])]
        if stated.get(name, []) != truth:
            yield Difference("transaction", f"{name} has {stated.get(name)}, not {truth}")


def _wrong_rows(ledger: Ledger, rows: list[Json]) -> Iterator[Difference]:
    produced = set()
    for row in rows:
        value, topic = row["value"], row["topic"]
        if not _was_sent(ledger, row):
            yield Difference("record", f"rows of {topic} were never sent to it")
            continue
        marks = {"aborted"} if value in ledger.aborted else set()
        if row["direction"] == "produced":
            if value in produced:
                marks.add("retry")
            produced.add(value)
        if row.get("outcome") == "failed":
            continue
        these = f"{row['direction']} rows of {topic}"
        for mark in sorted(marks ^ (set(row["marks"]) - {"skipped"})):
            verb = "lack" if mark in marks else "have"
            yield Difference(f"mark-{mark}", f"{these} {verb} the mark")
        ack = ledger.acked[value]
        has_wrong_offset = ack["acks"] != "0" and row["offset"] != ack["offset"]
        if row["partition"] != ack["partition"] or has_wrong_offset:
            yield Difference("record", f"{these} are not where the producer was told")


def _missing_rows(ledger: Ledger, rows: list[Json]) -> Iterator[Difference]:
    produced = {
        row["value"] for row in rows if row["direction"] == "produced" and _was_sent(ledger, row)
    }
    for value, event in ledger.sent.items():
        if value not in produced:
            yield Difference("record", f"sent records of {event['topic']} have no row")
    fetched = Counter(
        (row["client_id"], row["partition"], row["offset"], row["value"])
        for row in rows
        if row["direction"] == "fetched" and not {"skipped", "relayed"} & set(row["marks"])
    )
    received = Counter(
        (event["client"], event["partition"], event["offset"], event["value"])
        for event in ledger.events("received")
    )
    for client, *_ in (received - fetched).elements():
        yield Difference("record", f"records that {client} received have no row")


def _was_sent(ledger: Ledger, row: Json) -> bool:
    ack = ledger.acked.get(row["value"])
    return ack is not None and ack["topic"] == row["topic"]
