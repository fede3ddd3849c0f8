"""Draws the applications of a healthy round. Times are seconds from the start of the round.

A seed names a plan only as long as the order of the draws stays the same.
"""

import random
from dataclasses import dataclass, field, replace

PRODUCERS_END = 32.0
CONSUMERS_END = 36.0
LAST_CHANGE = 26
NEVER = 999.0

BROKER = "10.0.0.1"
HOSTS = [BROKER, "10.0.1.2", "10.0.2.2"]
JAVA_HOST = HOSTS[1]
# Each host can also reach the broker at an address that is not the advertised one.
OTHER_BOOTSTRAP = dict(zip(HOSTS, ["127.0.0.1", "10.0.1.1", "10.0.2.1"], strict=True))

NAMES = [
    *("orders", "billing", "search", "mail", "audit"),
    *("stock", "prices", "users", "clicks", "alerts"),
]
# A value that is listed twice is twice as likely.
LIBRARIES = ["java", "java", "confluent", "confluent", "kafka-python"]
STYLES = {
    "java": [
        *("eager", "cooperative", "static"),
        *("kip848", "kip848-static", "share", "share", "assign"),
    ],
    "confluent": ["eager", "cooperative", "static", "kip848", "kip848", "assign"],
    "kafka-python": ["eager", "eager", "static", "assign"],
}
PRODUCER_MODES = ["0", "1", "all", "idempotent", "idempotent", "transactional", "transactional"]

# The start and the end of each life of one replica.
Lives = list[list[float]]


@dataclass
class Replica:
    """One client. It is created at the start of each life, and closed cleanly at the end."""

    name: str
    role: str
    library: str
    host: str
    topic: str
    config: dict[str, str]  # The settings have the names of the Java client.
    lives: Lives
    seed: int
    style: str = ""
    commit: str = ""
    partitions: list[int] = field(default_factory=list)
    interval: float = 1.0
    burst: int = 1
    keys: int = 0
    pause_at: float = NEVER
    pause: float = 0.0
    seek_at: float = NEVER


@dataclass
class App:
    """A topic with its producers and consumers. It gains a partition at `grows_at`."""

    topic: str
    partitions: int
    grows_at: float | None
    replicas: list[Replica]


def draw(seed: int) -> list[App]:
    """The four to eight applications of a round."""
    rng = random.Random(seed)
    apps = [_draw_app(rng, f"{name}{seed}") for name in rng.sample(NAMES, rng.randint(4, 8))]
    for app in apps:
        _add_visitor(rng, app)
    return apps


def _draw_app(rng: random.Random, topic: str) -> App:
    partitions = rng.choice([1, 2, 3, 4, 6])
    grows_at = rng.uniform(10, 22) if rng.random() < 0.15 else None
    app = App(topic, partitions, grows_at, [])
    app.replicas = _draw_producers(rng, app)
    for suffix in "gh"[: rng.choice([1, 1, 1, 2])]:
        app.replicas += _draw_consumers(rng, app, f"{topic}-{suffix}")
    if app.grows_at:
        for replica in app.replicas:
            replica.config["metadata.max.age.ms"] = "5000"
    return app


def _add_visitor(rng: random.Random, app: App) -> None:
    """Scales a group out and at once in again, so that a member often closes while it joins."""
    model = app.replicas[-1]
    if rng.random() >= 0.4 or model.style not in ("eager", "cooperative", "kip848", "share"):
        return
    name = f"{model.config['group.id']}-visitor"
    config = dict(model.config)
    if config["client.id"] == model.name:
        config["client.id"] = name
    start = rng.uniform(12, 28)
    lives = [[start, start + rng.uniform(0.2, 4)]]
    visitor = replace(model, name=name, config=config, lives=lives, pause_at=NEVER, seek_at=NEVER)
    app.replicas.append(visitor)


def _draw_producers(rng: random.Random, app: App) -> list[Replica]:
    mode = rng.choice(PRODUCER_MODES)
    config = {
        "acks": mode if mode in ("0", "1") else "all",
        "enable.idempotence": str(mode in ("idempotent", "transactional")).lower(),
        "linger.ms": rng.choice(["0", "5", "5", "20", "100"]),
        "compression.type": rng.choice(["none", "none", "gzip", "snappy", "lz4", "zstd"]),
    }
    lives = _draw_lives(rng, rng.choice([1, 1, 2, 3]), PRODUCERS_END, may_shrink=True)
    library = rng.choice(LIBRARIES)
    replicas = _draw_replicas(rng, app, f"{app.topic}-w", "producer", library, config, lives)
    interval = rng.uniform(0.8, 2.5)
    burst = rng.choice([1, 3, 6])
    keys = rng.choice([0, 20, 1000])
    for replica in replicas:
        replica.interval, replica.burst, replica.keys = interval, burst, keys
        if mode == "transactional":
            replica.config["transactional.id"] = f"{replica.name}-tx"
    return replicas


