"""Starts `kafscope --proxy`."""

import os
import re
import signal
import socket
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from cluster import HOST
from process import Command, Service, service
from proxying.certificates import PASSWORD

TIMEOUT_S = 60
NOBODY = 65534
API_VERSIONS = 18


@dataclass(frozen=True)
class Proxy:
    """A running proxy. The service's log is its standard error."""

    service: Service
    port: int
    output: Path

    @property
    def address(self) -> str:
        """The bootstrap address for clients."""
        return f"{HOST}:{self.port}"

    def answers(self, user: int | None = None) -> bool:
        """Whether an ApiVersions request gets a response. Only root can send it as another user."""
        own = os.geteuid()
        os.seteuid(own if user is None else user)
        try:
            connection = socket.create_connection((HOST, self.port), TIMEOUT_S)
        finally:
            os.seteuid(own)
        correlation_id = b"ping"
        with connection:
            try:
                connection.sendall(struct.pack(">ihh4sh", 10, API_VERSIONS, 0, correlation_id, -1))
                return (
                    connection.recv(8, socket.MSG_PEEK | socket.MSG_WAITALL)[4:] == correlation_id
                )
            except ConnectionError:
                return False

    def interrupt(self) -> int:
        """Ends the proxy as Ctrl-C does, and returns its exit status."""
        self.service.process.send_signal(signal.SIGINT)
        return self.service.process.wait(TIMEOUT_S)


@dataclass(frozen=True)
class Launcher:
    """A binary, and the directory for its output."""

    binary: Path
    logs: Path

    @contextmanager
    def start(
        self, name: str, arguments: Command, user: int | None = None, port: int = 0
    ) -> Iterator[Proxy]:
        """Runs a command, by default on a free port. `--proxy` gets `--tls`.

        Only root can choose a user.
        """
        command = [self.binary, *arguments, "--listen", f"{HOST}:{port}"]
        if "--proxy" in arguments:
            command.append("--tls")
        if user is not None:
            command = ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups", *command]
        output, log = self.logs / f"{name}.out", self.logs / f"{name}.log"
        state = self.binary.parent / f"state-{user}"
        env = {"KAFSCOPE_TLS_PASSWORD": PASSWORD, "XDG_STATE_HOME": str(state)}
        with output.open("wb") as out, service(command, log, signal.SIGINT, env, out) as started:
            started.wait_for(f"bootstrap.servers={HOST}:", TIMEOUT_S)
            printed = re.findall(r"bootstrap\.servers=[\d.]+:(\d+)", log.read_text())
            yield Proxy(started, int(printed[0]), output)
