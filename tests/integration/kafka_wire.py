"""A client of Kafka's protocol that builds any request from the definitions of the codec."""

import glob
import io
import os
import select
import socket
import struct
import sys

from conclave_cluster import runfile

sys.path.append(runfile("common/data/kafka/generator"))
from definitions import read_definition, read_table  # noqa: E402

_FOLDER = runfile("common/data/kafka/definitions")
APIS = {api.name: api for api in map(read_definition, glob.glob(os.path.join(_FOLDER, "*.def")))
        if api.key is not None}
ERRORS = read_table(os.path.join(_FOLDER, "error_codes.txt"))
_FORMATS = {"bool": "?", "int8": "b", "int16": "h", "uint16": "H", "int32": "i", "int64": "q",
            "float64": "d", "error_code": "h", "topic_id": "16s", "directory_id": "16s"}


class Codec:
    """Reads or writes one message of one version. It ignores tagged fields."""

    def __init__(self, message, version, flexible):
        self._message, self._version, self._flexible = message, version, flexible

    def present(self, fields):
        return [field for field in fields if self._version in field.versions and field.tag is None]

    def length(self, length, kind):
        if not self._flexible:
            return struct.pack(">h" if kind == "string" else ">i", length)
        number, out = length + 1, b""
        while number >= 128:
            number, out = number >> 7, out + bytes([number & 127 | 128])
        return out + bytes([number])

    def write(self, values, fields=None):
        """A field without a value gets one from `values`, by its name, at any depth. An array of
        structs has one element, unless its value is []. Other fields are null, empty or zero."""
        out = b""
        for field in self.present(self._message.fields if fields is None else fields):
            value = values.get(field.name)
            if field.is_array and value == []:
                out += self.length(0, "array")
            elif field.is_struct and field.is_array:
                out += self.length(1, "array") + self.write(values, self._message.structs[field.type])
            elif field.is_struct:
                out += b"\xff"
            elif value is None and self._version in field.nullable:
                out += self.length(-1, "array" if field.is_array else field.type)
            elif field.is_array:
                out += self.length(len(value or []), "array")
                out += b"".join(self.write_one(field.type, item) for item in value or [])
            else:
                out += self.write_one(field.type, value)
        return out + b"\0" * self._flexible

    def write_one(self, kind, value):
        if kind in _FORMATS:
            return struct.pack(">" + _FORMATS[kind], value or (b"" if kind.endswith("_id") else 0))
        data = value.encode() if isinstance(value, str) else value or b""
        return self.length(len(data), kind) + data

    @staticmethod
    def varint(stream):
        byte = stream.read(1)[0]
        return byte if byte < 128 else byte & 127 | Codec.varint(stream) << 7

    def _read_length(self, stream, kind):
        if self._flexible:
            return self.varint(stream) - 1
        return int.from_bytes(stream.read(2 if kind == "string" else 4), "big", signed=True)

    def read(self, stream, fields=None):
        """Yields the name and the value of every plain field, at any depth."""
        for field in self.present(self._message.fields if fields is None else fields):
            count = 1
            if field.is_array:
                count = self._read_length(stream, "array")
            elif field.is_struct and self._version in field.nullable:
                count = int(stream.read(1) != b"\xff")
            for _ in range(count):
                if field.is_struct:
                    yield from self.read(stream, self._message.structs[field.type])
                elif field.type in _FORMATS:
                    form = struct.Struct(">" + _FORMATS[field.type])
                    yield field.name, form.unpack(stream.read(form.size))[0]
                else:
                    yield field.name, stream.read(max(self._read_length(stream, field.type), 0))
        for _ in range(self.varint(stream) if self._flexible else 0):
            self.varint(stream)
            stream.read(self.varint(stream))


class KafkaConnection:
    """Raises OSError if the broker refuses or closes the connection. `tls` may be None."""

    def __init__(self, address, tls, source=None, client_id=""):
        host, port = address.rsplit(":", 1)
        plain = socket.create_connection((host, int(port)), 30, source and (source, 0))
        self._socket = tls.wrap_socket(plain, server_hostname=host) if tls else plain
        self._client_id = client_id.encode()

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self._socket.close()

    def wait_for_end(self):
        """Waits without a request until the broker closes the connection."""
        try:
            assert self._socket.recv(1) == b""
        except ConnectionResetError:
            pass  # This is an end, too.

    def ask(self, name, /, version=None, **values):
        """Sends the oldest version by default. Returns the fields of the response as pairs."""
        api = APIS[name]
        version = api.versions[0] if version is None else version
        flexible = version in api.flexible
        request, response = (Codec(message, version, flexible) for message in api.messages)
        return list(response.read(self.exchange(api, version, request.write(values))))

    def exchange(self, api, version, body, timeout=30):
        """Sends an encoded request, and returns a stream with the body of the response."""
        self.send(api, version, body)
        return self.receive(api, version, timeout)

    def has_response(self, timeout):
        """Waits until a response begins or the connection ends, and leaves the bytes unread."""
        return bool(select.select([self._socket], [], [], timeout)[0])

    def send(self, api, version, body):
        flexible = version in api.flexible
        frame = struct.pack(">hhih", api.key, version, 1, len(self._client_id)) + self._client_id
        frame += b"\0" * flexible + body
        self._socket.sendall(struct.pack(">i", len(frame)) + frame)

    def receive(self, api, version, timeout):
        flexible = version in api.flexible
        self._socket.settimeout(timeout)
        with self._socket.makefile("rb") as file:
            length = file.read(4)
            if not length:
                raise ConnectionResetError("the broker has closed the connection")
            stream = io.BytesIO(file.read(int.from_bytes(length, "big")))
        stream.read(5 if flexible and api.name != "ApiVersions" else 4)
        return stream
