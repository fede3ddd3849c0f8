"""Hosts, which are network namespaces attached to the recorder's own, and their capture."""

import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from process import Command, SetupError, run, service


class Host:
    """A network namespace with one address in a /24, whose first address is the gateway.

    The gateway is in the recorder's namespace: on the bridge if there is one, or else on the
    host's own link.
    """

    def __init__(self, address: str, bridge: str | None = None) -> None:
        # The namespace lasts as long as this process, which ends with the recorder.
        self._holder = subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE
        )
        if not (self._holder.stdout and self._holder.stdout.readline()):
            raise SetupError(f"cannot create a network namespace for {address}")
        self.namespace = f"/proc/{self._holder.pid}/ns/net"
        link = f"v{address}"
        ip(f"link add {link} up type veth peer name eth0 netns {self._holder.pid}")
        if bridge:
            ip(f"link set {link} master {bridge}")
        else:
            ip(f"address add {gateway(address)}/24 dev {link}")
        setup = [
            "link set lo up",
            "link set eth0 up",
            f"address add {address}/24 dev eth0",
            f"route add default via {gateway(address)}",
        ]
        run(self.command(["ip", "-batch", "-"]), stdin="\n".join(setup) + "\n")

    def command(self, command: Command) -> Command:
        """The command that runs `command` on this host."""
        return ["nsenter", f"--net={self.namespace}", *command]


def gateway(address: str) -> str:
    """The first address of a host's /24."""
    return f"{address.rpartition('.')[0]}.1"


def ip(arguments: str) -> None:
    """Runs `ip` in the recorder's namespace."""
    run(["ip", *arguments.split()])


@contextmanager
def tcpdump(arguments: Command, pcap: Path, log: Path) -> Iterator[None]:
    """Captures during the block. Afterwards the log ends with the count of dropped packets."""
    command: Command = ["tcpdump", "-Z", "root", "-w", pcap, *arguments]
    with service(command, log, signal.SIGTERM) as started:
        started.wait_for("listening on")
        yield
