"""Gives the clients of confluent-kafka and kafka-python one interface, and logs their callbacks."""

from collections.abc import Callable
from typing import Any, NamedTuple

import confluent_kafka as confluent
import kafka

from random_rounds.healthy.plan import Replica

# Takes the name of an event, and its fields as keyword arguments.
Log = Callable[..., None]

POLL_MS = 200


class Record(NamedTuple):
    """A record that a consumer handed to the application."""

    partition: int
    offset: int
    value: bytes


class ConfluentProducer:
    """A producer of confluent-kafka."""

    def __init__(self, replica: Replica, log: Log) -> None:
        self._topic, self._log = replica.topic, log
        self.client: Any = confluent.Producer(_confluent_config(replica))

    def send(self, key: bytes | None, value: str) -> None:
        """Sends a record, and later logs its fate."""

        def on_delivery(error: confluent.KafkaError | None, message: confluent.Message) -> None:
            if error:
                self._log("error", text=str(error))
                return
            offset = -1 if message.offset() is None else message.offset()
            self._log("acked", value=value, partition=message.partition(), offset=offset)

        self.client.produce(self._topic, value.encode(), key, on_delivery=on_delivery)
        self.client.poll(0)


class PythonProducer:
    """A producer of kafka-python."""

    def __init__(self, replica: Replica, log: Log) -> None:
        self._topic, self._log = replica.topic, log
        self.client = kafka.KafkaProducer(**_python_config(replica))

    def send(self, key: bytes | None, value: str) -> None:
        """Sends a record, and later logs its fate."""
        future = self.client.send(self._topic, value.encode(), key)
        future.add_callback(
            lambda ack: self._log("acked", value=value, partition=ack.partition, offset=ack.offset)
        )
        future.add_errback(lambda error: self._log("error", text=repr(error)))


class ConfluentConsumer:
    """A consumer of confluent-kafka."""

    def __init__(self, replica: Replica, log: Log) -> None:
        self._topic, self._log = replica.topic, log
        config = _confluent_config(replica) | {"on_commit": self._on_commit}
        if replica.style == "cooperative":
            config["partition.assignment.strategy"] = "cooperative-sticky"
        self.client: Any = confluent.Consumer(config)
        if replica.style == "assign":
            fixed = [confluent.TopicPartition(self._topic, each) for each in replica.partitions]
            self.client.assign(fixed)
        else:
            self.client.subscribe(
                [self._topic],
                on_assign=self._listener("assigned"),
                on_revoke=self._listener("revoked"),
                on_lost=self._listener("lost"),
            )

    def poll(self) -> list[Record]:
        """Waits briefly for records."""
        records = []
        for message in self.client.consume(100, POLL_MS / 1000):
            if message.error():
                self._log("error", text=str(message.error()))
            else:
                records.append(Record(message.partition(), message.offset(), message.value()))
        return records

    def commit(self, wait: bool) -> None:
        """Commits the current positions."""
        try:
            partitions = self.client.commit(asynchronous=not wait)
            if wait:
                self._on_commit(None, partitions)
        except confluent.KafkaException as error:
            self._on_commit(error.args[0], [])

    def seek(self, partition: int, offset: int) -> None:
        """Moves the position in a partition."""
        self.client.seek(confluent.TopicPartition(self._topic, partition, offset))

    def _listener(self, event: str) -> Callable[[object, list[confluent.TopicPartition]], None]:
        return lambda _, changed: self._log(event, partitions=[each.partition for each in changed])

    def _on_commit(
        self, error: confluent.KafkaError | None, partitions: list[confluent.TopicPartition]
    ) -> None:
        if not error:
            stored = [each for each in partitions if each.offset >= 0 and not each.error]
            self._log("committed", offsets={each.partition: each.offset for each in stored})
        elif error.code() != confluent.KafkaError._NO_OFFSET:
            self._log("commit-refused", text=str(error))


class PythonConsumer(kafka.ConsumerRebalanceListener):  # type: ignore[misc]
    """A consumer of kafka-python."""

    def __init__(self, replica: Replica, log: Log) -> None:
        self._topic, self._log = replica.topic, log
        self.client = kafka.KafkaConsumer(
            default_offset_commit_callback=self._on_commit, **_python_config(replica)
        )
        if replica.style == "assign":
            fixed = [kafka.TopicPartition(self._topic, each) for each in replica.partitions]
            self.client.assign(fixed)
        else:
            self.client.subscribe([self._topic], listener=self)

    def poll(self) -> list[Record]:
        """Waits briefly for records."""
        batches = self.client.poll(POLL_MS).values()
        return [Record(each.partition, each.offset, each.value) for b in batches for each in b]

    def commit(self, wait: bool) -> None:
        """Commits the current positions."""
        try:
            if wait:
                self.client.commit()
            else:
                self.client.commit_async()
        except (kafka.errors.CommitFailedError, kafka.errors.RebalanceInProgressError) as error:
            self._on_commit({}, error)

    def seek(self, partition: int, offset: int) -> None:
        """Moves the position in a partition."""
        self.client.seek(kafka.TopicPartition(self._topic, partition), offset)

    def on_partitions_assigned(self, assigned: list[kafka.TopicPartition]) -> None:
        """The library calls this after a rebalance."""
        self._log("assigned", partitions=[each.partition for each in assigned])

    def on_partitions_revoked(self, revoked: list[kafka.TopicPartition]) -> None:
        """The library calls this before a rebalance."""
        self._log("revoked", partitions=[each.partition for each in revoked])

    def _on_commit(self, offsets: dict[kafka.TopicPartition, Any], result: object) -> None:
        if isinstance(result, Exception):
            self._log("commit-refused", text=repr(result))
        else:
            stored = {each.partition: position.offset for each, position in offsets.items()}
            self._log("committed", offsets=stored)


def _confluent_config(replica: Replica) -> dict[str, Any]:
    renamed = {"metadata.max.age.ms": "topic.metadata.refresh.interval.ms"}
    return {renamed.get(name, name): value for name, value in replica.config.items()}


def _python_config(replica: Replica) -> dict[str, Any]:
    words = {"true": True, "false": False, "none": None}
    return {
        name.replace(".", "_"): int(value) if value.isdigit() else words.get(value, value)
        for name, value in replica.config.items()
    }
