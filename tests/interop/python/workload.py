"""Healthy librdkafka traffic.

Arguments: Kafka's major version, the plaintext bootstrap address and the SASL one.
"""

import sys
import time
from contextlib import closing

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic

TOPIC = "rdkafka-events"
CODECS = ("none", "gzip", "snappy", "lz4", "zstd")
GROUPS = {
    "range": {"partition.assignment.strategy": "range"},
    "sticky": {"partition.assignment.strategy": "cooperative-sticky"},
}
# librdkafka cannot consume with the preview of KIP-848 in Kafka 3.
KAFKA_4_GROUPS = {**GROUPS, "consumer": {"group.protocol": "consumer"}}
LOGIN = {
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "PLAIN",
    "sasl.username": "interop",
    "sasl.password": "interop-password",
}
BATCH_RECORDS = 6
TIMEOUT_S = 60
# Brokers learn of a topic some time after the controller has created it.
PROPAGATION_S = 2


def main(kafka_major: int, address: str, sasl_address: str) -> None:
    """Creates a topic, produces with every codec and consumes with every group protocol."""
    admin = AdminClient({**_config(sasl_address, "admin"), **LOGIN})
    admin.create_topics([NewTopic(TOPIC, 2, 2)])[TOPIC].result()
    time.sleep(PROPAGATION_S)
    admin.list_topics(timeout=TIMEOUT_S)
    admin.describe_cluster().result()
    for codec in CODECS:
        _produce(Producer({**_config(address, codec), "compression.type": codec}))
    for name, settings in (KAFKA_4_GROUPS if kafka_major >= 4 else GROUPS).items():
        group = f"rdkafka-{name}"
        config = {**_config(address, name), **settings, "group.id": group}
        with closing(Consumer({**config, "auto.offset.reset": "earliest"})) as consumer:
            _consume(consumer)
            admin.describe_consumer_groups([group])[group].result()
            if name == "range":
                _transact(address, consumer)
    admin.list_consumer_groups().result()


def _config(address: str, name: str) -> dict[str, str]:
    return {"bootstrap.servers": address, "client.id": f"rdkafka-{name}"}


def _produce(producer: Producer) -> None:
    for i in range(BATCH_RECORDS):
        # Repetitive, because a batch that does not shrink is sent uncompressed.
        producer.produce(TOPIC, b"value " * 16, f"key-{i}", headers={"index": bytes([i])})
    if unsent := producer.flush(TIMEOUT_S):
        raise TimeoutError(f"{unsent} records were not delivered")


def _consume(consumer: Consumer) -> None:
    consumer.subscribe([TOPIC])
    for _ in range(len(CODECS) * BATCH_RECORDS):
        message = consumer.poll(TIMEOUT_S)
        if message is None:
            raise TimeoutError(f"no record within {TIMEOUT_S} s")
        if message.error():
            raise KafkaException(message.error())


def _transact(address: str, consumer: Consumer) -> None:
    producer = Producer({**_config(address, "transaction"), "transactional.id": "rdkafka"})
    producer.init_transactions(TIMEOUT_S)
    producer.begin_transaction()
    _produce(producer)
    producer.abort_transaction(TIMEOUT_S)
    producer.begin_transaction()
    _produce(producer)
    offsets = consumer.position(consumer.assignment())
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), TIMEOUT_S)
    producer.commit_transaction(TIMEOUT_S)


if __name__ == "__main__":
    main(int(sys.argv[1]), *sys.argv[2:])
