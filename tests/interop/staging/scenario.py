"""The description of a scenario, and the rule that gives a recording its expected finding."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto

from staging.stage import Stage

HEALTHY = "healthy"
KINDS = (
    "advertised-listener",
    "auth-failures",
    "broker-unavailable",
    "busy-polling",
    "commit-per-record",
    "connection-churn",
    "consumer-lag",
    "hanging-transaction",
    "metadata-storm",
    "network-stall",
    "offset-out-of-range",
    "poll-timeout",
    "produce-failures",
    "producer-fenced",
    "rebalance-loop",
    "security-mismatch",
    "stale-leader",
    "throttled",
    "tiny-batches",
    "unknown-topic",
)
LIBRARIES = ("librdkafka", "java")
CLIENTS = (*LIBRARIES, "minimal")


class Phase(Enum):
    """When a scenario runs, in order."""

    COLD = auto()  # before the internal topics exist
    SHARED = auto()
    SUSPENSION = auto()  # alone, because it suspends the JVM of all Java clients
    OUTAGE = auto()  # alone, because it stops a broker


@dataclass(frozen=True)
class Scenario:
    """Its name is an incident kind or `healthy`, and optionally a variant after a hyphen."""

    name: str
    play: Callable[[Stage], None]
    clients: tuple[str, ...] = LIBRARIES
    min_major: int = 3
    phase: Phase = Phase.SHARED
    protocol: str = "PLAINTEXT"
    advertises_closed_port: bool = False


def staged_kind(scenario: str) -> str | None:
    """The kind that a scenario's name starts with, `healthy`, or None if there is neither."""
    return next((kind for kind in (*KINDS, HEALTHY) if f"{scenario}-".startswith(f"{kind}-")), None)
