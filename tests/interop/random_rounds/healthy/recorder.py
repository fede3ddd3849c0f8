"""Records healthy rounds on one broker, with clients on its own host and on two others."""

import json
import os
import socket
import sys
import threading
import time
from collections.abc import Sequence
from dataclasses import asdict
from datetime import UTC, datetime
from typing import Any

from confluent_kafka import ConsumerGroupTopicPartitions, IsolationLevel, TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec  # type: ignore[attr-defined]
from confluent_kafka.cimpl import NewPartitions, NewTopic

from kafscope import Json
from process import Command, Service
from random_rounds.healthy.plan import BROKER, HOSTS, JAVA_HOST, App, draw
from random_rounds.network import Host, ip, tcpdump
from random_rounds.workspace import Process, Workspace, python, run_recorder, spawn, submit
from release import JAVA

# The recorder's own requests go to this listener, which is not captured.
LEDGER_HOST, LEDGER_PORT = "127.0.0.1", 9094
PRIVATE_LISTENERS = f"CONTROLLER://127.0.0.1:9093,LEDGER://{LEDGER_HOST}:{LEDGER_PORT}"
SETTINGS = {
    "process.roles": "broker,controller",
    "controller.quorum.bootstrap.servers": "127.0.0.1:9093",
    "listeners": f"PLAINTEXT://:9092,{PRIVATE_LISTENERS}",
    "advertised.listeners": f"PLAINTEXT://{BROKER}:9092,{PRIVATE_LISTENERS}",
    "inter.broker.listener.name": "LEDGER",
    "controller.listener.names": "CONTROLLER",
    "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,LEDGER:PLAINTEXT",
    "log.cleaner.enable": "false",
    "log.index.size.max.bytes": 65536,
    "offsets.topic.replication.factor": 1,
    "offsets.topic.num.partitions": 4,
    "share.coordinator.state.topic.replication.factor": 1,
    "share.coordinator.state.topic.min.isr": 1,
    "share.coordinator.state.topic.num.partitions": 4,
    "transaction.state.log.replication.factor": 1,
    "transaction.state.log.min.isr": 1,
    "transaction.state.log.num.partitions": 4,
}
# The coordinator logs the epochs that it gives to members only at this level.
COORDINATOR_LOGGER = "log4j.logger.org.apache.kafka.coordinator.group.GroupMetadataManager=DEBUG"
CAPTURE = ("-i", "any", "-U", "-B", "16384", "tcp port 9092")
# tcpdump collects packets from the kernel once a second.
DRAIN_S = 1.3
ROUND_TIMEOUT_S = 75
API_VERSIONS_REQUEST = bytes.fromhex("0000000a 0012 0000 00000001 0000")
PROBE_INTERVAL_S = 0.1
PROBE_STALL_S = 0.35


def record(workspace: Workspace, seeds: Sequence[int]) -> None:
    """Records one round for each seed, all on the same broker."""
    lab = Lab(workspace)
    for seed in seeds:
        lab.record(seed)


