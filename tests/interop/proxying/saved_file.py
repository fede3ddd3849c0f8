"""Checks the capture that a proxy wrote."""

import stat
from collections import Counter
from collections.abc import Collection, Iterator, Set
from pathlib import Path

from kafscope import Kafscope
from process import run
from report import Difference

# The findings of `check` that rest on TCP, or that mean a damaged stream.
TCP_KINDS = {
    *("advertised-listener", "conflict", "gap", "given-up", "idle-timeout", "lost-framing"),
    *("malformed", "network-stall", "snap-cut", "unexpected-response"),
}
TSHARK_FAULTS = (
    "tcp.analysis.lost_segment || tcp.analysis.ack_lost_segment || tcp.analysis.retransmission"
    " || tcp.analysis.out_of_order || tcp.analysis.window_full || tcp.analysis.zero_window"
)


def inspect(kafscope: Kafscope, file: Path, ports: Set[int]) -> Iterator[Difference]:
    """The file must be private, name only the brokers' own ports and have sound TCP streams."""
    if (mode := stat.S_IMODE(file.stat().st_mode)) != 0o600:
        yield Difference("mode", f"{mode:o}")
    exchanges = kafscope.lines("list", file, "--json")
    metadata = kafscope.lines("export", file, "--format=json", '--filter=api == "Metadata"')
    responses = [line["value"] for line in metadata if line.get("kind") == "response"]
    decode_as = [f"-dtcp.port=={port},kafka" for port in ports]
    produce = run(
        ["tshark", "-r", file, *decode_as, "-Ykafka.request_key == 0", *_fields("dstport")]
    )
    for subject, found in {
        "servers": {int(row["server"].rpartition(":")[2]) for row in exchanges},
        "Metadata": {broker["Port"] for body in responses for broker in body["Brokers"]},
        "Produce in tshark": set(map(int, produce.split())) & ports,
    }.items():
        if found != ports:
            yield Difference(subject, f"ports {sorted(found)} instead of {sorted(ports)}")
    if not any("NOT_LEADER_OR_FOLLOWER" in str(row) for row in exchanges):
        yield Difference("leader change", "no client was redirected")
    for stream in run(["tshark", "-r", file, f"-Y{TSHARK_FAULTS}", *_fields("stream")]).split():
        yield Difference("tshark", f"TCP analysis flags a packet of stream {stream}")
    for finding in kafscope.lines("check", file, "--json"):
        if finding.get("kind") in TCP_KINDS:
            yield Difference(f"check: {finding['kind']}", finding["message"])


def reauthentication(kafscope: Kafscope, file: Path, ids: Collection[str]) -> Iterator[Difference]:
    """Each of these clients must have authenticated twice on one connection."""
    rows = kafscope.lines("list", file, "--json", '--filter=api == "SaslHandshake"')
    counts = Counter((row["client_id"], row["connection"]) for row in rows)
    for client_id in set(ids) - {client_id for (client_id, _), n in counts.items() if n > 1}:
        yield Difference(client_id, "never re-authenticated")


def _fields(tcp_field: str) -> list[str]:
    return ["-Tfields", f"-etcp.{tcp_field}"]
