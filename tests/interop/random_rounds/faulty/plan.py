"""Draws the applications and the faults of a faulty, double or maintenance round.

A seed names a plan only as long as the order of the draws stays the same.
"""

import random
from dataclasses import dataclass, field

from random_rounds.faulty import sasl

BROKERS = (1, 2, 3)
SPARE_BROKER = 4
ROUND_SECONDS = 45
# A double round shows this much of what follows its faults.
AFTERMATH_SECONDS = 12
SASL_PROBABILITY = 1 / 3
PARTITIONS = 3
REPLICATION_FACTOR = 3
MAX_APPS = 5

CONNECTION_FAULTS = (
    *("kill-broker", "freeze-broker", "isolate-broker", "split-broker"),
    *("drop-broker", "reset-broker", "drop-client", "reset-client"),
)
PROCESS_FAULTS = ("kill-consumer", "freeze-consumer", "slow-consumer", "kill-transaction")
FAULTS = ("none", "restart", "election", "delete-topic", *CONNECTION_FAULTS, *PROCESS_FAULTS)
# These faults take an admin request, and last until the round ends.
ADMIN_FAULTS = ("delete-topic", "wrong-password")
MAINTENANCE = ("rolling", "reassign", "grow", "expand")
NAMES = ["billing", "search", "mailer", "checkout", "pricing", "audit", "shipping"]
# Pairs of request.timeout.ms and delivery.timeout.ms.
TIMEOUTS = [(3000, 8000), (5000, 12000), (8000, 20000), (30000, 120000)]
# Pairs of acks and enable.idempotence. A pair that is listed twice is twice as likely.
GUARANTEES = [
    *(("0", False), ("1", False), ("1", False)),
    *(("all", False), ("all", True), ("all", True)),
]

Config = dict[str, str | int | bool]
# The replicas of each partition of each topic.
Topics = dict[str, list[list[int]]]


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
    """What goes wrong and to whom, or what an operator does. Times count from the round's start."""

    kind: str
    start: float
    length: float
    broker: int | None = None
    client: str | None = None
    topic: str | None = None
    replies_only: bool = False  # Only the packets towards clients are dropped.
    # The Unix times at which the recorder did cause and end it.
    began: float = 0.0
    ended: float = 0.0

    def describe(self) -> str:
        """The kind and the target, such as "drop-client billing 2"."""
        parts = (self.kind, self.client, self.broker, self.topic)
        return " ".join(str(part) for part in parts if part)


@dataclass
class Plan:
    """Everything that a seed fixes."""

    seed: int
    faults: list[Fault]
    capture_start: float  # Above zero, the capture misses how the clients connect.
    seconds: float = ROUND_SECONDS
    uses_sasl: bool = False
    apps: list[App] = field(default_factory=list)
    topics: Topics = field(default_factory=dict)


def describe(faults: list[Fault]) -> str:
    """The kinds and targets, such as "kill-broker 2 and slow-consumer billing"."""
    return " and ".join(fault.describe() for fault in faults)


def broker_address(node: int) -> str:
    """Each node has a subnet of its own, so that its traffic is routed and can be filtered."""
    return f"10.2.{node}.2"


def app_address(index: int) -> str:
    """All applications are in one subnet."""
    return f"10.1.0.{11 + index}"


def draw_faulty(seed: int) -> Plan:
    """One fault, or none."""
    rng = random.Random(seed)
    start = round(rng.uniform(9, 14), 1)
    length = round(rng.uniform(4, 24), 1)
    return _draw_plan(rng, seed, [Fault(_fault_kind(seed), start, length)])


def draw_double(seed: int) -> Plan:
    """A fault of connections and one of an application or topic, which overlap in time.

    The clients are drawn again until each fault exposes some, and none is exposed to both.
    """
    rng = random.Random(f"double/{seed}")
    uses_sasl = rng.random() < SASL_PROBABILITY
    others = [*PROCESS_FAULTS, *(ADMIN_FAULTS if uses_sasl else ["delete-topic"])]
    kinds = rng.sample([rng.choice(CONNECTION_FAULTS), rng.choice(others)], 2)
    # An admin request comes first, because a broken broker might not answer it.
    kinds.sort(key=lambda kind: kind not in ADMIN_FAULTS)
    while True:
        plan = _draw_plan(rng, seed, [_long_fault(rng, kind) for kind in kinds])
        first, second = plan.faults
        one, other = (exposed_clients(each, plan.faults, plan.apps) for each in plan.faults)
        is_same_victim = first.client and first.client == second.client
        if one and other and one.isdisjoint(other) and not is_same_victim:
            break
    delay = rng.choice([0, rng.uniform(0, first.length)])
    if first.kind in ADMIN_FAULTS:
        delay += 1
    second.start = round(first.start + delay, 1)
    end = max(fault.start + fault.length for fault in plan.faults)
    plan.seconds = max(ROUND_SECONDS, end + AFTERMATH_SECONDS)
    if uses_sasl:
        _add_logins(rng, plan)
    return plan


