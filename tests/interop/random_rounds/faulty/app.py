"""One confluent-kafka application. It takes the job and logs the events of FaultyApp.java."""

import itertools
import json
import os
import sys
import time
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

from kafscope import Json

RECORDS_PER_TRANSACTION = 4


class Application:
    """Produces or consumes until the job's stop file exists."""

    def __init__(self, job: Json) -> None:
        self._job = job
        # Unbuffered, so that SIGKILL loses no event.
        self._journal = os.open(job["journal"], os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
        self._config = job["config"] | {"error_cb": lambda error: self._log("error", error.name())}
        self._numbers = itertools.count()

    def run(self) -> None:
        """Creates the client anew after a fatal error, as a supervisor would."""
        while self._is_running():
            try:
                if self._job["role"] == "producer":
                    self._produce()
                else:
                    self._consume()
            except KafkaException as error:
                self._log("crash", error.args[0].name())
                time.sleep(1)
        self._log("done")

    def _produce(self) -> None:
        producer = Producer(self._config)
        if "transactional.id" in self._config:
            producer.init_transactions()
            while self._is_running():
                self._transact(producer)
        while self._is_running():
            self._send(producer)
        producer.flush(2)

    def _transact(self, producer: Producer) -> None:
        producer.begin_transaction()
        self._log("begin")
        for _ in range(RECORDS_PER_TRANSACTION):
            self._send(producer)
        try:
            producer.commit_transaction()
            self._log("commit")
        except KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
            self._log("abort", error.args[0].name())
            producer.abort_transaction()

    def _send(self, producer: Producer) -> None:
        record = f"{self._job['prefix']}{next(self._numbers)}"
        self._log("sent", record)
        try:
            producer.produce(self._job["topic"], record, record, on_delivery=self._on_delivery)
        except KafkaException as error:
            self._log("failed", record, error.args[0].name())
        due = time.time() + self._job["interval"]
        while (left := due - time.time()) > 0.005:
            producer.poll(left)

    def _on_delivery(self, error: KafkaError | None, message: Message) -> None:
        if error:
            self._log("failed", _value(message), error.name())
        else:
            self._log("acked", _value(message), message.partition(), message.offset())

    def _consume(self) -> None:
        consumer = Consumer(self._config | {"on_commit": self._on_commit})
        consumer.subscribe([self._job["topic"]], on_assign=self._on_assign)
        while self._is_running():
            has_received = False
            for message in consumer.consume(100, 0.5):
                if error := message.error():
                    self._log("error", error.name())
                else:
                    has_received = True
                    self._log("received", _value(message), message.partition(), message.offset())
            while Path(self._job["pause"]).exists():
                time.sleep(0.1)
            if has_received:
                self._commit(consumer)
        consumer.close()

    def _commit(self, consumer: Consumer) -> None:
        try:
            if self._job["commit"] == "async":
                consumer.commit(asynchronous=True)
            elif self._job["commit"] == "sync":
                self._on_commit(None, consumer.commit(asynchronous=False))
        except KafkaException as error:
            self._log("error", f"commit: {error.args[0].name()}")

    def _on_assign(self, _consumer: Consumer, partitions: list[TopicPartition]) -> None:
        self._log("assigned", [each.partition for each in partitions])

    def _on_commit(self, error: KafkaError | None, partitions: list[TopicPartition]) -> None:
        if error is None:
            stored = [each for each in partitions if each.offset >= 0 and not each.error]
            self._log("committed", {each.partition: each.offset for each in stored})
        elif error.name() != "_NO_OFFSET":
            self._log("error", f"commit: {error.name()}")

    def _is_running(self) -> bool:
        return not Path(self._job["stop"]).exists()

    def _log(self, event: str, *details: object) -> None:
        line = json.dumps([round(time.time(), 3), event, *details])
        os.write(self._journal, f"{line}\n".encode())


def _value(message: Message) -> str:
    return (message.value() or b"").decode()


if __name__ == "__main__":
    Application(json.loads(sys.stdin.readline())).run()
