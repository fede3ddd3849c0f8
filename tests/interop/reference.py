"""Kafka's own reading of a recording, stored beside it as NAME.kafka.jsonl.gz."""

import gzip
import json
from pathlib import Path

from framing import frames
from kafscope import Json
from process import SetupError, run
from release import Release


def decode(release: Release, recording: Path) -> list[Json]:
    """Decodes every message with Kafka's classes, and stores the result for `cargo test`."""
    lines = [
        f"{frame.client} {frame.server} {frame.kind} {frame.data.hex()}\n"
        for frame in frames(gzip.decompress(recording.read_bytes()))
    ]
    if not lines:
        raise SetupError(f"{recording} holds no Kafka message")
    decoded = run(release.java("Reference"), stdin="".join(lines)).encode()
    stored = recording.with_name(recording.name.removesuffix(".pcap.gz") + ".kafka.jsonl.gz")
    stored.write_bytes(gzip.compress(decoded, mtime=0))
    return [json.loads(line) for line in decoded.splitlines()]
