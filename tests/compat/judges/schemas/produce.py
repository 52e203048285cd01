"""Writes two orders with a serializer of confluent-kafka. It runs in its own process, because it needs
a newer protobuf than the harness.

Usage: produce.py BOOTSTRAP REGISTRY TOPIC avro|protobuf|json prefix|header
"""

import datetime
import decimal
import json
import sys

from confluent_kafka import Producer
from confluent_kafka import schema_registry as sr
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

_TIME = datetime.datetime(2026, 3, 1, 12, 0, 0, 250_000, datetime.timezone.utc)


def _record(name, /, **fields):
    return {"type": "record", "name": name,
            "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}


def _reference(client, name, schema, schema_type, references=()):
    client.register_schema(name, sr.Schema(json.dumps(schema), schema_type, list(references)))
    return sr.SchemaReference(name, name, 1)


# These functions return the serializers for keys and for values, and a function that makes a key and
# a value.

def _avro(client, settings):
    city = _reference(client, "places.City", {"type": "enum", "name": "City", "namespace": "places",
                                              "symbols": ["Zurich", "Paris"]}, "AVRO")
    customer = _reference(client, "people.Customer",
                          _record("people.Customer", name="string", city="places.City"), "AVRO", [city])
    order = _record(
        "shop.Order", order_id="long", customer="people.Customer", payer=["null", "people.Customer"],
        placed_at={"type": "long", "logicalType": "timestamp-millis"},
        day={"type": "int", "logicalType": "date"},
        total={"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2},
        items={"type": "array", "items": "string"}, weights={"type": "map", "values": "float"},
        note=["null", "string"], token="bytes", is_paid="boolean")

    def make(key, common):
        return key, {**common, "payer": common["customer"], "placed_at": _TIME, "day": _TIME.date(),
                     "total": decimal.Decimal("-12.50"), "note": None, "token": b"\0\xff",
                     "is_paid": True}

    return (AvroSerializer(client, '"string"', conf=settings),
            AvroSerializer(client, sr.Schema(json.dumps(order), "AVRO", [customer]), conf=settings), make)


def _protobuf(client, settings):
    import order_pb2  # The judge has generated it.

    def make(key, common):
        return order_pb2.OrderKey(name=key), order_pb2.Events.Order(
            **common, placed_at=_TIME, total={"currency_code": "CHF", "units": 12}, token=b"\0\xff",
            extras={"gift": [True, None, {"to": "Max"}]}, discount={"value": 0})

    return (ProtobufSerializer(order_pb2.OrderKey, client, settings),
            ProtobufSerializer(order_pb2.Events.Order, client, settings), make)


def _json(client, settings):
    customer = _reference(client, "customer.json", {"type": "object", "required": ["city"]}, "JSON")
    order = {"title": "Order", "type": "object", "properties": {"customer": {"$ref": "customer.json"}}}
    return (JSONSerializer('{"title": "Key", "type": "string"}', client, conf=settings),
            JSONSerializer(sr.Schema(json.dumps(order), "JSON", [customer]), client, conf=settings),
            lambda key, common: (key, common))


def main(bootstrap, registry, topic, schema_format, place):
    settings = {"subject.name.strategy": sr.topic_subject_name_strategy}
    if place == "header":
        settings["schema.id.serializer"] = sr.header_schema_id_serializer
    serializers = {"avro": _avro, "protobuf": _protobuf, "json": _json}[schema_format]
    write_key, write_value, make = serializers(sr.SchemaRegistryClient({"url": registry}), settings)
    producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})
    errors = []
    for number, city in enumerate(["Zurich", "Paris"]):
        key, value = make(f"order-{number}", {
            "order_id": 2**53 + 1 + number, "customer": {"name": "Zoë <Müller>", "city": city},
            "items": ["tea", "cups"], "weights": {"tea": 0.1}})
        headers = []
        key = write_key(key, SerializationContext(topic, MessageField.KEY, headers))
        value = write_value(value, SerializationContext(topic, MessageField.VALUE, headers))
        producer.produce(topic, value, key, headers=headers,
                         on_delivery=lambda error, _: errors.append(error))
    producer.flush(60)
    assert errors == [None, None], errors


if __name__ == "__main__":
    main(*sys.argv[1:])
