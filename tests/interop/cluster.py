"""A disposable KRaft cluster on loopback, whose nodes are both brokers and controllers."""

import signal
import socket
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from enum import IntEnum
from itertools import islice
from pathlib import Path

from process import Service, SetupError, run, service
from release import Release

HOST = "127.0.0.1"
CLUSTER_ID = "a2Fmc2NvcGUtaW50ZXJvcA"
# Below the ephemeral range, so that no client socket takes a port before its node starts.
BASE_PORTS = range(21092, 32000, 100)
SECURITY = "org.apache.kafka.common.security"


class Listener(IntEnum):
    """A node's listeners; the value is the offset from its base port."""

    CLIENT = 0
    CONTROLLER = 1
    REPLICATION = 2
    SASL = 3


class Cluster:
    """Chooses its ports on construction, so that a capture can begin before the nodes start."""

    def __init__(
        self, release: Release, size: int = 2, overrides: Mapping[str, object] | None = None
    ) -> None:
        self.release = release
        self._overrides = overrides or {}
        self._base_ports = dict(enumerate(islice(filter(_is_free, BASE_PORTS), size), start=1))
        if len(self._base_ports) < size:
            raise SetupError(f"no free ports for {size} nodes in {BASE_PORTS}")

    def ports(self, *listeners: Listener) -> list[int]:
        """The ports of these listeners on all nodes."""
        return [base + listener for base in self._base_ports.values() for listener in listeners]

    def address(self, listener: Listener, node: int = 1) -> str:
        """A listener as host:port."""
        return f"{HOST}:{self._base_ports[node] + listener}"

    @contextmanager
    def running(self) -> Iterator[dict[int, Service]]:
        """Starts the nodes and yields them by id. Kills them and deletes their data afterwards."""
        with ExitStack() as stack:
            data = stack.enter_context(tempfile.TemporaryDirectory(dir=self.release.directory))
            configs = {node: self._format(node, Path(data)) for node in self._base_ports}
            nodes = {}
            for node, config in configs.items():
                command = self.release.java("kafka.Kafka", config)
                log = self.release.directory / f"node-{node}.log"
                nodes[node] = stack.enter_context(service(command, log, signal.SIGKILL))
            for started in nodes.values():
                started.wait_for("Kafka Server started")
            yield nodes

    def _format(self, node: int, data: Path) -> Path:
        settings = {"log.dirs": data / f"node-{node}", **self._settings(node), **self._overrides}
        config = data / f"node-{node}.properties"
        config.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        run(self.release.java("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", config))
        return config

    def _settings(self, node: int) -> dict[str, object]:
        replicas = len(self._base_ports)
        voters = (f"{n}@{self.address(Listener.CONTROLLER, n)}" for n in self._base_ports)
        settings: dict[str, object] = {
            "node.id": node,
            "process.roles": "broker,controller",
            "controller.quorum.voters": ",".join(voters),
            "listeners": ",".join(f"{each.name}://{self.address(each, node)}" for each in Listener),
            "listener.security.protocol.map": (
                "CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT,REPLICATION:PLAINTEXT,SASL:SASL_PLAINTEXT"
            ),
            "controller.listener.names": "CONTROLLER",
            "inter.broker.listener.name": "REPLICATION",
            "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
            "listener.name.sasl.plain.sasl.jaas.config": (
                f'{SECURITY}.plain.PlainLoginModule required user_interop="interop-password";'
            ),
            "listener.name.sasl.scram-sha-256.sasl.jaas.config": (
                f"{SECURITY}.scram.ScramLoginModule required;"
            ),
            "delegation.token.secret.key": "interop-token-key",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:ANONYMOUS;User:interop",
            "auto.create.topics.enable": "false",
            "default.replication.factor": replicas,
            "group.initial.rebalance.delay.ms": 0,
            "log.cleaner.dedupe.buffer.size": 2 << 20,
            "metadata.max.idle.interval.ms": 10_000,
            # A busy machine must not cause elections or fence brokers.
            "controller.quorum.fetch.timeout.ms": 20_000,
            "controller.quorum.request.timeout.ms": 20_000,
            "broker.heartbeat.interval.ms": 4_000,
            "broker.session.timeout.ms": 60_000,
        }
        for topic in ("offsets.topic", "transaction.state.log", "share.coordinator.state.topic"):
            settings[f"{topic}.num.partitions"] = 1
            settings[f"{topic}.replication.factor"] = replicas
        for topic in ("transaction.state.log", "share.coordinator.state.topic"):
            settings[f"{topic}.min.isr"] = 1
        if self.release.major < 4:
            settings["group.coordinator.rebalance.protocols"] = "classic,consumer"
        return settings


def _is_free(base_port: int) -> bool:
    try:
        for listener in Listener:
            socket.create_server((HOST, base_port + listener)).close()
    except OSError:
        return False
    return True
