"""Draws the applications and the fault of a faulty round.

A seed names a plan only as long as the order of the draws stays the same.
"""

import random
from dataclasses import dataclass, field

BROKERS = (1, 2, 3)
ROUND_SECONDS = 45
PARTITIONS = 3
REPLICATION_FACTOR = 3
MAX_APPS = 5

FAULTS = (
    *("none", "restart", "election", "delete-topic"),
    *("kill-broker", "freeze-broker", "isolate-broker", "split-broker"),
    *("drop-broker", "reset-broker", "drop-client", "reset-client"),
    *("kill-consumer", "freeze-consumer", "slow-consumer", "kill-transaction"),
)
NAMES = ["billing", "search", "mailer", "checkout", "pricing", "audit", "shipping"]
# Pairs of request.timeout.ms and delivery.timeout.ms.
TIMEOUTS = [(3000, 8000), (5000, 12000), (8000, 20000), (30000, 120000)]
# Pairs of acks and enable.idempotence. A pair that is listed twice is twice as likely.
GUARANTEES = [
    *(("0", False), ("1", False), ("1", False)),
    *(("all", False), ("all", True), ("all", True)),
]

Config = dict[str, str | int | bool]


@dataclass
class App:
    """A producer or a consumer on a host of its own."""

    name: str
    address: str
    library: str
    role: str
    topic: str
    config: Config
    interval: float = 0.0  # A producer's pause between records, in seconds.
    commit: str = ""  # How a consumer commits: auto, sync or async.


@dataclass
class Fault:
    """What goes wrong and to whom. Times are seconds from the start of the round."""

    kind: str
    start: float
    length: float
    broker: int | None = None
    client: str | None = None
    topic: str | None = None
    replies_only: bool = False  # Only the packets towards clients are dropped.

    def describe(self) -> str:
        """The kind and the target, such as "drop-client billing 2"."""
        parts = (self.kind, self.client, self.broker, self.topic)
        return " ".join(str(part) for part in parts if part)


@dataclass
class Plan:
    """Everything that a seed fixes."""

    seed: int
    fault: Fault
    capture_start: float  # Above zero, the capture misses how the clients connect.
    apps: list[App] = field(default_factory=list)
    # The replicas of each partition of each topic.
    topics: dict[str, list[list[int]]] = field(default_factory=dict)


def broker_address(node: int) -> str:
    """Each node has a subnet of its own, so that its traffic is routed and can be filtered."""
    return f"10.2.{node}.2"


def app_address(index: int) -> str:
    """All applications are in one subnet."""
    return f"10.1.0.{11 + index}"


def draw(seed: int) -> Plan:
    """Three to five applications, of which the first produces and the second consumes."""
    rng = random.Random(seed)
    start = round(rng.uniform(9, 14), 1)
    length = round(rng.uniform(4, 24), 1)
    plan = Plan(seed, Fault(_fault_kind(seed), start, length), capture_start=rng.choice([0, 4]))
    roles = ["producer", "consumer"]
    roles += rng.choices(roles, k=rng.randint(1, MAX_APPS - 2))
    groups: dict[str, Config] = {}
    for role, name in zip(roles, rng.sample(NAMES, len(roles)), strict=True):
        library = rng.choice(["java", "librdkafka"])
        if role == "producer":
            _add_producer(rng, plan, name, library)
        else:
            _add_consumer(rng, plan, name, library, groups)
    _choose_target(rng, plan)
    return plan


def _fault_kind(seed: int) -> str:
    """Seeds 0 to 31, 32 to 63 and so on have each kind at one even and at one odd seed."""
    deck = random.Random(f"{seed // (2 * len(FAULTS))}/{seed % 2}").sample(FAULTS, len(FAULTS))
    return deck[seed // 2 % len(FAULTS)]


def _add_producer(rng: random.Random, plan: Plan, name: str, library: str) -> None:
    topic = f"{rng.choice(['orders', 'payments'])}-{plan.seed}"
    is_victim = not plan.apps and plan.fault.kind == "kill-transaction"
    is_transactional = rng.random() < 0.25 or is_victim
    request_ms, delivery_ms = rng.choice(TIMEOUTS)
    acks, is_idempotent = rng.choice(GUARANTEES)
    config: Config = {"request.timeout.ms": request_ms, "linger.ms": 5}
    if is_transactional:
        acks, is_idempotent, delivery_ms = "all", True, min(delivery_ms, 60000)
        config["transactional.id"] = f"{name}-tx-{plan.seed}"
        config["transaction.timeout.ms"] = delivery_ms
    config["acks"] = acks
    config["enable.idempotence"] = is_idempotent
    config["delivery.timeout.ms"] = delivery_ms
    if library == "java":
        config["max.block.ms"] = min(delivery_ms, 60000)
    else:
        config["socket.timeout.ms"] = min(2 * request_ms, 60000)
    address = app_address(len(plan.apps))
    interval = rng.choice([0.2, 0.35, 0.5])
    plan.apps.append(App(name, address, library, "producer", topic, config, interval=interval))
    first = rng.randrange(len(BROKERS))
    replicas = [
        [BROKERS[(first + partition + rank) % len(BROKERS)] for rank in range(REPLICATION_FACTOR)]
        for partition in range(PARTITIONS)
    ]
    plan.topics.setdefault(topic, replicas)


def _add_consumer(
    rng: random.Random, plan: Plan, name: str, library: str, groups: dict[str, Config]
) -> None:
    """`groups` has the settings that the first member of each group drew for all members."""
    topic = rng.choice(list(plan.topics))
    group_id = f"{topic}-{rng.choice(['readers', 'readers', 'archive'])}"
    drawn: Config = {
        "group.id": group_id,
        "group.protocol": rng.choice(["classic", "consumer"]),
        "isolation.level": rng.choice(["read_committed", "read_uncommitted"]),
    }
    commit = rng.choice(["auto", "sync", "async"])
    config = dict(groups.setdefault(group_id, drawn))
    config["auto.offset.reset"] = "earliest"
    config["enable.auto.commit"] = commit == "auto"
    config["max.poll.interval.ms"] = rng.choice([10000, 15000, 300000])
    if config["group.protocol"] == "classic":
        session_ms = rng.choice([6000, 10000])
        config["session.timeout.ms"] = session_ms
        config["heartbeat.interval.ms"] = session_ms // 3
    timeout = "request.timeout.ms" if library == "java" else "socket.timeout.ms"
    config[timeout] = rng.choice([10000, 30000])
    address = app_address(len(plan.apps))
    plan.apps.append(App(name, address, library, "consumer", topic, config, commit=commit))


def _choose_target(rng: random.Random, plan: Plan) -> None:
    fault = plan.fault
    if fault.kind in ("restart", "election") or fault.kind.endswith("-broker"):
        fault.broker = rng.choice(BROKERS)
    elif fault.kind.endswith("-client"):
        fault.client = rng.choice(plan.apps).name
        fault.broker = rng.choice([None, rng.choice(BROKERS)])  # None stands for all brokers.
    elif fault.kind.endswith("-consumer"):
        victim = rng.choice([app for app in plan.apps if app.role == "consumer"])
        fault.client = victim.name
        if fault.kind == "slow-consumer":
            victim.config["max.poll.interval.ms"] = 10000
            fault.length = round(rng.uniform(12, 24), 1)
    elif fault.kind == "kill-transaction":
        fault.client = plan.apps[0].name
    elif fault.kind == "delete-topic":
        fault.topic = rng.choice(list(plan.topics))
    fault.replies_only = fault.kind.startswith("drop-") and rng.random() < 0.3
