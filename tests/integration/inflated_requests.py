"""Builds requests with long lists and strings from the definitions of both protocols.

A *place* is the path of a list, such as ".topics[]", or of a string, such as ".topics[].name$".
A *case* maps one or two places to their sizes. All other lists have one element, and all other
strings have NAME, so that the request gets past the first checks."""

import itertools

from kafka_wire import Codec

# A topic and a group have this name.
NAME = b"n0000000"
# With this key in a case, the elements of its list have different names.
DISTINCT = "distinct"
# With this key in a case, groups and transactional ids have this name, and metadata is large. The
# sender replaces the name in each request, so that each one stores something new.
NEW_NAME = "n#######"
_MAX_REQUEST_BYTES = 60 << 20
# The values of other fields, by their names. The rest is 0.
_VALUES = {
    "acks": 1, "max_wait_ms": 1, "timeout_ms": 1000, "max_bytes": 1 << 30, "resource_type": 2,
    "partition_max_bytes": 1 << 20, "session_timeout_ms": 1000, "rebalance_timeout_ms": 1,
    "generation_id_or_member_epoch": -1, "current_leader_epoch": -1, "timestamp": -1,
    "num_partitions": 1, "replication_factor": 1, "validate_only": 1, "broker_id": 77,
    "node_id": 77, "include_synonyms": 1, "include_documentation": 1, "with_markers": 1,
    "response_partition_limit": 1 << 30, "transaction_timeout_ms": 60_000,
    **dict.fromkeys(["member_id", "instance_id", "group_instance_id", "topic_id", "cluster_id",
                     "assignor", "batch", "assignments", "configs"], b""),
}


class TooLarge(Exception):
    """No listener would read the request."""


def _cases(places, longest):
    """The sizes are just within the limits of a node, or far beyond them."""
    lists = [place for place in places if place.endswith("[]")]
    texts = [place for place in places if place.endswith("$")]
    for place in lists:
        yield from ({place: count} for count in (10_000, 99_000, 2_000_000))
        yield from ({place: count, DISTINCT: True} for count in (10_000, 55_000))
    yield from ({place: longest(place)} for place in texts)
    for first, second in itertools.combinations(lists, 2):
        yield from ({first: count, second: count} for count in (300, 2_000))
    for first, second in itertools.product(lists, texts):
        yield from ({first: count, second: size} for count, size in ((900, 30_000), (9_000, 32_000)))
    for pair in itertools.combinations(texts, 2):
        yield {place: longest(place) // 2 for place in pair}


class _Requests:
    """Subclasses implement encode(case). It calls _count() and _text() for each place."""

    def __init__(self):
        self._longest = {}

    def cases(self):
        self.encode({})
        return list(_cases(list(self._longest), self._longest.get))

    def _count(self, case, place, name):
        self._longest[place] = None
        is_needed = _VALUES.get(name) != b"" or any(other.startswith(place) for other in case)
        return case.get(place, int(is_needed))

    def _text(self, case, place, name, longest):
        self._longest[place + "$"] = longest
        usual = b"" if _VALUES.get(name) == b"" else NAME
        if NEW_NAME in case and name in ("group", "group_id", "transactional_id"):
            return NEW_NAME.encode()
        if NEW_NAME in case and name.endswith("metadata"):
            return b"m" * 4000
        return b"x" * case[place + "$"] if place + "$" in case else usual

    @staticmethod
    def _repeat(case, element, count):
        if len(element) * count > _MAX_REQUEST_BYTES:
            raise TooLarge()
        if count == 1 or DISTINCT not in case:
            return element * count
        return b"".join(element.replace(NAME, b"n%07d" % i) for i in range(count))


class KafkaRequests(_Requests):
    """The requests of one version of an API, without tagged fields."""

    def __init__(self, api, version):
        super().__init__()
        self.name, self.api, self.version = f"{api.name} v{version}", api, version
        self._message = api.messages[0]
        self._codec = Codec(self._message, version, version in api.flexible)

    def encode(self, case, fields=None, path=""):
        out = b""
        for field in self._codec.present(fields or self._message.fields):
            place = f"{path}.{field.name}" + "[]" * field.is_array
            element = self._element(case, field, place)
            if field.is_array:
                count = self._count(case, place, field.name)
                out += self._codec.length(count, "array") + self._repeat(case, element, count)
            else:
                out += b"\1" * (field.is_struct and self.version in field.nullable) + element
        return out + b"\0" * (self.version in self.api.flexible)

    def _element(self, case, field, place):
        if field.is_struct:
            return self.encode(case, self._message.structs[field.type], place)
        if field.type not in ("string", "bytes", "records"):
            return self._codec.write_one(field.type, _VALUES.get(field.name))
        text = self._text(case, place, field.name, 32_767 if field.type == "string" else 30 << 20)
        if not text and self.version in field.nullable:
            return self._codec.length(-1, field.type)
        return self._codec.write_one(field.type, text)


def varint(number):
    number &= 2**64 - 1
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def delimited(number, data):
    """Encodes a field of Protobuf that is a string or a message."""
    return varint(number << 3 | 2) + varint(len(data)) + data


class GrpcRequests(_Requests):
    """The requests of one method."""

    def __init__(self, method):
        super().__init__()
        self.name, self.path = method.name, f"/{method.containing_service.full_name}/{method.name}"
        self._type = method.input_type

    def encode(self, case, message=None, path=""):
        out = b""
        for field in (message or self._type).fields:
            is_list = field.label == field.LABEL_REPEATED
            place = f"{path}.{field.name}" + "[]" * is_list
            count = self._count(case, place, field.name) if is_list else 1
            out += self._repeat(case, self._element(case, field, place), count)
        return out

    def _element(self, case, field, place):
        if field.message_type:
            return delimited(field.number, self.encode(case, field.message_type, place))
        if field.type in (field.TYPE_STRING, field.TYPE_BYTES):
            return delimited(field.number, self._text(case, place, field.name, 7 << 20))
        value = _VALUES.get(field.name) or 0
        return varint(field.number << 3) + varint(value) if value or place.endswith("[]") else b""