def _draw_consumers(rng: random.Random, app: App, group: str) -> list[Replica]:
    library = rng.choice(LIBRARIES)
    style = rng.choice(STYLES[library])
    commit = rng.choice(["auto", "sync", "async"])
    config = _draw_consumer_config(rng, group, style, commit)
    count = min(rng.choice([1, 2, 2, 3]), 3 if style == "share" else app.partitions)
    # A static member or a reader of fixed partitions would leave records unread if it stopped.
    may_shrink = "static" not in style and style != "assign"
    lives = _draw_lives(rng, count, CONSUMERS_END, may_shrink)
    if style == "assign":
        lives, app.grows_at = lives[:count], None
    replicas = _draw_replicas(rng, app, f"{group}-r", "consumer", library, config, lives)
    for index, replica in enumerate(replicas):
        replica.style, replica.commit = style, commit
        if style == "assign":
            replica.partitions = list(range(index, app.partitions, count))
        if "static" in style:
            replica.config["group.instance.id"] = replica.name
        if style != "share" and rng.random() < 0.12:
            replica.seek_at = rng.uniform(14, 28)
    return replicas


def _draw_consumer_config(
    rng: random.Random, group: str, style: str, commit: str
) -> dict[str, str]:
    config = {"group.id": group}
    if style == "share":
        return config
    config["enable.auto.commit"] = str(commit == "auto").lower()
    config["isolation.level"] = rng.choice(["read_committed", "read_uncommitted"])
    config["auto.offset.reset"] = rng.choice(["earliest", "earliest", "latest"])
    if style.startswith("kip848"):
        config["group.protocol"] = "consumer"
    elif rng.random() < 0.3:
        config["session.timeout.ms"] = "10000"
        config["heartbeat.interval.ms"] = rng.choice(["1000", "3000"])
    return config


def _draw_lives(rng: random.Random, count: int, end: float, may_shrink: bool) -> list[Lives]:
    """Starts `count` replicas, then makes up to two of the changes that an operator would make."""
    start = rng.uniform(0, 5)
    end += rng.uniform(0, 1)
    replicas = [[[start + _soon(rng), end + _soon(rng) / 2]] for _ in range(count)]
    at = rng.uniform(10, 20)
    untouched = rng.sample(replicas, count)
    for change in rng.sample(["out", "in", "restart", "deploy"], rng.choice([0, 1, 1, 2, 2])):
        if change == "out":
            replicas.append([[at, end + _soon(rng) / 2]])
        elif change == "in" and may_shrink and len(untouched) > 1:
            untouched.pop()[0][1] = at
        elif change in ("restart", "deploy"):
            restarts = len(untouched) if change == "deploy" else min(1, len(untouched))
            for _ in range(restarts):
                lives = untouched.pop()
                lives.append([at + _soon(rng), lives[0][1]])
                lives[0][1] = at
                at += _soon(rng)
        at = min(at + rng.choice([_soon(rng), _soon(rng), rng.uniform(3, 8)]), LAST_CHANGE)
    return replicas


def _draw_replicas(
    rng: random.Random,
    app: App,
    service: str,
    role: str,
    library: str,
    config: dict[str, str],
    all_lives: list[Lives],
) -> list[Replica]:
    shares_id = rng.random() < 0.5
    shares_host = rng.random() < 0.5
    is_indirect = rng.random() < 0.4
    home = rng.choice(HOSTS)
    replicas = []
    for index, lives in enumerate(all_lives):
        name = f"{service}-{index}"
        if library == "java":
            host = JAVA_HOST
        elif shares_host:
            host = home
        else:
            host = rng.choice(HOSTS)
        own = config | {
            "client.id": service if shares_id else name,
            "bootstrap.servers": f"{OTHER_BOOTSTRAP[host] if is_indirect else BROKER}:9092",
        }
        replica = Replica(name, role, library, host, app.topic, own, lives, rng.randrange(10**6))
        if rng.random() < 0.25:
            replica.pause_at = rng.uniform(8, 26)
            replica.pause = rng.uniform(0.3, 2.5)
        replicas.append(replica)
    return replicas


def _soon(rng: random.Random) -> float:
    """The time between two related events, which is often almost nothing."""
    return rng.uniform(0, rng.choice([0.002, 0.05, 0.5, 3]))
