"""Locations of the sources and of everything that is downloaded, built or recorded.

As a program, it fails if one of the repository's files that the tests name is missing.
"""

import sys
from pathlib import Path

SOURCES = Path(__file__).resolve().parent
REPOSITORY = SOURCES.parent.parent
WORK = REPOSITORY / "target" / "interop"

# Relative to the repository.
INPUTS = {
    "definitions": "src/protocol/schema/messages",
    "apis": "src/protocol/schema/api.rs",
    "errors": "src/protocol/explain/error_table.rs",
    "recordings": "tests/data/apache",
    "spark_job": "samples/spark/export_fleet.py",
    "sample_capture": "samples/cluster.pcap.zst",
    "sample_dump": "samples/tcpdump.txt",
}

if __name__ == "__main__":
    missing = [path for path in INPUTS.values() if not (REPOSITORY / path).exists()]
    if missing:
        sys.exit(f"{__file__}: no such file or directory: {', '.join(missing)}")
