"""What an operator does to a healthy cluster."""

import time
from collections.abc import Callable

from random_rounds.faulty.lab import Lab
from random_rounds.faulty.plan import BROKERS, PARTITIONS, SPARE_BROKER, Fault, Topics

ADDED_PARTITIONS = 2
# How long the cluster is left alone between two steps.
PAUSE_SECONDS = 4


def perform(lab: Lab, work: Fault, topics: Topics) -> None:
    """Returns when the work is done. `topics` has the replicas that the round began with."""
    match work.kind:
        case "election":
            lab.reassign(_changed(topics, lambda replicas: _demote(replicas, work.broker)))
        case "reassign":
            lab.reassign(_changed(topics, _shift))
        case "grow":
            lab.grow_topics(topics, PARTITIONS + ADDED_PARTITIONS)
        case "rolling":
            for node in BROKERS:
                lab.stop(node)
                lab.start(node)
                lab.settle()
                time.sleep(PAUSE_SECONDS)
        case "expand":
            lab.start(SPARE_BROKER)
            lab.settle()
            for assignment in (_changed(topics, _use_spare), topics):
                lab.reassign(assignment)
                time.sleep(PAUSE_SECONDS)
            lab.stop(SPARE_BROKER)


def _changed(topics: Topics, change: Callable[[list[int]], list[int]]) -> Topics:
    return {name: [change(replicas) for replicas in each] for name, each in topics.items()}


def _demote(replicas: list[int], broker: int | None) -> list[int]:
    leader, *followers = replicas
    return [*followers, leader] if leader == broker else replicas


def _shift(replicas: list[int]) -> list[int]:
    return [node % len(BROKERS) + 1 for node in replicas]


def _use_spare(replicas: list[int]) -> list[int]:
    return [SPARE_BROKER if node == BROKERS[0] else node for node in replicas]
