"""Records loopback traffic on given ports with tcpdump."""

import gzip
import signal
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster import HOST
from process import SetupError, service

INTERFACE = "lo" if sys.platform == "linux" else "lo0"
BUFFER_KIB = 65536
# tcpdump collects packets from the kernel once a second and loses the rest when it is stopped.
DRAIN_S = 2


@contextmanager
def capture(ports: Iterable[int], output: Path) -> Iterator[None]:
    """Writes the packets sent during the block to `output`, a gzip-compressed pcap file."""
    any_port = " or ".join(f"tcp port {port}" for port in ports)
    expression = f"host {HOST} and ({any_port})"
    with tempfile.TemporaryDirectory() as scratch:
        pcap, log = Path(scratch, "capture.pcap"), Path(scratch, "tcpdump.log")
        command = ["tcpdump", "-i", INTERFACE, "-B", str(BUFFER_KIB), "-w", str(pcap), expression]
        with service(command, log, signal.SIGTERM) as tcpdump:
            tcpdump.wait_for("listening on")
            yield
            time.sleep(DRAIN_S)
        if "\n0 packets dropped by kernel" not in log.read_text():
            raise SetupError(f"{output.name} is incomplete:\n{log.read_text()}")
        output.parent.mkdir(parents=True, exist_ok=True)
        output.write_bytes(gzip.compress(pcap.read_bytes(), mtime=0))
