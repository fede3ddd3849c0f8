"""The hosts and the cluster of faulty rounds. The recorder's namespace routes between them."""

import json
import os
import socket
import time
from collections.abc import Iterable
from concurrent.futures import Future
from pathlib import Path
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient
from confluent_kafka.admin._scram import (
    ScramCredentialInfo,
    ScramMechanism,
    UserScramCredentialUpsertion,
)
from confluent_kafka.cimpl import NewPartitions, NewTopic

from kafscope import Json
from process import Command, run
from random_rounds.faulty import sasl
from random_rounds.faulty.plan import (
    BROKERS,
    MAX_APPS,
    NAMES,
    PARTITIONS,
    SPARE_BROKER,
    Topics,
    app_address,
    broker_address,
)
from random_rounds.network import Host, gateway, ip
from random_rounds.timing import wait_until
from random_rounds.workspace import Process, Workspace, spawn

CONTROLLER = 9
NODES = (CONTROLLER, *BROKERS, SPARE_BROKER)
BOOTSTRAP = ",".join(f"{broker_address(node)}:9092" for node in BROKERS)
SASL_BOOTSTRAP = ",".join(f"{broker_address(node)}:{sasl.PORT}" for node in BROKERS)
CLIENT_BRIDGE = "clients"
SETTINGS = {
    "controller.quorum.voters": f"{CONTROLLER}@{broker_address(CONTROLLER)}:9093",
    "controller.listener.names": "CONTROLLER",
    "listener.security.protocol.map": (
        f"CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,{sasl.PROTOCOL}:{sasl.PROTOCOL}"
    ),
    "auto.create.topics.enable": "false",
    "auto.leader.rebalance.enable": "false",
    "min.insync.replicas": 2,
    "replica.lag.time.max.ms": 10000,
    "offsets.topic.num.partitions": 3,
    "transaction.state.log.num.partitions": 3,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 2000,
    "group.initial.rebalance.delay.ms": 0,
    "group.consumer.session.timeout.ms": 10000,
    "group.consumer.min.session.timeout.ms": 10000,
    "group.consumer.heartbeat.interval.ms": 2000,
    "group.consumer.min.heartbeat.interval.ms": 2000,
    "num.network.threads": 2,
    "num.io.threads": 3,
    "log.cleaner.dedupe.buffer.size": 2000000,
    "log.index.size.max.bytes": 40000,
}
SETTLE_TIMEOUT_S = 180
SCRAM_ITERATIONS = 4096


class Lab:
    """Three brokers and a spare, a controller that is never harmed, and the applications' hosts."""

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self.hosts = _create_hosts()
        _disable_java_dns(workspace.scratch)
        self.nodes: dict[int, Process] = {}
        self._jvm: Process | None = None
        self._configs = {node: self._format(node) for node in NODES}
        for node in (CONTROLLER, *BROKERS):
            self.start(node)
        self._admin: Any = AdminClient(
            {"bootstrap.servers": BOOTSTRAP, "log_level": 0, "reconnect.backoff.max.ms": 500}
        )
        self.settle()

    def start(self, node: int) -> None:
        """Starts a node, or starts it again."""
        java = self.workspace.java("kafka.Kafka", self._configs[node])
        log = self.workspace.logs / f"node-{node}.log"
        self.nodes[node] = spawn(self.hosts[broker_address(node)].command(java), log)

    def stop(self, node: int) -> None:
        """Returns when a broker has ended its controlled shutdown."""
        process = self.nodes.pop(node)
        process.terminate()
        process.wait(SETTLE_TIMEOUT_S)

    def java_apps(self) -> Command:
        """The command of a JVM that runs applications."""
        option = f"-Djava.library.path={self.workspace.scratch}"
        return self.workspace.java("FaultyApp", option=option)

    def common_jvm(self) -> Process:
        """The JVM of the applications that get no signal. It is started anew if it has ended."""
        if self._jvm is None or self._jvm.poll() is not None:
            self._jvm = spawn(self.java_apps(), self.workspace.logs / "java.log")
        return self._jvm

    def settle(self) -> None:
        """Waits until every replica is in sync and every partition has its preferred leader."""
        wait_until("a healthy cluster", self._try_to_settle, SETTLE_TIMEOUT_S)

    def create_topics(self, topics: Topics) -> None:
        """Creates topics with the given replicas for each partition."""
        new = [NewTopic(name, PARTITIONS, replica_assignment=each) for name, each in topics.items()]
        _wait_for_all(self._admin.create_topics(new))

    def delete_topics(self, topics: Iterable[str]) -> None:
        """Returns when the controller has deleted the topics."""
        if names := list(topics):
            _wait_for_all(self._admin.delete_topics(names))

    def grow_topics(self, topics: Iterable[str], partitions: int) -> None:
        """Adds partitions until each topic has that many."""
        new = [NewPartitions(name, partitions) for name in topics]
        _wait_for_all(self._admin.create_partitions(new))

    def reassign(self, topics: Topics) -> None:
        """Moves partitions to the given replicas, and elects the preferred leaders of all."""
        run(self._reassignment(topics), timeout_s=SETTLE_TIMEOUT_S)

    def set_password(self, user: str, password: str) -> None:
        """Creates or changes a user of SCRAM."""
        info = ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, SCRAM_ITERATIONS)
        change = UserScramCredentialUpsertion(user, info, password.encode())
        _wait_for_all(self._admin.alter_user_scram_credentials([change]))

    def _reassignment(self, topics: Topics) -> Command:
        return self.workspace.java("Reassignment", BOOTSTRAP, json.dumps(topics))

    def _format(self, node: int) -> Path:
        address = broker_address(node)
        own: dict[str, object]
        if node == CONTROLLER:
            own = {"process.roles": "controller", "listeners": f"CONTROLLER://{address}:9093"}
        else:
            listeners = f"PLAINTEXT://{address}:9092,{sasl.PROTOCOL}://{address}:{sasl.PORT}"
            own = {"process.roles": "broker", "listeners": listeners} | sasl.broker_settings(NAMES)
        return self.workspace.format_node(node, {**own, **SETTINGS})

    def _try_to_settle(self) -> bool:
        try:
            cluster = self._admin.list_topics(timeout=2)
            partitions = [
                each for topic in cluster.topics.values() for each in topic.partitions.values()
            ]
            is_in_sync = all(len(each.isrs) == len(each.replicas) for each in partitions)
            if cluster.brokers.keys() == self.nodes.keys() - {CONTROLLER} and is_in_sync:
                if all(each.leader == each.replicas[0] for each in partitions):
                    return True
                # A failed election is repeated with the next attempt.
                run(self._reassignment({}), statuses=(0, 1))
        except KafkaException:
            pass  # A broker that is still starting may not answer.
        time.sleep(0.3)
        return False


