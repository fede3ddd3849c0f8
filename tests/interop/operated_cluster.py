"""A cluster with an admin client, whose nodes can be restarted."""

import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

from cluster import Cluster, Listener
from process import Service, SetupError, coprocess, service
from release import Release

RESYNC_TIMEOUT_S = 60


class OperatedCluster(Cluster):
    """The cluster, and what an operator can do to it while it runs."""

    def __init__(self, release: Release, size: int) -> None:
        super().__init__(release, size)
        self._stack = ExitStack()
        self._operator_lock = threading.Lock()

    @contextmanager
    def serving(self) -> Iterator[None]:
        """Runs the nodes and an admin client during the block."""
        with self.running() as nodes, self._stack:
            self._nodes: dict[int, Service] = nodes
            operator = self.release.java("Operator", self.address(Listener.CLIENT), str(len(nodes)))
            log = self.release.directory / "operator.log"
            self._operator = self._stack.enter_context(coprocess(operator, log))
            yield

    def operate(self, *words: object) -> None:
        """Runs a command of Operator.java."""
        command = " ".join(map(str, words))
        assert self._operator.stdin and self._operator.stdout
        with self._operator_lock:
            self._operator.stdin.write(f"{command}\n".encode())
            answer = self._operator.stdout.readline().decode().strip()
        if answer != "ok":
            raise SetupError(f"{command}: {answer or 'the admin client exited'}")

    def process(self, node: int) -> subprocess.Popen[bytes]:
        """The current process of a node."""
        return self._nodes[node].process

    def recover(self, node: int) -> None:
        """Starts a node if it has stopped, and gives it back its partitions once it is in sync."""
        old = self._nodes[node]
        if old.process.poll() is not None:
            assert isinstance(old.process.args, list)
            log = old.log.with_stem(f"{old.log.stem}+")
            started = self._stack.enter_context(service(old.process.args, log, signal.SIGKILL))
            self._nodes[node] = started
            started.wait_for("Kafka Server started")
        for _ in range(RESYNC_TIMEOUT_S):
            with suppress(SetupError):
                return self.operate("restore-leaders")
            time.sleep(1)
        return self.operate("restore-leaders")
