"""Generates the functions that read and write the structs of a definition.

In the generated code, `m` is the struct, `in` is a Reader, and `out` is a Writer."""

import cpp_file
import structs

# The names of the methods of Reader and Writer. All other primitives use their method Fixed().
_METHODS = {"string": "String", "bytes": "Bytes", "records": "Records"}


def _condition(versions, within):
    """Returns the C++ condition for `versions`, given that the version is one of `within`."""
    if not versions:
        return "false"
    bounds = []
    if versions[0] > within[0]:
        bounds.append(f"version >= {versions[0]}")
    if versions[-1] < within[-1]:
        bounds.append(f"version <= {versions[-1]}")
    return " && ".join(bounds) or "true"


def _block(head, lines):
    return [head + " {", *cpp_file.indent(lines), "}"]


def _if(condition, lines):
    return lines if condition == "true" else _block(f"if ({condition})", lines)


def _both(first, second):
    return second if first == "true" else f"{first} && {second}"


def _tagged(fields):
    return sorted((field for field in fields if field.tag is not None), key=lambda field: field.tag)


def _read_element(field, label, target):
    if field.is_struct:
        return f"ReadFields(in, version, {target});"
    return f"in.{_METHODS.get(field.type, 'Fixed')}({label}, {target});"


def _read_field(struct, field):
    label = f'"{struct}.{field.name}"' if struct else f'"{field.name}"'
    member = f"m.{field.name}"
    allows_null = _condition(field.nullable, field.versions)
    if field.is_array:
        loop = _read_element(field, label, "element")
        if not field.nullable:
            return [f"for (auto& element : in.Array({label}, {member})) {loop}"]
        return _if(f"in.NullableArray({label}, {allows_null}, {member})",
                   [f"for (auto& element : *{member}) {loop}"])
    if not field.nullable:
        return [_read_element(field, label, member)]
    if field.is_struct:
        present = f"in.StructIsPresent({label})"
        if allows_null != "true":
            present = f"!({allows_null}) || {present}"
        return [f"{member}.reset();",
                *_if(present, [_read_element(field, label, f"{member}.emplace()")])]
    return [f"in.Nullable{_METHODS[field.type]}({label}, {allows_null}, {member});"]


def _read_struct(definition, struct, fields):
    lines = []
    for field in fields:
        if field.tag is None:
            lines += _if(_condition(field.versions, definition.versions), _read_field(struct, field))
    label = f'"{struct}.tagged_fields"' if struct else '"tagged_fields"'
    known = []
    for field in _tagged(fields):
        exists = _condition(field.versions, definition.versions)
        known += _if(_both(exists, f"tag.number == {field.tag}"), _read_field(struct, field))
    if known:
        lines += _block(f"for (auto tag = in.BeginTags({label}); in.NextTag(tag);)", known)
    elif definition.flexible:
        lines.append(f"in.SkipTags({label});")
    return lines


def _write_element(field, out, value):
    if field.is_struct:
        return f"WriteFields({out}, version, {value});"
    return f"{out}.{_METHODS.get(field.type, 'Fixed')}({value});"


def _write_value(field, out, value):
    if not field.is_array:
        return [_write_element(field, out, value)]
    return [f"{out}.ArrayLength({value}.size());",
            f"for (const auto& element : {value}) {_write_element(field, out, 'element')}"]


def _write_field(field, out):
    member = f"m.{field.name}"
    if not field.nullable:
        return _write_value(field, out, member)
    allows_null = _condition(field.nullable, field.versions)
    if field.is_array:
        return [*_if(f"{member}.has_value()", _write_value(field, out, f"{member}.value()")),
                f"else {out}.AbsentArray({allows_null});"]
    if field.is_struct:
        empty = f"decltype({member})::value_type{{}}"
        return [*_if(allows_null, [f"{out}.StructIsPresent({member}.has_value());"]),
                f"if ({member}.has_value()) {_write_element(field, out, '*' + member)}",
                f"else if (!({allows_null})) {_write_element(field, out, empty)}"]
    return [f"{out}.Nullable{_METHODS[field.type]}({allows_null}, {member});"]


def _differs_from_default(message, field, member):
    """Returns a C++ condition."""
    if field.nullable:
        if field.default:
            return f"(!{member}.has_value() || !{member}->empty())"
        return f"{member}.has_value()"
    if field.is_array or field.type in _METHODS:
        return f"!{member}.empty()"
    if field.is_struct:
        return "(" + " || ".join(_differs_from_default(message, inner, f"{member}.{inner.name}")
                                 for inner in message.structs[field.type]) + ")"
    return f"{member} != decltype({member}){{{structs.default_value(field)}}}"


def _write_struct(definition, message, fields):
    lines = []
    for field in fields:
        if field.tag is None:
            lines += _if(_condition(field.versions, definition.versions), _write_field(field, "out"))
    tagged = _tagged(fields)
    for field in tagged:
        needed = _both(_condition(field.versions, definition.versions),
                       _differs_from_default(message, field, f"m.{field.name}"))
        lines.append(f"const bool has_{field.name} = {needed};")
    if definition.flexible:
        lines.append(f"out.TagCount({' + '.join(f'has_{field.name}' for field in tagged) or 0});")
    for field in tagged:
        lines += _if(f"has_{field.name}",
                     ["Writer value(/*flexible=*/true);", *_write_field(field, "value"),
                      f"out.Tag({field.tag}, std::move(value));"])
    return lines


def source(definition):
    body = []
    version = "[[maybe_unused]] int16_t version"
    for message in definition.messages:
        for name, fields in structs.all_structs(message):
            linkage = "" if name == message.name else "static "
            body += _block(f"{linkage}void ReadFields(Reader& in, {version}, {name}& m)",
                           _read_struct(definition, name.removeprefix(message.name), fields))
            body += _block(f"{linkage}void WriteFields(Writer& out, {version}, const {name}& m)",
                           _write_struct(definition, message, fields))
    return cpp_file.source([f'"common/data/kafka/messages/{definition.stem}.h"', "<utility>",
                            '"common/data/kafka/reader.h"', '"common/data/kafka/writer.h"'], body)
