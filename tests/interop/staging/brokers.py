"""A two-node cluster with one listener for each recording, which keeps their traffic apart."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster import HOST, SECURITY, Listener
from operated_cluster import OperatedCluster
from process import run
from release import Release

CONTROLLER_NODE = 1
# Not a controller, so that the cluster survives its failure.
BROKER_NODE = 2
NODES = (CONTROLLER_NODE, BROKER_NODE)
USER, PASSWORD = "interop", "interop-password"
OTHER_PORT_OFFSET = 500
MAX_REQUEST_BYTES = 1 << 20


@dataclass(frozen=True)
class Endpoint:
    """A listener on both nodes."""

    number: int
    protocol: str
    advertises_closed_port: bool
    settings: tuple[tuple[str, str], ...]
    proxied: bool

    @property
    def name(self) -> str:
        """The listener's name."""
        return f"STAGE{self.number}"

    def port(self, node: int) -> int:
        """The port on which a node listens."""
        return node * 10_000 + 9092 + self.number

    def advertised_port(self, node: int) -> int:
        """The port that Metadata responses give for a node."""
        return self.port(node) + (
            OTHER_PORT_OFFSET if self.advertises_closed_port or self.proxied else 0
        )

    def bootstrap_port(self, node: int) -> int:
        """The port with which clients are configured."""
        return self.advertised_port(node) if self.proxied else self.port(node)

    def ports(self) -> set[int]:
        """Every port that a client of this listener may connect to."""
        return {
            port
            for node in NODES
            for port in (self.bootstrap_port(node), self.advertised_port(node))
        }


class Brokers(OperatedCluster):
    """A controller that is also a broker, and a second broker."""

    def __init__(self, release: Release, endpoints: Sequence[Endpoint], scratch: Path) -> None:
        super().__init__(release, len(NODES))
        self.certificate = scratch / "certificate.pem"
        self._keystore = scratch / "keystore.pem"
        self._endpoints = endpoints
        self._create_certificate()

    def _create_certificate(self) -> None:
        request = (
            f"req -x509 -newkey rsa:2048 -nodes -subj /CN=broker -addext subjectAltName=IP:{HOST}"
        )
        key = run(["openssl", *request.split(), "-keyout", "-", "-out", self.certificate])
        self._keystore.write_text(key + self.certificate.read_text())

    def _settings(self, node: int) -> dict[str, object]:
        settings = super()._settings(node)
        own = [each for each in Listener if each != Listener.CONTROLLER]
        advertised = [f"{each.name}://{self.address(each, node)}" for each in own]
        bound = advertised.copy()
        if node == CONTROLLER_NODE:
            bound.append(f"CONTROLLER://{self.address(Listener.CONTROLLER)}")
        protocols = [str(settings["listener.security.protocol.map"])]
        for endpoint in self._endpoints:
            bound.append(f"{endpoint.name}://{HOST}:{endpoint.port(node)}")
            advertised.append(f"{endpoint.name}://{HOST}:{endpoint.advertised_port(node)}")
            protocols.append(f"{endpoint.name}:{endpoint.protocol}")
            prefix = f"listener.name.{endpoint.name.lower()}"
            settings |= {f"{prefix}.{name}": value for name, value in endpoint.settings}
            if endpoint.protocol == "SASL_PLAINTEXT":
                settings[f"{prefix}.plain.sasl.jaas.config"] = (
                    f'{SECURITY}.plain.PlainLoginModule required user_{USER}="{PASSWORD}";'
                )
                settings[f"{prefix}.scram-sha-256.sasl.jaas.config"] = (
                    f"{SECURITY}.scram.ScramLoginModule required;"
                )
        # A failed broker is noticed, and a new group formed, as late as in production.
        for name in (
            "broker.heartbeat.interval.ms",
            "broker.session.timeout.ms",
            "group.initial.rebalance.delay.ms",
        ):
            del settings[name]
        return settings | {
            "process.roles": "broker,controller" if node == CONTROLLER_NODE else "broker",
            "controller.quorum.voters": f"{CONTROLLER_NODE}@{self.address(Listener.CONTROLLER)}",
            "listeners": ",".join(bound),
            "advertised.listeners": ",".join(advertised),
            "listener.security.protocol.map": ",".join(protocols),
            "num.network.threads": 1,
            "socket.request.max.bytes": MAX_REQUEST_BYTES,
            "ssl.keystore.type": "PEM",
            "ssl.keystore.location": self._keystore,
            "auto.create.topics.enable": "true",
            "num.partitions": 2,
        }