class Lab:
    """The broker, and the worker processes that run the clients as threads."""

    def __init__(self, workspace: Workspace) -> None:
        self._workspace = workspace
        self._events: list[Json] = []
        self._workers: dict[str, Process] = {}
        ip(f"address add {BROKER}/32 dev lo")
        self._broker = self._start_broker()
        self._start_worker(BROKER, python("healthy.worker"))
        for address in HOSTS[1:]:
            host = Host(address)
            self._start_worker(address, host.command(python("healthy.worker")))
            if address == JAVA_HOST:
                self._start_worker("java", host.command(workspace.java("HealthyReplica")))
        self._broker.wait_for("Kafka Server started")
        config: Json = {"bootstrap.servers": f"{LEDGER_HOST}:{LEDGER_PORT}", "log_level": 0}
        self._admin: Any = AdminClient(config)
        self._admin.list_topics(timeout=120)
        threading.Thread(target=self._probe_broker, daemon=True).start()

    def record(self, seed: int) -> None:
        """Plays the plan of a seed, and saves its capture and its ledger."""
        apps = draw(seed)
        topics = [NewTopic(app.topic, app.partitions) for app in apps]
        for created in self._admin.create_topics(topics).values():
            created.result()
        self._events.clear()
        log_start = self._broker.log.stat().st_size
        pcap = self._workspace.scratch / "round.pcap"
        tcpdump_log = self._workspace.logs / "tcpdump.log"
        with tcpdump(CAPTURE, pcap, tcpdump_log):
            zero = self._play(apps)
            time.sleep(DRAIN_S)
        end = time.time()
        ledger = {
            "seed": seed,
            "zero": zero,
            "end": end,
            "tcpdump": tcpdump_log.read_text(),
            "load": os.getloadavg()[0],
            "apps": [asdict(app) for app in apps],
            "events": sorted(self._events, key=lambda event: event["time"]),
            "broker_log": self._read_broker_log(log_start, apps),
            "log_ends": self._log_ends(apps),
            "commits": self._commits(apps),
        }
        self._workspace.save(seed, pcap, ledger, f"{len(apps)} applications, {end - zero:.0f} s")

    def _start_broker(self) -> Service:
        workspace = self._workspace
        config = workspace.format_node(1, SETTINGS, "--standalone")
        log4j = workspace.scratch / "log4j.properties"
        log4j.write_text(f"{(JAVA / 'log4j.properties').read_text()}{COORDINATOR_LOGGER}\n")
        option = f"-Dlog4j.configuration={log4j.as_uri()}"
        log = workspace.logs / "broker.log"
        return Service(spawn(workspace.java("kafka.Kafka", config, option=option), log), log)

    def _start_worker(self, name: str, command: Command) -> None:
        worker = spawn(command, self._workspace.logs / "clients.log", pipes_output=True)
        self._workers[name] = worker
        threading.Thread(target=self._collect_events, args=[worker], daemon=True).start()

    def _collect_events(self, worker: Process) -> None:
        for line in worker.stdout or []:
            self._events.append(json.loads(line))

    def _log(self, who: str, event: str, **fields: object) -> None:
        self._events.append({"time": time.time(), "who": who, "event": event, **fields})

    def _probe_broker(self) -> None:
        """Logs a stall whenever a sleep and an ApiVersions exchange take too long together."""
        probe = socket.create_connection((LEDGER_HOST, LEDGER_PORT))
        responses = probe.makefile("rb")
        while True:
            before = time.time()
            time.sleep(PROBE_INTERVAL_S)
            probe.sendall(API_VERSIONS_REQUEST)
            responses.read(int.from_bytes(responses.read(4)))
            if (elapsed := time.time() - before) > PROBE_STALL_S:
                self._log("broker", "stall", seconds=round(elapsed, 3))

    def _play(self, apps: list[App]) -> float:
        """Runs the applications until all have closed, and returns when they began."""
        zero = time.time() + 0.3
        replicas = [replica for app in apps for replica in app.replicas]
        for replica in replicas:
            worker = self._workers["java" if replica.library == "java" else replica.host]
            submit(worker, {"zero": zero, "replica": asdict(replica)})
        for app in apps:
            if app.grows_at:
                timer = threading.Timer(app.grows_at, self._add_partition, [app])
                timer.daemon = True
                timer.start()
        lives = {(replica.name, life) for replica in replicas for life in range(len(replica.lives))}
        while unfinished := lives - self._closed_lives():
            if time.time() > zero + ROUND_TIMEOUT_S:
                self._log("recorder", "error", text=f"not closed: {unfinished}")
                break
            time.sleep(0.25)
        return zero

    def _closed_lives(self) -> set[tuple[str, int]]:
        return {(each["who"], each["life"]) for each in self._events if each["event"] == "closed"}

    def _add_partition(self, app: App) -> None:
        config: Json = {"bootstrap.servers": f"{BROKER}:9092", "client.id": f"{app.topic}-admin"}
        admin = AdminClient(config)
        admin.create_partitions([NewPartitions(app.topic, app.partitions + 1)])[app.topic].result()
        self._log(app.topic, "partition-added")

    def _read_broker_log(self, start: int, apps: list[App]) -> list[tuple[float, str]]:
        """The time and the text of each line after byte `start` that is about the applications."""
        with self._broker.log.open("rb") as log:
            log.seek(start)
            lines = log.read().decode(errors="replace").splitlines()
        entries = []
        for line in lines:
            if line[:1].isdigit() and any(app.topic in line for app in apps):
                day, clock, text = line.rstrip().split(" ", 2)
                moment = datetime.fromisoformat(f"{day}T{clock}").replace(tzinfo=UTC)
                entries.append((moment.timestamp(), text))
        return entries

    def _log_ends(self, apps: list[App]) -> dict[str, int]:
        latest = OffsetSpec.latest()  # type: ignore[no-untyped-call]
        partitions = {
            TopicPartition(app.topic, partition): latest
            for app in apps
            for partition in range(app.partitions + bool(app.grows_at))
        }
        ends = self._admin.list_offsets(partitions, isolation_level=IsolationLevel.READ_UNCOMMITTED)
        return {f"{each.topic}-{each.partition}": end.result().offset for each, end in ends.items()}

    def _commits(self, apps: list[App]) -> dict[str, dict[int, int]]:
        groups = {
            replica.config["group.id"]
            for app in apps
            for replica in app.replicas
            if replica.role == "consumer" and replica.style != "share"
        }
        commits = {}
        for group in sorted(groups):
            answers = self._admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)])
            partitions = answers[group].result().topic_partitions
            commits[group] = {each.partition: each.offset for each in partitions}
        return commits


if __name__ == "__main__":
    sys.exit(run_recorder(record))
