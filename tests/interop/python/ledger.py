"""Writes transactions, reads them back in a group, and prints each record that it sent or received.

The arguments are ADDRESS MECHANISM NAME STOP_FILE. MECHANISM is that of SASL, or "none". NAME is
the topic and every id. Each round is one transaction, and the last is the one in which STOP_FILE
appears. java/Ledger.java and go/ledger do the same.
"""

import sys
import time
from contextlib import closing
from itertools import count
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

PARTITIONS = 3
ABORT_EVERY = 3
PAUSE_S = 0.5


def main(address: str, mechanism: str, name: str, stop_file: str) -> None:
    """Plays rounds until the file exists."""
    config = {"bootstrap.servers": address, "client.id": name, **_login(mechanism)}
    producer = Producer({**config, "transactional.id": name, "compression.type": "lz4"})
    group = {"group.id": name, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    with closing(Consumer(config | group)) as consumer:
        consumer.subscribe([name])
        producer.init_transactions()
        for number in count(1):
            producer.begin_transaction()
            for partition in range(PARTITIONS):
                key = f"{number}-{partition}"
                producer.produce(name, key * 100, key, partition, on_delivery=_delivered)
            producer.flush()
            if number % ABORT_EVERY:
                producer.commit_transaction()
                _consume(consumer)
            else:
                producer.abort_transaction()
            print("round", number, flush=True)
            time.sleep(PAUSE_S)
            if Path(stop_file).exists():
                return


def _login(mechanism: str) -> dict[str, Any]:
    if mechanism == "none":
        return {}
    sasl = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": mechanism}
    if mechanism == "OAUTHBEARER":
        return sasl | {
            "enable.sasl.oauthbearer.unsecure.jwt": "true",
            "sasl.oauthbearer.config": "principal=interop",
        }
    return sasl | {"sasl.username": "interop", "sasl.password": "interop-password"}


def _delivered(error: KafkaError | None, message: Message) -> None:
    if error:
        raise KafkaException(error)
    _enter("produced", message)


def _consume(consumer: Consumer) -> None:
    for message in consumer.consume(PARTITIONS):
        if message.error():
            raise KafkaException(message.error())
        _enter("fetched", message)
    # A synchronous commit would fail while the coordinator moves.
    consumer.commit(asynchronous=True)


def _enter(direction: str, message: Message) -> None:
    key, value = ((part or b"").decode() for part in (message.key(), message.value()))
    print(direction, message.partition(), message.offset(), key, value, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