def draw_maintenance(seed: int) -> Plan:
    """Consecutive seeds take turns through the kinds of maintenance."""
    rng = random.Random(f"maintenance/{seed}")
    kind = MAINTENANCE[seed % len(MAINTENANCE)]
    plan = _draw_plan(rng, seed, [_long_fault(rng, kind)])
    if kind == "reassign":
        # With a replica on every broker, there would be nowhere to move one.
        plan.topics = {name: [each[:-1] for each in old] for name, old in plan.topics.items()}
    elif kind == "grow":
        # By default, clients would learn of the new partitions only after five minutes.
        for app in plan.apps:
            is_java = app.library == "java"
            setting = "metadata.max.age.ms" if is_java else "topic.metadata.refresh.interval.ms"
            app.config[setting] = rng.choice([5000, 10000, 20000])
    if rng.random() < SASL_PROBABILITY:
        _add_logins(rng, plan)
    return plan


def exposed_clients(fault: Fault, faults: list[Fault], apps: list[App]) -> set[str]:
    """The clients whose harm is put down to one of a round's faults.

    A broker's fault can harm anybody, so it gets the clients that the other fault leaves.
    """
    if fault.topic:
        return {app.name for app in apps if app.topic == fault.topic}
    if not fault.client:
        others = (exposed_clients(each, faults, apps) for each in faults if each is not fault)
        return {app.name for app in apps}.difference(*others)
    victim = next(app for app in apps if app.name == fault.client)
    if group := victim.config.get("group.id"):
        return {app.name for app in apps if app.config.get("group.id") == group}
    # A killed producer neither waits nor fails.
    exposed = set() if fault.kind == "kill-transaction" else {victim.name}
    peers = [app for app in apps if app.topic == victim.topic and app is not victim]
    if "transactional.id" in victim.config and any(app.role == "producer" for app in peers):
        # Its open transaction holds back the records of the other producer.
        exposed |= {
            app.name for app in peers if app.config.get("isolation.level") == "read_committed"
        }
    return exposed


def _draw_plan(rng: random.Random, seed: int, faults: list[Fault]) -> Plan:
    """Three to five applications, of which the first produces and the second consumes."""
    plan = Plan(seed, faults, capture_start=rng.choice([0, 4]))
    roles = ["producer", "consumer"]
    roles += rng.choices(roles, k=rng.randint(1, MAX_APPS - 2))
    groups: dict[str, Config] = {}
    for role, name in zip(roles, rng.sample(NAMES, len(roles)), strict=True):
        library = rng.choice(["java", "librdkafka"])
        if role == "producer":
            _add_producer(rng, plan, name, library)
        else:
            _add_consumer(rng, plan, name, library, groups)
    for fault in faults:
        _choose_target(rng, plan, fault)
    return plan


def _long_fault(rng: random.Random, kind: str) -> Fault:
    """A fault that outlasts every session timeout."""
    return Fault(kind, round(rng.uniform(11, 15), 1), round(rng.uniform(12, 24), 1))


def _fault_kind(seed: int) -> str:
    """Seeds 0 to 31, 32 to 63 and so on have each kind at one even and at one odd seed."""
    deck = random.Random(f"{seed // (2 * len(FAULTS))}/{seed % 2}").sample(FAULTS, len(FAULTS))
    return deck[seed // 2 % len(FAULTS)]


def _add_producer(rng: random.Random, plan: Plan, name: str, library: str) -> None:
    topic = f"{rng.choice(['orders', 'payments'])}-{plan.seed}"
    is_victim = not plan.apps and any(each.kind == "kill-transaction" for each in plan.faults)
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


def _choose_target(rng: random.Random, plan: Plan, fault: Fault) -> None:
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
    elif fault.kind == "wrong-password":
        fault.client = rng.choice(plan.apps).name
    elif fault.kind == "expand":
        fault.broker = SPARE_BROKER
    fault.replies_only = fault.kind.startswith("drop-") and rng.random() < 0.3


def _add_logins(rng: random.Random, plan: Plan) -> None:
    plan.uses_sasl = True
    locked_out = [fault.client for fault in plan.faults if fault.kind == "wrong-password"]
    for app in plan.apps:
        # Only a SCRAM password can be changed while the brokers run.
        mechanism = "SCRAM-SHA-256" if app.name in locked_out else rng.choice(sasl.MECHANISMS)
        app.config |= sasl.client_settings(app.library, app.name, mechanism)
