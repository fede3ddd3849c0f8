"""Writes the keys, values and registry responses in tests/data/value-formats.

The bytes come from Confluent's serializers. To run it:

    pip install 'confluent-kafka[avro,json,protobuf]' grpcio-tools
    python3 tests/interop/value_fixtures.py
"""

import importlib
import json
import subprocess
import sys
import tempfile
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any
from urllib.parse import quote
from uuid import UUID

from confluent_kafka.serialization import MessageField, SerializationContext

DATA = Path(__file__).resolve().parent.parent / "data" / "value-formats"

AVRO_ORDER = {
    "id": "order-17",
    "amount": Decimal("-120.50"),
    "balance": Decimal("12345678901234567890.0001"),
    "count": -3,
    "serial": 2**62,
    "paid": True,
    "weight": 0.1,
    "ratio": -2.5,
    "state": "SHIPPED",
    "digest": b"\xca\xfe",
    "blob": b"\x00\xff",
    "nothing": None,
    "note": "fragile",
    "tags": ["red", "größe"],
    "history": {"monday": ["NEW", "SHIPPED"], "tuesday": []},
    "created": datetime(2026, 1, 1, 0, 0, 0, 250, tzinfo=UTC),
    "due": date(2026, 2, 1),
    "trace": UUID("550e8400-e29b-41d4-a716-446655440000"),
    "customer": {"name": "kiln", "referrer": {"name": "wheel", "referrer": None}},
}

PROTOBUF_ORDER = {
    "id": "order-17",
    "amount": -150,
    "total": {"currency": "EUR", "cents": -1205},
    "lines": [{"sku": "bowl", "quantity": 2}, {"sku": "mug"}],
    "deltas": [1, -2, 300],
    "stock": {"bowl": 7},
    "state": "SHIPPED",
    "cash": False,
    "created": {"seconds": 1767225600},
    "serial": 2**64 - 1,
    "offset": -4,
    "ratio": -2.5,
    "weight": 0.1,
    "blob": b"\x00\xff",
}


def registry_module(name: str = "") -> Any:  # noqa: ANN401
    """Imports a module whose optional dependencies the linters do not install."""
    return importlib.import_module(f"confluent_kafka.schema_registry{name}")


def compile_protobuf() -> Any:  # noqa: ANN401
    """Returns the generated module of order.proto."""
    with tempfile.TemporaryDirectory() as out:
        protoc = [sys.executable, "-m", "grpc_tools.protoc", "-I.", f"--python_out={out}"]
        subprocess.run([*protoc, "shop/order.proto", "shop/money.proto"], cwd=DATA, check=True)
        sys.path.insert(0, out)
        return importlib.import_module("shop.order_pb2")


def serialize(serializer: Any, value: object) -> dict[str, str]:  # noqa: ANN401
    """Returns the bytes of a value and of its schema id header, if any, in hex."""
    headers: list[Any] = []
    data = serializer(value, SerializationContext("orders", MessageField.VALUE, headers))
    return {"value": data.hex()} | ({"header": headers[0][1].hex()} if headers else {})


def responses(client: Any) -> dict[str, object]:  # noqa: ANN401
    """Returns the registry's responses by request path."""
    routes: dict[str, object] = {}
    for subject in sorted(client.get_subjects()):
        for version in sorted(client.get_versions(subject)):
            found = client.get_version(subject, version)
            body = found.schema.to_dict()
            routes[f"/subjects/{quote(subject, safe='')}/versions/{version}"] = body
            routes[f"/schemas/ids/{found.schema_id}"] = body
            routes[f"/schemas/guids/{found.guid}"] = body
    return routes


def main() -> None:
    """Serializes each value with the id as a prefix, and with the GUID in a header."""
    registry = registry_module()
    client = registry.SchemaRegistryClient.new_client({"url": "mock://"})
    customer = registry.Schema((DATA / "customer.avsc").read_text(), "AVRO")
    client.register_schema("customer", customer)
    reference = registry.SchemaReference("shop.Customer", "customer", 1)
    order = registry.Schema((DATA / "order.avsc").read_text(), "AVRO", [reference])
    shop = compile_protobuf()
    avro = registry_module(".avro").AvroSerializer
    protobuf = registry_module(".protobuf").ProtobufSerializer
    json_schema = registry_module(".json_schema").JSONSerializer
    json_order = '{"title": "Order", "type": "object"}'
    by_topic = {"subject.name.strategy": registry.topic_subject_name_strategy}
    in_header = {"schema.id.serializer": registry.header_schema_id_serializer}

    records = {}
    for suffix, conf in [("", by_topic), ("-header", by_topic | in_header)]:
        cases = {
            "avro": (avro(client, order, conf=conf), AVRO_ORDER),
            "protobuf": (protobuf(shop.Order, client, conf), shop.Order(**PROTOBUF_ORDER)),
            "nested": (protobuf(shop.Order.Line, client, conf), shop.Order.Line(sku="mug")),
            "second": (protobuf(shop.Refund, client, conf), shop.Refund(order_id="order-17")),
            "json": (json_schema(json_order, client, conf=conf), {"id": "größe", "amount": 150}),
        }
        for name, (serializer, value) in cases.items():
            records[name + suffix] = serialize(serializer, value)

    # One copy of each schema, and the paths that return it.
    paths: dict[str, list[str]] = {}
    for path, body in responses(client).items():
        paths.setdefault(json.dumps(body), []).append(path)
    schemas = [{"paths": found, "body": json.loads(body)} for body, found in paths.items()]
    fixtures = {"records": records, "registry": schemas}
    (DATA / "serialized.json").write_text(json.dumps(fixtures, indent=1) + "\n")


if __name__ == "__main__":
    main()
