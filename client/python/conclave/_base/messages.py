"""The messages and methods of the files in proto/conclave/v1.

The classes are created from api.desc, which the build of this package writes. They live in a
descriptor pool of their own, so a program may also use modules that protoc has generated.

`messages.ProduceRequest` is the class of the message ProduceRequest.
"""

from __future__ import annotations

import pathlib
from dataclasses import dataclass
from typing import Any

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

_PACKAGE = "conclave.v1."


def _load() -> descriptor_pool.DescriptorPool:
    pool = descriptor_pool.DescriptorPool()
    path = pathlib.Path(__file__).with_name("api.desc")
    if not path.exists():
        raise ImportError(f"{path} is missing, because the package was not built; install it with "
                          "'pip install ./client/python'")
    for file in descriptor_pb2.FileDescriptorSet.FromString(path.read_bytes()).file:
        pool.AddSerializedFile(file.SerializeToString())
    return pool


_pool = _load()
# Newer releases of protobuf have a function instead of this class.
_factory = (None if hasattr(message_factory, "GetMessageClass")
            else message_factory.MessageFactory(_pool))


def _class_of(descriptor: Any) -> Any:
    if _factory is None:
        return message_factory.GetMessageClass(descriptor)
    return _factory.GetPrototype(descriptor)


def __getattr__(name: str) -> Any:
    try:
        found = _class_of(_pool.FindMessageTypeByName(_PACKAGE + name))
    except KeyError:
        raise AttributeError(f"proto/conclave/v1 has no message {name}") from None
    globals()[name] = found
    return found


def values(enum: str) -> dict[str, int]:
    """Returns the names and numbers of an enum."""
    found = _pool.FindEnumTypeByName(_PACKAGE + enum)
    return {value.name: value.number for value in found.values}


def values_with_option(enum: str, option: str) -> frozenset[int]:
    """Returns the numbers of the enum's values for which a boolean option is true."""
    # The class of this pool knows Conclave's options. The class in descriptor_pb2 does not.
    options = _class_of(_pool.FindMessageTypeByName("google.protobuf.EnumValueOptions"))
    extension = _pool.FindExtensionByName(_PACKAGE + option)
    return frozenset(
        value.number for value in _pool.FindEnumTypeByName(_PACKAGE + enum).values
        if options.FromString(value.GetOptions().SerializeToString()).Extensions[extension])


@dataclass(frozen=True)
class Method:
    """A method of a service."""
    path: str
    request: Any
    response: Any


def method(service: str, name: str) -> Method:
    """Returns a method, such as method("ProduceService", "Produce")."""
    found = _pool.FindServiceByName(_PACKAGE + service).methods_by_name[name]
    return Method(f"/{_PACKAGE}{service}/{name}", _class_of(found.input_type),
                  _class_of(found.output_type))