def read_back(topic: str) -> list[tuple[str, int | None, int | None]]:
    """Each record of a topic with its partition and offset, including aborted ones."""
    config: Json = {
        "bootstrap.servers": BOOTSTRAP,
        "group.id": "read-back",
        "enable.auto.commit": False,
        "isolation.level": "read_uncommitted",
        "enable.partition.eof": True,
        "fetch.wait.max.ms": 10,
        "log_level": 0,
    }
    consumer = Consumer(config)
    partitions = consumer.list_topics(topic, timeout=30).topics[topic].partitions
    consumer.assign([TopicPartition(topic, each, OFFSET_BEGINNING) for each in partitions])
    records = []
    ended: set[int | None] = set()
    while len(ended) < len(partitions):
        if (message := consumer.poll(30)) is None:
            raise TimeoutError(f"cannot read back {topic}")
        if (error := message.error()) is None:
            value = (message.value() or b"").decode()
            records.append((value, message.partition(), message.offset()))
        elif error.code() == KafkaError._PARTITION_EOF:
            ended.add(message.partition())
    consumer.close()
    return records


def filter_routed_packets(rules: Iterable[str]) -> None:
    """Replaces the nftables rules of the recorder's namespace."""
    chain = "\n".join(["type filter hook forward priority 0", *rules])
    table = f"table ip fault {{\nchain routed {{\n{chain}\n}}\n}}\n"
    run(["nft", "-f", "-"], stdin=f"flush ruleset\n{table}")


def _wait_for_all(futures: dict[str, Future[None]]) -> None:
    for future in futures.values():
        future.result()


def _disable_java_dns(directory: Path) -> None:
    """With SASL, Java looks up the names of addresses, and no name server is in reach."""
    hosts = directory / "hosts"
    hosts.write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
    os.environ["JAVA_TOOL_OPTIONS"] = f"-Djdk.net.hosts.file={hosts}"


def _create_hosts() -> dict[str, Host]:
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    # With this switch on, the resets of nftables bypass the bridge, and so the capture.
    bridge_filter = Path("/proc/sys/net/bridge/bridge-nf-call-iptables")
    if bridge_filter.exists():
        bridge_filter.write_text("0")
    bridges = {f"node{node}": [broker_address(node)] for node in NODES}
    bridges[CLIENT_BRIDGE] = [app_address(index) for index in range(MAX_APPS)]
    hosts: dict[str, Host] = {}
    for bridge, addresses in bridges.items():
        ip(f"link add {bridge} up type bridge")
        ip(f"address add {gateway(addresses[0])}/24 dev {bridge}")
        hosts |= {address: Host(address, bridge) for address in addresses}
    return hosts
