"""Describes the .proto files as plain data, and finds changes that break an earlier release."""

import glob
import os
import subprocess
import tempfile

from google.protobuf import descriptor_pb2, descriptor_pool

# CheckLevel() sees these messages before they are stored, so they can get fields of higher levels.
GATED = ("MetadataBatch", "MetadataSnapshot", "GroupRecordKey", "GroupRecordValue", "TierRoot", "TierPage", "TierIndex")
# The code that stores these does not know the feature level. Add a gate before you extend them.
NOT_GATED = ("RaftEntry", "HardState", "LogPrefix", "VoterSet", "JournalGroup")
# A release has these fields without `optional`, so it sends and stores their value 0 as absent. That
# is safe only if "unknown" is a harmless reading of 0 (docs/decisions/0093-unknown-is-absent.md).
MADE_OPTIONAL = ("OffsetCommit.leader_epoch", "CommittedOffset.leader_epoch", "GroupOffsetValue.leader_epoch",
                 "NodeHint.epoch", "ProducePartitionResult.log_start_offset")
PACKAGE = "conclave.v1."
TEST_LEVEL = 1000
Field = descriptor_pb2.FieldDescriptorProto


def describe(proto_dir):
    """Returns the messages, enums and methods of all .proto files, by name. Fields and enum values
    are listed by number."""
    sources = sorted(os.path.relpath(path, proto_dir) for path in glob.glob(f"{proto_dir}/conclave/*/*.proto"))
    with tempfile.NamedTemporaryFile() as output:
        subprocess.run(["protoc", "--include_imports", f"--descriptor_set_out={output.name}", *sources],
                       cwd=proto_dir, check=True)
        files = descriptor_pb2.FileDescriptorSet.FromString(output.read()).file
    pool = descriptor_pool.DescriptorPool()
    for file in files:
        pool.Add(file)
    marks = {name: pool.FindExtensionByName(PACKAGE + name).number for name in ("level", "value_level")}
    described = {"types": {}, "methods": {}}
    for file in files:
        if file.package + "." != PACKAGE:
            continue
        _add_types("", file.message_type, file.enum_type, marks, described["types"])
        for service in file.service:
            # peer_service.proto explains why these two services share their paths.
            path = service.name.replace("LinkPeerService", "LinkService")
            for method in service.method:
                described["methods"][f"{path}/{method.name}"] = " -> ".join(
                    "stream " * is_stream + _short(name) for is_stream, name in
                    ((method.client_streaming, method.input_type), (method.server_streaming, method.output_type)))
    return described


def _short(name):
    return name.removeprefix("." + PACKAGE)


def _mark(options, number):
    return next((field.data for field in options.UnknownFields() if field.field_number == number), None)


def _add_types(prefix, messages, enums, marks, types):
    for enum in enums:
        types[prefix + enum.name] = {
            str(value.number): {"name": value.name, "level": _mark(value.options, marks["value_level"])}
            for value in enum.value}
    for message in messages:
        types[prefix + message.name] = {str(field.number): {
            "name": field.name,
            "type": _short(field.type_name) or Field.Type.Name(field.type).removeprefix("TYPE_").lower(),
            "form": _form(message, field),
            "level": _mark(field.options, marks["level"])} for field in message.field}
        _add_types(f"{prefix}{message.name}.", message.nested_type, message.enum_type, marks, types)


def _form(message, field):
    if field.proto3_optional:
        return "optional"
    if field.HasField("oneof_index"):
        return "oneof " + message.oneof_decl[field.oneof_index].name
    return "repeated" if field.label == Field.LABEL_REPEATED else "single"


def stored_members(described, roots):
    """Returns all fields and enum values that the messages `roots` can contain, by type and number."""
    members, waiting = {}, list(roots)
    while waiting:
        name = waiting.pop()
        for number, member in described["types"].get(name, {}).items():
            if members.setdefault((name, number), member) is member and member.get("type") not in {n for n, _ in members}:
                waiting.append(member.get("type"))
    return members


def wrong_marks(described):
    problems = [f"{name}.{member['name']} is stored, but has no level; see proto/conclave/v1/level.proto"
                for (name, _), member in stored_members(described, GATED + NOT_GATED).items() if not member["level"]]
    return problems + [f"{name}.{member['name']} has a higher level than 1, but no gate checks that message"
                       for (name, _), member in stored_members(described, NOT_GATED).items() if (member["level"] or 1) > 1]


def highest_level(described):
    return max(member["level"] for member in stored_members(described, GATED).values()
               if member["level"] not in (None, TEST_LEVEL))


def breaking_changes(released, current):
    """Returns what would break the clients, the nodes or the files of a release. Names count, too,
    because generated code and JSON use them."""
    problems = [f"the method {name} was {signature}, and is now {current['methods'].get(name, 'missing')}"
                for name, signature in released["methods"].items() if current["methods"].get(name) != signature]
    for name, members in released["types"].items():
        if name not in current["types"]:
            problems.append(f"{name} is missing")
            continue
        problems += [f"number {number} of {name} was {member}, and is now {current['types'][name].get(number, 'missing')}"
                     for number, member in members.items()
                     if not _is_kept(_with_presence(name, member), current["types"][name].get(number))]
    known = stored_members(released, GATED + NOT_GATED)
    known_types = {name for name, _ in known}
    return problems + [
        f"{name}.{member['name']} is new, so its level must be higher than {highest_level(released)}"
        for (name, number), member in stored_members(current, GATED + NOT_GATED).items()
        if name in known_types and (name, number) not in known and (member["level"] or 0) <= highest_level(released)]


def _with_presence(name, member):
    return {**member, "form": "optional"} if f"{name}.{member['name']}" in MADE_OPTIONAL else member


def _is_kept(released, current):
    # A message that was not stored gets its marks when it is stored for the first time.
    return current is not None and released == {**current, "level": released["level"] and current["level"]}
