"""Tests that kafscope decodes what Confluent's serializers wrote, with schemas from a registry."""

import json
import logging
import socket
import struct
import sys
from collections.abc import Iterator
from pathlib import Path

import apicurio
import standalone
from clients import virtual_environment
from cluster import HOST
from framing import ACK, PCAP_MAGIC
from kafscope import Json, Kafscope
from paths import SOURCES, WORK
from process import SetupError, run
from report import Difference, report

log = logging.getLogger(__name__)

DIRECTORY = WORK / "registry"
LINKTYPE_RAW = 101
PSH = 0x08
# A filter on decoded fields, and the topics of the records that it selects.
FILTER = 'value.id == "order-17" && value.amount < 0'
FILTERED = ["avro", "protobuf-descriptor", "protobuf-source"]


def test(kafscope: Kafscope) -> bool:
    """Reads the same records from a capture and from a log segment."""
    log.info("installing the serializers and starting Apicurio Registry %s", apicurio.VERSION)
    python = virtual_environment("venv", SOURCES / "python" / "serializers.txt") / "python"
    DIRECTORY.mkdir(exist_ok=True)
    with apicurio.running() as url:
        output = run([python, SOURCES / "registry_records.py", url])
        records = [json.loads(line) for line in output.splitlines()]
        if not records:
            raise SetupError("registry_records.py printed no records")
        capture, segment = _capture(kafscope, records), _segment(kafscope, records)
        options = ["--json", "--schema-registry", url]
        passed = True
        for path in (capture, segment):
            rows = kafscope.lines("records", path, *options)
            passed &= report(f"{path.name}: {len(records)} records", _compare(records, rows))
        rows = kafscope.lines("records", capture, *options, "--filter", FILTER)
        topics = [row["topic"] for row in rows]
        differences = [Difference("topics", f"expected {FILTERED}, found {topics}")]
        return report(FILTER, differences if topics != FILTERED else []) and passed


def _compare(records: list[Json], rows: list[Json]) -> Iterator[Difference]:
    if len(rows) != len(records):
        yield Difference("records", f"expected {len(records)}, found {len(rows)}")
    for record, row in zip(records, rows, strict=False):
        for member in ("key_fields", "value_fields"):
            # As text, because Python finds True equal to 1.
            expected, found = (json.dumps(x.get(member), sort_keys=True) for x in (record, row))
            if expected != found:
                subject = f"{record['topic']} {member}"
                yield Difference(subject, f"expected {expected}, found {found}")


def _capture(kafscope: Kafscope, records: list[Json]) -> Path:
    """Writes one packet with a Produce request that needs no response."""
    topics = [
        {"Name": topic, "PartitionData": [{"Index": 0, "Records": [_batch(records, topic)]}]}
        for topic in dict.fromkeys(record["topic"] for record in records)
    ]
    body = {"TransactionalId": None, "Acks": 0, "TimeoutMs": 30_000, "TopicData": topics}
    request = _encode(kafscope, body, "Produce", "--version=9", "--client-id=interop")
    tcp = struct.pack(">HHIIBBH4x", 50_000, 9092, 1, 1, 5 << 4, PSH | ACK, 0xFFFF) + request
    addresses = socket.inet_aton(HOST) * 2
    ip = struct.pack(">BxH4xBB2x", 0x45, 20 + len(tcp), 64, socket.IPPROTO_TCP) + addresses + tcp
    header = struct.pack("<IHH8xII", PCAP_MAGIC, 2, 4, 0xFFFF, LINKTYPE_RAW)
    path = DIRECTORY / "produce.pcap"
    path.write_bytes(header + struct.pack("<8xII", len(ip), len(ip)) + ip)
    return path


def _segment(kafscope: Kafscope, records: list[Json]) -> Path:
    path = DIRECTORY / f"{0:020}.log"
    path.write_bytes(_encode(kafscope, _batch(records), "--as=RecordBatch"))
    return path


def _batch(records: list[Json], topic: str | None = None) -> Json:
    selected = (record for record in records if topic in (None, record["topic"]))
    return {"records": [{"key": record["key"], "value": record["value"]} for record in selected]}


def _encode(kafscope: Kafscope, value: Json, *arguments: str) -> bytes:
    command = [str(kafscope.binary), "encode", "--hex", *arguments]
    return bytes.fromhex(run(command, stdin=json.dumps(value)))


if __name__ == "__main__":
    sys.exit(standalone.main(__doc__, test))
