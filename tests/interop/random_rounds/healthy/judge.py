"""Compares everything that kafscope says about a healthy round with the round's ledger."""

import random
import struct
import tempfile
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime
from pathlib import Path

from kafscope import Json, Kafscope
from random_rounds.healthy import findings, groups, offsets, records, summaries
from random_rounds.healthy.ledger import Ledger
from random_rounds.healthy.plan import NEVER
from random_rounds.storage import Round
from report import Difference, report

PCAP_HEADER_BYTES = 24
# The seconds, the microseconds and the captured length of a packet, as tcpdump writes them.
PACKET_HEADER = struct.Struct("<III4x")


def judge(kafscope: Kafscope, rounds: Iterable[Round]) -> list[bool]:
    """Prints and returns whether each round agrees. One in which something failed is left out."""
    verdicts = []
    for each in rounds:
        title, ledger = f"healthy round {each.seed}", Ledger(each.read_ledger())
        if failures := ledger.failures():
            print(f"skip {title}, which was not healthy: {failures[0]}")
        else:
            verdicts.append(report(title, differences(kafscope, each, ledger)))
    return verdicts


def differences(kafscope: Kafscope, files: Round, ledger: Ledger) -> Iterator[Difference]:
    """Judges the whole capture, and then the warnings about two parts of it."""

    def ask(*command: str) -> list[Json]:
        return kafscope.lines(*command, "--json", files.capture)

    yield from findings.compare(ledger, ask("check"))
    rows = [row for row in ask("records") if "control" not in row["marks"]]
    yield from records.compare(ledger, rows)
    yield from records.compare_totals(ledger, rows, ask("stats", "--by", "topic"))
    yield from records.compare_transactions(ledger, ask("stats", "--transactions"))
    yield from offsets.compare(ledger, ask("stats", "--by", "offsets"))
    yield from groups.compare(ledger, ask("stats", "--groups"))
    yield from summaries.compare_readers(ledger, ask("stats", "--by", "topic-clients"))
    yield from summaries.compare_clients(ledger, ask("stats", "--by", "client"))
    yield from _judge_parts(kafscope, files.read_capture(), ledger)


def _judge_parts(kafscope: Kafscope, pcap: bytes, ledger: Ledger) -> Iterator[Difference]:
    rng, zero = random.Random(ledger.raw["seed"]), ledger.raw["zero"]
    start = zero + rng.uniform(3, 25)
    end = zero + rng.uniform(12, 35)
    parts = [
        ("late-start", start, _cut(pcap, start, zero + NEVER)),
        ("early-end", end, _cut(pcap, zero - NEVER, end)),
    ]
    with tempfile.TemporaryDirectory() as scratch:
        path = Path(scratch, "cut.pcap")
        for name, moment, packets in parts:
            path.write_bytes(packets)
            lines = kafscope.lines("check", "--json", path)
            warnings = [line for line in lines if line.get("severity") != "note"]
            clock = datetime.fromtimestamp(moment, UTC).time()
            for subject, detail in findings.compare(ledger, warnings):
                yield Difference(f"{name}:{subject}", f"(cut at {clock}) {detail}")


def _cut(pcap: bytes, start: float, end: float) -> bytes:
    """Keeps the packets of a period."""
    kept, position = [pcap[:PCAP_HEADER_BYTES]], PCAP_HEADER_BYTES
    while position < len(pcap):
        seconds, microseconds, length = PACKET_HEADER.unpack_from(pcap, position)
        following = position + PACKET_HEADER.size + length
        if start <= seconds + microseconds / 1e6 < end:
            kept.append(pcap[position:following])
        position = following
    return b"".join(kept)
