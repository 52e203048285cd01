"""Sends single requests of Kafka's protocol, encoded by the independent codec kio.

Messages are dictionaries with kio's field names. Durations and times are milliseconds, and error
codes are names such as "NONE". A field that a request omits is empty or has its default. A field
that the chosen version does not have is left out, so one call serves several versions."""

import dataclasses
import datetime
import io
import socket
import struct
import sys
import typing

import install

sys.path.insert(0, str(install.protocol_packages()))

from kio.index import load_entity_schema  # noqa: E402
from kio.schema.describe_transactions.v0.response import TransactionState  # noqa: E402
from kio.schema.errors import ErrorCode  # noqa: E402
from kio.serial import entity_reader, entity_writer  # noqa: E402
from kio.static.constants import EntityType  # noqa: E402

CLOSED = {"connection": "closed"}
SILENT = {"connection": "no answer"}
_EMPTY = {"string": "", "bytes": b"", "records": b"", "uuid": None, "bool": False}

# A transactional id without a transaction has the start time -1. kio reads that only as None.
TransactionState.__dataclass_fields__["transaction_start_time"].type |= None


def _element_type(annotation):
    while typing.get_args(annotation):
        annotation = typing.get_args(annotation)[0]
    return annotation


def _to_entity(schema, fields):
    values = {}
    for field in dataclasses.fields(schema):
        kind = field.metadata.get("kafka_type", "")
        if field.name in fields:
            value = fields[field.name]
        elif field.default is not dataclasses.MISSING:
            continue
        else:
            value = [] if "tuple[" in str(field.type) else _EMPTY.get(kind, 0)
        if isinstance(value, list):
            value = tuple(_to_entity(_element_type(field.type), item) if isinstance(item, dict)
                          else item for item in value)
        elif isinstance(value, dict):
            value = _to_entity(_element_type(field.type), value)
        elif kind.startswith("timedelta"):
            value = datetime.timedelta(milliseconds=value)
        values[field.name] = value
    return schema(**values)


def _from_entity(value):
    if dataclasses.is_dataclass(value):
        return {f.name: _from_entity(getattr(value, f.name)) for f in dataclasses.fields(value)}
    if isinstance(value, tuple):
        return [_from_entity(item) for item in value]
    if isinstance(value, ErrorCode):
        return value.name.upper()
    if isinstance(value, datetime.timedelta):
        return round(value.total_seconds() * 1000)
    if isinstance(value, datetime.datetime):
        return round(value.timestamp() * 1000)
    return value


def encode(schema, fields):
    buffer = io.BytesIO()
    entity_writer(schema)(buffer, _to_entity(schema, fields))
    return buffer.getvalue()


def decode(schema, data, start=0):
    """Returns the message and the position after it."""
    entity, size = entity_reader(schema)(data, start)
    return _from_entity(entity), start + size


class Connection:
    """One connection to a broker, encrypted if `tls` is an SSLContext. Not thread-safe."""

    def __init__(self, address, tls=None):
        host, port = address.split(":")
        self._socket = socket.create_connection((host, int(port)), timeout=60)
        if tls:
            self._socket = tls.wrap_socket(self._socket, server_hostname=host)
        self._correlation_id = 0

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self.close()

    def close(self):
        self._socket.close()

    def send_frame(self, frame):
        self._socket.sendall(struct.pack(">i", len(frame)) + frame)

    def receive_frame(self, timeout=60):
        """Returns the bytes of the next frame, CLOSED or SILENT."""
        self._socket.settimeout(timeout)
        try:
            return self._read(struct.unpack(">i", self._read(4))[0])
        except TimeoutError:
            return SILENT
        except ConnectionError:
            return CLOSED

    def _read(self, size):
        data = b""
        while len(data) < size:
            piece = self._socket.recv(size - len(data))
            if not piece:
                raise ConnectionError()
            data += piece
        return data

    def send(self, api, version, /, **fields):
        """Sends a request. Returns a function that waits for its response, CLOSED or SILENT."""
        schema = load_entity_schema(api, version, EntityType.request)
        self._correlation_id += 1
        sent_id = self._correlation_id
        self.send_frame(encode(schema.__header_schema__, {
            "request_api_key": schema.__api_key__, "request_api_version": version,
            "correlation_id": sent_id, "client_id": "compat"}) + encode(schema, fields))

        def receive(timeout=60):
            frame = self.receive_frame(timeout)
            if not isinstance(frame, bytes):
                return frame
            response_schema = load_entity_schema(api, version, EntityType.response)
            header, position = decode(response_schema.__header_schema__, frame)
            assert header["correlation_id"] == sent_id, f"{api} got another request's response"
            response, position = decode(response_schema, frame, position)
            assert position == len(frame), f"the response to {api} has bytes after its end"
            return response

        return receive

    def call(self, api, version, /, **fields):
        return self.send(api, version, **fields)()
