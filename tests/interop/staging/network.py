"""A private network namespace, in which ports are free and packets can be dropped (Linux only)."""

import ctypes
import os
import sys
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager

from process import SetupError, run

CLONE_NEWNET = 0x40000000
ETHERNET_MTU = 1500
# Longer than any IP packet that holds only a TCP header with options.
BARE_SEGMENT_BYTES = 80


class Namespace:
    """Moves this thread, and the threads and processes that it starts, to a new namespace."""

    def __init__(self) -> None:
        if sys.platform != "linux":
            raise SetupError("recording needs Linux network namespaces")
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            reason = os.strerror(ctypes.get_errno())
            raise SetupError(f"cannot create a network namespace: {reason}")
        run(["ip", "link", "set", "lo", "up", "mtu", str(ETHERNET_MTU)])

    def packet_loss(
        self, ports: Iterable[int], direction: str, one_in: int
    ) -> AbstractContextManager[None]:
        """Drops every nth data segment to ("dport") or from ("sport") the ports.

        The drop happens after the capture point, so the recording has both transmissions.
        """
        rule = f"ip length > {BARE_SEGMENT_BYTES} numgen inc mod {one_in} == {one_in - 1} drop"
        return _filter(ports, direction, [rule])

    def firewall(
        self, ports: Iterable[int], idle_s: int, verdict: str
    ) -> AbstractContextManager[None]:
        """Forgets idle connections to the ports, and gives their later packets an nft verdict."""
        remember = f"update @flows {{ tcp sport timeout {idle_s}s }} accept"
        rules = [f"tcp flags syn {remember}", f"tcp sport @flows {remember}", verdict]
        return _filter(ports, "dport", rules)


@contextmanager
def _filter(ports: Iterable[int], direction: str, rules: Iterable[str]) -> Iterator[None]:
    numbers = [str(port) for port in ports]
    table = f"ip stage{numbers[0]}"
    chain = "; ".join(f"tcp {direction} {{ {', '.join(numbers)} }} {rule}" for rule in rules)
    definition = f"""table {table} {{
        set flows {{ type inet_service; flags dynamic, timeout; }}
        chain input {{ type filter hook input priority 0; {chain}; }}
    }}
    """
    run(["nft", "-f", "-"], stdin=definition)
    try:
        yield
    finally:
        run(["nft", f"delete table {table}"])
