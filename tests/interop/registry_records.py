"""Registers schemas and serialises records with the serializers of confluent-kafka.

Argument: the registry's URL. Prints one JSON line per record: its topic, its key and value in hex,
and the originals as `key_fields` and `value_fields`.
"""

import json
import sys
from collections.abc import Callable, Iterator
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from typing import Any, NamedTuple
from uuid import UUID

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from value_fixtures import AVRO_ORDER, DATA, PROTOBUF_ORDER, compile_protobuf

TIMEOUT_S = 60
SCHEMA_ID = slice(1, 5)
EPOCH = datetime.fromtimestamp(0, UTC)
MAX_NUMBER_DIGITS = 15

Serializer = Callable[[Any, SerializationContext], bytes | None]


class Case(NamedTuple):
    """A record before serialisation."""

    topic: str
    key_serializer: Serializer
    key: object
    value_serializer: Serializer
    value: object


def main(url: str) -> None:
    """Prints the records of all three formats."""
    client = SchemaRegistryClient({"url": url, "timeout": TIMEOUT_S})
    for case in (*_avro(client), *_protobuf(client), *_json(client)):
        line: dict[str, object] = {"topic": case.topic}
        for field, serialize, original in (
            (MessageField.KEY, case.key_serializer, case.key),
            (MessageField.VALUE, case.value_serializer, case.value),
        ):
            data = serialize(original, SerializationContext(case.topic, field)) or b""
            line |= {field.value: data.hex(), f"{field.value}_fields": original}
        print(json.dumps(line, default=_as_documented))


def _avro(client: SchemaRegistryClient) -> Iterator[Case]:
    def record(name: str, **types: object) -> str:
        fields = [{"name": field, "type": kind} for field, kind in types.items()]
        return json.dumps({"type": "record", "name": name, "namespace": "shop", "fields": fields})

    customer = Schema((DATA / "customer.avsc").read_text(), "AVRO")
    references = [_register(client, "shop.Customer", "customer", customer)]
    order = Schema((DATA / "order.avsc").read_text(), "AVRO", references)
    keys = AvroSerializer(client, record("Key", id="string"))
    yield Case("avro", keys, {"id": "order-17"}, AvroSerializer(client, order), AVRO_ORDER)

    # Two versions of one subject, which refer to Customer only through Order.
    references = [_register(client, "shop.Order", "order", order)]
    first = Schema(record("Shipment", order="shop.Order"), "AVRO", references)
    second = Schema(record("Shipment", order="shop.Order", parcels="int"), "AVRO", references)
    for schema, added in ((first, {}), (second, {"parcels": 2})):
        value = {"order": AVRO_ORDER, **added}
        yield Case("avro-versions", keys, {"id": "s-1"}, AvroSerializer(client, schema), value)

    strings, longs = AvroSerializer(client, '"string"'), AvroSerializer(client, '"long"')
    yield Case("avro-primitives", strings, "größe", longs, 2**53 + 1)


def _protobuf(client: SchemaRegistryClient) -> Iterator[Case]:
    def serializer(message: type, schema_id: int | None) -> Serializer:
        def serialize(fields: dict[str, object], context: SerializationContext) -> bytes:
            data = bytearray(ProtobufSerializer(message, client)(message(**fields), context) or b"")
            if schema_id is not None:
                data[SCHEMA_ID] = schema_id.to_bytes(4)
            return bytes(data)

        return serialize

    # The serializer registers base64 descriptors, and Apicurio returns them so. Other clients
    # register source text, which is also what Confluent's registry returns.
    money = Schema((DATA / "shop" / "money.proto").read_text(), "PROTOBUF")
    references = [_register(client, "shop/money.proto", "shop/money-source.proto", money)]
    source = Schema((DATA / "shop" / "order.proto").read_text(), "PROTOBUF", references)
    source_id = client.register_schema("order-source", source)

    shop = compile_protobuf()
    line = {"sku": "mug", "quantity": 0}
    # Defaults are not sent, but kafscope shows them.
    defaults = {"lines": [line], "created": {"seconds": 1, "nanos": 0}, "retries": 0}
    order = PROTOBUF_ORDER | defaults
    for topic, schema_id in (("protobuf-descriptor", None), ("protobuf-source", source_id)):
        keys, key = serializer(shop.Refund, schema_id), {"order_id": "order-17"}
        yield Case(topic, keys, key, serializer(shop.Order, schema_id), order)
        yield Case(topic, keys, key, serializer(shop.Order.Line, schema_id), line)


def _json(client: SchemaRegistryClient) -> Iterator[Case]:
    def schema(title: str, **properties: object) -> str:
        draft = "http://json-schema.org/draft-07/schema#"
        return json.dumps({"$schema": draft, "title": title, "properties": properties})

    money = Schema(schema("Money", cents={"type": "integer"}), "JSON")
    references = [_register(client, "money.json", "money", money)]
    order = Schema(schema("Order", total={"$ref": "money.json"}), "JSON", references)
    keys = JSONSerializer(schema("Key", id={"type": "string"}), client)
    value: object = {
        "id": "order-17",
        "amount": 150,
        "total": {"cents": -(2**63)},
        "mixed": ['ä "\n😀', 0.1, None, True, {}, []],
    }
    yield Case("json", keys, {"id": "order-17"}, JSONSerializer(order, client), value)


def _register(
    client: SchemaRegistryClient, name: str, subject: str, schema: Schema
) -> SchemaReference:
    client.register_schema(subject, schema)
    return SchemaReference(name, subject, client.get_latest_version(subject).version)


def _as_documented(value: object) -> object:
    """Represents the types that JSON lacks as docs/VALUES.md specifies."""
    match value:
        case bytes():
            return value.hex()
        case Decimal() if len(value.as_tuple().digits) <= MAX_NUMBER_DIGITS:
            return float(value)
        case Decimal() | UUID():
            return str(value)
        case datetime():
            return (value - EPOCH) // timedelta(microseconds=1)
        case date():
            return (value - EPOCH.date()).days
    raise TypeError(f"no JSON form for {value!r}")


if __name__ == "__main__":
    main(sys.argv[1])
