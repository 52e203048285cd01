"""Generates the header of a definition, which contains the structs of its messages."""

import cpp_file
from definitions import INTEGERS

_TYPES = {
    **{name: name + "_t" for name in INTEGERS},
    "float64": "double",
    "bool": "bool",
    "error_code": "ErrorCode",
    "topic_id": "TopicId",
    "directory_id": "DirectoryId",
    "string": "std::string",
    "bytes": "std::string",
    "records": "Buffer",
}
_INCLUDES = ["<cstdint>", "<optional>", "<string>", "<vector>", '"common/base/buffer/buffer.h"',
             '"common/data/kafka/api_key.h"', '"common/data/kafka/error_code.h"',
             '"common/data/kafka/message_type.h"', '"common/base/types/ids.h"']


def all_structs(message):
    """Returns the C++ name and the fields of each struct of `message`, with the message last."""
    nested = [(message.name + name, fields) for name, fields in message.structs.items()]
    return [*nested, (message.name, message.fields)]


def default_value(field):
    """Returns the C++ expression for the default of a field that is not nullable, or ""."""
    if field.default in ("min", "max"):
        return f"{field.type}_{field.default}".upper()
    return field.default or ""


def _member(message, field):
    cpp_type = message.name + field.type if field.is_struct else _TYPES[field.type]
    if field.is_array:
        cpp_type = f"std::vector<{cpp_type}>"
    if field.nullable:
        declaration = f"std::optional<{cpp_type}> {field.name}"
        return declaration + ("{std::in_place};" if field.default else "{};")
    return f"{cpp_type} {field.name}{{{default_value(field)}}};"


def _members(definition, message, fields):
    lines = []
    for field in fields:
        line = _member(message, field)
        if field.versions != definition.versions:
            line += f"  // Versions {field.versions[0]} to {field.versions[-1]}."
        lines += [*cpp_file.comment(field.comment), line]
    return lines


def _message(definition, message):
    # The nested structs are defined outside of the message. Inside of it, std::optional could not
    # construct them, because their default values are unknown until the message is complete.
    lines = []
    for name, fields in all_structs(message)[:-1]:
        lines += [f"struct {name} {{", *cpp_file.indent(_members(definition, message, fields)), "};",
                  ""]
    head = [f"using {name} = {message.name}{name};" for name in message.structs]
    if definition.key is not None:
        if message is definition.messages[0]:
            head.append(f"using Response = {definition.messages[1].name};")
        head.append(f"static constexpr ApiKey kKey = ApiKey::k{definition.name};")
    flexible = definition.flexible[0] if definition.flexible else "kNeverFlexible"
    head += [f'static constexpr MessageType kType{{"{message.name}", {definition.versions[0]}, '
             f"{definition.versions[-1]}, {flexible}}};", ""]
    return [*lines, f"struct {message.name} {{",
            *cpp_file.indent(head + _members(definition, message, message.fields)), "};", ""]


def header(definition):
    body = [*cpp_file.comment(definition.comment), "class Reader;", "class Writer;"]
    body += [*(f"struct {message.name};" for message in definition.messages), ""]
    for message in definition.messages:
        body += _message(definition, message)
    body.append("// The functions in common/data/kafka/frame.h call these.")
    for message in definition.messages:
        body += [f"void ReadFields(Reader& in, int16_t version, {message.name}& m);",
                 f"void WriteFields(Writer& out, int16_t version, const {message.name}& m);"]
    return cpp_file.header(f"messages/{definition.stem}.h", _INCLUDES, body)
