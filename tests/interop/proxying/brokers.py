"""A three-node cluster with TLS listeners."""

from enum import IntEnum

from cluster import SECURITY, Listener
from operated_cluster import OperatedCluster
from proxying.certificates import Authority
from release import Release

# Each certificate has only its node's name, so a proxy that verifies another name fails.
HOSTS = {1: "localhost", 2: "127.0.0.2", 3: "127.0.0.3"}
MECHANISMS = ("PLAIN", "SCRAM-SHA-256", "OAUTHBEARER")
REAUTHENTICATION_MS = 5000


class TlsListener(IntEnum):
    """The value is the offset from a node's base port."""

    SASL_TLS = len(Listener)
    MUTUAL = len(Listener) + 1
    EXPIRED = len(Listener) + 2


class TlsBrokers(OperatedCluster):
    """Topics that are created automatically have one replica; all others have three."""

    def __init__(self, release: Release, authority: Authority) -> None:
        super().__init__(release, len(HOSTS))
        self.authority = authority
        self.client = authority.issue("interop")
        self._expired = authority.issue("expired", HOSTS[1], days=-1)

    def tls_port(self, listener: TlsListener, node: int = 1) -> int:
        """The port of a listener."""
        return self._base_ports[node] + listener

    def tls_address(self, listener: TlsListener, node: int = 1) -> str:
        """A listener as the node advertises it."""
        return f"{HOSTS[node]}:{self.tls_port(listener, node)}"

    def _settings(self, node: int) -> dict[str, object]:
        settings = super()._settings(node)
        for each in TlsListener:
            protocol = "SASL_SSL" if each == TlsListener.SASL_TLS else "SSL"
            for name, entry in {
                "listeners": f"{each.name}://{self.tls_address(each, node)}",
                "listener.security.protocol.map": f"{each.name}:{protocol}",
            }.items():
                settings[name] = f"{settings[name]},{entry}"
        for mechanism in ("plain", "scram-sha-256"):
            jaas = f"{mechanism}.sasl.jaas.config"
            settings[f"listener.name.sasl_tls.{jaas}"] = settings[f"listener.name.sasl.{jaas}"]
        return settings | {
            "listener.name.sasl_tls.sasl.enabled.mechanisms": ",".join(MECHANISMS),
            "listener.name.sasl_tls.oauthbearer.sasl.jaas.config": (
                f"{SECURITY}.oauthbearer.OAuthBearerLoginModule required"
                ' unsecuredLoginStringClaim_sub="broker";'
            ),
            "connections.max.reauth.ms": REAUTHENTICATION_MS,
            "ssl.keystore.type": "PEM",
            "ssl.keystore.location": self.authority.issue(f"node-{node}", HOSTS[node]).pem,
            "ssl.truststore.type": "PEM",
            "ssl.truststore.location": self.authority.certificate,
            "listener.name.mutual.ssl.client.auth": "required",
            "listener.name.expired.ssl.keystore.location": self._expired.pem,
            "super.users": f"{settings['super.users']};User:CN=interop",
            "num.network.threads": 1,
            "auto.create.topics.enable": "true",
            "default.replication.factor": 1,
            "num.partitions": len(HOSTS),
            # Every node is a coordinator, so a restart moves some groups and transactions.
            "offsets.topic.num.partitions": len(HOSTS),
            "transaction.state.log.num.partitions": len(HOSTS),
        }
