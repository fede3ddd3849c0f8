"""Prints the throughput and latency of confluent-kafka as JSON. Takes TOPIC [SETTING=VALUE]..."""

import json
import random
import statistics
import sys
import time
from contextlib import closing
from typing import Any

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

PARTITIONS = 3
# Large, so that the interpreter is not the bottleneck.
VALUE = random.randbytes(16_000)
N_RECORDS = 12_000
N_ROUND_TRIPS = 1000


def main(topic: str, *settings: str) -> None:
    """Fills a new topic, reads it, and then sends small records one at a time."""
    config: dict[str, Any] = dict(setting.split("=", 1) for setting in settings)
    config["socket.nagle.disable"] = True
    megabytes = N_RECORDS * len(VALUE) / 1e6
    figures = {
        "produce": megabytes / _produce_s(topic, config),
        "fetch": megabytes / _fetch_s(topic, config),
        "latency": 1000 * _round_trip_s(topic, config),
    }
    print(json.dumps(figures))


def _produce_s(topic: str, config: dict[str, Any]) -> float:
    producer = _connected_producer(topic, config)
    start = time.perf_counter()
    for number in range(N_RECORDS):
        producer.produce(topic, VALUE, partition=number % PARTITIONS, on_delivery=_delivered)
    producer.flush()
    return time.perf_counter() - start


def _fetch_s(topic: str, config: dict[str, Any]) -> float:
    # By default, the client pauses for a second whenever its queue is full.
    reader = {"group.id": topic, "enable.auto.commit": False, "fetch.queue.backoff.ms": 1}
    with closing(Consumer(config | reader)) as consumer:
        # Offset 0 is the record with which the producer connected.
        consumer.assign([TopicPartition(topic, partition, 1) for partition in range(PARTITIONS)])
        consumer.poll()
        start, missing = time.perf_counter(), N_RECORDS - 1
        while missing:
            for message in consumer.consume(min(missing, 100)):
                _delivered(message.error(), message)
                missing -= 1
        return time.perf_counter() - start


def _round_trip_s(topic: str, config: dict[str, Any]) -> float:
    producer = _connected_producer(topic, config | {"linger.ms": 0})
    times = []
    for _ in range(N_ROUND_TRIPS):
        start = time.perf_counter()
        producer.produce(topic, VALUE[:100], partition=0, on_delivery=_delivered)
        producer.poll(-1)
        times.append(time.perf_counter() - start)
    return statistics.median(times)


def _connected_producer(topic: str, config: dict[str, Any]) -> Producer:
    producer = Producer(config)
    for partition in range(PARTITIONS):
        producer.produce(topic, b"", partition=partition, on_delivery=_delivered)
    producer.flush()
    return producer


def _delivered(error: KafkaError | None, _message: Message) -> None:
    if error:
        raise KafkaException(error)


if __name__ == "__main__":
    main(*sys.argv[1:])
