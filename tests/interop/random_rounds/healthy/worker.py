"""Runs the confluent-kafka and kafka-python replicas of one host, each in a thread.

It reads plans from standard input and writes events to standard output, like HealthyReplica.java.
"""

import json
import random
import sys
import threading
import time

from random_rounds.healthy.libraries import (
    ConfluentConsumer,
    ConfluentProducer,
    PythonConsumer,
    PythonProducer,
)
from random_rounds.healthy.plan import NEVER, Replica
from random_rounds.timing import sleep_until

STALL_S = 0.3
COMMITTED_SHARE = 0.75

_output_lock = threading.Lock()


def main() -> None:
    """Starts a replica for each line of input."""
    threading.Thread(target=_watch_for_stalls, daemon=True).start()
    for line in sys.stdin:
        job = json.loads(line)
        arguments = (Replica(**job["replica"]), job["zero"])
        threading.Thread(target=_run_replica, args=arguments, daemon=True).start()


def _run_replica(replica: Replica, zero: float) -> None:
    for number in range(len(replica.lives)):
        Life(replica, number, zero).run()


class Life:
    """One client, from its creation to its close. `zero` is the start of the round."""

    def __init__(self, replica: Replica, number: int, zero: float) -> None:
        self._replica, self._number, self._zero = replica, number, zero
        self._start, self._end = (zero + moment for moment in replica.lives[number])

    def run(self) -> None:
        """Waits for the start, and then produces or consumes until the end."""
        sleep_until(self._start)
        self._log("started")
        try:
            if self._replica.role == "producer":
                self._produce()
            else:
                self._consume()
        except Exception as error:
            self._log("error", text=repr(error))
        self._log("closed")

    def _produce(self) -> None:
        replica = self._replica
        library = ConfluentProducer if replica.library == "confluent" else PythonProducer
        producer = library(replica, self._log)
        rng = random.Random(replica.seed + self._number)
        count = 0
        is_transactional = "transactional.id" in replica.config
        if is_transactional:
            producer.client.init_transactions()
        while time.time() < self._end:
            if is_transactional:
                producer.client.begin_transaction()
            for _ in range(rng.randint(1, replica.burst)):
                count += 1
                key = f"k{rng.randrange(replica.keys)}" if replica.keys else ""
                value = f"{replica.name}/{self._number}/{count}"
                self._log("sent", value=value, key=key)
                producer.send(key.encode() or None, value)
            self._pause_if_due()
            if is_transactional:
                self._end_transaction(producer, rng)
            sleep_until(min(self._end, time.time() + rng.uniform(0, 2 * replica.interval)))
        self._log("closing")
        producer.client.flush()
        producer.client.close()

    def _end_transaction(
        self, producer: ConfluentProducer | PythonProducer, rng: random.Random
    ) -> None:
        time.sleep(rng.uniform(0, 0.3))
        producer.client.flush()
        if rng.random() < COMMITTED_SHARE:
            producer.client.commit_transaction()
            self._log("transaction", outcome="committed")
        else:
            producer.client.abort_transaction()
            self._log("transaction", outcome="aborted")

    def _consume(self) -> None:
        replica = self._replica
        library = ConfluentConsumer if replica.library == "confluent" else PythonConsumer
        consumer = library(replica, self._log)
        first_offsets: dict[int, int] = {}
        while time.time() < self._end:
            records = consumer.poll()
            for partition, offset, value in records:
                first_offsets.setdefault(partition, offset)
                self._log("received", partition=partition, offset=offset, value=value.decode())
            self._pause_if_due()
            if records and replica.commit != "auto":
                consumer.commit(wait=replica.commit == "sync")
            if records and time.time() > self._zero + replica.seek_at:
                replica.seek_at = NEVER
                partition = records[0].partition
                if partition in [each.partition for each in consumer.client.assignment()]:
                    self._log("seek", partition=partition, offset=first_offsets[partition])
                    consumer.seek(partition, first_offsets[partition])
        self._log("closing")
        consumer.client.close()

    def _pause_if_due(self) -> None:
        if time.time() > self._zero + self._replica.pause_at:
            self._replica.pause_at = NEVER
            self._log("pause", seconds=self._replica.pause)
            time.sleep(self._replica.pause)

    def _log(self, event: str, **fields: object) -> None:
        _emit(who=self._replica.name, life=self._number, event=event, **fields)


def _watch_for_stalls() -> None:
    while True:
        before = time.monotonic()
        time.sleep(0.05)
        if (elapsed := time.monotonic() - before) > STALL_S:
            _emit(who="python", event="stall", seconds=round(elapsed, 3))


def _emit(**event: object) -> None:
    with _output_lock:
        print(json.dumps({"time": round(time.time(), 4)} | event), flush=True)


if __name__ == "__main__":
    main()
